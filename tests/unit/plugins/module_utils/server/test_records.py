# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of brokers are compared, and what differs between healthy members raises no alarm."""

from __future__ import annotations

import itertools
import typing as t
from array import array
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import HttpResponse
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    calls,
    content,
    protocol,
    records,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

V0_4 = PROFILES["v0_4"]
NOW = 1_800_000_000
Records: t.TypeAlias = "list[bytes] | Callable[[], list[bytes]]"


def encode(*fields: str | int | bytes) -> bytes:
    """Return bincode: strings with their length, numbers in 64 bits, bytes as they are."""
    parts = []
    for each in fields:
        if isinstance(each, str):
            parts.append(len(each).to_bytes(8, "little") + each.encode())
        else:
            parts.append(each.to_bytes(8, "little") if isinstance(each, int) else each)
    return b"".join(parts)


def encode_topic(name: str, shards: Iterable[str] = "a", is_deleted: bool = False) -> bytes:
    return encode(f"id-{name}", "default", name, *shards, bytes([is_deleted]), 1)


def encode_session(client: str, is_persistent: bool = True, will_delay: bytes = b"\0") -> bytes:
    return encode("default", client, 60, b"\1", will_delay, 1, bytes([is_persistent]), b"\0\0\0\0")


def encode_subscription(client: str, topic_filter: str, created: int = 1) -> bytes:
    return encode("default", client, topic_filter, 7, created)


def encode_offset(value: int) -> bytes:
    return protocol.encode_string_field(2, "shard") + protocol.encode_uint_field(3, value)


class FakeMember:
    """A fake member that returns the records given for each gRPC method.

    ``GetPrefix`` returns records only for a prefix that ends with a slash.
    """

    def __init__(self, **lists: Records) -> None:
        self.lists = lists
        self.offset_requests = 0

    def answer(self, _port: int, path: str, body: bytes, *_headers: t.Any, **options: t.Any) -> HttpResponse:
        method = path.rpartition("/")[2]
        self.offset_requests += method == "GetOffsetData"
        if method not in self.lists and method not in ("GetPrefix", "GetOffsetData"):
            return HttpResponse(200, {"grpc-status": "12"}, b"")
        source = self.lists.get(method, []) if method != "GetPrefix" or body.endswith(b"/") else []
        for record in source() if callable(source) else source:
            options["sink"](protocol.encode_frame(protocol.encode_message_field(1, record)))
        return HttpResponse(200, {"grpc-status": "0"}, b"")


