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
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import wait_for_server_pid
from tests.integration.support.playbooks import restore_runs
from tests.integration.support.playbooks.hint_follower import parse_suggested_pause
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid
from tests.real.support.flood import WriteFlood
from tests.real.support.members import STEP_TIMEOUTS, RealCluster
from tests.real.support.missing_records import (
    WRITES_TO_FORCE_SNAPSHOT,
    IncompleteMember,
    count_missing_values,
    format_health,
    list_followers,
    make_follower_miss_records,
    wait_for_catch_up,
)
from tests.real.support.servers import Server

from .conftest import RecordFigure


@pytest.fixture(autouse=True)
def generation(server: Server) -> None:
    """The other one's snapshots bring everything."""
    server.skip_unless_profile(
        "v0_4", "its snapshots bring everything; what they do not take away is told elsewhere"
    )


@pytest.fixture(scope="module")
def deploy_variables() -> dict[str, object]:
    return {"pc_log_hold": False}


class SlowStart(Background):
    """The next process of a member stands still until so much was written that it is behind the log: as on a
    slow node, or under quicker writers.
    """

    def __init__(self, cluster: RealCluster, ordinal: int, flood: WriteFlood) -> None:
        super().__init__()
        self.ordinal, self.seconds = ordinal, 0.0
        self._cluster, self._flood, self._before = cluster, flood, wait_for_server_pid(cluster, ordinal)

    def run(self) -> None:
        with contextlib.suppress(AssertionError):  # an update that is refused lets nobody go
            process = wait_for_server_pid(self._cluster, self.ordinal, other_than=self._before, seconds=200)
            began, written = time.monotonic(), len(self._flood.acknowledged)
            os.kill(process, signal.SIGSTOP)
            try:
                self._flood.wait_for_count(written + WRITES_TO_FORCE_SNAPSHOT // 2, 90)
            finally:
                os.kill(process, signal.SIGCONT)
                self.seconds = time.monotonic() - began


@pytest.fixture(scope="module")
def hollow(members: RealCluster) -> IncompleteMember:
    """Its process was frozen while many values were written."""
    members.server.skip_unless_profile(
        "v0_4", "its snapshots bring everything; what they do not take away is told elsewhere"
    )
    members.wait_until_healthy()
    return make_follower_miss_records(members, list_followers(members)[0], "frozen")


def test_a_follower_that_was_frozen_is_not_called_healthy(
    members: RealCluster, hollow: IncompleteMember, row: RecordFigure
) -> None:
    row(
        "missing on it",
        f"{hollow.missing} of {len(hollow.flood.acknowledged)}, frozen for {hollow.flood.seconds:.1f} s",
    )
    found = members.probe_health()
    row("status", format_health(found))
    assert [(r["code"], r["member"]) for r in found["reasons"]] == [("content_missing", hollow.ordinal)]
    held = next(m["content"] for m in found["members"] if m["ordinal"] == hollow.ordinal)
    assert held["missing"] >= hollow.missing, "values of our own are among what is missing"


def test_nobody_is_restarted_beside_a_hollow_member(
    members: RealCluster, hollow: IncompleteMember, row: RecordFigure
) -> None:
    before = [read_pod_uid(members, o) for o in members.ordinals]
    run = members.play("upgrade", pc_image=members.server.next, pc_wait_patience=3)
    row("upgrade", run.failure()["reason"])
    assert run.failure()["reason"] in ("content_missing", "filled_by_snapshot")
    assert [read_pod_uid(members, o) for o in members.ordinals] == before


def test_a_backup_of_a_hollow_member_loses_nothing(
    members: RealCluster, hollow: IncompleteMember, row: RecordFigure
) -> None:
    cluster = members
    run = cluster.play("backup")
    if run.exit_code:
        row("backup", run.failure()["reason"])
        assert run.failure()["reason"].startswith("content_"), (
            f"refused for another reason: {run.failure()['msg']}"
        )
        return
    made = run.last_result("pc_backup")
    row(
        "backup",
        f"of member {made['member']}, level {made['level']}; member {hollow.ordinal} is the hollow one",
    )
    if made["member"] == hollow.ordinal:
        restored = restore_runs.run_restore(cluster, made["id"], pc_step_timeout=300)
        assert restored.exit_code == 0, restored.output
        cluster.wait_until_healthy()
    lost = set(hollow.flood.acknowledged).intersection(
        *(
            {*hollow.flood.acknowledged} - set(cluster.list_values(o, hollow.flood.name))
            for o in cluster.ordinals
        )
    )
    row(
        "after its restore",
        f"{len(lost)} of {len(hollow.flood.acknowledged)} acknowledged values are on no member",
    )
    assert not lost, f"{len(lost)} acknowledged values are gone for good"


def test_a_copy_of_a_whole_member_heals_it(
    members: RealCluster, hollow: IncompleteMember, row: RecordFigure
) -> None:
    """Under a client that writes some forty values a second."""
    with WriteFlood(members, "healing", writers=2, max_rate=35) as flood:
        began = time.monotonic()
        run = members.play_successfully(
            "replace_member", quick=False, pc_ordinal=hollow.ordinal, **STEP_TIMEOUTS
        )
        seconds = time.monotonic() - began
    row("healed", f"{seconds:.1f} s, {flood.rate:.0f} writes a second meanwhile")
    assert "copy" in {step["step"] for step in run.last_result("pc_replace_member")["plan"]}
    assert (count_missing_values(members, hollow.flood), count_missing_values(members, flood)) == ({}, {})
    assert members.wait_until_healthy()["healthy"]


def test_an_update_ends_at_the_first_member_that_comes_back_hollow(
    fresh: RealCluster, row: RecordFigure
) -> None:
    """Nothing prevents it yet; but no other member goes while one is incomplete."""
    fresh.play_successfully("deploy", pc_log_hold=False)
    with (
        WriteFlood(fresh, "update", writers=6) as flood,
        SlowStart(fresh, list_followers(fresh)[0], flood) as slow,
    ):
        run = fresh.play("upgrade", pc_image=fresh.server.next, pc_wait_patience=3)
    row(
        "written",
        f"{len(flood.acknowledged)} values, {flood.rate:.0f} a second; member {slow.ordinal} started"
        f" {slow.seconds:.1f} s late",
    )
    found = count_missing_values(fresh, flood)
    row("missing", ", ".join(f"{missing} on member {o}" for o, missing in found.items()) or "none")
    assert set(found) == {slow.ordinal}, "the story did not happen, or went on to the next member"
    row("upgrade", run.failure()["reason"])
    assert run.failure()["reason"] in ("content_missing", "filled_by_snapshot")


def test_a_claim_that_was_made_again_is_not_called_healthy(fresh: RealCluster, row: RecordFigure) -> None:
    fresh.play_successfully("deploy", pc_log_hold=False)
    with WriteFlood(fresh, "claim") as flood:
        flood.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)
    wait_for_catch_up(fresh)
    ordinal = list_followers(fresh)[0]
    claim, pod, process = (
        f"data-{NAME}-{ordinal}",
        read_pod_uid(fresh, ordinal),
        wait_for_server_pid(fresh, ordinal),
    )
    kubectl("delete", "pvc", claim, "-n", fresh.namespace, "--wait=false")
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", fresh.namespace)
    wait_until(lambda: read_pod_uid(fresh, ordinal) not in ("", pod), message="its pod is not made again")
    wait_for_server_pid(fresh, ordinal, other_than=process, seconds=90)
    found = count_missing_values(fresh, flood)
    assert set(found) == {ordinal}, f"member {ordinal} is not hollow on its new claim: {found}"
    row("missing on it", f"{found[ordinal]} of {len(flood.acknowledged)}")
    seen = fresh.probe_health()
    row("status", format_health(seen))
    assert ("content_missing", ordinal) in {(r["code"], r["member"]) for r in seen["reasons"]}


