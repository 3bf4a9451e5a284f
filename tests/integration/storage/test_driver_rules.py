# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and restores under the rules of Longhorn, TopoLVM and OpenEBS, which the testbed's driver has."""

import time

import pytest

from tests.integration.broker.support import assert_messages_kept, deploy_with_messages, restore
from tests.integration.support.cluster import NAME
from tests.integration.support.members.member_processes import find_volume_mount
from tests.integration.support.playbooks.backup_runs import create_backup, expect_backup_failure
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names
from tests.integration.support.services.slow_storage import slow_storage_class
from tests.real.support.broker import POD
from tests.support.messages import mentions

from .support import delete_kept, list_codes, start_repository

pytestmark = pytest.mark.long
COLD = {"pc_backup_method": "restic", "pc_backup_source": "cold"}


def test_driver_without_a_second_mount_fails_the_cold_backup_at_once_and_both_hints_work(members):
    with slow_storage_class(members, secondMount="sameMode") as storage:
        broker = deploy_with_messages(members, **storage)
        backup = start_repository(members) | COLD
        pods, started_at = [pod["metadata"]["uid"] for pod in members.list_member_pods()], time.monotonic()
        failure = expect_backup_failure(members, **backup)
        print(f"failed after {time.monotonic() - started_at:.0f} s")
        assert mentions(failure["msg"], "second mount", "pc_backup_source=snapshot"), failure
        assert pods == [pod["metadata"]["uid"] for pod in members.list_member_pods()]

        assert create_backup(members, **backup | {"pc_backup_source": "snapshot"})["complete"]
        broker.stop()
        result = create_backup(members, **backup)
        assert (result["complete"], result["grade"]) == (True, "A")
        members.play_successfully("broker")
        restore(members, result["id"])
        assert_messages_kept(broker)


def test_backup_that_cannot_copy_a_ready_broker_fails_and_satisfies_no_age_limit(members):
    deploy_with_messages(members)
    backup = start_repository(members) | COLD
    unreadable = find_volume_mount(members, POD) / "unreadable"
    unreadable.write_text("restic cannot read this file")
    unreadable.chmod(0)
    failure = expect_backup_failure(members, **backup)
    assert (failure["reason"], failure["complete"]) == ("messages_not_covered", False), failure
    upgrade = members.play("upgrade", "--check", pc_env={"CHANGE": "1"}, pc_backup_max_age=24)
    assert upgrade.failure()["reason"] == "backup_too_old"


def test_older_snapshot_passes_the_drill_and_restores_after_expand_on_longhorn(members):
    rules = {"restoreSize": "source", "snapshotLifetime": "source", "csi.storage.k8s.io/fstype": "xfs"}
    with slow_storage_class(members, **rules) as storage:
        broker = deploy_with_messages(members, **storage)
        backup, originals = create_backup(members), read_bound_pv_names(members)
        members.play_successfully("expand", pc_storage_size="2Gi")
        members.play_successfully("drill")
        assert "claim_size" not in list_codes(restore(members, backup["id"]).last_result("pc_restore"))

        members.play_successfully("expand", pc_storage_size="3Gi")
        members.play_successfully("drill", pc_backup_id=backup["id"])
        result = restore(members, backup["id"], pc_restore_again=True).last_result("pc_restore")
        assert "claim_size" in list_codes(result)
        members.play_successfully("expand", pc_storage_size="3Gi")
        assert members.get("pvc", f"data-{NAME}-1")["status"]["capacity"]["storage"] == "3Gi"
        assert_messages_kept(broker)

        source = originals[backup["member"]]
        assert backup["id"] in members.play_successfully("backup", pc_delete_kept=source).output
        assert backup["id"] in delete_kept(members, source).output
