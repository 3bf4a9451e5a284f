# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_drill``: checks a backup, test-restores it and records the result."""

from __future__ import annotations

import time
import typing as t

from ..backup import gaps, manifests
from ..backup.store import BackupStore
from ..context import ModuleContext
from ..errors import raise_first
from ..operation.lease import check_for_unfinished_restore
from ..operation.run_context import run_with_lease
from . import belongings, drill, objects, plan, source, sweep
from .sweep import Drills


def run_drill(job: ModuleContext) -> dict[str, t.Any]:
    """Find the backup, refuse; then restore it elsewhere, prove it, remove it, sign it."""
    drills = Drills(job.namespace, job.name, job.params["scratch"])
    drill.check_place(job, drills)
    progress, store = job.progress, BackupStore(job.kube, job.namespace, job.name)
    known = store.read_signing_keys(job.params["signing_key_file"])
    stored, wrong = source.find(job, job.params["backup_id"], known, False, progress)
    profile = plan.profile(stored.manifest, job.params["profile"])
    raise_first(plan.manifest_refusals(stored.id, wrong, plan.RestoreOptions(profile)))
    raise_first(plan.other_profile(stored.manifest, profile))
    raise_first(belongings.refusals(stored.manifest, job.name))
    objects.hosts(stored.manifest, profile)
    raise_first(check_for_unfinished_restore(job.kube, job.namespace, job.name))
    raise_first(drill.privileged(job, stored))
    drill.check_volumes(job, stored)
    facts: dict[str, t.Any] = {
        "concerns": [warning.to_dict("code", "message") for warning in gaps.list_warnings(stored.manifest)],
        "id": stored.id,
        "scratch": drills.prepared or objects.scratch_name(job.name, stored.id),
    }
    if job.check_mode:
        left = [f"{o['kind']}/{o['metadata']['name']}" for o in sweep.leftovers(job.kube, drills)]
        facts["summary"] = f"backup {stored.id} would be proven"
        return {"changed": True, "state": "planned", "proven": "", "cleaned": left, **facts}
    began = time.monotonic()
    with run_with_lease(job, "drill", lease_scope=f"{job.name}-drill") as run:
        proven, cleaned = drill.drilled(run, drills, profile, stored)
    if known:  # without one no backup is found
        store.record_restore_test(stored, manifests.sign_restore_test_record(stored.id, proven, known[0]))
    facts["summary"] = f"backup {stored.id} is proven: a cluster was restored from it, and is gone again"
    progress.log(facts["summary"])
    return {
        "changed": True,
        "state": "done",
        "proven": proven,
        "cleaned": cleaned,
        "seconds": round(time.monotonic() - began, 1),
        **facts,
    }
