# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates of a member's restart downtime, compared with measurements from real servers."""

from __future__ import annotations

import statistics
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts import (
    downtime_estimates,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.reports import read_receipt

from ..cluster.test_evaluation import build_running_pod

INITIAL_ESTIMATE_MS = 2200


def build_step(
    led_groups: tuple[str, ...] = (),
    gap_ms: int | None = 0,
    elections: int | None = 0,
    downtime_ms: int | None = 1900,
) -> dict[str, t.Any]:
    return {
        "after": {},
        "led": list(led_groups),
        "write_gap_ms": gap_ms,
        "elections": {"g": elections},
        "away_ms": downtime_ms,
    }


RECEIPT_CASES = [
    ("nothing was ever measured", [], INITIAL_ESTIMATE_MS),
    ("no member came back", [{"steps": [{"after": None}]}], INITIAL_ESTIMATE_MS),
    ("the leader's gap is the best measure", 3 * [{"steps": [build_step(), build_step(("g",), 2400)]}], 2400),
    ("a gap with an election is not used", 3 * [{"steps": [build_step(("g",), 3300, 1, 8000)]}], 8000),
    (
        "one operation is averaged with the initial estimate",
        [{"steps": [build_step(("g",), 1600)]}],
        (1600 + INITIAL_ESTIMATE_MS) // 2,
    ),
    (
        "an outlier from a busy node is ignored",
        [{"steps": [build_step(("g",), gap)]} for gap in (INITIAL_ESTIMATE_MS + 9000, 1500, 1700)],
        (1700 + INITIAL_ESTIMATE_MS) // 2,
    ),
    (
        "old receipts are ignored",
        [{"steps": [build_step(("g",), gap)]} for gap in (*5 * [1500], *9 * [9000])],
        1500,
    ),
    (
        "a receipt without steps is skipped",
        [{"steps": []}, *3 * [{"steps": [build_step(downtime_ms=1700)]}]],
        1700,
    ),
    (
        "an edited downtime is ignored",
        [{"steps": [{**build_step(), "away_ms": "long"}]}],
        INITIAL_ESTIMATE_MS,
    ),
    *(
        (f"an edited {key} is ignored", 3 * [{"steps": [{**build_step(("g",), 2400), key: value}]}], 1900)
        for key, value in {"elections": ["g"], "led": 1, "write_gap_ms": "long"}.items()
    ),
]


@pytest.mark.parametrize(
    "receipts, expected", [c[1:] for c in RECEIPT_CASES], ids=[c[0] for c in RECEIPT_CASES]
)
def test_downtime_is_estimated_from_the_receipts_of_recent_operations(
    receipts: list[dict[str, t.Any]], expected: int
) -> None:
    assert (
        downtime_estimates.estimate_downtime_ms_from_receipts(
            list(map(read_receipt, receipts)), "g", INITIAL_ESTIMATE_MS
        )
        == expected
    )


MEASURED_MS = (
    1860,
    1390,
    1640,
    1490,
    2340,
    3860,
    2430,
    2330,
    2870,
    1540,
)  # ten updates of v0.4.11, two cores
FIRST_FORECAST_MS = 2200  # the forecast for the first of these updates


def test_downtime_forecast_from_earlier_updates_is_close_to_ten_measured_updates() -> None:
    relative_errors = []
    for number, gap in enumerate(MEASURED_MS):
        earlier_receipts = [{"steps": [build_step(("g",), each)]} for each in reversed(MEASURED_MS[:number])]
        relative_errors.append(
            abs(
                downtime_estimates.estimate_downtime_ms_from_receipts(
                    list(map(read_receipt, earlier_receipts)), "g", FIRST_FORECAST_MS
                )
                - gap
            )
            / gap
        )
    assert relative_errors[0] <= 0.35 and statistics.median(relative_errors[1:]) <= 0.25


# The pods' setup seconds (volumes and network) are invented, and so are the expected values of the last three
# rows. The downtimes of the first three rows were measured, on servers whose setup seconds were not recorded.
FIRST_UPDATE_CASES: list[tuple[str, str, list[int | None], int, float]] = [
    ("the real v0.4.11, its image on the node", "v0_4", [1, 0, 1], 2150, 0.35),
    ("v0.4.11, leaders on different members", "v0_4", [1, 1, 1], 2510, 0.35),
    ("v0.4.11 on a slow node", "v0_4", [1, 1, 1], 3580, 0.35),
    ("v0.4.11 on a fast node", "v0_4", [1, 1, 1], 1860, 0.35),
    ("the contract profile", "contract", [1, 1, 1], 1700, 0.35),
    ("Kubernetes reports no setup time", "v0_4", [None, None, None], 2200, 0.35),
    ("volumes take several seconds to attach", "v0_4", [9, 10, 8], 10200, 0.35),
    ("one of three pods waited", "v0_4", [1, 4, 1], 2500, 0.5),
    ("one pod's node restarted a day later", "v0_4", [1, 86400, 1], 2500, 0.0),
]


@pytest.mark.parametrize(
    "profile, setup_seconds, expected, tolerance",
    [row[1:] for row in FIRST_UPDATE_CASES],
    ids=[row[0] for row in FIRST_UPDATE_CASES],
)
def test_first_downtime_forecast_uses_the_setup_time_of_the_existing_pods(
    profile: str, setup_seconds: list[int | None], expected: int, tolerance: float
) -> None:
    pods = [
        replace(build_running_pod(n), sandbox_setup_seconds=seconds)
        for n, seconds in enumerate(setup_seconds)
    ]
    assert (
        abs(
            downtime_estimates.estimate_restart_downtime_ms(
                PROFILES[profile].restart_downtime_ms, [*pods, None]
            )
            - expected
        )
        <= tolerance * expected
    )


@pytest.mark.parametrize(
    "seconds, expected",
    [
        ([2, 2, 2], 3000),  # work for three CPUs on two CPUs: 3.3 s were measured
        ([1, 1, 0], 2500),
        ([95, 2, 300], 3000),  # two members were isolated for a while after their start
        ([None, None, None], 2500),
        ([86400, 86400, 86400], 2500),  # all members were briefly unready a day later
    ],
)
def test_slow_member_startups_raise_the_downtime_estimate_but_extreme_startup_times_are_ignored(
    seconds: list[int | None], expected: int
) -> None:
    pods = [
        replace(build_running_pod(n), sandbox_setup_seconds=1, seconds_to_ready=ready_seconds)
        for n, ready_seconds in enumerate(seconds)
    ]
    assert (
        downtime_estimates.estimate_restart_downtime_ms(PROFILES["v0_4"].restart_downtime_ms, pods)
        == expected
    )


DELAYED = {"holds": [{"code": "not_ready"}]}
LIMIT_CASES: list[tuple[str, list[dict[str, t.Any]], float]] = [
    ("no measurement: three times the estimate", [], 6.6),
    (
        "measured restarts raise the limit",
        [
            {
                "steps": [
                    build_step(downtime_ms=4800),
                    build_step(downtime_ms=5600),
                    build_step(downtime_ms=4300),
                ]
            }
        ],
        7.2,
    ),
    ("fast restarts do not lower the limit", [{"steps": [build_step(downtime_ms=900)]}], 6.6),
    ("a delayed restart is ignored", [{"steps": [{**build_step(downtime_ms=600000), **DELAYED}]}], 6.6),
    ("an unfinished restart is ignored", [{"steps": [build_step(downtime_ms=None)]}], 6.6),
    ("edited receipts are ignored", [{"steps": "x"}, {"steps": [1, {"away_ms": "9"}]}, {}], 6.6),
]


@pytest.mark.parametrize("receipts, expected", [c[1:] for c in LIMIT_CASES], ids=[c[0] for c in LIMIT_CASES])
def test_member_downtime_limit_is_3_times_the_estimate_unless_slower_normal_restarts_were_measured(
    receipts: list[dict[str, t.Any]], expected: float
) -> None:
    seconds = downtime_estimates.compute_max_downtime_seconds(
        INITIAL_ESTIMATE_MS, list(map(read_receipt, receipts))
    )
    assert seconds == pytest.approx(expected)
