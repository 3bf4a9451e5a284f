# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workflow of AWX, job by job under ansible-runner: to its good end, by its way back, and cancelled in
the middle.
"""

from __future__ import annotations

import pathlib
import typing as t

import pytest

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

RIGHTS = ("observe", "node-statistics", "upgrade", "backup", "drill-anywhere", "evidence")
NEW, BROKEN, SKIPPING = (IMAGE_PREFIX + version for version in ("0.4.0", "0.4.2-exit-at-start", "9.9.9"))


@pytest.fixture
def awx(cluster: Cluster, operator: t.Callable[..., Operator], tmp_path: pathlib.Path) -> Awx:
    """AWX with the account of the guide, and a healthy cluster of three."""
    made = Awx(cluster, tmp_path, operator(*RIGHTS).kubeconfig)
    deploy_cluster(cluster)
    wait_healthy(cluster)
    return made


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
def test_the_workflow_goes_through(awx: Awx, cluster: Cluster) -> None:
    check_scheduled_status_of_two_clusters_keeps_both_results(awx, cluster)
    with Writer(cluster) as writer:
        looked = awx.run_job("status")
        assert (looked["state"], looked["healthy"], looked["changed"]) == ("done", True, False)
        saved = awx.run_job("backup")
        assert saved["state"] == "done" and saved["id"]
        canary = awx.run_job("canary", pc_image=NEW)
        assert (canary["state"], canary["healthy"]) == ("canary", True) and read_member_versions(cluster) == [
            "0.3.0",
            "0.3.0",
            "0.4.0",
        ]
        rest = awx.run_job("upgrade", pc_image=NEW)
        assert (rest["state"], rest["healthy"], rest["changed"]) == (
            "done",
            True,
            True,
        ) and read_member_versions(cluster) == ["0.4.0"] * 3
        assert rest["receipt"] in cluster.get("configmap", "placement-center-receipts")["data"]
        proven = awx.run_job("drill")
        assert (proven["state"], proven["id"]) == ("done", saved["id"])
        assert awx.run_job("canary", "failed", pc_image=SKIPPING)["reason"] == "version_skew"
        left = awx.run_job("rollback")
        assert (left["reason"], left["changed"], left["healthy"]) == ("nothing_unfinished", False, True)
        assert read_member_versions(cluster) == ["0.4.0"] * 3, "the last good update stays"
    assert set(awx.artifacts) == {
        f"placement_center_{name}"
        for name in ("status", "backup", "upgrade", "drill", "rollback", "clusters")
    }
    assert writer.find_lost_writes() == []


@pytest.mark.core
@pytest.mark.long
def test_a_canary_that_breaks_is_explained_and_taken_back(awx: Awx, cluster: Cluster) -> None:
    with Writer(cluster) as writer:
        held = awx.run_job("canary", "failed", pc_image=BROKEN)
        assert (held["state"], held["reason"], held["changed"], held["healthy"]) == (
            "held",
            "pod_crashing",
            True,
            False,
        )
        assert (
            pathlib.Path(held["file"]).is_file()
            and held["receipt"]
            and read_member_versions(cluster)[:2] == ["0.3.0", "0.3.0"]
        )
        explained = awx.run_job("evidence")
        assert pathlib.Path(explained["file"]).is_file() and explained["file"] != held["file"]
        back = awx.run_job("rollback")
        assert (back["state"], back["reason"], back["changed"], back["healthy"]) == ("done", "", True, True)
        assert read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == "done"
        wait_healthy(cluster)
        before = cluster.read_resource_versions()
        refused = awx.run_job("canary", "failed", pc_image=SKIPPING)
        assert (refused["state"], refused["reason"], refused["changed"]) == ("failed", "version_skew", False)
        left = awx.run_job("rollback")
        assert (left["reason"], left["changed"], left["healthy"]) == ("nothing_unfinished", False, True)
        assert cluster.read_resource_versions() == before
    assert writer.find_lost_writes() == []


@pytest.mark.long
@pytest.mark.parametrize("way", ["by_the_button", "with_its_container"])
def test_a_cancelled_job_is_launched_again_and_goes_on(awx: Awx, cluster: Cluster, way: str) -> None:
    with Writer(cluster) as writer:
        before = read_pod_uid(cluster, 2)
        job = awx.launch("upgrade", pc_image=NEW, pc_order="ordinal")
        job.wait_until(lambda: read_pod_uid(cluster, 2) != before, "member 2 let go")
        if way == "by_the_button":
            assert job.cancel() == "canceled", job.output
        else:
            job.kill()
        wait_for_condition(lambda: not job.has_live_processes, "the end of what was left of it", 30)
        assert (
            job.artifacts == {}
            and len(list_unready_members(cluster)) <= 1
            and read_member_versions(cluster)[:2] == ["0.3.0", "0.3.0"]
        )
        again = awx.run_job("upgrade", pc_image=NEW)
        assert (again["state"], again["reason"], again["healthy"]) == ("done", "", True)
        assert (
            read_member_versions(cluster) == ["0.4.0"] * 3
            and read_partition(cluster) == 0
            and read_annotation(cluster, "state") == "done"
        )
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []
