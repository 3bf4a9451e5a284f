# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A staged upgrade restarts one member at a time, and an independent client loses no acknowledged write."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import suspend_members
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    read_annotation,
    read_member_versions,
    read_partition,
    read_pod_uid,
    run_rollback,
    run_upgrade,
    start_upgrade,
    wait_for_restart,
)


@pytest.mark.core
@pytest.mark.long
def test_upgrade_restarts_one_member_at_a_time_and_rollback_restores_the_configuration(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    before = cluster.read_resource_versions()
    plan = run_upgrade(cluster, "0.4.0", "--check")
    assert plan.exit_code == 0 and plan.last_result("pc_stage")["plan"]["members"][0]["to"] == "0.4.0", (
        plan.output
    )
    assert cluster.read_resource_versions() == before, "a dry run must change nothing"
    with Writer(cluster) as writer:
        run = run_upgrade(cluster, "0.4.0", pc_in_place=False)
        assert run.exit_code == 0, run.output
        creation_times = [
            cluster.get("pod", f"{NAME}-{o}")["metadata"]["creationTimestamp"] for o in range(3)
        ]
        assert (
            read_member_versions(cluster) == ["0.4.0"] * 3
            and sorted(creation_times, reverse=True) == creation_times
        ), "the highest ordinal must restart first"
        receipt = run.last_result("pc_partition_step")["receipt"]
        assert [s["ordinal"] for s in receipt["steps"]] == [2, 1, 0] and receipt["writer"]["acknowledged"] > 0
        assert all(
            {"gone", "ready", "joined", "caught_up", "stable"} <= set(s["durations"])
            for s in receipt["steps"]
        )
        versions_after = cluster.read_resource_versions()
        assert (
            run_upgrade(cluster, "0.4.0").changed == 0 and cluster.read_resource_versions() == versions_after
        ), "a second run must write nothing"
        config_run = run_upgrade(
            cluster,
            pc_config={"raft": {"heartbeat_interval_ms": 150}},
            pc_resources={"requests": {"cpu": "10m", "memory": "32Mi"}},
        )
        assert config_run.exit_code == 0, config_run.output
        assert (
            config_run.last_result("pc_stage")["changes"] != []
            and read_member_versions(cluster) == ["0.4.0"] * 3
        ), "the image must stay unchanged if it is not set"
        new_config_map = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"][0][
            "configMap"
        ]["name"]
        assert "heartbeat_interval_ms = 150" in json.dumps(cluster.get("configmap", new_config_map)["data"])
        rollback = run_rollback(cluster)
        assert rollback.exit_code == 0, rollback.output
        restored_config_map = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"][0][
            "configMap"
        ]["name"]
        assert restored_config_map != new_config_map and "150" not in json.dumps(
            cluster.get("configmap", f"{NAME}-config")["data"]
        )
        assert run_rollback(cluster).changed == 0, "a second rollback must change nothing"
    assert writer.acknowledged and writer.find_lost_writes() == []


