# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the highest ordinal joins the raft groups, and how it leaves them. Pure.

Who has left never votes from that volume again: its claim is deleted, so that no pod meets it; the volume is
marked; and nobody is made a voter who has data that is not this change's own copy.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import content, members, names
from ..cluster.model import Member, Reason
from ..cluster.raft import get_leader_views
from ..copies.commit_index import choose_voter_to_copy
from ..k8s.volume_specs import build_reclaim_policy_patch
from ..operation import pod_specs, raft_membership, state_annotations, steps
from ..operation.downtime_estimates import MAX_SEEDS_PER_RUN
from ..operation.model import Hold
from ..operation.raft_membership import JOIN_OUTSIDE_CLUSTER, JOIN_STALLED, RaftMembership
from ..operation.state_annotations import NO_ORDINAL, ScalingRecord
from ..operation.steps import Action, Ask, Create, Patch, StepState, WriteAction
from ..server import protocol
from ..volumes.model import parse_persistent_volume
from . import shard_moves
from .shard_moves import ShardState

JOIN_DELAY_SECONDS = 2.0  # from the look that a join stands on until every group sends its log


class ScaleOptions(t.NamedTuple):
    """How many members, and whether a new one starts on a copy."""

    replicas: int
    use_seed: bool = False


@dataclass(frozen=True)
class MakeSeed(WriteAction):
    """Copy a whole voter's volume, prove the copy, and note it; many writes."""

    source: Member
    record: ScalingRecord


@dataclass(frozen=True)
class HandOverSeed(WriteAction):
    """Have the copy wait for the new member's claim."""

    record: ScalingRecord


def build_scaling_record_patch(
    look: StepState, note: ScalingRecord, line: str, more: t.Mapping[str, str] | None = None
) -> Patch:
    """Write the note. :param more: other annotations of the set."""
    return steps.build_statefulset_patch(
        look, line, {names.SCALING_ANNOTATION: state_annotations.serialize_record(note), **(more or {})}
    )


def is_voter(look: StepState, ordinal: int) -> bool:
    """Has it a vote in any group, whether the set has it or not?"""
    return look.profile.member_id(ordinal) in _get_voter_ids(look)


def check_no_leftover_pvc(look: StepState, ordinal: int) -> t.Iterator[Reason]:
    """A claim that a new member would meet: nobody knows what it would remember."""
    if look.find_pvc(ordinal) and not is_voter(look, ordinal):
        text = f"claim {look.sts.pvc_name(ordinal)} is there already, and a new member starts on no old data"
        yield Reason("volume_left", text, ordinal)


def check_single_remaining_leader(look: StepState, going: t.Container[int] = ()) -> t.Iterator[Reason]:
    """Why nobody could be asked to change every group. :param going: ordinals that are to leave."""
    leaders = {group.leader for group in look.health.groups}
    leading = [m.ordinal for m in look.observation.members if m.id in leaders]
    if len(leading) > 1:
        yield Reason("join_blocked", f"joining and leaving need one leader, and members {leading} lead")
    elif leading and leading[0] in going:
        yield Reason("member_leads", f"member {leading[0]} is to leave, and leads", leading[0])


def _check_groups_have_leaders(look: StepState) -> list[Reason]:
    """Why it is not known who votes."""
    if look.can_accept_writes:
        return []
    return steps.list_health_problems(look) or [Reason("no_leader", "not every group has a leader")]


def _request_membership_change(look: StepState, line: str, call: protocol.GrpcCall) -> Action:
    if apart := list(check_single_remaining_leader(look)):
        return steps.wait_or_stop(look, *apart)
    return Ask(line, _find_metadata_leader(look), call)


def _find_metadata_leader(look: StepState) -> int:
    """Return the ordinal that leads the raft group with the cluster's metadata. Every group must be led."""
    leaders = {group.name: group.leader for group in look.health.groups}
    leader = leaders.get(look.profile.kv_raft_group, look.health.groups[0].leader)
    return next(m.ordinal for m in look.observation.members if m.id == leader)


def _get_voter_ids(look: StepState) -> set[int]:
    """Raft ids of all that have a vote in any group."""
    return {
        i
        for head in get_leader_views(look.observation, look.health).values()
        for config in head.voters
        for i in config
    }


# Joining


