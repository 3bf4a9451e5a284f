# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the collection's kubeconfig reader against kubernetes.core's, by processor time.

Each task is a new process, so each measurement is one too: it imports, reads the kubeconfig and sends one
request.
"""

import os
import statistics
import sys
import typing as t

from tests.bench.process_cost import Cost, measure_command
from tests.bench.report import check_at_least, report_result

MIN_CPU_RATIO = 1.5  # with a smaller gain, a reader of our own would not be worth keeping
# Every module imports these, whichever reader it uses.
COMMON = """
import ansible.module_utils.basic
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
"""
OURS = f"{COMMON}Kube({{}}, 60).read_server_version()"
THEIRS = f"""{COMMON}
import kubernetes
from ansible_collections.kubernetes.core.plugins.module_utils.k8s import client
config = client._create_configuration(client._create_auth_spec(None))
kubernetes.client.ApiClient(config).rest_client.pool_manager.request("GET", config.host + "/version")
"""


def measure(rounds: int) -> t.Iterator[bool]:
    """Yield whether the collection's own reader saves enough processor time."""
    env = {**os.environ, "PYTHONPATH": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
    pairs = [
        [measure_command(sys.executable, "-c", program, env=env) for program in (OURS, THEIRS)]
        for _round in range(rounds + 1)
    ][1:]  # the first round writes the byte code
    ours, theirs = (
        Cost(*map(statistics.median, zip(*costs, strict=True))) for costs in zip(*pairs, strict=True)
    )
    ratio = theirs.cpu_seconds / ours.cpu_seconds
    yield report_result(
        f"connecting through kubernetes.core: {ratio:.1f}x the processor time of our reader (at least"
        f" {MIN_CPU_RATIO}x; {theirs.cpu_seconds:.2f} s and {ours.cpu_seconds:.2f} s, {theirs.mib:.0f} MiB"
        f" and {ours.mib:.0f} MiB)",
        check_at_least(ratio, MIN_CPU_RATIO),
    )
