# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members delete expired sessions outside raft, so only live sessions are compared and counted."""

import itertools
from array import array
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import calls, content, records

from tests.support.manifests import build_manifest

from .test_records import NOW, V0_4, FakeMember, build_kube, compare, encode, no_lag, read_records

__all__ = ["no_lag"]
DAY = 86400
CUTOFF = records.compute_session_cutoff(NOW)


def encode_session(client, expiry=60, connected_at=NOW - 1000, disconnected_at=None):
    connection = encode(b"\1", 7, b"\1", 101) if disconnected_at is None else b"\0\0"
    disconnect = b"\0" if disconnected_at is None else encode(b"\1", disconnected_at)
    return encode("default", client, expiry, b"\0\0", 1, b"\1", connection, b"\1", connected_at, disconnect)


def build_members(session, holders, shared=()):
    return [FakeMember(ListSession=[*shared, *[session] * (index in holders)]) for index in range(3)]


@pytest.mark.parametrize("holders", [{0}, {2}, {0, 1}, {1, 2}], ids=str)
@pytest.mark.parametrize("seconds_left", [-30 * DAY, -1, 0, 120], ids="{} s left".format)
def test_session_that_has_expired_by_any_members_clock_is_no_difference(holders, seconds_left):
    session = encode_session("gone", connected_at=1, disconnected_at=NOW + seconds_left - 60)
    assert compare(*build_members(session, holders)) == {}


@pytest.mark.parametrize(
    "session",
    [
        encode_session("asleep", DAY, disconnected_at=NOW - 100),
        encode_session("about to sleep too long", 1000, disconnected_at=CUTOFF - 999),
        encode_session("connected for longer than its expiry"),
        encode_session("of an unknown layout", disconnected_at=1)[:-5],
    ],
    ids=["asleep", "expires just after the cutoff", "connected", "unknown layout"],
)
@pytest.mark.parametrize("lacking", [0, 2], ids=["the leader", "a follower"])
def test_live_session_that_one_member_lacks_is_found(session, lacking):
    assert compare(*build_members(session, {0, 1, 2} - {lacking})) == {lacking: (1, 0, 0, "sessions")}


def test_one_missing_session_is_found_and_named_among_10000_expired_sessions():
    expired = [encode_session(f"gone-{number}", disconnected_at=NOW - 500) for number in range(10_000)]
    live = encode_session("meter-7", DAY, disconnected_at=NOW - 500)
    members = [FakeMember(ListSession=each) for each in ([live], [*expired[:5000], live], expired)]
    with ThreadPoolExecutor(max_workers=8) as pool:
        comparer = calls.RecordComparer(build_kube(members), "n", V0_4, pool, members_run_same_release=True)
        results = comparer.compare({0: "0", 1: "1", 2: "2"}, 0)
    assert [(each.missing, each.surplus, each.record_names) for each in results.values()] == [
        (0, 0, ()),
        (0, 0, ()),
        (1, 0, ("meter-7",)),
    ]


@pytest.mark.parametrize("is_offline_first", [True, False])
def test_device_that_returns_or_leaves_between_all_reads_is_no_difference(is_offline_first):
    """Each read of a follower falls between two reads of the leader that find the opposite state."""
    reads = itertools.count(NOW + is_offline_first)

    def list_sessions(is_leader):
        second = next(reads)
        is_offline = is_leader == is_offline_first
        return [encode_session("phone", connected_at=second, disconnected_at=second if is_offline else None)]

    leader = FakeMember(ListSession=lambda: list_sessions(True))
    assert compare(leader, FakeMember(ListSession=lambda: list_sessions(False))) == {}


def test_all_reads_of_a_comparison_use_one_cutoff():
    session = encode_session("on the edge", 1000, disconnected_at=CUTOFF - 999)
    kube = build_kube(build_members(session, {0, 1, 2}))
    kube.now = itertools.count(NOW, 60).__next__
    with ThreadPoolExecutor(max_workers=8) as pool:
        results = calls.RecordComparer(kube, "n", V0_4, pool).compare({0: "0", 1: "1", 2: "2"}, 0)
    assert set(results.values()) == {content.RecordComparison(1)}


def test_backup_copy_may_lack_a_session_that_expired_between_two_connections_of_its_device():
    def read(*sessions):
        return read_records(FakeMember(ListSession=list(sessions)), [records.SESSIONS], CUTOFF)

    asleep = encode_session("meter", DAY, disconnected_at=NOW)
    before, after = (read(asleep, encode_session("phone", connected_at=NOW + delay)) for delay in (0, 90))
    expected = content.intersect_record_lists(before, after)
    assert content.count_missing_records(expected, read(asleep)) == 0
    assert content.count_missing_records(expected, read()) == 1


def test_restored_member_may_lack_the_sessions_that_had_expired_by_the_manifests_cutoff():
    def build_digest(cutoff, *sessions):
        lists = read_records(FakeMember(ListSession=list(sessions)), cutoff=cutoff)
        return content.build_record_digest(lists)

    live, gone = (encode_session(str(expiry), expiry, disconnected_at=NOW - 100) for expiry in (DAY, 60))
    cutoff = build_manifest(
        content={"group": "g", "unapplied": 0, "records": {}, "session_cutoff": CUTOFF}
    ).session_cutoff
    backup = build_digest(cutoff, live, gone)
    assert content.count_lost_broker_records(backup, build_digest(cutoff, live), [backup]) == {}
    assert content.count_lost_broker_records(backup, build_digest(cutoff, gone), [backup]) == {"sessions": 1}


@pytest.mark.parametrize("summary", [None, {"group": "g", "unapplied": 0, "records": {}}])
def test_manifest_without_a_cutoff_counts_every_session(summary):
    cutoff = build_manifest(content=summary).session_cutoff
    member = FakeMember(ListSession=[encode_session("gone", connected_at=1, disconnected_at=2)])
    assert len(read_records(member, cutoff=cutoff)[records.SESSIONS]) == 1


@pytest.mark.parametrize("unapplied, lost", [(0, {"sessions": 150}), (1, {"sessions": 50}), (2, {})])
def test_each_unapplied_entry_explains_one_batch_of_sessions_that_expire_after_a_restore(unapplied, lost):
    backup, restored = (
        content.build_record_digest(
            {records.SESSIONS: array("Q", range(count)), content.APPLIED_ENTRIES_KEY: array("Q", [9])}
        )
        for count in (1000, 850)
    )
    assert content.count_lost_broker_records(backup, restored, [backup], unapplied) == lost
