# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the backup manifests of a restic repository."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import replace

from ..base.errors import Refused
from ..copies import jobs, mover_output
from ..copies.job_runner import JobRunner
from ..records.names import BackupRef
from . import manifests, restic_retention, restic_tags
from .catalog import format_backup_ids
from .manifests import LATEST, StoredBackup

# Prints a line "SNAPSHOT/FILE CONTENT" for each file of each snapshot among its arguments.
PRINT_MANIFESTS_SCRIPT = f"""for id; do
  restic restore --quiet --no-lock "$id:{jobs.CONFIGMAP_MOUNT}" --target "/tmp/$id" || break
  for file in {" ".join(jobs.MANIFEST_FILES)}; do
    text=; IFS= read -r text < "/tmp/$id/$file"; printf '%s\\n' "$id/$file $text"
  done
done"""


def generate_read_only_job_prefix(ref: BackupRef) -> str:
    """Return a random name prefix for read-only Jobs, so that several runs can read at the same time."""
    return f"{ref.name[:30]}-r-{secrets.token_hex(3)}"


def read_backups(runner: JobRunner, ref: BackupRef) -> list[StoredBackup]:
    """Return the backups that ``ref.id`` selects. One Job lists the repository, and one reads the manifests.

    :raises PcError: the repository could not be read.
    """
    job_prefix = generate_read_only_job_prefix(ref)
    snapshots = restic_retention.list_snapshots(runner, ref, f"{job_prefix}-list")
    selected = restic_tags.select_manifests(snapshots)
    if ref.id == LATEST and selected:
        backup_ids = sorted(map(restic_tags.find_backup_id, selected), reverse=True)
        runner.log(f"the repository has {format_backup_ids(backup_ids)}")
        selected = restic_tags.select_first_and_last_of_each_series(selected)
    elif ref.id:
        selected = [each for each in selected if restic_tags.find_backup_id(each) == ref.id]

    texts = _print_manifests(runner, f"{job_prefix}-read", [each["id"] for each in selected])
    listed_ids = {snapshot["id"] for snapshot in snapshots}
    backups = []
    for index, snapshot in enumerate(selected):
        files = {
            file: texts.get(f"{snapshot['id']}/{file}")
            or _dump_file(runner, f"{job_prefix}-{index}-{file.partition('.')[0]}", snapshot["id"], file)
            for file in jobs.MANIFEST_FILES
        }
        backup = manifests.parse_stored_backup(files, restic_tags.find_backup_id(snapshot), "repository")
        volumes = backup.manifest.volumes if backup.is_readable else []
        data_ids = {volume.location.snapshot for volume in volumes} - {""}
        backups.append(replace(backup, is_data_lost=not data_ids <= listed_ids))
    return backups


def list_other_clusters(runner: JobRunner, ref: BackupRef) -> list[str]:
    """Return ``NAMESPACE/NAME`` for each other cluster that has backups in the repository."""
    args = ("snapshots", "--no-lock", "--tag", restic_tags.MANIFEST_TAG)
    task = jobs.build_restic_task(f"{generate_read_only_job_prefix(ref)}-others", *args)
    return restic_tags.list_other_clusters(
        mover_output.parse_snapshot_list(runner.run_or_raise(task).log), ref
    )


def _print_manifests(runner: JobRunner, job_name: str, snapshot_ids: Sequence[str]) -> dict[str, str]:
    """Return the content of each ``SNAPSHOT/FILE`` that one Job could read.

    Files are missing if the user's image has no shell or needs its entrypoint, or if the log was rotated.
    """
    if not snapshot_ids:
        return {}
    task = jobs.build_restic_task(job_name)._replace(
        command=("/bin/sh", "-c"), args=(PRINT_MANIFESTS_SCRIPT, "sh", *snapshot_ids)
    )
    try:
        log = runner.run(task).log
    except Refused as error:
        if error.reason != "mover_stuck":
            raise
        return {}
    return {path: text for path, _space, text in (line.partition(" ") for line in log.split("\n"))}


def _dump_file(runner: JobRunner, job_name: str, snapshot_id: str, file: str) -> str:
    args = ("dump", "--no-lock", snapshot_id, f"{jobs.CONFIGMAP_MOUNT}/{file}")
    return runner.run_or_raise(jobs.build_restic_task(job_name, *args)).log.strip()
