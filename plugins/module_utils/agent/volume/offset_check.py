# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves each stored consumer offset that is past the end of its shard back to that end.

The offsets are in raft, and survive when the broker's volume loses writes. A subscriber would then skip new
messages until its shard has reached the offset again. This covers the shards that only the broker stores.
"""

from __future__ import annotations

import contextlib
import itertools
import zlib
from collections.abc import Iterator

from ...server import consumer_offsets, mqtt_records
from ...server.broker_volume import SECOND_OFFSET_GROUP
from ...server.consumer_offsets import SHARE_PREFIX, Group
from ...server.protocol import MalformedReply
from ...server.shards import ByteReader, decode_protobuf_fields
from ..duty import Duty
from ..grpc import LIST_TIMEOUT_SECONDS, CallFailed, Endpoint
from ..leaders import Leaders
from ..rules.offset_queries import OffsetQuery, list_queries
from ..rules.raft_status import METADATA, OFFSET
from .shard_check import ShardEnds

BATCH_RECORDS = 200
WINDOW_BITS = 10  # neighbouring records are the most alike


def move_offsets(duty: Duty, leaders: Leaders, ends: ShardEnds) -> None:
    """Move the offsets and log the result, or raise CallFailed. Repeating this is safe."""
    member = leaders.find(METADATA)
    if SECOND_OFFSET_GROUP in member.read_status():
        duty.log("the consumer offsets are not checked, because they are in several raft groups")
        return
    leader = leaders.find(OFFSET)
    try:
        for query in _list_all_queries(member, {topic.partition("/")[0] for topic in ends.topics.values()}):
            if all(query.prefix):  # the server rejects an empty name
                duty.counters["offsets_moved"] += _move_past_end(duty, leader, query, ends)
            duty.report_progress()
    except MalformedReply as error:
        raise CallFailed(f"the consumer offsets at {leader.address}: {error}") from error
    duty.log(f"moved {duty.counters['offsets_moved']} consumer offset(s) back to the last stored message")


def _list_all_queries(member: Endpoint, first_levels: set[str]) -> Iterator[OffsetQuery]:
    # The queries can outlast a list's timeout, so they use a copy of the list. Compression keeps it small.
    batches, shared = list[bytes](), set[OffsetQuery]()
    records = member.stream(mqtt_records.build_request("ListSubscribe"))
    while batch := list(itertools.islice(records, BATCH_RECORDS)):
        packed = bytearray()
        for record in batch:
            with contextlib.suppress(MalformedReply):
                tenant, client_id, topic_filter, *_rest = mqtt_records.decode_subscription(record)
                if topic_filter.startswith(SHARE_PREFIX):
                    shared.update(list_queries(tenant, client_id, topic_filter, ()))
                else:
                    packed += b"".join(map(mqtt_records.encode_string, (tenant, client_id, topic_filter)))
        batches.append(zlib.compress(packed, wbits=WINDOW_BITS))
    for record in member.stream(mqtt_records.build_request("ListConnectors")):
        with contextlib.suppress(MalformedReply):
            reader = ByteReader(record)
            shared.add(OffsetQuery(Group(reader.read_string(), reader.read_string())))  # the connector's name
    yield from shared
    for reader in map(ByteReader, map(zlib.decompress, batches)):
        while not reader.is_at_end():
            yield from list_queries(
                reader.read_string(), reader.read_string(), reader.read_string(), first_levels
            )


def _move_past_end(duty: Duty, leader: Endpoint, query: OffsetQuery, ends: ShardEnds) -> int:
    """Return how many offsets were moved. Each write has an effect only if its group has that offset."""
    past_end = [
        offset.message
        for offset in map(consumer_offsets.decode_offset, leader.stream(query.prefix.build_read_request()))
        if offset.position > ends.positions.get(offset.shard, offset.position)
    ]
    moved = 0
    for offset in map(consumer_offsets.decode_offset, past_end):
        group = query.derive_group(ends.topics[offset.shard])
        reply = leader.call(
            group.build_move_request(offset, ends.positions[offset.shard]), LIST_TIMEOUT_SECONDS
        )
        moved += decode_protobuf_fields(reply).get(1) == 1
        duty.report_progress()
    return moved
