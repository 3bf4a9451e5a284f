# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the testbed's Services behave like those of other clusters."""

from __future__ import annotations

import subprocess
import sys

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import list_pod_pids

_PORT = 8080
_LISTEN_AND_CONNECT = f"""
import errno, socket, sys
with socket.create_server(("", {_PORT})), socket.socket() as client:
    client.settimeout(2.5)
    print(errno.errorcode.get(client.connect_ex((sys.argv[1], {_PORT})), "connected"))
"""


def assert_hairpin_and_refusal(cluster: Cluster) -> None:
    """Assert that a pod reaches itself through a ClusterIP, and that the IP refuses without endpoints."""
    pod = ("pod", "lone", "-n", cluster.namespace)
    kubectl("create", "namespace", cluster.namespace)
    wait_until(lambda: cluster.find("serviceaccount", "default"))
    kubectl("run", "lone", f"--image={PAUSE_IMAGE}", f"--port={_PORT}", "--expose", "-n", cluster.namespace)
    kubectl("wait", *pod, "--for=condition=Ready", "--timeout=90s")
    address = cluster.get("service", "lone")["spec"]["clusterIP"]
    in_pod = ["nsenter", f"--target={list_pod_pids(cluster, 'lone')[0]}", "--net", sys.executable, "-c"]

    def connect() -> str:
        return subprocess.check_output([*in_pod, _LISTEN_AND_CONNECT, address], text=True).strip()

    wait_until(connect, lambda result: result == "connected", 30)
    kubectl("label", *pod, "run-")
    wait_until(connect, lambda result: result != "connected", 30)
    # More attempts than the kernel's burst of ICMP errors.
    assert [connect() for _attempt in range(8)] == ["ECONNREFUSED"] * 8
