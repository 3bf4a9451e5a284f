# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup method that stores a volume in a restic repository.

The data and the manifest are separate restic snapshots, identified by their tags.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Mapping, Sequence

from ..base.aliases import Object
from ..base.errors import BadInput, Refused
from ..base.options import ModuleOptions
from ..copies import jobs, mover_output, verification
from ..copies.job_runner import SILENT_PROBE_SECONDS, JobRunner
from ..copies.repository_access import check_repository_access
from ..k8s.client import Kube
from ..records.manifest import Manifest
from ..records.names import BackupRef
from ..records.signed_manifest import SignedManifest
from ..records.volumes import HashedFile, Location
from . import manifests, restic_manifests, restic_repair, restic_retention
from .manifests import CopySource, StoredBackup, StoredCopy
from .restic_manifests import generate_read_only_job_prefix
from .restic_tags import DATA_TAG, ID_TAG_PREFIX, MANIFEST_TAG, build_series_tag, build_tags

STORES_SEPARATE_COPY, NEEDS_SECRET = True, True
LOCATION_FIELDS: tuple[str, ...] = ("repository", "snapshot")
PROBE_RETRY_SECONDS = 35  # for the repository check before copying. restic itself would retry for 15 minutes
LIVE_LOCK_SECONDS = 45  # how long to wait for another program's lock; less than SILENT_PROBE_SECONDS


def validate_params(params: ModuleOptions) -> None:
    """Check that a repository is configured.

    :raises BadInput: the ``repository`` option is empty.
    """
    if not params.repository:
        raise BadInput(
            "repository",
            params.repository or "",
            "the restic method requires a repository.",
            "Set ``pc_backup_repository``, for example to ``s3:https://host/bucket`` or"
            " ``pvc:CLAIM/folder``.",
            "repository_missing",
        )


def check_storage_access(runner: JobRunner) -> None:
    """Check the repository's type and the Jobs' ServiceAccount.

    :raises Refused: restic's Jobs cannot work with these settings.
    """
    check_repository_access(runner.kube, runner.mover)


def prepare_storage(runner: JobRunner, ref: BackupRef) -> bool:
    """Check that the repository opens, and remove stale locks. Return whether it had to be initialized.

    :raises Refused: the repository cannot be opened or initialized.
    """
    code, message = _probe_repository(runner, ref.object_name("repo"))
    # A killed prune never releases its lock. ``restic unlock`` removes locks not renewed for 30 minutes.
    if code == "repository_locked":
        runner.run_or_raise(jobs.build_restic_task(ref.object_name("unlock"), "unlock"))
        code, message = _probe_repository(runner, ref.object_name("repo2"), LIVE_LOCK_SECONDS)
    if code == "repository_missing":
        runner.run_or_raise(jobs.build_restic_task(ref.object_name("init"), "init"))
        runner.log("initialized a new restic repository, because none existed at the configured location")
    elif code:
        raise runner.build_job_failure_error(code, f"Cannot open the restic repository: {message}")
    return code == "repository_missing"


def _probe_repository(runner: JobRunner, job_name: str, lock_seconds: int = 0) -> mover_output.MoverFailure:
    """Try to open the restic repository, and return a reason code and a message for the error.

    Both values are empty if the repository opens.
    """
    task = jobs.limit_wait_for_lock(jobs.build_restic_task(job_name, "cat", "config"), lock_seconds)
    try:
        result = runner.run(
            task._replace(retry_seconds=PROBE_RETRY_SECONDS, stall_seconds=SILENT_PROBE_SECONDS)
        )
    except Refused as exc:
        return mover_output.MoverFailure(exc.reason, str(exc))
    if result.exit_code == 0:
        return mover_output.MoverFailure("", "")
    return mover_output.classify_failure("restic", result.exit_code, result.log)


