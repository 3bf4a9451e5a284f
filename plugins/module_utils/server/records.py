# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records that brokers store in RobustMQ 0.4: the calls that list them, and what identifies each. Pure.

``GetPrefix`` shows nothing of the raft groups ``data_N`` and ``offset_N``, so each kind has its own call.
Records are bincode. The fields that are read here are the same from v0.4.0 to v0.4.12.

An identity includes the record's id or creation time where it has one. A record that is deleted and created
again between two readings is then a different record, and is not expected in a copy taken in between.
"""

from __future__ import annotations

import typing as t

from . import protocol
from .profiles import Profile
from .protocol import MalformedReply

_COMMON = "/meta.service.common.MetaServiceService"
_MQTT = "/meta.service.mqtt.MqttService"
_MQ9 = "/meta.service.mq9.Mq9Service"
GET_OFFSETS = f"{_COMMON}/GetOffsetData"

TOPICS = "topics"
USERS = "users"
SUBSCRIPTIONS = "subscriptions"
SHARE_GROUPS = "share_groups"
NATS_SUBSCRIPTIONS = "nats_subscriptions"
OFFSETS = "offsets"

_TIME = 8  # bytes of a timestamp, and of every other 64-bit number
_SHARED_PREFIXES = (b"$share/", b"$queue/")


class _Fields:
    """Reads a record from the front."""

    def __init__(self, record: bytes) -> None:
        self._record = record
        self._position = 0

    def take(self, size: int) -> bytes:
        start, self._position = self._position, self._position + size
        if self._position > len(self._record):
            raise MalformedReply("a record has an unknown layout")
        return self._record[start : self._position]

    def strings(self, count: int) -> list[bytes]:
        return [self.take(int.from_bytes(self.take(8), "little")) for _index in range(count)]

    def consumed(self) -> bytes:
        return self._record[: self._position]


def _first_strings(record: bytes, count: int) -> bytes:
    fields = _Fields(record)
    fields.strings(count)
    return fields.consumed()


def _identify_by_name(record: bytes) -> bytes:
    """Return the tenant and the name."""
    return _first_strings(record, 2)


def _identify_by_id(record: bytes) -> bytes:
    """Return the unique id, the tenant and the name."""
    return _first_strings(record, 3)


def _identify_topic(record: bytes) -> bytes | None:
    """Return None for a topic that is marked for deletion: the server removes it without being asked."""
    identity = _identify_by_id(record)
    return None if record[-_TIME - 1] else identity


def _identify_subscription(record: bytes) -> bytes:
    """Return the tenant, the client id, the topic filter and the creation time."""
    return _first_strings(record, 3) + record[-_TIME:]


def _identify_session(record: bytes) -> bytes | None:
    """Return None for a transient session, which only some members have, and only in memory."""
    fields = _Fields(record)
    fields.strings(2)
    name = fields.consumed()
    fields.take(_TIME + 1)  # expiry interval, whether there is a last will
    if fields.take(1) != b"\0":
        fields.take(_TIME)  # delay of the last will
    created = fields.take(_TIME)
    return name + created if fields.take(1) != b"\0" else None


def _identify_nats_subscription(record: bytes) -> bytes:
    """Return the broker, the tenant, the connection, the subscription id and the subject."""
    fields = _Fields(record)
    fields.take(8)
    fields.strings(1)
    fields.take(8)
    fields.strings(2)
    return fields.consumed()


def _sort_bytes(record: bytes) -> bytes:
    """Return a version that ignores order: the server lists a topic's partitions in a new order each time."""
    return bytes(sorted(record))


class Kind(t.NamedTuple):
    """How the records of one kind are listed and compared."""

    path: str  # gRPC method that lists all of them for an empty request
    identify: t.Callable[[bytes], bytes | None]  # None: the record is not compared
    # What must be equal in two copies of one record; None where only the identity is compared.
    version: t.Callable[[bytes], bytes] | None = None


