# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the backup to restore, and reads the state of the target cluster."""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ...backups import catalog, lineage, methods, restic_manifests
from ...backups.manifests import LATEST, StoredBackup
from ...backups.store import BackupStore
from ...base.errors import PcError, Refused, end_sentence, raise_first
from ...base.progress import Progress
from ...base.reasons import get_hint, get_rule
from ...base.wait import Waiter
from ...copies.job_runner import JobRunner
from ...copies.jobs import DataMoverConfig
from ...copies.mover_options import build_data_mover_config
from ...engine.context import ModuleContext
from ...k8s.openshift import fit_statefulset_to_namespace, wait_for_uid_range
from ...records.manifest import Manifest
from ...records.names import BackupRef, build_backup_labels
from ...records.signed_manifest import SigningKeys
from . import class_change, clones, manifest_objects
from .plan import TargetClusterState

MAX_NAMED_CLUSTERS = 20  # in one message
_CAUSE_BY_SIGNATURE_CODE = {
    "signature_bad": "it was changed or has another signing key. To use that backup, give its key in"
    " pc_backup_signing_key_file.",
    "signature_unknown": "only a comment or title of the key file has signed it. To restore that backup, set"
    " pc_accept_unsigned.",
}


class BackupSearch(t.NamedTuple):
    """The backups that a run may use. The defaults are those of a restore test."""

    keys: SigningKeys | None
    accept_unsigned: bool = False
    is_clone: bool = False
    # If set, the run is a restore into the Kubernetes cluster with this ID.
    target_cluster_uid: str | None = None

    def may_plan_without_signature(self, backup: StoredBackup) -> bool:
        """Return whether a plan may be built from the backup although no key can verify it.

        Without the user's consent, only restic's password can vouch for a manifest. A forged ConfigMap could
        direct the plan's Jobs, and with them the repository's credentials, to another server.
        """
        is_restore = self.target_cluster_uid is not None
        return self.accept_unsigned or (is_restore and backup.found_in == "repository")

    def is_from_newer_release(self, backup: StoredBackup) -> bool:
        """Return whether the backup has an unknown schema, and would be trusted if it had a known one."""
        if catalog.find_problem_code(backup, self.keys) != "manifest_unknown_schema":
            return False
        return backup.stored.is_signed_by(self.keys) if self.keys else self.may_plan_without_signature(backup)

    def find_obstacle(self, backup: StoredBackup) -> str:
        """Return the reason code that keeps a backup from being ``latest``; empty if there is none."""
        code = catalog.find_problem_code(backup, self.keys)
        if backup.is_readable and backup.manifest.difference:
            return "members_differed"
        if code == "signature_unknown" and self.may_plan_without_signature(backup):
            code = "backup_unverified" if backup.manifest.level < catalog.MIN_VERIFIED_LEVEL else ""
        # The snapshots of another Kubernetes cluster have no objects in this one, so they only appear lost.
        only_appears_lost = self.is_clone and backup.found_in != "repository"
        return code or ("snapshot_gone" if backup.is_data_lost and not only_appears_lost else "")


def find_backup(
    ctx: ModuleContext, backup_id: str, search: BackupSearch, progress: Progress
) -> tuple[StoredBackup, str]:
    """Find the requested backup, and return it together with a problem code.

    The problem code says what is wrong with the backup, for example ``signature_bad``. The code is an empty
    string if nothing is wrong.

    :param backup_id: an exact ID, or ``latest`` for the newest usable backup.
    :raises Refused: there is no such backup, or ``latest`` is ambiguous.
    """
    keys, is_exact_id = search.keys, backup_id != LATEST
    store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
    backups = store.list_backups(keys)
    if is_exact_id:
        is_in_namespace = any(
            backup.id == backup_id and not _has_untrusted_manifest(backup, keys) for backup in backups
        )
    else:
        is_in_namespace = any(backup.found_in == "cluster" for backup in backups)
    if ctx.options.repository and not is_in_namespace:
        runner = build_read_only_job_runner(ctx, progress)
        backups = store.list_backups(keys, runner, backup_id)
        if not is_exact_id and backups and search.find_obstacle(backups[0]):
            backups = store.list_backups(keys, runner)  # a backup that was left out may be the next best
    store.reject_unusable_keys(ctx.options.signing_key_file, keys, backups)

    if is_exact_id:
        found = next((backup for backup in backups if backup.id == backup_id), None)
    else:
        found = _select_latest(backups, search, progress)
    if found:
        if not is_exact_id:
            ctx.warnings.extend(_warn_about_other_keys(backups[: backups.index(found)], search))
        problem_code = catalog.find_problem_code(found, keys)
        return found, "" if problem_code == "members_differed" else problem_code

    status_by_data_lost = {True: "snapshot_gone", False: "good"}
    descriptions = [
        f"{backup.id} ({catalog.find_problem_code(backup, keys) or status_by_data_lost[backup.is_data_lost]})"
        for backup in backups
    ]
    known_backups = ", ".join(descriptions) or "none"
    requested = f"backup {backup_id}" if is_exact_id else "a finished, verified and signed backup"
    message = (
        f"Cannot find {requested} of cluster {ctx.namespace}/{ctx.name}. Known backups: {known_backups}."
    )
    if not is_exact_id and any(
        catalog.find_problem_code(backup, keys) == "signature_unknown" and not backup.is_data_lost
        for backup in backups
    ):
        message += (
            " A backup exists, but only a comment or title of the key file has signed it."
            if keys
            else " A backup exists, but its signature cannot be checked without the signing key."
        )
        raise Refused("backup_missing", message, get_hint("signature_unknown"))
    if not backups and (others := _list_other_clusters(ctx, progress)):
        namespace, _slash, name = others[0].partition("/")
        message += (
            f" The repository has backups of these other clusters: {', '.join(others[:MAX_NAMED_CLUSTERS])}."
        )
        hint = (
            "A backup restores only under its own namespace and name, because raft stores the members' DNS"
            f" names. For {others[0]}, set ``pc_namespace={namespace} pc_name={name}``."
        )
        raise Refused("backup_missing", message, hint)
    raise Refused("backup_missing", message)


