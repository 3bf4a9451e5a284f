# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduled Jobs run on the testbed, and ``status`` explains those that fail."""

from __future__ import annotations

import json
from datetime import UTC, datetime

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    LAST_RUN_ANNOTATION_PREFIX,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BackupRef

from testbed import job_image
from tests.integration.broker.support import delete_namespace_and_volumes, restore
from tests.integration.support.access.operator_account import POLICY_DENIAL, run_kubectl_as, write_kubeconfig
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.login import apply_secret, read_secret
from tests.integration.support.playbooks.schedule_runs import (
    create_schedules,
    read_log,
    read_pushed_metrics,
    start_job,
    wait_for_success,
)
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.mesh import inject_sidecars
from tests.integration.support.services.s3 import S3, SECRET_KEY
from tests.real.support.certificates import create_tls_data


def can_read_secret(cluster, playbook, secret):
    job = cluster.get("cronjob", f"{NAME}-{playbook}")["spec"]["jobTemplate"]
    account = (
        f"system:serviceaccount:{cluster.namespace}:{job['spec']['template']['spec']['serviceAccountName']}"
    )
    question = ("auth", "can-i", "get", f"secret/{secret}", f"--as={account}", "-n", cluster.namespace)
    return kubectl(*question, check=False).strip() == "yes"


def list_warnings(cluster, code="schedule_failed"):
    concerns = cluster.run_module("pc_health", protection=True)["concerns"]
    return [concern["message"] for concern in concerns if concern["code"] == code]


def wait_for_warning(cluster, text):
    wait_until(
        lambda: list_warnings(cluster), lambda warnings: any(text in each for each in warnings), 180, 3
    )


@pytest.mark.long
def test_scheduled_jobs_create_a_backup_run_a_restore_test_and_publish_metrics(cluster, drill_namespace):
    assert cluster.play("deploy").exit_code == 0
    kubectl("label", "namespace", cluster.namespace, "pod-security.kubernetes.io/enforce=restricted")
    text = "{{ 6 * 7 }} $(HOME) $$ `id` '"
    annotations = {"note": {"__ansible_unsafe": text}}
    create_schedules(
        cluster,
        "backup",
        "drill",
        "status",
        pc_drill_namespace=drill_namespace,
        pc_annotations=annotations,
    )

    wait_for_success(cluster, start_job(cluster, "backup"))
    (snapshot,) = cluster.get("volumesnapshot")["items"]
    assert snapshot["metadata"]["annotations"]["note"] == text
    assert "passed the restore test" in wait_for_success(cluster, start_job(cluster, "drill"))
    wait_for_success(cluster, start_job(cluster, "status"))
    values = read_pushed_metrics(cluster)
    assert (
        values["healthy"] == 1
        and values["restore_test_timestamp_seconds"] > values["backup_timestamp_seconds"] > 0
    )
    assert not list_warnings(cluster)

    check_backup_waits_for_an_operation_and_skips_a_hibernated_cluster(cluster)


def check_backup_needs_no_permission_to_delete_snapshots(cluster, s3):
    interrupted = BackupRef(cluster.namespace, NAME, "20260101-000000-abcd")
    leftover = {
        "apiVersion": "snapshot.storage.k8s.io/v1",
        "kind": "VolumeSnapshot",
        "metadata": {"name": interrupted.object_name("s1"), "labels": interrupted.labels},
        "spec": {"source": {"persistentVolumeClaimName": "gone"}},
    }
    kubectl("create", "-n", cluster.namespace, "-f", "-", text=json.dumps(leftover))

    for source in ("live", "cold"):
        create_schedules(cluster, "backup", **s3.backup_variables, pc_backup_source=source, pc_grade_c=True)
        log = wait_for_success(cluster, start_job(cluster, "backup"))
        assert "a test server opened the copy" in log and "can be evicted" not in log, (source, log)
        assert len(cluster.get("volumesnapshot")["items"]) == 1, source


@pytest.mark.long
def test_scheduled_jobs_back_up_to_restic_from_a_snapshot_a_running_member_and_a_stopped_member(
    cluster, drill_namespace
):
    """restic needs the repository's Secret, in the backup and in the restore test."""
    deploy_cluster(cluster)
    s3 = S3(cluster)
    create_schedules(cluster, "backup", "drill", pc_drill_namespace=drill_namespace, **s3.backup_variables)
    log = wait_for_success(cluster, start_job(cluster, "backup"))
    log += wait_for_success(cluster, start_job(cluster, "drill"))
    assert "passed the restore test" in log
    assert s3.list_repository_files("snapshots") and SECRET_KEY not in log

    check_backup_needs_no_permission_to_delete_snapshots(cluster, s3)


