# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a member holds: a list of its records, decoded piece by piece, and two such lists compared. Pure.

Of a record only a hash of eight bytes is kept: a store may have hundreds of thousands of them.
"""

from __future__ import annotations

import struct
import typing as t
from array import array
from collections import Counter
from hashlib import blake2b

from .profiles import INTERNAL_KEY_PREFIX
from .protocol import (
    GRPC_UNIMPLEMENTED,
    TRAILER_FRAME_FLAG,
    MalformedReply,
    NotImplementedByServer,
    format_body_excerpt,
    parse_grpc_status,
)
from .records import KINDS_DELETED_IN_BULK, RECORD_KIND_NAMES, SUBSCRIPTIONS

RecordHashes: t.TypeAlias = "array[int]"  # one for each record, in the order in which the member lists them
# The records by the name of their list: the first character of their keys, or one of ``records.NAMES``.
RecordLists: t.TypeAlias = t.Mapping[str, RecordHashes]
HashCounts: t.TypeAlias = "Counter[int]"  # hash -> how many records have it

FRAME_HEADER_BYTES = 5  # bytes before each frame: a flag, and how long it is
MAX_RECORD_BYTES = 1 << 24  # bytes; a longer one is no record of a server that keeps metadata
HASH_BUCKET_COUNT = 16  # of a list, compared one after the other: a sixteenth of the memory
RECORDS_PER_COMPARISON_BLOCK = 256  # records that are passed over at once where two lists agree
_EMPTY_HASHER = blake2b(digest_size=8)  # to copy one is quicker than to make one
VERSIONS_LIST_SUFFIX = " versions"  # after a kind's name: the list that has a hash of each record's content
# Not a list of records: its one element is the number of raft entries, of all groups, that the member had
# applied after the reading. A digest keeps that number as the list's sum.
APPLIED_ENTRIES_KEY = "applied_entries"


def hash_record(record: bytes) -> int:
    """Return the hash that stands for a record in a list."""
    return int.from_bytes(blake2b(record, digest_size=8).digest(), "big")


class RecordStreamDecoder:
    """Reads the records out of one gRPC-web reply, which may arrive in any pieces.

    A record is an element of the message's first field. A list that is streamed has a frame for each.
    """

    def __init__(self, consume: t.Callable[[bytes], None] | None = None) -> None:
        """:param consume: receives each record, which is then not hashed."""
        self._record_callback = consume
        self.hashes: RecordHashes = array("Q")
        self._buffer = b""
        self._frame_bytes_left = 0  # bytes that are left of the data frame at hand
        self._trailers = b""

    def feed(self, piece: bytes) -> None:
        """Take the next piece.

        :raises MalformedReply: this is no list of records.
        """
        unread = self._buffer + piece
        at = 0
        while True:
            begin = at
            at = (
                self._parse_records(unread, at)
                if self._frame_bytes_left
                else self._parse_frame_header(unread, at)
            )
            if at == begin:
                break
        self._buffer = unread[at:]

    def finish(self, headers: t.Mapping[str, str]) -> RecordHashes:
        """All records, once the reply has come to its end. :param headers: those of the reply.

        :raises MalformedReply: it was cut short, or the member says that the call has failed.
        """
        status = parse_grpc_status(headers, self._trailers)
        if status.code not in (0, None):
            error = NotImplementedByServer if status.code == GRPC_UNIMPLEMENTED else MalformedReply
            raise error(f"grpc-status {status.code}: {status.message}")
        if self._frame_bytes_left or self._buffer:
            raise MalformedReply("the list is cut short")
        return self.hashes

    def _parse_frame_header(self, unread: bytes, at: int) -> int:
        """The beginning of a frame, or a whole one of trailers; returns where it ends."""
        if len(unread) < at + FRAME_HEADER_BYTES:
            return at
        flag = unread[at]
        size = int.from_bytes(unread[at + 1 : at + FRAME_HEADER_BYTES], "big")
        begin = at + FRAME_HEADER_BYTES
        if not flag & TRAILER_FRAME_FLAG:
            if flag:
                raise MalformedReply("a compressed frame")
            self._frame_bytes_left = size
            return begin
        if len(unread) < begin + size:
            return at
        self._trailers = unread[at : begin + size]
        return begin + size

    def _parse_records(self, unread: bytes, at: int) -> int:
        """Every whole record of the frame at hand; returns where the last one ends."""
        begin = at
        end = min(len(unread), at + self._frame_bytes_left)
        digests = []
        consume = self._record_callback
        while at < end:  # once for each record: no call in here that can be done without
            if unread[at] != 0x0A:
                raise MalformedReply(f"no list of records: {format_body_excerpt(unread[at : at + 40])}")
            data = at + 2
            if data > end or (size := unread[at + 1]) & 0x80:
                size, data = _parse_varint_length(unread, at + 1, end)
                if size > MAX_RECORD_BYTES:
                    raise MalformedReply(f"a record of {size} bytes")
            if data < 0 or data + size > end:
                break  # the rest of it is still to come

            at = data + size
            if consume:
                consume(unread[data:at])
                continue
            hashed = _EMPTY_HASHER.copy()
            hashed.update(unread[data:at])
            digests.append(hashed.digest())

        self.hashes.extend(struct.unpack(f">{len(digests)}Q", b"".join(digests)))
        self._frame_bytes_left -= at - begin
        if at < end and end - at >= self._frame_bytes_left:
            raise MalformedReply("a record is longer than its frame")
        return at


def _parse_varint_length(data: bytes, at: int, end: int) -> tuple[int, int]:
    """A length as protobuf writes it, and where what it measures begins; -1 where that is cut short."""
    size = shift = 0
    while at < end:
        byte = data[at]
        at += 1
        size |= (byte & 0x7F) << shift
        if not byte & 0x80:
            return size, at
        shift += 7
        if shift > 35:
            raise MalformedReply("a length that never ends")
    return 0, -1


class RecordDifference(t.NamedTuple):
    """What a member lacks of another's records, and what it has beyond them; true where there is any.

    ``stale``: both have the same records, and these in another version each.
    """

    missing: HashCounts
    surplus: HashCounts
    stale: bool = False
    list_names: frozenset[str] = frozenset()  # the names of the lists that differ

    def __bool__(self) -> bool:
        return bool(self.missing or self.surplus)


def count_records(lists: RecordLists) -> int:
    """How many records they have together."""
    return sum(
        len(records)
        for name, records in lists.items()
        if name != APPLIED_ENTRIES_KEY and not name.endswith(VERSIONS_LIST_SUFFIX)
    )


def deduplicate_hashes(records: RecordHashes) -> RecordHashes:
    """Return each hash once.

    ``GetPrefix`` shows an MQTT subscription as the name of its tenant. The number of those duplicates changes
    whenever a client connects, so it cannot be compared while there are subscriptions.
    """
    return array("Q", dict.fromkeys(records))


def diff_hashes(head: RecordHashes, own: RecordHashes) -> RecordDifference:
    """How ``own`` differs from ``head``; both were read at about the same time."""
    missing: HashCounts = Counter()
    surplus: HashCounts = Counter()
    for theirs, ours in zip(*map(_split_into_buckets, _strip_common_prefix_and_suffix(head, own))):
        there, here = Counter(theirs), Counter(ours)
        for each, _count in there.items() ^ here.items():
            more = there[each] - here[each]
            side = missing if more > 0 else surplus
            side[each] = abs(more)

    return RecordDifference(missing, surplus)


def diff_record_lists(
    head: RecordLists, own: RecordLists, initials: t.Iterable[str]
) -> dict[str, RecordDifference]:
    """How ``own`` differs from ``head`` under each of these beginnings of keys, where it does."""
    none: RecordHashes = array("Q")
    unequal = [each for each in initials if head.get(each) != own.get(each)]
    found = {each: diff_hashes(head.get(each, none), own.get(each, none)) for each in unequal}
    return {initial: each for initial, each in found.items() if each}


def merge_differences(parts: t.Mapping[str, RecordDifference]) -> RecordDifference:
    """Combine the differences of several lists. Versions count only if no record is missing or surplus."""
    differing = [name for name in parts if parts[name]]
    names = [name for name in differing if not name.endswith(VERSIONS_LIST_SUFFIX)]
    is_stale = bool(differing) and not names
    counted = names or differing
    whole = RecordDifference(
        Counter(), Counter(), is_stale, frozenset(n.removesuffix(VERSIONS_LIST_SUFFIX) for n in counted)
    )
    for name in counted:
        whole.missing.update(parts[name].missing)
        whole.surplus.update(parts[name].surplus)
    return whole


def _strip_common_prefix_and_suffix(
    one: RecordHashes, other: RecordHashes
) -> tuple[RecordHashes, RecordHashes]:
    """Both without most of what they begin and end with alike, in no order."""
    for _end in range(2):
        same = 0
        while (
            same < len(one)
            and one[same : same + RECORDS_PER_COMPARISON_BLOCK]
            == other[same : same + RECORDS_PER_COMPARISON_BLOCK]
        ):
            same += RECORDS_PER_COMPARISON_BLOCK
        one, other = one[same:][::-1], other[same:][::-1]
    return one, other


def _split_into_buckets(hashes: RecordHashes) -> list[RecordHashes]:
    parts: list[RecordHashes] = [array("Q") for _part in range(HASH_BUCKET_COUNT)]
    for each in hashes:
        parts[each % HASH_BUCKET_COUNT].append(each)
    return parts


def intersect_record_lists(one: RecordLists, other: RecordLists) -> dict[str, RecordHashes]:
    """The records that two readings have."""
    found = {}
    for initial, records in one.items():
        common: RecordHashes = array("Q")
        for then, now in zip(_split_into_buckets(records), _split_into_buckets(other.get(initial, common))):
            both = Counter(then) & Counter(now)
            common.extend(both.elements())
        found[initial] = common
    return found


def count_missing_records(wanted: RecordLists, own: RecordLists) -> int:
    """How many of these records are not among a copy's own.

    Of the server's own records only their number counts: each member may note a time of its own in them.
    """
    lacks = 0
    for initial, records in wanted.items():
        there = own.get(initial, array("Q"))
        if initial == INTERNAL_KEY_PREFIX:
            if wanted.get(SUBSCRIPTIONS):
                records = deduplicate_hashes(records)
            lacks += max(0, len(records) - len(there))
        elif initial != APPLIED_ENTRIES_KEY:
            lacks += diff_hashes(records, there).missing.total()
    return lacks


# A digest tells lists in a few bytes: of each the number of its records, and their sum.

RecordDigest: t.TypeAlias = "t.Mapping[str, t.Sequence[t.Any]]"


def build_record_digest(lists: RecordLists) -> dict[str, list[t.Any]]:
    """Each list's; in whatever order its records are."""
    found = {}
    for initial, records in sorted(lists.items()):
        total = sum(records) % (1 << 64)
        found[initial] = [len(records), f"{total:016x}"]
    return found


