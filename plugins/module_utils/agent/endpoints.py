# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's HTTP port: the three probes, the duties' status, and their metrics."""

from __future__ import annotations

import contextlib
import json
import socket
import socketserver

from .settings import ALIVE_PATH, METRICS_PATH, READY_PATH, STARTED_PATH, STATUS_PATH
from .supervisor import Supervisor, start_thread

METRIC_PREFIX = "placement_center_agent"


def answer(supervisor: Supervisor, path: str) -> tuple[int, str]:
    """Return the HTTP status and the body of the reply to a GET."""
    if path == STATUS_PATH:
        return 200, json.dumps({"duties": {d.name: supervisor.explain_problem(d) for d in supervisor.duties}})
    if path == METRICS_PATH:
        return 200, _format_metrics(supervisor)
    if path == ALIVE_PATH:
        objection = supervisor.ask(lambda duty: duty.check_alive()) if supervisor.pod.server_pid else ""
    elif path in (STARTED_PATH, READY_PATH):
        objection = _explain_start(supervisor)
        if path == READY_PATH and not objection:
            objection = supervisor.ask(lambda duty: duty.check_ready())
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
    return "\n".join([*working, *events, ""])


def serve(supervisor: Supervisor) -> None:
    """Open the port, and answer its requests in other threads."""

    class Handler(socketserver.StreamRequestHandler):
        timeout = 5

        def handle(self) -> None:
            with contextlib.suppress(OSError, IndexError):
                path = self.rfile.readline(1024).decode("latin-1").split()[1]
                for _header in range(100):
                    if not self.rfile.readline(8192).strip():
                        break
                status, body = answer(supervisor, path)
                data = body.encode()
                head = f"HTTP/1.0 {status} -\r\nContent-Type: text/plain; version=0.0.4\r\n"
                self.wfile.write(f"{head}Content-Length: {len(data)}\r\n\r\n".encode() + data)

    server = socketserver.ThreadingTCPServer(("", 0), Handler, bind_and_activate=False)
    server.daemon_threads = True
    server.socket.close()
    has_ipv6 = socket.has_dualstack_ipv6()
    server.socket = socket.create_server(
        ("", supervisor.pod.settings.port),
        family=socket.AF_INET6 if has_ipv6 else socket.AF_INET,
        dualstack_ipv6=has_ipv6,
    )
    start_thread(server.serve_forever, 3600)
