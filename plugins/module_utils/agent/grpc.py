# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls one server over gRPC-Web or its admin API, with a deadline and a bounded reply."""

# ``request`` closes its connection through an ExitStack, which pylint does not follow.
# pylint: disable=contextmanager-generator-missing-cleanup

from __future__ import annotations

import contextlib
import http.client
import re
import socket
import time
import typing as t
from collections.abc import Iterator

from ..server import admin_lists, metrics, protocol
from ..server.content import RecordStreamDecoder
from ..server.metrics import RaftGroupView
from ..server.protocol import GRPC_WEB_HEADERS, GrpcCall
from .settings import PROFILE
from .sockets import DeadlineSocket, open_socket

TIMEOUT_SECONDS = 2.0
LIST_TIMEOUT_SECONDS = 240.0
MAX_REPLY_BYTES = 4 << 20
_CHUNK_BYTES = 1 << 16
_JSON_HEADERS = {"Content-Type": "application/json"}


class CallFailed(Exception):
    """A server did not answer, rejected a call, or sent a reply that cannot be decoded.

    The message quotes nothing from the reply. ``detail`` does, so it can contain a client's text.
    """

    def __init__(self, text: str, detail: str = "") -> None:
        super().__init__(text)
        self.detail = detail


class NoAnswer(CallFailed):
    """A server did not accept the connection, closed it, or did not finish its reply in time."""


class Endpoint:
    """One port of a server. It keeps its connection open, so each thread needs its own.

    Every method raises CallFailed. No request is sent twice.
    """

    def __init__(self, address: str) -> None:
        self.address = address
        self._connection: http.client.HTTPConnection | None = None
        self._used_at = 0.0
        self._socket: socket.socket | None = None  # of the last request

    def __del__(self) -> None:
        self.close()

    def call(self, call: GrpcCall, timeout_seconds: float = TIMEOUT_SECONDS) -> bytes:
        """Return the message of a successful reply."""
        with self.request(*call, timeout_seconds) as (status, headers, chunks):
            body = _join(chunks)
            protocol.raise_if_call_failed(status, headers, body)
            return protocol.extract_first_message(body)

    def stream(self, call: GrpcCall, timeout_seconds: float = LIST_TIMEOUT_SECONDS) -> Iterator[bytes]:
        """Yield the records of a list as they arrive. The list is complete only if no error follows."""
        records: list[bytes] = []
        decoder = RecordStreamDecoder(records.append)
        with self.request(*call, timeout_seconds) as (_status, headers, chunks):
            for chunk in chunks:
                decoder.feed(chunk)
                yield from records
                records.clear()
            decoder.finish(headers)

    def get(self, path: str, timeout_seconds: float = TIMEOUT_SECONDS, body: bytes | None = None) -> bytes:
        """Return the body of a reply of the admin API. With a JSON body, the request is a POST."""
        with self._request_admin_api(path, body, timeout_seconds) as chunks:
            return _join(chunks)

    def stream_chunks(self, path: str, timeout_seconds: float) -> Iterator[bytes]:
        """Yield the body of a reply of any length as it arrives."""
        with self._request_admin_api(path, None, timeout_seconds) as chunks:
            yield from chunks

    def stream_rows(
        self, path: str, body: bytes | None = None, timeout_seconds: float = TIMEOUT_SECONDS
    ) -> Iterator[admin_lists.Row]:
        """Yield the rows of a list of the admin API as they arrive. A body is JSON."""
        with self._request_admin_api(path, body, timeout_seconds) as chunks:
            yield from admin_lists.split_rows(chunks)

    def read_status(self, timeout_seconds: float = TIMEOUT_SECONDS) -> dict[str, RaftGroupView]:
        """Return a member's raft status, by raft group."""
        request = PROFILE.raft_status_path, protocol.encode_frame(b"")
        with self.request(*request, timeout_seconds) as (status, headers, chunks):
            return metrics.parse_raft_status_reply(PROFILE, status, headers, _join(chunks))

    def read_key(self, key: str) -> str:
        """Return the value of a raft key; empty if it has none."""
        reply = self.call(
            GrpcCall(f"{PROFILE.kv_service}/Get", protocol.encode_kv_get_or_delete_request(key))
        )
        try:
            return protocol.decode_first_string_field(reply) if reply else ""
        except ValueError as error:
            raise self._explain("Get", error) from error

    def write_key(self, key: str, value: str) -> None:
        """Store a raft key."""
        self.call(GrpcCall(f"{PROFILE.kv_service}/Set", protocol.encode_kv_set_request(key, value)))

    def abort(self) -> None:
        """Make another thread's call fail. The server then stops working on it."""
        if self._socket:
            with contextlib.suppress(OSError):
                self._socket.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        """Close the connection. The next call opens another."""
        if self._connection:
            self._connection.close()
        self._connection = None

    @contextlib.contextmanager
    def _request_admin_api(
        self, path: str, body: bytes | None, timeout_seconds: float
    ) -> Iterator[Iterator[bytes]]:
        with self.request(path, body, timeout_seconds, _JSON_HEADERS) as (status, _headers, chunks):
            if status != 200:
                raise ValueError(f"The server answered with HTTP {status}.")
            yield chunks

    @contextlib.contextmanager
    def request(
        self,
        path: str,
        body: bytes | None,
        timeout_seconds: float,
        headers: dict[str, str] = GRPC_WEB_HEADERS,
    ) -> Iterator[tuple[int, dict[str, str], Iterator[bytes]]]:
        """Yield a reply's HTTP status, headers and chunks. A ValueError in the block fails the call."""
        deadline = time.monotonic() + timeout_seconds
        if time.monotonic() - self._used_at > 1.5:  # a server that has restarted would fail the call
            self.close()
        try:
            connection = self._connection or http.client.HTTPConnection(self.address)
            self._connection = None  # it is kept only after a complete reply
            with contextlib.ExitStack() as on_failure:
                on_failure.callback(connection.close)
                if connection.sock is None:
                    connection.sock = open_socket(connection.host, connection.port, TIMEOUT_SECONDS)
                self._socket = connection.sock
                t.cast(DeadlineSocket, connection.sock).deadline = deadline
                connection.request("GET" if body is None else "POST", path, body, headers)
                with connection.getresponse() as response:
                    chunks = iter(lambda: response.read1(_CHUNK_BYTES), b"")
                    yield response.status, dict(response.headers), chunks
                on_failure.pop_all()
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise self._explain(path.partition("?")[0].rpartition("/")[2], error) from error
        self._connection, self._used_at = connection, time.monotonic()

    def _explain(self, method: str, error: Exception) -> CallFailed:
        if isinstance(error, OSError):
            return NoAnswer(f"{method} at {self.address}: {error}")
        status = re.match(r"The \w+ (answered with (HTTP|grpc-status) \d+)", str(error))
        cause = f"the server {status[1]}" if status else "the reply is incomplete, too long or malformed"
        return CallFailed(f"{method} at {self.address}: {cause}", str(error))


def _join(chunks: Iterator[bytes]) -> bytes:
    body = bytearray()
    for chunk in chunks:
        body += chunk
        if len(body) > MAX_REPLY_BYTES:
            raise ValueError(f"the reply has more than {MAX_REPLY_BYTES} bytes")
    return bytes(body)
