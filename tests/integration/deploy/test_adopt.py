# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that somebody has applied by hand: looked after as it is, taken over only when told, and no
member is restarted for that.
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
from tests.messages import mentions

VALUE = "written before the backup"
PAIR = {"app": "robustmq", "component": NAME}
PORTS = {"grpc": 1228, "http": 1227}
SIDECAR = {"name": "agent", "image": PAUSE_IMAGE, "imagePullPolicy": "IfNotPresent"}
CLASSES = {
    "ssd": {"type": "gp3", "iops": "3000", "throughput": "125"},
    XFS["pc_storage_class"]: XFS["pc_storage_parameters"],
}


def config(namespace: str) -> str:
    """As a person writes it."""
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


def service(name: str, **spec: object) -> Object:
    ports = [{"name": port, "port": number} for port, number in PORTS.items()]
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": name},
        "spec": {"selector": PAIR, "ports": ports, **spec},
    }


def storage(name: str) -> Object:
    return {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name},
        "provisioner": "ebs.csi.aws.com",
        "parameters": CLASSES[name],
        "allowVolumeExpansion": True,
        "reclaimPolicy": "Retain",
        "volumeBindingMode": "WaitForFirstConsumer",
    }


def by_hand(namespace: str, kind: str, name: str, template: str) -> Object:
    """A plain ConfigMap, two services and the set; no budget, no policy, no security context, and a label of
    their own on the pods.

    :param name: of the members' container. :param template: of their claims.
    """
    probe = {"httpGet": {"path": "/health/ready", "port": 1227}, "initialDelaySeconds": 1, "periodSeconds": 1}
    container = {
        "name": name,
        "image": "robustmq/placement-center:0.3.0",
        "command": ["/robustmq/libs/placement-center", "--conf", "/etc/robustmq/placement-center.toml"],
        "ports": [{"name": port, "containerPort": number} for port, number in PORTS.items()],
        "readinessProbe": probe,
        "resources": {"requests": {"cpu": "20m", "memory": "32Mi"}, "limits": {"memory": "256Mi"}},
        "volumeMounts": [
            {"name": template, "mountPath": "/robustmq/data"},
            {"name": "config", "mountPath": "/etc/robustmq"},
        ],
    }
    claim = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": kind,
        "resources": {"requests": {"storage": "1Gi"}},
    }
    spec = {
        "serviceName": f"{NAME}-headless",
        "replicas": 3,
        "selector": {"matchLabels": PAIR},
        "template": {
            "metadata": {"labels": {**PAIR, "team": "messaging"}},
            "spec": {
                "containers": [container] if name == NAME else [SIDECAR, container],
                "volumes": [{"name": "config", "configMap": {"name": f"{NAME}-config"}}],
            },
        },
        "volumeClaimTemplates": [{"metadata": {"name": template}, "spec": claim}],
    }
    text = {"placement-center.toml": config(namespace)}
    return {
        "apiVersion": "v1",
        "kind": "List",
        "items": [
            storage(kind),
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}},
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"{NAME}-config"}, "data": text},
            service(NAME),
            service(f"{NAME}-headless", clusterIP="None", publishNotReadyAddresses=True),
            {
                "apiVersion": "apps/v1",
                "kind": "StatefulSet",
                "metadata": {"name": NAME, "labels": PAIR},
                "spec": spec,
            },
        ],
    }


def applied(cluster: Cluster, kind: str = "ssd", name: str = NAME, template: str = "data") -> None:
    """What a person has typed a year ago, or a minute."""
    for item in by_hand(cluster.namespace, kind, name, template)["items"]:
        where = [] if item["kind"] in ("StorageClass", "Namespace") else ["-n", cluster.namespace]
        kubectl("apply", *where, "-f", "-", text=json.dumps(item))
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", cluster.namespace, "--timeout=100s")


def test_a_cluster_made_by_hand_is_adopted_updated_backed_up_and_restored(cluster: Cluster) -> None:
    applied(cluster)
    wait_healthy(cluster)
    before, pods = cluster.read_resource_versions(), [read_pod_uid(cluster, o) for o in range(3)]
    refused = cluster.play("deploy").failure()
    assert refused["reason"] == "set_foreign" and "kubectl-client-side-apply" in refused["msg"], refused
    assert mentions(refused["msg"], f"PodDisruptionBudget {NAME}", "pod template"), refused
    assert cluster.read_resource_versions() == before, "nothing is taken over unasked"
    adopted = cluster.play("deploy", pc_adopt=True)
    assert adopted.exit_code == 0, adopted.output
    assert [read_pod_uid(cluster, o) for o in range(3)] == pods, "and no member is restarted for it"
    assert cluster.get("configmap", f"{NAME}-config")["data"]["placement-center.toml"] == config(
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
    back = run_restore(cluster, backup)
    assert back.exit_code == 0, back.output
    wait_healthy(cluster)
    assert [get_key(host, "it") for host in read_member_ips(cluster)] == [VALUE] * 3 and read_member_versions(
        cluster
    ) == ["0.4.0"] * 3


@pytest.mark.long
def test_it_is_updated_grown_and_copied_without_being_adopted(cluster: Cluster) -> None:
    applied(cluster, XFS["pc_storage_class"])
    wait_healthy(cluster)
    assert create_backup(cluster)["level"] == 2
    grown = cluster.play("expand", quick=False, pc_storage_size="2Gi", pc_stable_seconds=1)
    assert grown.exit_code == 0, grown.output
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


def test_a_member_and_its_claims_are_found_under_any_name(cluster: Cluster) -> None:
    applied(cluster, name="server", template="storage")
    wait_healthy(cluster)
    pods = [read_pod_uid(cluster, o) for o in range(3)]
    refused = run_upgrade(cluster, "0.4.9").failure()
    assert refused["reason"] == "image_unavailable", refused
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
    found = cluster.run_module("pc_health", min_free_percent=0)
    assert not found["healthy"], "three programs that do nothing are Ready, and no servers"

    gone = cluster.play("destroy", quick=False, pc_confirm=NAME)
    assert gone.exit_code == 0, gone.output
    kept = [each["claim"] for each in gone.last_result("pc_destroy")["kept"]]
    assert kept == [f"storage-{NAME}-{o}" for o in range(3)]
