# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations on the real local-path provisioner, with k3s's folder names and with minikube's."""

import json
import shutil

import pytest

from tests.integration.broker.support import assert_messages_kept, deploy_with_messages, restore, run_status
from tests.integration.log_hold.support import write_under_load
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import drop_port_packets
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.backup_kills import kill_backup_at, when_job_runs
from tests.integration.support.playbooks.backup_runs import (
    SLOW_MOVER,
    create_backup,
    expect_backup_failure,
    list_backup_leftovers,
    read_verified_manifest,
)
from tests.integration.support.playbooks.restore_runs import (
    read_bound_pv_names,
    read_journal,
    run_restore,
    start_restore,
)
from tests.integration.support.services import s3
from tests.integration.support.services.local_path import (
    BY_NAME_CLASS,
    LOCAL_PATH_CLASS,
    get_volume_folder,
    install_local_path,
    small_disks,
)
from tests.integration.support.services.slow_storage import list_volumes_of_namespace
from tests.real.support.broker import POD
from tests.support.messages import mentions

from .support import (
    RAFT_WRITE_PAUSE_SECONDS,
    delete_kept,
    replace_healthy_member,
    start_repository,
    use_class,
)

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def _install():
    install_local_path()


def list_folders(members):
    """Return the folder of each PersistentVolume of the members and the broker, in use or kept."""
    volumes = list_volumes_of_namespace(members).items()
    return {
        name: get_volume_folder(members.get("pv", name)) for name, pvc in volumes if pvc.startswith("data-")
    }


def assert_no_folder_is_shared_or_erased(members):
    folders = list(list_folders(members).values())
    assert len(set(folders)) == len(folders) and all(any(folder.iterdir()) for folder in folders), folders


def list_kept_volumes(members):
    return [
        name for name in list_folders(members) if members.get("pv", name)["status"]["phase"] == "Released"
    ]


def wait_until_log_is_held(members):
    """Wait until more entries were written than the raft log keeps without the hold."""
    wait_until(lambda: members.read_applied_indexes(1)["metadata_0"], lambda index: index > 2000, 300)


@pytest.mark.parametrize("storage_class", [LOCAL_PATH_CLASS, BY_NAME_CLASS])
def test_life_cycle(members, storage_class):
    broker = deploy_with_messages(members, **use_class(storage_class))
    repository = start_repository(members)
    members.play_successfully("upgrade", pc_env={"CHANGE": "1"})
    follower = next(each for each in members.ordinals if each not in members.wait_for_leaders().values())
    replace_healthy_member(members, follower, pc_fill="join", pc_gather=True)
    assert_no_folder_is_shared_or_erased(members)

    with Writer(members, RAFT_WRITE_PAUSE_SECONDS) as writer:
        wait_until_log_is_held(members)
        backup = create_backup(members, **repository)
        assert "copied the files" in replace_healthy_member(members, 2).output
    assert writer.find_lost_writes() == []
    assert (backup["members"], backup["complete"], backup["grade"], backup["level"]) == ([3], True, "C", 2)
    assert mentions(backup["summary"], "restic", "VolumeSnapshotClass") and not list_backup_leftovers(members)
    assert read_verified_manifest(members, backup["id"])["broker_offsets"]
    assert members.play_successfully("drill").last_result("pc_drill")["proven"]

    restore(members, backup["id"])
    restore(members, backup["id"], pc_restore_again=True)
    assert_no_folder_is_shared_or_erased(members)
    assert delete_kept(members, *list_kept_volumes(members)).exit_code == 0
    assert_no_folder_is_shared_or_erased(members)
    assert run_status(members)["healthy"]
    assert_messages_kept(broker)

    members.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert not members.find("statefulset", NAME) and not read_bound_pv_names(members)


def test_scale_copies_a_running_members_files_under_load(members):
    members.play_successfully("deploy", **use_class(LOCAL_PATH_CLASS), pc_spread="ScheduleAnyway")
    with Writer(members, RAFT_WRITE_PAUSE_SECONDS) as writer:
        wait_until_log_is_held(members)
        assert "copied the files" in members.play_successfully("scale", pc_replicas=5, pc_gather=True).output
    members.ordinals = (1, 2, 3, 4, 5)
    assert writer.find_lost_writes() == [] and run_status(members)["healthy"]


def test_restore_that_0_5_0_began_is_finished_unless_it_would_write_into_live_folders(members, tmp_path):
    today, earlier = members.env, releases.install_release(releases.SIXTH, tmp_path)
    broker = deploy_with_messages(members, **use_class(BY_NAME_CLASS))
    backup_id = create_backup(members, **start_repository(members))["id"]

    def begin_restore_with_earlier_release():
        members.env = earlier
        run = start_restore(members, backup_id, pc_restore_again=True)
        run.wait_until(
            lambda: read_journal(members) and not read_journal(members).get("ended"), "the journal"
        )
        run.kill()
        members.env = today

    begin_restore_with_earlier_release()
    restore(members, backup_id)
    assert_messages_kept(broker)

    journal = members.get("configmap", f"{NAME}-restore")
    unfinished = json.loads(journal["data"]["journal.json"]) | {"new": {}, "old": {}}
    unfinished |= {"ended": "", "stopped": False, "opened": False}
    patch = {"data": {"journal.json": json.dumps(unfinished), "journal.hmac": None}}
    kubectl("patch", "configmap", f"{NAME}-restore", "-n", members.namespace, "-p", json.dumps(patch))
    assert run_restore(members, backup_id, pc_accept_unsigned=True).failure()["reason"] == "folder_shared"
    assert run_restore(members, backup_id, pc_restore_rollback=True, pc_accept_unsigned=True).exit_code == 0
    assert_no_folder_is_shared_or_erased(members)


