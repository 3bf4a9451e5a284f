# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how long a member is down during a restart. Pure.

The estimates use the server profile, the startup times of the cluster's pods, and the receipts of earlier
operations.
"""

from __future__ import annotations

import statistics
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ...cluster.health.content import DOWNTIME_SAFETY_FACTOR
from ...cluster.health.sizing import MAX_WRITE_AHEAD_BYTES
from ...cluster.model import Pod, VolumeUsage
from ...k8s.quantities import parse_quantity
from ...records.receipts import StoredReceipt, StoredStep

# The pod setup time (from scheduling until volumes and network are ready) on the cluster where the profiles'
# downtimes were measured.
BASELINE_POD_SETUP_SECONDS = 1
# How many receipts an estimate uses. One is not enough: the kubelet polls once a second, so one restart can
# take half as long as another.
RECENT_RECEIPT_COUNT = 5
# A longer startup time is not real: the pod's node has rebooted since, or the pod was unready for a while.
MAX_PLAUSIBLE_STARTUP_SECONDS = 600
# Multiplies the initial estimate to cover effects that no receipt shows. A new image may start more slowly.
# Synchronous clients write faster while a member is down, or once a majority of members runs a release that
# does not sync to disk.
INITIAL_ESTIMATE_SAFETY_FACTOR = 3.0
# Those effects do not grow with the time that a pod waits for its volume, so the factor adds at most this.
MAX_INITIAL_MARGIN_MS = 10_000
REPLAY_BYTES_PER_SECOND = 60 << 20  # measured: how fast a starting server reads its write-ahead files
FILE_SYSTEM_OVERHEAD_FRACTION = 0.02  # an empty xfs volume reports this much as used
MAX_FILE_SYSTEM_FACTOR = 1.1  # some drivers round a volume up, and report the requested size


def is_usage_of_volume_alone(usage: VolumeUsage, pvc_capacity: str) -> bool:
    """Return False if the file system is larger than the PVC, as for a folder on a node's disk."""
    return not pvc_capacity or usage.capacity_bytes <= MAX_FILE_SYSTEM_FACTOR * parse_quantity(pvc_capacity)


def estimate_replay_ms(volumes: Iterable[VolumeUsage]) -> int:
    """Estimate how long the slowest member of RobustMQ 0.4 reads its write-ahead files when it starts.

    These files are most of what a member's volume contains. The result is in whole seconds, so it is 0 for a
    young cluster.

    Nothing can keep the files small. RocksDB deletes one only when all its column families were flushed, and
    the server never asks for a flush. Filler writes cannot fill the column family ``storage``, in which each
    member has a few records for every topic.
    """
    used_bytes = max(
        ((1 - FILE_SYSTEM_OVERHEAD_FRACTION) * each.capacity_bytes - each.free_bytes for each in volumes),
        default=0,
    )
    return 1000 * int(max(0, min(used_bytes, MAX_WRITE_AHEAD_BYTES)) / REPLAY_BYTES_PER_SECOND)


def estimate_restart_downtime_ms(profile_downtime_ms: int, pods: Iterable[Pod | None]) -> int:
    """Estimate a member's restart downtime in milliseconds, without data from an earlier restart.

    The estimate is the server's own restart time plus the extra time that this cluster takes to set up a pod.
    Setup runs from scheduling until volumes and network are ready, and is known only in whole seconds. An
    image pull comes after setup and is not counted.

    :param profile_downtime_ms: the restart downtime from the server profile, plus the time of a replay.
    :param pods: the members' current pods.
    """
    setup_times = []
    startup_times = []
    for pod in filter(None, pods):
        setup_seconds = pod.sandbox_setup_seconds or 0
        if pod.sandbox_setup_seconds is not None and setup_seconds < MAX_PLAUSIBLE_STARTUP_SECONDS:
            setup_times.append(setup_seconds)
        if (
            pod.seconds_to_ready is not None
            and setup_seconds + pod.seconds_to_ready < MAX_PLAUSIBLE_STARTUP_SECONDS
        ):
            startup_times.append(setup_seconds + pod.seconds_to_ready)

    extra_setup_seconds = 0.0
    if setup_times:
        extra_setup_seconds = max(0.0, statistics.mean(setup_times) - BASELINE_POD_SETUP_SECONDS)
    # Use the fastest pod, because a pod that later became unready reports too long a startup time.
    fastest_startup_seconds = min(startup_times, default=0)
    return max(profile_downtime_ms + round(1000 * extra_setup_seconds), 1000 * fastest_startup_seconds)


