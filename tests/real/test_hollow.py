# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""RobustMQ 0.4 fills whoever is far behind by a snapshot that brings nothing; what the collection says of
members that are hollow by that.
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
import typing as t

import pytest

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.members.member_processes import served_by
from tests.integration.support.playbooks import restore_runs
from tests.integration.support.playbooks.typed_advice import named_pause
from tests.integration.support.playbooks.upgrade_runs import identity
from tests.real.support.flood import Flood
from tests.real.support.hollow import MANY, Hollow, caught_up, followers, frozen, lacks, says
from tests.real.support.members import STEPS, Real
from tests.real.support.servers import Server

from .conftest import Row


@pytest.fixture(autouse=True)
def generation(server: Server) -> None:
    """The other one's snapshots bring everything."""
    server.only("v0_4", "its snapshots bring everything; what they do not take away is told elsewhere")


class SlowStart(Background):
    """The next process of a member stands still until so much was written that it is behind the log: as on a
    slow node, or under quicker writers.
    """

    def __init__(self, cluster: Real, ordinal: int, flood: Flood) -> None:
        super().__init__()
        self.ordinal, self.seconds = ordinal, 0.0
        self._cluster, self._flood, self._before = cluster, flood, served_by(cluster, ordinal)

    def run(self) -> None:
        with contextlib.suppress(AssertionError):  # an update that is refused lets nobody go
            process = served_by(self._cluster, self.ordinal, other_than=self._before, seconds=200)
            began, written = time.monotonic(), len(self._flood.acknowledged)
            os.kill(process, signal.SIGSTOP)
            try:
                self._flood.reaches(written + MANY // 2, 90)
            finally:
                os.kill(process, signal.SIGCONT)
                self.seconds = time.monotonic() - began


@pytest.fixture(scope="module")
def hollow(members: Real) -> Hollow:
    """Its process was frozen while many values were written."""
    members.server.only(
        "v0_4", "its snapshots bring everything; what they do not take away is told elsewhere"
    )
    members.whole()
    return frozen(members, followers(members)[0], "frozen")


def test_a_follower_that_was_frozen_is_not_called_healthy(members: Real, hollow: Hollow, row: Row) -> None:
    row(
        "missing on it",
        f"{hollow.missing} of {len(hollow.flood.acknowledged)}, frozen for {hollow.flood.seconds:.1f} s",
    )
    found = members.look()
    row("status", says(found))
    assert [(r["code"], r["member"]) for r in found["reasons"]] == [("content_missing", hollow.ordinal)]
    held = next(m["content"] for m in found["members"] if m["ordinal"] == hollow.ordinal)
    assert held["missing"] >= hollow.missing, "values of our own are among what is missing"


def test_nobody_is_restarted_beside_a_hollow_member(members: Real, hollow: Hollow, row: Row) -> None:
    before = [identity(members, o) for o in members.ordinals]
    run = members.play("upgrade", pc_image=members.server.next, pc_wait_patience=3)
    row("upgrade", run.failure()["reason"])
    assert run.failure()["reason"] in ("content_missing", "filled_by_snapshot")
    assert [identity(members, o) for o in members.ordinals] == before


def test_a_backup_of_a_hollow_member_loses_nothing(members: Real, hollow: Hollow, row: Row) -> None:
    cluster = members
    run = cluster.play("backup")
    if run.code:
        row("backup", run.failure()["reason"])
        assert run.failure()["reason"].startswith("content_"), (
            f"refused for another reason: {run.failure()['msg']}"
        )
        return
    made = run.last("pc_backup")
    row(
        "backup",
        f"of member {made['member']}, level {made['level']}; member {hollow.ordinal} is the hollow one",
    )
    if made["member"] == hollow.ordinal:
        restored = restore_runs.restore(cluster, made["id"], pc_step_timeout=300)
        assert restored.code == 0, restored.screen
        cluster.whole()
    lost = set(hollow.flood.acknowledged).intersection(
        *({*hollow.flood.acknowledged} - set(cluster.values(o, hollow.flood.name)) for o in cluster.ordinals)
    )
    row(
        "after its restore",
        f"{len(lost)} of {len(hollow.flood.acknowledged)} acknowledged values are on no member",
    )
    assert not lost, f"{len(lost)} acknowledged values are gone for good"


def test_a_copy_of_a_whole_member_heals_it(members: Real, hollow: Hollow, row: Row) -> None:
    """Under a client that writes some forty values a second."""
    with Flood(members, "healing", writers=2, pace=35) as flood:
        began = time.monotonic()
        run = members.passes("replace_member", quick=False, pc_ordinal=hollow.ordinal, **STEPS)
        seconds = time.monotonic() - began
    row("healed", f"{seconds:.1f} s, {flood.rate:.0f} writes a second meanwhile")
    assert "copy" in {step["step"] for step in run.last("pc_replace_member")["plan"]}
    assert (lacks(members, hollow.flood), lacks(members, flood)) == ({}, {})
    assert members.whole()["healthy"]


def test_an_update_ends_at_the_first_member_that_comes_back_hollow(fresh: Real, row: Row) -> None:
    """Nothing prevents it yet; but no other member goes while one is incomplete."""
    fresh.passes("deploy")
    with Flood(fresh, "update", writers=6) as flood, SlowStart(fresh, followers(fresh)[0], flood) as slow:
        run = fresh.play("upgrade", pc_image=fresh.server.next, pc_wait_patience=3)
    row(
        "written",
        f"{len(flood.acknowledged)} values, {flood.rate:.0f} a second; member {slow.ordinal} started"
        f" {slow.seconds:.1f} s late",
    )
    found = lacks(fresh, flood)
    row("missing", ", ".join(f"{missing} on member {o}" for o, missing in found.items()) or "none")
    assert set(found) == {slow.ordinal}, "the story did not happen, or went on to the next member"
    row("upgrade", run.failure()["reason"])
    assert run.failure()["reason"] in ("content_missing", "filled_by_snapshot")


def test_a_claim_that_was_made_again_is_not_called_healthy(fresh: Real, row: Row) -> None:
    fresh.passes("deploy")
    with Flood(fresh, "claim") as flood:
        flood.reaches(MANY)
    caught_up(fresh)
    ordinal = followers(fresh)[0]
    claim, pod, process = f"data-{NAME}-{ordinal}", identity(fresh, ordinal), served_by(fresh, ordinal)
    kubectl("delete", "pvc", claim, "-n", fresh.namespace, "--wait=false")
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", fresh.namespace)
    until(lambda: identity(fresh, ordinal) not in ("", pod), what="its pod is not made again")
    served_by(fresh, ordinal, other_than=process, seconds=90)
    found = lacks(fresh, flood)
    assert set(found) == {ordinal}, f"member {ordinal} is not hollow on its new claim: {found}"
    row("missing on it", f"{found[ordinal]} of {len(flood.acknowledged)}")
    seen = fresh.look()
    row("status", says(seen))
    assert ("content_missing", ordinal) in {(r["code"], r["member"]) for r in seen["reasons"]}


def let_go(cluster: Real, row: Row, playbook: str, module: str, **wanted: t.Any) -> None:
    """It holds while so much is written, and names the seconds for which writes have to stand still; with
    them it ends well.
    """
    refused = cluster.play(playbook, **wanted)
    assert refused.code, f"the writers were too slow to hold the {playbook}"
    said = refused.failure()
    row(playbook, said["reason"])
    assert said["reason"] == "log_window", said["msg"]

    run = cluster.passes(playbook, **wanted, pc_pause_writes=named_pause(said))
    gap = run.last(module)["receipt"]["measured"]["write_gap_ms"] / 1000
    row(f"{playbook} with pc_pause_writes={named_pause(said)}", f"stopped for {gap:.1f} s")


def test_fast_writers_hold_an_update_unless_they_may_stand_still(fresh: Real, row: Row) -> None:
    """With the seconds that the refusal names nobody lacks anything."""
    fresh.passes("deploy")
    with Flood(fresh, "fast", writers=16) as flood:
        flood.reaches(MANY)
        let_go(fresh, row, "upgrade", "pc_partition_step", pc_image=fresh.server.next, pc_wait_patience=3)
    row("written", f"{flood.rate:.0f} a second")
    assert lacks(fresh, flood) == {}, "members lack values though writes stood still"


def test_fast_writers_hold_a_rollback_unless_they_may_stand_still(fresh: Real, row: Row) -> None:
    """The same on the way back."""
    fresh.passes("deploy")
    fresh.passes("upgrade", pc_image=fresh.server.next)
    with Flood(fresh, "fast", writers=16) as flood:
        flood.reaches(MANY)
        let_go(fresh, row, "rollback", "pc_rollback", pc_wait_patience=3)
    row("written", f"{flood.rate:.0f} a second")
    assert lacks(fresh, flood) == {}, "members lack values though writes stood still"