def store_copy(runner: JobRunner, ref: BackupRef, source: CopySource) -> StoredCopy:
    """List the PVC's files and back them up with restic. The same pod runs the source's other steps.

    :raises Refused: restic failed, or did not store every file.
    """
    name, started_at = ref.object_name("store"), time.monotonic()
    tasks = _build_storing_tasks(ref, source)
    placed = [task._replace(name=name, node=source.node, affinity=source.affinity) for task in tasks.values()]
    logs = dict(zip(tasks, runner.run_steps_or_raise(placed, format_progress), strict=True))

    files = verification.read_file_list(name, logs["list"], needs_hashes=not source.node)
    summaries = mover_output.list_messages_of_type(logs["store"], "summary")
    summary = summaries[-1] if summaries else {}

    stored_count = summary.get("total_files_processed")
    expected_count = len(files)
    if stored_count != expected_count and not source.node:
        text = (
            f"The backup of PVC {source.member_pvc} is incomplete: restic stored {stored_count} of"
            f" {expected_count} files."
        )
        raise Refused("backup_incomplete", text)

    snapshot_id = mover_output.validate_snapshot_id(summary.get("snapshot_id"))
    added_bytes = mover_output.read_non_negative_int_field(summary, "data_added") or 0
    added_mib = _bytes_to_mib(added_bytes)
    runner.log(
        f"stored restic snapshot {snapshot_id[:8]} ({added_mib:.1f} MiB of new data)"
        f" in {time.monotonic() - started_at:.0f} s"
    )
    return StoredCopy(
        Location(repository=runner.mover.repository, snapshot=snapshot_id),
        files,
        verification.read_file_list(name, logs["hash"], needs_hashes=True) if source.proof_pvc else None,
        logs.get("extra", ""),
    )


def _build_storing_tasks(ref: BackupRef, source: CopySource) -> dict[str, jobs.DataMoverTask]:
    """Return the steps of the pod that stores a PVC, in order. Each further stage costs about a second."""
    tags = build_tags(ref, DATA_TAG)
    store = jobs.build_backup_task("", source.pvc, source.member_pvc, tags, source.node, source.reads_all)
    if source.node:  # the list shows which files the running server replaces during the copy
        return {"list": jobs.build_file_listing_task("", source.pvc), "store": store}

    tasks = {"extra": source.extra_steps.store} if source.extra_steps else {}
    tasks["store"] = store
    if source.tests_storage:
        first = next(iter(tasks))
        tasks[first] = jobs.add_repository_test(tasks[first])
    together = {"list": jobs.build_file_hashing_task("", source.pvc)}
    if source.proof_pvc:
        # The ID is not known yet. Only a killed pod of this Job used these tags too, for the same files.
        filters = ("--host", source.member_pvc, "--tag", ",".join(tags))
        tasks["fill"] = jobs.build_restore_task("", "latest", source.proof_pvc, *filters)
        tasks["hash"] = jobs.build_file_hashing_task("", source.proof_pvc)
    if source.extra_steps:
        together["extra read back"] = source.extra_steps.read_back
    return tasks | {key: task._replace(joins_previous=True) for key, task in together.items()}


def store_manifest(
    runner: JobRunner, ref: BackupRef, manifest: Manifest, signed: SignedManifest
) -> set[str] | None:
    """Store the manifest as a separate restic snapshot. The manifest's ConfigMap must already exist.

    Return the IDs of the cluster's restic snapshots; None if the pod could not list them.
    """
    host = manifest.source.claim
    tags = ",".join([*build_tags(ref, MANIFEST_TAG), build_series_tag(manifest, signed.signature)])
    args = ("backup", "--host", host, "--tag", tags, "--force", jobs.CONFIGMAP_MOUNT)
    name = ref.object_name(manifests.UNFINISHED_MANIFEST_SUFFIX)
    listing = restic_retention.build_listing_task(ref, name)._replace(is_optional=True, joins_previous=True)
    _log, *listed = runner.run_steps_or_raise([jobs.build_restic_task(name, *args, configmap=name), listing])
    with contextlib.suppress(Refused):
        return {snapshot["id"] for snapshot in restic_retention.read_listing(name, "".join(listed))}
    return None


