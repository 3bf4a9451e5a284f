# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair members of the real server that are missing records, with a copy of a stopped member."""

from __future__ import annotations

import os
import statistics
import typing as t

import pytest

from tests.integration.support.playbooks.backup_runs import UNFROZEN_SNAPSHOTS
from tests.integration.support.playbooks.hint_follower import parse_suggested_pause
from tests.integration.support.playbooks.replace_runs import NO_SNAPSHOTS
from tests.integration.support.playbooks.upgrade_runs import wait_for_writes
from tests.real.support.flood import WriteFlood
from tests.real.support.members import STEP_TIMEOUTS, RealCluster, RealWriter
from tests.real.support.missing_records import (
    count_missing_values,
    list_followers,
    make_follower_miss_records,
)
from tests.real.support.servers import Server

from .conftest import RecordFigure

ROUNDS = int(os.environ.get("ROUNDS", "10"))


@pytest.fixture(autouse=True)
def generation(server: Server) -> None:
    """A member of the other one that comes back may be cut off for minutes."""
    server.skip_unless_profile("v0_4", "no pause keeps a member that is cut off within the log")


class Stop(t.NamedTuple):
    """Seconds without writes, as a writer measured them and as the plan forecast them."""

    measured: float
    forecast: float


def healed(cluster: RealCluster, ordinal: int, code: str, **variables: t.Any) -> Stop:
    """It is refused with ``code``, and ends well with the seconds that this names."""
    asked = {"quick": False, "pc_ordinal": ordinal, **STEP_TIMEOUTS, **variables}
    refusal = cluster.play("replace_member", **asked).failure()
    assert refusal["reason"] == code, refusal["msg"]

    with RealWriter(cluster) as writer:
        wait_for_writes(writer)
        run = cluster.play_successfully(
            "replace_member", **asked, pc_pause_writes=parse_suggested_pause(refusal)
        )
        wait_for_writes(writer)
    assert writer.count_lost_by_member() == {}

    forecast = sum(
        step["seconds"] for step in run.last_result("pc_replace_member")["plan"] if step["step"] == "pause"
    )
    return Stop(writer.longest_gap_seconds, forecast)


def test_each_frozen_follower_is_found_and_healed_under_fast_writers(
    fresh: RealCluster, row: RecordFigure
) -> None:
    """In turn the higher and the lower one; snapshots are of bare blocks."""
    fresh.play_successfully("deploy", pc_log_hold=False)
    stops, floods = list[Stop](), list[WriteFlood]()
    for number in range(ROUNDS):
        incomplete = make_follower_miss_records(
            fresh, list_followers(fresh)[-(number % 2)], f"frozen{number}-"
        )
        found = {(reason["code"], reason["member"]) for reason in fresh.probe_health()["reasons"]}
        assert ("content_missing", incomplete.ordinal) in found

        with WriteFlood(fresh, f"fast{number}-", writers=4, max_rate=160) as flood:
            stops.append(healed(fresh, incomplete.ordinal, "log_window", **UNFROZEN_SNAPSHOTS))
        floods += [incomplete.flood, flood]
        row(
            f"member {incomplete.ordinal} lacked {incomplete.missing}",
            f"writes stood still for {stops[-1].measured:.1f} s, {stops[-1].forecast:.1f} s were forecast",
        )

    assert [count_missing_values(fresh, each) for each in floods] == [{}] * len(floods)
    off = statistics.median(
        abs(stop.forecast - stop.measured) / stop.measured for stop in stops if stop.forecast
    )
    row("missing at the end", f"0 of {sum(len(each.acknowledged) for each in floods)}")
    row(
        "in the median",
        f"{statistics.median(stop.measured for stop in stops):.1f} s, forecast {100 * off:.0f} % off",
    )


def test_one_is_healed_where_the_storage_makes_no_snapshots(fresh: RealCluster, row: RecordFigure) -> None:
    fresh.play_successfully("deploy", pc_log_hold=False, **NO_SNAPSHOTS)
    incomplete = make_follower_miss_records(fresh, list_followers(fresh)[0], "frozen")
    stop = healed(fresh, incomplete.ordinal, "no_snapshot_class")
    row("writes stood still", f"for {stop.measured:.1f} s, {stop.forecast:.1f} s were forecast")
    assert count_missing_values(fresh, incomplete.flood) == {}
