# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""RobustMQ's own failure drill: kills and restarts, a member at full CPU load, and a slow network.

There are ten rounds of kill and restart, with the leader first. RobustMQ's documents require that:

- all written values can be read from all three members after each round;
- no member's applied index ever decreases;
- a member that is asked to stop exits within 25 s.
"""

from __future__ import annotations

import time

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, member_processes
from tests.real.support.members import RealCluster, RealWriter
from tests.real.support.stress import delay_peer_traffic, saturate_member_cpu

from .conftest import RecordFigure

ROUNDS = 10
VALUES_PER_ROUND = 10
MAX_EXIT_SECONDS = 25.0


class AppliedIndexTracker:
    """Tracks the applied index of each member and raft group, which must never decrease."""

    def __init__(self, cluster: RealCluster) -> None:
        self.cluster = cluster
        self.last_indexes: dict[tuple[int, str], int] = {}

    def assert_not_decreased(self) -> None:
        """Read the applied indexes, and assert that none is lower than at the previous call."""
        for ordinal in self.cluster.ordinals:
            indexes = wait_until(
                lambda ordinal=ordinal: self._read_indexes(ordinal),
                seconds=60,
                message=f"member {ordinal} does not answer",
            )  # type: ignore[misc]
            for group, index in indexes.items():
                before = self.last_indexes.get((ordinal, group), 0)
                assert index >= before, (
                    f"member {ordinal} has applied {index} of {group}, and had applied {before}"
                )
                self.last_indexes[ordinal, group] = index

    def _read_indexes(self, ordinal: int) -> dict[str, int]:
        """Return a member's applied indexes by raft group; empty while the member does not answer.

        Just after a restart, a member can take more than two seconds to answer.
        """
        try:
            return self.cluster.read_applied_indexes(ordinal)
        except OSError:
            return {}


def _write_values(cluster: RealCluster, name: str) -> set[str]:
    for number in range(VALUES_PER_ROUND):
        cluster.write_key(f"w-{name}-{number}", f"{name}-{number}")
    return {f"{name}-{number}" for number in range(VALUES_PER_ROUND)}


def _wait_for_values(cluster: RealCluster, expected: set[str]) -> None:
    """Wait until each member's own store has the values. Followers may need a moment."""
    for ordinal in cluster.ordinals:
        wait_until(
            lambda ordinal=ordinal: expected - set(cluster.list_values(ordinal, "w-")),
            lambda missing: not missing,
            30,
        )  # type: ignore[misc]


def _measure_exit_seconds(cluster: RealCluster, ordinal: int) -> float:
    """Delete a member's pod, and return the seconds until its process has exited."""
    pid, started_at = member_processes.wait_for_server_pid(cluster, ordinal), time.monotonic()
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--wait=false")
    wait_until(
        lambda: (
            member_processes.find_server_pid(cluster, ordinal) != pid if _has_pod(cluster, ordinal) else True
        ),
        seconds=60,
        pause=0.05,
    )
    return time.monotonic() - started_at


def _has_pod(cluster: RealCluster, ordinal: int) -> bool:
    return bool(
        kubectl(
            "get", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--ignore-not-found", "-o", "name"
        )
    )


def test_ten_rounds_of_killing_and_restarting_members_lose_no_write(
    cluster: RealCluster, row: RecordFigure
) -> None:
    tracker, expected = AppliedIndexTracker(cluster), set[str]()
    exit_seconds, recovery_seconds = list[float](), list[float]()
    for number in range(ROUNDS):
        expected |= _write_values(cluster, f"round{number}")
        leader = next(iter(cluster.wait_for_leaders().values()))
        others = sorted(set(cluster.ordinals) - {leader})
        victim = leader if number % 3 == 0 else others[number % 2]
        tracker.assert_not_decreased()
        started_at = time.monotonic()
        if number % 2:
            exit_seconds.append(_measure_exit_seconds(cluster, victim))
        else:
            old_pid = faults.kill_member(cluster, victim)
            member_processes.wait_for_server_pid(cluster, victim, other_than=old_pid, seconds=200)
        cluster.wait_until_healthy(200)
        recovery_seconds.append(time.monotonic() - started_at)
        _wait_for_values(cluster, expected)
        tracker.assert_not_decreased()
    row("rounds", f"{ROUNDS}, {len(expected)} values on all three, applied indexes never decreased")
    row("healthy again after", f"{min(recovery_seconds):.0f} to {max(recovery_seconds):.0f} s")
    row("exit after the pod deletion", f"{max(exit_seconds):.1f} s at most (limit {MAX_EXIT_SECONDS:.0f} s)")
    assert max(exit_seconds) <= MAX_EXIT_SECONDS


def test_leader_at_full_cpu_load_loses_no_write(cluster: RealCluster, row: RecordFigure) -> None:
    victim = next(iter(cluster.wait_for_leaders().values()))
    with saturate_member_cpu(cluster, victim), RealWriter(cluster) as writer:
        time.sleep(20)
        health = cluster.probe_health()
    row(
        "leader at full load",
        f"{len(writer.acknowledged)} writes, longest gap {writer.longest_gap_seconds:.2f} s",
    )
    assert health["writes_possible"] and writer.count_lost_by_member() == {}


def test_slow_network_between_the_leader_and_its_peers_loses_no_write(
    cluster: RealCluster, row: RecordFigure
) -> None:
    """The leader's traffic to its peers is delayed by 100 ms, with 10 ms of jitter."""
    victim = next(iter(cluster.wait_for_leaders().values()))
    leaders_before = cluster.wait_for_leaders()
    with delay_peer_traffic(cluster, victim), RealWriter(cluster) as writer:
        time.sleep(20)
        health = cluster.probe_health()
    row(
        "100 +- 10 ms from the leader",
        f"{len(writer.acknowledged)} writes, longest gap {writer.longest_gap_seconds:.2f} s,"
        f" leaders {leaders_before} to {cluster.wait_for_leaders()}",
    )
    cluster.wait_until_healthy()
    assert health["writes_possible"] and writer.count_lost_by_member() == {}
