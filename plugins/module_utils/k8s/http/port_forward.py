# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends HTTP requests to pods through ``pods/portforward``.

The container runtime connects to the port from inside the pod's network namespace, so no NetworkPolicy
applies. The Kubernetes client's ``PortForward`` turns the WebSocket into a local socket.

The client's own handshake has no timeout and drops impersonation. The WebSocket is therefore opened with an
ordinary request through ``Transport``, with the same user, TLS settings and proxy as every other request.
"""

from __future__ import annotations

import base64
import contextlib
import functools
import http.client
import os
import selectors
import socket
import threading
import time
import typing as t
import weakref
from collections.abc import Iterable

from ...base.errors import Unreachable, end_sentence
from ...base.redact import format_safe_excerpt
from . import rest
from .pod_request import PodRequest, PortClosed, PortForwardUnavailable
from .rest import HttpResponse
from .transport import STREAM_CHUNK_BYTES, ConnectionLost, Transport, UpgradedResponse

try:
    import websocket
    from kubernetes.stream.ws_client import PortForward
except ImportError:  # the login has reported the missing library before any port-forward
    PortForward = object  # type: ignore[assignment,misc]

SUBPROTOCOL = "v4.channel.k8s.io"
MAX_ERROR_BYTES = 1 << 16
FRAME_TIMEOUT_SECONDS = 60.0  # for sending a WebSocket frame, and for the rest of a frame that has started
CLOSE_TIMEOUT_SECONDS = 1.0
# Opening a port-forward takes several round trips, so one that has answered is kept for the next request.
MAX_IDLE_SECONDS, MAX_IDLE_PER_PORT = 10.0, 8
# Further requests to one port wait for a busy port-forward, for at most this part of their timeout.
MAX_BUSY_PER_PORT, MAX_WAIT_FRACTION = 4, 0.25


@functools.cache
def _open_always_ready_file() -> int:
    return os.open(os.devnull, os.O_RDWR)


class _UpgradedConnection:
    """An upgraded request's connection: a WebSocket for ``PortForward``, a socket for websocket-client."""

    def __init__(self, response: UpgradedResponse) -> None:
        self.sock = self
        self.closed = threading.Event()
        self._response = response.stream
        self._socket = self._response.connection.sock
        # The first frames may have arrived with the HTTP headers. They are then in this reader's buffer.
        self._reader = self._response._original_response.fp
        self._frames = websocket.WebSocket()
        self._frames.sock, self._frames.connected = t.cast(t.Any, self), True

    @property
    def connected(self) -> bool:
        """Whether the server may still send frames."""
        return self._frames.connected

    def fileno(self) -> int:
        """Return a file descriptor for ``select``, which would not notice the bytes in a buffer."""
        self._socket.settimeout(0)
        try:
            has_input = bool(self._reader.peek(1))
        except OSError:  # TLS has no complete record yet, or the next read reports the failure
            has_input = False
        self._socket.settimeout(FRAME_TIMEOUT_SECONDS)
        return _open_always_ready_file() if has_input else int(self._socket.fileno())

    def recv_data_frame(self, control_frame: bool) -> tuple[int, t.Any]:
        """Return the next frame. A lost connection is a close frame, or the client would drop unread data."""
        try:
            return self._frames.recv_data_frame(control_frame)
        except (OSError, websocket.WebSocketException):
            self._frames.connected = False
            return websocket.ABNF.OPCODE_CLOSE, None

    def gettimeout(self) -> float:
        """Return the timeout of ``recv`` and ``send``."""
        return FRAME_TIMEOUT_SECONDS

    def recv(self, size: int) -> bytes:
        """Return at most ``size`` bytes; empty if the connection is closed."""
        return bytes(self._reader.read1(size))

    def send(self, data: bytes) -> int:
        """Send the data and return its length. After a failure, the next frames have the server's reason."""
        with contextlib.suppress(OSError, ValueError):
            self._socket.sendall(data)
        return len(data)

    def close(self) -> None:
        """Close the connection."""
        self._response.close()
        self.closed.set()


class _ClosingPortForward(PortForward):
    """The client's port-forward, whose thread would leave both sides open after an error."""

    def _proxy(self) -> None:
        with contextlib.suppress(OSError, RuntimeError, ValueError):
            super()._proxy()
        for port in self.local_ports.values():
            port.python.close()
        self.websocket.close()


