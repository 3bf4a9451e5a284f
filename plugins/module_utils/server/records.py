# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records that brokers store in RobustMQ 0.4: the calls that list them, and what identifies each.

``GetPrefix`` shows nothing of the raft groups ``data_N`` and ``offset_N``, so each kind has its own call.
Records are bincode. The fields that are read here are the same from v0.4.0 to v0.4.12.

An identity includes the record's id or creation time where it has one. A record that is deleted and created
again between two readings is then a different record, and is not expected in a copy taken in between.

This module does no I/O.
"""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Callable, Iterator, Mapping
from functools import partial

from . import protocol
from .profiles import Profile
from .protocol import MalformedReply
from .shards import ByteReader

COMMON_SERVICE = "/meta.service.common.MetaServiceService"
MQTT_SERVICE = "/meta.service.mqtt.MqttService"
_MQ9_SERVICE = "/meta.service.mq9.Mq9Service"
GET_OFFSETS_PATH = f"{COMMON_SERVICE}/GetOffsetData"
SAVE_OFFSETS_PATH = f"{COMMON_SERVICE}/SaveOffsetData"

TOPICS = "topics"
USERS = "users"
SESSIONS = "sessions"
SUBSCRIPTIONS = "subscriptions"
CONNECTORS = "connectors"
SHARE_GROUPS = "share_groups"
NATS_SUBSCRIPTIONS = "nats_subscriptions"
OFFSETS = "offsets"
# Starts the name of an empty share group that only steers new groups to the broker (``server/share_groups``).
PLACEHOLDER_GROUP_PREFIX = "placement-center-placeholder-"

# Allows for a member whose clock is ahead, and for the time that a comparison takes.
SESSION_EXPIRY_MARGIN_SECONDS = 300
MAX_SESSIONS_PER_RAFT_ENTRY = 100  # a broker stores connects and disconnects in batches

_TIMESTAMP_BYTES = 8  # bytes of a timestamp, and of every other 64-bit number
_SHARED_SUBSCRIPTION_PREFIXES = (b"$share/", b"$queue/")


class _RecordReader(ByteReader):
    """A reader for the fields of a bincode record, which leaves strings undecoded."""

    TRUNCATED_TEXT = "The member returned a broker record in a format that this collection cannot read."

    def read_strings(self, count: int) -> list[bytes]:
        return [self.read_bytes(self.read_number()) for _index in range(count)]

    def read_number(self) -> int:
        return self.read_integer(_TIMESTAMP_BYTES)

    def read_optional_number(self) -> int | None:
        return None if self.read_bytes(1) == b"\0" else self.read_number()

    def get_consumed_bytes(self) -> bytes:
        return self._data[: self.position]


def _extract_first_string_fields(record: bytes, count: int) -> bytes:
    reader = _RecordReader(record)
    reader.read_strings(count)
    return reader.get_consumed_bytes()


def _extract_tenant_and_name(record: bytes) -> bytes:
    """Return the record's tenant and name fields, which together identify the record."""
    return _extract_first_string_fields(record, 2)


def _extract_id_tenant_and_name(record: bytes) -> bytes:
    """Return the record's id, tenant and name fields, which together identify the record."""
    return _extract_first_string_fields(record, 3)


def _extract_topic_identity(record: bytes) -> bytes | None:
    """Return the fields that identify a topic record, or None if the topic is marked for deletion."""
    identity = _extract_id_tenant_and_name(record)
    return None if record[-_TIMESTAMP_BYTES - 1] else identity


def _extract_mqtt_subscription_identity(record: bytes) -> bytes:
    """Return the fields that identify an MQTT subscription: tenant, client id, filter and creation time."""
    return _extract_first_string_fields(record, 3) + record[-_TIMESTAMP_BYTES:]


def compute_session_cutoff(now: float) -> int:
    """Return the Unix time up to which a member may have deleted expired sessions while it is being read.

    Each member deletes a session by a timer of its own, outside raft, and a restart loses those timers.
    Healthy members therefore differ in their expired sessions, and keep doing so until the devices return.
    """
    return int(now) + SESSION_EXPIRY_MARGIN_SECONDS


