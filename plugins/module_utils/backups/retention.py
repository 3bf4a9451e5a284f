# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which backups may be deleted after a new backup. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ..cluster.model import Reason
from ..records.manifest import Manifest
from . import catalog, differences, gaps, lineage
from .catalog import RetentionCandidate, RetentionPolicy
from .manifests import StoredBackup


def select_expired_backups(
    signed: Sequence[StoredBackup], latest: Manifest, policy: RetentionPolicy
) -> tuple[list[Manifest], list[Reason]]:
    """Return the manifests of the expired backups, and any warning about backups of other lineages.

    Only backups with the method, repository and lineage of ``latest`` count or expire. A backup of members
    that differed displaces only others of its kind, also without a policy.

    :param signed: the backups with a signed and readable manifest, whose data has just been looked for.
    """
    destination = latest.storage_method, latest.location.repository
    agreed, differed = [], []
    for backup in signed:
        if (backup.manifest.storage_method, backup.manifest.location.repository) != destination:
            continue
        if policy.only_scheduled and not backup.manifest.scheduled:
            continue
        if not backup.manifest.difference:
            agreed.append(backup)
        elif lineage.is_same_lineage(latest, backup.manifest):
            differed.append(backup.manifest)

    differed.sort(key=lambda manifest: manifest.sequence)
    if latest.difference:
        return differed[: -differences.MAX_KEPT_BACKUPS], []
    expired, warnings = _apply_policy(agreed, latest, policy)
    last_expired = max((manifest.sequence for manifest in expired), default=0)
    return [*(each for each in differed if each.sequence < last_expired), *expired], warnings


def _apply_policy(
    signed: Sequence[StoredBackup], latest: Manifest, policy: RetentionPolicy
) -> tuple[list[Manifest], list[Reason]]:
    if not policy.is_enabled:
        return [], []

    lost_ids = {backup.id for backup in signed if backup.is_data_lost}
    by_id, candidates, other_lineage_ids = {}, [], []
    for backup in signed:
        manifest = backup.manifest
        if lineage.is_same_lineage(latest, manifest):
            by_id[backup.id] = manifest
            candidates.append(
                RetentionCandidate(
                    backup.id,
                    manifest.created,
                    manifest.level >= catalog.MIN_VERIFIED_LEVEL,
                    manifest.restores_every_member,
                    manifest.sequence,
                    has_broker_volume=manifest.broker is not None,
                    may_lack_broker_messages=gaps.may_lack_broker_messages(manifest),
                )
            )
        elif not backup.is_data_lost:
            other_lineage_ids.append(backup.id)

    # A vanished backup displaces no other. It does not expire early either, because its data may reappear.
    present = [each for each in candidates if each.id not in lost_ids]
    expired_ids = [each for each in catalog.select_expired_backup_ids(candidates, policy) if each in lost_ids]
    expired = [by_id[each] for each in (*expired_ids, *catalog.select_expired_backup_ids(present, policy))]
    text = (
        f"Kept {catalog.format_backup_ids(other_lineage_ids)} regardless of the retention rules. The cluster"
        " seems to have been recreated or restored since then, so the new backup may not contain the data"
        " of the earlier backups."
    )
    return expired, [Reason("earlier_backups_kept", text)] if other_lineage_ids else []


def warn_about_vanished_backups(backups: Iterable[StoredBackup]) -> list[Reason]:
    """Return a warning that names the backups whose data is gone; an empty list if there are none."""
    lost_ids = [backup.id for backup in backups if backup.is_data_lost]
    text = (
        f"The data of {catalog.format_backup_ids(lost_ids)} is no longer in the backup storage, and cannot"
        " be restored."
    )
    return [Reason("snapshot_gone", text)] if lost_ids else []
