# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One Secret and two commands give a nightly backup to S3, and an alert when that backup fails."""

from __future__ import annotations

import pathlib
import subprocess
from datetime import UTC, datetime, timedelta

from tests.integration.schedule.conftest import drill_namespace
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.login import read_secret
from tests.integration.support.playbooks.backup_runs import PASSWORD, read_verified_manifest
from tests.integration.support.playbooks.monitoring_runs import set_up_monitoring
from tests.integration.support.playbooks.schedule_runs import (
    NEVER,
    create_schedules,
    read_pushed_metrics,
    start_job,
    wait_for_success,
)
from tests.integration.support.services.monitoring import load_schedule_images
from tests.integration.support.services.s3 import S3, SECRET_KEY
from tests.real.support.broker import ManagedBroker
from tests.real.support.members import RealCluster

__all__ = ["drill_namespace"]


def paste(command: str, folder: pathlib.Path) -> None:
    subprocess.run(["bash", "-o", "pipefail", "-c", command], cwd=folder, check=True, timeout=60)


def test_cronjob_in_the_default_image_backs_up_and_its_failure_raises_an_alert(
    cluster: RealCluster, drill_namespace: str, tmp_path: pathlib.Path
) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has no managed broker")
    ManagedBroker.deploy(cluster).assert_delivers()
    s3 = S3(cluster)
    load_schedule_images()

    due = datetime.now(UTC) + timedelta(seconds=100)
    schedules = {"backup": f"{due.minute} {due.hour} * * *", "drill": NEVER, "status": NEVER}
    run = cluster.play_successfully(
        "schedule",
        pc_schedules=schedules,
        pc_drill_namespace=drill_namespace,
        pc_backup_repository=s3.backup_variables["pc_backup_repository"],
    )
    scheduled = run.last_result("pc_schedule")
    assert all(command in run.output for command in (scheduled["first_backup"], *scheduled["keep_outside"]))
    monitoring = set_up_monitoring(cluster, tmp_path / "monitoring", pc_backup_max_age=26)

    (job,) = wait_until(
        lambda: cluster.get("cronjob", f"{NAME}-backup").get("status", {}).get("active"), seconds=180, pause=3
    )
    log = wait_for_success(cluster, job["name"])
    assert "and the broker" in log and f"{NAME}-backup-key" in log
    (backup,) = cluster.run_module("pc_backup_info")["backups"]
    assert backup["level"] == 2 and read_verified_manifest(cluster, backup["id"])["scheduled"]
    log += wait_for_success(cluster, start_job(cluster, "drill"))
    assert "passed the restore test" in log and SECRET_KEY not in log and PASSWORD not in log

    for command in scheduled["keep_outside"]:
        paste(command, tmp_path)
    assert (tmp_path / f"{NAME}.key").read_text() == read_secret(cluster, f"{NAME}-backup-key")["key"]
    assert {(tmp_path / name).stat().st_mode & 0o77 for name in (f"{NAME}.key", f"{NAME}-backup.yml")} == {0}

    with monitoring:  # no ``status`` has run yet
        s3.apply_credentials("revoked")
        paste(scheduled["first_backup"], tmp_path)
        failed = monitoring.wait_for_notification("BackupFailed", "firing").alert
        assert failed["labels"].items() >= {"operation": "backup", "reason": "repository_forbidden"}.items()
        assert monitoring.list_active_alerts() == {"BackupFailed"}

        wait_for_success(cluster, start_job(cluster, "status"))
        monitoring.wait_for_series("placement_center_healthy == 1")

    kubectl("delete", "secret", f"{NAME}-backup", "-n", cluster.namespace)
    kubectl("create", "-f", str(tmp_path / f"{NAME}-backup.yml"))
    assert s3.run_restic("snapshots") == 0


def test_default_status_job_checks_the_certificate_and_the_failed_writes(cluster: RealCluster) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has no managed broker")
    ManagedBroker.deploy(cluster)
    create_schedules(cluster, "status")
    assert "unknown_fact" not in wait_for_success(cluster, start_job(cluster, "status"))
    values = read_pushed_metrics(cluster)
    assert (values["broker_certificate_current"], values["broker_failed_writes"]) == (1, 0)