def count_records_in_digest(lists: RecordDigest) -> int:
    """Return how many records a digest stands for."""
    return sum(number for name, (number, _total) in lists.items() if name != APPLIED_ENTRIES_KEY)


def count_missing_keys(wanted: RecordDigest, own: RecordDigest, no_writes_since: bool) -> int:
    """How many keys at least a member lacks of those that a digest stands for.

    The records of brokers expire without a client, so ``lost_records`` checks them instead.

    :param alone: nobody else can have written since, so that another sum tells of other records too.
    """
    lacks = 0
    for initial, (number, total) in wanted.items():
        if initial in RECORD_KIND_NAMES or initial == APPLIED_ENTRIES_KEY:
            continue
        has, its = own.get(initial, (0, ""))
        changed = no_writes_since and its != total
        lacks += max(number - has, int(changed), 0)
    return lacks


def count_lost_broker_records(
    wanted: RecordDigest, own: RecordDigest, peers: t.Sequence[RecordDigest], slack: int = 0
) -> dict[str, int]:
    """Return, by kind, how many brokers' records of a backup a restored member is missing at least.

    A server that starts on an old backup removes expired sessions, mailboxes and offsets through raft. A
    record therefore counts as lost only if another member still has it, or if too few raft entries were
    written to have removed it.

    :param peers: what the restored members contain now.
    :param slack: raft entries by which the restored state may differ from the digest's from the start.
    """
    if APPLIED_ENTRIES_KEY not in wanted or APPLIED_ENTRIES_KEY not in own:
        return {}  # the backup has no such records
    entries = slack + max(0, int(own[APPLIED_ENTRIES_KEY][1], 16) - int(wanted[APPLIED_ENTRIES_KEY][1], 16))

    def number(digest: RecordDigest, name: str) -> int:
        return int(digest[name][0]) if name in digest else 0

    lost = {}
    for name in RECORD_KIND_NAMES:
        stored = number(wanted, name)
        expected = min(stored, max((number(peer, name) for peer in peers), default=0))
        if name not in KINDS_DELETED_IN_BULK:
            expected = max(expected, stored - entries)
        if expected > number(own, name):
            lost[name] = expected - number(own, name)
    return lost


