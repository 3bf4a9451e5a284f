# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""PVC objects, PersistentVolume patches and the description of a VolumeSnapshot. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object, ReadOnlyDict


def build_reclaim_policy_patch(policy: str, version: str = "") -> Object:
    """The patch by which a volume outlives its claim (``Retain``) or goes with it (``Delete``).

    :param version: the precondition, where there is one.
    """
    patch: Object = {"spec": {"persistentVolumeReclaimPolicy": policy}}
    return {"metadata": {"resourceVersion": version}, **patch} if version else patch


def build_reserve_for_pvc_patch(version: str, namespace: str, claim: str) -> Object:
    """The patch by which a volume waits for this claim and no other, whoever makes it."""
    reference = {
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        "namespace": namespace,
        "name": claim,
        "uid": None,
        "resourceVersion": None,
    }
    return {"metadata": {"resourceVersion": version}, "spec": {"claimRef": reference}}


def build_delete_with_pvc_patch(version: str, claim_uid: str) -> Object:
    """The patch by which a volume goes with its claim. One that only waits for a claim was never released: it
    gets a claim that is gone.
    """
    patch = build_reclaim_policy_patch("Delete", version)
    if not claim_uid:
        patch["spec"]["claimRef"] = {"uid": "discarded"}
    return patch


def build_pvc(
    namespace: str, name: str, labels: t.Mapping[str, str], like: ReadOnlyDict, snapshot: str = ""
) -> Object:
    """A PersistentVolumeClaim of this ``size``, ``class`` and ``mode``: empty, or of a VolumeSnapshot."""
    spec: Object = {
        "accessModes": [like["mode"] or "ReadWriteOnce"],
        "resources": {"requests": {"storage": like["size"]}},
    }
    if like["class"]:
        spec["storageClassName"] = like["class"]
    if snapshot:
        group = "snapshot.storage.k8s.io"
        spec["dataSource"] = {"apiGroup": group, "kind": "VolumeSnapshot", "name": snapshot}
    meta = {"name": name, "namespace": namespace, "labels": dict(labels)}
    return {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": meta, "spec": spec}


class ReadySnapshot(t.NamedTuple):
    """A VolumeSnapshot that can be used."""

    name: str
    content_name: str
    handle: str
    driver: str
    creation_time: str  # RFC 3339, when the driver cut it
    restore_size_bytes: int  # bytes that a volume made of it needs at least; 0 is unknown
