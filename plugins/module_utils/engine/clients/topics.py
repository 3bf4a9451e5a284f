# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the probe's topics, so that the broker and each member that gets topics store one. Pure.

A client cannot choose where a topic is stored: the server puts each new shard on the registered storage
engine with the fewest shards. The probe therefore creates topics from a fixed list until each engine has one,
and later runs reuse those topics.
"""

from __future__ import annotations

import typing as t
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence

from ...server import engine_role
from ...server.protocol import MalformedReply
from ...server.shards import PROBE_TOPICS, Shard, decode_broker_host

# A topic -> the id of the node that leads each of the topic's partitions.
TopicLeaders: t.TypeAlias = Mapping[str, Sequence[int]]


def find_engines(node_records: Iterable[bytes], member_ids: Collection[int], broker_host: str) -> set[int]:
    """Return which of the members and the probe's broker get new topics.

    If the records have another format, return the members, which keep their role on such a server.
    """
    try:
        nodes = [(engine_role.decode_registration(each), decode_broker_host(each)) for each in node_records]
    except MalformedReply:
        return set(member_ids)
    return {
        node.id
        for node, host in nodes
        if engine_role.ROLE in node.roles and (node.id in member_ids or host == broker_host)
    }


def choose_topics(shards: Iterable[Shard], node_ids: Iterable[int]) -> TopicLeaders:
    """Return existing probe topics that cover as many nodes as possible, at most one for each node."""
    partitions: dict[str, dict[str, Shard]] = defaultdict(dict)
    for shard in sorted(shards):  # the last segment of a shard takes the writes
        partitions[shard.topic][shard.name] = shard

    uncovered = set(node_ids)
    chosen = {}
    for topic in PROBE_TOPICS:
        leaders = [shard.leader for shard in partitions[topic].values()]
        if uncovered.intersection(leaders) and all(shard.available for shard in partitions[topic].values()):
            chosen[topic] = leaders
            uncovered.difference_update(leaders)
    return chosen


def choose_topic_to_create(shards: Sequence[Shard], engine_ids: Collection[int]) -> str | None:
    """Return the next topic to create; None if the unused names cannot cover another engine."""
    existing = {shard.topic for shard in shards}
    unused = [topic for topic in PROBE_TOPICS if topic not in existing]
    covered = {node for leaders in choose_topics(shards, engine_ids).values() for node in leaders}
    load = Counter(node for shard in shards for node in shard.replicas)
    for engine_id in set(engine_ids) - covered:
        topics_placed_elsewhere = sum(max(0, load[engine_id] - load[other]) for other in engine_ids)
        if topics_placed_elsewhere < len(unused):
            return unused[0]
    return None


def count_working_topics(chosen: TopicLeaders, member_ids: Iterable[int]) -> int:
    """Return the most topics that can still deliver messages while one member is down."""
    return max((sum(set(leaders) != {down} for leaders in chosen.values()) for down in member_ids), default=0)