def _extract_session_identity(record: bytes, cutoff: int = 0) -> bytes | None:
    """Return the session's tenant, name and creation time, or None if members need not agree on it.

    They need not agree on a transient session, which only some members have, or on a session that has no
    connection and expires by ``cutoff``.
    """
    reader = _RecordReader(record)
    reader.read_strings(2)
    identity = reader.get_consumed_bytes()
    expiry_seconds = reader.read_number()
    reader.read_bytes(1)  # whether there is a last will
    reader.read_optional_number()  # the delay of the last will
    identity += reader.read_bytes(_TIMESTAMP_BYTES)
    if reader.read_bytes(1) == b"\0":
        return None

    with contextlib.suppress(MalformedReply):  # a session without these fields is always compared
        connection, broker, connected_at, disconnected_at = (
            reader.read_optional_number() for _field in range(4)
        )
        is_offline = connection is None and broker is None
        if is_offline and disconnected_at is not None and disconnected_at + expiry_seconds <= cutoff:
            return None
        if connected_at is not None and connected_at + expiry_seconds <= cutoff:
            # A short session leaves the list at each disconnect. Under the same identity, it could be in two
            # reads of one member, and seem to be missing from another member that is read in between.
            return identity + connected_at.to_bytes(_TIMESTAMP_BYTES, "little")
    return identity


def _extract_nats_subscription_identity(record: bytes) -> bytes:
    """Return the fields that identify a NATS subscription: broker, tenant, connection, id and subject."""
    reader = _RecordReader(record)
    reader.read_bytes(8)
    reader.read_strings(1)
    reader.read_bytes(8)
    reader.read_strings(2)
    return reader.get_consumed_bytes()


def _sort_bytes(record: bytes) -> bytes:
    """Return the record's bytes in sorted order, so that a comparison ignores the order of its parts.

    The server lists a topic's partitions in a different order each time.
    """
    return bytes(sorted(record))


class RecordKind(t.NamedTuple):
    """How the records of one kind are listed and compared."""

    list_method_path: str  # the gRPC method that lists all records of this kind for an empty request
    extract_identity: Callable[[bytes], bytes | None]  # None: the record is not compared
    # Returns the bytes that must be equal in two copies of a record. None: only the identity is compared.
    extract_version: Callable[[bytes], bytes] | None = None


# The names are keys in backup manifests. They are longer than one character, unlike the key prefixes.
RECORD_KINDS: Mapping[str, RecordKind] = {
    TOPICS: RecordKind(f"{MQTT_SERVICE}/ListTopic", _extract_topic_identity, _sort_bytes),
    USERS: RecordKind(f"{MQTT_SERVICE}/ListUser", _extract_tenant_and_name, bytes),
    SUBSCRIPTIONS: RecordKind(f"{MQTT_SERVICE}/ListSubscribe", _extract_mqtt_subscription_identity),
    CONNECTORS: RecordKind(f"{MQTT_SERVICE}/ListConnectors", _extract_tenant_and_name),
    "schemas": RecordKind(f"{COMMON_SERVICE}/ListSchema", _extract_tenant_and_name),
    SESSIONS: RecordKind(f"{MQTT_SERVICE}/ListSession", _extract_session_identity, bytes),
    SHARE_GROUPS: RecordKind(f"{COMMON_SERVICE}/ListShareGroup", _extract_id_tenant_and_name, bytes),
    "share_group_members": RecordKind(f"{COMMON_SERVICE}/ListShareGroupMember", bytes),
    NATS_SUBSCRIPTIONS: RecordKind(
        "/meta.service.nats.NatsService/ListNatsSubscribe", _extract_nats_subscription_identity
    ),
    "mailboxes": RecordKind(f"{_MQ9_SERVICE}/ListMail", bytes),
    "agents": RecordKind(f"{_MQ9_SERVICE}/ListAgent", bytes),
}
RECORD_KIND_NAMES = (*RECORD_KINDS, OFFSETS)
# One raft entry can remove any number of records of these kinds, but at most one of each other kind.
KINDS_DELETED_IN_BULK = frozenset({SUBSCRIPTIONS, NATS_SUBSCRIPTIONS, OFFSETS})
_NAME_POSITIONS = {TOPICS: 3, SHARE_GROUPS: 3} | dict.fromkeys(
    (USERS, SESSIONS, SUBSCRIPTIONS, CONNECTORS, "schemas", "mailboxes", "agents"), 2
)


def find_record_kind(name: str, session_cutoff: int) -> RecordKind | None:
    """Return how to list and compare a kind of record; None if the name is a key prefix."""
    if name != SESSIONS:
        return RECORD_KINDS.get(name)
    return RECORD_KINDS[name]._replace(
        extract_identity=partial(_extract_session_identity, cutoff=session_cutoff)
    )


def read_record_name(kind_name: str, record: bytes) -> str:
    """Return the name or client ID by which a user knows the record; empty if it has none."""
    if kind_name not in _NAME_POSITIONS:
        return ""
    return _RecordReader(record).read_strings(_NAME_POSITIONS[kind_name])[-1].decode(errors="replace")


def list_record_kinds(profile: Profile) -> tuple[str, ...]:
    """Return the kinds of broker records, such as topics and users, that this server version can list.

    The result is empty before RobustMQ 0.4.
    """
    return RECORD_KIND_NAMES if "data_0" in profile.raft_groups else ()


