# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the steps that give the surviving members their volumes and start them. Pure."""

from __future__ import annotations

from collections.abc import Container, Iterator

from ...base.aliases import Object
from ...cluster import members, names
from ...cluster.model import Reason
from ...cluster.volumes import member_pvcs, pvc_findings
from ...cluster.volumes.model import parse_persistent_volume
from ...engine import steps
from ...engine.model import Hold
from ...engine.steps import Action, Create, Delete, Done, Patch, StepState
from ...k8s.objects import get_annotations
from ...k8s.storage.volume_specs import build_pv_reservation_patch, build_reclaim_policy_patch
from ..hibernate import decide as hibernate
from .diagnosis import (
    VolumeLossAssessment,
    assess_volume_loss,
    can_survivors_accept_writes,
    check_preconditions,
    detect_volume_loss_from_pvc,
    find_last_known_good_volume,
    has_unused_new_volume,
    is_pvc_in_the_way,
    list_members_to_block,
    list_recreated_pvcs,
    needs_all_members_stopped,
    read_pvc_phase,
)

PVC_PROBLEM_CODES = ("claim_terminating", "claim_lost", "claim_unknown")


def decide_next_recovery_action(
    state: StepState, damage: VolumeLossAssessment, declared_lost: Container[int]
) -> Action:
    """Return the next action of the recovery.

    :param damage: the lost and unbound volumes that were found when the plan was made.
    :param declared_lost: the ordinals of the members whose volumes the user declared lost.
    """
    if not state.completed_writes:
        if (
            assess_volume_loss(state, damage.ordinals, declared_lost).lost_members.keys()
            != damage.lost_members.keys()
        ):
            return Hold.from_reasons(
                Reason(
                    "changed_meanwhile",
                    "Cannot start the recovery: the list of members with lost volumes has changed since this"
                    " run checked the volumes.",
                )
            )
        if blockers := tuple(check_preconditions(state, damage)):
            return Hold(blockers)

    # A deleted PVC takes its volume with it as soon as the member stops.
    for ordinal in (*damage.released_volumes, *list_members_to_block(state, damage)):
        if patch := _decide_how_to_retain_volume(state, ordinal):
            return patch
    if needs_all_members_stopped(state, damage):
        return steps.build_statefulset_patch(
            state,
            "stopping all members by scaling the StatefulSet to 0",
            {},
            **hibernate.build_ordinal_range_spec(damage.ordinals.start, 0),
        )
    if actions := [action for action in _list_steps_for_pvcs(state, damage) if action]:
        return actions[0]
    if not damage.has_surviving_majority:
        return Done("Every volume that was not lost is bound to its member's PVC.")
    return (
        _decide_how_to_start_surviving_members(state, damage)
        or hibernate.restore_client_access(state)
        or _decide_how_to_record_pvcs(state, damage)
        or Done("A majority of the members has elected a leader and accepts writes.")
    )


def _list_steps_for_pvcs(state: StepState, damage: VolumeLossAssessment) -> Iterator[Action | None]:
    """Yield the next action of each step, or None for a step that is done.

    Rebinding comes last: once a member starts, the controller would give the next member an empty volume.
    """
    for ordinal in damage.released_volumes:
        yield None if state.find_pvc(ordinal) else _decide_how_to_reserve_volume(state, ordinal)
    for ordinal in list_members_to_block(state, damage) if damage.has_surviving_majority else ():
        yield _decide_how_to_keep_lost_member_stopped(state, ordinal)
    for ordinal in sorted(damage.released_volumes, key=lambda each: _is_running(state, each)):
        yield _decide_how_to_rebind_volume(state, damage, ordinal)


def _decide_how_to_retain_volume(state: StepState, ordinal: int) -> Patch | None:
    volume = state.find_bound_volume(ordinal)
    if volume and has_unused_new_volume(state, ordinal):
        return _decide_how_to_retire_empty_volume(state, ordinal, volume)
    if volume is None or parse_persistent_volume(volume).reclaim_policy == "Retain":
        return None
    return Patch(
        f"{state.get_pod_name(ordinal)}  setting the reclaim policy of PersistentVolume"
        f" {volume['metadata']['name']} to Retain",
        volume,
        build_reclaim_policy_patch("Retain"),
    )


