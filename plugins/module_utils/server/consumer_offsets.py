# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The committed offsets of MQTT subscribers in RobustMQ 0.4, and the requests for them. Pure."""

from __future__ import annotations

import itertools
import typing as t
from collections.abc import Set as AbstractSet

from . import protocol, records
from .mqtt_records import Subscription
from .protocol import GrpcCall, MalformedReply, encode_message_field, encode_string_field, encode_uint_field
from .shards import ByteReader, decode_protobuf_fields

SHARE_PREFIX = "$share/"
LIST_SHARE_GROUPS = GrpcCall(
    records.RECORD_KINDS[records.SHARE_GROUPS].list_method_path, protocol.encode_frame(b"")
)


class Offset(t.NamedTuple):
    """The position of the next message to deliver from a shard, with the complete stored message."""

    shard: str
    position: int
    message: bytes


class Group(t.NamedTuple):
    """A consumer group."""

    tenant: str
    name: str

    def build_read_request(self) -> GrpcCall:
        """Return the request for this group's offsets. The reply also has those of groups named NAME/..."""
        return GrpcCall(records.GET_OFFSETS_PATH, protocol.encode_request_with_string_fields(*self))

    def build_move_request(self, offset: Offset, position: int) -> GrpcCall:
        """Return the request that moves an offset, provided that this group still has that offset."""
        # In protobuf, the last value of a field wins. Field 6 is the expected position.
        moved = offset.message + encode_uint_field(3, position) + encode_uint_field(6, offset.position)
        entry = (
            encode_string_field(1, self.name)
            + encode_message_field(2, moved)
            + encode_string_field(3, self.tenant)
        )
        return GrpcCall(records.SAVE_OFFSETS_PATH, protocol.encode_frame(encode_message_field(2, entry)))


def decode_offset(message: bytes) -> Offset:
    """Decode one entry of a ``GetOffsetData`` reply, or raise MalformedReply."""
    fields = decode_protobuf_fields(message)
    shard, position = fields.get(2), fields.get(3, 0)
    if not isinstance(shard, bytes) or not isinstance(position, int):
        raise MalformedReply(
            "The member returned a consumer offset in a format that this collection cannot read."
        )
    return Offset(shard.decode(errors="replace"), position, message)


def decode_share_group(record: bytes) -> Group:
    """Return the consumer group of a shared subscription, or raise MalformedReply."""
    reader = ByteReader(record)
    reader.read_string()  # unique id
    return Group(reader.read_string(), reader.read_string())


def list_groups(subscription: Subscription, topics: AbstractSet[str]) -> list[Group]:
    """Return a subscription's consumer groups: one for each topic that its filter matches."""
    text = subscription.topic_filter
    if text.startswith(SHARE_PREFIX):  # one group reads all topics
        return [Group(subscription.tenant, text.removeprefix(SHARE_PREFIX))]
    candidates = topics if "+" in text or "#" in text else topics & {text}
    tenant, client_id = subscription.tenant, subscription.client_id
    return [build_group(tenant, client_id, text, topic) for topic in candidates if _matches(text, topic)]


def build_group(tenant: str, client_id: str, topic_filter: str, topic: str) -> Group:
    """Return the consumer group in which a subscription reads one topic."""
    return Group(tenant, f"directly_sub_{client_id}_{topic_filter}_{topic}")


def _matches(topic_filter: str, topic: str) -> bool:
    for wanted, level in itertools.zip_longest(topic_filter.split("/"), topic.split("/")):
        if wanted == "#":
            return True
        if level is None or wanted not in ("+", level):
            return False
    return True