# The names are keys in backup manifests. They are longer than one character, unlike the initials of keys.
KINDS: t.Mapping[str, Kind] = {
    TOPICS: Kind(f"{_MQTT}/ListTopic", _identify_topic, _sort_bytes),
    USERS: Kind(f"{_MQTT}/ListUser", _identify_by_name, bytes),
    SUBSCRIPTIONS: Kind(f"{_MQTT}/ListSubscribe", _identify_subscription),
    "connectors": Kind(f"{_MQTT}/ListConnectors", _identify_by_name),
    "schemas": Kind(f"{_COMMON}/ListSchema", _identify_by_name),
    "sessions": Kind(f"{_MQTT}/ListSession", _identify_session, bytes),
    SHARE_GROUPS: Kind(f"{_COMMON}/ListShareGroup", _identify_by_id, bytes),
    "share_group_members": Kind(f"{_COMMON}/ListShareGroupMember", bytes),
    NATS_SUBSCRIPTIONS: Kind("/meta.service.nats.NatsService/ListNatsSubscribe", _identify_nats_subscription),
    "mailboxes": Kind(f"{_MQ9}/ListMail", bytes),
    "agents": Kind(f"{_MQ9}/ListAgent", bytes),
}
NAMES = (*KINDS, OFFSETS)
# One raft entry can remove any number of these. It removes at most one record of each other kind.
DELETED_IN_BULK = frozenset({SUBSCRIPTIONS, NATS_SUBSCRIPTIONS, OFFSETS})


def list_names(profile: Profile) -> tuple[str, ...]:
    """Return the kinds of records that members of this profile list; none for a server before 0.4."""
    return NAMES if "data_0" in profile.groups else ()


class ConsumerGroup(t.NamedTuple):
    """A prefix of consumer group names, up to a slash or the end. ``GetOffsetData`` matches by prefix."""

    tenant: bytes
    prefix: bytes
    origin: bytes  # identifies the share group or the subscription that the offsets belong to

    def request(self) -> bytes:
        """Return the body of ``GetOffsetData``."""
        return protocol.framed(protocol.nested(1, self.tenant) + protocol.nested(2, self.prefix))

    def describe(self, offset: bytes) -> tuple[bytes, bytes]:
        """Return the identity and the version of one offset of the reply."""
        shard = protocol.first_string(b"\x0a" + offset[1:]).encode()  # field 2, which comes first
        group = b"\0".join(self)
        return group + shard, group + offset


class ConsumerGroups:
    """Derives the names of consumer groups from other records, because no call lists them.

    A share group commits offsets under its own name. An MQTT subscription commits them under
    ``directly_sub_CLIENT_FILTER_TOPIC``.
    """

    SOURCES = (TOPICS, SUBSCRIPTIONS, SHARE_GROUPS)

    def __init__(self) -> None:
        self.has_subscriptions = False
        self._origins: dict[tuple[bytes, bytes], bytes] = {}
        self._wildcards: list[ConsumerGroup] = []
        self._first_levels: dict[bytes, set[bytes]] = {}  # of the topics, by tenant

    def add(self, kind: str, record: bytes) -> None:
        """Take a record of one of the ``SOURCES``. :raises MalformedReply: its layout is unknown."""
        first, second, third = _Fields(record).strings(3)
        if kind == TOPICS:
            self._first_levels.setdefault(second, set()).add(third.partition(b"/")[0])
        elif kind == SHARE_GROUPS:
            self._add_prefix(second, third, b"group " + first)
        else:
            self._add_subscription(first, second, third, b"subscription " + record[-_TIME:][::-1])

    def _add_subscription(self, tenant: bytes, client: bytes, topic_filter: bytes, origin: bytes) -> None:
        self.has_subscriptions = True
        if topic_filter.startswith(_SHARED_PREFIXES):
            return
        name = b"directly_sub_" + client + b"_" + topic_filter
        if b"/" in topic_filter:
            self._add_prefix(tenant, name.rpartition(b"/")[0], origin)
        elif topic_filter in (b"#", b"+"):
            self._wildcards.append(ConsumerGroup(tenant, name + b"_", origin))
        else:
            self._add_prefix(tenant, name + b"_" + topic_filter, origin)

    def _add_prefix(self, tenant: bytes, prefix: bytes, origin: bytes) -> None:
        """Keep the oldest subscription as the origin, so that later ones do not change identities."""
        if tenant and prefix:
            self._origins[tenant, prefix] = min(origin, self._origins.get((tenant, prefix), origin))

    def __iter__(self) -> t.Iterator[ConsumerGroup]:
        """Yield the share groups, then the subscriptions from the oldest, then those to all topics."""
        for (tenant, prefix), origin in sorted(self._origins.items(), key=lambda item: item[::-1]):
            yield ConsumerGroup(tenant, prefix, origin)
        for group in sorted(self._wildcards):
            for level in sorted(self._first_levels.get(group.tenant, ())):
                yield group._replace(prefix=group.prefix + level)
