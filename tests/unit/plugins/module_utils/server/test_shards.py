# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shard listings are decoded in every layout of RobustMQ 0.4, and damaged ones are rejected."""

from __future__ import annotations

import contextlib
import struct

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import protocol, shards
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import MalformedReply
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    OffsetRange,
    Shard,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

OK = b"\x80\0\0\0\x0fgrpc-status:0\r\n"


def encode_string(text: str) -> bytes:
    return struct.pack("<Q", len(text)) + text.encode()


def encode_node_ids(*nodes: int) -> bytes:
    return struct.pack(f"<{len(nodes) + 1}Q", len(nodes), *nodes)


def encode_segment(version: str = "0.4.5", status: int = 0) -> bytes:
    """Return segment 7 of a shard on nodes 1 and 101, of which 101 leads and is in sync."""
    replicas = b"".join(
        struct.pack("<QQ", index, node) + encode_string("/d") for index, node in enumerate((1, 101))
    )
    oldest = struct.pack("<IQ", 4, 101) + encode_node_ids(101) + struct.pack("<I", status)
    rest = {
        "0.4.0": oldest,
        "0.4.4": oldest + struct.pack("<IQQ", 5, 6, 0) + encode_node_ids(),
        "0.4.5": encode_node_ids(101) + encode_node_ids() + struct.pack("<IQIQI", 4, 101, 5, 6, status),
    }
    return protocol.encode_message_field(
        1, encode_string("s-0") + struct.pack("<IQ", 7, 2) + replicas + rest[version]
    )


def encode_shard(version: str = "0.4.5", storage: int = 2) -> bytes:
    topic = b"" if version == "0.4.0" else encode_string("orders")
    numbers = struct.pack("<6I", 0, 7, 7, 0, 2, storage)
    return protocol.encode_message_field(
        1, encode_string("uid") + encode_string("s-0") + topic + numbers + b"further settings"
    )


@pytest.mark.parametrize("version, topic", [("0.4.0", "s-0"), ("0.4.4", "orders"), ("0.4.5", "orders")])
def test_shard_listing_is_decoded_in_each_v0_4_layout(version: str, topic: str) -> None:
    expected = Shard("s-0", topic, 7, 101, (1, 101), (101,))
    assert shards.decode_shards([encode_segment(version)], [encode_shard(version)]) == [expected]


def test_segment_status_and_shard_storage_type_are_decoded() -> None:
    assert shards.decode_shards([encode_segment(status=3), encode_segment(status=4)], [encode_shard()]) == []
    assert not shards.decode_shards([encode_segment(status=5)], [encode_shard()])[0].available
    assert shards.decode_shards([encode_segment()], [encode_shard(storage=0)])[0].in_memory
    assert not shards.decode_shards([encode_segment()], [encode_shard(storage=1)])[0].updates_in_sync_replicas


def test_a_segment_without_a_shard_record_is_still_listed() -> None:
    assert [each.topic for each in shards.decode_shards([encode_segment()], [])] == ["s-0"]


@pytest.mark.parametrize(
    "message",
    [
        b"",
        encode_segment(status=6),
        protocol.encode_message_field(1, encode_segment()[2:] + b"\0"),
        protocol.encode_message_field(1, encode_segment()[2:-1]),
        protocol.encode_message_field(1, encode_string("s") + struct.pack("<IQ", 0, 2**63)),
    ],
)
def test_segment_with_an_unknown_layout_is_rejected(message: bytes) -> None:
    with pytest.raises(MalformedReply):
        shards.decode_shards([message], [])


@given(st.integers(0, len(encode_segment())), st.binary(max_size=12))
def test_decoding_a_damaged_shard_listing_raises_only_malformed_reply(position: int, junk: bytes) -> None:
    def damage(data: bytes) -> bytes:
        return data[:position] + junk + data[position + len(junk) :]

    with contextlib.suppress(MalformedReply):
        assert len(shards.decode_shards([damage(encode_segment())], [])) <= 1
    with contextlib.suppress(MalformedReply):
        assert len(shards.decode_shards([encode_segment()], [damage(encode_shard())])) == 1
    with contextlib.suppress(MalformedReply):
        assert isinstance(shards.decode_offsets([junk]), OffsetRange | None)


def test_grpc_stream_is_accepted_only_if_it_ends_with_success() -> None:
    frames = protocol.encode_frame(b"a") + protocol.encode_frame(b"")
    assert shards.split_grpc_reply_into_messages(200, {}, frames + OK) == [b"a", b""]
    for status, body in [(200, frames), (200, frames + OK.replace(b":0", b":2")), (502, frames + OK)]:
        with pytest.raises(MalformedReply):
            shards.split_grpc_reply_into_messages(status, {}, body)


def test_shard_offsets_reply_decodes_to_a_range_or_to_none_if_the_server_does_not_know_the_shard() -> None:
    known = protocol.encode_uint_field(4, 1)
    assert shards.decode_offsets([known]) == OffsetRange(0, 0)
    assert shards.decode_offsets(
        [protocol.encode_uint_field(1, 300) + protocol.encode_uint_field(3, 5) + known]
    ) == OffsetRange(5, 300)
    assert shards.decode_offsets([b""]) is None


def test_formatted_topic_names_are_limited_in_length_and_printable() -> None:
    text = shards.format_topics(["c", "a", "b", "a"], limit=2)
    assert text.startswith("a, b") and mentions(text, 1) and not mentions(text, "c")
    text = shards.format_topics(f"{number}\x1b[2J\n{'x' * 9999}" for number in range(5000))
    assert text.isprintable() and len(text) < 1000
