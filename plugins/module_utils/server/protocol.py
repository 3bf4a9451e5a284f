# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""gRPC and gRPC-Web: frames, messages, and the requests for keys and for membership. Pure.

Requests that change something are for the leader, which goes through the groups one by one and undoes nothing
where one of them refuses. ``written`` understands its answers.
"""

from __future__ import annotations

import re
import typing as t
from urllib.parse import unquote

from ..redact import format_safe_excerpt
from ..untrusted import parse_non_negative_int
from .profiles import Profile

GRPC_WEB_HEADERS = {"Content-Type": "application/grpc-web+proto", "X-Grpc-Web": "1"}
TRAILER_FRAME_FLAG = 0x80
GRPC_UNIMPLEMENTED = 12  # gRPC status


class MalformedReply(ValueError):
    """The answer is not what the profile's server says; the text tells how."""


class NotImplementedByServer(MalformedReply):
    """This release of the server does not have the call."""


class GrpcStatus(t.NamedTuple):
    """How a call ended: ``code`` 0 is success, None where the answer does not say."""

    code: int | None
    message: str


def encode_string_request(*strings: str) -> bytes:
    """A framed message whose fields 1, 2, ... are these strings."""
    return encode_frame(b"".join(encode_string_field(number, each) for number, each in enumerate(strings, 1)))


def encode_frame(message: bytes) -> bytes:
    """The body of a request: one data frame."""
    return b"\0" + len(message).to_bytes(4, "big") + message


def encode_string_field(field: int, value: str) -> bytes:
    """A string field."""
    return _encode_length_delimited_field(field, value.encode())


def encode_uint_field(field: int, value: int) -> bytes:
    """A field with an unsigned number, or a truth value."""
    return bytes([field << 3]) + _encode_varint(value)


def encode_message_field(field: int, message: bytes) -> bytes:
    """A field with a message of its own."""
    return _encode_length_delimited_field(field, message)


def encode_packed_uints_field(field: int, values: t.Iterable[int]) -> bytes:
    """A repeated field of unsigned numbers, packed."""
    return _encode_length_delimited_field(field, b"".join(map(_encode_varint, values)))


def parse_grpc_status(headers: t.Mapping[str, str], body: bytes) -> GrpcStatus:
    """How a call ended stands in the trailers or, where there is no message, among the headers."""
    said = {name.lower(): value for name, value in headers.items()}
    for flag, frame in _split_frames(body):
        if flag & TRAILER_FRAME_FLAG:
            for line in frame.decode("utf-8", "replace").splitlines():
                name, _colon, value = line.partition(":")
                said[name.strip().lower()] = value.strip()

    words = format_safe_excerpt(unquote(said.get("grpc-message", "")))
    return GrpcStatus(parse_non_negative_int(said.get("grpc-status", "")), words)


def extract_first_message(body: bytes) -> bytes:
    """The first data frame of a reply: one flag byte, four bytes of length, the message.

    :raises MalformedReply: there is none.
    """
    if len(body) < 5 or body[0] & TRAILER_FRAME_FLAG:
        raise MalformedReply(f"no gRPC-web data frame in {len(body)} bytes: {format_body_excerpt(body)}")

    compressed = body[0]
    size = int.from_bytes(body[1:5], "big")
    found = body[5 : 5 + size]
    if compressed or len(found) < size:
        raise MalformedReply(f"a frame of {size} bytes, cut short or compressed, in {len(body)}")
    return found


def decode_first_string_field(found: bytes) -> str:
    """Protobuf field 1 as a string: tag 0x0a, the length as a varint, the bytes.

    :raises MalformedReply: there is none.
    """
    if not found or found[0] != 0x0A:
        raise MalformedReply("no string field in the reply")

    size = shift = 0
    for at in range(1, min(len(found), 11)):
        size |= (found[at] & 0x7F) << shift
        shift += 7
        if not found[at] & 0x80:
            said = found[at + 1 : at + 1 + size]
            if len(said) < size:
                break
            return said.decode("utf-8", "replace")
    raise MalformedReply("the reply's string is cut short")


def format_body_excerpt(body: bytes) -> str:
    """The beginning of an answer, for a message."""
    return repr(format_safe_excerpt(body[:80].decode("utf-8", "replace"))) if body else "an empty body"


