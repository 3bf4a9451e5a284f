# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""On slow storage, no member misses a record, and no disk is left behind."""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.health_cases import poll_until_healthy
from tests.integration.support.playbooks.replace_runs import REPLACE_TIMEOUTS, run_replace
from tests.integration.support.services.slow_storage import (
    TRANSIENT_SNAPSHOT_ERROR,
    list_volumes_of_namespace,
    slow_storage_class,
)

LONGEST_NAME = "n" * 52


def deploy_v0_4(cluster: Cluster, **variables: t.Any) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play(
        "deploy", pc_profile=cluster.profile, pc_image=image, pc_storage_size="128Mi", **variables
    )
    assert run.exit_code == 0, run.output


def assert_no_records_missing(cluster: Cluster, writer: Writer) -> None:
    health = poll_until_healthy(cluster, request_timeout=5, content="full", min_free_percent=0)
    assert {member["content"]["missing"] for member in health["members"]} == {0}
    assert writer.acknowledged and writer.find_lost_writes() == []


def wait_for_temporary_volumes_to_disappear(cluster: Cluster) -> None:
    wait_until(lambda: not any("-seed-" in pvc for pvc in list_volumes_of_namespace(cluster).values()))


@pytest.mark.long
def test_replace_member_detects_outdated_copies_and_finishes_once_the_clients_have_stopped(
    cluster: Cluster,
) -> None:
    """The write rate would be low enough for a copy that takes 20 seconds."""
    options = {"pc_fill": "seed", "pc_discard": f"{NAME}-2", "pc_step_timeout": 300}
    with slow_storage_class(cluster, snapshotDelay="50s") as storage:
        deploy_v0_4(cluster, pc_log_hold=False, **storage)
        with Writer(cluster, 0.025) as writer:
            stopped_run = run_replace(cluster, 2, **options)
        assert stopped_run.failure()["reason"] == "log_window", stopped_run.output
        run = run_replace(cluster, 2, **options)
        assert run.exit_code == 0, run.output

    assert_no_records_missing(cluster, writer)
    wait_for_temporary_volumes_to_disappear(cluster)


@pytest.mark.long
def test_backup_and_scale_survive_a_transient_volume_snapshot_error(cluster: Cluster) -> None:
    with slow_storage_class(cluster, snapshotDelay="15s", snapshotError=TRANSIENT_SNAPSHOT_ERROR) as storage:
        deploy_v0_4(cluster, **storage)
        backup = cluster.play("backup")
        assert backup.exit_code == 0 and TRANSIENT_SNAPSHOT_ERROR in backup.output, backup.output

        with Writer(cluster, 0.2) as writer:
            run = cluster.play("scale", quick=False, pc_replicas=5, **REPLACE_TIMEOUTS)
        assert run.exit_code == 0, run.output

    cluster.ordinals = (1, 2, 3, 4, 5)
    assert_no_records_missing(cluster, writer)
    wait_for_temporary_volumes_to_disappear(cluster)


@pytest.mark.long
def test_replace_member_copies_files_on_request_although_the_storage_has_snapshots(cluster: Cluster) -> None:
    options = {"pc_name": LONGEST_NAME, "pc_fill": "files", "pc_discard": f"{LONGEST_NAME}-2"}
    with slow_storage_class(cluster, createDelay="5s") as storage:
        deploy_v0_4(cluster, pc_name=LONGEST_NAME, **storage)
        run = run_replace(cluster, 2, **options)
        assert run.exit_code == 0 and "copied the files" in run.output, run.output

    assert cluster.run_module("pc_health", name=LONGEST_NAME, wait_timeout=60, min_free_percent=0)["healthy"]
    wait_for_temporary_volumes_to_disappear(cluster)
