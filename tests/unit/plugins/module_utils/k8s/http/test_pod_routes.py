# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to a pod take the proxy or a port-forward, against a local server that offers both."""

from __future__ import annotations

import contextlib
import json
import struct
import threading
import time
import typing as t
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import websocket
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients.pod_stream import (
    open_stream,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import port_forward
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import calls

TIMEOUT_SECONDS = 2.0
POD = ("n", "p")
REFUSED = "dial tcp 10.0.0.1:1: connect: connection refused"
OK = b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nforwarded"
CHUNKED = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nforw\r\n5\r\narded\r\n0\r\n\r\n"


@dataclass
class Scenario:
    """How the two paths behave, and what has arrived on each."""

    proxy: str = "answers"  # or drops, rejects, rejects twice, resets
    forward: str = "answers"  # or hangs, closed, forbidden, kubelet down, answers once
    reply: bytes = OK
    proxied: int = 0
    handshakes: int = 0
    forwarded: list[bytes] = field(default_factory=list)
    ended: threading.Event = field(default_factory=threading.Event)


def encode_frame(channel: int, data: bytes) -> bytes:
    return websocket.ABNF(
        1, opcode=websocket.ABNF.OPCODE_BINARY, mask_value=0, data=bytes([channel]) + data
    ).format()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    scenario: Scenario

    def serve_request(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length") or 0))
        with contextlib.suppress(OSError, EOFError):
            if "/portforward?ports=1" in self.path:
                self.serve_port_forward()
            else:
                self.serve_proxy()

    do_GET = do_POST = serve_request

    def send_body(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def send_status(self, status: int, message: str) -> None:
        self.send_body(
            status, json.dumps({"kind": "Status", "apiVersion": "v1", "message": message}).encode()
        )

    def serve_proxy(self) -> None:
        scenario = self.scenario
        scenario.proxied += 1
        if scenario.proxy == "drops":
            scenario.ended.wait()
        elif scenario.proxy == "rejects" or (scenario.proxy == "rejects twice" and scenario.proxied <= 2):
            self.send_status(503, f"error trying to reach service: {REFUSED}")
        elif scenario.proxy == "resets":
            self.send_status(503, "error trying to reach service: EOF")
        else:
            self.send_body(200, b"proxied")

    def serve_port_forward(self) -> None:
        scenario = self.scenario
        scenario.handshakes += 1
        assert self.headers["Authorization"] == "Bearer k"
        if scenario.forward in ("forbidden", "kubelet down"):
            self.send_status(403 if scenario.forward == "forbidden" else 500, scenario.forward)
            return
        self.close_connection = True
        ports = b"".join(encode_frame(channel, struct.pack("<H", 1)) for channel in (0, 1))
        self.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n" + ports)
        if scenario.forward == "closed":
            self.wfile.write(encode_frame(1, f'error forwarding port 1 to pod "p": {REFUSED}'.encode()))
            scenario.ended.wait()
            return

        def receive(size: int) -> bytes:
            if data := self.rfile.read(size):
                return data
            raise EOFError

        frames, answer_count = websocket.frame_buffer(receive, True), 0
        while True:
            request = frames.recv_frame().data[1:]
            if request.startswith(b"POST") and request.endswith(b"\r\n\r\n"):  # the body has its own frame
                request += frames.recv_frame().data[1:]
            scenario.forwarded.append(request)
            if scenario.forward == "answers once" and answer_count:
                return
            if scenario.forward != "hangs":
                answer_count += 1
                self.wfile.write(encode_frame(0, scenario.reply[:20]) + encode_frame(0, scenario.reply[20:]))
            if not scenario.reply.endswith((b"forwarded", b"0\r\n\r\n")):
                return

    def log_message(self, *_args: t.Any) -> None:
        pass


@contextlib.contextmanager
def serve(scenario: Scenario) -> Iterator[Kube]:
    server = ThreadingHTTPServer(
        ("127.0.0.1", 0), type("ScenarioHandler", (Handler,), {"scenario": scenario})
    )
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    try:
        yield Kube({"host": f"http://127.0.0.1:{server.server_port}", "api_key": "k"}, TIMEOUT_SECONDS)
    finally:
        scenario.ended.set()
        server.shutdown()


def read(kube: Kube) -> bytes:
    return kube.proxy(*POD, 1, "/read").body


def write(kube: Kube) -> bytes:
    return kube.proxy(*POD, 1, "/write", b"value", retry=False).body


def stream(kube: Kube) -> bytes:
    chunks: list[bytes] = []
    assert kube.proxy(*POD, 1, "/list", b"prefix", sink=chunks.append).body == b""
    return b"".join(chunks)


def test_no_port_forward_is_opened_while_the_pod_answers_through_the_api_server_proxy() -> None:
    with serve(scenario := Scenario()) as kube:
        assert [read(kube), write(kube), stream(kube)] == [b"proxied"] * 3
    assert scenario.handshakes == 0


@pytest.mark.parametrize("first", [read, stream])
@pytest.mark.parametrize("reply", [OK, CHUNKED], ids=["with a length", "chunked"])
@pytest.mark.parametrize("proxy", ["drops", "rejects"])
def test_after_the_pod_proxy_is_found_blocked_later_requests_go_straight_to_the_port_forward(
    proxy: str, reply: bytes, first: Callable[[Kube], bytes]
) -> None:
    with serve(scenario := Scenario(proxy, reply=reply)) as kube:
        assert first(kube) == b"forwarded"
        proxied = scenario.proxied
        assert [read(kube), write(kube), stream(kube)] == [b"forwarded"] * 3
        assert scenario.proxied == proxied and scenario.handshakes == 1
        assert sum(request.startswith(b"POST /write") for request in scenario.forwarded) == 1


def test_many_concurrent_requests_share_a_few_port_forwards() -> None:
    with serve(scenario := Scenario()) as kube, ThreadPoolExecutor(32) as pool:
        kube.pod_router.routes.needs_port_forward[POD] = True
        replies = [pool.submit(kube.proxy, *POD, 1, "/read", timeout_seconds=120) for _request in range(32)]
        assert {reply.result().body for reply in replies} == {b"forwarded"}
    assert scenario.handshakes <= port_forward.MAX_BUSY_PER_PORT


def test_pod_proxy_stays_in_use_if_it_failed_only_because_the_pods_port_was_not_open_yet() -> None:
    with serve(Scenario("rejects twice")) as kube:
        assert read(kube) == b"forwarded"
        assert read(kube) == b"proxied"


@pytest.mark.parametrize("proxy", ["drops", "resets"])
def test_write_that_the_pod_proxy_may_have_delivered_fails_without_being_sent_again(proxy: str) -> None:
    with serve(scenario := Scenario(proxy)) as kube, pytest.raises(Unreachable):
        write(kube)
    assert (scenario.proxied, scenario.handshakes) == (1, 0)


def test_write_is_sent_through_a_port_forward_when_the_pod_proxy_cannot_connect_to_the_pod() -> None:
    with serve(scenario := Scenario("rejects")) as kube:
        assert write(kube) == b"forwarded"
    assert len(scenario.forwarded) == 1 and scenario.forwarded[0].endswith(b"\r\n\r\nvalue")


def test_when_a_reused_port_forward_breaks_a_read_is_retried_but_a_write_fails() -> None:
    with serve(scenario := Scenario("rejects", "answers once")) as kube:
        assert [read(kube), read(kube)] == [b"forwarded"] * 2
        proxied = scenario.proxied
        with pytest.raises(Unreachable, match="EOF"):
            write(kube)
    assert (
        sum(request.startswith(b"POST") for request in scenario.forwarded) == 1
        and scenario.proxied == proxied
    )


@pytest.mark.parametrize(
    "proxy, forward, code, inconclusive",
    [
        ("drops", "hangs", "no_answer", None),
        ("rejects", "closed", "port_closed", None),
        ("drops", "closed", "no_answer", "loopback"),
        ("drops", "forbidden", "no_answer", "pods/portforward"),
        ("rejects", "forbidden", "port_closed", "pods/portforward"),
        ("rejects", "kubelet down", "port_closed", "kubelet down"),
    ],
)
def test_pod_unreachable_by_proxy_and_port_forward_fails_within_two_timeouts_with_the_proxys_reason(
    proxy: str, forward: str, code: str, inconclusive: str | None
) -> None:
    with serve(Scenario(proxy, forward)) as kube:
        started_at = time.monotonic()
        reply = calls.send_http_get(kube, *POD, 1, "/read")
        assert time.monotonic() - started_at < 2 * TIMEOUT_SECONDS
    assert isinstance(reply, calls.FailedCall) and reply.failure.reason == code
    recorded = kube.pod_router.routes.inconclusive.get((POD, 1))
    assert recorded is None if inconclusive is None else inconclusive in str(recorded)


def test_a_denied_port_forward_is_requested_only_once() -> None:
    with serve(scenario := Scenario("rejects", "forbidden")) as kube:
        for request in (read, read, write, stream):
            with pytest.raises(Unreachable, match="refused"):
                request(kube)
    assert scenario.handshakes == 1


def test_polling_a_member_that_restarts_does_not_open_a_port_forward_each_time() -> None:
    with serve(scenario := Scenario(forward="closed")) as kube:
        read(kube)
        scenario.proxy = "rejects"
        for request in (read, write):
            with pytest.raises(Unreachable, match="refused"):
                request(kube)
    assert scenario.handshakes == 1


def test_requests_fall_back_to_the_pod_proxy_when_no_port_forward_can_be_opened() -> None:
    with serve(scenario := Scenario(forward="kubelet down")) as kube:
        kube.pod_router.routes.needs_port_forward[POD] = True
        assert [read(kube), read(kube)] == [b"proxied"] * 2
    assert scenario.handshakes == 1


@pytest.mark.parametrize(
    "reply, error",
    [
        (b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nshort", "EOF"),
        (b"\x00not a web server\r\n" * 3, "not HTTP"),
    ],
)
def test_a_damaged_port_forward_response_is_an_error(reply: bytes, error: str) -> None:
    with serve(Scenario(reply=reply)) as kube, pytest.raises(Unreachable, match=error):
        kube.pod_router.routes.needs_port_forward[POD] = True
        read(kube)


def test_oversized_port_forward_response_is_truncated_and_the_next_request_uses_a_new_connection() -> None:
    with serve(scenario := Scenario("rejects")) as kube:
        kube.pod_router.routes.needs_port_forward[POD] = True
        assert kube.proxy(*POD, 1, "/read", max_bytes=4).body == b"forw"
        assert read(kube) == b"forwarded"
    assert scenario.handshakes == 2


def test_a_stream_receives_frames_that_arrive_together_and_then_the_close() -> None:
    with (
        serve(Scenario(forward="answers once")) as kube,
        open_stream(kube, *POD, 1, has_tls=False) as client,
        client.makefile("rb") as reader,
    ):
        client.sendall(b"first")
        assert reader.read(len(OK)) == OK
        client.sendall(b"second")
        assert reader.read() == b""


def test_last_bytes_of_a_stream_reach_the_pod_although_its_answer_was_not_read() -> None:
    with serve(scenario := Scenario()) as kube:
        with open_stream(kube, *POD, 1, has_tls=False) as client:
            client.sendall(b"first")
            client.recv(1)
            client.sendall(b"last")
            client.close()
        deadline = time.monotonic() + 10
        while b"last" not in scenario.forwarded and time.monotonic() < deadline:
            time.sleep(0.01)
    assert scenario.forwarded == [b"first", b"last"]


def test_a_port_forward_is_opened_as_the_impersonated_user(monkeypatch: pytest.MonkeyPatch) -> None:
    """The Kubernetes client's own handshake sends only the token."""
    users: list[str] = []
    serve_port_forward = Handler.serve_port_forward

    def record_user(handler: Handler) -> None:
        users.append(handler.headers["Impersonate-User"])
        serve_port_forward(handler)

    monkeypatch.setattr(Handler, "serve_port_forward", record_user)
    monkeypatch.setenv("K8S_AUTH_IMPERSONATE_USER", "viewer")
    with serve(Scenario("rejects")) as kube:
        assert read(kube) == b"forwarded"
    assert users == ["viewer"]
