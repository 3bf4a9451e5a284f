# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the next action of a volume replacement from its state and options. Pure.

The old PVC is deleted, but a finalizer keeps it in Terminating. A StatefulSet creates no pod while the pod's
PVC is terminating, so the member cannot start with an empty volume while it is still a voter. The finalizer
is removed only after the member has left every raft group, or once a seed volume is reserved for the member.
The StatefulSet controller can then create a new PVC.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator
from dataclasses import replace

from ...base.errors import end_sentence
from ...base.reasons import get_rule
from ...cluster import members, names
from ...cluster.health import content
from ...cluster.health.evaluation import compute_max_lag
from ...cluster.model import Health, Member, Observation, Reason, StatefulSetView
from ...cluster.names import REPLACING_FINALIZER
from ...cluster.volumes.model import PersistentVolumeView
from ...engine import model, raft_membership
from ...engine.model import Hold, Wait, build_stop_action_for_timeout
from ...engine.pods import empty_start
from ...engine.raft_membership import (
    JOIN_AWAITING_ADMISSION,
    JOIN_OUTSIDE_CLUSTER,
    RaftMembership,
    build_raft_membership,
)
from ...records.state_annotations import (
    PHASE_DONE,
    PHASE_HELD,
    PHASE_LEFT,
    PHASE_RELEASED,
    PHASE_SEEDED,
    UNREADABLE_REPLACEMENT,
    ReplacementRecord,
)
from . import message_shards, seed
from .model import (
    Action,
    JoinRaftGroups,
    LeaveRaftGroups,
    LiftFence,
    RemoveFinalizer,
    Replaced,
    ReplaceOptions,
    ReplaceState,
    RunHistory,
    SaveReplacementRecord,
)
from .steps import (
    build_initial_replacement_record,
    retain_volume_and_delete_pvc,
    retry_replacement,
    start_next_attempt,
    stop_after_last_attempt,
    stop_pod,
    wait_or_time_out,
)


def decide_next_replacement_action(state: ReplaceState, options: ReplaceOptions) -> Action:
    """Return the next action of the volume replacement.

    If earlier API writes made no progress, return a Hold, which stops the replacement, instead of another
    write.
    """
    action = _choose_action_ignoring_stall(state, options)
    if isinstance(action, (Replaced, Hold, Wait)):
        return action
    return model.check_for_stall(state.stall, options.step_timeout + options.stable_seconds) or action


def _choose_action_ignoring_stall(state: ReplaceState, options: ReplaceOptions) -> Action:
    target = find_member_to_replace(state, options)
    if target is None:
        code = "set_missing" if state.observation.sts is None else "ordinal_unknown"
        return Hold.from_reasons(Reason(code, f"The cluster has no member with ordinal {options.ordinal}."))

    membership = target.membership
    record = target.record
    if record is None or record.phase == PHASE_DONE:
        return _start_or_finish_replacement(state, options, membership, record)
    if record.ordinal != options.ordinal:
        return Hold.from_reasons(build_unfinished_replacement_reason(record))
    if record.phase == PHASE_RELEASED:
        return _choose_action_for_rejoining_member(state, options, membership, record)
    is_data_checked = _is_data_completeness_known(membership.member, state.observation)
    if (
        record.phase == PHASE_HELD
        and is_data_checked
        and not options.discard_volume
        and (cancel_action := _cancel_if_member_recovered(membership, record))
    ):
        return cancel_action

    blockers = raft_membership.find_replacement_blockers(
        membership, state.observation, state.health, options.health_limits, keeps_vote=record.by_copy
    )
    if blockers:
        return wait_or_time_out(state, options, *blockers)
    if record.phase == PHASE_HELD:
        return _choose_action_to_remove_member(state, options, membership, record)
    if record.phase == PHASE_SEEDED:
        return seed.choose_action_to_switch_to_clone(state, options, membership.member, record)
    return _choose_action_to_delete_old_pvc(state, options, membership, record)


class MemberToReplace(t.NamedTuple):
    """The member whose volume is replaced, with its StatefulSet and the replacement's stored progress."""

    sts: StatefulSetView
    membership: RaftMembership
    record: ReplacementRecord | None


def find_member_to_replace(state: ReplaceState, options: ReplaceOptions) -> MemberToReplace | None:
    """Return the member to replace, or None if the StatefulSet or the member does not exist."""
    sts = state.observation.sts
    member = members.find_member(state.observation, options.ordinal)
    if sts is None or member is None:
        return None
    record = names.parse_replacement_annotation(sts.annotations)
    return MemberToReplace(sts, build_raft_membership(member, state.observation, state.health), record)


