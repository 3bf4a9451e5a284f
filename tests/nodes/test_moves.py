# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that change their node while clients write, on a server whose raft snapshots are empty."""

from __future__ import annotations

import typing as t

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.playbooks.upgrade_runs import (
    STEP_TIMEOUTS,
    deploy_cluster,
    start_upgrade,
)

from .support import (
    BUSY_CLIENT_PAUSE_SECONDS,
    MOVABLE_STORAGE,
    SPARE_NODE,
    expect_no_lost_writes,
    read_member_nodes,
    read_taint_names,
    run_successfully,
)


def deploy_v0_4(cluster: Cluster, **variables: t.Any) -> dict[int, str]:
    """Deploy three members on three nodes, uncordon the fourth, and return the members' nodes."""
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deploy_cluster(cluster, pc_image=image, **variables)
    kubectl("uncordon", SPARE_NODE)
    return read_member_nodes(cluster)


def test_drain_of_two_nodes_moves_a_follower_and_then_the_leader_without_lost_writes(
    cluster: Cluster,
) -> None:
    nodes = deploy_v0_4(cluster, **MOVABLE_STORAGE)
    drain_variables = {"pc_node": f"{nodes[1]},{nodes[3]}", "pc_cordon": True}
    versions = cluster.read_resource_versions()
    run_successfully(cluster, "drain", "--check", **drain_variables)
    assert cluster.read_resource_versions() == versions

    with expect_no_lost_writes(cluster, pause=BUSY_CLIENT_PAUSE_SECONDS):
        run = run_successfully(cluster, "drain", **drain_variables)
    print(run.output)
    result = run.last_result("pc_restart")
    assert result["free"] == sorted([nodes[1], nodes[3]])
    assert [step["ordinal"] for step in result["receipt"]["steps"]] == [3, 1]
    assert len(cluster.get("pvc")["items"]) == len(cluster.get("pods")["items"]) == 3


def test_without_the_log_hold_a_restart_keeps_its_node_and_a_drain_under_load_moves_nothing(
    cluster: Cluster,
) -> None:
    nodes = deploy_v0_4(cluster, pc_log_hold=False, **MOVABLE_STORAGE)
    drain_variables = {"pc_node": nodes[3], "pc_cordon": True}
    with expect_no_lost_writes(cluster, pause=0.01):
        restart = run_successfully(cluster, "restart", pc_ordinal=2)
        assert read_member_nodes(cluster) == nodes, restart.output

        refusal = cluster.play("drain", quick=False, **STEP_TIMEOUTS | drain_variables).failure()
        assert refusal["reason"] == "log_window"
        assert read_member_nodes(cluster) == nodes and not read_taint_names(nodes[3])

    run_successfully(cluster, "drain", **drain_variables)
    assert read_member_nodes(cluster)[3] != nodes[3]


def list_helper_pods(cluster, role):
    return [pod for pod in cluster.get("pods")["items"] if f"-seed-{role}-" in pod["metadata"]["name"]]


def kill_restart_at_mount_pod(cluster):
    killed_run = start_upgrade(cluster, playbook="restart", pc_ordinal=3)
    killed_run.wait_until(lambda: list_helper_pods(cluster, "mount"), "a helper pod mounts the volume")
    killed_run.kill()
    assert list_helper_pods(cluster, "mount")


def test_volume_mount_pod_left_by_a_killed_restart_is_removed_by_the_next_restart_or_restore(cluster):
    nodes = deploy_v0_4(cluster, **MOVABLE_STORAGE)
    backup_id = run_successfully(cluster, "backup").last_result("pc_backup")["id"]
    with expect_no_lost_writes(cluster):
        kill_restart_at_mount_pod(cluster)
        run_successfully(cluster, "restart", pc_ordinal=3)
    assert read_member_nodes(cluster) == nodes and not list_helper_pods(cluster, "mount")

    kill_restart_at_mount_pod(cluster)
    run_successfully(cluster, "restore", pc_backup_id=backup_id, pc_confirm=NAME, pc_confirm_backup=backup_id)
    assert not list_helper_pods(cluster, "mount")


def test_a_member_with_a_zonal_volume_moves_only_within_its_zone(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    drain_variables = {"pc_node": "node-1", "pc_cordon": True}
    refusal = cluster.play("drain", quick=False, **STEP_TIMEOUTS | drain_variables).failure()
    assert refusal["reason"] == "nowhere_to_go" and "Add a node in zone zone-a" in refusal["hint"]
    assert "pc_discard" not in refusal["msg"]

    kubectl("uncordon", SPARE_NODE)
    run_successfully(cluster, "drain", **drain_variables)
    assert SPARE_NODE in read_member_nodes(cluster).values()
