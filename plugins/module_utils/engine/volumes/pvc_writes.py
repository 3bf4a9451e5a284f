# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes to the members' PVCs: annotate them, make them outlive their StatefulSet, or delete them."""

from __future__ import annotations

import contextlib
from collections.abc import Container, Mapping, Sequence
from collections.abc import Set as AbstractSet

from ...base.aliases import Object
from ...base.errors import Conflict, Refused, retry_on_conflict
from ...base.wait import describe_wait, poll_until_timeout
from ...cluster import names
from ...cluster.volumes import data_annotations
from ...cluster.volumes.member_pvcs import is_guard_requested
from ...cluster.volumes.pvc_holders import check_deletable
from ...k8s.client import Kube, require_statefulset
from ...k8s.objects import get_desired_ordinals, get_owner_uids
from ...k8s.storage.pvc_deletion import discard_volume_being_provisioned
from ...records.annotations import DataAnnotation

PVC_KIND = "PersistentVolumeClaim"
MAX_CONFLICT_ATTEMPTS = 3  # controllers update a PVC's status concurrently
POLL_INTERVAL_SECONDS = 0.3  # how often to check whether the PVCs still have owner references


def write_data_annotations(
    kube: Kube, namespace: str, annotations_by_pvc: Mapping[str, DataAnnotation], dry_run: bool = False
) -> list[str]:
    """Annotate PVCs with the server image and member count, and return the names of those that changed.

    :param annotations_by_pvc: the desired annotation for each PVC name.
    :raises Conflict: another client changed a PVC during every attempt.
    """
    patched_names: set[str] = set()

    def patch_pvcs() -> None:
        for pvc in kube.list_objects(PVC_KIND, namespace).items:
            name = pvc["metadata"]["name"]
            patch = (
                data_annotations.build_annotation_patch(pvc, annotations_by_pvc[name])
                if name in annotations_by_pvc
                else None
            )
            if patch and name not in patched_names:
                kube.merge_patch(PVC_KIND, namespace, name, patch, dry_run)
                patched_names.add(name)

    if annotations_by_pvc:
        retry_on_conflict(patch_pvcs, MAX_CONFLICT_ATTEMPTS)
    return sorted(patched_names)


def delete_pvc(kube: Kube, pvc: Object, dry_run: bool = False) -> None:
    """Remove the protective finalizer from a member's PVC, and then delete the PVC.

    If a run is killed between the two writes, the next run deletes the PVC. If the PVC is still waiting for
    a new volume, that volume is deleted too.
    """
    for is_last_attempt in (False, False, True):
        patch = names.build_finalizer_removal_patch(pvc)
        metadata = pvc["metadata"]
        try:
            if patch:
                kube.merge_patch(PVC_KIND, metadata["namespace"], metadata["name"], patch, dry_run)
            break
        except Conflict:  # controllers also update a PVC's status, for example after its pod is deleted
            current_pvc = kube.get(PVC_KIND, metadata["name"], metadata["namespace"])
            if is_last_attempt or current_pvc is None or current_pvc["metadata"]["uid"] != metadata["uid"]:
                raise
            pvc = current_pvc
    if not dry_run:
        discard_volume_being_provisioned(kube, pvc)
    kube.delete({**pvc, "kind": PVC_KIND}, dry_run)


def check_replaceable(kube: Kube, pvcs: Sequence[Object]) -> None:
    """Raise PcError if these PVCs could not be deleted after their servers have stopped."""
    if pvcs:
        pods = kube.list_objects("Pod", pvcs[0]["metadata"]["namespace"]).items
        for reason in check_deletable(pods, (pvc["metadata"]["name"] for pvc in pvcs)):
            raise reason.to_error()
    for pvc in pvcs:
        delete_pvc(kube, pvc, dry_run=True)


