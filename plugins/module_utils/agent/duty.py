# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the agent's duties, and what they share."""

from __future__ import annotations

import collections
import contextlib
import errno
import os
import signal
import socket
import sys
import threading
import time
import typing as t
from collections.abc import Callable

from ..base.redact import format_safe_excerpt
from .grpc import CallFailed, Endpoint
from .settings import Settings

T = t.TypeVar("T")
RETRY_SECONDS = 2.0  # after a step or a thread that has failed
THREAD_PROBLEM_SECONDS = 60.0  # a restarted thread counts as working after this time


def write_log_line(text: str) -> None:
    """Write a line to the container's log, in one piece."""
    with contextlib.suppress(OSError):  # such as a full disk on the node
        sys.stdout.write(f"{text}\n")
        sys.stdout.flush()


class Pod:
    """The state of the container, which all duties can read."""

    def __init__(self, settings: Settings, command: list[str]) -> None:
        self.settings = settings
        self.command = command  # the server's
        self.server_environment: dict[str, str] = {}  # the variables that ``prepare`` sets for the server
        self.server_pid = 0  # 0 until the server has been started
        self.server_exit_code = 0  # for ``finish``; 128 and more for a signal
        self.admitted = threading.Event()  # set when the startup probe passes
        self.stopping = threading.Event()  # set it to stop the server and the container
        self.is_stop_complete = False  # a kill that only shortens a clean stop counts as exit code 0

    def connect(self, port: int) -> Endpoint:
        """Return an endpoint for a port of this pod."""
        return Endpoint(f"127.0.0.1:{port}")

    def kill_server(self) -> None:
        """End the server at once. The container then exits, and Kubernetes starts it again."""
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.server_pid, signal.SIGKILL)

    def is_listening(self, port: int) -> bool:
        """Return whether a server in this pod has opened a TCP port.

        A connection gets no answer while the server's accept queue is full, so only a refusal means no.
        """
        with socket.socket() as client:
            client.settimeout(1)
            return client.connect_ex(("127.0.0.1", port)) in (0, errno.EAGAIN)


class Refusal(Exception):
    """Ends the container instead of starting the server. Only ``Duty.prepare`` may raise it."""

    def __init__(self, text: str, exit_code: int) -> None:
        super().__init__(text)
        self.exit_code = exit_code


class Duty:
    """One thing that the agent does for the server. A subclass overrides the steps that it needs.

    A step that raises an exception or hangs is reported as the duty's problem, and stops no other duty.
    The agent's port needs no login, so a problem must not quote a client's ID, topic or message.
    """

    name: t.ClassVar[str]
    # If True, ``prepare`` and ``admit`` are repeated until they work, and the server or the clients wait.
    # Each duty gives the reason for its choice. A leak or a loss outweighs a delay.
    is_required: t.ClassVar[bool] = False
    # A step counts as hung after this time without a call of ``wait`` or ``report_progress``.
    timeout_seconds: float = 300

    def __init__(self, pod: Pod) -> None:
        self.pod = pod
        self.problem = ""  # why the duty does not work; ``status`` shows it
        self.waiting_for = ""  # the startup probe shows it
        self.counters: collections.Counter[str] = collections.Counter()  # the metrics show them
        self.gauges: dict[str, int] = {}  # further series of the metrics; replace the whole dictionary
        self.progress_at_by_thread: dict[int, float] = {}  # of each step that has not returned
        self._thread_failure, self._thread_failed_at = "", 0.0

    def prepare(self) -> None:
        """Run before the server starts, after the earlier duties' ``prepare``."""

    def admit(self) -> None:
        """Run after the server has started, and before the startup probe passes."""

    def tick(self) -> float | None:
        """Run in the duty's thread while the server runs. Return the seconds until the next run, if any."""
        return None

    def check_ready(self) -> str:
        """Return why the readiness probe must fail; empty if it need not."""
        return ""

    def check_alive(self) -> str:
        """Return why the liveness probe must fail; empty if it need not."""
        return ""

    def finish(self) -> None:
        """Run after the server has exited. ``pod.stopping`` shows whether it was asked to."""

    def log(self, text: str) -> None:
        """Print a line to the container's log."""
        write_log_line(f"{self.name.replace('-', ' ')}: {text}")

    def set_problem(self, text: str) -> None:
        """Record why the duty does not work, or that it works again. A repeated problem is logged once."""
        text = format_safe_excerpt(text)
        if text != self.problem:
            self.log(text or "works again")
        self.problem = text

    def start_thread(self, function: Callable[..., object], *arguments: object) -> threading.Thread:
        """Run a function in a thread until it returns. An error is reported, and starts it again."""

        def supervise() -> None:
            while True:
                try:
                    function(*arguments)
                    return
                except Exception as error:
                    text = format_safe_excerpt(f"a thread has failed: {describe_error(error)}")
                if text != self.explain_thread_failure():
                    self.log(text)
                self._thread_failure, self._thread_failed_at = text, time.monotonic()
                time.sleep(RETRY_SECONDS)

        return start_thread(supervise)

    def explain_thread_failure(self) -> str:
        """Return why one of the duty's threads has recently failed; empty if none has."""
        is_recent = time.monotonic() - self._thread_failed_at < THREAD_PROBLEM_SECONDS
        return self._thread_failure if is_recent else ""

    def report_progress(self) -> None:
        """Show that a long step has not hung. A thread that the duty has started reports for all steps."""
        steps, thread = self.progress_at_by_thread, threading.get_ident()
        for each in [thread] if thread in steps else list(steps):
            steps[each] = time.monotonic()

    def wait(self, cause: str, seconds: float) -> None:
        """Sleep on purpose. A step that waits in this way never counts as hung."""
        self.waiting_for = format_safe_excerpt(cause)
        time.sleep(seconds)
        self.report_progress()

    def wait_for_port(self, port: int, poll_seconds: float = 0.05) -> None:
        """Wait until the server has opened a port."""
        while not self.pod.is_listening(port):
            self.wait(f"starting: the server has not opened port {port}", poll_seconds)

    def retry(self, attempt: Callable[[], T]) -> T:
        """Repeat a function until none of its calls fails, and return its result."""
        log_at = time.monotonic() + 1
        while True:
            try:
                return attempt()
            except CallFailed as error:
                self.wait(str(error), 0.2)
                if time.monotonic() > log_at:
                    self.log(f"waiting: {self.waiting_for}")
                    log_at = time.monotonic() + 20


def start_thread(function: Callable[..., object], *arguments: object) -> threading.Thread:
    """Start a thread that does not keep the agent from exiting. A duty uses ``Duty.start_thread``."""
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def describe_error(error: Exception) -> str:
    """Return an error's text, but only the type and place of an unexpected one, which may quote a client."""
    if isinstance(error, CallFailed | Refusal | OSError):
        return str(error)
    trace = error.__traceback__
    while trace and trace.tb_next:
        trace = trace.tb_next
    return f"{type(error).__name__} in {trace.tb_frame.f_code.co_qualname if trace else 'the agent'}"
