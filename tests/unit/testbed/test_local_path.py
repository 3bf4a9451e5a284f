# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests the configuration of local-path-provisioner."""

import json
from pathlib import Path

import pytest

from testbed import paths, topology
from testbed.progress import CommandError
from testbed.switches import local_path


@pytest.mark.parametrize("node_count", [1, 4])
def test_each_node_has_its_own_folder_in_the_state_directory(node_count: int) -> None:
    nodes = topology.build_nodes(node_count)
    command = local_path.build_daemon(Path("provisioner"), nodes).command
    (config,) = [word.removeprefix("--config=") for word in command if word.startswith("--config=")]
    folders = {entry["node"]: Path(*entry["paths"]) for entry in json.loads(config)["nodePathMap"]}
    assert list(folders) == [node.name for node in nodes]
    assert len(set(folders.values())) == node_count
    assert all(paths.STATE_DIR in folder.parents for folder in folders.values())


def test_classes_have_the_volume_types_of_k3s_and_minikube_and_are_not_the_default() -> None:
    classes = [item for item in local_path.build_objects().values() if item["kind"] == "StorageClass"]
    assert {item["metadata"]["name"]: item["metadata"]["annotations"] for item in classes} == {
        "local-path": {"defaultVolumeType": "local"},
        "local-path-by-name": {"defaultVolumeType": "hostPath"},
    }


def test_installation_without_a_cluster_names_the_command_that_starts_one(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(paths, "SYSTEM_KUBECONFIG", tmp_path / "missing")
    with pytest.raises(CommandError, match="testbed up"):
        local_path.install()