def _decide_how_to_retire_empty_volume(state: StepState, ordinal: int, volume: Object) -> Patch | None:
    """Return the patch that keeps a later recovery from choosing this volume, if the volume is retained."""
    pod_name = state.get_pod_name(ordinal)
    if names.LEFT_RAFT_ANNOTATION in get_annotations(volume):
        return None
    annotations = {
        names.LEFT_RAFT_ANNOTATION: pod_name,
        names.RETIRED_VOLUME_ANNOTATION: parse_persistent_volume(volume).pvc_uid,
    }
    description = f"{pod_name}  marking the empty PersistentVolume {volume['metadata']['name']} as retired"
    return Patch(description, volume, {"metadata": {"annotations": annotations}})


def _is_running(state: StepState, ordinal: int) -> bool:
    pod = state.find_pod(ordinal)
    return bool(
        pod
        and not names.is_terminating(pod)
        and members.is_pod_running_at_ordinal(state.observation, ordinal)
    )


def _decide_how_to_reserve_volume(state: StepState, ordinal: int) -> Action | None:
    """Return the action that reserves the volume for the member's next PVC; None if none is needed."""
    volume, pvc_name = find_last_known_good_volume(state, ordinal), state.sts.pvc_name(ordinal)
    if volume is None or not parse_persistent_volume(volume).pvc_uid:
        return None
    view, pvc = parse_persistent_volume(volume), state.find_pvc(ordinal)
    recorded = (pvc_findings.parse_pvc_bindings_annotation(state.sts.annotations) or {})[pvc_name]
    # The volume was read after the PVCs, so the next PVC may have bound it in between.
    if view.phase != "Released" and view.pvc_uid != (pvc["metadata"]["uid"] if pvc else recorded.uid):
        return steps.decide_wait_or_stop(
            state, Reason("claim_pending", f"PVC {pvc_name} is being recreated.", ordinal)
        )
    description = f"reserving PersistentVolume {volume['metadata']['name']} for PVC {pvc_name}"
    return Patch(description, volume, build_pv_reservation_patch("", state.namespace, pvc_name))


def _wait_for_other_members(state: StepState, ordinal: int) -> Action | None:
    """Return None once the other members can serve without this one."""
    reasons = [
        each for each in steps.list_health_problems(state, [ordinal]) if each.code not in PVC_PROBLEM_CODES
    ]
    reasons += [
        Reason(
            "not_caught_up",
            f"Member {member.ordinal} is not serving yet: its pod is missing, not Ready or terminating.",
            member.ordinal,
        )
        for member in state.observation.members
        if member.ordinal != ordinal and not members.is_serving(member)
    ]
    return steps.decide_wait_or_stop(state, *reasons) if reasons else None


def _decide_how_to_rebind_volume(
    state: StepState, damage: VolumeLossAssessment, ordinal: int
) -> Action | None:
    """Return the next action that binds a member's PVC to its last known good volume; None when done."""
    volume, pvc = find_last_known_good_volume(state, ordinal), state.find_pvc(ordinal)
    pvc_name = state.sts.pvc_name(ordinal)
    if volume is None:
        message = (
            f"Cannot bind PVC {pvc_name} to the PersistentVolume that member {ordinal} used when it was last"
            " healthy: that volume no longer exists or is no longer safe to use for this member."
        )
        return Hold.from_reasons(Reason("changed_meanwhile", message, ordinal))

    if is_pvc_in_the_way(state, ordinal):
        must_wait = damage.keeps_serving and _is_running(state, ordinal)
        description = f"{state.get_pod_name(ordinal)}  deleting the member's pod"
        return (
            (_wait_for_other_members(state, ordinal) if must_wait else None)
            # The controller's next PVC then binds to this volume, so the other members need not stop.
            or (_decide_how_to_reserve_volume(state, ordinal) if damage.keeps_serving else None)
            # The controller would recreate the pod for as long as the PVC is not Terminating.
            or (None if pvc and names.is_terminating(pvc) else steps.plan_pvc_deletion(state, ordinal))
            or steps.plan_pod_or_pvc_deletion(state, state.find_pod(ordinal), description)
            or steps.plan_pvc_deletion(state, ordinal)
        )
    volume_name = volume["metadata"]["name"]
    if pvc is None:
        new_pvc = member_pvcs.build_from_statefulset(state.statefulset, pvc_name, state.pvcs, volume)
        return Create(f"creating PVC {pvc_name} for PersistentVolume {volume_name}", new_pvc)
    if read_pvc_phase(pvc) != "Bound":
        message = f"PVC {pvc_name} is not bound to PersistentVolume {volume_name} yet."
        return steps.decide_wait_or_stop(state, Reason("claim_pending", message, ordinal))
    is_guarded = member_pvcs.is_guard_requested(state.statefulset, state.pvcs)
    patch = names.build_guard_finalizer_patch(pvc, is_guarded)
    return Patch(f"guarding PVC {pvc_name} against deletion", pvc, patch) if patch else None


