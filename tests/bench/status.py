# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the processor time of ``status`` and of an unchanged ``deploy`` against Ansible's start-up."""

from __future__ import annotations

import json
import pathlib
import statistics
import tempfile
import typing as t

from tests.bench.deploy import DEPLOY_PLAYBOOK, PROBES, REFERENCE_V0_4_IMAGE, RESOURCES, run_command
from tests.bench.process_cost import measure_command
from tests.bench.report import report_ratio
from tests.integration.support.cluster import COLLECTION

MAX_STATUS_RATIO, MAX_UNCHANGED_DEPLOY_RATIO = 4.0, 6.5
BASELINE_PLAY = {
    "hosts": "localhost",
    "connection": "local",
    "gather_facts": False,
    "tasks": [{"ansible.builtin.debug": {}}],
}
# These variables only make the members small and quick to start. Every check and wait keeps its default.
MEMBER_VARIABLES = {
    "pc_image": REFERENCE_V0_4_IMAGE,
    "pc_probes": PROBES,
    "pc_resources": RESOURCES,
    "pc_storage_size": "1Gi",
}


def measure(namespace: str, rounds: int) -> t.Iterator[bool]:
    """Run the three playbooks in turn with plain Ansible, and yield whether each target is met."""
    in_namespace = ("-e", f"pc_namespace={namespace}")
    status = ("ansible-playbook", f"{COLLECTION}.status", *in_namespace)
    deploy = ("ansible-playbook", DEPLOY_PLAYBOOK, *in_namespace, "-e", json.dumps(MEMBER_VARIABLES))
    with tempfile.TemporaryDirectory() as folder:
        playbook = pathlib.Path(folder, "baseline.yml")
        playbook.write_text(json.dumps([BASELINE_PLAY]))
        commands = (deploy, status, ("ansible-playbook", str(playbook)))
        for command in commands:  # creates the cluster, and lets Python write its byte code
            run_command(*command)
        samples = [[measure_command(*command).cpu_seconds for command in commands] for _ in range(rounds)]

    deploy_seconds, status_seconds, baseline_seconds = map(statistics.median, zip(*samples, strict=True))
    for name, seconds, limit in (
        ("status", status_seconds, MAX_STATUS_RATIO),
        ("an unchanged deploy", deploy_seconds, MAX_UNCHANGED_DEPLOY_RATIO),
    ):
        yield report_ratio(f"processor time of {name}", seconds, baseline_seconds, "one debug task", limit)
