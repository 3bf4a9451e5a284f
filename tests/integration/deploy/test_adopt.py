# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that was applied by hand is operated as it is, and is adopted only on request.

Adoption restarts no member.
"""

from __future__ import annotations

import json

import pytest

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import NAME, XFS, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.raw_grpc import get_key
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.health_cases import read_member_ips, write_key
from tests.integration.support.playbooks.restore_runs import destroy_members_and_data, run_restore
from tests.integration.support.playbooks.upgrade_runs import (
    read_member_versions,
    read_pod_uid,
    run_upgrade,
    wait_for_condition,
)
from tests.support.messages import mentions

VALUE = "written before the backup"
SELECTOR = {"app": "robustmq", "component": NAME}
PORTS = {"grpc": 1228, "http": 1227}
SIDECAR = {"name": "agent", "image": PAUSE_IMAGE, "imagePullPolicy": "IfNotPresent"}
PARAMETERS_BY_STORAGE_CLASS = {
    "ssd": {"type": "gp3", "iops": "3000", "throughput": "125"},
    XFS["pc_storage_class"]: XFS["pc_storage_parameters"],
}


def build_config(namespace: str) -> str:
    """Return a server configuration as a user would write it."""
    nodes = ", ".join(
        f'{o + 1} = "{NAME}-{o}.{NAME}-headless.{namespace}.svc.cluster.local:1228"' for o in range(3)
    )
    return f"""# our metadata servers
