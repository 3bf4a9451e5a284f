# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start and upgrade the testbed, and provide the checks that the version tests share."""

from __future__ import annotations

import json
import subprocess
import sys

from tests.integration.support.cluster import connect_to_api_server, kubectl
from tools.environment import ROOT


def run_testbed(*arguments):
    process = subprocess.run(
        [sys.executable, "-m", "testbed", *arguments], cwd=ROOT, capture_output=True, text=True, check=False
    )
    assert process.returncode == 0, process.stdout + process.stderr


def start_kubernetes(version):
    """Replace the running cluster, and forget the certificates of the previous one."""
    run_testbed("up", "--kubernetes", version)
    connect_to_api_server.cache_clear()
    assert read_server_version().startswith(f"v{version}.")


def read_server_version():
    return json.loads(kubectl("get", "--raw", "/version"))["gitVersion"]


def assert_success(run):
    """Return a playbook run after checking its exit code."""
    assert run.exit_code == 0, run.output
    return run


def read_container_ids(cluster):
    """Return the UID and the container ID of each pod; a restart changes at least one of them."""
    return {
        pod["metadata"]["name"]: (
            pod["metadata"]["uid"],
            pod["status"]["containerStatuses"][0]["containerID"],
        )
        for pod in cluster.get("pods")["items"]
        if pod["metadata"]["ownerReferences"][0]["kind"] == "StatefulSet"
    }
