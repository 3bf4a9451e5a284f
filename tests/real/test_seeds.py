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
def required_profile(server: Server) -> None:
    """Skip on RobustMQ 0.1, where a restarted member may be cut off for minutes."""
    server.skip_unless_profile("v0_4", "a member that is cut off outlasts any write pause")


class WritePause(t.NamedTuple):
    """Seconds without writes, as a writer measured them and as the plan forecast them."""

    measured: float
    forecast: float


def repair_with_suggested_pause(
    cluster: RealCluster, ordinal: int, code: str, **variables: t.Any
) -> WritePause:
    """Assert that ``replace_member`` fails with ``code``, and succeeds with the pause that it suggests."""
    replace_variables = {"quick": False, "pc_ordinal": ordinal, **STEP_TIMEOUTS, **variables}
    refusal = cluster.play("replace_member", **replace_variables).failure()
    assert refusal["reason"] == code, refusal["msg"]

    with RealWriter(cluster) as writer:
        wait_for_writes(writer)
        run = cluster.play_successfully(
            "replace_member", **replace_variables, pc_pause_writes=parse_suggested_pause(refusal)
        )
        wait_for_writes(writer)
    assert writer.count_lost_by_member() == {}

    forecast = sum(
        step["seconds"] for step in run.last_result("pc_replace_member")["plan"] if step["step"] == "pause"
    )
    return WritePause(writer.longest_gap_seconds, forecast)


def test_each_suspended_follower_is_detected_and_repaired_under_fast_writers(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    """The two followers are suspended in turn. The volume snapshots are taken without a freeze."""
    fresh_cluster.play_successfully("deploy", pc_log_hold=False)
    pauses, floods = list[WritePause](), list[WriteFlood]()
    for number in range(ROUNDS):
        incomplete = make_follower_miss_records(
            fresh_cluster, list_followers(fresh_cluster)[-(number % 2)], f"frozen{number}-"
        )
        findings = {(reason["code"], reason["member"]) for reason in fresh_cluster.probe_health()["reasons"]}
        assert ("content_missing", incomplete.ordinal) in findings

        with WriteFlood(fresh_cluster, f"fast{number}-", writers=4, max_rate=160) as flood:
            pauses.append(
                repair_with_suggested_pause(
                    fresh_cluster, incomplete.ordinal, "log_window", **UNFROZEN_SNAPSHOTS
                )
            )
        floods += [incomplete.flood, flood]
        row(
            f"member {incomplete.ordinal} was missing {incomplete.missing}",
            f"writes paused for {pauses[-1].measured:.1f} s, {pauses[-1].forecast:.1f} s were forecast",
        )

    assert [count_missing_values(fresh_cluster, each) for each in floods] == [{}] * len(floods)
    error = statistics.median(
        abs(pause.forecast - pause.measured) / pause.measured for pause in pauses if pause.forecast
    )
    row("missing at the end", f"0 of {sum(len(each.acknowledged) for each in floods)}")
    row(
        "median pause",
        f"{statistics.median(pause.measured for pause in pauses):.1f} s, forecast {100 * error:.0f} % off",
    )


def test_member_with_missing_records_is_repaired_on_storage_without_volume_snapshots(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.play_successfully("deploy", pc_log_hold=False, **NO_SNAPSHOTS)
    incomplete = make_follower_miss_records(fresh_cluster, list_followers(fresh_cluster)[0], "frozen")
    pause = repair_with_suggested_pause(fresh_cluster, incomplete.ordinal, "no_snapshot_class")
    row("writes paused", f"for {pause.measured:.1f} s, {pause.forecast:.1f} s were forecast")
    assert count_missing_values(fresh_cluster, incomplete.flood) == {}
