# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What follows if a member misses too many entries without the log hold."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME
from tests.integration.support.members import broker_records
from tests.integration.support.members.elections import make_leader
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.killed_runs import run_until_killed
from tests.integration.support.playbooks.restore_runs import run_restore

from .support import assert_members_complete, wait_for_damage, write_entries

pytestmark = pytest.mark.long


def restore(members, backup_id, **variables):
    run = run_restore(members, backup_id, **variables)
    assert run.exit_code == 0, run.output


def test_missing_consumer_offsets_are_a_warning_that_blocks_no_operation(members):
    members.play_successfully("deploy", pc_log_hold=False)
    leader = read_member_ip(members, 1)
    group = broker_records.subscribe(leader, "idle", "alarms")
    with suspend_until_log_is_purged(members, 3, 1, ["offset_0"]):
        write_entries(members, ["offset_0"], 400)  # these may wait in the member's socket and still arrive
        broker_records.commit_offset(leader, group, 5)
        write_entries(members, ["offset_0"])
    warnings = members.wait_until_healthy()["concerns"]
    (warning,) = (
        warning for warning in warnings if warning["code"] in ("offsets_differ", "filled_by_snapshot")
    )
    assert warning["member"] == 3 and warning["message"].startswith("1 consumer")
    members.play_successfully("restart", pc_ordinal=2)
    restore(members, create_backup(members, pc_ordinal=3)["id"])


def test_restore_succeeds_during_an_unfinished_upgrade_and_restarts_a_member_that_fence_stopped(members):
    members.play_successfully("deploy", pc_log_hold=False)
    members.write_key("saved", "value")
    backup_id = create_backup(members)["id"]
    members.play_successfully("upgrade", pc_image=members.server.next, pc_canary=True)
    with suspend_until_log_is_purged(members, 3, 1, ["metadata_0"]):
        write_entries(members)
    wait_for_damage(members)

    restore(members, backup_id)
    assert {pod["spec"]["containers"][0]["image"] for pod in members.list_member_pods()} == {
        members.server.image
    }
    assert_members_complete(members)
    assert members.play_successfully("deploy").changed == 0

    members.play_successfully("fence", pc_ordinal=3)
    restore(members, backup_id, pc_restore_again=True)
    assert members.list_values(3, "saved") == ["value"] and not members.find("pod", f"{NAME}-fence")
    members.play_successfully("upgrade", pc_image=members.server.next)


REPLACE = {"ordinal": 3, "discard": f"{NAME}-3"}


# A replacement or a scale-up comes first, because member 1 is sure to lead all groups only in a new cluster.
@pytest.mark.parametrize(
    "operations",
    [
        pytest.param(
            [("pc_replace_member", REPLACE, 3), ("pc_restart", {"ordinal": 2}, 1), ("pc_hibernate", {}, 1)],
            id="replace-restart-hibernate",
        ),
        pytest.param([("pc_replace_member", REPLACE, 6)], id="replace"),
        pytest.param([("pc_scale", {"replicas": 5}, 5)], id="scale"),
    ],
)
def test_restore_succeeds_after_a_killed_replace_restart_hibernate_or_scale_and_deploy_works_again(
    members, operations
):
    members.play_successfully("deploy")
    members.write_key("saved", "value")
    backup_id = create_backup(members)["id"]
    for number, (module, options, writes) in enumerate(operations):
        kill_operation(members, module, options, writes)
        restore(members, backup_id, pc_restore_again=number > 0)
        assert members.list_values(3, "saved") == ["value"], module
        assert_members_complete(members)
        members.play_successfully("deploy", pc_env={"CHANGED": module})


def kill_operation(members, module, options, writes):
    """Kill and resume the module after each of its first writes, and leave its operation unfinished."""
    if module == "pc_hibernate":  # the StatefulSet then starts at the leader's ordinal
        make_leader(members, 2)
    kill_points = []
    for _write in range(writes):
        kill_points.append(run_until_killed(members, module, kill_points, stable_seconds=1, **options))
    print(module, kill_points)
    assert all(kill_points), module