def decide_join(look: StepState, note: ScalingRecord, goal: ScaleOptions) -> Action:
    """The next action for the member that joins; one that is no longer wanted leaves again."""
    ordinal = note.joining
    claim = look.find_pvc(ordinal)
    if claim is None and note.seed:
        return _bind_seed_to_pvc(look, note)
    if ordinal >= look.sts.first_ordinal + goal.replicas:
        return _cancel_join(look, note, "is not wanted any more")
    if claim is None:
        return _decide_seed_copy(look, note) if goal.use_seed else _create_member_pvc(look, ordinal)

    volume = look.find_bound_volume(ordinal)
    if volume and names.LEFT_RAFT_ANNOTATION in (volume["metadata"].get("annotations") or {}):
        return _cancel_join(
            look, note, f"has met volume {volume['metadata']['name']} of a member that has left"
        )

    m = members.find_member(look.observation, ordinal)
    if m is None:
        return _start_new_member(look, note, claim)
    if unled := _check_groups_have_leaders(look):
        return steps.wait_or_stop(look, *unled)

    membership = raft_membership.build_raft_membership(m, look.observation, look.health)
    if membership.voter_in_groups != membership.leader_statuses.keys():
        return _add_to_raft_groups(look, note, membership)
    line = f"{look.get_pod_name(ordinal)}  votes in every group, and has proven itself"
    return steps.check_health_gate(look) or build_scaling_record_patch(
        look, note._replace(joining=NO_ORDINAL, seed=""), line
    )


def _cancel_join(look: StepState, note: ScalingRecord, why: str) -> Patch:
    back = note._replace(joining=NO_ORDINAL, leaving=note.joining, seed="")
    return build_scaling_record_patch(look, back, f"{look.get_pod_name(note.joining)}  {why}")


def _decide_seed_copy(look: StepState, note: ScalingRecord) -> Action:
    made = sum(
        isinstance(each, MakeSeed) and each.record.joining == note.joining for each in look.completed_writes
    )
    if made >= MAX_SEEDS_PER_RUN:
        text = f"{made} copies were too old for the log before member {note.joining} could join on one"
        return Hold.from_reasons(Reason("log_window", text, note.joining))

    source = choose_voter_to_copy(look.observation, look.health, look.options.health_limits)
    if isinstance(source, Reason):
        return steps.wait_or_stop(look, source)
    line = f"{look.get_pod_name(note.joining)}  gets copy {made + 1} of the volume of member {source.ordinal}"
    return steps.check_health_gate(look) or MakeSeed(line, source, note)


def _bind_seed_to_pvc(look: StepState, note: ScalingRecord) -> Action:
    live = look.objects.get((steps.PV_KIND, note.seed))
    if live is None:
        return build_scaling_record_patch(look, note._replace(seed=""), f"the copy on {note.seed} is gone")

    volume = parse_persistent_volume(live)
    wanted = look.namespace, look.sts.pvc_name(note.joining)
    if (volume.pvc_namespace, volume.pvc) != wanted:
        return HandOverSeed(f"{look.get_pod_name(note.joining)}  the copy waits for its claim", note)
    if volume.pvc_uid:
        return _cancel_join(look, note, "has lost its claim")
    return _create_member_pvc(look, note.joining, volumeName=note.seed)


def _create_member_pvc(look: StepState, ordinal: int, **spec: str) -> Create:
    """As the controller would make it, and guarded where the others are."""
    (template,) = look.statefulset["spec"]["volumeClaimTemplates"]
    first = look.find_pvc(look.sts.first_ordinal)
    meta = {
        "name": look.sts.pvc_name(ordinal),
        "finalizers": [names.GUARD_FINALIZER] if first and names.has_guard_finalizer(first) else [],
    }
    made = pod_specs.build_member_pvc(look.statefulset, template, meta)
    return Create(f"{look.get_pod_name(ordinal)}  gets its claim", {**made, "spec": {**made["spec"], **spec}})


def _start_new_member(look: StepState, note: ScalingRecord, claim: Object) -> Action:
    """Who starts empty, and finds no leader, founds a cluster of its own."""
    if against := _check_groups_have_leaders(look) or list(check_single_remaining_leader(look)):
        return steps.wait_or_stop(look, *against)
    if note.seed and claim.get("status", {}).get("phase") != "Bound":
        return steps.wait_or_stop(look, Reason("claim_pending", "the claim waits for the copy", note.joining))
    return steps.build_statefulset_patch(
        look, f"{look.get_pod_name(note.joining)}  starts", {}, replicas=look.sts.replicas + 1
    )


