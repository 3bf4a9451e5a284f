# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A login through kubernetes.core leaves nothing behind, neither on disk nor for the next login."""

from __future__ import annotations

import base64
import json
import pathlib
import tempfile

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.connections import (
    open_connection,
)

from ...certificates import create_certificate, get_time_in_days
from ..test_transport_reauthentication import write_kubeconfig

SERVER = "https://127.0.0.1:1"  # opening a connection sends no request
CERT, KEY = create_certificate(get_time_in_days(1))
VERSION = "client.authentication.k8s.io/v1"
STATUS = {"clientCertificateData": CERT.decode(), "clientKeyData": KEY.decode()}
REPLY = json.dumps({"apiVersion": VERSION, "kind": "ExecCredential", "status": STATUS})
USERS = {
    "a key in the kubeconfig": {
        "client-certificate-data": base64.b64encode(CERT).decode(),
        "client-key-data": base64.b64encode(KEY).decode(),
    },
    "a key from a plugin": {"exec": {"apiVersion": VERSION, "command": "printf", "args": ["%s", REPLY]}},
}


@pytest.mark.parametrize("user", USERS.values(), ids=USERS)
def test_no_key_file_remains_after_a_login_and_the_next_login_has_no_certificate(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, user: dict[str, object]
) -> None:
    (folder := tmp_path / "temporary").mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(folder))
    options = write_kubeconfig(tmp_path, SERVER, user)
    for _login in range(2):
        assert open_connection(options).client_cert == CERT
        assert not list(folder.iterdir())
    assert not open_connection({"host": SERVER, "api_key": "k"}).client_cert
