# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_backup_info``: every known backup, checked against its signature."""

from __future__ import annotations

import typing as t

from ..context import ModuleContext
from ..copies.job_runner import JobRunner
from ..copies.mover_options import build_mover_config
from ..wait import Waiter
from . import catalog, manifests
from .store import BackupStore


def list_backups(job: ModuleContext) -> dict[str, t.Any]:
    """Read, hold against hash and signature, tell."""
    store = BackupStore(job.kube, job.namespace, job.name)
    known = store.read_signing_keys(job.params["signing_key_file"])
    found = store.list_backups(known, _build_job_runner(job) if job.params["repository"] else None)
    rows = [catalog.build_backup_row(each, known, job.kube.now()) for each in found]
    newest = next((row for row in rows if row["counts"]), {})
    left = [f"{o['kind']}/{o['metadata']['name']}" for o in store.list_leftover_objects(known)]
    ids = [manifests.compute_key_id(key) for key in known or ()]
    return {"changed": False, "backups": rows, "newest": newest, "unfinished": left, "signing_keys": ids}


def _build_job_runner(job: ModuleContext) -> JobRunner:
    template = (
        (job.kube.get("StatefulSet", job.name, job.namespace) or {})
        .get("spec", {})
        .get("template", {})
        .get("spec", {})
    )
    mover = build_mover_config(job, manifests.build_backup_labels(job.name, "info"), template)
    return JobRunner(job.kube, mover, job.progress.log, Waiter(job.params["step_timeout"]))
