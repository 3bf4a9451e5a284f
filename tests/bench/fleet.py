# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the ``fleet`` and ``status`` playbooks on many clusters against ``status`` on one cluster.

One node cannot run 100 clusters, so the inventory hosts of ``fleet`` share two real clusters.
Each host has its own kubeconfig, connections and requests.
"""

import contextlib
import json
import os
import pathlib
import shutil
import statistics
import tempfile
import typing as t
from collections.abc import Iterator, Sequence

from tests.bench.process_cost import Cost, measure_command
from tests.bench.report import (
    check_at_most,
    check_strictly,
    report_ratio,
    report_result,
)
from tests.integration.support.background import Background, PeakMemory
from tests.integration.support.playbooks.fleet_runs import TINY_CLUSTER_VARIABLES, Fleet

CLUSTER_COUNT = 25  # their pods leave no capacity for other tests on the node
MAX_TIME_RATIO = 12
MEMORY_LIMIT_MIB = 100
REAL_CLUSTER_COUNT = 2
MAX_FLEET_RATIO_BY_HOST_COUNT = {25: 3, 100: 8}
FLEET_MEMORY_LIMIT_MIB = 200


def measure(rounds: int) -> Iterator[bool]:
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
    yield report_ratio(f"status of {CLUSTER_COUNT} clusters", all_seconds, one_seconds, "one", MAX_TIME_RATIO)
    yield report_result(
        f"status of {CLUSTER_COUNT} clusters: {peak.mib:.0f} MiB per process (limit {MEMORY_LIMIT_MIB})",
        check_at_most(peak.mib, MEMORY_LIMIT_MIB),
    )


def _time_playbook(fleet: Fleet, playbook: str, hosts: str, **variables: t.Any) -> float:
    code, lines, seconds = fleet.play(playbook, hosts, **variables)
    assert code == 0, lines
    return seconds


class PeakTotalMemory(Background):
    """Records in ``mib`` the peak memory of all descendants of this process together.

    It adds up the proportional set sizes, so a page that forked processes share counts once.
    """

    mib = 0.0

    def run(self) -> None:
        while not self.stop_event.wait(0.2):
            self.mib = max(self.mib, sum(map(_read_pss_mib, _list_descendants(os.getpid()))))


def _list_descendants(pid: int) -> list[int]:
    children: dict[int, list[int]] = {}
    for path in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            parent = int(path.read_text().rpartition(")")[2].split()[1])
            children.setdefault(parent, []).append(int(path.parent.name))
    found = list(children.get(pid, ()))
    for each in found:
        found.extend(children.get(each, ()))
    return found


def _read_pss_mib(pid: int) -> float:
    with contextlib.suppress(OSError, IndexError):
        return int(pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().split("\nPss:")[1].split()[0]) / 1024
    return 0.0


def measure_fleet_playbook(rounds: int) -> Iterator[bool]:
    """Deploy the real clusters, and yield whether ``fleet`` is within each of its limits."""
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(pathlib.Path(folder), REAL_CLUSTER_COUNT)
        try:
            _time_playbook(fleet, "deploy", "all", **TINY_CLUSTER_VARIABLES)
            # Volume statistics can take a minute to appear, and the timed runs must not wait for them.
            _time_playbook(fleet, "fleet", "all", pc_must_pass=True)
            namespaces = [cluster.namespace for cluster in fleet.clusters.values()]
            yield from compare_with_status(pathlib.Path(folder), namespaces, rounds)
        finally:
            fleet.remove()


def compare_with_status(folder: pathlib.Path, namespaces: Sequence[str], rounds: int) -> Iterator[bool]:
    """Run the playbooks in turn and compare their medians. Every run must find every cluster healthy."""

    def run(playbook: str, host_count: int) -> Cost:
        hosts = {
            f"c{number:03}": {
                "pc_namespace": namespaces[number % len(namespaces)],
                "pc_kubeconfig": str(shutil.copy(os.environ["KUBECONFIG"], folder / f"kubeconfig-{number}")),
            }
            for number in range(host_count)
        }
        inventory = folder / "hosts.json"
        inventory.write_text(json.dumps({"all": {"hosts": hosts}}))
        return measure_command(
            *("ansible-playbook", "-i", str(inventory), f"robustmq.placement_center.{playbook}"),
            *("-e", "pc_hosts=all", "-e", "pc_must_pass=true"),
        )

    costs: dict[int, list[Cost]] = {count: [] for count in (1, *MAX_FLEET_RATIO_BY_HOST_COUNT)}
    for _round in range(rounds):
        for count, found in costs.items():
            found.append(run("status" if count == 1 else "fleet", count))
    medians = {count: Cost(*map(statistics.median, zip(*found))) for count, found in costs.items()}
    one = medians.pop(1)
    for count, many in medians.items():
        limit = MAX_FLEET_RATIO_BY_HOST_COUNT[count]
        yield report_result(
            f"fleet of {count} clusters: {many.seconds / one.seconds:.1f}x of one status (limit {limit}x;"
            f" {many.seconds:.1f} s and {one.seconds:.1f} s; processor time {many.cpu_seconds:.1f} s and"
            f" {one.cpu_seconds:.1f} s)",
            check_at_most(many.seconds / one.seconds, limit),
        )

    with PeakTotalMemory() as peak:  # a run of its own, because sampling takes processor time
        largest = run("fleet", max(medians))
    yield report_result(
        f"fleet of {max(medians)} clusters: {peak.mib:.0f} MiB in all processes together"
        f" (limit {FLEET_MEMORY_LIMIT_MIB}; the largest process has {largest.mib:.0f} MiB)",
        check_strictly(peak.mib > 0),
        check_at_most(peak.mib, FLEET_MEMORY_LIMIT_MIB),
    )
