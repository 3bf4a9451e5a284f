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
from .write_pause import CompanionPod, check_raft_log_window, choose_next_rollback_member


@dataclass(frozen=True)
class UpgradeOptions(Timing):
    """How the update is to go; times in seconds."""

    leader_last: bool = False
    max_updated_members: int | None = (
        None  # so many members may be on the update revision when it stops; None: all
    )
    rest_partition: int | None = 0  # the partition at rest; None: the strategy stays as it is
    is_rollback: bool = False  # a rollback: the wanted revision has served before
    member_downtime: DowntimeLimits = NO_DOWNTIME_LIMIT  # of one member
    max_write_pause_seconds: float = 0.0  # for which writes may stand still, each time that a member goes
    staged_digest: str = ""  # digest of the template that was noted as staged when it began
    required_template_digest: str = ""  # digest of the only one that members may start on, whatever is noted


@dataclass(frozen=True)
class UpgradeState:
    """One look, and the memory after it."""

    observation: Observation
    health: Health
    stability: Stability
    write_gap_reasons: tuple[Reason, ...] = ()  # what the canary writer holds against going on

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""
        return self.stability.observed_at


@dataclass(frozen=True)
class ReplacePod:
    """Replace one member by deleting its pod (``uid``), else by a partition of its ``index``; the pod of a
    ``companion`` goes too, so that writes stand still.
    """

    ordinal: int
    partition: int
    reason: str
    uid: str = ""
    companion: CompanionPod | None = None


@dataclass(frozen=True)
class RaisePartition:
    """Raise the partition so that the controller takes nobody that it was not told to."""

    partition: int
    reason: Reason

    @property
    def then(self) -> Hold:
        """What follows once it is written."""
        return Hold.from_reasons(self.reason)


@dataclass(frozen=True)
class RestoreStrategy:
    """All members are on the update revision: back to the strategy at rest."""

    partition: int


@dataclass(frozen=True)
class ReachedTarget:
    """As many members are updated as were asked for."""


@dataclass(frozen=True)
class Done:
    """Every member is on the update revision, proven and stable, and the strategy is at rest."""


Action: t.TypeAlias = ReplacePod | RaisePartition | RestoreStrategy | Wait | Hold | ReachedTarget | Done
# ``next_action`` of a result, which names stay whatever the types are called.
NEXT_ACTION_NAMES: t.Mapping[type, str] = {
    ReplacePod: "move",
    RaisePartition: "park",
    RestoreStrategy: "rest",
    Wait: "wait",
    Hold: "hold",
    ReachedTarget: "enough",
    Done: "done",
}


def decide(state: UpgradeState, goal: UpgradeOptions) -> Action:
    """The next action; a write only as long as writes gain anything, but for parking, which takes nobody."""
    action = _choose_action(state, goal)
    if isinstance(action, (ReplacePod, RestoreStrategy)):
        return model.check_for_stall(state.stability.stall, goal.step_timeout + goal.stable_seconds) or action
    return action


def _choose_action(state: UpgradeState, goal: UpgradeOptions) -> Action:
    sts = state.observation.sts
    if sts is None:
        return Hold.from_reasons(Reason("set_missing", "the StatefulSet does not exist"))
    if not sts.generation_observed or not sts.update_revision:
        text = "the controller has not yet seen the newest specification"
        return _wait_or_time_out(state, goal, Reason("set_not_observed", text))

    moving = candidates.list_restarting_members(state.observation, sts, state.stability)
    if why_park := _find_reason_to_raise_partition(state, goal, sts, moving):
        last = candidates.list_exposed_by_partition(state.observation, sts)[-1]
        return RaisePartition(members.get_partition_index(last, sts) + 1, why_park)
    if _has_unstaged_template(sts, goal):
        text = "the pod template is not the one that was staged: somebody else changed it"
        return Hold.from_reasons(Reason("foreign_change", text))
    return (
        _decide_during_restart(state, goal, sts, moving)
        if moving
        else _decide_between_restarts(state, goal, sts)
    )


def _has_unstaged_template(sts: StatefulSetView, goal: UpgradeOptions) -> bool:
    """Who replaces the whole set, or makes it again, takes the note with it."""
    wanted = goal.required_template_digest or sts.annotations.get(
        STAGED_ANNOTATION, goal.staged_digest or sts.template_hash
    )
    return wanted != sts.template_hash


