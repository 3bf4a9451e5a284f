# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a running replacement says: one plain line for each step and whenever the member gets into another
state. Pure.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..cluster import names
from ..cluster.names import PHASE_DONE, PHASE_LEFT, PHASE_RELEASED, PHASE_SEEDED
from ..operation import member_progress
from ..operation.model import Hold, Wait
from ..operation.raft_membership import RaftMembership
from ..reasons import get_rule
from . import decide
from .model import (
    Action,
    AddFinalizer,
    CopyVolume,
    DeleteClaim,
    DiscardCopy,
    EndHold,
    Goal,
    HandOver,
    Join,
    Keep,
    Leave,
    LiftFence,
    MakePod,
    RemoveFinalizer,
    State,
    Stop,
    WriteNote,
)


@dataclass(frozen=True)
class Reported:
    """What was said last, so that only news is said; ``since`` is when the first step was taken."""

    line: str = ""
    phase: str = ""
    since: float | None = None


# What is said of an action that has no words of its own.
STEPS: t.Mapping[type, str] = {
    AddFinalizer: "its claim is held: no new pod can start on it",
    DeleteClaim: "its claim is deleted, and stays until the member has left",
    Stop: "its pod is stopped",
    DiscardCopy: "the copy has grown too old for the log: another is made",
    HandOver: "the copy waits for its next claim",
    LiftFence: "its fence is lifted",
    EndHold: "nobody is held any longer",
}


def progress_lines(told: Reported, look: State, goal: Goal, action: Action) -> tuple[Reported, list[str]]:
    """The lines to say now, and what has been said after them."""
    case = decide.case_of(look, goal)
    if case is None:
        return told, []

    step = _step(action, look, goal)
    since = told.since
    if since is None and step:
        since = look.seen.timestamp

    line = step
    phase = ""
    if case.note and case.note.phase == PHASE_RELEASED and not step:
        m = case.membership.member
        phase, detail = member_progress.describe_member_state(
            m, case.sts, look.verdict, look.memory.roll, look.seen
        )
        line = detail if phase != told.phase else ""

    lines = []
    if line and line != told.line:
        passed = member_progress.format_elapsed_time(look.seen.timestamp - since if since is not None else 0)
        lines.append(f"{case.sts.name}-{goal.ordinal}  {line}, {passed}")

    whole = _whole(action, bool(phase))
    if whole and whole != told.line:
        lines.append(whole)
    return Reported(whole or line or told.line, phase or told.phase, since), lines


def _step(action: Action, look: State, goal: Goal) -> str:
    """What is done now."""
    if isinstance(action, WriteNote):
        return _written(action, look)
    if isinstance(action, Leave):
        return f"leaves {_through(action.leader, look)}"
    if isinstance(action, Join):
        how = "is made a voter" if goal.taken_in else "its join has stopped: finished"
        if action.new:
            how = "is made a learner"
        return f"{how} {_through(action.leader, look)}"
    if isinstance(action, CopyVolume):
        stops = ", which stops for it: writes stand still" if action.hold_seconds else ""
        return f"gets a copy of the volume of member {action.source.ordinal}{stops}"
    if isinstance(action, MakePod):
        return f"the pod of member {action.ordinal} is made"
    if isinstance(action, Keep):
        return f"its volume {action.name} is to be kept"
    if isinstance(action, RemoveFinalizer):
        return "its old claim goes" if _left(look) else "it is back by itself: its claim is held no longer"
    return STEPS.get(type(action), "")


def _through(leader: int, look: State) -> str:
    """Which pod is asked, and how it has refused the last time."""
    name = f"raft id {leader}"
    for m in look.seen.members:
        if look.seen.sts and m.id == leader:
            name = f"{look.seen.sts.name}-{m.ordinal}"
    refused = f": {look.memory.refused}" if look.memory.refused else ""
    return f"through {name}{refused}"


def _left(look: State) -> bool:
    note = names.read_replacement(look.seen.sts.annotations) if look.seen.sts else None
    return note is not None and note.phase in (PHASE_LEFT, PHASE_SEEDED)


def _written(action: WriteNote, look: State) -> str:
    note = action.note
    if note is None:
        return "is what it was: nothing was given up"
    if note.source is None and decide.note_of(look).source is not None:
        return "a majority follows again"
    if note.phase == PHASE_RELEASED:
        return "a new claim and a new pod are made"

    groups = ", ".join(f"{group.name} {list(group.voters)}" for group in look.verdict.groups)
    if note.phase == PHASE_LEFT:
        return f"votes nowhere any more; voters are {groups}"
    if note.phase == PHASE_DONE:
        return f"serves from its new volume; voters are {groups}"
    volume = f" (volume {note.volumes[-1]})" if note.volumes else ""
    return f"its claim{volume} is set aside"


def _whole(action: Action, told: bool) -> str:
    """Why nothing is done now, where the member's own line does not say it."""
    if not isinstance(action, (Hold, Wait)):
        return ""
    first = action.reasons[0]
    if isinstance(action, Hold):
        return f"holds: {first.code}: {first.message}"
    quiet = told or "replace" in get_rule(first.code).silent_in_operations
    return "" if quiet else f"waits: {first.code}: {first.message}"


def groups(look: State, goal: Goal) -> list[dict[str, t.Any]]:
    """Every group as its leader sees it, and what the member is in it."""
    case = decide.case_of(look, goal)
    if case is None:
        return []
    return [
        {
            "group": group.name,
            "leader": group.leader,
            "voters": list(group.voters),
            "member": _part(group.name, case.membership),
        }
        for group in look.verdict.groups
    ]


def _part(group: str, membership: RaftMembership) -> str:
    """What the member is in a group; unknown where nobody leads it."""
    if group in membership.voter_in_groups:
        return "voter"
    if group in membership.known_to_groups:
        return "learner"
    return "none" if group in membership.leader_statuses else "unknown"
