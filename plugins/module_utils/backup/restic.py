# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The method that stores a volume in a repository of restic. Data and manifest are a snapshot of restic's
each, known by their tags.
"""

from __future__ import annotations

import secrets
import typing as t

from ..aliases import Object, Options
from ..copies import jobs, mover_output
from ..copies.job_runner import JobRunner
from ..errors import BadInput, Refused
from ..k8s.client import Kube
from . import manifests
from .catalog import parse_timestamp
from .manifests import BackupRef, CopySource, Signature, StoredBackup

STORES_SEPARATE_COPY, NEEDS_SECRET = True, True
LOCATION_SCHEMA: t.Mapping[str, type] = {"repository": str, "snapshot": str}
DATA_TAG, MANIFEST_TAG, ID_TAG_PREFIX = "pc-data", "pc-manifest", "pc-id="
MIN_ORPHAN_AGE_HOURS = (
    24  # what is younger may be the data of a backup that another cluster of this name is making
)
# that a repository may fail before anything is copied; restic itself would repeat for a quarter of an hour
REPOSITORY_TIMEOUT_SECONDS = 60.0


def validate_params(want: Options) -> None:
    """:raises BadInput: no repository is named."""
    if not want["repository"]:
        raise BadInput(
            "repository",
            want["repository"] or "",
            "names no repository",
            "give one, as s3:https://host/bucket or pvc:CLAIM/folder",
            "repository_missing",
        )


def prepare_storage(runner: JobRunner, ref: BackupRef) -> None:
    """Make sure that the repository is there and opens, before anything is copied.

    :raises Refused: it does not.
    """
    code, why = _probe_repository(runner, ref.object_name("repo"))
    # A prune that was killed leaves its lock for ever; one that nobody has renewed for half an hour is taken.
    if code == "repository_locked":
        runner.run_checked(jobs.build_restic_task(ref.object_name("unlock"), "unlock"))
        code, why = _probe_repository(runner, ref.object_name("repo2"))
    if code == "repository_missing":
        runner.run_checked(jobs.build_restic_task(ref.object_name("init"), "init"))
        runner.log("the repository was empty: made a new one in it")
    elif code:
        raise runner.build_error(code, f"repository: {why}")


def _probe_repository(runner: JobRunner, name: str) -> mover_output.MoverFailure:
    """What is wrong with the repository; no code where nothing is."""
    try:
        ended = runner.run(
            jobs.build_restic_task(name, "cat", "config"), timeout_seconds=REPOSITORY_TIMEOUT_SECONDS
        )
    except Refused as exc:
        return mover_output.MoverFailure(exc.reason, str(exc))
    if ended.exit_code == 0:
        return mover_output.MoverFailure("", "")
    return mover_output.classify_failure("restic", ended.exit_code, ended.log)


def store_copy(runner: JobRunner, ref: BackupRef, content: CopySource) -> Object:
    """The repository, and the full id of restic's snapshot.

    :raises Refused: restic failed, or has not stored all of it.
    """
    task = jobs.build_backup_task(
        ref.object_name("store"), content.pvc, content.member_pvc, _build_tags(ref, DATA_TAG), content.node
    )
    ended = runner.run_checked(task, format_progress)
    summaries = mover_output.list_messages_of_type(ended.log, "summary")
    said = summaries[-1] if summaries else {}

    stored = said.get("total_files_processed")
    wanted = len(content.files)
    if stored != wanted and not content.node:
        text = f"restic has stored {stored} of {wanted} files"
        raise Refused("backup_incomplete", text)

    snapshot = mover_output.validate_snapshot_id(said.get("snapshot_id"))
    added = mover_output.read_count(said, "data_added") or 0
    new = _bytes_to_mib(added)
    runner.log(f"restic snapshot {snapshot[:8]}: {new:.1f} MiB new, {ended.duration_seconds:.0f} s")
    return {"repository": runner.mover.repository, "snapshot": snapshot}


def store_manifest(runner: JobRunner, ref: BackupRef, paper: Object, seal: Signature) -> None:
    """In the repository too, as a snapshot of its own; from the ConfigMap, which is there already."""
    host = paper["source"]["claim"]
    tags = ",".join(_build_tags(ref, MANIFEST_TAG))
    words = ("backup", "--host", host, "--tag", tags, "--force", jobs.CONFIGMAP_MOUNT)
    task = jobs.build_restic_task(ref.object_name("papers"), *words, configmap=ref.object_name("papers"))
    runner.run_checked(task)


def list_stored_backups(kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[StoredBackup]:
    """Those of the repository; one Job lists them, and two read each.

    :raises PcError: it could not be read.
    """
    if runner is None:
        return []
    tags = [MANIFEST_TAG, _build_cluster_tag(ref)]
    if ref.id:
        tags.append(f"{ID_TAG_PREFIX}{ref.id}")

    head = _generate_read_job_prefix(ref)
    words = ("snapshots", "--no-lock", "--tag", ",".join(tags))
    listed = runner.run_checked(jobs.build_restic_task(f"{head}-list", *words))
    found = []
    for number, snapshot in enumerate(mover_output.parse_snapshot_list(listed.log)):
        found.append(_read_stored_backup(runner, f"{head}-{number}", snapshot))
    return found


def _read_stored_backup(runner: JobRunner, name: str, snapshot: Object) -> StoredBackup:
    texts = {}
    for file in jobs.MANIFEST_FILES:
        part, _dot, _suffix = file.partition(".")
        words = ("dump", "--no-lock", snapshot["id"], f"{jobs.CONFIGMAP_MOUNT}/{file}")
        ended = runner.run_checked(jobs.build_restic_task(f"{name}-{part}", *words))
        texts[file] = ended.log.strip()

    backup = _find_backup_id(snapshot.get("tags") or ())
    return manifests.parse_stored_backup(texts, backup, "repository")


def is_part_of_copy(where: Object, obj: Object) -> bool:
    """No object of the cluster is part of it."""
    return False


def find_lost_copies(kube: Kube, kept: t.Mapping[str, Object]) -> t.Iterable[str]:
    """Only a Job could tell."""
    return ()


def explain_unreadable_copy(runner: JobRunner, ref: BackupRef, where: Object, clone: bool) -> str:
    """Why restic could not give it back now.

    :raises PcError: the repository could not be read.
    """
    words = ("snapshots", "--no-lock", "--tag", f"{ID_TAG_PREFIX}{ref.id}")
    listed = runner.run_checked(jobs.build_restic_task(f"{_generate_read_job_prefix(ref)}-look", *words))
    wanted = where["snapshot"]
    for snapshot in mover_output.parse_snapshot_list(listed.log):
        if snapshot["id"] == wanted:
            return ""
    return f"the repository has no snapshot {wanted}"


def prepare_pvc_data_source(runner: JobRunner, ref: BackupRef, where: Object) -> str:
    """Claims are made empty."""
    return ""


def restore_into_pvc(
    runner: JobRunner, ref: BackupRef, where: Object, part: str, claim: str, place: Object | None
) -> None:
    """Write restic's snapshot into the claim.

    :raises Refused: restic failed.
    """
    task = jobs.build_restore_task(
        ref.object_name(part), mover_output.validate_snapshot_id(where["snapshot"]), claim
    )
    runner.run_checked(task._replace(affinity=place), format_progress)


def delete_backups(
    runner: JobRunner, ref: BackupRef, now: str, old: t.Sequence[Object]
) -> t.Iterator[Object]:
    """Both snapshots of each, data and manifest, and data that killed runs have left; then what nothing uses
    any more.

    :raises PcError: restic failed.
    """
    if not old:
        return
    listed = runner.run_checked(
        jobs.build_restic_task(ref.object_name("list"), "snapshots", "--tag", _build_cluster_tag(ref))
    )
    ids = select_snapshots_to_forget(
        mover_output.parse_snapshot_list(listed.log), [paper["id"] for paper in old], now
    )
    if ids:
        # A killed pod leaves its lock for ever, and a prune minds every lock; unlock takes those that nobody
        # has renewed for half an hour.
        runner.run_checked(jobs.build_restic_task(ref.object_name("unlock"), "unlock"))
        runner.run_checked(jobs.build_restic_task(ref.object_name("forget"), "forget", "--prune", *ids))
    yield from old


def select_snapshots_to_forget(
    snapshots: t.Sequence[t.Mapping[str, t.Any]], gone: t.Collection[str], now: str
) -> list[str]:
    """restic's own ids of what may be forgotten there: both snapshots of each backup that goes, and data
    whose manifest was never stored.

    :param now: when the newest backup was made, RFC 3339.
    """
    finished = set()
    for snapshot in snapshots:
        tags = snapshot.get("tags") or ()
        if MANIFEST_TAG in tags:
            finished.add(_find_backup_id(tags))

    told = []
    for snapshot in snapshots:
        tags = snapshot.get("tags") or ()
        backup = _find_backup_id(tags)
        orphan = DATA_TAG in tags and backup and backup not in finished
        if backup in gone or (orphan and _is_past_orphan_age(snapshot, now)):
            told.append(str(snapshot["id"]))
    return told


def _is_past_orphan_age(snapshot: t.Mapping[str, t.Any], now: str) -> bool:
    try:
        age = parse_timestamp(now) - parse_timestamp(str(snapshot["time"]))
    except (ValueError, OverflowError):
        return False  # not known
    return age.total_seconds() > MIN_ORPHAN_AGE_HOURS * 3600


def _find_backup_id(tags: t.Iterable[str]) -> str:
    for tag in sorted(tags):
        if tag.startswith(ID_TAG_PREFIX):
            return tag.removeprefix(ID_TAG_PREFIX)
    return ""


def _build_tags(ref: BackupRef, kind: str) -> list[str]:
    return [kind, f"{ID_TAG_PREFIX}{ref.id}", _build_cluster_tag(ref)]


def _build_cluster_tag(ref: BackupRef) -> str:
    """The tag of all that is one cluster's."""
    return f"pc-set={ref.namespace}/{ref.name}"


def _generate_read_job_prefix(ref: BackupRef) -> str:
    """How the names of Jobs that only read begin: several runs may read at a time."""
    return f"{ref.name[:30]}-r-{secrets.token_hex(3)}"


def format_progress(log: str) -> str:
    """How far restic is, for people."""
    pace = mover_output.parse_progress(log)
    if pace is None:
        return ""

    done = _bytes_to_mib(pace.bytes_done)
    total = _bytes_to_mib(pace.bytes_total)
    left = "" if pace.seconds_left is None else f", {pace.seconds_left} s left"
    return f"{done:.0f} of {total:.0f} MiB, {pace.files_done} files{left}"


def _bytes_to_mib(number: int) -> float:
    return number / 2**20