def read_replacement_record(state: ReplaceState) -> ReplacementRecord:
    """Return the replacement's progress, as stored in the StatefulSet's annotation.

    Return the placeholder ``UNREADABLE_REPLACEMENT`` if there is no such annotation.
    """
    record = names.parse_replacement_annotation(state.observation.annotations)
    return record or UNREADABLE_REPLACEMENT


def build_unfinished_replacement_reason(record: ReplacementRecord) -> Reason:
    """Return the error that says that another member's replacement must finish first."""
    problem = f"the replacement of member {record.ordinal} has not finished"
    if record.ordinal < 0:
        problem = "an earlier replacement left an annotation on the StatefulSet that cannot be parsed"
    return Reason(
        "replacement_unfinished",
        f"Cannot start another replacement: {problem}.",
        hint_values={"ordinal": record.ordinal if record.ordinal >= 0 else None},
    )


def _is_data_completeness_known(member: Member, observation: Observation) -> bool:
    """Return whether this observation can show if the member is missing records.

    It cannot always show that: while another member is down, a leader that is missing records looks complete.
    """
    if content.has_incomplete_snapshots(
        observation.snapshot_behavior
    ) and content.check_members_have_same_records(observation):
        return False
    return content.has_all_records(member, observation) is not None


def _cancel_if_member_recovered(membership: RaftMembership, record: ReplacementRecord) -> Action | None:
    """Return the next action that cancels the replacement, or None if the replacement must continue.

    It is cancelled if the member is serving again from its old PVC, and that PVC has not been deleted yet.
    """
    pvc = membership.member.pvc
    if pvc is None or pvc.uid != record.claim or pvc.terminating or not membership.is_serving:
        return None
    return RemoveFinalizer(pvc) if REPLACING_FINALIZER in pvc.finalizers else SaveReplacementRecord(None)


def is_already_replaced(membership: RaftMembership, record: ReplacementRecord | None) -> bool:
    """Return whether the volume has already been replaced, and the member serves from its new PVC."""
    member = membership.member
    pvc = member.pvc
    if record is None or record.phase != PHASE_DONE or record.ordinal != member.ordinal:
        return False
    if pvc is None or pvc.uid != record.claim or pvc.phase != "Bound" or pvc.terminating:
        return False
    return membership.is_serving


def _start_or_finish_replacement(
    state: ReplaceState, options: ReplaceOptions, membership: RaftMembership, record: ReplacementRecord | None
) -> Action:
    if state.history.has_written and (record is not None or membership.is_serving):
        return Replaced(was_cancelled=record is None)

    if is_already_replaced(membership, record) and not options.discard_volume:
        return Replaced()
    blockers = list_reasons_replacement_cannot_start(state, options, membership)
    if blockers:
        return Hold(blockers)
    if options.use_seed and (wait := seed.wait_for_write_rate_measurement(state)):
        return wait
    return SaveReplacementRecord(build_initial_replacement_record(membership.member, state, options))


def list_reasons_replacement_cannot_start(
    state: ReplaceState, options: ReplaceOptions, membership: RaftMembership
) -> tuple[Reason, ...]:
    """Return every reason why the replacement cannot start; empty if it can."""
    member = membership.member
    blockers = list(
        raft_membership.find_replacement_blockers(
            membership, state.observation, state.health, options.health_limits, keeps_vote=options.use_seed
        )
    )
    is_data_unverified = content.has_all_records(
        member, state.observation
    ) is None and not raft_membership.is_waiting_for_raft_snapshot(member, state.health)
    if is_data_unverified and not options.discard_volume:
        blockers += [
            reason
            for reason in content.find_members_with_unverified_records(state.observation)
            if reason.member == member.ordinal
        ]
    else:
        is_crash_looping = members.is_between_crashes(member, state.observation.timestamp)
        blockers += [
            reason
            for reason in check_replacement_needed(membership, state.health, options)
            if not (is_crash_looping and reason.code == "starting")
        ]

    if options.use_seed:
        blockers += seed.list_reasons_cloning_is_impossible(state, options)
    return tuple(blockers)


