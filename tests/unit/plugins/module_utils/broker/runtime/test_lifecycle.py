# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A read that fails during the broker's restart. A real member cannot be made to fail only these calls."""

from __future__ import annotations

import itertools
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Clock, Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.members import Members
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.messages import offsets
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import lifecycle
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.managed_broker import (
    Broker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import (
    DEFAULT_IMAGE,
    ClusterSpec,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

FAILURE = Refused("unknown_fact", "The call failed.")
STATEFULSET = {
    "metadata": {"name": "broker", "namespace": "mq", "uid": "1"},
    "spec": {"template": {"spec": {"containers": [{"name": "broker", "image": DEFAULT_IMAGE}]}}},
}


def build_run_and_members(replies):
    run, mqtt = mock.Mock(), mock.Mock(pods=["pc-1"])
    run.kube.list_objects.return_value.items = []
    run.waiter = Waiter(0, clock=Clock(itertools.count().__next__, lambda _seconds: None))
    mqtt.list_subscriptions.side_effect = replies
    return run, Members(ClusterSpec("mq", "pc", 3, "", PROFILES["v0_4"]), STATEFULSET, mqtt)


def test_offset_rewind_plan_retries_a_failed_read_of_subscriptions():
    assert offsets.plan_rewinds(*build_run_and_members([FAILURE, []]), {}) == []


@pytest.mark.parametrize("is_ready", [True, False])
def test_broker_restart_fails_without_stopping_the_broker_if_consumer_offsets_cannot_be_read(
    monkeypatch, is_ready
):
    monkeypatch.setattr(Broker, "is_ready", is_ready)
    run, members = build_run_and_members(FAILURE)
    with pytest.raises(Refused, match="consumer offsets") as caught:
        lifecycle.restart(run, members, Broker(STATEFULSET, None))
    assert not run.kube.merge_patch.called
    assert ("clients cannot connect" in str(caught.value)) != is_ready
