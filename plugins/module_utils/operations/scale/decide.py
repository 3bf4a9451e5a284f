# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions, plan and next action for scaling the cluster, one member at a time. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...cluster import history, members, names
from ...cluster.health import content
from ...cluster.members import check_no_update_in_progress
from ...cluster.model import Reason
from ...cluster.volumes import data_annotations, pvc_findings
from ...engine import steps
from ...engine.model import Hold
from ...engine.restarts.downtime_estimates import SEED_AGE_SECONDS
from ...engine.steps import Action, Done, Patch, StepState
from ...records import state_annotations
from ...records.state_annotations import NO_ORDINAL, ScalingRecord
from . import joins, peers
from .joins import ScaleOptions, build_scaling_annotation_patch
from .shard_moves import NOTHING_TO_MOVE, ShardState


def read_scaling_progress(state: StepState) -> ScalingRecord | None:
    """Return the progress of an unfinished scaling operation from the StatefulSet, or None."""
    return state_annotations.read_record_from_annotation(
        ScalingRecord, state.sts.annotations, names.SCALING_ANNOTATION
    )


def list_ordinals_to_add(state: StepState, options: ScaleOptions) -> range:
    """Return the ordinals that must still be added to the StatefulSet."""
    sts = state.sts
    return range(sts.first_ordinal + sts.replicas, sts.first_ordinal + options.replicas)


def list_absent_voters(state: StepState, options: ScaleOptions) -> list[int]:
    """Return the ordinals of unwanted voters that the StatefulSet no longer includes, highest first."""
    if options.replicas > state.sts.replicas:
        return []
    ordinals = {
        state.profile.first_ordinal + voter - 1 for group in state.health.groups for voter in group.voters
    }
    end = state.sts.first_ordinal + state.sts.replicas
    return sorted(
        (each for each in ordinals if end <= each <= state_annotations.MAX_PLAUSIBLE_MEMBERS), reverse=True
    )


def list_ordinals_to_remove(state: StepState, options: ScaleOptions) -> list[int]:
    """Return the ordinals that must still be removed from raft or from the StatefulSet.

    Voters without a pod come first, because each of them weakens the quorum. The others go highest first.
    """
    present = [member.ordinal for member in reversed(state.observation.members[options.replicas :])]
    return list_absent_voters(state, options) + present


def _has_desired_members(state: StepState, options: ScaleOptions) -> bool:
    return state.sts.replicas == options.replicas and not list_absent_voters(state, options)


def check_preconditions(state: StepState, options: ScaleOptions) -> Iterator[Reason]:
    """Yield the reasons why scaling cannot start or continue.

    Health is checked only before scaling starts. Afterwards a member may be joining or leaving, and the
    operation waits for that member instead.
    """
    record = read_scaling_progress(state)
    if record is None:
        yield from steps.list_health_problems(state, list_ordinals_to_remove(state, options))
        if _has_desired_members(state, options):
            return
        yield from filter(None, [content.find_unexplained_extra_records(state.observation)])
        yield from _check_statefulset_scalable(state, options)

    voter_count = max((len(group.voters) for group in state.health.groups), default=0)
    if options.replicas == 1 and (
        voter_count > 1 or members.is_pod_running_at_ordinal(state.observation, state.sts.first_ordinal + 1)
    ):
        yield Reason(
            "replicas_too_few",
            "Cannot scale to 1 replica: a second member is a raft voter or is about to become one, and the"
            " server cannot remove a member from a group of two voters.",
        )

    for ordinal in list_ordinals_to_add(state, options):
        if record is None or ordinal not in (record.joining, record.leaving):
            yield from joins.check_no_leftover_pvc(state, ordinal)

    if options.use_seed and list_ordinals_to_add(state, options):
        next_ordinal = list_ordinals_to_add(state, options)[0]
        rate_problem = content.check_write_rate(
            state.stability.write_rate,
            state.observation.snapshot_behavior,
            next_ordinal,
            SEED_AGE_SECONDS + options.replay_seconds,
        )
        yield from filter(None, [rate_problem])
    if not _has_desired_members(state, options):
        yield from joins.check_one_staying_member_leads_all_groups(
            state, list_ordinals_to_remove(state, options)
        )


def _check_statefulset_scalable(state: StepState, options: ScaleOptions) -> Iterator[Reason]:
    yield from (Reason(error.reason, str(error)) for error in check_no_update_in_progress(state.observation))
    if history.has_unfinished_rollout(state.statefulset):
        yield Reason(
            "revisions_differ",
            f"Cannot scale StatefulSet {state.sts.name}: an upgrade or a rollback has not finished.",
        )
    if len(state.statefulset["spec"].get("volumeClaimTemplates") or ()) != 1:
        yield Reason(
            "no_claim_template",
            f"Cannot scale StatefulSet {state.sts.name}: it must have exactly one volumeClaimTemplate.",
        )
    if not peers.build_peer_addresses(state, options.replicas):
        message = (
            f"Cannot scale StatefulSet {state.sts.name}: ConfigMap {state.sts.config_map or '(none)'}"
            " does not list the members by their pod names."
        )
        yield Reason("peers_unknown", message)


def build_plan(state: StepState, options: ScaleOptions) -> list[str]:
    """Return lines that describe which members join and leave; empty if nothing is left to do."""
    sts, record = state.sts, read_scaling_progress(state)
    if record is None and _has_desired_members(state, options):
        return []

    lines = [
        (
            f"{sts.name} is scaled from {sts.replicas + len(list_absent_voters(state, options))} to"
            f" {options.replicas} members; no member restarts, and writes are not interrupted"
        )
    ]
    if record:
        lines.append("an earlier run was interrupted while scaling; its unfinished step is completed first")
    volume_description = "a copy of a healthy voter's volume" if options.use_seed else "an empty volume"
    lines += [
        f"{state.get_pod_name(ordinal)}  joins the cluster with {volume_description}"
        for ordinal in list_ordinals_to_add(state, options)
    ]
    lines += [
        f"{state.get_pod_name(ordinal)}  leaves the raft groups and then stops; its volume is retained"
        for ordinal in list_ordinals_to_remove(state, options)
    ]
    return lines


