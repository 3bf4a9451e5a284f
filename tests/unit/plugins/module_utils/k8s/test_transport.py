# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An API server that is slow, fails, cuts connections or hangs: what is repeated, and that nothing outlasts
the deadline.
"""

from __future__ import annotations

import contextlib
import gzip
import itertools
import json
import threading
import time
import tracemalloc
import typing as t
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import PcError, Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.lookups import read_cluster_domain

Answer = t.Callable[[BaseHTTPRequestHandler], None]
DEADLINE = 2.0
HANG = threading.Event()  # never set


def says(status: int, **body: t.Any) -> Answer:
    data = json.dumps(body).encode()

    def answer(request: BaseHTTPRequestHandler) -> None:
        request.send_response(status)
        request.send_header("Content-Length", str(len(data)))
        request.end_headers()
        request.wfile.write(data)

    return answer


def fails(status: int, message: str) -> Answer:
    return says(status, kind="Status", apiVersion="v1", message=message)


def cuts(request: BaseHTTPRequestHandler) -> None:
    request.close_connection = True


def hangs(request: BaseHTTPRequestHandler) -> None:
    HANG.wait(DEADLINE + 2)


def slow(request: BaseHTTPRequestHandler) -> None:
    HANG.wait(1)
    GOOD(request)


def drips(request: BaseHTTPRequestHandler) -> None:
    request.send_response(200)
    request.end_headers()
    with contextlib.suppress(OSError):
        for _tenth in range(40):
            request.wfile.write(b" ")
            HANG.wait(0.1)


def stalls(request: BaseHTTPRequestHandler) -> None:
    HANG.wait(1)
    request.send_response(200)
    request.send_header("Content-Length", "9")
    request.end_headers()
    HANG.wait(DEADLINE + 2)


GOOD, BUSY, BROKEN = says(200, good=True), fails(429, "too many"), fails(500, "etcdserver: timed out")
REFUSED = fails(503, "error trying to reach service: dial tcp 10.0.0.1:1: connect: connection refused")


@contextlib.contextmanager
def answering(*answers: Answer, deadline: float = DEADLINE) -> t.Iterator[Kube]:
    """A connection to a server that gives these answers in turn, over and over."""
    turns = itertools.cycle(answers)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def answer(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length") or 0))
            next(turns)(self)

        do_GET = do_POST = do_PATCH = answer

        def log_message(self, *_given: t.Any) -> None:
            pass

    class Server(ThreadingHTTPServer):
        request_queue_size = 128

    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    try:
        kube = Kube({"host": f"http://127.0.0.1:{server.server_port}", "api_key": "k"}, deadline)
        kube.pod_router.routes.unavailable_by_namespace["n"] = "this server has only the pod proxy"
        yield kube
    finally:
        server.shutdown()


def read(kube: Kube) -> object:
    return kube.read_server_version()


def ask(kube: Kube) -> object:
    return json.loads(kube.proxy("n", "p", 1, "/x").body)


def stream(kube: Kube) -> object:
    pieces: list[bytes] = []
    kube.proxy("n", "p", 1, "/x", b"request", sink=pieces.append)
    return json.loads(b"".join(pieces))


STALE = fails(503, "error trying to reach service: http: server closed idle connection")


def write(kube: Kube) -> object:
    return kube.apply({"kind": "ConfigMap", "metadata": {"name": "x", "namespace": "n"}})


# what is done, the server's answers, requests that it takes, and the failure if there is one
CASES: list[tuple[str, t.Callable[[Kube], object], list[Answer], int, str]] = [
    ("a good answer", read, [GOOD], 1, ""),
    ("a slow one", read, [slow], 1, ""),
    ("a read goes on through failures", read, [BUSY, cuts, BROKEN, BUSY, cuts, cuts, GOOD], 7, ""),
    ("so does a question", ask, [BUSY, cuts, BROKEN, fails(504, "timeout"), GOOD], 5, ""),
    ("but not for ever", read, [BROKEN], 10, "etcdserver"),
    ("a write that was turned away is sent again", write, [BUSY, BUSY, GOOD], 3, ""),
    ("one that may have been heard is not", write, [BROKEN], 1, "etcdserver"),
    ("nor one that was cut", write, [cuts], 1, "http://127.0.0.1"),
    ("a closed port is asked once more", ask, [REFUSED], 2, "refused"),
    ("a list is asked for again on a new connection", stream, [STALE, STALE, GOOD], 3, ""),
    ("but only a few times", stream, [STALE], 4, "idle connection"),
    ("a missing pod is not", ask, [fails(404, "pods not found")], 1, "not found"),
    ("a member's own failure is its answer", ask, [says(503, good=True)], 1, ""),
    ("an expired token ends a read at once", read, [fails(401, "Unauthorized")], 1, "Unauthorized"),
    ("and a question", ask, [fails(401, "Unauthorized")], 1, "Unauthorized"),
    ("hanging", read, [hangs], 1, "timed out"),
    ("hanging under a question", ask, [hangs], 1, "timed out"),
    ("hanging after a failure", read, [BROKEN, hangs], 2, "timed out"),
    ("stalling after the head", ask, [stalls], 1, "timed out"),
    ("dripping", ask, [drips], 1, "p:1/x"),
]


@pytest.mark.parametrize("act, answers, requests, failure", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_patience(
    act: t.Callable[[Kube], object], answers: list[Answer], requests: int, failure: str
) -> None:
    with answering(*answers) as kube:
        started = time.monotonic()
        if failure:
            with pytest.raises(PcError, match=failure) as caught:
                act(kube)
            assert caught.value.reason == ("unauthorized" if failure == "Unauthorized" else "unreachable")
        else:
            assert act(kube) == {"good": True}
        assert time.monotonic() - started < 2 * DEADLINE
        assert kube.request_count == requests


LIMIT = 1 << 20


def test_what_a_member_compresses_unasked_is_never_unpacked() -> None:
    """Of a megabyte it could make a thousand."""
    packed = gzip.compress(bytes(20 * LIMIT))

    def bomb(request: BaseHTTPRequestHandler) -> None:
        request.send_response(200)
        request.send_header("Content-Encoding", "gzip")
        request.send_header("Content-Length", str(len(packed)))
        request.end_headers()
        request.wfile.write(packed)

    with answering(bomb) as kube:
        tracemalloc.start()
        try:
            assert kube.proxy("n", "p", 1, "/x", max_bytes=LIMIT).body == packed
            _now, peak = tracemalloc.get_traced_memory()
        finally:
            tracemalloc.stop()
    assert peak < 4 * LIMIT


def test_an_expired_token_is_called_that() -> None:
    for act in (read, ask, write):
        with answering(fails(401, "Unauthorized")) as kube, pytest.raises(PcError) as caught:
            act(kube)
        assert (
            caught.value.reason == "unauthorized" and rest.CREDENTIALS_REJECTED_MESSAGE in caught.value.hint
        )


def test_hanging_members_do_not_hold_up_the_others() -> None:
    """Seven members hang at three questions each, while twenty other questions are asked."""
    arrived, released = threading.Semaphore(0), threading.Event()

    def hangs_until_released(request: BaseHTTPRequestHandler) -> None:
        arrived.release()
        released.wait()
        GOOD(request)

    answers = [*[hangs_until_released] * 21, *[GOOD] * 20]
    with answering(*answers, deadline=60) as kube, ThreadPoolExecutor(len(answers)) as pool:
        try:
            hung = [pool.submit(ask, kube) for _question in range(21)]
            assert all(arrived.acquire(timeout=60) for _question in hung)
            others = [pool.submit(read, kube) for _question in range(20)]
            assert [other.result() for other in others] == [{"good": True}] * 20
            assert not any(question.done() for question in hung)
        finally:
            released.set()


def test_a_last_attempt_that_runs_out_of_time_does_not_hide_the_earlier_failure():
    def cuts_late(request):
        time.sleep(DEADLINE - 0.9)
        cuts(request)

    with answering(cuts_late, hangs) as kube, pytest.raises(Unreachable) as caught:
        read(kube)
    assert "timed out" not in str(caught.value)


def test_every_one_of_many_hanging_requests_times_out() -> None:
    with answering(hangs) as kube, ThreadPoolExecutor(21) as pool:
        questions = [pool.submit(ask, kube) for _question in range(21)]
        for error in (question.exception() for question in questions):
            assert isinstance(error, Unreachable) and "timed out" in str(error)


DOMAINS = [
    ([says(200, kubeletconfig={"clusterDomain": "Corp.internal."})], "corp.internal"),
    ([says(200, kubeletconfig={})], ""),
    ([says(200, kubeletconfig="x")], ""),
    ([fails(403, 'User "u" cannot get resource "nodes/proxy"')], ""),
    ([cuts], ""),
]


@pytest.mark.parametrize("answers, domain", DOMAINS)
def test_the_domain_of_pods_is_the_kubelets_or_not_known(answers: list[Answer], domain: str) -> None:
    with answering(*answers) as kube:
        assert read_cluster_domain(kube, [{"metadata": {"name": "node"}}]) == domain
        assert read_cluster_domain(kube, []) == ""


def test_all_that_is_made_is_dressed(monkeypatch: pytest.MonkeyPatch) -> None:
    sent = []
    kube = Kube({"host": "http://127.0.0.1:9", "api_key": "k"})
    monkeypatch.setattr(
        kube, "_request_json", lambda _method, _path, _doing, body, **_more: sent.append(body)
    )
    kube.inject_defaults = lambda obj: {**obj, "worn": True}
    kube.create({"kind": "ConfigMap", "metadata": {"name": "x", "namespace": "n"}})
    write(kube)
    assert [each["worn"] for each in sent] == [True, True]
