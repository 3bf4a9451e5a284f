# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore is killed at its key steps and at random times. The next run finishes it without leftovers."""

from __future__ import annotations

import os
import random
import time
from collections.abc import Callable

import pytest

from tests.integration.support.cluster import NAME, Cluster, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import releases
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


def finish_restore_and_verify(cluster: Cluster, writer: Writer, backup_id: str, log_start: LogEnd) -> None:
    """Run the restore again, and assert that the cluster is healthy and every log entry is accounted for."""
    run = run_restore(cluster, backup_id)
    assert run.exit_code == 0 and run.last_result("pc_restore")["state"] == "done", run.output
    wait_healthy(cluster)
    assert_writes_match_log(cluster, writer, read_verified_manifest(cluster, backup_id), log_start)
    assert list_restore_leftovers(cluster) == [f"configmap/{NAME}-restore"]


def is_filling_volumes(cluster: Cluster) -> bool:
    return bool(list_restore_leftovers(cluster, "job"))


def has_verified_volume(cluster: Cluster) -> bool:
    return len(read_journal(cluster).get("new", {})) >= 1


def has_stopped_members(cluster: Cluster) -> bool:
    return bool(read_journal(cluster).get("stopped"))


def has_swapped_volume(cluster: Cluster) -> bool:
    new_volumes = set(read_journal(cluster).get("new", {}).values())
    return bool(new_volumes & set(read_bound_pv_names(cluster).values()))


def is_starting_members(cluster: Cluster) -> bool:
    return has_swapped_volume(cluster) and cluster.get("statefulset", NAME)["spec"]["replicas"] == 3


KILL_POINTS: list[Callable[[Cluster], bool]] = [
    is_filling_volumes,
    has_verified_volume,
    has_stopped_members,
    has_swapped_volume,
    is_starting_members,
]


@pytest.mark.long
def test_restore_resumes_after_kills_while_filling_or_swapping_volumes_or_starting_members(
    cluster: Cluster,
) -> None:
    log_start = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup_id = create_backup(cluster)["id"]
    for kill_point in KILL_POINTS:
        run = start_restore(cluster, backup_id)
        run.wait_until(lambda kill_point=kill_point: kill_point(cluster), kill_point.__name__, 240)
        run.kill()
        if kill_point is has_swapped_volume:
            status = cluster.play("status")
            assert status.last_result("pc_health")["reasons"][0]["code"] == "restore_unfinished", (
                status.output
            )
            assert (
                "placement_center.restore " in status.output
                and "placement_center.deploy" not in status.output
            )
    finish_restore_and_verify(cluster, writer, backup_id, log_start)


@pytest.mark.long
def test_restore_of_a_lost_cluster_finishes_after_kills_at_random_times(cluster: Cluster) -> None:
    log_start = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup_id = create_backup(cluster)["id"]
        destroy_members_and_data(cluster)
    for _kill in range(int(os.environ.get("KILLS", "4"))):
        run = start_restore(cluster, backup_id)
        time.sleep(random.uniform(3, 25))
        run.kill()
    finish_restore_and_verify(cluster, writer, backup_id, log_start)


@pytest.mark.long
@pytest.mark.parametrize("release", ["", releases.SIXTH], ids=["this release", "0.5.0"])
def test_restore_from_a_repository_resumes_after_a_kill_while_filling_a_volume(
    cluster: Cluster, release: str, tmp_path
) -> None:
    log_start = deploy_and_read_log_end(cluster)
    create_repository(cluster)
    with Writer(cluster) as writer:
        backup_id = create_backup(cluster, **RESTIC)["id"]
        destroy_members_and_data(cluster)
    starter = Cluster(cluster.namespace, releases.install_release(release, tmp_path)) if release else cluster
    run = start_restore(starter, backup_id)
    run.wait_until(lambda: is_filling_volumes(cluster), "a volume being filled", 180)
    run.kill()
    finish_restore_and_verify(cluster, writer, backup_id, log_start)
