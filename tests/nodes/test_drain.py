# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Node drains by the ``drain`` playbook, by ``kubectl drain``, and by kubectl during another playbook."""

from __future__ import annotations

import time

import pytest

from tests.integration.broker.support import expect_sessions_to_survive
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.upgrade_runs import (
    IMAGE_PREFIX,
    deploy_cluster,
    list_unready_members,
    read_member_versions,
    start_upgrade,
    wait_for_leader_among,
    wait_for_restart,
)
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER
from tests.support.messages import mentions
from tests.support.phrases import Phrase

from .support import (
    LOCAL_STORAGE,
    MOVABLE_STORAGE,
    SPARE_NODE,
    expect_no_lost_writes,
    has_member_finding,
    read_member_nodes,
    read_taint_names,
    run_expecting_refusal,
    run_status,
    run_successfully,
    start_kubectl_drain,
)

# Followers fail their readiness probe while they elect a leader. The default probe allows 30 s for that. The
# tests' usual probe allows 3 s, which a second round of voting exceeds.
PROBES_FOR_ELECTIONS = {
    "preset": "basic",
    "readiness": {"initialDelaySeconds": 1, "periodSeconds": 1, "failureThreshold": 10},
}


def test_draining_every_node_in_turn_loses_no_write(cluster: Cluster) -> None:
    deploy_cluster(cluster, pc_probes=PROBES_FOR_ELECTIONS, **MOVABLE_STORAGE)
    kubectl("uncordon", SPARE_NODE)
    for ordinal, node in reversed(read_member_nodes(cluster).items()):
        role = "leader" if wait_for_leader_among(cluster, 0, 1, 2) == ordinal else "follower"
        with expect_no_lost_writes(cluster):
            started_at = time.monotonic()
            run = run_successfully(cluster, "drain", pc_node=node, pc_cordon=True)
            print(f"{node}, of a {role}: {time.monotonic() - started_at:.1f} s")
        assert (
            run.last_result("pc_restart")["free"] == [node]
            and node not in read_member_nodes(cluster).values()
        )
        kubectl("uncordon", node)

    with expect_no_lost_writes(cluster):
        node, started_at = read_member_nodes(cluster)[2], time.monotonic()
        assert start_kubectl_drain(node).wait() == 0
        wait_until(lambda: not list_unready_members(cluster), pause=0.5)
        print(f"{node} by kubectl: {time.monotonic() - started_at:.1f} s")


def test_two_concurrent_kubectl_drains_evict_one_member_at_a_time(cluster: Cluster) -> None:
    deploy_cluster(cluster, pc_probes=PROBES_FOR_ELECTIONS, **MOVABLE_STORAGE)
    first_node, second_node, last_node = read_member_nodes(cluster).values()
    with expect_no_lost_writes(cluster):
        assert [
            each.wait() for each in [start_kubectl_drain(first_node), start_kubectl_drain(second_node)]
        ] == [0, 0]
    warning = ("voters_together", "0, 1, 2", last_node, Phrase.WRITES_STOP)
    assert any(mentions(line, *warning) for line in run_status(cluster).splitlines())
    assert run_expecting_refusal(cluster, "drain", pc_node=last_node, pc_cordon=True) == "nowhere_to_go"


def test_upgrade_stops_before_restarting_a_member_whose_node_was_cordoned_meanwhile(cluster: Cluster) -> None:
    deploy_cluster(cluster, **LOCAL_STORAGE)
    node = read_member_nodes(cluster)[0]
    with expect_no_lost_writes(cluster):
        run = start_upgrade(cluster, "0.4.0", pc_step_timeout=25)
        wait_for_restart(cluster, run, 2)
        kubectl("cordon", node)
        assert run.wait_for_exit() != 0 and "nowhere_to_go" in run.output, run.output
        assert read_member_versions(cluster)[0] == "0.3.0" and not list_unready_members(cluster)
        assert has_member_finding(run_status(cluster), "nowhere_to_go", 0)

        kubectl("uncordon", node)
        run_successfully(cluster, "upgrade", pc_image=f"{IMAGE_PREFIX}0.4.0")


