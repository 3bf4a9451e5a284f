# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A RobustMQ 0.4 cluster that others deployed: pods 0 to 2 with raft ids 1 to 3, and possibly an operator."""

from __future__ import annotations

import dataclasses
import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    config,
    network,
    render,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.elections import QUICK_ELECTIONS

IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"
GITOPS_LABELS = {"app.kubernetes.io/managed-by": "Helm", "argocd.argoproj.io/instance": "mq"}


def apply_by_hand(cluster: Cluster) -> None:
    """Give each pod a file of its own, start the image's entry point, and leave ordinals at their default."""
    profile = dataclasses.replace(PROFILES["v0_4"], first_ordinal=0)
    cluster_spec = settings.ClusterSpec(cluster.namespace, NAME, 3, "cluster.local", profile)
    files = config.render_config_files(cluster_spec, {}, "", None, uses_dns_names=False)
    shared = {key: value for key, value in toml.parse(files.pop("server.toml")).items() if key != "admin"}
    files |= {f"{NAME}-{o}.toml": toml.render({**shared, "broker_id": o + 1}) for o in cluster_spec.ordinals}

    options = {name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()}
    options |= {
        "image": IMAGE,
        "resources": QUICK_VARIABLES["pc_resources"],
        "storage_size": "1Gi",
        "env": QUICK_ELECTIONS,
    }
    options["probes"] = {"preset": "tcp", "readiness": {"initialDelaySeconds": 8, "periodSeconds": 1}}
    statefulset = render.build_statefulset(cluster_spec, options, cluster_spec.config_map_name, {})
    statefulset["metadata"] |= {"annotations": {}, "labels": {**cluster_spec.labels, **GITOPS_LABELS}}
    (server,) = statefulset["spec"]["template"]["spec"]["containers"]
    del server["command"]
    server["args"] = ["--conf=/robustmq/config/$(POD).toml"]
    server["env"][-1] = {"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}

    items = [
        *render.build_config_maps(cluster_spec, files, False),
        *network.build_services(cluster_spec),
        statefulset,
    ]
    assert not cluster.run_module("pc_apply", storage={}).get("failed")
    kubectl("apply", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))


def set_owners(cluster: Cluster, owners: list[Object] | None) -> None:
    patch = json.dumps({"metadata": {"ownerReferences": owners}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)


def read_raft_ids(cluster: Cluster) -> list[int]:
    return [cluster.read_raft_metrics(ordinal)["metadata_0"]["id"] for ordinal in range(3)]


def test_raft_ids_are_unchanged_by_hibernation_adoption_and_an_upgrade(
    cluster: Cluster, namespace_name: str
) -> None:
    apply_by_hand(cluster)
    assert list(wait_healthy(cluster)["broker"]["meta_addrs"]) == ["1", "2", "3"]
    for playbook in ("hibernate", "wake"):
        run = cluster.play(playbook, quick=False, pc_stable_seconds=1, pc_backup_first=False)
        assert run.exit_code == 0, run.output

    pods = [each["metadata"]["uid"] for each in cluster.get("pod")["items"]]
    adopted = cluster.play("deploy", pc_adopt=True)
    assert adopted.exit_code == 0, adopted.output
    assert cluster.play("deploy", pc_adopt=True).changed == 0
    assert cluster.play("deploy", pc_config_versioned=False).failure()["reason"] == "set_immutable"
    assert [each["metadata"]["uid"] for each in cluster.get("pod")["items"]] == pods

    run = cluster.play("upgrade", quick=False, pc_env={"A": "b"}, pc_stable_seconds=1)
    assert run.exit_code == 0 and read_raft_ids(cluster) == [1, 2, 3], run.output


WRITING_MODULES: dict[str, Object] = {
    "pc_apply": {"statefulset": {}, "adopt": True},
    "pc_backup": {"method": "restic", "source": "cold", "repository": "pvc:backups/pc", "secret": "restic"},
    "pc_destroy": {"confirm": NAME},
    "pc_fence": {"ordinal": 0},
    "pc_gather": {},
    "pc_hibernate": {},
    "pc_partition_step": {},
    "pc_pause": {},
    "pc_protect": {},
    "pc_pvc_grow": {"size": "2Gi"},
    "pc_recover": {},
    "pc_replace_member": {"ordinal": 0},
    "pc_restart": {},
    "pc_rollback": {},
    "pc_scale": {"replicas": 3},
    "pc_stage": {"env": {"A": "b"}},
}


@pytest.mark.usefixtures("stateful_set")
def test_no_module_writes_to_a_statefulset_that_a_controller_owns(cluster: Cluster) -> None:
    kubectl("create", "configmap", "operator", "-n", cluster.namespace)
    uid = cluster.get("configmap", "operator")["metadata"]["uid"]
    set_owners(
        cluster,
        [{"apiVersion": "v1", "kind": "ConfigMap", "name": "operator", "uid": uid, "controller": True}],
    )
    assert not cluster.run_module("pc_health").get("failed")

    before = cluster.read_resource_versions()
    results = {name: cluster.run_module(name, **options) for name, options in WRITING_MODULES.items()}
    assert {name: each for name, each in results.items() if each.get("reason") != "set_controlled"} == {}
    assert cluster.read_resource_versions() == before

    set_owners(cluster, None)
    assert cluster.run_module("pc_pause")["changed"]
