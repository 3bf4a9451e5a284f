# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decoding record lists that arrive in chunks of any size, and comparing the lists of members."""

from __future__ import annotations

from array import array
from collections import Counter
from collections.abc import Iterable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import (
    RecordComparison,
    RecordDifference,
    RecordHashes,
    RecordStreamDecoder,
    build_comparison_result_per_member,
    diff_hashes,
    intersect_record_differences,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import (
    MalformedReply,
    encode_frame,
    encode_string_field,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import are_distinct, mentions

VALUES = st.lists(st.text(max_size=300), max_size=40)
OK_STATUS = b"grpc-status:0\r\n"


def encode_trailers(text: bytes = OK_STATUS) -> bytes:
    return b"\x80" + len(text).to_bytes(4, "big") + text


def encode_list_reply(values: Iterable[str]) -> bytes:
    return encode_frame(b"".join(encode_string_field(1, value) for value in values)) + encode_trailers()


def encode_streamed_reply(values: Iterable[str]) -> bytes:
    """Return a streamed list reply, which has one frame for each record."""
    return b"".join(encode_frame(encode_string_field(1, value)) for value in values) + encode_trailers()


def decode(reply: bytes, size: int = 1 << 16) -> RecordHashes:
    decoder = RecordStreamDecoder()
    for offset in range(0, len(reply), size):
        decoder.feed(reply[offset : offset + size])
    return decoder.finish({})


@given(VALUES, st.integers(1, 50))
def test_record_list_decodes_the_same_for_any_chunk_size(values: list[str], size: int) -> None:
    hashes = decode(encode_list_reply(values))
    assert len(hashes) == len(values) and len(set(hashes)) == len(set(values))
    assert decode(encode_list_reply(values), size) == hashes == decode(encode_streamed_reply(values), size)


@given(st.binary(max_size=200), st.integers(1, 50))
def test_decoding_arbitrary_bytes_as_a_record_list_raises_only_malformed_reply(
    reply: bytes, size: int
) -> None:
    def try_decode(*chunk_size: int) -> object:
        try:
            return decode(reply, *chunk_size)
        except MalformedReply:
            return None

    assert try_decode(size) == try_decode(), "the size of the chunks must not matter"


MALFORMED_REPLIES = [
    ("cut in a record", encode_list_reply(["a", "b"])[:9], ()),
    ("cut in a header", encode_list_reply(["a"])[:3], ()),
    ("a record longer than its frame", encode_frame(b"\x0a\x09abc") + encode_trailers(), ()),
    ("another message type", encode_frame(b"\x12\x01a") + encode_trailers(), ()),
    ("compressed", b"\x01\0\0\0\x01a", ()),
    ("a length that never ends", encode_frame(b"\x0a" + b"\xff" * 9), ()),
    ("a record of a gigabyte", encode_frame(b"\x0a\x80\x80\x80\x80\x04" + b"x" * 20), (1 << 30,)),
    (
        "the member returns an error",
        encode_trailers(b"grpc-status:13\r\ngrpc-message:no%20store\r\n"),
        (13, "no store"),
    ),
]


def test_malformed_record_list_raises_an_error_that_describes_the_defect() -> None:
    messages = []
    for case, reply, facts in MALFORMED_REPLIES:
        with pytest.raises(MalformedReply) as caught:
            decode(reply)
        assert mentions(caught.value, *facts), case
        messages.append(str(caught.value))
    cut_in_a_record, cut_in_a_header, *others = messages
    assert cut_in_a_record == cut_in_a_header and are_distinct(cut_in_a_record, *others)


@pytest.mark.parametrize(
    "reply",
    [encode_list_reply(["a", "b"]), encode_streamed_reply(["a", "b", "c"]), encode_streamed_reply([])],
)
def test_record_list_truncated_at_any_byte_raises_malformed_reply(reply: bytes) -> None:
    for length in range(len(reply)):
        with pytest.raises(MalformedReply):
            decode(reply[:length])


def test_empty_record_list_may_have_its_grpc_status_in_the_headers() -> None:
    assert not RecordStreamDecoder().finish({"Grpc-Status": "0"})


def test_grpc_error_in_the_headers_of_a_record_list_raises_malformed_reply() -> None:
    with pytest.raises(MalformedReply, match="12: unknown"):
        RecordStreamDecoder().finish({"Grpc-Status": "12", "Grpc-Message": "unknown"})


NUMBERS = st.lists(st.integers(0, 60), max_size=60)


@given(NUMBERS, NUMBERS)
def test_applying_the_missing_and_surplus_hashes_to_a_list_yields_the_other_list(
    one: list[int], other: list[int]
) -> None:
    difference = diff_hashes(array("Q", one), array("Q", other))
    rebuilt = sorted([*(Counter(one) - difference.missing + difference.surplus).elements()])
    assert rebuilt == sorted(other) and bool(difference) == (sorted(one) != sorted(other))


def build_difference(missing: str = "", surplus: str = "") -> RecordDifference:
    return diff_hashes(array("Q", map(ord, missing)), array("Q", map(ord, surplus)))


def test_intersecting_record_differences_keeps_only_records_that_differ_in_both() -> None:
    assert intersect_record_differences(
        build_difference("abc", "xy"), build_difference("bcd", "yz")
    ) == build_difference("bc", "y")


# Case id, each follower's difference from the leader, and the expected result for each member.
# The leader is member 1 and has ten records.
COMPARISON_CASES = [
    (
        "all members match",
        {2: build_difference(), 3: build_difference()},
        {1: (10, 0, 0), 2: (10, 0, 0), 3: (10, 0, 0)},
    ),
    (
        "a follower is missing two records",
        {2: build_difference(), 3: build_difference("ab")},
        {1: (10, 0, 0), 2: (10, 0, 0), 3: (10, 2, 0)},
    ),
    (
        "the leader is missing records that both followers have",
        {2: build_difference("", "xy"), 3: build_difference("", "xyz")},
        {1: (12, 2, 0), 2: (12, 0, 0), 3: (12, 0, 1)},
    ),
    (
        "the leader has the old value of a record that both followers changed",
        {2: build_difference("o", "n"), 3: build_difference("ol", "n")},
        {1: (10, 1, 1), 2: (10, 0, 0), 3: (10, 1, 0)},
    ),
    (
        "both followers are missing records that only the leader has",
        {2: build_difference("abc"), 3: build_difference("abd")},
        {1: (10, 0, 0), 2: (10, 3, 0), 3: (10, 3, 0)},
    ),
    (
        "a single follower cannot outvote the leader",
        {2: build_difference("", "x")},
        {1: (10, 0, 0), 2: (10, 0, 1)},
    ),
]


@pytest.mark.parametrize(
    "followers, expected", [c[1:] for c in COMPARISON_CASES], ids=[c[0] for c in COMPARISON_CASES]
)
def test_record_comparison_does_not_assume_that_the_leader_is_correct(
    followers: dict[int, RecordDifference], expected: dict[int, tuple[int, int, int]]
) -> None:
    assert build_comparison_result_per_member(10, 1, followers) == {
        member: RecordComparison(*counts) for member, counts in expected.items()
    }


def test_records_that_both_followers_lack_count_as_leader_surplus_if_snapshots_keep_deleted_records() -> None:
    followers = {2: build_difference("abc"), 3: build_difference("abd")}
    results = build_comparison_result_per_member(10, 1, followers, keeps_deleted=True)
    assert results == {1: RecordComparison(8, 0, 2), 2: RecordComparison(8, 1), 3: RecordComparison(8, 1)}
    with_one_follower = build_comparison_result_per_member(
        10, 1, {2: build_difference("ab"), 3: "HTTP 500"}, keeps_deleted=True
    )
    assert (with_one_follower[1], with_one_follower[2]) == (RecordComparison(10), RecordComparison(10, 2)), (
        "a single follower cannot outvote the leader"
    )


def test_another_version_of_a_record_counts_as_stale_and_not_as_missing_or_surplus() -> None:
    changed = build_difference("n", "o")._replace(stale=True)
    assert build_comparison_result_per_member(10, 1, {2: build_difference(), 3: changed})[
        3
    ] == RecordComparison(10, stale=1)
    results = build_comparison_result_per_member(10, 1, {2: changed, 3: changed})
    assert results == {1: RecordComparison(10, stale=1), 2: RecordComparison(10), 3: RecordComparison(10)}, (
        "the leader is lagging"
    )
    assert not intersect_record_differences(changed, build_difference("n", "o")).stale


def test_record_comparison_reports_the_error_of_an_unreadable_member() -> None:
    assert build_comparison_result_per_member(10, 1, {2: "HTTP 500", 3: build_difference()})[
        2
    ] == RecordComparison(error="HTTP 500")


SHORT_LISTS = st.lists(st.integers(0, 9), max_size=12)


@given(SHORT_LISTS, SHORT_LISTS, st.integers(0, 600), st.integers(0, 600))
def test_diff_of_two_record_hash_lists_is_exact_even_if_they_share_a_long_prefix_and_suffix(
    one: list[int], other: list[int], before: int, after: int
) -> None:
    leader_hashes, member_hashes = (
        array("Q", [*range(before), *each, *range(after)]) for each in (one, other)
    )
    assert diff_hashes(leader_hashes, member_hashes) == RecordDifference(
        Counter(one) - Counter(other), Counter(other) - Counter(one)
    )
