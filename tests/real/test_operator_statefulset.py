# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A StatefulSet as RobustMQ's own operator creates it.

All pods share one configuration, so each pod reports that it is member 1 and bootstraps its own cluster.
"""

from __future__ import annotations

import json

from tests.integration.support.cluster import Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.call_health import get_reason_codes
from tests.real.support.members import QUICK_VARIABLES, STEP_TIMEOUTS, RealCluster

from .conftest import RecordFigure

NAME = "robustmq-meta"
LABELS = {"app": "robustmq", "component": "meta", "instance": "robustmq"}
LOGGER = '[stdout]\nkind = "console"\ntargets = [{ path = "", level = "info" }]\n'
CONFIG = """cluster_name = "robustmq"
broker_id = 1
roles = ["meta", "engine"]
grpc_port = 1228
data_path = "/robustmq/data"
meta_addrs = { 1 = "127.0.0.1:1228" }
[log]
log_config = "/robustmq/config/logger.toml"
log_path = "/robustmq/data/logs"
[runtime]
server_worker_threads = 16
[meta_runtime]
meta_worker_threads = 16
[storage_runtime]
data_path = ["/robustmq/data/engine"]
"""


def build_operator_objects(cluster: RealCluster) -> list[Object]:
    """Return the operator's ConfigMap, Service and StatefulSet, without probes, update strategy or gate."""
    container = {
        "name": "robustmq-meta",
        "image": cluster.server.image,
        "args": ["--conf=/robustmq/config/server.toml"],
        "ports": [{"name": "grpc", "containerPort": 1228}],
        "resources": QUICK_VARIABLES["pc_resources"],
        "volumeMounts": [
            {"name": "config", "mountPath": "/robustmq/config", "readOnly": True},
            {"name": "data", "mountPath": "/robustmq/data"},
        ],
    }
    pvc_spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": "ssd",
        "resources": {"requests": {"storage": "1Gi"}},
    }
    pod = {
        "securityContext": {"fsGroup": 999},
        "containers": [container],
        "volumes": [{"name": "config", "configMap": {"name": "robustmq-config"}}],
    }
    spec = {
        "replicas": 3,
        "serviceName": "robustmq-meta-service",
        "selector": {"matchLabels": LABELS},
        "template": {"metadata": {"labels": LABELS}, "spec": pod},
        "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": pvc_spec}],
    }
    ports = [{"name": "grpc", "port": 1228}]
    return [
        {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {"name": "robustmq-config"},
            "data": {"server.toml": CONFIG, "logger.toml": LOGGER},
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": "robustmq-meta-service"},
            "spec": {"selector": LABELS, "ports": ports},
        },
        {
            "apiVersion": "apps/v1",
            "kind": "StatefulSet",
            "metadata": {"name": NAME, "labels": LABELS},
            "spec": spec,
        },
    ]


def test_statefulset_whose_pods_share_one_member_id_is_reported_and_left_unchanged(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.server.skip_unless_profile(
        "v0_4", "RobustMQ's operator creates no StatefulSet for this version"
    )
    kubectl("create", "namespace", fresh_cluster.namespace)
    items = {"apiVersion": "v1", "kind": "List", "items": build_operator_objects(fresh_cluster)}
    kubectl("apply", "-n", fresh_cluster.namespace, "-f", "-", text=json.dumps(items))
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", fresh_cluster.namespace, "--timeout=110s")
    versions = fresh_cluster.read_resource_versions()
    health = wait_until(
        lambda: fresh_cluster.probe_health(name=NAME),
        lambda result: "two_of_one_id" in get_reason_codes(result),
        60,
    )
    duplicate_id = next(reason for reason in health["reasons"] if reason["code"] == "two_of_one_id")
    row("pc_health", f"{', '.join(sorted(get_reason_codes(health)))}; {duplicate_id['message']}")
    assert not health["healthy"]
    for playbook in ("deploy", "upgrade"):
        variables = {"pc_name": NAME, "pc_image": fresh_cluster.server.next, "pc_storage_size": "1Gi"}
        failure = fresh_cluster.play(playbook, quick=False, **STEP_TIMEOUTS, **variables).failure()
        refusal_codes = [failure["reason"], *(each["reason"] for each in failure.get("refusals", []))]
        row(playbook, f"refused: {', '.join(dict.fromkeys(refusal_codes))}")
    assert fresh_cluster.read_resource_versions() == versions, "no object may be changed"
