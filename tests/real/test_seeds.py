# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair members of the real server that are missing records, with a copy of another member."""

from __future__ import annotations

import os
import typing as t

import pytest

from tests.integration.support.playbooks.backup_runs import UNFROZEN_SNAPSHOTS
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
    server.skip_unless_profile("v0_4", "a member that is cut off outlasts the raft log")


def repair_under_slow_writes(cluster: RealCluster, ordinal: int, **variables: t.Any) -> None:
    with RealWriter(cluster, 0.3) as writer:
        wait_for_writes(writer)
        cluster.play_successfully(
            "replace_member", quick=False, pc_ordinal=ordinal, **STEP_TIMEOUTS, **variables
        )
        wait_for_writes(writer)
    assert writer.count_lost_by_member() == {}


def test_each_suspended_follower_is_detected_and_repaired_once_fast_writers_have_stopped(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    """The two followers are suspended in turn. The volume snapshots are taken without a freeze."""
    fresh_cluster.play_successfully("deploy", pc_log_hold=False)
    floods = list[WriteFlood]()
    for number in range(ROUNDS):
        incomplete = make_follower_miss_records(
            fresh_cluster, list_followers(fresh_cluster)[-(number % 2)], f"frozen{number}-"
        )
        findings = {(reason["code"], reason["member"]) for reason in fresh_cluster.probe_health()["reasons"]}
        assert ("content_missing", incomplete.ordinal) in findings

        with WriteFlood(fresh_cluster, f"fast{number}-", writers=4, max_rate=160) as flood:
            refusal = fresh_cluster.play("replace_member", pc_ordinal=incomplete.ordinal).failure()
        assert refusal["reason"] == "log_window", refusal["msg"]
        repair_under_slow_writes(fresh_cluster, incomplete.ordinal, **UNFROZEN_SNAPSHOTS)
        floods += [incomplete.flood, flood]
        row(f"member {incomplete.ordinal} was missing", str(incomplete.missing))

    assert [count_missing_values(fresh_cluster, each) for each in floods] == [{}] * len(floods)
    row("missing at the end", f"0 of {sum(len(each.acknowledged) for each in floods)}")


def test_member_with_missing_records_is_repaired_on_storage_without_volume_snapshots(
    fresh_cluster: RealCluster,
) -> None:
    fresh_cluster.play_successfully("deploy", pc_log_hold=False, **NO_SNAPSHOTS)
    incomplete = make_follower_miss_records(fresh_cluster, list_followers(fresh_cluster)[0], "frozen")
    repair_under_slow_writes(fresh_cluster, incomplete.ordinal)
    assert count_missing_values(fresh_cluster, incomplete.flood) == {}