def check_replacement_needed(
    membership: RaftMembership, health: Health, options: ReplaceOptions
) -> list[Reason]:
    """Return the reasons not to replace the member's volume because it appears to be intact.

    The list is always empty if the user asked to discard the volume.
    """
    member = membership.member
    pvc = member.pvc
    if options.discard_volume:
        return []
    if not membership.is_serving:
        return [
            reason
            for reason in health.reasons
            if reason.member == member.ordinal and get_rule(reason.code).volume_intact
        ]

    if any(reason.code == "claim_unknown" and reason.member == member.ordinal for reason in health.reasons):
        message = (
            f"Cannot replace member {member.ordinal}: its volume appears to have been replaced already. The"
            " member is a voter in every raft group, and no longer uses the volume that the StatefulSet's"
            " annotation lists for it."
        )
        hint = (
            "Run the ``deploy`` playbook, which checks that the member has all records and then accepts its"
            " current volume by saving the volume's name on the StatefulSet. If the check finds that"
            " records are missing, replace the volume: set ``pc_discard`` to the name of the member's pod."
        )
        return [Reason("nothing_to_replace", message, member.ordinal, hint=hint)]

    conclusion = "its volume is not lost"
    if pvc is None or pvc.phase == "Lost" or pvc.terminating:
        conclusion = "it still has its data, although its PVC is missing, terminating or in phase Lost"
    message = (
        f"Cannot replace member {member.ordinal}: a replacement is meant for a member that has lost its"
        f" data. This member responds and is a voter in every raft group, so {conclusion}."
    )
    return [Reason("nothing_to_replace", message, member.ordinal)]


def _choose_action_to_remove_member(
    state: ReplaceState, options: ReplaceOptions, membership: RaftMembership, record: ReplacementRecord
) -> Action:
    """Return the next action that takes the member and its old volume out of service.

    The PVC is deleted first, and then the pod. After that, the member either leaves the raft groups, or stays
    a voter while a healthy member's volume is cloned for it.
    """
    pvc = membership.member.pvc
    pod = membership.member.pod

    if pvc is not None:
        if pvc.uid != record.claim:
            return retry_replacement(
                membership.member,
                state,
                options,
                record,
                "unexpectedly got a different PVC while it was still a raft voter",
            )
        if pvc_action := retain_volume_and_delete_pvc(pvc, state):
            return pvc_action
        if pod is not None and names.has_guard_or_replacement_finalizer(pvc.finalizers):
            return stop_pod(pod, state, options)
        if raft_membership.is_stopped_by_fence_playbook(membership.member, state.observation):
            return LiftFence()

    if membership.voter_in_groups and not record.by_copy:
        # If no finalizer prevents a new pod, the member leaves the raft groups before its pod is deleted.
        return _choose_action_to_leave_raft_groups(state, options)
    # The wait comes before the copy, which would otherwise grow too old for the raft log.
    if wait := message_shards.wait_for_shard_leader_failover(state, options, membership.member):
        return wait
    if membership.voter_in_groups:
        return seed.choose_action_to_clone_volume(state, options, pvc, record)
    return SaveReplacementRecord(replace(record, phase=PHASE_LEFT))


def _choose_action_to_leave_raft_groups(state: ReplaceState, options: ReplaceOptions) -> Action:
    leader_id = raft_membership.find_common_leader_id(state.health)
    if leader_id is not None and state.stall.stalled_seconds < options.step_timeout:
        return LeaveRaftGroups(leader_id)
    error_text = state.history.last_call_error or "the raft leader has not responded"
    message = end_sentence(f"Could not remove member {options.ordinal} from the raft groups: {error_text}")
    return build_stop_action_for_timeout(
        state.stall.stalled_seconds, (Reason("leave_refused", message, options.ordinal),)
    )


def _choose_action_to_delete_old_pvc(
    state: ReplaceState, options: ReplaceOptions, membership: RaftMembership, record: ReplacementRecord
) -> Action:
    """Return the next action that removes the old pod and PVC of a member that has left the raft groups.

    The StatefulSet controller then creates a new PVC and a new pod.
    """
    pvc = membership.member.pvc
    pod = membership.member.pod

    if pvc is not None and pvc.uid != record.claim:
        return SaveReplacementRecord(replace(record, phase=PHASE_RELEASED))
    if membership.voter_in_groups:
        return SaveReplacementRecord(
            replace(record, phase=PHASE_HELD)
        )  # the member rejoined with its old volume
    if pod is not None:
        return stop_pod(pod, state, options)
    if pvc is None:
        return SaveReplacementRecord(replace(record, phase=PHASE_RELEASED))

    if pvc_action := retain_volume_and_delete_pvc(pvc, state):
        return pvc_action
    if names.has_guard_or_replacement_finalizer(pvc.finalizers):
        return RemoveFinalizer(pvc)
    message = f"PVC {pvc.name} is still terminating (finalizers: {', '.join(pvc.finalizers) or 'none'})."
    return wait_or_time_out(state, options, Reason("claim_terminating", message, options.ordinal))


