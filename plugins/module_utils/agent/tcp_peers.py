# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel which clients are connected to this pod.

The call is the one that ``ss`` uses, and needs no capability. SELinux can deny it, and gVisor does not have
it. ``/proc/net/tcp`` works everywhere, but takes many times longer. The server listens only on IPv4.
"""

from __future__ import annotations

import errno
import os
import socket
import struct
from collections.abc import Iterable

MAX_RETRANSMISSIONS = 2  # about 1.5 seconds without an acknowledgement, on a fast network
_NETLINK_SOCK_DIAG, _SOCK_DIAG_BY_FAMILY, _DUMP_REQUEST, _ESTABLISHED = 4, 20, 0x301, 1
_REQUEST = struct.pack(
    "=IHH8xBB2xI48x",
    72,
    _SOCK_DIAG_BY_FAMILY,
    _DUMP_REQUEST,
    socket.AF_INET,
    socket.IPPROTO_TCP,
    1 << _ESTABLISHED,
)
_HEADER = struct.Struct("=IH10xi")  # length, type, and the error code of the last message
_SOCKET = struct.Struct("=19xB2x2s16x4s")  # retransmissions, and the peer's port and address


def encode_peer(address: str) -> bytes:
    """Return ``IP:PORT`` in the form of ``Peers.read``; empty if it is not an IPv4 address."""
    host, _colon, port = address.rpartition(":")
    try:
        return int(port).to_bytes(2, "big") + socket.inet_aton(host)
    except (OSError, ValueError, OverflowError):
        return b""


class Peers:
    """Makes a denied call only once, because SELinux logs each denial on the node."""

    _is_denied = False

    def read(self) -> dict[bytes, bool]:
        """Return the peers that are still connected, and whether each acknowledges what it is sent."""
        if not self._is_denied:
            try:
                return _ask_diagnostics_socket()
            except OSError as error:
                self._is_denied = error.errno not in (errno.EMFILE, errno.ENFILE, errno.ENOMEM, errno.ENOBUFS)
        with open("/proc/net/tcp", "rb") as table:
            return parse_table(table)


def parse_table(lines: Iterable[bytes]) -> dict[bytes, bool]:
    """Return the peers in the lines of ``/proc/net/tcp``."""
    peers = {}
    for line in lines:
        _number, _local, peer, state, _queues, _timer, retransmissions, _rest = line.split(maxsplit=7)
        if state == b"%02X" % _ESTABLISHED:
            host, port = (int(part, 16) for part in peer.split(b":"))
            peers[port.to_bytes(2) + struct.pack("=I", host)] = (
                int(retransmissions, 16) <= MAX_RETRANSMISSIONS
            )
    return peers


def _ask_diagnostics_socket() -> dict[bytes, bool]:
    peers: dict[bytes, bool] = {}
    with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, _NETLINK_SOCK_DIAG) as kernel:
        kernel.send(_REQUEST)
        while True:
            messages, position = kernel.recv(1 << 16), 0
            while position < len(messages):
                length, kind, error = _HEADER.unpack_from(messages, position)
                if kind != _SOCK_DIAG_BY_FAMILY:
                    if error:
                        raise OSError(-error, f"the kernel lists no sockets: {os.strerror(-error)}")
                    return peers
                retransmissions, port, host = _SOCKET.unpack_from(messages, position)
                peers[port + host] = retransmissions <= MAX_RETRANSMISSIONS
                position += length
