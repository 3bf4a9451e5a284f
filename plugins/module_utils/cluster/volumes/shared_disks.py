# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that new copies fit on a disk that also has a member's folder, as with local-path. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ...base.errors import Refused
from ..model import VolumeUsage
from .model import PersistentVolumeView, StorageClassView, StorageObservation

STATIC_PROVISIONER = "kubernetes.io/no-provisioner"  # its volumes usually have a disk each
GROWTH_FACTOR = 2  # a server that opens a copy writes the content of its write-ahead files again


def check_copies_fit(storage: StorageObservation, class_name: str, sizes: Sequence[int]) -> list[Refused]:
    """Return an error for each node whose disk the copies could fill. Unknown free space passes.

    :param sizes: the bytes of each copy, which gets a new volume of this StorageClass.
    """
    storage_class = storage.storage_classes.get(class_name)
    if not isinstance(storage_class, StorageClassView) or storage_class.driver == STATIC_PROVISIONER:
        return []
    free_bytes_by_node: dict[str, int] = {}
    for pvc in storage.pvcs.values():
        volume = storage.volumes.get(pvc.volume)
        is_folder = isinstance(volume, PersistentVolumeView) and volume.is_folder
        if is_folder and pvc.storage_class == class_name and isinstance(pvc.usage, VolumeUsage):
            free_bytes_by_node |= {mount.node: pvc.usage.free_bytes for mount in pvc.mounts if mount.node}
    if not free_bytes_by_node:
        return []
    needed_bytes = GROWTH_FACTOR * max(*sizes, sum(sizes) // len(free_bytes_by_node))
    return [
        Refused(
            "volume_full",
            f"Cannot unpack and open the backup's files without the risk of filling the disk of node {node},"
            f" which the running servers use too. That needs {needed_bytes >> 20} MiB, and"
            f" {free_bytes >> 20} MiB are free.",
            "Free up space on that disk, and run the playbook again.",
        )
        for node, free_bytes in sorted(free_bytes_by_node.items())
        if free_bytes < needed_bytes
    ]
