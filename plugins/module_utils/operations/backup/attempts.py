# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Repeats a backup if a repaired repository or a synced disk lets the next attempt succeed."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace

from ...base.aliases import Object
from ...base.errors import PcError, Refused, end_sentence
from ...base.reasons import get_rule
from ...cluster.model import Member
from ...copies.verification import retry_after_disk_sync
from ...engine.context import ModuleContext
from .act import back_up_and_apply_retention, build_backup_run
from .steps import BackupRun

LASTING_DAMAGE_HINT = (
    "Set ``pc_backup_repository`` to a new folder or bucket, and run the playbook again. Keep the damaged"
    " repository, whose other backups may be intact, and find out what damages its storage."
)


@dataclass(frozen=True)
class Attempts:
    """The attempts of one backup. Each has its own ID, and checks the preconditions again."""

    ctx: ModuleContext
    check_preconditions: Callable[[BackupRun], Member | None]  # returns the member to copy first
    describe: Callable[[BackupRun, Member | None], Object]  # returns the result keys known in advance

    def back_up(self, first_run: BackupRun, member: Member | None) -> Object:
        """Create the backup. If it depends on damaged data, repair the storage and start again."""
        try:
            return self._back_up_and_sync_if_needed(first_run, member)
        except Refused as error:
            if error.reason != "data_damaged":
                raise
            damage = end_sentence(str(error))
        self._repair_storage(first_run, damage)
        options = replace(first_run.options, repaired_damage=damage)
        second_run = build_backup_run(self.ctx, options, first_run.store, first_run.signing_keys)
        try:
            return self._back_up_and_sync_if_needed(second_run, self.check_preconditions(second_run))
        except Refused as error:
            if error.reason == "data_damaged":
                error.hint = LASTING_DAMAGE_HINT
            error.partial_result["changed"] = True
            raise

    def _repair_storage(self, backup_run: BackupRun, damage: str) -> None:
        self.ctx.log(f"repairing the repository, and then repeating the backup: {damage}")
        try:
            backup_run.method.repair_storage(backup_run.runner, backup_run.ref)
        except PcError as error:
            if get_rule(error.reason).control_lost:
                raise
            text = f"The repository is damaged: {damage} Its repair failed: {error}"
            raise Refused("data_damaged", text, LASTING_DAMAGE_HINT, {"changed": True}) from error

    def _back_up_and_sync_if_needed(self, first_run: BackupRun, first_member: Member | None) -> Object:
        ctx, options = self.ctx, first_run.options

        def attempt(disk_sync_seconds: int) -> Object:
            backup_run, member = first_run, first_member
            if disk_sync_seconds:
                backup_run = build_backup_run(
                    ctx, options, first_run.store, first_run.signing_keys, disk_sync_seconds
                )
                member = self.check_preconditions(backup_run)
            return back_up_and_apply_retention(ctx, backup_run, self.describe(backup_run, member))

        return retry_after_disk_sync(attempt, options.max_unsynced_seconds(ctx.profile), ctx.log)
