# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Credentials that expire during a run are reloaded from their source, and the rejected request is resent."""

from __future__ import annotations

import base64
import json
import pathlib
import sys
import typing as t
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    PcError,
    Unauthorized,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import pod_routes, rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import credential_plugins

from tests.support.messages import mentions

from ..certificates import get_time_in_days
from .http.test_transport import OK, proxy_get, read, respond_with_error, serve_responses, write

UNAUTHORIZED = respond_with_error(401, "Unauthorized")
PLUGIN_SCRIPT = """\
import json, pathlib
here = pathlib.Path(__file__).parent
(here / "logins").open("a").write("x")
token = (here / "token").read_text()
body = {"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": token}}
print(json.dumps(body))
"""


class TokenChecker:
    """A request handler that accepts only one bearer token."""

    def __init__(self, token: str) -> None:
        self.token = token

    def __call__(self, request: BaseHTTPRequestHandler) -> None:
        (OK if request.headers["Authorization"] == f"Bearer {self.token}" else UNAUTHORIZED)(request)


def write_kubeconfig(folder: pathlib.Path, host: str, user: dict[str, t.Any]) -> dict[str, str]:
    config = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "c",
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": host}}],
        "users": [{"name": "u", "user": user}],
    }
    (folder / "config").write_text(json.dumps(config))
    return {"kubeconfig": str(folder / "config")}


def build_exec_plugin_user(folder: pathlib.Path) -> dict[str, t.Any]:
    (folder / "login.py").write_text(PLUGIN_SCRIPT)
    plugin = {
        "apiVersion": "client.authentication.k8s.io/v1",
        "command": sys.executable,
        "args": [str(folder / "login.py")],
        "interactiveMode": "Never",
    }
    return {"exec": plugin}


def build_token_file_user(_folder: pathlib.Path) -> dict[str, t.Any]:
    return {"tokenFile": "token"}


def build_inline_token_user(folder: pathlib.Path) -> dict[str, t.Any]:
    return {"token": (folder / "token").read_text()}


@pytest.mark.parametrize("user", [build_exec_plugin_user, build_token_file_user, build_inline_token_user])
@pytest.mark.parametrize("act", [read, proxy_get, write])
def test_rejected_request_is_resent_with_reloaded_credentials(
    tmp_path: pathlib.Path,
    user: Callable[[pathlib.Path], dict[str, t.Any]],
    act: Callable[[Kube], object],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    # On a busy machine, a login can outlast the proxy's head start. The port-forward would then be counted.
    monkeypatch.setattr(pod_routes, "PROXY_HEAD_START_SECONDS", 20)
    server = TokenChecker("one")
    (tmp_path / "token").write_text("one")
    with serve_responses(server) as connection:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, user(tmp_path)), request_timeout=60)
        assert act(kube) == {"good": True}
        server.token = "two"
        (tmp_path / "token").write_text("two")
        write_kubeconfig(tmp_path, connection.host, user(tmp_path))
        assert act(kube) == {"good": True}
        assert kube.request_count == 3
        assert act(kube) == {"good": True}
        assert kube.request_count == 4


@pytest.mark.parametrize("act, is_retried", [(read, True), (proxy_get, True), (write, False)])
def test_write_is_not_resent_after_reauthentication_outlasts_the_timeout(
    tmp_path: pathlib.Path, act: Callable[[Kube], object], is_retried: bool
) -> None:
    """Another run may hold the Lease by the time the credential plugin returns."""
    server = TokenChecker("one")
    (tmp_path / "token").write_text("one")
    user = build_exec_plugin_user(tmp_path)
    (tmp_path / "login.py").write_text(f"import time\ntime.sleep(1)\n{PLUGIN_SCRIPT}")
    with serve_responses(server) as connection:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, user), 0.5)
        kube.pod_router.routes.unavailable_by_namespace["n"] = "this server has only the pod proxy"
        server.token = "two"
        (tmp_path / "token").write_text("two")
        if not is_retried:
            with pytest.raises(
                Unreachable, check=lambda error: rest.SLOW_REAUTHENTICATION_MESSAGE in str(error)
            ) as caught:
                act(kube)
            assert kube.request_count == 1 and "request_timeout" in caught.value.hint
        assert act(kube) == {"good": True}
        assert kube.request_count == 2


