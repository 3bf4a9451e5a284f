# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that hides the broker's internal topics."""

import re

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import (
    internal_topics as duty_module,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.cache_updates import Resource
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.internal_topics import (
    EVENTS,
    HIDDEN_NAME,
    NAMES,
    STATISTICS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    decode_topic,
    encode_string,
)

from tests.integration.support.eventually import wait_until

from .fake_broker import FakeBroker


@pytest.fixture
def broker(servers, tmp_path, monkeypatch):
    monkeypatch.setattr(duty_module, "RULES_DELAY_SECONDS", 0)
    return FakeBroker(servers[1], tmp_path)


def read_shards(broker):
    topics = (decode_topic(record, reads_shards=True) for record in broker.list_updates(Resource.TOPIC))
    return {topic.name: topic.shard_names for topic in topics}


def test_each_internal_topic_is_renamed_and_closed_to_writes_and_keeps_its_shard(broker):
    duty = broker.create(duty_module.InternalTopics)
    duty.admit()
    for resource in (Resource.TOPIC_REWRITE_RULE, Resource.SCHEMA_BINDING):
        records = b"".join(broker.list_updates(resource))
        assert [name for name in (*NAMES, HIDDEN_NAME) if encode_string(name) not in records] == []
    shards, blocker = read_shards(broker), "placement-center-internal-topics"
    assert shards["$last-will-message"] == {"id$last-will-message-0", blocker}
    assert shards["$SYS/brokers"] == shards[EVENTS] == {f"id{EVENTS}-0", blocker}
    assert shards[HIDDEN_NAME] == {"id$agent-report-info-0"}
    assert "$delay-queue-index" not in shards and not duty.problem


def test_a_starting_broker_gets_the_rules_but_no_changed_topic_that_it_would_store(broker, monkeypatch):
    duty = broker.create(duty_module.InternalTopics)
    answers = iter([True])  # only the gRPC port is open
    monkeypatch.setattr(duty.pod, "is_listening", lambda _port: next(answers, False))
    duty.tick()
    assert len(broker.list_updates(Resource.TOPIC_REWRITE_RULE)) == len(NAMES)
    assert not read_shards(broker).keys() & set(broker.topics)


def assert_statistics_use_the_shard_of_the_events(broker):
    """The broker would count a write to a missing or new shard as a lost message, if that write failed."""
    shards = read_shards(broker)
    assert [name for name in STATISTICS if f"id{EVENTS}-0" not in shards[name]] == []


def test_a_new_broker_has_a_shard_for_its_statistics_before_it_writes_them(broker):
    duty = broker.create(duty_module.InternalTopics)
    duty.admit()
    assert_statistics_use_the_shard_of_the_events(broker)
    broker.server.requests.clear()
    assert duty.tick() is None and not broker.server.requests


def test_clients_wait_for_a_topic_that_is_created_late_until_it_is_hidden(broker):
    broker.topics.remove(EVENTS)
    duty = broker.create(duty_module.InternalTopics, wait_seconds=0)
    admitting = duty.start_thread(duty.admit)
    wait_until(lambda: EVENTS in duty.problem, pause=0.02)
    admitting.join(1.5)
    assert admitting.is_alive() and duty.is_required

    broker.topics.append(EVENTS)
    admitting.join(10)
    assert not admitting.is_alive() and not duty.problem
    assert_statistics_use_the_shard_of_the_events(broker)
    assert "placement-center-internal-topics" in read_shards(broker)[EVENTS]


@pytest.mark.parametrize(
    "topic_filter", ["#", "+", "/#", "//#", "+/#", "/+/#", "//+/#", "+/+/+/+/+", "//+/+/#"]
)
def test_no_usual_filter_matches_the_hidden_name(topic_filter):
    pattern = topic_filter.replace("+", "[^/]+").replace("#", ".*")  # as the server translates a filter
    assert not re.fullmatch(pattern, HIDDEN_NAME)
