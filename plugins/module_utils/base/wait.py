# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Polling, waiting and retrying with a timeout. Tests pass these loops a fake clock.

Every pause raises if the run must stop (``run_guard``).
"""

from __future__ import annotations

import contextlib
import threading
import time
import typing as t
import weakref
from collections.abc import Callable, Iterator, MutableMapping, Sequence
from dataclasses import dataclass, field, replace

from .errors import ApiServerFailing, Unreachable
from .run_guard import sleep

T = t.TypeVar("T")


@dataclass(frozen=True)
class Clock:
    """The time functions that a wait uses, in seconds. Tests can replace them.

    ``pause`` is allowed to return early, for example when a watched object changes.
    """

    now: Callable[[], float] = time.monotonic
    pause: Callable[[float], None] = sleep


class WaitDescription(t.NamedTuple):
    """What a thread is waiting for. ``wait_reminder`` prints it when the run has been silent for a while."""

    text: str
    namespace: str = ""  # where the awaited pods are, if not in the cluster's namespace


# Not by the threads' identifiers, which a new thread can inherit from one that has ended.
_waits_by_thread: MutableMapping[threading.Thread, WaitDescription | None] = weakref.WeakKeyDictionary()


@contextlib.contextmanager
def wait_scope() -> Iterator[None]:
    """Mark a block or function as one wait. At its end, the enclosing wait's description applies again.

    The loops in this file already do this.
    """
    thread = threading.current_thread()
    enclosing = _waits_by_thread.get(thread)
    try:
        yield
    finally:
        _waits_by_thread[thread] = enclosing


def describe_wait(text: str, namespace: str = "") -> None:
    """Record why the current ``wait_scope`` has not ended, as a sentence. Nothing is printed yet."""
    _waits_by_thread[threading.current_thread()] = WaitDescription(text, namespace)


class _Reason(t.Protocol):
    @property
    def code(self) -> str: ...

    @property
    def message(self) -> str: ...


def describe_wait_by_reasons(reasons: Sequence[_Reason], namespace: str = "") -> None:
    """Record the first reason as the cause of the current wait. No reason means a wait for stability."""
    stable = "not_stable: The members are healthy, and must stay healthy for pc_stable_seconds."
    describe_wait(f"{reasons[0].code}: {reasons[0].message}" if reasons else stable, namespace)


def list_current_waits() -> list[WaitDescription]:
    """Return the innermost described wait of each running thread, without duplicates."""
    waits = map(_waits_by_thread.get, threading.enumerate())
    return list(dict.fromkeys(filter(None, waits)))


def poll_until_timeout(
    timeout_seconds: float,
    pause_seconds: float,
    check: Callable[[], None] = lambda: None,
    clock: Clock = Clock(),
) -> Iterator[None]:
    """Yield once per attempt until the timeout expires, and at least once.

    The caller leaves the loop when its condition is met. Code after the loop handles the timeout.

    :param check: called before each attempt; raises to abort the wait.
    """
    deadline = clock.now() + timeout_seconds
    with wait_scope():
        while True:
            check()
            yield
            if clock.now() > deadline:
                return
            clock.pause(pause_seconds)


@dataclass(frozen=True)
class Waiter:
    """Polls, retries and sleeps with a timeout, and aborts the wait if the operation must stop."""

    timeout_seconds: float
    check: Callable[[], None] = lambda: None  # raises to abort the wait for a cause of the caller's own
    clock: Clock = field(default_factory=Clock)

    def poll(self, pause_seconds: float, limit_seconds: float | None = None) -> Iterator[None]:
        """Yield once per attempt. If the loop runs to its end, the wait has timed out.

        :param limit_seconds: used instead of ``timeout_seconds``.
        """
        seconds = self.timeout_seconds if limit_seconds is None else limit_seconds
        return poll_until_timeout(seconds, pause_seconds, self.check, self.clock)

    @wait_scope()
    def retry(self, request: Callable[[], T]) -> T:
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
                describe_wait(f"{error.reason}: {error}")
            self.check()
            self.clock.pause(1.0)

    @wait_scope()
    def sleep(self, seconds: float, purpose: str = "") -> None:
        """Sleep for ``seconds``. Call ``check`` once a second.

        :param purpose: a sentence that explains a long sleep to the user.
        """
        end = self.clock.now() + seconds
        while (remaining := end - self.clock.now()) > 0:
            if purpose:
                describe_wait(f"{purpose} {remaining:.0f} s are left.")
            self.check()
            self.clock.pause(min(remaining, 1.0))

    def with_abort_check(self, extra_check: Callable[[], object]) -> Waiter:
        """Return a waiter that also stops when ``extra_check`` raises."""

        def run_both_checks() -> None:
            self.check()
            extra_check()

        return replace(self, check=run_both_checks)


API_UNREACHABLE_MESSAGE = "waiting: unreachable: The API server is not responding."


def format_api_outage(error: Unreachable) -> str:
    """Return the progress line for an API outage, with the API server's error text if it answered."""
    return (
        f"waiting: {error.reason}: {error}"
        if isinstance(error, ApiServerFailing)
        else API_UNREACHABLE_MESSAGE
    )


