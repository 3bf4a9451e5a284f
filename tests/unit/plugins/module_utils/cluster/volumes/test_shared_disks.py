# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether copies fit on the disks that have the members' folders."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Pvc,
    PvcMount,
    VolumeUsage,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    model,
    shared_disks,
)

FOLDER, DISK = {"local": {"path": "/volumes/one"}}, {"csi": {"driver": "ebs"}}
LOCAL_PATH = "rancher.io/local-path"


def observe(free_bytes_by_node, source, provisioner):
    pvcs = {
        node: Pvc(
            *(node, 0, "uid", "Bound", "1Gi", "1Gi", "pv", "class"),
            mounts=(PvcMount("pod", node, 0),),
            usage=None if free is None else VolumeUsage(1000, free, 1, 1),
        )
        for node, free in free_bytes_by_node.items()
    }
    return model.StorageObservation(
        *(0, 0, 0, None),
        pvcs=pvcs,
        volumes={"pv": model.parse_persistent_volume({"metadata": {}, "spec": source})},
        storage_classes={"class": model.parse_storage_class({"provisioner": provisioner})},
    )


@pytest.mark.parametrize(
    ("free", "source", "provisioner", "full_nodes"),
    [
        ({"a": 140}, FOLDER, LOCAL_PATH, []),
        ({"a": 139}, FOLDER, LOCAL_PATH, ["a"]),
        ({"a": 80, "b": 79, "c": 80}, FOLDER, LOCAL_PATH, ["b"]),  # any node may get the largest copy
        ({"a": None}, FOLDER, LOCAL_PATH, []),
        ({"a": 1}, DISK, "ebs", []),
        ({"a": 1}, FOLDER, shared_disks.STATIC_PROVISIONER, []),
    ],
)
def test_copies_need_twice_their_size_only_on_a_disk_that_they_share(free, source, provisioner, full_nodes):
    errors = shared_disks.check_copies_fit(observe(free, source, provisioner), "class", [10, 10, 10, 40])
    assert [error.reason for error in errors] == ["volume_full"] * len(full_nodes)
    assert all(f"node {node}," in str(error) for node, error in zip(full_nodes, errors))


def test_copies_of_another_storage_class_are_not_checked():
    assert not shared_disks.check_copies_fit(observe({"a": 1}, FOLDER, LOCAL_PATH), "other", [10])
