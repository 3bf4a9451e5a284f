# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pods can reach which ports of a member when NetworkPolicies are enforced."""

from __future__ import annotations

import pytest

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import backup_runs, restore_runs
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    list_unready_members,
    read_pod_uid,
    start_upgrade,
)

from .support import can_connect, read_member_nodes

PORTS = {"grpc": 1228, "http": 1227}
NEIGHBOURS = {"broker": "app=robustmq", "scraper": "app=prometheus", "stranger": "app=other"}
REACHABLE_PORTS = {f"{NAME}-1": {"grpc"}, "broker": {"grpc"}, "scraper": {"http"}, "stranger": set()}
REACHABLE_DURING_RESTORE = REACHABLE_PORTS | {pod: set() for pod in NEIGHBOURS}


@pytest.fixture(autouse=True)
def neighbours(nodes: None, cluster: Cluster) -> None:
    """Deploy three members, and a broker, a scraper and an unrelated pod in the same namespace."""
    deploy_cluster(cluster, pc_http_clients=[{"podSelector": {"matchLabels": {"app": "prometheus"}}}])
    for name, label in NEIGHBOURS.items():
        kubectl("run", name, f"--image={PAUSE_IMAGE}", f"--labels={label}", "-n", cluster.namespace)
    kubectl("wait", "pod", *NEIGHBOURS, "--for=condition=Ready", "--timeout=90s", "-n", cluster.namespace)


def read_pod_ip(cluster: Cluster, pod: str) -> str:
    return str(cluster.get("pod", pod)["status"]["podIP"])


def list_reachable_ports(cluster: Cluster, pod: str, target: str) -> set[str]:
    """Return the names of the target address's ports that accept a connection from this pod's network."""
    return {name for name, port in PORTS.items() if can_connect(cluster, pod, target, port)}


def read_reachability(cluster: Cluster) -> dict[str, set[str]]:
    """Return, for each pod, the names of the first member's ports that the pod can reach."""
    return {
        pod: list_reachable_ports(cluster, pod, read_pod_ip(cluster, f"{NAME}-0")) for pod in REACHABLE_PORTS
    }


def can_api_server_reach(cluster: Cluster, pod: str) -> bool:
    path = f"/api/v1/namespaces/{cluster.namespace}/pods/{pod}:{PORTS['http']}/proxy/health/alive"
    return bool(kubectl("get", "--raw", path, check=False))


def test_network_policy_opens_each_member_port_only_to_its_clients_and_to_no_client_during_a_restore(
    cluster: Cluster,
) -> None:
    print("before:", wait_until(lambda: read_reachability(cluster), REACHABLE_PORTS.__eq__))
    service_ip = cluster.get("service", NAME)["spec"]["clusterIP"]
    assert [list_reachable_ports(cluster, pod, service_ip) for pod in NEIGHBOURS] == [
        REACHABLE_PORTS[pod] for pod in NEIGHBOURS
    ]

    backup_id, old_pod_uid, member_nodes = (
        backup_runs.create_backup(cluster)["id"],
        read_pod_uid(cluster, 2),
        read_member_nodes(cluster),
    )
    run = restore_runs.start_restore(cluster, backup_id, pc_stable_seconds=60)
    wait_until(
        lambda: read_pod_uid(cluster, 2) not in ("", old_pod_uid) and not list_unready_members(cluster),
        seconds=240,
        pause=2,
    )
    run.kill()
    print("during the restore:", read_reachability(cluster))
    assert read_reachability(cluster) == REACHABLE_DURING_RESTORE and can_api_server_reach(
        cluster, f"{NAME}-0"
    )

    assert restore_runs.run_restore(cluster, backup_id).exit_code == 0
    wait_until(lambda: read_reachability(cluster), REACHABLE_PORTS.__eq__)
    assert read_member_nodes(cluster) == member_nodes


@pytest.mark.parametrize("playbook", ["backup", "drill"])
def test_pod_that_verifies_a_backup_reaches_no_member_and_is_reachable_only_by_the_api_server(
    cluster: Cluster, playbook: str
) -> None:
    if playbook == "drill":
        backup_runs.create_backup(cluster)
    kubectl("create", "namespace", drill_namespace := f"{cluster.namespace}-drill")
    copy_cluster = Cluster(drill_namespace) if playbook == "drill" else cluster
    selector = f"component={NAME}" if playbook == "drill" else f"{backup_runs.LABEL_PREFIX}/copy-of"

    def list_copy_pods() -> list[str]:
        return kubectl(
            "get",
            "pods",
            "-n",
            copy_cluster.namespace,
            "-l",
            selector,
            "-o=jsonpath={.items[*].metadata.name}",
        ).split()

    try:
        run = start_upgrade(cluster, playbook=playbook, pc_drill_namespace=drill_namespace)
        run.wait_until(list_copy_pods, "the pod of the verification copy exists", 240)
        run.kill()
        copy_pod = list_copy_pods()[0]
        wait_until(lambda: can_api_server_reach(copy_cluster, copy_pod), pause=1)

        # Delete the members' NetworkPolicy, so that only the copy's own policy is tested.
        kubectl("delete", "networkpolicy", NAME, "-n", cluster.namespace)
        member_ip = read_pod_ip(cluster, f"{NAME}-0")
        wait_until(lambda: list_reachable_ports(cluster, "stranger", member_ip))
        assert not list_reachable_ports(copy_cluster, copy_pod, member_ip)
        assert not any(
            list_reachable_ports(cluster, pod, read_pod_ip(copy_cluster, copy_pod)) for pod in REACHABLE_PORTS
        )
    finally:
        Cluster(drill_namespace).remove()
