# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each bad input gets its own message, and nothing is changed."""

from __future__ import annotations

import json
import re
import time
import typing as t

import pytest
import yaml

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.support.messages import mentions

HUGE_RESOURCES = {"requests": {"memory": "500Gi", "cpu": "20m"}, "limits": {"memory": "500Gi"}}

# Case id, variables, reason code, and text that the message must contain.
BAD_INPUTS: list[tuple[str, Object, str, str]] = [
    (
        "a misspelled variable name",
        {"pc_imag": "robustmq/placement-center:0.3.0"},
        "variable_unknown",
        "pc_image",
    ),
    (
        "a name from an undefined variable",
        {"pc_name": "{{ misspelled }}"},
        "bad_input",
        "the undefined variable misspelled",
    ),
    ("even replicas", {"pc_replicas": 4}, "replicas_even", "4 for option replicas"),
    ("an image of unknown origin", {"pc_image": "team/metadata:1.2.3"}, "profile_unknown", "pc_profile"),
    (
        "TOML with an unknown key",
        {"pc_config": {"raft": {"hartbeat_interval_ms": 1}}},
        "config_unknown_key",
        "heartbeat_interval_ms",
    ),
    (
        "a missing driver",
        {"pc_storage_class": "gone", "pc_storage_provisioner": "csi.example.com"},
        "driver_missing",
        "-e pc_storage_class_managed=false",
    ),
    ("another cluster's domain", {"pc_cluster_domain": "corp.internal"}, "domain_differs", "cluster.local"),
    ("no node is large enough", {"pc_resources": HUGE_RESOURCES}, "node_too_small", "500Gi"),
    (
        "an unknown probe key",
        {"pc_probes": {"preset": "basic", "readiness": {"periodSecond": 1}}},
        "invalid_object",
        "periodSecond",
    ),
]


@pytest.mark.parametrize(
    "variables, reason, message_part", [c[1:] for c in BAD_INPUTS], ids=[c[0] for c in BAD_INPUTS]
)
def test_deploy_rejects_bad_input_before_creating_the_namespace(
    cluster: Cluster, variables: Object, reason: str, message_part: str
) -> None:
    failure = cluster.play("deploy", **variables).failure()
    assert failure["reason"] == reason and message_part in failure["msg"], failure["msg"]
    assert failure["hint"]
    assert kubectl("get", "namespace", cluster.namespace, "--ignore-not-found") == ""


@pytest.mark.core
def test_deploy_fails_within_a_minute_when_the_api_server_is_unreachable(cluster: Cluster) -> None:
    cluster.env = {
        "K8S_AUTH_KUBECONFIG": "",
        "KUBECONFIG": "",
        "K8S_AUTH_HOST": "https://127.0.0.1:1",
        "K8S_AUTH_API_KEY": "x",
    }
    started = time.monotonic()
    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "unreachable" and "https://127.0.0.1:1" in failure["msg"]
    assert time.monotonic() - started < 60


@pytest.mark.core
def test_deploy_without_permissions_names_the_missing_verb_and_resource(
    cluster: Cluster, tmp_path: t.Any
) -> None:
    kubectl("create", "namespace", cluster.namespace)
    kubectl("create", "serviceaccount", "reader", "-n", cluster.namespace)
    kubectl(
        "create",
        "rolebinding",
        "reader",
        "--clusterrole=view",
        f"--serviceaccount={cluster.namespace}:reader",
        "-n",
        cluster.namespace,
    )
    config = json.loads(kubectl("config", "view", "--raw", "--minify", "-o", "json"))
    config["users"][0]["user"] = {"token": kubectl("create", "token", "reader", "-n", cluster.namespace)}
    path = tmp_path / "kubeconfig"
    path.write_text(yaml.safe_dump(config))
    cluster.env = {"K8S_AUTH_KUBECONFIG": str(path), "KUBECONFIG": str(path)}
    before = Cluster(cluster.namespace).read_resource_versions()
    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "forbidden"
    assert "storageclasses" in failure["msg"] or "pods/proxy" in failure["msg"]
    assert any(verb in failure["msg"] for verb in ("get", "list", "patch", "create"))
    assert Cluster(cluster.namespace).read_resource_versions() == before
    health = cluster.run_module("pc_health")
    assert health["reasons"][0]["code"] == "set_missing"


