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
from . import backup_source, drill, drill_cleanup, manifest_objects, objects, plan
from .drill_cleanup import DrillScope


def run_drill(job: ModuleContext) -> dict[str, t.Any]:
    """Find the backup, refuse; then restore it elsewhere, prove it, remove it, sign it."""
    drills = DrillScope(job.namespace, job.name, job.params["scratch"])
    drill.check_scratch_namespace(job, drills)
    progress, store = job.progress, BackupStore(job.kube, job.namespace, job.name)
    known = store.read_signing_keys(job.params["signing_key_file"])
    stored, wrong = backup_source.find_backup(job, job.params["backup_id"], known, False, progress)
    profile = plan.resolve_profile(stored.manifest, job.params["profile"])
    raise_first(plan.check_manifest_usable(stored.id, wrong, plan.RestoreOptions(profile)))
    raise_first(plan.check_backup_profile(stored.manifest, profile))
    raise_first(manifest_objects.check_for_foreign_objects(stored.manifest, job.name))
    objects.read_member_hostnames(stored.manifest, profile)
    raise_first(check_for_unfinished_restore(job.kube, job.namespace, job.name))
    raise_first(drill.check_drill_pod_privileges(job, stored))
    drill.check_snapshots_exist(job, stored)
    facts: dict[str, t.Any] = {
        "concerns": [warning.to_dict("code", "message") for warning in gaps.list_warnings(stored.manifest)],
        "id": stored.id,
        "scratch": drills.prepared_namespace or objects.build_scratch_namespace_name(job.name, stored.id),
    }
    if job.check_mode:
        left = [
            f"{o['kind']}/{o['metadata']['name']}"
            for o in drill_cleanup.find_leftover_objects(job.kube, drills)
        ]
        facts["summary"] = f"backup {stored.id} would be proven"
        return {"changed": True, "state": "planned", "proven": "", "cleaned": left, **facts}
    began = time.monotonic()
    with run_with_lease(job, "drill", lease_scope=f"{job.name}-drill") as run:
        proven, cleaned = drill.run_restore_test(run, drills, profile, stored)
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
