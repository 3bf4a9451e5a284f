# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that stop: their kubelet, their network, all of them."""

from __future__ import annotations

import pathlib
import typing as t

import pytest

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
from tests.phrases import Phrase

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


def test_a_node_that_comes_back_needs_nothing_and_one_that_answers_is_not_off(cluster: Cluster) -> None:
    deploy_cluster(cluster, **LOCAL_STORAGE)
    node = read_member_nodes(cluster)[0]
    with expect_no_lost_writes(cluster):
        assert (
            run_expecting_refusal(cluster, "replace_member", pc_ordinal=0, pc_node_off=node) == "node_alive"
        )
        stop_node(node, "kubelet")
        screen = run_status(cluster)
        assert screen.startswith("not healthy: node_not_ready") and "uncordon" not in screen
        assert "pc_node_off" not in screen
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


def test_a_volume_that_can_move_follows_its_member(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    """By the documented Roles, and killed once. Until then no pod above the lost one is made again."""
    account = operator("observe", "replace_member", "drain")
    deploy_cluster(cluster, **MOVABLE_STORAGE)
    node, volumes = read_member_nodes(cluster)[0], restore_runs.read_bound_pv_names(cluster)
    given: Object = {"pc_ordinal": 0, "pc_node_off": node}
    with expect_no_lost_writes(cluster, max_unready=3):  # the last one is not Ready without a leader
        stop_node(node)
        wait_until(lambda: list_unready_members(cluster))
        kubectl("delete", "pod", f"{NAME}-2", "-n", cluster.namespace)
        assert has_member_finding(run_status(cluster), "pod_missing", 2)

        cluster.env["K8S_AUTH_KUBECONFIG"] = str(account.kubeconfig)
        plan = run_successfully(cluster, "replace_member", "--check", **given).last_result(
            "pc_replace_member"
        )["plan"]
        assert [each["step"] for each in plan] == [
            "taint",
            "move",
        ] and "out-of-service" not in read_taint_names(node)

        run = start_upgrade(cluster, playbook="replace_member", **given)
        run.wait_until(
            lambda: Phrase.NODE_TAINTED in run.output and "out-of-service" in read_taint_names(node),
            "the taint",
        )
        run.kill()
        print(run_successfully(cluster, "replace_member", **given).output)
        assert not run_successfully(cluster, "replace_member", **given).changed
        cluster.env.clear()
    assert (
        restore_runs.read_bound_pv_names(cluster) == volumes
        and node not in read_member_nodes(cluster).values()
    )
    assert cluster.get("pdb", NAME)["spec"]["maxUnavailable"] == 1


def test_the_taint_alone_moves_a_member_with_its_volume(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    deploy_cluster(cluster, **MOVABLE_STORAGE)
    node, volumes = read_member_nodes(cluster)[0], restore_runs.read_bound_pv_names(cluster)
    runbook = Runbook(cluster, tmp_path, {})
    with expect_no_lost_writes(cluster):
        stop_node(node)
        runbook.run("dead-node-manual", {"node-2": node})
        wait_until(lambda: read_member_nodes(cluster)[0] not in ("", node), seconds=180)
    assert restore_runs.read_bound_pv_names(cluster) == volumes


def test_a_member_whose_zone_is_lost_gets_a_new_volume(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    deploy_cluster(cluster)
    ordinal, node = next(each for each in read_member_nodes(cluster).items() if each[1] != "node-1")
    before = restore_runs.read_bound_pv_names(cluster)[ordinal]
    runbook = Runbook(cluster, tmp_path, {})
    with expect_no_lost_writes(cluster):
        stop_node(node)
        runbook.run("dead-node", {"pc_ordinal=1": f"pc_ordinal={ordinal}", "node-2": node})
    (run,) = runbook.playbook_runs
    assert [each["volume"] for each in run.last_result("pc_replace_member")["kept"]] == [before]
    assert "voters_together" in run_status(cluster)


@pytest.mark.parametrize("storage", [LOCAL_STORAGE, MOVABLE_STORAGE], ids=["local", "moving"])
def test_one_that_has_missed_more_than_the_log_keeps_gets_a_copy(cluster: Cluster, storage: Object) -> None:
    """On the node that has no member, as its hard spread demands."""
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
