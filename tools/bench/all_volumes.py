# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark backup and restore of all volumes against the release that copied only one volume."""

import os
import pathlib
import statistics
import tempfile
import time
import typing as t

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.playbooks import backup_runs, releases
from tests.integration.support.playbooks.restore_runs import run_restore
from tools.bench.report import report_ratio

MAX_TIME_RATIOS = {"backup": 1.8, "restore": 1.2}


def measure(namespace: str, rounds: int) -> t.Iterator[bool]:
    """Run both releases in turn on one cluster, and compare the medians."""
    profile, image, _groups = GENERATIONS[2]
    cluster = Cluster(namespace)
    run = cluster.play("deploy", pc_profile=profile, pc_image=image)
    assert run.exit_code == 0, run.output

    # With this variable set, both releases start ansible-playbook in the same way.
    current = {"ANSIBLE_COLLECTIONS_PATH": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
    with tempfile.TemporaryDirectory() as folder:
        earlier = releases.install_release(releases.SINGLE_VOLUME_BACKUP_COMMIT, pathlib.Path(folder))
        pairs = [
            [_time_backup_and_restore(Cluster(namespace, env)) for env in (current, earlier)]
            for _ in range(rounds)
        ]

    for operation, limit in MAX_TIME_RATIOS.items():
        current_seconds, earlier_seconds = (
            statistics.median(times[operation] for times in side) for side in zip(*pairs, strict=True)
        )
        yield report_ratio(
            f"{operation} of all volumes", current_seconds, earlier_seconds, "one volume", limit
        )


def _time_backup_and_restore(cluster: Cluster) -> dict[str, float]:
    # The earlier release cannot read the journal of a later release's restore, even a finished one.
    kubectl("delete", "configmap", f"{NAME}-restore", "-n", cluster.namespace, "--ignore-not-found")
    start = time.monotonic()
    backup = backup_runs.create_backup(cluster)
    backed_up = time.monotonic()
    run = run_restore(cluster, backup["id"])
    assert run.exit_code == 0, run.output
    return {"backup": backed_up - start, "restore": time.monotonic() - backed_up}
