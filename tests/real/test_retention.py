# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which messages are left after days, which the broker's shifted clock simulates."""

from __future__ import annotations

import pathlib
import shutil

import pytest

from tests.integration.broker.support import wait_for_payloads
from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, unplanned
from tests.integration.support.members.member_processes import find_server_pid_in_pod
from tests.integration.support.members.messages import GRPC_PORT, Messages
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import SUCCESS, Connection
from tools.environment import REQUIREMENTS
from tools.support import apt

LIBRARY_IN_POD = "/robustmq/data/libfaketime.so"
SCAN_SECONDS = 600  # the server deletes old messages at its start, and then this often


def copy_clock_library(members):
    def find_library():
        return next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)

    if not find_library():
        apt.install_packages(REQUIREMENTS / "clock-packages.txt")
    shutil.copy(find_library(), f"/proc/{find_server_pid_in_pod(members, POD)}/root{LIBRARY_IN_POD}")


def restart_on_day(members, broker, day):
    """Let Kubernetes replace the broker's pod, without a playbook."""
    uid = members.get("pod", POD)["metadata"]["uid"]
    variables = f"LD_PRELOAD={LIBRARY_IN_POD}", f"FAKETIME=+{day}d", "FAKETIME_DONT_FAKE_MONOTONIC=1"
    kubectl("set", "env", "statefulset/broker", "-n", members.namespace, *variables)
    wait_until(lambda: members.find("pod", POD).get("metadata", {}).get("uid", uid) != uid)
    broker.wait_until_ready()


def read_stored_payloads(broker, topic):
    with broker.connect() as client:
        client.publish_until_accepted(topic, "today")
        client.subscribe(topic)
        wait_for_payloads(client, [(topic, "today")])
        return {message.payload for message in client.received} - {"today"}


def assert_retained(broker):
    with broker.connect() as client:
        client.request_retained("state")
        wait_until(lambda: ("state", "on", True) in client.received)


def count_stored_wills(members):
    url = "http://127.0.0.1:58080/api/mqtt/session/list?client_id=with-will"
    reply = kubectl("exec", POD, "-n", members.namespace, "--", "curl", "-s", "--noproxy", "*", url)
    return reply.count('"last_will":{"topic"')


@pytest.mark.long
def test_old_messages_are_deleted_while_retained_messages_and_wills_stay(fresh_cluster):
    fresh_cluster.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    fresh_cluster.play_successfully("deploy")
    broker = ManagedBroker.deploy(fresh_cluster, pc_broker_message_retention="1d")
    copy_clock_library(fresh_cluster)
    with broker.connect() as client:
        client.publish_until_accepted("state", "off")
        assert client.publish("state", "on", retain=True) == 0
        client.publish_until_accepted("wills", "created")
    with Connection(broker.address, broker.superuser, "with-will", keep_session=True, will=("wills", "gone")):
        restart_on_day(fresh_cluster, broker, 8)
    assert not read_stored_payloads(broker, "state")
    assert_retained(broker)
    with broker.connect("with-will", resume=True, keep_session=True) as client:
        assert count_stored_wills(fresh_cluster) == 1
        client.publish_until_accepted("new", "day 8")

    restart_on_day(fresh_cluster, broker, 10)
    assert read_stored_payloads(broker, "new") == {"day 8"}
    with broker.connect() as client:
        client.publish_until_accepted("new", "day 10")
    wait_until(
        lambda: read_stored_payloads(broker, "new"),
        lambda payloads: payloads == {"day 10"},
        seconds=SCAN_SECONDS + 120,
        pause=15,
    )
    assert_retained(broker)


@pytest.mark.long
def test_topics_on_members_do_not_keep_the_broker_from_deleting_old_messages(fresh_cluster):
    fresh_cluster.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    fresh_cluster.play_successfully("deploy")
    Messages(fresh_cluster).create_shards([f"on-members-{number}" for number in range(60)], 1)
    broker, topics = ManagedBroker.deploy(fresh_cluster), [f"old/{number}" for number in range(12)]
    copy_clock_library(fresh_cluster)
    with broker.connect() as client:
        for topic in topics:
            client.publish_until_accepted(topic, "old")
    restart_on_day(fresh_cluster, broker, 8)
    assert [topic for topic in topics if read_stored_payloads(broker, topic)] == []


def test_retained_message_is_not_overwritten_although_the_first_start_missed_its_shard(fresh_cluster):
    members = fresh_cluster
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    members.play_successfully("deploy")
    with faults.reject_calls_to_later_pods(members, GRPC_PORT):
        run = members.start_playbook("broker")
        run.wait_until(lambda: unplanned.read_container(members, POD).get("restartCount"), "a failed start")
    assert run.process.wait(600) == 0, run.output
    broker = ManagedBroker(members)
    with broker.connect() as client:
        client.publish_until_accepted("state", "first")
        client.publish("state", "on", retain=True)
    unplanned.evict(members, POD)
    with broker.connect() as client:
        wait_until(lambda: client.publish("other", "off", retain=True) == SUCCESS)
    assert_retained(broker)
