# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members restarted as they are, one at a time, while nobody else may evict one; and nodes that they cannot
leave.
"""

from __future__ import annotations

import json

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import try_to_evict
from tests.integration.support.playbooks.upgrade_runs import (
    STEP_TIMEOUTS,
    PlaybookProcess,
    deploy_cluster,
    list_unready_members,
    read_annotation,
    read_pod_uid,
    start_upgrade,
    wait_for_condition,
)


def pods(cluster: Cluster) -> list[str]:
    return [read_pod_uid(cluster, ordinal) for ordinal in range(3)]


def allowed(cluster: Cluster) -> int:
    """How many members others may evict at a time."""
    found: int = cluster.get("pdb", NAME)["spec"]["maxUnavailable"]
    return found


def test_a_killed_restart_blocks_evictions_and_restarts_each_member_once(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    before, there = pods(cluster), cluster.read_resource_versions()
    plan = cluster.play("restart", "--check", quick=False, **STEP_TIMEOUTS)
    assert plan.exit_code == 0 and cluster.read_resource_versions() == there and pods(cluster) == before, (
        plan.output
    )
    assert sorted(m["ordinal"] for m in plan.last_result("pc_restart")["plan"]["members"]) == [0, 1, 2]

    with Writer(cluster) as writer:
        run = start_upgrade(cluster, playbook="restart")
        check_restart_blocks_evictions(cluster, run)
        run.wait_until(
            lambda: read_pod_uid(cluster, 1) not in ("", before[1]), "the second member is another"
        )
        run.kill()
        assert allowed(cluster) == 0 and len(list_unready_members(cluster)) <= 1
        concerns = {each["code"] for each in cluster.run_module("pc_health")["concerns"]}
        assert "budget_closed" in concerns, concerns
        halfway = pods(cluster)

        ended = cluster.play("restart", quick=False, **STEP_TIMEOUTS)
        after = pods(cluster)
        assert ended.exit_code == 0, ended.output
        assert not set(after) & set(before), "each is another one"
        assert {new for new in halfway if new and new not in before} <= set(after), "and nobody went twice"
        assert (
            read_annotation(cluster, "state"),
            read_annotation(cluster, "restarting"),
            allowed(cluster),
        ) == ("done", "", 1)

        plan, one = (
            cluster.play("restart", *f, quick=False, pc_ordinal=1, **STEP_TIMEOUTS) for f in (["--check"], [])
        )
        assert (
            one.exit_code == 0
            and one.last_result("pc_restart")["plan"] == plan.last_result("pc_restart")["plan"]
        ), one.output
        assert [new != old for new, old in zip(pods(cluster), after, strict=True)] == [False, True, False]
    assert writer.acknowledged and writer.find_lost_writes() == []
    revisions = {
        pod["metadata"]["labels"]["controller-revision-hash"] for pod in cluster.get("pods")["items"]
    }
    assert len(revisions) == 1, "nothing of the template has changed"
    check_only_one_of_two_evictions_succeeds(cluster)


def test_the_last_node_is_not_drained_and_not_cordoned(running: Cluster) -> None:
    before = pods(running)
    node = running.get("pod", f"{NAME}-0")["spec"]["nodeName"]
    for given, code in (
        ({"pc_node": node, "pc_cordon": True}, "nowhere_to_go"),
        ({"pc_node": node}, "node_open"),
        ({"pc_node": f"{node},nobody", "pc_cordon": True}, "node_missing"),
        ({}, "bad_input"),
    ):
        for flags in ((), ("--check",)):
            refused = running.play("drain", *flags, quick=False, **STEP_TIMEOUTS, **given).failure()
            assert refused["reason"] == code, refused
    assert pods(running) == before and allowed(running) == 1
    assert "unschedulable" not in json.loads(kubectl("get", "node", node, "-o", "json"))["spec"]


def check_restart_blocks_evictions(cluster: Cluster, run: PlaybookProcess) -> None:
    run.wait_until(lambda: allowed(cluster) == 0, "the budget is closed")
    wait_for_condition(
        lambda: cluster.get("pdb", NAME)["status"]["disruptionsAllowed"] == 0, "the controller has seen it"
    )
    refused = [
        evicted(cluster, ordinal)
        for ordinal in range(3)
        if f"{NAME}-{ordinal}" not in list_unready_members(cluster)
    ]
    assert refused and not any(refused), run.output


def check_only_one_of_two_evictions_succeeds(cluster: Cluster) -> None:
    wait_for_condition(
        lambda: cluster.get("pdb", NAME)["status"]["disruptionsAllowed"] == 1, "it is open again"
    )
    assert evicted(cluster, 2) and not evicted(cluster, 1)


def evicted(cluster: Cluster, ordinal: int) -> bool:
    """Has the API server let it be evicted?"""
    return not try_to_evict(cluster, f"{NAME}-{ordinal}")
