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

from .duty import RETRY_SECONDS, Duty, Pod, Refusal, describe_error, start_thread, write_log_line
from .grpc import CallFailed
from .processes import start_process

# Elections and restarts fail calls for a short time, which is no problem of a duty.
TOLERATED_FAILURE_SECONDS = 30.0
# The timeout of the steps for which the kubelet waits: the probes' checks, and ``finish``.
SHORT_TIMEOUT_SECONDS = 18.0
CANNOT_START_EXIT_CODE = 127
STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)  # an image can name either as its stop signal

StepName = t.Literal["prepare", "admit", "tick", "check_ready", "check_alive", "finish"]


class Hung(Exception):
    """A step has made no progress for its timeout."""


class Supervisor:
    """The life of one container: prepare, start the server, admit clients, and exit with the server."""

    def __init__(self, pod: Pod, duties: list[Duty]) -> None:
        self.pod, self.duties = pod, duties
        self.starting: Duty | None = None  # the duty for which the start waits
        self._threads: dict[tuple[Duty, StepName], int] = {}  # of the steps that have not returned
        self._failures: dict[tuple[Duty, StepName], str] = {}  # of the steps whose last run has failed
        self._objections: dict[tuple[Duty, StepName], str] = {}

    def run(self) -> int:
        """Return the container's exit code. Call this from the main thread."""
        for number in STOP_SIGNALS:  # until the server runs, there is nothing to stop gracefully
            signal.signal(number, lambda received, _frame: os._exit(128 + received))
        for duty in self.duties:
            self.starting = duty
            error = self._await_start_step(duty, "prepare")
            if isinstance(error, Refusal):
                return error.exit_code
        self.starting = None

        for number in STOP_SIGNALS:
            signal.signal(number, lambda *_arguments: self.pod.stopping.set())
        code = self.pod.server_exit_code = self._run_server()
        for duty in self.duties:
            self._await_step(duty, "finish")
        return code

    def explain_problem(self, duty: Duty) -> str:
        """Return why a duty does not work; empty if it does."""
        hangs = (self._explain_hang(duty, name) for name in t.get_args(StepName))
        return next(filter(None, hangs), duty.problem or duty.explain_thread_failure())

    def ask(self, check: t.Literal["check_ready", "check_alive"]) -> str:
        """Return the first duty's objection to a probe. Only one thread at a time may run each check.

        A check that fails has no objection. A check that hangs makes the pod unready, but never restarts it.
        """
        for duty in self.duties:
            result = self._await_step(duty, check)
            if isinstance(result, Hung) and check == "check_ready":
                result = f"{duty.name}: {result}"
            objection = result if isinstance(result, str) else ""
            if objection != self._objections.get((duty, check), ""):  # the kubelet's Event has no body
                probe = "readiness" if check == "check_ready" else "liveness"
                duty.log(f"the {probe} probe " + (f"fails: {objection}" if objection else "passes again"))
                self._objections[duty, check] = objection
            if objection:
                return objection
        return ""

    def _run_server(self) -> int:
        command, statuses = self.pod.command, []
        try:
            pid = start_process(command, self.pod.server_environment)
        except OSError as error:
            write_log_line(f"agent: cannot start the server: {error}")
            return CANNOT_START_EXIT_CODE
        self.pod.server_pid = pid
        server = start_thread(lambda: statuses.append(os.waitpid(pid, 0)[1]))
        start_thread(self._stop_on_request)
        start_thread(self._admit)
        for duty in self.duties:
            start_thread(self._tick, duty)
        # A signal can reach any thread, and Python runs its handler only when the main thread wakes up.
        while server.is_alive():
            server.join(1)
        code = 0 if self.pod.is_stop_complete else os.waitstatus_to_exitcode(statuses[0])
        return 128 - code if code < 0 else code

    def _stop_on_request(self) -> None:
        self.pod.stopping.wait()
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.pod.server_pid, signal.SIGTERM)

    def _admit(self) -> None:
        for duty in self.duties:
            self.starting = duty
            self._await_start_step(duty, "admit")
        self.starting = None
        self.pod.admitted.set()

    def _tick(self, duty: Duty) -> None:
        failing_since = None
        while True:
            started_at = time.monotonic()
            result = self._run_step(duty, "tick")
            if isinstance(result, Exception):
                failing_since = failing_since or started_at
                is_brief = time.monotonic() - failing_since < TOLERATED_FAILURE_SECONDS
                if not (is_brief and isinstance(result, CallFailed)):
                    self._record_outcome(duty, "tick", result)
                result = RETRY_SECONDS
            else:
                failing_since = None
                self._record_outcome(duty, "tick", result)
            if result is None:
                return
            time.sleep(max(0, result))

    def _await_start_step(self, duty: Duty, name: t.Literal["prepare", "admit"]) -> object:
        """Return a step's result or error. Repeat a required duty's step until it works or refuses."""
        while True:
            result = self._await_step(duty, name, waits_if_hung=duty.is_required)
            if not (duty.is_required and isinstance(result, Exception)) or isinstance(result, Refusal):
                duty.waiting_for = ""
                return result
            duty.wait(duty.problem, RETRY_SECONDS)

    def _await_step(self, duty: Duty, name: StepName, waits_if_hung: bool = False) -> object:
        """Wait until a step has returned, failed or hung, and return its result or the error."""
        if getattr(type(duty), name) is getattr(Duty, name):
            return None
        if (duty, name) in self._threads:  # the last run still hangs
            return Hung(self._explain_hang(duty, name))
        results = []

        def run() -> None:
            results.append(self._run_step(duty, name))
            self._record_outcome(duty, name, results[0])

        thread = start_thread(run)
        while thread.is_alive():
            thread.join(min(1, duty.timeout_seconds))
            if (hang := self._explain_hang(duty, name)) and not waits_if_hung:
                duty.log(hang)
                return Hung(hang)
        return results[0]

    def _run_step(self, duty: Duty, name: StepName) -> t.Any:
        """Run a step in this thread, and return its result or its error."""
        thread = threading.get_ident()
        duty.progress_at_by_thread[thread] = time.monotonic()
        self._threads[duty, name] = thread
        try:
            return getattr(duty, name)()
        except Exception as error:
            return error
        finally:
            del self._threads[duty, name], duty.progress_at_by_thread[thread]

    def _record_outcome(self, duty: Duty, name: StepName, result: object) -> None:
        """Make a step's error the duty's problem, until the same step succeeds."""
        if isinstance(result, Exception):
            duty.set_problem(describe_error(result))
            self._failures[duty, name] = duty.problem
        elif self._failures.pop((duty, name), None) == duty.problem:
            duty.set_problem("")

    def _explain_hang(self, duty: Duty, name: StepName) -> str:
        now, timeout_seconds = time.monotonic(), duty.timeout_seconds
        if name in ("check_ready", "check_alive", "finish"):
            timeout_seconds = min(timeout_seconds, SHORT_TIMEOUT_SECONDS)
        seconds = now - duty.progress_at_by_thread.get(self._threads.get((duty, name), 0), now)
        return f"it has made no progress for {seconds:.0f} s" if seconds > timeout_seconds else ""
