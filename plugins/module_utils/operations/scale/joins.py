# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps by which the member with the highest ordinal joins or leaves the raft groups. Pure.

A member that has left must never vote again with its old volume. Three rules ensure that:

- Its PVC is deleted, so that no new pod mounts the volume. The StatefulSet controller would ignore a marker.
- Its PersistentVolume is annotated as having left raft.
- A new member that has data becomes a voter only if this scaling operation cloned that data for it.
"""

from __future__ import annotations

import typing as t
from collections.abc import Container, Iterator, Mapping
from dataclasses import dataclass, replace

from ...base.aliases import Object
from ...cluster import members, names
from ...cluster.health import content
from ...cluster.health.raft import get_leader_status_by_group
from ...cluster.model import Member, Reason
from ...cluster.volumes import member_pvcs
from ...cluster.volumes.model import parse_persistent_volume
from ...copies.commit_index import choose_voter_to_copy
from ...engine import raft_membership, steps
from ...engine.model import Hold
from ...engine.pods import empty_start
from ...engine.raft_membership import JOIN_OUTSIDE_CLUSTER, JOIN_STALLED, RaftMembership
from ...engine.restarts.downtime_estimates import MAX_SEEDS_PER_RUN
from ...engine.steps import Action, ChangeVoters, Create, Patch, StepState, WriteAction
from ...k8s.objects import get_annotations
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...records import state_annotations
from ...records.state_annotations import NO_ORDINAL, ScalingRecord
from ...server import protocol
from . import shard_moves
from .shard_moves import ShardState

# The time from the observation on which a join is based until every raft group replicates to the new member.
JOIN_DELAY_SECONDS = 2.0


class ScaleOptions(t.NamedTuple):
    """The desired number of members, and whether new members start on a clone of a healthy volume."""

    replicas: int
    use_seed: bool = False
    replay_seconds: float = 0.0  # how long a member reads the write-ahead files of a clone


@dataclass(frozen=True)
class CloneVolumeForNewMember(WriteAction):
    """The action that clones a healthy member's volume for a new member.

    It also verifies the clone and records it on the StatefulSet, so it takes several API writes.
    """

    source: Member
    record: ScalingRecord


@dataclass(frozen=True)
class ReserveVolumeForNewMember(WriteAction):
    """The action that reserves the cloned volume for the new member's PVC."""

    record: ScalingRecord


def build_scaling_annotation_patch(
    state: StepState,
    record: ScalingRecord,
    description: str,
    extra_annotations: Mapping[str, str] | None = None,
) -> Patch:
    """Return the Patch that stores the progress of scaling in an annotation on the StatefulSet.

    :param extra_annotations: further annotations to set in the same patch.
    """
    return steps.build_statefulset_patch(
        state,
        description,
        {
            names.SCALING_ANNOTATION: state_annotations.serialize_record_for_annotation(record),
            **(extra_annotations or {}),
        },
    )


def is_voter(state: StepState, ordinal: int) -> bool:
    """Return whether the member with this ordinal is a voter in any raft group.

    This also works for an ordinal that the StatefulSet no longer includes.
    """
    return state.profile.member_id(ordinal) in _get_voter_ids(state)


def check_no_leftover_pvc(state: StepState, ordinal: int) -> Iterator[Reason]:
    """Yield a reason if a new member's PVC already exists, because its contents are unknown."""
    if state.find_pvc(ordinal) and not is_voter(state, ordinal):
        message = (
            f"Cannot add member {ordinal}: PVC {state.sts.pvc_name(ordinal)} already exists, and a new member"
            " must not start on old data."
        )
        yield Reason("volume_left", message, ordinal)


def check_one_staying_member_leads_all_groups(
    state: StepState, leaving_ordinals: Container[int] = ()
) -> Iterator[Reason]:
    """Yield a reason unless one member leads all raft groups and that member stays in the cluster.

    A request to add or remove a member is sent to one leader, which must be able to apply it to every raft
    group.
    """
    leader_ids = {group.leader for group in state.health.groups}
    leader_ordinals = [member.ordinal for member in state.observation.members if member.id in leader_ids]
    if len(leader_ordinals) > 1:
        yield Reason(
            "join_blocked",
            "Cannot add or remove a member while the raft groups have different leaders (members"
            f" {leader_ordinals}). For a membership change, one member must lead all raft groups.",
        )
    elif leader_ordinals and leader_ordinals[0] in leaving_ordinals:
        yield Reason(
            "member_leads",
            f"Cannot remove member {leader_ordinals[0]}: it is the raft leader.",
            leader_ordinals[0],
        )


