# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No module failure shows the connection's token, regardless of how the token got into the error."""

from __future__ import annotations

import json
import pathlib
import typing as t
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import module
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import credentials

from tests.unit.module_arguments import patch_module_args

from ..k8s.http.test_transport import proxy_get, read, respond_with_error, serve_responses
from ..k8s.test_transport_reauthentication import (
    build_exec_plugin_user,
    build_inline_token_user,
    build_token_file_user,
    write_kubeconfig,
)

TOKEN = "trout0123456789"  # matches none of the patterns by which the redactor recognises a secret
Work = Callable[[ModuleContext], t.Any]


def echo_in_status(request: BaseHTTPRequestHandler) -> None:
    respond_with_error(400, f"no idea what {request.headers['Authorization'].split()[1]} is")(request)


def echo_instead_of_http(request: BaseHTTPRequestHandler) -> None:
    request.wfile.write(f"{TOKEN}\r\n".encode())
    request.close_connection = True


def crash(ctx: ModuleContext) -> None:
    assert ctx.kube.host
    try:
        raise KeyError(TOKEN)
    except KeyError as exc:
        raise ValueError(f"Invalid header value {f'{TOKEN}{chr(13)}'.encode()!r}") from exc


@pytest.fixture(autouse=True)
def _forget_secrets(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(credentials, "_used_secrets", set())


def run_failing_module(capsys: pytest.CaptureFixture[str], work: Work, **options: t.Any) -> dict[str, t.Any]:
    with patch_module_args(options), pytest.raises(SystemExit):
        module.run(work, {})
    output = capsys.readouterr()
    assert "trout" not in output.out + output.err
    result: dict[str, t.Any] = json.loads(output.out)
    return result


@pytest.mark.parametrize("user", [build_token_file_user, build_inline_token_user, build_exec_plugin_user])
def test_an_unexpected_exception_has_a_reason_code_and_a_traceback_but_no_token(
    capsys: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: pathlib.Path,
    user: Callable[[pathlib.Path], t.Any],
) -> None:
    fail_json = module.Module.fail_json  # Ansible drops the traceback unless it is asked to show it
    monkeypatch.setattr(
        module.Module,
        "fail_json",
        lambda self, **result: fail_json(self, **result, shown=result["exception"]),
    )
    (tmp_path / "token").write_text(f"{TOKEN}\n")
    with serve_responses(echo_in_status) as server:
        result = run_failing_module(capsys, crash, **write_kubeconfig(tmp_path, server.host, user(tmp_path)))
    assert result["reason"] == "internal" and "ValueError" in result["msg"]
    assert "KeyError" in result["shown"]


@pytest.mark.parametrize("token", [f"{TOKEN}\nmore", f"{TOKEN}\u2026", f"{TOKEN}\x01"])
def test_api_token_with_invalid_header_characters_is_rejected_without_showing_the_token(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch, token: str
) -> None:
    with serve_responses(echo_in_status) as server:
        monkeypatch.setenv("K8S_AUTH_API_KEY", token)
        result = run_failing_module(capsys, lambda ctx: read(ctx.kube), host=server.host)
    assert result["reason"] == "bad_input" and "K8S_AUTH_API_KEY" in result["msg"]


@pytest.mark.parametrize("handler", [echo_in_status, echo_instead_of_http])
@pytest.mark.parametrize("send_request", [read, proxy_get])
def test_a_token_echoed_by_a_gateway_is_redacted_from_the_transport_error(
    handler: Callable[[BaseHTTPRequestHandler], None], send_request: Callable[[t.Any], object]
) -> None:
    with serve_responses(handler) as server, pytest.raises(PcError) as caught:
        send_request(type(server)({"host": server.host, "api_key": TOKEN}))
    assert "trout" not in caught.value.full_message and "redacted" in caught.value.full_message