def set_pvc_retention_to_retain(
    kube: Kube, statefulset: Object, pod_uids: AbstractSet[str], timeout_seconds: float
) -> None:
    """Set the PVC retention policy to Retain, and wait until neither the StatefulSet nor its pods own a PVC.

    :raises Refused: after the timeout, the PVCs could still be deleted together with the StatefulSet. Nothing
        has been deleted.
    """
    metadata = statefulset["metadata"]
    policy = {"whenDeleted": "Retain", "whenScaled": "Retain"}
    patch = {
        "metadata": {"resourceVersion": metadata["resourceVersion"]},
        "spec": {"persistentVolumeClaimRetentionPolicy": policy},
    }
    patched_statefulset = kube.merge_patch("StatefulSet", metadata["namespace"], metadata["name"], patch)
    generation = patched_statefulset["metadata"]["generation"]
    owner_uids = pod_uids | {metadata["uid"]}

    for _attempt in poll_until_timeout(timeout_seconds, POLL_INTERVAL_SECONDS):
        describe_wait(
            f"StatefulSet {metadata['name']} or its pods still own the PVCs (ownerReferences), so deleting"
            " the StatefulSet now would delete the PVCs too."
        )
        # Once the controller has observed the new policy, it adds no more owner references to PVCs. It
        # removes existing references only for members that have a pod, so remove the rest here.
        current_statefulset = kube.get("StatefulSet", metadata["name"], metadata["namespace"]) or {}
        is_policy_observed = current_statefulset.get("status", {}).get("observedGeneration", 0) >= generation
        owned_pvcs = [
            pvc for pvc in _list_statefulset_pvcs(kube, statefulset) if get_owner_uids(pvc) & owner_uids
        ]
        if is_policy_observed and not owned_pvcs:
            return
        for pvc in owned_pvcs if is_policy_observed else ():
            _remove_owner_references(kube, pvc, owner_uids)
    message = (
        f"Cannot delete StatefulSet {metadata['name']} without deleting its PVCs: the retention policy Retain"
        f" has not taken effect after {timeout_seconds:.0f} s."
    )
    raise Refused(
        "retention_delete",
        message,
        "Check that kube-controller-manager is running, then run the playbook again.",
    )


def _remove_owner_references(kube: Kube, pvc: Object, owner_uids: Container[str]) -> None:
    """Remove these owners from a PVC. Ignore a conflict, because the caller tries again on its next poll."""
    metadata = pvc["metadata"]
    remaining_owners = [owner for owner in metadata["ownerReferences"] if owner["uid"] not in owner_uids]
    patch = {
        "metadata": {
            "resourceVersion": metadata["resourceVersion"],
            "ownerReferences": remaining_owners or None,
        }
    }
    with contextlib.suppress(Conflict):
        kube.merge_patch("PersistentVolumeClaim", metadata["namespace"], metadata["name"], patch)


def _list_statefulset_pvcs(kube: Kube, statefulset: Object) -> list[Object]:
    """Return the PVCs that the StatefulSet has created, and that its retention policy may delete."""
    metadata = statefulset["metadata"]
    namespace_pvcs = kube.list_objects(PVC_KIND, metadata["namespace"]).items
    return names.filter_cluster_pvcs(namespace_pvcs, metadata["name"], statefulset, ())


def guard_new_pvcs(kube: Kube, namespace: str, name: str) -> None:
    """Give the guard, if the user asked for it, to the PVCs that the StatefulSet controller has created."""
    statefulset = require_statefulset(kube, namespace, name)

    def patch_pvcs() -> None:
        pvcs = _list_statefulset_pvcs(kube, statefulset)
        for pvc in pvcs if is_guard_requested(statefulset, pvcs) else ():
            _template, ordinal = names.split_pvc_name(pvc["metadata"]["name"], name)
            patch = names.build_guard_finalizer_patch(pvc, enabled=True)
            if patch and int(ordinal) in get_desired_ordinals(statefulset):
                kube.merge_patch(PVC_KIND, namespace, pvc["metadata"]["name"], patch)

    retry_on_conflict(patch_pvcs)
