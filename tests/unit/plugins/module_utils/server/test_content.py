# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists of records: decoded whatever pieces they arrive in, and compared."""

from __future__ import annotations

import typing as t
from array import array
from collections import Counter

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

from tests.messages import are_distinct, mentions

VALUES = st.lists(st.text(max_size=300), max_size=40)
GOOD = b"grpc-status:0\r\n"


def trailers(words: bytes = GOOD) -> bytes:
    return b"\x80" + len(words).to_bytes(4, "big") + words


def listed(values: t.Iterable[str]) -> bytes:
    return encode_frame(b"".join(encode_string_field(1, value) for value in values)) + trailers()


def streamed(values: t.Iterable[str]) -> bytes:
    """As a list that is streamed arrives: a frame for each record."""
    return b"".join(encode_frame(encode_string_field(1, value)) for value in values) + trailers()


def decode(reply: bytes, size: int = 1 << 16) -> RecordHashes:
    decoder = RecordStreamDecoder()
    for at in range(0, len(reply), size):
        decoder.feed(reply[at : at + size])
    return decoder.finish({})


@given(VALUES, st.integers(1, 50))
def test_a_list_is_the_same_in_any_pieces(values: list[str], size: int) -> None:
    whole = decode(listed(values))
    assert len(whole) == len(values) and len(set(whole)) == len(set(values))
    assert decode(listed(values), size) == whole == decode(streamed(values), size)


@given(st.binary(max_size=200), st.integers(1, 50))
def test_no_bytes_end_in_anything_but_a_list_or_its_error(reply: bytes, size: int) -> None:
    try:
        decode(reply, size)
    except MalformedReply:
        pass


WRONG = [
    ("cut in a record", listed(["a", "b"])[:9], ()),
    ("cut in a header", listed(["a"])[:3], ()),
    ("a record longer than its frame", encode_frame(b"\x0a\x09abc") + trailers(), ()),
    ("another message", encode_frame(b"\x12\x01a") + trailers(), ()),
    ("compressed", b"\x01\0\0\0\x01a", ()),
    ("a length that never ends", encode_frame(b"\x0a" + b"\xff" * 9), ()),
    ("a record of a gigabyte", encode_frame(b"\x0a\x80\x80\x80\x80\x04" + b"x" * 20), (1 << 30,)),
    ("the member fails", trailers(b"grpc-status:13\r\ngrpc-message:no%20store\r\n"), (13, "no store")),
]


def test_what_is_no_list_is_told() -> None:
    messages = []
    for case, reply, facts in WRONG:
        with pytest.raises(MalformedReply) as caught:
            decode(reply)
        assert mentions(caught.value, *facts), case
        messages.append(str(caught.value))
    cut_in_a_record, cut_in_a_header, *others = messages
    assert cut_in_a_record == cut_in_a_header and are_distinct(cut_in_a_record, *others)


@pytest.mark.parametrize("reply", [listed(["a", "b"]), streamed(["a", "b", "c"]), streamed([])])
def test_a_reply_that_is_cut_at_any_byte_is_not_a_complete_list(reply: bytes) -> None:
    for length in range(len(reply)):
        with pytest.raises(MalformedReply):
            decode(reply[:length])


def test_an_empty_list_may_have_its_status_in_the_headers() -> None:
    assert not RecordStreamDecoder().finish({"Grpc-Status": "0"})


def test_a_call_that_fails_says_so_among_the_headers() -> None:
    with pytest.raises(MalformedReply, match="12: unknown"):
        RecordStreamDecoder().finish({"Grpc-Status": "12", "Grpc-Message": "unknown"})


NUMBERS = st.lists(st.integers(0, 60), max_size=60)


@given(NUMBERS, NUMBERS)
def test_what_is_missing_and_what_is_surplus_makes_one_list_of_the_other(
    one: list[int], other: list[int]
) -> None:
    found = diff_hashes(array("Q", one), array("Q", other))
    made = sorted([*(Counter(one) - found.missing + found.surplus).elements()])
    assert made == sorted(other) and bool(found) == (sorted(one) != sorted(other))