def let_go(cluster: RealCluster, row: RecordFigure, playbook: str, module: str, **wanted: t.Any) -> None:
    """It holds while so much is written, and names the seconds for which writes have to stand still; with
    them it ends well.
    """
    refused = cluster.play(playbook, **wanted)
    assert refused.exit_code, f"the writers were too slow to hold the {playbook}"
    refusal = refused.failure()
    row(playbook, refusal["reason"])
    assert refusal["reason"] == "log_window", refusal["msg"]

    pause_seconds = parse_suggested_pause(refusal)
    run = cluster.play_successfully(playbook, **wanted, pc_pause_writes=pause_seconds)
    gap = run.last_result(module)["receipt"]["measured"]["write_gap_ms"] / 1000
    row(f"{playbook} with pc_pause_writes={pause_seconds}", f"writes waited {gap:.1f} s in total")


def test_fast_writers_hold_an_update_unless_they_may_stand_still(
    fresh: RealCluster, row: RecordFigure
) -> None:
    """With the seconds that the refusal names nobody lacks anything."""
    fresh.play_successfully("deploy", pc_log_hold=False)
    with WriteFlood(fresh, "fast", writers=16) as flood:
        flood.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)
        let_go(fresh, row, "upgrade", "pc_partition_step", pc_image=fresh.server.next, pc_wait_patience=3)
    row("written", f"{flood.rate:.0f} a second")
    assert count_missing_values(fresh, flood) == {}, "members lack values though writes stood still"


def test_fast_writers_hold_a_rollback_unless_they_may_stand_still(
    fresh: RealCluster, row: RecordFigure
) -> None:
    """The same on the way back."""
    fresh.play_successfully("deploy", pc_log_hold=False)
    fresh.play_successfully("upgrade", pc_image=fresh.server.next)
    with WriteFlood(fresh, "fast", writers=16) as flood:
        flood.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)
        let_go(fresh, row, "rollback", "pc_rollback", pc_wait_patience=3)
    row("written", f"{flood.rate:.0f} a second")
    assert count_missing_values(fresh, flood) == {}, "members lack values though writes stood still"