class _DeadlineSocket(socket.socket):
    """A socket whose reads all end at ``deadline``, even if the pod keeps sending slowly."""

    deadline = 0.0

    def recv_into(self, *arguments: t.Any, **options: t.Any) -> int:
        """Receive like any socket, or raise TimeoutError at the deadline."""
        remaining_seconds = self.deadline - time.monotonic()
        if remaining_seconds <= 0:
            raise TimeoutError("timed out")
        self.settimeout(remaining_seconds)
        return super().recv_into(*arguments, **options)


class Tunnel:
    """One TCP connection to a port of a pod. A thread copies between ``socket`` and the WebSocket."""

    def __init__(self, response: UpgradedResponse, port: int) -> None:
        self._port = port
        self._forward = _ClosingPortForward(_UpgradedConnection(response), [port])
        self.socket = socket.socket(fileno=self._forward.socket(port).detach())
        self.last_used_at = 0.0

    def get_error(self) -> str:
        """Return why the container runtime could not connect or has lost the connection; empty otherwise."""
        # The end of the text has the cause. The beginning only repeats the pod's identifiers.
        return format_safe_excerpt((self._forward.error(self._port) or "").rpartition('": ')[2])

    def is_reusable(self) -> bool:
        """Return whether this idle tunnel can carry another request."""
        with selectors.DefaultSelector() as selector:
            selector.register(self.socket, selectors.EVENT_READ)
            return time.monotonic() - self.last_used_at < MAX_IDLE_SECONDS and not selector.select(0)

    def flush_and_close(self) -> None:
        """Wait briefly until the last bytes have been sent to the pod, and close the socket."""
        with self.socket, contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_WR)
            self._forward.websocket.closed.wait(CLOSE_TIMEOUT_SECONDS)


