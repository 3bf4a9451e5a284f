# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retries and deadlines against an API server that is slow, fails, closes connections or hangs."""

from __future__ import annotations

import contextlib
import gzip
import itertools
import json
import threading
import time
import tracemalloc
import typing as t
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    PcError,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.lookups import read_cluster_domain

Answer = Callable[[BaseHTTPRequestHandler], None]
DEADLINE = 2.0
HANG = threading.Event()  # never set


def respond_with_json(status: int, **body: t.Any) -> Answer:
    data = json.dumps(body).encode()

    def answer(request: BaseHTTPRequestHandler) -> None:
        request.send_response(status)
        request.send_header("Content-Length", str(len(data)))
        request.end_headers()
        request.wfile.write(data)

    return answer


def respond_with_error(status: int, message: str) -> Answer:
    return respond_with_json(status, kind="Status", apiVersion="v1", message=message)


def disconnect(request: BaseHTTPRequestHandler) -> None:
    request.close_connection = True


def hang(request: BaseHTTPRequestHandler) -> None:
    HANG.wait(DEADLINE + 2)


def respond_slowly(request: BaseHTTPRequestHandler) -> None:
    HANG.wait(1)
    OK(request)


def drip_body(request: BaseHTTPRequestHandler) -> None:
    request.send_response(200)
    request.end_headers()
    with contextlib.suppress(OSError):
        for _tenth in range(40):
            request.wfile.write(b" ")
            HANG.wait(0.1)


def stall_after_headers(request: BaseHTTPRequestHandler) -> None:
    HANG.wait(1)
    request.send_response(200)
    request.send_header("Content-Length", "9")
    request.end_headers()
    HANG.wait(DEADLINE + 2)


OK, THROTTLED, SERVER_ERROR = (
    respond_with_json(200, good=True),
    respond_with_error(429, "too many"),
    respond_with_error(500, "etcdserver: timed out"),
)
REFUSED = respond_with_error(
    503, "error trying to reach service: dial tcp 10.0.0.1:1: connect: connection refused"
)


