# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A proxy for the API server that delays requests, returns errors or drops connections."""

from __future__ import annotations

import contextlib
import http.client
import json
import random
import ssl
import threading
import time
import typing as t
import urllib.parse
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import kubernetes

from tests.integration.support.cluster import Object
from tests.support.recording_servers import list_identity_headers

DROPPED_HEADERS = {"connection", "transfer-encoding", "content-length", "host", "accept-encoding"}
ResponseEditor = Callable[[str, Object], None]


@dataclass
class ProxyFaults:
    """The faults that the proxy injects, and its request counters. Rates are fractions from 0 to 1."""

    delay_seconds: float = 0.0
    failure_rate: float = 0.0
    disconnect_rate: float = 0.0
    clock_skew_seconds: float = 0.0  # how far the Date header is ahead of the local clock
    is_down: bool = False  # close every connection without a response
    edit: ResponseEditor | None = None  # receives the path and the JSON response, and changes the response
    rejects: Callable[[str, str, bytes], bool] | None = None  # (method, path, body): True sends a 400
    rejection_message: str = "BadRequest"
    # The distinct combinations of credentials and impersonation headers that the requests had.
    identities: set[frozenset[str]] = field(default_factory=set)
    random: random.Random = field(default_factory=lambda: random.Random(5))
    disrupted_requests: int = 0
    requests: int = 0
    lock: threading.Lock = field(default_factory=threading.Lock)

    def choose_fault(self) -> str:
        """Count a request and return its fault: ``fail``, ``cut``, ``down``, or empty for no fault."""
        with self.lock:
            self.requests += 1
            sample = self.random.random()
            fault = (
                "fail"
                if sample < self.failure_rate
                else "cut"
                if sample < self.failure_rate + self.disconnect_rate
                else ""
            )
            fault = "down" if self.is_down else fault
            self.disrupted_requests += bool(fault)
            return fault


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: _Server

    def _handle(self) -> None:
        faults = self.server.faults
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        faults.identities.add(frozenset(list_identity_headers(self.headers)))
        fault = faults.choose_fault()
        time.sleep(faults.delay_seconds)
        if faults.rejects and faults.rejects(self.command, self.path, body):
            self._send_status(400, "BadRequest", faults.rejection_message)
        elif fault == "fail" and faults.disrupted_requests % 2:
            self._send_status(429, "TooManyRequests")
        elif fault == "fail":
            self._send_status(500, "InternalError")
        elif fault == "down" or (fault == "cut" and faults.disrupted_requests % 2):
            self.close_connection = True
        else:
            self._forward(body, should_truncate=fault == "cut")

    do_GET = do_POST = do_PATCH = do_DELETE = _handle

    def _forward(self, body: bytes, should_truncate: bool) -> None:
        upstream = self.server.connect()
        headers = {k: v for k, v in self.headers.items() if k.lower() not in DROPPED_HEADERS}
        upstream.request(self.command, self.path, body or None, headers)
        response = upstream.getresponse()
        data = self._edit_response(response.read())
        upstream.close()
        self.send_response(response.status)
        for name, value in response.getheaders():
            if name.lower() not in DROPPED_HEADERS | {"date", "server"}:
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data[: len(data) // 2] if should_truncate else data)
        self.close_connection = self.close_connection or should_truncate

    def date_time_string(self, timestamp: float | None = None) -> str:
        """Return the value of the ``Date`` header, shifted by the configured clock skew."""
        return super().date_time_string(
            time.time() + self.server.faults.clock_skew_seconds if timestamp is None else timestamp
        )

    def _edit_response(self, data: bytes) -> bytes:
        edit = self.server.faults.edit
        if edit is None:
            return data
        try:
            obj = json.loads(data)
        except ValueError:
            return data
        edit(self.path, obj)
        return json.dumps(obj).encode()

    def _send_status(self, status: int, reason: str, message: str = "") -> None:
        body = json.dumps(
            {
                "kind": "Status",
                "apiVersion": "v1",
                "status": "Failure",
                "message": message or reason,
                "reason": reason,
                "code": status,
            }
        ).encode()
        self.send_response(status)
        if status == 429:
            self.send_header("Retry-After", "1")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *args: t.Any) -> None:
        """Suppress the request log. ``ProxyFaults`` counts the requests instead."""


class _Server(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, faults: ProxyFaults) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.faults = faults
        config = kubernetes.client.Configuration()
        kubernetes.config.load_kube_config(client_configuration=config)
        self.upstream = urllib.parse.urlsplit(config.host)
        self.tls = ssl.create_default_context(cafile=config.ssl_ca_cert)
        self.tls.load_cert_chain(str(config.cert_file), config.key_file)

    def connect(self) -> http.client.HTTPSConnection:
        """Return a connection to the real API server, with the administrator's client certificate."""
        return http.client.HTTPSConnection(
            self.upstream.hostname or "", self.upstream.port or 443, timeout=30, context=self.tls
        )

    def handle_error(self, request: t.Any, client_address: t.Any) -> None:
        """Ignore errors, because clients are expected to disconnect in these tests."""


@contextlib.contextmanager
def faulty_api_proxy(
    tls: ssl.SSLContext | None = None, **faults: t.Any
) -> Iterator[tuple[Object, ProxyFaults]]:
    """Start the proxy. Yield the module options that connect through it, and its ``ProxyFaults``."""
    server = _Server(ProxyFaults(**faults))
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    scheme = "https" if tls else "http"
    thread = threading.Thread(target=server.serve_forever, daemon=True)
    thread.start()
    try:
        yield build_connection_options(f"{scheme}://127.0.0.1:{server.server_port}"), server.faults
    finally:
        server.shutdown()
        server.server_close()


def build_connection_options(address: str, **user: str) -> Object:
    """Return module options with an inline kubeconfig for this API server, ignoring the environment's."""
    return {
        "kubeconfig": {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "here", "cluster": {"server": address, "insecure-skip-tls-verify": True}}],
            "users": [{"name": "me", "user": user}],
            "contexts": [{"name": "it", "context": {"cluster": "here", "user": "me"}}],
            "current-context": "it",
        }
    }