def test_concurrent_requests_share_one_reauthentication(tmp_path: pathlib.Path) -> None:
    server = TokenChecker("one")
    (tmp_path / "token").write_text("one")
    with serve_responses(server) as connection, ThreadPoolExecutor(12) as pool:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, build_exec_plugin_user(tmp_path)))
        server.token = "two"
        (tmp_path / "token").write_text("two")
        assert all(response == {"good": True} for response in pool.map(lambda _each: read(kube), range(12)))
    assert len((tmp_path / "logins").read_text()) == 2


def test_request_with_unchanged_rejected_credentials_fails_without_a_retry(tmp_path: pathlib.Path) -> None:
    (tmp_path / "token").write_text("one")
    with serve_responses(TokenChecker("two")) as connection:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, build_token_file_user(tmp_path)))
        with pytest.raises(PcError) as caught:
            write(kube)
        assert caught.value.reason == "unauthorized" and kube.request_count == 1


def test_credentials_are_not_reloaded_from_a_kubeconfig_that_now_names_another_server(
    tmp_path: pathlib.Path,
) -> None:
    server = TokenChecker("one")
    (tmp_path / "token").write_text("one")
    with serve_responses(server) as connection, serve_responses(TokenChecker("two")) as other:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, build_inline_token_user(tmp_path)))
        server.token = "gone"
        write_kubeconfig(tmp_path, other.host, {"token": "two"})
        with pytest.raises(PcError) as caught:
            write(kube)
        assert caught.value.reason == "unauthorized"


def build_expiring_token(days: float) -> str:
    parts = ({"alg": "x"}, {"exp": get_time_in_days(days).timestamp()}, {})
    return ".".join(base64.urlsafe_b64encode(json.dumps(p).encode()).decode().rstrip("=") for p in parts)


@pytest.mark.parametrize(
    "user, days, is_warned",
    [
        (build_inline_token_user, 29, True),
        (build_inline_token_user, 31, False),
        (build_token_file_user, 1, False),
        (build_exec_plugin_user, 1, False),
    ],
)
@pytest.mark.parametrize("has_no_proxy", [False, True])
def test_expiry_warning_is_given_only_for_a_token_that_expires_soon_and_is_not_renewed(
    tmp_path: pathlib.Path,
    monkeypatch: pytest.MonkeyPatch,
    user: Callable[[pathlib.Path], dict[str, t.Any]],
    days: float,
    is_warned: bool,
    has_no_proxy: bool,
) -> None:
    if has_no_proxy:
        monkeypatch.setenv("no_proxy", "127.0.0.1")
    (tmp_path / "token").write_text(build_expiring_token(days))
    warning = Kube(
        write_kubeconfig(tmp_path, "http://127.0.0.1:1", user(tmp_path))
    ).describe_expiring_credentials()
    assert mentions(warning, "token", "UTC") if is_warned else warning == ""


def test_credential_plugin_that_hangs_times_out(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(credential_plugins, "CREDENTIAL_PLUGIN_TIMEOUT_SECONDS", 0.3)
    user = build_exec_plugin_user(tmp_path)
    user["exec"]["args"] = ["-c", "import time; time.sleep(5)"]
    with pytest.raises(Unauthorized) as caught:
        Kube(write_kubeconfig(tmp_path, "https://127.0.0.1:1", user), 2)
    assert mentions(caught.value, f"{credential_plugins.CREDENTIAL_PLUGIN_TIMEOUT_SECONDS:.0f} s")
