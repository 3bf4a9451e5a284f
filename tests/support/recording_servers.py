# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loopback stand-ins for an API server and an HTTP proxy, which record the credentials of each request."""

from __future__ import annotations

import contextlib
import gzip
import ipaddress
import json
import pathlib
import select
import socket
import ssl
import threading
import time
import typing as t
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID

POD_RESOURCE = {"name": "pods", "singularName": "pod", "namespaced": True, "kind": "Pod", "verbs": ["list"]}
DISCOVERY = {
    "/api": {"kind": "APIVersions", "versions": ["v1"]},
    "/apis": {"kind": "APIGroupList", "apiVersion": "v1", "groups": []},
    "/api/v1": {"kind": "APIResourceList", "groupVersion": "v1", "resources": [POD_RESOURCE]},
}


class Authority:
    """A certificate authority.

    :param is_old: omit the key identifiers and the key usage, as the CAs of older EKS and GKE clusters do.
    """

    def __init__(self, name: str, is_old: bool = False) -> None:
        self._key = ec.generate_private_key(ec.SECP256R1())
        self._name, self._is_old = name, is_old
        extensions: list[x509.ExtensionType] = [x509.BasicConstraints(ca=True, path_length=None)]
        if not is_old:
            extensions.append(x509.KeyUsage(True, False, False, False, False, True, True, False, False))
        self.pem = self._sign(name, self._key, extensions)

    def issue(self, name: str) -> tuple[bytes, bytes]:
        """Return a certificate and its key in PEM format, for this user and for 127.0.0.1."""
        key = ec.generate_private_key(ec.SECP256R1())
        names = x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address("127.0.0.1"))])
        return self._sign(name, key, [names]), key.private_bytes(
            Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()
        )

    def build_server_context(self, path: pathlib.Path) -> ssl.SSLContext:
        """Return the TLS settings of a loopback server, whose certificate and key are written to ``path``."""
        path.write_bytes(b"".join(self.issue("server")))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(path)
        return context

    def _sign(
        self, name: str, key: ec.EllipticCurvePrivateKey, extensions: list[x509.ExtensionType]
    ) -> bytes:
        subject, issuer = (
            x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, n)]) for n in (name, self._name)
        )
        now, day = datetime.now(UTC), timedelta(days=1)
        builder = x509.CertificateBuilder(
            issuer, subject, key.public_key(), x509.random_serial_number(), now - day, now + 90 * day
        )
        if not self._is_old:
            extensions += [
                x509.SubjectKeyIdentifier.from_public_key(key.public_key()),
                x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key()),
            ]
        for extension in extensions:
            builder = builder.add_extension(extension, critical=isinstance(extension, x509.BasicConstraints))
        return builder.sign(self._key, hashes.SHA256()).public_bytes(Encoding.PEM)


class Request(t.NamedTuple):
    """One request for pods, as a server received it."""

    identity: tuple[str, ...]  # the client certificate's name, and the headers that identify the caller
    query: dict[str, str]
    accepts_gzip: bool
    received_at: float


def list_identity_headers(headers: Message) -> list[str]:
    """Return a request's credentials and impersonation headers, as ``name: value``."""
    return [
        f"{name.lower()}: {value.encode('latin-1').decode()}"
        for name, value in headers.items()
        if name.lower().startswith(("authorization", "impersonate-"))
    ]


class _Server(ThreadingHTTPServer):
    daemon_threads = True

    def handle_error(self, request: t.Any, client_address: t.Any) -> None:
        """Ignore errors, because some clients are expected to reject the certificate."""

    @contextlib.contextmanager
    def serve_in_background(self) -> Iterator[t.Self]:
        """Answer requests during the block."""
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield self
        finally:
            self.shutdown()
            self.server_close()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_arguments: t.Any) -> None:
        """Suppress the request log."""


class RecordingApiServer(_Server):
    """An HTTPS server that lists ``pod_count`` pods in pages, and answers the pod proxy."""

    def __init__(self, authority: Authority, folder: pathlib.Path) -> None:
        super().__init__(("127.0.0.1", 0), _ApiHandler)
        self.authority, self.url = authority, f"https://127.0.0.1:{self.server_port}"
        self.requests: list[Request] = []
        self.pod_count = 1
        self.throttled_count = 0  # how many more requests get HTTP 429 with a Retry-After of two seconds
        context = authority.build_server_context(folder / f"server-{self.server_port}.pem")
        context.load_verify_locations(cadata=authority.pem.decode())
        context.verify_mode = ssl.CERT_OPTIONAL
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)


class _ApiHandler(_Handler):
    server: RecordingApiServer

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        if "/pods" not in url.path or url.path.endswith("/portforward"):
            self._send(200, json.dumps(DISCOVERY.get(url.path, {})).encode(), {})
            return

        query, accepts_gzip = dict(parse_qsl(url.query)), "gzip" in self.headers.get("Accept-Encoding", "")
        self.server.requests.append(Request(self._read_identity(), query, accepts_gzip, time.monotonic()))
        if self.server.throttled_count:
            self.server.throttled_count -= 1
            headers = {"Retry-After": "2", "Content-Type": "text/plain"}
            self._send(429, b"The apiserver is shutting down, please try again later.\n", headers)
            return

        count = self.server.pod_count
        start = int(query.get("continue", 0))
        end = min(count, start + int(query.get("limit", count)))
        listing = {
            "kind": "PodList",
            "apiVersion": "v1",
            "metadata": {"resourceVersion": "7", "continue": str(end) if end < count else ""},
            "items": [{"metadata": {"name": f"p{number}"}} for number in range(start, end)],
        }
        body = json.dumps(listing).encode()
        if accepts_gzip:
            self._send(200, gzip.compress(body), {"Content-Encoding": "gzip"})
        else:
            self._send(200, body, {})

    def _read_identity(self) -> tuple[str, ...]:
        subject = (t.cast(ssl.SSLSocket, self.connection).getpeercert() or {}).get("subject", ())
        lines = [f"certificate: {part[0][1]}" for part in subject]
        return tuple(sorted([*lines, *list_identity_headers(self.headers)]))

    def _send(self, status: int, body: bytes, headers: dict[str, str]) -> None:
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", **headers}.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class RecordingProxy(_Server):
    """An HTTP proxy that opens tunnels to one server only, and records the credentials that it is given."""

    def __init__(self, target: RecordingApiServer) -> None:
        super().__init__(("127.0.0.1", 0), _ProxyHandler)
        self.target, self.address = target, f"127.0.0.1:{self.server_port}"
        self.credentials: set[str] = set()


class _ProxyHandler(_Handler):
    server: RecordingProxy

    def do_CONNECT(self) -> None:
        self.server.credentials.add(self.headers.get("Proxy-Authorization", "none"))
        self.send_response(200)
        self.end_headers()
        self.close_connection = True
        with socket.create_connection(("127.0.0.1", self.server.target.server_port)) as upstream:
            other_end = {self.connection: upstream, upstream: self.connection}
            while True:
                for ready in select.select(list(other_end), [], [])[0]:
                    if not (data := ready.recv(1 << 16)):
                        return
                    other_end[ready].sendall(data)