def _decide_how_to_record_pvcs(state: StepState, damage: VolumeLossAssessment) -> Patch | None:
    """Return the patch that records the PVCs that were recreated for the members' own volumes."""
    bindings = pvc_findings.collect_pvc_bindings(list_recreated_pvcs(state, damage))
    record = pvc_findings.build_pvc_bindings_annotation(state.sts.annotations, bindings)
    return steps.build_statefulset_patch(state, "recording the new PVCs", record) if bindings else None


def _decide_how_to_keep_lost_member_stopped(state: StepState, ordinal: int) -> Action | None:
    """Return the next action that prevents a member with a lost volume from starting; None when done.

    The member's PVC is kept in Terminating with a finalizer. This works because the StatefulSet controller
    creates no pod whose PVC is terminating.
    """
    pod_name, pvc = state.get_pod_name(ordinal), state.find_pvc(ordinal)
    description = f"{pod_name}  blocking the member from starting"
    if pvc is None:
        return Create(
            description, member_pvcs.build_blocking_pvc(state.statefulset, state.sts.pvc_name(ordinal))
        )

    finalizers = pvc["metadata"].get("finalizers") or []
    if not names.is_terminating(pvc):
        finalizer_patch = {"metadata": {"finalizers": [*finalizers, names.REPLACING_FINALIZER]}}
        return (
            Delete(description, pvc)
            if names.REPLACING_FINALIZER in finalizers
            else Patch(description, pvc, finalizer_patch)
        )

    pod_deletion = steps.plan_pod_or_pvc_deletion(
        state, state.find_pod(ordinal), f"{pod_name}  deleting the member's pod"
    )
    return pod_deletion or (
        None
        if names.has_guard_or_replacement_finalizer(finalizers)
        else steps.plan_pod_or_pvc_deletion(state, pvc, description)
    )


def _decide_how_to_start_surviving_members(state: StepState, damage: VolumeLossAssessment) -> Action | None:
    """Return the next action that starts the members which still have their volumes.

    Return None once these members are healthy and accept writes.
    """
    ordinals = damage.ordinals
    for ordinal in damage.surviving_ordinals:
        if cause := detect_volume_loss_from_pvc(state, ordinal):
            return Hold.from_reasons(
                Reason(
                    "changed_meanwhile",
                    f"The recovery stopped because member {ordinal} has just lost its volume: {cause}.",
                    ordinal,
                )
            )

    if [member.ordinal for member in state.observation.members] != list(
        ordinals
    ) or names.HIBERNATION_ANNOTATION in state.sts.annotations:
        scale_spec = hibernate.build_ordinal_range_spec(ordinals.start, len(ordinals))
        return steps.build_statefulset_patch(
            state,
            f"scaling the StatefulSet back to {len(ordinals)} members",
            {names.HIBERNATION_ANNOTATION: None},
            **scale_spec,
        )
    if pod_creation := steps.plan_next_pod_creation(state, damage.surviving_ordinals):
        return pod_creation
    if not damage.lost_members:
        return steps.check_health_before_next_step(state)

    # Ignore cluster-wide health problems, because the lost members contribute to those.
    survivor_reasons = [
        reason for reason in state.health.reasons if reason.member in damage.surviving_ordinals
    ]
    if survivor_reasons or not can_survivors_accept_writes(state, damage):
        return steps.decide_wait_or_stop(
            state,
            *survivor_reasons,
            Reason("no_leader", "The surviving members have not elected a leader yet."),
        )
    return None