def _split_frames(body: bytes) -> t.Iterator[tuple[int, bytes]]:
    at = 0
    while at + 5 <= len(body):
        end = at + 5 + int.from_bytes(body[at + 1 : at + 5], "big")
        if end > len(body):
            return  # cut short: what is missing was not said
        yield body[at], body[at + 5 : end]
        at = end


def _encode_length_delimited_field(number: int, data: bytes) -> bytes:
    return bytes([number << 3 | 2]) + _encode_varint(len(data)) + data


def _encode_varint(value: int) -> bytes:
    """Seven bits a byte, the lowest first; the eighth says that more follow."""
    found = bytearray()
    while value > 0x7F:
        found.append(value & 0x7F | 0x80)
        value >>= 7
    found.append(value)
    return bytes(found)


_FORWARD_TO_LEADER_PATTERN = re.compile(r"forward request to: Some\(([0-9]+)\)")


class WriteResult(t.NamedTuple):
    """A member's answer to a write: acknowledged, or not, with the raft id that it names as leader."""

    acknowledged: bool
    leader_id: int | None
    message: str


def encode_set_request(key: str, value: str) -> bytes:
    """Body of ``Set``."""
    return encode_string_request(key, value)


def encode_key_request(key: str) -> bytes:
    """Body of ``Get`` and ``Delete``."""
    return encode_string_request(key)


def parse_write_reply(status: int, headers: t.Mapping[str, str], body: bytes) -> WriteResult:
    """Was it acknowledged? Only a status of 0 says so."""
    if status != 200:
        return WriteResult(False, None, f"HTTP {status}: {format_body_excerpt(body)}")
    ended = parse_grpc_status(headers, body)
    named = _FORWARD_TO_LEADER_PATTERN.search(ended.message)
    return WriteResult(
        acknowledged=ended.code == 0,
        leader_id=parse_non_negative_int(named[1]) if named else None,
        message=f"grpc-status {ended.code}: {ended.message}",
    )


def parse_get_reply(status: int, headers: t.Mapping[str, str], body: bytes) -> str:
    """The value that a ``Get`` brought; empty where the member has none.

    :raises MalformedReply: it is no answer to a ``Get``.
    """
    if status != 200:
        raise MalformedReply(f"HTTP {status}: {format_body_excerpt(body)}")
    ended = parse_grpc_status(headers, body)
    if ended.code != 0:
        raise MalformedReply(f"grpc-status {ended.code}: {ended.message}")
    found = extract_first_message(body)
    return decode_first_string_field(found) if found else ""


class GrpcCall(t.NamedTuple):
    """What is sent to the leader."""

    path: str
    body: bytes


def build_leave_call(profile: Profile, member: int, voters: t.Iterable[int]) -> GrpcCall:
    """Take a member out; ``voters`` are all that the one group of an older server has now."""
    if profile.change_membership_path:
        others = set(voters) - {member}
        return GrpcCall(
            profile.change_membership_path,
            _encode_change_membership_request(others, retain_as_learners=False),
        )
    return GrpcCall(profile.leave_cluster_path, encode_frame(encode_uint_field(1, member)))


def build_join_call(profile: Profile, member: int, address: str, voters: t.Iterable[int]) -> GrpcCall:
    """Finish the join of a member that some group knows at this address; the older server's makes a voter of
    a learner.
    """
    if profile.change_membership_path:
        return GrpcCall(
            profile.change_membership_path,
            _encode_change_membership_request({*voters, member}, retain_as_learners=True),
        )
    return GrpcCall(
        profile.join_cluster_path,
        encode_frame(encode_uint_field(1, member) + encode_string_field(2, address)),
    )


def build_add_learner_call(profile: Profile, member: int, address: str) -> GrpcCall:
    """Make a learner of a member that no group knows, where it does not ask for that itself; it is filled
    meanwhile, and does not vote.
    """
    node = encode_string_field(1, address) + encode_uint_field(2, member)
    learner = encode_uint_field(1, member) + encode_message_field(2, node) + encode_uint_field(3, 0)
    return GrpcCall(profile.add_learner_path, encode_frame(learner))


def _encode_change_membership_request(voters: t.Collection[int], retain_as_learners: bool) -> bytes:
    """:param retain: whoever is no voter any more stays as a learner."""
    wanted = encode_packed_uints_field(1, sorted(voters))
    if retain_as_learners:
        wanted += encode_uint_field(2, 1)
    return encode_frame(wanted)
