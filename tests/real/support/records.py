# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a broker's records from one member's own store, without the collection's code."""

from __future__ import annotations

import itertools
import typing as t
from collections.abc import Iterator

from tests.integration.support.members.raw_grpc import _call, _encode_field, list_values

TENANT = "default"
GRPC_PORT = 1228


def list_users(member: str) -> bytes:
    """Return the undecoded list of MQTT users, in which names are plain text."""
    return _call(
        f"{member}:{GRPC_PORT}", "ListUser", _encode_field(1, TENANT), "/meta.service.mqtt.MqttService", 30
    )


def list_acl_names(member: str) -> list[str]:
    """Return the names of the ACLs. They are read by key, because only the leader answers ``ListAcl``."""
    return list_values(member, f"/meta/mqtt/acl/{TENANT}/")


def read_offset(member: str, group: str) -> int:
    """Return the sum of a consumer group's committed offsets; 0 if the group has none."""
    reply = _call(
        f"{member}:{GRPC_PORT}",
        "GetOffsetData",
        _encode_field(1, TENANT) + _encode_field(2, group),
        timeout=30,
    )
    entries = [dict(_decode(value)) for _number, value in _decode(reply)]
    return sum(entry.get(3, 0) for entry in entries)


def _decode(message: bytes) -> Iterator[tuple[int, t.Any]]:
    """Yield the number and value of each field of a protobuf message that has only integers and bytes."""
    stream = iter(message)
    while key := _read_varint(stream):
        value = _read_varint(stream)
        yield key >> 3, bytes(itertools.islice(stream, value)) if key & 7 == 2 else value


def _read_varint(stream: Iterator[int]) -> int:
    """Return the next integer; 0 at the end of the stream."""
    value = 0
    for position, byte in enumerate(stream):
        value |= (byte & 127) << 7 * position
        if byte < 128:
            break
    return value
