# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Kubernetes client runs credential plugins as it does for kubernetes.core."""

from __future__ import annotations

import json
import pathlib
import sys

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Unauthorized
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from ..http.test_transport import read, serve_responses
from ..test_transport_reauthentication import (
    TokenChecker,
    build_exec_plugin_user,
    build_expiring_token,
    write_kubeconfig,
)


def test_credential_plugin_runs_in_the_kubeconfig_directory_and_gets_the_cluster_info(
    tmp_path: pathlib.Path,
) -> None:
    (tmp_path / "token").write_text("one")
    user = build_exec_plugin_user(tmp_path)
    program = "import os; open('info', 'w').write(os.environ['KUBERNETES_EXEC_INFO']); import login"
    user["exec"] |= {"args": ["-c", program], "provideClusterInfo": True}
    with serve_responses(TokenChecker("one")) as server:
        assert read(Kube(write_kubeconfig(tmp_path, server.host, user))) == {"good": True}
    spec = json.loads((tmp_path / "info").read_text())["spec"]
    if "cluster" in spec:  # the oldest supported client ignores provideClusterInfo
        assert spec["cluster"]["server"] == server.host


def test_error_output_of_a_credential_plugin_becomes_the_hint(tmp_path: pathlib.Path) -> None:
    user = build_exec_plugin_user(tmp_path)
    user["exec"] |= {"command": sys.executable, "args": ["-c", "raise SystemExit('SSO session is over')"]}
    with serve_responses(TokenChecker("one")) as server, pytest.raises(Unauthorized) as caught:
        read(Kube(write_kubeconfig(tmp_path, server.host, user)))
    assert "SSO session is over" in caught.value.hint


@pytest.mark.parametrize("persist_config", [None, True])
def test_the_token_of_an_oidc_provider_is_sent(tmp_path: pathlib.Path, persist_config: bool | None) -> None:
    token = build_expiring_token(days=1)
    user = {"auth-provider": {"name": "oidc", "config": {"id-token": token}}}
    with serve_responses(TokenChecker(token)) as server:
        options = {**write_kubeconfig(tmp_path, server.host, user), "persist_config": persist_config}
        assert read(Kube(options)) == {"good": True}
