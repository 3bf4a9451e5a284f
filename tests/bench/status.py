# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the processor time of ``status`` and of an unchanged ``deploy``."""

from __future__ import annotations

import json
import os
import pathlib
import statistics
import tempfile
from collections.abc import Iterator

from tests.bench.deploy import DEPLOY_PLAYBOOK, PROBES, REFERENCE_V0_4_IMAGE, RESOURCES, delete_namespace
from tests.bench.process_cost import measure_command
from tests.bench.report import report_ratio
from tests.bench.side_by_side import BASELINE
from tests.integration.support.cluster import COLLECTION
from tests.integration.support.playbooks import releases

MAX_STATUS_RATIO, MAX_UNCHANGED_DEPLOY_RATIO = 4.0, 6.5
MAX_RELEASE_RATIO = 1.0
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


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Compare both playbooks with Ansible's start-up and with the last release, which has its own cluster."""
    earlier_namespace = f"{namespace}-earlier"
    with tempfile.TemporaryDirectory() as folder:
        playbook = pathlib.Path(folder, "baseline.yml")
        playbook.write_text(json.dumps([BASELINE_PLAY]))
        earlier_env = os.environ | releases.install_release(releases.EIGHTH, pathlib.Path(folder))
        runs = [
            (("ansible-playbook", str(playbook)), None),
            *((command, None) for command in _build_commands(namespace)),
            *((command, earlier_env) for command in _build_commands(earlier_namespace)),
        ]
        try:  # the first round creates the clusters, and lets Python write its byte code
            samples = [
                [measure_command(*command, env=env).cpu_seconds for command, env in runs]
                for _ in range(1 + rounds)
            ][1:]
        finally:
            delete_namespace(earlier_namespace)

    baseline, deploy, status, earlier_deploy, earlier_status = map(
        statistics.median, zip(*samples, strict=True)
    )
    for name, seconds, earlier_seconds, limit in (
        ("status", status, earlier_status, MAX_STATUS_RATIO),
        ("an unchanged deploy", deploy, earlier_deploy, MAX_UNCHANGED_DEPLOY_RATIO),
    ):
        subject = f"processor time of {name}"
        yield report_ratio(subject, seconds, baseline, "one debug task", limit)
        yield report_ratio(subject, seconds, earlier_seconds, BASELINE, MAX_RELEASE_RATIO)


def _build_commands(namespace: str) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the commands of ``deploy`` and of ``status``."""
    in_namespace = ("-e", f"pc_namespace={namespace}")
    return (
        ("ansible-playbook", DEPLOY_PLAYBOOK, *in_namespace, "-e", json.dumps(MEMBER_VARIABLES)),
        ("ansible-playbook", f"{COLLECTION}.status", *in_namespace),
    )
