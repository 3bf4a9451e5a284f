# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of a backup: their specification, their validation, and the method that fits the storage."""

from __future__ import annotations

import os
import typing as t

from ...backups.catalog import DEFAULT_SCHEDULED_RETENTION, RetentionPolicy
from ...backups.methods import DEFAULT_METHOD, METHODS, REPOSITORY_METHOD
from ...base.aliases import Object
from ...base.errors import BadInput
from ...base.options import ModuleOptions
from ...cluster.schedule_names import JOB_VARIABLE
from ...cluster.volumes.observe import StorageObserver
from ...copies.jobs import validate_repository
from ...copies.mover_options import MOVER_SPEC
from ...engine.context import ModuleContext
from . import plan
from .plan import BackupOptions

WITHOUT_SNAPSHOTS_TEXT = (
    "The storage has no VolumeSnapshotClass, so the backup uses restic, and stops one member during its copy."
)
BACKUP_SPEC: dict[str, t.Any] = {
    "method": {"type": "str", "choices": list(METHODS)},
    "source": {"type": "str", "choices": list(plan.SOURCE_CHOICES), "default": "auto"},
    "grade_c": {"type": "bool", "default": False},
    "ordinal": {"type": "int"},
    "snapshot_class": {"type": "str", "default": ""},
    "verify": {"type": "bool", "default": True},
    "include_secrets": {"type": "bool", "no_log": False},
    "allow_small": {"type": "bool", "default": False},
    "keep_last": {"type": "int"},
    "keep_daily": {"type": "int"},
    "keep_weekly": {"type": "int"},
    **MOVER_SPEC,
}


def parse_options(params: ModuleOptions) -> BackupOptions:
    """Validate the module parameters and return them as backup options.

    :raises BadInput: the parameters are invalid or contradict each other.
    """
    method_name = params.method or (REPOSITORY_METHOD if params.repository else DEFAULT_METHOD)
    method = METHODS[method_name]
    source = plan.resolve_source(params.source)
    method.validate_params(params)
    validate_repository(params.repository or "")

    if not method.STORES_SEPARATE_COPY and source != "snapshot":
        supported_methods = " or ".join(
            name for name, candidate in METHODS.items() if candidate.STORES_SEPARATE_COPY
        )
        raise BadInput(
            "source",
            source,
            f"this backup source works only with the {supported_methods} backup method.",
            f"Unset ``pc_backup_source``, or set ``pc_backup_method`` to {supported_methods}.",
        )
    if source == "live" and not params.grade_c:
        raise BadInput(
            "source",
            source,
            "a live backup reads the database files while the server writes to them (grade C, the lowest"
            " consistency). The server may fail to open such a copy, and acknowledged writes may be missing"
            " from the copy.",
            reason="live_copy_refused",
        )
    is_scheduled = JOB_VARIABLE in os.environ
    return BackupOptions(
        method=method_name,
        source=source,
        ordinal=params.ordinal,
        allow_small=params.allow_small,
        snapshot_class=params.snapshot_class,
        should_verify=params.verify,
        retention=_choose_retention(params, is_scheduled),
        is_scheduled=is_scheduled,
        signing_key_file=params.signing_key_file,
        includes_secrets=params.include_secrets,
    )


def _choose_retention(params: ModuleOptions, is_scheduled: bool) -> RetentionPolicy:
    last, daily, weekly = counts = (params.keep_last, params.keep_daily, params.keep_weekly)
    if is_scheduled and all(count is None for count in counts):
        return DEFAULT_SCHEDULED_RETENTION
    return RetentionPolicy(last or 0, daily or 0, weekly or 0)


def choose_method_without_snapshots(ctx: ModuleContext, params: ModuleOptions) -> Object:
    """Return the options that replace snapshots on storage that has none; empty if nothing is replaced.

    A user's own choice stays, and so does the default if the VolumeSnapshotClasses cannot be read.
    """
    is_left_open = params.method != DEFAULT_METHOD and params.source == "auto" and not params.snapshot_class
    if not is_left_open or not params.repository:
        return {}
    if not StorageObserver(ctx.kube, ctx.namespace, ctx.name).is_sure_of_no_snapshot_class():
        return {}
    ctx.progress.log(WITHOUT_SNAPSHOTS_TEXT)
    return {"method": REPOSITORY_METHOD, "source": "cold"}
