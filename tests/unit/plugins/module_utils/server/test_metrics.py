# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing a member's replies. Invalid bytes never count as healthy and never cause a traceback."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import metrics, protocol
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given
from hypothesis import strategies as st

CONTRACT, V0_1 = PROFILES["contract"], PROFILES["v0_1"]
METRICS = {
    "id": 1,
    "state": "Leader",
    "current_term": 3,
    "current_leader": 1,
    "last_log_index": 9,
    "last_applied": {"index": 8, "leader_id": {"term": 3, "node_id": 1}},
    "membership_config": {
        "membership": {"configs": [[1, 2, 3]], "nodes": {"1": {"node_id": 1, "rpc_addr": "a:1228"}}}
    },
    "millis_since_quorum_ack": 4,
    "running_state": {"Ok": None},
}


def encode_reply(text: str) -> bytes:
    data = text.encode()
    size, varint = len(data), b""
    while True:
        size, low = size >> 7, size & 0x7F
        varint += bytes([low | (0x80 if size else 0)])
        if not size:
            break
    message = b"\x0a" + varint + data
    trailer = b"grpc-status:0\r\n"
    return (
        b"\0"
        + len(message).to_bytes(4, "big")
        + message
        + b"\x80"
        + len(trailer).to_bytes(4, "big")
        + trailer
    )


READINESS_CASES = [
    ("ready", 200, b'{"status":"ready","checks":["raft_ok","cluster_ok","storage_ok"]}', True, ""),
    ("raft is not ready", 503, b'{"status":"not_ready","reason":"raft_not_ready"}', False, "raft_not_ready"),
    (
        "peers are disconnected",
        503,
        b'{"status":"not_ready","reason":"cluster_disconnected"}',
        False,
        "cluster_disconnected",
    ),
    ("storage error", 503, b'{"status":"not_ready","reason":"storage_error"}', False, "storage_error"),
    ("an unknown reason", 503, b'{"status":"not_ready","reason":"bored"}', False, "garbled"),
    ("a reason of another type", 503, b'{"status":"not_ready","reason":["storage_error"]}', False, "garbled"),
    ("503 with status ready", 503, b'{"status":"ready"}', False, "garbled"),
    ("200 with status not_ready", 200, b'{"status":"not_ready","reason":"storage_error"}', False, "garbled"),
    ("200 with a list", 200, b'["ready"]', False, "garbled"),
    ("200 with an empty body", 200, b"", False, "garbled"),
    ("200 with HTML", 200, b"<html>ready</html>", False, "garbled"),
    ("a redirect", 302, b"", False, "garbled"),
]


@pytest.mark.parametrize(
    "status, body, ok, reason", [c[1:] for c in READINESS_CASES], ids=[c[0] for c in READINESS_CASES]
)
def test_readiness_reply_is_parsed_into_a_ready_flag_and_a_reason(
    status: int, body: bytes, ok: bool, reason: str
) -> None:
    result = metrics.parse_readiness_reply(status, body)
    assert (result.ok, result.reason) == (ok, reason)


@pytest.mark.parametrize("reason", sorted(metrics.NOT_ALIVE_REASONS))
def test_liveness_reply_of_a_dead_member_gives_the_reason(reason: str) -> None:
    assert (
        metrics.parse_liveness_reply(500, json.dumps({"status": "dead", "reason": reason}).encode()).reason
        == reason
    )
    assert metrics.parse_liveness_reply(200, b'{"status":"alive","uptime":3}').ok


def test_raft_metrics_parse_to_the_same_result_whether_keyed_by_raft_group_or_in_the_v0_1_format() -> None:
    new = metrics.parse_raft_status_reply(
        CONTRACT, 200, {}, encode_reply(json.dumps({"metadata_0": METRICS}))
    )
    old = metrics.parse_raft_status_reply(V0_1, 200, {}, encode_reply(json.dumps(METRICS)))
    assert new["metadata_0"] == old["placement_center"]
    assert new["metadata_0"].voters == (frozenset({1, 2, 3}),) and new["metadata_0"].applied == 8


MALFORMED_REPLIES: list[tuple[str, int, dict[str, str], bytes]] = [
    ("an HTTP error", 500, {}, encode_reply("{}")),
    (
        "a gRPC error in the headers",
        200,
        {"Grpc-Status": "13", "grpc-message": "has to forward request to"},
        b"",
    ),
    ("an empty body", 200, {}, b""),
    ("only a trailer", 200, {}, b"\x80\0\0\0\0"),
    ("a frame cut short", 200, {}, encode_reply(json.dumps({"g": METRICS}))[:40]),
    ("no group", 200, {}, encode_reply("{}")),
    ("a group that is a string", 200, {}, encode_reply('{"g": "Leader"}')),
    ("no JSON", 200, {}, encode_reply("Leader")),
]


@pytest.mark.parametrize(
    "status, headers, body", [c[1:] for c in MALFORMED_REPLIES], ids=[c[0] for c in MALFORMED_REPLIES]
)
def test_raft_status_reply_without_metrics_raises_malformed_reply(
    status: int, headers: dict[str, str], body: bytes
) -> None:
    with pytest.raises(protocol.MalformedReply):
        metrics.parse_raft_status_reply(CONTRACT, status, headers, body)


@given(st.integers(100, 599), st.binary(max_size=300))
def test_arbitrary_bytes_are_never_parsed_as_a_healthy_reply(status: int, body: bytes) -> None:
    assert not metrics.parse_readiness_reply(status, body).ok
    assert not metrics.parse_liveness_reply(status, body).ok
    try:
        metrics.parse_raft_status_reply(CONTRACT, status, {}, body)
    except protocol.MalformedReply:
        return
    raise AssertionError(f"{body!r} was read as raft metrics")


JSON_VALUES: st.SearchStrategy[t.Any] = st.recursive(
    st.none() | st.booleans() | st.integers(-5, 5) | st.floats() | st.text(max_size=5),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(st.sampled_from([*METRICS, "Ok", "index", "membership"]), inner, max_size=5)
    ),
    max_leaves=20,
)


@given(JSON_VALUES)
def test_parsing_raft_metrics_of_any_json_shape_raises_only_malformed_reply(reply: t.Any) -> None:
    try:
        groups = metrics.parse_raft_status_reply(CONTRACT, 200, {}, encode_reply(json.dumps({"g": reply})))
    except protocol.MalformedReply as error:
        assert str(error)
    else:
        assert list(groups) == ["g"] and isinstance(reply, dict)
