# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Message shards of RobustMQ 0.4: the requests that list them, and the decoding of the replies.

Raft replicates where a shard is placed, but not the messages in it. Those are stored only on the nodes that
the shard lists as replicas. A node is a member or a broker.

Each reply is a protobuf message that wraps one bincode record: little-endian integers of fixed width, and a
64-bit count before each string and list. A record does not name its version, so a segment is decoded with
each known layout until one consumes the record exactly.

This module does no I/O.
"""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from ..base.redact import sanitize_line
from . import protocol
from .profiles import Profile
from .protocol import MalformedReply

_ENGINE_SERVICE = "/meta.service.journal.EngineService"
_ALL_SEGMENTS = (1 << 64) - 1  # -1, as protobuf encodes an int32
LIST_SHARDS = protocol.GrpcCall(f"{_ENGINE_SERVICE}/ListShard", protocol.encode_frame(b""))
LIST_SEGMENTS = protocol.GrpcCall(
    f"{_ENGINE_SERVICE}/ListSegment", protocol.encode_frame(protocol.encode_uint_field(4, _ALL_SEGMENTS))
)
LIST_NODES = protocol.GrpcCall("/meta.service.common.MetaServiceService/NodeList", protocol.encode_frame(b""))

# All topics that the client probe may ever create. Their messages have no value.
PROBE_TOPICS = tuple(f"$placement-center-probe/{number}" for number in range(48))

RETAINED_MESSAGES, LAST_WILLS = "$retain-message", "$last-will-message"
DELAYED_MESSAGE_TIMERS, WILL_TIMERS = "$delay-queue-index", "$delay-task-index"
# The server reads these by key. Only a shard's leader writes the key index, so a replica cannot serve them.
KEYED_TOPICS = frozenset({RETAINED_MESSAGES, LAST_WILLS, "$sys/qos2-inner-topic", "$delay-queue-message"})

_TOPICS_WITHOUT_CLIENT_MESSAGES = frozenset({*PROBE_TOPICS, "$agent-report-info", WILL_TIMERS})

MAX_TOPICS_SHOWN = 10
MAX_TOPIC_LENGTH = 80

_SEGMENT_STATE_COUNT = 6
_SEGMENT_DELETING_STATES = (3, 4)  # PreDelete, Deleting
_SEGMENT_UNAVAILABLE = 5
STORAGE_MEMORY, _STORAGE_FILES, STORAGE_ROCKSDB = 0, 1, 2


class Shard(t.NamedTuple):
    """One segment of a message shard, with the ids of the nodes that store the segment.

    ``name`` and ``topic`` come from the server, and must be sanitized before they are shown.
    """

    name: str
    topic: str
    segment: int
    leader: int
    replicas: tuple[int, ...]
    in_sync_replicas: tuple[int, ...]
    available: bool = True  # False: the leader is down and no in-sync replica could take over
    in_memory: bool = False  # True: the messages are on no volume, and a restart of the node drops them
    # False: the shard is stored in segment files, and only a leader change updates its in-sync list.
    updates_in_sync_replicas: bool = True


class OffsetRange(t.NamedTuple):
    """The range of message offsets in one node's copy of a shard. ``end`` is exclusive."""

    start: int
    end: int


def has_message_storage(profile: Profile) -> bool:
    """Return whether members of this profile store message shards in addition to raft data."""
    return profile.engine_port is not None


def find_nodes_with_client_topics(shards: Iterable[Shard]) -> set[int]:
    """Return the ids of the nodes to which a broker writes clients' messages."""
    return {shard.leader for shard in shards if shard.topic not in _TOPICS_WITHOUT_CLIENT_MESSAGES}


def format_topics(topics: Iterable[str], limit: int = MAX_TOPICS_SHOWN) -> str:
    """Return the distinct topic names as one printable line, such as ``a, b and 3 more``."""
    names = sorted(set(topics))
    shown = ", ".join(sanitize_line(name, MAX_TOPIC_LENGTH) for name in names[:limit])
    return f"{shown} and {len(names) - limit} more" if len(names) > limit else shown