@contextlib.contextmanager
def serve_responses(*answers: Answer, deadline: float = DEADLINE) -> Iterator[Kube]:
    """Yield a client for a local server that cycles through the given responses."""
    responses = itertools.cycle(answers)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def answer(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length") or 0))
            next(responses)(self)

        do_GET = do_POST = do_PATCH = answer

        def log_message(self, *_args: t.Any) -> None:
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


def proxy_get(kube: Kube) -> object:
    return json.loads(kube.proxy("n", "p", 1, "/x").body)


def stream(kube: Kube) -> object:
    pieces: list[bytes] = []
    kube.proxy("n", "p", 1, "/x", b"request", sink=pieces.append)
    return json.loads(b"".join(pieces))


IDLE_CONNECTION_CLOSED = respond_with_error(
    503, "error trying to reach service: http: server closed idle connection"
)


def write(kube: Kube) -> object:
    return kube.apply({"kind": "ConfigMap", "metadata": {"name": "x", "namespace": "n"}})


# Case, request, the server's responses, expected number of requests, expected error text (empty: success).
CASES: list[tuple[str, Callable[[Kube], object], list[Answer], int, str]] = [
    ("successful read", read, [OK], 1, ""),
    ("slow response", read, [respond_slowly], 1, ""),
    (
        "read is retried after failures",
        read,
        [THROTTLED, disconnect, SERVER_ERROR, THROTTLED, disconnect, disconnect, OK],
        7,
        "",
    ),
    (
        "proxy request is retried after failures",
        proxy_get,
        [THROTTLED, disconnect, SERVER_ERROR, respond_with_error(504, "timeout"), OK],
        5,
        "",
    ),
    ("read retries are limited", read, [SERVER_ERROR], 10, "etcdserver"),
    ("throttled write is retried", write, [THROTTLED, THROTTLED, OK], 3, ""),
    ("write is not retried after a server error", write, [SERVER_ERROR], 1, "etcdserver"),
    ("write is not retried after a disconnect", write, [disconnect], 1, "http://127.0.0.1"),
    ("closed port is retried once", proxy_get, [REFUSED], 2, "refused"),
    (
        "stream is retried on a new connection",
        stream,
        [IDLE_CONNECTION_CLOSED, IDLE_CONNECTION_CLOSED, OK],
        3,
        "",
    ),
    ("stream retries are limited", stream, [IDLE_CONNECTION_CLOSED], 4, "idle connection"),
    ("missing pod is not retried", proxy_get, [respond_with_error(404, "pods not found")], 1, "not found"),
    ("error response of a member is returned", proxy_get, [respond_with_json(503, good=True)], 1, ""),
    (
        "an expired token ends a read at once",
        read,
        [respond_with_error(401, "Unauthorized")],
        1,
        "Unauthorized",
    ),
    (
        "an expired token ends a proxy request at once",
        proxy_get,
        [respond_with_error(401, "Unauthorized")],
        1,
        "Unauthorized",
    ),
    ("read hangs", read, [hang], 1, "timed out"),
    ("proxy request hangs", proxy_get, [hang], 1, "timed out"),
    ("read hangs after a failure", read, [SERVER_ERROR, hang], 2, "timed out"),
    ("response stalls after the headers", proxy_get, [stall_after_headers], 1, "timed out"),
    ("body arrives too slowly", proxy_get, [drip_body], 1, "p:1/x"),
]


@pytest.mark.parametrize(
    "act, answers, request_count, failure", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_requests_are_retried_only_when_safe_and_end_within_the_deadline(
    act: Callable[[Kube], object], answers: list[Answer], request_count: int, failure: str
) -> None:
    with serve_responses(*answers) as kube:
        started = time.monotonic()
        if failure:
            with pytest.raises(PcError, match=failure) as caught:
                act(kube)
            assert caught.value.reason == ("unauthorized" if failure == "Unauthorized" else "unreachable")
        else:
            assert act(kube) == {"good": True}
        assert time.monotonic() - started < 2 * DEADLINE
        assert kube.request_count == request_count


MAX_BYTES = 1 << 20


def test_unrequested_gzip_response_of_a_member_is_not_decompressed() -> None:
    """One compressed megabyte could expand to a thousand."""
    compressed = gzip.compress(bytes(20 * MAX_BYTES))

    def send_gzip_bomb(request: BaseHTTPRequestHandler) -> None:
        request.send_response(200)
        request.send_header("Content-Encoding", "gzip")
        request.send_header("Content-Length", str(len(compressed)))
        request.end_headers()
        request.wfile.write(compressed)

    with serve_responses(send_gzip_bomb) as kube:
        tracemalloc.start()
        try:
            assert kube.proxy("n", "p", 1, "/x", max_bytes=MAX_BYTES).body == compressed
            _now, peak = tracemalloc.get_traced_memory()
        finally:
            tracemalloc.stop()
    assert peak < 4 * MAX_BYTES


def test_rejected_token_is_reported_as_unauthorized_with_a_hint() -> None:
    for act in (read, proxy_get, write):
        with (
            serve_responses(respond_with_error(401, "Unauthorized")) as kube,
            pytest.raises(PcError) as caught,
        ):
            act(kube)
        assert (
            caught.value.reason == "unauthorized" and rest.CREDENTIALS_REJECTED_MESSAGE in caught.value.hint
        )


def test_requests_that_hang_on_members_do_not_delay_other_api_requests() -> None:
    """Seven members hang on three requests each, while twenty other requests are sent."""
    arrived, released = threading.Semaphore(0), threading.Event()

    def hang_until_released(request: BaseHTTPRequestHandler) -> None:
        arrived.release()
        released.wait()
        OK(request)

    answers = [*[hang_until_released] * 21, *[OK] * 20]
    with serve_responses(*answers, deadline=60) as kube, ThreadPoolExecutor(len(answers)) as pool:
        try:
            hung = [pool.submit(proxy_get, kube) for _request in range(21)]
            assert all(arrived.acquire(timeout=60) for _request in hung)
            others = [pool.submit(read, kube) for _request in range(20)]
            assert [other.result() for other in others] == [{"good": True}] * 20
            assert not any(future.done() for future in hung)
        finally:
            released.set()


def test_api_request_reports_the_earlier_disconnect_when_its_last_retry_times_out():
    def disconnect_late(request):
        time.sleep(DEADLINE - 0.9)
        disconnect(request)

    with serve_responses(disconnect_late, hang) as kube, pytest.raises(Unreachable) as caught:
        read(kube)
    assert "timed out" not in str(caught.value)


def test_every_one_of_many_hanging_requests_times_out() -> None:
    with serve_responses(hang) as kube, ThreadPoolExecutor(21) as pool:
        futures = [pool.submit(proxy_get, kube) for _request in range(21)]
        for error in (future.exception() for future in futures):
            assert isinstance(error, Unreachable) and "timed out" in str(error)


DOMAINS = [
    ([respond_with_json(200, kubeletconfig={"clusterDomain": "Corp.internal."})], "corp.internal"),
    ([respond_with_json(200, kubeletconfig={})], ""),
    ([respond_with_json(200, kubeletconfig="x")], ""),
    ([respond_with_error(403, 'User "u" cannot get resource "nodes/proxy"')], ""),
    ([disconnect], ""),
]


@pytest.mark.parametrize("answers, domain", DOMAINS)
def test_cluster_domain_is_read_from_the_kubelet_config_or_is_empty(
    answers: list[Answer], domain: str
) -> None:
    with serve_responses(*answers) as kube:
        assert read_cluster_domain(kube, [{"metadata": {"name": "node"}}]) == domain
        assert read_cluster_domain(kube, []) == ""


def test_object_defaults_are_injected_into_created_and_applied_objects(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    sent = []
    kube = Kube({"host": "http://127.0.0.1:9", "api_key": "k"})
    monkeypatch.setattr(
        kube, "_request_json", lambda _method, _path, _description, body, **_options: sent.append(body)
    )
    kube.inject_defaults = lambda obj: {**obj, "worn": True}
    kube.create({"kind": "ConfigMap", "metadata": {"name": "x", "namespace": "n"}})
    write(kube)
    assert [each["worn"] for each in sent] == [True, True]
