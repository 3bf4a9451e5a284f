# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encoding and parsing of gRPC-web frames, key requests and membership requests. This module does no I/O.

A request that changes something must go to the raft leader. The leader applies it to one raft group after
the other, and does not roll back if a group rejects it. ``parse_write_reply`` parses the leader's reply.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Collection, Iterable, Iterator, Mapping
from urllib.parse import unquote

from ..base.redact import format_safe_excerpt
from ..base.untrusted import parse_non_negative_int
from .profiles import Profile

GRPC_WEB_HEADERS = {"Content-Type": "application/grpc-web+proto", "X-Grpc-Web": "1"}
TRAILER_FRAME_FLAG = 0x80
GRPC_UNIMPLEMENTED = 12  # a gRPC status code


class MalformedReply(ValueError):
    """A member's reply does not have the expected format. The message says what is wrong."""


class NotImplementedByServer(MalformedReply):
    """This release of the server does not have the call."""


class GrpcStatus(t.NamedTuple):
    """The status of a gRPC call. ``code`` is 0 for success, and None if the reply has no status."""

    code: int | None
    message: str


def encode_request_with_string_fields(*strings: str) -> bytes:
    """Return a framed protobuf message whose fields 1, 2, ... are these strings."""
    return encode_frame(b"".join(encode_string_field(field, value) for field, value in enumerate(strings, 1)))


def encode_frame(message: bytes) -> bytes:
    """Wrap a protobuf message in one gRPC-web data frame, which is the body of a request."""
    return b"\0" + len(message).to_bytes(4, "big") + message


def encode_string_field(field: int, value: str) -> bytes:
    """Encode a protobuf string field."""
    return encode_message_field(field, value.encode())


def encode_uint_field(field: int, value: int) -> bytes:
    """Encode a protobuf field that contains an unsigned integer or a boolean."""
    return bytes([field << 3]) + _encode_varint(value)


def encode_message_field(field: int, message: bytes) -> bytes:
    """Encode a protobuf field that contains a nested message, or any other bytes."""
    return bytes([field << 3 | 2]) + _encode_varint(len(message)) + message


def encode_packed_uints_field(field: int, values: Iterable[int]) -> bytes:
    """Encode a packed repeated protobuf field of unsigned integers."""
    return encode_message_field(field, b"".join(map(_encode_varint, values)))


def skip_messages(body: bytes | bytearray, offset: int) -> int:
    """Return where the complete data frames end that follow this offset."""
    while offset + 5 <= len(body) and not body[offset] & TRAILER_FRAME_FLAG:
        if (end := offset + 5 + int.from_bytes(body[offset + 1 : offset + 5], "big")) > len(body):
            break
        offset = end
    return offset


def parse_metadata(headers: Mapping[str, str], body: bytes) -> dict[str, str]:
    """Return a reply's headers and trailers, by their names in lower case."""
    metadata = {name.lower(): value for name, value in headers.items()}
    for flag, frame in _split_frames(body):
        if flag & TRAILER_FRAME_FLAG:
            for line in frame.decode("utf-8", "replace").splitlines():
                name, _colon, value = line.partition(":")
                metadata[name.strip().lower()] = value.strip()
    return metadata


def parse_grpc_status(headers: Mapping[str, str], body: bytes) -> GrpcStatus:
    """Return the gRPC status from the trailers, or from the headers if the reply has no message."""
    metadata = parse_metadata(headers, body)
    message = format_safe_excerpt(unquote(metadata.get("grpc-message", "")))
    return GrpcStatus(parse_non_negative_int(metadata.get("grpc-status", "")), message)


def raise_if_call_failed(status: int, headers: Mapping[str, str], body: bytes) -> None:
    """Raise MalformedReply unless both the HTTP status and the gRPC status report success."""
    if status != 200:
        raise MalformedReply(f"The member answered with HTTP {status}: {format_body_excerpt(body)}.")
    code, message = parse_grpc_status(headers, body)
    if code != 0:
        raise MalformedReply(f"The member answered with grpc-status {code}: {message}")


def extract_first_message(body: bytes) -> bytes:
    """Return the message in the first frame of a reply, after the flag byte and the four length bytes.

    :raises MalformedReply: the reply does not start with a complete, uncompressed data frame.
    """
    if len(body) < 5 or body[0] & TRAILER_FRAME_FLAG:
        raise MalformedReply(
            f"The member's reply ({len(body)} bytes) has no gRPC-web data frame: {format_body_excerpt(body)}."
        )

    compressed = body[0]
    size = int.from_bytes(body[1:5], "big")
    message = body[5 : 5 + size]
    if compressed or len(message) < size:
        raise MalformedReply(
            f"The member's reply ({len(body)} bytes) has a truncated or compressed frame of {size} bytes."
        )
    return message


