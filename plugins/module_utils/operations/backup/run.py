# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operation ``backup``."""

from __future__ import annotations

import typing as t
from collections.abc import Callable
from dataclasses import replace

from ...backups import differences
from ...backups.protected_objects import SNAPSHOT_KINDS
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import PcError, Refused, end_sentence, raise_first
from ...base.reasons import get_rule
from ...cluster.model import Member
from ...engine.context import ModuleContext
from ...engine.locking.lock import block_evictions, raise_if_restore_unfinished
from ...engine.messages.message_watch import warn_before_stopping
from ...engine.new_pods.new_pod_check import check_member_restart
from ...engine.operation import Operation, Plan, run_operation
from ...engine.receipts.last_runs import record_last_run
from ...k8s.rbac import needs, table
from ...k8s.rbac.check import find_missing_permissions
from ...records.signed_manifest import SigningKeys
from ...server.shards import has_message_storage
from .act import (
    build_backup_run,
    build_check_mode_result,
    describe_stored_backup,
)
from .attempts import Attempts
from .kept_run import list_or_delete_kept_storage
from .options import (
    WITHOUT_SNAPSHOTS_TEXT,
    choose_method_without_snapshots,
    parse_options,
)
from .password_run import PasswordRotation
from .steps import BackupRun

# Creates or previews a backup whose preconditions have passed.
Step: t.TypeAlias = Callable[[BackupRun, Member | None], Object]


def run_backup(ctx: ModuleContext) -> Object:
    """Return the result of ``pc_backup``."""
    if ctx.options.rotate_password:
        return run_operation(PasswordRotation(ctx))
    if ctx.options.list_kept or ctx.options.delete_kept:
        return list_or_delete_kept_storage(ctx)
    return run_operation(Backup(ctx))


