# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims against ordinals: facts in, findings out. What could not be learned never passes."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..cluster import names, pvc_findings
from ..cluster.model import Pvc, PvcMount, Reason
from ..cluster.names import format_pvc_name
from ..cluster.pvc_findings import build_pvc_reason
from ..cluster.views import list_foreign_writers
from ..k8s.quantities import parse_quantity
from .model import (
    PersistentVolumeView,
    PvcTemplate,
    StatefulSetStorageView,
    StorageClassView,
    StorageObservation,
    find_csi_driver,
    find_storage_class,
    find_volume,
)


@dataclass(frozen=True)
class ExpectedPvc:
    """Where the set expects a claim."""

    pvc: str
    ordinal: int
    template: PvcTemplate


@dataclass(frozen=True)
class PvcFindings:
    """Good means that there is no reason."""

    reasons: tuple[Reason, ...]
    concerns: tuple[Reason, ...] = ()
    orphaned_pvcs: tuple[Reason, ...] = ()
    foreign_pvcs: tuple[Reason, ...] = ()


def list_expected_pvcs(owner: StatefulSetStorageView) -> list[ExpectedPvc]:
    """Every claim that the set mounts, by template and ordinal."""
    return [
        ExpectedPvc(format_pvc_name(owner.name, o, each.name), o, each)
        for o in owner.ordinals
        for each in owner.pvc_templates
    ]


def evaluate_pvcs(seen: StorageObservation, min_free_percent: int) -> PvcFindings:
    """Everything that speaks against the claims of one set, and what else is worth knowing."""
    owner = seen.sts
    if owner is None:
        return PvcFindings((Reason("set_missing", "the StatefulSet does not exist"),))

    reasons = [*_check_statefulset(owner), *_list_read_failures(seen)]
    concerns = [
        *pvc_findings.check_retention_policy(owner.deletes_pvcs_when),
        *pvc_findings.check_pvc_record_readable(owner.annotations),
    ]
    for slot in list_expected_pvcs(owner):
        claim = seen.pvcs.get(slot.pvc)
        if claim is None:
            reasons.append(pvc_findings.build_missing_pvc_reason(slot.pvc, slot.ordinal))
            reasons += _check_mounts_by_other_pods(slot, seen.mounts_by_pvc.get(slot.pvc, ()))
            continue

        reasons += _check_member_pvc(claim, slot, seen, owner)
        reasons += pvc_findings.check_free_space(claim, seen.observed_at, min_free_percent)
        concerns += _find_pvc_warnings(claim, slot.template, seen)
        concerns += pvc_findings.check_space_measurable(claim)
        concerns += pvc_findings.check_pvc_not_recreated(claim, owner.annotations)

    concerns += pvc_findings.check_pvcs_recorded(_list_data_pvcs(seen, owner), owner.annotations)
    orphans, strangers = _find_orphaned_and_foreign_pvcs(seen, owner)
    concerns += _check_storage_classes(seen)
    concerns += _check_snapshot_support(seen)
    concerns += orphans
    foreign = [r for r in reasons if r.code == "claim_foreign"] + strangers
    return PvcFindings(tuple(reasons), tuple(concerns), tuple(orphans), tuple(foreign))


def _list_data_pvcs(seen: StorageObservation, owner: StatefulSetStorageView) -> list[Pvc]:
    """The members' claims that hold their data."""
    expected = [
        slot.pvc for slot in list_expected_pvcs(owner) if slot.template.name == owner.data_template_name
    ]
    return [seen.pvcs[name] for name in expected if name in seen.pvcs]


