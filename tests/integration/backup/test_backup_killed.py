# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a backup or its pods are killed, the next run repairs the cluster and deletes the leftovers."""

from __future__ import annotations

import contextlib
import os
import random
import time
import typing as t

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import try_to_evict
from tests.integration.support.playbooks.backup_kills import (
    Trigger,
    kill_backup_at,
    list_names,
    when_created,
    when_job_runs,
    when_printed,
)
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    SLOW_MOVER,
    add_random_data,
    create_backup,
    create_repository,
    list_backup_leftovers,
    list_pv_claim_names,
    list_running_job_pods,
    list_snapshot_contents,
    read_verified_manifest,
)
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    list_unready_members,
    start_upgrade,
    wait_for_condition,
)
from tests.support.phrases import Phrase

KILLS = int(os.environ.get("KILLS", "4"))
COLD: Object = {**RESTIC, "pc_backup_source": "cold"}
DATA_PVCS = [f"data-{NAME}-{ordinal}" for ordinal in range(3)]

SNAPSHOT_KILL_POINTS: tuple[tuple[str, Trigger], ...] = (
    ("the commit index is read", when_printed(f"  {Phrase.COMMIT_INDEX_READ}")),
    ("a snapshot is requested", when_created("volumesnapshot", "-s1")),
    ("the snapshot is ready", when_printed(Phrase.SNAPSHOT_READY)),
    ("a PVC is created from the snapshot", when_created("pvc", "-source")),
    ("the files are being hashed", when_created("job", "-hash")),
    ("the files are listed", when_printed(Phrase.FILES_HASHED)),
    ("the server opens the copy", when_created("pod", "-open")),
    ("the copy was opened", when_printed(Phrase.COPY_OPENED)),
)
RESTIC_KILL_POINTS: tuple[tuple[str, Trigger], ...] = (
    ("the repository is checked", when_created("job", "-repo")),
    ("a snapshot is ready", when_printed(Phrase.SNAPSHOT_READY)),
    ("the files are being hashed", when_created("job", "-store")),
    ("restic uploads", when_job_runs("-store")),
    ("restic has uploaded", when_printed(Phrase.RESTIC_STORED)),
    ("all files are read back", when_printed(Phrase.RESTIC_READ_BACK)),
    ("the copy was opened", when_printed(Phrase.COPY_OPENED)),
    ("the manifest is stored", when_created("job", "-papers")),
)
COLD_KILL_POINTS: tuple[tuple[str, Trigger], ...] = (
    ("the member stops", when_printed(Phrase.COLD_COPY_STOPS_MEMBER)),
    (
        "the member's pod is deleted",
        lambda cluster, run, _old_names: (
            Phrase.COLD_COPY_STOPS_MEMBER in run.output and f"{NAME}-2" not in list_names(cluster, "pod")
        ),
    ),
    ("the files are being hashed", when_created("job", "-store")),
    ("restic uploads", when_job_runs("-store")),
    ("the member is started again", when_printed(Phrase.COLD_COPY_STARTS_MEMBER)),
    ("all files are read back", when_printed(Phrase.RESTIC_READ_BACK)),
)


def check_next_backup_succeeds(cluster: Cluster, **variables: t.Any) -> Object:
    """Run a backup and return its result. Assert that three members serve and only backups remain."""
    backup = create_backup(cluster, **variables)
    assert backup["level"] == 2 and read_verified_manifest(cluster, backup["id"])["level"] == 2
    assert list_backup_leftovers(cluster) == []
    wait_for_condition(lambda: not list_unready_members(cluster), "three members serve")
    pvc_names = sorted([*DATA_PVCS, *(c for c in list_names(cluster, "pvc") if c == "repository")])
    wait_for_condition(lambda: list_pv_claim_names(cluster) == pvc_names, "the temporary volumes are deleted")
    wait_for_condition(
        lambda: len(list_snapshot_contents(cluster)) == len(list_names(cluster, "volumesnapshot")),
        "only the backups' snapshots are left",
    )
    return backup


