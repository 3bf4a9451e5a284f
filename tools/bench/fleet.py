# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbook ``status`` costs on 25 clusters, compared with one."""

import pathlib
import tempfile
import typing as t

from tests.integration.support.background import Peak
from tests.integration.support.playbooks.fleet_runs import TINY, Fleet
from tools.bench.upgrade import say

COUNT = 25  # their pods leave no room for other tests on the node
TIME_LIMIT = 12
MEMORY_LIMIT_MIB = 100


def measure(rounds: int) -> t.Iterator[bool]:
    """Compare the fastest rounds, because 75 members on few cores lose a leader now and then."""
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(pathlib.Path(folder), COUNT)
        try:
            _time(fleet, "deploy", "all", **TINY)
            one = min(_time(fleet, "status", "c01") for _ in range(rounds))
            with Peak(b"ansible-playbook", field="RssAnon") as peak:
                every = min(_time(fleet, "status", "all") for _ in range(rounds))
        finally:
            fleet.remove()
    yield say(
        f"status of {COUNT} clusters: {every / one:.1f}x of one (limit {TIME_LIMIT}x; {every:.1f} s)",
        every <= TIME_LIMIT * one,
    )
    yield say(
        f"status of {COUNT} clusters: {peak.mib:.0f} MiB a process (limit {MEMORY_LIMIT_MIB})",
        peak.mib < MEMORY_LIMIT_MIB,
    )


def _time(fleet: Fleet, playbook: str, hosts: str, **variables: t.Any) -> float:
    code, lines, seconds = fleet.play(playbook, hosts, **variables)
    assert code == 0, lines
    return seconds
