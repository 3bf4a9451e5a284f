# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``Wait`` and ``Hold`` actions, and the history that one loop iteration passes to the next. Pure.

A step's timeout counts from the last *progress*. An operation makes progress when it observes a fact that
this run has not observed before. A write is not progress, and neither is a fact that reappears.

Each operation draws its facts from a finite set. It therefore either completes, or stops after
``step_timeout`` seconds or ``MAX_STALLED_WRITES`` writes without progress. Restarts of a whole plan are
counted separately and limited by ``MAX_PLAN_ATTEMPTS``.

This history is not stored. A new run starts with an empty history, which can only make it wait longer.
"""

from __future__ import annotations

import typing as t
from collections.abc import Hashable, Iterable, Mapping
from dataclasses import dataclass, field, replace

from ..base.reasons import get_rule
from ..base.timing import STUCK_TIMEOUT_SECONDS
from ..cluster.health.blocked_proxy import find_blocked_proxy_code
from ..cluster.health.content import WriteRate, measure_write_rate
from ..cluster.health.evaluation import find_persistent_problem_code, remove_health_problems
from ..cluster.health.raft import get_leader_status_by_group
from ..cluster.model import Health, Member, Observation, Reason

MAX_PLAN_ATTEMPTS = 2  # how many times a plan may start, including the first time
MAX_STALLED_WRITES = 50  # writes allowed without progress; a normal step needs only a few


ProgressFact: t.TypeAlias = Hashable


class StallTracker(t.NamedTuple):
    """The time and the number of API writes since the operation last made progress.

    Progress means that the operation observed something new in this run, such as a pod that became Ready.
    """

    known_facts: frozenset[ProgressFact] = frozenset()  # every fact observed during this run
    stalled_seconds: float = 0.0
    stalled_writes: int = 0


def update_stall_tracker(
    previous: StallTracker, facts: Iterable[ProgressFact], elapsed_seconds: float, did_write: bool
) -> StallTracker:
    """Return the StallTracker updated with a new observation. Progress resets its time and write counters.

    :param facts: values that describe the observed state. A value that is new in this run counts as progress.
    :param elapsed_seconds: the time since the previous observation.
    :param did_write: whether the operation wrote something after the previous observation.
    """
    known_facts = previous.known_facts | frozenset(facts)
    if len(known_facts) > len(previous.known_facts):
        return StallTracker(known_facts)
    return StallTracker(
        known_facts, previous.stalled_seconds + elapsed_seconds, previous.stalled_writes + did_write
    )


def check_for_stall(stall: StallTracker, timeout_seconds: float) -> Hold | None:
    """Return a Hold (stop action) if the operation keeps writing without making progress.

    Return None if the operation may write again.
    """
    if stall.stalled_writes < MAX_STALLED_WRITES and stall.stalled_seconds < timeout_seconds:
        return None
    message = (
        f"No progress for {stall.stalled_seconds:.0f} s, although the operation made {stall.stalled_writes}"
        " changes to Kubernetes objects or to the raft cluster in that time."
    )
    return Hold.from_reasons(Reason("no_progress", message))


def compute_effective_step_timeout(
    requested_seconds: float, reconnect_seconds: float, stable_seconds: float
) -> float:
    """Return the step timeout, raised if necessary so that a restarted member can reconnect.

    On some server versions a restarted member is cut off from its leader for a while, and no progress is
    visible during that time.

    :param requested_seconds: the timeout that the user set.
    :param reconnect_seconds: how long that isolation can last, from the profile; 0 if it does not occur.
    :param stable_seconds: how long the cluster must stay healthy afterwards.
    """
    return (
        max(requested_seconds, reconnect_seconds + stable_seconds) if reconnect_seconds else requested_seconds
    )


def decide_wait_or_timeout(
    stall: StallTracker, timeout_seconds: float, reasons: tuple[Reason, ...]
) -> Wait | Hold:
    """Return a Wait action, or a Hold (stop action) after ``timeout_seconds`` without progress.

    A blocked pod proxy stops the operation much earlier, because no progress can be observed without it.

    :param reasons: what the operation is waiting for.
    """
    if find_blocked_proxy_code(reasons) and stall.stalled_seconds >= STUCK_TIMEOUT_SECONDS:
        return Hold(reasons)
    return (
        build_stop_action_for_timeout(stall.stalled_seconds, reasons)
        if stall.stalled_seconds >= timeout_seconds
        else Wait(reasons)
    )


def decide_wait_until_stable(
    stall: StallTracker,
    timeout_seconds: float,
    healthy_seconds: float,
    stable_seconds: float,
    condition: str = "healthy",
) -> Wait | Hold:
    """Return a Wait action, because the members have not yet been healthy for ``stable_seconds``.

    Return a Hold (stop action) instead once the timeout has expired. The members must stay healthy without
    interruption, and waiting for that does not count as progress.

    :param healthy_seconds: how long the members have been healthy so far.
    :param stable_seconds: how long the members must stay healthy.
    :param condition: the word that the message uses for the required state, such as "healthy".
    """
    reason = Reason(
        "not_stable",
        f"The members must stay {condition} for another {stable_seconds - healthy_seconds:.0f} s.",
    )
    return decide_wait_or_timeout(stall, timeout_seconds + stable_seconds, (reason,))


@dataclass(frozen=True)
class Wait:
    """The action that tells the loop to write nothing and observe the cluster again.

    ``reasons`` says what the operation is waiting for. The user sees the first reason.
    """

    reasons: tuple[Reason, ...]


@dataclass(frozen=True)
class Hold:
    """The action that stops the operation and leaves the cluster as it is.

    An operation that stops this way does not leave down any member that was running before it started.
    """

    reasons: tuple[Reason, ...]

    @classmethod
    def from_reasons(cls, *reasons: Reason) -> Hold:
        """Return a Hold (stop action) with these reasons. The user sees the first reason."""
        return cls(reasons)


def build_stop_action_for_timeout(waited_seconds: float, reasons: tuple[Reason, ...]) -> Hold:
    """Return the Hold (stop action) for a step that has timed out.

    :param reasons: the problems that the step was waiting on.
    """
    last_reason = reasons[0]
    message = (
        f"No progress for {waited_seconds:.0f} s while waiting on {last_reason.code}: {last_reason.message}"
    )
    return Hold.from_reasons(Reason("step_timeout", message, last_reason.member), *reasons)


# A gap between two observations counts for at most this long, because the cluster was unobserved during it.
MAX_COUNTED_GAP_SECONDS = 10.0


def update_condition_duration_seconds(previous_seconds: float, elapsed_seconds: float) -> float:
    """Return for how many seconds a condition has been true. Call this only if the condition is true now.

    The count starts when the condition is first observed. The time between two observations counts for at
    most ``MAX_COUNTED_GAP_SECONDS``.

    :param previous_seconds: the duration at the previous observation; 0 if the condition was false then.
    :param elapsed_seconds: the time since the previous observation.
    """
    return previous_seconds + min(elapsed_seconds, MAX_COUNTED_GAP_SECONDS) if previous_seconds else 0.001


# Maps (ordinal, pod UID, restart count, raft group) to the leader's last log index at the time when that
# server process was first observed following the leader.
CatchUpTargets = Mapping[tuple[int, str, int, str], int]


@dataclass(frozen=True)
class Stability:
    """How long the cluster and its members have been healthy or stuck, as of the latest observation."""

    observed_at: float | None = None
    healthy_seconds: float = 0.0
    stuck_seconds: float = 0.0
    stall: StallTracker = field(default_factory=StallTracker)
    lagging_ordinals: frozenset[int] = frozenset()  # members that have not reached their catch-up targets
    stuck_reason_code: str = ""
    # ordinal -> (pod UID, restart count) at the latest observation
    process_identities: Mapping[int, tuple[str, int]] = field(default_factory=dict)
    raft_terms: tuple[tuple[str, int | None], ...] = ()  # (raft group, term), used to detect elections
    # ordinal -> how long the member has been healthy and caught up; other members have no entry
    healthy_seconds_by_ordinal: Mapping[int, float] = field(default_factory=dict)
    catch_up_targets: CatchUpTargets = field(default_factory=dict)
    write_rate: WriteRate = field(default_factory=WriteRate)


def update_stability(previous: Stability, observation: Observation, health: Health) -> Stability:
    """Return the Stability (how long the members have been healthy or stuck) after a new observation.

    The ``stall`` field is left unchanged, because each operation has its own definition of progress.
    ``record_operation_progress`` updates that field.
    """
    elapsed_seconds = (
        0.0 if previous.observed_at is None else max(0.0, observation.timestamp - previous.observed_at)
    )
    processes = {
        member.ordinal: (member.pod.uid, member.pod.restart_count)
        for member in observation.members
        if member.pod
    }
    terms = tuple((group.name, group.term) for group in health.groups)
    targets = _update_target_log_indexes(previous.catch_up_targets, observation, health)
    lagging_ordinals = frozenset(
        member.ordinal
        for member in observation.members
        if member.pod and _is_catching_up(member, health, targets)
    )

    # An operation's own write to the StatefulSet says nothing about the members.
    healthy = _find_healthy_ordinals(observation, remove_health_problems(health, {"set_not_observed"}))
    seconds_by_ordinal = dict.fromkeys(healthy - lagging_ordinals, 0.0)
    if terms == previous.raft_terms:  # an election restarts every member's stable window
        for ordinal in seconds_by_ordinal.keys() & previous.healthy_seconds_by_ordinal.keys():
            if processes[ordinal] == previous.process_identities[ordinal]:
                seconds_by_ordinal[ordinal] = previous.healthy_seconds_by_ordinal[ordinal] + min(
                    elapsed_seconds, MAX_COUNTED_GAP_SECONDS
                )

    healthy_seconds = 0.0
    if health.healthy and not lagging_ordinals:
        healthy_seconds = min(seconds_by_ordinal.values(), default=0.0)

    stuck_code = find_persistent_problem_code(health)
    stuck_seconds = 0.0
    if stuck_code and stuck_code == previous.stuck_reason_code:
        stuck_seconds = previous.stuck_seconds + elapsed_seconds

    return Stability(
        observed_at=observation.timestamp,
        healthy_seconds=healthy_seconds,
        stuck_seconds=stuck_seconds,
        stall=previous.stall,
        lagging_ordinals=lagging_ordinals,
        stuck_reason_code=stuck_code,
        process_identities=processes,
        raft_terms=terms,
        healthy_seconds_by_ordinal=seconds_by_ordinal,
        catch_up_targets=targets,
        write_rate=measure_write_rate(previous.write_rate, observation, health),
    )


def record_operation_progress(
    previous: Stability, current: Stability, facts: Iterable[ProgressFact], did_write: bool
) -> Stability:
    """Return ``current`` with updated counters for the time and the API writes since the last progress.

    :param facts: values that describe the observed state. A value that is new in this run counts as progress.
    :param did_write: whether the operation wrote something after the previous observation.
    """
    elapsed_seconds = 0.0
    if previous.observed_at is not None and current.observed_at is not None:
        elapsed_seconds = max(0.0, current.observed_at - previous.observed_at)
    stall = update_stall_tracker(previous.stall, facts, elapsed_seconds, did_write)
    return replace(current, stall=stall)


def _find_healthy_ordinals(observation: Observation, health: Health) -> frozenset[int]:
    """Return the ordinals of the members that have a pod and no health problem.

    The result is empty if a health problem affects the whole cluster.
    """
    unhealthy_ordinals = {
        reason.member for reason in health.reasons if not get_rule(reason.code).is_side_effect
    }
    if None in unhealthy_ordinals:
        return frozenset()
    return frozenset(
        member.ordinal
        for member in observation.members
        if member.pod and member.ordinal not in unhealthy_ordinals
    )


def _update_target_log_indexes(
    previous: CatchUpTargets, observation: Observation, health: Health
) -> CatchUpTargets:
    """Return the raft log index that each member must reach to count as caught up.

    There is one target index for each server process and raft group. The target is the leader's last log
    index at the time when the process was first observed following the leader.

    If a leader with a quorum later has a lower last index, the target is lowered to that index. Otherwise the
    operation would wait for entries that were lost with the previous leader.
    """
    leaders = get_leader_status_by_group(observation, health)
    targets: dict[tuple[int, str, int, str], int] = {}

    for group in health.groups:
        leader_last_index = leaders[group.name].last_log if group.name in leaders else None
        for member in observation.members:
            if member.pod is None:
                continue

            process_key = (member.ordinal, member.pod.uid, member.pod.restart_count, group.name)
            if process_key in previous:
                targets[process_key] = previous[process_key]
                if leader_last_index is not None and group.writes_possible:
                    targets[process_key] = min(previous[process_key], leader_last_index)
                continue

            view = (member.raft or {}).get(group.name)
            if (
                view
                and leader_last_index is not None
                and (view.leader, view.term) == (group.leader, group.term)
            ):
                targets[process_key] = leader_last_index
    return targets


def _is_catching_up(member: Member, health: Health, targets: CatchUpTargets) -> bool:
    """Return whether the member is still behind its target log index in any raft group.

    Also return True if the member's applied index or its target is unknown.
    """
    if member.pod is None or not health.groups:
        return True

    for group in health.groups:
        target_index = targets.get((member.ordinal, member.pod.uid, member.pod.restart_count, group.name))
        view = (member.raft or {}).get(group.name)
        if target_index is None or view is None or view.applied is None or view.applied < target_index:
            return True
    return False
