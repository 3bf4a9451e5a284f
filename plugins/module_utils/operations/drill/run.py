# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the ``pc_drill`` module: checks a backup, test-restores it and records the result."""

from __future__ import annotations

import time

from ...backups import catalog, differences, gaps, local_snapshots, manifests
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import PcError, raise_first
from ...cluster.names import get_drill_lease_scope
from ...engine.context import ModuleContext
from ...engine.operation import Operation, Plan, run_operation
from ...engine.receipts.last_runs import record_last_run
from ...k8s.rbac import needs
from ...records.signed_manifest import sign_restore_test_record
from ...render.settings import validate_image
from ..restore import backup_source, manifest_objects, objects, plan, volume_plan
from . import capacity, cleanup
from . import plan as drill
from .cleanup import DrillObjectFilter


def run_drill(ctx: ModuleContext) -> Object:
    """Return the result of ``pc_drill``."""
    return run_operation(Drill(ctx))


class Drill(Operation):
    """Tests a backup by restoring it into a separate namespace.

    After a successful test, the test cluster is deleted. A signed note that the test passed is then stored
    with the backup.
    """

    name = "drill"

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self.lease_scope = get_drill_lease_scope(ctx.name)
        self._scope = DrillObjectFilter(ctx.namespace, ctx.name, ctx.options.scratch)

    def plan(self) -> Plan:
        """Find the backup, and require a manifest that can be restored."""
        ctx = self.ctx
        self._image = ctx.options.next_image
        self._upgrade_text = f" and an upgrade to image {validate_image(self._image)}" if self._image else ""
        drill.check_scratch_namespace(ctx, self._scope)
        self._store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
        self._keys = self._store.read_verification_keys(ctx.options.signing_key_file)
        backup, problem_code = backup_source.find_backup(
            ctx, ctx.options.backup_id, backup_source.BackupSearch(self._keys), ctx.progress
        )
        raise_first(plan.check_manifest_usable(backup, problem_code))
        profile = plan.resolve_server_profile(backup.manifest, ctx.options.profile)
        raise_first(plan.check_server_profile_matches_backup(backup.manifest, profile))
        raise_first(manifest_objects.check_for_unexpected_objects(backup.manifest, ctx.name))
        objects.read_member_hostnames(backup.manifest, profile)
        self._backup, self._profile = backup, profile
        summary = (
            f"Backup {backup.id} would be tested by restoring it into a test cluster{self._upgrade_text}."
        )
        return Plan(True, {"state": "planned", "proven": "", "summary": summary})

    def check(self) -> None:
        """Check that the backup's data exists, and that the test cluster could start."""
        ctx, backup = self.ctx, self._backup
        raise_first(drill.check_drill_pod_privileges(ctx, backup))
        drill.check_volume_snapshots_exist(ctx, backup)
        backup_source.check_storage_access(ctx, backup.manifest)
        self._choice = volume_plan.choose_copies(ctx, backup.manifest)
        manifest = self._manifest = volume_plan.apply_choice_of_copies(backup.manifest, self._choice)
        if self._image or manifests.read_broker_settings(manifest):
            ctx.require_permissions(needs.get_test_broker_need(ctx.options))
        warnings = [
            *differences.warn_about_difference(manifest),
            *local_snapshots.warn_about_snapshots_on_nodes(manifest),
            *gaps.list_message_loss_warnings(manifest),
            *catalog.warn_about_legacy_signatures([backup], self._keys),
        ]
        scratch = self._scope.prepared_namespace or objects.build_scratch_namespace_name(
            ctx.namespace, backup.id
        )
        concerns = [warning.to_dict("code", "message") for warning in warnings]
        self.result = {"concerns": concerns, "id": backup.id, "scratch": scratch}
        self._is_low_cpu = capacity.plan_low_cpu_requests(ctx, manifest, scratch)

    def build_preview(self, plan: Plan) -> Object:
        """Return the plan, with the leftovers of earlier tests that a real run would delete."""
        leftovers = cleanup.find_leftover_objects(self.ctx.kube, self._scope)
        cleaned = [f"{obj['kind']}/{obj['metadata']['name']}" for obj in leftovers]
        return {**super().build_preview(plan), "cleaned": cleaned}

    def act(self) -> Object:
        """Restore the backup into the test cluster, and store that the test has passed."""
        backup, started_at = self._backup, time.monotonic()
        result = self.result | drill.run_restore_test(
            self.ctx, self._scope, self._profile, self._manifest, self._choice, self._is_low_cpu
        )
        if backup.manifest.difference:
            result["proven"] = ""  # it says nothing about the usable backups
        elif self._keys:  # always true here: without a signing key, ``plan`` has rejected the backup
            signed = sign_restore_test_record(backup.id, result["proven"], self._keys[0])
            self._store.save_restore_test_record(backup, signed)
        summary = (
            f"Backup {backup.id} passed the restore test{self._upgrade_text}. The test cluster was deleted"
            " afterwards."
        )
        self.ctx.log(summary)
        seconds = round(time.monotonic() - started_at, 1)
        return {"changed": True, "state": "done", "seconds": seconds, **result, "summary": summary}

    def record(self, result: Object, error: PcError | None) -> None:
        """Store how the test ended, for ``status`` and the alerts."""
        record_last_run(self.ctx, result, error)
