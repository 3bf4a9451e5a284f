# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of operations that act in a loop: observe, decide, apply, until the work is done or stops.

The same rules apply to all of them:

- A write needs the Lease. A run that has lost the Lease, or whose playbook has ended, stops.
- After a write conflict or an API server outage, the loop observes and decides again.
- The reason of every ``Wait`` reaches the user if the wait lasts, even if the operation logs no line for it.
- A run that has changed something writes a receipt (its stored record) and an Event, also after a failure.
"""

from __future__ import annotations

import abc
import contextlib
import time
import typing as t
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from ..base.aliases import Object
from ..base.errors import ApiServerFailing, Conflict, PcError, Refused, Unauthorized, Unreachable
from ..base.reasons import get_rule
from ..base.run_guard import cleaning_up, sleep
from ..base.timing import STABLE_SECONDS_SPEC, STEP_TIMEOUT_SPEC, STUCK_TIMEOUT_SPEC, Timing
from ..base.wait import describe_wait_by_reasons, format_api_outage, observe_or_sleep_on_outage, wait_scope
from ..cluster.health.raft import MAX_LAG_SPEC
from ..cluster.model import Reason
from .context import ModuleContext
from .messages.message_watch import FailedWriteWatch
from .model import Hold, Wait
from .operation import Operation, Plan
from .receipts import receipts_and_events
from .receipts.receipt import Receipt

# The module options of every operation that waits for members and writes a receipt.
WAIT_SPEC: dict[str, t.Any] = {
    **STABLE_SECONDS_SPEC,
    **STEP_TIMEOUT_SPEC,
    **STUCK_TIMEOUT_SPEC,
    **MAX_LAG_SPEC,
    "receipt_dest": {"type": "path"},
    "progress_file": {"type": "path"},
}

# An immutable state: the latest observation, plus the history carried over from earlier iterations.
S = t.TypeVar("S")


class Iteration(t.NamedTuple, t.Generic[S]):
    """One iteration of the loop: the observed state, the chosen action, and whether a write succeeded."""

    state: S
    action: t.Any
    did_write: bool


@dataclass(frozen=True)
class LoopResult(t.Generic[S]):
    """The outcome of a loop: its last action and the state on which that action was decided."""

    action: t.Any
    state: S
    write_count: int
    rollback_cause: PcError | None = None  # the failure that started a rollback, if there was one


class Ending(t.NamedTuple):
    """The outcome of a run: its final state, summary and any error.

    The outcome is written to the receipt (operation record) and to a Kubernetes Event.
    """

    state: str
    summary: str
    code: str = ""  # the reason code; empty after a success
    error: PcError | None = None  # raised once the receipt is written
    event_reason: str = ""  # the Event's reason if there is no code; defaults to the operation's name


class LoopOperation(Operation, t.Generic[S]):
    """An operation whose ``act`` is the loop. ``act`` calls the other methods in their order in this class.

    ``decide`` returns one of four kinds of action: a ``Wait``, a ``Hold`` (stop), an instance of
    ``final_action_types`` (complete), or any other object, which is a write for ``apply``. If a write has a
    ``then`` attribute, the loop treats that value as the action once the write has succeeded.
    """

    title: str  # names the operation in a message, such as "the restore"
    options: Timing
    # Actions that mean the operation is complete. A Hold also ends the loop and need not be listed.
    final_action_types: t.ClassVar[tuple[type, ...]]
    poll_interval_seconds: t.ClassVar[float] = 1.0
    receipt_keys: tuple[str, ...] = ()  # the keys of ``result`` that the receipt stores
    # The keys of ``result`` that describe the end of the run. They are dropped after an error.
    final_keys: tuple[str, ...] = ()

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self.result = {"receipt_path": "", "concerns": []}
        self.write_watch = FailedWriteWatch(ctx)  # an operation that stops members starts it
        self.broker_figures: Object = {}  # the receipt's key ``broker``

    def build_preview(self, plan: Plan) -> Object:
        """Return the module's result for a run that ends without the loop."""
        state = "planned" if self.ctx.check_mode else "done"
        return {"state": state, **self.write_watch.build_result(), **super().build_preview(plan)}

    def act(self) -> Object:
        """Run the loop, write the receipt, and return the module's result or raise the run's error."""
        started_at = self.ctx.kube.now()
        try:
            self.start()
            outcome = self.run_loop()
            with cleaning_up():
                self.update_result(outcome)
        except PcError as error:
            self.changed |= bool(error.partial_result.get("changed"))
            for key in self.final_keys:
                self.result.pop(key, None)
            self._write_receipt(Ending("failed", str(error), error.reason), started_at)
            error.partial_result = {**self.result, **error.partial_result, "changed": self.changed}
            raise

        is_stopped = isinstance(outcome.action, Hold)
        ending = self.describe_stop(outcome.action) if is_stopped else self.describe_end(outcome)
        self._write_receipt(ending, started_at)
        status = {"changed": self.changed, "state": ending.state}
        try:
            if ending.error:
                raise ending.error
            self.follow_up(outcome)
        except PcError as error:
            error.partial_result = {**self.result, **error.partial_result, **status}
            raise
        return {"summary": ending.summary, **self.result, **status}

    def start(self) -> None:
        """Prepare what the loop depends on."""

    def run_loop(self) -> LoopResult[S]:
        """Run the loop, and then clean up, even if the loop raises."""
        loop = ReconcileLoop(self)
        try:
            return loop.run()
        finally:
            self.changed |= loop.write_count > 0
            with cleaning_up():
                self.clean_up()

    # One iteration

    @abc.abstractmethod
    def observe(self, previous: Iteration[S] | None) -> S:
        """Read the cluster and return the new state, without writing anything.

        :param previous: the previous iteration; None in the first one.
        :raises Unreachable: the API server is unreachable.
        """

    def handle_failed_observation(self, previous: Iteration[S]) -> Iteration[S]:
        """Return the iteration to pass to the next call of ``observe``, after an observation has failed."""
        return previous

    @abc.abstractmethod
    def decide(self, state: S) -> t.Any:
        """Return the next action. This method must not do any I/O."""

    @abc.abstractmethod
    def report_progress(self, state: S, action: t.Any) -> None:
        """Log whatever has changed since the previous iteration. The action has not run yet."""

    @abc.abstractmethod
    def apply(self, action: t.Any, state: S) -> bool:
        """Carry out one write action. Return False if the write was rejected.

        The write must apply only if its target is unchanged since ``state`` was observed.

        :raises Conflict: the target has changed since it was observed.
        """

    def start_rollback(self, state: S, failure: PcError) -> S | None:
        """Return the state with which a rollback starts after a failure, or None to end without one."""
        return None

    def wait_for_next_iteration(self, iteration: Iteration[S]) -> Iteration[S]:
        """Block until the cluster may have changed, and return the iteration to pass to ``observe``."""
        if not iteration.did_write:
            sleep(self.poll_interval_seconds)
        return iteration

    # After the loop

    def clean_up(self) -> None:
        """Undo temporary changes, whether the loop succeeded or failed."""

    def update_result(self, outcome: LoopResult[S]) -> None:
        """Add what the last state shows to ``result``. A run that must stop may still store that state."""

    def describe_end(self, outcome: LoopResult[S]) -> Ending:
        """Return the final state and summary of a run that completed."""
        return Ending("done", outcome.action.summary)

    def describe_stop(self, hold: Hold) -> Ending:
        """Return the final state, summary and error of a run that stopped before it was complete."""
        reason = hold.reasons[0]
        return Ending("held", reason.message, reason.code, build_stop_error(self.title, hold.reasons))

    def needs_receipt(self, ending: Ending) -> bool:
        """Return whether this run must write a receipt."""
        return self.changed

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return the receipt for this run. Times are Unix seconds."""
        ctx = self.ctx
        return Receipt(
            self.name,
            ctx.name,
            ctx.namespace,
            started_at,
            ended_at,
            ending.state,
            ending.code,
            requests=ctx.kube.request_count,
            facts={key: self.result[key] for key in self.receipt_keys if key in self.result},
            broker=self.broker_figures,
            user=ctx.username,
        )

    def add_concerns(self, concerns: Iterable[Reason]) -> None:
        """Add warnings to ``result``, in the form that the module documents."""
        self.result["concerns"] = [*self.result["concerns"], *(concern.message for concern in concerns)]

    def follow_up(self, outcome: LoopResult[S]) -> None:
        """Run extra steps after a success, when the receipt is written and the run still has the Lease."""

    @cleaning_up()
    def _write_receipt(self, ending: Ending, started_at: float) -> None:
        """Write the receipt and an Event, if needed. A failed write is a warning, and hides no error."""
        ctx, is_needed = self.ctx, self.needs_receipt(ending)
        if is_needed:
            self.broker_figures = self.write_watch.finish()
        self.result |= self.write_watch.build_result()
        if is_needed:
            receipt = self.build_receipt(ending, started_at, ctx.kube.now())
            self.result["receipt_path"], concerns = save_receipt_and_event(ctx, receipt, ending)
            self.add_concerns(concerns)


def save_receipt_and_event(ctx: ModuleContext, receipt: Receipt, ending: Ending) -> tuple[str, list[Reason]]:
    """Return the path of the receipt's file, and a warning for each write that has failed."""
    path, concerns = receipts_and_events.save_receipt(ctx.kube, receipt, ctx.options.receipt_dest)
    return path, [*concerns, *_write_event(ctx, ending)]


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


