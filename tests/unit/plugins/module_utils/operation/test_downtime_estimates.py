# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a member will be away, against what was measured on real servers."""

from __future__ import annotations

import statistics
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import downtime_estimates
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..cluster.test_evaluation import pod

UNKNOWN = 2200


def step(
    led: tuple[str, ...] = (), gap: int | None = 0, elections: int | None = 0, took: int | None = 1900
) -> dict[str, t.Any]:
    return {
        "after": {},
        "led": list(led),
        "write_gap_ms": gap,
        "elections": {"g": elections},
        "away_ms": took,
    }


AWAY = [
    ("nothing was ever measured", [], UNKNOWN),
    ("nobody came back", [{"steps": [{"after": None}]}], UNKNOWN),
    ("the leader's gap is the best measure", 3 * [{"steps": [step(), step(("g",), 2400)]}], 2400),
    ("a gap with an election is no absence", 3 * [{"steps": [step(("g",), 3300, 1, 8000)]}], 8000),
    ("one operation says little", [{"steps": [step(("g",), 1600)]}], (1600 + UNKNOWN) // 2),
    (
        "one that met a busy node is outvoted",
        [{"steps": [step(("g",), gap)]} for gap in (UNKNOWN + 9000, 1500, 1700)],
        (1700 + UNKNOWN) // 2,
    ),
    (
        "what is old counts no more",
        [{"steps": [step(("g",), gap)]} for gap in (*5 * [1500], *9 * [9000])],
        1500,
    ),
    ("a receipt without steps is skipped", [{"steps": []}, *3 * [{"steps": [step(took=1700)]}]], 1700),
    ("an edited downtime is ignored", [{"steps": [{**step(), "away_ms": "long"}]}], UNKNOWN),
    *(
        (f"an edited {key} is ignored", 3 * [{"steps": [{**step(("g",), 2400), key: value}]}], 1900)
        for key, value in {"elections": ["g"], "led": 1, "write_gap_ms": "long"}.items()
    ),
]


@pytest.mark.parametrize("receipts, wanted", [c[1:] for c in AWAY], ids=[c[0] for c in AWAY])
def test_an_absence_is_taken_from_the_last_operations(receipts: list[dict[str, t.Any]], wanted: int) -> None:
    assert downtime_estimates.estimate_downtime_ms_from_receipts(receipts, "g", UNKNOWN) == wanted


MEASURED = (1860, 1390, 1640, 1490, 2340, 3860, 2430, 2330, 2870, 1540)  # ten updates of v0.4.11 on two cores
GUESSED = 2200  # what was forecast for the first of them


def test_each_of_ten_measured_updates_is_forecast_from_those_before_it() -> None:
    off = []
    for number, gap in enumerate(MEASURED):
        before = [{"steps": [step(("g",), each)]} for each in reversed(MEASURED[:number])]
        off.append(
            abs(downtime_estimates.estimate_downtime_ms_from_receipts(before, "g", GUESSED) - gap) / gap
        )
    assert off[0] <= 0.35 and statistics.median(off[1:]) <= 0.25


# The seconds that each pod took for its volumes and network are made up, and so is what is wanted of the last
# three rows; the first three have absences that were measured on servers whose pods had not been asked for
# those seconds.
FIRST: list[tuple[str, str, list[int | None], int, float]] = [
    ("the real v0.4.11, its image on the node", "v0_4", [1, 0, 1], 2150, 0.35),
    ("the same, leaders apart", "v0_4", [1, 1, 1], 2510, 0.35),
    ("the same on a slow node", "v0_4", [1, 1, 1], 3580, 0.35),
    ("and on a quick one", "v0_4", [1, 1, 1], 1860, 0.35),
    ("the service of the contract", "contract", [1, 1, 1], 1700, 0.35),
    ("a Kubernetes that does not tell", "v0_4", [None, None, None], 2200, 0.35),
    ("volumes that are attached for some seconds", "v0_4", [9, 10, 8], 10200, 0.35),
    ("one pod that waited, of three", "v0_4", [1, 4, 1], 2500, 0.5),
    ("one whose node was restarted a day later", "v0_4", [1, 86400, 1], 2500, 0.0),
]


@pytest.mark.parametrize(
    "profile, prepared, wanted, off", [row[1:] for row in FIRST], ids=[row[0] for row in FIRST]
)
def test_the_first_update_forecasts_from_the_pods_that_are_there(
    profile: str, prepared: list[int | None], wanted: int, off: float
) -> None:
    pods = [replace(pod(n), sandbox_setup_seconds=took) for n, took in enumerate(prepared)]
    assert (
        abs(
            downtime_estimates.estimate_restart_downtime_ms(
                PROFILES[profile].restart_downtime_ms, [*pods, None]
            )
            - wanted
        )
        <= off * wanted
    )


@pytest.mark.parametrize(
    "seconds, wanted",
    [
        ([2, 2, 2], 3000),  # three processors' worth of work on two of them: 3.3 s were measured
        ([1, 1, 0], 2500),
        ([95, 2, 300], 3000),  # two were cut off for a while after their start
        ([None, None, None], 2500),
        ([86400, 86400, 86400], 2500),  # all were not ready for a moment, a day later
    ],
)
def test_a_slow_machine_shows_in_how_long_its_members_took_to_start(
    seconds: list[int | None], wanted: int
) -> None:
    pods = [replace(pod(n), sandbox_setup_seconds=1, seconds_to_ready=took) for n, took in enumerate(seconds)]
    assert (
        downtime_estimates.estimate_restart_downtime_ms(PROFILES["v0_4"].restart_downtime_ms, pods) == wanted
    )


HELD = {"holds": [{"code": "not_ready"}]}
AT_MOST: list[tuple[str, list[dict[str, t.Any]], float]] = [
    ("nobody has seen one go: three times what is expected", [], 6.6),
    ("it takes what it took", [{"steps": [step(took=4800), step(took=5600), step(took=4300)]}], 7.2),
    ("quick steps before make nobody bolder", [{"steps": [step(took=900)]}], 6.6),
    ("what was held up tells of something else", [{"steps": [{**step(took=600000), **HELD}]}], 6.6),
    ("who never came back tells nothing", [{"steps": [step(took=None)]}], 6.6),
    ("a receipt that somebody has edited", [{"steps": "x"}, {"steps": [1, {"away_ms": "9"}]}, {}], 6.6),
]


@pytest.mark.parametrize("receipts, wanted", [c[1:] for c in AT_MOST], ids=[c[0] for c in AT_MOST])
def test_a_member_is_away_for_at_most(receipts: list[dict[str, t.Any]], wanted: float) -> None:
    found = downtime_estimates.compute_downtime_limits(UNKNOWN, receipts)
    assert found.max_seconds == pytest.approx(wanted) and found.writable_seconds < 0.6 * found.max_seconds