def test_second_concurrent_drain_is_refused_and_cordons_no_node(cluster: Cluster) -> None:
    deploy_cluster(cluster, **MOVABLE_STORAGE)
    _leader, other_node, node = read_member_nodes(cluster).values()
    run = start_upgrade(cluster, playbook="drain", pc_node=node, pc_cordon=True, pc_stable_seconds=25)
    run.wait_until(lambda: list_unready_members(cluster), "the drained node's member stops")
    assert run_expecting_refusal(cluster, "drain", pc_node=other_node, pc_cordon=True) == "operation_running"
    assert run.wait_for_exit() == 0 and not read_taint_names(other_node), run.output
    assert (
        run_successfully(cluster, "drain", pc_node=node).last_result("pc_restart")["reason"]
        == "node_without_member"
    )


OPERATIONS: dict[str, Object] = {
    "upgrade": {"pc_image": f"{IMAGE_PREFIX}0.4.0"},
    "replace_member": {"pc_ordinal": 2, "pc_discard": f"{NAME}-2"},
    "backup": {**backup_runs.RESTIC, "pc_backup_source": "cold"},
    "expand": {"pc_storage_size": "2Gi"},
}


@pytest.mark.parametrize("playbook", OPERATIONS)
def test_kubectl_drain_during_a_running_playbook_succeeds_and_so_does_the_playbook(
    cluster: Cluster, playbook: str
) -> None:
    deploy_cluster(cluster, **MOVABLE_STORAGE)
    backup_runs.create_pvc(cluster, "repository", "1Gi", storageClassName="moving")
    backup_runs.apply_restic_secret(cluster, RESTIC_PASSWORD=backup_runs.PASSWORD)
    node = read_member_nodes(cluster)[1]

    def has_operation_started() -> bool:
        requested_sizes = {
            each["spec"]["resources"]["requests"]["storage"] for each in cluster.get("pvc")["items"]
        }
        return "2Gi" in requested_sizes or bool(list_unready_members(cluster))

    with expect_no_lost_writes(cluster):
        run = start_upgrade(cluster, playbook=playbook, **OPERATIONS[playbook])
        run.wait_until(has_operation_started, "the operation has started")
        drain = start_kubectl_drain(node)
        if playbook == "backup":
            run.wait_until(
                lambda: cluster.get("pdb", NAME)["spec"]["maxUnavailable"], "evictions are allowed"
            )
            assert f"{NAME}-2" not in list_unready_members(cluster), "the stopped member is not back yet"
        assert (run.wait_for_exit(), drain.wait()) == (0, 0), run.output
    assert node not in read_member_nodes(cluster).values()


def test_broker_is_scheduled_on_a_node_without_members_and_drain_moves_it_with_its_sessions(nodes, cluster):
    members = RealCluster.for_server(REFERENCE_SERVER, cluster.namespace)
    members.has_default_probes = True
    kubectl("uncordon", SPARE_NODE)
    members.play_successfully("deploy", **MOVABLE_STORAGE)
    broker = ManagedBroker.deploy(members)
    pod = members.get("pod", POD)
    node = pod["spec"]["nodeName"]
    assert node not in read_member_nodes(members).values()
    assert pod["metadata"]["annotations"]["cluster-autoscaler.kubernetes.io/safe-to-evict"] == "false"

    assert f"{POD} stays on node" in members.play_successfully("drain", pc_node=node).output
    variables = {"pc_node": node, "pc_cordon": True}
    assert "disconnects all MQTT clients" in members.play_successfully("drain", "--check", **variables).output
    with expect_sessions_to_survive(broker):
        run = members.play_successfully("drain", **variables)
    print(run.output)
    assert run.last_result("pc_restart")["broker_outage_seconds"] and "were disconnected for" in run.output
    assert members.get("pod", POD)["spec"]["nodeName"] != node
    assert members.play_successfully("drain", **variables).changed == 0
