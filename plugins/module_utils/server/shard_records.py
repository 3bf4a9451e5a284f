# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shard's record in RobustMQ 0.4.10 and 0.4.11, and the requests for single shards. Pure."""

from __future__ import annotations

import struct
import typing as t

from .mqtt_records import TopicStorage, encode_string
from .protocol import GrpcCall, MalformedReply, encode_frame, encode_message_field, encode_string_field
from .shards import LIST_SHARDS, STORAGE_ROCKSDB, ByteReader

_CREATE_PATH = LIST_SHARDS.path.replace("ListShard", "CreateShard")
_RUNNING = 0


class ShardRecord(t.NamedTuple):
    """A stored shard. The topic's name is untrusted."""

    uid: str
    name: str
    topic: str
    is_plain: bool  # a running shard of a client's topic, with one replica in RocksDB
    retention_seconds: int
    created_at: int  # by the raft leader's clock
    before_retention: bytes
    after_retention: bytes

    def encode(self, retention_seconds: int) -> bytes:
        """Return the record with this retention."""
        return self.before_retention + struct.pack("<Q", retention_seconds) + self.after_retention


def decode_shard_record(record: bytes) -> ShardRecord:
    """Decode a shard, and raise MalformedReply unless all of its record has the known format."""
    reader = ByteReader(record)
    uid, name, topic = (reader.read_string() for _field in range(3))
    state = struct.unpack("<12x3I", reader.read_bytes(24))  # follows three segment numbers
    for _limit in range(2):
        reader.read_bytes(8 * reader.read_integer(1))
    before = record[: reader.position]
    retention_seconds, is_system = struct.unpack("<Q4x?", reader.read_bytes(13))
    reader.read_string()  # the description
    created_at = reader.read_integer(8)
    if not reader.is_at_end():
        raise MalformedReply("The member returned a shard in a format that this collection cannot read.")
    is_plain = state == (_RUNNING, 1, STORAGE_ROCKSDB) and not is_system
    after = record[len(before) + 8 :]
    return ShardRecord(uid, name, topic, is_plain, retention_seconds, created_at, before, after)


def encode_local_shard(name: str, segment: int, storage_type: int, retention_seconds: int = 0) -> bytes:
    """Return the record of a system shard with one segment and one replica, for a node's memory."""
    names = b"".join(map(encode_string, (name, name, "")))
    state = struct.pack("<6I", segment, segment, segment, _RUNNING, 1, storage_type)
    return names + state + struct.pack("<2xQI?", retention_seconds, 1, True) + encode_string("") + bytes(8)


def encode_local_segment(name: str, segment: int, leader_id: int, has_replica: bool) -> bytes:
    """Return the record of a writable segment. Its leader is its only replica, if it has one."""
    replicas = struct.pack("<3Q", 1, 0, leader_id) + encode_string("") + struct.pack("<2Q", 1, leader_id)
    start = encode_string(name) + struct.pack("<I", segment)
    return start + (replicas if has_replica else bytes(16)) + struct.pack("<12xQ16x", leader_id)


def build_read_request(name: str) -> GrpcCall:
    """Return the request for a list with only this shard."""
    return GrpcCall(LIST_SHARDS.path, encode_frame(encode_string_field(3, name)))


def build_create_request(name: str, topic: str, storage: TopicStorage) -> GrpcCall:
    """Return the request that creates a topic's shard as the server would, with one in-sync replica."""
    config = struct.pack("<2I", storage.replicas, storage.storage_type) + storage.limits
    config += struct.pack("<I?", 1, storage.is_system)
    message = encode_string_field(1, name) + encode_message_field(2, config) + encode_string_field(4, topic)
    return GrpcCall(_CREATE_PATH, encode_frame(message))
