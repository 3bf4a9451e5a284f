# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the clients of a managed broker see after a total loss, a restart, a freeze and a partition."""

from __future__ import annotations

import socket
import ssl
import subprocess
import time

import pytest

from tests.integration.broker.support import (
    PUBLISHED,
    can_log_in,
    create_key_file,
    delete_namespace_and_volumes,
    list_topics_on_members,
    restore,
    run_status,
    wait_for_payloads,
)
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, login
from tests.integration.support.members.crashes import count_restarts
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.tutorial_runs import build_mosquitto_environment
from tests.real.support.broker import ManagedBroker
from tests.real.support.mqtt import SUCCESS, Connection
from tests.real.support.sensors import Sensors

FAULT_SECONDS = 70
with_topics_on_members = pytest.mark.parametrize(
    "deploy_variables", [{"pc_messages_on_broker": False}], ids=["topics on members"]
)


@pytest.fixture
def broker(fresh_cluster, deploy_variables):
    fresh_cluster.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    fresh_cluster.play_successfully("deploy", pc_probes="quick", **deploy_variables)
    plan = fresh_cluster.play_successfully("broker").last_result("pc_broker")["plan"]
    assert not [line for line in plan if "MQTT user" in line], "the members must have created the superuser"
    return ManagedBroker(fresh_cluster)


def test_every_acknowledged_message_survives_a_total_loss(fresh_cluster, broker, row, tmp_path):
    key, queued = create_key_file(tmp_path), [(f"queue/{number % 12}", str(number)) for number in range(60)]
    with broker.connect("offline", keep_session=True) as client:
        client.subscribe("queue/#")
    with broker.connect() as client:
        for message in queued:
            client.publish_until_accepted(*message)
    with Sensors(broker.address, broker.superuser) as sensors:
        time.sleep(10)
        readings = list(sensors.log.readings.items())
        acknowledged = [(each.topic, payload.decode()) for payload, each in readings if each.acknowledged_at]
        backup = create_backup(fresh_cluster, **key)
        row("during the backup", sensors.measure())
    assert backup["complete"] and not backup["shards"]["not_covered"]

    delete_namespace_and_volumes(fresh_cluster)
    restore(fresh_cluster, backup["id"], **key)
    assert not can_log_in(broker, PUBLISHED)
    with broker.connect("offline", resume=True) as client:
        wait_for_payloads(client, queued)
    prefix = acknowledged[0][0].partition("/")[0]
    with broker.connect() as client:
        client.subscribe(f"{prefix}/#")
        wait_for_payloads(client, acknowledged)
    with broker.connect(prefix, resume=True) as client:  # the sensors' subscriber, with its restored offsets
        later = [(topic, "after the restore") for topic in sensors.log.topics]
        for message in later:
            client.publish_until_accepted(*message)
        wait_for_payloads(client, later)
    row(
        "restored",
        f"{len(acknowledged)} messages of {len(dict(acknowledged))} topics, and {len(queued)} queued",
    )


def test_mqtt_sessions_survive_a_broker_restart_and_ended_subscriptions_stay_ended(fresh_cluster, broker):
    context = ssl.create_default_context(cadata=login.read_secret(fresh_cluster, "broker-tls")["tls.crt"])
    with socket.create_connection((broker.address, 1885), 10) as stream:
        context.wrap_socket(stream, server_hostname=f"broker.{fresh_cluster.namespace}.svc").close()

    def run_old_client(*arguments):
        user, password = broker.superuser
        command = [
            "mosquitto_sub",
            "-V",
            "311",
            "-h",
            broker.address,
            "-u",
            user,
            "-P",
            password,
            "-c",
            "-i",
            "old",
        ]
        return subprocess.check_output(
            [*command, "-q", "1", *arguments], env=build_mosquitto_environment(), text=True
        )

    broker.assert_delivers()
    run_old_client("-t", "news", "-E")
    with broker.connect("reset", keep_session=True) as client:
        client.subscribe("news")
    time.sleep(40)  # longer than the server's default session expiry
    with broker.connect("reset", keep_session=True) as client:
        client.publish_until_accepted("news", "queued")
    fresh_cluster.play_successfully("broker", pc_broker_action="restart")
    with broker.connect("reset", resume=True) as client:
        assert run_old_client("-t", "unused", "-C", "1", "-W", "30") == "queued\n"
        time.sleep(3)
        assert not client.received


@with_topics_on_members
def test_suspended_member_causes_no_lost_mqtt5_message_and_no_delivery_on_a_wrong_topic(
    fresh_cluster, broker, row
):
    with Sensors(broker.address, broker.superuser) as sensors:
        assert run_status(fresh_cluster, pc_status_probe=True)["messages_flow"]
        with faults.suspend_members(fresh_cluster, 3):
            time.sleep(FAULT_SECONDS)
        row("freeze", figures := sensors.measure())
        assert (figures.missing_mqtt5, figures.wrong_topic) == (0, 0)
        assert [count_restarts(fresh_cluster, ordinal) for ordinal in fresh_cluster.ordinals] == [0, 0, 1]


@with_topics_on_members
def test_status_detects_misdelivery_after_a_network_partition_and_a_broker_restart_ends_it(
    fresh_cluster, broker, row
):
    with Sensors(broker.address, broker.superuser) as sensors:
        assert run_status(fresh_cluster, pc_status_probe=True)["messages_flow"]
        with faults.drop_port_packets(fresh_cluster, "placement-center-3", 1779):
            time.sleep(FAULT_SECONDS)
        wait_until(lambda: sensors.log.wrong_topic, seconds=120)
        assert run_status(fresh_cluster, pc_status_probe=True)["messages_flow"] is False
        row("deliveries on a wrong topic so far", sensors.log.wrong_topic)
        fresh_cluster.play_successfully("broker", pc_broker_action="restart")
    with Sensors(broker.address, broker.superuser, 20) as sensors:
        assert run_status(fresh_cluster, pc_status_probe=True)["messages_flow"]
        assert sensors.measure().wrong_topic == 0


def test_retained_last_will_and_qos_2_messages_arrive_while_the_first_member_is_dead(
    fresh_cluster, broker, row
):
    fresh_cluster.play_successfully("fence", pc_ordinal=1)
    fresh_cluster.wait_for_leaders()
    plain, retained, qos_2, wills = (
        [(f"dead/{kind}/{number}", kind) for number in range(6)]
        for kind in ("plain", "retained", "qos2", "will")
    )
    with broker.connect() as subscriber, broker.connect() as client:
        subscriber.subscribe("dead/#")
        for messages, options in ((plain, {}), (retained, {"retain": True}), (qos_2, {"qos": 2})):
            assert [client.publish(*message, **options) for message in messages] == [SUCCESS] * 6
        for number, will in enumerate(wills):  # a session that ends at once needs $delay-task-index
            # A will that creates its topic can be lost.
            client.publish_until_accepted(will[0], "online")
            Connection(broker.address, broker.superuser, keep_session=bool(number % 2), will=will).drop()
        wait_for_payloads(subscriber, plain + retained + qos_2 + wills)
        row("deliveries of 30 messages", len(subscriber.received))

    with broker.connect() as client:
        client.request_retained("dead/retained/#")
        wait_until(lambda: {each[:2] for each in client.received if each.is_retained} == set(retained))

    fresh_cluster.play_successfully("fence", pc_ordinal=1, pc_fence=False)
    assert not list_topics_on_members(fresh_cluster)
