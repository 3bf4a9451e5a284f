# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress lines of a replacement: one for each step, and one for each change of the member's state.

This file also summarizes the raft groups for the module's result. Pure.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass

from ...cluster import names
from ...engine.model import Wait
from ...engine.pods.empty_start import PermitAction
from ...engine.raft_membership import RaftMembership
from ...engine.restarts import member_progress
from ...records.state_annotations import PHASE_DONE, PHASE_LEFT, PHASE_RELEASED, PHASE_SEEDED
from . import decide
from .model import (
    Action,
    AddFinalizer,
    CopyVolume,
    DeleteMemberPvc,
    DiscardCopy,
    JoinRaftGroups,
    LeaveRaftGroups,
    LiftFence,
    RemoveFinalizer,
    ReplaceOptions,
    ReplaceState,
    ReserveClonedVolume,
    RetainVolume,
    SaveReplacementRecord,
    StopMember,
)


@dataclass(frozen=True)
class LoggedProgress:
    """The progress that was logged last, which is kept so that no line is repeated."""

    last_line: str = ""
    member_phase: str = ""
    started_at: float | None = None  # Unix time of the first step


# The progress lines of the actions whose description needs no details.
ACTION_DESCRIPTIONS: Mapping[type, str] = {
    AddFinalizer: "adding a finalizer to the PVC, so that no new pod starts once the PVC is deleted",
    DeleteMemberPvc: "deleting the PVC, which stays in Terminating until the member can get a new volume",
    StopMember: "deleting the pod to stop the member",
    DiscardCopy: "discarding the copied volume, which is too old or was not used; a new copy will be made",
    ReserveClonedVolume: "reserving the copied volume for the member's new PVC",
    LiftFence: "deleting the fence pod, which kept the member stopped for inspection",
}


def build_progress_lines(
    logged: LoggedProgress, state: ReplaceState, options: ReplaceOptions, action: Action
) -> tuple[LoggedProgress, list[str]]:
    """Return an updated copy of ``logged``, and the progress lines that have not been logged yet."""
    target = decide.find_member_to_replace(state, options)
    if target is None:
        return logged, []

    action_line = _describe_action(action, state, options)
    started_at = logged.started_at
    if started_at is None and action_line:
        started_at = state.observation.timestamp

    line = action_line
    phase = ""
    if target.record and target.record.phase == PHASE_RELEASED and not action_line:
        member = target.membership.member
        phase, phase_line = member_progress.describe_member_state(
            member, target.sts, state.health, state.history.stability, state.observation
        )
        line = phase_line if phase != logged.member_phase else ""

    lines = []
    if line and line != logged.last_line:
        elapsed = member_progress.format_elapsed_time(
            state.observation.timestamp - started_at if started_at is not None else 0
        )
        lines.append(f"{target.sts.name}-{options.ordinal}  {line}, {elapsed}")

    has_member_line = isinstance(action, Wait) and bool(phase)
    wait_line = "" if has_member_line else member_progress.format_wait_or_stop_line(action, "replace")
    if wait_line and wait_line != logged.last_line:
        lines.append(wait_line)
    return LoggedProgress(
        wait_line or line or logged.last_line, phase or logged.member_phase, started_at
    ), lines


def _describe_action(action: Action, state: ReplaceState, options: ReplaceOptions) -> str:
    """Return the progress text for an action, or an empty string if the action is not logged."""
    if isinstance(action, SaveReplacementRecord):
        return _describe_phase_change(action, state)
    if isinstance(action, LeaveRaftGroups):
        return (
            f"removing the member from the raft groups {_describe_request_to_leader(action.leader_id, state)}"
        )
    if isinstance(action, JoinRaftGroups):
        join_step = (
            "promoting the member to voter"
            if options.needs_explicit_join
            else "completing the member's stalled join"
        )
        if action.as_learner:
            join_step = "adding the member as a raft learner"
        return f"{join_step} {_describe_request_to_leader(action.leader_id, state)}"
    if isinstance(action, CopyVolume):
        return f"copying the volume of member {action.source.ordinal}"
    if isinstance(action, PermitAction):
        return action.description
    if isinstance(action, RetainVolume):
        return f"setting the reclaim policy of PersistentVolume {action.name} to Retain"
    if isinstance(action, RemoveFinalizer):
        return (
            "removing the finalizer, so that Kubernetes can delete the old PVC"
            if _is_old_pvc_obsolete(state)
            else "member recovered by itself; removing the finalizer from its PVC"
        )
    return ACTION_DESCRIPTIONS.get(type(action), "")


def _describe_request_to_leader(leader_id: int, state: ReplaceState) -> str:
    """Return the end of a progress line, such as "through the leader pc-0".

    If the previous request to the leader failed, its error is appended.
    """
    leader_name = f"with raft ID {leader_id}"
    for member in state.observation.members:
        if state.observation.sts and member.id == leader_id:
            leader_name = f"{state.observation.sts.name}-{member.ordinal}"
    last_error = (
        f" (the last request failed: {state.history.last_call_error})"
        if state.history.last_call_error
        else ""
    )
    return f"through the leader {leader_name}{last_error}"


def _is_old_pvc_obsolete(state: ReplaceState) -> bool:
    record = names.parse_replacement_annotation(state.observation.annotations)
    return record is not None and record.phase in (PHASE_LEFT, PHASE_SEEDED)


def _describe_phase_change(action: SaveReplacementRecord, state: ReplaceState) -> str:
    record = action.record
    if record is None:
        return "replacement is cancelled; the member keeps its original volume"
    if record.phase == PHASE_RELEASED:
        return "old PVC is gone; a new PVC and a new pod are being created"

    voters_by_group = ", ".join(f"{group.name} {list(group.voters)}" for group in state.health.groups)
    if record.phase == PHASE_LEFT:
        return f"member has left all raft groups; raft IDs of the voters: {voters_by_group}"
    if record.phase == PHASE_DONE:
        return f"member is serving from its new volume; raft IDs of the voters: {voters_by_group}"
    volume_suffix = f" (PersistentVolume {record.volumes[-1]})" if record.volumes else ""
    cause = f"member {action.problem}; " if action.problem else ""
    return f"{cause}starting to replace the member's PVC{volume_suffix}"


def summarize_raft_groups(state: ReplaceState, options: ReplaceOptions) -> list[dict[str, t.Any]]:
    """Return each raft group's leader and voters, and the role of the replaced member in that group."""
    target = decide.find_member_to_replace(state, options)
    if target is None:
        return []
    return [
        {
            "group": group.name,
            "leader": group.leader,
            "voters": list(group.voters),
            "member": _get_raft_role(group.name, target.membership),
        }
        for group in state.health.groups
    ]


def _get_raft_role(group_name: str, membership: RaftMembership) -> str:
    """Return the member's role in a raft group, or "unknown" if the group has no leader."""
    if group_name in membership.voter_in_groups:
        return "voter"
    if group_name in membership.known_to_groups:
        return "learner"
    return "none" if group_name in membership.leader_statuses else "unknown"
