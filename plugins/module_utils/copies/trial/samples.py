# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores test data as an MQTT client does, and reads it back."""

from __future__ import annotations

import contextlib
import functools
import secrets
import typing as t

from ...base.errors import Refused
from ...engine.clients.mqtt_connection import MqttConnection
from ...server import consumer_offsets, engine_role
from ...server.mqtt_records import TENANT, Login, User, build_request, hash_password
from .node_config import EXPIRY_SECONDS
from .servers import CheckFailed, Servers

DELIVERED, NEW, RETAINED = b"delivered", b"new", b"retained"
QUEUED = (b"queued-1", b"queued-2", b"queued-3")
COMMIT_SECONDS = 5
DISCONNECT_SECONDS = 0.5  # the broker drops a message for a client that it still takes for connected


class Sample(t.NamedTuple):
    """A user, and a persistent session with a subscription, an offset and queued messages."""

    login: Login
    session: str

    @property
    def topic(self) -> str:
        """The topic to which the session has subscribed."""
        return f"trial/{self.session}"

    @property
    def group(self) -> consumer_offsets.Group:
        """The consumer group of the session's subscription."""
        return consumer_offsets.build_group(TENANT, self.session, self.topic, self.topic)

    @property
    def retained_topic(self) -> str:
        """A topic with a retained message."""
        return f"trial-retained/{self.session}"


def send(connection: MqttConnection, topic: str, payload: bytes, retain: bool = False) -> None:
    """Publish a message that outlasts the test, and wait for its acknowledgement."""
    connection.wait_for_success(connection.publish(topic, payload, EXPIRY_SECONDS, retain), "message")


def store_user(servers: Servers) -> Login:
    """Store a new user, which needs no broker."""
    return servers.expect("the members did not store a user", lambda: _create_user(servers))


def store(servers: Servers) -> Sample:
    """Store a new sample."""
    login = store_user(servers)
    # Only the messages of the broker's topics are read by the broker's image.
    with contextlib.suppress(Refused):
        members = servers.build_client()
        for member in members.list_member_registrations():
            if engine_role.ROLE in member.roles:
                members.write(member.build_request(is_engine=False))
    sample = servers.expect(
        "a new client could not send and receive messages", lambda: _store_session(servers, login)
    )
    with contextlib.suppress(CheckFailed):  # another release may name the consumer groups differently
        servers.expect("no offset was stored", lambda: read_offsets(servers, sample), COMMIT_SECONDS)
    return sample


def check_records(servers: Servers, sample: Sample) -> None:
    """Check that each member lists the sample's records from its own data."""

    def is_listed(member_id: int, method: str, name: str) -> bool:
        records = servers.build_client(member_id).read_list(build_request(method), bytes)
        return any(name.encode() in record for record in records)

    for kind, method, name in (
        ("user", "ListUser", sample.login.username),
        ("topic", "ListTopic", sample.topic),
        ("session", "ListSession", sample.session),
        ("subscription", "ListSubscribe", sample.topic),
    ):
        for member_id in servers.member_ids:
            attempt = functools.partial(is_listed, member_id, method, name)
            servers.expect(f"member {member_id} could not read a stored {kind}", attempt)


def check_messages(servers: Servers, sample: Sample, subscribes: bool = True) -> None:
    """Resume the sample's session after a restart of the broker, and check what arrives.

    :param subscribes: subscribe again, because the server alone does not load stored subscriptions.
    """
    deliveries: list[tuple[str, bytes]] = []

    def resume() -> bool:
        with servers.connect(sample.login, sample.session) as connection:
            connection.deliveries = deliveries
            if subscribes:
                connection.subscribe([sample.topic], qos=1)
            for _message in QUEUED:  # enough to pass the stored offset, if the earlier messages are gone
                send(connection, sample.topic, NEW)
            connection.wait_for_delivery(lambda: (sample.topic, NEW) in deliveries)
        return True

    servers.expect("a stored session got no new message", resume)
    if missing := [payload for payload in QUEUED if (sample.topic, payload) not in deliveries]:
        raise CheckFailed(f"{len(missing)} of {len(QUEUED)} queued messages were lost")
    if (sample.topic, DELIVERED) in deliveries:
        raise CheckFailed("a subscriber's offset was lost, so it got old messages again")
    servers.expect("a retained message was lost", lambda: _read_retained(servers, sample))


def _create_user(servers: Servers) -> Login:
    login, salt = Login(f"user-{secrets.token_hex(4)}", secrets.token_hex(16)), secrets.token_hex(8)
    user = User(TENANT, login.username, hash_password(login.password, salt), salt, is_superuser=False)
    servers.build_client().store_user(user, exists=False)
    return login


def _store_session(servers: Servers, login: Login) -> Sample:
    sample = Sample(login, f"session-{secrets.token_hex(4)}")
    with servers.connect(login) as publisher:
        send(publisher, sample.retained_topic, RETAINED, retain=True)
        with servers.connect(login, sample.session) as subscriber:
            subscriber.subscribe([sample.topic], qos=1)
            send(publisher, sample.topic, DELIVERED)
            subscriber.wait_for_delivery(lambda: subscriber.deliveries)
            send(subscriber, sample.retained_topic, NEW)  # the broker has now got the acknowledgement
        _read_retained(servers, sample)
        servers.waiter.sleep(DISCONNECT_SECONDS)
        for payload in QUEUED:
            send(publisher, sample.topic, payload)
    return sample


def _read_retained(servers: Servers, sample: Sample) -> bool:
    with servers.connect(sample.login) as connection:
        return connection.read_retained(sample.retained_topic) == RETAINED


def read_offsets(servers: Servers, sample: Sample) -> list[consumer_offsets.Offset]:
    """Return the offsets that the sample's subscription has committed."""
    offsets = servers.build_client().read_list(
        sample.group.build_read_request(), consumer_offsets.decode_offset
    )
    return [offset for offset in offsets if offset.position]
