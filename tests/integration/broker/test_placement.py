# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where topics are stored, and what clients then see of a member's outage."""

from __future__ import annotations

import uuid

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.engine_role import (
    decode_registration,
)

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, unplanned
from tests.integration.support.members.duties import list_duties
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.members.messages import Messages, call_grpc
from tests.integration.support.members.raw_grpc import SERVICE
from tests.integration.support.members.volume_guard import deploy_and_expect_new_guard
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.sensors import Sensors

from .support import (
    assert_messages_kept,
    assert_new_topics_go_to_the_broker,
    assert_retained_messages_and_wills_have_no_time_limit,
    deploy_with_messages,
    list_topics_on_members,
    read_pod_uids,
    run_status,
)

pytestmark = pytest.mark.long
SENSOR_COUNT = 16


def read_placement_warnings(members):
    return [
        each["message"] for each in run_status(members)["concerns"] if each["code"] == "messages_on_members"
    ]


def replace_pod(members, ordinal):
    """Delete a member's pod, and wait until the new pod's agent has acted."""
    pod = (f"pod/{NAME}-{ordinal}", "-n", members.namespace)
    kubectl("delete", *pod)
    wait_until(lambda: "engine role: removed" in kubectl("logs", *pod, check=False), seconds=120, pause=1)


def test_mqtt_clients_of_a_new_cluster_are_unaffected_by_a_member_outage(members):
    members.has_default_probes = False  # the liveness probe would restart a frozen leader before an election
    members.play_successfully("deploy")
    split_leaders(members)  # the server alone then never finishes deleting a topic
    pods = read_pod_uids(members)
    broker = ManagedBroker.deploy(members)
    assert pods.items() <= read_pod_uids(members).items()

    # Without devices, whose new topics can land on a starting member. The next test covers that.
    with Sensors(broker.address, broker.superuser, SENSOR_COUNT, device_seed=None) as sensors:
        with faults.suspend_members(members, 2):
            sensors.wait_for_flow(25)
        assert not list_topics_on_members(members)
        for ordinal in (3, 1):
            replace_pod(members, ordinal)
        print(figures := sensors.measure())
    assert (figures.missing, figures.refused, figures.wrong_topic, figures.disconnects) == (0, 0, 0, 0)
    assert_new_topics_go_to_the_broker(members, broker)
    assert not read_placement_warnings(members)

    members.play_successfully("hibernate", pc_backup_first=False)
    members.play_successfully("wake")
    assert_new_topics_go_to_the_broker(members, broker)

    check_removing_the_broker_lets_the_members_store_topics_again(members)


def check_removing_the_broker_lets_the_members_store_topics_again(members):
    members.play_successfully("broker", pc_broker_action="remove", pc_discard_messages=POD)
    messages = Messages(members)
    messages.create_shards(["a", "b", "c"], replicas=1)
    assert {1, 2, 3} <= {shard.leader for shard in messages.list_shards()}


def test_a_run_that_restarts_members_names_a_topic_that_lands_on_a_member(members):
    members.play_successfully("deploy")
    broker, leader = ManagedBroker.deploy(members), read_member_ip(members, 1)
    run = members.start_playbook("restart", pc_ordinal=3, pc_stable_seconds=20)
    run.wait_until(lambda: not unplanned.read_container(members, f"{NAME}-3").get("ready"), "the restart")

    def is_new_topic_on_a_member():
        """Register member 2 as it does when it starts. The real window is too short for a test to hit."""
        nodes = map(decode_registration, call_grpc(leader, f"{SERVICE}/NodeList")[1])
        path, frame = next(node for node in nodes if node.id == 2).build_request(is_engine=True)
        call_grpc(leader, path, frame[5:])
        broker.assert_delivers(topic := f"stray/{uuid.uuid4().hex}")
        return topic in list_topics_on_members(members) and topic

    topic = wait_until(is_new_topic_on_a_member)
    run.wait_for_output(f"instead of the broker: {topic}.")
    assert run.process.wait(120) == 0


def test_enabling_pc_messages_on_broker_on_an_old_cluster_under_load_disconnects_no_mqtt_client(
    members, tmp_path
):
    members.env = releases.install_release(releases.FOURTH, tmp_path)
    broker = deploy_with_messages(members)
    members.env, pods = {}, read_pod_uids(members)
    members.play_successfully("broker")  # saves the working settings, and reserves shared subscriptions
    assert read_pod_uids(members) == pods
    deploy_and_expect_new_guard(members, pc_probes="quick", pc_log_hold=False, pc_messages_on_broker=False)
    assert "pc_messages_on_broker=true" in run_status(members)["output"]
    assert "3.1.1" in members.play_successfully("deploy", "--check", pc_messages_on_broker=True).output

    # Without devices, whose topics would crowd the old ones out of the warning.
    with Sensors(broker.address, broker.superuser, SENSOR_COUNT, device_seed=None) as sensors:
        old = list_topics_on_members(members)
        assert "3.1.1" in members.play_successfully("deploy", pc_messages_on_broker=True).output
        print(figures := sensors.measure(20))
    assert (figures.wrong_topic, figures.disconnects) == (0, 0)
    assert read_pod_uids(members)[POD] == pods[POD] and old <= list_topics_on_members(members)
    for _node in range(4):  # here, the broker may be the least loaded node for a while
        assert_new_topics_go_to_the_broker(members, broker)
    assert_messages_kept(broker)
    (warning,) = read_placement_warnings(members)
    assert "saved/" in warning

    check_old_topics_move_only_after_a_confirmation(members, broker)
    assert "volume-guard" in list_duties(members.get("pod", POD))


def check_old_topics_move_only_after_a_confirmation(members, broker):
    old, move = list_topics_on_members(members), {"pc_broker_action": "move_topics"}
    assert members.play("broker", **move).failure()["reason"] == "messages_at_risk"
    assert old == list_topics_on_members(members)

    move["pc_discard_messages"] = [f"{NAME}-{ordinal}" for ordinal in members.ordinals]
    members.play_successfully("broker", **move)
    broker.assert_delivers(min(topic for topic in old if "saved/" in topic))
    assert not list_topics_on_members(members)
    assert_retained_messages_and_wills_have_no_time_limit(members)
    assert not {"messages_on_members", "broker_outdated"} & set(run_status(members)["codes"])
    assert members.play_successfully("broker", **move).changed == 0