@pytest.mark.long
@pytest.mark.parametrize(
    "method, kill_points",
    [({}, SNAPSHOT_KILL_POINTS), (RESTIC, RESTIC_KILL_POINTS), (COLD, COLD_KILL_POINTS)],
    ids=["snapshot", "restic", "cold"],
)
def test_backup_killed_at_any_step_is_cleaned_up_by_the_next_run(
    cluster: Cluster, method: Object, kill_points: tuple[tuple[str, Trigger], ...]
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    if method:  # only restic needs it, and a PVC that is never used gets no volume
        create_repository(cluster)
    with Writer(cluster) as writer:
        for kill_point in kill_points:
            kill_backup_at(cluster, kill_point, **method)
            assert list_unready_members(cluster) in ([], [f"{NAME}-2"]) and (
                method is COLD or not list_unready_members(cluster)
            )
        check_next_backup_succeeds(cluster, **method, pc_keep_last=1)
    assert writer.find_lost_writes() == []


@pytest.mark.long
def test_backup_whose_restic_pod_is_killed_succeeds_and_cleans_up(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    create_repository(cluster, "2Gi")
    with Writer(cluster) as writer:
        for number in range(KILLS):
            add_random_data(cluster, 64)  # without new data, restic would end before it can be killed
            run = start_upgrade(cluster, playbook="backup", **RESTIC, **SLOW_MOVER)
            run.wait_until(lambda: list_running_job_pods(cluster, "-store"), "restic uploads")
            time.sleep(random.uniform(0, 10))
            victims = list_running_job_pods(cluster, "-store")
            with contextlib.suppress(AssertionError):  # the pod may just have ended
                kubectl(
                    "delete",
                    "pod",
                    *victims,
                    "-n",
                    cluster.namespace,
                    f"--grace-period={(0, 30)[number % 2]}",
                    "--wait=false",
                )
            exit_code = run.wait_for_exit()
            print(
                f"{number + 1}/{KILLS}: {len(victims)} pods killed,"
                f" {'succeeded' if exit_code == 0 else run.lines[-8:]}"
            )
            assert exit_code == 0, run.output
            assert list_backup_leftovers(cluster) == []
        check_next_backup_succeeds(cluster, **RESTIC)
    assert writer.find_lost_writes() == []


def check_backup_continues_after_restics_pod_is_evicted(cluster: Cluster) -> None:
    add_random_data(cluster, 64)
    run = start_upgrade(cluster, playbook="backup", **RESTIC, **SLOW_MOVER)
    run.wait_for_output(" of 64 MiB")  # restic has started to upload
    (victim,) = list_running_job_pods(cluster, "-store")
    assert try_to_evict(cluster, victim) == ""
    assert run.wait_for_exit() == 0, run.output
    assert list_backup_leftovers(cluster) == []


def check_snapshot_backup_repairs_a_killed_cold_backup(cluster: Cluster) -> None:
    with Writer(cluster) as writer:
        kill_backup_at(cluster, ("restic uploads", when_job_runs("-store")), **COLD, **SLOW_MOVER)
        assert list_unready_members(cluster) == [f"{NAME}-2"]
        blocked = cluster.get("pdb", NAME)
        check_next_backup_succeeds(cluster)
    assert writer.find_lost_writes() == []
    restored = cluster.get("pdb", NAME)
    assert (blocked["spec"]["maxUnavailable"], restored["spec"]["maxUnavailable"]) == (0, 1)
    assert restored["metadata"]["generation"] == blocked["metadata"]["generation"] + 1, "the block had a gap"


def check_refused_runs_keep_a_killed_backups_block_and_deploy_lifts_it(cluster: Cluster) -> None:
    kill_backup_at(cluster, COLD_KILL_POINTS[1], **COLD, **SLOW_MOVER)
    generation = cluster.get("pdb", NAME)["metadata"]["generation"]
    assert cluster.play("restart").failure()["reason"] != "operation_running"
    assert cluster.get("pdb", NAME)["spec"]["maxUnavailable"] == 0
    assert try_to_evict(cluster, f"{NAME}-0") != ""

    deploy_cluster(cluster)
    restored = cluster.get("pdb", NAME)
    assert list_unready_members(cluster) == []
    assert (restored["spec"]["maxUnavailable"], restored["metadata"]["generation"]) == (1, generation + 1)


def check_failed_cold_backup_blocks_evictions_until_the_member_is_back(cluster: Cluster) -> None:
    add_random_data(cluster, 0)  # the backup notices the shrunken volume only after the member has stopped
    run = start_upgrade(cluster, playbook="backup", **COLD)
    run.wait_for_output(Phrase.COLD_COPY_STARTS_MEMBER)
    wait_for_condition(lambda: cluster.get("pdb", NAME)["spec"]["maxUnavailable"], "evictions are allowed")
    assert list_unready_members(cluster) == []
    assert run.wait_for_exit() != 0 and "reason code source_small" in run.output, run.output


@pytest.mark.long
def test_backup_survives_an_evicted_restic_pod_and_restarts_a_member_that_a_killed_backup_stopped(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    create_repository(cluster)
    check_backup_continues_after_restics_pod_is_evicted(cluster)
    check_snapshot_backup_repairs_a_killed_cold_backup(cluster)
    check_refused_runs_keep_a_killed_backups_block_and_deploy_lifts_it(cluster)
    check_failed_cold_backup_blocks_evictions_until_the_member_is_back(cluster)
