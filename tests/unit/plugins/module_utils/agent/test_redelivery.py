# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves a subscription's position back after the broker has dropped a message for an absent client."""

import json
import threading
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import redelivery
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


class DroppingBroker(FakeBroker):
    """Moves the position from 5 to 8 after the first check."""

    def __init__(self, server, folder):
        super().__init__(server, folder)
        self.subscribe("device", "commands/#")
        self.subscriptions["device", "commands/#"]["qos"] = "AtLeastOnce"
        self.offsets, self.commits, self.removes_decoy = [5], [], True
        server.replies |= {
            "group": lambda _body: build_list([{"shard_name": "s", "offset": (self.offsets or [8]).pop()}]),
            "commit": lambda body: self.commits.append(json.loads(body)) or b"{}",
            "topic/detail": b'{"data": {"sub_list": [{}]}}',
            "subscribe/detail": self._list_entries,
        }
        self.duty = self.create(crashed_sessions.CrashedSessions)
        self.redelivery = redelivery.Redelivery(self.duty)
        threading.Thread(target=self.redelivery.run, daemon=True).start()

    def _list_entries(self, _query):
        is_removed = self.removes_decoy and self.list_updates(Resource.TOPIC, Action.DELETE)
        entries = {} if is_removed else {"commands/1": {"create_time": 1}}
        return json.dumps({"data": {"sub_data": {"push_subscribe": entries}}}).encode()

    def wait_for_subscription(self):
        def list_tenants():
            return [
                decode_subscription(each).tenant
                for each in self.list_updates(Resource.SUBSCRIPTION, Action.CREATE)
            ]

        wait_until(list_tenants, lambda tenants: "default" in tenants, pause=0.05)


@pytest.fixture
def broker(servers, tmp_path, monkeypatch):
    for name, value in {"CHECK_SECONDS": (0, 0.1, 0.2), "RETURN_SECONDS": 0.5, "DECOY_SECONDS": 2}.items():
        monkeypatch.setattr(redelivery, name, value)
    return DroppingBroker(servers[1], tmp_path)


def test_only_the_dropped_message_is_delivered_again(broker):
    broker.redelivery.note_departure("device")
    broker.wait_for_subscription()
    time.sleep(1)
    group = "directly_sub_device_commands/#_commands/1"
    assert broker.commits == [
        {"tenant": "default", "group_name": group, "offsets": [{"shard_name": "s", "offset": 7}]}
    ]


def test_a_position_that_a_returned_client_has_moved_stays(broker):
    returned_at = time.time()
    broker.redelivery.note_departure("device")
    wait_until(lambda: [method for method, _body in broker.server.requests].count("group") > 1, pause=0.01)
    broker.redelivery.note_return("device", returned_at)  # the duty learns of that late
    time.sleep(1)
    assert not broker.updates and not broker.commits


def test_the_subscription_gets_its_delivery_entries_back_after_a_failure(broker):
    broker.removes_decoy = False
    broker.redelivery.note_departure("device")
    broker.wait_for_subscription()
    assert not broker.commits
