# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how long it takes to start a member on a seed (a copy of a healthy member's volume). Pure.

The estimates use measured storage timings. The timings come from an annotation that other users can edit, so
they can only raise an estimate above its built-in minimum.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..cluster.content import MEMBER_START_SECONDS, WriteRate, has_incomplete_snapshots
from ..cluster.model import Observation, Reason

# The lowest estimate of the time from snapshotting a running member until the new member follows the leader.
MIN_SEED_AGE_SECONDS = 20.0
HANDOVER_SECONDS = 2.0  # from a finished copy until the member's new PVC is bound to it
COPY_TIME_SAFETY_FACTOR = 1.25  # two copies on the same storage do not take equally long

NOT_MEASURED_MESSAGE = (
    "The storage speed has not been measured yet, so the estimates assume fast storage. If slow storage"
    " could change the outcome, a run without check mode measures the speed first."
)


class CopyTimings(t.NamedTuple):
    """How many seconds the storage takes for each step of a volume copy."""

    snapshot_seconds: float  # until the VolumeSnapshot is ready; 0 for a file copy
    clone_seconds: float  # until the new volume is provisioned
    attach_seconds: float  # until a program runs on the new volume

    @property
    def total_seconds(self) -> float:
        """The duration of the whole copy, without the transfer of files."""
        return self.snapshot_seconds + self.clone_seconds + self.attach_seconds


def can_seed_become_outdated(observation: Observation, write_rate: WriteRate) -> bool:
    """Return whether clients are writing, and a member on a seed can only catch up from the raft log."""
    return has_incomplete_snapshots(observation.snapshot_behavior) and any(write_rate.entries_per_second)


def estimate_start_on_seed_seconds(timings: CopyTimings | None) -> float:
    """Return the time from a finished copy until the member that starts on it follows the leader."""
    return max(MEMBER_START_SECONDS, HANDOVER_SECONDS + timings.attach_seconds if timings else 0.0)


def estimate_seed_age_seconds(timings: CopyTimings | None) -> float:
    """Return how old the copy of a running member is when the new member follows the leader.

    :param timings: None if the storage has not been measured.
    """
    copy_seconds = COPY_TIME_SAFETY_FACTOR * timings.total_seconds if timings else 0.0
    return max(MIN_SEED_AGE_SECONDS, copy_seconds + estimate_start_on_seed_seconds(timings))


def format_copy_timings(timings: CopyTimings) -> str:
    """Return the timings as a phrase, such as "180 s for a snapshot, 5 s for a new volume and ..."."""
    snapshot = f"{timings.snapshot_seconds:.0f} s for a snapshot, " if timings.snapshot_seconds else ""
    return (
        f"{snapshot}{timings.clone_seconds:.0f} s for a new volume and {timings.attach_seconds:.0f} s to"
        " attach and open it"
    )


def add_timings_to_reason(reason: Reason | None, timings: CopyTimings | None) -> Reason | None:
    """Return the reason with a sentence about the measured storage speed, if both exist."""
    if reason is None or timings is None:
        return reason
    return replace(reason, message=f"{reason.message} The storage takes {format_copy_timings(timings)}.")
