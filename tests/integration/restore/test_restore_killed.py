# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore is killed, at places that matter and at random ones; the next run ends it, and nothing is left
over.
"""

from __future__ import annotations

import os
import random
import time
import typing as t

import pytest

from tests.integration.support.cluster import NAME, Cluster, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    create_backup,
    create_repository,
    read_verified_manifest,
)
from tests.integration.support.playbooks.restore_runs import (
    LogEnd,
    assert_writes_match_log,
    deploy_and_read_log_end,
    destroy_members_and_data,
    list_restore_leftovers,
    read_bound_pv_names,
    read_journal,
    run_restore,
    start_restore,
)


def ends_right(cluster: Cluster, writer: Writer, backup: str, began: LogEnd) -> None:
    """Restored, healthy, and every entry accounted for."""
    last = run_restore(cluster, backup)
    assert last.exit_code == 0 and last.last_result("pc_restore")["state"] == "done", last.output
    wait_healthy(cluster)
    assert_writes_match_log(cluster, writer, read_verified_manifest(cluster, backup), began)
    assert list_restore_leftovers(cluster) == [f"configmap/{NAME}-restore"]


def filling(cluster: Cluster) -> bool:
    return bool(list_restore_leftovers(cluster, "job"))


def compared(cluster: Cluster) -> bool:
    return len(read_journal(cluster).get("new", {})) >= 1


def stopped(cluster: Cluster) -> bool:
    return bool(read_journal(cluster).get("stopped"))


def exchanged(cluster: Cluster) -> bool:
    new = set(read_journal(cluster).get("new", {}).values())
    return bool(new & set(read_bound_pv_names(cluster).values()))


def starting(cluster: Cluster) -> bool:
    return exchanged(cluster) and cluster.get("statefulset", NAME)["spec"]["replicas"] == 3


PLACES: list[t.Callable[[Cluster], bool]] = [filling, compared, stopped, exchanged, starting]


@pytest.mark.long
def test_killed_at_the_places_that_matter_it_goes_on(cluster: Cluster) -> None:
    began = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster)["id"]
    for place in PLACES:
        run = start_restore(cluster, backup)
        run.wait_until(lambda place=place: place(cluster), place.__name__, 240)
        run.kill()
        if place is exchanged:
            status = cluster.play("status")
            assert status.last_result("pc_health")["reasons"][0]["code"] == "restore_unfinished", (
                status.output
            )
            assert (
                "placement_center.restore " in status.output
                and "placement_center.deploy" not in status.output
            )
    ends_right(cluster, writer, backup, began)


@pytest.mark.long
def test_killed_at_any_moment_a_lost_cluster_comes_back_all_the_same(cluster: Cluster) -> None:
    began = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster)["id"]
        destroy_members_and_data(cluster)
    for _kill in range(int(os.environ.get("KILLS", "4"))):
        run = start_restore(cluster, backup)
        time.sleep(random.uniform(3, 25))
        run.kill()
    ends_right(cluster, writer, backup, began)


@pytest.mark.long
def test_a_repository_is_read_again_where_it_was_left_off(cluster: Cluster) -> None:
    began = deploy_and_read_log_end(cluster)
    create_repository(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster, **RESTIC)["id"]
        destroy_members_and_data(cluster)
    run = start_restore(cluster, backup)
    run.wait_until(lambda: filling(cluster), "a volume being filled", 180)
    run.kill()
    ends_right(cluster, writer, backup, began)
