# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop that every operation runs: observe, decide, act, until the operation completes or stops.

The same rules apply to all operations:

- A write needs the Lease. The loop takes the Lease just before the first write.
- If taking the Lease was slow, the loop observes again instead of acting on a stale observation.
- After a write conflict or an API server outage, the loop observes and decides again.
- The reason of every ``Wait`` reaches the user if the wait lasts, even if the operation logs no line for it.

This file has no code that is specific to one operation.
"""

from __future__ import annotations

import abc
import contextlib
import time
import typing as t
from dataclasses import dataclass

from ..cluster.model import Reason
from ..context import ModuleContext
from ..errors import ApiServerFailing, Conflict, PcError, Unauthorized, Unreachable
from ..timing import Timing
from ..wait import describe_wait_by_reasons, format_api_outage, observe_or_sleep_on_outage, wait_scope
from .model import Hold, Wait

# If taking the Lease takes longer than this, the loop observes again. That happens when a killed run's Lease
# has to expire first.
MAX_OBSERVATION_AGE_SECONDS = 1.0


class OperationState(t.Protocol):
    """An immutable state: the latest observation, plus the history carried over from earlier iterations."""

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""


S = t.TypeVar("S", bound=OperationState)
S_contra = t.TypeVar("S_contra", contravariant=True)


class Iteration(t.NamedTuple, t.Generic[S]):
    """One iteration of the loop: the observed state, the chosen action, and whether a write succeeded."""

    state: S
    action: t.Any
    did_write: bool


class Operation(abc.ABC, t.Generic[S]):
    """The interface that an operation implements so that ``ReconcileLoop`` can run it.

    ``decide`` returns one of four kinds of action: a ``Wait``, a ``Hold`` (stop), an instance of
    ``final_action_types`` (complete), or any other object, which is a write for ``act``. If a write has a
    ``then`` attribute, the loop treats that value as the action once the write has succeeded.
    """

    # Actions that mean the operation is complete. A Hold also ends the loop and need not be listed.
    final_action_types: t.ClassVar[tuple[type, ...]]
    poll_interval_seconds: t.ClassVar[float]  # delay between retries while the API server is unreachable
    options: Timing

    @abc.abstractmethod
    def observe(self, previous: Iteration[S] | None) -> S:
        """Read the cluster and return the new state, without writing anything.

        :param previous: the previous iteration; None in the first one.
        :raises Unreachable: the API server is unreachable.
        """

    @abc.abstractmethod
    def decide(self, state: S) -> t.Any:
        """Return the next action. This method must not do any I/O."""

    @abc.abstractmethod
    def format_progress_lines(self, state: S, action: t.Any) -> t.Iterable[str]:
        """Return progress lines for whatever has changed since the previous iteration."""

    @abc.abstractmethod
    def act(self, action: t.Any, state: S) -> bool:
        """Carry out one write action. Return False if the write was rejected.

        The write must apply only if its target is unchanged since ``state`` was observed.

        :raises Conflict: the target has changed since it was observed.
        """

    @abc.abstractmethod
    def wait_for_next_iteration(self, iteration: Iteration[S]) -> Iteration[S]:
        """Block until the cluster may have changed, and return the iteration to pass to ``observe``.

        Return immediately if the iteration wrote something.
        """

    def handle_failed_observation(self, previous: Iteration[S]) -> Iteration[S]:
        """Handle a failed observation, and return the iteration to pass to the next call of ``observe``.

        The default implementation returns ``previous`` unchanged.
        """
        return previous

    def start_rollback(self, state: S, failure: PcError) -> S | None:
        """Decide whether to roll back after a failure.

        Return the state with which the rollback starts, or None to end the run without a rollback.
        """
        return None


class LoopListener(t.Protocol[S_contra]):
    """An object that the loop notifies of every iteration, for example to record a receipt."""

    def on_iteration(self, state: S_contra, action: t.Any) -> None:
        """Handle an iteration before its action runs. If the action is a write, the Lease is already held."""


@dataclass(frozen=True)
class LoopResult(t.Generic[S]):
    """The outcome of a loop: its last action and the state on which that action was decided."""

    action: t.Any
    state: S
    write_count: int
    rollback_cause: PcError | None = None  # the failure that started a rollback, if there was one


@contextlib.contextmanager
def _describe_wait_action(action: object) -> t.Iterator[None]:
    with wait_scope():
        if isinstance(action, Wait) and action.reasons:
            describe_wait_by_reasons(action.reasons)
        yield


class ReconcileLoop(t.Generic[S]):
    """The loop for one run of an operation. ``write_count`` stays accurate even if ``run`` raises."""

    def __init__(
        self,
        operation: Operation[S],
        ctx: ModuleContext,
        listeners: t.Sequence[LoopListener[S]] = (),
    ) -> None:
        self.operation = operation
        self.ctx = ctx
        self.listeners = listeners
        self.log = ctx.log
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
        while True:
            with _describe_wait_action(previous.action if previous else None):
                state = self._try_observe(previous)
            if state is None:
                previous = self.operation.handle_failed_observation(previous) if previous else None
                continue
            outcome = self._run_iteration(state)
            if isinstance(outcome, LoopResult):
                return outcome
            previous = outcome
            self._last_iteration_ended_at = time.monotonic()

    def _run_iteration(self, state: S) -> Iteration[S] | LoopResult[S]:
        """Decide and act once. Return a LoopResult if the loop must end, and an Iteration otherwise."""
        operation = self.operation
        action = self._decide_action(state)
        if self._is_write_action(action) and self._take_lease_and_check_observation_age():
            return Iteration(state, Wait(()), False)

        for line in operation.format_progress_lines(state, action):
            self.log(line)
        for listener in self.listeners:
            listener.on_iteration(state, action)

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

    def _take_lease_and_check_observation_age(self) -> bool:
        """Take the Lease, and return True if that took so long that the observation is stale.

        :raises Refused: another operation holds the Lease.
        """
        started_at = time.monotonic()
        self.ctx.take_lease()
        return time.monotonic() - started_at > MAX_OBSERVATION_AGE_SECONDS

    def _try_write(self, action: t.Any, state: S) -> bool:
        """Carry out the action if it is a write and the Lease is held. Return whether the write succeeded."""
        if not self._is_write_action(action) or not self.ctx.has_lease:
            return False
        try:
            did_write = self.operation.act(action, state)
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
