# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the topics that the broker has failed to create, from two of the server's totals. Pure.

The server has no such count. But it counts its calls of ``CreateTopic``, also the failed ones, and the shards
that it has created. Each successful creation of a topic ends with one shard for each partition.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Iterable

MAX_BYTES = 1 << 20  # both totals come long before this position
_CALLS = b"\n# TYPE grpc_client_call_duration_ms "
_TOPIC_CALLS = b'grpc_client_call_duration_ms_count{service="MqttService",method="CreateTopic"}'
_SHARD_CALLS = b'storage_engine_ops_total{operation="create_shard"}'
_FAILED_SHARD_CALLS = b'storage_engine_ops_fail_total{operation="create_shard"}'


class Totals(t.NamedTuple):
    """What the server has done since its start."""

    started_topics: int
    created_shards: int


def parse_totals(chunks: Iterable[bytes]) -> Totals | None:
    """Read the start of the server's metrics. Return None if the server does not have these totals.

    A client can forge lines, because the server does not escape topic names and client IDs. But the server
    lists its metrics in the order of their first use, and uses these before it admits a client. So nothing
    after the metric of the calls is read.
    """
    text = b""
    for chunk in chunks:
        text += chunk
        start = text.find(_CALLS)
        if start >= 0 and (end := text.find(b"\n#", start + 1)) >= 0:
            topics, shards, failed = (
                re.search(rb"\n%s (\d+)\n" % re.escape(series), text[: end + 1])
                for series in (_TOPIC_CALLS, _SHARD_CALLS, _FAILED_SHARD_CALLS)
            )
            if shards and failed:
                return Totals(int(topics[1]) if topics else 0, int(shards[1]) - int(failed[1]))
            break
        if len(text) > MAX_BYTES:
            break
    return None


class FailureCount:
    """Compares readings that are further apart than one creation can last, so it never counts too many."""

    def __init__(self, first: Totals, partitions: int) -> None:
        self.value = 0
        self._partitions, self._previous = partitions, first
        # The server's start has checked the shards of its own topics, so this is usually negative.
        self._explained_shards = self._count_missing_shards(first, first)

    def add_reading(self, totals: Totals) -> None:
        """Count the creations that began before the previous reading, and still have no shards."""
        missing = self._count_missing_shards(self._previous, totals)
        if missing > self._explained_shards:
            self.value -= (self._explained_shards - missing) // self._partitions  # rounds the count up
            self._explained_shards = missing
        # Shards can have other origins, which must not hide later failures.
        self._explained_shards = min(self._explained_shards, self._count_missing_shards(totals, totals))
        self._previous = totals

    def _count_missing_shards(self, started: Totals, finished: Totals) -> int:
        return started.started_topics * self._partitions - finished.created_shards
