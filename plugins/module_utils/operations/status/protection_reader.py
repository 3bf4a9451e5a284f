# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a cluster's backups, Leases and receipts for ``status``. What cannot be read stays unknown."""

from __future__ import annotations

import typing as t

from ...backups.manifests import StoredBackup
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import BadInput, Forbidden, PcError, call_or_return_failure
from ...cluster import names
from ...cluster.model import Health, Observation, Reason
from ...engine.context import ModuleContext
from ...engine.receipts.receipts_and_events import list_stored_receipts
from ...records.signed_manifest import SigningKeys
from .operations import RECORDED_OPERATIONS, summarize_operations
from .protection import (
    LastSuccesses,
    check_destination,
    find_last_successes,
    format_protection_lines,
    list_protection_warnings,
    summarize_protection,
)


class ProtectionReport(t.NamedTuple):
    """What the option ``protection`` adds to the result of ``pc_health``."""

    result: Object
    warnings: list[Reason]
    screen_lines: list[str]


def read_protection(ctx: ModuleContext, observation: Observation, health: Health) -> ProtectionReport:
    """Return the age of the last backup and restore test, and the last result of each operation."""
    params, store = ctx.options, BackupStore(ctx.kube, ctx.namespace, ctx.name)
    keys = _read_keys(store, params.signing_key_file)
    backups = call_or_return_failure(Reason, _list_backups, store, keys)
    leases = call_or_return_failure(lambda *_failure: None, _read_leases, ctx)
    receipts = call_or_return_failure(
        lambda *_failure: (), list_stored_receipts, ctx.kube, ctx.namespace, ctx.name
    )
    now = ctx.kube.now()
    protection = summarize_protection(backups, keys, observation, health)
    operations = summarize_operations(observation, health, leases, receipts, ctx.name, now)
    last_runs = operations["last"]
    return ProtectionReport(
        {"protection": protection, "operations": operations},
        list_protection_warnings(protection, last_runs, params.backup_max_age, params.proof_max_age or 0, now)
        + ([] if isinstance(backups, Reason) else check_destination(backups, keys, bool(params.repository))),
        format_protection_lines(protection, last_runs, now),
    )


def read_last_successes(ctx: ModuleContext) -> LastSuccesses:
    """Return the newest usable backup and restore test, as ``status`` shows them.

    :raises Forbidden: the account may not list backups.
    """
    store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
    keys = _read_keys(store, ctx.options.signing_key_file)
    return find_last_successes(_list_backups(store, keys), keys)


def _read_keys(store: BackupStore, path: str | None) -> SigningKeys | None:
    """Return the signing keys, or None if their Secret is missing or unreadable.

    :raises BadInput: the key file that the user named is unusable.
    """
    try:
        return store.read_verification_keys(path)
    except BadInput:
        raise
    except PcError:
        return None


def _list_backups(store: BackupStore, keys: SigningKeys | None) -> list[StoredBackup]:
    try:
        backups = store.list_backups(keys)
    except Forbidden:  # a scheduled Job may not list VolumeSnapshotContents
        backups = store.list_backups_from_configmaps()
    return backups + store.list_deleted_tested_backups()


def _read_leases(ctx: ModuleContext) -> dict[str, Object]:
    scopes = (ctx.name, names.get_drill_lease_scope(ctx.name))
    lease_names = [names.get_operation_lease_name(scope) for scope in scopes]
    lease_names += [names.get_last_run_lease_name(ctx.name, operation) for operation in RECORDED_OPERATIONS]
    return {name: lease for name in lease_names if (lease := ctx.kube.get("Lease", name, ctx.namespace))}
