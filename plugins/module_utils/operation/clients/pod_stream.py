# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a plain or TLS connection to a broker's pod through a port-forward."""

from __future__ import annotations

import contextlib
import socket
import ssl
import typing as t

from ...k8s.client import Kube
from ...k8s.http.pod_request import PortForwardUnavailable
from ...k8s.http.socket_relay import forward_unix_socket
from .model import ProbeDisconnected, ProbeFailure, ProbeUnusable

ANSWER_TIMEOUT_SECONDS = 15.0


@contextlib.contextmanager
def open_stream(kube: Kube, namespace: str, pod: str, port: int, has_tls: bool) -> t.Iterator[socket.socket]:
    """Yield a connection to the pod's port, or raise ProbeFailure."""
    with contextlib.ExitStack() as stack:
        try:
            path = stack.enter_context(forward_unix_socket(kube, namespace, pod, port))
        except PortForwardUnavailable as error:
            failure = ProbeUnusable if error.is_permanent else ProbeDisconnected
            raise failure(f"Cannot forward a port of pod {namespace}/{pod}: {error}.") from error
        stream = stack.enter_context(socket.socket(socket.AF_UNIX))
        stream.settimeout(ANSWER_TIMEOUT_SECONDS)
        stream.connect(path)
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
