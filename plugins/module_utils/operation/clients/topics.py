# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the probe's topics, so that each member stores one of them. Pure.

A client cannot choose where a topic is stored: the server puts each new shard on the node with the fewest
shards. The probe therefore creates topics from a fixed list until each member has one, and later runs reuse
those topics.
"""

from __future__ import annotations

import typing as t
from collections import Counter, defaultdict

from ...server.shards import PROBE_TOPICS, Shard

# A topic -> the id of the node that leads each of the topic's partitions.
TopicLeaders: t.TypeAlias = t.Mapping[str, t.Sequence[int]]


def choose_topics(shards: t.Iterable[Shard], member_ids: t.Iterable[int]) -> TopicLeaders:
    """Return existing probe topics that cover as many members as possible, at most one for each member."""
    partitions: dict[str, dict[str, Shard]] = defaultdict(dict)
    for shard in sorted(shards):  # the last segment of a shard takes the writes
        partitions[shard.topic][shard.name] = shard

    uncovered = set(member_ids)
    chosen = {}
    for topic in PROBE_TOPICS:
        leaders = [shard.leader for shard in partitions[topic].values()]
        if uncovered.intersection(leaders) and all(shard.available for shard in partitions[topic].values()):
            chosen[topic] = leaders
            uncovered.difference_update(leaders)
    return chosen


def choose_topic_to_create(shards: t.Sequence[Shard], member_ids: t.Collection[int]) -> str | None:
    """Return the next topic to create; None if the unused names cannot cover another member."""
    existing = {shard.topic for shard in shards}
    unused = [topic for topic in PROBE_TOPICS if topic not in existing]
    covered = {node for leaders in choose_topics(shards, member_ids).values() for node in leaders}
    load = Counter(node for shard in shards for node in shard.replicas)
    for member_id in set(member_ids) - covered:
        topics_placed_elsewhere = sum(max(0, load[member_id] - load[other]) for other in member_ids)
        if topics_placed_elsewhere < len(unused):
            return unused[0]
    return None
