# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds topic records, and stores one without its shard, as a race between two nodes does."""

from __future__ import annotations

import secrets
import struct
import time

from tests.integration.support.members.broker_records import MQTT, NO, TENANT, YES, encode_bincode
from tests.integration.support.members.messages import call_grpc, encode_field

ROCKSDB, SOURCE_MQTT = 2, 1
LIMITS = encode_bincode(NO, YES, 1000, 7 * 86400)  # a segment's size, its records, and the retention


def build_topic(
    topic_id: str,
    name: str,
    partitions: int = 1,
    source: int = SOURCE_MQTT,
    is_deleted: bool = False,
    created_at: int = 100,
) -> bytes:
    """Return a topic's record. Its shards are named ``ID-PARTITION``."""
    shards = (part for each in range(partitions) for part in (struct.pack("<I", each), f"{topic_id}-{each}"))
    numbers = struct.pack("<4I", ROCKSDB, source, partitions, 1)
    return encode_bincode(
        topic_id, TENANT, name, numbers, partitions, *shards, LIMITS, YES if is_deleted else NO, created_at
    )


def create_topic_without_shard(host: str, name: str, topic_id: str = "") -> None:
    """Store only the topic's record. ``host`` is the leader of the raft group ``data_0``."""
    record = build_topic(topic_id or secrets.token_hex(10), name, created_at=int(time.time()))
    call_grpc(
        host, f"{MQTT}/CreateTopic", encode_field(1, TENANT) + encode_field(2, name) + encode_field(3, record)
    )
