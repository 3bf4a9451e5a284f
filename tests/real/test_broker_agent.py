# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's agent, with last wills, with topics that several clients create, and with 1,000 clients."""

from __future__ import annotations

import contextlib
import pathlib
import re
import signal
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.grpc import Endpoint
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.member_services import (
    DEFAULT_ENGINE_PORTS,
)

from tests.integration.broker.support import run_status, wait_for_payloads
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.integration.support.members.member_processes import find_server_pid_in_pod
from tests.real.support import agent_stress
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import SUCCESS, Connection
from tests.real.support.raw_mqtt import RawClient

pytestmark = pytest.mark.long

STORM_SECONDS, REPAIR_SECONDS = 30, 10
LOOPBACK_IN_PROC = "0100007F"
DELAY_SECONDS = 120
WILL_TIMER_SECONDS = 30  # the broker starts the timer after twice the keep-alive


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    return ManagedBroker.deploy(members)


def wait_until_members_leave_wills_to_the_broker(cluster):
    agents = [Endpoint(f"{pod['status']['podIP']}:{settings.PORT}") for pod in cluster.list_member_pods()]

    def read_counts():
        return [re.findall(rb'wills_left"} (\d+)', agent.get("/metrics")) for agent in agents]

    before = read_counts()  # a first deployment of the broker creates the topic of the wills again
    wait_until(lambda: all(old != new for old, new in zip(before, read_counts())), seconds=120, pause=2)


def test_last_will_arrives_once_but_that_of_a_persistent_session_once_for_each_member(cluster, broker):
    wait_until_members_leave_wills_to_the_broker(cluster)
    wills = [("wills", str(number)) for number in range(20)]
    with broker.connect() as watcher:
        watcher.publish_until_accepted("wills", "first")
        watcher.subscribe("wills")
        for will in wills:
            Connection(broker.address, broker.superuser, will=will, keep_session=will in wills[10:]).close()
        wait_for_payloads(watcher, wills)
        time.sleep(5)
    payloads = [each.payload for each in watcher.received]
    assert [payloads.count(payload) for _topic, payload in wills] == [1] * 10 + [len(cluster.ordinals)] * 10


def test_delayed_last_will_and_delayed_message_arrive_once_after_all_members_have_restarted(cluster, broker):
    wait_until_members_leave_wills_to_the_broker(cluster)
    with broker.connect() as watcher:
        watcher.publish_until_accepted("/later", "first")  # the broker adds a slash to a delayed topic
        watcher.subscribe("/later")
        watcher.publish_until_accepted(f"$delayed/{DELAY_SECONDS}/later", "message")
        will = ("/later", "will")
        Connection(broker.address, broker.superuser, will=will, will_delay_seconds=DELAY_SECONDS).close()
        time.sleep(WILL_TIMER_SECONDS)
        for ordinal in (3, 2, 1):
            unplanned.evict(cluster, f"{NAME}-{ordinal}")

        def list_payloads():
            return sorted(each.payload for each in watcher.received if each.payload != "first")

        assert not list_payloads(), "the restarts took longer than the delay"
        wait_until(lambda: len(list_payloads()) >= 2, seconds=DELAY_SECONDS + WILL_TIMER_SECONDS)
        time.sleep(5)
    assert list_payloads() == ["message", "will"]


@pytest.mark.usefixtures("broker")
def test_starting_member_does_not_call_the_brokers_storage_engine(cluster):
    """A member would freeze if the broker's pod were replaced during that call."""
    member = f"{NAME}-3"
    unplanned.delete_pods(cluster, member)
    wait_until(
        lambda: kubectl("logs", member, "-n", cluster.namespace).count("queue recovery completed") == 2
    )
    sockets = pathlib.Path(f"/proc/{find_server_pid_in_pod(cluster, member)}/net/tcp").read_text()
    peers = [line.split()[2].split(":") for line in sockets.splitlines()[1:]]
    ports = {int(port, 16) for host, port in peers if host != LOOPBACK_IN_PROC}
    assert settings.PROFILE.grpc_port in ports and ports.isdisjoint(DEFAULT_ENGINE_PORTS)


