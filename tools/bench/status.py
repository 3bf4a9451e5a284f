# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the ``status`` playbook against the same playbook of release 0.2.0."""

from __future__ import annotations

import os
import pathlib
import statistics
import tempfile
import typing as t

from tests.integration.support.playbooks import releases
from tools.bench.deploy import REFERENCE_V0_4_IMAGE, deploy_with_playbook
from tools.bench.process_cost import measure_command
from tools.bench.report import report_ratio

MAX_TIME_RATIO = 1.0
RUNS_PER_ROUND = 3  # a run takes only seconds


def measure(namespace: str, rounds: int) -> t.Iterator[bool]:
    """Run both versions in turn on one cluster, and yield whether the current version is as fast."""
    deploy_with_playbook(namespace, pc_image=REFERENCE_V0_4_IMAGE)
    command = ("ansible-playbook", "robustmq.placement_center.status", "-e", f"pc_namespace={namespace}")
    with tempfile.TemporaryDirectory() as folder:
        environments = (
            os.environ,
            os.environ | releases.install_release(releases.THIRD, pathlib.Path(folder)),
        )
        _warm_up, *pairs = (
            [measure_command(*command, env=env).seconds for env in environments]
            for _ in range(1 + rounds * RUNS_PER_ROUND)
        )
    current_seconds, released_seconds = map(statistics.median, zip(*pairs, strict=True))
    yield report_ratio("status", current_seconds, released_seconds, "release 0.2.0", MAX_TIME_RATIO)