def differs(missing: str = "", surplus: str = "") -> RecordDifference:
    return diff_hashes(array("Q", map(ord, missing)), array("Q", map(ord, surplus)))


def test_only_what_lasts_counts() -> None:
    assert intersect_record_differences(differs("abc", "xy"), differs("bcd", "yz")) == differs("bc", "y")


# how the others differ from the leader, which has ten records -> what is said of each; the leader is 1
TOLD = [
    ("all are the same", {2: differs(), 3: differs()}, {1: (10, 0, 0), 2: (10, 0, 0), 3: (10, 0, 0)}),
    ("one lacks two", {2: differs(), 3: differs("ab")}, {1: (10, 0, 0), 2: (10, 0, 0), 3: (10, 2, 0)}),
    (
        "the leader lacks what both others hold",
        {2: differs("", "xy"), 3: differs("", "xyz")},
        {1: (12, 2, 0), 2: (12, 0, 0), 3: (12, 0, 1)},
    ),
    (
        "the leader has the old value of what both others have changed",
        {2: differs("o", "n"), 3: differs("ol", "n")},
        {1: (10, 1, 1), 2: (10, 0, 0), 3: (10, 1, 0)},
    ),
    (
        "both others lack what only the leader has",
        {2: differs("abc"), 3: differs("abd")},
        {1: (10, 0, 0), 2: (10, 3, 0), 3: (10, 3, 0)},
    ),
    ("of two nobody is the odd one", {2: differs("", "x")}, {1: (10, 0, 0), 2: (10, 0, 1)}),
]


@pytest.mark.parametrize("others, wanted", [c[1:] for c in TOLD], ids=[c[0] for c in TOLD])
def test_no_side_is_right_by_its_rank(
    others: dict[int, RecordDifference], wanted: dict[int, tuple[int, int, int]]
) -> None:
    assert build_comparison_result_per_member(10, 1, others) == {
        member: RecordComparison(*told) for member, told in wanted.items()
    }


def test_what_the_leader_alone_holds_was_deleted_where_snapshots_keep_that() -> None:
    two = {2: differs("abc"), 3: differs("abd")}
    told = build_comparison_result_per_member(10, 1, two, keeps_deleted=True)
    assert told == {1: RecordComparison(8, 0, 2), 2: RecordComparison(8, 1), 3: RecordComparison(8, 1)}
    alone = build_comparison_result_per_member(10, 1, {2: differs("ab"), 3: "HTTP 500"}, keeps_deleted=True)
    assert (alone[1], alone[2]) == (RecordComparison(10), RecordComparison(10, 2)), (
        "of two nobody is the odd one"
    )


def test_another_version_of_a_record_is_neither_missing_nor_surplus() -> None:
    changed = differs("n", "o")._replace(stale=True)
    assert build_comparison_result_per_member(10, 1, {2: differs(), 3: changed})[3] == RecordComparison(
        10, stale=1
    )
    odd = build_comparison_result_per_member(10, 1, {2: changed, 3: changed})
    assert odd == {1: RecordComparison(10, stale=1), 2: RecordComparison(10), 3: RecordComparison(10)}, (
        "the leader is behind"
    )
    assert not intersect_record_differences(changed, differs("n", "o")).stale


def test_who_could_not_be_read_is_told_beside_the_others() -> None:
    assert build_comparison_result_per_member(10, 1, {2: "HTTP 500", 3: differs()})[2] == RecordComparison(
        error="HTTP 500"
    )


FEW = st.lists(st.integers(0, 9), max_size=12)


@given(FEW, FEW, st.integers(0, 600), st.integers(0, 600))
def test_what_two_lists_begin_and_end_with_alike_hides_no_difference(
    one: list[int], other: list[int], before: int, after: int
) -> None:
    head, own = (array("Q", [*range(before), *each, *range(after)]) for each in (one, other))
    assert diff_hashes(head, own) == RecordDifference(
        Counter(one) - Counter(other), Counter(other) - Counter(one)
    )
