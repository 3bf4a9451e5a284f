# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PersistentVolume that belongs to another team, which the collection must never touch."""

from __future__ import annotations

import contextlib
import json
import typing as t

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
def temporary_released_pv(name: str, namespace: str = OTHER_NAMESPACE) -> t.Iterator[None]:
    """Create a released PersistentVolume, and delete it when the block ends."""
    kubectl("apply", "-f", "-", text=json.dumps(build_released_pv(namespace, name)))
    try:
        yield
    finally:
        kubectl("delete", "pv", name, "--wait=false")


def read_pv_spec(name: str) -> Object:
    """Return the spec of a PersistentVolume, after asserting that the volume is not being deleted."""
    pv = json.loads(kubectl("get", "pv", name, "-o", "json"))
    assert "deletionTimestamp" not in pv["metadata"]
    return t.cast(Object, pv["spec"])
