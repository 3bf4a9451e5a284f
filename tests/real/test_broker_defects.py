# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Defects of the broker that the manual lists. A test fails when RobustMQ has fixed its defect."""

from __future__ import annotations

import contextlib
import pathlib
import resource
import socket
import time

import pytest

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import find_server_pid_in_pod
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import PORT
from tests.real.support.raw_mqtt import RawClient

TOPIC_COUNT = 100


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    return ManagedBroker.deploy(members)


@pytest.fixture(scope="module")
def connect(broker):
    address, credentials = broker.address, broker.superuser
    return lambda client_id, **options: RawClient(address, credentials, client_id, **options)


def create_topics(broker, *topics):
    with broker.connect() as client:
        for topic in topics:
            client.publish_until_accepted(topic, "first")


@pytest.fixture(scope="module")
def plant_topics(broker):
    create_topics(broker, *(f"plant/{number}" for number in range(TOPIC_COUNT)))


def subscribe_to_new_topic(broker, client, topic, qos=1):
    create_topics(broker, topic)
    client.subscribe(topic, qos=qos)
    assert client.receive().payload == "first"


def test_a_new_broker_accepts_more_than_5000_connections_from_one_address(broker, connect):
    _soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    address = broker.address, PORT
    with contextlib.ExitStack() as stack:
        streams = [stack.enter_context(socket.create_connection(address, 30)) for _number in range(5100)]
        with connect("last", clean=True):
            for stream in streams:  # a connection that the broker has closed would be readable
                stream.setblocking(False)
                with pytest.raises(BlockingIOError):
                    stream.recv(1)


def test_no_client_gets_a_message_while_the_broker_waits_for_one_puback(broker, connect):
    with connect("slow", clean=True) as slow, connect("other", clean=True) as other:
        subscribe_to_new_topic(broker, slow, "slow")
        subscribe_to_new_topic(broker, other, "other", qos=0)
        other.publish("slow", "unanswered")
        slow.receive(acknowledge=False)
        other.publish("other", "waiting")
        assert slow.receive(acknowledge=False).payload == "unanswered"  # the repetition after 5 s
        other.publish("other", "last")
        assert not other.pending
        slow.receive()
        assert other.receive_until("last") == ["waiting"]


def test_broker_disconnects_a_client_that_publishes_without_a_ping(broker, connect, row):
    create_topics(broker, "busy")
    with connect("busy", clean=True, keep_alive=3) as client:
        started_at = time.monotonic()
        with pytest.raises(ConnectionError):
            wait_until(lambda: client.publish("busy", "alive"), seconds=30, pause=0.5)
    row("with a keep-alive of 3 s, after", f"{time.monotonic() - started_at:.1f} s")


def test_broker_does_not_answer_a_packet_above_1000000_bytes(broker, connect):
    create_topics(broker, "large")
    with connect("large", clean=True) as client:
        client.publish("large", "x" * 999_000)
        with pytest.raises(TimeoutError):
            client.publish("large", "x" * 1_000_001)


def test_a_returning_client_can_get_a_message_before_its_connack(broker, connect, row):
    with connect("returning") as client:
        subscribe_to_new_topic(broker, client, "early", qos=0)
    with connect("sender", clean=True, keep_alive=600) as sender:
        for attempt in range(1, 5001):
            sender.publish("early", "queued")
            with connect("returning") as client:
                if client.pending:
                    row("reconnects until the first case", attempt)
                    return
    pytest.fail("every CONNACK came first")


def read_cpu_ticks(members):
    stat = pathlib.Path(f"/proc/{find_server_pid_in_pod(members, POD)}/stat").read_text()
    return sum(map(int, stat.rpartition(")")[2].split()[11:13]))


def test_a_wildcard_subscription_costs_more_cpu_than_an_exact_one(members, plant_topics, connect, row):
    def count_ticks(suffix):
        with connect(f"matching-{len(suffix)}", clean=True) as client:
            before = read_cpu_ticks(members)
            for number in range(200):
                client.subscribe(f"none/{number}/{suffix}")
            client.subscribe("plant/0", qos=0)
            client.receive()  # the server matches subscriptions in order
            return read_cpu_ticks(members) - before

    exact, wildcard = count_ticks("exact"), count_ticks("+/#")
    row(
        f"200 subscriptions, {TOPIC_COUNT} topics",
        f"{exact / 100} s of CPU, {wildcard / 100} s with wildcards",
    )
    assert wildcard > 2 * exact


@pytest.mark.parametrize("habit", ["unsubscribes first", "only subscribes"])
def test_subscribing_at_every_connect_doubles_deliveries_unless_the_client_unsubscribes(
    plant_topics, connect, row, habit
):
    for _reconnect in range(10000 // TOPIC_COUNT + 5):
        with connect(habit) as client:
            if client.has_session and habit == "unsubscribes first":
                client.unsubscribe("plant/#")
            client.subscribe("plant/#", qos=0)
    payloads = [f"{habit} {number}" for number in range(20)]
    with connect(habit) as client:
        for number, payload in enumerate(payloads):
            client.publish(f"plant/{number}", payload)
        received = []
        for marker in range(5):
            client.publish("plant/99", f"{habit}: end {marker}")
            received += client.receive_until(f"{habit}: end {marker}")
        client.unsubscribe("plant/#")
    count = sum(payload in payloads for payload in received)
    row("deliveries of 20 messages", count)
    assert set(payloads) <= set(received) and (count > len(payloads)) == (habit == "only subscribes")
