# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""RobustMQ 0.4 sends a raft snapshot without records to a member that lags far behind.

These tests check how the collection reports and handles a member that is missing records as a result.
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
import typing as t

import pytest

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import wait_for_server_pid
from tests.integration.support.members.volume_guard import let_start_empty
from tests.integration.support.playbooks import restore_runs
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid
from tests.real.support.flood import WriteFlood
from tests.real.support.members import STEP_TIMEOUTS, RealCluster
from tests.real.support.missing_records import (
    WRITES_TO_FORCE_SNAPSHOT,
    IncompleteMember,
    count_missing_values,
    format_health,
    list_followers,
    make_follower_miss_records,
    wait_for_catch_up,
)
from tests.real.support.servers import Server

from .conftest import RecordFigure


@pytest.fixture(autouse=True)
def required_profile(server: Server) -> None:
    """Skip on RobustMQ 0.1, whose raft snapshots contain all records."""
    server.skip_unless_profile(
        "v0_4", "its snapshots contain all records; other tests cover their surplus records"
    )


@pytest.fixture(scope="module")
def deploy_variables() -> dict[str, object]:
    return {"pc_log_hold": False}


class SlowStart(Background):
    """Suspends a member's next process until the raft log no longer has the entries that the member needs.

    This imitates a slow node or faster writers.
    """

    def __init__(self, cluster: RealCluster, ordinal: int, flood: WriteFlood) -> None:
        super().__init__()
        self.ordinal, self.seconds = ordinal, 0.0
        self._cluster, self._flood, self._old_pid = cluster, flood, wait_for_server_pid(cluster, ordinal)

    def run(self) -> None:
        with contextlib.suppress(AssertionError):  # a refused upgrade restarts no member
            pid = wait_for_server_pid(self._cluster, self.ordinal, other_than=self._old_pid, seconds=200)
            started_at, write_count = time.monotonic(), len(self._flood.acknowledged)
            os.kill(pid, signal.SIGSTOP)
            try:
                self._flood.wait_for_count(write_count + WRITES_TO_FORCE_SNAPSHOT // 2, 90)
            finally:
                os.kill(pid, signal.SIGCONT)
                self.seconds = time.monotonic() - started_at


@pytest.fixture(scope="module")
def incomplete(members: RealCluster) -> IncompleteMember:
    """Return a follower that is missing records, because it was suspended while many values were written."""
    members.server.skip_unless_profile(
        "v0_4", "its snapshots contain all records; other tests cover their surplus records"
    )
    members.wait_until_healthy()
    return make_follower_miss_records(members, list_followers(members)[0], "frozen")


def test_health_reports_missing_records_on_a_follower_that_was_suspended(
    members: RealCluster, incomplete: IncompleteMember, row: RecordFigure
) -> None:
    row(
        "missing on the member",
        f"{incomplete.missing} of {len(incomplete.flood.acknowledged)},"
        f" suspended for {incomplete.flood.seconds:.1f} s",
    )
    health = members.probe_health()
    row("status", format_health(health))
    assert [(r["code"], r["member"]) for r in health["reasons"]] == [("content_missing", incomplete.ordinal)]
    content = next(m["content"] for m in health["members"] if m["ordinal"] == incomplete.ordinal)
    assert content["missing"] >= incomplete.missing, "the missing records must include the test's values"


def test_upgrade_restarts_no_member_while_a_member_is_missing_records(
    members: RealCluster, incomplete: IncompleteMember, row: RecordFigure
) -> None:
    pod_uids = [read_pod_uid(members, o) for o in members.ordinals]
    run = members.play("upgrade", pc_image=members.server.next, pc_wait_patience=3)
    row("upgrade", run.failure()["reason"])
    assert run.failure()["reason"] in ("content_missing", "filled_by_snapshot")
    assert [read_pod_uid(members, o) for o in members.ordinals] == pod_uids


def test_backup_is_refused_or_restores_every_acknowledged_write_when_a_member_is_missing_records(
    members: RealCluster, incomplete: IncompleteMember, row: RecordFigure
) -> None:
    cluster = members
    run = cluster.play("backup")
    if run.exit_code:
        row("backup", run.failure()["reason"])
        assert run.failure()["reason"].startswith("content_"), (
            f"refused for another reason: {run.failure()['msg']}"
        )
        return
    backup = run.last_result("pc_backup")
    row(
        "backup",
        f"of member {backup['member']}, level {backup['level']}; member {incomplete.ordinal} is incomplete",
    )
    if backup["member"] == incomplete.ordinal:
        restore_run = restore_runs.run_restore(cluster, backup["id"], pc_step_timeout=300)
        assert restore_run.exit_code == 0, restore_run.output
        cluster.wait_until_healthy()
    lost = set(incomplete.flood.acknowledged).intersection(
        *(
            {*incomplete.flood.acknowledged} - set(cluster.list_values(o, incomplete.flood.name))
            for o in cluster.ordinals
        )
    )
    row(
        "after its restore",
        f"{len(lost)} of {len(incomplete.flood.acknowledged)} acknowledged values are on no member",
    )
    assert not lost, f"{len(lost)} acknowledged values are permanently lost"


def test_replace_member_repairs_missing_records_with_a_copy_of_a_complete_member(
    members: RealCluster, incomplete: IncompleteMember, row: RecordFigure
) -> None:
    """A client writes about 40 values per second during the repair."""
    with WriteFlood(members, "healing", writers=2, max_rate=35) as flood:
        started_at = time.monotonic()
        run = members.play_successfully(
            "replace_member", quick=False, pc_ordinal=incomplete.ordinal, **STEP_TIMEOUTS
        )
        seconds = time.monotonic() - started_at
    row("repaired", f"{seconds:.1f} s, {flood.rate:.0f} writes a second meanwhile")
    assert "copy" in {step["step"] for step in run.last_result("pc_replace_member")["plan"]}
    assert (count_missing_values(members, incomplete.flood), count_missing_values(members, flood)) == ({}, {})
    assert members.wait_until_healthy()["healthy"]


def test_upgrade_stops_at_the_first_member_that_restarts_with_missing_records(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    """The loss is not prevented yet, but no other member is restarted while a member is incomplete."""
    fresh_cluster.play_successfully("deploy", pc_log_hold=False)
    with (
        WriteFlood(fresh_cluster, "update", writers=6) as flood,
        SlowStart(fresh_cluster, list_followers(fresh_cluster)[0], flood) as slow_start,
    ):
        run = fresh_cluster.play("upgrade", pc_image=fresh_cluster.server.next, pc_wait_patience=3)
    row(
        "written",
        f"{len(flood.acknowledged)} values, {flood.rate:.0f} a second; member {slow_start.ordinal} started"
        f" {slow_start.seconds:.1f} s late",
    )
    missing_counts = count_missing_values(fresh_cluster, flood)
    row("missing", ", ".join(f"{missing} on member {o}" for o, missing in missing_counts.items()) or "none")
    assert set(missing_counts) == {slow_start.ordinal}, "only the delayed member must be missing values"
    row("upgrade", run.failure()["reason"])
    assert run.failure()["reason"] in ("content_missing", "filled_by_snapshot")


def test_health_reports_missing_records_on_a_member_whose_pvc_was_recreated(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.play_successfully("deploy", pc_log_hold=False)
    with WriteFlood(fresh_cluster, "claim") as flood:
        flood.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)
    wait_for_catch_up(fresh_cluster)
    ordinal = list_followers(fresh_cluster)[0]
    pvc_name, old_pod_uid, old_pid = (
        f"data-{NAME}-{ordinal}",
        read_pod_uid(fresh_cluster, ordinal),
        wait_for_server_pid(fresh_cluster, ordinal),
    )
    kubectl("delete", "pvc", pvc_name, "-n", fresh_cluster.namespace, "--wait=false")
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", fresh_cluster.namespace)
    wait_until(
        lambda: read_pod_uid(fresh_cluster, ordinal) not in ("", old_pod_uid),
        message="the member's pod is not recreated",
    )
    let_start_empty(fresh_cluster, ordinal)
    wait_for_server_pid(fresh_cluster, ordinal, other_than=old_pid, seconds=90)
    missing_counts = count_missing_values(fresh_cluster, flood)
    assert set(missing_counts) == {ordinal}, (
        f"member {ordinal} is missing no values on its new PVC: {missing_counts}"
    )
    row("missing on the member", f"{missing_counts[ordinal]} of {len(flood.acknowledged)}")
    health = fresh_cluster.probe_health()
    row("status", format_health(health))
    assert ("content_missing", ordinal) in {(r["code"], r["member"]) for r in health["reasons"]}


@pytest.mark.parametrize("playbook", ["upgrade", "rollback"])
def test_update_stops_under_fast_writers_and_finishes_once_they_have_stopped(
    fresh_cluster: RealCluster, row: RecordFigure, playbook: str
) -> None:
    fresh_cluster.play_successfully("deploy", pc_log_hold=False)
    variables: dict[str, t.Any] = {"pc_image": fresh_cluster.server.next}
    if playbook == "rollback":
        fresh_cluster.play_successfully("upgrade", **variables)
        variables = {}
    with WriteFlood(fresh_cluster, "fast", writers=16) as flood:
        flood.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)
        stopped_run = fresh_cluster.play(playbook, pc_wait_patience=3, **variables)
    row("written", f"{flood.rate:.0f} a second")
    assert stopped_run.exit_code, f"the writers were too slow to stop the {playbook}"
    assert stopped_run.failure()["reason"] == "log_window", stopped_run.output

    fresh_cluster.play_successfully(playbook, **variables)
    assert count_missing_values(fresh_cluster, flood) == {}
