# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the result of ``pc_backup_info``: every known backup, checked against its signature."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable

from ..base.wait import Waiter
from ..cluster.health.report import align_columns, format_age
from ..copies.job_runner import JobRunner
from ..copies.mover_options import build_data_mover_config
from ..engine.context import ModuleContext
from ..records.names import build_backup_labels
from ..records.signed_manifest import SigningKeys, compute_key_id
from ..server.versions import parse_image_tag
from . import catalog
from .key_files import LegacyKey
from .manifests import StoredBackup, describe_destination
from .store import BackupStore

TABLE_HEADER = ("BACKUP", "AGE", "SIZE", "IMAGE", "VERIFIED", "LAST DRILL", "LOCATION")


def list_backups(ctx: ModuleContext) -> dict[str, t.Any]:
    """Return the module result that lists all backups, each checked against its hash and signature."""
    store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
    needs_key = bool(ctx.options.read_key_secret or ctx.options.signing_key_file)
    signing_keys = store.read_verification_keys(ctx.options.signing_key_file) if needs_key else None
    backups = store.list_backups(signing_keys, build_job_runner(ctx) if ctx.options.repository else None)
    store.reject_unusable_keys(ctx.options.signing_key_file, signing_keys, backups)
    rows = [catalog.build_backup_row(backup, signing_keys, ctx.kube.now(), needs_key) for backup in backups]
    newest = next((row for row in rows if row["counts"]), {})
    leftovers = [
        f"{obj['kind']}/{obj['metadata']['name']}" for obj in store.list_leftover_objects(signing_keys)
    ]
    named_ids = {backup.stored.signature.key for backup in backups}
    key_ids = [
        key_id
        for key in signing_keys or ()
        if (key_id := compute_key_id(key)) in named_ids or not isinstance(key, LegacyKey)
    ]
    warnings = catalog.warn_about_legacy_signatures(backups, signing_keys)
    return {
        "changed": False,
        "backups": rows,
        "newest": newest,
        "unfinished": leftovers,
        "signing_keys": key_ids,
        "warnings": [f"{warning.code}: {warning.message}" for warning in warnings],
    }


def format_backup_table(backups: Iterable[StoredBackup], keys: SigningKeys | None, now: float) -> list[str]:
    """Return the lines of a table with one row for each backup; empty if there is no backup."""
    rows = []
    for backup in backups:
        row = catalog.build_backup_row(backup, keys, now)
        verified = f"no ({row['reason']})" if row["reason"] else f"level {row['level']}"
        age = size = version = place = "-"
        if row["method"]:  # the manifest can be trusted
            age, size = format_age(row["created"], now), f"{row['bytes'] / 2**20:.1f} MiB"
            version, place = (
                parse_image_tag(backup.manifest.cluster.image) or "-",
                describe_destination(backup.manifest),
            )
        drill = f"{format_age(row['proven'], now)} ago" if row["proven"] else "never"
        rows.append((backup.id, age, size, version, verified, drill, place))
    return align_columns([TABLE_HEADER, *rows]) if rows else []


def build_job_runner(ctx: ModuleContext) -> JobRunner:
    """Return a runner for Jobs that belong to no backup. The cluster need not exist."""
    pod_spec = (
        (ctx.kube.get("StatefulSet", ctx.name, ctx.namespace) or {})
        .get("spec", {})
        .get("template", {})
        .get("spec", {})
    )
    mover = build_data_mover_config(ctx, build_backup_labels(ctx.name, "info"), pod_spec)
    return JobRunner(ctx.kube, mover, ctx.progress.log, Waiter(ctx.options.step_timeout))
