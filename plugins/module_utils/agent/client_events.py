# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the events of the broker's clients."""

from __future__ import annotations

import typing as t

from ..server import client_events
from ..server.client_events import Event
from ..server.internal_topics import EVENTS
from .broker_cache import update_cache
from .broker_records import read_topics
from .duty import Duty
from .grpc import CallFailed


class EventReader:
    """Reads each event once. Every method raises CallFailed."""

    def __init__(self, duty: Duty, history: int = 0) -> None:
        """Begin with this many past events of each shard. The MQTT port must be open."""
        self._broker = duty.pod.connect(duty.pod.settings.http_port)
        topic = read_topics(duty, [EVENTS]).get(EVENTS)
        if not topic:
            raise CallFailed(f"the members store no readable topic {EVENTS}")
        shards = topic.shard_names
        update_cache(duty, map(client_events.build_reader_topic, shards))
        self._offsets: dict[str, int] = {}
        for shard in shards:
            last = max((row["offset"] for row in self._read_rows(shard, client_events.END)), default=-1)
            self._offsets[shard] = max(0, last + 1 - history)

    def read(self) -> t.Iterator[Event]:
        """Yield the new events. Those of different shards are not in the order of their times."""
        for shard in self._offsets:
            count = client_events.MAX_ROWS
            while count == client_events.MAX_ROWS:
                count = 0
                for row in self._read_rows(shard, self._offsets[shard]):
                    if row["offset"] >= self._offsets[shard]:
                        self._offsets[shard], count = row["offset"] + 1, count + 1
                        if event := client_events.decode_event(row):
                            yield event

    def _read_rows(self, shard: str, offset: int) -> t.Iterator[dict[str, t.Any]]:
        return self._broker.stream_rows(client_events.READ_PATH, client_events.build_read_body(shard, offset))