class Backup(Operation):
    """Creates a backup. If the members' records differ, it copies every volume as it is, and then fails."""

    name = "backup"

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        parse_options(ctx.options)  # bad input needs no request
        self._chosen_method = choose_method_without_snapshots(ctx, ctx.options)
        self._options = parse_options(replace(ctx.options, **self._chosen_method))
        self.stops_members = self._options.source == "cold"
        self._store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
        self._difference: Refused | None = None  # why an ordinary backup is impossible

    def plan(self) -> Plan:
        """Read the signing keys, and find what interrupted backups have left."""
        ctx = self.ctx
        if ctx.options.source == "auto" and ctx.options.repository:
            ctx.require_permissions(*needs.NEEDS_BY_BACKUP_SOURCE[self._options.source])
        # Read the keys first, so that the cleanup never deletes a signed backup.
        signing_keys = self._store.read_signing_keys(self._options.signing_key_file)
        if signing_keys is None:
            ctx.require_permissions(table.CREATE_SIGNING_KEY)
        raise_if_restore_unfinished(ctx)  # first, because a restore may not have created the StatefulSet yet
        self._run = build_backup_run(ctx, self._options, self._store, signing_keys)
        self._run.method.check_storage_access(self._run.runner)
        self._leftovers = _list_deletable_leftovers(ctx, self._store, signing_keys)
        return Plan(True, {})

    def check(self) -> None:
        """Clean up after interrupted backups, which may have left a member stopped, and check the cluster."""
        if not self.ctx.check_mode:
            self._clean_up()
        try:
            self._member = self._check_preconditions(self._run)
        except Refused as error:
            self._difference = self._require_difference(error)

    def _clean_up(self) -> None:
        self.changed |= bool(self._leftovers)
        self._run.snapshots.delete_objects_and_their_data(self._leftovers)
        if self._run.scaler.has_stopped_member():
            self.changed = True
            with block_evictions(self.ctx):
                if self._run.scaler.restart_stopped_member():
                    self._run.raft_monitor.wait_until_healthy()

    def _check_preconditions(self, backup_run: BackupRun) -> Member | None:
        """Raise Refused if a precondition fails, and return the member whose volume is copied first."""
        ctx = self.ctx
        refusals, member = backup_run.check_preconditions()
        raise_first(refusals)
        if backup_run.options.source == "cold" and member:
            raise_first(check_member_restart(ctx, [member.ordinal]))
            if has_message_storage(ctx.profile):
                warn_before_stopping(ctx, backup_run.raft_monitor.observer.observe(), [member.ordinal])
        return member

    def _require_difference(self, error: Refused) -> Refused:
        """Return the error if differing members have caused it, and otherwise raise it."""
        if not differences.is_caused_by_difference(error, self._run.has_differing_members):
            raise error
        return error

    def build_preview(self, plan: Plan) -> Object:
        """Return what a real run would copy."""
        return self._conclude(self._preview)

    def act(self) -> Object:
        """Create the backup, and delete expired backups."""
        return self._conclude(self._back_up)

    def _conclude(self, step: Step) -> Object:
        refusal = self._difference
        if refusal is None:
            try:
                result = step(self._run, self._member)
            except Refused as error:
                refusal = self._require_difference(error)
            else:
                note = f" {WITHOUT_SNAPSHOTS_TEXT}" if self._chosen_method else ""
                return {**result, "summary": result["summary"] + note}
        raise self._copy_differing_members(step, refusal) from refusal

    def _preview(self, backup_run: BackupRun, member: Member | None) -> Object:
        if self.ctx.options.open_storage:
            backup_run.method.prepare_storage(backup_run.runner, backup_run.ref)
        preview = build_check_mode_result(backup_run, t.cast(Member, member))
        return {"changed": True, "state": "planned", **self._describe(backup_run, member), **preview}

    def _back_up(self, backup_run: BackupRun, member: Member | None) -> Object:
        return Attempts(self.ctx, self._check_preconditions, self._describe).back_up(backup_run, member)

    def _describe(self, backup_run: BackupRun, member: Member | None) -> Object:
        return {
            "grade": backup_run.options.consistency_grade,
            "member": member.ordinal if member else None,
            "cleaned": [f"{obj['kind']}/{obj['metadata']['name']}" for obj in self._leftovers],
            "removed": [],
        }

    def _copy_differing_members(self, step: Step, refusal: Refused) -> Refused:
        """Copy every volume although the members differ, and return the error with which the run fails."""
        ctx, message = self.ctx, end_sentence(str(refusal))
        options = self._options.accept_difference(message)
        ctx.log(f"copying every volume as it is, because an ordinary backup is not possible: {message}")
        try:
            keys = self._store.read_signing_keys(options.signing_key_file)
            backup_run = build_backup_run(ctx, options, self._store, keys)
            result = step(backup_run, self._check_preconditions(backup_run))
        except PcError as error:
            if get_rule(error.reason).control_lost:
                raise
            outcome = (
                f"The volumes could not be copied as they are, either: {error.reason}: {error.full_message}"
            )
            result = error.partial_result
        else:
            outcome = (
                "Without check mode, the playbook copies every volume as it is, and then fails."
                if ctx.check_mode
                else f"Backup {result['id']} has the volumes as they are. It does not count as a usable"
                " backup, and is restored only by its ID."
            )
        details = describe_stored_backup(result) | refusal.partial_result
        return Refused(refusal.reason, f"{message} {outcome}", refusal.hint, details)

    def record(self, result: Object, error: PcError | None) -> None:
        """Store how the backup ended, for ``status`` and the alerts."""
        record_last_run(self.ctx, result, error)


def _list_deletable_leftovers(
    ctx: ModuleContext, store: BackupStore, signing_keys: SigningKeys | None
) -> list[Object]:
    """Return the objects of interrupted backups, without snapshots if this account may not delete snapshots.

    The account of a scheduled cold or live backup has no such permission, and its backups must still run.
    """
    leftovers = store.list_leftover_objects(signing_keys)
    others = [obj for obj in leftovers if obj["kind"] not in SNAPSHOT_KINDS]
    if others != leftovers and find_missing_permissions(
        ctx.kube, ctx.permission_target, [table.TAKE_SNAPSHOTS]
    ):
        return others
    return leftovers