def test_shared_folder_is_reported_and_neither_deleted_nor_reused(members):
    members.play_successfully("deploy", **use_class(BY_NAME_CLASS))
    live = members.get("pv", read_bound_pv_names(members)[1])
    claim = live["spec"]["claimRef"] | {"uid": "an-earlier-pvc"}
    kept = live | {"metadata": {"name": members.namespace}, "status": {}}
    kept["spec"] |= {"claimRef": claim, "persistentVolumeReclaimPolicy": "Retain"}
    kubectl("create", "-f", "-", text=json.dumps(kept))
    wait_until(lambda: members.get("pv", members.namespace)["status"]["phase"] == "Released")

    assert "folder_shared" in run_status(members)["output"]
    assert delete_kept(members, members.namespace).failure()["reason"] == "folder_shared"
    kubectl("delete", "pv", members.namespace)
    assert "folder_shared" not in run_status(members)["output"]

    volumes = list(read_bound_pv_names(members).values())
    kubectl("annotate", "pv", *volumes, "placement-center.robustmq.io/original-reclaim-policy-")
    members.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert members.play("deploy", **use_class(BY_NAME_CLASS)).failure()["reason"] == "folder_shared"
    assert delete_kept(members, *volumes).exit_code == 0
    members.play_successfully("deploy", **use_class(BY_NAME_CLASS))


def test_status_fails_for_a_server_whose_folder_has_been_deleted(members):
    deploy_with_messages(members, **use_class(LOCAL_PATH_CLASS))
    for pod, text in ((POD, f"folder of pod {POD} has been deleted"), (f"{NAME}-2", "member's data is lost")):
        volume = members.get("pvc", f"data-{pod}")["spec"]["volumeName"]
        shutil.rmtree(get_volume_folder(members.get("pv", volume)))
        wait_until(
            lambda: members.play("status", pc_must_pass=True),
            lambda run, text=text: run.exit_code and text in run.output,
            120,
        )


def test_cold_backup_that_is_killed_or_runs_out_of_log_leaves_no_member_stopped(members):
    with small_disks(members) as disks:
        broker = deploy_with_messages(members, **use_class(disks.storage_class))
        slow_backup = start_repository(members) | SLOW_MOVER
        with Writer(members, RAFT_WRITE_PAUSE_SECONDS) as writer:
            wait_until_log_is_held(members)
            kill_backup_at(members, ("restic uploads", when_job_runs("-store")), **slow_backup)
            assert f"cold backup has stopped pod {NAME}-3" in members.play("status").output
            assert create_backup(members, **slow_backup)["complete"]

            disks.set_free_percent(5)
            with write_under_load(members):  # on a busy machine, one writer is too slow to need the hold
                failure = expect_backup_failure(members, **slow_backup)
            assert failure["reason"] == "log_window" and mentions(failure["msg"], "10%"), failure
        assert writer.find_lost_writes() == [] and run_status(members)["healthy"]
        assert_messages_kept(broker)


def test_hold_that_ends_during_a_long_copy_aborts_it_and_the_offered_repair_works(members):
    with small_disks(members) as disks:
        broker = deploy_with_messages(members, **use_class(disks.storage_class))
        repository = start_repository(members)
        with Writer(members, RAFT_WRITE_PAUSE_SECONDS) as writer:
            wait_until_log_is_held(members)
            run = members.start_playbook("backup", **repository)
            run.wait_for_output("for a cold copy")
            with drop_port_packets(members, s3.NAME, s3.PORT):
                too_many = len(writer.acknowledged) + 2000
                run.wait_until(lambda: len(writer.acknowledged) > too_many, "a long absence", 300)
                disks.set_free_percent(5)
                assert run.wait_for_exit(400) != 0, run.output
            assert mentions(run.output, "log_window", "Aborted", "10%", "replace_member"), run.output
            assert members.get("statefulset", NAME)["spec"]["replicas"] == 3

        disks.set_free_percent(100)
        replace_healthy_member(members, 3)
        assert writer.find_lost_writes() == [] and run_status(members)["healthy"]
        assert_messages_kept(broker)


def test_no_copy_is_unpacked_on_a_disk_that_it_would_fill(members):
    with small_disks(members) as disks:
        broker = deploy_with_messages(members, **use_class(disks.storage_class))
        repository = start_repository(members)
        folder = list_folders(members)[members.get("pvc", f"data-{POD}")["spec"]["volumeName"]]
        (folder / "bulk").write_bytes(bytes(200 << 20))
        backup_id = create_backup(members, **repository)["id"]

        disks.set_free_percent(15)
        failure = expect_backup_failure(members, **repository)
        assert failure["reason"] == "messages_not_covered" and "MiB are free" in failure["msg"], failure
        assert members.play("drill", pc_backup_id=backup_id).failure()["reason"] == "volume_full"
        assert run_restore(members, backup_id).failure()["reason"] == "volume_full"
        assert not list_backup_leftovers(members) and not read_journal(members)
        assert run_status(members)["healthy"]
        assert_messages_kept(broker)
