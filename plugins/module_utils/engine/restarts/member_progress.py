# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a member's state for the progress lines of an operation. Pure."""

from __future__ import annotations

from ...base.reasons import RULES, get_rule
from ...cluster.health.evaluation import compute_max_lag
from ...cluster.model import Health, Member, Observation, StatefulSetView
from ..model import Hold, Stability, Wait

# If a pod has one of these problems, the reason code is also the member's state key.
STUCK_REASON_CODES = {code for code, rule in RULES.items() if rule.is_stuck}
# The progress lines start timing a member when it enters one of these states.
MEMBER_DOWN_STATES = {"gone", "stopping", "starting", "silent", *STUCK_REASON_CODES}


def describe_member_state(
    member: Member, sts: StatefulSetView, health: Health, stability: Stability, observation: Observation
) -> tuple[str, str]:
    """Return the member's state as a pair of a key and a description.

    The key is a fixed string that code can compare. The description is for a progress line.
    """
    pod = member.pod
    if pod is None:
        return "gone", "pod is deleted and not yet recreated"
    if pod.terminating:
        return "stopping", "pod is terminating" if pod.is_being_deleted else "server is stopping"
    if pod.revision != sts.update_revision and pod.ready:
        return "old", "pod still runs the old revision"
    if pod.problem_code:
        return pod.problem_code, f"{pod.problem_code}: {pod.message}"
    if not pod.container_running:
        return (
            "starting",
            f"pod is starting, in phase {pod.phase}{f' ({pod.message})' if pod.message else ''}",
        )
    if member.raft is None:
        return "silent", "server is running but does not answer yet"
    return _describe_member_raft_state(member, health, stability, observation)


def _describe_member_raft_state(
    member: Member, health: Health, stability: Stability, observation: Observation
) -> tuple[str, str]:
    """Return the raft state of a member whose server is answering, as a pair of a key and a description.

    The key is a fixed string that code can compare. The description is for a progress line.
    """
    groups = health.groups
    if not groups or any(group.leader is None for group in groups):
        return "leaderless", "member is waiting for a raft leader"

    if any(member.id not in group.voters for group in groups):
        return "joining", "member is joining the raft groups"
    if member.ordinal in stability.lagging_ordinals:
        lag = compute_max_lag(member, observation, health) or 0
        entries = "entry" if lag == 1 else "entries"
        return "catching up", f"member has joined and is {lag:,} log {entries} behind"
    if member.pod is None or not member.pod.ready:
        return "caught up", "member has caught up, but its pod is not Ready yet"
    return "whole", "member is Ready and caught up"


def format_wait_or_stop_line(action: object, operation: str) -> str:
    """Return the progress line that says why an operation is waiting or has stopped.

    Return an empty string for any other action, and for a wait whose reason is silent in this operation.
    """
    if not isinstance(action, (Hold, Wait)) or not action.reasons:
        return ""
    reason = action.reasons[0]
    if isinstance(action, Hold):
        return f"stopped: {reason.code}: {reason.message}"
    is_silent = operation in get_rule(reason.code).silent_in_operations
    return "" if is_silent else f"waiting: {reason.code}: {reason.message}"


def format_elapsed_time(seconds: float) -> str:
    """Format a duration as minutes and seconds, such as ``02:05``."""
    minutes, remaining_seconds = divmod(int(seconds), 60)
    return f"{minutes:02}:{remaining_seconds:02}"
