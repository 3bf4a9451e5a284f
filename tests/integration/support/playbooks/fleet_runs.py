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
    "pc_resources": {
        "requests": {"cpu": "5m", "memory": "16Mi"},
        "limits": {"cpu": "1000m", "memory": "256Mi"},
    },
}


class Fleet:
    """Clusters named c01, c02, … in namespaces of their own."""

    def __init__(self, folder: pathlib.Path, count: int) -> None:
        tag = uuid.uuid4().hex[:4]
        self.clusters = {f"c{n:02}": Cluster(f"fleet-{tag}-{n:02}") for n in range(1, count + 1)}
        self.inventory = folder / "inventory.json"
        self.write_inventory({})

    def write_inventory(self, more: dict[str, Object]) -> None:
        """What is true of one cluster alone."""
        hosts = {
            name: {"pc_namespace": each.namespace, **more.get(name, {})}
            for name, each in self.clusters.items()
        }
        self.inventory.write_text(json.dumps({"all": {"hosts": hosts}}))

    def play(self, playbook: str, limit: str = "all", **variables: t.Any) -> tuple[int, list[str], float]:
        """Exit code, the lines after the recap, and seconds."""
        # Elsewhere members do not share their cores with Ansible; here they go first, or they lose their
        # leaders to it.
        words = [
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
        given = json.dumps({"pc_hosts": limit, "pc_evidence": False, **variables})
        done = subprocess.run(
            [*words, "-e", given], check=False, capture_output=True, text=True, env=env, timeout=1800
        )
        seconds = time.monotonic() - start
        head, _mark, tail = done.stdout.partition("CLUSTERS ***")
        assert tail, head + done.stderr
        return done.returncode, [line for line in tail.splitlines()[1:] if line], seconds

    def read_versions(self) -> dict[str, set[str]]:
        """Cluster -> the versions that its members run."""
        found = {name: each.get("pods")["items"] for name, each in self.clusters.items()}
        return {
            name: {p["spec"]["containers"][0]["image"].removeprefix(IMAGE_PREFIX) for p in pods}
            for name, pods in found.items()
        }

    def remove(self) -> None:
        """Delete every cluster."""
        for each in self.clusters.values():
            each.remove()
