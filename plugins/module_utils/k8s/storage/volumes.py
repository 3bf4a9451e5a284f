# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patch PersistentVolumes after checking their owner. All writes to PersistentVolumes go through here.

A PersistentVolume is cluster-scoped, so its name does not show who owns it. Anyone who can create a PVC, or a
ConfigMap that refers to a volume, can put any volume's name there.
"""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Callable

from ...base.aliases import Object
from ...base.errors import Conflict, Forbidden, Refused, raise_first, retry_on_conflict
from ..client import Kube
from . import locations
from .volume_specs import build_pv_reservation_patch, build_reclaim_policy_patch


class ClaimRef(t.NamedTuple):
    """The PVC that a PersistentVolume is bound to or reserved for."""

    namespace: str
    name: str
    uid: str = ""  # empty means any PVC with this name


def get_claim_ref(volume: Object) -> ClaimRef:
    """Return a PersistentVolume's ``claimRef``. Missing fields are empty strings."""
    claim_ref = volume["spec"].get("claimRef") or {}
    return ClaimRef(*(str(claim_ref.get(field) or "") for field in ClaimRef._fields))


def make_claim_ref_matcher(pvc: ClaimRef) -> Callable[[ClaimRef], bool]:
    """Return a predicate that checks whether a volume's ``claimRef`` refers to this PVC."""

    def refers_to_pvc(ref: ClaimRef) -> bool:
        if ref[:2] != pvc[:2]:
            return False
        has_both_uids = ref.uid and pvc.uid
        return ref.uid == pvc.uid or not has_both_uids

    return refers_to_pvc


def is_bound_after_pvc_deletion(volume: Object, pvc: Object) -> bool:
    """Return whether the volume is bound to a PVC that was already terminating when the volume was created.

    No pod starts with a terminating PVC, so no pod has used the volume through that PVC.
    """
    deleted_at = pvc["metadata"].get("deletionTimestamp")
    if not deleted_at or get_claim_ref(volume).uid != pvc["metadata"]["uid"]:
        return False
    return bool(volume["metadata"]["creationTimestamp"] >= deleted_at)  # RFC 3339 times in UTC sort as text


def patch_pv_after_owner_check(
    kube: Kube, name: str, patch: Object, is_own_pvc: Callable[[ClaimRef], bool], dry_run: bool = False
) -> None:
    """Patch a PersistentVolume after checking that it belongs to the expected PVC.

    :param patch: a merge patch. If it has no resourceVersion, it applies only if the volume has not changed
        since the check.
    :param is_own_pvc: returns whether the volume's ``claimRef`` names an expected PVC.
    :raises Refused: the volume does not belong to an expected PVC.
    :raises Conflict: the volume no longer exists, or has changed in the meantime.
    """
    volume = kube.get("PersistentVolume", name)
    if volume is None:
        raise Conflict(f"PersistentVolume {name} no longer exists.")
    ref = get_claim_ref(volume)
    if not is_own_pvc(ref):
        owner = f"PVC {ref.namespace}/{ref.name}" if ref.name else "no PVC"
        message = (
            f"Cannot change PersistentVolume {name}: it belongs to {owner}, and this operation may change"
            " only the volumes of its own PVCs."
        )
        raise Refused("volume_foreign", message)
    _merge_patch_pv(kube, volume, patch, dry_run)


def try_list_volumes(kube: Kube) -> list[Object]:
    """Return all PersistentVolumes; none for an account that may not list them, such as a scheduled Job's."""
    with contextlib.suppress(Forbidden):
        return kube.list_objects("PersistentVolume").items
    return []


def _merge_patch_pv(kube: Kube, volume: Object, patch: Object, dry_run: bool = False) -> None:
    name = volume["metadata"]["name"]
    if patch.get("spec", {}).get("persistentVolumeReclaimPolicy") == "Delete" and locations.get_folder(
        volume
    ):
        # An account that may not list volumes only deletes those whose PVC had a unique name.
        raise_first(locations.check_folder_not_shared(volume, try_list_volumes(kube), "delete"))
    meta = {"resourceVersion": volume["metadata"]["resourceVersion"], **patch.get("metadata", {})}
    kube.merge_patch("PersistentVolume", "", name, {**patch, "metadata": meta}, dry_run)


def set_pv_reclaim_policy_to_delete(kube: Kube, pvc: Object) -> None:
    """Set the reclaim policy of a PVC's PersistentVolume to Delete, regardless of its StorageClass.

    Do nothing unless the PVC and the volume are bound to each other.
    """
    volume_name = pvc["spec"].get("volumeName")
    if not volume_name or pvc.get("status", {}).get("phase") != "Bound":
        return
    meta = pvc["metadata"]
    pvc_ref = ClaimRef(meta["namespace"], meta["name"], meta["uid"])

    def read_and_patch_pv() -> None:
        volume = kube.get("PersistentVolume", volume_name)
        if volume is not None and get_claim_ref(volume) == pvc_ref:
            _merge_patch_pv(kube, volume, build_reclaim_policy_patch("Delete"))

    retry_on_conflict(read_and_patch_pv)


def reserve_volume_again(
    kube: Kube, volume_name: str, pvc: ClaimRef, dry_run: bool, metadata: Object | None = None
) -> None:
    """Let a deleted PVC's volume bind to its successor. Retry while Kubernetes is releasing the volume."""
    patch = {**build_pv_reservation_patch("", pvc.namespace, pvc.name), "metadata": metadata or {}}
    retry_on_conflict(
        lambda: patch_pv_after_owner_check(kube, volume_name, patch, make_claim_ref_matcher(pvc), dry_run)
    )
