# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks on a cluster with the log hold."""

from __future__ import annotations

import os

import pytest

from testbed import images
from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.duties import list_duties
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.playbooks.backup_runs import RESTIC, create_backup, create_repository
from tests.integration.support.playbooks.replace_runs import NO_SNAPSHOTS
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.services.slow_storage import slow_storage_class

from .support import (
    assert_members_complete,
    expect_no_loss_under_load,
    list_warning_codes,
    read_purged_index,
    write_under_load,
    write_until,
)

pytestmark = pytest.mark.long
SNAPSHOT_SECONDS = int(os.environ.get("SNAPSHOT_SECONDS", "20"))


def has_log_hold(members):
    return "log-hold" in list_duties(members.get("statefulset", NAME)["spec"]["template"])


def test_enabling_pc_log_hold_on_an_existing_cluster_lets_upgrade_and_fence_lose_no_write_under_load(members):
    # If the image cannot be tested, deploy omits the hold, unless the image has its published name.
    image = f"mirror.testbed/robustmq:{members.server.tag}"
    images.run_ctr("images", "tag", "--force", members.server.image, image)
    kubectl("create", "namespace", members.namespace)
    quota = ("quota", "no-helpers", "-n", members.namespace)
    kubectl("create", *quota, "--hard=pods=0", "--scopes=Terminating")
    run = members.play_successfully("deploy", pc_log_hold=True, pc_image=image, pc_network_policy=False)
    kubectl("delete", *quota)
    assert "could not be tested" in run.output and not has_log_hold(members)

    write_until(members, lambda: read_purged_index(members))
    assert "log_not_held" in list_warning_codes(members)
    members.play_successfully("deploy", pc_log_hold=True, pc_image=image)
    assert "log_not_held" not in list_warning_codes(members)
    change = {"pc_image": members.server.next} if REAL_SERVER else {"pc_env": {"CHANGED": "yes"}}
    with expect_no_loss_under_load(members):
        print(members.play_successfully("upgrade", **change).output)
        members.play_successfully("fence", pc_ordinal=3)
        write_until(members, lambda: members.probe_health()["log_hold_room"]["metadata_0"] < 194_000)
        members.play_successfully("fence", pc_ordinal=3, pc_fence=False)


def test_log_hold_lets_a_member_be_replaced_under_load_on_storage_with_slow_snapshots(members):
    with slow_storage_class(members, snapshotDelay=f"{SNAPSHOT_SECONDS}s") as storage:
        members.play_successfully("deploy", pc_log_hold=True, **storage)
        with expect_no_loss_under_load(members):
            members.play_successfully(
                "replace_member", pc_ordinal=3, pc_discard=f"{NAME}-3", pc_step_timeout=600
            )


def test_log_hold_lets_scale_add_members_under_load_without_losing_writes(members):
    members.play_successfully("deploy", pc_log_hold=True)
    with expect_no_loss_under_load(members):
        members.play_successfully("scale", pc_replicas=5)
        members.ordinals = (1, 2, 3, 4, 5)


def test_backups_with_the_log_hold_pass_a_drill_and_restore_with_and_without_the_log_hold(members, tmp_path):
    key_file = tmp_path / "key"
    key_file.write_text(os.urandom(32).hex())
    key = {"pc_backup_signing_key_file": str(key_file)}
    members.play_successfully("deploy", pc_log_hold=True)
    write_until(members, lambda: read_purged_index(members))
    values = sorted(members.list_values(1, "k"))
    snapshot_id = create_backup(members, **key)["id"]
    assert members.play_successfully("drill", **key).last_result("pc_drill")["proven"]
    create_repository(members)
    restic_id = create_backup(members, **RESTIC, **key)["id"]

    # Both backups restore into a cluster without the hold, which then purges its log.
    members.play_successfully("deploy", pc_log_hold=False)
    assert not has_log_hold(members)
    for backup_id, method in ((snapshot_id, {}), (restic_id, RESTIC)):
        run = run_restore(members, backup_id, **method, **key)
        assert run.exit_code == 0, run.output
        assert sorted(members.list_values(3, "k")) == values
    purged = read_purged_index(members)
    write_until(members, lambda: read_purged_index(members) > purged)
    assert_members_complete(members)

    # A lost namespace comes back with the hold that the backup had.
    kubectl("delete", "namespace", members.namespace)
    run = run_restore(members, snapshot_id, **key)
    assert run.exit_code == 0, run.output
    assert has_log_hold(members) and sorted(members.list_values(3, "k")) == values


def test_with_pc_log_hold_moving_all_raft_leaders_and_a_rollback_lose_no_write_under_load(members):
    members.play_successfully("deploy", pc_log_hold=True)
    members.play_successfully("upgrade", pc_env={"CHANGED": "yes"})
    split_leaders(members)
    with expect_no_loss_under_load(members):
        members.play_successfully("gather")
        assert len(set(members.wait_for_leaders().values())) == 1
        assert members.play_successfully("rollback").changed


def test_member_starts_on_a_file_copy_of_a_volume_with_the_log_hold(members):
    members.play_successfully("deploy", pc_log_hold=True, **NO_SNAPSHOTS)
    write_until(members, lambda: read_purged_index(members))
    members.play_successfully("replace_member", pc_ordinal=3, pc_discard=f"{NAME}-3")
    assert_members_complete(members)


def test_replace_member_under_load_on_slow_storage_is_refused_without_the_log_hold(members):
    with slow_storage_class(members, snapshotDelay=f"{SNAPSHOT_SECONDS}s") as storage:
        members.play_successfully("deploy", pc_log_hold=False, **storage)
        with write_under_load(members):
            wait_until(lambda: read_purged_index(members), seconds=120)
            failure = members.play("replace_member", pc_ordinal=3, pc_discard=f"{NAME}-3").failure()
        assert failure["reason"] == "log_window"
