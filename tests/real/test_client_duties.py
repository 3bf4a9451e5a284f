# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What MQTT clients gain from the duties subscriptions, crashed-sessions and internal-topics."""

from __future__ import annotations

import contextlib
import ctypes
import itertools
import json
import socket
import struct
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.support.eventually import wait_until
from tests.real.support.broker import ManagedBroker
from tests.real.support.mqtt import SUCCESS, Connection
from tests.real.support.raw_mqtt import RawClient

OFFLINE_SECONDS = 2
RETRY_SECONDS = 20  # the broker's wait for a PUBACK
ODD_IDS = ["'\"ü &limit=1#%00\n", "1"]  # the last is a part of more than 100 other IDs
LONG_ID = "ü" * 30000
SO_ATTACH_FILTER, SO_DETACH_FILTER = 26, 27


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    return ManagedBroker.deploy(members)


def connect_to(broker):
    address, login = broker.address, broker.superuser
    return lambda client_id, **options: RawClient(address, login, client_id, **options)


def subscribe(broker, client, *topics):
    """Create the topics, and wait until the client's subscriptions deliver."""
    with broker.connect() as publisher:
        for topic in topics:
            publisher.publish_until_accepted(topic, "first")
    client.subscribe(*topics)
    waiting = set(topics)
    while waiting:
        waiting.discard(client.receive().topic)


def measure_delay(client, topic):
    """The first message can overtake earlier ones. The third follows a complete pass of the delivery loop."""
    started_at = time.monotonic()
    for _number in range(3):
        client.publish(topic, "measured")
        client.receive_until("measured")
    return time.monotonic() - started_at


@contextlib.contextmanager
def cut_link(client):
    """Let the client's socket drop every packet, so that the kernel acknowledges nothing."""
    program = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
    client.socket.setsockopt(
        socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(program))
    )
    yield
    client.socket.setsockopt(socket.SOL_SOCKET, SO_DETACH_FILTER, 0)


def test_a_crashed_subscriber_keeps_its_messages_and_delays_no_other_client(broker, row):
    connect = connect_to(broker)
    with contextlib.ExitStack() as stack:
        for number in range(300):
            stack.callback(connect(f"idle-1{number}", clean=True).drop)
        server = stack.enter_context(connect("server", clean=True))
        subscribe(broker, server, "readings")
        devices = [connect(client_id) for client_id in ODD_IDS] + [connect("clean", clean=True)]
        topics = [f"commands/{number}" for number in range(len(devices))]
        for device, topic in zip(devices, topics):
            subscribe(broker, device, topic)
        long_named = broker.connect(LONG_ID, keep_session=True)
        long_named.subscribe(topics[0])
        wait_until(lambda: long_named.received)
        long_named.drop()
        devices[0].socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # a reset
        for device in devices:
            device.drop()
        time.sleep(OFFLINE_SECONDS)
        for number, topic in itertools.product("123", topics):
            server.publish(topic, number)
        seconds = measure_delay(server, "readings")
        row("delay of three messages of another client", f"{seconds:.1f} s")
        assert seconds < 3
        for client_id in ODD_IDS:
            with connect(client_id) as device:
                assert [device.receive().payload for _number in range(3)] == ["1", "2", "3"]
        with broker.connect(LONG_ID, resume=True) as long_named:
            wait_until(lambda: len(long_named.received) == 3)

        # Some of these returns meet the agent's change of the session.
        for number, client_id in enumerate(["1", ODD_IDS[0]] * 15):
            crashing = connect(client_id)
            time.sleep(0.6)
            crashing.drop()
            time.sleep(number % 15 / 100)
            with connect(client_id) as device:
                server.publish(topics[ODD_IDS.index(client_id)], f"back {number}")
                device.receive_until(f"back {number}")


