# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a StorageClass that is as slow as a cloud's block storage."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator, Mapping

from tests.integration.support.cluster import Cluster, Object, kubectl

TRANSIENT_SNAPSHOT_ERROR = "SnapshotCreationPerVolumeRateExceeded"


def apply_storage_class(
    name: str, parameters: Mapping[str, str], binding_mode: str = "WaitForFirstConsumer"
) -> None:
    """Create a StorageClass of the testbed's CSI driver, unless it exists."""
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name},
        "provisioner": "ebs.csi.aws.com",
        "parameters": parameters,
        "allowVolumeExpansion": True,
        "reclaimPolicy": "Retain",
        "volumeBindingMode": binding_mode,
    }
    kubectl("apply", "-f", "-", text=json.dumps(storage_class))


@contextlib.contextmanager
def slow_storage_class(
    cluster: Cluster, binding_mode: str = "WaitForFirstConsumer", **parameters: str
) -> Iterator[Object]:
    """Create a StorageClass for one test, and yield the variables with which ``deploy`` uses it.

    The snapshot parameters are in the StorageClass too, so the test needs no VolumeSnapshotClass that other
    tests could pick.

    :param parameters: the driver's parameters, such as ``snapshotDelay="30s"``. See testbed/csi/README.md.
    """
    name = f"slow-{cluster.namespace}"
    apply_storage_class(name, parameters, binding_mode)
    try:
        yield {"pc_storage_class": name, "pc_storage_class_managed": False}
    finally:
        kubectl("delete", "storageclass", name, check=False)


def list_volumes_of_namespace(cluster: Cluster) -> dict[str, str]:
    """Return every PersistentVolume that was created for the namespace, with the name of its PVC."""
    return {
        volume["metadata"]["name"]: volume["spec"]["claimRef"]["name"]
        for volume in cluster.get("pv")["items"]
        if volume["spec"].get("claimRef", {}).get("namespace") == cluster.namespace
    }