def build_offsets_request(name: str, segment: int = 0) -> protocol.GrpcCall:
    """Return the request that asks a node for the offset range of its copy of the shard.

    Servers before 0.4.5 reject this request.
    """
    message = protocol.encode_string_field(1, name) + protocol.encode_uint_field(2, segment)
    return protocol.GrpcCall("/broker.BrokerService/QueryReplicaLeo", protocol.encode_frame(message))


def decode_offsets(messages: Sequence[bytes]) -> OffsetRange | None:
    """Return the offsets in a reply, or None if the node has no record of the shard.

    :raises MalformedReply: the reply is not a valid answer.
    """
    if len(messages) != 1:
        raise MalformedReply(
            f"The member answered a query for a message shard's offsets with {len(messages)} gRPC messages"
            " instead of one."
        )
    fields = decode_protobuf_fields(messages[0])
    end, start, available = (fields.get(number, 0) for number in (1, 3, 4))
    if not isinstance(start, int) or not isinstance(end, int):
        raise MalformedReply("The member returned an offset for a message shard that is not a number.")
    return OffsetRange(start, end) if available == 1 else None


def build_unregister_node_request(node_id: int) -> protocol.GrpcCall:
    """Return the request that removes a node from the replicas of every shard."""
    path = "/meta.service.common.MetaServiceService/UnRegisterNode"
    return protocol.GrpcCall(path, protocol.encode_frame(protocol.encode_uint_field(3, node_id)))


def split_grpc_reply_into_messages(status: int, headers: Mapping[str, str], body: bytes) -> list[bytes]:
    """Return the messages of a gRPC-web reply.

    :raises MalformedReply: the call failed, or the reply is incomplete.
    """
    protocol.raise_if_call_failed(status, headers, body)
    messages = []
    reader = ByteReader(body)
    while not reader.is_at_end():
        flag = reader.read_integer(1)
        frame = reader.read_bytes(int.from_bytes(reader.read_bytes(4), "big"))
        if flag == 0:
            messages.append(frame)
        elif flag != protocol.TRAILER_FRAME_FLAG:
            raise MalformedReply("The member's reply has a compressed gRPC frame, which is not supported.")
    return messages


def decode_shards(segment_messages: Iterable[bytes], shard_messages: Iterable[bytes]) -> list[Shard]:
    """Decode the ``ListSegment`` and ``ListShard`` replies into one Shard per segment, sorted by name.

    Segments that the server is deleting are omitted. If a shard's topic is unknown, the shard's name is used
    as its topic.

    :raises MalformedReply: a record has no known layout.
    """
    segments = [_decode_segment(_extract_bincode_record(message)) for message in segment_messages]
    has_topics = not any(segment.layout_reader is _read_segment_state_v0_4_0 for segment in segments)
    details = dict(
        decode_shard(_extract_bincode_record(message), has_topics) for message in shard_messages if segments
    )

    shards = []
    for name, number, replicas, state, _layout in segments:
        if state.status in _SEGMENT_DELETING_STATES:
            continue
        topic, storage = details.get(name, ("", None))
        shard = Shard(
            name=name,
            topic=topic or name,
            segment=number,
            leader=state.leader,
            replicas=replicas,
            in_sync_replicas=state.in_sync_replicas,
            available=state.status != _SEGMENT_UNAVAILABLE,
            in_memory=storage == STORAGE_MEMORY,
            updates_in_sync_replicas=storage != _STORAGE_FILES,
        )
        shards.append(shard)
    return sorted(shards)


def list_records(messages: Iterable[bytes]) -> Iterator[bytes]:
    """Yield the bincode records of a reply that is a list.

    :raises MalformedReply: the reply contains something else.
    """
    for _number, record in (field for message in messages for field in _iter_protobuf_fields(message)):
        if not isinstance(record, bytes):
            raise MalformedReply("The member's reply cannot be decoded: it is not a list of records.")
        yield record