def _choose_action_for_rejoining_member(
    state: ReplaceState, options: ReplaceOptions, membership: RaftMembership, record: ReplacementRecord
) -> Action:
    """Return the next action while the member joins with its new volume, catches up and stays healthy."""
    member = membership.member
    pvc = member.pvc
    stability = state.history.stability
    is_lagging = member.ordinal in stability.lagging_ordinals

    if pvc is not None and pvc.uid == record.claim:
        return SaveReplacementRecord(replace(record, phase=PHASE_HELD))
    if start_action := _choose_action_to_start_on_new_volume(state, options, membership, record):
        return start_action
    if content.has_all_records(member, state.observation) is False and not is_lagging:
        return _choose_action_for_missing_records(member, state, options, record)
    if (
        raft_membership.is_waiting_for_raft_snapshot(member, state.health)
        and state.stall.stalled_seconds >= options.stuck_timeout
    ):
        return retry_replacement(
            member,
            state,
            options,
            record,
            "has started, but the leader's raft snapshot transfer does not finish",
        )
    if join_action := _choose_action_for_stalled_join(state, options, membership, record):
        return join_action

    # Problems of other members that can only be fixed after this replacement has ended.
    deferred_reasons = raft_membership.find_missing_data_on_other_members(member.ordinal, state.observation)
    deferred_reasons += raft_membership.find_problems_caused_by_offline_members(
        state.observation, state.health
    )
    blockers = [reason for reason in state.health.reasons if reason not in deferred_reasons]
    if record.seed:  # a member that starts on a copy keeps its vote, so it does not join
        blockers = [reason for reason in blockers if reason.code != "join_blocked"]
    if blockers:
        sorted_blockers = sorted(blockers, key=lambda reason: reason.member != options.ordinal)
        return wait_or_time_out(state, options, *sorted_blockers)
    if pvc is None or is_lagging:
        message = f"Member {member.ordinal} has joined but has not caught up with the leader yet."
        return wait_or_time_out(state, options, Reason("not_caught_up", message, member.ordinal))

    healthy_seconds = (
        stability.healthy_seconds_by_ordinal.get(member.ordinal, 0.0)
        if deferred_reasons
        else stability.healthy_seconds
    )
    if healthy_seconds < options.stable_seconds:
        return model.decide_wait_until_stable(
            state.stall, options.step_timeout, healthy_seconds, options.stable_seconds
        )

    final_record = replace(record, claim=pvc.uid, phase=PHASE_DONE, seed="", marks={})
    return SaveReplacementRecord(final_record)


def _choose_action_to_start_on_new_volume(
    state: ReplaceState, options: ReplaceOptions, membership: RaftMembership, record: ReplacementRecord
) -> Action | None:
    """Return the action that rejects the new volume, or changes the permit for it; None if neither is due."""
    member, pvc = membership.member, membership.member.pvc
    if record.seed and pvc is not None and pvc.volume not in ("", record.seed):
        problem = f"got PersistentVolume {pvc.volume} instead of the copied volume {record.seed}"
        return retry_replacement(member, state, options, record, problem)
    if empty_start.is_blocked(member) and (record.seed or membership.voter_in_groups):
        return retry_replacement(member, state, options, record, "has an empty volume, but is a raft voter")
    may_start_empty = not record.seed and membership.is_known_to_have_no_vote(state.health)
    return empty_start.decide_permit(state.observation, member, may_start_empty)


def _choose_action_for_missing_records(
    member: Member, state: ReplaceState, options: ReplaceOptions, record: ReplacementRecord
) -> Action:
    """Return the next action for a member that is missing records although it has a new volume.

    The member caught up from a raft snapshot, so the replacement is retried. If the retry needs a cloned
    volume and none can be created, the run stops and the member stays a voter. Only another clone repairs
    the member, so the limit on clones applies to each run and not to the whole replacement.
    """
    problem = "has started with its new volume, but its records differ from those of the other members"
    if options.use_seed and (blocker := next(seed.list_reasons_cloning_is_impossible(state, options), None)):
        return Hold.from_reasons(
            Reason(blocker.code, f"Member {member.ordinal} {problem}. {blocker.message}", member.ordinal)
        )
    if not (options.use_seed and record.seed):  # the limit on clones would never end such attempts
        return retry_replacement(member, state, options, record, problem)
    if state.has_reached_seed_limit(record):
        hint = "When the write rate is lower, run the playbook again to retry with a new volume copy."
        return stop_after_last_attempt(record, problem, hint)
    return start_next_attempt(member, state, options, record, problem)


