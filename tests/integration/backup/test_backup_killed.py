# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups that are killed, or whose pods are: the next run puts things right, and what was left is gone."""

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
    PlaybookProcess,
    deploy_cluster,
    list_unready_members,
    start_upgrade,
    wait_for_condition,
)
from tests.phrases import Phrase

KILLS = int(os.environ.get("KILLS", "4"))
COLD: Object = {**RESTIC, "pc_backup_source": "cold"}
DATA = [f"data-{NAME}-{ordinal}" for ordinal in range(3)]

Seen = t.Callable[[Cluster, PlaybookProcess, t.Collection[str]], t.Any]  # given what was there before the run


def says(words: str) -> Seen:
    """It has told this."""
    return lambda _cluster, run, _old: words in run.output


def there(kind: str, part: str) -> Seen:
    """It has made this."""
    return lambda cluster, _run, old: any(o.endswith(part) and o not in old for o in names(cluster, kind))


def names(cluster: Cluster, kind: str) -> list[str]:
    """What there is of a kind."""
    return [o["metadata"]["name"] for o in cluster.get(kind)["items"]]


def reads(part: str) -> Seen:
    """A pod of this Job runs now."""
    return lambda cluster, _run, old: set(list_running_job_pods(cluster, part)) - set(old)


SNAPSHOT_MOMENTS: tuple[tuple[str, Seen], ...] = (
    ("the fence", says(f"  {Phrase.COMMIT_INDEX_READ}")),
    ("a snapshot is asked for", there("volumesnapshot", "-s1")),
    ("it is ready", says(Phrase.SNAPSHOT_READY)),
    ("a claim is made of it", there("pvc", "-source")),
    ("its files are hashed", there("job", "-hash")),
    ("they are listed", says(Phrase.FILES_HASHED)),
    ("the server opens it", there("pod", "-open")),
    ("it was opened", says(Phrase.COPY_OPENED)),
)
RESTIC_MOMENTS: tuple[tuple[str, Seen], ...] = (
    ("the repository is asked", there("job", "-repo")),
    ("a snapshot is ready", says(Phrase.SNAPSHOT_READY)),
    ("its files are listed", says(Phrase.FILES_HASHED)),
    ("restic stores", reads("-store")),
    ("restic has stored", says(Phrase.RESTIC_STORED)),
    ("restic gives back", reads("-fill")),
    ("all is back", says(Phrase.RESTIC_READ_BACK)),
    ("it was opened", says(Phrase.COPY_OPENED)),
    ("the manifest is stored", there("job", "-papers")),
)
COLD_MOMENTS: tuple[tuple[str, Seen], ...] = (
    ("the member stops", says(Phrase.COLD_COPY_STOPS_MEMBER)),
    (
        "its pod is gone",
        lambda cluster, run, _old: (
            Phrase.COLD_COPY_STOPS_MEMBER in run.output and f"{NAME}-2" not in names(cluster, "pod")
        ),
    ),
    ("its files are listed", says(Phrase.FILES_HASHED)),
    ("restic stores", reads("-store")),
    ("the member is called back", says(Phrase.COLD_COPY_STARTS_MEMBER)),
    ("all is back", says(Phrase.RESTIC_READ_BACK)),
)


def killed(cluster: Cluster, moment: tuple[str, Seen], **variables: t.Any) -> None:
    """Start it, and kill it with all that it has started when that is seen."""
    what, seen = moment
    old = [name for kind in ("pod", "job", "pvc", "volumesnapshot") for name in names(cluster, kind)]
    run = start_upgrade(cluster, playbook="backup", **variables)
    try:
        run.wait_until(lambda: seen(cluster, run, old), what, 300)
    finally:
        run.kill()
    print(f"killed when {what}: {list_backup_leftovers(cluster)}")


def right(cluster: Cluster, **variables: t.Any) -> Object:
    """The next run ends right, the cluster has three members, and nothing is left that is no backup."""
    found = create_backup(cluster, **variables)
    assert found["level"] == 2 and read_verified_manifest(cluster, found["id"])["level"] == 2
    assert list_backup_leftovers(cluster) == []
    wait_for_condition(lambda: not list_unready_members(cluster), "three members serve")
    claims = sorted([*DATA, *(c for c in names(cluster, "pvc") if c == "repository")])
    wait_for_condition(
        lambda: list_pv_claim_names(cluster) == claims, "the volumes that were made for a moment are gone"
    )
    wait_for_condition(
        lambda: len(list_snapshot_contents(cluster)) == len(names(cluster, "volumesnapshot")),
        "the storage keeps no snapshot that is no backup",
    )
    return found


