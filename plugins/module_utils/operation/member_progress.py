# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's state while an operation runs: one word, and its phase in raft. Pure."""

from __future__ import annotations

from ..cluster.evaluation import compute_max_lag
from ..cluster.model import Health, Member, Observation, StatefulSetView
from ..reasons import RULES
from .model import Stability

STUCK_REASON_CODES = {code for code, rule in RULES.items() if rule.is_stuck}  # a pod's trouble is its state
MEMBER_DOWN_STATES = {
    "gone",
    "stopping",
    "starting",
    "silent",
    *STUCK_REASON_CODES,
}  # a member in one of these has a clock of its own


def describe_member_state(
    m: Member, sts: StatefulSetView, verdict: Health, memory: Stability, seen: Observation
) -> tuple[str, str]:
    """A stable word for where a member is, and the same for people."""
    pod = m.pod
    if pod is None:
        return "gone", "its pod is gone"
    if pod.terminating:
        return "stopping", "stops"
    if pod.revision != sts.update_revision and pod.ready:
        return "old", "on its old revision"
    if pod.problem_code:
        return pod.problem_code, f"{pod.problem_code}: {pod.message}"
    if not pod.container_running:
        return "starting", f"{pod.phase}{f' ({pod.message})' if pod.message else ''}"
    if m.raft is None:
        return "silent", "runs, does not answer yet"
    return _describe_raft_phase(m, verdict, memory, seen)


def _describe_raft_phase(m: Member, verdict: Health, memory: Stability, seen: Observation) -> tuple[str, str]:
    groups = verdict.groups
    if not groups or any(group.leader is None for group in groups):
        return "leaderless", "waits for a leader"

    if any(m.id not in group.voters for group in groups):
        return "joining", "joins"
    if m.ordinal in memory.lagging_ordinals:
        return "catching up", f"joined, {compute_max_lag(m, seen, verdict) or 0:,} entries behind"
    if m.pod is None or not m.pod.ready:
        return "caught up", "caught up, not Ready yet"
    return "whole", "Ready and caught up"


def format_elapsed_time(seconds: float) -> str:
    """Minutes and seconds: ``02:05``."""
    minutes, rest = divmod(int(seconds), 60)
    return f"{minutes:02}:{rest:02}"