def _add_to_raft_groups(look: StepState, note: ScalingRecord, membership: RaftMembership) -> Action:
    """One that starts empty may join by itself, and is given time for it."""
    m, profile = membership.member, look.profile
    seeded = bool(note.seed) and m.pvc is not None and m.pvc.volume == note.seed
    half = raft_membership.classify_stalled_join(
        membership, look.options.health_limits, bool(profile.add_learner_path)
    )
    at_once = seeded or (profile.add_learner_path and half != JOIN_OUTSIDE_CLUSTER)
    others = [r for r in steps.list_health_problems(look, [m.ordinal]) if r.member is not None]

    if (
        not half
        or others
        or not (at_once or look.stability.stall.stalled_seconds >= look.options.stuck_timeout)
    ):
        own = [r for r in look.health.reasons if r.member == m.ordinal]
        return steps.wait_or_stop(
            look, *others, *own, Reason("not_voter", f"member {m.ordinal} joins", m.ordinal)
        )
    if half == JOIN_OUTSIDE_CLUSTER and not seeded:
        return Hold.from_reasons(
            Reason("volume_left", f"member {m.ordinal} has data, and no group knows it", m.ordinal)
        )

    ends = {
        name: view.last_log or 0
        for name, view in (m.raft or {}).items()
        if name not in membership.known_to_groups
    }
    if seeded and content.would_miss_log_window(
        look.observation, look.health, look.stability.write_rate, ends, JOIN_DELAY_SECONDS
    ):
        return _cancel_join(look, note, "has a copy that is too old for the log by now")

    address, name = (
        raft_membership.find_raft_address(membership, look.observation),
        look.get_pod_name(m.ordinal),
    )
    if not address:
        return Hold.from_reasons(
            Reason("peers_unknown", "raft does not know the members by their pods' names")
        )
    if profile.add_learner_path and half != JOIN_STALLED:
        return _request_membership_change(
            look, f"{name}  is made a learner", protocol.build_add_learner_call(profile, m.id, address)
        )
    return _request_membership_change(
        look,
        f"{name}  is made a voter",
        protocol.build_join_call(profile, m.id, address, _get_voter_ids(look)),
    )


# Leaving


def decide_leave(look: StepState, note: ScalingRecord, shards: ShardState) -> Action:
    """Return the next action for a leaving member: move its shards, leave raft, stop, delete its PVC."""
    ordinal, name = note.leaving, look.get_pod_name(note.leaving)
    m = members.find_member(look.observation, ordinal)
    if unled := _check_groups_have_leaders(look):
        return steps.wait_or_stop(look, *unled)

    member = look.profile.member_id(ordinal)
    if member in _get_voter_ids(look):
        if len(_get_voter_ids(look)) < raft_membership.MIN_VOTERS_FOR_REMOVAL:
            return build_scaling_record_patch(
                look, note._replace(leaving=NO_ORDINAL, joining=ordinal), f"{name}  votes already, and stays"
            )
        if m and (against := _check_member_can_leave(look, m)):
            return steps.wait_or_stop(look, *against)
        if first := shard_moves.move_shards(look, shards, ordinal, _find_metadata_leader(look)):
            return first
        return _request_membership_change(
            look,
            f"{name}  leaves every group",
            protocol.build_leave_call(look.profile, member, _get_voter_ids(look)),
        )

    if first := _retire_volume(look, ordinal):
        return first
    if m:
        return steps.build_statefulset_patch(look, f"{name}  stops", {}, replicas=look.sts.replicas - 1)

    gone = note._replace(leaving=NO_ORDINAL)
    stops = steps.plan_deletion(look, look.find_pod(ordinal), f"{name}  stops")
    return (
        stops
        or shard_moves.unregister_stopped_member(look, shards, ordinal, _find_metadata_leader(look))
        or steps.plan_pvc_deletion(look, ordinal)
        or build_scaling_record_patch(look, gone, f"{name}  has left")
    )


def _check_member_can_leave(look: StepState, m: Member) -> list[Reason]:
    membership = raft_membership.build_raft_membership(m, look.observation, look.health)
    against = raft_membership.find_replacement_blockers(
        membership, look.observation, look.health, look.options.health_limits
    )
    lacking = raft_membership.find_other_members_missing_records(m.ordinal, look.observation)
    lacking += filter(
        None, [content.find_ambiguous_surplus(look.observation)]
    )  # it may be the one that has it all
    return [*lacking, *against, *check_single_remaining_leader(look, [m.ordinal])]


def _retire_volume(look: StepState, ordinal: int) -> Patch | None:
    """Its volume outlives the claim, and no deployment or recovery takes it for a member's."""
    volume = look.find_bound_volume(ordinal)
    if volume is None:
        return None

    seen = parse_persistent_volume(volume)
    marks = {
        names.LEFT_RAFT_ANNOTATION: look.get_pod_name(ordinal),
        names.RETIRED_VOLUME_ANNOTATION: seen.pvc_uid,
    }
    if (
        seen.reclaim_policy == "Retain"
        and marks.items() <= (volume["metadata"].get("annotations") or {}).items()
    ):
        return None
    line = f"{look.get_pod_name(ordinal)}  its volume {volume['metadata']['name']} is kept, and marked"
    return Patch(line, volume, {"metadata": {"annotations": marks}, **build_reclaim_policy_patch("Retain")})
