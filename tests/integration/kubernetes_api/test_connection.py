# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks on a real API server: impersonation, emoji, a slow link and a cluster with 5,000 nodes."""

from __future__ import annotations

import json
import pathlib
import subprocess

import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import PAGE_SIZE, Kube

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.access.large_cluster_proxy import ClusterSize, large_cluster_proxy
from tests.integration.support.cluster import Cluster, kubectl

TEXT = "🚀 Größe 笺 \u2028 end"


def test_emoji_in_annotations_pass_a_deploy_dry_run_and_reach_the_api_server_unchanged(
    cluster: Cluster, namespace_name: str
) -> None:
    run = cluster.play("deploy", "--check", pc_annotations={"note": "🚀"}, pc_env={"GREETING": "👋"})
    assert run.exit_code == 0, run.output
    metadata = {"name": "text", "namespace": namespace_name, "annotations": {"note": TEXT}}
    Kube({}).apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata})
    assert cluster.get("configmap", "text")["metadata"]["annotations"] == {"note": TEXT}


def test_vault_encrypted_windows_kubeconfig_connects_as_the_impersonated_user(
    cluster: Cluster, namespace_name: str, tmp_path: pathlib.Path
) -> None:
    kubectl("create", "rolebinding", "readers", "-n", namespace_name, "--clusterrole=view", "--group=readers")
    config = json.loads(kubectl("config", "view", "--raw", "--minify", "-o", "json"))
    config["users"][0]["user"] |= {"as": "viewer", "as-groups": ["others", "readers"]}
    path, password = tmp_path / "config", tmp_path / "password"
    path.write_text(f"{yaml.safe_dump(config)}---\n", encoding="utf-16")
    assert Kube({"kubeconfig": str(path)}).is_allowed("list", "", "pods", namespace_name)

    password.write_text("open sesame")
    flag = f"--vault-password-file={password}"
    subprocess.run(["ansible-vault", "encrypt", flag, path], input=b"", capture_output=True, check=True)
    failure = cluster.play("deploy", flag, pc_kubeconfig=str(path)).failure()
    assert failure["reason"] == "forbidden" and "viewer" in failure["msg"], failure


def test_playbook_that_times_out_on_a_slow_api_server_succeeds_with_the_hinted_pc_request_timeout(
    running_cluster: Cluster,
) -> None:
    with faulty_api_proxy(delay_seconds=1.5) as (options, _faults):
        failure = running_cluster.play(
            "history", pc_kubeconfig=options["kubeconfig"], pc_request_timeout=1
        ).failure()
        assert failure["reason"] == "unreachable" and "pc_request_timeout=30" in failure["hint"], failure
        run = running_cluster.play("history", pc_kubeconfig=options["kubeconfig"], pc_request_timeout=30)
        assert run.exit_code == 0, run.output


def test_status_upgrade_and_drain_fetch_only_a_few_pages_of_nodes_on_a_cluster_of_5000_nodes(
    running_cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    size = ClusterSize(5000, object_factor=10)
    with large_cluster_proxy(size, tmp_path) as kubeconfig:
        connection = {"pc_kubeconfig": kubeconfig, "pc_request_timeout": 60}
        status = running_cluster.play("status", pc_content="full", **connection)
        assert status.exit_code == 0, status.output
        assert "spread_possible" in str(status.last_result("pc_placement")["concerns"])
        assert size.listed_nodes < PAGE_SIZE

        size.listed_nodes = 0
        upgrade = running_cluster.play("upgrade", "--check", pc_env={"NEW": "1"}, **connection)
        assert upgrade.exit_code == 0 and upgrade.changed, upgrade.output
        assert 0 < size.listed_nodes < 3 * PAGE_SIZE

        size.listed_nodes, size.cordoned_ordinal = 0, 2
        drain = running_cluster.play("drain", "--check", pc_node=size.get_member_node(2), **connection)
        assert drain.exit_code == 0, drain.output
        (move,) = drain.last_result("pc_restart")["moves"]
        assert move["ordinal"] == 2 and move["to"] and size.listed_nodes < 3 * PAGE_SIZE
