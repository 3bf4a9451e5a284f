# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The NetworkPolicy follows the engine port, and a cluster keeps its settings."""

from __future__ import annotations

import json
import tomllib
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import config, render, settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl
from tests.integration.support.members.elections import QUICK_ELECTIONS

IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"
OPTIONS: Object = {"pc_image": IMAGE, "pc_env": QUICK_ELECTIONS}


def read_engine_ports(cluster: Cluster) -> list[int]:
    return [each["port"] for each in cluster.get("networkpolicy", NAME)["spec"]["ingress"][-1]["ports"]]


def read_server_config(cluster: Cluster) -> Object:
    volumes = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
    (volume,) = [each for each in volumes if "configMap" in each]
    return tomllib.loads(cluster.get("configmap", volume["configMap"]["name"])["data"]["server.toml"])


def run_playbook(cluster: Cluster, playbook: str, **variables: t.Any) -> None:
    run = cluster.play(playbook, quick=playbook == "deploy", **{"pc_stable_seconds": 1, **variables})
    assert run.exit_code == 0, run.output


def deploy_with_implicit_settings(cluster: Cluster) -> None:
    """Create what earlier releases created: no explicit settings, and a policy for port 1778."""
    cluster_spec = settings.ClusterSpec(cluster.namespace, NAME, 3, "cluster.local", PROFILES["v0_4"])
    config_maps = render.build_config_maps(
        cluster_spec, config.render_config_files(cluster_spec, {}, "", None, settings={}), True
    )
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": config_maps})
    kubectl("apply", "--server-side", f"--field-manager={FIELD_MANAGER}", "-f", "-", text=text)
    members = {
        "image": IMAGE,
        "env": QUICK_ELECTIONS,
        "probes": QUICK_VARIABLES["pc_probes"],
        "resources": QUICK_VARIABLES["pc_resources"],
        "storage_size": QUICK_VARIABLES["pc_storage_size"],
    }
    result = cluster.run_module("pc_apply", storage={}, statefulset=members, record_claims=True)
    assert not result.get("failed"), result
    port = [{"op": "replace", "path": "/spec/ingress/2/ports/0/port", "value": 1778}]
    patch = ("--type=json", f"--field-manager={FIELD_MANAGER}", "-p", json.dumps(port))
    kubectl("patch", "networkpolicy", NAME, "-n", cluster.namespace, *patch)


@pytest.mark.core
def test_deploy_corrects_the_engine_port_in_an_existing_network_policy_without_a_restart(
    cluster: Cluster, namespace_name: str
) -> None:
    deploy_with_implicit_settings(cluster)

    def read_pods_and_config() -> list[t.Any]:
        pods = [each["metadata"]["uid"] for each in cluster.get("pod")["items"]]
        versions = {
            name: each
            for name, each in cluster.read_resource_versions().items()
            if name.startswith("ConfigMap")
        }
        return [pods, versions, cluster.get("statefulset", NAME)["spec"]]

    before = read_pods_and_config()
    run_playbook(cluster, "deploy", **OPTIONS)
    assert read_engine_ports(cluster) == [1779] and read_pods_and_config() == before

    groups = {"meta_runtime": {"data_raft_group_num": 2}}
    for playbook in ("deploy", "upgrade"):
        assert (
            cluster.play(playbook, **OPTIONS, pc_config=groups).failure()["reason"] == "raft_groups_changed"
        )
    assert read_pods_and_config() == before


def test_network_policy_follows_a_changed_engine_port_and_later_deploys_keep_the_port(
    cluster: Cluster,
) -> None:
    run_playbook(cluster, "deploy", **OPTIONS)
    assert (
        read_engine_ports(cluster) == [1779]
        and read_server_config(cluster)["storage_runtime"]["tcp_port"] == 1779
    )

    change = {"storage_runtime": {"tcp_port": 2000}, "runtime": {"default_topic_partition_num": 4}}
    run_playbook(cluster, "upgrade", pc_config=change, pc_canary=True)
    assert read_engine_ports(cluster) == [1779, 2000]
    run_playbook(cluster, "rollback")
    assert read_engine_ports(cluster) == [1779]

    run_playbook(cluster, "deploy", **OPTIONS, pc_config=change)
    assert read_engine_ports(cluster) == [2000]
    changed = read_server_config(cluster)
    assert cluster.play("deploy", **OPTIONS).changed == 0

    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    run_playbook(cluster, "deploy", **OPTIONS)
    assert read_engine_ports(cluster) == [2000] and read_server_config(cluster) == changed
