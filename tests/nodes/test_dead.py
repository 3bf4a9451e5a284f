# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that stop: their kubelet, their network, all of them."""

from __future__ import annotations

import typing as t

import pytest

from testbed import cluster as testbed
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.playbooks import restore_runs
from tests.integration.support.playbooks.upgrade_runs import (
    deployed,
    down,
    start,
)
from tests.phrases import Phrase

from .support import (
    LOCAL,
    MOVING,
    NODES,
    SPARE,
    nothing_lost,
    passes,
    places,
    refused,
    status,
    stop,
    taints,
)


def test_a_node_that_comes_back_needs_nothing_and_one_that_answers_is_not_off(cluster: Cluster) -> None:
    deployed(cluster, **LOCAL)
    node = places(cluster)[0]
    with nothing_lost(cluster):
        assert refused(cluster, "replace_member", pc_ordinal=0, pc_node_off=node) == "node_alive"
        stop(node, "kubelet")
        screen = status(cluster)
        assert screen.startswith("not healthy: node_not_ready") and "uncordon" not in screen
        assert "pc_node_off" not in screen
        assert refused(cluster, "replace_member", pc_ordinal=0, pc_node_off=node) == "node_alive"

        stop(node, "network")
        assert f"replace_member -e pc_ordinal=0 -e pc_node_off={node}" in status(cluster)
        assert refused(cluster, "replace_member", pc_ordinal=1, pc_node_off=node) == "not_its_node"
        refused(cluster, "restart", pc_ordinal=2)
        assert "out-of-service" not in taints(node)

        stop(node)
        testbed.ensure_running(NODES)


def test_a_volume_that_can_move_follows_its_member(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    """By the documented Roles, and killed once. Until then no pod above the lost one is made again."""
    account = operator("observe", "replace_member", "drain")
    deployed(cluster, **MOVING)
    node, volumes = places(cluster)[0], restore_runs.bound(cluster)
    given: Object = {"pc_ordinal": 0, "pc_node_off": node}
    with nothing_lost(cluster, away=3):  # the last one is not Ready without a leader
        stop(node)
        until(lambda: down(cluster))
        kubectl("delete", "pod", f"{NAME}-2", "-n", cluster.namespace)
        assert "pod_missing: ordinal 2" in status(cluster)

        cluster.env["K8S_AUTH_KUBECONFIG"] = str(account.kubeconfig)
        plan = passes(cluster, "replace_member", "--check", **given).last("pc_replace_member")["plan"]
        assert [each["step"] for each in plan] == ["taint", "move"] and "out-of-service" not in taints(node)

        run = start(cluster, playbook="replace_member", **given)
        run.until(lambda: Phrase.NODE_TAINTED in run.screen and "out-of-service" in taints(node), "the taint")
        run.kill()
        print(passes(cluster, "replace_member", **given).screen)
        assert not passes(cluster, "replace_member", **given).changed
        cluster.env.clear()
    assert restore_runs.bound(cluster) == volumes and node not in places(cluster).values()
    assert cluster.get("pdb", NAME)["spec"]["maxUnavailable"] == 1


def test_a_member_whose_zone_is_lost_gets_a_new_volume(cluster: Cluster) -> None:
    deployed(cluster)
    ordinal, node = next(each for each in places(cluster).items() if each[1] != "node-1")
    before = restore_runs.bound(cluster)[ordinal]
    with nothing_lost(cluster):
        stop(node)
        run = passes(cluster, "replace_member", pc_ordinal=ordinal, pc_node_off=node)
    assert [each["volume"] for each in run.last("pc_replace_member")["kept"]] == [before]
    assert "voters_together" in status(cluster)


@pytest.mark.parametrize("storage", [LOCAL, MOVING], ids=["local", "moving"])
def test_one_that_has_missed_more_than_the_log_keeps_gets_a_copy(cluster: Cluster, storage: Object) -> None:
    """On the node that has no member, as its hard spread demands."""
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    kubectl("uncordon", SPARE)
    deployed(cluster, pc_profile=cluster.profile, pc_image=image, **storage)
    node = places(cluster)[3]
    with nothing_lost(cluster, pause=0.01) as writer:
        stop(node)
        until(lambda: len(writer.acknowledged) > 1300)
        writer.pause = 0.1
        run = passes(cluster, "replace_member", pc_ordinal=3, pc_node_off=node)
    assert "copy" in {each["step"] for each in run.last("pc_replace_member")["plan"]}
    assert len(set(places(cluster).values()) - {node}) == 3
