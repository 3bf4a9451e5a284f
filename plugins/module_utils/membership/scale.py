# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Another number of members, one at a time: what is refused, planned and done next. Pure."""

from __future__ import annotations

import typing as t

from ..cluster import content, history, members, names, pvc_findings
from ..cluster.members import check_no_update_in_progress
from ..cluster.model import Reason
from ..operation import state_annotations, steps
from ..operation.downtime_estimates import SEED_AGE_SECONDS
from ..operation.model import Hold
from ..operation.state_annotations import NO_ORDINAL, ScalingRecord
from ..operation.steps import Action, Done, Patch, StepState
from ..volumes import data_annotations
from . import joins, peers
from .joins import ScaleOptions, build_scaling_record_patch
from .shard_moves import NOTHING_TO_MOVE, ShardState


def read_scaling_record(look: StepState) -> ScalingRecord | None:
    """The note of a change that has not ended."""
    return state_annotations.read_record(ScalingRecord, look.sts.annotations, names.SCALING_ANNOTATION)


def list_ordinals_to_add(look: StepState, goal: ScaleOptions) -> range:
    """The ordinals that the set is yet to get."""
    sts = look.sts
    return range(sts.first_ordinal + sts.replicas, sts.first_ordinal + goal.replicas)


def list_ordinals_to_remove(look: StepState, goal: ScaleOptions) -> list[int]:
    """Those that it is to lose, the highest first."""
    return [m.ordinal for m in reversed(look.observation.members[goal.replicas :])]


def check_preconditions(look: StepState, goal: ScaleOptions) -> t.Iterator[Reason]:
    """Why nothing is begun; what was begun may have a member on its way, and waits for it."""
    note = read_scaling_record(look)
    if note is None:
        yield from steps.list_health_problems(look, list_ordinals_to_remove(look, goal))
        if look.sts.replicas == goal.replicas:
            return
        yield from filter(None, [content.find_ambiguous_surplus(look.observation)])
        yield from _check_statefulset_scalable(look, goal)

    voters = max((len(group.voters) for group in look.health.groups), default=0)
    if goal.replicas == 1 and (
        voters > 1 or members.is_ordinal_running(look.observation, look.sts.first_ordinal + 1)
    ):
        yield Reason("replicas_too_few", "a second member votes, or is about to; none leaves a group of two")

    for ordinal in list_ordinals_to_add(look, goal):
        if note is None or ordinal not in (note.joining, note.leaving):
            yield from joins.check_no_leftover_pvc(look, ordinal)

    if goal.use_seed and list_ordinals_to_add(look, goal):
        first = list_ordinals_to_add(look, goal)[0]
        yield from filter(
            None,
            [
                content.check_write_rate(
                    look.stability.write_rate, look.observation.snapshot_behavior, first, SEED_AGE_SECONDS
                )
            ],
        )
    if look.sts.replicas != goal.replicas:
        yield from joins.check_single_remaining_leader(look, list_ordinals_to_remove(look, goal))


def _check_statefulset_scalable(look: StepState, goal: ScaleOptions) -> t.Iterator[Reason]:
    yield from (Reason(each.reason, str(each)) for each in check_no_update_in_progress(look.observation))
    if history.has_unfinished_rollout(look.statefulset):
        yield Reason("revisions_differ", "an update has not come to its end")
    if len(look.statefulset["spec"].get("volumeClaimTemplates") or ()) != 1:
        yield Reason("no_claim_template", "only members with one volume each can come and go")
    if not peers.build_peer_addresses(look, goal.replicas):
        text = f"ConfigMap {look.sts.config_map or '(none)'} does not list the members by their pods' names"
        yield Reason("peers_unknown", text)


def build_plan(look: StepState, goal: ScaleOptions) -> list[str]:
    """Who comes and who goes."""
    sts, note = look.sts, read_scaling_record(look)
    if note is None and sts.replicas == goal.replicas:
        return []

    lines = [f"{sts.name}: from {sts.replicas} to {goal.replicas} members; nobody restarts, and writes go on"]
    if note:
        lines.append("what a run before this one has begun is brought to its end first")
    volume = "a copy of a whole voter's volume" if goal.use_seed else "an empty volume"
    lines += [
        f"{look.get_pod_name(ordinal)}  joins on {volume}" for ordinal in list_ordinals_to_add(look, goal)
    ]
    lines += [
        f"{look.get_pod_name(ordinal)}  leaves, then stops; its volume is kept"
        for ordinal in list_ordinals_to_remove(look, goal)
    ]
    return lines


