# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the operations of other playbooks as steps of an offline upgrade."""

from __future__ import annotations

from ...base.aliases import Object
from ...engine.context import ModuleContext
from ...engine.loop import Ending
from ...engine.operation import run_operation
from ...engine.stepwise import StepwiseOperation
from ..backup.options import BACKUP_SPEC
from ..backup.run import Backup
from ..drill.run import Drill
from ..hibernate.run import HibernateOperation, WakeOperation
from ..restore.run import RESTORE_SPEC, Restore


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


def _add_defaults(ctx: ModuleContext, spec: Object, **params: object) -> ModuleContext:
    defaults = {name: option.get("default") for name, option in spec.items()}
    return ctx.with_params(**defaults | ctx.params | params)


def back_up(ctx: ModuleContext) -> Object:
    """Take and verify a backup, and return the result. No earlier backup is deleted."""
    # A volume shrinks whenever its server restarts, which must not fail the upgrade.
    return run_operation(Backup(_add_defaults(ctx, BACKUP_SPEC, allow_small=True)))


def rehearse(ctx: ModuleContext, backup_id: str, image: str) -> None:
    """Restore a backup into a test cluster, upgrade that cluster, and compare its data."""
    run_operation(Drill(ctx.with_params(backup_id=backup_id, next_image=image)))


def stop_members(ctx: ModuleContext) -> None:
    """Stop healthy members, the leader last."""
    run_operation(_Stop(ctx.with_params(stable_seconds=0)))


def start_members(ctx: ModuleContext) -> None:
    """Start stopped members, and check that they agree and have every entry from before their stop."""
    run_operation(_Start(ctx.with_params(stable_seconds=0)))


def restore(ctx: ModuleContext, backup_id: str) -> Object:
    """Give the members and the broker new volumes with a backup, start the members, and return the result."""
    confirmed = {"backup_id": backup_id, "confirm_id": backup_id, "confirm_name": ctx.name, "rollback": False}
    return run_operation(_Undo(_add_defaults(ctx, RESTORE_SPEC, **confirmed)))