def estimate_downtime_ms_from_receipts(
    receipts: Sequence[StoredReceipt], group: str, initial_estimate_ms: int
) -> int:
    """Estimate a member's restart downtime in milliseconds from receipts (records of earlier operations).

    The result is the median of the most recent downtimes and ``initial_estimate_ms``. The initial estimate
    always counts as one sample, because the downtimes of two rolling updates can differ by 50%.
    """
    downtimes_ms = [
        downtime_ms for receipt in receipts if (downtime_ms := _read_longest_downtime_ms(receipt, group))
    ]
    return round(statistics.median([*downtimes_ms[:RECENT_RECEIPT_COUNT], initial_estimate_ms]))


def _read_longest_downtime_ms(receipt: StoredReceipt, group: str) -> int:
    """Return the longest member downtime in one receipt (operation record), or 0 if it contains none.

    The most precise value is how long test writes failed while the leader restarted without an election. If
    the receipt has no such value, use the downtime that was observed by polling. That value is only as
    precise as the polling interval.
    """
    steps = [step for step in _list_restarts(receipt) if step.after]
    write_gaps_ms = [
        step.write_gap_ms or 0 for step in steps if group in step.led and step.elections.get(group) == 0
    ]
    return round(max([0, *write_gaps_ms]) or max([0, *(step.away_ms or 0 for step in steps)]))


def compute_max_downtime_seconds(initial_estimate_ms: int, receipts: Sequence[StoredReceipt] = ()) -> float:
    """Return how long a member may be down, for an operation that must limit downtime.

    :param initial_estimate_ms: the expected downtime before any measurement.
    :param receipts: the records of earlier operations, newest first. A restart that was delayed is ignored,
        because its downtime includes the delay.
    """
    downtimes_ms = []
    for receipt in receipts[:RECENT_RECEIPT_COUNT]:
        for step in _list_restarts(receipt):
            if not step.holds and step.away_ms is not None:
                downtimes_ms.append(step.away_ms)

    expected_ms = max(initial_estimate_ms, statistics.median_high(downtimes_ms or [0]))
    cautious_initial_ms = min(
        INITIAL_ESTIMATE_SAFETY_FACTOR * initial_estimate_ms, initial_estimate_ms + MAX_INITIAL_MARGIN_MS
    )
    max_ms = max(cautious_initial_ms, DOWNTIME_SAFETY_FACTOR * expected_ms)
    return max_ms / 1000


def _list_restarts(receipt: StoredReceipt) -> tuple[StoredStep, ...]:
    """Return a receipt's steps that replaced a pod. A drain's move takes longer, and does not count."""
    return (
        ()
        if receipt.operation.startswith("drain")
        else tuple(each for each in receipt.steps if not each.in_place)
    )


MAX_SEEDS_PER_RUN = 3  # a seed is a volume cloned from a healthy member
# The time to assume from the start of a volume copy until the member on that seed follows the leader. If the
# storage is slower, the operations detect the outdated seed and make another one.
SEED_AGE_SECONDS = 20.0


@dataclass(frozen=True)
class RestartCosts:
    """The timings that determine how long client writes wait when a member restarts."""

    downtime_ms: int  # from the exit of a member's process until the member serves again
    election_timeout_range_ms: tuple[int, int]  # the configured minimum and maximum
    election_settle_ms: int = 0  # from the first vote until writes are accepted
    # Elections that a restarted member causes, because it raised its term while it was cut off.
    extra_elections_per_restart: float = 0.0
    reconnect_seconds: int = 0  # how long a restarted member can stay cut off from the leader
    max_downtime_seconds: float = 0.0  # the downtime with a safety margin, which limits the write rate
    replay_ms: int = 0  # the part of the downtime in which the server reads its write-ahead files

    def estimate_ms_until_election_starts(self, follower_count: int) -> int:
        """Return the average time from the loss of the leader until a follower starts an election.

        The followers first wait for the raft leader's lease to expire. Each follower then waits for a random
        election timeout, and the follower with the shortest timeout starts the election.
        """
        shortest, longest = self.election_timeout_range_ms
        return longest + shortest + (longest - shortest) // (follower_count + 1)

    def estimate_election_downtime_ms(self, follower_count: int) -> int:
        """Return how long client writes wait for a new leader."""
        return self.estimate_ms_until_election_starts(follower_count) + self.election_settle_ms