def decode_first_string_field(message: bytes) -> str:
    """Return protobuf field 1 as a string. Its encoding is the tag 0x0a, a varint length, and the bytes.

    :raises MalformedReply: the field is absent or truncated.
    """
    if not message or message[0] != 0x0A:
        raise MalformedReply(
            "The member's gRPC reply cannot be decoded: it does not have the expected string field."
        )

    size = shift = 0
    for offset in range(1, min(len(message), 11)):
        size |= (message[offset] & 0x7F) << shift
        shift += 7
        if not message[offset] & 0x80:
            value = message[offset + 1 : offset + 1 + size]
            if len(value) < size:
                break
            return value.decode("utf-8", "replace")
    raise MalformedReply("The member's gRPC reply cannot be decoded: its string field is truncated.")


def format_body_excerpt(body: bytes) -> str:
    """Return the start of a reply body, quoted and redacted, for use in an error message."""
    return repr(format_safe_excerpt(body[:80].decode("utf-8", "replace"))) if body else "an empty body"


def _split_frames(body: bytes) -> Iterator[tuple[int, bytes]]:
    offset = 0
    while offset + 5 <= len(body):
        end = offset + 5 + int.from_bytes(body[offset + 1 : offset + 5], "big")
        if end > len(body):
            return  # ignore a truncated frame
        yield body[offset], body[offset + 5 : end]
        offset = end


def _encode_varint(value: int) -> bytes:
    """Encode a protobuf varint: seven bits per byte, lowest first. The high bit marks that more follow."""
    encoded = bytearray()
    while value > 0x7F:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)


_FORWARD_TO_LEADER_PATTERN = re.compile(r"forward request to: Some\(([0-9]+)\)")


class WriteResult(t.NamedTuple):
    """A member's reply to a write. ``leader_id`` is set if the member rejected it and named the leader."""

    acknowledged: bool
    leader_id: int | None
    message: str


def encode_kv_set_request(key: str, value: str) -> bytes:
    """Return the body of a ``Set`` request."""
    return encode_request_with_string_fields(key, value)


def encode_kv_get_or_delete_request(key: str) -> bytes:
    """Return the body of a ``Get`` or ``Delete`` request."""
    return encode_request_with_string_fields(key)


def parse_write_reply(status: int, headers: Mapping[str, str], body: bytes) -> WriteResult:
    """Parse the reply to a write. Only gRPC status 0 counts as an acknowledgement."""
    if status != 200:
        return WriteResult(False, None, f"HTTP {status}: {format_body_excerpt(body)}")
    grpc_status = parse_grpc_status(headers, body)
    leader_match = _FORWARD_TO_LEADER_PATTERN.search(grpc_status.message)
    return WriteResult(
        acknowledged=grpc_status.code == 0,
        leader_id=parse_non_negative_int(leader_match[1]) if leader_match else None,
        message=f"grpc-status {grpc_status.code}: {grpc_status.message}",
    )


def parse_kv_get_reply(status: int, headers: Mapping[str, str], body: bytes) -> str:
    """Return the value in the reply to a ``Get``, or an empty string if the member does not have the key.

    :raises MalformedReply: the call failed, or the reply is not valid.
    """
    raise_if_call_failed(status, headers, body)
    message = extract_first_message(body)
    return decode_first_string_field(message) if message else ""


class GrpcCall(t.NamedTuple):
    """The method path and the framed body of a gRPC request."""

    path: str
    body: bytes


def build_remove_member_request(profile: Profile, member_id: int, voters: Iterable[int]) -> GrpcCall:
    """Return the request that removes a member from the raft membership.

    :param voters: the current voters. Only RobustMQ 0.1, which has a single raft group, needs them.
    """
    if profile.change_membership_path:
        remaining_voters = set(voters) - {member_id}
        return GrpcCall(
            profile.change_membership_path,
            _encode_change_membership_request(remaining_voters, retain_as_learners=False),
        )
    return GrpcCall(profile.leave_cluster_path, encode_frame(encode_uint_field(1, member_id)))


def build_join_cluster_request(
    profile: Profile, member_id: int, address: str, voters: Iterable[int]
) -> GrpcCall:
    """Return the request that finishes adding a member to the cluster.

    At least one raft group must already list the member at ``address``. On RobustMQ 0.1, the request promotes
    a learner to a voter.
    """
    if profile.change_membership_path:
        return GrpcCall(
            profile.change_membership_path,
            _encode_change_membership_request({*voters, member_id}, retain_as_learners=True),
        )
    return GrpcCall(
        profile.join_cluster_path,
        encode_frame(encode_uint_field(1, member_id) + encode_string_field(2, address)),
    )


def build_add_learner_request(profile: Profile, member_id: int, address: str) -> GrpcCall:
    """Return the request that adds a new member as a learner, which receives the data but does not vote.

    Some server versions need this request, because their new members do not ask to join on their own.
    """
    node = encode_string_field(1, address) + encode_uint_field(2, member_id)
    learner = encode_uint_field(1, member_id) + encode_message_field(2, node) + encode_uint_field(3, 0)
    return GrpcCall(profile.add_learner_path, encode_frame(learner))


def _encode_change_membership_request(voters: Collection[int], retain_as_learners: bool) -> bytes:
    """Return the body of ``ChangeMembership``.

    :param retain_as_learners: keep the members that are no longer voters as learners.
    """
    message = encode_packed_uints_field(1, sorted(voters))
    if retain_as_learners:
        message += encode_uint_field(2, 1)
    return encode_frame(message)