@pytest.mark.gate
@pytest.mark.long
def test_a_crashing_version_is_rolled_back_and_a_staged_upgrade_loses_no_write(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    check_broken_version_is_rolled_back(cluster, "0.4.2-exit-at-start", "pod_crashing")
    with Writer(cluster) as writer:
        check_canary_and_pause_stop_after_one_member(cluster)
    assert writer.acknowledged and writer.find_lost_writes() == []


@pytest.mark.long
def test_upgrade_rejects_bad_input_undoes_a_broken_version_stops_at_a_canary_and_does_the_leader_last(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    check_impossible_upgrades_change_nothing(cluster)
    check_broken_version_is_rolled_back(cluster, "0.4.2-never-ready", "step_timeout", pc_step_timeout=12)
    check_canary_and_pause_stop_after_one_member(cluster)
    check_leader_is_upgraded_last(cluster)


def check_impossible_upgrades_change_nothing(cluster: Cluster) -> None:
    wait_healthy(cluster)
    before = cluster.read_resource_versions()
    for version, reason, variables in (
        ("9.9.9", "version_skew", {}),
        ("0.4.9", "image_unavailable", {}),
        ("0.2.0", "downgrade", {}),
        ("", "node_too_small", {"pc_resources": {"requests": {"memory": "900Gi"}}}),
        ("", "config_unknown_key", {"pc_config": {"no_such_key": 1}}),
    ):
        failure = run_upgrade(cluster, version, **variables).failure()
        assert failure["reason"] == reason, failure
        assert {
            k: v for k, v in cluster.read_resource_versions().items() if not k.startswith("Lease")
        } == before
    with suspend_members(cluster, 0, 1):  # deleted pods could be back before the health check
        refusal = run_upgrade(cluster, "0.4.0").failure()
    assert refusal["refusals"], "the upgrade must be refused while two members are down"
    wait_healthy(cluster)
    assert read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == ""


def check_broken_version_is_rolled_back(cluster: Cluster, version: str, reason: str, **variables) -> None:
    with Writer(cluster) as writer:
        failed_run = run_upgrade(cluster, version, **variables)
        assert failed_run.last_result("pc_partition_step")["reason"] == reason, failed_run.output
        assert (
            read_member_versions(cluster) == ["0.3.0", "0.3.0", version]
            and read_annotation(cluster, "state") == "held"
            and read_annotation(cluster, "reason") == reason
        )
        rollback = run_rollback(cluster)
        assert rollback.exit_code == 0, rollback.output
        assert read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == "done"
        auto_rollback_run = run_upgrade(cluster, version, pc_on_failure="rollback", **variables)
        assert auto_rollback_run.exit_code != 0 and read_member_versions(cluster) == ["0.3.0"] * 3, (
            auto_rollback_run.output
        )
    wait_healthy(cluster)
    assert writer.find_lost_writes() == []


def check_canary_and_pause_stop_after_one_member(cluster: Cluster) -> None:
    uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]
    canary = run_upgrade(cluster, "0.4.0", pc_canary=True)
    assert canary.exit_code == 0 and canary.last_result("pc_partition_step")["state"] == "canary", (
        canary.output
    )
    assert (
        read_member_versions(cluster) == ["0.3.0", "0.3.0", "0.4.0"]
        and read_annotation(cluster, "state") == "canary"
        and read_partition(cluster) == 2
    )
    assert cluster.play("pause").exit_code == 0
    paused = run_upgrade(cluster, "0.4.0")
    assert paused.exit_code == 0 and paused.last_result("pc_partition_step")["state"] == "paused", (
        paused.output
    )
    assert read_member_versions(cluster) == ["0.3.0", "0.3.0", "0.4.0"]
    assert cluster.play("pause", pc_paused=False).exit_code == 0
    assert run_upgrade(cluster, "0.4.0").exit_code == 0 and read_member_versions(cluster) == ["0.4.0"] * 3
    assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == uids, "the pods must stay"
    status = cluster.get("statefulset", NAME)["status"]
    assert (status["updatedReplicas"], status["currentRevision"]) == (3, status["updateRevision"])
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", cluster.namespace, "--timeout=5s")


def check_leader_is_upgraded_last(cluster: Cluster) -> None:
    leader = wait_healthy(cluster)["groups"][0]["leader"]
    run = run_upgrade(cluster, "0.4.1", pc_order="leader_last")
    assert (
        run.exit_code == 0
        and [s["ordinal"] for s in run.last_result("pc_partition_step")["receipt"]["steps"]][-1] == leader
    ), run.output
    strategy = cluster.get("statefulset", NAME)["spec"]["updateStrategy"]
    assert (
        strategy["type"] == "RollingUpdate"
        and strategy["rollingUpdate"]["partition"] == 0
        and read_member_versions(cluster) == ["0.4.1"] * 3
    )


@pytest.mark.core
def test_upgrade_blocks_a_second_upgrade_and_stops_when_the_pod_template_is_changed_by_hand(
    cluster: Cluster,
) -> None:
    """First a second upgrade starts. Then an administrator changes the pod template by hand."""
    deploy_cluster(cluster)
    with Writer(cluster) as writer:
        run = start_upgrade(cluster, "0.4.0", pc_stable_seconds=15)  # must outlast the second run's start
        wait_for_restart(cluster, run, 2)
        second_failure = run_upgrade(cluster, "0.4.1").failure()
        assert (
            second_failure["reason"] in ("operation_running", "changed_meanwhile")
            or second_failure["refusals"]
        ), second_failure
        assert run.wait_for_exit() == 0 and read_member_versions(cluster) == ["0.4.0"] * 3
        run = start_upgrade(cluster, "0.4.1")
        wait_for_restart(cluster, run, 2)
        patch = '{"spec":{"template":{"metadata":{"annotations":{"somebody":"else"}}}}}'
        kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)
        assert run.wait_for_exit() != 0 and read_annotation(cluster, "reason") == "foreign_change"
        assert read_member_versions(cluster)[:2] == ["0.4.0", "0.4.0"], "no further member may be restarted"
        refusal = run_upgrade(cluster, "0.4.1").failure()
        assert refusal["reason"] == "foreign_change", refusal
    assert writer.find_lost_writes() == []