cluster_name = "{NAME}"
[node]
nodes = {{ {nodes} }}
[network]
local_ip = "0.0.0.0"
grpc_port = 1228
http_port = 1227
[rocksdb]
data_path = "/robustmq/data"
[raft]
heartbeat_interval_ms = 250
election_timeout_min_ms = 1000
election_timeout_max_ms = 2000
"""


def build_service(name: str, **spec: object) -> Object:
    ports = [{"name": port, "port": number} for port, number in PORTS.items()]
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": name},
        "spec": {"selector": SELECTOR, "ports": ports, **spec},
    }


def build_storage_class(name: str) -> Object:
    return {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name},
        "provisioner": "ebs.csi.aws.com",
        "parameters": PARAMETERS_BY_STORAGE_CLASS[name],
        "allowVolumeExpansion": True,
        "reclaimPolicy": "Retain",
        "volumeBindingMode": "WaitForFirstConsumer",
    }


def build_manual_manifests(
    namespace: str, storage_class: str, container_name: str, pvc_template_name: str
) -> Object:
    """Return a List with a plain ConfigMap, two Services and the StatefulSet, as a user would write them.

    There is no PodDisruptionBudget, NetworkPolicy or security context. The pods have an extra label.

    :param container_name: the name of the members' container.
    :param pvc_template_name: the name of the volumeClaimTemplate.
    """
    probe = {"httpGet": {"path": "/health/ready", "port": 1227}, "initialDelaySeconds": 1, "periodSeconds": 1}
    container = {
        "name": container_name,
        "image": "robustmq/placement-center:0.3.0",
        "command": ["/robustmq/libs/placement-center", "--conf", "/etc/robustmq/placement-center.toml"],
        "ports": [{"name": port, "containerPort": number} for port, number in PORTS.items()],
        "readinessProbe": probe,
        "resources": {"requests": {"cpu": "20m", "memory": "32Mi"}, "limits": {"memory": "256Mi"}},
        "volumeMounts": [
            {"name": pvc_template_name, "mountPath": "/robustmq/data"},
            {"name": "config", "mountPath": "/etc/robustmq"},
        ],
    }
    pvc_spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": storage_class,
        "resources": {"requests": {"storage": "1Gi"}},
    }
    spec = {
        "serviceName": f"{NAME}-headless",
        "replicas": 3,
        "selector": {"matchLabels": SELECTOR},
        "template": {
            "metadata": {"labels": {**SELECTOR, "team": "messaging"}},
            "spec": {
                "containers": [container] if container_name == NAME else [SIDECAR, container],
                "volumes": [{"name": "config", "configMap": {"name": f"{NAME}-config"}}],
            },
        },
        "volumeClaimTemplates": [{"metadata": {"name": pvc_template_name}, "spec": pvc_spec}],
    }
    text = {"placement-center.toml": build_config(namespace)}
    return {
        "apiVersion": "v1",
        "kind": "List",
        "items": [
            build_storage_class(storage_class),
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}},
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"{NAME}-config"}, "data": text},
            build_service(NAME),
            build_service(f"{NAME}-headless", clusterIP="None", publishNotReadyAddresses=True),
            {
                "apiVersion": "apps/v1",
                "kind": "StatefulSet",
                "metadata": {"name": NAME, "labels": SELECTOR},
                "spec": spec,
            },
        ],
    }


def apply_by_hand(
    cluster: Cluster, storage_class: str = "ssd", container_name: str = NAME, pvc_template_name: str = "data"
) -> None:
    """Apply the manifests with kubectl, and wait until the StatefulSet is rolled out."""
    for item in build_manual_manifests(cluster.namespace, storage_class, container_name, pvc_template_name)[
        "items"
    ]:
        namespace_flags = [] if item["kind"] in ("StorageClass", "Namespace") else ["-n", cluster.namespace]
        kubectl("apply", *namespace_flags, "-f", "-", text=json.dumps(item))
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", cluster.namespace, "--timeout=100s")


def test_manually_applied_cluster_is_adopted_upgraded_backed_up_and_restored(cluster: Cluster) -> None:
    apply_by_hand(cluster)
    wait_healthy(cluster)
    before, pods = cluster.read_resource_versions(), [read_pod_uid(cluster, o) for o in range(3)]
    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "set_foreign" and "kubectl-client-side-apply" in failure["msg"], failure
    assert mentions(failure["msg"], f"PodDisruptionBudget {NAME}", "pod template"), failure
    assert cluster.read_resource_versions() == before, "nothing is adopted without pc_adopt"
    adopted = cluster.play("deploy", pc_adopt=True)
    assert adopted.exit_code == 0, adopted.output
    assert [read_pod_uid(cluster, o) for o in range(3)] == pods, "adoption restarts no member"
    assert cluster.get("configmap", f"{NAME}-config")["data"]["placement-center.toml"] == build_config(
        cluster.namespace
    )
    assert cluster.get("poddisruptionbudget", NAME)["spec"]["maxUnavailable"] == 1
    write_key(cluster, "it", VALUE)
    run = run_upgrade(cluster, "0.4.0")
    assert run.exit_code == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output
    template = cluster.get("statefulset", NAME)["spec"]["template"]
    assert (
        template["metadata"]["labels"]["team"] == "messaging"
        and "securityContext" not in template["spec"]["containers"][0]
    ), template
    backup = create_backup(cluster)["id"]
    write_key(cluster, "it", "written after the backup")
    destroy_members_and_data(cluster)
    restore = run_restore(cluster, backup)
    assert restore.exit_code == 0, restore.output
    wait_healthy(cluster)
    assert [get_key(host, "it") for host in read_member_ips(cluster)] == [VALUE] * 3 and read_member_versions(
        cluster
    ) == ["0.4.0"] * 3


@pytest.mark.long
def test_manually_applied_cluster_is_backed_up_expanded_and_upgraded_without_adoption(
    cluster: Cluster,
) -> None:
    apply_by_hand(cluster, XFS["pc_storage_class"])
    wait_healthy(cluster)
    assert create_backup(cluster)["level"] == 2
    expand = cluster.play("expand", quick=False, pc_storage_size="2Gi", pc_stable_seconds=1)
    assert expand.exit_code == 0, expand.output
    change: Object = {"pc_config": {"raft": {"election_timeout_max_ms": 2500}}}
    assert (
        run_upgrade(cluster, "0.4.0", **change).failure()["reason"] == "field_conflict"
        and read_member_versions(cluster) == ["0.3.0"] * 3
    )
    run = run_upgrade(cluster, "0.4.0", **change, pc_force=True)
    assert run.exit_code == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output
    wait_for_condition(
        lambda: cluster.run_module("pc_pvc_check")["reasons"] == [],
        "the kubelet has measured what the new pods use",
        60,
    )


def test_members_and_pvcs_are_found_under_custom_container_and_volume_template_names(
    cluster: Cluster,
) -> None:
    apply_by_hand(cluster, container_name="server", pvc_template_name="storage")
    wait_healthy(cluster)
    pods = [read_pod_uid(cluster, o) for o in range(3)]
    failure = run_upgrade(cluster, "0.4.9").failure()
    assert failure["reason"] == "image_unavailable", failure
    assert [read_pod_uid(cluster, o) for o in range(3)] == pods

    replace = [{"op": "replace", "path": "/spec/template/spec/containers/1/image", "value": PAUSE_IMAGE}]
    remove = [
        {"op": "remove", "path": f"/spec/template/spec/containers/1/{field}"}
        for field in ("readinessProbe", "command")
    ]
    patch = json.dumps([*replace, *remove])
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=json", "-p", patch)
    # A rolling update would wait for ever once the last real member has lost its quorum and is not Ready.
    kubectl("delete", "pods", "--all", "-n", cluster.namespace)
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", cluster.namespace, "--timeout=100s")
    health = cluster.run_module("pc_health", min_free_percent=0)
    assert not health["healthy"], "the pause containers are Ready, but they are not servers"

    destroy = cluster.play("destroy", quick=False, pc_confirm=NAME)
    assert destroy.exit_code == 0, destroy.output
    kept = [each["claim"] for each in destroy.last_result("pc_destroy")["kept"]]
    assert kept == [f"storage-{NAME}-{o}" for o in range(3)]
