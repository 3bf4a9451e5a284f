# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What passes by itself while an operation goes on: an API server that knows nobody yet, a program that fails
to log in, a balancer without a server behind it, a watch that is not to be had.
"""

from __future__ import annotations

import pathlib
import time
import typing as t
from http.server import BaseHTTPRequestHandler

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import transport

from .test_login_anew import LOGIN, NO, Server, by_file, by_program, kubeconfig
from .test_transport import DEADLINE, GOOD, Answer, answering, ask, fails, hangs, read, write

WHO = fails(403, 'configmaps "x" is forbidden: User "u" cannot patch resource "configmaps"')
NOBODY = fails(403, 'version is forbidden: User "system:anonymous" cannot get path "/version"')


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch):
    monkeypatch.setattr(transport, "ACCESS_DENIED_PAUSE_SECONDS", 0.05)


@pytest.fixture
def short_retry_time(monkeypatch):
    """Shorten the retries, for a test that waits until they end."""
    monkeypatch.setattr(transport, "ACCESS_DENIED_RETRY_SECONDS", 0.6)


@pytest.mark.parametrize("refusal", [NO, WHO], ids=["who is not known", "who may not"])
@pytest.mark.parametrize("act", [read, ask, write])
def test_who_was_let_in_before_is_let_in_again(refusal: Answer, act: t.Callable[[Kube], object]) -> None:
    with answering(GOOD, refusal, refusal, refusal, GOOD) as kube:
        assert act(kube) == act(kube) == {"good": True}
        assert kube.request_count == 5


@pytest.mark.parametrize("refusal, reason", [(NO, "unauthorized"), (WHO, "forbidden")])
@pytest.mark.usefixtures("short_retry_time")
def test_who_stays_refused_is_told_so_soon_and_then_at_once(refusal: Answer, reason: str) -> None:
    with answering(GOOD, *[refusal] * 500, deadline=60) as kube:
        read(kube)
        # The first refusal is retried for a limited time, the second at most with a new login.
        for most_requests in (
            transport.ACCESS_DENIED_RETRY_SECONDS / transport.ACCESS_DENIED_PAUSE_SECONDS + 3,
            2,
        ):
            before = kube.request_count
            with pytest.raises(PcError) as caught:
                read(kube)
            assert caught.value.reason == reason and kube.request_count - before <= most_requests


@pytest.mark.parametrize("act, reason", [(read, "forbidden"), (write, "unreachable")])
def test_a_last_retry_that_times_out_does_not_hide_a_denied_read(monkeypatch, act, reason):
    """The write may have been applied, so it must not be reported as denied."""
    monkeypatch.setattr(transport, "ACCESS_DENIED_RETRY_SECONDS", DEADLINE)
    monkeypatch.setattr(transport, "SHORT_ATTEMPT_SECONDS", DEADLINE)
    with answering(GOOD, WHO, hangs) as kube:
        act(kube)
        with pytest.raises(PcError) as caught:
            act(kube)
    assert caught.value.reason == reason


def test_no_write_is_repeated_beyond_its_deadline(monkeypatch: pytest.MonkeyPatch) -> None:
    """Another run may have the Lease by then."""
    monkeypatch.setattr(transport, "ACCESS_DENIED_RETRY_SECONDS", 60.0)
    with answering(GOOD, *[WHO] * 500) as kube:
        write(kube)
        with pytest.raises(PcError):
            write(kube)
        assert kube.request_count <= kube.request_timeout / transport.ACCESS_DENIED_PAUSE_SECONDS + 2


def test_another_request_than_the_one_that_was_allowed_is_refused_at_once() -> None:
    with answering(GOOD, WHO) as kube:
        read(kube)
        with pytest.raises(PcError):
            write(kube)
        assert kube.request_count == 2


# A program that logs in, and fails

BROKEN = """\
import pathlib, sys
here = pathlib.Path(__file__).parent
if (here / "ended").exists():
    (here / "ended").unlink()
    sys.exit("Error loading SSO session: run log-me-in first")
