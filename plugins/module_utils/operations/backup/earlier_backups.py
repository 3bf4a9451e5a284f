# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the backup that a new backup follows, also after a restore."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...backups import catalog, lineage
from ...backups.manifests import StoredBackup
from ...base.errors import PcError
from ...base.reasons import get_rule
from ...cluster.model import Reason
from ...k8s.namespaces import read_namespace_uid
from ...records.journal import get_backup_id_of_finished_restore
from ...records.manifest import Manifest
from ...records.names import get_restore_journal_config_map_name
from .steps import BackupRun


def find_previous(run: BackupRun, signed: Sequence[StoredBackup]) -> tuple[Manifest | None, bool]:
    """Return the manifest that was written last, and whether the cluster was restored from that backup.

    A restore into a new namespace brings back one manifest. The next backup adds the repository's others.
    """
    store, previous = run.store, lineage.find_previous(backup.manifest for backup in signed)
    journal = run.kube.get("ConfigMap", get_restore_journal_config_map_name(store.name), store.namespace)
    restored_id = get_backup_id_of_finished_restore(journal)
    if previous is None or previous.id != restored_id:
        return previous, False
    if previous.cluster.namespace_uid == read_namespace_uid(run.kube, store.namespace):
        return previous, True
    if not run.method.STORES_SEPARATE_COPY:  # the repository was not read, and may have a newer backup
        return previous, previous.storage_method == run.options.method
    try:
        previous = lineage.find_previous([previous, *_copy_manifests_from_repository(run)])
    except PcError as error:
        if get_rule(error.reason).control_lost:
            raise
        run.warnings.append(Reason("retention_failed", f"Could not read the earlier backups. {error}"))
        return previous, False
    return previous, previous is not None and previous.id == restored_id


def _copy_manifests_from_repository(run: BackupRun) -> Iterator[Manifest]:
    """Store and yield the signed manifests, oldest first, so that the next run completes a killed one."""
    for backup in reversed(run.store.list_backups(run.signing_keys, run.runner)):
        if backup.found_in == "repository" and catalog.is_finished_and_signed(backup, run.signing_keys):
            run.store.write_manifest(backup.stored, finished=True)
            yield backup.manifest
