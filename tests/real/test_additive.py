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
from tests.integration.support.members.raw_grpc import delete
from tests.integration.support.playbooks.health_rows import host
from tests.real.support.flood import Flood
from tests.real.support.hollow import caught_up, followers, lacks, says
from tests.real.support.members import STEPS, Real
from tests.real.support.servers import Server

from .conftest import Row

MANY = 7000  # values; a snapshot is made each 5,000 entries, and the last 1,000 of them are kept
LARGE = 1000  # bytes


@pytest.fixture(autouse=True)
def generation(server: Server) -> None:
    """The other one's snapshots bring nothing."""
    server.only("v0_1", "its snapshots bring nothing, which is told elsewhere")


def healed(cluster: Real, ordinal: int, row: Row, **how: str) -> None:
    """By a copy of another's volume; the returned member may be cut off for two minutes."""
    began = time.monotonic()
    run = cluster.passes("replace_member", quick=False, pc_ordinal=ordinal, **STEPS, **how)
    row("healed by a copy", f"{time.monotonic() - began:.0f} s")
    assert "copy" in {step["step"] for step in run.last("pc_replace_member")["plan"]}
    same = cluster.look(content="full")
    assert same["healthy"], says(same)
    differ = [(m["content"]["missing"], m["content"]["surplus"]) for m in same["members"]]
    assert differ == [(0, 0)] * 3


def test_what_was_deleted_while_a_member_was_away_is_not_left_on_it(fresh: Real, row: Row) -> None:
    fresh.passes("deploy")
    with Flood(fresh, "old") as old:
        old.reaches(1000)
    assert lacks(fresh, old) == {}, "a member is short of values before anything was done to it"
    leader, ordinal = host(fresh, fresh.leaders().popitem()[1]), followers(fresh)[0]
    with faults.stopped(fresh, ordinal):
        for key in old.acknowledged:
            delete(leader, key, service=fresh.service)
        with Flood(fresh, "new") as flood:
            flood.reaches(MANY, 120)
    caught_up(fresh, 120)
    left = {o: len(fresh.values(o, old.name)) for o in fresh.ordinals}
    assert left == {o: len(old.acknowledged) if o == ordinal else 0 for o in fresh.ordinals}, (
        f"no surplus on member {ordinal}: {left}"
    )
    row("deleted, and still on it", f"{left[ordinal]} of {len(old.acknowledged)}")
    found = fresh.look()
    row("status", says(found))
    assert ("content_surplus", ordinal) in {(r["code"], r["member"]) for r in found["reasons"]}
    healed(fresh, ordinal, row, pc_fill="seed")
    assert [len(fresh.values(o, old.name)) for o in fresh.ordinals] == [0, 0, 0]


def test_a_snapshot_that_never_ends_is_named_and_its_member_healed(fresh: Real, row: Row) -> None:
    fresh.passes("deploy")
    ordinal = followers(fresh)[0]
    with faults.stopped(fresh, ordinal), Flood(fresh, "large", value="x" * LARGE) as flood:
        flood.reaches(MANY, 120)
    with contextlib.suppress(AssertionError):
        caught_up(fresh, 90)
        pytest.fail(f"member {ordinal} has caught up: its snapshot of {MANY} KB did end")
    found = fresh.look()
    row("status after 90 s", says(found))
    said = {g: (v["last_applied"], v["snapshot"], v["purged"]) for g, v in fresh.raft(ordinal).items()}
    assert ("snapshot_unfinished", ordinal) in {(r["code"], r["member"]) for r in found["reasons"]}, said
    healed(fresh, ordinal, row)
