# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""PVC objects, PersistentVolume patches and the description of a VolumeSnapshot. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ...base.aliases import Object, ReadOnlyDict


def build_reclaim_policy_patch(policy: str, resource_version: str = "") -> Object:
    """Return a patch that sets a PersistentVolume's reclaim policy to ``Retain`` or ``Delete``.

    :param resource_version: the patch's precondition, or an empty string for none.
    """
    patch: Object = {"spec": {"persistentVolumeReclaimPolicy": policy}}
    return {"metadata": {"resourceVersion": resource_version}, **patch} if resource_version else patch


def build_pv_reservation_patch(resource_version: str, namespace: str, pvc_name: str) -> Object:
    """Return a patch that reserves a PersistentVolume for any PVC with this namespace and name."""
    # Without a UID, the PVC need not exist yet, and no other PVC can bind the volume meanwhile.
    reference = {
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        "namespace": namespace,
        "name": pvc_name,
        "uid": None,
        "resourceVersion": None,
    }
    return {"metadata": {"resourceVersion": resource_version}, "spec": {"claimRef": reference}}


def build_pv_deletion_patch(resource_version: str, pvc_uid: str) -> Object:
    """Return a patch that makes Kubernetes delete a PersistentVolume when its PVC is gone.

    An empty ``pvc_uid`` means that the volume is reserved for a PVC but not bound. Kubernetes never releases
    such a volume. The patch therefore puts a made-up UID into the ``claimRef``, so that the PVC appears to
    have been deleted.
    """
    patch = build_reclaim_policy_patch("Delete", resource_version)
    if not pvc_uid:
        patch["spec"]["claimRef"] = {"uid": "discarded"}
    return patch


def build_pvc(
    namespace: str, name: str, labels: Mapping[str, str], settings: ReadOnlyDict, snapshot_name: str = ""
) -> Object:
    """Return a PVC object for an empty volume, or for a volume restored from a VolumeSnapshot.

    :param settings: the ``size``, the StorageClass (``class``) and the access ``mode``.
    """
    spec: Object = {
        "accessModes": [settings["mode"] or "ReadWriteOnce"],
        "resources": {"requests": {"storage": settings["size"]}},
    }
    if settings["class"]:
        spec["storageClassName"] = settings["class"]
    metadata = {"name": name, "namespace": namespace, "labels": dict(labels)}
    return build_pvc_from_spec(metadata, spec, snapshot_name)


def build_pvc_from_spec(metadata: Object, spec: Object, snapshot_name: str = "") -> Object:
    """Return a PVC object whose volume is restored from the VolumeSnapshot, unless that name is empty."""
    if snapshot_name:
        source = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": snapshot_name}
        spec = {**spec, "dataSource": source}
    return {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec}


class ReadySnapshot(t.NamedTuple):
    """A VolumeSnapshot that is ready to use."""

    name: str
    content_name: str
    handle: str
    driver: str
    restore_size_bytes: int  # minimum size of a volume restored from the snapshot; 0 if unknown
    node_label: Mapping[str, str] = {}  # selects the only node that has the snapshot; empty if none does
