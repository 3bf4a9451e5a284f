# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the ``pc_drill`` module: checks a backup, test-restores it and records the result."""

from __future__ import annotations

import time
import typing as t

from ..backup import catalog, differences, gaps, local_snapshots, manifests
from ..backup.store import BackupStore
from ..cluster.names import get_drill_lease_scope
from ..context import ModuleContext
from ..definition.settings import validate_image
from ..errors import raise_first
from ..k8s.rbac import needs
from ..operation.last_runs import run_and_record_result
from ..operation.lease import check_for_unfinished_restore
from ..operation.lock import ClusterLock
from ..records.signed_manifest import sign_restore_test_record
from . import (
    backup_source,
    drill,
    drill_capacity,
    drill_cleanup,
    manifest_objects,
    objects,
    plan,
    volume_plan,
)
from .drill_cleanup import DrillObjectFilter


def run_drill(ctx: ModuleContext) -> dict[str, t.Any]:
    """Test a backup by restoring it into a separate namespace, and return the module's result.

    After a successful test, the test cluster is deleted. A signed note that the test passed is then stored
    with the backup.
    """
    with ClusterLock(ctx, "drill", lease_scope=get_drill_lease_scope(ctx.name)):
        return run_and_record_result(ctx, lambda: _test_backup(ctx))


def _test_backup(ctx: ModuleContext) -> dict[str, t.Any]:
    scope = DrillObjectFilter(ctx.namespace, ctx.name, ctx.params["scratch"])
    image = ctx.params.get("next_image")
    upgrade = f" and an upgrade to image {validate_image(image)}" if image else ""
    drill.check_scratch_namespace(ctx, scope)
    progress, store = ctx.progress, BackupStore(ctx.kube, ctx.namespace, ctx.name)
    keys = store.read_verification_keys(ctx.params["signing_key_file"])
    backup, problem_code = backup_source.find_backup(
        ctx, ctx.params["backup_id"], backup_source.BackupSearch(keys), progress
    )
    raise_first(plan.check_manifest_usable(backup, problem_code))
    profile = plan.resolve_server_profile(backup.manifest, ctx.params["profile"])
    raise_first(plan.check_server_profile_matches_backup(backup.manifest, profile))
    raise_first(manifest_objects.check_for_unexpected_objects(backup.manifest, ctx.name))
    objects.read_member_hostnames(backup.manifest, profile)
    raise_first(check_for_unfinished_restore(ctx.kube, ctx.namespace, ctx.name))
    raise_first(drill.check_drill_pod_privileges(ctx, backup))
    drill.check_volume_snapshots_exist(ctx, backup)
    backup_source.check_storage_access(ctx, backup.manifest)
    choice = volume_plan.choose_copies(ctx, backup.manifest)
    manifest = volume_plan.apply_choice_of_copies(backup.manifest, choice)
    if image or manifests.read_broker_settings(manifest):
        ctx.require_permissions(needs.get_test_broker_need(ctx.params))
    warnings = [
        *differences.warn_about_difference(manifest),
        *local_snapshots.warn_about_snapshots_on_nodes(manifest),
        *gaps.list_message_loss_warnings(manifest),
        *catalog.warn_about_legacy_signatures([backup], keys),
    ]
    result: dict[str, t.Any] = {
        "concerns": [warning.to_dict("code", "message") for warning in warnings],
        "id": backup.id,
        "scratch": scope.prepared_namespace or objects.build_scratch_namespace_name(ctx.name, backup.id),
    }
    is_low_cpu = drill_capacity.plan_low_cpu_requests(ctx, manifest, result["scratch"])
    if ctx.check_mode:
        leftovers = [
            f"{obj['kind']}/{obj['metadata']['name']}"
            for obj in drill_cleanup.find_leftover_objects(ctx.kube, scope)
        ]
        result["summary"] = (
            f"Backup {backup.id} would be tested by restoring it into a test cluster{upgrade}."
        )
        return {"changed": True, "state": "planned", "proven": "", "cleaned": leftovers, **result}
    started_at = time.monotonic()
    ctx.take_lease()
    result |= drill.run_restore_test(ctx, scope, profile, manifest, choice, is_low_cpu)
    if backup.manifest.difference:
        result["proven"] = ""  # it says nothing about the usable backups
    elif keys:  # always true here: without a signing key, the backup was rejected above
        store.save_restore_test_record(backup, sign_restore_test_record(backup.id, result["proven"], keys[0]))
    result["summary"] = (
        f"Backup {backup.id} passed the restore test{upgrade}. The test cluster was deleted afterwards."
    )
    progress.log(result["summary"])
    return {
        "changed": True,
        "state": "done",
        "seconds": round(time.monotonic() - started_at, 1),
        **result,
    }
