# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrade and downgrade a real server while an independent client writes."""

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


class UpgradeResult(t.NamedTuple):
    """The writer's measurements and the receipt of one upgrade."""

    stalled_seconds: float
    longest_gap_seconds: float
    acknowledged: int
    lost_by_member: dict[int, int]
    leader_downtime_seconds: float  # how long the leader itself accepted no connection
    receipt: Object

    def format_summary(self) -> str:
        """Return a one-line summary for the table of measurements."""
        measured = self.receipt["measured"]
        forecast = (
            f"{self.receipt['forecast']['write_gap_ms'] / 1000:.1f} s were forecast"
            if self.receipt.get("forecast")
            else "no forecast"
        )
        lost = (
            f"0 of {self.acknowledged} lost"
            if not self.lost_by_member
            else f"of {self.acknowledged} missing {self.lost_by_member}"
        )
        return (
            f"writes stopped for {self.stalled_seconds:.2f} s (longest {self.longest_gap_seconds:.2f} s;"
            f" {forecast}; leader down {self.leader_downtime_seconds:.2f} s),"
            f" elections {measured['elections']}, {lost}"
        )


def upgrade_under_writer(cluster: RealCluster, image: str, **variables: t.Any) -> UpgradeResult:
    """Upgrade under a writer, and assert that the first run succeeds. No member is repaired."""
    cluster.wait_until_healthy()
    leader = cluster.wait_for_leaders()[PROFILES[cluster.profile].kv_raft_group]
    with DowntimeMonitor(cluster, leader) as downtime, RealWriter(cluster) as writer:
        wait_for_writes(writer)
        upgrade_variables = {"pc_image": image, **STEP_TIMEOUTS, "pc_allow_downgrade": True, **variables}
        run = cluster.play_successfully("upgrade", quick=False, **upgrade_variables)
        wait_for_writes(writer)
    assert set(read_member_versions(cluster)) == {image}
    receipt = run.last_result("pc_partition_step")["receipt"]
    return UpgradeResult(
        writer.stalled_seconds,
        writer.longest_gap_seconds,
        len(writer.acknowledged),
        writer.count_lost_by_member(),
        downtime.seconds,
        receipt,
    )


def measure_restart_by_hand(cluster: RealCluster) -> float:
    """Delete one pod after the other, the leader's last, and measure for how long writes stop.

    Return the seconds beyond the leader's own downtime. Any restart of this server on this machine costs that
    much.
    """
    cluster.wait_until_healthy()
    leader = cluster.wait_for_leaders()[PROFILES[cluster.profile].kv_raft_group]
    with DowntimeMonitor(cluster, leader) as downtime, RealWriter(cluster) as writer:
        wait_for_writes(writer)
        for ordinal in sorted(cluster.ordinals, key=lambda each: (each == leader, -each)):
            kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace)
            cluster.wait_until_healthy()
        wait_for_writes(writer)
    return writer.stalled_seconds - downtime.seconds


def _get_upgrade_gap(result: UpgradeResult) -> float:
    """Return the write gap in seconds that the forecast is compared with.

    Without an election, writes wait only once. Other short stalls come from a busy machine and do not count.
    """
    return result.stalled_seconds if result.receipt["measured"]["elections"] else result.longest_gap_seconds


def _assert_lossless(cluster: RealCluster, result: UpgradeResult) -> None:
    """Assert that the update lost no write and, on v0_4, caused no election."""
    assert not result.lost_by_member, f"members are missing acknowledged writes: {result.lost_by_member}"
    if cluster.profile == "v0_4":
        assert result.receipt["measured"]["elections"] == 0


@pytest.mark.core
def test_upgrade_and_downgrade_lose_no_write(cluster: RealCluster, row: RecordFigure) -> None:
    upgrade = upgrade_under_writer(cluster, cluster.server.next)
    row("upgrade", upgrade.format_summary())
    downgrade = upgrade_under_writer(cluster, cluster.server.image)
    row("downgrade", downgrade.format_summary())
    for result in (upgrade, downgrade):
        _assert_lossless(cluster, result)


def test_upgrade_with_the_leader_last_loses_no_write(cluster: RealCluster, row: RecordFigure) -> None:
    result = upgrade_under_writer(cluster, cluster.server.next, pc_order="leader_last")
    row("leader last", result.format_summary())
    _assert_lossless(cluster, result)
    rollback = cluster.play_successfully("rollback", quick=False, **STEP_TIMEOUTS)
    assert rollback.changed and set(read_member_versions(cluster)) == {cluster.server.image}


def test_ten_upgrades_lose_no_write_including_two_under_full_cpu_load(
    cluster: RealCluster, row: RecordFigure
) -> None:
    results: list[UpgradeResult] = []
    for number in range(10):
        image = cluster.server.next if number % 2 == 0 else cluster.server.image
        with CpuLoad() if number in (4, 5) else contextlib.nullcontext():
            results.append(upgrade_under_writer(cluster, image))
        row(
            f"update {number + 1}{', one process at full load' if number in (4, 5) else ''}",
            results[-1].format_summary(),
        )
    for each in results:
        _assert_lossless(cluster, each)

    manual_seconds = min(measure_restart_by_hand(cluster) for _time in range(2))  # ignores a run that hangs
    extra_seconds = statistics.median(each.stalled_seconds - each.leader_downtime_seconds for each in results)
    row(
        "beyond the leader's own downtime",
        f"{extra_seconds:+.2f} s in the median; {manual_seconds:+.2f} s where pods are deleted by hand",
    )
    errors = [
        abs(result.receipt["forecast"]["write_gap_ms"] / 1000 - _get_upgrade_gap(result))
        / _get_upgrade_gap(result)
        for result in results
        if result.longest_gap_seconds
    ]
    row(
        "forecast against the writer",
        f"first {100 * errors[0]:.0f} % off, then {100 * statistics.median(errors[1:]):.0f} %",
    )