def _check_member_pvc(
    claim: Pvc, slot: ExpectedPvc, seen: StorageObservation, owner: StatefulSetStorageView
) -> t.Iterator[Reason]:
    """What speaks against a member's claim, but for its free space."""
    note = names.read_unfinished_replacement(owner.annotations)
    if note is not None and pvc_findings.is_deleted_by_replacement(claim, note):
        yield pvc_findings.build_unfinished_replacement_reason(note)

    yield from pvc_findings.check_not_terminating(claim, note)
    yield from _check_pvc_matches_template(claim, slot.template)
    yield from _check_pvc_ownership(claim, owner)
    yield from _check_mounts_by_other_pods(slot, claim.mounts)
    yield from pvc_findings.check_bound(claim, _explain_pending_pvc(claim, seen))
    yield from pvc_findings.check_volume_matches_record(claim, owner.annotations)
    yield from _check_bound_volume(claim, seen)
    yield from pvc_findings.check_resize(claim)


def _list_read_failures(seen: StorageObservation) -> t.Iterator[Reason]:
    yield from seen.read_failures
    for found in (*seen.volumes.values(), *seen.storage_classes.values(), seen.snapshot_drivers):
        if isinstance(found, Reason):
            yield found


def _check_statefulset(owner: StatefulSetStorageView) -> t.Iterator[Reason]:
    """Nothing to check is not a good answer."""
    if not owner.ordinals:
        yield Reason("no_members", "the StatefulSet is scaled to zero: there is no claim to check")
    if not owner.pvc_templates:
        yield pvc_findings.NO_PVC_TEMPLATE
    for wanted in owner.pvc_templates:
        if not wanted.is_mounted:
            yield Reason(
                "claim_unused",
                f"no container mounts the claims of template {wanted.name}: what members write is lost with"
                " their pods",
            )


def _check_pvc_matches_template(claim: Pvc, wanted: PvcTemplate) -> t.Iterator[Reason]:
    """Is it the claim that the template asks for?"""
    name = claim.name
    if parse_quantity(claim.requested_size) < parse_quantity(wanted.size):
        yield build_pvc_reason(
            claim, "claim_size", f"{name} asks for {claim.requested_size}, the template for {wanted.size}"
        )

    if wanted.storage_class is not None and claim.storage_class != wanted.storage_class:
        has = claim.storage_class or "none"
        asked = wanted.storage_class or "none"
        yield build_pvc_reason(claim, "claim_class", f"{name} is of class {has}, the template of {asked}")

    if claim.modes != wanted.modes:
        text = f"{name} has {_format_volume_modes(claim.modes)}, the template {_format_volume_modes(wanted.modes)}"
        yield build_pvc_reason(claim, "claim_mode", text)


def _check_pvc_ownership(claim: Pvc, owner: StatefulSetStorageView) -> t.Iterator[Reason]:
    """Has it an ordinal's name, and is not that ordinal's? A claim made by hand has no labels, and is."""
    owners = sorted(told for uid, told in claim.owners.items() if uid not in owner.owner_uids)
    if owners:
        text = f"{claim.name} belongs to {', '.join(owners)}, which is not this set"
        yield build_pvc_reason(claim, "claim_foreign", text)
        return

    labels = []
    for key, ours in owner.selector_labels.items():
        value = claim.labels.get(key, ours)
        if value != ours:
            labels.append(f"{key}={value}")
    if labels:
        text = f"{claim.name} carries {', '.join(sorted(labels))}: it was made for another set"
        yield build_pvc_reason(claim, "claim_foreign", text)


def _check_mounts_by_other_pods(slot: ExpectedPvc, mounted: t.Iterable[PvcMount]) -> t.Iterator[Reason]:
    for pod in list_foreign_writers(mounted, slot.ordinal):
        yield pvc_findings.build_shared_pvc_reason(slot.pvc, slot.ordinal, pod)


