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
from .lease_rules import not_allowed_to_act
from .model import Hold, Wait

# Seconds after which an observation is not acted on: the Lease of a run that was killed is waited for.
OLD_SECONDS = 1.0


class State(t.Protocol):
    """What one pass has seen, and what the passes before it have left; frozen."""

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""


S = t.TypeVar("S", bound=State)
S_contra = t.TypeVar("S_contra", contravariant=True)


class Pass(t.NamedTuple, t.Generic[S]):
    """One time round the loop."""

    state: S
    action: t.Any
    wrote: bool


class Operation(abc.ABC, t.Generic[S]):
    """What is particular about an operation."""

    ends: t.ClassVar[tuple[type, ...]]  # actions after which nothing is left to do; a Hold always is one
    pause: t.ClassVar[float]  # seconds until an API server that is away is asked again
    goal: Timing

    @abc.abstractmethod
    def observe(self, before: Pass[S] | None) -> S:
        """Reads only. :raises Unreachable: the API server is away."""

    @abc.abstractmethod
    def decide(self, state: S) -> t.Any:
        """The next action. Pure."""

    @abc.abstractmethod
    def lines(self, state: S, action: t.Any) -> t.Iterable[str]:
        """What is news about it, for people."""

    @abc.abstractmethod
    def act(self, action: t.Any, state: S) -> bool:
        """One write under the precondition that the action stands on; False where it was refused.

        :raises Conflict: something has changed since it was observed.
        """

    @abc.abstractmethod
    def idle(self, done: Pass[S]) -> Pass[S]:
        """Until something may have changed; at once where it wrote."""

    def missed(self, before: Pass[S]) -> Pass[S]:
        """What is left of the pass before, where nothing could be observed since."""
        return before

    def turn_back(self, state: S, failure: PcError) -> S | None:
        """How it goes on after a failure that would end it; None: it does not."""
        return None


class Watcher(t.Protocol[S_contra]):
    """What accompanies an operation."""

    def saw(self, state: S_contra, action: t.Any) -> None:
        """Called in each pass, before the action; the Lease is held where the action is a write."""


class Hearer(t.Protocol):
    """Who is told how it goes."""

    def say(self, line: str) -> None:
        """One line."""

    @property
    def abandoned(self) -> bool:
        """Nobody is left who would hear how it ends."""


@dataclass(frozen=True)
class Ended(t.Generic[S]):
    """How it ended: the last action, what it stood on, and the failure that it was undone for."""

    action: t.Any
    state: S
    writes: int
    cause: PcError | None = None


class Loop(t.Generic[S]):
    """One run of one operation; ``writes`` counts while it goes on, for whoever reports a failure."""

    def __init__(
        self,
        operation: Operation[S],
        lease: LeaseHolder,
        hearer: Hearer,
        watchers: t.Sequence[Watcher[S]] = (),
    ) -> None:
        self.operation = operation
        self.lease = lease
        self.hearer = hearer
        self.watchers = watchers
        self.say = hearer.say
        self.writes = 0
        self.cause: PcError | None = None
        # When the last pass ended, by ``time.monotonic``: what it did may have taken hours.
        self._reached: float | None = None
        self._unserved: float | None = None  # since when writes fail behind an API server that answers

    def run(self) -> Ended[S]:
        """Pass after pass, until there is an end.

        :raises PcError: something failed, and stays as it is for the next run.
        """
        before: Pass[S] | None = None
        while True:
            state = self._observed(before)
            if state is None:
                before = self.operation.missed(before) if before else None
                continue
            done = self._pass(state)
            if isinstance(done, Ended):
                return done
            before = done
            self._reached = time.monotonic()

    def _pass(self, state: S) -> Pass[S] | Ended[S]:
        operation = self.operation
        action = self._decided(state)
        if self._writes(action) and self._waited_for_lease():
            return Pass(state, Wait(()), False)

        for line in operation.lines(state, action):
            self.say(line)
        for watcher in self.watchers:
            watcher.saw(state, action)

        try:
            wrote = self._acted(action, state)
        except (Unauthorized, ApiServerFailing):  # who may not write, or cannot, turns nothing back
            raise
        except PcError as failure:
            turned = self._turned_back(state, failure)
            self.say(f"{failure.reason}: {failure}")
            return operation.idle(Pass(turned, action, False))

        self.writes += wrote
        if wrote:
            action = getattr(action, "then", action)
        if isinstance(action, operation.ends):
            return Ended(action, state, self.writes, self.cause)
        if isinstance(action, Hold):
            return self._held(state, action)
        return operation.idle(Pass(state, action, wrote))

    def _held(self, state: S, hold: Hold) -> Pass[S] | Ended[S]:
        first = hold.reasons[0]
        failure = Refused(first.code, first.message)
        turned = self.operation.turn_back(state, failure)
        if turned is None:
            return Ended(hold, state, self.writes, self.cause)
        self.cause = failure
        return self.operation.idle(Pass(turned, hold, False))

    def _decided(self, state: S) -> t.Any:
        """The next action; a hold where this run may not act any more."""
        action = self.operation.decide(state)
        if isinstance(action, self.operation.ends):
            return action
        barred = not_allowed_to_act(not self.lease.lost, self.hearer.abandoned)
        return Hold.of(barred) if barred else action

    def _observed(self, before: Pass[S] | None) -> S | None:
        """None while the API server does not answer, for as long as a step may last."""
        operation = self.operation
        seconds = operation.goal.step_timeout
        state = observe_or_wait(
            lambda: operation.observe(before), self._reached, seconds, self.say, operation.pause
        )
        if state is None:  # what has to start again has its time again
            self._unserved = None
        return state

    def _writes(self, action: t.Any) -> bool:
        return not isinstance(action, (Wait, Hold, *self.operation.ends))

    def _waited_for_lease(self) -> bool:
        """Takes the Lease; True if that lasted so long that what was observed has grown old.

        :raises Refused: another operation has it.
        """
        asked = time.monotonic()
        self.lease.take()
        return time.monotonic() - asked > OLD_SECONDS

    def _acted(self, action: t.Any, state: S) -> bool:
        """True if it wrote."""
        if not self._writes(action) or not self.lease.held:
            return False
        try:
            wrote = self.operation.act(action, state)
        except Conflict:
            return False
        except Unreachable as away:
            # Half of it is done, and only the next run knows how to go on; or it has failed for long enough.
            if away.partial_result.get("changed") or self._waited_in_vain(away):
                raise
            return False
        self._unserved = None
        return wrote

    def _waited_in_vain(self, away: Unreachable) -> bool:
        now = time.monotonic()
        if self._unserved is None:
            self._unserved = now
            self.say(format_api_outage(away))
        return now - self._unserved > away.max_retry_seconds

    def _turned_back(self, state: S, failure: PcError) -> S:
        turned = self.operation.turn_back(state, failure)
        if turned is None:
            raise failure
        self.cause = failure
        return turned
