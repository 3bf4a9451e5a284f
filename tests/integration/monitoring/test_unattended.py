# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alerts from a real Prometheus and Alertmanager, while CronJobs run the backups and the health checks."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.monitoring_runs import schedule_every_minute, set_up_monitoring
from tests.integration.support.playbooks.replace_runs import run_replace
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, run_upgrade
from tests.integration.support.services.monitoring import Monitoring
from tests.integration.support.services.s3 import S3

pytestmark = pytest.mark.long

SUSPEND, RESUME = '{"spec": {"suspend": true}}', '{"spec": {"suspend": false}}'


def wait_for_scheduled_backup(cluster: Cluster) -> None:
    """Wait until the Lease shows another successful backup."""

    def read_renew_time() -> str:
        return str(cluster.get("lease", f"{NAME}-last-backup").get("spec", {}).get("renewTime"))

    before = read_renew_time()
    wait_until(read_renew_time, before.__ne__, seconds=400, pause=3, message="no scheduled backup succeeded")


def list_fired_alerts(monitoring: Monitoring) -> set[str]:
    """Return the names of all alerts that have reached the webhook receiver."""
    return {notification.name for notification in monitoring.notifications}


def test_backup_alerts_fire_while_the_repository_rejects_the_credentials_and_then_resolve(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    deploy_cluster(cluster)
    s3 = S3(cluster)
    monitoring = set_up_monitoring(cluster, tmp_path, pc_backup_max_age=1)
    schedule_every_minute(cluster, "backup", "status", **s3.backup_variables)
    wait_for_scheduled_backup(cluster)

    with monitoring:
        monitoring.wait_until_quiet()
        assert s3.list_repository_files("snapshots") and not monitoring.notifications

        s3.apply_credentials("revoked")
        failed = monitoring.wait_for_notification("BackupFailed", "firing").alert
        expected = {"namespace": cluster.namespace, "statefulset": NAME, "reason": "repository_forbidden"}
        assert failed["labels"].items() >= expected.items()
        assert failed["annotations"]["runbook"].startswith("Section PlacementCenterBackupFailed ")
        monitoring.wait_for_notification("BackupTooOld", "firing")

        s3.apply_credentials()
        monitoring.wait_for_notification("BackupTooOld", "resolved")
        monitoring.wait_for_notification("BackupFailed", "resolved")
        assert list_fired_alerts(monitoring) == {"BackupFailed", "BackupTooOld"}


def test_backup_alerts_fire_if_the_job_cannot_start_or_cannot_record_its_failure(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    """No ``status`` runs, and the second Job may not use the API server."""
    deploy_cluster(cluster, pc_replicas=1)
    schedule_every_minute(cluster, "backup", pc_schedule_image="registry.invalid/ee:1")
    with set_up_monitoring(cluster, tmp_path) as monitoring:
        monitoring.wait_for_notification("BackupNotStarted", "firing")

        kubectl("patch", "cronjob", f"{NAME}-backup", "-n", cluster.namespace, "-p", SUSPEND)
        schedule_every_minute(cluster, "backup")
        kubectl("delete", "rolebinding", f"{NAME}-schedule-backup", "-n", cluster.namespace)
        kubectl("patch", "cronjob", f"{NAME}-backup", "-n", cluster.namespace, "-p", RESUME)
        monitoring.wait_for_series('kube_pod_status_phase{phase="Failed"} == 1')
        failed = monitoring.wait_for_notification("BackupFailed", "firing").alert
        assert failed["labels"].items() >= {"operation": "backup", "reason": "schedule_failed"}.items()
        monitoring.wait_for_notification("BackupNotStarted", "resolved")

        schedule_every_minute(cluster, "backup")
        monitoring.wait_for_notification("BackupFailed", "resolved")
        assert list_fired_alerts(monitoring) == {"BackupNotStarted", "BackupFailed"}


def test_member_alerts_fire_for_a_corrupted_member_and_resolve_after_its_replacement(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    deploy_cluster(cluster)
    schedule_every_minute(cluster, "status")
    with set_up_monitoring(cluster, tmp_path) as monitoring:
        monitoring.wait_until_quiet()

        faults.restart_with_changed_data(cluster, 1, faults.corrupt_files)
        for name in ("MemberDown", "QuorumAtRisk"):
            monitoring.wait_for_notification(name, "firing")
        monitoring.wait_for_status_run()
        monitoring.wait_for_series("placement_center_quorum_at_risk == 1")
        monitoring.wait_for_series(f'placement_center_member_ready{{pod="{NAME}-1"}} == 0')

        run = run_replace(cluster, 1)
        assert run.exit_code == 0, run.output
        monitoring.wait_until_quiet()  # a running operation hides these alerts, so check after its end
        for name in ("MemberDown", "QuorumAtRisk"):
            monitoring.wait_for_notification(name, "resolved")
        monitoring.wait_for_series("placement_center_healthy == 1")
        assert list_fired_alerts(monitoring) <= {"MemberDown", "QuorumAtRisk", "MemberRestarting"}


def test_no_alert_fires_during_an_upgrade_or_hibernation(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deploy_cluster(cluster, pc_profile=cluster.profile, pc_image=image)
    schedule_every_minute(cluster, "status")
    create_backup(cluster)
    with set_up_monitoring(cluster, tmp_path, pc_backup_max_age=24) as monitoring:
        with Writer(cluster, pause=0.2):
            monitoring.wait_until_quiet()
            assert len(monitoring.query("count by (pod) (raft_last_applied)")) == 3
            run = run_upgrade(cluster, pc_image="ghcr.io/robustmq/robustmq:v0.4.12")
            assert run.exit_code == 0, run.output
        monitoring.wait_until_quiet()

        cluster.play_successfully("hibernate", pc_backup_first=False)
        monitoring.wait_until_quiet()
        monitoring.wait_for_series("placement_center_hibernated == 1")

        cluster.play_successfully("wake")
        monitoring.wait_until_quiet()
        monitoring.wait_for_series("placement_center_healthy == 1")
        assert not monitoring.notifications
