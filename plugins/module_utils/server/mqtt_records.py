# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""MQTT users, sessions and subscriptions in RobustMQ 0.4, and the requests that change them. Pure."""

from __future__ import annotations

import hashlib
import struct
import typing as t
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from .protocol import GrpcCall, MalformedReply, encode_frame, encode_message_field
from .records import MQTT_SERVICE
from .shards import ByteReader

TENANT = "default"
_TOPIC_TAIL_BYTES = 9  # the deletion mark and the creation time


@dataclass(frozen=True)
class Login:
    """An MQTT user's name and password."""

    username: str
    password: str = field(repr=False)


PUBLISHED_LOGIN = Login("admin", "robustmq")


@dataclass(frozen=True)
class User:
    """A stored user. With a salt, ``password`` is a hash."""

    tenant: str
    name: str
    password: str = field(repr=False)
    salt: str | None = field(default=None, repr=False)
    is_superuser: bool = True
    created_at: int = field(default=0, compare=False)  # Unix seconds; a new password sets it again

    def accepts(self, password: str) -> bool:
        """Return whether this password logs in."""
        return self.password == (password if self.salt is None else hash_password(password, self.salt))


def hash_password(password: str, salt: str) -> str:
    """Return the only kind of hash that the server can check."""
    return hashlib.sha256(f"{salt}{password}".encode()).hexdigest()


class Session(t.NamedTuple):
    """A client's stored session. Times are Unix seconds."""

    tenant: str
    client_id: str
    expiry_seconds: int
    created_at: int


class Subscription(t.NamedTuple):
    """A stored subscription, with its complete record."""

    tenant: str
    client_id: str
    topic_filter: str
    created_at: int
    record: bytes

    def belongs_to(self, session: Session) -> bool:
        """Return whether this subscription is part of a persistent session.

        An MQTT 5 clean start replaces the session, but leaves the earlier subscriptions stored.
        """
        return (
            (session.tenant, session.client_id) == (self.tenant, self.client_id)
            and session.expiry_seconds > 0
            and session.created_at <= self.created_at
        )


def build_request(method: str, *fields: str | bytes) -> GrpcCall:
    """Return a request to the MQTT metadata service, whose fields 1, 2, ... have these values."""
    encoded = (
        encode_message_field(number, value.encode() if isinstance(value, str) else value)
        for number, value in enumerate(fields, 1)
    )
    return GrpcCall(f"{MQTT_SERVICE}/{method}", encode_frame(b"".join(encoded)))


def encode_user(user: User, now: int) -> bytes:
    """Return a user's record."""
    texts = b"".join(map(encode_string, (user.tenant, user.name, user.password)))
    salt = b"\0" if user.salt is None else b"\1" + encode_string(user.salt)
    return texts + salt + bytes([user.is_superuser]) + now.to_bytes(8, "little")


def encode_string(text: str) -> bytes:
    """Return a string as a part of a record."""
    return len(text.encode()).to_bytes(8, "little") + text.encode()


def encode_optional_number(number: int | None) -> bytes:
    """Return a number that can be absent as a part of a record."""
    return b"\0" if number is None else b"\1" + number.to_bytes(8, "little")


def _read_optional_number(reader: ByteReader) -> int | None:
    return reader.read_integer(8) if reader.read_integer(1) else None


def decode_user(record: bytes) -> User:
    """Decode a user. Like the other decoders, this raises MalformedReply for a truncated record."""
    reader = ByteReader(record)
    tenant, name, password = (reader.read_string() for _field in range(3))
    salt = reader.read_string() if reader.read_integer(1) else None
    return User(tenant, name, password, salt, bool(reader.read_integer(1)), reader.read_integer(8))


def decode_session(record: bytes) -> Session:
    """Decode a session."""
    return _read_session(ByteReader(record))


def _read_session(reader: ByteReader) -> Session:
    tenant, client_id, expiry_seconds = reader.read_string(), reader.read_string(), reader.read_integer(8)
    reader.read_bytes(1)  # whether there is a last will
    _read_optional_number(reader)  # the last will's delay
    return Session(tenant, client_id, expiry_seconds, reader.read_integer(8))


class SessionConnection(t.NamedTuple):
    """The connection that a stored session names, and the session's record with and without it."""

    client_id: str
    connected_at: int | None  # None if the client has disconnected
    record: bytes
    offline_record: bytes


def decode_session_connection(record: bytes) -> SessionConnection:
    """Decode the connection of a session."""
    reader = ByteReader(record)
    client_id = _read_session(reader).client_id
    reader.read_bytes(1)  # whether the session is persistent
    start = reader.position
    _read_optional_number(reader)  # the connection
    offline_record = record[:start] + encode_optional_number(None) + record[reader.position :]
    _read_optional_number(reader)  # the broker
    return SessionConnection(client_id, _read_optional_number(reader), record, offline_record)


