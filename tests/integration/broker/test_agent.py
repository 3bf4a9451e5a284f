# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the broker's agent does about unusable topics, many clients and failing syncs."""

import time

import pytest

from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.integration.support.members.messages import Messages
from tests.integration.support.members.topic_records import create_topic_without_shard
from tests.integration.support.members.volume_guard import deploy_and_expect_new_guard
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support import agent_stress
from tests.real.support.broker import POD, ManagedBroker

from .support import assert_messages_kept, deploy_with_messages, read_pod_uids, run_status

pytestmark = pytest.mark.long

TOPIC = """door/'"$(id)` ü"""


def break_topic(members, broker):
    """Store a topic without its shard, and return the result of ``status`` that names the topic."""
    create_topic_without_shard(read_member_ip(members, members.wait_for_leaders()["data_0"]), TOPIC)
    time.sleep(10)  # a younger topic may be being created
    with broker.connect() as client:
        assert client.publish(TOPIC, "refused") >= 0x80
    status = run_status(members)
    (warning,) = [each for each in status["concerns"] if each["code"] == "topic_unusable"]
    assert status["healthy"] and TOPIC in warning["message"]
    return status


def wait_for_repair(members, broker):
    wait_until(
        lambda: "topic repair: created" in kubectl("logs", POD, "-n", members.namespace), seconds=120, pause=2
    )
    broker.assert_delivers(TOPIC)


@pytest.mark.core
def test_broker_pod_repairs_a_topic_without_a_shard_while_a_member_is_down_and_keeps_all_messages(members):
    broker = deploy_with_messages(members)
    shards = {shard.name for shard in Messages(members).list_shards()}
    with unplanned.keep_members_dead(members, 3):
        create_topic_without_shard(read_member_ip(members, members.wait_for_leaders()["data_0"]), TOPIC)
        wait_for_repair(members, broker)
    members.wait_until_healthy()
    assert shards < {shard.name for shard in Messages(members).list_shards()}
    assert_messages_kept(broker)
    assert "topic_unusable" not in run_status(members)["codes"]


def test_broker_of_release_0_5_0_gets_the_agent_at_the_restart_that_status_advises(members, tmp_path):
    members.env = releases.install_release(releases.SIXTH, tmp_path)
    broker = deploy_with_messages(members)
    members.env = {}
    deploy_and_expect_new_guard(members)
    assert "pc_broker_action=restart" in break_topic(members, broker)["output"]
    members.play_successfully("restart", pc_ordinal=3, pc_write_probe=False)  # the topic blocks no operation

    members.play_successfully("broker", pc_broker_action="restart")
    wait_for_repair(members, broker)
    agent_stress.check_status_reports_failing_syncs(broker)
    pods = read_pod_uids(members)
    members.play_successfully("broker")  # records the users and the certificate
    assert read_pod_uids(members) == pods
    assert members.play_successfully("broker").changed == 0


def test_broker_with_1000_clients_keeps_syncing_and_is_restarted_only_when_it_is_frozen(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    assert agent_stress.measure_sync_gap_with_full_accept_queue(broker) <= 2
    for is_full in (False, True):
        print(agent_stress.measure_restart_of_frozen_server(broker, is_full))
    broker.assert_delivers()
