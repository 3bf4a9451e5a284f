# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures what a pod's agent and probes cost: everything in its container except the server."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import signal
import time
import typing as t

from tests.bench.message_rate import Rate, measure_rate
from tests.integration.support.cluster import Cluster
from tests.integration.support.members.member_processes import (
    find_server_pid_in_pod,
    is_wrapper,
    list_pod_pids,
)
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.members import RealCluster

SECONDS = 30
SAMPLE_SECONDS = 0.02


class Cost(t.NamedTuple):
    """The average processor use, and the highest sum of the processes' proportional set sizes."""

    core_percent: float
    mebibytes: float


def measure_cost(cluster: Cluster, pod: str) -> Cost:
    """Return the cost in one pod. It includes the container runtime's shim, which starts any exec probe."""
    server = pathlib.Path(f"/proc/{find_server_pid_in_pod(cluster, pod)}")
    namespace = (server / "ns/pid").readlink()
    first = shim = server
    while (shim / "ns/pid").readlink() == namespace:
        first, shim = shim, pathlib.Path("/proc", _read_stat(shim)[1])

    def read_ticks() -> int:
        """Add up the processes' own times and those of their ended children."""
        stats = [_read_stat(each) for each in (shim, first, *_list_descendants(first)) if each != server]
        return sum(int(ticks) for stat in stats for ticks in stat[11:15])

    def read_kibibytes(process: pathlib.Path) -> int:
        with contextlib.suppress(OSError):
            if process != server and (process / "ns/pid").readlink() == namespace:
                return sum(map(int, re.findall(r"(?m)^Pss: +(\d+)", (process / "smaps_rollup").read_text())))
        return 0

    ticks, deadline, peak = read_ticks(), time.monotonic() + SECONDS, 0
    while time.monotonic() < deadline:
        peak = max(peak, sum(map(read_kibibytes, _list_descendants(shim))))
        time.sleep(SAMPLE_SECONDS)
    return Cost(100 * (read_ticks() - ticks) / os.sysconf("SC_CLK_TCK") / SECONDS, peak / 1024)


def measure_rates(cluster: RealCluster) -> tuple[Rate, Rate]:
    """Return the broker's highest message rate with its agent, and while that agent is frozen."""
    broker = ManagedBroker(cluster)
    address, credentials = broker.address, broker.superuser
    with_agent = measure_rate(address, credentials)
    with contextlib.ExitStack() as stack:
        for pid in list_pod_pids(cluster, POD):
            if is_wrapper(pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()):
                os.kill(pid, signal.SIGSTOP)
                stack.callback(os.kill, pid, signal.SIGCONT)
        return with_agent, measure_rate(address, credentials)


def _read_stat(process: pathlib.Path) -> list[str]:
    """Return the fields that follow the command's name; empty if the process has ended."""
    try:
        return (process / "stat").read_text().rpartition(")")[2].split()
    except OSError:
        return []


def _list_descendants(root: pathlib.Path) -> list[pathlib.Path]:
    parents = {each: _read_stat(each)[1:2] for each in pathlib.Path("/proc").glob("[0-9]*")}
    found, level = [], [root]
    while level := [each for each in parents for parent in level if parents[each] == [parent.name]]:
        found += level
    return found
