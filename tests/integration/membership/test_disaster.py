# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create each situation of the disaster runbook, and recover with the playbook commands of that page."""

from __future__ import annotations

import pathlib
from collections.abc import Iterator

import pytest

from tests.integration.membership.support import list_pod_restarts
from tests.integration.support.cluster import NAME, XFS, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.crashes import (
    HAS_OLD_LIMIT,
    MORE_MEMORY,
    TOO_LITTLE_MEMORY,
    break_new_pods,
    crash_members,
    list_memory_limits,
)
from tests.integration.support.playbooks.call_health import get_reason_codes, get_reason_codes_with_members
from tests.integration.support.playbooks.killed_runs import rerun_until_complete, run_until_killed
from tests.integration.support.playbooks.runbook import EXAMPLE_REPOSITORY
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX, read_member_versions
from tests.integration.support.services.s3 import S3
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import count_missing_values, list_followers
from tests.support.messages import mentions
from tests.support.phrases import Phrase

from .support import (
    KILLED_RUN_OPTIONS,
    assert_member_count,
    cause_split_brain,
    choose_write_pause,
    delete_member_volumes,
    deploy_generation,
    expect_no_lost_writes,
    list_pv_names,
    open_runbook,
    read_pv_name,
    run_expecting_refusal,
    run_successfully,
    stop_all_members,
    write_past_log_retention,
)

pytestmark = pytest.mark.long

CRASHING_IMAGE = f"{IMAGE_PREFIX}0.4.2-exit-at-start"
EXAMPLE_BACKUP_ID = "20261125-080910-405c"


