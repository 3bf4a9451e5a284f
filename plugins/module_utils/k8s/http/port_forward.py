# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends HTTP requests to pods through ``pods/portforward``.

The container runtime connects to the port from inside the pod's network namespace, so no NetworkPolicy
applies. The WebSocket is opened with an ordinary request through ``Transport``. It therefore has the same
credentials, TLS settings and HTTP proxy as every other request. websocket-client handles the frames.
"""

from __future__ import annotations

import base64
import contextlib
import http.client
import io
import os
import selectors
import ssl
import threading
import time
import typing as t
import weakref

from ...errors import Unreachable, end_sentence
from ...redact import format_safe_excerpt
from . import rest
from .pod_request import PodRequest, PortClosed, PortForwardUnavailable
from .rest import HttpResponse
from .transport import STREAM_CHUNK_BYTES, ConnectionLost, Transport, UpgradedResponse

try:
    import websocket
except ImportError:
    HAS_WEBSOCKET_CLIENT = False
else:
    HAS_WEBSOCKET_CLIENT = True

# In this protocol, the first byte of a message is its channel. Each channel starts with the port number.
SUBPROTOCOL = "v4.channel.k8s.io"
DATA_CHANNEL, ERROR_CHANNEL, PORT_NUMBER_BYTES = 0, 1, 2
MAX_ERROR_BYTES = 1 << 16
# Opening a port-forward takes several round trips, so one that has answered is kept for the next request.
MAX_IDLE_SECONDS, MAX_IDLE_PER_PORT = 10.0, 8
# Further requests to one port wait for a busy port-forward, for at most this part of their timeout.
MAX_BUSY_PER_PORT, MAX_WAIT_FRACTION = 4, 0.25


class _ForwardingFailed(OSError):
    """The container runtime has reported an error on the error channel."""


class _UpgradedSocket:
    """The connection of an upgraded request, with the socket methods that websocket-client calls.

    Every read and write ends at ``deadline``.
    """

    def __init__(self, response: UpgradedResponse) -> None:
        self._response = response.stream
        self._socket = self._response.connection.sock
        # The first frames may have arrived with the HTTP headers. They are then in this reader's buffer.
        self._reader = self._response._original_response.fp
        self.deadline = 0.0

    def gettimeout(self) -> float:
        """Return the seconds until the deadline, or raise TimeoutError if the deadline has passed."""
        remaining_seconds = self.deadline - time.monotonic()
        if remaining_seconds <= 0:
            raise TimeoutError("timed out")
        return remaining_seconds

    def recv(self, size: int) -> bytes:
        """Return at most ``size`` bytes; empty if the connection is closed."""
        self._socket.settimeout(self.gettimeout())
        return bytes(self._reader.read1(size))

    def send(self, data: bytes) -> int:
        """Send all of the data and return its length."""
        self._socket.settimeout(self.gettimeout())
        self._socket.sendall(data)
        return len(data)

    def fileno(self) -> int:
        """Return the file descriptor, for a selector."""
        return int(self._socket.fileno())

    def has_buffered_input(self) -> bool:
        """Return whether bytes can be read at once. A selector does not notice bytes in a buffer."""
        self._socket.settimeout(0)
        try:
            return bool(self._reader.peek(1))
        except (BlockingIOError, ssl.SSLWantReadError):
            return False

    def has_input(self) -> bool:
        """Return whether the server has sent something, or has closed the connection."""
        with selectors.DefaultSelector() as selector:
            selector.register(self._socket.fileno(), selectors.EVENT_READ)
            return bool(selector.select(0))

    def close(self) -> None:
        """Close the connection."""
        self._response.close()


class Tunnel:
    """One TCP connection to a port of a pod, with the socket methods that ``http.client`` calls."""

    def __init__(self, response: UpgradedResponse) -> None:
        self.socket = _UpgradedSocket(response)
        self.last_used_at = 0.0
        self._websocket = websocket.WebSocket()
        self._websocket.sock, self._websocket.connected = t.cast(t.Any, self.socket), True
        self._bytes_to_skip = dict.fromkeys((DATA_CHANNEL, ERROR_CHANNEL), PORT_NUMBER_BYTES)
        self._unread = b""

    def sendall(self, data: bytes) -> None:
        """Send bytes to the pod.

        If the server has closed the WebSocket, the next read reports the reason that the server gave.
        """
        with contextlib.suppress(OSError, websocket.WebSocketException):
            self._websocket.send_binary(bytes([DATA_CHANNEL]) + data)

    def read(self, size: int) -> bytes:
        """Return at most ``size`` bytes from the pod; empty if the connection has ended.

        :raises _ForwardingFailed: the container runtime could not connect, or has lost the connection.
        :raises TimeoutError: the deadline has passed.
        """
        while not self._unread:
            payload = self.read_message()
            if payload is None:
                return b""
            self._unread = payload
        chunk, self._unread = self._unread[:size], self._unread[size:]
        return chunk

    def read_message(self) -> bytes | None:
        """Return the pod's bytes in the next WebSocket message, if any; None if the connection has ended.

        The errors are those of ``read``.
        """
        try:
            opcode, message = self._websocket.recv_data(control_frame=True)
        except websocket.WebSocketTimeoutException as exc:
            raise TimeoutError("timed out") from exc
        except websocket.WebSocketException:
            return None
        if opcode == websocket.ABNF.OPCODE_CLOSE:
            return None
        is_control = opcode in (websocket.ABNF.OPCODE_PING, websocket.ABNF.OPCODE_PONG)
        if is_control or not message or message[0] not in self._bytes_to_skip:
            return b""
        channel, payload = message[0], message[1:]
        skipped = min(self._bytes_to_skip[channel], len(payload))
        self._bytes_to_skip[channel] -= skipped
        if channel == ERROR_CHANNEL and payload[skipped:]:
            # The end of the text has the cause. The beginning only repeats the pod's identifiers.
            text = payload[skipped:].decode(errors="replace")
            raise _ForwardingFailed(format_safe_excerpt(text.rpartition('": ')[2]))
        return bytes(payload[skipped:])

    def makefile(self, _mode: str) -> io.BufferedReader:
        """Return a reader for one HTTP response. Closing the reader leaves the tunnel open."""
        return io.BufferedReader(_TunnelReader(self), STREAM_CHUNK_BYTES)

    def close(self) -> None:
        """Do nothing. ``http.client`` calls this before the body of a last response has been read."""

    def is_reusable(self) -> bool:
        """Return whether this idle tunnel can carry another request."""
        return time.monotonic() - self.last_used_at < MAX_IDLE_SECONDS and not self.socket.has_input()


class _TunnelReader(io.RawIOBase):
    """A file-like view of the bytes that a tunnel receives."""

    def __init__(self, tunnel: Tunnel) -> None:
        super().__init__()
        self._tunnel = tunnel

    def readable(self) -> bool:
        """Return True."""
        return True

    def readinto(self, buffer: t.Any) -> int:
        """Fill the start of the buffer, and return the number of bytes."""
        chunk = self._tunnel.read(len(buffer))
        buffer[: len(chunk)] = chunk
        return len(chunk)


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
            except (ConnectionError, _ForwardingFailed):
                # The pod may have closed the connection while it was idle.
                if idle_tunnel is None or not request.retry:
                    raise
                tunnel.socket.close()
                tunnel = self.open_tunnel(request.namespace, request.pod, request.port, deadline)
                response = _start_request(tunnel, request, deadline)
            body, is_complete = _read_body(response, request)
        except BaseException as exc:
            tunnel.socket.close()
            if isinstance(exc, (OSError, http.client.HTTPException)):
                raise _build_error(request, exc) from exc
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
        if not HAS_WEBSOCKET_CLIENT:
            raise PortForwardUnavailable("the Python package websocket-client is not installed", True)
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
            return Tunnel(response)

        if response.status == 403:
            raise PortForwardUnavailable(
                "this account lacks the RBAC verbs get and create on pods/portforward", is_permanent=True
            )
        status = rest.parse_status_object(response.body) or {}
        detail = format_safe_excerpt(str(status.get("message") or response.body.decode(errors="replace")))
        raise PortForwardUnavailable(f"the API server answered with HTTP {response.status} ({detail})")


def _close_tunnels(tunnel_lists: t.Iterable[list[Tunnel]]) -> None:
    for tunnels in list(tunnel_lists):
        for tunnel in list(tunnels):
            tunnel.socket.close()


def _start_request(tunnel: Tunnel, request: PodRequest, deadline: float) -> http.client.HTTPResponse:
    """Send the request, and return the response as soon as its headers have arrived."""
    tunnel.socket.deadline = deadline
    connection = http.client.HTTPConnection("localhost", request.port)
    connection.sock = t.cast(t.Any, tunnel)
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


def _build_error(request: PodRequest, exc: Exception) -> Unreachable:
    """Return the error for a failed exchange, in the words that the pod proxy has for the same failure."""
    if isinstance(exc, TimeoutError):
        detail = "Read timed out"
    elif isinstance(exc, _ForwardingFailed):
        detail = str(exc)
    elif isinstance(exc, (OSError, http.client.IncompleteRead)):
        detail = "unexpected EOF"
    else:
        detail = "the response is not HTTP"
    error_class = PortClosed if "connection refused" in detail else Unreachable
    return error_class(end_sentence(f"Cannot {request.action} through a port-forward: {detail}"))
