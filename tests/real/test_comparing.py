# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What it costs to compare what three members hold: little enough for every look, also where it is much."""

from __future__ import annotations

import pytest

from tests.real.support.flood import WriteFlood
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import wait_for_catch_up
from tests.real.support.record_lists import measure_comparison

from .conftest import RecordFigure

RECORDS, SECONDS = 25_000, 0.5
ROUNDS = 5
MEMORY = 64  # MiB
LACKS = 1000


@pytest.mark.parametrize("lacks", [0, LACKS], ids=["all the same", "one lacks some"])
@pytest.mark.parametrize("records, seconds", [(RECORDS, SECONDS), (500_000, 8.0)])
def test_many_records_are_compared_within_seconds(
    records: int, seconds: float, lacks: int, row: RecordFigure, capsys: pytest.CaptureFixture[str]
) -> None:
    """Of members that are made up, so that no server is needed; other work on the machine counts."""
    cost = min(measure_comparison(records, lacks) for _round in range(2))
    told = f"{cost.seconds:.2f} s (limit {seconds} s), {cost.mib:.0f} MiB (limit {MEMORY} MiB)"
    row(f"{records:,} records", told)
    with capsys.disabled():
        print(f"\n{records:,} records, {lacks:,} of them missing on one member: {told}")
    assert cost.missing == [0, 0, lacks]
    assert cost.seconds <= seconds and cost.mib <= MEMORY


def test_a_look_that_compares_takes_hardly_longer(members: RealCluster, row: RecordFigure) -> None:
    with WriteFlood(members, "many", writers=16) as flood:
        flood.wait_for_count(RECORDS, 300)
    wait_for_catch_up(members)

    def best(content: str) -> float:
        return float(min(members.probe_health(content=content)["seconds"] for _round in range(ROUNDS)))

    without, compares = best("off"), best("auto")
    row(f"{len(flood.acknowledged):,} records", f"{compares:.2f} s, {without:.2f} s without comparing them")
    row("asking all for every key", f"{best('full'):.2f} s")
    assert compares - without <= SECONDS
