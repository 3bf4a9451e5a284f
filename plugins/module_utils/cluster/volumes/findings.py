# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the observed PVCs against those that the StatefulSet expects.

Anything that could not be read counts as a failed check.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from ...k8s.quantities import parse_quantity
from ...records.names import format_pvc_name
from .. import names
from ..model import Pvc, PvcMount, Reason
from ..views import list_other_pods_writing_to_pvc
from . import pvc_findings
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
from .pvc_findings import build_pvc_finding


@dataclass(frozen=True)
class ExpectedPvc:
    """A PVC that the StatefulSet expects to exist: one for each ordinal and volumeClaimTemplate."""

    pvc: str  # the PVC's name
    ordinal: int
    template: PvcTemplate


@dataclass(frozen=True)
class PvcFindings:
    """The result of checking the PVCs. The check passes if ``reasons`` is empty."""

    reasons: tuple[Reason, ...]
    concerns: tuple[Reason, ...] = ()  # warnings, which do not fail the check
    orphaned_pvcs: tuple[Reason, ...] = ()
    foreign_pvcs: tuple[Reason, ...] = ()


def list_expected_pvcs(sts: StatefulSetStorageView) -> list[ExpectedPvc]:
    """Return the PVCs that the StatefulSet expects, ordered by ordinal and then by template."""
    return [
        ExpectedPvc(format_pvc_name(sts.name, ordinal, template.name), ordinal, template)
        for ordinal in sts.ordinals
        for template in sts.pvc_templates
    ]


def evaluate_pvcs(observation: StorageObservation, min_free_percent: int) -> PvcFindings:
    """Return the failed checks and the warnings for the PVCs of one StatefulSet."""
    sts = observation.sts
    if sts is None:
        return PvcFindings((Reason("set_missing", "The StatefulSet does not exist."),))

    reasons = [*_check_statefulset_uses_pvcs(sts), *_list_read_failures(observation)]
    concerns = [
        *pvc_findings.check_retention_policy(sts.deletes_pvcs_when),
        *pvc_findings.check_pvc_annotation_is_valid(sts.annotations),
    ]
    for expected in list_expected_pvcs(sts):
        pvc = observation.pvcs.get(expected.pvc)
        if pvc is None:
            reasons.append(pvc_findings.build_missing_pvc_finding(expected.pvc, expected.ordinal))
            reasons += _check_mounts_by_other_pods(expected, observation.mounts_by_pvc.get(expected.pvc, ()))
            continue

        reasons += _check_member_pvc(pvc, expected, observation, sts)
        reasons += pvc_findings.check_free_space(pvc, observation.observed_at, min_free_percent)
        concerns += _find_pvc_warnings(pvc, expected.template, observation)
        concerns += pvc_findings.check_space_measurable(pvc)
        concerns += pvc_findings.check_pvc_not_recreated(pvc, sts.annotations)

    concerns += pvc_findings.check_pvcs_listed_in_annotation(
        _list_data_pvcs(observation, sts), sts.annotations
    )
    orphaned, foreign_non_members = _find_orphaned_and_foreign_pvcs(observation, sts)
    concerns += _check_storage_classes(observation)
    concerns += _check_snapshot_support(observation)
    concerns += orphaned
    foreign = [reason for reason in reasons if reason.code == "claim_foreign"] + foreign_non_members
    return PvcFindings(tuple(reasons), tuple(concerns), tuple(orphaned), tuple(foreign))


def _list_data_pvcs(observation: StorageObservation, sts: StatefulSetStorageView) -> list[Pvc]:
    """Return the existing PVCs that store the members' data."""
    pvc_names = [
        expected.pvc
        for expected in list_expected_pvcs(sts)
        if expected.template.name == sts.data_template_name
    ]
    return [observation.pvcs[name] for name in pvc_names if name in observation.pvcs]


def _check_member_pvc(
    pvc: Pvc, expected: ExpectedPvc, observation: StorageObservation, sts: StatefulSetStorageView
) -> Iterator[Reason]:
    """Yield every problem with a member's PVC, except low free space."""
    replacement = names.read_unfinished_replacement(sts.annotations)
    if replacement is not None and pvc_findings.is_deleted_by_replacement(pvc, replacement):
        yield pvc_findings.build_unfinished_replacement_finding(replacement)

    yield from pvc_findings.check_pvc_not_terminating(pvc, replacement)
    yield from _check_pvc_matches_template(pvc, expected.template)
    yield from _check_pvc_ownership(pvc, sts)
    yield from _check_mounts_by_other_pods(expected, pvc.mounts)
    yield from pvc_findings.check_pvc_is_bound(pvc, _explain_pending_pvc(pvc, observation))
    yield from pvc_findings.check_pvc_volume_unchanged(pvc, sts.annotations)
    yield from _check_bound_volume(pvc, observation)
    yield from pvc_findings.check_pvc_resize_finished(pvc)


