# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fault of the restic repository is named soon, and the next run works."""

from __future__ import annotations

import pathlib
import time

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.member_processes import find_volume_mount
from tests.integration.support.playbooks.backup_runs import (
    add_random_data,
    create_backup,
    create_pvc,
    expect_backup_failure,
    list_backup_leftovers,
    list_running_job_pods,
)
from tests.integration.support.playbooks.restore_runs import (
    list_restore_leftovers,
    read_journal,
    run_restore,
    start_restore,
)
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess, deploy_cluster
from tests.integration.support.services.s3 import S3

# With the default step timeout, a run that only waits for it would not end within the test's limits.
DEFAULT_TIMEOUT = {"pc_step_timeout": 900}


@pytest.mark.long
def test_cold_backup_fails_soon_if_its_repository_is_pending_or_goes_away(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    s3 = S3(cluster)
    create_pvc(cluster, "backups", "1Gi", storageClassName="")
    cold = {**s3.backup_variables, **DEFAULT_TIMEOUT, "pc_backup_source": "cold"}
    generation = cluster.get("statefulset", NAME)["metadata"]["generation"]
    failure = expect_backup_failure(cluster, **cold | {"pc_backup_repository": "pvc:backups/pc"})
    assert failure["reason"] == "mover_stuck" and "PVC backups" in failure["msg"], failure
    assert cluster.get("statefulset", NAME)["metadata"]["generation"] == generation

    def count_replicas() -> int:
        return int(cluster.get("statefulset", NAME)["spec"]["replicas"])

    run = PlaybookProcess(cluster, "backup", cold)
    run.wait_until(lambda: count_replicas() == 2, "a stopped member", 180)
    with s3.reset_connections():
        run.wait_until(lambda: list_running_job_pods(cluster, "-store"), "restic runs")
        started_at = time.monotonic()
        run.wait_until(lambda: count_replicas() == 3, "the member's restart")
        seconds = time.monotonic() - started_at
    assert run.wait_for_exit() == 2 and "reason code repository_unreachable" in run.output, run.output
    assert seconds < 60, run.output
    wait_healthy(cluster)
    assert list_backup_leftovers(cluster) == []


def list_data_packs(cluster: Cluster) -> list[pathlib.Path]:
    """Return the repository's pack files, largest first."""
    files = (find_volume_mount(cluster, "s3") / "bucket/pc/data").rglob("*")
    return sorted((file for file in files if file.is_file()), key=lambda file: -file.stat().st_size)


@pytest.mark.long
def test_backup_repairs_a_damaged_repository_and_its_restore_survives_deleted_pods(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    s3 = S3(cluster)
    add_random_data(cluster, 2)
    damaged_id = create_backup(cluster, **s3.backup_variables)["id"]
    largest, *others = list_data_packs(cluster)
    content = largest.read_bytes()
    largest.write_bytes(content[: len(content) // 2])
    s3.reread_files()
    assert run_restore(cluster, damaged_id).failure()["reason"] == "data_damaged"
    assert read_journal(cluster)["ended"] == "rolled_back"

    largest.write_bytes(content[:50] + bytes([content[50] ^ 1]) + content[51:])
    for pack in others:  # the folders' listings, and the Secrets
        pack.unlink()
    s3.reread_files()
    backup = create_backup(cluster, **s3.backup_variables)
    assert backup["level"] == 2 and "data_damaged" in [each["code"] for each in backup["concerns"]], backup

    run = start_restore(cluster, backup["id"], pc_mover_resources={"limits": {"cpu": "200m"}})
    run.wait_until(lambda: list_restore_leftovers(cluster, "job"), "a copying Job")
    run.kill()
    status = cluster.play("status").last_result("pc_health")
    assert [each["code"] for each in status["reasons"]] == ["restore_unfinished"], status["reasons"]

    kubectl("delete", "job", "--all", "-n", cluster.namespace, "--cascade=foreground")
    run = start_restore(cluster, backup["id"], pc_mover_resources={"limits": {"cpu": "200m"}})
    run.wait_until(lambda: list_running_job_pods(cluster, ("-fill0", "-fill1", "-fill2")), "restic runs")
    kubectl("delete", "pod", "-n", cluster.namespace, "-l", "batch.kubernetes.io/job-name", "--wait=false")
    assert run.wait_for_exit(400) == 0, run.output
    wait_healthy(cluster)
