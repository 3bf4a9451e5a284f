# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a shard's messages from a server's storage engine port. Pure.

Unlike the admin API, that port shows whether a client has written a message, and limits the size of a reply.
A frame has a header and a body in the format of rkyv 0.8: the root comes last, and pointers are relative.
"""

from __future__ import annotations

import json
import struct
import typing as t
from collections.abc import Callable, Iterable

from .admin_lists import Row
from .protocol import MalformedReply
from .shards import ByteReader

SHARD_PATH = "/api/storage-engine/shard/list"  # of the admin API
PAGE_MESSAGES, PAGE_BYTES = 50, 1 << 18  # a reply always has one message, whose properties do not count
_MAX_FRAME_BYTES = 1 << 24
_REQUEST, _READ = 1, 1  # the kind of a frame, and of a request
_LIST = struct.Struct("<iI")  # the distance to the first element, and the number of elements
_REPLY_HEADER_BYTES = 24


class Message(t.NamedTuple):
    """A stored message."""

    offset: int
    servers_payload: bytes | None  # None unless the server itself is the author


def build_shard_body(shard_name: str) -> bytes:
    """Return the request for a shard's row."""
    return json.dumps({"shard_name": shard_name}).encode()


def find_offsets(rows: Iterable[Row], shard_name: str) -> range:
    """Return the offsets that can have messages; none if the server does not know the shard yet."""
    for shard in [row["shard_info"] for row in rows]:
        if shard["shard_name"] == shard_name:
            return range(shard["offset"]["start_offset"], shard["offset"]["end_offset"] + 1)
    return range(0)


def build_request(shard_name: str, offset: int) -> bytes:
    """Return the frame that asks for a page of messages, from an offset on."""
    name = shard_name.encode()
    if len(name) <= 8:
        body, string = b"", name.ljust(8, b"\xff")
    else:
        body = name + bytes(-len(name) % 8)
        string = struct.pack("<Ii", len(name) & 0x3F | 0x80 | len(name) >> 6 << 8, -len(body))
    # Of the filter's time, offset, key and tag, only the offset is set.
    query = string + struct.pack("<24x?7xQ24xQQ", True, offset, PAGE_BYTES, PAGE_MESSAGES)
    body += query + _LIST.pack(-len(query), 1)
    return struct.pack(">IBIBI", 1 + len(body), _REQUEST, 1, _READ, len(body)) + body


def read_reply(read: Callable[[int], bytes]) -> list[Message]:
    """Return the messages of the next frame, or raise MalformedReply.

    :param read: returns this many bytes of the connection; fewer if it has ended.
    """
    size = int.from_bytes(read(4), "big")
    if size > _MAX_FRAME_BYTES:
        raise MalformedReply(f"The storage engine's reply is too long: {size} bytes.")
    frame = ByteReader(read(size + 9), 1)
    header, body = (frame.read_bytes(int.from_bytes(frame.read_bytes(4), "big")) for _part in range(2))
    if len(header) != _REPLY_HEADER_BYTES or header[0] != _READ or header[4]:
        raise MalformedReply("The storage engine has rejected the read.")
    records = (_read_list(body, at, 1) for at in _read_list(body, len(body) - _LIST.size, _LIST.size))
    return [_decode_message(body[each.start : each.stop]) for each in records]


def _read_list(body: bytes, position: int, element_bytes: int) -> range:
    """Return the positions of a list's elements."""
    distance, count = _LIST.unpack(ByteReader(body, max(0, position)).read_bytes(_LIST.size))
    elements = range(position + distance, position + distance + count * element_bytes, element_bytes)
    if not 0 <= elements.start <= elements.stop <= position:
        raise MalformedReply("The storage engine's reply has a list outside the reply.")
    return elements


def _decode_message(record: bytes) -> Message:
    """Decode a record. Every message of an MQTT client has protocol data, which names the client."""
    reader = ByteReader(record)
    offset, _shard, _segment = reader.read_integer(8), reader.read_string(), reader.read_bytes(4)
    if any(reader.read_bytes(3)):  # it has headers, a key or tags
        return Message(offset, None)
    reader.read_bytes(20)  # two times, and a checksum
    has_protocol_data = reader.read_integer(1)
    return Message(offset, None if has_protocol_data else reader.read_bytes(reader.read_integer(8)))