def _find_reason_to_raise_partition(
    state: UpgradeState, goal: UpgradeOptions, sts: StatefulSetView, moving: list[Member]
) -> Reason | None:
    """Why whoever the controller may take, and has not taken yet, must not go now."""
    led = candidates.list_exposed_by_partition(state.observation, sts)
    if not led:
        return None
    m = led[-1]

    if _has_unstaged_template(sts, goal):
        text = f"the controller would take member {m.ordinal} to a template that was not staged"
        return Reason("foreign_change", text, m.ordinal)
    if len(led) > 1:
        takes = f"the partition is {sts.partition}, which would take {len(led)} members"
        return Reason("foreign_change", f"{takes}: somebody else let it down", m.ordinal)

    if not members.is_serving(m):
        return None

    of_others = [r for r in state.health.reasons if r.member != m.ordinal]
    against = [r for r in of_others if not get_rule(r.code).is_side_effect]
    away = [other for other in moving if other.ordinal != m.ordinal]
    if not against and not away:
        return None
    meanwhile = against[0].message if against else f"member {away[0].ordinal} is on its way"
    text = f"member {m.ordinal} was let go, but meanwhile: {meanwhile}"
    return Reason("would_break_quorum", text, m.ordinal)


def _decide_during_restart(
    state: UpgradeState, goal: UpgradeOptions, sts: StatefulSetView, moving: list[Member]
) -> Action:
    """A member is on its way; one that is broken on an unwanted revision the controller forgets."""
    m = moving[0]
    forgotten = len(moving) == 1 and _is_stuck_on_old_revision(m, sts)
    cure = _decide_repair(state, goal, sts, m if forgotten else None)
    if cure:
        return cure

    reasons = state.health.reasons
    if reasons:
        ordinals = {m.ordinal for m in moving}
        own = [reason for reason in reasons if reason.member in ordinals]
        return _wait_or_time_out(state, goal, *(own or reasons))
    if m.ordinal in state.stability.lagging_ordinals:
        return _wait_or_time_out(state, goal, _build_not_caught_up_reason(m.ordinal))
    text = f"the controller has not yet taken member {m.ordinal}"
    return _wait_or_time_out(state, goal, Reason("set_not_observed", text, m.ordinal))


def _is_stuck_on_old_revision(m: Member, sts: StatefulSetView) -> bool:
    pod = m.pod
    if pod is None or pod.terminating or pod.ready:
        return False
    return not members.is_up_to_date(m, sts)


def _decide_between_restarts(state: UpgradeState, goal: UpgradeOptions, sts: StatefulSetView) -> Action:
    verdict = state.health
    memory = state.stability
    outdated = members.list_outdated_members(state.observation, sts)
    updated = len(state.observation.members) - len(outdated)
    after = None
    if outdated and (goal.max_updated_members is None or updated < goal.max_updated_members):
        after = candidates.choose_next_member(verdict, sts, outdated, goal.leader_last, goal.is_rollback)

    if verdict.reasons or memory.lagging_ordinals:
        cure = _decide_repair(state, goal, sts, after)
        if cure:
            return _check_next_restart_allowed(state, sts) or cure
        late = map(_build_not_caught_up_reason, sorted(memory.lagging_ordinals))
        return _wait_or_time_out(state, goal, *(verdict.reasons or late))

    if memory.healthy_seconds < goal.stable_seconds:
        return _wait_until_stable(state, goal, memory.healthy_seconds)

    if not outdated:
        if goal.rest_partition is None or (
            sts.strategy == "RollingUpdate" and sts.partition == goal.rest_partition
        ):
            return Done()
        return RestoreStrategy(goal.rest_partition)
    if after is None:
        return ReachedTarget()
    if goal.is_rollback:
        after = choose_next_rollback_member(
            state.observation, memory, after, outdated, goal.member_downtime.max_seconds
        )
    return _check_next_restart_allowed(state, sts) or _replace_pod_if_safe(state, goal, sts, after)


def _check_next_restart_allowed(state: UpgradeState, sts: StatefulSetView) -> Hold | None:
    """What keeps the next step from beginning though the cluster is well."""
    if sts.annotations.get(PAUSED_ANNOTATION) == "true":
        text = "paused; the playbook ``pause`` with pc_paused=false lifts it, then run this again"
        return Hold.from_reasons(Reason("paused", text))
    if state.observation.missing_config_maps:
        text = f"a member that goes could not start again: ConfigMap {state.observation.missing_config_maps[0]} does not exist"
        return Hold.from_reasons(Reason("named_missing", text))
    return Hold(state.write_gap_reasons) if state.write_gap_reasons else None


def _decide_repair(
    state: UpgradeState, goal: UpgradeOptions, sts: StatefulSetView, broken: Member | None
) -> Action | None:
    """What is to be done for a member that is ``broken``; on the way back for any that is down anyhow."""
    cure = _decide_for_broken_member(state, goal, sts, broken) if broken else None
    if cure is None and goal.is_rollback:
        return _replace_down_member_in_rollback(state, sts)
    return cure