def build_stop_error(title: str, reasons: Sequence[Reason]) -> Refused:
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


@contextlib.contextmanager
def _describe_wait_action(action: object) -> Iterator[None]:
    with wait_scope():
        if isinstance(action, Wait) and action.reasons:
            describe_wait_by_reasons(action.reasons)
        yield


class ReconcileLoop(t.Generic[S]):
    """The loop for one run of an operation. ``write_count`` stays accurate even if ``run`` raises."""

    def __init__(self, operation: LoopOperation[S]) -> None:
        self.operation = operation
        self.ctx = operation.ctx
        self.log = operation.ctx.log
        self.write_count = 0
        self.rollback_cause: PcError | None = None
        # A ``time.monotonic`` value. An API outage is timed from the end of the last iteration, because one
        # action can take hours.
        self._last_iteration_ended_at: float | None = None
        # When writes started to fail although the API server still answers reads.
        self._writes_failing_since: float | None = None

    def run(self) -> LoopResult[S]:
        """Run iterations until the operation completes or stops.

        :raises PcError: a step failed. The cluster is left as it is, for the next run to continue.
        """
        previous: Iteration[S] | None = None
        last_state: S | None = None
        try:
            while True:
                with _describe_wait_action(previous.action if previous else None):
                    state = self._try_observe(previous)
                if state is None:
                    previous = self.operation.handle_failed_observation(previous) if previous else None
                    continue
                last_state = state
                outcome = self._run_iteration(state)
                if isinstance(outcome, LoopResult):
                    return outcome
                previous = outcome
                self._last_iteration_ended_at = time.monotonic()
        except PcError as error:
            if last_state is None or not get_rule(error.reason).control_lost:
                raise
            return self._stop_after_interruption(error, last_state, previous)

    def _stop_after_interruption(
        self, error: PcError, state: S, previous: Iteration[S] | None
    ) -> LoopResult[S]:
        """End a run whose wait or write was interrupted as if its next decision had noticed the cause."""
        self.write_count += bool(error.partial_result.get("changed"))
        with contextlib.suppress(PcError):
            state = self.operation.observe(previous)
        cause = self.ctx.find_reason_to_stop() or error
        hold = Hold.from_reasons(Reason(cause.reason, str(cause)))
        self.operation.report_progress(state, hold)
        return LoopResult(hold, state, self.write_count, self.rollback_cause)

    def _run_iteration(self, state: S) -> Iteration[S] | LoopResult[S]:
        """Decide and act once. Return a LoopResult if the loop must end, and an Iteration otherwise."""
        operation = self.operation
        action = self._decide_action(state)
        operation.report_progress(state, action)

        try:
            did_write = self._try_write(action, state)
        except (Unauthorized, ApiServerFailing):  # a run that cannot write cannot roll back either
            raise
        except PcError as failure:
            rollback_state = self._roll_back_or_raise(state, failure)
            self.log(f"{failure.reason}: {failure}")
            return operation.wait_for_next_iteration(Iteration(rollback_state, action, False))

        self.write_count += did_write
        if did_write:
            action = getattr(action, "then", action)
        if isinstance(action, operation.final_action_types):
            return LoopResult(action, state, self.write_count, self.rollback_cause)
        if isinstance(action, Hold):
            return self._stop_or_roll_back(state, action)
        with _describe_wait_action(action):
            return operation.wait_for_next_iteration(Iteration(state, action, did_write))

    def _stop_or_roll_back(self, state: S, hold: Hold) -> Iteration[S] | LoopResult[S]:
        reason = hold.reasons[0]
        failure = reason.to_error()
        rollback_state = self.operation.start_rollback(state, failure)
        if rollback_state is None:
            return LoopResult(hold, state, self.write_count, self.rollback_cause)
        self.rollback_cause = failure
        return self.operation.wait_for_next_iteration(Iteration(rollback_state, hold, False))

    def _decide_action(self, state: S) -> t.Any:
        """Return the operation's next action.

        Return a Hold (stop action) instead if the run has lost its Lease or the playbook has ended.
        """
        action = self.operation.decide(state)
        if isinstance(action, self.operation.final_action_types):
            return action
        error = self.ctx.find_reason_to_stop()
        return Hold.from_reasons(Reason(error.reason, str(error))) if error else action

    def _try_observe(self, previous: Iteration[S] | None) -> S | None:
        """Observe the cluster and return the new state, or None if the API server is unreachable.

        :raises Unreachable: the API server has been unreachable for too long. The loop tolerates an outage
            for at most the step timeout.
        """
        operation = self.operation
        timeout_seconds = operation.options.step_timeout
        state = observe_or_sleep_on_outage(
            lambda: operation.observe(previous),
            self._last_iteration_ended_at,
            timeout_seconds,
            self.log,
            operation.poll_interval_seconds,
        )
        if state is None:  # after an outage, failing writes get their full retry period again
            self._writes_failing_since = None
        return state

    def _is_write_action(self, action: t.Any) -> bool:
        return not isinstance(action, (Wait, Hold, *self.operation.final_action_types))

    def _try_write(self, action: t.Any, state: S) -> bool:
        """Carry out the action if it is a write and the Lease is held. Return whether the write succeeded."""
        if not self._is_write_action(action) or not self.ctx.has_lease:
            return False
        try:
            did_write = self.operation.apply(action, state)
        except Conflict:
            return False
        except Unreachable as error:
            # Do not retry a partly applied action, because only a new run can work out how to continue it.
            # Also stop retrying once writes have failed for too long.
            if error.partial_result.get("changed") or self._has_write_retry_timeout_expired(error):
                raise
            return False
        self._writes_failing_since = None
        return did_write

    def _has_write_retry_timeout_expired(self, error: Unreachable) -> bool:
        """Return whether writes have failed for too long. The first failure starts the timer."""
        now = time.monotonic()
        if self._writes_failing_since is None:
            self._writes_failing_since = now
            self.log(format_api_outage(error))
        return now - self._writes_failing_since > error.max_retry_seconds

    def _roll_back_or_raise(self, state: S, failure: PcError) -> S:
        rollback_state = self.operation.start_rollback(state, failure)
        if rollback_state is None:
            raise failure
        self.rollback_cause = failure
        return rollback_state
