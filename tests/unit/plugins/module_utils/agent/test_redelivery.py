# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves a subscription's position back after the broker has dropped a message for an absent client."""

import collections
import json
import threading
import time
from urllib.parse import parse_qs

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import redelivery, rewinds
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import crashed_sessions
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.cache_updates import (
    Action,
    Resource,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    decode_subscription,
)

from tests.integration.support.eventually import wait_until

from .fake_broker import FakeBroker, build_list

FILTER, TOPIC = "commands/#", "commands/1"
FAILURE = (
    'subscribe_topic_messages_sent_total{{tenant="default",client_id="{}",path="commands/#",topic_name="{}",'
    'status="failed"}} {}\n'
)


def name_group(client_id, topic=TOPIC):
    return f"directly_sub_{client_id}_{FILTER}_{topic}"


class DroppingBroker(FakeBroker):
    """Every position begins at 5."""

    def __init__(self, server, folder):
        super().__init__(server, folder)
        for client_id in ("device", "second"):
            self.subscribe(client_id, FILTER)
            self.subscriptions[client_id, FILTER]["qos"] = "AtLeastOnce"
        self.delivered_topics, self.commits, self.metrics = [TOPIC], [], ""
        self.offsets, self.reads = collections.defaultdict(lambda: 5), collections.Counter()
        self.is_delivering = threading.Event()  # only then does the broker process a decoy
        self.is_delivering.set()
        server.replies |= {
            "group": self._read_offsets,
            "commit": self._commit,
            "topic/detail": b'{"data": {"sub_list": [{}]}}',
            "subscribe/detail": self._list_entries,
            "metrics": lambda _query: self.metrics.encode(),
        }
        self.duty = self.create(crashed_sessions.CrashedSessions)
        self.redelivery = redelivery.Redelivery(self.duty)
        self.redelivery.start()

    def _read_offsets(self, body):
        group = json.loads(body)["group_name"]
        reply = build_list([{"shard_name": "s", "offset": self.offsets[group]}])
        self.reads[group] += 1
        return reply

    def _commit(self, body):
        self.commits.append(request := json.loads(body))
        self.offsets[request["group_name"]] = request["offsets"][0]["offset"]
        return b"{}"

    def _list_entries(self, query):
        records = self.list_updates(Resource.SUBSCRIPTION)
        own = [
            each
            for each in map(decode_subscription, records)
            if [each.client_id] == parse_qs(query)["client_id"]
        ]
        is_removed = own and own[-1].tenant != "default" and self.is_delivering.is_set()
        entries = {} if is_removed else {topic: {"create_time": 1} for topic in self.delivered_topics}
        return json.dumps({"data": {"sub_data": {"push_subscribe": entries}}}).encode()

    def leave(self, client_id):
        """Return after the first check."""
        self.redelivery.note_departure(client_id)
        wait_until(lambda: self.reads[name_group(client_id)], pause=0.005)

    def drop(self, client_id, offset, topic=TOPIC, is_counted=True):
        self.offsets[name_group(client_id, topic)] = offset + 1
        self.metrics += FAILURE.format(client_id, topic, 1) * is_counted

    def list_rewinds(self, count):
        """Wait for this many commits and for the end of all absences, and return each commit's offset."""
        wait_until(lambda: len(self.commits) >= count and not self.redelivery._absences, pause=0.05)
        time.sleep(0.3)
        return [(each["group_name"], each["offsets"][0]["offset"]) for each in self.commits]


@pytest.fixture
def broker(servers, tmp_path, monkeypatch):
    timing = {"CHECK_SECONDS": (0, 0.5, 1, 1.5), "RETURN_SECONDS": 0.5, "METRICS_REST_FACTOR": 0}
    for name, value in timing.items():
        monkeypatch.setattr(redelivery, name, value)
    return DroppingBroker(servers[1], tmp_path)


@pytest.mark.parametrize("is_counted", [True, False])
def test_only_the_dropped_message_is_delivered_again(broker, is_counted):
    broker.leave("device")
    broker.drop("device", 7, is_counted=is_counted)
    broker.list_rewinds(1)
    offset = {"shard_name": "s", "topic_name": TOPIC, "partition": 0, "offset": 7}
    assert broker.commits == [{"tenant": "default", "group_name": name_group("device"), "offsets": [offset]}]


def test_a_position_that_a_returned_client_has_moved_stays(broker):
    returned_at = time.time()
    broker.leave("device")
    broker.offsets[name_group("device")] = 8
    wait_until(lambda: broker.reads[name_group("device")] > 1, pause=0.01)
    broker.redelivery.note_return("device", returned_at)  # the duty learns of that late
    assert not broker.list_rewinds(0) and not broker.updates


def test_the_subscription_gets_its_delivery_entries_back_after_a_failure_and_another_attempt(
    broker, monkeypatch
):
    monkeypatch.setattr(rewinds, "DECOY_SECONDS", 1)
    broker.is_delivering.clear()
    broker.leave("device")
    broker.drop("device", 7)
    wait_until(lambda: broker.duty.counters["rewind_failed"], pause=0.02)
    created = map(decode_subscription, broker.list_updates(Resource.SUBSCRIPTION, Action.CREATE))
    assert "default" in {each.tenant for each in created} and not broker.commits
    broker.is_delivering.set()
    assert broker.list_rewinds(1) == [(name_group("device"), 7)]


def test_a_client_that_leaves_during_the_rewind_of_another_is_not_missed(broker):
    broker.is_delivering.clear()  # the broker waits for the second client's acknowledgement
    broker.leave("device")
    broker.drop("device", 5, is_counted=False)
    wait_until(lambda: broker.updates, pause=0.02)
    broker.leave("second")
    broker.drop("second", 5, is_counted=False)
    broker.is_delivering.set()
    assert broker.list_rewinds(2) == [(name_group("device"), 5), (name_group("second"), 5)]


def test_a_message_that_is_dropped_after_the_clients_return_is_delivered_again(broker):
    broker.leave("device")
    broker.redelivery.note_return("device", time.time())
    broker.drop("device", 5)
    broker.offsets[name_group("device")] = 9  # the client has got the following messages
    assert broker.list_rewinds(1) == [(name_group("device"), 5)]


def test_a_message_that_is_dropped_before_the_first_check_is_delivered_again_once(broker):
    broker.drop("device", 5)
    broker.leave("device")
    assert broker.list_rewinds(1) == [(name_group("device"), 5)]
    broker.redelivery.note_departure("device")
    assert len(broker.list_rewinds(1)) == 1


@pytest.mark.parametrize("limit, value", [("MAX_POSITIONS", 60), ("MAX_CHECKS", 0)])
def test_no_limit_on_the_checks_hides_a_dropped_message(broker, monkeypatch, limit, value):
    monkeypatch.setattr(redelivery, limit, value)
    broker.delivered_topics = [f"commands/{number}" for number in range(100)]
    broker.redelivery.note_departure("device")
    broker.drop("device", 5, "commands/99")
    assert broker.list_rewinds(1) == [(name_group("device", "commands/99"), 5)]
    assert len(broker.reads) <= value + 2


def test_forged_counts_move_no_position_of_a_connected_client_and_hide_no_drop(broker):
    broker.metrics = FAILURE.format("second", TOPIC, 999) + FAILURE.format("device", TOPIC, 0) + "\n" * 9
    broker.drop("device", 5)
    broker.metrics += FAILURE.format("device", TOPIC, 0) + FAILURE.format("device", TOPIC, "9" * 5000)
    broker.leave("device")
    assert broker.list_rewinds(1) == [(name_group("device"), 5)]
