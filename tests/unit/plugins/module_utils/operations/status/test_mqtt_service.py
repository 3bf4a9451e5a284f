# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What status reports about failed writes, and about a requested probe that cannot run."""

from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import WaitResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.messages.message_risk import (
    FailureCounter,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status import (
    mqtt_service,
    run,
)

from ...cluster.test_evaluation import LIMITS, build_three_members

OBSERVATION = build_three_members()


@pytest.fixture
def check(monkeypatch):
    """Return a function that checks a user's own broker, whose probe ends with this failure."""
    members = mock.Mock(**{"mqtt.list_brokers.return_value": []})
    monkeypatch.setattr(mqtt_service, "build_members", lambda *_arguments: members)
    for name in ("check_broker_count", "check_published_password", "check_access_rules"):
        monkeypatch.setattr(mqtt_service.findings, name, lambda _mqtt: [])

    def check_service(failure=None, failed_writes=0):
        counters = {"broker": FailureCounter("process", failed_writes)}
        monkeypatch.setattr(mqtt_service.message_watch, "read_failure_counters", lambda *_arguments: counters)
        probe = mock.Mock(misdelivered_count=0)
        probe.get_status.return_value = model.ProbeStatus(str(failure), failure)
        monkeypatch.setattr(
            mqtt_service, "_run_probe", lambda *_arguments: (probe, mqtt_service._watch_probe(probe))
        )
        ctx = mock.Mock(options=ModuleOptions(probe=failure is not None), check_mode=False)
        return mqtt_service.check_mqtt_service(ctx, mock.Mock(), OBSERVATION, {}, None, None)

    return check_service


def build_result(status):
    """Return the result of a run without ``must_pass``, on healthy members."""
    health = evaluation.add_broker_problems(evaluation.evaluate_health(OBSERVATION, LIMITS), status.problems)
    waited = WaitResult((OBSERVATION, health), True, False, 0)
    return run._build_result_or_fail(waited, health, {}, [], ModuleOptions(wait_timeout=0))


@pytest.mark.parametrize("kind", [model.ProbeUnusable, model.NoBrokerRegistered])
def test_status_fails_if_the_requested_probe_cannot_run(check, kind):
    status = check(kind("The cause."))
    assert status.messages_flow is None and status.describe() == ["MQTT messages: NOT tested"]
    with pytest.raises(Refused, match="The cause") as raised:
        build_result(status)
    assert raised.value.reason == "clients_not_measured"


def test_status_succeeds_and_offers_the_probe_if_none_was_requested(check):
    status = check()
    assert build_result(status)["healthy"] and "pc_status_probe=true" in status.describe()[0]


@pytest.mark.parametrize(("count", "codes"), [(0, []), (1, ["broker_writes_failed"])])
def test_status_warns_about_a_single_failed_write(check, count, codes):
    status = check(failed_writes=count)
    assert (status.failed_writes, [each.code for each in status.warnings]) == (count, codes)
