# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the shards that only the broker stores: records from a member, and offsets from the broker."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from ...server import shards
from ...server.broker_volume import BROKER_ID
from ...server.protocol import MalformedReply
from ...server.shards import OffsetRange
from ..grpc import LIST_TIMEOUT_SECONDS, CallFailed, Endpoint


def list_segments(member: Endpoint) -> Iterator[tuple[str, bytes]]:
    """Yield the name and the record of each first segment whose only replica is the broker."""
    for record in member.stream(shards.LIST_SEGMENTS):
        with contextlib.suppress(MalformedReply):  # a record of an unknown format is left alone
            name, number, replicas = shards.decode_segment_placement(shards.ByteReader(record))
            if name and (number, replicas) == (0, (BROKER_ID,)):
                yield name, record


def list_shards(member: Endpoint) -> Iterator[tuple[str, str, bytes]]:
    """Yield the name, the topic and the record of each shard that is stored in RocksDB."""
    for record in member.stream(shards.LIST_SHARDS):
        with contextlib.suppress(MalformedReply):
            name, (topic, storage) = shards.decode_shard(record, has_topic=True)
            if storage == shards.STORAGE_ROCKSDB:
                yield name, topic, record


def read_offsets(
    broker: Endpoint, name: str, timeout_seconds: float = LIST_TIMEOUT_SECONDS
) -> OffsetRange | None:
    """Return a shard's offsets; None if the server does not know the shard, or has no offsets for it."""
    reply = broker.call(shards.build_offsets_request(name), timeout_seconds)
    try:
        return shards.decode_offsets([reply])
    except MalformedReply as error:
        raise CallFailed(f"QueryReplicaLeo at {broker.address}: {error}") from error