def decide_next_scaling_action(
    state: StepState, options: ScaleOptions, shard_state: ShardState = NOTHING_TO_MOVE
) -> Action:
    """Return the next action that brings the cluster closer to the desired number of members."""
    sts, record = state.sts, read_scaling_progress(state)
    if record is None:
        return _start_scaling(state, options)

    next_ordinal = sts.first_ordinal + sts.replicas
    if next_ordinal != record.absent and joins.is_voter(state, next_ordinal) and state.find_pvc(next_ordinal):
        description = (
            f"{state.get_pod_name(next_ordinal)}  restarting the member: it is still a voter, but another"
            " user or controller scaled the StatefulSet down"
        )
        return steps.build_statefulset_patch(state, description, {}, replicas=sts.replicas + 1)

    changing_ordinal = max(record.joining, record.leaving)
    was_absent = NO_ORDINAL < record.absent <= record.leaving
    if changing_ordinal != NO_ORDINAL and not was_absent and next_ordinal - changing_ordinal not in (0, 1):
        message = (
            f"Another user or controller scaled StatefulSet {sts.name} to {sts.replicas} replicas during this"
            " operation."
        )
        return Hold.from_reasons(Reason("scaled_back", message))
    if not peers.is_template_unchanged(state, record.template):
        message = (
            f"The pod template of StatefulSet {sts.name} was changed during scaling. Revert that change."
        )
        return Hold.from_reasons(Reason("foreign_change", message))

    if record.leaving != NO_ORDINAL:
        return joins.choose_action_for_leaving_member(state, record, shard_state)
    if record.joining != NO_ORDINAL:
        return joins.choose_action_for_joining_member(state, record, options)

    if ordinals_to_remove := list_ordinals_to_remove(state, options):
        description = f"{state.get_pod_name(ordinals_to_remove[0])}  is the next member to leave"
        return steps.check_health_before_next_step(
            state, ordinals_to_remove
        ) or build_scaling_annotation_patch(
            state, replace(record, leaving=ordinals_to_remove[0]), description
        )
    return (
        peers.choose_action_to_update_peer_list(state, options.replicas)
        or steps.check_health_before_next_step(state)
        or _add_next_member_or_finish(state, record, options)
    )


def _start_scaling(state: StepState, options: ScaleOptions) -> Action:
    sts = state.sts
    if _has_desired_members(state, options):
        return Done(f"{sts.name} has {sts.replicas} members.")
    if gate_action := steps.check_health_before_next_step(state, list_ordinals_to_remove(state, options)):
        return gate_action
    if blockers := tuple(check_preconditions(state, options)):
        return Hold(blockers)

    annotations = {
        names.SCALING_ANNOTATION: state_annotations.serialize_record_for_annotation(
            ScalingRecord(
                sts.partition,
                peers.hash_template_ignoring_config(state),
                absent=min(list_absent_voters(state, options), default=NO_ORDINAL),
            )
        )
    }
    partition_spec = peers.build_partition_spec(state, max(options.replicas, sts.replicas))
    return steps.build_statefulset_patch(
        state,
        "recording the start of scaling; the StatefulSet controller replaces no pods until scaling ends",
        annotations,
        **partition_spec,
    )


def _add_next_member_or_finish(state: StepState, record: ScalingRecord, options: ScaleOptions) -> Action:
    """Return the action that starts the next join or finishes scaling. All members must be healthy."""
    if not list_ordinals_to_add(state, options):
        return _finish_scaling(state, record)

    ordinal = list_ordinals_to_add(state, options)[0]
    if blockers := tuple(joins.check_no_leftover_pvc(state, ordinal)):
        return Hold(blockers)

    recorded_pvcs = pvc_findings.parse_pvc_bindings_annotation(state.sts.annotations) or {}
    recorded_pvcs.pop(state.sts.pvc_name(ordinal), None)  # the entry of an earlier member with this ordinal
    description = f"{state.get_pod_name(ordinal)}  is the next member to join"
    return build_scaling_annotation_patch(
        state,
        replace(record, joining=ordinal),
        description,
        pvc_findings.build_pvc_bindings_annotation({}, recorded_pvcs),
    )


def _finish_scaling(state: StepState, record: ScalingRecord) -> Action:
    """Return the next of the patches that finish scaling.

    Each PVC is first annotated with the new number of members. The last patch records the members' PVCs on
    the StatefulSet and removes the scaling annotation.
    """
    sts = state.sts
    for pvc_name, annotation in data_annotations.build_pvc_annotations_from_members(
        state.observation
    ).items():
        pvc = state.objects.get((steps.PVC_KIND, pvc_name))
        if pvc and (patch := data_annotations.build_annotation_patch(pvc, annotation)):
            return Patch(f"recording on the PVCs that the cluster has {sts.replicas} members", pvc, patch)

    pvc_bindings = pvc_findings.collect_pvc_bindings(
        member.pvc for member in state.observation.members if member.pvc
    )
    annotations = {
        names.SCALING_ANNOTATION: None,
        **pvc_findings.build_pvc_bindings_annotation(sts.annotations, pvc_bindings),
    }
    partition_spec = peers.build_partition_spec(state, sts.replicas if record.partition else 0)
    return steps.build_statefulset_patch(
        state, "recording that scaling has finished", annotations, **partition_spec
    )
