# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The AWX workflow, job by job under ansible-runner: a success, a rollback, and a cancelled job."""

from __future__ import annotations

import pathlib
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import Cluster, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.awx_jobs import SCHEDULED_ANSWERS, Awx
from tests.integration.support.playbooks.upgrade_runs import (
    IMAGE_PREFIX,
    deploy_cluster,
    list_unready_members,
    read_annotation,
    read_member_versions,
    read_partition,
    read_pod_uid,
    wait_for_condition,
)

ROLE_FILES = ("operator", table.READ_KUBELETS, table.DRILL_ANYWHERE, table.TEST_BROKER_ANYWHERE)
NEW, BROKEN, TOO_NEW = (IMAGE_PREFIX + version for version in ("0.4.0", "0.4.2-exit-at-start", "9.9.9"))


@pytest.fixture
def awx(cluster: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path) -> Awx:
    """Deploy a healthy cluster of three members, and return an AWX that uses the account from the guide."""
    server = Awx(cluster, tmp_path, operator(*ROLE_FILES).kubeconfig)
    deploy_cluster(cluster)
    wait_healthy(cluster)
    return server


def check_scheduled_status_of_two_clusters_keeps_both_results(awx: Awx, cluster: Cluster) -> None:
    awx.hosts["eu-1.example.com"] = {"pc_namespace": cluster.namespace}
    awx.hosts["missing"] = {"pc_namespace": cluster.namespace, "pc_name": "no-such-cluster"}
    job = awx.run_template("status", "failed", pc_hosts="all:!localhost", **SCHEDULED_ANSWERS["status"])
    del awx.hosts["eu-1.example.com"], awx.hosts["missing"]

    by_host = job.artifacts["placement_center_clusters"]
    assert {host: (each["status"]["state"], each["status"]["reason"]) for host, each in by_host.items()} == {
        "eu-1.example.com": ("done", ""),
        "missing": ("failed", "set_missing"),
    }
    last = job.artifacts["placement_center_status"]
    assert last == by_host[last["host"]]["status"]


@pytest.mark.long
def test_awx_workflow_backs_up_upgrades_and_drills_without_losing_writes(awx: Awx, cluster: Cluster) -> None:
    check_scheduled_status_of_two_clusters_keeps_both_results(awx, cluster)
    with Writer(cluster) as writer:
        status = awx.run_job("status")
        assert (status["state"], status["healthy"], status["changed"]) == ("done", True, False)
        backup = awx.run_job("backup")
        assert backup["state"] == "done" and backup["id"]
        canary = awx.run_job("canary", pc_image=NEW)
        assert (canary["state"], canary["healthy"]) == ("canary", True) and read_member_versions(cluster) == [
            "0.3.0",
            "0.3.0",
            "0.4.0",
        ]
        upgrade = awx.run_job("upgrade", pc_image=NEW)
        assert (upgrade["state"], upgrade["healthy"], upgrade["changed"]) == (
            "done",
            True,
            True,
        ) and read_member_versions(cluster) == ["0.4.0"] * 3
        assert upgrade["receipt"] in cluster.get("configmap", "placement-center-receipts")["data"]
        drill = awx.run_job("drill")
        assert (drill["state"], drill["id"]) == ("done", backup["id"])
        assert awx.run_job("canary", "failed", pc_image=TOO_NEW)["reason"] == "version_skew"
        noop_rollback = awx.run_job("rollback")
        assert (noop_rollback["reason"], noop_rollback["changed"], noop_rollback["healthy"]) == (
            "nothing_unfinished",
            False,
            True,
        )
        assert read_member_versions(cluster) == ["0.4.0"] * 3, "the last good update stays"
    assert set(awx.artifacts) == {
        f"placement_center_{name}"
        for name in ("status", "backup", "upgrade", "drill", "rollback", "clusters")
    }
    assert writer.find_lost_writes() == []


@pytest.mark.core
@pytest.mark.long
def test_awx_workflow_collects_a_support_bundle_and_rolls_back_when_the_canary_crashes(
    awx: Awx, cluster: Cluster
) -> None:
    with Writer(cluster) as writer:
        canary = awx.run_job("canary", "failed", pc_image=BROKEN)
        assert (canary["state"], canary["reason"], canary["changed"], canary["healthy"]) == (
            "held",
            "pod_crashing",
            True,
            False,
        )
        assert (
            pathlib.Path(canary["file"]).is_file()
            and canary["receipt"]
            and read_member_versions(cluster)[:2] == ["0.3.0", "0.3.0"]
        )
        evidence = awx.run_job("evidence")
        assert pathlib.Path(evidence["file"]).is_file() and evidence["file"] != canary["file"]
        rollback = awx.run_job("rollback")
        assert (rollback["state"], rollback["reason"], rollback["changed"], rollback["healthy"]) == (
            "done",
            "",
            True,
            True,
        )
        assert read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == "done"
        wait_healthy(cluster)
        before = cluster.read_resource_versions()
        rejected = awx.run_job("canary", "failed", pc_image=TOO_NEW)
        assert (rejected["state"], rejected["reason"], rejected["changed"]) == (
            "failed",
            "version_skew",
            False,
        )
        noop_rollback = awx.run_job("rollback")
        assert (noop_rollback["reason"], noop_rollback["changed"], noop_rollback["healthy"]) == (
            "nothing_unfinished",
            False,
            True,
        )
        assert cluster.read_resource_versions() == before
    assert writer.find_lost_writes() == []


@pytest.mark.long
@pytest.mark.parametrize("cancel_method", ["cancel_button", "container_killed"])
def test_cancelled_awx_upgrade_job_resumes_when_relaunched(
    awx: Awx, cluster: Cluster, cancel_method: str
) -> None:
    with Writer(cluster) as writer:
        before = read_pod_uid(cluster, 2)
        job = awx.launch("upgrade", pc_image=NEW, pc_order="ordinal")
        job.wait_until(lambda: read_pod_uid(cluster, 2) != before, "the pod of member 2 is deleted")
        if cancel_method == "cancel_button":
            assert job.cancel() == "canceled", job.output
        else:
            job.kill()
        wait_for_condition(lambda: not job.has_live_processes, "the job's remaining processes exit", 30)
        assert (
            job.artifacts == {}
            and len(list_unready_members(cluster)) <= 1
            and read_member_versions(cluster)[:2] == ["0.3.0", "0.3.0"]
        )
        relaunched = awx.run_job("upgrade", pc_image=NEW)
        assert (relaunched["state"], relaunched["reason"], relaunched["healthy"]) == ("done", "", True)
        assert (
            read_member_versions(cluster) == ["0.4.0"] * 3
            and read_partition(cluster) == 0
            and read_annotation(cluster, "state") == "done"
        )
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []
