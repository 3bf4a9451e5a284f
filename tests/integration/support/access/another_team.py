# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PersistentVolume that belongs to another team, which the collection must never touch."""

from __future__ import annotations

import contextlib
import json
import typing as t
from collections.abc import Iterator

from tests.integration.support.cluster import Object, kubectl

OTHER_NAMESPACE = "team-b"  # this namespace does not exist


def build_released_pv(namespace: str, name: str) -> Object:
    """Return a retained PersistentVolume whose PVC in ``namespace`` no longer exists."""
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "capacity": {"storage": "1Gi"},
        "claimRef": {"namespace": namespace, "name": "data", "uid": "00000000-0000-0000-0000-000000000001"},
        "csi": {"driver": "team-b.example.com", "volumeHandle": "1"},
        "persistentVolumeReclaimPolicy": "Retain",
        "storageClassName": "",
    }
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}


@contextlib.contextmanager
def temporary_released_pv(name: str, namespace: str = OTHER_NAMESPACE) -> Iterator[None]:
    """Create a released PersistentVolume, and delete it when the block ends."""
    kubectl("apply", "-f", "-", text=json.dumps(build_released_pv(namespace, name)))
    try:
        yield
    finally:
        kubectl("delete", "pv", name, "--wait=false")


def build_snapshot_content(namespace: str) -> Object:
    """Return a VolumeSnapshotContent that would make a storage snapshot readable in the namespace."""
    spec = {
        "deletionPolicy": "Retain",
        "driver": "team-b.example.com",
        "source": {"snapshotHandle": "1"},
        "volumeSnapshotRef": {"name": "x", "namespace": namespace},
    }
    api, meta = "snapshot.storage.k8s.io/v1", {"name": f"{namespace}-x"}
    return {"apiVersion": api, "kind": "VolumeSnapshotContent", "metadata": meta, "spec": spec}


@contextlib.contextmanager
def temporary_snapshot_content(name: str) -> Iterator[None]:
    """Create a VolumeSnapshotContent of the other team, and delete it when the block ends."""
    content = build_snapshot_content(OTHER_NAMESPACE)
    kubectl("create", "-f", "-", text=json.dumps({**content, "metadata": {"name": name}}))
    try:
        yield
    finally:
        kubectl("delete", "volumesnapshotcontent", name, "--wait=false")
        # No driver exists that would remove the snapshot controller's finalizer.
        patch = '{"metadata": {"finalizers": null}}'
        kubectl("patch", "volumesnapshotcontent", name, "--type=merge", "-p", patch, check=False)


def read_pv_spec(name: str) -> Object:
    """Return the spec of a PersistentVolume, after asserting that the volume is not being deleted."""
    pv = json.loads(kubectl("get", "pv", name, "-o", "json"))
    assert "deletionTimestamp" not in pv["metadata"]
    return t.cast(Object, pv["spec"])
