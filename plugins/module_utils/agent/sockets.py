# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""TCP connections on which neither DNS nor a peer that sends one byte at a time can outlast a timeout."""

from __future__ import annotations

import contextlib
import socket
import threading
import time
import typing as t
from collections.abc import Sequence


class DeadlineSocket(socket.socket):
    """A socket whose reads and writes fail after ``deadline``, a monotonic time."""

    deadline = 0.0

    def recv_into(self, *arguments: t.Any, **keywords: t.Any) -> int:
        self.apply_deadline()
        return super().recv_into(*arguments, **keywords)

    def sendall(self, *arguments: t.Any) -> None:
        self.apply_deadline()
        super().sendall(*arguments)

    def apply_deadline(self) -> None:
        """Limit the next operation to the time that is left."""
        if (seconds := self.deadline - time.monotonic()) <= 0:
            raise TimeoutError("timed out")
        self.settimeout(seconds)


class _Lookup(threading.Thread):
    """One DNS query. It needs a thread, because the C library's resolver takes no timeout."""

    running: t.ClassVar[dict[tuple[str, int], _Lookup]] = {}  # callers share a query that hangs

    def __init__(self, host: str, port: int) -> None:
        super().__init__(daemon=True)
        self.key, self.done = (host, port), threading.Event()
        self.addresses: Sequence[t.Any] = ()

    def run(self) -> None:
        try:
            self.addresses = _list_addresses(*self.key)
        finally:
            del self.running[self.key]
            self.done.set()


def _list_addresses(host: str, port: int, flags: int = 0) -> Sequence[t.Any]:
    try:
        return socket.getaddrinfo(host.encode(), port, type=socket.SOCK_STREAM, flags=flags)
    except (OSError, OverflowError):
        return ()


def _resolve(host: str, port: int, timeout_seconds: float) -> Sequence[t.Any]:
    if addresses := _list_addresses(host, port, socket.AI_NUMERICHOST):
        return addresses
    new = _Lookup(host, port)
    lookup = _Lookup.running.setdefault(new.key, new)
    if lookup is new:
        try:
            lookup.start()
        except RuntimeError:  # no thread is left
            del _Lookup.running[new.key]
    lookup.done.wait(timeout_seconds)
    return lookup.addresses


def reserve_port(port: int) -> socket.socket:
    """Return a socket that keeps a port from outgoing connections. A server can still listen on the port."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    with contextlib.suppress(OSError):  # the server reports a port that is in use
        holder.bind(("", port))
    return holder


def open_socket(host: str, port: int, timeout_seconds: float) -> DeadlineSocket:
    """Return a connection, or raise OSError. The timeout applies to the DNS query and to each address."""
    failure = OSError("the name cannot be resolved")
    for family, kind, _protocol, _name, address in _resolve(host, port, timeout_seconds):
        connection = DeadlineSocket(family, kind)
        try:
            connection.settimeout(timeout_seconds)
            connection.connect(address)
        except OSError as error:
            connection.close()
            failure = error
        else:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return connection
    raise failure
