# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Credentials that expire during a run are reloaded from their source, and the rejected request is resent."""

from __future__ import annotations

import base64
import json
import pathlib
import sys
import typing as t
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    PcError,
    Unauthorized,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import credential_plugins

from tests.messages import mentions

from ..certificates import in_days
from .test_transport import GOOD, answering, ask, fails, read, write

NO = fails(401, "Unauthorized")
LOGIN = """\
import json, pathlib
here = pathlib.Path(__file__).parent
(here / "logins").open("a").write("x")
token = (here / "token").read_text()
said = {"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": token}}
print(json.dumps(said))
"""


class Server:
    """A request handler that accepts only one bearer token."""

    def __init__(self, token: str) -> None:
        self.token = token

    def __call__(self, request: BaseHTTPRequestHandler) -> None:
        (GOOD if request.headers["Authorization"] == f"Bearer {self.token}" else NO)(request)


def kubeconfig(folder: pathlib.Path, host: str, user: dict[str, t.Any]) -> dict[str, str]:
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


def by_program(folder: pathlib.Path) -> dict[str, t.Any]:
    (folder / "login.py").write_text(LOGIN)
    plugin = {
        "apiVersion": "client.authentication.k8s.io/v1",
        "command": sys.executable,
        "args": [str(folder / "login.py")],
        "interactiveMode": "Never",
    }
    return {"exec": plugin}


def by_file(_folder: pathlib.Path) -> dict[str, t.Any]:
    return {"tokenFile": "token"}


def by_kubeconfig(folder: pathlib.Path) -> dict[str, t.Any]:
    return {"token": (folder / "token").read_text()}


@pytest.mark.parametrize("user", [by_program, by_file, by_kubeconfig])
@pytest.mark.parametrize("act", [read, ask, write])
def test_rejected_request_is_resent_with_reloaded_credentials(
    tmp_path: pathlib.Path,
    user: t.Callable[[pathlib.Path], dict[str, t.Any]],
    act: t.Callable[[Kube], object],
) -> None:
    server = Server("one")
    (tmp_path / "token").write_text("one")
    with answering(server) as connection:
        kube = Kube(kubeconfig(tmp_path, connection.host, user(tmp_path)))
        assert act(kube) == {"good": True}
        server.token = "two"
        (tmp_path / "token").write_text("two")
        kubeconfig(tmp_path, connection.host, user(tmp_path))
        assert act(kube) == {"good": True}
        assert kube.request_count == 3
        assert act(kube) == {"good": True}
        assert kube.request_count == 4


@pytest.mark.parametrize("act, is_retried", [(read, True), (ask, True), (write, False)])
def test_write_is_not_resent_after_reauthentication_outlasts_the_timeout(
    tmp_path: pathlib.Path, act: t.Callable[[Kube], object], is_retried: bool
) -> None:
    """Another run may hold the Lease by the time the credential plugin returns."""
    server = Server("one")
    (tmp_path / "token").write_text("one")
    user = by_program(tmp_path)
    (tmp_path / "login.py").write_text(f"import time\ntime.sleep(1)\n{LOGIN}")
    with answering(server) as connection:
        kube = Kube(kubeconfig(tmp_path, connection.host, user), 0.5)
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
    server = Server("one")
    (tmp_path / "token").write_text("one")
    with answering(server) as connection, ThreadPoolExecutor(12) as pool:
        kube = Kube(kubeconfig(tmp_path, connection.host, by_program(tmp_path)))
        server.token = "two"
        (tmp_path / "token").write_text("two")
        assert all(response == {"good": True} for response in pool.map(lambda _each: read(kube), range(12)))
    assert len((tmp_path / "logins").read_text()) == 2


def test_request_with_unchanged_rejected_credentials_fails_without_a_retry(tmp_path: pathlib.Path) -> None:
    (tmp_path / "token").write_text("one")
    with answering(Server("two")) as connection:
        kube = Kube(kubeconfig(tmp_path, connection.host, by_file(tmp_path)))
        with pytest.raises(PcError) as caught:
            write(kube)
        assert caught.value.reason == "unauthorized" and kube.request_count == 1


def test_credentials_are_not_reloaded_from_a_kubeconfig_that_now_names_another_server(
    tmp_path: pathlib.Path,
) -> None:
    server = Server("one")
    (tmp_path / "token").write_text("one")
    with answering(server) as connection, answering(Server("two")) as other:
        kube = Kube(kubeconfig(tmp_path, connection.host, by_kubeconfig(tmp_path)))
        server.token = "gone"
        kubeconfig(tmp_path, other.host, {"token": "two"})
        with pytest.raises(PcError) as caught:
            write(kube)
        assert caught.value.reason == "unauthorized"


def token_of(days: float) -> str:
    parts = ({"alg": "x"}, {"exp": in_days(days).timestamp()}, {})
    return ".".join(base64.urlsafe_b64encode(json.dumps(p).encode()).decode().rstrip("=") for p in parts)


@pytest.mark.parametrize(
    "user, days, is_warned",
    [(by_kubeconfig, 29, True), (by_kubeconfig, 31, False), (by_file, 1, False), (by_program, 1, False)],
)
@pytest.mark.parametrize("has_no_proxy", [False, True])
def test_expiry_warning_is_given_only_for_a_token_that_expires_soon_and_is_not_renewed(
    tmp_path: pathlib.Path,
    monkeypatch: pytest.MonkeyPatch,
    user: t.Callable[[pathlib.Path], dict[str, t.Any]],
    days: float,
    is_warned: bool,
    has_no_proxy: bool,
) -> None:
    if has_no_proxy:
        monkeypatch.setenv("no_proxy", "127.0.0.1")
    (tmp_path / "token").write_text(token_of(days))
    warning = Kube(kubeconfig(tmp_path, "http://127.0.0.1:1", user(tmp_path))).describe_expiring_credentials()
    assert mentions(warning, "token", "UTC") if is_warned else warning == ""


def test_credential_plugin_that_hangs_times_out(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(credential_plugins, "CREDENTIAL_PLUGIN_TIMEOUT_SECONDS", 0.3)
    user = by_program(tmp_path)
    user["exec"]["args"] = ["-c", "import time; time.sleep(5)"]
    with pytest.raises(Unauthorized) as caught:
        Kube(kubeconfig(tmp_path, "https://127.0.0.1:1", user), 2)
    assert mentions(caught.value, f"{credential_plugins.CREDENTIAL_PLUGIN_TIMEOUT_SECONDS:.0f} s")
