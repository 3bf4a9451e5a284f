# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the ``status`` playbook on 25 clusters against one cluster."""

import pathlib
import tempfile
import typing as t

from tests.integration.support.background import PeakMemory
from tests.integration.support.playbooks.fleet_runs import TINY_CLUSTER_VARIABLES, Fleet
from tools.bench.upgrade import report_result

CLUSTER_COUNT = 25  # their pods leave no capacity for other tests on the node
MAX_TIME_RATIO = 12
MEMORY_LIMIT_MIB = 100


def measure(rounds: int) -> t.Iterator[bool]:
    """Compare the fastest rounds, because 75 members on few cores lose a leader now and then."""
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(pathlib.Path(folder), CLUSTER_COUNT)
        try:
            _time_playbook(fleet, "deploy", "all", **TINY_CLUSTER_VARIABLES)
            one_seconds = min(_time_playbook(fleet, "status", "c01") for _ in range(rounds))
            with PeakMemory(b"ansible-playbook", field="RssAnon") as peak:
                all_seconds = min(_time_playbook(fleet, "status", "all") for _ in range(rounds))
        finally:
            fleet.remove()
    yield report_result(
        f"status of {CLUSTER_COUNT} clusters: {all_seconds / one_seconds:.1f}x of one"
        f" (limit {MAX_TIME_RATIO}x; {all_seconds:.1f} s)",
        all_seconds <= MAX_TIME_RATIO * one_seconds,
    )
    yield report_result(
        f"status of {CLUSTER_COUNT} clusters: {peak.mib:.0f} MiB per process (limit {MEMORY_LIMIT_MIB})",
        peak.mib < MEMORY_LIMIT_MIB,
    )


def _time_playbook(fleet: Fleet, playbook: str, hosts: str, **variables: t.Any) -> float:
    code, lines, seconds = fleet.play(playbook, hosts, **variables)
    assert code == 0, lines
    return seconds
