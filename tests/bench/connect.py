# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the collection's connection against a plain ``get_api_client``, by processor time.

Each task is a new process, so each measurement is one too: it imports, reads the kubeconfig and sends one
request.
"""

import os
import statistics
import sys
from collections.abc import Iterator

from tests.bench.process_cost import Cost, measure_command
from tests.bench.report import check_at_most, report_result

MAX_CPU_RATIO = 1.1  # both log in through kubernetes.core, and the corrections must add little
COMMON = """
import ansible.module_utils.basic
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
"""
OURS = f"{COMMON}Kube({{}}, 60).read_server_version()"
THEIRS = f"""{COMMON}
from ansible_collections.kubernetes.core.plugins.module_utils.k8s.client import get_api_client
get_api_client().client.request("get", "/version", serialize=False)
"""


def measure(rounds: int) -> Iterator[bool]:
    """Yield whether the collection connects about as cheaply as kubernetes.core's modules."""
    env = {**os.environ, "PYTHONPATH": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
    pairs = [
        [measure_command(sys.executable, "-c", program, env=env) for program in (OURS, THEIRS)]
        for _round in range(rounds + 1)
    ][1:]  # the first round writes the byte code and kubernetes.core's discovery cache
    ours, theirs = (
        Cost(*map(statistics.median, zip(*costs, strict=True))) for costs in zip(*pairs, strict=True)
    )
    ratio = ours.cpu_seconds / theirs.cpu_seconds
    yield report_result(
        f"connecting: {ratio:.2f}x the processor time of kubernetes.core's get_api_client (at most"
        f" {MAX_CPU_RATIO}x; {ours.cpu_seconds:.2f} s and {theirs.cpu_seconds:.2f} s, {ours.mib:.0f} MiB"
        f" and {theirs.mib:.0f} MiB)",
        check_at_most(ratio, MAX_CPU_RATIO),
    )
