# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a cluster's volumes the reclaim policy Retain, so that they outlive their PVCs and namespace."""

from __future__ import annotations

import contextlib
import re
import typing as t
from collections.abc import Collection, Iterable, Sequence

from ...base.aliases import Object
from ...base.errors import Forbidden, Refused, call_or_return_failure, retry_on_conflict
from ...base.untrusted import try_parse_record
from ...cluster import names
from ...cluster.model import Reason
from ...cluster.volumes.broker_pvc import filter_broker_pvcs
from ...k8s.client import Kube
from ...k8s.lookups import try_read_volume
from ...k8s.objects import get_annotations
from ...k8s.rbac import table
from ...k8s.rbac.model import Need
from ...k8s.storage.volume_commands import format_retain_pv_command
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import ClaimRef, patch_pv_after_owner_check
from ...records.volumes import StoredCopy
from .pvc_writes import PVC_KIND

# On the members' StatefulSet, with the value Delete: the user wants no volume to be retained.
CHOICE_ANNOTATION = f"{names.KEY_PREFIX}reclaim-policy"
# On a PersistentVolume, with the value Delete: the policy that ``destroy`` restores when it deletes the PVC.
ORIGINAL_ANNOTATION = f"{names.KEY_PREFIX}original-reclaim-policy"
NO_PROVISIONER = "kubernetes.io/no-provisioner"
GRANT_HINT = "Grant this account the ClusterRole in ``docs/permissions/operator.yml``"
OPT_OUT_HINT = "To accept the risk instead, deploy with ``pc_storage_reclaim_policy`` set to Delete."
_PVC_REPOSITORY = re.compile(r"^pvc:([-a-z0-9.]+)")


class Retention(t.NamedTuple):
    """The PersistentVolumes that got the policy, and a warning if others could not get it."""

    volumes: Sequence[str] = ()
    warnings: Sequence[Reason] = ()


def is_retain_requested(members: Object) -> bool:
    """Return whether the cluster's volumes are to be retained. ``members`` is their StatefulSet."""
    return get_annotations(members).get(CHOICE_ANNOTATION) != "Delete"


def retain_volumes(kube: Kube, members: Object | None, dry_run: bool = False) -> Retention:
    """Retain the members' and the broker's volumes if that is requested. ``members`` is their StatefulSet."""
    if members is None or not is_retain_requested(members):
        return Retention()
    return retain_cluster_volumes(kube, members, dry_run)


def retain_cluster_volumes(kube: Kube, members: Object, dry_run: bool) -> Retention:
    """Retain the members' and the broker's volumes, whatever their StatefulSet ``members`` has recorded."""
    name = members["metadata"]["name"]
    pvcs = kube.list_objects(PVC_KIND, members["metadata"]["namespace"]).items
    own_pvcs = [*names.filter_cluster_pvcs(pvcs, name, members, ()), *filter_broker_pvcs(pvcs, name)]
    templates = members["spec"].get("volumeClaimTemplates") or ()
    outlives_destroy = any(names.RETAIN_ANNOTATION in get_annotations(each) for each in templates)
    retained, denied = _retain_bound_volumes(kube, own_pvcs, outlives_destroy, dry_run)
    return Retention(retained, [_build_warning(denied, OPT_OUT_HINT)] if denied else [])


def list_repository_pvcs(kube: Kube, namespace: str, name: str) -> set[str]:
    """Return the PVCs in which the cluster's backups say that they are stored.

    The manifests are not verified, because a forged one can only cause a volume to be retained.
    """
    selector = f"{names.KEY_PREFIX}set={name},{names.KEY_PREFIX}backup"
    config_maps = kube.list_objects("ConfigMap", namespace, selector).items
    manifests = ((each.get("data") or {}).get("manifest.json", "") for each in config_maps)
    copies = filter(None, (try_parse_record(StoredCopy, text, skips_damage=True) for text in manifests))
    return {pvc for copy in copies for pvc in _PVC_REPOSITORY.findall(copy.location.repository)}


def retain_repositories(kube: Kube, namespace: str, pvc_names: Collection[str], dry_run: bool) -> Retention:
    """Retain the volumes of ``pvc:`` repositories. A failure is only a warning, so that backups go on."""

    def retain() -> Retention:
        pvcs = kube.list_objects(PVC_KIND, namespace).items
        repository = [pvc for pvc in pvcs if pvc["metadata"]["name"] in pvc_names]
        retained, denied = _retain_bound_volumes(kube, repository, True, dry_run)
        return Retention(retained, [_build_warning(denied)] if denied else [])

    result = call_or_return_failure(Reason, retain) if pvc_names else Retention()
    return Retention(warnings=[result]) if isinstance(result, Reason) else result


def list_needs_of_new_volumes(storage_class: Object | None) -> list[Need]:
    """Return the permissions that retaining the volumes of a StorageClass takes.

    :param storage_class: None if there is none. The volumes can then be checked only once they are bound.
    """
    deletes = (
        storage_class is not None
        and storage_class["provisioner"] != NO_PROVISIONER
        and storage_class.get("reclaimPolicy") != "Retain"
    )
    return [table.RETAIN_VOLUMES] if deletes else []


def restore_delete_policy(kube: Kube, pvcs: Iterable[Object], dry_run: bool) -> list[str]:
    """Let the volumes that were retained only against accidents go with these PVCs. Return their names.

    A volume that is no longer bound to its PVC stays retained.
    """
    restored = []
    for pvc in pvcs:
        volume = try_read_volume(kube, pvc["spec"].get("volumeName", ""))
        if volume and get_annotations(volume).get(ORIGINAL_ANNOTATION) == "Delete":
            patch = build_reclaim_policy_patch("Delete")
            with contextlib.suppress(Refused):
                _patch_volume(kube, pvc, patch, dry_run)
                restored.append(volume["metadata"]["name"])
    return restored


def _retain_bound_volumes(
    kube: Kube, pvcs: Iterable[Object], outlives_destroy: bool, dry_run: bool
) -> tuple[list[str], list[str]]:
    """Return the volumes that got the policy, and those that this account may not read or patch."""
    retained, denied = [], []
    for pvc in pvcs:
        if pvc.get("status", {}).get("phase") != "Bound":
            continue
        name = pvc["spec"]["volumeName"]
        try:
            volume = kube.get("PersistentVolume", name)
            if volume and (policy := volume["spec"].get("persistentVolumeReclaimPolicy")) != "Retain":
                metadata = {"annotations": {ORIGINAL_ANNOTATION: None if outlives_destroy else policy}}
                _patch_volume(
                    kube, pvc, {"metadata": metadata, **build_reclaim_policy_patch("Retain")}, dry_run
                )
                retained.append(name)
        except Forbidden:
            denied.append(name)
    return retained, denied


def _patch_volume(kube: Kube, pvc: Object, patch: Object, dry_run: bool) -> None:
    owner, volume = (
        ClaimRef(*(pvc["metadata"][field] for field in ClaimRef._fields)),
        pvc["spec"]["volumeName"],
    )
    retry_on_conflict(lambda: patch_pv_after_owner_check(kube, volume, patch, owner.__eq__, dry_run))


def _build_warning(volumes: Sequence[str], last_hint: str = "") -> Reason:
    text = (
        f"Deleting a PVC or the namespace could delete the data: {len(volumes)} PersistentVolume(s) are not"
        " known to have the reclaim policy Retain, and this account may not read or may not patch them."
    )
    command = format_retain_pv_command(" ".join(volumes))
    hint = f"{GRANT_HINT}, or ask an administrator to run ``{command}``. {last_hint}"
    return Reason("reclaim_delete", text, hint=hint.strip())