def _check_groups_have_leaders(state: StepState) -> list[Reason]:
    """Return the health problems if a raft group cannot accept writes; otherwise an empty list.

    Without a leader in every group, the current voters are unknown.
    """
    if state.can_accept_writes:
        return []
    return steps.list_health_problems(state) or [
        Reason("no_leader", "At least one raft group has no leader.")
    ]


def _request_membership_change(state: StepState, description: str, call: protocol.GrpcCall) -> Action:
    if blockers := list(check_one_staying_member_leads_all_groups(state)):
        return steps.decide_wait_or_stop(state, *blockers)
    return ChangeVoters(description, _find_metadata_leader(state), call)


def _find_metadata_leader(state: StepState) -> int:
    """Return the ordinal of the leader of the raft group that stores the cluster's metadata.

    Call this only when every raft group has a leader.
    """
    leader_ids = {group.name: group.leader for group in state.health.groups}
    leader_id = leader_ids.get(state.profile.kv_raft_group, state.health.groups[0].leader)
    return next(member.ordinal for member in state.observation.members if member.id == leader_id)


def _get_voter_ids(state: StepState) -> set[int]:
    """Return the raft IDs of the members that are voters in any raft group."""
    return {
        voter_id
        for leader_view in get_leader_status_by_group(state.observation, state.health).values()
        for voter_set in leader_view.voters
        for voter_id in voter_set
    }


# Joining


def choose_action_for_joining_member(
    state: StepState, record: ScalingRecord, options: ScaleOptions
) -> Action:
    """Return the next action for the joining member. Cancel the join if the member is no longer needed."""
    ordinal = record.joining
    pvc = state.find_pvc(ordinal)
    if pvc is None and record.seed:
        return _bind_cloned_volume_to_pvc(state, record)
    if ordinal >= state.sts.first_ordinal + options.replicas:
        return _cancel_join(state, record, "the requested number of replicas no longer includes the member")
    if pvc is None:
        return (
            _choose_action_to_clone_volume(state, record)
            if options.use_seed
            else _create_member_pvc(state, ordinal)
        )

    volume = state.find_bound_volume(ordinal)
    if volume and names.LEFT_RAFT_ANNOTATION in get_annotations(volume):
        return _cancel_join(
            state,
            record,
            f"the PVC is bound to volume {volume['metadata']['name']} of a member that has left the raft"
            " groups",
        )

    member = members.find_member(state.observation, ordinal)
    if member is None:
        return _start_new_member(state, record, pvc)
    membership = raft_membership.build_raft_membership(member, state.observation, state.health)
    may_start_empty = not record.seed and membership.is_known_to_have_no_vote(state.health)
    if permit_action := empty_start.decide_permit(state.observation, member, may_start_empty):
        return replace(permit_action, description=f"{permit_action.pod.name}  {permit_action.description}")
    if leader_problems := _check_groups_have_leaders(state):
        return steps.decide_wait_or_stop(state, *leader_problems)
    if empty_start.is_blocked(member) and (record.seed or membership.voter_in_groups):
        return _cancel_join(state, record, "the member has lost its data")

    if membership.voter_in_groups != membership.leader_statuses.keys():
        return _add_member_to_raft_groups(state, record, membership)
    description = (
        f"{state.get_pod_name(ordinal)}  is a voter in every raft group and has passed the health check"
    )
    return steps.check_health_before_next_step(state) or build_scaling_annotation_patch(
        state, replace(record, joining=NO_ORDINAL, seed=""), description
    )


def _cancel_join(state: StepState, record: ScalingRecord, cause: str) -> Patch:
    """Return the Patch that cancels a member's join by marking the member as leaving."""
    leaving_record = replace(record, joining=NO_ORDINAL, leaving=record.joining, seed="")
    return build_scaling_annotation_patch(
        state, leaving_record, f"{state.get_pod_name(record.joining)}  cancelling the join: {cause}"
    )


def _choose_action_to_clone_volume(state: StepState, record: ScalingRecord) -> Action:
    """Return the action that clones a healthy member's volume for the joining member.

    Return a Wait while no member can be cloned. Return a Hold, which stops the run, after a timeout or too
    many attempts.
    """
    copy_count = sum(
        isinstance(write, CloneVolumeForNewMember) and write.record.joining == record.joining
        for write in state.completed_writes
    )
    if copy_count >= MAX_SEEDS_PER_RUN:
        message = (
            f"Member {record.joining} could not join: it got {copy_count} volume copies, and each was"
            " outdated before the member could use it. By then, the raft log no longer had the entries that"
            " the member needed to catch up."
        )
        return Hold.from_reasons(Reason("log_window", message, record.joining))

    source = choose_voter_to_copy(state.observation, state.health, state.options.health_limits)
    if isinstance(source, Reason):
        return steps.decide_wait_or_stop(state, source)
    description = (
        f"{state.get_pod_name(record.joining)}  copying the volume of member {source.ordinal}"
        f" (attempt {copy_count + 1})"
    )
    return steps.check_health_before_next_step(state) or CloneVolumeForNewMember(description, source, record)