@pytest.mark.parametrize("ending", ["crash", "disconnect", "cut link"])
def test_a_subscriber_gets_the_message_that_was_in_flight_when_it_left(broker, ending):
    connect, topic = connect_to(broker), f"{ending}/commands"
    with connect("server", clean=True) as server, contextlib.ExitStack() as stack:
        device = stack.enter_context(connect(ending))
        subscribe(broker, server, f"{ending}/readings")
        subscribe(broker, device, topic, f"{ending}/other")
        time.sleep(1)
        with cut_link(device) if ending == "cut link" else contextlib.nullcontext():
            server.publish(topic, "in flight")
            if ending != "cut link":
                device.receive(acknowledge=False)
                device.drop() if ending == "crash" else stack.close()
            time.sleep(RETRY_SECONDS + 10)
            for each in (topic, f"{ending}/other"):
                server.publish(each, "kept")
            assert measure_delay(server, f"{ending}/readings") < 3
        if ending != "cut link":  # that device keeps its connection
            device = stack.enter_context(connect(ending))
        server.publish(topic, "last")
        received = [each.payload for each in iter_until(device, "last") if each.topic == topic]
        assert received[-2:] == ["in flight", "kept"] and "first" not in received
        server.publish(f"{ending}/other", "other")
        device.receive_until("other")


def test_no_subscriber_misses_its_message_whenever_it_leaves_and_returns(broker):
    """The second leaves during the first one's rewind. The third returns after the broker's last resend."""
    connect = connect_to(broker)
    with connect("server", clean=True) as server:
        devices = {name: connect(name) for name in ("early", "during", "returning")}
        for name, device in devices.items():
            subscribe(broker, device, f"vanishing/{name}")
        time.sleep(1)
        for name, seconds in zip(devices, (RETRY_SECONDS + 1, 0, RETRY_SECONDS - 3)):
            server.publish(f"vanishing/{name}", "in flight")
            devices[name].socket.settimeout(2 * RETRY_SECONDS)
            devices[name].receive(acknowledge=False)
            devices[name].drop()
            time.sleep(seconds)
    for name in reversed(devices):
        with connect(name) as device:
            device.socket.settimeout(2 * RETRY_SECONDS)
            assert device.receive().payload == "in flight"


def test_forged_events_delay_no_start_and_change_no_session_or_subscription(broker, row):
    connect, address, login = connect_to(broker), broker.address, broker.superuser
    with broker.connect() as publisher:
        publisher.publish_until_accepted("foreign", "first")
    with connect("victim") as victim, connect("forger", clean=True) as forger:
        subscribe(broker, victim, "own")
        value = {"ts": 2 * 10**12, "clientid": "victim"}
        options = {"qos": 1, "nl": 0, "rh": 0, "rap": 0}
        events = [
            {"node_id": -1, "value": value | {"topic": "t", "subopts": options}},
            {"node_id": 101, "value": value | {"topic": "foreign", "subopts": options}},
            {"node_id": 101, "value": value | {"topic": "own"}},
            {"value": value | {"connected_at": 1, "ipaddress": "{}:{}".format(*forger.socket.getsockname())}},
            {"value": value | {"connected_at": 1, "ipaddress": "", "clientid": "\ud800" * 300}},
        ]
        with ThreadPoolExecutor(20) as pool:
            wills = [("$SYS/events", json.dumps(each)) for each in events * 200]
            list(pool.map(lambda will: Connection(address, login, will=will).close(), wills))
        time.sleep(5)
        forger.drop()
        time.sleep(OFFLINE_SECONDS)
        assert measure_delay(victim, "own") < 3
    started_at = time.monotonic()
    broker.crash()
    row("start after a crash, with 1,000 forged events", f"{time.monotonic() - started_at:.0f} s")
    with connect_to(broker)("victim") as victim:
        victim.publish("foreign", "not subscribed")
        assert "not subscribed" not in [
            payload for _round in range(3) for payload in publish_and_receive(victim, "own")
        ]
    with urllib.request.urlopen(f"http://{broker.address}:1229/status", timeout=5) as reply:
        assert not any(json.load(reply)["duties"].values())


def publish_and_receive(client, topic):
    """Return the payloads that arrive before the client's own message."""
    client.publish(topic, marker := str(time.monotonic()))
    return client.receive_until(marker)


