# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which resource changes need no restart, and which restart order is less disruptive."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts import resize_rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts.downtime_estimates import (
    RestartCosts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.forecast import (
    choose_least_disruptive_order,
)

from tests.support.messages import are_distinct, mentions


def build_template(limits: Object, **container_fields: t.Any) -> Object:
    return {
        "spec": {
            "containers": [
                {"name": names.MEMBER_CONTAINER, "resources": {"limits": limits}, **container_fields}
            ]
        }
    }


OLD_LIMITS, HIGHER_LIMITS = {"cpu": "1", "memory": "1Gi"}, {"cpu": "2", "memory": "1024Mi"}


def explain_restart(limits: Object, **container_fields: t.Any) -> str:
    old, new = build_template(OLD_LIMITS, **container_fields), build_template(limits, **container_fields)
    assert resize_rules.is_resource_only_change(old, new)
    return resize_rules.explain_why_resize_needs_restart(old, new)


def test_raising_the_memory_limit_or_changing_the_cpu_limit_needs_no_pod_restart() -> None:
    assert explain_restart(HIGHER_LIMITS) == explain_restart({"cpu": "500m", "memory": "2Gi"}) == ""


def test_each_cause_of_a_restart_has_its_own_explanation() -> None:
    less_memory = explain_restart({"cpu": "1", "memory": "1G"})
    limit_removed = explain_restart({"memory": "1Gi"})
    by_policy = explain_restart(HIGHER_LIMITS, resizePolicy=[{"restartPolicy": "RestartContainer"}])
    read_at_start = explain_restart(
        HIGHER_LIMITS, env=[{"valueFrom": {"resourceFieldRef": {"resource": "limits.cpu"}}}]
    )
    assert are_distinct(less_memory, limit_removed, by_policy, read_at_start)
    assert mentions(less_memory, "memory") and mentions(by_policy, "resizePolicy")


def test_change_that_includes_the_image_is_not_a_resource_only_change() -> None:
    assert not resize_rules.is_resource_only_change(
        build_template(OLD_LIMITS, image="a"), build_template(HIGHER_LIMITS, image="b")
    )


@pytest.mark.parametrize(
    "leader_last_gap_ms, reconnect_seconds, order",
    [(3, 0, "leader_last"), (5, 0, "ordinal"), (3, 140, "ordinal")],
)
def test_leader_restarts_last_only_if_that_shortens_the_write_outage_and_members_reconnect_at_once(
    leader_last_gap_ms: int, reconnect_seconds: int, order: str
) -> None:
    forecasts = {"ordinal": {"write_gap_ms": 5}, "leader_last": {"write_gap_ms": leader_last_gap_ms}}
    assert (
        choose_least_disruptive_order(forecasts, RestartCosts(1, (1, 2), reconnect_seconds=reconnect_seconds))
        == order
    )