"""


def test_a_program_that_fails_once_makes_nobody_anonymous(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(transport, "REAUTHENTICATION_INTERVAL_SECONDS", 0.1)
    server = Server("one")
    (tmp_path / "token").write_text("one")
    user = by_program(tmp_path)
    (tmp_path / "login.py").write_text(BROKEN + LOGIN)
    with answering(server) as there:
        kube = Kube(kubeconfig(tmp_path, there.host, user))
        assert read(kube) == {"good": True}
        server.token = "two"
        (tmp_path / "token").write_text("two")
        (tmp_path / "ended").touch()
        assert read(kube) == {"good": True}


def test_a_program_that_fails_at_the_beginning_is_asked_again(tmp_path: pathlib.Path) -> None:
    (tmp_path / "token").write_text("one")
    user = by_program(tmp_path)
    (tmp_path / "login.py").write_text(BROKEN + LOGIN)
    (tmp_path / "ended").touch()
    with answering(NOBODY, GOOD) as there:
        assert read(Kube(kubeconfig(tmp_path, there.host, user))) == {"good": True}


def test_why_a_program_has_not_logged_in_is_told(tmp_path: pathlib.Path) -> None:
    user = by_program(tmp_path)
    (tmp_path / "login.py").write_text('import sys; sys.exit("Error: run log-me-in first")')
    with answering(NOBODY) as there:
        kube = Kube(kubeconfig(tmp_path, there.host, user))
        with pytest.raises(PcError) as caught:
            read(kube)
    assert "run log-me-in first" in caught.value.hint


def test_a_token_file_that_is_being_written_is_no_login(tmp_path: pathlib.Path) -> None:
    server = Server("one")
    (tmp_path / "token").write_text("one")
    with answering(server) as there:
        kube = Kube(kubeconfig(tmp_path, there.host, by_file(tmp_path)))
        server.token = "two"
        (tmp_path / "token").write_text("")
        with pytest.raises(PcError) as caught:
            write(kube)
        assert caught.value.reason == "unauthorized"
        server.token = "one"
        assert read(kube) == {"good": True}


# Others on the way


def page(status: int, text: str = "<html><style>p {}</style><b>Bad gateway</b></html>") -> Answer:
    def answer(request: BaseHTTPRequestHandler) -> None:
        request.send_response(status)
        request.send_header("Content-Length", str(len(text)))
        request.end_headers()
        request.wfile.write(text.encode())

    return answer


def test_a_balancers_page_is_no_members_answer() -> None:
    with answering(page(502), page(503), GOOD) as kube:
        assert ask(kube) == {"good": True}


GATEWAYS = [
    (page(401), "unauthorized"),
    (page(403), "forbidden"),
    (page(404), "invalid_object"),
    (page(502), "unreachable"),
]


@pytest.mark.parametrize("answer, reason", GATEWAYS)
def test_a_gateways_words_are_told(answer: Answer, reason: str) -> None:
    with answering(answer) as kube, pytest.raises(PcError) as caught:
        read(kube)
    assert caught.value.reason == reason and f"{kube.host}: Bad gateway" in str(caught.value)


def busy(request: BaseHTTPRequestHandler, seconds: int = 1) -> None:
    request.send_response(429)
    request.send_header("Retry-After", str(seconds))
    request.send_header("Content-Length", "0")
    request.end_headers()


def test_a_busy_server_is_asked_again_when_it_wants_to_be() -> None:
    with answering(busy, GOOD, deadline=60) as kube:
        began = time.monotonic()
        assert read(kube) == {"good": True}
        assert time.monotonic() - began >= 0.9 and kube.request_count == 2


def test_a_server_that_stays_busy_is_asked_as_often_as_there_is_time_for() -> None:
    with answering(*[lambda request: busy(request, seconds=4)] * 3, GOOD, deadline=8) as kube:
        assert read(kube) == {"good": True}


EVENT = '{"type":"MODIFIED","object":{}}'
ENDED = '{"type":"ERROR","object":{"kind":"Status","code":410}}'
WATCHES = [
    ("something has changed", page(200, EVENT), False),
    ("its version is forgotten", page(200, ENDED), True),
    ("nobody may watch", WHO, True),
    ("it is busy", busy, True),
    ("it ends without a word", page(200, ""), True),
]


@pytest.mark.parametrize("answer, waits", [c[1:] for c in WATCHES], ids=[c[0] for c in WATCHES])
def test_a_watch_that_ends_at_once_is_no_news(answer: Answer, waits: bool) -> None:
    with answering(answer) as kube:
        timeout_seconds = 0.3 if waits else 60.0  # a loaded machine must not look like a wait
        began = time.monotonic()
        kube.wait_for_change("Pod", "n", "1", timeout_seconds)
        assert (time.monotonic() - began >= timeout_seconds) is waits
