# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The call ``UpdateCache``, which changes a record in one node's memory and not in raft. Pure."""

from __future__ import annotations

import enum
import typing as t
from collections.abc import Iterable, Iterator

from .protocol import GrpcCall, encode_frame, encode_message_field, encode_uint_field

PATH = "/broker.BrokerService/UpdateCache"
MAX_BATCH_RECORDS = 200
MAX_BATCH_BYTES = 1 << 18


class Resource(enum.IntEnum):
    """The kind of a record."""

    SESSION = 0
    SUBSCRIPTION = 2
    TOPIC = 3
    SCHEMA = 5
    SCHEMA_BINDING = 6
    SHARD = 9
    SEGMENT = 10
    TOPIC_REWRITE_RULE = 16


class Action(enum.IntEnum):
    """What the broker does with a record. For most kinds, CREATE also replaces, and UPDATE does nothing."""

    CREATE = 0
    UPDATE = 1
    DELETE = 2


class CacheUpdate(t.NamedTuple):
    """One change. ``record`` has the format in which the members list it."""

    resource: Resource
    record: bytes
    action: Action = Action.CREATE


def build_requests(updates: Iterable[CacheUpdate]) -> Iterator[GrpcCall]:
    """Yield the updates in batches of a bounded size, in their order."""
    batch, count = bytearray(), 0
    for resource, record, action in updates:
        fields = encode_uint_field(2, action) + encode_uint_field(3, resource)
        batch += encode_message_field(1, fields + encode_message_field(4, record))
        count += 1
        if count == MAX_BATCH_RECORDS or len(batch) >= MAX_BATCH_BYTES:
            yield GrpcCall(PATH, encode_frame(bytes(batch)))
            batch, count = bytearray(), 0
    if count:
        yield GrpcCall(PATH, encode_frame(bytes(batch)))
