# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transient errors during an operation: an API server that briefly denies access, a failing credential
plugin, a load balancer without a backend, and a watch that is unavailable.
"""

from __future__ import annotations

import pathlib
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import transport

from .http.test_transport import (
    DEADLINE,
    OK,
    Answer,
    hang,
    proxy_get,
    read,
    respond_with_error,
    serve_responses,
    write,
)
from .test_transport_reauthentication import (
    PLUGIN_SCRIPT,
    UNAUTHORIZED,
    TokenChecker,
    build_exec_plugin_user,
    build_token_file_user,
    write_kubeconfig,
)

FORBIDDEN = respond_with_error(
    403, 'configmaps "x" is forbidden: User "u" cannot patch resource "configmaps"'
)
FORBIDDEN_ANONYMOUS = respond_with_error(
    403, 'version is forbidden: User "system:anonymous" cannot get path "/version"'
)


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch):
    monkeypatch.setattr(transport, "ACCESS_DENIED_PAUSE_SECONDS", 0.05)


@pytest.fixture
def short_retry_time(monkeypatch):
    """Shorten the retries, for a test that waits until they end."""
    monkeypatch.setattr(transport, "ACCESS_DENIED_RETRY_SECONDS", 0.6)


@pytest.mark.parametrize("denial", [UNAUTHORIZED, FORBIDDEN], ids=["unauthorized", "forbidden"])
@pytest.mark.parametrize("act", [read, proxy_get, write])
def test_denied_request_is_retried_when_the_same_request_was_allowed_before(
    denial: Answer, act: Callable[[Kube], object]
) -> None:
    with serve_responses(OK, denial, denial, denial, OK) as kube:
        assert act(kube) == act(kube) == {"good": True}
        assert kube.request_count == 5


@pytest.mark.parametrize("denial, reason", [(UNAUTHORIZED, "unauthorized"), (FORBIDDEN, "forbidden")])
@pytest.mark.usefixtures("short_retry_time")
def test_persistent_denial_is_retried_briefly_and_later_requests_fail_immediately(
    denial: Answer, reason: str
) -> None:
    with serve_responses(OK, *[denial] * 500, deadline=60) as kube:
        read(kube)
        # The first denial is retried for a limited time, the second at most once with new credentials.
        for max_requests in (
            transport.ACCESS_DENIED_RETRY_SECONDS / transport.ACCESS_DENIED_PAUSE_SECONDS + 3,
            2,
        ):
            before = kube.request_count
            with pytest.raises(PcError) as caught:
                read(kube)
            assert caught.value.reason == reason and kube.request_count - before <= max_requests


@pytest.mark.parametrize("act, reason", [(read, "forbidden"), (write, "unreachable")])
def test_denied_request_whose_retry_times_out_is_forbidden_for_a_read_and_unreachable_for_a_write(
    monkeypatch, act, reason
):
    """The write may have been applied, so it must not be reported as denied."""
    monkeypatch.setattr(transport, "ACCESS_DENIED_RETRY_SECONDS", DEADLINE)
    monkeypatch.setattr(transport, "SHORT_ATTEMPT_SECONDS", DEADLINE)
    with serve_responses(OK, FORBIDDEN, hang) as kube:
        act(kube)
        with pytest.raises(PcError) as caught:
            act(kube)
    assert caught.value.reason == reason


def test_denied_api_write_is_not_retried_after_the_request_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    """Another run may have the Lease by then."""
    monkeypatch.setattr(transport, "ACCESS_DENIED_RETRY_SECONDS", 60.0)
    with serve_responses(OK, *[FORBIDDEN] * 500) as kube:
        write(kube)
        with pytest.raises(PcError):
            write(kube)
        assert kube.request_count <= kube.request_timeout / transport.ACCESS_DENIED_PAUSE_SECONDS + 2


def test_denied_request_that_was_never_allowed_is_not_retried() -> None:
    with serve_responses(OK, FORBIDDEN) as kube:
        read(kube)
        with pytest.raises(PcError):
            write(kube)
        assert kube.request_count == 2


# Failing credential plugins

FAIL_ONCE_SCRIPT = """\
import pathlib, sys
here = pathlib.Path(__file__).parent
if (here / "ended").exists():
    (here / "ended").unlink()
    sys.exit("Error loading SSO session: run log-me-in first")