def _choose_action_for_stalled_join(
    state: ReplaceState, options: ReplaceOptions, membership: RaftMembership, record: ReplacementRecord
) -> Action | None:
    """Return the action that resolves a stalled join, or None if there is nothing to do now.

    A member that can join by itself is given ``stuck_timeout`` seconds to do so.
    """
    stall_kind = state.history.stalled_join_kind
    is_in_grace_period = state.history.stalled_join_seconds < options.stuck_timeout
    if not stall_kind or raft_membership.find_replacement_blockers(
        membership, state.observation, state.health, options.health_limits
    ):
        return None
    if is_in_grace_period and (stall_kind == JOIN_OUTSIDE_CLUSTER or not options.needs_explicit_join):
        return None
    if stall_kind == JOIN_OUTSIDE_CLUSTER:
        return retry_replacement(
            membership.member,
            state,
            options,
            record,
            "has data but does not belong to any of the cluster's raft groups",
        )

    leader_id = raft_membership.find_common_leader_id(state.health)
    address = raft_membership.find_raft_address(membership, state.observation)
    if leader_id is None or not address or state.stall.stalled_seconds >= options.step_timeout:
        return None
    return JoinRaftGroups(leader_id, address, as_learner=stall_kind == JOIN_AWAITING_ADMISSION)


def update_run_history(
    previous: RunHistory,
    state: ReplaceState,
    options: ReplaceOptions,
    did_write: bool = False,
    call_error: str = "",
) -> RunHistory:
    """Return the run's history, updated with the latest observation.

    :param did_write: whether the previous action wrote something.
    :param call_error: why the previous action's request failed; empty if it did not fail.
    """
    stability = model.update_stability(previous.stability, state.observation, state.health)
    target = find_member_to_replace(state, options)
    stall_kind = (
        raft_membership.classify_stalled_join(
            target.membership, options.health_limits, options.needs_explicit_join
        )
        if target
        else ""
    )
    seed_count = target.record.seeds if target and target.record else 0
    stalled_join_seconds = 0.0
    if stall_kind and stall_kind == previous.stalled_join_kind and not did_write and not call_error:
        elapsed_seconds = (
            state.observation.timestamp - previous.stability.observed_at
            if previous.stability.observed_at is not None
            else 0.0
        )
        stalled_join_seconds = previous.stalled_join_seconds + min(
            elapsed_seconds, model.MAX_COUNTED_GAP_SECONDS
        )

    return RunHistory(
        stability=model.record_operation_progress(
            previous.stability,
            stability,
            _list_reached_milestones(state, options, stability, stall_kind),
            did_write,
        ),
        has_written=previous.has_written or did_write,
        last_call_error=call_error,
        stalled_join_kind=stall_kind,
        stalled_join_seconds=stalled_join_seconds,
        initial_seed_count=seed_count if previous.initial_seed_count is None else previous.initial_seed_count,
    )


def _list_reached_milestones(
    state: ReplaceState, options: ReplaceOptions, stability: model.Stability, stall_kind: str
) -> Iterator[model.ProgressFact]:
    """Yield the milestones that the replacement has reached.

    The caller counts a milestone that it has not seen before as progress. Milestones count again in each
    attempt. A run still cannot go on forever, because the number of attempts is limited.
    """
    target = find_member_to_replace(state, options)
    if target is None:
        return

    membership = target.membership
    record = target.record
    member = membership.member
    pvc = member.pvc
    stage = (record.rounds, record.phase, record.seeds) if record else (0, "", 0)
    has_old_pvc = record is not None and pvc is not None and pvc.uid == record.claim

    pvc_status = pvc and (pvc.phase, pvc.terminating, REPLACING_FINALIZER in pvc.finalizers)
    reclaim_policy = state.volume.reclaim_policy if isinstance(state.volume, PersistentVolumeView) else None

    yield "claim", stage, has_old_pvc, pvc_status
    yield "pod", stage, members.get_pod_lifecycle_stage(member)
    yield (
        "seat",
        stage,
        len(membership.voter_in_groups),
        len(membership.known_to_groups),
        membership.is_serving,
        stall_kind,
    )
    yield "volume", stage, reclaim_policy

    if state.health.healthy and not stability.lagging_ordinals:
        yield "healthy", stage, stability.healthy_seconds >= options.stable_seconds
    lag = compute_max_lag(member, state.observation, state.health)
    if lag is not None and member.ordinal in stability.lagging_ordinals:
        yield "behind", stage, lag.bit_length()  # halving the lag counts as progress; one entry less does not