def is_placeholder_group(name: str) -> bool:
    """Return whether the collection created this share group. An MQTT client's group always has a slash."""
    return name.startswith(PLACEHOLDER_GROUP_PREFIX) and "/" not in name


class ConsumerGroup(t.NamedTuple):
    """One or more consumer groups, identified by a tenant and the start of their names.

    A prefix is enough, because the server's ``GetOffsetData`` call matches group names by prefix. The prefix
    extends to a slash or to the end of the name.
    """

    tenant: bytes
    name_prefix: bytes
    owner_id: bytes  # identifies the share group or the subscription that the offsets belong to

    def build_offsets_request(self) -> bytes:
        """Return the body of the ``GetOffsetData`` request that reads this group's committed offsets."""
        return protocol.encode_frame(
            protocol.encode_message_field(1, self.tenant) + protocol.encode_message_field(2, self.name_prefix)
        )

    def extract_offset_identity_and_content(self, offset: bytes) -> tuple[bytes, bytes]:
        """Return two byte strings for comparing one committed offset between members.

        The first identifies the offset by its group and shard. The second also contains the offset's value.
        """
        # The shard name is field 2, which comes first. Replace its tag to decode it as field 1.
        shard = protocol.decode_first_string_field(b"\x0a" + offset[1:]).encode()
        group = b"\0".join(self)
        return group + shard, group + offset


class ConsumerGroupCollector:
    """Derives consumer group names from other records, because the server has no call that lists the groups.

    A share group's consumer group has the share group's name. An MQTT subscription's consumer group is named
    ``directly_sub_CLIENT_FILTER_TOPIC``.
    """

    SOURCE_RECORD_KINDS = (TOPICS, SUBSCRIPTIONS, SHARE_GROUPS)

    def __init__(self) -> None:
        self.has_subscriptions = False
        self._owner_ids_by_prefix: dict[tuple[bytes, bytes], bytes] = {}
        self._wildcard_groups: list[ConsumerGroup] = []
        self._first_topic_levels_by_tenant: dict[bytes, set[bytes]] = {}

    def add_record(self, kind: str, record: bytes) -> None:
        """Add a record whose kind is one of ``SOURCE_RECORD_KINDS``.

        :raises MalformedReply: the record has an unknown layout.
        """
        first, second, third = _RecordReader(record).read_strings(3)
        if kind == TOPICS:
            self._first_topic_levels_by_tenant.setdefault(second, set()).add(third.partition(b"/")[0])
        elif kind == SHARE_GROUPS:
            if not is_placeholder_group(third.decode(errors="replace")):  # a placeholder has no offsets
                self._add_group_name_prefix(second, third, b"group " + first)
        else:
            self._add_subscription(first, second, third, b"subscription " + record[-_TIMESTAMP_BYTES:][::-1])

    def _add_subscription(
        self, tenant: bytes, client_id: bytes, topic_filter: bytes, owner_id: bytes
    ) -> None:
        self.has_subscriptions = True
        if topic_filter.startswith(_SHARED_SUBSCRIPTION_PREFIXES):
            return
        name = b"directly_sub_" + client_id + b"_" + topic_filter
        if b"/" in topic_filter:
            self._add_group_name_prefix(tenant, name.rpartition(b"/")[0], owner_id)
        elif topic_filter in (b"#", b"+"):
            self._wildcard_groups.append(ConsumerGroup(tenant, name + b"_", owner_id))
        else:
            self._add_group_name_prefix(tenant, name + b"_" + topic_filter, owner_id)

    def _add_group_name_prefix(self, tenant: bytes, prefix: bytes, owner_id: bytes) -> None:
        """Remember a consumer group name prefix and the subscription or share group that it belongs to.

        If several subscriptions share a prefix, the oldest is kept. The owner is part of each offset's
        identity, so a new subscription must not change the owner.
        """
        if tenant and prefix:
            self._owner_ids_by_prefix[tenant, prefix] = min(
                owner_id, self._owner_ids_by_prefix.get((tenant, prefix), owner_id)
            )

    def __iter__(self) -> Iterator[ConsumerGroup]:
        """Yield the share groups, then the subscriptions (oldest first), then the wildcard subscriptions."""
        for (tenant, prefix), owner_id in sorted(
            self._owner_ids_by_prefix.items(), key=lambda item: item[::-1]
        ):
            yield ConsumerGroup(tenant, prefix, owner_id)
        for group in sorted(self._wildcard_groups):
            for level in sorted(self._first_topic_levels_by_tenant.get(group.tenant, ())):
                yield group._replace(name_prefix=group.name_prefix + level)
