# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes expired backups from a restic repository that may deny some or all deletions.

Before 0.19, restic exits with 0 after a deletion that failed, and its ``forget --prune`` then deletes the
data of snapshots that still exist. So only a new listing shows what was removed, and prune is a separate
command. A command that depends on an earlier command's output cannot share its pod.
"""

from __future__ import annotations

from collections.abc import Collection, Container, Iterator, Sequence

from ..base.aliases import Object
from ..base.errors import Refused, TimedOut, end_sentence
from ..base.reasons import get_rule
from ..copies import jobs, mover_output
from ..copies.job_runner import JobRunner
from ..records.manifest import Manifest
from ..records.names import BackupRef
from .catalog import format_backup_ids, parse_datetime
from .restic_tags import DATA_TAG, build_cluster_tag, find_backup_id, has_tag, select_manifests

Snapshot = Object

# Newer data without a manifest may belong to a running backup of another cluster with the same name.
MIN_ORPHAN_AGE_HOURS = 24
# restic would retry a denied deletion for 15 minutes, unless it recognizes the error as permanent.
FORGET_TIMEOUT_SECONDS = 60.0
LOCK_NOT_DELETED_TEXT = "error while unlocking"
APPEND_ONLY_ADVICE = (
    "If the repository is append-only or has an object lock, set pc_keep_last to 0, and unset pc_keep_daily"
    " and pc_keep_weekly. Apply those rules in a separate run whose credentials may delete."
)


def delete_backups(
    runner: JobRunner, ref: BackupRef, now: str, expired: Sequence[Manifest]
) -> Iterator[Manifest]:
    """Remove the restic snapshots of expired backups, and yield each backup of which no snapshot is left.

    This also removes data that interrupted backup runs left behind.

    :raises PcError: a snapshot or its data was not removed. The removed backups are yielded first.
    """
    if not expired:
        return
    snapshots = list_snapshots(runner, ref, ref.object_name("list"), takes_lock=True)
    unwanted_ids = set(select_snapshots_to_forget(snapshots, [manifest.id for manifest in expired], now))
    cause = ""
    if unwanted_ids:
        snapshots, cause = _forget_snapshots(runner, ref, snapshots, unwanted_ids)

    left = [snapshot for snapshot in snapshots if snapshot["id"] in unwanted_ids]
    left_backup_ids = sorted({find_backup_id(snapshot) for snapshot in left})
    yield from (manifest for manifest in expired if manifest.id not in left_backup_ids)

    problems = [_describe_backups_left(left_backup_ids, cause)] if left else []
    if len(left) < len(unwanted_ids) and (prune_error := _prune(runner, ref)):
        problems.append(f"restic could not free the space of the removed snapshots: {prune_error}")
    if problems:
        raise Refused("retention_failed", " ".join([*map(end_sentence, problems), APPEND_ONLY_ADVICE]))


def list_snapshots(
    runner: JobRunner, ref: BackupRef, job_name: str, takes_lock: bool = False
) -> list[Object]:
    """Return the cluster's restic snapshots.

    :param takes_lock: also test whether the storage lets restic delete its lock file.
    :raises Refused: the list is incomplete, or the lock file was not deleted.
    """
    return read_listing(job_name, runner.run_or_raise(build_listing_task(ref, job_name, takes_lock)).log)


def build_listing_task(ref: BackupRef, job_name: str, takes_lock: bool = False) -> jobs.DataMoverTask:
    """Return the task of ``list_snapshots``."""
    args = ("snapshots", *(() if takes_lock else ("--no-lock",)), "--tag", build_cluster_tag(ref))
    return jobs.build_restic_task(job_name, *args)


def read_listing(job_name: str, log: str) -> list[Object]:
    """Return the snapshots in the log of a listing task, and raise as ``list_snapshots`` does."""
    if LOCK_NOT_DELETED_TEXT in log:  # the lock files that stay would block every forget
        raise Refused(
            "retention_failed",
            "The repository's storage does not let restic delete files, so restic's lock files accumulate."
            f" Allow deletions in the repository's locks/ folder. {APPEND_ONLY_ADVICE}",
        )

    snapshots = mover_output.parse_snapshot_list(log)
    # A lost or truncated log must not make backups look removed.
    if (not snapshots and "[]" not in log.split()) or "could not load snapshots" in log:
        raise Refused(
            "listing_incomplete",
            f"Cannot tell which backups the restic repository contains: the log of Job {job_name} has no"
            " complete list of snapshots.",
        )
    return snapshots


def _forget_snapshots(
    runner: JobRunner, ref: BackupRef, snapshots: list[Object], unwanted_ids: Container[str]
) -> tuple[list[Object], str]:
    """Forget the unwanted snapshots. Return the snapshots that exist afterwards, and restic's first error.

    The manifests go first, so that the repository never lists a backup whose data is gone.
    """
    first_error, is_first = "", True
    for step, select in enumerate((select_manifests, _select_data_without_manifest), start=1):
        snapshot_ids = [snapshot["id"] for snapshot in select(snapshots) if snapshot["id"] in unwanted_ids]
        if not snapshot_ids:
            continue
        name = ref.object_name(f"forget{step}")
        # A killed pod never releases its lock, and any lock blocks a forget. ``restic unlock`` removes locks
        # that were not renewed for 30 minutes.
        tasks = [jobs.build_restic_task(name, "unlock")] if is_first else []
        forget = jobs.build_restic_task(name, "forget", *snapshot_ids)
        tasks.append(forget._replace(stall_seconds=FORGET_TIMEOUT_SECONDS))
        listing = build_listing_task(ref, name)._replace(is_optional=True)
        failure, logs = _run_deleting_steps(runner, *tasks, listing)
        if failure.code == "repository_locked" and step == 1:
            raise Refused(failure.code, failure.message)
        first_error, is_first = first_error or failure.message, False
        if len(logs) > len(tasks):
            snapshots = read_listing(name, logs[-1])
        else:
            snapshots = list_snapshots(runner, ref, ref.object_name(f"list{step}"))
    return snapshots, first_error


def _select_data_without_manifest(snapshots: Sequence[Snapshot]) -> list[Snapshot]:
    ids_with_manifest = set(map(find_backup_id, select_manifests(snapshots)))
    return [snapshot for snapshot in snapshots if find_backup_id(snapshot) not in ids_with_manifest]


def _prune(runner: JobRunner, ref: BackupRef) -> str:
    """Delete the data that no snapshot uses. Return restic's error; empty if there is none.

    Repacking copies the used part of a pack file before it deletes that file. It therefore runs only after a
    prune without repacking was able to delete everything that it tried to.
    """
    for job_suffix, options in (("prune", ("--max-repack-size", "0")), ("repack", ())):
        task = jobs.build_restic_task(ref.object_name(job_suffix), "prune", *options)
        if error := _run_deleting_steps(runner, task)[0].message:
            return error
    return ""


def _run_deleting_steps(
    runner: JobRunner, *tasks: jobs.DataMoverTask
) -> tuple[mover_output.MoverFailure, list[str]]:
    """Run restic commands that delete files in one pod. Return why they failed, and their logs.

    Both values of the failure are empty on success.
    """
    try:
        logs = runner.run_steps_or_raise(tasks)
    except (Refused, TimedOut) as exc:
        if get_rule(exc.reason).control_lost:
            raise
        return mover_output.MoverFailure(exc.reason, str(exc)), []
    deletion_error = mover_output.find_deletion_error("\n".join(logs))
    return mover_output.MoverFailure("retention_failed" if deletion_error else "", deletion_error), logs


def _describe_backups_left(backup_ids: Sequence[str], cause: str) -> str:
    named = format_backup_ids(backup_ids)
    return f"The repository still has the restic snapshots of {named}: {cause or 'restic reported no error'}"


def select_snapshots_to_forget(
    snapshots: Sequence[Snapshot], expired_ids: Collection[str], now: str
) -> list[str]:
    """Return the IDs of the restic snapshots to remove with ``restic forget``.

    These are the data and manifest snapshots of each expired backup, and data snapshots older than
    ``MIN_ORPHAN_AGE_HOURS`` whose manifest was never stored.

    :param now: when the newest backup was created, in RFC 3339 format.
    """
    ids_with_manifest = set(map(find_backup_id, select_manifests(snapshots)))
    snapshot_ids = []
    for snapshot in snapshots:
        backup_id = find_backup_id(snapshot)
        is_orphan = has_tag(snapshot, DATA_TAG) and backup_id and backup_id not in ids_with_manifest
        if backup_id in expired_ids or (is_orphan and _is_orphan_old_enough_to_delete(snapshot, now)):
            snapshot_ids.append(str(snapshot["id"]))
    return snapshot_ids


def _is_orphan_old_enough_to_delete(snapshot: Snapshot, now: str) -> bool:
    try:
        age = parse_datetime(now) - parse_datetime(str(snapshot["time"]))
    except (ValueError, OverflowError):
        return False  # keep a snapshot of unknown age
    return age.total_seconds() > MIN_ORPHAN_AGE_HOURS * 3600
