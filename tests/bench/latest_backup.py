# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark how ``restore`` finds ``latest`` in a restic repository with many backups, against one backup."""

import json
import statistics
import time
from collections.abc import Iterator

from tests.bench.backup import run_restic_pod
from tests.bench.deploy import deploy_test_cluster
from tests.bench.report import report_ratio
from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.restore_runs import run_restore

BACKUP_COUNT, MAX_TIME_RATIO = 30, 1.5
BACKUP_FOR_EACH_ARGUMENT = 'for tags; do restic backup --quiet --tag "$tags" /bin/sh || exit; done'


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Fill two repositories, delete the manifests in the namespace, and plan a restore from each in turn."""
    cluster = Cluster(namespace)
    deploy_test_cluster(cluster)
    backup_runs.create_repository(cluster)
    _imitate_backups(cluster, "many", _back_up(cluster, "many"), BACKUP_COUNT - 2)
    latest_ids = {folder: _back_up(cluster, folder) for folder in ("many", "one")}
    kubectl("delete", "configmap", "-n", namespace, "-l", f"{backup_runs.LABEL_PREFIX}/backup")
    pairs = [[_time_plan(cluster, *each) for each in latest_ids.items()] for _round in range(rounds)]
    many, one = (statistics.median(side) for side in zip(*pairs, strict=True))
    yield report_ratio(f"finding latest among {BACKUP_COUNT} backups", many, one, "one", MAX_TIME_RATIO)


def _back_up(cluster: Cluster, folder: str) -> str:
    variables = {"pc_backup_method": "restic", "pc_backup_repository": f"pvc:repository/{folder}"}
    return str(backup_runs.create_backup(cluster, **variables)["id"])


def _imitate_backups(cluster: Cluster, folder: str, backup_id: str, count: int) -> None:
    """Add restic snapshots with the tags of the repository's only backup, but with other backup IDs.

    They have no manifest, so a run that reads one of them fails.
    """
    listing = run_restic_pod(cluster, f"/repository/{folder}", {}, "snapshots", "--json")
    snapshots = json.loads(kubectl("logs", listing, "-n", cluster.namespace))
    tag_lists = [
        ",".join(snapshot["tags"]).replace(backup_id, f"{backup_id[:-4]}{number:04x}")
        for number in range(count)
        for snapshot in snapshots
    ]
    run_restic_pod(cluster, f"/repository/{folder}", {}, *tag_lists, script=BACKUP_FOR_EACH_ARGUMENT)


def _time_plan(cluster: Cluster, folder: str, latest_id: str) -> float:
    start = time.monotonic()
    run = run_restore(cluster, "latest", confirm=False, pc_backup_repository=f"pvc:repository/{folder}")
    assert run.last_result("pc_restore")["backup"]["id"] == latest_id, run.output
    return time.monotonic() - start
