# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay's program. Its arguments are two inherited sockets, the broker's address and the members'."""

from __future__ import annotations

import collections
import contextlib
import http.client
import os
import socket
import sys
import time
import typing as t
from urllib.parse import quote, unquote

from ...server.protocol import GrpcCall, parse_metadata, skip_messages
from ..duty import start_thread
from ..grpc import CallFailed, Endpoint
from ..rules import call_relay as rules
from .http2 import Connection, Stream
from .new_topics import NewTopics
from .routes import RETRY_SECONDS, Routes

BUFFER_BYTES = 1 << 18  # a longer reply is passed on as it arrives, and so cannot be repeated
CALL_SECONDS = 60.0  # the broker's own limit
MAX_IDLE_CONNECTIONS = 32


class Reply(t.NamedTuple):
    """A member's reply, without the messages that have been passed on already."""

    body: bytes
    code: str
    message: str  # percent-encoded


class Relay:
    """Repeats each call until a member has answered it, or the broker has cancelled it."""

    def __init__(self, broker_address: str, addresses: list[str]) -> None:
        self._routes = Routes(addresses)
        self._new_topics = NewTopics(self._routes, broker_address)
        self._idle: collections.defaultdict[str, collections.deque[Endpoint]] = collections.defaultdict(
            lambda: collections.deque(maxlen=MAX_IDLE_CONNECTIONS)
        )

    def serve(self, listener: socket.socket) -> None:
        """Accept the broker's connections for ever."""
        while True:
            connection = Connection(listener.accept()[0], lambda stream: start_thread(self._answer, stream))
            start_thread(connection.serve)

    def _answer(self, stream: Stream) -> None:
        call, redirect, has_failed = stream.call, "", False
        self._new_topics.prepare(call)
        while not stream.is_cancelled:
            if not (address := redirect or self._routes.choose(rules.classify(call.path))):
                continue
            self._new_topics.wait_for_starting_members(call, address)
            reply = self._attempt(address, call, stream)
            error = unquote(reply.message)
            if stream.has_replied or not rules.is_temporary(reply.code, error, call.body):
                is_done = reply.code == "0"
                with self._new_topics.complete(call, has_failed) if is_done else contextlib.nullcontext():
                    stream.reply(reply.body, (reply.code, reply.message))
                return
            # The call's raft group can be another than its method suggests.
            if not (redirect := "" if redirect else rules.find_redirect(error)):
                has_failed = True
                self._routes.report_failure(address, may_restart=not stream.is_cancelled)
                time.sleep(RETRY_SECONDS)

    def _attempt(self, address: str, call: GrpcCall, stream: Stream) -> Reply:
        try:
            member = self._idle[address].pop()
        except IndexError:
            member = Endpoint(address)
        stream.on_cancel = member.abort  # the broker repeats the call, and both would compete
        try:
            reply = _receive(member, call, stream)
        except CallFailed as error:
            self._idle[address].clear()
            is_rejection = isinstance(error.__cause__, http.client.LineTooLong)  # it quotes a long name
            return Reply(b"", rules.INTERNAL if is_rejection else rules.UNAVAILABLE, quote(str(error)))
        stream.on_cancel = None
        self._idle[address].append(member)
        return reply


def _receive(member: Endpoint, call: GrpcCall, stream: Stream) -> Reply:
    body, end = bytearray(), 0
    with member.request(*call, CALL_SECONDS) as (_http_status, headers, chunks):
        for chunk in chunks:
            body += chunk
            if (end := skip_messages(body, end)) > BUFFER_BYTES:
                stream.reply(bytes(body[:end]))
                body, end = body[end:], 0
        metadata = parse_metadata(headers, bytes(body[end:]))
        if "grpc-status" not in metadata:
            raise ValueError("the reply has no status")
    return Reply(bytes(body[:end]), metadata["grpc-status"], metadata.get("grpc-message", ""))


def main() -> None:
    """Relay calls, and return each byte that the agent sends, until the agent is gone."""
    listener, agent = (socket.socket(fileno=int(each)) for each in sys.argv[1:3])
    server = start_thread(Relay(sys.argv[3], sys.argv[4:]).serve, listener)
    with contextlib.suppress(OSError):
        while (byte := agent.recv(1)) and server.is_alive():
            agent.sendall(byte)
    os._exit(0)


if __name__ == "__main__":
    main()
