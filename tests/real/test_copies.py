# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of a real server, what proves them, and what comes back of them: read on each member itself."""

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


def held(cluster: RealCluster, numbers: list[int]) -> dict[int, int]:
    """Ordinal -> how many of these numbers it does not have."""
    wanted = {str(number) for number in numbers}
    lacks = {o: len(wanted - set(cluster.list_values(o))) for o in cluster.ordinals}
    return {o: count for o, count in lacks.items() if count}


@pytest.mark.core
def test_a_snapshot_is_kept_drilled_and_restored_after_total_loss(
    cluster: RealCluster, row: RecordFigure
) -> None:
    with RealWriter(cluster) as writer:
        wait_for_writes(writer)
        safe, start = list(writer.acknowledged), time.monotonic()
        backup = create_backup(cluster)
        row("snapshot backup", f"{time.monotonic() - start:.1f} s, grade {backup['grade']}")
        wait_for_writes(writer)
    opened = read_verified_manifest(cluster, backup["id"])["opened"]
    assert opened.keys() == cluster.read_voters(1).keys() and list_backup_leftovers(cluster) == []

    start = time.monotonic()
    drill = cluster.play_successfully("drill").last_result("pc_drill")
    row("drill", f"{time.monotonic() - start:.1f} s")
    assert drill["id"] == backup["id"] and drill["proven"]
    wait_until(lambda: list_drill_leftovers(cluster) == [], message="all of the drill is gone")

    destroy_members_and_data(cluster)
    assert read_bound_pv_names(cluster) == {}
    start = time.monotonic()
    run = run_restore(cluster, backup["id"], pc_step_timeout=300)
    assert run.exit_code == 0, run.output
    row("restore after total loss", f"{time.monotonic() - start:.1f} s")
    cluster.wait_until_healthy()
    row("acknowledged before the backup", f"{len(safe)}, on every member")
    assert held(cluster, safe) == {}
    assert len(run.last_result("pc_restore")["lost"]) == len(opened)
    cluster.write_key("after", "it takes writes")


def test_a_copy_of_what_the_disk_alone_has_comes_back_whole(fresh: RealCluster, row: RecordFigure) -> None:
    """As most clouds make them; these servers leave their log in the node's memory for a while."""
    fresh.play_successfully("deploy")
    fresh.wait_until_healthy()
    with RealWriter(fresh) as writer:
        wait_for_writes(writer)
        safe, start = list(writer.acknowledged), time.monotonic()
        backup = create_backup(fresh, **UNFROZEN_SNAPSHOTS)
        row("backup of bare blocks", f"{time.monotonic() - start:.1f} s, level {backup['level']}")
        wait_for_writes(writer)
    assert backup["level"] == 2
    destroy_members_and_data(fresh)
    run = run_restore(fresh, backup["id"], pc_step_timeout=300)
    assert run.exit_code == 0, run.output
    fresh.wait_until_healthy()
    assert held(fresh, safe) == {}


def test_restic_stores_a_snapshot_and_a_stopped_member_and_both_come_back(
    fresh: RealCluster, row: RecordFigure
) -> None:
    fresh.play_successfully("deploy")
    fresh.wait_until_healthy()
    create_repository(fresh)
    for source in ("snapshot", "cold"):
        with RealWriter(fresh) as writer:
            wait_for_writes(writer)
            safe, start = list(writer.acknowledged), time.monotonic()
            backup = create_backup(
                fresh, **RESTIC, **({"pc_backup_source": "cold"} if source == "cold" else {})
            )
            row(f"restic, {source}", f"{time.monotonic() - start:.1f} s, grade {backup['grade']}")
        fresh.wait_until_healthy()
        assert writer.count_lost_by_member() == {}, "a backup costs no write, and leaves no member behind"
        destroy_members_and_data(fresh)
        start = time.monotonic()
        run = run_restore(fresh, backup["id"], pc_step_timeout=300, **RESTIC)
        assert run.exit_code == 0, run.output
        row(f"restore, {source}", f"{time.monotonic() - start:.1f} s")
        fresh.wait_until_healthy()
        assert held(fresh, safe) == {}