def test_two_subscriptions_with_one_raft_key_let_raft_rest_and_survive_a_restart(broker):
    connect, topics = connect_to(broker), {"site/a": "cmd", "site": "a/cmd"}
    for client_id, topic in topics.items():
        with connect(client_id) as client:
            subscribe(broker, client, topic)
    time.sleep(5)
    index = broker.cluster.read_applied_indexes(1)["metadata_0"]
    time.sleep(5)
    assert broker.cluster.read_applied_indexes(1)["metadata_0"] == index
    broker.restart()
    for client_id, topic in topics.items():
        with connect_to(broker)(client_id) as client:
            publish_and_receive(client, topic)


def test_no_restart_drops_a_subscription_after_an_unsubscribe_or_revives_an_ended_one(broker):
    connect, topics = connect_to(broker), ["kept", "ended/first", "ended/second"]
    with broker.connect() as publisher:
        for topic in (*topics, "newest"):
            publisher.publish_until_accepted(topic, "first")
    with connect("early") as early, connect("late") as late:
        for client in (early, late):
            client.subscribe(*topics[: 3 if client is early else 2], qos=0)
        early.unsubscribe(topics[1])
        time.sleep(4)  # the server rejects the next UNSUBSCRIBE until the agent has stored the others again
        early.unsubscribe(topics[2])
        time.sleep(4)
        late.subscribe("newest", qos=0)
        late.unsubscribe(topics[1])
        time.sleep(0.05)  # the broker writes the event after its answer
        broker.crash()
    for restart in (broker.restart, None):
        connect = connect_to(broker)
        with connect("new", clean=True) as new:
            new.subscribe("kept", qos=0)  # the first subscription after the start
            marker = f"after {restart}"
            for topic in (*topics[1:], "newest", "kept"):
                new.publish(topic, marker)
            new.receive_until(marker)
        for client_id, expected in (("early", {"kept"}), ("late", {"kept", "newest"})):
            with connect(client_id) as client:
                received = []
                for number in range(3):
                    client.publish(f"{'kept' if client_id == 'early' else 'newest'}", f"{client_id} {number}")
                    received += iter_until(client, f"{client_id} {number}")
                assert {each.topic for each in received if each.payload == marker} == expected
        if restart:
            restart()


def iter_until(client, payload):
    return itertools.takewhile(lambda each: each.payload != payload, iter(client.receive, None))


def test_no_client_reads_or_writes_internal_topics_and_the_features_that_use_them_work(broker):
    address, login = broker.address, broker.superuser
    filters = ["#", "+", "+/+", "+/#", "$share/all/#", "$last-will-message", "$SYS/events", "$SYS/brokers"]
    with broker.connect() as client:
        for topic in ("will", "plain", "two/levels", "/delayed"):
            client.publish_until_accepted(topic, "first")
        for topic in ("$last-will-message", "$retain-message", "$SYS/events", "$sys/qos2-inner-topic"):
            assert client.publish(topic, "forged") != SUCCESS
        for topic in ("state", "cleared"):
            client.publish_until_accepted(topic, "first")
            assert client.publish(topic, "retained", retain=True) == SUCCESS
        assert client.publish("cleared", "", retain=True) == SUCCESS
    with broker.connect("reader", keep_session=True) as reader:
        for topic_filter in filters:
            reader.subscribe(topic_filter)
        wait_until(lambda: reader.received)
    broker.restart()

    address = broker.address
    with broker.connect("reader", resume=True) as reader, broker.connect() as client:
        for number in range(20):  # each new topic makes the broker compute the rewritten names again
            client.publish_until_accepted(f"new/{number}", "first")
            reader.subscribe("#")
        Connection(address, login, will=("will", "gone")).close()
        assert client.publish("plain", "exactly once", qos=2) == SUCCESS
        assert client.publish("$delayed/1/delayed", "later") == SUCCESS
        for topic in ("state", "cleared"):
            client.request_retained(topic)
        wait_until(
            lambda: {"gone", "exactly once", "later"} <= {each.payload for each in reader.received},
            seconds=90,
        )
        assert {each.topic for each in client.received if each.is_retained} == {"state"}
        assert "new/19" in {each.topic for each in reader.received}
        assert not [each for each in reader.received if each.topic.startswith(("$", "//"))]
