# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's HTTP port: the three probes, the duties' status, and their metrics."""

from __future__ import annotations

import contextlib
import json
import selectors
import socket
import threading
import time

from .duty import start_thread
from .settings import ALIVE_PATH, METRICS_PATH, READY_PATH, STARTED_PATH, STATUS_PATH
from .supervisor import Supervisor

MAX_CONNECTIONS = 64  # that are sending their request, and that wait for each probe
MAX_REQUEST_BYTES = 8192
METRIC_PREFIX = "placement_center_agent"


def answer(supervisor: Supervisor, path: str) -> tuple[int, str]:
    """Return the HTTP status and the body of the reply to a GET."""
    if path == STATUS_PATH:
        return 200, json.dumps({"duties": {d.name: supervisor.explain_problem(d) for d in supervisor.duties}})
    if path == METRICS_PATH:
        return 200, _format_metrics(supervisor)
    if path == ALIVE_PATH:
        objection = supervisor.ask("check_alive") if supervisor.pod.server_pid else ""
    elif path in (STARTED_PATH, READY_PATH):
        objection = _explain_start(supervisor)
        if path == READY_PATH and not objection:
            objection = supervisor.ask("check_ready")
    else:
        return 404, ""
    return (503, objection) if objection else (200, "")


def _explain_start(supervisor: Supervisor) -> str:
    # Waiting here lets the probe pass at once, and not one period later.
    if supervisor.pod.admitted.wait(3):
        return ""
    duty = supervisor.starting
    return f"{duty.name}: {duty.waiting_for or 'starting'}" if duty else "starting"


def _format_metrics(supervisor: Supervisor) -> str:
    working = [f"# TYPE {METRIC_PREFIX}_duty_working gauge"]
    events = [f"# TYPE {METRIC_PREFIX}_events_total counter"]
    for duty in supervisor.duties:
        is_working = not supervisor.explain_problem(duty)
        working.append(f'{METRIC_PREFIX}_duty_working{{duty="{duty.name}"}} {is_working:d}')
        for event, count in sorted(duty.counters.copy().items()):
            events.append(f'{METRIC_PREFIX}_events_total{{duty="{duty.name}",event="{event}"}} {count}')
    gauges = (
        f"{METRIC_PREFIX}_{name} {n:d}" for duty in supervisor.duties for name, n in duty.gauges.items()
    )
    return "\n".join([*working, *events, *gauges, ""])


class Port:
    """Answers requests with a fixed number of threads and connections, because any pod may reach the port.

    One thread reads all requests, so a slow client delays no probe. A new connection displaces the oldest.
    Each probe has a thread, and its requests share the answer on which that thread is working.
    """

    def __init__(self, supervisor: Supervisor) -> None:
        self._supervisor = supervisor
        has_ipv6 = socket.has_dualstack_ipv6()
        self._listener = socket.create_server(
            ("", supervisor.pod.settings.port),
            family=socket.AF_INET6 if has_ipv6 else socket.AF_INET,
            dualstack_ipv6=has_ipv6,
        )
        self._listener.setblocking(False)
        self._selector = selectors.DefaultSelector()
        self._selector.register(self._listener, selectors.EVENT_READ)
        self._requests: dict[socket.socket, bytes] = {}  # the incomplete ones, oldest first
        self._waiting: dict[str, list[socket.socket]] = {}  # by path, while that probe's thread runs
        self._lock = threading.Lock()  # for ``_waiting``

    def serve(self) -> None:
        """Answer requests until the agent exits."""
        while True:
            try:
                ready = {key.fileobj for key, _events in self._selector.select()}
                for connection in [each for each in self._requests if each in ready]:
                    self._read(connection)
                if self._listener in ready:
                    self._accept()
            except (OSError, RuntimeError):  # no file or thread is left
                time.sleep(0.1)

    def _accept(self) -> None:
        connection = self._listener.accept()[0]
        connection.setblocking(False)
        self._selector.register(connection, selectors.EVENT_READ)
        self._requests[connection] = b""
        if len(self._requests) > MAX_CONNECTIONS:
            oldest = next(iter(self._requests))
            self._take_request(oldest)
            oldest.close()

    def _take_request(self, connection: socket.socket) -> bytes:
        self._selector.unregister(connection)
        return self._requests.pop(connection)

    def _read(self, connection: socket.socket) -> None:
        received = b""
        with contextlib.suppress(OSError):
            received = connection.recv(MAX_REQUEST_BYTES)
        request = self._requests[connection] = self._requests[connection] + received
        if received and b"\r\n\r\n" not in request and len(request) < MAX_REQUEST_BYTES:
            return
        path = b"".join(self._take_request(connection).split(maxsplit=2)[1:2]).decode("latin-1")
        if path not in (STARTED_PATH, READY_PATH, ALIVE_PATH):
            _reply(connection, *answer(self._supervisor, path))
            return
        with self._lock:
            if path not in self._waiting:
                start_thread(self._answer_probe, path)
            waiting = self._waiting.setdefault(path, [])
            waiting.append(connection)
            if len(waiting) > MAX_CONNECTIONS:
                waiting.pop(0).close()

    def _answer_probe(self, path: str) -> None:
        try:
            reply = answer(self._supervisor, path)
        finally:
            with self._lock:
                waiting = self._waiting.pop(path)
        for connection in waiting:
            _reply(connection, *reply)


def _reply(connection: socket.socket, status: int, body: str) -> None:
    data = body.encode()
    head = f"HTTP/1.0 {status} -\r\nContent-Type: text/plain; version=0.0.4\r\nContent-Length: {len(data)}"
    with connection, contextlib.suppress(OSError):  # the socket's buffer has room for every reply
        connection.sendall(f"{head}\r\n\r\n".encode() + data)
