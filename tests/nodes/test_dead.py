# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Node failures: a node's kubelet stops, its network fails, or the entire node stops."""

from __future__ import annotations

import pathlib
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from testbed import cluster as testbed
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import restore_runs
from tests.integration.support.playbooks.runbook import Runbook
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    list_unready_members,
    start_upgrade,
)
from tests.support.phrases import Phrase

from .support import (
    LOCAL_STORAGE,
    MOVABLE_STORAGE,
    NODE_COUNT,
    SPARE_NODE,
    expect_no_lost_writes,
    has_member_finding,
    read_member_nodes,
    read_taint_names,
    run_expecting_refusal,
    run_status,
    run_successfully,
    stop_node,
)


def test_replace_member_refuses_to_treat_a_node_as_powered_off_when_only_its_kubelet_is_down(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster, **LOCAL_STORAGE)
    node = read_member_nodes(cluster)[0]
    with expect_no_lost_writes(cluster):
        assert (
            run_expecting_refusal(cluster, "replace_member", pc_ordinal=0, pc_node_off=node) == "node_alive"
        )
        stop_node(node, "kubelet")
        report = run_status(cluster)
        assert report.startswith("not healthy: node_not_ready") and "uncordon" not in report
        assert "pc_node_off" not in report
        assert (
            run_expecting_refusal(cluster, "replace_member", pc_ordinal=0, pc_node_off=node) == "node_alive"
        )

        stop_node(node, "network")
        assert f"replace_member -e pc_ordinal=0 -e pc_node_off={node}" in run_status(cluster)
        assert (
            run_expecting_refusal(cluster, "replace_member", pc_ordinal=1, pc_node_off=node) == "not_its_node"
        )
        run_expecting_refusal(cluster, "restart", pc_ordinal=2)
        assert "out-of-service" not in read_taint_names(node)

        stop_node(node)
        testbed.ensure_running(NODE_COUNT)


def test_replace_member_moves_a_member_with_its_volume_off_a_dead_node(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    """The playbook runs with the documented Roles, and is killed once.

    Until the lost member has moved, the StatefulSet recreates no pod with a higher ordinal.
    """
    account = operator("operator", table.CHANGE_NODES)
    deploy_cluster(cluster, **MOVABLE_STORAGE)
    node, volumes = read_member_nodes(cluster)[0], restore_runs.read_bound_pv_names(cluster)
    variables: Object = {"pc_ordinal": 0, "pc_node_off": node}
    with expect_no_lost_writes(cluster, max_unready=3):  # the last member is not Ready without a leader
        stop_node(node)
        wait_until(lambda: list_unready_members(cluster))
        kubectl("delete", "pod", f"{NAME}-2", "-n", cluster.namespace)
        assert has_member_finding(run_status(cluster), "pod_missing", 2)

        cluster.env["K8S_AUTH_KUBECONFIG"] = str(account.kubeconfig)
        plan = run_successfully(cluster, "replace_member", "--check", **variables).last_result(
            "pc_replace_member"
        )["plan"]
        assert [each["step"] for each in plan] == [
            "taint",
            "move",
        ] and "out-of-service" not in read_taint_names(node)

        run = start_upgrade(cluster, playbook="replace_member", **variables)
        run.wait_until(
            lambda: Phrase.NODE_TAINTED in run.output and "out-of-service" in read_taint_names(node),
            "the taint",
        )
        run.kill()
        print(run_successfully(cluster, "replace_member", **variables).output)
        assert not run_successfully(cluster, "replace_member", **variables).changed
        cluster.env.clear()
    assert (
        restore_runs.read_bound_pv_names(cluster) == volumes
        and node not in read_member_nodes(cluster).values()
    )
    assert cluster.get("pdb", NAME)["spec"]["maxUnavailable"] == 1


def test_replace_member_moves_a_member_off_a_dead_node_after_its_pod_was_force_deleted(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster, **MOVABLE_STORAGE)
    node, volumes = read_member_nodes(cluster)[0], restore_runs.read_bound_pv_names(cluster)
    with expect_no_lost_writes(cluster):
        stop_node(node)
        kubectl("delete", "pod", f"{NAME}-0", "--force", "--grace-period=0", "-n", cluster.namespace)
        wait_until(lambda: read_member_nodes(cluster)[0] not in ("", node))
        run = run_successfully(cluster, "replace_member", pc_ordinal=0, pc_node_off=node)
    taint, move = run.last_result("pc_replace_member")["plan"]
    assert (taint["step"], move["step"]) == ("taint", "move") and taint["warning"] in run.output
    assert restore_runs.read_bound_pv_names(cluster) == volumes


def test_out_of_service_taint_alone_moves_a_member_with_its_volume(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    deploy_cluster(cluster, **MOVABLE_STORAGE)
    node, volumes = read_member_nodes(cluster)[0], restore_runs.read_bound_pv_names(cluster)
    runbook = Runbook(cluster, tmp_path, {})
    with expect_no_lost_writes(cluster):
        stop_node(node)
        runbook.run("dead-node-manual", {"node-2": node})
        wait_until(lambda: read_member_nodes(cluster)[0] not in ("", node), seconds=180)
    assert restore_runs.read_bound_pv_names(cluster) == volumes


def test_member_gets_a_new_volume_when_its_zone_is_lost(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    deploy_cluster(cluster)
    ordinal, node = next(each for each in read_member_nodes(cluster).items() if each[1] != "node-1")
    old_volume = restore_runs.read_bound_pv_names(cluster)[ordinal]
    runbook = Runbook(cluster, tmp_path, {})
    with expect_no_lost_writes(cluster):
        stop_node(node)
        runbook.run("dead-node", {"pc_ordinal=1": f"pc_ordinal={ordinal}", "node-2": node})
    (run,) = runbook.playbook_runs
    assert [each["volume"] for each in run.last_result("pc_replace_member")["kept"]] == [old_volume]
    assert "voters_together" in run_status(cluster)


@pytest.mark.parametrize("storage", [LOCAL_STORAGE, MOVABLE_STORAGE], ids=["local", "moving"])
def test_member_of_a_dead_node_gets_a_volume_copy_after_missing_more_than_the_raft_log_keeps(
    cluster: Cluster, storage: Object
) -> None:
    """The member moves to the node that has no member, as its hard spread constraint requires."""
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    kubectl("uncordon", SPARE_NODE)
    deploy_cluster(cluster, pc_profile=cluster.profile, pc_image=image, pc_log_hold=False, **storage)
    node = read_member_nodes(cluster)[3]
    with expect_no_lost_writes(cluster, pause=0.01) as writer:
        stop_node(node)
        wait_until(lambda: len(writer.acknowledged) > 1300)
        writer.pause = 0.1
        run = run_successfully(cluster, "replace_member", pc_ordinal=3, pc_node_off=node)
    assert "copy" in {each["step"] for each in run.last_result("pc_replace_member")["plan"]}
    assert len(set(read_member_nodes(cluster).values()) - {node}) == 3