def _bind_cloned_volume_to_pvc(state: StepState, record: ScalingRecord) -> Action:
    """Return the next action that gives the joining member a PVC bound to the cloned volume."""
    pv = state.objects.get((steps.PV_KIND, record.seed))
    if pv is None:
        return build_scaling_annotation_patch(
            state, replace(record, seed=""), f"the copied volume {record.seed} no longer exists"
        )

    volume = parse_persistent_volume(pv)
    expected_pvc_ref = state.namespace, state.sts.pvc_name(record.joining)
    if (volume.pvc_namespace, volume.pvc) != expected_pvc_ref:
        return ReserveVolumeForNewMember(
            f"{state.get_pod_name(record.joining)}  reserving the copied volume for the member's PVC", record
        )
    if volume.pvc_uid:
        return _cancel_join(state, record, "the member's PVC was deleted")
    return _create_member_pvc(state, record.joining, pv)


def _create_member_pvc(state: StepState, ordinal: int, volume: Object | None = None) -> Create:
    pvc = member_pvcs.build_from_statefulset(
        state.statefulset, state.sts.pvc_name(ordinal), state.pvcs, volume
    )
    return Create(f"{state.get_pod_name(ordinal)}  creating the member's PVC", pvc)


def _start_new_member(state: StepState, record: ScalingRecord, pvc: Object) -> Action:
    """Return the Patch that starts the new member by adding one replica to the StatefulSet.

    Return a Wait instead until the cluster has a leader and the PVC is ready. A member that starts with an
    empty volume and finds no leader would bootstrap a separate cluster.
    """
    if blockers := _check_groups_have_leaders(state) or list(
        check_one_staying_member_leads_all_groups(state)
    ):
        return steps.decide_wait_or_stop(state, *blockers)
    if record.seed and pvc.get("status", {}).get("phase") != "Bound":
        message = f"PVC {state.sts.pvc_name(record.joining)} is not bound to the copied volume yet."
        return steps.decide_wait_or_stop(state, Reason("claim_pending", message, record.joining))
    return steps.build_statefulset_patch(
        state,
        f"{state.get_pod_name(record.joining)}  the new member starts",
        {},
        replicas=state.sts.replicas + 1,
    )


def _add_member_to_raft_groups(state: StepState, record: ScalingRecord, membership: RaftMembership) -> Action:
    """Return the next action that makes the new member a voter in every raft group.

    A member that starts with an empty volume may join by itself, so it is first given time to do that.
    """
    member, profile = membership.member, state.profile
    is_seeded = bool(record.seed) and member.pvc is not None and member.pvc.volume == record.seed
    stall_kind = raft_membership.classify_stalled_join(
        membership, state.options.health_limits, bool(profile.add_learner_path)
    )
    add_immediately = is_seeded or (profile.add_learner_path and stall_kind != JOIN_OUTSIDE_CLUSTER)
    other_member_problems = [
        reason for reason in steps.list_health_problems(state, [member.ordinal]) if reason.member is not None
    ]

    if (
        not stall_kind
        or other_member_problems
        or not (add_immediately or state.stability.stall.stalled_seconds >= state.options.stuck_timeout)
    ):
        own_problems = [reason for reason in state.health.reasons if reason.member == member.ordinal]
        return steps.decide_wait_or_stop(
            state,
            *other_member_problems,
            *own_problems,
            Reason("not_voter", f"Member {member.ordinal} is still joining the raft groups.", member.ordinal),
        )
    if stall_kind == JOIN_OUTSIDE_CLUSTER and not is_seeded:
        message = (
            f"Cannot add member {member.ordinal}: its volume already contains data, but the member does not"
            " belong to any of this cluster's raft groups."
        )
        return Hold.from_reasons(Reason("volume_left", message, member.ordinal))

    last_log_indexes = {
        group_name: view.last_log or 0
        for group_name, view in (member.raft or {}).items()
        if group_name not in membership.known_to_groups
    }
    if is_seeded and content.would_fall_behind_log_retention(
        state.observation, state.health, state.stability.write_rate, last_log_indexes, JOIN_DELAY_SECONDS
    ):
        return _cancel_join(
            state, record, "the copied volume is too old for the member to catch up from the raft log"
        )

    address = raft_membership.find_raft_address(membership, state.observation)
    pod_name = state.get_pod_name(member.ordinal)
    if not address:
        message = (
            f"Cannot determine the raft address of {pod_name}: the addresses of the existing members are not"
            " based on their pod names."
        )
        return Hold.from_reasons(Reason("peers_unknown", message))
    if profile.add_learner_path and stall_kind != JOIN_STALLED:
        return _request_membership_change(
            state,
            f"{pod_name}  adding the member as a raft learner",
            protocol.build_add_learner_request(profile, member.id, address),
        )
    return _request_membership_change(
        state,
        f"{pod_name}  making the member a raft voter",
        protocol.build_join_cluster_request(profile, member.id, address, _get_voter_ids(state)),
    )


