# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark backup and restore of all volumes against the release that copied only one volume."""

import os
import pathlib
import statistics
import tempfile
import time
from collections.abc import Iterator

from tests.bench.deploy import REFERENCE_V0_4_IMAGE, delete_namespace, deploy_test_cluster
from tests.bench.report import report_ratio
from tests.integration.support.cluster import Cluster
from tests.integration.support.playbooks import backup_runs, releases
from tests.integration.support.playbooks.restore_runs import run_restore

EARLIER_NAMESPACE = "bench-one-volume"
MAX_TIME_RATIOS = {"backup": 1.8, "restore": 1.2}


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Run both releases in turn, and compare the medians.

    Each release deploys its own cluster, because the earlier one cannot restore a cluster of the current one.
    """
    # With this variable set, both releases start ansible-playbook in the same way.
    current = {"ANSIBLE_COLLECTIONS_PATH": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
    with tempfile.TemporaryDirectory() as folder:
        earlier = releases.install_release(releases.SINGLE_VOLUME_BACKUP_COMMIT, pathlib.Path(folder))
        delete_namespace(EARLIER_NAMESPACE)
        try:
            clusters = Cluster(namespace, current), Cluster(EARLIER_NAMESPACE, earlier)
            for cluster in clusters:
                deploy_test_cluster(cluster, pc_profile="v0_4", pc_image=REFERENCE_V0_4_IMAGE)
            pairs = [list(map(_time_backup_and_restore, clusters)) for _ in range(rounds)]
        finally:
            delete_namespace(EARLIER_NAMESPACE)

    for operation, limit in MAX_TIME_RATIOS.items():
        current_seconds, earlier_seconds = (
            statistics.median(times[operation] for times in side) for side in zip(*pairs, strict=True)
        )
        yield report_ratio(
            f"{operation} of all volumes", current_seconds, earlier_seconds, "one volume", limit
        )


def _time_backup_and_restore(cluster: Cluster) -> dict[str, float]:
    start = time.monotonic()
    backup = backup_runs.create_backup(cluster)
    backed_up = time.monotonic()
    run = run_restore(cluster, backup["id"])
    assert run.exit_code == 0, run.output
    return {"backup": backed_up - start, "restore": time.monotonic() - backed_up}