def test_runbook_replaces_one_lost_member_and_restores_a_backup_after_all_are_lost(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    members = deploy_generation(cluster, "contract")
    earlier_writes, runbook = write_past_log_retention(members), open_runbook(members, tmp_path)

    # One member is lost.
    with expect_no_lost_writes(members):
        faults.corrupt_member(members, 1)
        assert runbook.run("member-log").strip()
        assert run_expecting_refusal(members, "recover", pc_confirm=NAME) == "nothing_to_recover"
        runbook.run("replace-member")
    runbook.run("verify")
    runbook.run("afterwards")
    _history_run, backup_run, _drill_run = runbook.playbook_runs[-3:]
    backup_id = backup_run.last_result("pc_backup")["id"]

    # All members are lost, and only that backup is left.
    stop_all_members(members)
    delete_member_volumes(members, *members.ordinals)
    assert run_expecting_refusal(members, "recover", pc_confirm=NAME) == "no_survivor"
    assert backup_id in runbook.run("restore-plan")
    assert "allowing clients to connect again" in runbook.run("restore", {EXAMPLE_BACKUP_ID: backup_id})
    assert count_missing_values(members, earlier_writes) == {}


@pytest.mark.parametrize("is_guarded", [False, True], ids=["unguarded", "guarded"])
def test_runbook_for_a_deleted_pvc_rebinds_the_member_to_its_original_volume_and_loses_no_write(
    cluster, is_guarded, tmp_path
):
    members = deploy_generation(cluster, "v0_4", pc_guard_claims=is_guarded)
    volumes, runbook = list_pv_names(members), open_runbook(members, tmp_path)
    kubectl("patch", "pv", *volumes, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    with expect_no_lost_writes(members, choose_write_pause(members)):
        kubectl("delete", "pvc", f"data-{NAME}-2", "--wait=false", "-n", members.namespace)
        other_restarts = list_pod_restarts(members)[::2]
        assert run_successfully(members, "recover").changed == 0
        runbook.run("deleted-pvc")
    assert list_pv_names(members) == volumes and list_pod_restarts(members)[::2] == other_restarts
    assert "claim_unknown" not in runbook.run("verify")
    finalizers = members.get("pvc", f"data-{NAME}-2")["metadata"]["finalizers"]
    assert ("placement-center.robustmq.io/guard" in finalizers) == is_guarded


def test_killed_recover_completes_on_rerun_after_kubernetes_binds_the_members_pvc_to_the_cloned_volume(
    cluster,
):
    """Kubernetes tries to bind each Pending PVC every 15 seconds, even a PVC that is terminating."""
    members = deploy_generation(cluster, "v0_4")
    earlier_writes = write_past_log_retention(members)  # so that the member needs a copy
    stop_all_members(members)
    delete_member_volumes(members, 1)
    writes = []
    while "ReserveClonedVolume: patch PersistentVolume claimRef" not in writes:
        writes.append(run_until_killed(members, "pc_recover", writes, confirm=NAME, **KILLED_RUN_OPTIONS))
        assert writes[-1], f"the recovery ended without reserving a copy: {writes}"
    copy_volume = wait_until(lambda: members.get("pvc", f"data-{NAME}-1")["spec"].get("volumeName"))

    run_successfully(members, "recover", pc_confirm=NAME)
    assert_member_count(members, 3)
    assert read_pv_name(members, 1) == copy_volume and count_missing_values(members, earlier_writes) == {}


def test_runbook_recovers_members_that_all_run_out_of_memory_and_then_of_disk_space(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    members = deploy_generation(cluster, "contract", **XFS)
    runbook = open_runbook(members, tmp_path)
    runbook.edit_variables_file(**XFS)

    # All members run out of memory.
    with expect_no_lost_writes(members), break_new_pods(members, HAS_OLD_LIMIT, TOO_LITTLE_MEMORY):
        crash_members(members, *members.ordinals)
        runbook.edit_variables_file(pc_resources=MORE_MEMORY)
        runbook.run("crashing")
    assert list_memory_limits(members) == ["2Gi"] * 3

    # All volumes are full.
    with faults.fill_all_volumes(members):
        expected = {("volume_full", ordinal) for ordinal in members.ordinals}
        wait_until(
            lambda: expected <= get_reason_codes_with_members(members.probe_health(min_free_percent=10)),
            seconds=180,
        )
        runbook.run("disk")
        members.write_key("room", "again")
    assert {pvc["status"]["capacity"]["storage"] for pvc in members.get("pvc")["items"]} == {"40Gi"}


def test_runbook_recovers_a_stopped_cluster_whose_first_volume_is_lost(
    members: RealCluster, tmp_path: pathlib.Path
) -> None:
    earlier_writes, runbook = write_past_log_retention(members), open_runbook(members, tmp_path)
    with expect_no_lost_writes(members, choose_write_pause(members)):
        stop_all_members(members)
        delete_member_volumes(members, members.ordinals[0])
        before = members.read_resource_versions()
        runbook.run("first-steps")
        assert runbook.playbook_runs[-1].changed == 0 and members.read_resource_versions() == before
        assert "A majority of the members has elected a leader" in runbook.run("majority")
    assert (
        count_missing_values(members, earlier_writes) == {}
        and run_successfully(members, "recover", pc_confirm=NAME).changed == 0
    )


@pytest.mark.parametrize("profile", ["contract", "v0_1", pytest.param("v0_4", marks=pytest.mark.core)])
def test_runbook_recovers_from_the_last_volume_when_that_volume_is_newer_than_the_backup(
    cluster, profile, tmp_path
):
    members = deploy_generation(cluster, profile)
    lines = members.play_successfully("backup").output.splitlines()
    hashed = [line for line in lines if Phrase.FILES_HASHED in line and Phrase.STILL_WAITING not in line]
    assert hashed and all(line.startswith("  member ") for line in hashed), hashed
    earlier_writes = write_past_log_retention(members)
    assert count_missing_values(members, earlier_writes) == {}
    survivor = list_followers(members)[0]
    survivor_volume, applied = read_pv_name(members, survivor), members.read_applied_indexes(survivor)
    stop_all_members(members)
    delete_member_volumes(members, *set(members.ordinals) - {survivor})

    runbook = open_runbook(members, tmp_path)
    runbook.run("minority", {" -e pc_lost=1,2": ""})  # as the page says for PVCs that are gone
    entries = runbook.playbook_runs[-1].last_result("pc_recover")["entries"]
    assert all(row["last"] >= applied[row["group"]] >= row["backup"] for row in entries)
    assert (
        count_missing_values(members, earlier_writes) == {}
        and members.get("pv", survivor_volume)["status"]["phase"] == "Released"
    )
    assert_member_count(members, 3)


@pytest.mark.parametrize(
    "kill_phrases",
    [(), (Phrase.FILES_HASHED, Phrase.DRILL_STARTS_MEMBERS, Phrase.RESTORE_STOPS_MEMBERS)],
    ids=["uninterrupted", "killed"],
)
def test_runbook_recovers_a_cluster_with_two_damaged_volumes(cluster, kill_phrases, tmp_path):
    members = deploy_generation(cluster, "contract")
    earlier_writes, runbook = write_past_log_retention(members), open_runbook(members, tmp_path)
    assert count_missing_values(members, earlier_writes) == {}
    for ordinal in (1, 2):
        faults.corrupt_member(members, ordinal)
    volumes = list_pv_names(members)

    runbook.run("minority-plan")
    assert list_pv_names(members) == volumes

    variables = {"pc_confirm": NAME, "pc_lost": "1,2"}
    for phrase in kill_phrases:
        run = members.start_playbook("recover", **variables)
        run.wait_for_output(phrase)
        run.kill()
    assert "allowing clients to connect again" in runbook.run("minority")
    assert count_missing_values(members, earlier_writes) == {}
    assert {members.get("pv", volume)["status"]["phase"] for volume in volumes} == {"Released"}
    assert run_successfully(members, "recover", **variables).changed == 0


def test_recover_of_two_lost_volumes_out_of_five_resumes_after_a_kill_at_every_action(
    cluster: Cluster,
) -> None:
    members = deploy_generation(cluster, "contract", pc_replicas=5)
    with expect_no_lost_writes(members):
        stop_all_members(members)
        delete_member_volumes(members, 0, 3)
        kills = rerun_until_complete(members, "pc_recover", confirm=NAME, **KILLED_RUN_OPTIONS)
        print(f"killed {len(kills)} times")
        assert_member_count(members, 5)


def delete_pvcs_and_pods(cluster: Cluster) -> None:
    kubectl("delete", "pvc", "--all", "--wait=false", "-n", cluster.namespace)
    kubectl("delete", "pods", "--all", "-n", cluster.namespace)


def test_runbook_binds_the_volumes_of_deleted_pvcs_again(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    members = deploy_generation(cluster, "contract")
    earlier_writes, volumes = write_past_log_retention(members), list_pv_names(members)
    runbook = open_runbook(members, tmp_path)

    # The objects are deleted while the members are stopped.
    for kinds in ("pvc", "pvc,statefulset"):
        print(f"Deleting: {kinds}")
        with expect_no_lost_writes(members):
            stop_all_members(members)
            kubectl("delete", kinds, "--all", "-n", members.namespace)
            runbook.run("volumes")
        assert list_pv_names(members) == volumes, kinds

    # The cluster is destroyed. The variables file sets the size that the volumes have.
    run_successfully(members, "destroy", pc_confirm=NAME, pc_destroy_claims=True)
    runbook.run("volumes")
    assert list_pv_names(members) == volumes and count_missing_values(members, earlier_writes) == {}

    # The PVCs and pods are deleted, and the StatefulSet starts the members on empty volumes.
    delete_pvcs_and_pods(members)
    wait_until(lambda: "claim_unknown" in get_reason_codes(members.probe_health()), seconds=120)
    runbook.run("volumes")
    assert list_pv_names(members) == volumes and count_missing_values(members, earlier_writes) == {}


def test_recover_refuses_to_mix_the_volumes_of_two_destroyed_clusters(cluster: Cluster) -> None:
    volumes = []
    for value in ("first", "second"):
        members = deploy_generation(cluster, "contract")
        members.write_key("cluster", value)
        volumes.append(list_pv_names(members))
        run_successfully(members, "destroy", pc_confirm=NAME, pc_destroy_claims=True)
    first_volumes, second_volumes = volumes
    wait_until(
        lambda: all(members.get("pv", name)["status"]["phase"] == "Released" for name in second_volumes)
    )
    mixture = {"pc_volumes": [second_volumes[0], *first_volumes[1:]], "pc_confirm": NAME}
    assert run_expecting_refusal(members, "recover", **mixture) == "bad_input"

    members.play_successfully("deploy")
    assert run_expecting_refusal(members, "recover", **mixture) == "bad_input"

    # Earlier releases recorded nothing on the volumes.
    record = "placement-center.robustmq.io/claims"
    assert mentions(members.get("pv", first_volumes[0])["metadata"]["annotations"][record], *first_volumes)
    kubectl("annotate", "pv", *first_volumes, *second_volumes, f"{record}-")
    assert run_expecting_refusal(members, "recover", **mixture) == "bad_input"
    run_successfully(members, "recover", pc_volumes=first_volumes, pc_confirm=NAME)
    assert list_pv_names(members) == first_volumes and members.list_values(2, "cluster") == ["first"]


def start_namespace_deletion(cluster: Cluster) -> None:
    """Delete the namespace, and wait until the StatefulSet and the pods are gone. Guarded PVCs remain."""
    kubectl("delete", "namespace", cluster.namespace, "--wait=false")
    wait_until(
        lambda: not cluster.find("statefulset", NAME) and not cluster.get("pods")["items"], seconds=120
    )


def test_recover_reuses_pvs_kept_by_the_pvc_guard_after_the_namespace_cluster_or_pvcs_are_deleted(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    members = deploy_generation(cluster, "contract", pc_guard_claims=True)
    members.write_key("before", "kept")
    earlier_writes, volumes = write_past_log_retention(members), list_pv_names(members)
    runbook, placeholders = open_runbook(members, tmp_path), {"VOLUMES": " ".join(volumes)}
    runbook.edit_variables_file(pc_guard_claims=True)

    # The namespace is deleted.
    delete_policy = '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}'
    kubectl("patch", "pv", *volumes, "-p", delete_policy)
    start_namespace_deletion(members)
    cause = members.probe_health()["reasons"][0]
    assert cause["code"] == "namespace_terminating" and mentions(cause["next"], "recover")

    runbook.run("namespace-manual", placeholders)
    assert {members.get("pv", volume)["spec"]["persistentVolumeReclaimPolicy"] for volume in volumes} == {
        "Retain"
    }
    kubectl("patch", "pv", volumes[0], "-p", delete_policy)  # the playbook must retain this volume itself
    assert members.server.image in runbook.run("namespace-plan")
    plan = runbook.playbook_runs[-1].last_result("pc_recover")["plan"]
    assert mentions(" ".join(plan), members.namespace, members.server.image, *volumes)
    assert len(members.get("pvc")["items"]) == 3
    runbook.run("namespace")
    assert list_pv_names(members) == volumes

    # The cluster is destroyed. Without a size, the recovery uses the size of the volumes.
    run_successfully(members, "destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert run_expecting_refusal(members, "recover", pc_confirm=NAME, pc_storage_size="2Gi") == "claim_taken"
    runbook.edit_variables_file(pc_storage_size="")
    runbook.run("volumes")
    assert list_pv_names(members) == volumes and count_missing_values(members, earlier_writes) == {}
    assert members.wait_until_healthy() and members.list_values(2, "before") == ["kept"]

    # The PVCs and pods are deleted while the StatefulSet exists. The guard keeps the PVCs in Terminating.
    runbook = open_runbook(members, tmp_path)  # the variables file has a size again, and no pc_guard_claims
    delete_pvcs_and_pods(members)
    runbook.run("volumes", pc_guard_claims=True)
    assert list_pv_names(members) == volumes and count_missing_values(members, earlier_writes) == {}

    # The namespace is deleted again, and is recovered without pc_guard_claims.
    start_namespace_deletion(members)
    assert len(members.get("pvc")["items"]) == 3
    runbook.run("namespace")
    assert list_pv_names(members) == volumes and count_missing_values(members, earlier_writes) == {}


def test_recover_stops_and_keeps_the_volumes_when_the_quorum_returns_meanwhile(cluster: Cluster) -> None:
    members = deploy_generation(cluster, "contract")
    volumes = list_pv_names(members)
    with faults.isolate_members(members, 1, 2):
        run = members.start_playbook("recover", pc_confirm=NAME, pc_lost="1,2")
        run.wait_for_output(Phrase.FILES_HASHED)
    assert run.wait_for_exit(400) and "quorum_lives" in run.output, run.output
    assert [
        read_pv_name(members, ordinal) for ordinal in members.ordinals
    ] == volumes and members.wait_until_healthy()


@pytest.fixture
def backup_site(cluster: Cluster) -> Iterator[Cluster]:
    """Yield a second namespace, which outlives the cluster's namespace."""
    site = Cluster(f"{cluster.namespace}-s3")
    kubectl("create", "namespace", site.namespace)
    yield site
    site.remove()


@pytest.mark.parametrize("restores_key_secret", [True, False], ids=["key-secret", "key-file"])
def test_runbook_restores_a_cluster_from_only_the_repository_and_the_keys(
    cluster: Cluster, backup_site: Cluster, tmp_path: pathlib.Path, restores_key_secret: bool
) -> None:
    members = deploy_generation(cluster, "contract")
    earlier_writes, runbook, s3 = (
        write_past_log_retention(members),
        open_runbook(members, tmp_path),
        S3(backup_site),
    )
    (tmp_path / f"{NAME}.key").write_text("0123456789abcdef" * 4)
    s3.apply_credentials(cluster=members)
    runbook.save_repository_secret()
    key_file = {"pc_backup_signing_key_file": f"{tmp_path}/{NAME}.key"}
    run = members.play_successfully("backup", **key_file, **s3.backup_variables)
    backup_id = run.last_result("pc_backup")["id"]
    members.remove()
    wait_until(lambda: not members.find("namespace", members.namespace), seconds=180, pause=2)

    repository = {EXAMPLE_REPOSITORY: s3.backup_variables["pc_backup_repository"]}
    runbook.run("repository-secret")
    if restores_key_secret:
        runbook.run("signing-key")
    output = runbook.run_and_follow(
        "repository-plan", repository, **({} if restores_key_secret else key_file)
    )
    assert backup_id in output and "pc_accept_unsigned" not in output
    assert count_missing_values(members, earlier_writes) == {}
    (schedule_command,) = [line for line in output.splitlines() if "YOUR_SCHEDULE_VARIABLES" in line]
    assert "pc_backup_signing_key_file" not in schedule_command

    backup_output = members.play_successfully("backup", **s3.backup_variables).output
    plan = members.play_successfully("restore", pc_backup_id="latest", **key_file, **s3.backup_variables)
    warned = [f"{NAME}-backup-key" in output.rpartition("Summary of")[2], "signing_key_new" in backup_output]
    warned.append("signature_bad" in plan.output.rpartition("Summary of")[2])
    assert warned == [not restores_key_secret] * 3, plan.output


def test_runbook_rolls_back_a_crashing_image_that_was_set_with_kubectl(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    """The annotation of the earlier upgrade names a different revision as the previous revision."""
    members = deploy_generation(cluster, "contract", pc_image=f"{IMAGE_PREFIX}0.3.0")
    run_successfully(members, "upgrade", pc_image=f"{IMAGE_PREFIX}0.4.0")
    with expect_no_lost_writes(members):
        kubectl("set", "image", f"statefulset/{NAME}", f"{NAME}={CRASHING_IMAGE}", "-n", members.namespace)
        wait_until(members.probe_health, lambda health: "pod_crashing" in get_reason_codes(health), 90)
        runbook = open_runbook(members, tmp_path)
        runbook.run("version")
    assert read_member_versions(members) == ["0.4.0"] * 3


@pytest.mark.parametrize("profile", ["contract", "v0_4"])  # on v0_1, one empty member bootstraps nothing
def test_runbook_repairs_a_split_brain_after_a_member_bootstraps_its_own_cluster(cluster, profile, tmp_path):
    members = deploy_generation(cluster, profile)
    earlier_writes, runbook = write_past_log_retention(members), open_runbook(members, tmp_path)
    cause_split_brain(members)

    separate_volume = read_pv_name(members, members.ordinals[0])
    runbook.run("split-brain")
    assert count_missing_values(members, earlier_writes) == {} and members.probe_health()["healthy"]
    # A `contract` member usually rejoins by itself before the playbook starts, and then keeps its volume.
    is_replaced = read_pv_name(members, members.ordinals[0]) != separate_volume
    assert is_replaced or profile == "contract"
    assert members.get("pv", separate_volume)["status"]["phase"] == ("Released" if is_replaced else "Bound")
    assert_member_count(members, 3)
