# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a plain or TLS connection to a broker's pod through a port-forward."""

from __future__ import annotations

import contextlib
import socket
import ssl
import time
import typing as t
from collections.abc import Iterator

from ...k8s.client import Kube
from ...k8s.http.pod_request import PortForwardUnavailable
from .model import ProbeDisconnected, ProbeFailure, ProbeUnusable

ANSWER_TIMEOUT_SECONDS = 15.0


@contextlib.contextmanager
def open_stream(kube: Kube, namespace: str, pod: str, port: int, has_tls: bool) -> Iterator[socket.socket]:
    """Yield a connection to the pod's port, or raise ProbeFailure."""
    try:
        deadline = time.monotonic() + kube.request_timeout
        tunnel = kube.pod_router.get_forwarder().open_tunnel(namespace, pod, port, deadline)
    except PortForwardUnavailable as error:
        failure = ProbeUnusable if error.is_permanent else ProbeDisconnected
        raise failure(f"Cannot forward a port of pod {namespace}/{pod}: {error}.") from error
    with contextlib.ExitStack() as stack:
        stack.callback(tunnel.flush_and_close)
        stream = stack.enter_context(tunnel.socket.dup())  # the caller may close its socket at any time
        stream.settimeout(ANSWER_TIMEOUT_SECONDS)
        yield stack.enter_context(_start_tls(stream, f"port {port} of pod {pod}")) if has_tls else stream


def read_served_certificate(kube: Kube, namespace: str, pod: str, port: int) -> bytes:
    """Return the first certificate that the port serves, as PEM, or raise ProbeFailure."""
    with open_stream(kube, namespace, pod, port, has_tls=True) as stream:
        certificate = t.cast(ssl.SSLSocket, stream).getpeercert(binary_form=True)
    return ssl.DER_cert_to_PEM_cert(certificate or b"").encode()


def _start_tls(stream: socket.socket, title: str) -> ssl.SSLSocket:
    """Accept any certificate: the port-forward identifies the pod, and an expired one must be readable."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        return context.wrap_socket(stream)
    except OSError as error:
        outcome = "timed out" if isinstance(error, TimeoutError) else "failed"
        raise ProbeFailure(f"The TLS handshake with {title} {outcome}.") from error