@pytest.mark.long
def test_scheduled_jobs_work_in_a_service_mesh_and_under_the_admission_policy(
    cluster, drill_namespace, tmp_path
):
    deploy_cluster(cluster, pc_replicas=1)
    expired = cluster.play_successfully("backup", pc_backup_verify=False).last_result("pc_backup")["id"]
    cluster.play_successfully("monitoring", pc_monitoring_dest=str(tmp_path))
    create_schedules(cluster, "backup", "drill", pc_drill_namespace=drill_namespace, pc_keep_last=1)
    volume = cluster.get("pvc")["items"][0]["spec"]["volumeName"]
    move = ("patch", "pv", volume, "--dry-run=server", "-p", '{"spec": {"claimRef": {"namespace": "other"}}}')

    with inject_sidecars(cluster.namespace, allows_opt_out=True):
        for playbook in ("backup", "drill"):
            wait_for_success(cluster, start_job(cluster, playbook))
            annotations = cluster.get("lease", f"{NAME}-last-{playbook}")["metadata"]["annotations"]
            assert json.loads(annotations[LAST_RUN_ANNOTATION_PREFIX + playbook])["reason"] == ""
            kubeconfig = write_kubeconfig(cluster.namespace, f"{NAME}-schedule-{playbook}", tmp_path)
            assert POLICY_DENIAL in run_kubectl_as(kubeconfig, *move)
    (backup,) = cluster.run_module("pc_backup_info")["backups"]
    assert backup["id"] != expired and backup["level"] == 3


def check_backup_waits_for_an_operation_and_skips_a_hibernated_cluster(cluster):
    kubectl("delete", "lease", f"{NAME}-operation", "-n", cluster.namespace, "--ignore-not-found")
    job = start_job(cluster, "backup")

    def renew_lease_and_read_log():
        metadata = {"name": f"{NAME}-operation", "namespace": cluster.namespace}
        spec = {"holderIdentity": "test upgrade", "renewTime": datetime.now(UTC).strftime("%FT%T.%fZ")}
        lease = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": spec}
        kubectl("apply", "-f", "-", text=json.dumps(lease))
        return read_log(cluster, job)

    wait_until(renew_lease_and_read_log, lambda log: "Trying again" in log, 180, 1)
    kubectl("delete", "lease", f"{NAME}-operation", "-n", cluster.namespace)
    wait_for_success(cluster, job)

    assert cluster.play("hibernate", pc_backup_first=False).exit_code == 0
    assert "no backup is needed" in wait_for_success(cluster, start_job(cluster, "backup"))


def check_changed_collection_never_runs_and_is_repaired(cluster):
    create_schedules(cluster, "backup")
    selector = f"placement-center.robustmq.io/schedule-of={NAME}"
    first, second, *_others = kubectl(
        "get", "configmap", "-n", cluster.namespace, "-l", selector, "-o", "name"
    ).split()
    kubectl("delete", first, second, "-n", cluster.namespace)
    kubectl("create", *first.split("/"), "-n", cluster.namespace, "--from-literal=part-000=other code")
    job = start_job(cluster, "backup")
    wait_for_warning(cluster, "was changed or deleted")
    assert "PLAY" not in read_log(cluster, job)

    outdated = "placement-center.robustmq.io/collection-version=0.5.0"
    kubectl("annotate", "cronjob", f"{NAME}-backup", "-n", cluster.namespace, "--overwrite", outdated)
    assert list_warnings(cluster, "schedule_outdated")
    assert len(create_schedules(cluster, "backup")["applied"]) == 3
    assert not list_warnings(cluster, "schedule_outdated")