def _list_other_clusters(ctx: ModuleContext, progress: Progress) -> list[str]:
    """Return the other clusters in the repository; none without a repository, or if it cannot be read."""
    with contextlib.suppress(PcError):
        if ctx.options.repository:
            runner = build_read_only_job_runner(ctx, progress)
            return restic_manifests.list_other_clusters(runner, BackupRef(ctx.namespace, ctx.name, ""))
    return []


def _warn_about_other_keys(newer: Iterable[StoredBackup], search: BackupSearch) -> list[str]:
    """Return a warning for the newest of the skipped backups that the signing key does not verify."""
    return [
        f"{code}: The newer backup {backup.id} was skipped, because {_CAUSE_BY_SIGNATURE_CODE[code]}"
        for backup in newer
        if search.keys and (code := search.find_obstacle(backup)) in _CAUSE_BY_SIGNATURE_CODE
    ][:1]


def _select_latest(
    backups: Sequence[StoredBackup], search: BackupSearch, progress: Progress
) -> StoredBackup | None:
    """Return the newest usable backup, and log the newer ones. Return None if there is no usable backup.

    A backup of a newer release is returned although it is unusable. It has newer data than the others.
    """
    if search.target_cluster_uid is not None:
        usable = [backup for backup in backups if not search.find_obstacle(backup)]
        raise_first(clones.check_latest_is_unambiguous(usable, search.target_cluster_uid, search.is_clone))
    for backup in backups:
        if search.is_from_newer_release(backup):
            return backup
        obstacle = search.find_obstacle(backup)
        if obstacle == "members_differed":
            progress.log(
                f"skipping the newer backup {backup.id}, because the members' records differed when it was"
                f" taken; to use that backup, set pc_backup_id={backup.id}"
            )
        elif obstacle:
            progress.log(f"skipping the newer backup {backup.id}, which is not usable: {obstacle}")
        else:
            if not backup.manifest.restores_every_member:
                _suggest_older_complete_backup(backups, search.keys, progress)
            if not catalog.find_problem_code(backup, search.keys):
                _suggest_backup_of_earlier_cluster(backup, backups, search.keys, progress)
            return backup
    return None


def _suggest_backup_of_earlier_cluster(
    latest: StoredBackup, backups: Iterable[StoredBackup], keys: SigningKeys | None, progress: Progress
) -> None:
    """Log the newest backup of another lineage, because the latest may be that of an empty, new cluster."""
    for backup in backups if latest.manifest.lineage else ():
        is_usable = not catalog.find_problem_code(backup, keys) and not backup.is_data_lost
        if is_usable and not lineage.is_same_lineage(latest.manifest, backup.manifest):
            progress.log(
                f"the cluster was recreated or restored before backup {latest.id}; to restore the data"
                f" of the earlier cluster instead, set pc_backup_id={backup.id}"
            )
            return


def _suggest_older_complete_backup(
    backups: Iterable[StoredBackup], keys: SigningKeys | None, progress: Progress
) -> None:
    """Log the ID of the newest backup that contains the broker messages of every member.

    This is called when the latest backup lacks some of those messages, so that the user can choose.
    """
    for backup in backups:
        if (
            not catalog.find_problem_code(backup, keys)
            and not backup.is_data_lost
            and backup.manifest.restores_every_member
        ):
            progress.log(
                f"backup {backup.id} is older, but contains the MQTT messages of every volume; to restore"
                f" that backup instead, set pc_backup_id={backup.id}"
            )
            return


def _has_untrusted_manifest(backup: StoredBackup, keys: SigningKeys | None) -> bool:
    """Return whether the backup's manifest cannot be trusted.

    In that case the caller looks for an intact copy of the manifest in the backup repository.
    """
    return get_rule(catalog.find_problem_code(backup, keys)).manifest_untrusted