def test_deploy_checks_permissions_before_creating_the_namespace_or_storage_class(cluster: Cluster) -> None:
    """The user may create the StorageClass and the namespace, but not the members. Neither is created."""
    user = f"half-{cluster.namespace[-6:]}"
    rules = [
        {
            "apiGroups": ["", "storage.k8s.io", "discovery.k8s.io", "apps"],
            "resources": ["*"],
            "verbs": ["get", "list"],
        },
        {
            "apiGroups": ["", "storage.k8s.io"],
            "resources": ["namespaces", "storageclasses", "configmaps"],
            "verbs": ["create", "patch"],
        },
        {"apiGroups": [""], "resources": ["pods/proxy"], "verbs": ["create"]},
    ]
    role = {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "ClusterRole",
        "metadata": {"name": user},
        "rules": rules,
    }
    kubectl("apply", "-f", "-", text=json.dumps(role))
    kubectl("create", "clusterrolebinding", user, f"--clusterrole={user}", f"--user={user}")
    try:
        cluster.env = {"K8S_AUTH_IMPERSONATE_USER": user}
        failure = cluster.play("deploy", pc_storage_class=user).failure()
        assert failure["reason"] == "forbidden" and mentions(failure["msg"], cluster.namespace), failure[
            "msg"
        ]
        assert kubectl("get", "namespace", cluster.namespace, "--ignore-not-found") == ""
        assert kubectl("get", "storageclass", user, "--ignore-not-found") == ""
    finally:
        kubectl("delete", "clusterrole,clusterrolebinding", user)


def test_deploy_does_not_replace_a_storage_class_with_other_parameters(cluster: Cluster) -> None:
    name = f"other-{cluster.namespace[-6:]}"
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name},
        "provisioner": "ebs.csi.aws.com",
    }
    kubectl("apply", "-f", "-", text=json.dumps({**storage_class, "parameters": {"type": "gp2"}}))
    try:
        failure = cluster.play("deploy", pc_storage_class=name).failure()
        assert failure["reason"] == "class_differs" and "gp2" in json.dumps(failure["refusals"])
        assert kubectl("get", "namespace", cluster.namespace, "--ignore-not-found") == ""
    finally:
        kubectl("delete", "storageclass", name)


def test_deploy_rejects_an_existing_pvc_of_another_size(cluster: Cluster) -> None:
    kubectl("create", "namespace", cluster.namespace)
    pvc = {
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        "metadata": {"name": f"data-{NAME}-1"},
        "spec": {
            "accessModes": ["ReadWriteOnce"],
            "storageClassName": "ssd",
            "resources": {"requests": {"storage": "3Gi"}},
        },
    }
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(pvc))
    before = cluster.read_resource_versions()
    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "claim_taken" and "3Gi" in failure["msg"] and "1Gi" in failure["msg"]
    assert cluster.read_resource_versions() == before


def test_deploy_rejects_a_terminating_namespace(cluster: Cluster) -> None:
    kubectl("create", "namespace", cluster.namespace)
    kubectl("create", "configmap", "stays", "-n", cluster.namespace)
    kubectl(
        "patch",
        "configmap",
        "stays",
        "-n",
        cluster.namespace,
        "-p",
        '{"metadata":{"finalizers":["example.com/stays"]}}',
    )
    kubectl("delete", "namespace", cluster.namespace, "--wait=false")
    try:
        failure = cluster.play("deploy").failure()
        assert failure["reason"] == "namespace_terminating" and cluster.namespace in failure["msg"]
    finally:
        kubectl(
            "patch",
            "configmap",
            "stays",
            "-n",
            cluster.namespace,
            "--type=json",
            "-p",
            '[{"op":"remove","path":"/metadata/finalizers"}]',
        )


def test_deploy_rejects_a_resource_quota_that_allows_too_few_pods(cluster: Cluster) -> None:
    kubectl("create", "namespace", cluster.namespace)
    kubectl("create", "quota", "small", "--hard=pods=2", "-n", cluster.namespace)
    wait_until(lambda: cluster.get("resourcequota", "small").get("status", {}).get("hard"))
    before = cluster.read_resource_versions()
    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "quota_exceeded" and mentions(failure["msg"], "small", 2, "pods")
    assert cluster.read_resource_versions() == before


def test_deploy_reports_the_scheduler_message_when_a_pod_does_not_fit_on_the_node(cluster: Cluster) -> None:
    node = json.loads(kubectl("get", "nodes", "-o", "json"))["items"][0]
    memory = f"{int(node['status']['allocatable']['memory'].removesuffix('Ki')) * 6 // 10}Ki"
    resources = {"requests": {"cpu": "10m", "memory": memory}, "limits": {"memory": memory}}
    started = time.monotonic()
    run = cluster.play("deploy", **{**QUICK_VARIABLES, "pc_resources": resources})
    failure = run.failure()
    assert failure["reason"] == "pod_unschedulable" and "Insufficient memory" in failure["msg"], failure[
        "msg"
    ]
    pending = [p for p in cluster.get("pods")["items"] if p["status"]["phase"] == "Pending"]
    assert len(pending) == 1 and time.monotonic() - started < 300
    assert failure["waited_seconds"] < 60

    advice = re.search(r"warning: node_too_small.*? -e '(.*?)'", run.output)
    assert advice and advice.start() < run.output.index("Pending"), run.output
    corrected = cluster.play_successfully("deploy", **json.loads(advice[1]))
    assert "node_too_small" not in corrected.output
    requested = [pod["spec"]["containers"][0]["resources"] for pod in cluster.get("pods")["items"]]
    assert requested == [requested[0]] * 3 and requested[0]["requests"]["memory"] != memory