"""


def test_credential_plugin_that_fails_once_during_reauthentication_is_run_again(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(transport, "REAUTHENTICATION_INTERVAL_SECONDS", 0.1)
    server = TokenChecker("one")
    (tmp_path / "token").write_text("one")
    user = build_exec_plugin_user(tmp_path)
    (tmp_path / "login.py").write_text(FAIL_ONCE_SCRIPT + PLUGIN_SCRIPT)
    with serve_responses(server) as connection:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, user))
        assert read(kube) == {"good": True}
        server.token = "two"
        (tmp_path / "token").write_text("two")
        (tmp_path / "ended").touch()
        assert read(kube) == {"good": True}


def test_credential_plugin_that_fails_on_the_first_request_is_run_again(tmp_path: pathlib.Path) -> None:
    (tmp_path / "token").write_text("one")
    user = build_exec_plugin_user(tmp_path)
    (tmp_path / "login.py").write_text(FAIL_ONCE_SCRIPT + PLUGIN_SCRIPT)
    (tmp_path / "ended").touch()
    with serve_responses(FORBIDDEN_ANONYMOUS, OK) as connection:
        assert read(Kube(write_kubeconfig(tmp_path, connection.host, user))) == {"good": True}


def test_hint_for_an_anonymous_request_has_the_error_of_the_credential_plugin(tmp_path: pathlib.Path) -> None:
    user = build_exec_plugin_user(tmp_path)
    (tmp_path / "login.py").write_text('import sys; sys.exit("Error: run log-me-in first")')
    with serve_responses(FORBIDDEN_ANONYMOUS) as connection:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, user))
        with pytest.raises(PcError) as caught:
            read(kube)
    assert "run log-me-in first" in caught.value.hint


def test_empty_token_file_does_not_replace_the_current_token(tmp_path: pathlib.Path) -> None:
    server = TokenChecker("one")
    (tmp_path / "token").write_text("one")
    with serve_responses(server) as connection:
        kube = Kube(write_kubeconfig(tmp_path, connection.host, build_token_file_user(tmp_path)))
        server.token = "two"
        (tmp_path / "token").write_text("")
        with pytest.raises(PcError) as caught:
            write(kube)
        assert caught.value.reason == "unauthorized"
        server.token = "one"
        assert read(kube) == {"good": True}


# Load balancers and gateways


def respond_with_text(
    status: int, text: str = "<html><style>p {}</style><b>Bad gateway</b></html>"
) -> Answer:
    def answer(request: BaseHTTPRequestHandler) -> None:
        request.send_response(status)
        request.send_header("Content-Length", str(len(text)))
        request.end_headers()
        request.wfile.write(text.encode())

    return answer


def test_load_balancer_error_page_is_retried_and_not_taken_for_a_member_response() -> None:
    with serve_responses(respond_with_text(502), respond_with_text(503), OK) as kube:
        assert proxy_get(kube) == {"good": True}


GATEWAY_CASES = [
    (respond_with_text(401), "unauthorized"),
    (respond_with_text(403), "forbidden"),
    (respond_with_text(404), "invalid_object"),
    (respond_with_text(502), "unreachable"),
]


@pytest.mark.parametrize("answer, reason", GATEWAY_CASES)
def test_gateway_error_page_is_reported_with_the_host_and_its_text(answer: Answer, reason: str) -> None:
    with serve_responses(answer) as kube, pytest.raises(PcError) as caught:
        read(kube)
    assert caught.value.reason == reason and f"{kube.host}: Bad gateway" in str(caught.value)


def throttle(request: BaseHTTPRequestHandler, seconds: int = 1) -> None:
    request.send_response(429)
    request.send_header("Retry-After", str(seconds))
    request.send_header("Content-Length", "0")
    request.end_headers()


def test_throttled_request_is_retried_after_the_retry_after_delay() -> None:
    with serve_responses(throttle, OK, deadline=60) as kube:
        started_at = time.monotonic()
        assert read(kube) == {"good": True}
        assert time.monotonic() - started_at >= 0.9 and kube.request_count == 2


def test_repeated_throttling_is_retried_within_the_request_timeout() -> None:
    with serve_responses(*[lambda request: throttle(request, seconds=4)] * 3, OK, deadline=8) as kube:
        assert read(kube) == {"good": True}


EVENT = '{"type":"MODIFIED","object":{}}'
EXPIRED_EVENT = '{"type":"ERROR","object":{"kind":"Status","code":410}}'
WATCH_CASES = [
    ("an object has changed", respond_with_text(200, EVENT), False),
    ("resource version has expired", respond_with_text(200, EXPIRED_EVENT), True),
    ("watch is forbidden", FORBIDDEN, True),
    ("watch is throttled", throttle, True),
    ("watch ends without an event", respond_with_text(200, ""), True),
]


@pytest.mark.parametrize("answer, waits", [c[1:] for c in WATCH_CASES], ids=[c[0] for c in WATCH_CASES])
def test_watch_that_ends_without_a_change_waits_for_the_full_timeout(answer: Answer, waits: bool) -> None:
    with serve_responses(answer) as kube:
        timeout_seconds = 0.3 if waits else 60.0  # a loaded machine must not look like a wait
        started_at = time.monotonic()
        kube.wait_for_change("Pod", "n", "1", timeout_seconds)
        assert (time.monotonic() - started_at >= timeout_seconds) is waits
