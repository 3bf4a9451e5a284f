# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""RobustMQ 0.1 fills whoever is far behind by a snapshot that brings everything and takes nothing away, and
that does not end where it is large.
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

MANY = 7000  # values; a snapshot is made each 5,000 entries, and the last 1,000 of them are kept
LARGE = 1000  # bytes


@pytest.fixture(autouse=True)
def generation(server: Server) -> None:
    """The other one's snapshots bring nothing."""
    server.skip_unless_profile("v0_1", "its snapshots bring nothing, which is told elsewhere")


def healed(cluster: RealCluster, ordinal: int, row: RecordFigure, **how: str) -> None:
    """By a copy of another's volume; the returned member may be cut off for two minutes."""
    began = time.monotonic()
    run = cluster.play_successfully("replace_member", quick=False, pc_ordinal=ordinal, **STEP_TIMEOUTS, **how)
    row("healed by a copy", f"{time.monotonic() - began:.0f} s")
    assert "copy" in {step["step"] for step in run.last_result("pc_replace_member")["plan"]}
    same = cluster.probe_health(content="full")
    assert same["healthy"], format_health(same)
    differ = [(m["content"]["missing"], m["content"]["surplus"]) for m in same["members"]]
    assert differ == [(0, 0)] * 3


def test_what_was_deleted_while_a_member_was_away_is_not_left_on_it(
    fresh: RealCluster, row: RecordFigure
) -> None:
    fresh.play_successfully("deploy")
    with WriteFlood(fresh, "old") as old:
        old.wait_for_count(1000)
    assert count_missing_values(fresh, old) == {}, (
        "a member is short of values before anything was done to it"
    )
    leader, ordinal = read_member_ip(fresh, fresh.wait_for_leaders().popitem()[1]), list_followers(fresh)[0]
    with faults.suspend_members(fresh, ordinal):
        for key in old.acknowledged:
            delete_key(leader, key, service=fresh.service)
        with WriteFlood(fresh, "new") as flood:
            flood.wait_for_count(MANY, 120)
    wait_for_catch_up(fresh, 120)
    left = {o: len(fresh.list_values(o, old.name)) for o in fresh.ordinals}
    assert left == {o: len(old.acknowledged) if o == ordinal else 0 for o in fresh.ordinals}, (
        f"no surplus on member {ordinal}: {left}"
    )
    row("deleted, and still on it", f"{left[ordinal]} of {len(old.acknowledged)}")
    found = fresh.probe_health()
    row("status", format_health(found))
    assert ("content_surplus", ordinal) in {(r["code"], r["member"]) for r in found["reasons"]}
    healed(fresh, ordinal, row, pc_fill="seed")
    assert [len(fresh.list_values(o, old.name)) for o in fresh.ordinals] == [0, 0, 0]


def test_a_snapshot_that_never_ends_is_named_and_its_member_healed(
    fresh: RealCluster, row: RecordFigure
) -> None:
    fresh.play_successfully("deploy")
    ordinal = list_followers(fresh)[0]
    with faults.suspend_members(fresh, ordinal), WriteFlood(fresh, "large", value="x" * LARGE) as flood:
        flood.wait_for_count(MANY, 120)
    with contextlib.suppress(AssertionError):
        wait_for_catch_up(fresh, 90)
        pytest.fail(f"member {ordinal} has caught up: its snapshot of {MANY} KB did end")
    found = fresh.probe_health()
    row("status after 90 s", format_health(found))
    said = {
        g: (v["last_applied"], v["snapshot"], v["purged"])
        for g, v in fresh.read_raft_metrics(ordinal).items()
    }
    assert ("snapshot_unfinished", ordinal) in {(r["code"], r["member"]) for r in found["reasons"]}, said
    healed(fresh, ordinal, row)
