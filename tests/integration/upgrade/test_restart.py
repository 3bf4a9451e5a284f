# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``restart`` restarts one member at a time and blocks evictions. ``drain`` refuses the last node."""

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


def read_pod_uids(cluster: Cluster) -> list[str]:
    return [read_pod_uid(cluster, ordinal) for ordinal in range(3)]


def read_max_unavailable(cluster: Cluster) -> int:
    """Return how many members the PodDisruptionBudget allows to be evicted at a time."""
    max_unavailable: int = cluster.get("pdb", NAME)["spec"]["maxUnavailable"]
    return max_unavailable


def test_killed_restart_playbook_leaves_evictions_blocked_and_its_rerun_restarts_no_member_twice(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    before, versions = read_pod_uids(cluster), cluster.read_resource_versions()
    plan = cluster.play("restart", "--check", quick=False, **STEP_TIMEOUTS)
    assert (
        plan.exit_code == 0
        and cluster.read_resource_versions() == versions
        and read_pod_uids(cluster) == before
    ), plan.output
    assert sorted(m["ordinal"] for m in plan.last_result("pc_restart")["plan"]["members"]) == [0, 1, 2]

    with Writer(cluster) as writer:
        run = start_upgrade(cluster, playbook="restart")
        check_restart_blocks_evictions(cluster, run)
        run.wait_until(
            lambda: read_pod_uid(cluster, 1) not in ("", before[1]), "the second member has a new pod"
        )
        run.kill()
        assert read_max_unavailable(cluster) == 0 and len(list_unready_members(cluster)) <= 1
        concerns = {each["code"] for each in cluster.run_module("pc_health")["concerns"]}
        assert "budget_closed" in concerns, concerns
        halfway = read_pod_uids(cluster)

        final_run = cluster.play("restart", quick=False, **STEP_TIMEOUTS)
        after = read_pod_uids(cluster)
        assert final_run.exit_code == 0, final_run.output
        assert not set(after) & set(before), "every member must have a new pod"
        assert {new for new in halfway if new and new not in before} <= set(after), (
            "no member may restart twice"
        )
        assert (
            read_annotation(cluster, "state"),
            read_annotation(cluster, "restarting"),
            read_max_unavailable(cluster),
        ) == ("done", "", 1)

        plan, single_member_run = (
            cluster.play("restart", *f, quick=False, pc_ordinal=1, **STEP_TIMEOUTS) for f in (["--check"], [])
        )
        assert (
            single_member_run.exit_code == 0
            and single_member_run.last_result("pc_restart")["plan"] == plan.last_result("pc_restart")["plan"]
        ), single_member_run.output
        assert [new != old for new, old in zip(read_pod_uids(cluster), after, strict=True)] == [
            False,
            True,
            False,
        ]
    assert writer.acknowledged and writer.find_lost_writes() == []
    revisions = {
        pod["metadata"]["labels"]["controller-revision-hash"] for pod in cluster.get("pods")["items"]
    }
    assert len(revisions) == 1, "the pod template must not change"
    check_only_one_of_two_evictions_succeeds(cluster)


def test_drain_refuses_the_last_node_and_does_not_cordon_the_node(running_cluster: Cluster) -> None:
    before = read_pod_uids(running_cluster)
    node = running_cluster.get("pod", f"{NAME}-0")["spec"]["nodeName"]
    for variables, code in (
        ({"pc_node": node, "pc_cordon": True}, "nowhere_to_go"),
        ({"pc_node": node}, "node_open"),
        ({"pc_node": f"{node},nobody", "pc_cordon": True}, "node_missing"),
        ({}, "bad_input"),
    ):
        for flags in ((), ("--check",)):
            failure = running_cluster.play(
                "drain", *flags, quick=False, **STEP_TIMEOUTS, **variables
            ).failure()
            assert failure["reason"] == code, failure
    assert read_pod_uids(running_cluster) == before and read_max_unavailable(running_cluster) == 1
    assert "unschedulable" not in json.loads(kubectl("get", "node", node, "-o", "json"))["spec"]


def check_restart_blocks_evictions(cluster: Cluster, run: PlaybookProcess) -> None:
    run.wait_until(lambda: read_max_unavailable(cluster) == 0, "the PodDisruptionBudget blocks evictions")
    wait_for_condition(
        lambda: cluster.get("pdb", NAME)["status"]["disruptionsAllowed"] == 0,
        "the PodDisruptionBudget's status allows no disruption",
    )
    eviction_results = [
        evict_member(cluster, ordinal)
        for ordinal in range(3)
        if f"{NAME}-{ordinal}" not in list_unready_members(cluster)
    ]
    assert eviction_results and not any(eviction_results), run.output


def check_only_one_of_two_evictions_succeeds(cluster: Cluster) -> None:
    wait_for_condition(
        lambda: cluster.get("pdb", NAME)["status"]["disruptionsAllowed"] == 1,
        "the PodDisruptionBudget allows an eviction again",
    )
    assert evict_member(cluster, 2) and not evict_member(cluster, 1)


def evict_member(cluster: Cluster, ordinal: int) -> bool:
    """Try to evict a member's pod, and return whether the API server allowed the eviction."""
    return not try_to_evict(cluster, f"{NAME}-{ordinal}")