def _list_read_failures(observation: StorageObservation) -> Iterator[Reason]:
    yield from observation.read_failures
    for value in (
        *observation.volumes.values(),
        *observation.storage_classes.values(),
        observation.snapshot_drivers,
    ):
        if isinstance(value, Reason):
            yield value


def _check_statefulset_uses_pvcs(sts: StatefulSetStorageView) -> Iterator[Reason]:
    """Yield a reason if the StatefulSet has no PVCs to check, or has PVCs that no container mounts."""
    if not sts.ordinals:
        yield Reason(
            "no_members", f"StatefulSet {sts.name} is scaled to zero, so there are no PVCs to check."
        )
    if not sts.pvc_templates:
        yield pvc_findings.NO_PVC_TEMPLATE
    for template in sts.pvc_templates:
        if not template.is_mounted:
            yield Reason(
                "claim_unused",
                f"No container mounts the PVCs of volumeClaimTemplate {template.name}, so a member's data is"
                " lost when its pod is deleted.",
            )


def _check_pvc_matches_template(pvc: Pvc, template: PvcTemplate) -> Iterator[Reason]:
    """Yield a reason if the PVC is smaller than its template, or differs in StorageClass or modes."""
    name = pvc.name
    if parse_quantity(pvc.requested_size) < parse_quantity(template.size):
        yield build_pvc_finding(
            pvc,
            "claim_size",
            f"PVC {name} requests {pvc.requested_size}, less than the {template.size} in its"
            " volumeClaimTemplate.",
            size=template.size,
        )

    if template.storage_class is not None and pvc.storage_class != template.storage_class:
        actual_class = pvc.storage_class or "none"
        expected_class = template.storage_class or "none"
        yield build_pvc_finding(
            pvc,
            "claim_class",
            f"PVC {name} has StorageClass {actual_class}, but its volumeClaimTemplate has {expected_class}.",
        )

    if pvc.modes != template.modes:
        message = (
            f"PVC {name} has the access and volume modes {_format_volume_modes(pvc.modes)}, but its"
            f" volumeClaimTemplate has {_format_volume_modes(template.modes)}."
        )
        yield build_pvc_finding(pvc, "claim_mode", message)


def _check_pvc_ownership(pvc: Pvc, sts: StatefulSetStorageView) -> Iterator[Reason]:
    """Yield a reason if the PVC's owners or labels show that it does not belong to this StatefulSet.

    A PVC without labels is accepted, because it may have been created by hand.
    """
    foreign_owners = sorted(owner for uid, owner in pvc.owners.items() if uid not in sts.owner_uids)
    if foreign_owners:
        message = (
            f"PVC {pvc.name} is owned by {', '.join(foreign_owners)}, not by the current"
            f" StatefulSet {sts.name}."
        )
        yield build_pvc_finding(pvc, "claim_foreign", message)
        return

    conflicting_labels = []
    for key, expected_value in sts.selector_labels.items():
        value = pvc.labels.get(key, expected_value)
        if value != expected_value:
            conflicting_labels.append(f"{key}={value}")
    if conflicting_labels:
        message = (
            f"PVC {pvc.name} is labelled {', '.join(sorted(conflicting_labels))}, so it was created for"
            " another StatefulSet."
        )
        yield build_pvc_finding(pvc, "claim_foreign", message)


def _check_mounts_by_other_pods(expected: ExpectedPvc, mounts: Iterable[PvcMount]) -> Iterator[Reason]:
    for pod_name in list_other_pods_writing_to_pvc(mounts, expected.ordinal):
        yield pvc_findings.build_shared_pvc_finding(expected.pvc, expected.ordinal, pod_name)


def _check_bound_volume(pvc: Pvc, observation: StorageObservation) -> Iterator[Reason]:
    """Yield a reason if a Bound PVC's volume is missing, is not bound to this PVC, or is being deleted."""
    if pvc.phase != "Bound" or not pvc.volume:
        return

    message_prefix = f"PVC {pvc.name} is bound to PersistentVolume {pvc.volume}"
    volume = observation.volumes.get(pvc.volume)
    if volume is None:
        yield build_pvc_finding(pvc, "claim_lost", f"{message_prefix}, which does not exist.")
    elif isinstance(volume, PersistentVolumeView):
        if volume.phase != "Bound":
            yield build_pvc_finding(pvc, "claim_lost", f"{message_prefix}, which is in phase {volume.phase}.")
        elif volume.pvc_uid != pvc.uid:
            yield build_pvc_finding(pvc, "claim_lost", f"{message_prefix}, which is bound to another PVC.")
        if volume.terminating:
            yield build_pvc_finding(
                pvc, "claim_terminating", f"PersistentVolume {pvc.volume} of PVC {pvc.name} is being deleted."
            )


