# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe reaches each storage node with a bounded number of topics."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients import topics
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    PROBE_TOPICS,
    Shard,
)

from tests.unit.plugins.module_utils.agent.node_records import build_record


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
def test_mqtt_probe_creates_topics_only_while_a_new_topic_could_land_on_a_member_that_has_none(
    load: dict[int, int], created_count: int, covered: set[int]
) -> None:
    members = load.keys() - {101}
    shards = [build_shard(f"t{number}", node) for node, count in load.items() for number in range(count)]
    while topic := topics.choose_topic_to_create(shards, members):
        shards.append(build_shard(topic, min(load, key=[shard.leader for shard in shards].count)))
    assert len(shards) - sum(load.values()) == created_count
    assert sorted(topics.choose_topics(shards, members).values()) == [[node] for node in sorted(covered)]


def test_mqtt_probe_picks_one_topic_that_spans_the_members_and_has_no_unavailable_partition() -> None:
    first, second, third = PROBE_TOPICS[:3]
    shards = [build_shard(topic, node) for topic in (first, second, third) for node in (1, 2)]
    assert topics.choose_topics([*shards, build_shard(first, 4, False)], (1, 2)) == {second: [1, 2]}


def test_mqtt_probe_stops_creating_topics_once_the_broker_has_one_if_no_member_gets_new_topics() -> None:
    shards = [build_shard("sensor", 1), build_shard(PROBE_TOPICS[0], 2), build_shard(PROBE_TOPICS[1], 5)]
    assert topics.choose_topic_to_create(shards, {101}) == PROBE_TOPICS[2]
    shards.append(build_shard(PROBE_TOPICS[2], 101))
    assert topics.choose_topic_to_create(shards, {101}) is None
    assert list(topics.choose_topics(shards, {1, 2, 3, 101}).values()) == [[2], [101]]


def test_mqtt_probe_expects_new_topics_only_on_members_with_the_engine_role_and_on_its_own_broker() -> None:
    records = [build_record(1, ("meta",)), build_record(2), build_record(5)]
    records += [build_record(node, ("broker", "engine"), f"b{node}") for node in (101, 102)]
    assert topics.find_engines(records, (1, 2), "b101") == {2, 101}
    assert topics.find_engines([build_record(listeners=6)], (1, 2), "b101") == {1, 2}


@pytest.mark.parametrize("nodes, count", [([101], 1), ([2, 101], 2), ([1, 2, 3], 2), ([1, 2, 3, 101], 3)])
def test_mqtt_probe_expects_all_topics_but_that_of_the_stopped_member_to_keep_delivering(
    nodes: list[int], count: int
) -> None:
    assert topics.count_working_topics({str(node): [node] for node in nodes}, (1, 2, 3)) == count
