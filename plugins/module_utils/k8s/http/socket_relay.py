# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Offers a port-forward as a Unix socket, for a library that opens its own connection."""

from __future__ import annotations

import contextlib
import os
import selectors
import shutil
import socket
import tempfile
import threading
import time
import typing as t

from ..client import Kube
from .port_forward import Tunnel
from .transport import STREAM_CHUNK_BYTES

IO_TIMEOUT_SECONDS = 15.0
CLOSE_TIMEOUT_SECONDS = 1.0


@contextlib.contextmanager
def forward_unix_socket(kube: Kube, namespace: str, pod: str, port: int) -> t.Iterator[str]:
    """Yield the path of a private socket that accepts one connection and relays it to the pod's port.

    :raises PortForwardUnavailable: no port-forward could be opened.
    """
    deadline = time.monotonic() + kube.request_timeout
    with contextlib.ExitStack() as stack:
        folder = tempfile.mkdtemp(prefix="pc-")
        stack.callback(shutil.rmtree, folder, ignore_errors=True)
        listener = stack.enter_context(socket.socket(socket.AF_UNIX))
        path = os.path.join(folder, "s")
        listener.bind(path)
        listener.listen(1)
        listener.settimeout(IO_TIMEOUT_SECONDS)
        tunnel = kube.pod_router.get_forwarder().open_tunnel(namespace, pod, port, deadline)
        thread = threading.Thread(target=_serve, args=(listener, tunnel, folder), name="relay", daemon=True)
        thread.start()
        stack.callback(thread.join, CLOSE_TIMEOUT_SECONDS)  # lets the client's last bytes reach the pod
        yield path


def _serve(listener: socket.socket, tunnel: Tunnel, folder: str) -> None:
    """Copy bytes in both directions until one side closes. A TLS connection must stay in one thread."""
    with (
        contextlib.suppress(OSError),  # the client notices that its connection is closed
        contextlib.closing(tunnel.socket),
        listener.accept()[0] as client,
        selectors.DefaultSelector() as selector,
    ):
        shutil.rmtree(folder, ignore_errors=True)  # so that a killed run leaves no file
        client.settimeout(IO_TIMEOUT_SECONDS)
        selector.register(client, selectors.EVENT_READ)
        selector.register(tunnel.socket, selectors.EVENT_READ)
        while True:
            is_buffered = tunnel.socket.has_buffered_input()
            readable = [key.fileobj for key, _events in selector.select(0 if is_buffered else None)]
            tunnel.socket.deadline = time.monotonic() + IO_TIMEOUT_SECONDS
            if client in readable:
                if not (request := client.recv(STREAM_CHUNK_BYTES)):
                    return
                tunnel.sendall(request)
            if is_buffered or tunnel.socket in readable:
                if (response := tunnel.read_message()) is None:
                    return
                client.sendall(response)
