# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""RobustMQ 0.1 sends a raft snapshot to a member that lags far behind.

The snapshot adds all missing records but deletes none. The transfer of a large snapshot never finishes.
"""

from __future__ import annotations

import contextlib
import time

import pytest

from tests.integration.support.members import faults
from tests.integration.support.members.raw_grpc import delete_key
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.flood import WriteFlood
from tests.real.support.members import STEP_TIMEOUTS, RealCluster
from tests.real.support.missing_records import (
    count_missing_values,
    format_health,
    list_followers,
    wait_for_catch_up,
)
from tests.real.support.servers import Server

from .conftest import RecordFigure

VALUE_COUNT = 7000  # the server takes a snapshot every 5,000 entries, and keeps the last 1,000
LARGE_VALUE_BYTES = 1000


@pytest.fixture(autouse=True)
def required_profile(server: Server) -> None:
    """Skip on RobustMQ 0.4, whose raft snapshots contain no records."""
    server.skip_unless_profile("v0_1", "its snapshots contain no records, which other tests cover")


def repair_with_volume_copy(cluster: RealCluster, ordinal: int, row: RecordFigure, **variables: str) -> None:
    """Replace the member's volume with a copy of another member's, and assert that all records match.

    The restarted member may be cut off from its leader for two minutes.
    """
    started_at = time.monotonic()
    run = cluster.play_successfully(
        "replace_member", quick=False, pc_ordinal=ordinal, **STEP_TIMEOUTS, **variables
    )
    row("repaired with a volume copy", f"{time.monotonic() - started_at:.0f} s")
    assert "copy" in {step["step"] for step in run.last_result("pc_replace_member")["plan"]}
    health = cluster.probe_health(content="full")
    assert health["healthy"], format_health(health)
    differences = [(m["content"]["missing"], m["content"]["surplus"]) for m in health["members"]]
    assert differences == [(0, 0)] * 3


def test_health_reports_deleted_records_left_on_a_suspended_member_and_a_copy_removes_them(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.play_successfully("deploy")
    with WriteFlood(fresh_cluster, "old") as old_flood:
        old_flood.wait_for_count(1000)
    assert count_missing_values(fresh_cluster, old_flood) == {}, (
        "a member is missing values before the fault was injected"
    )
    leader_ip, ordinal = (
        read_member_ip(fresh_cluster, fresh_cluster.wait_for_leaders().popitem()[1]),
        list_followers(fresh_cluster)[0],
    )
    with faults.suspend_members(fresh_cluster, ordinal):
        for key in old_flood.acknowledged:
            delete_key(leader_ip, key, service=fresh_cluster.service)
        with WriteFlood(fresh_cluster, "new") as flood:
            flood.wait_for_count(VALUE_COUNT, 120)
    wait_for_catch_up(fresh_cluster, 120)
    remaining = {o: len(fresh_cluster.list_values(o, old_flood.name)) for o in fresh_cluster.ordinals}
    assert remaining == {
        o: len(old_flood.acknowledged) if o == ordinal else 0 for o in fresh_cluster.ordinals
    }, f"no surplus on member {ordinal}: {remaining}"
    row("deleted values still on the member", f"{remaining[ordinal]} of {len(old_flood.acknowledged)}")
    health = fresh_cluster.probe_health()
    row("status", format_health(health))
    assert ("content_surplus", ordinal) in {(r["code"], r["member"]) for r in health["reasons"]}
    repair_with_volume_copy(fresh_cluster, ordinal, row, pc_fill="seed")
    assert [len(fresh_cluster.list_values(o, old_flood.name)) for o in fresh_cluster.ordinals] == [0, 0, 0]


def test_health_reports_an_unfinished_raft_snapshot_and_replace_member_repairs_the_member(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.play_successfully("deploy")
    ordinal = list_followers(fresh_cluster)[0]
    with (
        faults.suspend_members(fresh_cluster, ordinal),
        WriteFlood(fresh_cluster, "large", value="x" * LARGE_VALUE_BYTES) as flood,
    ):
        flood.wait_for_count(VALUE_COUNT, 120)
    with contextlib.suppress(AssertionError):
        wait_for_catch_up(fresh_cluster, 90)
        pytest.fail(f"member {ordinal} has caught up: its snapshot of {VALUE_COUNT} KB was transferred")
    health = fresh_cluster.probe_health()
    row("status after 90 s", format_health(health))
    raft_state = {
        g: (v["last_applied"], v["snapshot"], v["purged"])
        for g, v in fresh_cluster.read_raft_metrics(ordinal).items()
    }
    assert ("snapshot_unfinished", ordinal) in {(r["code"], r["member"]) for r in health["reasons"]}, (
        raft_state
    )
    repair_with_volume_copy(fresh_cluster, ordinal, row)
