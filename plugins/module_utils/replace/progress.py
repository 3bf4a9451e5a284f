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
    CreatePod,
    DeleteClaim,
    DiscardCopy,
    EndHold,
    HandOver,
    JoinRaftGroups,
    LeaveRaftGroups,
    LiftFence,
    RemoveFinalizer,
    ReplaceOptions,
    ReplaceState,
    RetainVolume,
    Stop,
    WriteNote,
)


@dataclass(frozen=True)
class LoggedProgress:
    """What was said last, so that only news is said; ``since`` is when the first step was taken."""

    last_line: str = ""
    member_phase: str = ""
    started_at: float | None = None


# What is said of an action that has no words of its own.
ACTION_DESCRIPTIONS: t.Mapping[type, str] = {
    AddFinalizer: "its claim is held: no new pod can start on it",
    DeleteClaim: "its claim is deleted, and stays until the member has left",
    Stop: "its pod is stopped",
    DiscardCopy: "the copy has grown too old for the log: another is made",
    HandOver: "the copy waits for its next claim",
    LiftFence: "its fence is lifted",
    EndHold: "nobody is held any longer",
}


def build_progress_lines(
    told: LoggedProgress, look: ReplaceState, goal: ReplaceOptions, action: Action
) -> tuple[LoggedProgress, list[str]]:
    """The lines to say now, and what has been said after them."""
    case = decide.find_target_member(look, goal)
    if case is None:
        return told, []

    step = _describe_action(action, look, goal)
    since = told.started_at
    if since is None and step:
        since = look.observation.timestamp

    line = step
    phase = ""
    if case.record and case.record.phase == PHASE_RELEASED and not step:
        m = case.membership.member
        phase, detail = member_progress.describe_member_state(
            m, case.sts, look.health, look.history.stability, look.observation
        )
        line = detail if phase != told.member_phase else ""

    lines = []
    if line and line != told.last_line:
        passed = member_progress.format_elapsed_time(
            look.observation.timestamp - since if since is not None else 0
        )
        lines.append(f"{case.sts.name}-{goal.ordinal}  {line}, {passed}")

    whole = _format_wait_line(action, bool(phase))
    if whole and whole != told.last_line:
        lines.append(whole)
    return LoggedProgress(whole or line or told.last_line, phase or told.member_phase, since), lines


def _describe_action(action: Action, look: ReplaceState, goal: ReplaceOptions) -> str:
    """What is done now."""
    if isinstance(action, WriteNote):
        return _describe_phase_change(action, look)
    if isinstance(action, LeaveRaftGroups):
        return f"leaves {_describe_leader_call(action.leader_id, look)}"
    if isinstance(action, JoinRaftGroups):
        how = "is made a voter" if goal.needs_explicit_join else "its join has stopped: finished"
        if action.as_learner:
            how = "is made a learner"
        return f"{how} {_describe_leader_call(action.leader_id, look)}"
    if isinstance(action, CopyVolume):
        stops = ", which stops for it: writes stand still" if action.max_stop_seconds else ""
        return f"gets a copy of the volume of member {action.source.ordinal}{stops}"
    if isinstance(action, CreatePod):
        return f"the pod of member {action.ordinal} is made"
    if isinstance(action, RetainVolume):
        return f"its volume {action.name} is to be kept"
    if isinstance(action, RemoveFinalizer):
        return (
            "its old claim goes"
            if _is_old_pvc_obsolete(look)
            else "it is back by itself: its claim is held no longer"
        )
    return ACTION_DESCRIPTIONS.get(type(action), "")


def _describe_leader_call(leader: int, look: ReplaceState) -> str:
    """Which pod is asked, and how it has refused the last time."""
    name = f"raft id {leader}"
    for m in look.observation.members:
        if look.observation.sts and m.id == leader:
            name = f"{look.observation.sts.name}-{m.ordinal}"
    refused = f": {look.history.last_call_error}" if look.history.last_call_error else ""
    return f"through {name}{refused}"


def _is_old_pvc_obsolete(look: ReplaceState) -> bool:
    note = names.read_replacement(look.observation.sts.annotations) if look.observation.sts else None
    return note is not None and note.phase in (PHASE_LEFT, PHASE_SEEDED)


def _describe_phase_change(action: WriteNote, look: ReplaceState) -> str:
    note = action.record
    if note is None:
        return "is what it was: nothing was given up"
    if note.source is None and decide.read_replacement_record(look).source is not None:
        return "a majority follows again"
    if note.phase == PHASE_RELEASED:
        return "a new claim and a new pod are made"

    groups = ", ".join(f"{group.name} {list(group.voters)}" for group in look.health.groups)
    if note.phase == PHASE_LEFT:
        return f"votes nowhere any more; voters are {groups}"
    if note.phase == PHASE_DONE:
        return f"serves from its new volume; voters are {groups}"
    volume = f" (volume {note.volumes[-1]})" if note.volumes else ""
    return f"its claim{volume} is set aside"


def _format_wait_line(action: Action, told: bool) -> str:
    """Why nothing is done now, where the member's own line does not say it."""
    if not isinstance(action, (Hold, Wait)):
        return ""
    first = action.reasons[0]
    if isinstance(action, Hold):
        return f"holds: {first.code}: {first.message}"
    quiet = told or "replace" in get_rule(first.code).silent_in_operations
    return "" if quiet else f"waits: {first.code}: {first.message}"


def summarize_raft_groups(look: ReplaceState, goal: ReplaceOptions) -> list[dict[str, t.Any]]:
    """Every group as its leader sees it, and what the member is in it."""
    case = decide.find_target_member(look, goal)
    if case is None:
        return []
    return [
        {
            "group": group.name,
            "leader": group.leader,
            "voters": list(group.voters),
            "member": _get_raft_role(group.name, case.membership),
        }
        for group in look.health.groups
    ]


def _get_raft_role(group: str, membership: RaftMembership) -> str:
    """What the member is in a group; unknown where nobody leads it."""
    if group in membership.voter_in_groups:
        return "voter"
    if group in membership.known_to_groups:
        return "learner"
    return "none" if group in membership.leader_statuses else "unknown"
