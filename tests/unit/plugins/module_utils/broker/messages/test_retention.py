# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option ``message_retention``, its plan, and the stored value."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.settings import Settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.messages.retention import (
    decide_retention,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.managed_broker import (
    Broker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.option_spelling import (
    normalize_option,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import duties, retention

DAY, WEEK = 86400, 604800


def build_broker(*command):
    container = {"name": "broker", "command": [*command, "server"]}
    return Broker({"spec": {"template": {"spec": {"containers": [container]}}}}, None)


BROKER_WITH_DUTY = build_broker("agent", Settings([duties.MESSAGE_RETENTION]).format())
BROKER_WITHOUT_DUTY = build_broker()


@pytest.mark.parametrize(
    "value, canonical", [("10m", "10m"), (" 1D12h", "36h"), ("1 week", "7d"), ("601s", "601s")]
)
def test_message_retention_option_with_a_time_unit_is_accepted_and_normalized(value, canonical):
    assert normalize_option("message_retention", value) == canonical


@pytest.mark.parametrize(
    "value", [0, "0d", -1, "-1d", 86400, "86400", 1.5, True, "9m", "8d", "600.5s", "1y", "", ["1d"]]
)
def test_message_retention_option_without_a_time_unit_or_out_of_range_is_rejected(value):
    with pytest.raises(BadInput) as caught:
        normalize_option("message_retention", value)
    assert caught.value.reason == "bad_input"


@pytest.mark.parametrize(
    "stored, option, broker, seconds, restarts, deletes",
    [
        (WEEK, None, BROKER_WITHOUT_DUTY, WEEK, False, []),
        (WEEK, "7d", BROKER_WITHOUT_DUTY, WEEK, False, []),
        (WEEK, "1d", BROKER_WITHOUT_DUTY, DAY, True, [True]),
        (DAY, None, BROKER_WITHOUT_DUTY, DAY, True, [True]),
        (WEEK, "1d", None, DAY, False, [True]),
        (WEEK, "1d", BROKER_WITH_DUTY, DAY, False, [True]),
        (DAY, None, BROKER_WITH_DUTY, DAY, False, []),
        (DAY, "1d", BROKER_WITH_DUTY, DAY, False, []),
        (DAY, "7d", BROKER_WITH_DUTY, WEEK, False, [False]),
    ],
)
def test_message_retention_plan_announces_deletions_and_restarts_only_a_broker_that_cannot_apply_it(
    stored, option, broker, seconds, restarts, deletes
):
    plan = decide_retention(stored, option, broker, is_on_broker=True)
    assert (plan.seconds, plan.needs_duty) == (seconds, restarts)
    assert ["deletes" in line for line in plan.describe()] == deletes


def test_shortening_message_retention_is_rejected_while_topics_are_stored_on_members():
    with pytest.raises(Refused) as caught:
        decide_retention(WEEK, "1d", BROKER_WITH_DUTY, is_on_broker=False)
    assert caught.value.reason == "messages_on_members"
    assert decide_retention(DAY, "1d", BROKER_WITHOUT_DUTY, is_on_broker=False) == (DAY, DAY, False)


@pytest.mark.parametrize("values", [[], [b"seconds=599;"], [b"seconds=604801;"], [b"\xff"]])
def test_message_retention_defaults_to_seven_days_if_the_stored_value_is_missing_or_invalid(values):
    assert retention.parse_seconds(values) == WEEK