@pytest.fixture(autouse=True)
def no_lag(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(calls.RecordComparer, "_read_applied_indexes", lambda *_arguments: {})


def build_kube(members: Sequence[FakeMember]) -> t.Any:
    return SimpleNamespace(
        proxy=lambda _namespace, pod, *rest, **options: members[int(pod)].answer(*rest, **options),
        now=lambda: NOW,
    )


def compare(*members: FakeMember, same_release: bool = True) -> dict[int, tuple[t.Any, ...]]:
    """Return missing, surplus, stale and the kinds, for each member that differs. Member 0 leads."""
    with ThreadPoolExecutor(max_workers=8) as pool:
        comparer = calls.RecordComparer(
            build_kube(members), "n", V0_4, pool, members_run_same_release=same_release
        )
        results = comparer.compare({index: str(index) for index in range(len(members))}, 0)
    assert not any(each.error for each in results.values()), results
    rows = {
        index: (each.missing, each.surplus, each.stale, *each.differing_record_kinds)
        for index, each in results.items()
    }
    for index, each in results.items():
        rows[index] += (f"{each.differing_offsets} offsets",) if each.differing_offsets else ()
    return {index: row for index, row in rows.items() if any(row)}


def read_records(member: FakeMember, names: Iterable[str] = "", cutoff: int = 0) -> content.RecordLists:
    lists = calls.read_member_records(build_kube([member]), "n", "0", V0_4, names, cutoff)
    assert not isinstance(lists, str), lists
    return lists


@pytest.mark.parametrize("differing_member", [0, 2], ids=["the leader", "a follower"])
@pytest.mark.parametrize("same_release", [True, False])
def test_record_comparison_finds_a_missing_session(differing_member: int, same_release: bool) -> None:
    sessions = [encode_session("a"), encode_session("b", will_delay=encode(b"\1", 30))]
    members = [
        FakeMember(ListSession=sessions[:1] if index == differing_member else sessions) for index in range(3)
    ]
    assert compare(*members, same_release=same_release) == {differing_member: (1, 0, 0, "sessions")}


@pytest.mark.parametrize("differing_member", [0, 2], ids=["the leader", "a follower"])
@pytest.mark.parametrize("same_release", [True, False])
def test_record_comparison_finds_a_member_with_an_old_password_only_if_all_run_the_same_release(
    differing_member: int, same_release: bool
) -> None:
    counter = itertools.count()
    members = [
        FakeMember(
            ListUser=[encode("default", "admin", "old" if index == differing_member else "new")],
            GetPrefix=lambda: [b"%d" % next(counter)],
        )
        for index in range(3)
    ]
    assert compare(*members, same_release=same_release) == (
        {differing_member: (0, 0, 1, "users")} if same_release else {}
    )


def test_missing_and_outdated_offsets_are_counted_separately_from_missing_records() -> None:
    def build_member(*offsets: bytes) -> FakeMember:
        return FakeMember(ListSubscribe=[encode_subscription("c", "a/b")], GetOffsetData=list(offsets))

    assert compare(
        build_member(encode_offset(9)),
        build_member(encode_offset(3)),
        build_member(),
        build_member(encode_offset(9)),
    ) == {
        1: (0, 0, 0, "1 offsets"),
        2: (0, 0, 0, "1 offsets"),
    }


def test_healthy_members_compare_equal_while_brokers_are_writing() -> None:
    commits = itertools.count()
    orders = itertools.cycle(itertools.permutations("abc"))

    def build_member(index: int) -> FakeMember:
        return FakeMember(
            ListTopic=lambda: [
                encode_topic("t", next(orders)),
                *[encode_topic("gone", is_deleted=True)] * index,
            ],
            ListSession=[encode_session("kept"), encode_session(f"transient-{index}", is_persistent=False)],
            ListSubscribe=[encode_subscription("c", "t")],
            GetOffsetData=lambda: [encode_offset(next(commits))],
            GetPrefix=[b"default"] * (5 - index),
        )

    assert compare(*map(build_member, range(3))) == {}


def test_reading_a_record_with_an_unknown_layout_returns_an_error() -> None:
    assert isinstance(
        calls.read_member_records(build_kube([FakeMember(ListTopic=[b"\xff" * 20])]), "n", "0", V0_4), str
    )


@pytest.mark.parametrize(
    "topic_filter, prefixes",
    [
        ("a/+/c", ["directly_sub_c_a/+"]),
        ("/a", ["directly_sub_c_"]),
        ("flat", ["directly_sub_c_flat_flat"]),
        ("#", ["directly_sub_c_#_a", "directly_sub_c_#_flat"]),
        ("$share/g/flat", []),
    ],
)
def test_consumer_groups_are_derived_from_subscriptions(topic_filter: str, prefixes: list[str]) -> None:
    groups = records.ConsumerGroupCollector()
    groups.add_record(records.SUBSCRIPTIONS, encode_subscription("c", topic_filter))
    groups.add_record(records.SHARE_GROUPS, encode("id", "default", "g/flat"))
    for name in ("a/b/c", "a/x/c", "flat"):
        groups.add_record(records.TOPICS, encode_topic(name))
    assert [group.name_prefix.decode() for group in groups] == ["g/flat", *prefixes]


def test_health_check_reads_the_offsets_of_a_limited_number_of_consumer_groups_and_backup_of_all() -> None:
    subscriptions = [
        encode_subscription(f"c{number}", "t") for number in range(calls.MAX_CONSUMER_GROUPS + 50)
    ]
    members = [
        FakeMember(ListSubscribe=subscriptions, GetOffsetData=[encode_offset(1)]) for _index in range(2)
    ]
    assert compare(*members) == {}
    assert [each.offset_requests for each in members] == [calls.MAX_CONSUMER_GROUPS] * 2
    assert len(read_records(members[0])[records.OFFSETS]) == len(subscriptions)


def test_backup_copy_may_lack_the_subscription_of_a_client_that_reconnected_during_the_backup() -> None:
    def build_member(since: int) -> FakeMember:
        return FakeMember(
            ListSubscribe=[encode_subscription("idle", "t"), encode_subscription("c", "t", since)],
            GetOffsetData=[encode_offset(1)],
            GetPrefix=[b"default"] * 2,
        )

    before = read_records(build_member(since=1), V0_4.compared_key_prefixes)
    expected = content.intersect_record_lists(before, read_records(build_member(since=5), before))
    copy = FakeMember(
        ListSubscribe=[encode_subscription("idle", "t")],
        GetOffsetData=[encode_offset(1)],
        GetPrefix=[b"default"],
    )
    assert content.count_missing_records(expected, read_records(copy)) == 0
    copy.lists["GetOffsetData"] = []  # a healthy member can lack offsets
    assert content.count_missing_records(expected, read_records(copy)) == 0
    copy.lists["ListSubscribe"] = []
    assert content.count_missing_records(expected, read_records(copy)) == 1


@pytest.mark.parametrize(
    "kind, restored_count, peer_count, new_entries, lost_count",
    [
        ("sessions", 10, 10, 0, 0),
        ("sessions", 12, 14, 0, 0),
        ("sessions", 4, 10, 100, 6),
        ("sessions", 4, 4, 6, 0),
        ("sessions", 0, 0, 3, 7),
        ("offsets", 0, 0, 1, 0),
        ("offsets", 0, 10, 1, 0),
        ("subscriptions", 0, 0, 1, 0),
        ("subscriptions", 0, 10, 1, 10),
    ],
)
def test_broker_record_missing_after_a_restore_counts_as_lost_unless_it_can_have_expired(
    kind: str, restored_count: int, peer_count: int, new_entries: int, lost_count: int
) -> None:
    def build_digest(number: int, applied: int) -> content.RecordDigest:
        return content.build_record_digest(
            {kind: array("Q", range(number)), content.APPLIED_ENTRIES_KEY: array("Q", [applied])}
        )

    backup, restored = build_digest(10, 500), build_digest(restored_count, 500 + new_entries)
    assert content.count_lost_broker_records(backup, restored, [build_digest(peer_count, 500)]) == (
        {kind: lost_count} if lost_count else {}
    )
    assert content.count_missing_keys(backup, restored, no_writes_since=True) == 0


def test_restore_reports_no_lost_broker_records_if_the_backups_record_digest_lists_none() -> None:
    older_digest = {"k": [0, f"{0:016x}"]}
    digest = content.build_record_digest(
        read_records(FakeMember(ListTopic=[encode_topic("t")]), older_digest)
    )
    assert (digest, content.count_lost_broker_records(older_digest, digest, [digest])) == ({}, {})
