# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the newest backup and restore test are recent enough for an update."""

from __future__ import annotations

from ..base.errors import Refused
from ..engine.context import ModuleContext
from . import catalog
from .store import BackupStore


def check_recent_backup(ctx: ModuleContext, max_backup_hours: int, max_drill_days: int = 0) -> list[Refused]:
    """Return the failed preconditions. A limit of 0 is not checked."""
    store, key_file = BackupStore(ctx.kube, ctx.namespace, ctx.name), ctx.options.signing_key_file
    signing_keys = store.read_verification_keys(key_file)
    backups = store.list_backups(signing_keys)
    store.reject_unusable_keys(key_file, signing_keys, backups)
    now = ctx.kube.now()
    backups += store.list_deleted_tested_backups()
    rows = [catalog.build_backup_row(backup, signing_keys, now) for backup in backups]
    for row, backup in zip(rows, backups, strict=True):
        row["counts"] = row["counts"] and backup.manifest.satisfies_age_limits
    warnings = catalog.warn_about_legacy_signatures(backups, signing_keys)
    if max_backup_hours:
        warnings += catalog.warn_if_recent_backups_are_incomplete(rows, max_backup_hours)
    ctx.warnings.extend(f"{warning.code}: {warning.message}" for warning in warnings)
    return catalog.check_backup_freshness(rows, max_backup_hours, max_drill_days, now)
