# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark ``status`` on a cluster that seems to have 5,000 nodes and ten times the objects."""

import json
import pathlib
import statistics
import tempfile
from collections.abc import Iterator

from tests.bench.process_cost import Cost, measure_command
from tests.bench.report import check_at_most, report_result
from tests.integration.support.access.large_cluster_proxy import ClusterSize, large_cluster_proxy

SMALL_NODE_COUNT, LARGE_NODE_COUNT, OBJECT_FACTOR = 4, 5000, 10
MAX_TIME_RATIO = 2.0
MEMORY_LIMIT_MIB = 150
# The name of a case, the member whose node is cordoned, and whether the loss of a node is simulated.
CASES = (
    ("status", None, False),
    ("status with a cordoned node", 0, False),
    ("status with pc_what_if", None, True),
)


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Yield whether each case is within its limits. Both sizes go through the same proxy, in turn."""
    for name, cordoned_ordinal, has_what_if in CASES:
        small, large = [], []
        for _round in range(rounds):
            small.append(
                _run_status(namespace, ClusterSize(SMALL_NODE_COUNT, 1, cordoned_ordinal), has_what_if)
            )
            size = ClusterSize(LARGE_NODE_COUNT, OBJECT_FACTOR, cordoned_ordinal)
            large.append(_run_status(namespace, size, has_what_if))
        usual, inflated = (
            Cost(*map(statistics.median, zip(*costs, strict=True))) for costs in (small, large)
        )
        ratio, peak_mib = inflated.seconds / usual.seconds, max(cost.mib for cost in large)
        yield report_result(
            f"{name} on {LARGE_NODE_COUNT} nodes: {ratio:.2f}x the time on {SMALL_NODE_COUNT} (limit"
            f" {MAX_TIME_RATIO}x), {inflated.cpu_seconds / usual.cpu_seconds:.2f}x the processor time,"
            f" {peak_mib:.0f} MiB (limit {MEMORY_LIMIT_MIB}), {size.listed_nodes} nodes listed",
            check_at_most(ratio, MAX_TIME_RATIO),
            check_at_most(peak_mib, MEMORY_LIMIT_MIB),
        )


def _run_status(namespace: str, size: ClusterSize, has_what_if: bool) -> Cost:
    with (
        tempfile.TemporaryDirectory() as folder,
        large_cluster_proxy(size, pathlib.Path(folder)) as kubeconfig,
    ):
        variables = {
            "pc_namespace": namespace,
            "pc_kubeconfig": kubeconfig,
            "pc_what_if": [size.get_member_node(0)] if has_what_if else [],
        }
        return measure_command(
            "ansible-playbook", "robustmq.placement_center.status", "-e", json.dumps(variables)
        )
