# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shortens the retention of the clients' topics to the time in a raft key.

The server stores 7 days in every shard's record, and deletes older messages every ten minutes. This duty
changes only the broker's copy of a record in memory. If the duty fails, messages stay for 7 days.
"""

from __future__ import annotations

import time
from collections.abc import Iterator

from ...server import duties, retention
from ...server.cache_updates import CacheUpdate, Resource
from ...server.shard_records import decode_shard_record
from ...server.shards import LIST_SHARDS
from ..broker_cache import update_cache
from ..broker_records import decode_readable, find_leader
from ..duty import Duty, Pod
from ..grpc import Endpoint
from ..rules.raft_status import METADATA

CHECK_SECONDS, LIST_SECONDS = 60.0, 300.0
# The members' own update for a new shard can arrive after the first round. More rounds would risk returning a
# shard that was just deleted, on which the server's deletion would fail.
ROUNDS = 2


class MessageRetention(Duty):
    """Applies a new time within a minute, and looks for new topics every five minutes."""

    name = duties.MESSAGE_RETENTION
    is_required = False  # without this duty, messages only stay longer

    def __init__(self, pod: Pod) -> None:
        super().__init__(pod)
        self._applied_seconds = retention.DEFAULT_SECONDS  # 0 after a round that has failed
        self._list_at, self._has_seen_port = 0.0, False
        self._rounds_by_shard: dict[int, int] = {}  # by the hash of a shard's unique id

    def tick(self) -> float:
        while not self.pod.admitted.wait(10):  # until then, other duties send the stored shards
            self.report_progress()
        # The server has loaded the stored records when this port opens.
        if not self._has_seen_port:
            self.wait_for_port(self.pod.settings.mqtt_port, 1)
            self._has_seen_port = True
        leader = find_leader(self, METADATA)
        seconds = retention.parse_seconds([leader.read_key(retention.KEY).encode()])
        is_new = seconds != self._applied_seconds
        if is_new or (seconds < retention.DEFAULT_SECONDS and time.monotonic() >= self._list_at):
            earlier, before = {} if is_new else self._rounds_by_shard, self.counters["shards_sent"]
            self._applied_seconds, self._rounds_by_shard = 0, {}
            update_cache(self, self._list_updates(leader, seconds, earlier))
            self._applied_seconds, self._list_at = seconds, time.monotonic() + LIST_SECONDS
            if (count := self.counters["shards_sent"] - before) or is_new:
                self.log(f"set to {seconds} s for {count} shard(s)")
        return CHECK_SECONDS

    def _list_updates(self, leader: Endpoint, seconds: int, earlier: dict[int, int]) -> Iterator[CacheUpdate]:
        for shard in decode_readable(leader.stream(LIST_SHARDS), decode_shard_record):
            has_default = shard.retention_seconds == retention.DEFAULT_SECONDS
            if shard.is_plain and has_default and not shard.topic.startswith("$"):
                rounds = earlier.pop(hash(shard.uid), 0)
                self._rounds_by_shard[hash(shard.uid)] = min(rounds + 1, ROUNDS)
                if rounds < ROUNDS:
                    self.counters["shards_sent"] += 1
                    yield CacheUpdate(Resource.SHARD, shard.encode(seconds))
