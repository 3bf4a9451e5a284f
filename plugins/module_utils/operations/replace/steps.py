# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that every replacement needs, with or without a seed: start, retire the PVC, stop the pod, wait.

All functions are pure.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...base.aliases import Object
from ...base.reasons import get_rule
from ...cluster import names
from ...cluster.model import Member, Pod, Pvc, Reason, StatefulSetView
from ...cluster.names import REPLACING_FINALIZER
from ...cluster.volumes import pvc_findings
from ...cluster.volumes.model import PersistentVolumeView
from ...engine import model
from ...engine.model import Hold
from ...records.state_annotations import PHASE_DONE, PHASE_HELD, ReplacementRecord
from .model import (
    Action,
    AddFinalizer,
    DeleteMemberPvc,
    DiscardCopy,
    ReplaceOptions,
    ReplaceState,
    RetainVolume,
    SaveReplacementRecord,
    StopMember,
)


def build_initial_replacement_record(
    member: Member, state: ReplaceState, options: ReplaceOptions, previous: ReplacementRecord | None = None
) -> ReplacementRecord:
    """Return the progress record with which a replacement of the member's current PVC starts.

    :param previous: the record of the previous attempt, if this is a retry.
    """
    volumes = list(previous.volumes) if previous else []
    if member.pvc and member.pvc.volume and state.volume is not None:
        volumes.append(member.pvc.volume)

    return ReplacementRecord(
        ordinal=member.ordinal,
        claim=member.pvc.uid if member.pvc else "",
        volumes=tuple(dict.fromkeys(volumes)),
        phase=PHASE_HELD,
        rounds=previous.rounds + 1 if previous else 1,
        by_copy=options.use_seed,
        node=member.pod.node if member.pod else "",
        discard_messages=options.discard_messages,
        seeds=previous.seeds if previous else 0,
    )


def build_progress_annotation_patch(
    sts: StatefulSetView, record: ReplacementRecord | None, members: Iterable[Member]
) -> Object:
    """Return the patch that stores the replacement's progress in an annotation on the StatefulSet.

    When the replacement is done, the patch also records the member's new PVC.
    """
    patch = names.build_replacement_annotation_patch(sts.resource_version, record)
    if record is not None and record.phase == PHASE_DONE:
        new_pvcs = [member.pvc for member in members if member.pvc and member.pvc.uid == record.claim]
        bindings = pvc_findings.collect_pvc_bindings(new_pvcs)
        patch["metadata"]["annotations"] |= pvc_findings.build_pvc_bindings_annotation(
            sts.annotations, bindings
        )
    return patch


def retry_replacement(
    member: Member, state: ReplaceState, options: ReplaceOptions, record: ReplacementRecord, problem: str
) -> Action:
    """Return the action that starts another attempt, or a Hold after the last allowed attempt.

    Attempts are limited because each attempt leaves a retained volume behind.

    :param problem: what went wrong, worded to follow "Member N".
    """
    if record.rounds < model.MAX_PLAN_ATTEMPTS:
        return start_next_attempt(member, state, options, record, problem)
    return stop_after_last_attempt(record, problem)


def start_next_attempt(
    member: Member, state: ReplaceState, options: ReplaceOptions, record: ReplacementRecord, problem: str
) -> Action:
    """Return the action that starts another attempt, which replaces the member's current PVC."""
    new_record = build_initial_replacement_record(member, state, options, record)
    if isinstance(state.seed_volume, PersistentVolumeView) and not state.seed_volume.pvc_uid:
        return DiscardCopy(record.seed, member.pvc.name if member.pvc else "", new_record)
    return SaveReplacementRecord(new_record, problem)


def stop_after_last_attempt(record: ReplacementRecord, problem: str, hint: str = "") -> Hold:
    """Return the Hold that ends the run, with the volumes that the attempts have left behind."""
    message = (
        f"Member {record.ordinal} {problem}. The replacement has already been attempted {record.rounds}"
        " times."
    )
    if record.volumes:
        message += f" These PersistentVolumes are retained: {', '.join(record.volumes)}."
    return Hold.from_reasons(Reason("begun_anew", message, record.ordinal, hint=hint))


def retain_volume_and_delete_pvc(pvc: Pvc, state: ReplaceState) -> Action | None:
    """Return the next action towards deleting the PVC while keeping its PersistentVolume.

    The steps are: set the reclaim policy to Retain, add a finalizer, delete the PVC. The finalizer keeps the
    PVC in Terminating, so no new pod can start with it. Return None once no step is left.
    """
    if isinstance(state.volume, Reason):
        return Hold.from_reasons(state.volume)
    if state.volume is not None and state.volume.reclaim_policy != "Retain":
        return RetainVolume(pvc.volume, state.volume)
    if pvc.terminating:  # if another client deleted the PVC, it is too late to add a finalizer
        return None
    return DeleteMemberPvc(pvc) if REPLACING_FINALIZER in pvc.finalizers else AddFinalizer(pvc)


def stop_pod(pod: Pod, state: ReplaceState, options: ReplaceOptions) -> Action:
    """Return the action that deletes the pod, or that waits for it if it is already terminating."""
    if not pod.terminating:
        return StopMember(pod)
    return wait_or_time_out(
        state, options, Reason("pod_terminating", f"Pod {pod.name} is still terminating.", options.ordinal)
    )


def wait_or_time_out(state: ReplaceState, options: ReplaceOptions, *reasons: Reason) -> Action:
    """Return a Wait action for these reasons, or a Hold that stops the run after a timeout.

    Problems that only an administrator or another operation can fix use the shorter ``stuck_timeout``.
    """
    sorted_reasons = sorted(reasons, key=lambda reason: not get_rule(reason.code).needs_intervention)
    if (
        state.stall.stalled_seconds >= options.stuck_timeout
        and get_rule(sorted_reasons[0].code).needs_intervention
    ):
        return Hold(tuple(sorted_reasons))
    return model.decide_wait_or_timeout(state.stall, options.step_timeout, reasons)
