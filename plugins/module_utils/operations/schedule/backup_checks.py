# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks of ``backup`` when a schedule is created, so that a mistake does not wait for the night."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...backups import key_files
from ...backups.catalog import warn_about_unused_repository
from ...backups.methods import METHODS
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import Refused
from ...base.options import ModuleOptions
from ...base.wait import Waiter
from ...cluster.model import Reason
from ...cluster.volumes.model import find_csi_driver
from ...cluster.volumes.observe import StorageObserver
from ...copies.jobs import DataMoverConfig
from ...copies.mover_options import build_data_mover_config
from ...copies.repository_access import check_repository_access
from ...engine.context import ModuleContext
from ...engine.option_spelling import normalize_option
from ...k8s.storage.snapshots import VolumeSnapshotClient
from ..backup.options import (
    choose_method_without_snapshots,
    parse_options,
)


def check_backup_settings(ctx: ModuleContext, playbook: str, variables: Object) -> list[Reason]:
    """Check a backup's or drill's variables, and return warnings. A CA's path is replaced by its content.

    A missing object is only a warning, because it can still be created before the first run.

    :raises PcError: the Jobs cannot work with these variables.
    """
    params = ModuleOptions.from_params(
        vars(ctx.options)
        | {name.removeprefix("pc_").removeprefix("backup_"): value for name, value in variables.items()}
    )
    if params.method:
        method_name = normalize_option("method", params.method, "pc_backup_method", {"choices": METHODS})
        params = replace(params, method=method_name)
    if playbook == "backup":  # decided now, because the Jobs' Role depends on it
        chosen = choose_method_without_snapshots(ctx, params)
        params = replace(params, **chosen)
        variables |= {f"pc_backup_{name}": value for name, value in chosen.items()}
    options = parse_options(params)
    mover = build_data_mover_config(ModuleContext(params, True, True), {}, {})
    if mover.ca_certificate:
        variables["pc_backup_ca"] = mover.ca_certificate
    warnings: list[Reason] = []
    method = METHODS[options.method]
    if playbook == "backup":
        keys = BackupStore(ctx.kube, ctx.namespace, ctx.name).read_signing_keys(None)
        warnings += key_files.warn_about_text_lines(keys or ())
        warnings += warn_about_unused_repository(bool(mover.repository) and not method.STORES_SEPARATE_COPY)
        if options.source == "snapshot":
            _check_snapshot_class(ctx, params.snapshot_class)
    if method.NEEDS_SECRET or (playbook == "drill" and mover.repository):
        warnings += _check_repository(ctx, mover)
    return warnings


def _check_snapshot_class(ctx: ModuleContext, requested: str) -> None:
    storage = StorageObserver(ctx.kube, ctx.namespace, ctx.name).observe()
    for driver in filter(None, {find_csi_driver(pvc, storage) for pvc in storage.pvcs.values()}):
        VolumeSnapshotClient(ctx.kube, ctx.namespace, Waiter(0)).choose_snapshot_class(driver, requested)


def _check_repository(ctx: ModuleContext, mover: DataMoverConfig) -> Iterator[Reason]:
    try:
        check_repository_access(ctx.kube, mover)
    except Refused as error:
        if error.reason != "named_missing":
            raise
        yield Reason(error.reason, str(error))
    if not ctx.kube.exists("Secret", mover.secret_name, ctx.namespace):
        yield Reason(
            "secret_missing",
            f"Secret {mover.secret_name}, which must contain the backup repository's password, does not"
            " exist.",
        )
