# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What status reports about backups, restore tests and operations, on its screen and as metrics."""

from __future__ import annotations

import contextlib
import json
import re
import stat
import subprocess
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.disruption_budget import (
    block_evictions_temporarily,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lease import Lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from testbed.packages import ensure_program
from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members.faults import suspend_members
from tests.integration.support.playbooks.backup_runs import create_backup, expect_backup_failure
from tests.integration.support.playbooks.call_health import probe_health


def read_metrics(path):
    """Check the file with promtool. Return its samples without the prefix and the cluster's labels."""
    text = path.read_text()
    subprocess.run([ensure_program("promtool"), "check", "metrics"], input=text, text=True, check=True)
    samples = re.findall(
        r'(?m)^placement_center_(\w+)\{namespace="[^"]+",statefulset="[^"]+",?(.*)\} (\d+)$', text
    )
    return {f"{name} {labels}".strip(): int(value) for name, labels, value in samples}


def run_status(cluster, **variables):
    run = cluster.play("status", pc_min_free_percent=0, **variables)
    assert run.exit_code == 0, run.output
    return run.last_result("pc_health"), run.output


def list_warnings(result):
    return {warning["code"] for warning in result["concerns"]}


@pytest.mark.core
def test_status_shows_the_last_backup_and_writes_metrics(cluster, tmp_path):
    dest = tmp_path / "collector" / "pc.prom"
    assert cluster.play("deploy").exit_code == 0
    result, output = run_status(cluster, pc_backup_max_age="1d", pc_proof_max_age=7)
    assert "backup: none, raft entries in no backup: " in output and "restore test: none" in output
    assert result["healthy"] and {"backup_too_old", "proof_too_old"} <= list_warnings(result)

    backup = create_backup(cluster)
    result, output = run_status(
        cluster, pc_backup_max_age=1, pc_status_format="openmetrics", pc_metrics_dest=str(dest)
    )
    assert "backup_too_old" not in list_warnings(result) and str(dest) in output
    assert result["protection"]["backup_id"] == backup["id"] and result["protection"]["signatures_checked"]
    metrics = read_metrics(dest)
    applied = result["members"][result["groups"][0]["leader"]]["applied"]["metadata_0"]
    assert metrics['unprotected_entries group="metadata_0"'] == applied - backup["fence"]["metadata_0"]
    assert abs(metrics["backup_timestamp_seconds"] - time.time()) < 600
    assert metrics['operation_success operation="backup",state="done",reason=""'] == 1
    assert (metrics["healthy"], metrics["quorum_at_risk"], metrics["operation_running"]) == (1, 0, 0)
    assert (metrics['raft_voters group="metadata_0"'], metrics["restore_test_timestamp_seconds"]) == (3, 0)
    assert stat.S_IMODE(dest.stat().st_mode) == 0o644

    with suspend_members(cluster, 2):
        failed = cluster.play("status", pc_must_pass=True, pc_min_free_percent=0, pc_metrics_dest=str(dest))
    metrics = read_metrics(dest)
    assert failed.exit_code != 0 and (metrics["healthy"], metrics["quorum_at_risk"]) == (0, 1)


def test_backup_and_restore_test_results_appear_in_status_and_only_successes_renew_their_leases(
    cluster, operator
):
    account = operator("observer", without=Permission("list", "configmaps"))
    assert cluster.play("deploy").exit_code == 0
    failure = expect_backup_failure(
        cluster, pc_backup_method="restic", pc_backup_repository="pvc:missing/a", pc_backup_secret="missing"
    )
    assert not cluster.find("lease", f"{NAME}-last-backup")
    for operation in ("backup", "drill"):
        lease = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "spec": {}}
        lease["metadata"] = {"name": f"{NAME}-last-{operation}", "namespace": cluster.namespace}
        kubectl("create", "-f", "-", text=json.dumps(lease))

    expect_backup_failure(
        cluster, pc_backup_method="restic", pc_backup_repository="pvc:missing/a", pc_backup_secret="missing"
    )
    result, output = run_status(cluster)
    assert "last_run_failed" in list_warnings(result) and f"reason code {failure['reason']}" in output
    assert "renewTime" not in cluster.get("lease", f"{NAME}-last-backup")["spec"]

    backup = create_backup(cluster)
    assert cluster.play("drill").exit_code == 0
    assert all(
        cluster.get("lease", f"{NAME}-last-{each}")["spec"]["renewTime"] for each in ("backup", "drill")
    )
    result, output = run_status(cluster, pc_backup_max_age=1, pc_proof_max_age=1)
    assert not {"last_run_failed", "backup_too_old", "proof_too_old"} & list_warnings(result)
    assert re.search(r"restore test: \d+[sm] ago, last run succeeded", output)

    result, output = run_status(cluster, pc_kubeconfig=str(account.kubeconfig), pc_backup_max_age=1)
    assert result["healthy"]
    assert "backup and restore test: unknown" in output and "observer.yml" in output
    account.replace_roles("observer")
    result, output = run_status(cluster, pc_kubeconfig=str(account.kubeconfig), pc_backup_max_age=1)
    assert f"backup: {backup['id']}" in output and "signature not checked" in output
    assert result["protection"]["restore_test_time"] and "backup_too_old" not in list_warnings(result)


def test_failed_status_check_replaces_the_earlier_metrics_file(cluster, tmp_path):
    dest = tmp_path / "pc.prom"
    dest.write_text("placement_center_healthy 1\n")
    run = cluster.play("status", pc_context="missing", pc_metrics_dest=str(dest))
    metrics = read_metrics(dest)
    assert run.exit_code != 0 and (metrics["healthy"], metrics["status_success"]) == (0, 0)


def test_unusable_metrics_destination_fails_without_showing_its_password(cluster, tmp_path):
    (tmp_path / "file").touch()
    for dest, reason in (
        (f"{tmp_path}/file/a.prom", "bad_input"),
        ("ftp://me:sesame@localhost", "bad_input"),
    ):
        run = cluster.play("status", "-vvv", pc_metrics_dest=dest)
        assert run.failure()["reason"] == reason
        assert "sesame" not in json.dumps(run.failure())


def test_operation_that_ends_during_the_health_check_is_not_reported_as_unfinished(running_cluster):
    kube, namespace = Kube({}), running_cluster.namespace
    with contextlib.ExitStack() as operation:
        operation.enter_context(Lease(kube, namespace, NAME, "update"))
        operation.enter_context(block_evictions_temporarily(kube, namespace, NAME, print))

        def end_operation_before_its_lease_is_read(_method, path, _body):
            if f"/leases/{NAME}-operation" in path:
                operation.close()
            return False

        with faulty_api_proxy(rejects=end_operation_before_its_lease_is_read) as (connection, _faults):
            during = probe_health(namespace, protection=True, min_free_percent=0, **connection)["operations"]
        after = probe_health(namespace, protection=True, min_free_percent=0)["operations"]
    assert (during["running"], during["unfinished"]) == (True, False)
    assert (after["running"], after["unfinished"]) == (False, False)
