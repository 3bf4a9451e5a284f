# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs an operation from its plan to its result. Every operation that writes a receipt uses this runner.

1. Plan. This only reads, unless it must first repair what a killed run left.
2. If the plan has changes, check the preconditions.
3. In check mode, or with nothing to do, return the plan.
4. Take the Lease and run the loop in ``reconcile``.
5. Write the receipt (the stored record of the run) and an Event, even if the loop failed.
6. Return the result, or raise the failure with the result attached.
"""

from __future__ import annotations

import abc
import typing as t

from ..aliases import Object, ReadOnlyDict
from ..cluster.model import Reason
from ..cluster.raft import MAX_LAG_SPEC
from ..context import ModuleContext
from ..errors import PcError, Refused
from ..timing import STABLE_SECONDS_SPEC, STEP_TIMEOUT_SPEC, STUCK_TIMEOUT_SPEC
from . import receipts_and_events
from .lock import ClusterLock, raise_if_restore_unfinished, read_reasons_to_keep_block
from .message_watch import FailedWriteWatch
from .model import Hold
from .receipt import Receipt
from .reconcile import LoopListener, LoopResult, Operation, ReconcileLoop, S

# The module options of every operation that waits for members and writes a receipt.
WAIT_SPEC: dict[str, t.Any] = {
    **STABLE_SECONDS_SPEC,
    **STEP_TIMEOUT_SPEC,
    **STUCK_TIMEOUT_SPEC,
    **MAX_LAG_SPEC,
    "receipt_dest": {"type": "path"},
    "progress_file": {"type": "path"},
}


class Plan(t.NamedTuple):
    """The outcome of planning: whether the first observation found anything to change."""

    has_changes: bool
    result: ReadOnlyDict  # extra return values, such as the summary, for a run that ends after planning
    evictions_blocked: bool = False  # a killed run left the PodDisruptionBudget at 0


class Ending(t.NamedTuple):
    """The outcome of a run: its final state, summary and any error.

    The outcome is written to the receipt (operation record) and to a Kubernetes Event.
    """

    state: str
    summary: str
    code: str = ""  # the reason code; empty after a success
    error: PcError | None = None  # raised once the receipt is written
    event_reason: str = ""  # the Event's reason if there is no code; defaults to the operation's name


class Procedure(abc.ABC, t.Generic[S]):
    """The base class for the operation-specific parts of a run, such as planning and precondition checks.

    ``run_procedure`` calls the methods in the order in which they are defined here.
    """

    title: str  # names the operation in a message, such as "the restore"
    receipt_keys: tuple[str, ...] = ()  # the keys of ``result`` that the receipt stores
    # The keys of ``result`` that describe the end of the run. They are dropped after an error.
    final_keys: tuple[str, ...] = ()
    # True if only the loop can determine whether a write is needed. The loop then always runs, and takes the
    # Lease before its first write.
    always_loops = False

    def __init__(self, lock: ClusterLock) -> None:
        self.lock = lock
        self.ctx = lock.ctx
        self.result: Object = {"receipt_path": "", "concerns": []}  # the return values known so far
        self.changed = False  # set by a procedure that writes outside the loop
        self.watchers: t.Sequence[LoopListener[S]] = ()
        self.write_watch = FailedWriteWatch(lock.ctx)  # a procedure that stops members starts it
        self.broker_figures: Object = {}  # the receipt's key ``broker``

    @abc.abstractmethod
    def plan(self) -> Plan:
        """Observe the cluster and work out what is left to do."""

    def check(self) -> None:
        """Raise Refused if a precondition fails.

        The runner calls this method only if the plan has changes. It does so in check mode too.
        """

    def prepare(self) -> None:
        """Create anything that must exist before the Lease can be taken. Called just before taking it."""

    @abc.abstractmethod
    def start(self) -> Operation[S]:
        """Return the operation that the loop carries out."""

    def clean_up(self) -> None:
        """Undo temporary changes. Called after the loop, whether it succeeded or failed."""

    def update_result(self, loop_result: LoopResult[S]) -> None:
        """Add the return values that come from the last observation to ``result``."""

    @abc.abstractmethod
    def describe_end(self, loop_result: LoopResult[S]) -> Ending:
        """Return the final state and summary of a run whose operation completed."""

    def describe_stop(self, hold: Hold) -> Ending:
        """Return the final state, summary and error of a run that stopped before it was complete."""
        reason = hold.reasons[0]
        return Ending("held", reason.message, reason.code, build_stop_error(self.title, hold.reasons))

    def needs_receipt(self, ending: Ending) -> bool:
        """Return whether this run must write a receipt (operation record)."""
        return self.changed

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return the receipt (operation record) for this run. Times are Unix seconds."""
        ctx = self.ctx
        return Receipt(
            self.lock.operation,
            ctx.name,
            ctx.namespace,
            started_at,
            ended_at,
            ending.state,
            ending.code,
            requests=ctx.kube.request_count,
            facts={key: self.result[key] for key in self.receipt_keys if key in self.result},
            broker=self.broker_figures,
        )

    def add_concerns(self, concerns: t.Iterable[Reason]) -> None:
        """Add warnings to ``result``, in the form that the module documents."""
        self.result["concerns"] = [*self.result["concerns"], *(concern.message for concern in concerns)]

    def follow_up(self, loop_result: LoopResult[S]) -> None:
        """Run extra steps after the operation has succeeded.

        At this point the receipt (operation record) is already written, and the run still holds the Lease.
        """


