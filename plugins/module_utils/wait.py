# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting with a limit, and trying again. A test gives these loops a false clock."""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass, field, replace

from .errors import Unreachable, Unserved

T = t.TypeVar("T")


@dataclass(frozen=True)
class Clock:
    """Where time comes from, in seconds; ``pause`` returns early when something may have changed."""

    now: t.Callable[[], float] = time.monotonic
    pause: t.Callable[[float], None] = time.sleep


def attempts(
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
        return attempts(seconds, pause_seconds, self.check, self.clock)

    def retry(self, request: t.Callable[[], T]) -> T:
        """Return the result of a request that is safe to repeat. Repeat it while the API server is down.

        :raises Unreachable: the API server stayed down for longer than the timeout.
        """
        start = self.clock.now()
        while True:
            try:
                return request()
            except Unreachable as error:
                if self.clock.now() - start > min(self.timeout_seconds, error.worth):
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


AWAY = "waits: unreachable: the API server does not answer"


def away_line(away: Unreachable) -> str:
    """What to say of it while it is waited for: who answers has words of his own."""
    return f"waits: {away.reason}: {away}" if isinstance(away, Unserved) else AWAY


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
        if since is None or time.monotonic() - since > min(seconds, away.worth):
            raise
        say(away_line(away))

    time.sleep(pause)
    return None


@dataclass(frozen=True)
class Waited(t.Generic[T]):
    """How a wait ended, always with the last look: held without a break, given up, or out of time."""

    last: T
    held: bool
    gave_up: bool
    seconds: float


class Patience(t.Generic[T]):
    """True once the same hopeless state has lasted too long; a look without one starts afresh."""

    def __init__(self, seconds: float, state: t.Callable[[T], str]) -> None:
        self._seconds = seconds
        self._state = state
        self._last = ""
        self._since = 0.0

    def __call__(self, seen: T, passed: float) -> bool:
        now = self._state(seen)
        if now != self._last:
            self._last, self._since = now, passed
        return bool(now) and passed - self._since >= self._seconds


def until_stable(
    look: t.Callable[[], T],
    good: t.Callable[[T], bool],
    stable: float,
    timeout: float,
    clock: Clock,
    give_up: t.Callable[[T, float], bool] = lambda last, passed: False,
) -> Waited[T]:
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
            seen = look()
        except Unreachable:  # who has answered once may be back; nobody watches meanwhile
            if not answered or clock.now() >= start + timeout:
                raise
            since = None
            clock.pause(1.0)
            continue
        answered = True
        now = clock.now()
        passed = now - start

        if good(seen):
            since = now if since is None else since
            if now - since >= stable:
                return Waited(seen, held=True, gave_up=False, seconds=passed)
        else:
            since = None
            if timeout and give_up(seen, passed):
                return Waited(seen, held=False, gave_up=True, seconds=passed)

        left = start + timeout - now
        if left <= 0:
            return Waited(seen, held=False, gave_up=False, seconds=passed)
        still = stable - (now - since) if since is not None else 1.0
        clock.pause(max(0.05, min(still, left, 1.0)))