def test_every_topic_that_several_clients_have_created_soon_works_and_keeps_its_messages_in_a_crash(
    cluster, broker, row
):
    topics, accepted = [f"state/{number}" for number in range(200)], []
    with broker.connect("away", keep_session=True) as client:
        client.subscribe("state/+")

    def publish(client, payload, names):
        refused = [topic for topic in names if client.publish(topic, payload) != SUCCESS]
        accepted.extend((topic, payload) for topic in names if topic not in refused)
        return refused

    with contextlib.ExitStack() as stack, ThreadPoolExecutor(4) as pool:
        clients = [stack.enter_context(broker.connect()) for _number in range(4)]
        early_refusals = 0
        for topic in topics:
            early_refusals += any(list(pool.map(publish, clients, ["1"] * 4, [[topic]] * 4)))
        assert early_refusals, "RobustMQ has fixed this defect"
        time.sleep(REPAIR_SECONDS)
        assert publish(clients[0], "2", topics) == []
    assert not {"topic_unusable", "duty_failed"} & set(run_status(cluster)["codes"])
    log = kubectl("logs", POD, "-n", cluster.namespace)

    with unplanned.expect_restart(cluster, POD):
        unplanned.send_signal(cluster, POD, signal.SIGKILL)
    with broker.connect() as client:
        assert publish(client, "3", topics) == []
    with broker.connect("away", resume=True) as client:
        wait_for_payloads(client, accepted)
    for topic in topics:
        payloads = dict.fromkeys(each.payload for each in client.received if each.topic == topic)
        assert list(payloads) == sorted(payloads), topic

    repairs = re.findall(r"created (\d+) shard\(s\), and corrected (\d+)", log)
    created, corrected = (sum(map(int, counts)) for counts in zip(*repairs))
    read_too = re.findall(r"corrected (\d+)", kubectl("logs", POD, "-n", cluster.namespace))
    row(
        "topics that refused messages",
        f"{early_refusals} of {len(topics)}, and none after {REPAIR_SECONDS} s",
    )
    row("repairs", f"{created} shards created, {corrected} topics corrected in the broker")
    row("topics with messages in a loser's shard after the crash", str(sum(map(int, read_too))))


def test_syncing_continues_in_a_reconnect_storm_and_status_reports_failing_syncs(broker, row):
    agent_stress.raise_own_file_limit()
    address, login, deadline = broker.address, broker.superuser, time.monotonic() + STORM_SECONDS

    def keep_reconnecting(number):
        count = 0
        while time.monotonic() < deadline:
            with contextlib.suppress(OSError), RawClient(address, login, f"storm-{number}", True) as client:
                client.publish("storm", "back")
                count += 1
        return count

    broker.assert_delivers("storm")
    with agent_stress.SyncWatch(broker) as watch, ThreadPoolExecutor(agent_stress.CLIENT_COUNT) as pool:
        count = sum(pool.map(keep_reconnecting, range(agent_stress.CLIENT_COUNT)))
    blocked_seconds = agent_stress.measure_sync_gap_with_full_accept_queue(broker)
    row("longest time without a sync", f"{watch.longest_seconds:.1f} s during {count} connections")
    row("with a full accept queue", f"{blocked_seconds:.1f} s")
    assert count and max(watch.longest_seconds, blocked_seconds) <= 2
    agent_stress.check_status_reports_failing_syncs(broker)


@pytest.mark.parametrize("is_full", [False, True], ids=["low soft limit", "all files in use"])
def test_frozen_broker_with_1000_clients_is_restarted(broker, row, is_full):
    row("restarted after", f"{agent_stress.measure_restart_of_frozen_server(broker, is_full):.0f} s")
    broker.assert_delivers()
