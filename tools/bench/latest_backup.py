# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark how ``restore`` finds ``latest`` in a restic repository with many backups, against one backup."""

import statistics
import time
import typing as t

from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.restore_runs import run_restore
from tools.bench.deploy import deploy_test_cluster
from tools.bench.report import report_ratio

BACKUP_COUNT, MAX_TIME_RATIO = 30, 1.5


def measure(namespace: str, rounds: int) -> t.Iterator[bool]:
    """Fill two repositories, delete the manifests in the namespace, and plan a restore from each in turn."""
    cluster = Cluster(namespace)
    deploy_test_cluster(cluster)
    backup_runs.create_repository(cluster)
    latest_ids = {}
    for count in (BACKUP_COUNT, 1):
        repository = f"pvc:repository/{count}"
        for _number in range(count):
            latest_ids[repository] = backup_runs.create_backup(
                cluster, pc_backup_method="restic", pc_backup_repository=repository, pc_backup_verify=False
            )["id"]
            kubectl("delete", "configmap", "-n", namespace, "-l", f"{backup_runs.LABEL_PREFIX}/backup")
    pairs = [[_time_plan(cluster, *each) for each in latest_ids.items()] for _round in range(rounds)]
    many, one = (statistics.median(side) for side in zip(*pairs, strict=True))
    yield report_ratio(f"finding latest among {BACKUP_COUNT} backups", many, one, "one", MAX_TIME_RATIO)


def _time_plan(cluster: Cluster, repository: str, latest_id: str) -> float:
    start = time.monotonic()
    run = run_restore(cluster, "latest", confirm=False, pc_backup_repository=repository)
    assert run.last_result("pc_restore")["backup"]["id"] == latest_id, run.output
    return time.monotonic() - start