def intersect_differences(one: RecordDifference, other: RecordDifference) -> RecordDifference:
    """What both say: the rest has changed in between."""
    return RecordDifference(
        missing=one.missing & other.missing,
        surplus=one.surplus & other.surplus,
        stale=one.stale and other.stale,
        list_names=one.list_names & other.list_names,
    )


class RecordComparison(t.NamedTuple):
    """A member's records beside the leader's, or the leader's beside everybody else's."""

    record_count: int = 0  # that it should have
    missing: int = 0
    surplus: int = 0
    error: str = ""  # it could not be compared; empty where it was
    stale: int = 0  # that it has in another version than the others
    differing_key_prefixes: str = (
        ""  # what the keys of those that are missing or surplus are among: their first characters
    )
    differing_record_kinds: tuple[str, ...] = ()  # the kinds of brokers' records that differ


def build_member_comparisons(
    records: int, leader: int, others: t.Mapping[int, RecordDifference | str], keeps_deleted: bool = False
) -> dict[int, RecordComparison]:
    """Each member's part, by raft id.

    No side is right by its rank: what all others hold, and the leader does not, is missing on the leader.
    Then it lacks changes too, and what it alone holds is what they took away.

    :param records: that the leader has. :param others: how each other member differs from it, or why that is
        unknown. :param keeps_deleted: a snapshot leaves what was deleted and loses nothing, so that what the
        leader alone holds was deleted.
    """
    known = [each for each in others.values() if isinstance(each, RecordDifference)]
    odd: HashCounts = Counter()
    old: HashCounts = Counter()
    if len(known) > 1:
        odd = _intersect_hash_counts([each.surplus for each in known])
        if odd or keeps_deleted:
            old = _intersect_hash_counts([each.missing for each in known])

    records += odd.total() - old.total()
    stale = bool(odd) and known[0].stale
    initials = frozenset.intersection(*(each.list_names for each in known)) if known else frozenset()
    told = {leader: _build_comparison(records, RecordDifference(odd, old, stale, initials))}
    for member, each in others.items():
        if isinstance(each, str):
            told[member] = RecordComparison(error=each)
        else:
            own = each._replace(missing=each.missing - old, surplus=each.surplus - odd)
            told[member] = _build_comparison(records, own)
    return told


def _build_comparison(records: int, own: RecordDifference) -> RecordComparison:
    missing = own.missing.total()
    surplus = own.surplus.total()
    names = sorted(own.list_names) if own else []
    kinds = tuple(name for name in names if name in RECORD_KIND_NAMES)
    if own.stale:
        return RecordComparison(records, stale=max(missing, surplus), differing_record_kinds=kinds)
    initials = "".join(name for name in names if name not in RECORD_KIND_NAMES)
    return RecordComparison(
        records, missing, surplus, differing_key_prefixes=initials, differing_record_kinds=kinds
    )


def _intersect_hash_counts(found: t.Sequence[HashCounts]) -> HashCounts:
    common = found[0]
    for each in found[1:]:
        common = common & each
    return common
