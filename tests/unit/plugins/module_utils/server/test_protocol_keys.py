# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's key-value calls: encoding requests, and parsing replies as observed from a real server."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import protocol
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import (
    MalformedReply,
    decode_first_string_field,
    extract_first_message,
    parse_grpc_status,
)
from hypothesis import given
from hypothesis import strategies as st

OK = b"\x80\0\0\0\x0fgrpc-status:0\r\n"
EMPTY = b"\0\0\0\0\0"
FORWARD = "has to forward request to: Some(2), Some(Node { node_id: 2 })"
NO_LEADER = "has to forward request to: None, None"


def test_key_value_requests_are_encoded_as_strings_in_a_grpc_frame() -> None:
    assert protocol.encode_kv_set_request("key", "12") == b"\0\0\0\0\x09\x0a\x03key\x12\x0212"
    assert protocol.encode_kv_get_or_delete_request("k" * 200)[5:8] == b"\x0a\xc8\x01"


WRITE_REPLIES: list[tuple[str, int, dict[str, str], bytes, protocol.WriteResult]] = [
    ("stored", 200, {}, EMPTY + OK, protocol.WriteResult(True, None, "grpc-status 0: ")),
    (
        "stored, with the status among the headers",
        200,
        {"Grpc-Status": "0"},
        b"",
        protocol.WriteResult(True, None, "grpc-status 0: "),
    ),
    (
        "a follower names the leader",
        200,
        {"grpc-status": "13", "grpc-message": FORWARD},
        b"",
        protocol.WriteResult(False, 2, f"grpc-status 13: {FORWARD}"),
    ),
    (
        "a follower names the leader, escaped",
        200,
        {"grpc-status": "13", "grpc-message": "forward%20request%20to:%20Some(3)"},
        b"",
        protocol.WriteResult(False, 3, "grpc-status 13: forward request to: Some(3)"),
    ),
    (
        "no leader",
        200,
        {"grpc-status": "13", "grpc-message": NO_LEADER},
        b"",
        protocol.WriteResult(False, None, f"grpc-status 13: {NO_LEADER}"),
    ),
    (
        "a failure in the trailers",
        200,
        {},
        EMPTY + b"\x80\0\0\0\x10grpc-status:13\r\n",
        protocol.WriteResult(False, None, "grpc-status 13: "),
    ),
    ("no status at all", 200, {}, EMPTY, protocol.WriteResult(False, None, "grpc-status None: ")),
    (
        "the trailers are cut short",
        200,
        {},
        EMPTY + OK[:-3],
        protocol.WriteResult(False, None, "grpc-status None: "),
    ),
    ("not gRPC", 404, {}, b"gone", protocol.WriteResult(False, None, "HTTP 404: 'gone'")),
]


@pytest.mark.parametrize(
    "status, headers, body, expected", [c[1:] for c in WRITE_REPLIES], ids=[c[0] for c in WRITE_REPLIES]
)
def test_write_is_acknowledged_only_by_grpc_status_zero(
    status: int, headers: dict[str, str], body: bytes, expected: protocol.WriteResult
) -> None:
    assert protocol.parse_write_reply(status, headers, body) == expected


def test_get_reply_is_parsed_into_its_value_or_an_empty_string() -> None:
    assert protocol.parse_kv_get_reply(200, {}, b"\0\0\0\0\x04\x0a\x0242" + OK) == "42"
    assert protocol.parse_kv_get_reply(200, {}, EMPTY + OK) == ""


@pytest.mark.parametrize(
    "status, headers, body",
    [
        (500, {}, b""),
        (200, {"grpc-status": "13"}, b""),
        (200, {}, b"\0\0\0\0\x04\x0a\x0242"),
        (200, {"grpc-status": "0"}, b"<html>"),
    ],
    ids=["not 200", "a failure", "no status", "no frame"],
)
def test_failed_get_reply_raises_malformed_reply_instead_of_returning_an_empty_value(
    status: int, headers: dict[str, str], body: bytes
) -> None:
    with pytest.raises(MalformedReply):
        protocol.parse_kv_get_reply(status, headers, body)


@given(st.text(max_size=300))
def test_any_key_in_an_encoded_request_decodes_to_the_same_text(text: str) -> None:
    assert (
        decode_first_string_field(extract_first_message(protocol.encode_kv_get_or_delete_request(text)))
        == text
    )


@given(st.binary(max_size=200), st.integers(0, 600))
def test_write_reply_of_arbitrary_bytes_is_not_acknowledged_without_a_grpc_status(
    body: bytes, status: int
) -> None:
    assert not protocol.parse_write_reply(status, {}, body).acknowledged or b"grpc-status" in body


def test_grpc_error_message_is_truncated_and_stripped_of_terminal_escape_codes() -> None:
    status = parse_grpc_status(
        {"grpc-status": "13", "grpc-message": "gone%1b%5b2J%0aall is well" + "x" * 9999}, b""
    )
    assert status.message.startswith("gone all is well") and len(status.message) < 600
