# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore a cluster from one member's backup: the restored data, the lost writes, and the rollback."""

from __future__ import annotations

import json
import pathlib

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members import faults
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import replace_runs
from tests.integration.support.playbooks.backup_runs import (
    UNFROZEN_SNAPSHOTS,
    create_backup,
    read_verified_manifest,
)
from tests.integration.support.playbooks.call_health import get_reason_codes, probe_health
from tests.integration.support.playbooks.health_cases import try_to_write
from tests.integration.support.playbooks.restore_runs import (
    KEPT_ANNOTATION,
    assert_writes_match_log,
    count_possible_extra_entries,
    deploy_and_read_log_end,
    destroy_members_and_data,
    list_surviving_writes,
    read_all_pvs,
    read_bound_pv_names,
    read_journal,
    read_log_end,
    roll_back_restore,
    run_restore,
    start_restore,
)
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition

RETAIN = "Retain"


@pytest.mark.long
def test_restore_returns_a_running_cluster_to_its_backup_and_keeps_the_old_volumes(cluster: Cluster) -> None:
    log_start = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster)
    policy = cluster.get("networkpolicy", NAME)["spec"]
    old_volumes, versions, log_end = (
        read_bound_pv_names(cluster),
        cluster.read_resource_versions(),
        read_log_end(cluster),
    )
    dry_run = run_restore(cluster, "latest", confirm=False)
    assert dry_run.exit_code == 0 and dry_run.changed == 0 and cluster.read_resource_versions() == versions, (
        dry_run.output
    )
    plan = dry_run.last_result("pc_restore")
    assert (
        plan["state"] == "planned"
        and plan["backup"]["id"] == backup["id"]
        and f"confirm_id={backup['id']}" in plan["plan"][-1]
    )
    run = run_restore(cluster, backup["id"])
    assert run.exit_code == 0, run.output
    result, manifest = run.last_result("pc_restore"), read_verified_manifest(cluster, backup["id"])
    wait_healthy(cluster)
    assert_writes_match_log(cluster, writer, manifest, log_start)
    (lost,) = result["lost"]
    assert lost == plan["lost"][0]
    assert (lost["first"], lost["last"]) == (
        manifest["opened"]["metadata_0"]["last_log"] + 1,
        log_end.last_index,
    )
    lost_writes = len(writer.acknowledged) - len(list_surviving_writes(cluster, writer))
    extra = count_possible_extra_entries(len(writer.timed_out), log_end.term - log_start.term)
    assert lost_writes <= lost["entries"] <= lost_writes + extra
    volumes = read_all_pvs()
    assert {k["volume"] for k in result["kept"]} == set(old_volumes.values()) and not set(
        read_bound_pv_names(cluster).values()
    ) & set(old_volumes.values())
    assert all(
        volumes[v]["spec"]["persistentVolumeReclaimPolicy"] == RETAIN
        and KEPT_ANNOTATION in volumes[v]["metadata"]["annotations"]
        for v in old_volumes.values()
    )
    assert cluster.get("networkpolicy", NAME)["spec"] == policy and read_journal(cluster)["ended"] == "done"
    assert cluster.run_module("pc_pvc_check")["reasons"] == []
    versions = {k: v for k, v in cluster.read_resource_versions().items() if not k.startswith("Lease")}
    second_run = run_restore(cluster, backup["id"])
    assert (
        second_run.exit_code == 0
        and second_run.changed == 0
        and second_run.last_result("pc_restore")["state"] == "done"
    ), second_run.output
    assert roll_back_restore(cluster, backup["id"]).failure()["reason"] == "restore_opened"
    assert {
        k: v for k, v in cluster.read_resource_versions().items() if not k.startswith("Lease")
    } == versions
    for row in result["kept"]:
        kubectl(*row["remove"].replace("'", "").split()[1:])
    wait_for_condition(
        lambda: not set(read_all_pvs()) & set(old_volumes.values()), "the old volumes are gone"
    )


