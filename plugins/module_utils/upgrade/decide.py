# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides the next action of a rolling update from one observation and a goal. Pure.

Two ways lead to a replaced pod. Stepping the partition lets the controller take the member with the
highest ordinal that is not yet on the update revision. Deleting a pod, with its UID as the precondition,
is for everything that the controller does not do by itself: another order, the way back of an update that
did not end, and a pod that is broken (kubernetes#67250).
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..cluster import members
from ..cluster.evaluation import compute_max_lag
from ..cluster.model import Health, Member, Observation, Reason, StatefulSetView
from ..cluster.names import PAUSED_ANNOTATION, STAGED_ANNOTATION
from ..operation import model
from ..operation.downtime_estimates import NO_DOWNTIME_LIMIT, DowntimeLimits
from ..operation.model import Hold, Stability, Wait
from ..reasons import get_rule
from ..timing import Timing
from . import candidates
from .standstill import Companion, next_back, window_kept


@dataclass(frozen=True)
class Goal(Timing):
    """How the update is to go; times in seconds."""

    leader_last: bool = False
    most: int | None = None  # so many members may be on the update revision when it stops; None: all
    rest: int | None = 0  # the partition at rest; None: the strategy stays as it is
    back: bool = False  # a rollback: the wanted revision has served before
    away: DowntimeLimits = NO_DOWNTIME_LIMIT  # of one member
    pause_seconds: float = 0.0  # for which writes may stand still, each time that a member goes
    staged: str = ""  # digest of the template that was noted as staged when it began
    template: str = ""  # digest of the only one that members may start on, whatever is noted


@dataclass(frozen=True)
class State:
    """One look, and the memory after it."""

    seen: Observation
    verdict: Health
    memory: Stability
    gap_reasons: tuple[Reason, ...] = ()  # what the canary writer holds against going on

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""
        return self.memory.observed_at


@dataclass(frozen=True)
class ReplacePod:
    """Replace one member by deleting its pod (``uid``), else by a partition of its ``index``; the pod of a
    ``companion`` goes too, so that writes stand still.
    """

    ordinal: int
    index: int
    reason: str
    uid: str = ""
    companion: Companion | None = None


@dataclass(frozen=True)
class RaisePartition:
    """Raise the partition so that the controller takes nobody that it was not told to."""

    index: int
    reason: Reason

    @property
    def then(self) -> Hold:
        """What follows once it is written."""
        return Hold.from_reasons(self.reason)


@dataclass(frozen=True)
class RestoreStrategy:
    """All members are on the update revision: back to the strategy at rest."""

    index: int


@dataclass(frozen=True)
class ReachedTarget:
    """As many members are updated as were asked for."""


@dataclass(frozen=True)
class Done:
    """Every member is on the update revision, proven and stable, and the strategy is at rest."""


Action: t.TypeAlias = ReplacePod | RaisePartition | RestoreStrategy | Wait | Hold | ReachedTarget | Done
# ``next_action`` of a result, which names stay whatever the types are called.
WORDS: t.Mapping[type, str] = {
    ReplacePod: "move",
    RaisePartition: "park",
    RestoreStrategy: "rest",
    Wait: "wait",
    Hold: "hold",
    ReachedTarget: "enough",
    Done: "done",
}


def decide(state: State, goal: Goal) -> Action:
    """The next action; a write only as long as writes gain anything, but for parking, which takes nobody."""
    action = _next(state, goal)
    if isinstance(action, (ReplacePod, RestoreStrategy)):
        return model.check_for_stall(state.memory.stall, goal.step_timeout + goal.stable_seconds) or action
    return action


def _next(state: State, goal: Goal) -> Action:
    sts = state.seen.sts
    if sts is None:
        return Hold.from_reasons(Reason("set_missing", "the StatefulSet does not exist"))
    if not sts.generation_observed or not sts.update_revision:
        text = "the controller has not yet seen the newest specification"
        return _patiently(state, goal, Reason("set_not_observed", text))

    moving = candidates.moving(state.seen, sts, state.memory)
    if why_park := _stray(state, goal, sts, moving):
        last = candidates.led(state.seen, sts)[-1]
        return RaisePartition(members.get_partition_index(last, sts) + 1, why_park)
    if _foreign(sts, goal):
        text = "the pod template is not the one that was staged: somebody else changed it"
        return Hold.from_reasons(Reason("foreign_change", text))
    return _while_moving(state, goal, sts, moving) if moving else _between_steps(state, goal, sts)


def _foreign(sts: StatefulSetView, goal: Goal) -> bool:
    """Who replaces the whole set, or makes it again, takes the note with it."""
    wanted = goal.template or sts.annotations.get(STAGED_ANNOTATION, goal.staged or sts.template_hash)
    return wanted != sts.template_hash


def _stray(state: State, goal: Goal, sts: StatefulSetView, moving: list[Member]) -> Reason | None:
    """Why whoever the controller may take, and has not taken yet, must not go now."""
    led = candidates.led(state.seen, sts)
    if not led:
        return None
    m = led[-1]

    if _foreign(sts, goal):
        text = f"the controller would take member {m.ordinal} to a template that was not staged"
        return Reason("foreign_change", text, m.ordinal)
    if len(led) > 1:
        takes = f"the partition is {sts.partition}, which would take {len(led)} members"
        return Reason("foreign_change", f"{takes}: somebody else let it down", m.ordinal)

    if not members.is_serving(m):
        return None

    of_others = [r for r in state.verdict.reasons if r.member != m.ordinal]
    against = [r for r in of_others if not get_rule(r.code).is_side_effect]
    away = [other for other in moving if other.ordinal != m.ordinal]
    if not against and not away:
        return None
    meanwhile = against[0].message if against else f"member {away[0].ordinal} is on its way"
    text = f"member {m.ordinal} was let go, but meanwhile: {meanwhile}"
    return Reason("would_break_quorum", text, m.ordinal)


def _while_moving(state: State, goal: Goal, sts: StatefulSetView, moving: list[Member]) -> Action:
    """A member is on its way; one that is broken on an unwanted revision the controller forgets."""
    m = moving[0]
    forgotten = len(moving) == 1 and _is_forgotten(m, sts)
    cure = _cure(state, goal, sts, m if forgotten else None)
    if cure:
        return cure

    reasons = state.verdict.reasons
    if reasons:
        ordinals = {m.ordinal for m in moving}
        own = [reason for reason in reasons if reason.member in ordinals]
        return _patiently(state, goal, *(own or reasons))
    if m.ordinal in state.memory.lagging_ordinals:
        return _patiently(state, goal, _not_caught_up(m.ordinal))
    text = f"the controller has not yet taken member {m.ordinal}"
    return _patiently(state, goal, Reason("set_not_observed", text, m.ordinal))


def _is_forgotten(m: Member, sts: StatefulSetView) -> bool:
    pod = m.pod
    if pod is None or pod.terminating or pod.ready:
        return False
    return not members.is_up_to_date(m, sts)


def _between_steps(state: State, goal: Goal, sts: StatefulSetView) -> Action:
    verdict = state.verdict
    memory = state.memory
    outdated = members.list_outdated_members(state.seen, sts)
    updated = len(state.seen.members) - len(outdated)
    after = None
    if outdated and (goal.most is None or updated < goal.most):
        after = candidates.following(verdict, sts, outdated, goal.leader_last, goal.back)

    if verdict.reasons or memory.lagging_ordinals:
        cure = _cure(state, goal, sts, after)
        if cure:
            return _barred(state, sts) or cure
        late = map(_not_caught_up, sorted(memory.lagging_ordinals))
        return _patiently(state, goal, *(verdict.reasons or late))

    if memory.healthy_seconds < goal.stable_seconds:
        return _steadily(state, goal, memory.healthy_seconds)

    if not outdated:
        if goal.rest is None or (sts.strategy == "RollingUpdate" and sts.partition == goal.rest):
            return Done()
        return RestoreStrategy(goal.rest)
    if after is None:
        return ReachedTarget()
    if goal.back:
        after = next_back(state.seen, memory, after, outdated, goal.away.max_seconds)
    return _barred(state, sts) or _if_it_may(state, goal, sts, after)


def _barred(state: State, sts: StatefulSetView) -> Hold | None:
    """What keeps the next step from beginning though the cluster is well."""
    if sts.annotations.get(PAUSED_ANNOTATION) == "true":
        text = "paused; the playbook ``pause`` with pc_paused=false lifts it, then run this again"
        return Hold.from_reasons(Reason("paused", text))
    if state.seen.missing_config_maps:
        text = f"a member that goes could not start again: ConfigMap {state.seen.missing_config_maps[0]} does not exist"
        return Hold.from_reasons(Reason("named_missing", text))
    return Hold(state.gap_reasons) if state.gap_reasons else None


def _cure(state: State, goal: Goal, sts: StatefulSetView, broken: Member | None) -> Action | None:
    """What is to be done for a member that is ``broken``; on the way back for any that is down anyhow."""
    cure = _replace_broken(state, goal, sts, broken) if broken else None
    if cure is None and goal.back:
        return _recover(state, sts)
    return cure


def _replace_broken(state: State, goal: Goal, sts: StatefulSetView, m: Member) -> Action | None:
    """Replace the one member that is broken, once all others have proven themselves; None where that is not
    the case at hand.

    On the way back nobody needs to catch up on a revision that is to be left.
    """
    if goal.back and not state.verdict.reasons:
        spared = {other.ordinal for other in members.list_outdated_members(state.seen, sts)}
    elif candidates.only_it_is_broken(state.verdict, m):
        spared = {m.ordinal}
    else:
        return None

    others = {other.ordinal for other in state.seen.members} - spared
    if not others <= state.memory.healthy_seconds_by_ordinal.keys():
        return None
    proven = min(
        (state.memory.healthy_seconds_by_ordinal[ordinal] for ordinal in others), default=goal.stable_seconds
    )

    if proven < goal.stable_seconds:
        return _steadily(state, goal, proven)
    return _if_it_may(state, goal, sts, m)


def _recover(state: State, sts: StatefulSetView) -> ReplacePod | None:
    """On the way back a member that is down anyhow is replaced even where others are not well."""
    if not members.can_update_in_any_order(sts):
        return None
    m = candidates.broken_member(state.seen, state.verdict, sts)
    if m is None or m.pod is None:
        return None
    why = "down already, and the way back is the cure"
    return ReplacePod(m.ordinal, members.get_partition_index(m, sts), why, m.pod.uid)


def _if_it_may(state: State, goal: Goal, sts: StatefulSetView, m: Member) -> Action:
    restart = next((each for each in state.verdict.restart_safety if each.ordinal == m.ordinal), None)
    if restart is None or not restart.is_safe:
        against = restart.reason if restart else "not judged"
        text = f"member {m.ordinal} may not go: {against}"
        code = restart.code if restart else "would_break_quorum"
        about = (
            None if code == "nowhere_to_go" else m.ordinal
        )  # it serves, so that no line of its own tells it
        return _patiently(state, goal, Reason(code, text, about))

    index = members.get_partition_index(m, sts)
    why = "every gate is open"
    if goal.away.max_seconds and members.is_serving(m):
        kept = window_kept(state.seen, state.memory, m, goal.away, goal.pause_seconds, goal.back)
        if isinstance(kept, Companion) and m.pod:
            why = f"{why}, and member {kept.ordinal} restarts beside it, so that writes stand still"
            return ReplacePod(m.ordinal, index, why, m.pod.uid, kept)
        if isinstance(kept, Wait):  # writers that come in bursts are never slow, nor steadily fast
            return _patiently(state, goal, *kept.reasons)
        if isinstance(kept, Hold):
            return kept

    if not members.can_update_in_any_order(sts) and not members.is_at_or_above_partition(m.ordinal, sts):
        return ReplacePod(m.ordinal, index, why)

    if not members.is_serving(m):
        why = "the controller does not replace a broken pod by itself"
    uid = m.pod.uid if m.pod else ""
    return ReplacePod(m.ordinal, index, why, uid)


def _not_caught_up(ordinal: int) -> Reason:
    text = f"member {ordinal} has not applied what its leader had when it joined"
    return Reason("not_caught_up", text, ordinal)


def _steadily(state: State, goal: Goal, proven: float) -> Wait | Hold:
    return model.wait_for_stable_window(state.memory.stall, goal.step_timeout, proven, goal.stable_seconds)


def _patiently(state: State, goal: Goal, *reasons: Reason) -> Wait | Hold:
    """Wait, but not for ever: less long in a state that seldom mends by itself, unless it is about to be
    mended by us.
    """
    seen = state.seen
    memory = state.memory
    ours = {m.ordinal for m in seen.members if m.pod and m.pod.terminating}
    if goal.back and seen.sts:
        ours |= {m.ordinal for m in members.list_outdated_members(seen, seen.sts)}

    stuck_for = min(memory.stuck_seconds, memory.stall.stalled_seconds)
    for stuck in state.verdict.reasons:
        if not get_rule(stuck.code).is_stuck or stuck.member in ours:
            continue
        if stuck_for >= goal.stuck_timeout:
            others = [reason for reason in reasons if reason != stuck]
            return Hold.from_reasons(stuck, *others)
    return model.wait_or_time_out(memory.stall, goal.step_timeout, reasons)


def remember(
    before: Stability, seen: Observation, verdict: Health, goal: Goal, wrote: bool = False
) -> Stability:
    """The memory after this look; ``wrote`` is whether the action after the look before was a write."""
    now = model.update_stability(before, seen, verdict)
    return model.record_progress(before, now, _facts(seen, verdict, now, goal), wrote)


def _facts(
    seen: Observation, verdict: Health, memory: Stability, goal: Goal
) -> t.Iterator[model.ProgressFact]:
    """How far the update is: who is on its revision, and how far the others are while so many are."""
    sts = seen.sts
    if sts is None:
        return
    new = sum(members.is_up_to_date(m, sts) for m in seen.members)
    yield "updated", new
    yield "steady", new, len(memory.healthy_seconds_by_ordinal)
    if sts.generation_observed:
        yield "observed", new
    if verdict.healthy and not memory.lagging_ordinals:
        yield "healthy", new
        if memory.healthy_seconds >= goal.stable_seconds:
            yield "stable", new

    for m in seen.members:
        yield "member", new, m.ordinal, members.describe_pod_stage(m)
        left = compute_max_lag(m, seen, verdict)
        if left is not None and m.ordinal in memory.lagging_ordinals:
            yield "behind", new, m.ordinal, left.bit_length()  # half as much is a gain, one entry is none
