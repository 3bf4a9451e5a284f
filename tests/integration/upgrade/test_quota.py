# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A ResourceQuota that fills up during an update stops no member, and blocks no repair."""

import pytest

from tests.integration.support.cluster import wait_healthy
from tests.integration.support.playbooks.upgrade_runs import (
    STEP_TIMEOUTS,
    deploy_cluster,
    list_unready_members,
    read_member_versions,
    run_rollback,
    run_upgrade,
)
from tests.integration.support.quotas import limit_namespace

pytestmark = pytest.mark.long


def build_resources(memory):
    return {"requests": {"cpu": "20m", "memory": memory}, "limits": {"cpu": "1000m", "memory": "256Mi"}}


def test_quota_is_checked_before_each_restart_and_does_not_block_a_repair(cluster):
    deploy_cluster(cluster)  # each member requests 32Mi
    check_rollback_repairs_a_member_that_is_down(cluster)
    check_update_stops_between_two_members(cluster)


def check_rollback_repairs_a_member_that_is_down(cluster):
    failed = run_upgrade(cluster, "0.4.2-exit-at-start", pc_evidence=False)
    assert failed.exit_code and len(list_unready_members(cluster)) == 1, failed.output
    with limit_namespace(cluster, "full", "pods=3,requests.memory=96Mi"):
        rollback = run_rollback(cluster)
        assert rollback.exit_code == 0, rollback.output
    wait_healthy(cluster)


def check_update_stops_between_two_members(cluster):
    cluster.run_module(
        "pc_stage",
        image="robustmq/placement-center:0.4.0",
        resources=build_resources("48Mi"),
        order="ordinal",
    )
    options = {name.removeprefix("pc_"): value for name, value in STEP_TIMEOUTS.items()}
    with limit_namespace(cluster, "one-more", "requests.memory=112Mi"):
        result = cluster.run_module("pc_partition_step", to="all", **options)
        assert (result["state"], result["reason"]) == ("held", "quota_exceeded"), result
        assert read_member_versions(cluster) == ["0.3.0", "0.3.0", "0.4.0"]
        assert list_unready_members(cluster) == []
        assert run_upgrade(cluster, "0.4.0").last_result("pc_stage")["reason"] == "quota_exceeded"
    with limit_namespace(cluster, "exact", "requests.memory=144Mi"):
        run = run_upgrade(cluster, "0.4.0")
        assert run.exit_code == 0, run.output
    assert read_member_versions(cluster) == ["0.4.0"] * 3
