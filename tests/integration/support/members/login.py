# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and write the administrator's Secret, and log in to a member from outside its pod."""

from __future__ import annotations

import base64
import json
import time
import typing as t
import urllib.error
import urllib.request

from tests.integration.support.cluster import NAME, Cluster, kubectl

ADMIN_SECRET = f"{NAME}-admin"
HTTP_START_SECONDS = 60.0  # readiness checks the gRPC port; the HTTP port opens later


def log_in(address: str, user: str, password: str) -> tuple[int, str]:
    """Log in to a member and return the HTTP status and body. Retry until its HTTP port is open."""
    deadline = time.monotonic() + HTTP_START_SECONDS
    while True:
        try:
            return _post_login(address, user, password)
        except (urllib.error.URLError, TimeoutError):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


def _post_login(address: str, user: str, password: str) -> tuple[int, str]:
    body = json.dumps({"username": user, "password": password}).encode()
    request = urllib.request.Request(
        f"http://{address}:58080/api/v1/login", body, {"Content-Type": "application/json"}
    )
    try:
        with urllib.request.urlopen(request, timeout=5) as response:
            return int(response.status), t.cast(bytes, response.read()).decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def can_log_in(address: str, user: str, password: str) -> bool:
    """Return whether the member issues a token for these credentials."""
    status, body = log_in(address, user, password)
    return status == 200 and bool(json.loads(body).get("data", {}).get("token"))


def read_secret(cluster: Cluster, name: str = ADMIN_SECRET) -> dict[str, str]:
    """Return the decoded data of a Secret."""
    return {
        key: base64.b64decode(value).decode() for key, value in cluster.get("secret", name)["data"].items()
    }


def apply_secret(cluster: Cluster, name: str = ADMIN_SECRET, **data: str) -> None:
    """Create or update a Secret with kubectl, as the cluster's administrator would."""
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(secret))
