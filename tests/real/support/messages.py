# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a sample of MQTT data through a broker, and count how much of it can be read back."""

from __future__ import annotations

import contextlib
import itertools
import time
import typing as t
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.background import Background
from tests.integration.support.playbooks.health_cases import read_member_ip

from . import records
from .broker import Broker
from .mqtt import NOT_AUTHORIZED, SUCCESS, Connection, Credentials, Message

# The server spreads new topics over members and brokers, so 12 topics reach all of them. They are in two
# groups, because one subscription gets at most 10 retained messages without a long delay.
GROUPS, TOPICS_PER_GROUP = ("a", "b"), 6
USERS = 3
PUBLISHERS = 3  # at a time
RECOVERY_SECONDS = 150.0  # how long a broker may take to serve everything again after an operation
DELIVERY_SECONDS = 15.0


class Counts(t.NamedTuple):
    """How many items of each kind a sample has."""

    retained: int  # delivered to a new subscriber, and marked as retained
    stored: int  # still in their topic: the broker replays a topic to a new subscriber
    queued: int  # published while a persistent session was offline, and delivered when it resumed
    live: int  # delivered to a subscriber that was connected
    users: int  # can log in, and are on every member
    acls: int  # are enforced, and are on every member
    offsets: int  # are committed on every member


def wait_for(is_done: Callable[[], bool], seconds: float) -> bool:
    """Poll until ``is_done``. Return False after the timeout."""
    deadline = time.monotonic() + seconds
    while not is_done():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.25)
    return True