def decode_subscription(record: bytes) -> Subscription:
    """Decode a subscription."""
    reader = ByteReader(record)
    tenant, client_id, topic_filter = (reader.read_string() for _field in range(3))
    return Subscription(tenant, client_id, topic_filter, int.from_bytes(record[-8:], "little"), record)


class Topic(t.NamedTuple):
    """A stored topic. Its name is untrusted, and its shards are named ``ID-PARTITION``."""

    id: str
    tenant: str
    name: str
    is_being_deleted: bool
    created_at: int  # by its creator's clock
    shard_names: frozenset[str]


def encode_topic(topic: Topic, retention_seconds: int = 0, additional_shard: str = "") -> bytes:
    """Return the record of a system topic with one replica. Only a new shard gets the topic's retention.

    :param additional_shard: a shard that the server reads, but does not write to.
    """
    partitions = sorted(topic.shard_names, key=lambda name: (len(name), name))
    shards = [*partitions, additional_shard] if additional_shard else partitions
    return b"".join(
        [
            *map(encode_string, (topic.id, topic.tenant, topic.name)),
            struct.pack(
                "<4IQ", 2, 0, len(partitions), 1, len(shards)
            ),  # in RocksDB, and created by the system
            _encode_shard_names(shards),
            bytes(2),  # no limit for a segment's size or for the number of records
            struct.pack("<Q?Q", retention_seconds, topic.is_being_deleted, topic.created_at),
        ]
    )


class TopicStorage(t.NamedTuple):
    """How a topic's shards are stored."""

    storage_type: int
    is_system: bool
    partitions: int
    replicas: int
    shard_names: tuple[str, ...]
    limits: bytes  # two optional limits and the retention, as a shard's record has them too


class StoredTopic(t.NamedTuple):
    """A topic of which all of the record has the known format."""

    topic: Topic
    storage: TopicStorage
    record: bytes

    def add_shards(self, names: Sequence[str]) -> StoredTopic:
        """Return a record with further shards, which the server reads but does not write to.

        ``topic`` stays the same.
        """
        stored = self.storage.shard_names
        end = len(self.record) - len(self.storage.limits) - _TOPIC_TAIL_BYTES
        start = end - sum(4 + len(encode_string(name)) for name in stored)
        count = struct.pack("<Q", len(stored) + len(names))
        added = _encode_shard_names(names, first_partition=len(stored))
        record = self.record[: start - 8] + count + self.record[start:end] + added + self.record[end:]
        return StoredTopic(self.topic, self.storage._replace(shard_names=(*stored, *names)), record)


def _encode_shard_names(names: Iterable[str], first_partition: int = 0) -> bytes:
    return b"".join(
        struct.pack("<I", key) + encode_string(name) for key, name in enumerate(names, first_partition)
    )


def decode_topic(record: bytes, reads_shards: bool = False) -> Topic:
    """Decode a topic.

    :param reads_shards: fill ``shard_names``, and raise MalformedReply unless the whole layout is known.
    """
    if reads_shards:
        return decode_stored_topic(record).topic
    reader = ByteReader(record)
    return _build_topic(record, [reader.read_string() for _field in range(3)], ())


def decode_stored_topic(record: bytes) -> StoredTopic:
    """Decode a topic with its storage, and raise MalformedReply unless the whole layout is known."""
    reader, names = ByteReader(record), []
    texts = [reader.read_string() for _field in range(3)]
    storage_type, source, partitions, replicas, count = struct.unpack("<4IQ", reader.read_bytes(24))
    for _index in range(count):
        reader.read_bytes(4)  # the partition
        names.append(reader.read_string())
    start = reader.position
    for _limit in range(2):
        reader.read_bytes(8 * reader.read_integer(1))
    reader.read_bytes(8 + _TOPIC_TAIL_BYTES)  # begins with the retention
    if not reader.is_at_end():
        raise MalformedReply("The member returned a topic in a format that this collection cannot read.")
    limits = record[start:-_TOPIC_TAIL_BYTES]
    storage = TopicStorage(storage_type, source == 0, partitions, replicas, tuple(names), limits)
    return StoredTopic(_build_topic(record, texts, names), storage, record)


def _build_topic(record: bytes, texts: Sequence[str], shard_names: Iterable[str]) -> Topic:
    topic_id, tenant, name = texts
    is_being_deleted, created_at = struct.unpack("<?Q", record[-_TOPIC_TAIL_BYTES:])
    return Topic(topic_id, tenant, name, is_being_deleted, created_at, frozenset(shard_names))