def _decide_for_broken_member(
    state: UpgradeState, goal: UpgradeOptions, sts: StatefulSetView, m: Member
) -> Action | None:
    """Replace the one member that is broken, once all others have proven themselves; None where that is not
    the case at hand.

    On the way back nobody needs to catch up on a revision that is to be left.
    """
    if goal.is_rollback and not state.health.reasons:
        spared = {other.ordinal for other in members.list_outdated_members(state.observation, sts)}
    elif candidates.is_only_broken_member(state.health, m):
        spared = {m.ordinal}
    else:
        return None

    others = {other.ordinal for other in state.observation.members} - spared
    if not others <= state.stability.healthy_seconds_by_ordinal.keys():
        return None
    proven = min(
        (state.stability.healthy_seconds_by_ordinal[ordinal] for ordinal in others),
        default=goal.stable_seconds,
    )

    if proven < goal.stable_seconds:
        return _wait_until_stable(state, goal, proven)
    return _replace_pod_if_safe(state, goal, sts, m)


def _replace_down_member_in_rollback(state: UpgradeState, sts: StatefulSetView) -> ReplacePod | None:
    """On the way back a member that is down anyhow is replaced even where others are not well."""
    if not members.can_update_in_any_order(sts):
        return None
    m = candidates.find_replaceable_broken_member(state.observation, state.health, sts)
    if m is None or m.pod is None:
        return None
    why = "down already, and the way back is the cure"
    return ReplacePod(m.ordinal, members.get_partition_index(m, sts), why, m.pod.uid)


def _replace_pod_if_safe(
    state: UpgradeState, goal: UpgradeOptions, sts: StatefulSetView, m: Member
) -> Action:
    restart = next((each for each in state.health.restart_safety if each.ordinal == m.ordinal), None)
    if restart is None or not restart.is_safe:
        against = restart.reason if restart else "not judged"
        text = f"member {m.ordinal} may not go: {against}"
        code = restart.code if restart else "would_break_quorum"
        about = (
            None if code == "nowhere_to_go" else m.ordinal
        )  # it serves, so that no line of its own tells it
        return _wait_or_time_out(state, goal, Reason(code, text, about))

    index = members.get_partition_index(m, sts)
    why = "every gate is open"
    if goal.member_downtime.max_seconds and members.is_serving(m):
        kept = check_raft_log_window(
            state.observation,
            state.stability,
            m,
            goal.member_downtime,
            goal.max_write_pause_seconds,
            goal.is_rollback,
        )
        if isinstance(kept, CompanionPod) and m.pod:
            why = f"{why}, and member {kept.ordinal} restarts beside it, so that writes stand still"
            return ReplacePod(m.ordinal, index, why, m.pod.uid, kept)
        if isinstance(kept, Wait):  # writers that come in bursts are never slow, nor steadily fast
            return _wait_or_time_out(state, goal, *kept.reasons)
        if isinstance(kept, Hold):
            return kept

    if not members.can_update_in_any_order(sts) and not members.is_at_or_above_partition(m.ordinal, sts):
        return ReplacePod(m.ordinal, index, why)

    if not members.is_serving(m):
        why = "the controller does not replace a broken pod by itself"
    uid = m.pod.uid if m.pod else ""
    return ReplacePod(m.ordinal, index, why, uid)


def _build_not_caught_up_reason(ordinal: int) -> Reason:
    text = f"member {ordinal} has not applied what its leader had when it joined"
    return Reason("not_caught_up", text, ordinal)


def _wait_until_stable(state: UpgradeState, goal: UpgradeOptions, proven: float) -> Wait | Hold:
    return model.wait_for_stable_window(state.stability.stall, goal.step_timeout, proven, goal.stable_seconds)


def _wait_or_time_out(state: UpgradeState, goal: UpgradeOptions, *reasons: Reason) -> Wait | Hold:
    """Wait, but not for ever: less long in a state that seldom mends by itself, unless it is about to be
    mended by us.
    """
    seen = state.observation
    memory = state.stability
    ours = {m.ordinal for m in seen.members if m.pod and m.pod.terminating}
    if goal.is_rollback and seen.sts:
        ours |= {m.ordinal for m in members.list_outdated_members(seen, seen.sts)}

    stuck_for = min(memory.stuck_seconds, memory.stall.stalled_seconds)
    for stuck in state.health.reasons:
        if not get_rule(stuck.code).is_stuck or stuck.member in ours:
            continue
        if stuck_for >= goal.stuck_timeout:
            others = [reason for reason in reasons if reason != stuck]
            return Hold.from_reasons(stuck, *others)
    return model.wait_or_time_out(memory.stall, goal.step_timeout, reasons)


def update_stability(
    before: Stability, seen: Observation, verdict: Health, goal: UpgradeOptions, wrote: bool = False
) -> Stability:
    """The memory after this look; ``wrote`` is whether the action after the look before was a write."""
    now = model.update_stability(before, seen, verdict)
    return model.record_progress(before, now, _list_progress_facts(seen, verdict, now, goal), wrote)


def _list_progress_facts(
    seen: Observation, verdict: Health, memory: Stability, goal: UpgradeOptions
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
