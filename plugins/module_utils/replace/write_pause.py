# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the source of a seed is stopped, for how long, and what speaks against it. Pure.

With two of three members away nobody can write: the copy does not grow older, and no file of it is open. Both
start together afterwards, so that neither falls out of the log.
"""

from __future__ import annotations

import math
import typing as t
from dataclasses import replace

from ..cluster import content, members
from ..cluster.members import find_restart_obstacle
from ..cluster.model import Member, Pod, Reason
from ..errors import Refused
from ..operation import downtime_estimates
from ..operation.downtime_estimates import SEED_AGE_SECONDS
from .model import ReplaceOptions, ReplaceState

REQUIRED_MEMBER_COUNT = 3  # of more, two are not enough to stop writes
# A pod that proves or makes the copy, and the members' own; between them the volumes' controllers work.
POD_STARTS_PER_PAUSE = 2
VOLUME_SETUP_SECONDS = 4.0
COPY_BYTES_PER_SECOND = 60 << 20  # read and written on one node, at the 125 MiB/s of a cloud's usual disk
SAFETY_FACTOR = 2.5  # a pause that ends before the copy does has stopped writes for nothing


class PauseEstimate(t.NamedTuple):
    """Seconds without writes."""

    expected_seconds: float
    max_seconds: int  # what is asked for
    restart_seconds: float  # of these, from the end of the hold until the members follow


def estimate_pause(look: ReplaceState, goal: ReplaceOptions) -> PauseEstimate:
    """What a copy of a stopped source costs here."""
    start = _estimate_restart_ms(look, goal) / 1000
    copying = (goal.file_copy_bytes or 0) / COPY_BYTES_PER_SECOND
    expected = POD_STARTS_PER_PAUSE * start + VOLUME_SETUP_SECONDS + copying
    return PauseEstimate(expected, math.ceil(SAFETY_FACTOR * expected), start)


def _estimate_restart_ms(look: ReplaceState, goal: ReplaceOptions) -> int:
    """By the others' pods: that of the member itself goes on the way, and must not change what was told."""
    pods = [m.pod for m in look.observation.members if m.ordinal != goal.ordinal]
    return downtime_estimates.estimate_restart_downtime_ms(goal.restart_downtime_ms, pods)


def explain_required_pause(look: ReplaceState, goal: ReplaceOptions) -> Reason | None:
    """Why the source cannot be copied while it serves."""
    if goal.file_copy_bytes is not None:
        size = math.ceil(goal.file_copy_bytes / (1 << 20))
        text = f"the storage has no VolumeSnapshotClass, so up to {size} MiB are copied file by file"
        return Reason("no_snapshot_class", text, goal.ordinal)
    return _check_write_rate(look, goal, SEED_AGE_SECONDS)


def list_blockers(look: ReplaceState, goal: ReplaceOptions) -> t.Iterator[Reason]:
    """That a pause is needed, where it may not be."""
    why = explain_required_pause(look, goal)
    if why and (against := check_pause_allowed(look, goal, why)):
        yield against


def explain_recommended_pause(look: ReplaceState, goal: ReplaceOptions) -> Reason | None:
    """The same, or why a copy of one that serves may fail its proof."""
    unsynced = Reason("copy_short", "this server does not sync its files while it serves", goal.ordinal)
    return explain_required_pause(look, goal) or (None if goal.server_syncs_writes else unsynced)


def explain_planned_pause(look: ReplaceState, goal: ReplaceOptions) -> Reason | None:
    """Why writes will stand still; None where they go on."""
    why = explain_recommended_pause(look, goal)
    return why if why and not check_pause_allowed(look, goal, why) else None


def _check_write_rate(look: ReplaceState, goal: ReplaceOptions, seconds: float) -> Reason | None:
    absence = seconds + goal.reconnect_seconds
    return content.check_write_rate(
        look.history.stability.write_rate, look.observation.snapshot_behavior, goal.ordinal, absence
    )


def check_pause_allowed(look: ReplaceState, goal: ReplaceOptions, why: Reason) -> Reason | None:
    """``why`` a pause is needed, with what speaks against it; None where it may be."""
    against = _explain_impossible_pause(look, goal)
    if against:
        return replace(why, message=f"{why.message}; no other member can be stopped for it: {against}")

    pause = estimate_pause(look, goal)
    if (
        goal.max_write_pause_seconds >= pause.expected_seconds
    ):  # the hold ends in time, whatever becomes of the copy
        return None
    way_out = (
        f"another member can be stopped and copied if writes may stand still, for some {pause.expected_seconds:.0f} s"
        f" and {pause.max_seconds} s at most (pc_pause_writes={pause.max_seconds})"
    )
    return replace(why, message=f"{why.message}; {way_out}")


def _explain_impossible_pause(look: ReplaceState, goal: ReplaceOptions) -> str:
    if len(look.observation.members) != REQUIRED_MEMBER_COUNT:
        return f"that is done where there are {REQUIRED_MEMBER_COUNT}"
    if _check_write_rate(
        look,
        goal,
        downtime_estimates.compute_downtime_limits(_estimate_restart_ms(look, goal)).writable_seconds,
    ):
        return "whoever is back later than the other would miss more than the log keeps"

    others = [m for m in look.observation.members if m.ordinal != goal.ordinal]
    said = [
        find_restart_obstacle(m, look.observation) for m in others if goal.source_ordinal in (None, m.ordinal)
    ]
    return "; ".join(said) if all(said) else ""


def require_stoppable_source_pod(source: Member, now: ReplaceState) -> Pod:
    """The pod of a source that was chosen a while ago. :raises Refused: it may not go any more."""
    m = members.find_member(now.observation, source.ordinal)
    snapshots = now.observation.snapshot_behavior
    if (
        m is None
        or m.pod is None
        or content.build_content_cache_key(m, snapshots) != content.build_content_cache_key(source, snapshots)
    ):
        raise Refused("changed_meanwhile", f"member {source.ordinal} is not what it was when it was chosen")
    if why := find_restart_obstacle(m, now.observation):
        raise Refused("pause_impossible", why)
    return m.pod


def compute_max_stop_seconds(look: ReplaceState, goal: ReplaceOptions) -> int:
    """After how long the source starts by itself, so that it follows within what was allowed."""
    return math.floor(goal.max_write_pause_seconds - estimate_pause(look, goal).restart_seconds)


def is_source_blocked(look: ReplaceState, source: Member) -> bool:
    """Is the source still kept from starting?"""
    hold = look.blocker_pod
    if hold is None or hold.terminating or hold.phase in ("Failed", "Succeeded"):
        return False
    return source.pod is not None and not source.pod.node
