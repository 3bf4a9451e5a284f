# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who reaches which port, where policies are enforced."""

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
OPEN = {f"{NAME}-1": {"grpc"}, "broker": {"grpc"}, "scraper": {"http"}, "stranger": set()}
NARROW = OPEN | {pod: set() for pod in NEIGHBOURS}


@pytest.fixture(autouse=True)
def neighbours(nodes: None, cluster: Cluster) -> None:
    """Three members, and a pod of each kind beside them."""
    deploy_cluster(cluster, pc_http_clients=[{"podSelector": {"matchLabels": {"app": "prometheus"}}}])
    for name, label in NEIGHBOURS.items():
        kubectl("run", name, f"--image={PAUSE_IMAGE}", f"--labels={label}", "-n", cluster.namespace)
    kubectl("wait", "pod", *NEIGHBOURS, "--for=condition=Ready", "--timeout=90s", "-n", cluster.namespace)


def address(cluster: Cluster, pod: str) -> str:
    return str(cluster.get("pod", pod)["status"]["podIP"])


def reached(cluster: Cluster, pod: str, target: str) -> set[str]:
    """The ports of an address that take a connection from this pod's network."""
    return {name for name, port in PORTS.items() if can_connect(cluster, pod, target, port)}


def table(cluster: Cluster) -> dict[str, set[str]]:
    """Who reaches what of the first member."""
    return {pod: reached(cluster, pod, address(cluster, f"{NAME}-0")) for pod in OPEN}


def asked_by_the_api_server(cluster: Cluster, pod: str) -> bool:
    path = f"/api/v1/namespaces/{cluster.namespace}/pods/{pod}:{PORTS['http']}/proxy/health/alive"
    return bool(kubectl("get", "--raw", path, check=False))


def test_each_port_is_for_its_own_and_a_restore_lets_no_client_in(cluster: Cluster) -> None:
    print("before:", wait_until(lambda: table(cluster), OPEN.__eq__))
    service = cluster.get("service", NAME)["spec"]["clusterIP"]
    assert [reached(cluster, pod, service) for pod in NEIGHBOURS] == [OPEN[pod] for pod in NEIGHBOURS]

    backup, before, placed = (
        backup_runs.create_backup(cluster)["id"],
        read_pod_uid(cluster, 2),
        read_member_nodes(cluster),
    )
    run = restore_runs.start_restore(cluster, backup, pc_stable_seconds=60)
    wait_until(
        lambda: read_pod_uid(cluster, 2) not in ("", before) and not list_unready_members(cluster),
        seconds=240,
        pause=2,
    )
    run.kill()
    print("narrowed:", table(cluster))
    assert table(cluster) == NARROW and asked_by_the_api_server(cluster, f"{NAME}-0")

    assert restore_runs.run_restore(cluster, backup).exit_code == 0
    wait_until(lambda: table(cluster), OPEN.__eq__)
    assert read_member_nodes(cluster) == placed


@pytest.mark.parametrize("playbook", ["backup", "drill"])
def test_a_copy_reaches_nobody_and_only_the_api_server_reaches_it(cluster: Cluster, playbook: str) -> None:
    if playbook == "drill":
        backup_runs.create_backup(cluster)
    kubectl("create", "namespace", scratch := f"{cluster.namespace}-drill")
    there = Cluster(scratch) if playbook == "drill" else cluster
    wanted = f"component={NAME}" if playbook == "drill" else f"{backup_runs.LABEL_PREFIX}/copy-of"

    def copies() -> list[str]:
        return kubectl(
            "get", "pods", "-n", there.namespace, "-l", wanted, "-o=jsonpath={.items[*].metadata.name}"
        ).split()

    try:
        run = start_upgrade(cluster, playbook=playbook, pc_drill_namespace=scratch)
        run.wait_until(copies, "a copy is opened", 240)
        run.kill()
        copy = copies()[0]
        wait_until(lambda: asked_by_the_api_server(there, copy), pause=1)

        # It is the copy's own policy that is to be seen.
        kubectl("delete", "networkpolicy", NAME, "-n", cluster.namespace)
        member = address(cluster, f"{NAME}-0")
        wait_until(lambda: reached(cluster, "stranger", member))
        assert not reached(there, copy, member)
        assert not any(reached(cluster, pod, address(there, copy)) for pod in OPEN)
    finally:
        Cluster(scratch).remove()
