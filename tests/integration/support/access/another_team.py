# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What another team has in the same Kubernetes, and wants to keep."""

from __future__ import annotations

import contextlib
import json
import typing as t

from tests.integration.support.cluster import Object, kubectl

OTHER_NAMESPACE = "team-b"  # no namespace that there is


def build_released_pv(namespace: str, name: str) -> Object:
    """A volume that no claim is bound to any more; its data is somewhere."""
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
    """Such a volume, for a while."""
    kubectl("apply", "-f", "-", text=json.dumps(build_released_pv(namespace, name)))
    try:
        yield
    finally:
        kubectl("delete", "pv", name, "--wait=false")


def read_pv_spec(name: str) -> Object:
    """What somebody might change of it."""
    found = json.loads(kubectl("get", "pv", name, "-o", "json"))
    assert "deletionTimestamp" not in found["metadata"]
    return t.cast(Object, found["spec"])
