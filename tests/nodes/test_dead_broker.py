# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's node dies. These tests use the reference member, unless SERVER names a real server."""

import os
import pathlib
import re
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from testbed import cluster as testbed
from testbed import topology
from tests.integration.broker.support import (
    assert_messages_kept,
    deploy_with_messages,
    expect_sessions_to_survive,
    restore,
    run_status,
)
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.runbook import Runbook
from tests.real.support.broker import POD
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER
from tests.scripts import real
from tests.support.messages import mentions

from .support import (
    LOCAL_STORAGE,
    MOVABLE_STORAGE,
    NODE_COUNT,
    SPARE_NODE,
    read_member_nodes,
    read_taint_names,
    run_expecting_refusal,
    run_successfully,
    stop_node,
)


@pytest.fixture
def members(nodes, cluster):
    """Return a cluster with the default probes that is not deployed yet."""
    path = os.environ.get("SERVER")
    server = real.import_images(real.validate_servers(pathlib.Path(path), None)) if path else REFERENCE_SERVER
    members = RealCluster.for_server(server, cluster.namespace)
    cluster.profile, cluster.ordinals, members.has_default_probes = members.profile, members.ordinals, True
    return members


def read_broker_node(members):
    return members.get("pod", POD)["spec"]["nodeName"]


def test_broker_playbook_moves_the_broker_off_a_dead_node_shared_with_a_member_and_keeps_messages(
    members, operator, tmp_path
):
    account = operator("operator", table.CHANGE_NODES)
    broker = deploy_with_messages(members, **MOVABLE_STORAGE)
    node = read_broker_node(members)
    assert node in read_member_nodes(members).values()
    kubectl("uncordon", SPARE_NODE)
    assert run_expecting_refusal(members, "broker", pc_node_off=node) == "node_alive"
    for wrong in ("nod-2", SPARE_NODE):
        assert run_expecting_refusal(members, "broker", pc_node_off=wrong) == "not_its_node"

    with expect_sessions_to_survive(broker):
        stop_node(node, "kubelet")
        assert run_expecting_refusal(members, "broker", pc_node_off=node) == "node_alive"
        testbed.STOP_ACTIONS["all"](topology.find_node(node))
        output = wait_until(  # the node may have held the raft leader
            lambda: run_status(members)["output"], lambda text: "no_leader" not in text, seconds=120
        )
        assert re.search(rf"placement_center\.broker .* -e pc_node_off={node}\n", output), output
        for variables in ({}, {"pc_broker_action": "restart"}):
            assert run_expecting_refusal(members, "broker", **variables) == "node_not_ready"
        assert members.get("statefulset", "broker")["spec"]["replicas"] == 1

        members.env["K8S_AUTH_KUBECONFIG"] = str(account.kubeconfig)
        assert run_successfully(members, "broker", "--check", pc_node_off=node).changed
        assert "out-of-service" not in read_taint_names(node)
        print(
            run_successfully(members, "broker", pc_node_off=node, pc_broker_users="{{ not_defined }}").output
        )
        members.env.clear()
    runbook = Runbook(members, tmp_path, {})
    runbook.run("dead-broker-node", {"node-2": node})
    assert not runbook.playbook_runs[0].changed and read_broker_node(members) != node
    assert_messages_kept(broker)


def test_broker_leaves_a_failed_node_only_if_the_node_gets_the_out_of_service_taint(members):
    kubectl("uncordon", SPARE_NODE)
    broker = deploy_with_messages(members, **MOVABLE_STORAGE)
    node = read_broker_node(members)
    assert node not in read_member_nodes(members).values()
    stop_node(node)
    run = members.start_playbook("broker", pc_node_off=node)
    run.wait_until(lambda: "out-of-service taint" in run.output, "the plan")
    testbed.ensure_running(NODE_COUNT)
    exit_code = run.wait_for_exit()
    is_tainted = "out-of-service" in read_taint_names(node)
    assert exit_code == 0 if is_tainted else "node_alive" in run.output, run.output
    wait_until(lambda: unplanned.read_container(members, POD).get("ready"), seconds=300)
    assert (read_broker_node(members) != node) == is_tainted
    assert_messages_kept(broker)

    node = read_broker_node(members)
    with expect_sessions_to_survive(broker), unplanned.expect_restart(members, POD):
        time.sleep(2)  # the broker syncs its volume every second
        stop_node(node)
        kubectl("taint", "node", node, "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")


@pytest.mark.parametrize("keeps_messages", [True, False], ids=["restore", "discard"])
def test_broker_whose_disk_is_lost_with_its_node_works_again_after_a_restore_or_a_confirmed_discard(
    members, keeps_messages
):
    members.play_successfully("deploy", **LOCAL_STORAGE)
    kubectl("uncordon", SPARE_NODE)
    broker = deploy_with_messages(members, **LOCAL_STORAGE)
    node, backup_id = read_broker_node(members), keeps_messages and create_backup(members)["id"]
    assert node == SPARE_NODE
    stop_node(node)
    if keeps_messages:
        assert run_expecting_refusal(members, "broker", pc_node_off=node) == "nowhere_to_go"
        assert "pc_discard_messages=broker-101" in run_status(members)["output"]
        restore(members, backup_id)
        assert_messages_kept(broker)
    else:
        run_successfully(members, "broker", pc_node_off=node, pc_discard_messages="broker-101")
    broker.assert_delivers("saved/1")
    assert run_status(members)["healthy"]


def test_broker_leaves_a_dead_node_with_the_same_command_after_its_pod_was_force_deleted(members):
    broker = deploy_with_messages(members, **MOVABLE_STORAGE)
    node = read_broker_node(members)
    (ordinal,) = (each for each, name in read_member_nodes(members).items() if name == node)
    kubectl("uncordon", SPARE_NODE)
    with expect_sessions_to_survive(broker):
        time.sleep(2)  # the broker syncs its volume every second
        stop_node(node)
        plan = run_successfully(members, "broker", "--check", pc_node_off=node).output
        assert mentions(plan, "kubelet", "NetworkPolicy"), plan
        kubectl(
            "delete", "pod", POD, f"{NAME}-{ordinal}", "--force", "--grace-period=0", "-n", members.namespace
        )
        wait_until(lambda: members.find("pod", POD).get("spec", {}).get("nodeName"))
        wait_until(
            lambda: run_status(members)["output"],
            lambda text: re.search(rf"broker .* -e pc_node_off={node}\n", text),
            seconds=120,
        )
        other = next(each for each in members.ordinals if each != ordinal)
        assert (
            run_expecting_refusal(members, "replace_member", pc_ordinal=other, pc_node_off=node)
            == "not_its_node"
        )

        started_at = time.monotonic()
        run = run_successfully(members, "broker", pc_node_off=node)
        assert time.monotonic() - started_at > 15 and mentions(run.output, "kubelet"), run.output
    run_successfully(members, "replace_member", pc_ordinal=ordinal, pc_node_off=node)
    assert_messages_kept(broker)
