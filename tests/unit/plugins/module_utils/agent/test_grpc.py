# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's calls, against servers that answer slowly, endlessly or with garbage."""

import contextlib
import socket
import threading
import time
import tracemalloc

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import grpc
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.broker_records import (
    find_leader,
    get_leaders,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties.internal_topics import (
    InternalTopics,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.grpc import (
    CallFailed,
    Endpoint,
    NoAnswer,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.leaders import Leaders
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules.raft_status import (
    METADATA,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import (
    GrpcCall,
    encode_frame,
)

from .agent_process import create_duty, find_free_port
from .fake_members import HANGS, TRAILER, build_stream, set_status

CALL = GrpcCall("/service/Method", encode_frame(b""))
OK, CHUNKED = b"HTTP/1.1 200 OK\r\n\r\n", b"HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n"
SECRET = b"client-secret"
METHODS = {
    "call": lambda endpoint: endpoint.call(CALL, 0.15),
    "stream": lambda endpoint: sum(1 for _record in endpoint.stream(CALL, 0.15)),
    "status": lambda endpoint: endpoint.read_status(0.15),
}
# The start of a reply, the bytes that follow it endlessly, and the pause between them.
BAD_REPLIES = {
    "silent": (b"", b"", 0.01),
    "slow headers": (b"HTTP/1.1 200 OK\r\n", b"x", 0.01),
    "slow body": (OK + b"\0\0\0\1\0\x0a\x7f", b"x", 0.01),
    "endless continue": (b"", b"HTTP/1.1 100 Continue\r\n\r\n", 0),
    "endless HTTP trailers": (CHUNKED + b"0\r\n", b"a: b\r\n", 0),
    "endless gRPC trailers": (OK, b"\xff" * 65536, 0),
    "endless records": (OK, build_stream([b"x" * 60000]).removesuffix(TRAILER), 0),
    "not HTTP": (SECRET + b"\r\n", None, 0),
    "not gRPC": (OK + b"\0\0\0\0\x0d" + SECRET, None, 0),
    "HTTP error": (b"HTTP/1.1 500 -\r\n\r\n" + SECRET, None, 0),
    "gRPC error": (b"HTTP/1.1 200 OK\r\ngrpc-status: 13\r\ngrpc-message: " + SECRET + b"\r\n\r\n", None, 0),
}


@contextlib.contextmanager
def serve(start, repeated, pause_seconds):
    """Yield the address of a server that accepts one connection."""

    def answer():
        with contextlib.suppress(OSError), listener.accept()[0] as connection:
            while not connection.recv(65536).endswith(CALL.body):
                pass
            connection.sendall(start)
            while repeated is not None and not is_done.wait(pause_seconds):
                connection.sendall(repeated)

    is_done = threading.Event()
    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=answer, daemon=True).start()
        try:
            yield f"127.0.0.1:{listener.getsockname()[1]}"
        finally:
            is_done.set()


@pytest.mark.parametrize("method", METHODS)
@pytest.mark.parametrize("reply", BAD_REPLIES)
def test_bad_reply_fails_in_time_with_bounded_memory_and_is_not_quoted(reply, method):
    with serve(*BAD_REPLIES[reply]) as address:
        started_at = time.monotonic()
        tracemalloc.start()
        try:
            with pytest.raises(CallFailed) as failure:
                METHODS[method](Endpoint(address))
            peak_bytes = tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()
    assert time.monotonic() - started_at < 10 and peak_bytes < 1.5 * grpc.MAX_REPLY_BYTES
    assert address in str(failure.value) and SECRET.decode() not in str(failure.value)


def test_refused_list_of_the_admin_api_is_reported_with_its_status():
    with (
        serve(*BAD_REPLIES["HTTP error"]) as address,
        pytest.raises(CallFailed, match="answered with HTTP 500"),
    ):
        list(Endpoint(address).stream_rows("/api/mqtt/client/list", CALL.body))


def test_rejected_call_names_the_status_and_keeps_the_servers_message_apart():
    with (
        serve(*BAD_REPLIES["gRPC error"]) as address,
        pytest.raises(CallFailed, match="grpc-status 13") as failure,
    ):
        Endpoint(address).call(CALL)
    assert SECRET.decode() in failure.value.detail and not isinstance(failure.value, NoAnswer)


@pytest.mark.parametrize(
    "address", ["", "a b", "127.0.0.1:x", "127.0.0.1:99999999999999999999", "127.0.0.1:{}"]
)
def test_invalid_or_closed_address_fails_the_call(address):
    with pytest.raises(CallFailed):
        Endpoint(address.format(find_free_port())).call(CALL)


def test_calls_share_one_dns_query_that_hangs_and_work_when_it_has_ended(servers, monkeypatch):
    queries, is_dns_back, getaddrinfo = [], threading.Event(), socket.getaddrinfo

    def resolve(host, port, **options):
        if options["flags"]:
            return getaddrinfo(host, port, **options)
        queries.append(host)
        is_dns_back.wait()
        return getaddrinfo("127.0.0.1", port, **options)

    endpoint = Endpoint(f"member.svc:{servers[1].server_port}")
    monkeypatch.setattr(socket, "getaddrinfo", resolve)
    with monkeypatch.context() as patch:
        patch.setattr(grpc, "TIMEOUT_SECONDS", 0.02)
        for _call in range(5):
            with pytest.raises(NoAnswer):
                endpoint.read_status()
    assert queries == [b"member.svc"]
    is_dns_back.set()
    assert endpoint.read_status()[METADATA].id == 1


def test_list_without_its_final_status_fails_after_its_records(servers):
    servers[1].replies["Method"] = build_stream([b"a", b"b"]).removesuffix(TRAILER)
    records = []
    with pytest.raises(CallFailed):
        records.extend(Endpoint(f"127.0.0.1:{servers[1].server_port}").stream(CALL))
    assert records == [b"a", b"b"]


def test_leader_is_found_through_any_member_and_only_while_it_answers(servers):
    first, second, third = (f"127.0.0.1:{servers[node].server_port}" for node in servers)
    servers[3].replies["ClusterStatus"] = b"<html>"
    leaders = Leaders([f"127.0.0.1:{find_free_port()}", third, second])
    assert leaders.find(METADATA).address == first and leaders.addresses[0] == second
    with pytest.raises(CallFailed, match="no_leader"):
        leaders.find("other_0")

    servers[1].replies["ClusterStatus"] = HANGS
    with pytest.raises(CallFailed, match="no_leader"):
        leaders.find(METADATA)

    set_status(servers, 2, voters=(2, 3))  # the leader that it names has no address
    with pytest.raises(CallFailed, match="no_leader"):
        leaders.find(METADATA)


def test_a_duty_reads_the_configuration_once_and_asks_the_last_answering_member_first(servers, tmp_path):
    duty, config = create_duty(InternalTopics, tmp_path, find_free_port()), tmp_path / "config.toml"
    second = f"127.0.0.1:{servers[2].server_port}"
    config.write_text(f'{config.read_text()}2 = "{second}"\n')
    leader = find_leader(duty, METADATA).address
    config.unlink()
    assert find_leader(duty, METADATA).address == leader and get_leaders(duty).addresses[0] == second