class Sample:
    """Topics, users and a persistent session that no other sample uses."""

    def __init__(self, broker: Broker) -> None:
        self.broker = broker
        self.name = f"s{uuid.uuid4().hex[:6]}"
        self.topics = [f"{self.name}/{group}/{n}" for group in GROUPS for n in range(TOPICS_PER_GROUP)]
        self.users = [Credentials(f"{self.name}-user{n}", uuid.uuid4().hex) for n in range(USERS)]
        self.acknowledged: set[Message] = set()  # every message that the topics must contain
        self._filter = f"{self.name}/#"

    @property
    def expected(self) -> Counts:
        """What ``write`` returns if the broker loses nothing."""
        topics = len(self.topics)
        return Counts(topics, 2 * topics, topics, topics, USERS, USERS, topics)

    def write(self) -> Counts:
        """Write the sample and return its counts. ``queued`` counts acknowledgements, not deliveries."""
        self._create_users()
        with self.broker.connect(self.name, keep_session=True) as session:
            session.subscribe(self._filter)
            first = self._publish_to_all("first", retain=True)
            wait_for(lambda: first <= set(session.received), RECOVERY_SECONDS)
            live = len(first & set(session.received))
            wait_for(lambda: self._count_offsets() == len(self.topics), DELIVERY_SECONDS)
        queued = self._publish_to_all("queued")
        with self.broker.connect() as reader:
            reader.subscribe(self._filter)
            stored = self._count_stored(reader)
        users, acls = self._count_users_and_acls()
        retained = self._count_retained()
        return Counts(retained, stored, len(queued), live, users, acls, self._count_offsets())

    def read(self, subscribes_again: bool = False) -> Counts:
        """Return what is left of the sample, and end its session.

        :param subscribes_again: the resumed session repeats its subscription.
        """
        offsets = self._count_offsets()  # first, because the resumed session commits offsets again
        retained = self._count_retained()
        with self.broker.connect(self.name, resume=True) as session, self.broker.connect() as reader:
            if subscribes_again:
                session.subscribe(self._filter)
            reader.subscribe(self._filter)
            stored = self._count_stored(reader)
            sent = self._publish_to_all("live")
            wait_for(lambda: sent <= set(reader.received), RECOVERY_SECONDS)
            live = len(sent & set(reader.received))
            # One loop in the broker serves both subscribers, so the session has had its turn by now.
            queued = len({message for message in session.received if message.payload == "queued"})
        return Counts(retained, stored, queued, live, *self._count_users_and_acls(), offsets)

    def _publish_to_all(self, payload: str, retain: bool = False) -> set[Message]:
        """Publish to every topic, with retries. Return the messages that were acknowledged."""
        deadline = time.monotonic() + RECOVERY_SECONDS

        def publish(topic: str) -> bool:
            try:
                with self.broker.connect() as publisher:
                    return publisher.publish(topic, payload, retain) == SUCCESS
            except OSError:
                return False

        with ThreadPoolExecutor(PUBLISHERS) as pool:
            results = pool.map(
                lambda topic: wait_for(lambda: publish(topic), deadline - time.monotonic()), self.topics
            )
        acknowledged = {
            Message(topic, payload) for topic, is_done in zip(self.topics, results, strict=True) if is_done
        }
        self.acknowledged |= acknowledged
        return acknowledged

    def _count_stored(self, reader: Connection) -> int:
        wait_for(lambda: self.acknowledged <= set(reader.received), RECOVERY_SECONDS)
        return len(self.acknowledged & set(reader.received))

    def _count_retained(self) -> int:
        expected = {Message(topic, "first", is_retained=True) for topic in self.topics}
        received: set[Message] = set()

        def subscribe_again() -> bool:
            with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
                readers = [stack.enter_context(self.broker.connect()) for _group in GROUPS]
                for reader, group in zip(readers, GROUPS, strict=True):
                    reader.request_retained(f"{self.name}/{group}/#")
                wait_for(lambda: expected <= {m for r in readers for m in r.received}, DELIVERY_SECONDS)
                received.update(message for reader in readers for message in reader.received)
            return expected <= received

        wait_for(subscribe_again, RECOVERY_SECONDS)
        return len(expected & received)

    def _create_users(self) -> None:
        users = [{"username": u.user, "password": u.password, "is_superuser": False} for u in self.users]
        self.broker.create("user", users)
        rule = {"resource_type": "User", "topic": self.topics[0], "ip": "*", "action": "Publish"}
        rules = [
            {"name": f"{u.user}-acl", "resource_name": u.user, "permission": "Deny", **rule}
            for u in self.users
        ]
        self.broker.create("acl", rules)

    def _count_users_and_acls(self) -> tuple[int, int]:
        """Ask the members as well as the broker, because the broker answers from its cache."""
        user_lists = [records.list_users(member) for member in self._list_members()]
        acl_lists = [records.list_acl_names(member) for member in self._list_members()]
        users = acls = 0
        for credentials in self.users:
            with contextlib.suppress(OSError), Connection(self.broker.address, credentials) as connection:
                users += all(credentials.user.encode() in listed for listed in user_lists)
                if connection.publish(self.topics[0], "denied") == NOT_AUTHORIZED:
                    acls += all(f"{credentials.user}-acl" in listed for listed in acl_lists)
        return users, acls

    def _count_offsets(self) -> int:
        """Count the topics for which every member knows that the session consumed the first message."""
        members = self._list_members()
        groups = [f"directly_sub_{self.name}_{self._filter}_{topic}" for topic in self.topics]
        return sum(all(records.read_offset(member, group) >= 1 for member in members) for group in groups)

    def _list_members(self) -> list[str]:
        return [read_member_ip(self.broker.cluster, ordinal) for ordinal in self.broker.cluster.ordinals]


class Publisher(Background):
    """Publishes to a sample's topics in turn, as a context. Acknowledged messages join the sample."""

    def __init__(self, sample: Sample) -> None:
        super().__init__()
        self.sample = sample

    def run(self) -> None:
        messages = (
            Message(topic, f"during-{n}") for n, topic in enumerate(itertools.cycle(self.sample.topics))
        )
        while not self.stop_event.wait(1):
            with contextlib.suppress(OSError), self.sample.broker.connect() as connection:
                for message in messages:
                    code = connection.publish(message.topic, message.payload)
                    if code == SUCCESS:
                        self.sample.acknowledged.add(message)
                    if code is None or self.stop_event.wait(1):
                        break
