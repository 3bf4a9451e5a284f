# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Comparing many records gives the right result. The times are reported; tests/bench has their limits."""

from __future__ import annotations

import pytest

from tests.real.support.flood import WriteFlood
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import wait_for_catch_up
from tests.real.support.record_lists import measure_comparison

from .conftest import RecordFigure

RECORD_COUNT = 25_000
ROUNDS = 5
MAX_MIB = 64


@pytest.mark.parametrize("missing", [0, 1000], ids=["all the same", "some are missing"])
@pytest.mark.parametrize("records", [RECORD_COUNT, 500_000])
def test_comparing_up_to_500000_records_per_member_finds_the_missing_ones_within_the_memory_limit(
    records: int, missing: int, row: RecordFigure
) -> None:
    cost = measure_comparison(records, missing)
    row(f"{records:,} records", f"{cost.seconds:.2f} s, {cost.mib:.0f} MiB (limit {MAX_MIB} MiB)")
    assert cost.missing == [0, 0, missing]
    assert cost.mib <= MAX_MIB


def test_health_check_compares_all_of_many_records_and_reports_none_missing_on_a_healthy_cluster(
    members: RealCluster, row: RecordFigure
) -> None:
    with WriteFlood(members, "many", writers=16) as flood:
        flood.wait_for_count(RECORD_COUNT, 300)
    wait_for_catch_up(members)

    seconds = {}
    for content in ("off", "auto", "full"):
        results = [members.probe_health(content=content) for _round in range(ROUNDS)]
        seconds[content] = min(result["seconds"] for result in results)
        assert all(result["healthy"] for result in results)
        if content != "off":
            assert [member["content"]["missing"] for member in results[-1]["members"]] == [0, 0, 0]
            assert all(member["content"]["records"] >= RECORD_COUNT for member in results[-1]["members"])
    row(
        f"{len(flood.acknowledged):,} records",
        ", ".join(f"{value:.2f} s with content={content}" for content, value in seconds.items()),
    )