class RegisteredBroker(t.NamedTuple):
    """A registered node with the role ``broker``. Its host name or IP address is untrusted."""

    id: int
    address: str

    def __str__(self) -> str:
        return f"broker-{self.id} at {sanitize_line(self.address, MAX_TOPIC_LENGTH)}"


def decode_broker(record: bytes) -> RegisteredBroker | None:
    """Decode a record of a ``NodeList`` reply; None if the node is not a broker.

    :raises MalformedReply: the record has no known layout.
    """
    reader = ByteReader(record)
    return RegisteredBroker(*_read_id_and_host(record, reader)) if "broker" in _read_roles(reader) else None


def decode_node_id_and_host(record: bytes) -> tuple[int, str]:
    """Return the id and the untrusted host in a record of a ``NodeList`` reply, or raise MalformedReply."""
    reader = ByteReader(record)
    _read_roles(reader)
    return _read_id_and_host(record, reader)


def _read_roles(reader: ByteReader) -> list[str]:
    return [reader.read_string() for _index in range(reader.read_integer(8))]


def skip_tenant_listeners(reader: ByteReader) -> None:
    """Read the list of tenants and addresses that releases after 0.4.11 have in front of a node's id."""
    for _index in range(2 * reader.read_integer(8)):
        reader.read_string()


def _read_id_and_host(record: bytes, reader: ByteReader) -> tuple[int, str]:
    # The listeners' addresses, whose number depends on the release, precede the id, host and gRPC address.
    while True:
        for has_tenant_listeners in (True, False):
            rest = ByteReader(record, reader.position)
            with contextlib.suppress(MalformedReply):
                if has_tenant_listeners:
                    skip_tenant_listeners(rest)
                node_id, host = rest.read_integer(8), rest.read_string()
                if node_id and host and host in rest.read_string():
                    return node_id, host
        reader.read_string()


def decode_broker_hosts(messages: Iterable[bytes]) -> list[str]:
    """Decode a ``NodeList`` reply into the untrusted host names of the nodes with the role ``broker``.

    :raises MalformedReply: the reply is not a list of nodes.
    """
    return [host for host in map(decode_broker_host, list_records(messages)) if host is not None]


def decode_broker_host(record: bytes) -> str | None:
    """Return the untrusted host in a record of a ``NodeList`` reply; None if the node is not a broker."""
    reader = ByteReader(record)
    if "broker" not in _read_roles(reader):
        return None
    reader.read_string()  # the gRPC address, which the MQTT address follows
    return reader.read_string().rpartition(":")[0].strip("[]")


class ByteReader:
    """Reads bytes from front to back, and raises MalformedReply instead of reading past the end."""

    TRUNCATED_TEXT = "The member's reply cannot be decoded: it contains a truncated record."

    def __init__(self, data: bytes, position: int = 0) -> None:
        self._data = data
        self.position = position

    def is_at_end(self) -> bool:
        """Return whether all bytes were read."""
        return self.position == len(self._data)

    def read_bytes(self, size: int) -> bytes:
        """Read this many bytes."""
        end = self.position + size
        if end > len(self._data):
            raise MalformedReply(self.TRUNCATED_TEXT)
        chunk = self._data[self.position : end]
        self.position = end
        return chunk

    def read_integer(self, size: int) -> int:
        """Read a little-endian integer of this many bytes."""
        return int.from_bytes(self.read_bytes(size), "little")

    def read_varint(self) -> int:
        """Read a protobuf integer."""
        value = 0
        for shift in range(0, 70, 7):
            byte = self.read_integer(1)
            value |= (byte & 0x7F) << shift
            if not byte & 0x80:
                return value
        raise MalformedReply(
            "The member's reply cannot be decoded: it has a protobuf integer that is longer than 64 bits."
        )

    def read_string(self) -> str:
        """Read a bincode string."""
        return self.read_bytes(self.read_integer(8)).decode("utf-8", "replace")

    def read_node_ids(self) -> tuple[int, ...]:
        """Read a bincode list of node ids."""
        return tuple(self.read_integer(8) for _index in range(self.read_integer(8)))