def _explain_pending_pvc(pvc: Pvc, observation: StorageObservation) -> str:
    """Return why the PVC is not bound yet, using the provisioner's Event message if there is one."""
    if pvc.event_message:
        return pvc.event_message
    storage_class = find_storage_class(pvc, observation)
    has_scheduled_pod = any(mount.node for mount in pvc.mounts)
    if storage_class is not None and storage_class.waits_for_first_consumer and not has_scheduled_pod:
        return "its StorageClass provisions a volume only after a pod is scheduled (WaitForFirstConsumer)."
    return "no Kubernetes Event reports the cause."


def _find_pvc_warnings(pvc: Pvc, template: PvcTemplate, observation: StorageObservation) -> Iterator[Reason]:
    volume = find_volume(pvc, observation)
    if volume and volume.reclaim_policy == "Delete":
        message = (
            f"Data is at risk: PersistentVolume {pvc.volume} has the reclaim policy Delete, so deleting PVC"
            f" {pvc.name} also deletes the data."
        )
        yield build_pvc_finding(pvc, "reclaim_delete", message, volume=pvc.volume)
    if parse_quantity(pvc.requested_size) > parse_quantity(template.size):
        message = (
            f"PVC {pvc.name} requests {pvc.requested_size}, more than the {template.size} in its"
            " volumeClaimTemplate."
        )
        yield build_pvc_finding(pvc, "claim_larger", message)


def _find_orphaned_and_foreign_pvcs(
    observation: StorageObservation, sts: StatefulSetStorageView
) -> tuple[list[Reason], list[Reason]]:
    """Find the PVCs whose ordinals are outside the StatefulSet's replica range, and return two lists.

    The first list reports orphaned PVCs, which belong to this StatefulSet. The second list reports foreign
    PVCs, whose owners or labels show that they belong to something else.
    """
    orphaned: list[Reason] = []
    foreign: list[Reason] = []
    for name, pvc in sorted(observation.pvcs.items()):
        if pvc.ordinal in sts.ordinals:
            continue
        ownership_problems = list(_check_pvc_ownership(pvc, sts))
        foreign += ownership_problems
        if not ownership_problems:
            pod_names = ", ".join(mount.pod for mount in pvc.mounts)
            detail = (
                f"The PVC is still mounted by {pod_names}."
                if pod_names
                else "Delete the PVC when you no longer need its data. A scale-up cannot reuse it."
            )
            orphaned.append(
                build_pvc_finding(
                    pvc, "orphan", f"PVC {name} does not belong to any current member. {detail}"
                )
            )

    return orphaned, foreign


def _check_storage_classes(observation: StorageObservation) -> Iterator[Reason]:
    """Yield a warning for each StorageClass that is missing or does not allow volume expansion."""
    for name, storage_class in sorted(observation.storage_classes.items()):
        if storage_class is None:
            yield Reason(
                "class_missing",
                f"StorageClass {name} does not exist, so its PVCs cannot be provisioned or expanded.",
            )
        elif isinstance(storage_class, StorageClassView) and not storage_class.allows_expansion:
            yield Reason("not_expandable", f"StorageClass {name} does not allow volume expansion.")


def explain_not_expandable(pvc: Pvc) -> Reason:
    """Return the finding for a PVC that must grow, although no StorageClass allows that."""
    text = f"Cannot expand PVC {pvc.name}: it has no StorageClass."
    hint = "Enlarge the volume with the storage system's own tools."
    if class_name := pvc.storage_class:
        text = f"StorageClass {class_name} does not allow volume expansion."
        command = f"""kubectl patch storageclass {class_name} -p '{{"allowVolumeExpansion":true}}'"""
        hint = f"If the CSI driver can expand volumes, run ``{command}``. Then repeat this run."
    return Reason("not_expandable", text, hint=hint)


def _check_snapshot_support(observation: StorageObservation) -> Iterator[Reason]:
    """Yield a warning for each CSI driver whose volumes cannot be snapshotted."""
    if isinstance(observation.snapshot_drivers, Reason):
        return
    cause = "no VolumeSnapshotClass exists for these volumes"
    if observation.snapshot_drivers is None:
        cause = "this Kubernetes cluster does not have the VolumeSnapshot API"

    pvc_drivers = {find_csi_driver(pvc, observation) for pvc in observation.pvcs.values()}
    known_drivers = {driver for driver in pvc_drivers if driver is not None}
    for driver in sorted(known_drivers - (observation.snapshot_drivers or frozenset())):
        message = f"Volumes that use {driver or 'no CSI driver'} cannot be snapshotted: {cause}."
        yield Reason("no_snapshot_class", message)


def _format_volume_modes(modes: frozenset[str]) -> str:
    return "+".join(sorted(modes)) or "none"
