# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The disruption forecast for an update, compared with values that were measured on the raft engine."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts.downtime_estimates import (
    RestartCosts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.forecast import (
    DisruptionForecast,
    build_rollout_plan,
    estimate_restart_order_disruption,
    format_rollout_plan,
    list_restart_orders,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from ...cluster.test_evaluation import LIMITS, build_cluster_observation, build_three_members

SHORT_TIMEOUTS, REAL_TIMEOUTS, OLDEST_TIMEOUTS = (1000, 2000), (10000, 20000), (299, 300)


def test_estimated_time_until_an_election_matches_the_measurement_with_real_timeouts() -> None:
    assert 33000 <= RestartCosts(60000, REAL_TIMEOUTS).estimate_ms_until_election_starts(2) <= 36100


CASES = [
    (
        "a leader that returns in time stays leader",
        (2, 1, 0),
        {"g": 2},
        RestartCosts(2000, SHORT_TIMEOUTS),
        DisruptionForecast(0, 2000),
    ),
    (
        "slow leader restarts last: one election",
        (0, 1, 2),
        {"g": 2},
        RestartCosts(9000, SHORT_TIMEOUTS),
        DisruptionForecast(1, 3333),
    ),
    (
        "slow leader restarts first: one more election for each successor that must still restart",
        (2, 1, 0),
        {"g": 2},
        RestartCosts(9000, SHORT_TIMEOUTS),
        DisruptionForecast(2.25, 7499),
    ),
    (
        "real election timeouts tolerate 30 seconds",
        (2, 1, 0),
        {"g": 0},
        RestartCosts(30000, REAL_TIMEOUTS),
        DisruptionForecast(0, 30000),
    ),
    (
        "a leader that is not restarted costs nothing",
        (2, 1),
        {"g": 0},
        RestartCosts(9000, SHORT_TIMEOUTS),
        DisruptionForecast(0, 0),
    ),
    (
        "elections of all groups, write gap of the worst group",
        (2, 1, 0),
        {"a": 0, "b": 0, "c": 1},
        RestartCosts(9000, SHORT_TIMEOUTS),
        DisruptionForecast(3.5, 5000),
    ),
    (
        "a returning member can cause extra elections",
        (2, 1, 0),
        {"g": 1},
        RestartCosts(2200, OLDEST_TIMEOUTS, 400, 0.5),
        DisruptionForecast(3.0, 2997),
    ),
    (
        "extra elections also occur if the leader restarts last",
        (2, 0, 1),
        {"g": 1},
        RestartCosts(2200, OLDEST_TIMEOUTS, 400, 0.5),
        DisruptionForecast(2.5, 2498),
    ),
    ("no known leader", (2, 1, 0), {"g": None}, RestartCosts(9000, SHORT_TIMEOUTS), DisruptionForecast(0, 0)),
]


@pytest.mark.parametrize("order, leaders, costs, expected", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_forecast_estimates_the_elections_and_write_gap_of_a_restart_order(
    order: tuple[int, ...], leaders: dict[str, int | None], costs: RestartCosts, expected: DisruptionForecast
) -> None:
    forecast = estimate_restart_order_disruption(order, 3, leaders, costs)
    assert (
        forecast.elections == expected.elections and abs(forecast.write_gap_ms - expected.write_gap_ms) <= 1
    )


@given(
    st.integers(1, 7),
    st.integers(0, 6),
    st.integers(100, 60000),
    st.sampled_from([SHORT_TIMEOUTS, REAL_TIMEOUTS]),
)
def test_restarting_the_leader_last_never_causes_more_disruption_than_ordinal_order(
    members: int, leader: int, away: int, times: tuple[int, int]
) -> None:
    leaders = {"g": leader % members}
    orders = list_restart_orders(range(members), leaders)
    leader_last, by_ordinal = (
        estimate_restart_order_disruption(orders[name], members, leaders, RestartCosts(away, times))
        for name in ("leader_last", "ordinal")
    )
    assert (
        leader_last.elections <= 1
        and leader_last.write_gap_ms <= by_ordinal.write_gap_ms
        and leader_last.elections <= by_ordinal.elections
    )


def test_printed_rollout_plan_has_lines_for_the_restarts_then_the_forecast_then_the_notes() -> None:
    members = [
        {"ordinal": 1, "name": "pc-1", "from": "0.3.0", "to": "0.4.0", "leads": []},
        {"ordinal": 0, "name": "pc-0", "from": None, "to": "0.4.0", "leads": ["g"]},
    ]
    expected = {
        "leader_last": {"elections": 1.0, "write_gap_ms": 3333},
        "ordinal": {"elections": 2.25, "write_gap_ms": 7499},
    }
    assert format_rollout_plan(
        {"order": "ordinal", "members": members, "forecast": expected, "notes": ["it rains"]}
    ) == [
        "plan: restart pc-1  0.3.0 -> 0.4.0",
        "plan: restart pc-0  ? -> 0.4.0, raft leader of g",
        (
            "forecast: 2.25 raft election(s), writes blocked for 7.5 s in total (with order leader_last:"
            " 1 raft election(s), writes blocked for 3.3 s in total)"
        ),
        "note: it rains",
    ]


def test_plan_of_a_canary_lists_and_forecasts_only_the_first_restart() -> None:
    observed = build_three_members()
    arguments = observed, evaluate_health(observed, LIMITS), "img:2", "ordinal"
    costs = RestartCosts(2200, OLDEST_TIMEOUTS)
    whole, canary = (build_rollout_plan(*arguments, costs, is_canary=each) for each in (False, True))
    assert len(whole["members"]) == 3 and canary["members"] == whole["members"][:1]
    assert canary["forecast"]["ordinal"]["order"] == [whole["members"][0]["ordinal"]]


def test_rollout_plan_reports_how_long_a_restarted_member_may_be_cut_off() -> None:
    observed = build_cluster_observation([])
    for seconds, expected in ((140, [140]), (0, [])):
        notes = build_rollout_plan(
            observed,
            evaluate_health(observed, LIMITS),
            "img:2",
            "ordinal",
            RestartCosts(2200, OLDEST_TIMEOUTS, reconnect_seconds=seconds),
        )["notes"]
        assert all(mentions(note, fact) for fact, note in zip(expected, notes, strict=True))
