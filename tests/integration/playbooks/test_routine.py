# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The routine playbooks, one after the other on one cluster with messages. Each has more tests elsewhere."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.cluster import NAME, XFS
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks.upgrade_runs import STEP_TIMEOUTS, read_member_versions

OLD, NEW = "ghcr.io/robustmq/robustmq:v0.4.11", "ghcr.io/robustmq/robustmq:v0.4.12"


@pytest.mark.core
@pytest.mark.long
def test_upgrade_restart_expand_backup_and_hibernation_in_sequence_lose_no_stored_message(cluster):
    def play(playbook, **variables):
        run = cluster.play(playbook, quick=playbook == "deploy", **STEP_TIMEOUTS | variables)
        assert run.exit_code == 0, run.output
        return run

    def list_pod_uids():
        return [cluster.get("pod", f"{NAME}-{ordinal}")["metadata"]["uid"] for ordinal in cluster.ordinals]

    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    play("deploy", pc_image=OLD, **XFS)
    messages = Messages(cluster)
    messages.publish(topics=3)
    deployed = list_pod_uids()

    assert play("pause").last_result("pc_pause")["paused"]
    assert play("upgrade", pc_image=NEW).last_result("pc_partition_step")["state"] == "paused"
    assert list_pod_uids() == deployed
    assert not play("pause", pc_paused=False).last_result("pc_pause")["paused"]
    play("upgrade", pc_image=NEW)
    assert read_member_versions(cluster) == [NEW] * 3
    revisions = play("history").last_result("pc_history")["revisions"]
    assert [(each["image"], each["members"]) for each in revisions[:2]] == [(NEW, [1, 2, 3]), (OLD, [])]

    upgraded = list_pod_uids()
    play("restart", pc_ordinal=2)
    assert [old == new for old, new in zip(upgraded, list_pod_uids(), strict=True)] == [True, False, True]

    play("expand", pc_storage_size="2Gi")
    assert {pvc["status"]["capacity"]["storage"] for pvc in cluster.get("pvc")["items"]} == {"2Gi"}

    backup_id = play("backup").last_result("pc_backup")["id"]
    assert play("drill").last_result("pc_drill")["id"] == backup_id
    assert cluster.run_module("pc_backup_info")["newest"]["level"] == 3

    play("hibernate", pc_backup_first=False)
    assert not cluster.find("pod", f"{NAME}-1")
    play("wake")

    report = play("report").last_result("pc_report")
    assert "expand" in report["operations"] and backup_id in pathlib.Path(report["path"]).read_text()
    assert messages.count_lost() == {}