def observe_or_sleep_on_outage(
    observe: Callable[[], T],
    last_success: float | None,
    timeout_seconds: float,
    log: Callable[[str], None],
    pause_seconds: float,
) -> T | None:
    """Call ``observe`` and return its result. If the API server is down, log that, sleep and return None.

    :param last_success: the ``time.monotonic`` of the last successful observation. If None, an outage raises
        immediately.
    :raises Unreachable: the last successful observation is more than ``timeout_seconds`` ago.
    """
    try:
        return observe()
    except Unreachable as error:
        if last_success is None or time.monotonic() - last_success > min(
            timeout_seconds, error.max_retry_seconds
        ):
            raise
        log(format_api_outage(error))

    sleep(pause_seconds)
    return None


@dataclass(frozen=True)
class WaitResult(t.Generic[T]):
    """How a wait ended. If neither ``is_stable`` nor ``gave_up`` is set, the wait timed out."""

    last_observation: T
    is_stable: bool
    gave_up: bool
    elapsed_seconds: float


class StuckDetector(t.Generic[T]):
    """A callable that returns True once the same error state has lasted for the timeout.

    ``get_error_state`` returns an empty string if there is no error. Any change of the state resets the
    timer.
    """

    def __init__(self, timeout_seconds: float, get_error_state: Callable[[T], str]) -> None:
        self._timeout_seconds = timeout_seconds
        self._get_error_state = get_error_state
        self._last_error_state = ""
        self._error_started_at = 0.0

    def __call__(self, observation: T, elapsed_seconds: float) -> bool:
        error_state = self._get_error_state(observation)
        if error_state != self._last_error_state:
            self._last_error_state, self._error_started_at = error_state, elapsed_seconds
        return bool(error_state) and elapsed_seconds - self._error_started_at >= self._timeout_seconds


@wait_scope()
def wait_until_stable(
    observe: Callable[[], T],
    is_good: Callable[[T], bool],
    stable_seconds: float,
    timeout_seconds: float,
    clock: Clock,
    should_give_up: Callable[[T, float], bool] = lambda last, elapsed: False,
    count_earlier_seconds: Callable[[T], float] = lambda first: 0.0,
) -> WaitResult[T]:
    """Observe repeatedly until ``is_good`` has been true for ``stable_seconds`` without interruption.

    :param stable_seconds: 0 means that one good observation is enough.
    :param timeout_seconds: the limit for the whole wait; 0 means one observation and no waiting.
    :param should_give_up: called with a bad observation and the elapsed seconds; True ends the wait at once.
    :param count_earlier_seconds: returns for how long the state was good before this first good observation.
    """
    start = clock.now()
    good_since: float | None = None
    has_answered = False
    while True:
        try:
            observation = observe()
        except Unreachable as error:
            # An API server that has answered before may come back. The outage restarts the stable period.
            if not has_answered or clock.now() >= start + timeout_seconds:
                raise
            describe_wait(f"{error.reason}: {error}")
            good_since = None
            clock.pause(1.0)
            continue
        has_answered = True
        now = clock.now()
        elapsed = now - start

        if is_good(observation):
            good_since = now - count_earlier_seconds(observation) if good_since is None else good_since
            if now - good_since >= stable_seconds:
                return WaitResult(observation, is_stable=True, gave_up=False, elapsed_seconds=elapsed)
        else:
            good_since = None
            if timeout_seconds and should_give_up(observation, elapsed):
                return WaitResult(observation, is_stable=False, gave_up=True, elapsed_seconds=elapsed)

        remaining = start + timeout_seconds - now
        if remaining <= 0:
            return WaitResult(observation, is_stable=False, gave_up=False, elapsed_seconds=elapsed)
        until_stable = stable_seconds - (now - good_since) if good_since is not None else 1.0
        clock.pause(max(0.05, min(until_stable, remaining, 1.0)))
