# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The access control of a cloud, in front of the test S3 server: denied deletions and workload identity."""

from __future__ import annotations

import http.client
import json
import typing as t
from collections.abc import Mapping
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from tests.integration.support.cluster import kubectl

IDENTITY_PATH = "/identity"


class Gateway(ThreadingHTTPServer):
    """Forwards S3 requests, and gives the access keys to one ServiceAccount as EKS Pod Identity does."""

    daemon_threads = True

    def __init__(self, address: str, backend: tuple[str, int], keys: tuple[str, str]) -> None:
        super().__init__((address, 0), _Handler)
        self.backend = backend
        self.keys = keys
        self.undeletable: tuple[str, ...] = ()  # a DELETE is denied if its path contains one of these
        self.trusted_user = ""  # the Kubernetes user name of the ServiceAccount that gets the keys
        self.identified_users: list[str] = []  # the user of each token that was presented

    def handle_error(self, request: t.Any, client_address: t.Any) -> None:
        """Ignore errors, because restic disconnects when its pod is deleted."""


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Gateway

    def _handle(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == IDENTITY_PATH:
            self._exchange_token_for_keys()
        elif self.command == "DELETE" and any(part in self.path for part in self.server.undeletable):
            self._respond(403, b"<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>")
        else:
            self._forward(body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = _handle

    def _exchange_token_for_keys(self) -> None:
        review = {
            "apiVersion": "authentication.k8s.io/v1",
            "kind": "TokenReview",
            "spec": {"token": self.headers.get("Authorization", "none")},
        }
        user = kubectl("create", "-f", "-", "-o", "jsonpath={.status.user.username}", text=json.dumps(review))
        self.server.identified_users.append(user)
        if not user or user != self.server.trusted_user:
            self._respond(403, b"")
            return
        access_key, secret_key = self.server.keys
        keys = {
            "AccessKeyId": access_key,
            "SecretAccessKey": secret_key,
            "Expiration": "2100-01-01T00:00:00Z",
        }
        self._respond(200, json.dumps(keys).encode())

    def _forward(self, body: bytes) -> None:
        connection = http.client.HTTPConnection(*self.server.backend, timeout=60)
        try:
            connection.request(self.command, self.path, body or None, dict(self.headers))
            response = connection.getresponse()
            headers = {key: value for key, value in response.getheaders() if key != "Transfer-Encoding"}
            self._respond(response.status, response.read(), headers)
        finally:
            connection.close()

    def _respond(self, status: int, body: bytes, headers: Mapping[str, str] | None = None) -> None:
        self.send_response_only(status)
        for key, value in {"Content-Length": str(len(body)), **(headers or {})}.items():
            self.send_header(key, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *args: t.Any) -> None:
        """Suppress the request log."""