def test_restore_recovers_a_cluster_whose_members_and_volumes_were_destroyed_under_load(
    cluster: Cluster,
) -> None:
    log_start = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster, **UNFROZEN_SNAPSHOTS)
        destroy_members_and_data(cluster)
    assert read_bound_pv_names(cluster) == {}
    run = run_restore(cluster, backup["id"])
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    manifest = read_verified_manifest(cluster, backup["id"])
    assert_writes_match_log(cluster, writer, manifest, log_start)
    assert manifest["opened"]["metadata_0"]["last_log"] >= backup["fence"]["metadata_0"]
    (lost,) = run.last_result("pc_restore")["lost"]
    assert (lost["first"], lost["last"]) == (manifest["opened"]["metadata_0"]["last_log"] + 1, None), (
        "no member was left to report the last index"
    )
    assert create_backup(cluster)["level"] == 2


def test_restore_recreates_a_deleted_namespace_from_a_signed_backup(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    key = {"pc_backup_signing_key_file": str(tmp_path / "key")}
    (tmp_path / "key").write_text("0123456789abcdef")
    log_start = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster, **key)
    manifest = json.loads(cluster.get("configmap", f"{NAME}-b-{backup['id']}")["data"]["manifest.json"])
    pod_spec = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]
    kubectl("delete", "namespace", cluster.namespace)
    run_without_key = run_restore(cluster, "latest", confirm=False)
    assert (
        run_without_key.failure()["reason"] == "backup_missing"
        and "signature_unknown" in run_without_key.failure()["msg"]
    )
    run = run_restore(cluster, backup["id"], **key)
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    assert_writes_match_log(cluster, writer, manifest, log_start)
    assert cluster.get("statefulset", NAME)["spec"]["template"]["spec"] == pod_spec
    assert "StatefulSet/placement-center" in run.last_result("pc_restore")["made"]
    second_run = cluster.play("deploy")
    assert second_run.exit_code == 0 and second_run.changed == 0, (
        f"deploy must change nothing after a restore: {second_run.output}"
    )
    assert create_backup(cluster, **key)["level"] == 2


def check_rollback_of_a_killed_restore_keeps_the_newest_data(cluster: Cluster, backup_id: str) -> None:
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 20, "writes after the backup")
    old_volumes = read_bound_pv_names(cluster)
    run = start_restore(cluster, backup_id)
    run.wait_until(
        lambda: any(v not in old_volumes.values() for v in read_bound_pv_names(cluster).values()),
        "the first PVC is bound to a restored volume",
        180,
    )
    run.kill()
    assert cluster.play("deploy").failure()["reason"] == "restore_unfinished"
    failure = run_restore(cluster, "20200101-000000-aaaa", confirm=False).failure()
    assert failure["reason"] == "restore_unfinished", failure
    rollback = roll_back_restore(cluster, backup_id)
    assert rollback.exit_code == 0 and rollback.last_result("pc_restore")["state"] == "rolled_back", (
        rollback.output
    )
    assert rollback.last_result("pc_health")["healthy"], rollback.output
    assert read_bound_pv_names(cluster) == old_volumes and writer.find_lost_writes() == []
    assert roll_back_restore(cluster, backup_id).failure()["reason"] == "nothing_to_roll_back"
    assert not [
        v
        for v in read_all_pvs().values()
        if v["spec"]["claimRef"]["namespace"] == cluster.namespace
        and KEPT_ANNOTATION in v["metadata"].get("annotations", {})
    ]
    assert try_to_write(cluster, "after")


def check_restore_ends_an_unfinished_replacement(cluster: Cluster, backup_id: str) -> None:
    faults.corrupt_member(cluster, 1)
    run = replace_runs.start_replace(cluster, 1)
    run.wait_until(
        lambda: replace_runs.read_replace_phase(cluster) == "held", "the replacement is in the phase held"
    )
    run.kill()
    assert "replacement_unfinished" in get_reason_codes(probe_health(cluster.namespace))
    restore_run = run_restore(cluster, backup_id)
    assert restore_run.exit_code == 0, restore_run.output
    wait_healthy(cluster)
    assert (
        replace_runs.read_replace_phase(cluster) == ""
        and get_reason_codes(probe_health(cluster.namespace)) == set()
    )


@pytest.mark.long
def test_killed_restore_can_be_rolled_back_and_a_restore_clears_an_unfinished_member_replacement(
    cluster: Cluster,
) -> None:
    deploy_and_read_log_end(cluster)
    backup_id = create_backup(cluster)["id"]
    check_rollback_of_a_killed_restore_keeps_the_newest_data(cluster, backup_id)
    check_restore_ends_an_unfinished_replacement(cluster, backup_id)
