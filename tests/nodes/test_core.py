# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The core test on several nodes: an enforced NetworkPolicy and a drain, on one deployment."""

from __future__ import annotations

import pytest

from testbed.settings import BRIDGE_ADDRESS, PAUSE_IMAGE
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import GRPC_PORT, Messages
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster

from .support import MOVABLE_STORAGE, SPARE_NODE, can_connect, read_member_nodes, run_successfully

ENGINE_PORT = 1779
# This machine is a client too, because ``Messages`` connects from here.
CLIENTS = [
    {"podSelector": {"matchLabels": {"app": "robustmq"}}},
    {"ipBlock": {"cidr": f"{BRIDGE_ADDRESS}/32"}},
]


@pytest.mark.core
def test_network_policy_admits_the_broker_but_no_unrelated_pod_and_a_drain_loses_no_message(cluster):
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    deploy_cluster(
        cluster, pc_image="ghcr.io/robustmq/robustmq:v0.4.11", pc_clients=CLIENTS, **MOVABLE_STORAGE
    )
    for name, label in {"broker": "app=robustmq", "stranger": "app=other"}.items():
        kubectl("run", name, f"--image={PAUSE_IMAGE}", f"--labels={label}", "-n", cluster.namespace)
    kubectl("wait", "pod", "--all", "--for=condition=Ready", "--timeout=90s", "-n", cluster.namespace)

    def list_open_ports(pod):
        address = cluster.get("pod", f"{NAME}-1")["status"]["podIP"]
        return [port for port in (GRPC_PORT, ENGINE_PORT) if can_connect(cluster, pod, address, port)]

    wait_until(
        lambda: list_open_ports("broker") == [GRPC_PORT, ENGINE_PORT], message="the broker is locked out"
    )
    wait_until(lambda: list_open_ports("stranger") == [], message="the policy is not enforced")
    messages = Messages(cluster)
    messages.publish(topics=3)

    kubectl("uncordon", SPARE_NODE)
    node = read_member_nodes(cluster)[3]
    run = run_successfully(cluster, "drain", pc_node=node, pc_cordon=True)
    assert run.last_result("pc_restart")["free"] == [node] and node not in read_member_nodes(cluster).values()
    assert messages.count_lost() == {}
