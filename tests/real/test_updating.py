# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Updates of a real server there and back, under a client that knows nothing of them."""

from __future__ import annotations

import contextlib
import statistics
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.cluster import NAME, Object, kubectl
from tests.integration.support.playbooks.upgrade_runs import read_member_versions, wait_for_writes
from tests.real.support.downtime_monitor import DowntimeMonitor
from tests.real.support.members import STEP_TIMEOUTS, RealCluster, RealWriter
from tests.real.support.stress import CpuLoad

from .conftest import RecordFigure


class Update(t.NamedTuple):
    """One update: what the writer saw and what the receipt says."""

    stopped: float
    longest: float
    acknowledged: int
    lacking: dict[int, int]
    absence: float  # how long the leader itself took no connection
    receipt: Object

    def line(self) -> str:
        """For the table."""
        measured = self.receipt["measured"]
        said = (
            f"{self.receipt['forecast']['write_gap_ms'] / 1000:.1f} s were forecast"
            if self.receipt.get("forecast")
            else "no forecast"
        )
        lost = (
            f"0 of {self.acknowledged} lost"
            if not self.lacking
            else f"of {self.acknowledged} lacking {self.lacking}"
        )
        return (
            f"writes stopped for {self.stopped:.2f} s (longest {self.longest:.2f} s; {said}; leader away"
            f" {self.absence:.2f} s), elections {measured['elections']}, {lost}"
        )


def upgrade_under_writer(cluster: RealCluster, image: str, **variables: t.Any) -> Update:
    """Upgrade under a writer, and assert that the first run succeeds. No member is repaired."""
    cluster.wait_until_healthy()
    leader = cluster.wait_for_leaders()[PROFILES[cluster.profile].kv_raft_group]
    with DowntimeMonitor(cluster, leader) as away, RealWriter(cluster) as writer:
        wait_for_writes(writer)
        wanted = {"pc_image": image, **STEP_TIMEOUTS, "pc_allow_downgrade": True, **variables}
        run = cluster.play_successfully("upgrade", quick=False, **wanted)
        wait_for_writes(writer)
    assert set(read_member_versions(cluster)) == {image}
    receipt = run.last_result("pc_partition_step")["receipt"]
    return Update(
        writer.stalled_seconds,
        writer.longest_gap_seconds,
        len(writer.acknowledged),
        writer.count_lost_by_member(),
        away.seconds,
        receipt,
    )


def measure_restart_by_hand(cluster: RealCluster) -> float:
    """Seconds beyond the leader's own absence for which writes stop where somebody deletes one pod after the
    other, the leader's last: what this server on this machine costs whoever restarts it.
    """
    cluster.wait_until_healthy()
    leader = cluster.wait_for_leaders()[PROFILES[cluster.profile].kv_raft_group]
    with DowntimeMonitor(cluster, leader) as away, RealWriter(cluster) as writer:
        wait_for_writes(writer)
        for ordinal in sorted(cluster.ordinals, key=lambda each: (each == leader, -each)):
            kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace)
            cluster.wait_until_healthy()
        wait_for_writes(writer)
    return writer.stalled_seconds - away.seconds


def _get_upgrade_gap(done: Update) -> float:
    """What a forecast is held against: without an election writes wait once, and whatever else stops them
    for a moment on a busy machine is not the update's.
    """
    return done.stopped if done.receipt["measured"]["elections"] else done.longest


def _assert_lossless(cluster: RealCluster, done: Update) -> None:
    """Assert that the update lost no write and, on v0_4, caused no election."""
    assert not done.lacking, f"members lack acknowledged writes: {done.lacking}"
    if cluster.profile == "v0_4":
        assert done.receipt["measured"]["elections"] == 0


@pytest.mark.core
def test_an_update_there_and_back_loses_nothing(cluster: RealCluster, row: RecordFigure) -> None:
    there = upgrade_under_writer(cluster, cluster.server.next)
    row("there", there.line())
    back = upgrade_under_writer(cluster, cluster.server.image)
    row("back", back.line())
    for done in (there, back):
        _assert_lossless(cluster, done)


def test_an_update_with_the_leader_last_loses_nothing(cluster: RealCluster, row: RecordFigure) -> None:
    done = upgrade_under_writer(cluster, cluster.server.next, pc_order="leader_last")
    row("leader last", done.line())
    _assert_lossless(cluster, done)
    returned = cluster.play_successfully("rollback", quick=False, **STEP_TIMEOUTS)
    assert returned.changed and set(read_member_versions(cluster)) == {cluster.server.image}


def test_ten_updates_lose_nothing_two_of_them_beside_a_process_at_full_load(
    cluster: RealCluster, row: RecordFigure
) -> None:
    done: list[Update] = []
    for number in range(10):
        image = cluster.server.next if number % 2 == 0 else cluster.server.image
        with CpuLoad() if number in (4, 5) else contextlib.nullcontext():
            done.append(upgrade_under_writer(cluster, image))
        row(f"update {number + 1}{', one process at full load' if number in (4, 5) else ''}", done[-1].line())
    for each in done:
        _assert_lossless(cluster, each)

    by_hand = min(measure_restart_by_hand(cluster) for _time in range(2))  # a hang is no measure
    over = statistics.median(each.stopped - each.absence for each in done)
    row(
        "beyond the leader's own absence",
        f"{over:+.2f} s in the median; {by_hand:+.2f} s where pods are deleted by hand",
    )
    off = [
        abs(e.receipt["forecast"]["write_gap_ms"] / 1000 - _get_upgrade_gap(e)) / _get_upgrade_gap(e)
        for e in done
        if e.longest
    ]
    row(
        "forecast against the writer",
        f"first {100 * off[0]:.0f} % off, then {100 * statistics.median(off[1:]):.0f} %",
    )
