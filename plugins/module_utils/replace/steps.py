# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that every replacement shares, whatever the new volume starts with: it begins, sets the claim aside,
stops the pod, waits. Pure.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names, pvc_findings
from ..cluster.model import Member, Pod, Pvc, Reason, StatefulSetView
from ..cluster.names import PHASE_DONE, PHASE_HELD, REPLACING_FINALIZER, ReplacementRecord
from ..operation import model
from ..operation.model import Hold
from ..reasons import get_rule
from ..volumes.model import PersistentVolumeView
from .model import (
    Action,
    AddFinalizer,
    DeleteClaim,
    DiscardCopy,
    ReplaceOptions,
    ReplaceState,
    RetainVolume,
    Stop,
    WriteNote,
)


def build_initial_record(
    m: Member, look: ReplaceState, goal: ReplaceOptions, before: ReplacementRecord | None = None
) -> ReplacementRecord:
    """The note with which a replacement begins, or begins anew with the claim that the member has now."""
    volumes = list(before.volumes) if before else []
    if m.pvc and m.pvc.volume and look.volume is not None:
        volumes.append(m.pvc.volume)

    return ReplacementRecord(
        ordinal=m.ordinal,
        claim=m.pvc.uid if m.pvc else "",
        volumes=tuple(dict.fromkeys(volumes)),
        phase=PHASE_HELD,
        rounds=before.rounds + 1 if before else 1,
        by_copy=goal.use_seed,
        node=m.pod.node if m.pod else "",
        seeds=before.seeds if before else 0,
    )


def build_record_patch(
    sts: StatefulSetView, note: ReplacementRecord | None, members: t.Iterable[Member]
) -> Object:
    """The merge patch that writes the note, and records the claim from which a replaced member serves."""
    patch = names.build_replacement_patch(sts.resource_version, note)
    if note is not None and note.phase == PHASE_DONE:
        replaced = [m.pvc for m in members if m.pvc and m.pvc.uid == note.claim]
        own = pvc_findings.collect_pvc_bindings(replaced)
        patch["metadata"]["annotations"] |= pvc_findings.build_pvc_record_annotation(sts.annotations, own)
    return patch


def retry_replacement(
    m: Member, look: ReplaceState, goal: ReplaceOptions, note: ReplacementRecord, why: str
) -> Action:
    """Begin with the claim that it has now, unless that was tried: each time costs a volume."""
    if note.rounds < model.MAX_PLAN_ATTEMPTS:
        again = build_initial_record(m, look, goal, note)
        unused = isinstance(look.seed_volume, PersistentVolumeView) and not look.seed_volume.pvc_uid
        if not unused:
            return WriteNote(again)
        claim = m.pvc.name if m.pvc else ""
        return DiscardCopy(note.seed, claim, again)

    text = f"member {m.ordinal} {why}, and the replacement has begun {note.rounds} times already"
    if note.volumes:
        text += f"; set aside: {', '.join(note.volumes)}"
    return Hold.from_reasons(Reason("begun_anew", text, m.ordinal))


def retire_pvc(claim: Pvc, look: ReplaceState) -> Action | None:
    """Its volume stays, and no pod can start on the claim; None where that is so as far as it can be."""
    if isinstance(look.volume, Reason):
        return Hold.from_reasons(look.volume)
    if look.volume is not None and look.volume.reclaim_policy != "Retain":
        return RetainVolume(claim.volume, look.volume)
    if claim.terminating:  # a claim that somebody else has deleted takes no finalizer any more
        return None
    return DeleteClaim(claim) if REPLACING_FINALIZER in claim.finalizers else AddFinalizer(claim)


def stop_pod(pod: Pod, look: ReplaceState, goal: ReplaceOptions) -> Action:
    if not pod.terminating:
        return Stop(pod)
    return wait_or_time_out(
        look, goal, Reason("pod_terminating", f"{pod.name} is being deleted", goal.ordinal)
    )


def wait_or_time_out(look: ReplaceState, goal: ReplaceOptions, *reasons: Reason) -> Action:
    """Wait, but less long for what only another operation or somebody's decision puts right."""
    lasting_first = sorted(reasons, key=lambda r: not get_rule(r.code).needs_intervention)
    if (
        look.stall.stalled_seconds >= goal.stuck_timeout
        and get_rule(lasting_first[0].code).needs_intervention
    ):
        return Hold(tuple(lasting_first))
    return model.wait_or_time_out(look.stall, goal.step_timeout, reasons)
