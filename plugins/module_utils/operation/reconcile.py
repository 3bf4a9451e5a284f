# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop of every operation: observe, decide, act, until there is an end.

One policy for all of them. A write needs the Lease, which is taken when the first one is due; what was
observed before a long wait for it is not acted on. A conflict, and an API server that is away, mean that the
next observation decides again. Nothing here knows which operation it is.
"""

from __future__ import annotations

import abc
import time
import typing as t
from dataclasses import dataclass

from ..errors import ApiServerFailing, Conflict, PcError, Refused, Unauthorized, Unreachable
from ..timing import Timing
from ..wait import format_api_outage, observe_or_wait
from .lease import LeaseHolder
from .lease_rules import find_reason_to_abort
from .model import Hold, Wait

# Seconds after which an observation is not acted on: the Lease of a run that was killed is waited for.
MAX_OBSERVATION_AGE_SECONDS = 1.0


class OperationState(t.Protocol):
    """What one pass has seen, and what the passes before it have left; frozen."""

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""


S = t.TypeVar("S", bound=OperationState)
S_contra = t.TypeVar("S_contra", contravariant=True)


class Iteration(t.NamedTuple, t.Generic[S]):
    """One time round the loop."""

    state: S
    action: t.Any
    did_write: bool


class Operation(abc.ABC, t.Generic[S]):
    """What is particular about an operation."""

    final_action_types: t.ClassVar[
        tuple[type, ...]
    ]  # actions after which nothing is left to do; a Hold always is one
    poll_interval_seconds: t.ClassVar[float]  # seconds until an API server that is away is asked again
    options: Timing

    @abc.abstractmethod
    def observe(self, before: Iteration[S] | None) -> S:
        """Reads only. :raises Unreachable: the API server is away."""

    @abc.abstractmethod
    def decide(self, state: S) -> t.Any:
        """The next action. Pure."""

    @abc.abstractmethod
    def format_progress_lines(self, state: S, action: t.Any) -> t.Iterable[str]:
        """What is news about it, for people."""

    @abc.abstractmethod
    def act(self, action: t.Any, state: S) -> bool:
        """One write under the precondition that the action stands on; False where it was refused.

        :raises Conflict: something has changed since it was observed.
        """

    @abc.abstractmethod
    def wait_for_next_iteration(self, done: Iteration[S]) -> Iteration[S]:
        """Until something may have changed; at once where it wrote."""

    def handle_missed_observation(self, before: Iteration[S]) -> Iteration[S]:
        """What is left of the pass before, where nothing could be observed since."""
        return before

    def start_rollback(self, state: S, failure: PcError) -> S | None:
        """How it goes on after a failure that would end it; None: it does not."""
        return None


class LoopListener(t.Protocol[S_contra]):
    """What accompanies an operation."""

    def on_iteration(self, state: S_contra, action: t.Any) -> None:
        """Called in each pass, before the action; the Lease is held where the action is a write."""


class ProgressLogger(t.Protocol):
    """Who is told how it goes."""

    def log(self, line: str) -> None:
        """One line."""

    @property
    def abandoned(self) -> bool:
        """Nobody is left who would hear how it ends."""


@dataclass(frozen=True)
class LoopResult(t.Generic[S]):
    """How it ended: the last action, what it stood on, and the failure that it was undone for."""

    action: t.Any
    state: S
    write_count: int
    rollback_cause: PcError | None = None


class ReconcileLoop(t.Generic[S]):
    """One run of one operation; ``writes`` counts while it goes on, for whoever reports a failure."""

    def __init__(
        self,
        operation: Operation[S],
        lease: LeaseHolder,
        hearer: ProgressLogger,
        watchers: t.Sequence[LoopListener[S]] = (),
    ) -> None:
        self.operation = operation
        self.lease = lease
        self.progress = hearer
        self.listeners = watchers
        self.log = hearer.log
        self.write_count = 0
        self.rollback_cause: PcError | None = None
        # When the last pass ended, by ``time.monotonic``: what it did may have taken hours.
        self._last_iteration_ended_at: float | None = None
        self._writes_failing_since: float | None = (
            None  # since when writes fail behind an API server that answers
        )

    def run(self) -> LoopResult[S]:
        """Pass after pass, until there is an end.

        :raises PcError: something failed, and stays as it is for the next run.
        """
        before: Iteration[S] | None = None
        while True:
            state = self._try_observe(before)
            if state is None:
                before = self.operation.handle_missed_observation(before) if before else None
                continue
            done = self._run_iteration(state)
            if isinstance(done, LoopResult):
                return done
            before = done
            self._last_iteration_ended_at = time.monotonic()

    def _run_iteration(self, state: S) -> Iteration[S] | LoopResult[S]:
        operation = self.operation
        action = self._decide_action(state)
        if self._is_write_action(action) and self._take_lease_and_check_staleness():
            return Iteration(state, Wait(()), False)

        for line in operation.format_progress_lines(state, action):
            self.log(line)
        for watcher in self.listeners:
            watcher.on_iteration(state, action)

        try:
            wrote = self._try_write(action, state)
        except (Unauthorized, ApiServerFailing):  # who may not write, or cannot, turns nothing back
            raise
        except PcError as failure:
            turned = self._roll_back_or_raise(state, failure)
            self.log(f"{failure.reason}: {failure}")
            return operation.wait_for_next_iteration(Iteration(turned, action, False))

        self.write_count += wrote
        if wrote:
            action = getattr(action, "then", action)
        if isinstance(action, operation.final_action_types):
            return LoopResult(action, state, self.write_count, self.rollback_cause)
        if isinstance(action, Hold):
            return self._stop_or_roll_back(state, action)
        return operation.wait_for_next_iteration(Iteration(state, action, wrote))

    def _stop_or_roll_back(self, state: S, hold: Hold) -> Iteration[S] | LoopResult[S]:
        first = hold.reasons[0]
        failure = Refused(first.code, first.message)
        turned = self.operation.start_rollback(state, failure)
        if turned is None:
            return LoopResult(hold, state, self.write_count, self.rollback_cause)
        self.rollback_cause = failure
        return self.operation.wait_for_next_iteration(Iteration(turned, hold, False))

    def _decide_action(self, state: S) -> t.Any:
        """The next action; a hold where this run may not act any more."""
        action = self.operation.decide(state)
        if isinstance(action, self.operation.final_action_types):
            return action
        barred = find_reason_to_abort(not self.lease.lease_lost_to, self.progress.abandoned)
        return Hold.from_reasons(barred) if barred else action

    def _try_observe(self, before: Iteration[S] | None) -> S | None:
        """None while the API server does not answer, for as long as a step may last."""
        operation = self.operation
        seconds = operation.options.step_timeout
        state = observe_or_wait(
            lambda: operation.observe(before),
            self._last_iteration_ended_at,
            seconds,
            self.log,
            operation.poll_interval_seconds,
        )
        if state is None:  # what has to start again has its time again
            self._writes_failing_since = None
        return state

    def _is_write_action(self, action: t.Any) -> bool:
        return not isinstance(action, (Wait, Hold, *self.operation.final_action_types))

    def _take_lease_and_check_staleness(self) -> bool:
        """Takes the Lease; True if that lasted so long that what was observed has grown old.

        :raises Refused: another operation has it.
        """
        asked = time.monotonic()
        self.lease.take_lease()
        return time.monotonic() - asked > MAX_OBSERVATION_AGE_SECONDS

    def _try_write(self, action: t.Any, state: S) -> bool:
        """True if it wrote."""
        if not self._is_write_action(action) or not self.lease.has_lease:
            return False
        try:
            wrote = self.operation.act(action, state)
        except Conflict:
            return False
        except Unreachable as away:
            # Half of it is done, and only the next run knows how to go on; or it has failed for long enough.
            if away.partial_result.get("changed") or self._has_write_retry_expired(away):
                raise
            return False
        self._writes_failing_since = None
        return wrote

    def _has_write_retry_expired(self, away: Unreachable) -> bool:
        now = time.monotonic()
        if self._writes_failing_since is None:
            self._writes_failing_since = now
            self.log(format_api_outage(away))
        return now - self._writes_failing_since > away.max_retry_seconds

    def _roll_back_or_raise(self, state: S, failure: PcError) -> S:
        turned = self.operation.start_rollback(state, failure)
        if turned is None:
            raise failure
        self.rollback_cause = failure
        return turned
