# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replication lag series stays short, and keeps its first point, its last point and its maximum."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipt import (
    MAX_SERIES_POINTS,
    LagSeries,
    append_replication_lag_point,
)
from hypothesis import given
from hypothesis import strategies as st


def build_series(values: list[int | None]) -> LagSeries:
    series: LagSeries = ()
    for at, value in enumerate(values):
        series = append_replication_lag_point(series, float(at), value)
    return series


CONSTANT_RUN_CASES: list[tuple[list[int | None], list[tuple[float, int | None]]]] = [
    ([7], [(0.0, 7)]),
    ([7, 7, 7, 7], [(0.0, 7), (3.0, 7)]),
    ([0, 0, 0, 5, 0], [(0.0, 0), (2.0, 0), (3.0, 5), (4.0, 0)]),
    ([3, None, None, None, 3], [(0.0, 3), (1.0, None), (3.0, None), (4.0, 3)]),
]


@pytest.mark.parametrize("values, kept", CONSTANT_RUN_CASES)
def test_run_of_equal_lag_values_is_reduced_to_its_first_and_last_point(
    values: list[int | None], kept: LagSeries
) -> None:
    assert build_series(values) == tuple(kept)


@given(st.lists(st.none() | st.integers(0, 10**6), min_size=1, max_size=400))
def test_lag_series_is_bounded_and_keeps_its_endpoints_and_maximum(values: list[int | None]) -> None:
    series = build_series(values)
    assert len(series) <= MAX_SERIES_POINTS and [at for at, _n in series] == sorted(at for at, _n in series)
    assert series[0] == (0.0, values[0]) and series[-1] == (len(values) - 1.0, values[-1])
    assert None not in values[1:-1] or any(n is None for _at, n in series)
    known = [n for n in values if n is not None]
    if len(known) == len(values):
        assert max(n or 0 for _at, n in series) == max(known)
