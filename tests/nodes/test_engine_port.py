# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An enforced NetworkPolicy opens the storage engine port on which the members really listen."""

from __future__ import annotations

import pathlib

import pytest

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import wait_for_server_pid
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster

from .support import can_connect

IMAGE = next(image for profile, image, _groups in GENERATIONS if profile == "v0_4")
OTHER_PORTS = {1228, 1229, 58080, 1299}  # gRPC, the agent, HTTP, and the reference member's port for faults
NEIGHBOURS = {"broker": "app=robustmq", "stranger": "app=other"}
LISTEN = "0A"  # the state of a listening socket in /proc/net/tcp


def list_listening_ports(pid: int) -> set[int]:
    """Return the TCP ports that are open in the network namespace of a process."""
    tables = [path.read_text() for path in pathlib.Path(f"/proc/{pid}/net").glob("tcp*")]
    sockets = [line.split() for table in tables for line in table.splitlines()[1:]]
    return {int(fields[1].rpartition(":")[2], 16) for fields in sockets if fields[3] == LISTEN}


@pytest.mark.parametrize(
    "variables", [{}, {"pc_config": {"storage_runtime": {"tcp_port": 2778}}}], ids=["default", "pc_config"]
)
def test_only_members_and_labelled_clients_reach_the_storage_engine_port(
    cluster: Cluster, variables: Object
) -> None:
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    deploy_cluster(cluster, pc_profile="v0_4", pc_image=IMAGE, **variables)
    for name, label in NEIGHBOURS.items():
        kubectl("run", name, f"--image={PAUSE_IMAGE}", f"--labels={label}", "-n", cluster.namespace)
    kubectl("wait", "pod", *NEIGHBOURS, "--for=condition=Ready", "--timeout=90s", "-n", cluster.namespace)

    (port,) = list_listening_ports(wait_for_server_pid(cluster, 1)) - OTHER_PORTS
    assert (port == 2778) == bool(variables)
    member_ip = cluster.get("pod", f"{NAME}-1")["status"]["podIP"]
    expected = {f"{NAME}-2": True, "broker": True, "stranger": False}
    wait_until(lambda: {pod: can_connect(cluster, pod, member_ip, port) for pod in expected}, expected.__eq__)
