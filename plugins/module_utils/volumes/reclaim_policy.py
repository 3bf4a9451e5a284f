# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the reclaim policy Retain to the volumes of a cluster whose StorageClass the user has not chosen."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names
from ..cluster.model import Reason
from ..errors import Forbidden, retry_on_conflict
from ..k8s.client import Kube
from ..k8s.lookups import try_read_volume
from ..k8s.storage.volume_commands import format_retain_pv_command
from ..k8s.storage.volume_specs import build_reclaim_policy_patch
from ..k8s.storage.volumes import ClaimRef, patch_pv_after_owner_check
from .broker_pvc import filter_broker_pvcs
from .pvc_writes import PVC_KIND


class Retention(t.NamedTuple):
    """The PersistentVolumes that got the policy, and a warning if others could not get it."""

    volumes: t.Sequence[str] = ()
    warnings: t.Sequence[Reason] = ()


def is_retain_requested(members: Object) -> bool:
    """Return whether the cluster's volumes are to be retained. ``members`` is their StatefulSet."""
    templates = members["spec"].get("volumeClaimTemplates") or ()
    return any(names.RETAIN_ANNOTATION in (each["metadata"].get("annotations") or {}) for each in templates)


def retain_volumes(kube: Kube, members: Object | None, dry_run: bool = False) -> Retention:
    """Retain the members' and the broker's volumes if that is requested. ``members`` is their StatefulSet."""
    if members is None or not is_retain_requested(members):
        return Retention()
    name = members["metadata"]["name"]
    pvcs = kube.list_objects(PVC_KIND, members["metadata"]["namespace"]).items
    retained, denied = [], []
    for pvc in (*names.filter_cluster_pvcs(pvcs, name, members, ()), *filter_broker_pvcs(pvcs, name)):
        is_bound = pvc.get("status", {}).get("phase") == "Bound" and not names.is_terminating(pvc)
        volume = try_read_volume(kube, pvc["spec"]["volumeName"]) if is_bound else None
        if volume and volume["spec"].get("persistentVolumeReclaimPolicy") != "Retain":
            try:
                _retain_volume(kube, pvc, dry_run)
                retained.append(volume["metadata"]["name"])
            except Forbidden:
                denied.append(volume["metadata"]["name"])
    return Retention(retained, [_build_warning(denied)] if denied else [])


def _retain_volume(kube: Kube, pvc: Object, dry_run: bool) -> None:
    owner = ClaimRef(*(pvc["metadata"][field] for field in ClaimRef._fields))
    patch, volume = build_reclaim_policy_patch("Retain"), pvc["spec"]["volumeName"]
    retry_on_conflict(lambda: patch_pv_after_owner_check(kube, volume, patch, owner.__eq__, dry_run))


def _build_warning(volumes: t.Sequence[str]) -> Reason:
    text = (
        f"Deleting a PVC would also delete its data: {len(volumes)} PersistentVolume(s) keep the reclaim"
        " policy Delete, because this account may not patch PersistentVolumes."
    )
    hint = f"Ask an administrator to run ``{format_retain_pv_command(' '.join(volumes))}``."
    return Reason("reclaim_delete", text, hint=hint)
