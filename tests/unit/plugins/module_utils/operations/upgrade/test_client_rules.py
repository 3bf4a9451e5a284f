# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When an update waits for MQTT clients."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients.model import (
    NoBrokerRegistered,
    ProbeFailure,
    ProbeStatus,
    ProbeUnusable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import client_rules

STALLED = ProbeStatus("stalled", None, 30)
DOWN = ProbeStatus("down", ProbeFailure(), 6)
UNUSABLE = ProbeStatus("wrong password", ProbeUnusable())
UNREGISTERED = ProbeStatus("no broker", NoBrokerRegistered())


@pytest.mark.parametrize(
    "status, has_flowed, flowed_earlier, rollback_seconds, expected",
    [
        (ProbeStatus(""), True, True, None, "continue"),
        (ProbeStatus("connecting"), False, False, None, "starting"),
        *((status, False, False, None, "skip") for status in (STALLED, DOWN, UNUSABLE, UNREGISTERED)),
        *((status, True, False, None, "clients_stalled") for status in (STALLED, DOWN, UNUSABLE)),
        *((status, False, True, None, "clients_stalled") for status in (STALLED, DOWN, UNREGISTERED)),
        (UNUSABLE, False, True, None, "skip"),
        (DOWN, True, True, 1, "continue"),
        (DOWN, False, True, 6, "skip"),
        (ProbeStatus("creating topics"), False, False, 10, "skip"),
    ],
)
def test_update_waits_for_stalled_mqtt_traffic_to_resume_only_if_messages_flowed_before(
    status: ProbeStatus, has_flowed: bool, flowed_earlier: bool, rollback_seconds: float | None, expected: str
) -> None:
    check = client_rules.check_clients(status, has_flowed, flowed_earlier, rollback_seconds)
    assert (
        "skip" if check is None else check.wait_reason.code if check.wait_reason else "continue"
    ) == expected
    assert bool(check and check.is_required) == (expected == "clients_stalled")


def test_marker_that_mqtt_messages_flowed_is_equal_for_a_resumed_restart_but_not_another_operation() -> None:
    build = client_rules.build_flow_marker
    assert build("t", "all uid-1 uid-2") == build("t", "all uid-2")
    assert len({build("t", "all uid-1"), build("t", "1 uid-1"), build("t", ""), build("other", "")}) == 4


@pytest.mark.parametrize("rate, seconds", [(20, 1), (1, 1), (0.25, 4)])
def test_client_probe_publishes_less_often_when_the_allowed_write_rate_is_low(
    rate: float, seconds: float
) -> None:
    assert client_rules.compute_publish_interval_seconds(2, rate) == seconds