def _check_bound_volume(claim: Pvc, seen: StorageObservation) -> t.Iterator[Reason]:
    """Is there a volume behind a bound claim, and is it this claim's?"""
    if claim.phase != "Bound" or not claim.volume:
        return

    bound = f"{claim.name} is bound to volume {claim.volume}"
    found = seen.volumes.get(claim.volume)
    if found is None:
        yield build_pvc_reason(claim, "claim_lost", f"{bound}, which does not exist")
    elif isinstance(found, PersistentVolumeView):
        if found.phase != "Bound":
            yield build_pvc_reason(claim, "claim_lost", f"{bound}, which is {found.phase}")
        elif found.pvc_uid != claim.uid:
            yield build_pvc_reason(claim, "claim_lost", f"{bound}, which is bound to another claim")
        if found.terminating:
            yield build_pvc_reason(
                claim, "claim_terminating", f"volume {claim.volume} of {claim.name} is being deleted"
            )


def _explain_pending_pvc(claim: Pvc, seen: StorageObservation) -> str:
    """What keeps it from being bound: the provisioner's own words, where there are any."""
    if claim.event_message:
        return claim.event_message
    made_by = find_storage_class(claim, seen)
    scheduled = any(m.node for m in claim.mounts)
    if made_by is not None and made_by.waits_for_first_consumer and not scheduled:
        return "its class makes a volume only once a pod is scheduled"
    return "nobody says why"


def _find_pvc_warnings(claim: Pvc, wanted: PvcTemplate, seen: StorageObservation) -> t.Iterator[Reason]:
    found = find_volume(claim, seen)
    if found and found.reclaim_policy == "Delete":
        text = f"data at risk: volume {claim.volume} is deleted with {claim.name}"
        yield build_pvc_reason(claim, "reclaim_delete", text)
    if parse_quantity(claim.requested_size) > parse_quantity(wanted.size):
        text = f"{claim.name} asks for {claim.requested_size}, the template for {wanted.size}"
        yield build_pvc_reason(claim, "claim_larger", text)


def _find_orphaned_and_foreign_pvcs(
    seen: StorageObservation, owner: StatefulSetStorageView
) -> tuple[list[Reason], list[Reason]]:
    """Claims of ordinals that the set does not have: the set's own, and strangers'."""
    orphans: list[Reason] = []
    strangers: list[Reason] = []
    for name, claim in sorted(seen.pvcs.items()):
        if claim.ordinal in owner.ordinals:
            continue
        foreign = list(_check_pvc_ownership(claim, owner))
        strangers += foreign
        if not foreign:
            pods = ", ".join(m.pod for m in claim.mounts)
            then = f"still mounted by {pods}" if pods else "keep it for when the set grows, or delete it"
            orphans.append(build_pvc_reason(claim, "orphan", f"{name} is no member's: {then}"))

    return orphans, strangers


def _check_storage_classes(seen: StorageObservation) -> t.Iterator[Reason]:
    """Classes that are gone, or hold their claims at one size."""
    for name, found in sorted(seen.storage_classes.items()):
        if found is None:
            yield Reason(
                "class_missing", f"StorageClass {name} does not exist: no claim of it can be made or grow"
            )
        elif isinstance(found, StorageClassView) and not found.allows_expansion:
            yield Reason("not_expandable", f"StorageClass {name} does not allow its claims to grow")


def _check_snapshot_support(seen: StorageObservation) -> t.Iterator[Reason]:
    """Drivers whose volumes cannot be snapshotted."""
    if isinstance(seen.snapshot_drivers, Reason):
        return
    why = "no VolumeSnapshotClass names it"
    if seen.snapshot_drivers is None:
        why = "this cluster has no snapshot API"

    keepers = {find_csi_driver(claim, seen) for claim in seen.pvcs.values()}
    drivers = {keeper for keeper in keepers if keeper is not None}
    for name in sorted(drivers - (seen.snapshot_drivers or frozenset())):
        text = f"volumes of {name or 'no CSI driver'} cannot be snapshotted: {why}"
        yield Reason("no_snapshot_class", text)


def _format_volume_modes(modes: frozenset[str]) -> str:
    return "+".join(sorted(modes)) or "none"
