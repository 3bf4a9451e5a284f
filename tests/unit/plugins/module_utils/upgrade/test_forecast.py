# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an update is expected to cost, before it begins, against what was measured on the engine."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.downtime_estimates import (
    RestartCosts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.forecast import (
    DisruptionForecast,
    build_rollout_plan,
    estimate_restart_order_disruption,
    format_rollout_plan,
    list_restart_orders,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.messages import mentions

from ..cluster.test_evaluation import LIMITS, observation

QUICK, REAL, OLDEST = (1000, 2000), (10000, 20000), (299, 300)


def test_a_dead_leader_costs_what_was_measured_with_real_election_times() -> None:
    assert 33000 <= RestartCosts(60000, REAL).estimate_ms_until_election_starts(2) <= 36100


CASES = [
    ("back in time leads on", (2, 1, 0), {"g": 2}, RestartCosts(2000, QUICK), DisruptionForecast(0, 2000)),
    (
        "too late, and last: one election",
        (0, 1, 2),
        {"g": 2},
        RestartCosts(9000, QUICK),
        DisruptionForecast(1, 3333),
    ),
    (
        "too late, and first: again for each heir that has yet to go",
        (2, 1, 0),
        {"g": 2},
        RestartCosts(9000, QUICK),
        DisruptionForecast(2.25, 7499),
    ),
    (
        "real times forgive half a minute",
        (2, 1, 0),
        {"g": 0},
        RestartCosts(30000, REAL),
        DisruptionForecast(0, 30000),
    ),
    (
        "a leader that does not go costs nothing",
        (2, 1),
        {"g": 0},
        RestartCosts(9000, QUICK),
        DisruptionForecast(0, 0),
    ),
    (
        "elections of all groups, the gap of the worst",
        (2, 1, 0),
        {"a": 0, "b": 0, "c": 1},
        RestartCosts(9000, QUICK),
        DisruptionForecast(3.5, 5000),
    ),
    (
        "what returns may upset the others",
        (2, 1, 0),
        {"g": 1},
        RestartCosts(2200, OLDEST, 400, 0.5),
        DisruptionForecast(3.0, 2997),
    ),
    (
        "and does so whoever goes last",
        (2, 0, 1),
        {"g": 1},
        RestartCosts(2200, OLDEST, 400, 0.5),
        DisruptionForecast(2.5, 2498),
    ),
    ("nobody is known to lead", (2, 1, 0), {"g": None}, RestartCosts(9000, QUICK), DisruptionForecast(0, 0)),
]


@pytest.mark.parametrize("order, leads, costs, wanted", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_an_order_costs(
    order: tuple[int, ...], leads: dict[str, int | None], costs: RestartCosts, wanted: DisruptionForecast
) -> None:
    found = estimate_restart_order_disruption(order, 3, leads, costs)
    assert found.elections == wanted.elections and abs(found.write_gap_ms - wanted.write_gap_ms) <= 1


@given(st.integers(1, 7), st.integers(0, 6), st.integers(100, 60000), st.sampled_from([QUICK, REAL]))
def test_leaders_last_never_costs_more(members: int, leader: int, away: int, times: tuple[int, int]) -> None:
    leads = {"g": leader % members}
    both = list_restart_orders(range(members), leads)
    last, plain = (
        estimate_restart_order_disruption(both[name], members, leads, RestartCosts(away, times))
        for name in ("leader_last", "ordinal")
    )
    assert (
        last.elections <= 1 and last.write_gap_ms <= plain.write_gap_ms and last.elections <= plain.elections
    )


def test_screen_layout_of_the_plan() -> None:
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


def test_a_plan_tells_how_long_a_member_that_is_back_may_be_cut_off() -> None:
    seen = observation([])
    for seconds, wanted in ((140, [140]), (0, [])):
        found = build_rollout_plan(
            seen,
            evaluate_health(seen, LIMITS),
            "img:2",
            "ordinal",
            RestartCosts(2200, OLDEST, reconnect_seconds=seconds),
        )["notes"]
        assert all(mentions(note, fact) for fact, note in zip(wanted, found, strict=True))