@pytest.mark.long
def test_status_reports_why_a_scheduled_job_failed(cluster, stateful_set):
    create_schedules(cluster, "backup", pc_schedule_image="registry.invalid/ee:1")
    blocked = start_job(cluster, "backup")
    wait_for_warning(cluster, "the image cannot be pulled")
    corrected = create_schedules(cluster, "backup", pc_schedule_image="registry.invalid/ee:2")
    assert f"Job/{cluster.namespace}/{blocked}" in corrected["deleted"]

    job = start_job(cluster, "backup")
    kubectl("patch", "job", job, "-n", cluster.namespace, "-p", '{"spec": {"activeDeadlineSeconds": 5}}')
    wait_for_warning(cluster, "exceeded its deadline of 5 s")

    create_schedules(cluster, "backup", pc_schedule_image="robustmq/placement-center:0.1.28")
    start_job(cluster, "backup")
    wait_for_warning(cluster, "does not contain ansible-playbook")

    check_changed_collection_never_runs_and_is_repaired(cluster)
    kubectl("delete", "rolebinding", f"{NAME}-schedule-backup", "-n", cluster.namespace)
    start_job(cluster, "backup")
    wait_for_warning(cluster, "reason code forbidden")


@pytest.mark.long
def test_scheduled_jobs_back_up_and_restore_test_a_v0_4_cluster_without_a_broker(cluster, drill_namespace):
    """The restore test of a v0_4 member needs the administrator Secret."""
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    deploy_cluster(cluster, pc_profile="v0_4", pc_image="ghcr.io/robustmq/robustmq:v0.4.11")
    create_schedules(cluster, "backup", "drill", pc_drill_namespace=drill_namespace)
    log = wait_for_success(cluster, start_job(cluster, "backup"))
    log += wait_for_success(cluster, start_job(cluster, "drill"))
    assert "passed the restore test" in log and read_secret(cluster)["password"] not in log


def check_default_status_job_measures_the_broker(cluster):
    create_schedules(cluster, "status")
    assert "unknown_fact" not in wait_for_success(cluster, start_job(cluster, "status"))
    assert read_pushed_metrics(cluster)["broker_failed_writes"] == 0


@pytest.mark.long
def test_scheduled_jobs_probe_mqtt_and_include_the_broker_in_the_backup(cluster, drill_namespace):
    """The probe runs in a user's own image, because the default image has no MQTT client."""
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    deploy_cluster(cluster, pc_image="ghcr.io/robustmq/robustmq:v0.4.11")
    cluster.play_successfully("broker")
    check_default_status_job_measures_the_broker(cluster)
    variables = {"pc_status_probe": True, "pc_drill_namespace": drill_namespace}
    create_schedules(
        cluster, "backup", "drill", "status", pc_schedule_image=job_image.load_own_image(), **variables
    )
    assert can_read_secret(cluster, "status", "broker-tls"), "the check compares the served certificate"
    assert not can_read_secret(cluster, "status", f"{NAME}-mqtt")
    backup_log = wait_for_success(cluster, start_job(cluster, "backup"))
    assert "and the broker" in backup_log and "secrets_omitted" not in backup_log
    drill_log = wait_for_success(cluster, start_job(cluster, "drill"))
    assert "passed the restore test" in drill_log
    assert read_secret(cluster)["password"] not in backup_log + drill_log
    wait_for_success(cluster, start_job(cluster, "status"))
    assert read_pushed_metrics(cluster)["messages_flow"] == 1


@pytest.mark.long
def test_scheduled_backup_brings_a_renewed_certificate_into_a_new_deployment(members, drill_namespace):
    """No playbook has seen the renewed certificate, and the schedules are older than the broker."""
    members.ordinals = (1,)
    members.play_successfully("deploy", pc_replicas=1)
    create_schedules(members, "backup", "drill", pc_drill_namespace=drill_namespace)
    members.play_successfully("broker")
    renewed = {key: value for key, value in create_tls_data().items() if key.startswith("tls.")}
    apply_secret(members, "broker-tls", **renewed)
    assert "secrets_omitted" not in wait_for_success(members, start_job(members, "backup"))
    assert "passed the restore test" in wait_for_success(members, start_job(members, "drill"))
    backup_id = members.run_module("pc_backup_info")["newest"]["id"]

    delete_namespace_and_volumes(members)
    policy = f"placement-center-schedule.{members.namespace}.{NAME}"
    wait_until(lambda: not kubectl("get", "validatingadmissionpolicy", policy, "--ignore-not-found"))
    members.play_successfully("deploy", pc_replicas=1)
    members.play_successfully("broker")
    restore(members, backup_id, pc_accept_unsigned=True)
    assert read_secret(members, "broker-tls") == renewed
