# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks for the data of every backup, and deletes the expired backups."""

from __future__ import annotations

from ...backups import catalog, retention
from ...backups.catalog import RetentionPolicy
from ...backups.manifests import StoredBackup
from ...base.errors import PcError, end_sentence
from ...cluster.model import Reason
from ...records.manifest import Manifest
from .steps import BackupRun


def _list_signed_backups(backup_run: BackupRun) -> list[StoredBackup]:
    keys = backup_run.signing_keys
    return [
        each for each in backup_run.store.list_backups(keys) if catalog.is_finished_and_signed(each, keys)
    ]


def find_and_record_losses(backup_run: BackupRun, listed_ids: set[str] | None = None) -> list[StoredBackup]:
    """Return the signed backups, and record for ``status`` which of them the repository no longer has."""
    store, recorded = backup_run.store, _list_signed_backups(backup_run)
    if not backup_run.method.STORES_SEPARATE_COPY or all(each.id == backup_run.id for each in recorded):
        return recorded
    checked = store.mark_lost_backups(recorded, backup_run.runner, listed_ids)
    for before, after in zip(recorded, checked, strict=True):
        if before.is_data_lost != after.is_data_lost:
            store.record_data_loss(after)
    return checked


def apply_retention(
    backup_run: BackupRun,
    policy: RetentionPolicy,
    latest: Manifest,
    listed_ids: set[str] | None = None,
) -> tuple[list[str], list[Reason]]:
    """Delete the backups that ``latest`` makes expire, and return their IDs and any warnings.

    A failure is only a warning, because the new backup is complete and the next run tries again.

    :param listed_ids: the copies that the repository had after ``latest``; None if that is unknown.
    """
    deleted_ids: list[str] = []
    warnings: list[Reason] = []
    try:
        backups = find_and_record_losses(backup_run, listed_ids)
        expired, warnings = retention.select_expired_backups(backups, latest, policy)
        warnings += retention.warn_about_vanished_backups(backups)
        in_use = backup_run.store.list_ids_in_use() if expired else set()
        unused = [manifest for manifest in expired if manifest.id not in in_use]
        method = backup_run.method
        for manifest in method.delete_backups(backup_run.runner, backup_run.ref, latest.created, unused):
            backup_run.store.delete_manifest(manifest.id, backup_run.signing_keys)
            deleted_ids.append(manifest.id)
            backup_run.log(f"deleted backup {manifest.id}, which expired under the retention policy")
    except PcError as exc:
        task = "delete all expired backups" if policy.is_enabled else "check the earlier backups"
        warnings.append(Reason("retention_failed", f"Could not {task}: {end_sentence(str(exc))}"))
    return deleted_ids, warnings