def run_procedure(procedure: Procedure[S]) -> Object:
    """Run an operation and return the module's result.

    :raises PcError: a precondition failed, the operation stopped, or a request failed.
    """
    ctx = procedure.ctx
    with procedure.lock:
        loop: ReconcileLoop[S] | None = None
        started_at = ctx.kube.now()
        procedure.result |= procedure.write_watch.build_result()
        try:
            plan = procedure.plan()
            if plan.has_changes:
                raise_if_restore_unfinished(ctx)
                procedure.check()
            if not _prepare_loop(procedure, plan):
                state = "planned" if ctx.check_mode else "done"
                return {"changed": plan.has_changes, "state": state, **procedure.result, **plan.result}

            started_at = ctx.kube.now()
            loop = ReconcileLoop(procedure.start(), ctx, procedure.watchers)
            loop_result = _run_loop(procedure, loop)
            procedure.update_result(loop_result)
        except PcError as error:
            procedure.changed |= bool(error.partial_result.get("changed"))
            if loop or procedure.changed:
                for key in procedure.final_keys:
                    procedure.result.pop(key, None)
                ending = Ending("failed", str(error), error.reason)
                _write_receipt_and_event(procedure, ending, started_at, ctx.kube.now())
                error.partial_result = {
                    **procedure.result,
                    **error.partial_result,
                    "changed": procedure.changed,
                }
            raise
        return _finish_run(procedure, loop_result, started_at)


def _prepare_loop(procedure: Procedure[S], plan: Plan) -> bool:
    """Take the Lease if it is needed now, and return whether the loop must run."""
    ctx = procedure.ctx
    if ctx.check_mode:
        return False

    must_loop = plan.has_changes or procedure.always_loops
    # A run that has nothing else to do takes the Lease only if it can lift a killed run's eviction block.
    inherits_block = plan.evictions_blocked and (must_loop or not read_reasons_to_keep_block(ctx))
    if inherits_block or (plan.has_changes and not procedure.always_loops):
        procedure.prepare()
        ctx.take_lease()
    return must_loop


def _run_loop(procedure: Procedure[S], loop: ReconcileLoop[S]) -> LoopResult[S]:
    """Run the loop, then clean up, even if the loop raises."""
    try:
        return loop.run()
    finally:
        procedure.changed |= loop.write_count > 0
        procedure.clean_up()


def _finish_run(procedure: Procedure[S], loop_result: LoopResult[S], started_at: float) -> Object:
    """Record how the loop ended, then return the module's result or raise the run's error."""
    action = loop_result.action
    ending = (
        procedure.describe_stop(action) if isinstance(action, Hold) else procedure.describe_end(loop_result)
    )
    _write_receipt_and_event(procedure, ending, started_at, loop_result.state.at or procedure.ctx.kube.now())

    status = {"changed": procedure.changed, "state": ending.state}
    try:
        if ending.error:
            raise ending.error
        procedure.follow_up(loop_result)
    except PcError as error:
        error.partial_result = {**procedure.result, **error.partial_result, **status}
        raise
    return {"summary": ending.summary, **procedure.result, **status}


def _write_receipt_and_event(
    procedure: Procedure[S], ending: Ending, started_at: float, ended_at: float
) -> None:
    """Write the receipt (operation record) and a Kubernetes Event for the run.

    This also ends the count of the broker's failed writes, which the receipt contains.

    A failed write is only a warning, so that it cannot hide the run's own error.
    """
    if not procedure.needs_receipt(ending):
        return
    ctx = procedure.ctx
    procedure.broker_figures = procedure.write_watch.finish()
    procedure.result |= procedure.write_watch.build_result()
    receipt = procedure.build_receipt(ending, started_at, ended_at)
    procedure.result["receipt_path"], concerns = receipts_and_events.save_receipt(
        ctx.kube, receipt, ctx.params["receipt_dest"]
    )
    procedure.add_concerns([*concerns, *_write_event(procedure.ctx, ending)])


def _write_event(ctx: ModuleContext, ending: Ending) -> list[Reason]:
    """Write the Event on the StatefulSet, and return a warning if that failed."""
    try:
        statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    except PcError as error:
        return [receipts_and_events.build_warning_for_failed_event(ctx.name, str(error))]
    if statefulset is None:
        return []

    event_type = "Warning" if ending.code else "Normal"
    reason = ending.code or ending.event_reason or ctx.lock.operation
    warning = receipts_and_events.emit_event(ctx.kube, statefulset, event_type, reason, ending.summary)
    return [warning] if warning else []


def build_stop_error(title: str, reasons: t.Sequence[Reason]) -> Refused:
    """Return the error to raise for an operation that stopped before it was complete.

    The error takes its code, message and hint from the first reason.

    :param title: names the operation, such as "the restore".
    """
    main_reason = reasons[0]
    message = f"{title[:1].upper()}{title[1:]} stopped: {main_reason.message}"
    return Refused(
        main_reason.code,
        message,
        main_reason.format_hint(),
        partial_result={"reasons": [reason.to_dict() for reason in reasons]},
    )
