# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real server and its broker on several nodes with enforced NetworkPolicies: ``make nodes SERVER=PATH``."""

from __future__ import annotations

import os
import pathlib

import pytest

from testbed.settings import PAUSE_IMAGE
from tests.integration.log_hold.support import expect_no_loss_under_load
from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.tutorial_runs import TutorialRun
from tests.integration.support.services.slow_storage import slow_storage_class
from tests.real.support.broker import Broker, ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.message_check import compare
from tests.real.support.messages import Sample
from tests.real.support.sensors import STORAGE_TIMEOUT_SECONDS, Sensors
from tests.scripts import real

from .support import (
    BUSY_CLIENT_PAUSE_SECONDS,
    LOCAL_STORAGE,
    MOVABLE_STORAGE,
    SPARE_NODE,
    can_connect,
    expect_no_lost_writes,
    read_member_nodes,
)

MQTT, GRPC, ENGINE, HTTP, KAFKA, NATS = PORTS = (1883, 1228, 1778, 58080, 9092, 4222)


@pytest.fixture
def storage():
    """Return the variables for volumes that can move between nodes. A test parameter can override them."""
    return MOVABLE_STORAGE


@pytest.fixture
def undeployed_cluster(nodes: None, cluster: Cluster) -> RealCluster:
    """Return a cluster of the real server that is not deployed yet."""
    path = os.environ.get("SERVER")
    assert path, "no real server is given: make nodes SERVER=PATH"
    server = real.import_images(real.validate_servers(pathlib.Path(path), None))
    server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    real_cluster = RealCluster.for_server(server, cluster.namespace)
    cluster.profile, cluster.ordinals = real_cluster.profile, real_cluster.ordinals
    return real_cluster


@pytest.fixture
def members(undeployed_cluster, storage):
    """Deploy three members of the real server."""
    undeployed_cluster.play_successfully("deploy", **storage)
    return undeployed_cluster


def test_broker_publishes_through_enforced_network_policies_and_a_drain_loses_no_message(
    undeployed_cluster: RealCluster,
) -> None:
    members = undeployed_cluster
    members.play_successfully("deploy", pc_messages_on_broker=False, **MOVABLE_STORAGE)
    broker = ManagedBroker.deploy(members)
    kubectl("run", "stranger", f"--image={PAUSE_IMAGE}", "-n", members.namespace)
    kubectl("wait", "pod", "stranger", "--for=condition=Ready", "--timeout=90s", "-n", members.namespace)
    member_ip = members.list_member_pods()[0]["status"]["podIP"]
    wait_until(
        lambda: not can_connect(members, "stranger", member_ip, GRPC), message="the policy is not enforced"
    )
    assert [port for port in PORTS if can_connect(members, "stranger", broker.address, port)] == [MQTT]

    kubectl("uncordon", SPARE_NODE)
    node = read_member_nodes(members)[1]  # member 1 has the only copy of the retained messages

    def drain(_sample: Sample) -> str:
        members.play_successfully("drain", quick=False, pc_node=node, pc_cordon=True, pc_step_timeout=300)
        return "done"

    result = compare(broker, drain)
    print(f"drain: {result.seconds:.0f} s", *result.format(), sep="\n")
    assert node not in read_member_nodes(members).values()
    assert result.list_losses() == []


@pytest.mark.usefixtures("long_dns_cache")
@pytest.mark.parametrize(
    "playbook, storage, sensor_count",
    [("upgrade", LOCAL_STORAGE, 100), ("upgrade", MOVABLE_STORAGE, 100), ("drain", MOVABLE_STORAGE, 25)],
)
def test_member_restarts_in_an_upgrade_or_a_drain_do_not_stall_mqtt_sensors(
    members, tmp_path, playbook, storage, sensor_count
):
    broker = Broker.install(members, tmp_path, storage_class=storage["pc_storage_class"])
    variables = {"pc_image": members.server.next}
    if playbook == "drain":
        kubectl("uncordon", SPARE_NODE)
        variables = {"pc_node": read_member_nodes(members)[3], "pc_cordon": True}
    with Sensors(broker.address, broker.superuser, sensor_count, device_seed=None) as sensors:
        run = members.play_successfully(playbook, quick=False, **variables)
        figures = sensors.measure()

    print(figures)
    assert next(task["receipt"] for task in run.tasks if task.get("receipt"))["clients"]["measured"]
    assert max(figures.longest_gap_seconds, figures.longest_delay_seconds) < STORAGE_TIMEOUT_SECONDS
    # Members store topics here, so a restart can refuse MQTT 5 messages and lose MQTT 3.1.1 messages.
    assert (figures.missing_mqtt5, figures.wrong_topic) == (0, 0)


def test_drain_moves_a_follower_and_the_leader_of_a_real_server_without_lost_writes(
    members: RealCluster,
) -> None:
    kubectl("uncordon", SPARE_NODE)
    nodes = read_member_nodes(members)
    with expect_no_lost_writes(members, pause=BUSY_CLIENT_PAUSE_SECONDS):
        run = members.play_successfully(
            "drain", quick=False, pc_node=f"{nodes[1]},{nodes[3]}", pc_cordon=True, pc_step_timeout=300
        )
    print(run.output)
    assert [step["ordinal"] for step in run.last_result("pc_restart")["receipt"]["steps"]] == [3, 1]


def test_drain_on_slow_storage_loses_no_write_when_members_delay_raft_log_purging(undeployed_cluster):
    with slow_storage_class(undeployed_cluster, reach="all", detachDelay="50s") as storage:
        undeployed_cluster.play_successfully("deploy", pc_log_hold=True, **storage)
        kubectl("uncordon", SPARE_NODE)
        with expect_no_loss_under_load(undeployed_cluster):
            node = read_member_nodes(undeployed_cluster)[3]
            print(undeployed_cluster.play_successfully("drain", pc_node=node, pc_cordon=True).output)


def test_tutorial_commands_succeed_with_enforced_network_policies(undeployed_cluster, tmp_path):
    TutorialRun(undeployed_cluster, tmp_path, undeployed_cluster.server.image).follow(node="node-1")