def decode_protobuf_fields(message: bytes) -> dict[int, int | bytes]:
    """Decode a protobuf message into a dict of field number -> value (an integer or bytes)."""
    return dict(_iter_protobuf_fields(message))


def _iter_protobuf_fields(message: bytes) -> Iterator[tuple[int, int | bytes]]:
    reader = ByteReader(message)
    while not reader.is_at_end():
        number, wire_type = divmod(reader.read_varint(), 8)
        if wire_type not in (0, 2):
            raise MalformedReply(
                f"The member's reply cannot be decoded: it has the unexpected protobuf wire type {wire_type}."
            )
        value = reader.read_varint()
        yield number, reader.read_bytes(value) if wire_type == 2 else value


def _extract_bincode_record(message: bytes) -> bytes:
    record = decode_protobuf_fields(message).get(1)
    if not isinstance(record, bytes):
        raise MalformedReply("Cannot list the message shards: an entry in the member's reply has no data.")
    return record


class _SegmentState(t.NamedTuple):
    leader: int
    in_sync_replicas: tuple[int, ...]
    status: int


class _Segment(t.NamedTuple):
    name: str
    number: int
    replicas: tuple[int, ...]
    state: _SegmentState
    layout_reader: Callable[[ByteReader], _SegmentState]


def _read_segment_state_v0_4_5(reader: ByteReader) -> _SegmentState:
    in_sync = reader.read_node_ids()
    reader.read_node_ids()  # the last known in-sync replicas
    reader.read_bytes(4)  # leader epoch
    leader = reader.read_integer(8)
    reader.read_bytes(4 + 8)  # segment epoch, the leader's broker epoch
    return _SegmentState(leader, in_sync, reader.read_integer(4))


def _read_segment_state_v0_4_4(reader: ByteReader) -> _SegmentState:
    state = _read_segment_state_v0_4_0(reader)
    reader.read_bytes(4 + 8 + 8)  # segment epoch, the leader's broker epoch, first offset
    reader.read_node_ids()  # the last known in-sync replicas
    return state


def _read_segment_state_v0_4_0(reader: ByteReader) -> _SegmentState:
    reader.read_bytes(4)  # leader epoch
    return _SegmentState(reader.read_integer(8), reader.read_node_ids(), reader.read_integer(4))


def decode_segment_placement(reader: ByteReader) -> tuple[str, int, tuple[int, ...]]:
    """Read the start of a segment's record: the shard's name, the segment's number and its replicas."""
    name = reader.read_string()
    number = reader.read_integer(4)
    replicas = []
    for _index in range(reader.read_integer(8)):
        reader.read_bytes(8)  # position in the list
        replicas.append(reader.read_integer(8))
        reader.read_string()  # data directory
    return name, number, tuple(replicas)


def _decode_segment(record: bytes) -> _Segment:
    reader = ByteReader(record)
    name, number, replicas = decode_segment_placement(reader)
    for read_layout in (_read_segment_state_v0_4_5, _read_segment_state_v0_4_4, _read_segment_state_v0_4_0):
        state_reader = ByteReader(record, reader.position)
        try:
            state = read_layout(state_reader)
        except MalformedReply:
            continue
        if state_reader.is_at_end() and state.status < _SEGMENT_STATE_COUNT:
            return _Segment(name, number, replicas, state, read_layout)
    raise MalformedReply(
        "The member returned a message shard's segment in a format that this collection cannot read."
    )


def decode_shard(record: bytes, has_topic: bool) -> tuple[str, tuple[str, int]]:
    """Decode a shard record into ``(name, (topic, storage type code))``."""
    reader = ByteReader(record)
    reader.read_string()  # unique id
    name = reader.read_string()
    topic = reader.read_string() if has_topic else ""
    reader.read_bytes(3 * 4 + 4 + 4)  # three segment numbers, status, replica count
    return name, (topic, reader.read_integer(4))
