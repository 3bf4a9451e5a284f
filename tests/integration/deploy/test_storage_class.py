# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first deployment with a missing CSI driver, an unencrypted StorageClass, or the longest valid name."""

from __future__ import annotations

import json
import pathlib

import pytest

from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.hint_follower import follow_hint


def test_longest_cluster_name_passes_the_dry_run_for_a_new_namespace(cluster: Cluster) -> None:
    run = cluster.play("deploy", "--check", pc_name="n" * 52)
    assert run.exit_code == 0, run.output


def test_hint_for_a_missing_csi_driver_selects_an_existing_storage_class(
    cluster: Cluster, class_name: str
) -> None:
    assert cluster.run_module("pc_apply", storage={}).get("actions")
    variables = {"pc_storage_class": class_name, "pc_storage_provisioner": "csi.example.com"}
    failure = cluster.play("deploy", "--check", **variables).failure()
    assert failure["reason"] == "driver_missing" and "ssd (ebs.csi.aws.com" in failure["hint"]
    followed = follow_hint(cluster, failure, "deploy", "--check", **variables)
    assert followed.exit_code == 0, followed.output


@pytest.mark.parametrize("creator", ["this release", "75543001"])
def test_applying_a_storage_class_without_parameters_a_second_time_succeeds_and_changes_nothing(
    cluster: Cluster, class_name: str, tmp_path: pathlib.Path, creator: str
) -> None:
    storage = {"name": class_name, "provisioner": "loop.csi.testbed"}
    if creator != "this release":
        cluster.env = releases.install_release(creator, tmp_path)
    assert cluster.run_module("pc_apply", storage=storage)["changed"]

    cluster.env = {}
    repeated = cluster.run_module("pc_apply", storage=storage)
    assert not repeated.get("failed") and not repeated["changed"], repeated
    assert cluster.run_module("pc_apply", storage={**storage, "expandable": False})["changed"]
    assert cluster.get("storageclass", class_name)["allowVolumeExpansion"] is False


def test_storage_class_that_does_not_encrypt_can_be_recreated_as_the_hint_says(
    cluster: Cluster, class_name: str
) -> None:
    old_storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": class_name},
        "provisioner": "ebs.csi.aws.com",
        "parameters": {"encrypted": "True"},
        "reclaimPolicy": "Retain",
        "volumeBindingMode": "WaitForFirstConsumer",
    }
    kubectl("create", "-f", "-", text=json.dumps(old_storage_class))
    options = {"storage": {"name": class_name, "parameters": {"encrypted": True}}, "labels": {"team": "a"}}
    failure = cluster.run_module("pc_apply", **options)
    assert failure["reason"] == "class_differs" and "not encrypted" in failure["msg"]
    assert f"delete storageclass {class_name}" in failure["hint"]

    kubectl("delete", "storageclass", class_name)
    assert cluster.run_module("pc_apply", **options)["changed"]
    recreated = cluster.get("storageclass", class_name)
    assert recreated["parameters"] == {"encrypted": "true"} and "labels" not in recreated["metadata"]


def test_upgrade_guide_corrects_the_storage_class_of_a_running_cluster_without_a_restart(
    cluster: Cluster, class_name: str, tmp_path: pathlib.Path
) -> None:
    def play(*arguments: str) -> str:
        run = cluster.play(*arguments, pc_storage_class=class_name, pc_storage_parameters={"encrypted": True})
        assert run.exit_code == 0, run.output
        return run.output

    def read_pod_uids() -> set[str]:
        return {pod["metadata"]["uid"] for pod in cluster.get("pod")["items"]}

    cluster.env = releases.install_release("a44cf7e2", tmp_path)
    play("deploy")
    cluster.env = {}
    pods = read_pod_uids()
    play("status")
    play("deploy", "--check", "--diff")
    assert "not encrypted" in play("deploy")
    assert cluster.get("storageclass", class_name)["parameters"] == {"encrypted": "True"}

    kubectl("delete", "storageclass", class_name)
    assert "not encrypted" not in play("deploy")
    assert cluster.get("storageclass", class_name)["parameters"] == {"encrypted": "true"}
    assert read_pod_uids() == pods
