# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the next action of a rolling update from one observation and the options. Pure.

A member gets the new pod template in one of three ways:

- Changing the image in its pod restarts only the server. The partition follows, so that an evicted pod
  returns with the same revision.
- Lowering the partition lets the StatefulSet controller replace the outdated pod with the highest ordinal.
- Deleting the pod, with its UID as a precondition, covers what the controller does not do by itself: another
  order, the rollback of an unfinished update, and replacing a broken pod (kubernetes#67250).
"""

from __future__ import annotations

import math
import typing as t
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...base.errors import end_sentence
from ...base.reasons import get_rule
from ...base.timing import Timing
from ...cluster import members
from ...cluster.health import content, held_logs
from ...cluster.health.evaluation import compute_max_lag
from ...cluster.model import Health, Member, Observation, Reason, StatefulSetView
from ...cluster.names import STAGED_ANNOTATION
from ...engine import model
from ...engine.model import Hold, Stability, Wait
from . import candidates
from .client_rules import NO_CLIENT_WAIT, ClientCheck
from .moves.node_changes import NO_NODE_CHANGES, NodeChanges

# The write probe's own entries fill the raft log too. Up to this downtime it writes at full speed.
FULL_SPEED_PROBE_SECONDS = 10.0
FULL_SPEED_PROBE_RATE = 20.0
SLOW_PROBE_ENTRIES = 50  # how many entries the probe adds during a longer downtime


@dataclass(frozen=True)
class UpgradeOptions(Timing):
    """The settings of one rolling update. Times are in seconds."""

    leader_last: bool = False
    max_updated_members: int | None = None  # stop once this many members are updated; None updates all
    rest_partition: int | None = 0  # the partition to set at the end; None keeps the update strategy
    is_rollback: bool = False  # the members return to a revision that they ran before
    max_downtime_seconds: float = 0.0  # the downtime to assume for one member's restart; 0 if any is safe
    staged_digest: str = ""  # the pod template digest in the staged annotation when the run started
    required_template_digest: str = ""  # the only pod template allowed; overrides the staged annotation
    node_changes: NodeChanges = NO_NODE_CHANGES
    final_stable_seconds: float | None = None  # replaces ``stable_seconds`` after the last member
    has_write_probe: bool = False
    max_write_gap_ms: int = 0  # stop if a restart blocks writes for longer; 0 means no limit
    mqtt_secret: str = ""  # the name of the Secret with the credentials for the client probe
    probes_clients: bool = True  # whether the write probe also sends MQTT messages
    probe_raft_group: str = ""  # the raft group that gets the write probe's entries
    dns_cache_seconds: int = 0  # how long a restarted member may stay unreachable at its new address
    may_switch_images: bool = False  # a new image alone replaces no pod
    keeps_volumes: bool = False  # a helper pod keeps the volume mounted; the downtime relies on that

    @property
    def probe_writes_per_second(self) -> float:
        """The highest rate at which the write probe may write; 0 if there is no probe."""
        if not self.has_write_probe:
            return 0.0
        downtime_seconds = self.max_downtime_seconds
        if downtime_seconds and self.node_changes.moving_ordinals:
            downtime_seconds = max(downtime_seconds, self.node_changes.costs.max_seconds)
        downtime_seconds += self.dns_cache_seconds
        if downtime_seconds <= FULL_SPEED_PROBE_SECONDS:
            return FULL_SPEED_PROBE_RATE
        return SLOW_PROBE_ENTRIES / downtime_seconds


@dataclass(frozen=True)
class UpgradeState:
    """The input for one decision: an observation of the cluster, its health, and how long it was healthy."""

    observation: Observation
    health: Health
    stability: Stability
    write_gap_reasons: tuple[Reason, ...] = ()  # the write probe's reasons to stop before the next member
    is_probe_running: bool = False  # the write probe starts with the first restart
    clients: ClientCheck = NO_CLIENT_WAIT
    mounted_ordinals: frozenset[int] = frozenset()  # members whose volumes a helper pod has mounted
    # Why a member's new pod could not start, for the ordinals that ``list_pods_to_check`` returns
    pod_obstacles: Mapping[int, Reason] = field(default_factory=dict)
    obstructed_seconds: float = 0.0  # how long there have been such obstacles without interruption
    switchable_ordinals: frozenset[int] = frozenset()  # members whose pods can take the new image in place


@dataclass(frozen=True)
class ReplacePod:
    """The action that replaces one member's pod.

    If ``uid`` is set, that pod is deleted. Otherwise the StatefulSet's partition is lowered to ``partition``.
    """

    ordinal: int
    partition: int
    reason: str
    uid: str = ""
    needs_anchor: bool = False  # the scheduler could move the member, which is expected to keep its node


@dataclass(frozen=True)
class SwitchImage:
    """The action that restarts one member's server with the new image, in the pod that it has."""

    ordinal: int
    reason: str


@dataclass(frozen=True)
class LowerPartition:
    """The action that lowers the partition to members that are updated already. It restarts no member."""

    partition: int


@dataclass(frozen=True)
class KeepVolumesMounted:
    """The action that mounts these members' volumes in helper pods, before the members restart."""

    ordinals: frozenset[int]


@dataclass(frozen=True)
class RaisePartition:
    """The action that raises the StatefulSet's partition, so that the controller replaces no more pods."""

    partition: int
    reason: Reason

    @property
    def then(self) -> Hold:
        """The action that follows: a Hold, which stops the update once the partition has been raised."""
        return Hold.from_reasons(self.reason)


@dataclass(frozen=True)
class RestoreStrategy:
    """The action that sets the StatefulSet's update strategy back to RollingUpdate.

    It runs after all members are updated, and also sets the final partition.
    """

    partition: int


@dataclass(frozen=True)
class ReachedTarget:
    """The end of a partial update: the requested number of members run the update revision."""


@dataclass(frozen=True)
class Updated:
    """The end of a full update: all members are updated, healthy and stable, and the strategy is restored."""


Restart: t.TypeAlias = ReplacePod | SwitchImage
Advance: t.TypeAlias = KeepVolumesMounted | Restart | LowerPartition | RestoreStrategy
Write: t.TypeAlias = Advance | RaisePartition
Action: t.TypeAlias = Write | Wait | Hold | ReachedTarget | Updated
# The values of ``next_action`` in a module's result. They are public, so they do not follow the class names.
NEXT_ACTION_NAMES: Mapping[type, str] = {
    KeepVolumesMounted: "move",
    ReplacePod: "move",
    SwitchImage: "move",
    LowerPartition: "move",
    RaisePartition: "park",
    RestoreStrategy: "rest",
    Wait: "wait",
    Hold: "hold",
    ReachedTarget: "enough",
    Updated: "done",
}


def decide_next_upgrade_action(state: UpgradeState, options: UpgradeOptions) -> Action:
    """Return the next action of the rolling update.

    If the update has stopped making progress, return a Hold instead of another API write. Raising the
    partition is always allowed, because it restarts no member.
    """
    action = _choose_action_ignoring_stall(state, options)
    if isinstance(action, Advance):
        return (
            model.check_for_stall(state.stability.stall, options.step_timeout + options.stable_seconds)
            or action
        )
    return action


def decide_action_once_stable(observation: Observation, health: Health, options: UpgradeOptions) -> Action:
    """Return the next action if the cluster had been in this state for long, with no member catching up."""
    state = UpgradeState(observation, health, Stability(healthy_seconds=math.inf))
    return _choose_action_ignoring_stall(state, options)


def raise_rest_partition(options: UpgradeOptions, observation: Observation) -> UpgradeOptions:
    """Return the options with a final partition that covers all members, unless that partition is 0."""
    if not (options.rest_partition and observation.sts):
        return options
    return replace(options, rest_partition=max(options.rest_partition, observation.sts.replicas))


def list_pods_to_check(state: UpgradeState, options: UpgradeOptions) -> set[int]:
    """Return the ordinals of the members whose new pods the next decision depends on.

    These are the members that would stop next. A member that must leave its node is checked earlier, because
    the downtime of a move that is impossible must not decide anything.
    """
    observation, action = state.observation, _choose_action_ignoring_stall(state, options)
    if isinstance(action, ReplacePod):
        return {action.ordinal}
    reasons = action.reasons if isinstance(action, (Wait, Hold)) else ()
    if observation.sts and (
        isinstance(action, KeepVolumesMounted) or any(each.code == "log_window" for each in reasons)
    ):
        outdated = {member.ordinal for member in members.list_outdated_members(observation, observation.sts)}
        return outdated & observation.displaced_ordinals
    return set()


def _choose_action_ignoring_stall(state: UpgradeState, options: UpgradeOptions) -> Action:
    sts = state.observation.sts
    if sts is None:
        return Hold.from_reasons(Reason("set_missing", "The StatefulSet does not exist."))
    if not sts.generation_observed or not sts.update_revision:
        message = f"The controller has not yet observed the latest spec of StatefulSet {sts.name}."
        return _wait_or_time_out(state, options, Reason("set_not_observed", message))

    restarting = candidates.list_restarting_members(state.observation, sts, state.stability)
    if reason := _find_reason_to_raise_partition(state, options, sts, restarting):
        highest_exposed = candidates.list_members_controller_may_replace(state.observation, sts)[-1]
        return RaisePartition(members.get_zero_based_ordinal(highest_exposed, sts) + 1, reason)
    if _has_unexpected_pod_template(sts, options):
        message = (
            f"The pod template of StatefulSet {sts.name} differs from the template that this operation rolls"
            " out. Another user or tool changed it."
        )
        return Hold.from_reasons(Reason("foreign_change", message))
    if (partition := candidates.find_partition_after_switch(state.observation, sts)) is not None:
        return _lower_partition_if_safe(state, options, sts, partition)
    return (
        _choose_action_during_restart(state, options, sts, restarting)
        if restarting
        else _choose_action_between_restarts(state, options, sts)
    )


def _lower_partition_if_safe(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, partition: int
) -> Action:
    """Wait until the controller has seen the pods' new labels. It would otherwise delete those pods."""
    pods = [member.pod for member in state.observation.members if member.pod]
    # The controller does not count a pod that is being deleted.
    labelled = [pod for pod in pods if pod.revision == sts.update_revision and not pod.is_being_deleted]
    if sts.updated_replicas >= len(labelled):
        return LowerPartition(partition)
    message = f"The controller of StatefulSet {sts.name} has not yet observed the updated pod."
    return _wait_or_time_out(state, options, Reason("set_not_observed", message))


def _has_unexpected_pod_template(sts: StatefulSetView, options: UpgradeOptions) -> bool:
    """Return whether the StatefulSet's pod template differs from the template that this run rolls out.

    The expected template's digest normally comes from an annotation on the StatefulSet. Replacing or
    recreating the StatefulSet removes that annotation, so the digest read at the start of the run is the
    fallback.
    """
    expected_digest = options.required_template_digest or sts.annotations.get(
        STAGED_ANNOTATION, options.staged_digest or sts.template_hash
    )
    return expected_digest != sts.template_hash


def _find_reason_to_raise_partition(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, restarting: list[Member]
) -> Reason | None:
    """Return why the StatefulSet controller must be stopped from replacing a pod, or None.

    The controller can replace an outdated pod at or above the partition at any moment. Raising the partition
    prevents that.
    """
    exposed = candidates.list_members_controller_may_replace(state.observation, sts)
    if not exposed:
        return None
    member = exposed[-1]

    if _has_unexpected_pod_template(sts, options):
        message = (
            f"The StatefulSet controller would restart member {member.ordinal} with a pod template that was"
            " not written by this collection."
        )
        return Reason("foreign_change", message, member.ordinal)
    if len(exposed) > 1:
        change = f"Another user or tool lowered the partition of StatefulSet {sts.name} to {sts.partition}"
        return Reason(
            "foreign_change", f"{change}, which would restart {len(exposed)} members.", member.ordinal
        )

    if not members.is_serving(member):
        return None

    other_reasons = [reason for reason in state.health.reasons if reason.member != member.ordinal]
    problems = [reason for reason in other_reasons if not get_rule(reason.code).is_side_effect]
    others_restarting = [other for other in restarting if other.ordinal != member.ordinal]
    if not problems and not others_restarting:
        return None
    cause = problems[0].message if problems else f"member {others_restarting[0].ordinal} is restarting."
    message = f"Member {member.ordinal} was about to be restarted, but that is no longer safe: {cause}"
    return Reason("would_break_quorum", message, member.ordinal)


def _choose_action_during_restart(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, restarting: list[Member]
) -> Action:
    """Return the next action while a member is restarting, which is usually to wait for that member.

    The StatefulSet controller never replaces a broken pod of an old revision, so that pod is deleted.
    """
    member = restarting[0]
    is_stuck = len(restarting) == 1 and _is_stuck_on_old_revision(member, sts)
    repair = _choose_pod_repair_action(state, options, sts, member if is_stuck else None)
    if repair:
        return repair

    reasons = state.health.reasons
    if reasons:
        ordinals = {member.ordinal for member in restarting}
        restart_reasons = [reason for reason in reasons if reason.member in ordinals]
        return _wait_or_time_out(state, options, *(restart_reasons or reasons))
    if member.ordinal in state.stability.lagging_ordinals:
        return _wait_or_time_out(state, options, _build_not_caught_up_reason(member.ordinal))
    message = f"The StatefulSet controller has not yet replaced the pod of member {member.ordinal}."
    return _wait_or_time_out(state, options, Reason("set_not_observed", message, member.ordinal))


def _is_stuck_on_old_revision(member: Member, sts: StatefulSetView) -> bool:
    pod = member.pod
    if pod is None or pod.terminating or pod.ready:
        return False
    return not members.is_up_to_date(member, sts)


def _choose_action_between_restarts(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView
) -> Action:
    health = state.health
    stability = state.stability
    outdated = members.list_outdated_members(state.observation, sts)
    updated_count = len(state.observation.members) - len(outdated)
    next_member = None
    if outdated and (options.max_updated_members is None or updated_count < options.max_updated_members):
        next_member = candidates.choose_next_member_to_update(
            health, sts, outdated, options.leader_last, options.is_rollback
        )

    if health.reasons or stability.lagging_ordinals:
        repair = _choose_pod_repair_action(state, options, sts, next_member)
        if repair:
            return _check_next_restart_allowed(state, sts) or repair
        lag_reasons = map(_build_not_caught_up_reason, sorted(stability.lagging_ordinals))
        return _wait_or_time_out(state, options, *(health.reasons or lag_reasons))

    if not outdated and options.final_stable_seconds is not None:
        options = replace(options, stable_seconds=options.final_stable_seconds)
    if stability.healthy_seconds < options.stable_seconds:
        return _wait_until_stable(state, options, stability.healthy_seconds)

    if client_wait := _wait_for_clients(state, options):
        return (_check_next_restart_allowed(state, sts) if next_member else None) or client_wait

    if not outdated:
        return _choose_final_action(options, sts)
    if next_member is None:
        return ReachedTarget()
    return _check_next_restart_allowed(state, sts) or _replace_pod_if_safe(state, options, sts, next_member)


def _choose_final_action(options: UpgradeOptions, sts: StatefulSetView) -> Updated | RestoreStrategy:
    if options.rest_partition is None or (
        sts.strategy == "RollingUpdate" and sts.partition == options.rest_partition
    ):
        return Updated()
    return RestoreStrategy(options.rest_partition)


def has_member_to_restart(observation: Observation, options: UpgradeOptions) -> bool:
    """Return whether this run will restart another member if the cluster stays healthy."""
    sts = observation.sts
    if sts is None or not sts.generation_observed or sts.is_paused:
        return False
    outdated = members.list_outdated_members(observation, sts)
    limit = options.max_updated_members
    return bool(outdated) and (limit is None or len(observation.members) - len(outdated) < limit)


def _wait_for_clients(state: UpgradeState, options: UpgradeOptions) -> Wait | Hold | None:
    """Return a Wait until MQTT messages flow, a Hold after the step timeout, or None to continue."""
    reason = state.clients.wait_reason
    if reason is None:
        return None
    if state.clients.is_required and state.stability.stall.stalled_seconds >= options.step_timeout:
        return Hold.from_reasons(reason)
    return Wait((reason,))


def _check_next_restart_allowed(state: UpgradeState, sts: StatefulSetView) -> Hold | None:
    """Return a Hold that stops the update before the next restart, or None if the update may continue.

    The update stops if the user has paused it, if a ConfigMap is missing, or if an earlier restart blocked
    writes for too long.
    """
    if sts.is_paused:
        message = (
            f"Updates of StatefulSet {sts.name} are paused. To resume, run the ``pause`` playbook with"
            " ``pc_paused=false``, then run this operation again."
        )
        return Hold.from_reasons(Reason("paused", message))
    if state.observation.missing_config_maps:
        message = (
            f"Cannot restart the next member: ConfigMap {state.observation.missing_config_maps[0]} does not"
            " exist, so the new pod could not start."
        )
        return Hold.from_reasons(Reason("named_missing", message))
    return Hold(state.write_gap_reasons) if state.write_gap_reasons else None


def _choose_pod_repair_action(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, broken_member: Member | None
) -> Action | None:
    """Return the next action that repairs a broken member by replacing its pod, or None if there is none.

    During a rollback, any member that is already down may be chosen, not only ``broken_member``.
    """
    repair = _choose_action_for_broken_member(state, options, sts, broken_member) if broken_member else None
    if repair is None and options.is_rollback:
        return _replace_down_member_in_rollback(state, sts)
    return repair


def _choose_action_for_broken_member(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, member: Member
) -> Action | None:
    """Return the action that replaces a broken member's pod, or a Wait until the other members are stable.

    Return None if ``member`` is not the only broken member. A rollback does not wait for outdated members to
    catch up, because their pods are about to be replaced.
    """
    if options.is_rollback and not state.health.reasons:
        exempt_ordinals = {other.ordinal for other in members.list_outdated_members(state.observation, sts)}
    elif candidates.is_only_broken_member(state.health, member):
        exempt_ordinals = {member.ordinal}
    else:
        return None

    other_ordinals = {other.ordinal for other in state.observation.members} - exempt_ordinals
    if not other_ordinals <= state.stability.healthy_seconds_by_ordinal.keys():
        return None
    healthy_seconds = min(
        (state.stability.healthy_seconds_by_ordinal[ordinal] for ordinal in other_ordinals),
        default=options.stable_seconds,
    )

    if healthy_seconds < options.stable_seconds:
        return _wait_until_stable(state, options, healthy_seconds)
    return _replace_pod_if_safe(state, options, sts, member)


def _replace_down_member_in_rollback(state: UpgradeState, sts: StatefulSetView) -> ReplacePod | None:
    """Return the action that rolls back a member that is already down, even if other members are unhealthy.

    Return None if no such member can be replaced safely.
    """
    if not members.can_update_in_any_order(sts):
        return None
    member = candidates.find_replaceable_broken_member(state.observation, state.health, sts)
    if member is None or member.pod is None:
        return None
    explanation = "the member is already down, and the rollback may fix it"
    return ReplacePod(
        member.ordinal, members.get_zero_based_ordinal(member, sts), explanation, member.pod.uid
    )


def _replace_pod_if_safe(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, member: Member
) -> Action:
    safety = next((entry for entry in state.health.restart_safety if entry.ordinal == member.ordinal), None)
    is_alone = candidates.can_restart_only_member(state.observation)
    if not is_alone and (safety is None or not safety.keeps_quorum):
        obstacle = (
            safety.reason if safety else "it is unknown whether the raft groups would keep their quorum."
        )
        message = f"Cannot restart member {member.ordinal}: {end_sentence(obstacle)}"
        return _wait_or_time_out(state, options, Reason("would_break_quorum", message, member.ordinal))
    return _wait_for_new_pod(state, options, member.ordinal) or _restart_if_write_rate_allows(
        state, options, sts, member, is_alone
    )


def _restart_if_write_rate_allows(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, member: Member, is_alone: bool
) -> Action:
    partition = members.get_zero_based_ordinal(member, sts)
    explanation = (
        "the only member restarts, so the cluster is down" if is_alone else "all safety checks passed"
    )
    needs_anchor, is_in_place = False, member.ordinal in state.switchable_ordinals
    if options.max_downtime_seconds and members.is_serving(member) and not is_alone:
        verdict = check_write_rate_allows_restarts(
            state, options, _list_pending_members(state, options, sts, member)
        )
        # This wait needs a timeout: with bursts of writes, the rate is never low and never persistently high.
        if isinstance(verdict, Wait):
            return _wait_or_time_out(state, options, *verdict.reasons)
        if verdict:
            return verdict
        # A helper pod that keeps the volume mounted also anchors the member.
        will_move = options.node_changes.will_move(member.ordinal, state.observation)
        if not (will_move or is_in_place or member.ordinal in state.mounted_ordinals):
            if options.keeps_volumes:
                return KeepVolumesMounted(frozenset({member.ordinal}))
            needs_anchor = member.ordinal in options.node_changes.movable_ordinals

    if is_in_place:
        return SwitchImage(member.ordinal, f"{explanation}; the server restarts in its pod")
    if not members.can_update_in_any_order(sts) and not members.is_at_or_above_partition(member.ordinal, sts):
        return ReplacePod(member.ordinal, partition, explanation, needs_anchor=needs_anchor)

    if not members.is_serving(member):
        explanation = "the pod is broken, and the StatefulSet controller does not replace broken pods"
    uid = member.pod.uid if member.pod else ""
    return ReplacePod(member.ordinal, partition, explanation, uid, needs_anchor=needs_anchor)


def _wait_for_new_pod(state: UpgradeState, options: UpgradeOptions, ordinal: int) -> Wait | Hold | None:
    """Return None if the member's new pod can start. Only a missing node gets the whole step timeout."""
    reason = state.pod_obstacles.get(ordinal)
    if reason is None:
        return None
    if reason.code != "nowhere_to_go" and state.obstructed_seconds >= options.stuck_timeout:
        return Hold.from_reasons(reason)
    return _wait_or_time_out(state, options, reason)


def check_write_rate_allows_restarts(
    state: UpgradeState, options: UpgradeOptions, pending: Sequence[Member]
) -> Wait | Hold | None:
    """Return None if each pending member will be able to catch up from the raft log after its restart.

    Otherwise return a Wait, or a Hold if the write rate stays too high. An operation thus stops before its
    first restart instead of halfway.

    Before the write probe has started, its writes are added to the measured rate. Otherwise the probe could
    push the rate over the limit after the first member.
    """
    if candidates.can_restart_only_member(state.observation):  # nothing is written while it is down
        return None
    write_rate = state.stability.write_rate
    if not state.is_probe_running:
        write_rate = write_rate.add_writes(options.probe_raft_group, options.probe_writes_per_second)
    observation, snapshots = state.observation, state.observation.snapshot_behavior
    if content.has_incomplete_snapshots(snapshots) and not write_rate.entries_per_second:
        return Wait((Reason("not_stable", "The cluster's write rate is still being measured."),))

    changes = options.node_changes
    downtimes = [
        (changes.costs.max_seconds, True, member)
        if changes.will_move(member.ordinal, observation)
        else (options.max_downtime_seconds, False, member)
        for member in pending
    ]
    seconds, will_move, slowest = max(downtimes, key=lambda downtime: downtime[0])
    reason = content.check_write_rate(write_rate, snapshots, slowest.ordinal, seconds)
    if reason is None:
        return None
    if will_move:
        message = f"{reason.message} The restart would move the member to another node. {changes.costs.basis}"
        reason = replace(reason, message=message)
        # At the low limit of a move, the metrics need longer to confirm the log hold than the samples last.
        if held_logs.may_still_be_confirmed(observation, write_rate):
            return Wait((reason,))
    if content.is_write_rate_persistently_high(write_rate, snapshots, seconds):
        return Hold.from_reasons(reason)
    return Wait((reason,))


def _list_pending_members(
    state: UpgradeState, options: UpgradeOptions, sts: StatefulSetView, next_member: Member
) -> list[Member]:
    """Return the serving members that this run will still restart, starting with ``next_member``."""
    outdated = members.list_outdated_members(state.observation, sts)
    later = [
        member for member in reversed(outdated) if member is not next_member and members.is_serving(member)
    ]
    if options.max_updated_members is not None:
        updated_count = len(state.observation.members) - len(outdated)
        later = later[: max(0, options.max_updated_members - updated_count - 1)]
    return [next_member, *later]


def _build_not_caught_up_reason(ordinal: int) -> Reason:
    message = (
        f"Member {ordinal} is still catching up: it has not yet applied all raft log entries that the leader"
        " had when the member joined."
    )
    return Reason("not_caught_up", message, ordinal)


def _wait_until_stable(state: UpgradeState, options: UpgradeOptions, healthy_seconds: float) -> Wait | Hold:
    return model.decide_wait_until_stable(
        state.stability.stall, options.step_timeout, healthy_seconds, options.stable_seconds
    )


def _wait_or_time_out(state: UpgradeState, options: UpgradeOptions, *reasons: Reason) -> Wait | Hold:
    """Return a Wait action, or a Hold that stops the update if the current step has timed out.

    Errors that rarely clear by themselves time out earlier, after ``stuck_timeout``. That shorter timeout
    does not apply to a pod that is about to be replaced anyway.
    """
    observation = state.observation
    stability = state.stability
    ordinals_to_replace = {
        member.ordinal for member in observation.members if member.pod and member.pod.terminating
    }
    if options.is_rollback and observation.sts:
        ordinals_to_replace |= {
            member.ordinal for member in members.list_outdated_members(observation, observation.sts)
        }

    stuck_seconds = min(stability.stuck_seconds, stability.stall.stalled_seconds)
    for problem in state.health.reasons:
        if not get_rule(problem.code).is_stuck or problem.member in ordinals_to_replace:
            continue
        if stuck_seconds >= options.stuck_timeout:
            other_reasons = [reason for reason in reasons if reason != problem]
            return Hold.from_reasons(problem, *other_reasons)
    return model.decide_wait_or_timeout(stability.stall, options.step_timeout, reasons)


def update_stability_and_progress(
    previous: Stability,
    observation: Observation,
    health: Health,
    options: UpgradeOptions,
    did_write: bool = False,
    clients: ClientCheck = NO_CLIENT_WAIT,
) -> Stability:
    """Return ``previous``, updated with this observation.

    The result tracks how long the members have been healthy, and when the update last made progress.

    :param did_write: whether the action after the previous observation wrote to the API server.
    """
    current = model.update_stability(previous, observation, health)
    return model.record_operation_progress(
        previous, current, _list_reached_milestones(observation, health, current, options, clients), did_write
    )


def _list_reached_milestones(
    observation: Observation,
    health: Health,
    stability: Stability,
    options: UpgradeOptions,
    clients: ClientCheck,
) -> Iterator[model.ProgressFact]:
    """Yield the milestones that the update has reached, such as "the cluster is healthy".

    The caller counts a milestone that it has not seen before as progress. Each milestone includes the number
    of updated members, so that it counts again for the next member.
    """
    sts = observation.sts
    if sts is None:
        return
    updated_count = sum(members.is_up_to_date(member, sts) for member in observation.members)
    yield "updated", updated_count
    yield "steady", updated_count, len(stability.healthy_seconds_by_ordinal)
    if sts.generation_observed:
        yield "observed", updated_count
    if health.healthy and not stability.lagging_ordinals:
        yield "healthy", updated_count
        if clients.wait_reason is None:
            yield "clients", updated_count
        if stability.healthy_seconds >= options.stable_seconds:
            yield "stable", updated_count

    for member in observation.members:
        yield "member", updated_count, member.ordinal, members.get_pod_lifecycle_stage(member)
        lag = compute_max_lag(member, observation, health)
        if lag is not None and member.ordinal in stability.lagging_ordinals:
            # Halving the lag counts as progress. Applying a single entry does not.
            yield "behind", updated_count, member.ordinal, lag.bit_length()
