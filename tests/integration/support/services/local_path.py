# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Volumes that are folders on a node, from the real rancher/local-path-provisioner."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import shutil
import typing as t
from collections.abc import Iterator

from testbed import cleanup, topology
from testbed.processes import run_command
from testbed.switches.local_path import (
    BY_NAME_CLASS,
    BY_NAME_PATTERN,
    LOCAL_PATH_CLASS,
    build_storage_class,
    get_storage_dir,
)
from testbed.switches.local_path import install as install_local_path
from tests.integration.support.cluster import Cluster, Object, kubectl

__all__ = [
    "BY_NAME_CLASS",
    "LOCAL_PATH_CLASS",
    "SmallDisks",
    "get_volume_folder",
    "install_local_path",
    "small_disks",
]


def get_volume_folder(volume: Object) -> pathlib.Path:
    """Return the path on the host of a PersistentVolume's folder."""
    return pathlib.Path((volume["spec"].get("local") or volume["spec"]["hostPath"])["path"])


class SmallDisks(t.NamedTuple):
    """A StorageClass whose volumes share one small file system on each node."""

    storage_class: str
    mount_points: dict[str, pathlib.Path]  # by node name

    def set_free_percent(self, percent: float, node: str = "") -> None:
        """Resize a file outside the volumes, so that this share of the disk is free. 100 frees all it can.

        :param node: the node whose disk changes; empty for all nodes.
        """
        for mount_point in [self.mount_points[node]] if node else self.mount_points.values():
            with open(mount_point / "filler", "ab") as filler:
                usage, size = shutil.disk_usage(mount_point), filler.tell()
                excess_bytes = usage.free - int(usage.total * percent / 100)
                if excess_bytes > 0:
                    os.posix_fallocate(filler.fileno(), size, excess_bytes)
                else:
                    filler.truncate(max(0, size + excess_bytes))
                os.fsync(filler.fileno())  # ext4 reuses freed blocks only after a commit


@contextlib.contextmanager
def small_disks(cluster: Cluster, size_mib: int = 1024) -> Iterator[SmallDisks]:
    """Yield a StorageClass like ``local-path`` that puts the namespace's volumes on disks of this size.

    Stopping a node unmounts that node's disk, and starting the node does not mount the disk again.
    """
    install_local_path()
    disks = SmallDisks(
        f"small-{cluster.namespace}",
        {node.name: get_storage_dir(node) / cluster.namespace for node in topology.list_current_nodes()},
    )
    storage_class = build_storage_class(disks.storage_class, "local", BY_NAME_PATTERN + "{{ .PVName }}")
    try:
        for mount_point in disks.mount_points.values():
            _mount_empty_disk(mount_point, size_mib)
        kubectl("apply", "-f", "-", text=json.dumps(storage_class))
        yield disks
    finally:
        kubectl("delete", "storageclass", disks.storage_class, check=False)
        for mount_point in disks.mount_points.values():
            cleanup.unmount_below(mount_point)


def _mount_empty_disk(mount_point: pathlib.Path, size_mib: int) -> None:
    """Mount a new ext4 file system. Its sparse image has no name, so the last unmount frees the space."""
    mount_point.mkdir(parents=True, exist_ok=True)
    image = mount_point.with_suffix(".img")
    try:
        run_command(["mkfs.ext4", "-q", "-m0", "-Tdefault", image, f"{size_mib}M"])
        run_command(["mount", "-o", "loop", image, mount_point])
    finally:
        image.unlink(missing_ok=True)