class PortForwarder:
    """A thread-safe sender of HTTP requests to pods through port-forwards."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._lock = threading.Lock()
        self._idle_tunnels: dict[tuple[str, str, int], list[Tunnel]] = {}
        self._slots: dict[tuple[str, str, int], threading.Semaphore] = {}
        weakref.finalize(self, _close_tunnels, self._idle_tunnels.values())

    def send(self, request: PodRequest) -> HttpResponse:
        """Send a request and return the pod's response.

        :raises PortForwardUnavailable: no port-forward could be opened.
        :raises PortClosed: nothing listens on the port.
        :raises Unreachable: the pod did not respond.
        """
        deadline = time.monotonic() + request.timeout_seconds
        key = request.namespace, request.pod, request.port
        slots = self._slots.setdefault(key, threading.Semaphore(MAX_BUSY_PER_PORT))
        has_slot = slots.acquire(timeout=MAX_WAIT_FRACTION * request.timeout_seconds)
        try:
            return self._exchange(request, deadline)
        finally:
            if has_slot:
                slots.release()

    def _exchange(self, request: PodRequest, deadline: float) -> HttpResponse:
        idle_tunnel = self._take_idle_tunnel(request)
        tunnel = idle_tunnel or self.open_tunnel(request.namespace, request.pod, request.port, deadline)
        try:
            try:
                response = _start_request(tunnel, request, deadline)
            except ConnectionError:
                # The pod may have closed the connection while it was idle.
                if idle_tunnel is None or not request.retry:
                    raise
                tunnel.socket.close()
                tunnel = self.open_tunnel(request.namespace, request.pod, request.port, deadline)
                response = _start_request(tunnel, request, deadline)
            with response:
                body, is_complete = _read_body(response, request)
            if response.length is None and not response.chunked and tunnel.get_error():
                raise ConnectionResetError  # a body without a length only seems to be complete
        except BaseException as exc:
            tunnel.socket.close()
            if isinstance(exc, (OSError, http.client.HTTPException)):
                raise _build_error(request, exc, tunnel.get_error()) from exc
            raise

        if not is_complete or response.will_close or not self._keep_tunnel(request, tunnel):
            tunnel.socket.close()
        return HttpResponse(response.status, dict(response.getheaders()), body)

    def _take_idle_tunnel(self, request: PodRequest) -> Tunnel | None:
        with self._lock:
            tunnels = self._idle_tunnels.get((request.namespace, request.pod, request.port), [])
            while tunnels:
                tunnel = tunnels.pop()
                if tunnel.is_reusable():
                    return tunnel
                tunnel.socket.close()
        return None

    def _keep_tunnel(self, request: PodRequest, tunnel: Tunnel) -> bool:
        """Store a tunnel for the next request. Return False if enough tunnels are stored already."""
        with self._lock:
            tunnels = self._idle_tunnels.setdefault((request.namespace, request.pod, request.port), [])
            if len(tunnels) >= MAX_IDLE_PER_PORT:
                return False
            tunnel.last_used_at = time.monotonic()
            tunnels.append(tunnel)
            return True

    def open_tunnel(self, namespace: str, pod: str, port: int, deadline: float) -> Tunnel:
        """Return a new connection to the pod's port.

        :raises PortForwardUnavailable: no port-forward could be opened.
        """
        query = {"ports": str(port)}
        headers = {
            "Connection": "Upgrade",
            "Upgrade": "websocket",
            "Sec-WebSocket-Version": "13",
            "Sec-WebSocket-Key": base64.b64encode(os.urandom(16)).decode(),
            "Sec-WebSocket-Protocol": SUBPROTOCOL,
        }
        try:
            response = self._transport.send_with_retries(
                "GET",
                rest.build_api_path("Pod", namespace, pod, query, "portforward"),
                None,
                headers,
                is_idempotent=False,  # a kubelet's errors do not end within the time for retries
                max_bytes=MAX_ERROR_BYTES,
                timeout_seconds=max(0.01, deadline - time.monotonic()),
            )
        except ConnectionLost as exc:
            raise PortForwardUnavailable(str(exc)) from exc
        if isinstance(response, UpgradedResponse):
            return Tunnel(response, port)

        if response.status == 403:
            raise PortForwardUnavailable(
                "this account lacks the RBAC verbs get and create on pods/portforward", is_permanent=True
            )
        status = rest.parse_status_object(response.body) or {}
        detail = format_safe_excerpt(str(status.get("message") or response.body.decode(errors="replace")))
        raise PortForwardUnavailable(f"the API server answered with HTTP {response.status} ({detail})")


def _close_tunnels(tunnel_lists: Iterable[list[Tunnel]]) -> None:
    for tunnels in list(tunnel_lists):
        for tunnel in list(tunnels):
            tunnel.socket.close()


def _start_request(tunnel: Tunnel, request: PodRequest, deadline: float) -> http.client.HTTPResponse:
    """Send the request, and return the response as soon as its headers have arrived."""
    # http.client closes its socket after a last response, so it gets a duplicate.
    with _DeadlineSocket(fileno=os.dup(tunnel.socket.fileno())) as duplicate:
        duplicate.deadline = deadline
        duplicate.settimeout(max(0.01, deadline - time.monotonic()))
        connection = http.client.HTTPConnection("localhost", request.port)
        connection.sock = duplicate
        connection.request(request.method, request.path, request.body, dict(request.headers))
        return connection.getresponse()


def _read_body(response: http.client.HTTPResponse, request: PodRequest) -> tuple[bytes, bool]:
    """Read at most ``max_bytes`` of the body. Return the body, and whether its end was reached.

    The returned body is empty if the request's sink receives the data.
    """
    body = bytearray()
    consume = request.sink if request.sink and response.status == 200 else body.extend
    remaining_bytes = request.max_bytes
    while remaining_bytes > 0:
        chunk = response.read1(min(remaining_bytes, STREAM_CHUNK_BYTES))
        if not chunk and response.length:
            raise http.client.IncompleteRead(b"", response.length)
        consume(chunk)
        if not chunk:
            return bytes(body), True
        remaining_bytes -= len(chunk)
    return bytes(body), False


def _build_error(request: PodRequest, exc: Exception, runtime_error: str) -> Unreachable:
    """Return the error for a failed exchange, in the words that the pod proxy has for the same failure."""
    if isinstance(exc, TimeoutError):
        detail = "Read timed out"
    elif runtime_error:
        detail = runtime_error
    elif isinstance(exc, (OSError, http.client.IncompleteRead)):
        detail = "unexpected EOF"
    else:
        detail = "the response is not HTTP"
    error_class = PortClosed if "connection refused" in detail else Unreachable
    return error_class(end_sentence(f"Cannot {request.action} through a port-forward: {detail}"))
