# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe reaches each member with a bounded number of topics."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.clients import topics
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    PROBE_TOPICS,
    Shard,
)


def build_shard(topic: str, node: int, available: bool = True) -> Shard:
    return Shard(f"{topic}-{node}", topic, 0, node, (node,), (node,), available)


@pytest.mark.parametrize(
    "load, created_count, covered",
    [
        ({1: 7, 2: 0, 3: 0, 101: 0}, 22, {1, 2, 3}),
        ({1: 7, 2: 0, 3: 0, 4: 0, 5: 0, 101: 0}, 36, {1, 2, 3, 4, 5}),
        ({1: 30, 2: 29, 3: 29, 101: 29}, 4, {1, 2, 3}),
        ({1: 500, 2: 500, 3: 0, 101: 500}, 1, {3}),
        ({1: 500, 2: 500, 3: 500, 101: 0}, len(PROBE_TOPICS), set()),
    ],
)
def test_topics_are_created_only_while_they_can_cover_a_member(
    load: dict[int, int], created_count: int, covered: set[int]
) -> None:
    members = load.keys() - {101}
    shards = [build_shard(f"t{number}", node) for node, count in load.items() for number in range(count)]
    while topic := topics.choose_topic_to_create(shards, members):
        shards.append(build_shard(topic, min(load, key=[shard.leader for shard in shards].count)))
    assert len(shards) - sum(load.values()) == created_count
    assert sorted(topics.choose_topics(shards, members).values()) == [[node] for node in sorted(covered)]


def test_one_topic_with_partitions_covers_several_members_unless_one_is_unavailable() -> None:
    first, second, third = PROBE_TOPICS[:3]
    shards = [build_shard(topic, node) for topic in (first, second, third) for node in (1, 2)]
    assert topics.choose_topics([*shards, build_shard(first, 4, False)], (1, 2)) == {second: [1, 2]}
