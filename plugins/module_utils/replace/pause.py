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
from .model import Goal, State

MEMBERS = 3  # of more, two are not enough to stop writes
# A pod that proves or makes the copy, and the members' own; between them the volumes' controllers work.
STARTS = 2
VOLUME_SECONDS = 4.0
BYTES_A_SECOND = 60 << 20  # read and written on one node, at the 125 MiB/s of a cloud's usual disk
MARGIN = 2.5  # a pause that ends before the copy does has stopped writes for nothing


class Pause(t.NamedTuple):
    """Seconds without writes."""

    expected: float
    at_most: int  # what is asked for
    start: float  # of these, from the end of the hold until the members follow


def forecast(look: State, goal: Goal) -> Pause:
    """What a copy of a stopped source costs here."""
    start = _restart_ms(look, goal) / 1000
    copying = (goal.file_bytes or 0) / BYTES_A_SECOND
    expected = STARTS * start + VOLUME_SECONDS + copying
    return Pause(expected, math.ceil(MARGIN * expected), start)


def _restart_ms(look: State, goal: Goal) -> int:
    """By the others' pods: that of the member itself goes on the way, and must not change what was told."""
    pods = [m.pod for m in look.seen.members if m.ordinal != goal.ordinal]
    return downtime_estimates.estimate_restart_downtime_ms(goal.away_ms, pods)


def needed(look: State, goal: Goal) -> Reason | None:
    """Why the source cannot be copied while it serves."""
    if goal.file_bytes is not None:
        size = math.ceil(goal.file_bytes / (1 << 20))
        text = f"the storage has no VolumeSnapshotClass, so up to {size} MiB are copied file by file"
        return Reason("no_snapshot_class", text, goal.ordinal)
    return _too_fast(look, goal, SEED_AGE_SECONDS)


def blockers(look: State, goal: Goal) -> t.Iterator[Reason]:
    """That a pause is needed, where it may not be."""
    why = needed(look, goal)
    if why and (against := refused(look, goal, why)):
        yield against


def wanted(look: State, goal: Goal) -> Reason | None:
    """The same, or why a copy of one that serves may fail its proof."""
    unsynced = Reason("copy_short", "this server does not sync its files while it serves", goal.ordinal)
    return needed(look, goal) or (None if goal.syncs else unsynced)


def planned(look: State, goal: Goal) -> Reason | None:
    """Why writes will stand still; None where they go on."""
    why = wanted(look, goal)
    return why if why and not refused(look, goal, why) else None


def _too_fast(look: State, goal: Goal, seconds: float) -> Reason | None:
    absence = seconds + goal.cut_off_seconds
    return content.check_write_rate(
        look.memory.roll.write_rate, look.seen.snapshot_behavior, goal.ordinal, absence
    )


def refused(look: State, goal: Goal, why: Reason) -> Reason | None:
    """``why`` a pause is needed, with what speaks against it; None where it may be."""
    against = _against(look, goal)
    if against:
        return replace(why, message=f"{why.message}; no other member can be stopped for it: {against}")

    pause = forecast(look, goal)
    if goal.pause_seconds >= pause.expected:  # the hold ends in time, whatever becomes of the copy
        return None
    way_out = (
        f"another member can be stopped and copied if writes may stand still, for some {pause.expected:.0f} s"
        f" and {pause.at_most} s at most (pc_pause_writes={pause.at_most})"
    )
    return replace(why, message=f"{why.message}; {way_out}")


def _against(look: State, goal: Goal) -> str:
    if len(look.seen.members) != MEMBERS:
        return f"that is done where there are {MEMBERS}"
    if _too_fast(
        look, goal, downtime_estimates.compute_downtime_limits(_restart_ms(look, goal)).writable_seconds
    ):
        return "whoever is back later than the other would miss more than the log keeps"

    others = [m for m in look.seen.members if m.ordinal != goal.ordinal]
    said = [find_restart_obstacle(m, look.seen) for m in others if goal.source in (None, m.ordinal)]
    return "; ".join(said) if all(said) else ""


def pod_to_stop(source: Member, now: State) -> Pod:
    """The pod of a source that was chosen a while ago. :raises Refused: it may not go any more."""
    m = members.find_member(now.seen, source.ordinal)
    snapshots = now.seen.snapshot_behavior
    if (
        m is None
        or m.pod is None
        or content.build_content_cache_key(m, snapshots) != content.build_content_cache_key(source, snapshots)
    ):
        raise Refused("changed_meanwhile", f"member {source.ordinal} is not what it was when it was chosen")
    if why := find_restart_obstacle(m, now.seen):
        raise Refused("pause_impossible", why)
    return m.pod


def hold_seconds(look: State, goal: Goal) -> int:
    """After how long the source starts by itself, so that it follows within what was allowed."""
    return math.floor(goal.pause_seconds - forecast(look, goal).start)


def lasts(look: State, source: Member) -> bool:
    """Is the source still kept from starting?"""
    hold = look.hold
    if hold is None or hold.terminating or hold.phase in ("Failed", "Succeeded"):
        return False
    return source.pod is not None and not source.pod.node
