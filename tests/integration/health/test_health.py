# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""pc_health against real members: healthy, and with faults that each have a reason code."""

from __future__ import annotations

import time

import pytest

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.faults import set_fault
from tests.integration.support.playbooks.call_health import probe_health


def get_reason_codes(health: Object) -> set[str]:
    return {r["code"] for r in health["reasons"]}


def wait_for_reason_codes(cluster: Cluster, expected: set[str], seconds: float = 20) -> Object:
    """Run pc_health until it reports the expected reason codes, and return that result."""
    deadline = time.monotonic() + seconds
    while True:
        health = cluster.run_module("pc_health")
        assert not health.get("failed"), health
        if expected <= get_reason_codes(health):
            return health
        assert time.monotonic() < deadline, f"{get_reason_codes(health)} never had {expected}"


def test_health_reports_a_missing_statefulset_as_unhealthy(cluster: Cluster) -> None:
    health = cluster.run_module("pc_health")
    assert not health["healthy"] and get_reason_codes(health) == {"set_missing"} and not health["changed"]
    (reason,) = health["reasons"]
    assert f"Namespace {cluster.namespace}" in reason["message"] and "runbook" in reason["next"]


def test_health_wait_that_times_out_fails_with_the_reason_code(cluster: Cluster) -> None:
    health = cluster.run_module("pc_health", wait_timeout=2, must_pass=True)
    assert health["failed"] and health["reason"] == "set_missing" and health["waited_seconds"] >= 2


def test_health_warns_if_the_profile_does_not_support_the_requested_probe(running_cluster: Cluster) -> None:
    health = running_cluster.run_module("pc_health", probe=True)
    assert health["healthy"] and health["messages_flow"] is None, health
    assert "clients_not_measured" in {each["code"] for each in health["concerns"]}


@pytest.mark.core
@pytest.mark.gate
def test_health_reports_each_fault_of_a_running_member_with_its_reason_code(running_cluster: Cluster) -> None:
    """Inject, in turn on one cluster, the five cases in which a running process is not a working service."""
    initial_health = wait_healthy(running_cluster)
    assert initial_health["requests"] <= 12 + 3 * 3 and initial_health["restart_safe"] == [0, 1, 2]
    set_fault(running_cluster, 2, "disk_full")
    health = wait_for_reason_codes(running_cluster, {"storage_error"})
    assert {r["member"] for r in health["reasons"] if r["code"] == "storage_error"} == {2}
    assert 0 not in health["restart_safe"] and 1 not in health["restart_safe"]
    set_fault(running_cluster, 2, "clear", "all")
    wait_healthy(running_cluster)
    set_fault(running_cluster, 2, "peers_lost")
    wait_for_reason_codes(running_cluster, {"cluster_disconnected"})
    set_fault(running_cluster, 2, "clear", "all")
    wait_healthy(running_cluster)
    set_fault(running_cluster, 2, "unresponsive")
    wait_for_reason_codes(running_cluster, {"process_unresponsive"})
    set_fault(running_cluster, 2, "clear", "all")
    wait_healthy(running_cluster)
    set_fault(running_cluster, 2, "deadlock")
    # The check runs in this process, so that Ansible's start is not counted.
    health = probe_health(running_cluster.namespace, request_timeout=3)
    assert "no_answer" in get_reason_codes(health) and health["seconds"] < 15
    kubectl("delete", "pod", f"{NAME}-2", "-n", running_cluster.namespace, "--grace-period=1")


def test_deploy_stops_waiting_early_with_pod_crashing_and_the_exit_code_when_a_member_container_crashes(
    cluster: Cluster,
) -> None:
    failure = cluster.play(
        "deploy", pc_env={"REFERENCE_FAULT": "exit_at_start"}, pc_wait_patience=5
    ).failure()
    assert failure["reason"] == "pod_crashing" and "exit code" in failure["msg"]
    assert failure["waited_seconds"] < QUICK_VARIABLES["pc_step_timeout"]


def test_deploy_stops_waiting_early_with_pod_image_and_names_the_image_when_the_image_does_not_exist(
    cluster: Cluster,
) -> None:
    for is_tested in (True, False):  # the NetworkPolicy's test is the first to need the image
        failure = cluster.play(
            "deploy", pc_image="robustmq/placement-center:9.9.9", pc_network_policy=is_tested
        ).failure()
        assert failure["reason"] == "pod_image" and "9.9.9" in failure["msg"]
    assert failure["waited_seconds"] < QUICK_VARIABLES["pc_step_timeout"]


@pytest.mark.parametrize(
    "profile, image",
    [
        pytest.param("v0_1", "robustmq/placement-center:0.1.28", marks=pytest.mark.core),
    ],
)
def test_deploy_with_the_robustmq_0_1_image_and_profile_creates_a_healthy_cluster(
    cluster: Cluster, profile: str, image: str
) -> None:
    run = cluster.play("deploy", pc_profile=profile, pc_image=image)
    assert run.exit_code == 0, run.output
    health = run.last_result("pc_health")
    assert health["healthy"] and len(health["groups"]) == (1 if profile == "v0_1" else 3)
