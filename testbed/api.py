# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A minimal Kubernetes API client that uses only the standard library."""

import base64
import http.client
import json
import re
import ssl
import typing as t

from testbed import paths
from testbed.progress import CommandError, scale_timeout
from testbed.settings import API_PORT, BRIDGE_ADDRESS

_TIMEOUT_SECONDS = 5


def decode_kubeconfig_field(kubeconfig: str, key: str) -> bytes:
    """Return the decoded value of a base64 field in a kubeconfig that kubeadm wrote."""
    match = re.search(rf"^\s*{key}: (\S+)$", kubeconfig, re.MULTILINE)
    if not match:
        raise CommandError(f"The kubeconfig has no field {key}.")
    return base64.b64decode(match[1])


class ApiClient:
    """A Kubernetes API client that authenticates as the cluster administrator."""

    def __init__(self) -> None:
        """Load the administrator's client certificate. Each request opens its own connection."""
        config = paths.SYSTEM_KUBECONFIG.read_text()
        client_pem = paths.PKI_DIR / "testbed-client.pem"
        client_pem.write_bytes(
            decode_kubeconfig_field(config, "client-certificate-data")
            + decode_kubeconfig_field(config, "client-key-data")
        )
        self._tls = ssl.create_default_context(cafile=str(paths.PKI_DIR / "ca.crt"))
        self._tls.load_cert_chain(client_pem)

    def request(self, method: str, path: str, body: str | None = None) -> tuple[int, str]:
        """Send one request and return the HTTP status and the response body.

        :raises OSError: the API server is unreachable or the connection fails.
        """
        connection = http.client.HTTPSConnection(
            BRIDGE_ADDRESS, API_PORT, timeout=scale_timeout(_TIMEOUT_SECONDS), context=self._tls
        )
        try:
            headers = {"Content-Type": "application/apply-patch+yaml"} if body else {}
            connection.request(method, path, body.encode() if body else None, headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
        except http.client.HTTPException as error:
            raise ConnectionError(f"The connection to the API server was interrupted: {error}") from error
        finally:
            connection.close()

    def get(self, path: str) -> dict[str, t.Any] | None:
        """Return the object at ``path``, or None if the server is unreachable or does not return HTTP 200."""
        try:
            status, text = self.request("GET", path)
        except OSError:
            return None
        return json.loads(text) if status == http.HTTPStatus.OK else None

    def is_ready(self) -> bool:
        """Return whether the API server's /readyz check passes."""
        try:
            return self.request("GET", "/readyz")[0] == http.HTTPStatus.OK
        except OSError:
            return False

    def apply(self, path: str, manifest: str) -> None:
        """Create or update the object at ``path`` by server-side apply of a YAML or JSON manifest."""
        status, text = self.request("PATCH", f"{path}?fieldManager=testbed&force=true", manifest)
        if status not in (http.HTTPStatus.OK, http.HTTPStatus.CREATED):
            raise CommandError(f"The API server rejected the object {path}: {text}")
