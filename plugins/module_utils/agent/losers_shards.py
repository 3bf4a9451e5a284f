# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the shards that have a topic's messages, although their record lost the race to create the topic."""

from __future__ import annotations

from collections.abc import Iterable

from ..server import shard_records, shards
from ..server.mqtt_records import TENANT, StoredTopic, Topic
from .broker_records import decode_readable
from .broker_topics import Names
from .duty import Duty
from .grpc import TIMEOUT_SECONDS, Endpoint, NoAnswer
from .rules.raft_status import METADATA
from .volume.own_shards import read_offsets

# The nodes that race to create a topic are done within this time, and their clocks differ by less. An older
# shard with the topic's name belonged to a topic that has been deleted.
RACE_SECONDS = 60


class LosersShards:
    """Asks once for each shard that no topic names whether the shard has messages."""

    def __init__(self, duty: Duty) -> None:
        self._duty = duty
        self._examined: set[int] = set()  # the hashes of the shards' names
        self._created_at: dict[int, dict[str, int]] = {}  # by the hash of a topic's name, and by shard

    def find(self, topic: Topic) -> list[str]:
        """Return the losers' shards that have messages of this topic."""
        times = self._created_at.get(hash(topic.name), {})
        return [name for name, at in times.items() if abs(at - topic.created_at) <= RACE_SECONDS]

    def update(self, topics: Iterable[StoredTopic], existing: Names, leader: Endpoint) -> None:
        """Examine the new shards, or raise CallFailed. ``leader`` leads the shards' raft group."""
        unnamed, shared_names = dict(existing), set()
        for stored in topics:
            for name in stored.storage.shard_names:
                unnamed.pop(name, None)
            if stored.topic.tenant != TENANT:  # a shard's record does not name the tenant
                shared_names.add(hash(stored.topic.name))
        self._examined &= set(map(hash, unnamed))
        if len(self._examined) < len(unnamed):
            self._examine(unnamed, leader)
        for name_hash in shared_names:
            self._created_at.pop(name_hash, None)

    def _examine(self, unnamed: Names, leader: Endpoint) -> None:
        broker = self._duty.pod.connect(self._duty.pod.settings.grpc_port)
        view, down = leader.read_status().get(METADATA), set[Endpoint]()
        members = {node: Endpoint(address) for node, address in (view.nodes if view else {}).items()}
        segments = Endpoint(leader.address).stream(shards.LIST_SEGMENTS)
        for name, _number, replicas in decode_readable(segments, _decode_placement):
            node = members.get(replicas[0], broker) if replicas else broker
            if name not in unnamed or hash(name) in self._examined or node in down:
                continue
            try:
                offsets = read_offsets(node, name, TIMEOUT_SECONDS)
            except NoAnswer:
                down.add(node)
                continue
            if offsets and offsets.end > offsets.start:
                records = leader.stream(shard_records.build_read_request(name))
                for shard in decode_readable(records, shard_records.decode_shard_record):
                    if shard.name == name:
                        self._created_at.setdefault(hash(shard.topic), {})[name] = shard.created_at
            if offsets:
                self._examined.add(hash(name))
            self._duty.report_progress()


def _decode_placement(record: bytes) -> tuple[str, int, tuple[int, ...]]:
    return shards.decode_segment_placement(shards.ByteReader(record))
