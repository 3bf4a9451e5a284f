# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a playbook on many clusters from one inventory."""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import time
import typing as t
import uuid

from tests.integration.support.cluster import QUICK_VARIABLES, Cluster, Object
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX

FORKS = 8
TINY_CLUSTER_VARIABLES: Object = {
    **QUICK_VARIABLES,
    "pc_profile": "contract",
    "pc_resources": {
        "requests": {"cpu": "5m", "memory": "16Mi"},
        "limits": {"cpu": "1000m", "memory": "256Mi"},
    },
}


class Fleet:
    """Clusters named c01, c02 and so on, each in its own namespace."""

    def __init__(self, folder: pathlib.Path, count: int) -> None:
        tag = uuid.uuid4().hex[:4]
        self.clusters = {f"c{n:02}": Cluster(f"fleet-{tag}-{n:02}") for n in range(1, count + 1)}
        self.inventory = folder / "inventory.json"
        self.write_inventory({})

    def write_inventory(self, host_vars: dict[str, Object]) -> None:
        """Write the inventory file, with extra host variables by cluster name."""
        hosts = {
            name: {"pc_namespace": cluster.namespace, **host_vars.get(name, {})}
            for name, cluster in self.clusters.items()
        }
        self.inventory.write_text(json.dumps({"all": {"hosts": hosts}}))

    def play(self, playbook: str, limit: str = "all", **variables: t.Any) -> tuple[int, list[str], float]:
        """Run a playbook. Return its exit code, the lines of the cluster summary, and its seconds."""
        # Lower Ansible's priority. Unlike in production, the members share their CPU cores with Ansible,
        # and would lose their raft leaders under its load.
        command = [
            "nice",
            "-n",
            "10",
            "ansible-playbook",
            "-i",
            str(self.inventory),
            "-f",
            str(FORKS),
            f"robustmq.placement_center.{playbook}",
        ]
        env = {
            **os.environ,
            "ANSIBLE_CALLBACKS_ENABLED": "robustmq.placement_center.summary",
            "ANSIBLE_NOCOLOR": "1",
        }
        start = time.monotonic()
        extra_vars = json.dumps({"pc_hosts": limit, "pc_evidence": False, **variables})
        result = subprocess.run(
            [*command, "-e", extra_vars], check=False, capture_output=True, text=True, env=env, timeout=1800
        )
        seconds = time.monotonic() - start
        head, _mark, tail = result.stdout.partition("CLUSTERS ***")
        assert tail, head + result.stderr
        return result.returncode, [line for line in tail.splitlines()[1:] if line], seconds

    def read_versions(self) -> dict[str, set[str]]:
        """Return the versions that each cluster's members run, by cluster name."""
        pods_by_cluster = {name: cluster.get("pods")["items"] for name, cluster in self.clusters.items()}
        return {
            name: {pod["spec"]["containers"][0]["image"].removeprefix(IMAGE_PREFIX) for pod in pods}
            for name, pods in pods_by_cluster.items()
        }

    def remove(self) -> None:
        """Delete every cluster."""
        for cluster in self.clusters.values():
            cluster.remove()
