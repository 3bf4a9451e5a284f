# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves gRPC calls with one request message over HTTP/2 (RFC 9113), which the standard library lacks."""

from __future__ import annotations

import contextlib
import socket
import struct
import threading
from collections.abc import Callable

from ...server.protocol import GrpcCall
from . import header_blocks

DATA, HEADERS, RESET, SETTINGS, PING, WINDOW_UPDATE, CONTINUATION = 0, 1, 3, 4, 6, 8, 9
END_STREAM, ACKNOWLEDGED, END_HEADERS, PADDED, PRIORITY = 1, 1, 4, 8, 0x20
PREFACE_BYTES, FRAME_BYTES, DEFAULT_WINDOW, OWN_WINDOW = 24, 1 << 14, 65535, 1 << 30
MAX_STREAMS_SETTING, WINDOW_SETTING = 3, 4
MAX_STREAMS = 64  # each has a thread. The broker opens four connections, and queues further calls.
MAX_MESSAGE_CHARACTERS = 8000  # of an error, so that the trailers fit into one frame
_REPLY_HEADERS = header_blocks.encode({":status": "200", "content-type": "application/grpc"})


def build_frame(kind: int, flags: int, stream_id: int, payload: bytes = b"") -> bytes:
    """Return a frame with its header."""
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream_id) + payload


class Stream:
    """One call. Its own thread sends the reply."""

    def __init__(self, connection: Connection, number: int, path: str, window: int) -> None:
        self._connection, self.number, self.path, self.window = connection, number, path, window
        self.body = bytearray()
        self.is_cancelled = self.has_replied = False
        self.on_cancel: Callable[[], None] | None = None  # must not block

    @property
    def call(self) -> GrpcCall:
        """The request."""
        return GrpcCall(self.path, bytes(self.body))

    def reply(self, messages: bytes, status: tuple[str, str] | None = None) -> None:
        """Send framed messages. ``status`` ends the call: a code and a percent-encoded message."""
        first = b"" if self.has_replied else build_frame(HEADERS, END_HEADERS, self.number, _REPLY_HEADERS)
        self.has_replied, last = True, b""
        if status:
            trailers = {"grpc-status": status[0], "grpc-message": status[1][:MAX_MESSAGE_CHARACTERS]}
            last = build_frame(HEADERS, END_HEADERS | END_STREAM, self.number, header_blocks.encode(trailers))
        self._connection.send_data(self, first, messages, last)


class Connection:
    """One connection of the client. ``on_call`` gets each complete request, and must not block."""

    def __init__(self, client: socket.socket, on_call: Callable[[Stream], object]) -> None:
        self._client, self._on_call = client, on_call
        self._paths, self._block = header_blocks.PathDecoder(), b""
        self._streams: dict[int, Stream] = {}
        self._window = self._initial_window = DEFAULT_WINDOW
        self._received_bytes = 0  # since the last update of the client's window
        self._changed = threading.Condition()  # guards the streams, the windows and the socket's writes

    def serve(self) -> None:
        """Read frames until the client leaves or breaks the protocol, and then cancel its calls."""
        with self._client, self._client.makefile("rb") as source:
            with contextlib.suppress(OSError, ValueError, struct.error):
                self._client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                settings = struct.pack(">HIHI", MAX_STREAMS_SETTING, MAX_STREAMS, WINDOW_SETTING, OWN_WINDOW)
                self._client.sendall(build_frame(SETTINGS, 0, 0, settings) + _widen_window(OWN_WINDOW))
                source.read(PREFACE_BYTES)
                while True:
                    length_and_kind, flags, number = struct.unpack(">IBI", source.read(9))
                    payload = source.read(length_and_kind >> 8)
                    with self._changed:
                        self._receive(length_and_kind & 0xFF, flags, number, payload)
            with self._changed:
                for number in list(self._streams):
                    self._cancel(number)

    def send_data(self, stream: Stream, first: bytes, data: bytes, last: bytes) -> None:
        """Send data as the client's windows allow, between other frames. ``last`` ends the stream."""
        frames, position = [first], 0
        with self._changed, contextlib.suppress(OSError):
            while position < len(data) and not stream.is_cancelled:
                if (size := min(len(data) - position, FRAME_BYTES, self._window, stream.window)) > 0:
                    frames.append(build_frame(DATA, 0, stream.number, data[position : position + size]))
                    position += size
                    self._window -= size
                    stream.window -= size
                else:
                    self._client.sendall(b"".join(frames))
                    frames.clear()
                    self._changed.wait()
            if not stream.is_cancelled:
                self._client.sendall(b"".join([*frames, last]))
                if last:
                    del self._streams[stream.number]

    def _receive(self, kind: int, flags: int, number: int, payload: bytes) -> None:
        if kind in (HEADERS, CONTINUATION):
            self._receive_headers(flags, number, payload)
        elif kind == DATA:
            self._receive_data(flags, number, payload)
        elif kind == RESET:
            self._cancel(number)
        elif kind == WINDOW_UPDATE:
            self._add_to_window(number, int.from_bytes(payload, "big"))
        elif kind == PING and not flags & ACKNOWLEDGED:
            self._client.sendall(build_frame(PING, ACKNOWLEDGED, 0, payload))
        elif kind == SETTINGS and not flags & ACKNOWLEDGED:
            window = dict(struct.iter_unpack(">HI", payload)).get(WINDOW_SETTING, self._initial_window)
            for each in self._streams:
                self._add_to_window(each, window - self._initial_window)
            self._initial_window = window
            self._client.sendall(build_frame(SETTINGS, ACKNOWLEDGED, 0))

    def _receive_headers(self, flags: int, number: int, payload: bytes) -> None:
        self._block += _remove_padding(flags, payload)[5 if flags & PRIORITY else 0 :]
        if flags & END_HEADERS:
            path, self._block = self._paths.decode(self._block), b""
            self._streams[number] = Stream(self, number, path, self._initial_window)

    def _receive_data(self, flags: int, number: int, payload: bytes) -> None:
        self._received_bytes += len(payload)
        if self._received_bytes > OWN_WINDOW // 2:
            self._client.sendall(_widen_window(self._received_bytes))
            self._received_bytes = 0
        if stream := self._streams.get(number):
            stream.body += _remove_padding(flags, payload)
            if flags & END_STREAM:
                self._on_call(stream)

    def _add_to_window(self, number: int, size: int) -> None:
        if not number:
            self._window += size
        elif stream := self._streams.get(number):
            stream.window += size
        self._changed.notify_all()

    def _cancel(self, number: int) -> None:
        if stream := self._streams.pop(number, None):
            stream.is_cancelled = True
            if on_cancel := stream.on_cancel:
                on_cancel()
            self._changed.notify_all()


def _widen_window(size: int) -> bytes:
    return build_frame(WINDOW_UPDATE, 0, 0, size.to_bytes(4, "big"))


def _remove_padding(flags: int, payload: bytes) -> bytes:
    return payload[1 : len(payload) - payload[0]] if flags & PADDED and payload else payload