def check_storage_access(ctx: ModuleContext, manifest: Manifest) -> None:
    """Check, without changing anything, that the mover Jobs of a restore test can use the backup's storage.

    :raises Refused: the Jobs cannot use the storage.
    """
    method = methods.find_storage_method(manifest.id, manifest)
    method.check_storage_access(build_read_only_job_runner(ctx, ctx.progress, manifest))


def build_read_only_job_runner(
    ctx: ModuleContext, progress: Progress, manifest: Manifest | None = None
) -> JobRunner:
    """Return a JobRunner for Kubernetes Jobs that only read backups.

    If this run is killed and leaves such a Job behind, the next backup deletes the Job.
    """
    mover = build_mover_config_for_backup(ctx, build_backup_labels(ctx.name, "info"), manifest)
    return JobRunner(ctx.kube, mover, progress.log, Waiter(ctx.options.step_timeout))


def build_mover_config_for_backup(
    ctx: ModuleContext, labels: Mapping[str, str], manifest: Manifest | None, is_restore_test: bool = False
) -> DataMoverConfig:
    """Return the configuration for the data mover (restic and rclone) Jobs.

    The Jobs run as the user of the members that will use the restored files. A restore keeps an existing
    StatefulSet; otherwise the members come from the backed-up StatefulSet. The Jobs use the repository from
    the backup manifest, unless the module options name another repository.
    """
    saved_statefulset = manifest_objects.find_statefulset(manifest) if manifest else None
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    if saved_statefulset:  # if the StatefulSet is gone, new objects inherit their defaults from the saved one
        ctx.object_defaults.inherit_from_statefulset(statefulset or saved_statefulset)
        if statefulset is None or is_restore_test:
            statefulset = fit_statefulset_to_namespace(ctx.kube, saved_statefulset, ctx.namespace)
    elif statefulset is None:  # the Jobs get the project's first UID
        wait_for_uid_range(ctx.kube, ctx.kube.get("Namespace", ctx.namespace))

    template = (statefulset or {}).get("spec", {}).get("template", {})
    mover = build_data_mover_config(ctx, labels, template.get("spec", {}))
    if mover.repository or manifest is None:
        return mover
    return replace(mover, repository=manifest.location.repository)


def read_target_cluster_state(
    ctx: ModuleContext, backup: StoredBackup, manifest: Manifest, is_resuming: bool
) -> TargetClusterState:
    """Read the state of the cluster to restore into, for the precondition checks.

    :param manifest: the backup's manifest, with the StorageClass and the copies that this restore uses.
    :param is_resuming: this run continues an unfinished restore. The new PVCs may already exist, so the
        quotas and the backup's data are not checked again.
    """
    kube = ctx.kube
    job_runner = build_read_only_job_runner(ctx, ctx.progress, manifest)
    method = methods.find_storage_method(manifest.id, manifest)
    statefulset = kube.get("StatefulSet", ctx.name, ctx.namespace)
    effective_statefulset = statefulset or manifest_objects.find_statefulset(manifest)
    class_name = class_change.get_class_name(manifest, effective_statefulset) if effective_statefulset else ""
    has_needed_secret = not method.NEEDS_SECRET or kube.exists(
        "Secret", job_runner.mover.secret_name, ctx.namespace
    )

    namespace = kube.get("Namespace", ctx.namespace) or {}
    storage_class = kube.get("StorageClass", class_name) if class_name else None
    quotas = [] if is_resuming else kube.list_objects("ResourceQuota", ctx.namespace).items
    snapshot_problem = ""
    if has_needed_secret:
        method.check_storage_access(job_runner)
    was_data_just_listed = backup.found_in == "repository" and not backup.is_data_lost
    if has_needed_secret and not is_resuming and not was_data_just_listed:
        snapshot_problem = _explain_why_backup_is_unreadable(
            job_runner, ctx.name, manifest, ctx.options.clone
        )

    return TargetClusterState(
        namespace=ctx.namespace,
        name=ctx.name,
        is_namespace_terminating=bool(namespace.get("metadata", {}).get("deletionTimestamp")),
        statefulset=statefulset,
        storage_class=storage_class,
        quotas=tuple(quotas),
        mover_secret_exists=has_needed_secret,
        snapshot_problem=snapshot_problem,
        is_resuming=is_resuming,
    )


def _explain_why_backup_is_unreadable(
    job_runner: JobRunner, name: str, manifest: Manifest, is_clone: bool
) -> str:
    """Return why one of the backup's volumes cannot be read, or an empty string if all can."""
    backup_ref = BackupRef(job_runner.mover.namespace, name, manifest.id)
    method = methods.find_storage_method(manifest.id, manifest)
    volumes = manifest.used_volumes
    for volume in volumes:
        methods.find_storage_method(manifest.id, volume)
    locations = [volume.location for volume in volumes]
    problems = method.explain_unreadable_copies(job_runner, backup_ref, locations, is_clone)
    prefix = "Volume of member {}: " if manifest.has_all_volumes else ""
    return " ".join(
        prefix.format(volume.source.ordinal) + end_sentence(problem)
        for volume, problem in zip(volumes, problems, strict=True)
        if problem
    )