def list_stored_backups(kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[StoredBackup]:
    """Return the backups in the restic repository.

    :raises PcError: the repository could not be read.
    """
    if runner is None:
        return []
    check_storage_access(runner)
    return restic_manifests.read_backups(runner, ref)


def is_part_of_copy(location: Location, obj: Object) -> bool:
    """Return False, because a restic copy needs no Kubernetes object."""
    return False


def find_copies(
    kube: Kube,
    ref: BackupRef,
    locations: Mapping[str, Location],
    runner: JobRunner | None,
    listed_ids: set[str] | None = None,
) -> dict[str, bool]:
    """Return whether each copy that was stored in the runner's repository is still there."""
    snapshot_ids = {
        key: location.snapshot
        for key, location in locations.items()
        if runner and location.repository == runner.mover.repository
    }
    if runner is None or not snapshot_ids:
        return {}
    if listed_ids is None:
        job_name = f"{generate_read_only_job_prefix(ref)}-find"
        listed_ids = {snapshot["id"] for snapshot in restic_retention.list_snapshots(runner, ref, job_name)}
    return {key: snapshot_id in listed_ids for key, snapshot_id in snapshot_ids.items()}


def explain_unreadable_copies(
    runner: JobRunner, ref: BackupRef, locations: Sequence[Location], is_clone: bool
) -> list[str]:
    """Return a message for each copy, which is empty if the repository contains that copy.

    :raises PcError: the repository could not be read.
    """
    args = ("snapshots", "--no-lock", "--tag", f"{ID_TAG_PREFIX}{ref.id}")
    listing = runner.run_or_raise(jobs.build_restic_task(f"{generate_read_only_job_prefix(ref)}-look", *args))
    listed_ids = {snapshot["id"] for snapshot in mover_output.parse_snapshot_list(listing.log)}
    return [
        "" if snapshot_id in listed_ids else f"The restic repository does not contain snapshot {snapshot_id}."
        for snapshot_id in (location.snapshot for location in locations)
    ]


def prepare_pvc_data_source(runner: JobRunner, ref: BackupRef, location: Location) -> str:
    """Return an empty string, because restic restores into empty PVCs."""
    return ""


def restore_into_pvc(
    runner: JobRunner, ref: BackupRef, location: Location, job_suffix: str, pvc: str, affinity: Object | None
) -> tuple[HashedFile, ...]:
    """Restore the restic snapshot into the PVC, and return the restored files with their hashes.

    :raises Refused: restic failed.
    """
    task = jobs.build_restore_task(
        ref.object_name(job_suffix), mover_output.validate_snapshot_id(location.snapshot), pvc
    )
    steps = [task._replace(affinity=affinity), jobs.build_file_hashing_task(task.name, pvc)]
    _log, file_list = runner.run_steps_or_raise(steps, format_progress)
    return verification.read_file_list(task.name, file_list, needs_hashes=True)


delete_backups = restic_retention.delete_backups
repair_storage = restic_repair.repair_storage


def format_progress(job_log: str) -> str:
    """Return a progress line from restic's log, or an empty string if the log shows no progress yet."""
    progress = mover_output.parse_progress(job_log)
    if progress is None:
        return ""

    done_mib = _bytes_to_mib(progress.bytes_done)
    total_mib = _bytes_to_mib(progress.bytes_total)
    time_left = "" if progress.seconds_left is None else f", {progress.seconds_left} s left"
    return (
        f"restic has processed {done_mib:.0f} of {total_mib:.0f} MiB, {progress.files_done} files{time_left}"
    )


def _bytes_to_mib(size_bytes: int) -> float:
    return size_bytes / 2**20
