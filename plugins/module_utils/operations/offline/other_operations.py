# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the operations of other playbooks as steps of an offline upgrade."""

from __future__ import annotations

from dataclasses import replace

from ...base.aliases import Object
from ...engine.context import ModuleContext
from ...engine.loop import Ending
from ...engine.operation import run_operation
from ...engine.stepwise import StepwiseOperation
from ..backup.run import Backup
from ..drill.run import Drill
from ..hibernate.run import HibernateOperation, WakeOperation
from ..restore.run import Restore


class _Quiet(StepwiseOperation):
    """An operation whose plan and receipt are part of the upgrade's."""

    def check(self) -> None:
        pass

    def needs_receipt(self, ending: Ending) -> bool:
        return False


class _Stop(_Quiet, HibernateOperation):
    name = "upgrade"


class _Start(_Quiet, WakeOperation):
    name = "upgrade"


class _Undo(Restore):
    ends_offline_upgrade = False  # the upgrade removes its own record
    starts_broker = False


def back_up(ctx: ModuleContext) -> Object:
    """Take and verify a backup, and return the result. No earlier backup is deleted."""
    # A volume shrinks whenever its server restarts, which must not fail the upgrade.
    return run_operation(Backup(ctx.with_options(replace(ctx.options, allow_small=True))))


def rehearse(ctx: ModuleContext, backup_id: str, image: str) -> None:
    """Restore a backup into a test cluster, upgrade that cluster, and compare its data."""
    run_operation(Drill(ctx.with_options(replace(ctx.options, backup_id=backup_id, next_image=image))))


def stop_members(ctx: ModuleContext) -> None:
    """Stop healthy members, the leader last."""
    run_operation(_Stop(ctx.with_options(replace(ctx.options, stable_seconds=0))))


def start_members(ctx: ModuleContext) -> None:
    """Start stopped members, and check that they agree and have every entry from before their stop."""
    run_operation(_Start(ctx.with_options(replace(ctx.options, stable_seconds=0))))


def restore(ctx: ModuleContext, backup_id: str) -> Object:
    """Give the members and the broker new volumes with a backup, start the members, and return the result."""
    confirmed = replace(
        ctx.options, backup_id=backup_id, confirm_id=backup_id, confirm_name=ctx.name, rollback=False
    )
    return run_operation(_Undo(ctx.with_options(confirmed)))
