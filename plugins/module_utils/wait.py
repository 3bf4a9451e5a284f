# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting with a limit, and trying again. A test gives these loops a false clock."""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass, field, replace

from .errors import ApiServerFailing, Unreachable

T = t.TypeVar("T")


@dataclass(frozen=True)
class Clock:
    """Where time comes from, in seconds; ``pause`` returns early when something may have changed."""

    now: t.Callable[[], float] = time.monotonic
    pause: t.Callable[[float], None] = time.sleep


def poll_until_timeout(
    seconds: float, pause: float, check: t.Callable[[], None] = lambda: None, clock: Clock = Clock()
) -> t.Iterator[None]:
    """The turns of a loop that waits for something, and is left once that is there. What stands behind the
    loop is for whoever has waited in vain.

    :param seconds: for which there are turns; at least one. :param pause: between two, in seconds.
    :param check: called before each; raises where this run may not go on.
    """
    end = clock.now() + seconds
    while True:
        check()
        yield
        if clock.now() > end:
            return
        clock.pause(pause)


@dataclass(frozen=True)
class Waiter:
    """How an operation waits: for a limited time, and only while the run may continue."""

    timeout_seconds: float
    check: t.Callable[[], None] = lambda: None  # raises when the run must stop, as after a lost Lease
    clock: Clock = field(default_factory=Clock)

    def poll(self, pause_seconds: float, limit_seconds: float | None = None) -> t.Iterator[None]:
        """Yield once per attempt. If the loop runs to its end, the wait has timed out.

        :param limit_seconds: used instead of ``timeout_seconds``.
        """
        seconds = self.timeout_seconds if limit_seconds is None else limit_seconds
        return poll_until_timeout(seconds, pause_seconds, self.check, self.clock)

    def retry(self, request: t.Callable[[], T]) -> T:
        """Return the result of a request that is safe to repeat. Repeat it while the API server is down.

        :raises Unreachable: the API server stayed down for longer than the timeout.
        """
        start = self.clock.now()
        while True:
            try:
                return request()
            except Unreachable as error:
                if self.clock.now() - start > min(self.timeout_seconds, error.max_retry_seconds):
                    raise
            self.check()
            self.clock.pause(1.0)

    def sleep(self, seconds: float) -> None:
        """Let time pass, and check once a second that the run may continue."""
        end = self.clock.now() + seconds
        while (remaining := end - self.clock.now()) > 0:
            self.check()
            self.clock.pause(min(remaining, 1.0))

    def with_check(self, extra_check: t.Callable[[], object]) -> Waiter:
        """Return a waiter that also stops when ``extra_check`` raises."""

        def check_both() -> None:
            self.check()
            extra_check()

        return replace(self, check=check_both)

    def without_check(self) -> Waiter:
        """Return a waiter for cleanup that must finish even after the run was told to stop."""
        return Waiter(self.timeout_seconds, clock=self.clock)


API_UNREACHABLE_MESSAGE = "waits: unreachable: the API server does not answer"


def format_api_outage(away: Unreachable) -> str:
    """What to say of it while it is waited for: who answers has words of his own."""
    return f"waits: {away.reason}: {away}" if isinstance(away, ApiServerFailing) else API_UNREACHABLE_MESSAGE


def observe_or_wait(
    look: t.Callable[[], T], since: float | None, seconds: float, say: t.Callable[[str], None], pause: float
) -> T | None:
    """One look of a loop; None, after a ``pause`` in seconds, while the API server is away: for ``seconds``
    from the last look on.

    :param since: when that was, by ``time.monotonic``; without one nothing is waited for.
    :raises Unreachable: it was away for longer.
    """
    try:
        return look()
    except Unreachable as away:
        if since is None or time.monotonic() - since > min(seconds, away.max_retry_seconds):
            raise
        say(format_api_outage(away))

    time.sleep(pause)
    return None


@dataclass(frozen=True)
class WaitResult(t.Generic[T]):
    """How a wait ended, always with the last look: held without a break, given up, or out of time."""

    last_observation: T
    is_stable: bool
    gave_up: bool
    elapsed_seconds: float


class StuckDetector(t.Generic[T]):
    """True once the same hopeless state has lasted too long; a look without one starts afresh."""

    def __init__(self, seconds: float, state: t.Callable[[T], str]) -> None:
        self._timeout_seconds = seconds
        self._get_error_state = state
        self._last_error_state = ""
        self._error_started_at = 0.0

    def __call__(self, seen: T, passed: float) -> bool:
        now = self._get_error_state(seen)
        if now != self._last_error_state:
            self._last_error_state, self._error_started_at = now, passed
        return bool(now) and passed - self._error_started_at >= self._timeout_seconds


def wait_until_stable(
    observe: t.Callable[[], T],
    is_good: t.Callable[[T], bool],
    stable_seconds: float,
    timeout_seconds: float,
    clock: Clock,
    should_give_up: t.Callable[[T, float], bool] = lambda last, passed: False,
) -> WaitResult[T]:
    """Look again and again until ``good`` has held for ``stable`` seconds without a break.

    :param stable: seconds; 0 is satisfied by one good look.
    :param timeout: seconds for the whole wait; 0 means one look and no waiting at all.
    :param give_up: asked with the look and the seconds since the start; True ends the wait at once.
    """
    start = clock.now()
    since: float | None = None
    answered = False
    while True:
        try:
            seen = observe()
        except Unreachable:  # who has answered once may be back; nobody watches meanwhile
            if not answered or clock.now() >= start + timeout_seconds:
                raise
            since = None
            clock.pause(1.0)
            continue
        answered = True
        now = clock.now()
        passed = now - start

        if is_good(seen):
            since = now if since is None else since
            if now - since >= stable_seconds:
                return WaitResult(seen, is_stable=True, gave_up=False, elapsed_seconds=passed)
        else:
            since = None
            if timeout_seconds and should_give_up(seen, passed):
                return WaitResult(seen, is_stable=False, gave_up=True, elapsed_seconds=passed)

        left = start + timeout_seconds - now
        if left <= 0:
            return WaitResult(seen, is_stable=False, gave_up=False, elapsed_seconds=passed)
        still = stable_seconds - (now - since) if since is not None else 1.0
        clock.pause(max(0.05, min(still, left, 1.0)))
