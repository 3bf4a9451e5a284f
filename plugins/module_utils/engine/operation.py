# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of every operation, and the runner that gives all operations the same life."""

from __future__ import annotations

import abc
import typing as t

from ..base.aliases import Object, ReadOnlyDict
from ..base.errors import BadInput, PcError, Refused
from ..base.run_guard import cleaning_up, raise_if_run_must_stop
from ..cluster.health.advice import BLOCKING_OPERATION_CODES
from ..cluster.members import find_unfinished_offline_upgrade
from .context import ModuleContext
from .locking.lock import (
    SETTLE_SECONDS,
    ClusterLock,
    lift_inherited_block,
    raise_if_restore_unfinished,
    read_reasons_to_keep_block,
)


class Plan(t.NamedTuple):
    """Whether an operation has anything to write, and what the module returns if the run writes nothing."""

    has_changes: bool
    result: ReadOnlyDict
    evictions_blocked: bool = False  # a killed run left the PodDisruptionBudget at 0


class Operation(abc.ABC):
    """One change to a cluster. ``run_operation`` calls the methods in the order in which they are defined.

    ``act`` may run other operations as its steps. These share the Lease.
    """

    name: str  # shown in the Lease, the receipt and error messages
    blocks_evictions = False  # set the PodDisruptionBudget to 0 while the operation acts
    stops_members = False  # take terminating pods out of their Services; ``blocks_evictions`` implies this
    lease_scope = ""  # lock this name instead of the cluster's, for work that may overlap other operations
    uses_lease = True  # False where no Lease can exist. ``plan`` may still turn this off.
    may_run_during_offline_upgrade = False
    inherited_lease = ""  # the holder under whose name an earlier task has kept the Lease for this operation

    def __init__(self, ctx: ModuleContext) -> None:
        self.ctx = ctx
        self.result: Object = {}  # the return values known so far
        self.changed = False  # set at the first write, so that a failure reports the change too

    @abc.abstractmethod
    def plan(self) -> Plan:
        """Observe the cluster and work out what is left to do, without writing.

        This runs a second time if another operation may have run since, so it must read everything again.

        :raises Refused: no plan can be made for the cluster as it is.
        """

    def prepare_lease(self) -> None:
        """Create what the Lease needs, which is its namespace."""

    def check(self) -> None:
        """Raise Refused if a precondition fails. This is called only if the plan has changes.

        Outside check mode the run has the Lease, so a check may start temporary pods.
        """

    def build_preview(self, plan: Plan) -> Object:
        """Return the module's result for a run that ends without acting."""
        return {"changed": plan.has_changes, **self.result, **plan.result}

    @abc.abstractmethod
    def act(self) -> Object:
        """Carry out the plan, and return the module's result. The runner adds ``changed``."""

    def record(self, result: Object, error: PcError | None) -> None:
        """Store how the run ended, also after a failure or a refusal. Check mode records nothing.

        :param result: the module's result, or the error's partial result. The method may add keys to it.
        """


def is_operation_confirmed(ctx: ModuleContext) -> bool:
    """Return whether the user confirmed the operation by setting ``confirm`` to the cluster's name.

    :raises BadInput: ``confirm`` is set to a different name.
    """
    confirmation = ctx.options.confirm
    if confirmation not in ("", ctx.name):
        hint = "Set ``pc_confirm`` to the name of the StatefulSet."
        raise BadInput(
            "confirm", confirmation, f"it must be the cluster's name, {ctx.name}.", hint, "not_confirmed"
        )
    return bool(confirmation)


def run_operation(operation: Operation) -> Object:
    """Plan an operation, take the Lease, check the preconditions, act, and return the module's result.

    :raises PcError: a precondition failed, the operation stopped, or a request failed.
    """
    ctx = operation.ctx
    with ClusterLock(ctx, operation.name, lease_scope=operation.lease_scope) as lock:
        try:
            result = _plan_check_and_act(operation, lock)
        except PcError as error:
            operation.changed |= bool(error.partial_result.get("changed"))
            if operation.changed:
                error.partial_result["changed"] = True
            if not ctx.check_mode:
                with cleaning_up():
                    operation.record(error.partial_result, error)
            raise
        if not ctx.check_mode:
            with cleaning_up():
                operation.record(result, None)
        return result


def _plan_check_and_act(operation: Operation, lock: ClusterLock) -> Object:
    ctx = operation.ctx
    if operation.uses_lease and not ctx.check_mode:
        plan = _plan_and_take_lease(operation, lock)
    else:
        plan = _plan(operation)
        if plan.has_changes and operation.uses_lease:
            raise_if_restore_unfinished(ctx)

    if plan.has_changes:
        operation.check()
    if ctx.check_mode:
        return operation.build_preview(plan)
    if not plan.has_changes:
        # With nothing else to do, a run takes the Lease only if it can lift a killed run's eviction block.
        # A step of another operation leaves the block to that operation.
        if plan.evictions_blocked and ctx.locks == [lock] and not read_reasons_to_keep_block(ctx):
            lock.acquire()
            lift_inherited_block(ctx, SETTLE_SECONDS)
        return operation.build_preview(plan)

    raise_if_run_must_stop()  # the checks may have taken minutes
    if operation.uses_lease:
        lock.protect_members(operation.blocks_evictions, operation.stops_members)
    result = operation.act()
    operation.changed |= bool(result.get("changed"))
    return {**result, "changed": operation.changed}


def _plan(operation: Operation) -> Plan:
    """Return the operation's plan. An offline upgrade blocks other operations, but not its own steps."""
    ctx = operation.ctx
    changes_cluster = operation.uses_lease and not operation.lease_scope
    if changes_cluster and len(ctx.locks) == 1 and not operation.may_run_during_offline_upgrade:
        statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
        if reason := find_unfinished_offline_upgrade(statefulset):
            raise reason.to_error()
    return operation.plan()


def _plan_and_take_lease(operation: Operation, lock: ClusterLock) -> Plan:
    """Return the plan, and take the Lease if the plan has changes.

    The Lease's version shows whether another run has held the Lease since planning began. If none has, the
    plan is as good as one made under the Lease. Otherwise the operation plans again, under the Lease.
    """
    if operation.inherited_lease:  # this run must release that Lease, whatever its plan is
        with cleaning_up():
            lock.acquire(operation.inherited_lease)
        return operation.plan()

    def plan_again() -> Plan:
        del operation.ctx.warnings[warning_count:]
        return _plan(operation)

    warning_count = len(operation.ctx.warnings)
    lock.note_lease_version()
    try:
        plan = _plan(operation)
    except Refused as error:
        if error.reason in BLOCKING_OPERATION_CODES or not lock.has_other_run_overlapped():
            raise
        lock.acquire()  # the error must name a running operation, and not one of its symptoms
        return plan_again()

    if not (plan.has_changes and operation.uses_lease):
        return plan
    raise_if_restore_unfinished(operation.ctx)
    operation.prepare_lease()
    lock.acquire()
    return plan_again() if lock.follows_other_run else plan
