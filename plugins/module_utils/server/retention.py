# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long RobustMQ 0.4 keeps messages, and the requests that change that time. Pure.

The server has no setting for the time, and cannot change it in a stored shard.
The agent's duty ``message-retention`` therefore shortens it in the broker's memory.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..base.timing import MAX_RETENTION_SECONDS, MIN_RETENTION_SECONDS
from . import protocol
from .mqtt_records import TENANT, build_request, encode_string
from .profiles import Profile
from .protocol import GrpcCall
from .shards import LAST_WILLS, RETAINED_MESSAGES, STORAGE_ROCKSDB

DEFAULT_SECONDS = MAX_RETENTION_SECONDS
UNLIMITED_SECONDS = 100 * 365 * 86400
KEY = "placement-center-retention"
PERMANENT_TOPICS = (RETAINED_MESSAGES, LAST_WILLS)
_VALUE = re.compile(rb"seconds=([1-9][0-9]{2,5});")
_SOURCE_SYSTEM = 0


def build_read_request(profile: Profile) -> GrpcCall:
    """Return the request for the values that ``parse_seconds`` takes."""
    return GrpcCall(f"{profile.kv_service}/GetPrefix", protocol.encode_request_with_string_fields(KEY))


def parse_seconds(values: Iterable[bytes]) -> int:
    """Return the stored retention. This ignores a value that is not valid."""
    match = _VALUE.search(b"".join(values))
    return (
        int(match[1])
        if match and MIN_RETENTION_SECONDS <= int(match[1]) <= DEFAULT_SECONDS
        else DEFAULT_SECONDS
    )


def build_write_request(profile: Profile, seconds: int) -> GrpcCall:
    """Return the request that stores the retention for the broker's agent."""
    return GrpcCall(f"{profile.kv_service}/Set", protocol.encode_kv_set_request(KEY, f"seconds={seconds};"))


def build_permanent_topic_request(name: str, topic_id: str, now: int) -> GrpcCall:
    """Return the request for a system topic's record. A starting broker creates the shard from the record."""
    record = [
        *map(encode_string, (topic_id, TENANT, name)),
        *(number.to_bytes(4, "little") for number in (STORAGE_ROCKSDB, _SOURCE_SYSTEM)),
        (1).to_bytes(4, "little") * 2,  # partitions and replicas
        (1).to_bytes(8, "little") + bytes(4) + encode_string(f"{topic_id}-0"),  # the shard of partition 0
        bytes(2),  # no limit for a segment's size or for the number of records
        UNLIMITED_SECONDS.to_bytes(8, "little"),
        bytes(1),  # not marked for deletion
        now.to_bytes(8, "little"),
    ]
    return build_request("CreateTopic", TENANT, name, b"".join(record))
