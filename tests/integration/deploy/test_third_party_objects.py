# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks work alongside a platform's injected sidecars, quotas for other pods and hostPath volumes."""

from __future__ import annotations

import json
import pathlib
import shutil
from collections.abc import Iterator

import pytest

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.upgrade_runs import read_member_versions, read_pod_uid, run_upgrade
from tests.integration.support.services.mesh import inject_sidecars


def apply(*objects: Object) -> None:
    kubectl("apply", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def test_injected_sidecars_block_neither_backup_nor_upgrade_and_do_not_hide_a_missing_image(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy").exit_code == 0
    with inject_sidecars(cluster.namespace):
        assert create_backup(cluster)["level"] == 2
        before = [read_pod_uid(cluster, o) for o in range(3)]
        failure = run_upgrade(cluster, "0.4.9").failure()
        assert failure["reason"] == "image_unavailable", failure
        assert [read_pod_uid(cluster, o) for o in range(3)] == before
        run = run_upgrade(cluster, "0.4.0")
        assert run.exit_code == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output


@pytest.mark.long
def test_playbooks_succeed_despite_a_limit_range_and_the_quotas_pods_and_services_of_other_apps(
    cluster: Cluster, namespace_name: str
) -> None:
    check_deploy_ignores_quotas_for_other_pods(cluster, namespace_name)
    kubectl("delete", "resourcequota", "no-best-effort", "no-gold", "-n", namespace_name)

    check_health_ignores_a_volume_reader_and_a_partial_service(cluster)
    kubectl("delete", "pod/others", "service/others", "-n", namespace_name)

    check_helper_pods_fit_the_members_limit_range(cluster)


def check_deploy_ignores_quotas_for_other_pods(cluster: Cluster, namespace_name: str) -> None:
    gold = {"scopeName": "PriorityClass", "operator": "In", "values": ["gold"]}
    scopes: dict[str, Object] = {
        "no-best-effort": {"scopes": ["BestEffort"]},
        "no-gold": {"scopeSelector": {"matchExpressions": [gold]}},
    }
    for name, scope in scopes.items():
        meta = {"name": name, "namespace": namespace_name}
        spec = {"hard": {"pods": "0"}, **scope}
        apply({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": meta, "spec": spec})
    wait_until(
        lambda: all(q.get("status", {}).get("hard") for q in cluster.get("resourcequota")["items"]),
        seconds=30,
    )
    run = cluster.play("deploy")
    assert run.exit_code == 0, run.output


def check_helper_pods_fit_the_members_limit_range(cluster: Cluster) -> None:
    template = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]
    resources = template["containers"][0]["resources"]
    item = {"type": "Container", "min": resources["requests"], "max": resources["limits"]}
    meta = {"name": "team", "namespace": cluster.namespace}
    apply({"apiVersion": "v1", "kind": "LimitRange", "metadata": meta, "spec": {"limits": [item]}})
    assert create_backup(cluster)["level"] == 2
    run = run_upgrade(cluster, "0.4.0")
    assert run.exit_code == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output


def check_health_ignores_a_volume_reader_and_a_partial_service(cluster: Cluster) -> None:
    wait_healthy(cluster)
    mount = {"name": "v", "mountPath": "/v", "readOnly": True}
    container = {
        "name": "reads",
        "image": PAUSE_IMAGE,
        "imagePullPolicy": "IfNotPresent",
        "volumeMounts": [mount],
    }
    volume = {"name": "v", "persistentVolumeClaim": {"claimName": f"data-{NAME}-0"}}
    pod = {"containers": [container], "volumes": [volume], "terminationGracePeriodSeconds": 0}
    service = {"selector": {"zone": "a"}, "ports": [{"port": 1228}]}
    for kind, spec in (("Pod", pod), ("Service", service)):
        meta = {"name": "others", "namespace": cluster.namespace}
        apply({"apiVersion": "v1", "kind": kind, "metadata": meta, "spec": spec})
    kubectl("label", "pod", f"{NAME}-0", f"{NAME}-1", "zone=a", "-n", cluster.namespace)
    kubectl("wait", "--for=condition=Ready", "pod/others", "-n", cluster.namespace, "--timeout=60s")
    health = cluster.run_module("pc_health", min_free_percent=0, stable_seconds=5, wait_timeout=30)
    assert health["healthy"], health["reasons"]


@pytest.fixture
def host_path_class(cluster: Cluster) -> Iterator[str]:
    """Yield the name of a StorageClass with a hostPath volume for each member. The node is this machine."""
    name = f"folders-{cluster.namespace}"
    root = pathlib.Path("/var/tmp") / name
    meta = {"name": name}
    provisioning = {
        "provisioner": "kubernetes.io/no-provisioner",
        "volumeBindingMode": "WaitForFirstConsumer",
    }
    apply({"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": meta, **provisioning})
    for ordinal in cluster.ordinals:
        folder = root / str(ordinal)
        folder.mkdir(parents=True)
        shutil.chown(folder, 1000, 1000)
        spec = {
            "capacity": {"storage": "1Gi"},
            "accessModes": ["ReadWriteOnce"],
            "persistentVolumeReclaimPolicy": "Retain",
            "storageClassName": name,
            "hostPath": {"path": str(folder), "type": "Directory"},
        }
        volume = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"{name}-{ordinal}"}}
        apply({**volume, "spec": spec})
    yield name
    kubectl("delete", "statefulset", "--all", "-n", cluster.namespace)
    kubectl("wait", "--for=delete", "pod", "--all", "-n", cluster.namespace, "--timeout=60s", check=False)
    volumes = [f"{name}-{ordinal}" for ordinal in cluster.ordinals]
    kubectl("delete", "pv", *volumes, "--wait=false", "--ignore-not-found")
    kubectl("delete", "storageclass", name, "--ignore-not-found")
    shutil.rmtree(root)


def test_members_on_host_path_volumes_are_healthy_and_status_does_not_wait_for_statistics(
    cluster: Cluster, host_path_class: str
) -> None:
    run = cluster.play("deploy", pc_storage_class=host_path_class, pc_storage_class_managed=False)
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    run = cluster.play("status", quick=False, pc_must_pass=True)
    health = run.last_result("pc_health")
    assert run.exit_code == 0 and health["waited_seconds"] < 10, run.output
    assert [c["code"] for c in health["concerns"]].count("space_unmeasurable") == 3
