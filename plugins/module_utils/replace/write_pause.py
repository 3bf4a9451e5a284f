# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether, and for how long, to stop the source member while its volume is copied. Pure.

With two of three members down, the cluster accepts no writes. The copy therefore does not become outdated,
and no file is open while it is copied. Both members start together afterwards, so that neither falls behind
by more than the raft log retains.
"""

from __future__ import annotations

import math
import typing as t
from dataclasses import replace

from ..cluster import content, members
from ..cluster.members import find_restart_obstacle
from ..cluster.model import Member, Pod, Reason
from ..errors import Refused, end_sentence
from ..operation import copy_estimates, downtime_estimates
from ..operation.downtime_estimates import WRITE_PAUSE_MEMBER_COUNT
from .model import ReplaceOptions, ReplaceState

# First the pod that creates or verifies the copy starts, then the members' pods. The storage controllers need
# at least ``VOLUME_SETUP_SECONDS`` in between.
POD_STARTS_PER_PAUSE = 2
VOLUME_SETUP_SECONDS = 4.0
COPY_BYTES_PER_SECOND = 60 << 20  # one node reads and writes, sharing a typical cloud disk's 125 MiB/s
SAFETY_FACTOR = 2.5  # generous, because a pause that ends before the copy does is wasted
SLOW_SNAPSHOT_SECONDS = 30.0  # with slower snapshots, a file copy often needs a shorter pause


class PauseEstimate(t.NamedTuple):
    """An estimate of how long writes are paused."""

    expected_seconds: float
    max_seconds: int  # the value of ``pc_pause_writes`` to suggest to the user
    restart_seconds: float  # the last part of the pause, from unblocking until the members follow a leader


def estimate_pause_duration(state: ReplaceState, options: ReplaceOptions) -> PauseEstimate:
    """Estimate how long writes are paused while a healthy member is stopped and its volume is copied."""
    restart_seconds = _estimate_restart_ms(state, options) / 1000
    setup_seconds = POD_STARTS_PER_PAUSE * restart_seconds + VOLUME_SETUP_SECONDS
    if options.copy_timings:
        measured_seconds = options.copy_timings.total_seconds + copy_estimates.HANDOVER_SECONDS
        setup_seconds = max(setup_seconds, measured_seconds + restart_seconds)
    expected_seconds = setup_seconds + _estimate_file_transfer_seconds(options)
    return PauseEstimate(expected_seconds, math.ceil(SAFETY_FACTOR * expected_seconds), restart_seconds)


def estimate_copy_seconds(options: ReplaceOptions) -> float | None:
    """Return how long the copy is expected to take, or None if the storage speed has not been measured."""
    if options.copy_timings is None:
        return None
    return round(options.copy_timings.total_seconds + _estimate_file_transfer_seconds(options), 1)


def _estimate_file_transfer_seconds(options: ReplaceOptions) -> float:
    return (options.file_copy_bytes or 0) / COPY_BYTES_PER_SECOND


def _estimate_restart_ms(state: ReplaceState, options: ReplaceOptions) -> int:
    """Estimate how many milliseconds a member's restart takes, from the other pods and the attach time.

    The pod of the member that is being replaced is ignored. Otherwise deleting that pod would change the
    estimate that the user saw in the plan.
    """
    pods = [member.pod for member in state.observation.members if member.ordinal != options.ordinal]
    attach_ms = round(1000 * options.copy_timings.attach_seconds) if options.copy_timings else 0
    server_ms = options.restart_downtime_ms + round(1000 * options.replay_seconds)
    return max(downtime_estimates.estimate_restart_downtime_ms(server_ms, pods), attach_ms)


def explain_why_pause_is_required(state: ReplaceState, options: ReplaceOptions) -> Reason | None:
    """Return why a member must be stopped while its volume is copied, or None if it can keep running."""
    if options.file_copy_bytes is not None:
        size_mib = math.ceil(options.file_copy_bytes / (1 << 20))
        if options.is_file_copy_requested:
            message = (
                f"You chose to copy a member's volume file by file (up to {size_mib} MiB), so that member"
                " must be stopped during the copy."
            )
            return Reason("pause_required", message, options.ordinal)
        message = (
            f"The storage has no VolumeSnapshotClass, so up to {size_mib} MiB must be copied file by file."
        )
        return Reason("no_snapshot_class", message, options.ordinal)
    seed_age_seconds = copy_estimates.estimate_seed_age_seconds(options.copy_timings) + options.replay_seconds
    return copy_estimates.add_timings_to_reason(
        _check_write_rate(state, options, seed_age_seconds),
        options.copy_timings,
    )


def check_required_pause_is_allowed(state: ReplaceState, options: ReplaceOptions) -> t.Iterator[Reason]:
    """Yield a reason if the copy requires a write pause that is impossible or not allowed."""
    pause_reason = explain_why_pause_is_required(state, options)
    if pause_reason and (blocker := check_pause_allowed(state, options, pause_reason)):
        yield blocker


def explain_why_pause_is_recommended(state: ReplaceState, options: ReplaceOptions) -> Reason | None:
    """Return why writes must or should be paused while the volume is copied, or None if there is no need.

    A pause is advisable if a copy of a running member's volume may fail verification.
    """
    unsynced_reason = Reason(
        "copy_short",
        "This server version does not sync its files to disk while it is running, so a copy of a running"
        " member's volume may be incomplete.",
        options.ordinal,
    )
    return explain_why_pause_is_required(state, options) or (
        None if options.server_syncs_writes else unsynced_reason
    )


def explain_why_writes_will_pause(state: ReplaceState, options: ReplaceOptions) -> Reason | None:
    """Return why writes will be paused, or None if they will continue."""
    pause_reason = explain_why_pause_is_recommended(state, options)
    return pause_reason if pause_reason and not check_pause_allowed(state, options, pause_reason) else None


def _check_write_rate(state: ReplaceState, options: ReplaceOptions, downtime_seconds: float) -> Reason | None:
    total_downtime_seconds = downtime_seconds + options.reconnect_seconds
    return content.check_write_rate(
        state.history.stability.write_rate,
        state.observation.snapshot_behavior,
        options.ordinal,
        total_downtime_seconds,
    )


def check_pause_allowed(state: ReplaceState, options: ReplaceOptions, pause_reason: Reason) -> Reason | None:
    """Return None if a write pause is possible and the user allows it; otherwise return an error reason.

    The error is ``pause_reason``, followed by what prevents the pause.

    :param pause_reason: why the pause is needed.
    """
    obstacle = explain_why_pause_is_impossible(state, options)
    if obstacle:
        explanation = end_sentence(f"No other member can be stopped to copy its volume: {obstacle}")
        return replace(pause_reason, message=f"{pause_reason.message} {explanation}")

    estimate = estimate_pause_duration(state, options)
    # The expected time is enough, because the blocker pod expires in time even if the copy does not finish.
    if options.max_write_pause_seconds >= estimate.expected_seconds:
        return None
    advice = (
        f"Set pc_pause_writes={estimate.max_seconds} to stop another member while its volume is copied. This"
        f" pauses writes for about {estimate.expected_seconds:.0f} s, and for {estimate.max_seconds} s at"
        " most."
    )
    if options.copy_timings is None:
        advice += f" {copy_estimates.NOT_MEASURED_MESSAGE}"
    elif options.copy_timings.snapshot_seconds > SLOW_SNAPSHOT_SECONDS:
        advice += (
            " The replace_member playbook can copy without a snapshot, which may need a shorter pause:"
            " set pc_fill=files."
        )
    return replace(pause_reason, message=f"{pause_reason.message} {advice}")


def explain_why_pause_is_impossible(state: ReplaceState, options: ReplaceOptions) -> str:
    if len(state.observation.members) != WRITE_PAUSE_MEMBER_COUNT:
        return f"a write pause needs a cluster of exactly {WRITE_PAUSE_MEMBER_COUNT} members"
    if _check_write_rate(
        state,
        options,
        downtime_estimates.compute_downtime_limits(_estimate_restart_ms(state, options)).writable_seconds,
    ):
        return (
            "at this write rate, the member that restarts last would miss more entries than the raft log"
            " retains, so it could not catch up"
        )

    other_members = [member for member in state.observation.members if member.ordinal != options.ordinal]
    obstacles = [
        find_restart_obstacle(member, state.observation)
        for member in other_members
        if options.source_ordinal in (None, member.ordinal)
    ]
    return "; ".join(obstacles) if all(obstacles) else ""


def require_clone_source_can_stop(source: Member, current_state: ReplaceState) -> Pod:
    """Check again that the member whose volume is to be copied can be stopped, and return its pod.

    :raises Refused: the member has changed since it was chosen, or can no longer be stopped safely.
    """
    member = members.find_member(current_state.observation, source.ordinal)
    snapshot_behavior = current_state.observation.snapshot_behavior
    if (
        member is None
        or member.pod is None
        or content.build_comparison_cache_key(member, snapshot_behavior)
        != content.build_comparison_cache_key(source, snapshot_behavior)
    ):
        raise Refused(
            "changed_meanwhile",
            f"Member {source.ordinal} has stopped, restarted or installed a raft snapshot since it was chosen"
            " as the source of the volume copy.",
        )
    if obstacle := find_restart_obstacle(member, current_state.observation):
        raise Refused(
            "pause_impossible",
            end_sentence(f"Cannot stop member {source.ordinal} to copy its volume: {obstacle}"),
        )
    return member.pod


def compute_max_member_downtime_seconds(state: ReplaceState, options: ReplaceOptions) -> int:
    """Return how many seconds a member may stay stopped while its volume is copied.

    This is the write pause that the user allows, minus the time that the member needs to restart.
    """
    return math.floor(
        options.max_write_pause_seconds - estimate_pause_duration(state, options).restart_seconds
    )


def is_clone_source_kept_stopped(state: ReplaceState, source: Member) -> bool:
    """Return whether the member that was stopped for the copy is still blocked from being scheduled."""
    blocker_pod = state.blocker_pod
    if blocker_pod is None or blocker_pod.is_terminating_or_ended:
        return False
    return source.pod is not None and not source.pod.node
