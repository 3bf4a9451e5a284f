# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Raft snapshots of RobustMQ 0.1 delete nothing, so a member that installs one keeps deleted records.

That member is reported even if it becomes the leader. A copy of another member's volume repairs it.
"""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster, Object
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.elections import make_leader
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.members.raw_grpc import V0_1_KV_SERVICE, MemberConnection, delete_key, get_key
from tests.integration.support.playbooks.backup_runs import UNFROZEN_SNAPSHOTS
from tests.integration.support.playbooks.call_health import get_reason_codes_with_members, probe_health
from tests.integration.support.playbooks.health_cases import find_roles, poll_until_healthy, read_member_ip
from tests.integration.support.playbooks.replace_runs import run_replace

FREQUENT_SNAPSHOTS: Object = {"REFERENCE_SNAPSHOT_EVERY": "50", "REFERENCE_LOG_KEPT": "50"}
VALUE_COUNT = 100  # a member that is more than 50 entries behind receives a snapshot


def write_values(address: str, prefix: str) -> None:
    """Write ``VALUE_COUNT`` keys with the prefix. The leader acknowledges each write."""
    connection = MemberConnection(address, service=V0_1_KV_SERVICE)
    for number in range(VALUE_COUNT):
        connection.put(f"{prefix}/{number}", f"{prefix} {number}")
    connection.close()


def read_last_values(cluster: Cluster, prefix: str) -> list[str]:
    """Return the value of the last key with the prefix, from each member's own store."""
    return [
        get_key(read_member_ip(cluster, o), f"{prefix}/{VALUE_COUNT - 1}", service=V0_1_KV_SERVICE)
        for o in cluster.ordinals
    ]


@pytest.mark.long
def test_health_reports_deleted_records_that_the_leader_still_has_and_a_volume_copy_removes_them(
    cluster: Cluster,
) -> None:
    cluster.profile, image, _groups = GENERATIONS[1]
    cluster.ordinals, cluster.service = (1, 2, 3), V0_1_KV_SERVICE
    run = cluster.play("deploy", pc_profile=cluster.profile, pc_image=image, pc_env=FREQUENT_SNAPSHOTS)
    assert run.exit_code == 0, run.output

    def read_health(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=cluster.profile, request_timeout=5, **options)

    roles = find_roles(poll_until_healthy(cluster, request_timeout=5))
    follower, leader_ip = roles.follower, read_member_ip(cluster, roles.leader)
    write_values(leader_ip, "gone")
    wait_until(lambda: read_last_values(cluster, "gone"), lambda result: "" not in result)
    with suspend_until_log_is_purged(cluster, follower, roles.leader):
        for number in range(VALUE_COUNT):
            delete_key(leader_ip, f"gone/{number}", service=V0_1_KV_SERVICE)
        write_values(leader_ip, "new")
    wait_until(
        read_health, lambda result: ("content_surplus", follower) in get_reason_codes_with_members(result)
    )

    make_leader(cluster, follower)
    health = wait_until(
        read_health, lambda result: get_reason_codes_with_members(result) == {("content_surplus", follower)}
    )
    assert [m["content"]["missing"] for m in health["members"]] == [0, 0, 0], (
        "deleted records must not count as missing"
    )

    repair_run = run_replace(cluster, follower, pc_fill="seed", **UNFROZEN_SNAPSHOTS)
    assert repair_run.exit_code == 0, repair_run.output
    assert "copy" in {step["step"] for step in repair_run.last_result("pc_replace_member")["plan"]}
    repaired_health = wait_until(lambda: read_health(content="full"), lambda result: bool(result["healthy"]))
    assert [m["content"]["surplus"] for m in repaired_health["members"]] == [0, 0, 0]
    assert (read_last_values(cluster, "gone"), read_last_values(cluster, "new")) == (
        [""] * 3,
        [f"new {VALUE_COUNT - 1}"] * 3,
    )
