# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The behaviour of the testbed's local-path volumes that other tests rely on. Any number of nodes works."""

from __future__ import annotations

import json
import pathlib

import pytest

from tests.integration.support.cluster import Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.local_path import (
    BY_NAME_CLASS,
    LOCAL_PATH_CLASS,
    get_volume_folder,
    install_local_path,
    small_disks,
)

IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"  # has a shell, and does not run as root


@pytest.fixture
def node_names(namespace_name: str) -> list[str]:
    """Install the provisioner, create the namespace, and return up to two schedulable nodes."""
    install_local_path()
    nodes = json.loads(kubectl("get", "nodes", "-o", "json"))["items"]
    return [node["metadata"]["name"] for node in nodes if not node["spec"].get("taints")][:2]


def start_writer(cluster: Cluster, name: str, storage_class: str, node: str) -> Object:
    """Create a PVC and a pod that appends its node's name to a file there. Return the PersistentVolume."""
    pvc = {
        "storageClassName": storage_class,
        "accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": "1Gi"}},
    }
    container = {
        "name": "writer",
        "image": IMAGE,
        "command": ["/bin/sh", "-ec", f"echo {node} >> /data/nodes; exec sleep 600"],
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    }
    pod = {
        "nodeSelector": {"kubernetes.io/hostname": node},
        "terminationGracePeriodSeconds": 1,
        "containers": [container],
        "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": name}}],
    }
    for kind, spec in (("PersistentVolumeClaim", pvc), ("Pod", pod)):
        manifest = {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, "spec": spec}
        kubectl("create", "-n", cluster.namespace, "-f", "-", text=json.dumps(manifest))
    kubectl("wait", "pod", name, "-n", cluster.namespace, "--for=condition=Ready", "--timeout=110s")
    return cluster.get("pv", cluster.get("pvc", name)["spec"]["volumeName"])


def recreate_pvc(cluster: Cluster, storage_class: str, nodes: list[str]) -> list[pathlib.Path]:
    """Use one PVC name on each of the nodes in turn, keep all volumes, and return their folders."""
    folders = []
    for node in nodes:
        volume = start_writer(cluster, "data", storage_class, node)
        folders.append(get_volume_folder(volume))
        wait_until((folders[-1] / "nodes").exists)
        retain = {"spec": {"persistentVolumeReclaimPolicy": "Retain"}}
        kubectl("patch", "pv", volume["metadata"]["name"], "-p", json.dumps(retain))
        kubectl("delete", "pod,pvc", "data", "-n", cluster.namespace)
    return folders


def read_volume_statistics(cluster: Cluster, node: str) -> dict[str, Object]:
    """Return what the node's kubelet reports about the namespace's PVCs, by PVC name."""
    summary = json.loads(kubectl("get", "--raw", f"/api/v1/nodes/{node}/proxy/stats/summary"))
    volumes = [volume for pod in summary["pods"] for volume in pod.get("volume", ())]
    return {
        volume["pvcRef"]["name"]: volume
        for volume in volumes
        if volume.get("pvcRef", {}).get("namespace") == cluster.namespace
    }


def test_default_class_gives_a_recreated_pvc_a_new_folder_and_deletes_folders(cluster, node_names):
    node = node_names[0]
    folders = recreate_pvc(cluster, LOCAL_PATH_CLASS, [node, node])
    assert [(folder / "nodes").read_text().split() for folder in folders] == [[node], [node]]
    cluster.remove()
    wait_until(lambda: not any(folder.exists() for folder in folders))


def test_by_name_class_reuses_a_folder_on_the_same_node_only(cluster, node_names):
    node, *others = node_names
    first, second, *elsewhere = recreate_pvc(cluster, BY_NAME_CLASS, [node, node, *others])
    assert first == second and first.parts[-2:] == (cluster.namespace, "data")
    assert (first / "nodes").read_text().split() == [node, node]
    assert [(folder / "nodes").read_text().strip() for folder in elsewhere] == others


def test_kubelet_reports_the_free_space_of_a_small_disk_but_nothing_for_a_host_path(cluster, node_names):
    node = node_names[0]

    def read_percent_in_pod() -> int:
        command = ("stat", "-f", "-c", "%a %b", "/data")
        free, total = kubectl("exec", "small", "-n", cluster.namespace, "--", *command).split()
        return round(100 * int(free) / int(total))

    def read_percent_from_kubelet() -> int | None:
        usage = read_volume_statistics(cluster, node).get("small")
        return round(100 * usage["availableBytes"] / usage["capacityBytes"]) if usage else None

    with small_disks(cluster, size_mib=256) as disks:
        start_writer(cluster, "by-name", BY_NAME_CLASS, node)
        volume = start_writer(cluster, "small", disks.storage_class, node)
        assert disks.mount_points[node] in get_volume_folder(volume).parents
        for percent in (5, 50):
            disks.set_free_percent(percent)
            assert read_percent_in_pod() == percent
        wait_until(read_percent_from_kubelet, lambda percent: percent == 50, seconds=180, pause=2)
        assert "by-name" not in read_volume_statistics(cluster, node)
    assert not any(mount_point.is_mount() for mount_point in disks.mount_points.values())