# Leaving


def choose_action_for_leaving_member(
    state: StepState, record: ScalingRecord, shard_state: ShardState
) -> Action:
    """Return the next action that removes a member from the cluster.

    The steps are: move its message shards away, remove it from the raft groups, stop it, delete its PVC.
    """
    ordinal, pod_name = record.leaving, state.get_pod_name(record.leaving)
    member = members.find_member(state.observation, ordinal)
    if leader_problems := _check_groups_have_leaders(state):
        return steps.decide_wait_or_stop(state, *leader_problems)

    member_id = state.profile.member_id(ordinal)
    if member_id in _get_voter_ids(state):
        if len(_get_voter_ids(state)) < raft_membership.MIN_VOTERS_FOR_REMOVAL:
            return build_scaling_annotation_patch(
                state,
                replace(record, leaving=NO_ORDINAL, joining=ordinal),
                f"{pod_name}  keeping the member instead of removing it: it is already a voter, and the"
                " server cannot remove a voter from a raft group this small",
            )
        if member and (blockers := _check_member_can_leave(state, member)):
            return steps.decide_wait_or_stop(state, *blockers)
        if shard_action := shard_moves.move_shards(state, shard_state, ordinal, _find_metadata_leader(state)):
            return shard_action
        return _request_membership_change(
            state,
            f"{pod_name}  removing the member from every raft group",
            protocol.build_remove_member_request(state.profile, member_id, _get_voter_ids(state)),
        )

    if volume_patch := _retain_leaving_member_volume(state, ordinal):
        return volume_patch
    if member:
        return steps.build_statefulset_patch(
            state, f"{pod_name}  stopping the member", {}, replicas=state.sts.replicas - 1
        )

    finished_record = replace(record, leaving=NO_ORDINAL)
    stop_action = steps.plan_pod_or_pvc_deletion(
        state, state.find_pod(ordinal), f"{pod_name}  stopping the member"
    )
    return (
        stop_action
        or shard_moves.unregister_stopped_member(state, shard_state, ordinal, _find_metadata_leader(state))
        or steps.plan_pvc_deletion(state, ordinal)
        or build_scaling_annotation_patch(state, finished_record, f"{pod_name}  has left the cluster")
    )


def _check_member_can_leave(state: StepState, member: Member) -> list[Reason]:
    membership = raft_membership.build_raft_membership(member, state.observation, state.health)
    blockers = raft_membership.find_replacement_blockers(
        membership, state.observation, state.health, state.options.health_limits
    )
    content_problems = raft_membership.find_missing_data_on_other_members(member.ordinal, state.observation)
    # A member with more records than the leader may be the only one that has all of them.
    content_problems += filter(None, [content.find_unexplained_extra_records(state.observation)])
    return [*content_problems, *blockers, *check_one_staying_member_leads_all_groups(state, [member.ordinal])]


def _retain_leaving_member_volume(state: StepState, ordinal: int) -> Patch | None:
    """Return the Patch that keeps a leaving member's PersistentVolume and marks it as no longer in use.

    The volume then outlives its PVC, and no later deployment or recovery mistakes it for a member's volume.
    Return None if there is no volume, or if it is already patched.
    """
    pv = state.find_bound_volume(ordinal)
    if pv is None:
        return None

    volume = parse_persistent_volume(pv)
    annotations = {
        names.LEFT_RAFT_ANNOTATION: state.get_pod_name(ordinal),
        names.RETIRED_VOLUME_ANNOTATION: volume.pvc_uid,
    }
    if volume.reclaim_policy == "Retain" and annotations.items() <= get_annotations(pv).items():
        return None
    description = (
        f"{state.get_pod_name(ordinal)}  retaining PersistentVolume {pv['metadata']['name']} and marking it"
        " as retired (no longer used by a member)"
    )
    return Patch(
        description, pv, {"metadata": {"annotations": annotations}, **build_reclaim_policy_patch("Retain")}
    )
