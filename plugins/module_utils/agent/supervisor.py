# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops the server, and runs each duty's steps so that none can stop another."""

from __future__ import annotations

import contextlib
import os
import signal
import threading
import time
import typing as t

from .duty import Duty, Pod, Refusal
from .grpc import CallFailed

RETRY_SECONDS = 2.0  # after a step that has failed
# Elections and restarts fail calls for a short time, which is no problem of a duty.
TOLERATED_FAILURE_SECONDS = 30.0
GUARD_FAILED_EXIT_CODE = 70


class Supervisor:
    """The life of one container: prepare, start the server, admit clients, and exit with the server."""

    def __init__(self, pod: Pod, duties: list[Duty]) -> None:
        self.pod, self.duties = pod, duties
        self.starting: Duty | None = None  # the duty for which the start waits
        self._running: list[Duty] = []  # has an entry for each step that has not returned

    def run(self) -> int:
        """Return the container's exit code. Call this from the main thread."""
        # Until the server runs, there is nothing to stop gracefully.
        signal.signal(signal.SIGTERM, lambda *_arguments: os._exit(128 + signal.SIGTERM))
        for duty in self.duties:
            self.starting = duty
            error = self._run_step(duty, duty.prepare)
            if isinstance(error, Refusal):
                return error.exit_code
            if error and duty.is_guard:
                return GUARD_FAILED_EXIT_CODE
        self.starting = None

        signal.signal(signal.SIGTERM, lambda *_arguments: self.pod.stopping.set())
        command = self.pod.command
        self.pod.server_pid = os.posix_spawnp(
            command[0], command, os.environ, setsigdef=signal.valid_signals()
        )
        start_thread(self._stop_on_request)
        start_thread(self._admit)
        for duty in self.duties:
            start_thread(self._tick, duty)
        code = os.waitstatus_to_exitcode(os.waitpid(self.pod.server_pid, 0)[1])
        for duty in self.duties:
            self._run_step(duty, duty.finish)
        return 128 - code if code < 0 else code

    def explain_problem(self, duty: Duty) -> str:
        """Return why a duty does not work; empty if it does."""
        seconds = time.monotonic() - duty.progress_at
        is_hung = duty in self._running and seconds > duty.timeout_seconds
        return f"it has made no progress for {seconds:.0f} s" if is_hung else duty.problem

    def ask(self, check: t.Callable[[Duty], str]) -> str:
        """Return the first duty's objection to a probe. A check that fails has none."""
        for duty in self.duties:
            try:
                if objection := check(duty):
                    return objection
            except Exception as error:
                duty.set_problem(_describe(error))
        return ""

    def _stop_on_request(self) -> None:
        self.pod.stopping.wait()
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.pod.server_pid, signal.SIGTERM)

    def _admit(self) -> None:
        for duty in self.duties:
            self.starting = duty
            self._run_step(duty, duty.admit)
        self.starting = None
        self.pod.admitted.set()

    def _run_step(self, duty: Duty, step: t.Callable[[], None]) -> Exception | None:
        """Wait until a step has returned, failed or hung, and return the cause unless it has returned."""
        errors: list[Exception] = []

        def run() -> None:
            try:
                with self._watch(duty):
                    step()
            except Exception as error:
                errors.append(error)

        duty.report_progress()
        thread = start_thread(run)
        while thread.is_alive() and not errors:
            thread.join(min(1, duty.timeout_seconds))
            if time.monotonic() - duty.progress_at > duty.timeout_seconds and not duty.is_guard:
                errors.append(TimeoutError(f"it has made no progress for {duty.timeout_seconds:.0f} s"))
        duty.waiting_for = ""
        if errors:
            duty.set_problem(_describe(errors[0]))
        return errors[0] if errors else None

    def _tick(self, duty: Duty) -> None:
        seconds: float | None = 0
        worked_at, problem = time.monotonic(), ""
        while seconds is not None:
            time.sleep(seconds)
            try:
                with self._watch(duty):
                    seconds = duty.tick()
            except Exception as error:
                if (
                    not isinstance(error, CallFailed)
                    or duty.progress_at - worked_at > TOLERATED_FAILURE_SECONDS
                ):
                    duty.set_problem(_describe(error))
                    problem = duty.problem
                seconds = RETRY_SECONDS
                continue
            if problem and duty.problem == problem:
                duty.set_problem("")
            worked_at, problem = time.monotonic() + (seconds or 0), ""

    @contextlib.contextmanager
    def _watch(self, duty: Duty) -> t.Iterator[None]:
        duty.report_progress()
        self._running.append(duty)
        try:
            yield
        finally:
            self._running.remove(duty)


def start_thread(function: t.Callable[..., object], *arguments: object) -> threading.Thread:
    """Start a thread that does not keep the agent from exiting."""
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def _describe(error: Exception) -> str:
    """Return an error's text, but only the type and place of an unexpected one, which may quote a client."""
    if isinstance(error, CallFailed | Refusal | OSError):
        return str(error)
    trace = error.__traceback__
    while trace and trace.tb_next:
        trace = trace.tb_next
    return f"{type(error).__name__} in {trace.tb_frame.f_code.co_qualname if trace else 'the agent'}"