@pytest.mark.long
@pytest.mark.parametrize(
    "method, moments",
    [({}, SNAPSHOT_MOMENTS), (RESTIC, RESTIC_MOMENTS), (COLD, COLD_MOMENTS)],
    ids=["snapshot", "restic", "cold"],
)
def test_killed_at_every_action(
    cluster: Cluster, method: Object, moments: tuple[tuple[str, Seen], ...]
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    if method:  # a claim that nobody ever uses has no volume
        create_repository(cluster)
    with Writer(cluster) as writer:
        for moment in moments:
            killed(cluster, moment, **method)
            assert list_unready_members(cluster) in ([], [f"{NAME}-2"]) and (
                method is COLD or not list_unready_members(cluster)
            )
        right(cluster, **method, pc_keep_last=1)
    assert writer.find_lost_writes() == []


@pytest.mark.long
def test_restics_pod_killed_while_it_stores(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    create_repository(cluster, "2Gi")
    with Writer(cluster) as writer:
        for number in range(KILLS):
            add_random_data(cluster, 64)  # without new data, restic would end before it can be killed
            run = start_upgrade(cluster, playbook="backup", **RESTIC, **SLOW_MOVER)
            run.wait_until(lambda: list_running_job_pods(cluster, "-store"), "restic stores")
            time.sleep(random.uniform(0, 10))
            victims = list_running_job_pods(cluster, "-store")
            with contextlib.suppress(AssertionError):  # it may just have ended
                kubectl(
                    "delete",
                    "pod",
                    *victims,
                    "-n",
                    cluster.namespace,
                    f"--grace-period={(0, 30)[number % 2]}",
                    "--wait=false",
                )
            code = run.wait_for_exit()
            print(
                f"{number + 1}/{KILLS}: {len(victims)} pods killed,"
                f" {'ended right' if code == 0 else run.lines[-8:]}"
            )
            assert code == 0 or "reason code mover_killed" in run.output, run.output
            assert list_backup_leftovers(cluster) == []
        right(cluster, **RESTIC)
    assert writer.find_lost_writes() == []


def check_backup_continues_after_restics_pod_is_evicted(cluster: Cluster) -> None:
    add_random_data(cluster, 64)
    run = start_upgrade(cluster, playbook="backup", **RESTIC, **SLOW_MOVER)
    run.wait_for_output(" of 64 MiB")  # restic has begun to store
    (victim,) = list_running_job_pods(cluster, "-store")
    assert try_to_evict(cluster, victim) == ""
    assert run.wait_for_exit() == 0, run.output
    assert list_backup_leftovers(cluster) == []


def check_snapshot_backup_repairs_a_killed_cold_backup(cluster: Cluster) -> None:
    with Writer(cluster) as writer:
        killed(cluster, ("restic stores", reads("-store")), **COLD, **SLOW_MOVER)
        assert list_unready_members(cluster) == [f"{NAME}-2"]
        blocked = cluster.get("pdb", NAME)
        right(cluster)
    assert writer.find_lost_writes() == []
    restored = cluster.get("pdb", NAME)
    assert (blocked["spec"]["maxUnavailable"], restored["spec"]["maxUnavailable"]) == (0, 1)
    assert restored["metadata"]["generation"] == blocked["metadata"]["generation"] + 1, "the block had a gap"


def check_refused_runs_keep_a_killed_backups_block_and_deploy_lifts_it(cluster: Cluster) -> None:
    killed(cluster, COLD_MOMENTS[1], **COLD, **SLOW_MOVER)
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
def test_backups_recover_from_an_evicted_mover_and_from_a_killed_cold_copy(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    create_repository(cluster)
    check_backup_continues_after_restics_pod_is_evicted(cluster)
    check_snapshot_backup_repairs_a_killed_cold_backup(cluster)
    check_refused_runs_keep_a_killed_backups_block_and_deploy_lifts_it(cluster)
    check_failed_cold_backup_blocks_evictions_until_the_member_is_back(cluster)