def decide(look: StepState, goal: ScaleOptions, shards: ShardState = NOTHING_TO_MOVE) -> Action:
    """The next action."""
    sts, note = look.sts, read_scaling_record(look)
    if note is None:
        return _start_scaling(look, goal)

    above = sts.first_ordinal + sts.replicas
    if joins.is_voter(look, above) and look.find_pvc(above):
        line = f"{look.get_pod_name(above)}  votes, and was scaled away by somebody: it starts again"
        return steps.build_statefulset_patch(look, line, {}, replicas=sts.replicas + 1)

    on_its_way = max(note.joining, note.leaving)
    if on_its_way != NO_ORDINAL and above - on_its_way not in (0, 1):
        return Hold.from_reasons(
            Reason("scaled_back", f"somebody has scaled {sts.name} to {sts.replicas} meanwhile")
        )
    if not peers.is_template_unchanged(look, note.template):
        return Hold.from_reasons(
            Reason("foreign_change", "somebody has changed the pod template meanwhile; undo that")
        )

    if note.leaving != NO_ORDINAL:
        return joins.decide_leave(look, note, shards)
    if note.joining != NO_ORDINAL:
        return joins.decide_join(look, note, goal)

    if last := list_ordinals_to_remove(look, goal):
        line = f"{look.get_pod_name(last[0])}  is to leave"
        return steps.check_health_gate(look, last) or build_scaling_record_patch(
            look, note._replace(leaving=last[0]), line
        )
    return (
        peers.decide_peer_list_update(look, goal.replicas)
        or steps.check_health_gate(look)
        or _add_next_member_or_finish(look, note, goal)
    )


def _start_scaling(look: StepState, goal: ScaleOptions) -> Action:
    sts = look.sts
    if sts.replicas == goal.replicas:
        return Done(f"{sts.name} has {sts.replicas} members")
    if shut := steps.check_health_gate(look, list_ordinals_to_remove(look, goal)):
        return shut
    if against := tuple(check_preconditions(look, goal)):
        return Hold(against)

    note = {
        names.SCALING_ANNOTATION: state_annotations.serialize_record(
            ScalingRecord(sts.partition, peers.hash_template_ignoring_config(look))
        )
    }
    guard = peers.build_partition_spec(look, max(goal.replicas, sts.replicas))
    return steps.build_statefulset_patch(
        look, "the change is noted; the controller replaces no pod meanwhile", note, **guard
    )


def _add_next_member_or_finish(look: StepState, note: ScalingRecord, goal: ScaleOptions) -> Action:
    """All that are there have proven themselves: one more comes, or it ends."""
    if not list_ordinals_to_add(look, goal):
        return _finish_scaling(look, note)

    ordinal = list_ordinals_to_add(look, goal)[0]
    if against := tuple(joins.check_no_leftover_pvc(look, ordinal)):
        return Hold(against)

    recorded = pvc_findings.read_pvc_record(look.sts.annotations) or {}
    recorded.pop(look.sts.pvc_name(ordinal), None)  # of whoever had this ordinal before
    line = f"{look.get_pod_name(ordinal)}  is to join"
    return build_scaling_record_patch(
        look, note._replace(joining=ordinal), line, pvc_findings.build_pvc_record_annotation({}, recorded)
    )


def _finish_scaling(look: StepState, note: ScalingRecord) -> Action:
    """The claims say how many members there are now, and the set on which claims they stand."""
    sts = look.sts
    for name, wrote in data_annotations.build_annotations_from_members(look.observation).items():
        claim = look.objects.get((steps.PVC_KIND, name))
        if claim and (patch := data_annotations.build_annotation_patch(claim, wrote)):
            return Patch(f"the claims say that there are {sts.replicas} members", claim, patch)

    own = pvc_findings.collect_pvc_bindings(m.pvc for m in look.observation.members if m.pvc)
    ended = {names.SCALING_ANNOTATION: None, **pvc_findings.build_pvc_record_annotation(sts.annotations, own)}
    at_rest = peers.build_partition_spec(look, sts.replicas if note.partition else 0)
    return steps.build_statefulset_patch(look, "the change has ended", ended, **at_rest)
