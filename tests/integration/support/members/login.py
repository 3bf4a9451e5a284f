# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator's Secret, and his login of a member, asked from outside its pod."""

from __future__ import annotations

import base64
import json
import time
import typing as t
import urllib.error
import urllib.request

from tests.integration.support.cluster import NAME, Cluster, kubectl

ADMIN_SECRET = f"{NAME}-admin"
HTTP_START_SECONDS = 60.0  # a member is Ready by its gRPC port, and its HTTP port follows


def log_in(address: str, user: str, password: str) -> tuple[int, str]:
    """Status and body of the answer."""
    end = time.monotonic() + HTTP_START_SECONDS
    while True:
        try:
            return _post_login(address, user, password)
        except (urllib.error.URLError, TimeoutError):
            if time.monotonic() > end:
                raise
            time.sleep(0.5)


def _post_login(address: str, user: str, password: str) -> tuple[int, str]:
    body = json.dumps({"username": user, "password": password}).encode()
    asked = urllib.request.Request(
        f"http://{address}:58080/api/v1/login", body, {"Content-Type": "application/json"}
    )
    try:
        with urllib.request.urlopen(asked, timeout=5) as answer:
            return int(answer.status), t.cast(bytes, answer.read()).decode()
    except urllib.error.HTTPError as refused:
        return refused.code, refused.read().decode()


def can_log_in(address: str, user: str, password: str) -> bool:
    """Is a token given?"""
    status, body = log_in(address, user, password)
    return status == 200 and bool(json.loads(body).get("data", {}).get("token"))


def read_secret(cluster: Cluster, name: str = ADMIN_SECRET) -> dict[str, str]:
    """What is in a Secret."""
    return {
        key: base64.b64decode(value).decode() for key, value in cluster.get("secret", name)["data"].items()
    }


def apply_secret(cluster: Cluster, name: str = ADMIN_SECRET, **texts: str) -> None:
    """A Secret made, or changed, by the administrator of the cluster."""
    found = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": texts}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(found))
