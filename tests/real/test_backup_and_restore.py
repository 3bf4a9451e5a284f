# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Back up, verify and restore a real server. The restored records are read from each member's own store."""

from __future__ import annotations

import time

import pytest

from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    UNFROZEN_SNAPSHOTS,
    create_backup,
    create_repository,
    list_backup_leftovers,
    read_verified_manifest,
)
from tests.integration.support.playbooks.restore_runs import (
    destroy_members_and_data,
    list_drill_leftovers,
    read_bound_pv_names,
    run_restore,
)
from tests.integration.support.playbooks.upgrade_runs import wait_for_writes
from tests.real.support.members import RealCluster, RealWriter

from .conftest import RecordFigure


def count_missing_writes(cluster: RealCluster, numbers: list[int]) -> dict[int, int]:
    """Return how many of these writes each member is missing, by ordinal; empty if none is missing."""
    expected = {str(number) for number in numbers}
    missing = {o: len(expected - set(cluster.list_values(o))) for o in cluster.ordinals}
    return {o: count for o, count in missing.items() if count}


@pytest.mark.core
def test_snapshot_backup_passes_a_drill_and_is_restored_after_a_total_loss(
    cluster: RealCluster, row: RecordFigure
) -> None:
    with RealWriter(cluster) as writer:
        wait_for_writes(writer)
        before_backup, started_at = list(writer.acknowledged), time.monotonic()
        backup = create_backup(cluster)
        row("snapshot backup", f"{time.monotonic() - started_at:.1f} s, grade {backup['grade']}")
        wait_for_writes(writer)
    verified_groups = read_verified_manifest(cluster, backup["id"])["opened"]
    assert verified_groups.keys() == cluster.read_voters(1).keys() and list_backup_leftovers(cluster) == []

    started_at = time.monotonic()
    drill = cluster.play_successfully("drill").last_result("pc_drill")
    row("drill", f"{time.monotonic() - started_at:.1f} s")
    assert drill["id"] == backup["id"] and drill["proven"]
    wait_until(lambda: list_drill_leftovers(cluster) == [], message="the drill has left objects behind")

    destroy_members_and_data(cluster)
    assert read_bound_pv_names(cluster) == {}
    started_at = time.monotonic()
    run = run_restore(cluster, backup["id"], pc_step_timeout=300)
    assert run.exit_code == 0, run.output
    row("restore after total loss", f"{time.monotonic() - started_at:.1f} s")
    cluster.wait_until_healthy()
    row("acknowledged before the backup", f"{len(before_backup)}, on every member")
    assert count_missing_writes(cluster, before_backup) == {}
    assert len(run.last_result("pc_restore")["lost"]) == len(verified_groups)
    cluster.write_key("after", "it takes writes")


def test_backup_from_an_unfrozen_snapshot_restores_all_acknowledged_writes(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    """Most clouds take snapshots without a freeze, and the server's log stays in the page cache at first."""
    fresh_cluster.play_successfully("deploy")
    fresh_cluster.wait_until_healthy()
    with RealWriter(fresh_cluster) as writer:
        wait_for_writes(writer)
        before_backup, started_at = list(writer.acknowledged), time.monotonic()
        backup = create_backup(fresh_cluster, **UNFROZEN_SNAPSHOTS)
        row(
            "backup from an unfrozen snapshot",
            f"{time.monotonic() - started_at:.1f} s, level {backup['level']}",
        )
        wait_for_writes(writer)
    assert backup["level"] == 2
    destroy_members_and_data(fresh_cluster)
    run = run_restore(fresh_cluster, backup["id"], pc_step_timeout=300)
    assert run.exit_code == 0, run.output
    fresh_cluster.wait_until_healthy()
    assert count_missing_writes(fresh_cluster, before_backup) == {}


def test_restic_backups_of_a_snapshot_and_of_a_stopped_member_are_both_restored(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.play_successfully("deploy")
    fresh_cluster.wait_until_healthy()
    create_repository(fresh_cluster)
    for source in ("snapshot", "cold"):
        with RealWriter(fresh_cluster) as writer:
            wait_for_writes(writer)
            before_backup, started_at = list(writer.acknowledged), time.monotonic()
            backup = create_backup(
                fresh_cluster, **RESTIC, **({"pc_backup_source": "cold"} if source == "cold" else {})
            )
            row(f"restic, {source}", f"{time.monotonic() - started_at:.1f} s, grade {backup['grade']}")
        fresh_cluster.wait_until_healthy()
        assert writer.count_lost_by_member() == {}, "every member must have all writes after a backup"
        destroy_members_and_data(fresh_cluster)
        started_at = time.monotonic()
        run = run_restore(fresh_cluster, backup["id"], pc_step_timeout=300, **RESTIC)
        assert run.exit_code == 0, run.output
        row(f"restore, {source}", f"{time.monotonic() - started_at:.1f} s")
        fresh_cluster.wait_until_healthy()
        assert count_missing_writes(fresh_cluster, before_backup) == {}
