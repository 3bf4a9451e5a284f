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

from .profiles import OWN_RECORDS
from .protocol import TRAILERS, UNIMPLEMENTED, MalformedReply, NotImplementedByServer, excerpt, grpc_status
from .records import DELETED_IN_BULK, NAMES, SUBSCRIPTIONS

Hashes: t.TypeAlias = "array[int]"  # one for each record, in the order in which the member lists them
# The records by the name of their list: the first character of their keys, or one of ``records.NAMES``.
Lists: t.TypeAlias = t.Mapping[str, Hashes]
Found: t.TypeAlias = "Counter[int]"  # hash -> how many records have it

HEADER = 5  # bytes before each frame: a flag, and how long it is
RECORD = 1 << 24  # bytes; a longer one is no record of a server that keeps metadata
PARTS = 16  # of a list, compared one after the other: a sixteenth of the memory
BLOCK = 256  # records that are passed over at once where two lists agree
_UNFED = blake2b(digest_size=8)  # to copy one is quicker than to make one
VERSIONS = " versions"  # after a kind's name: the list that has a hash of each record's content
# Not a list of records: its one element is the number of raft entries, of all groups, that the member had
# applied after the reading. A digest keeps that number as the list's sum.
APPLIED = "applied_entries"


def hash_record(record: bytes) -> int:
    """Return the hash that stands for a record in a list."""
    return int.from_bytes(blake2b(record, digest_size=8).digest(), "big")


class Decoder:
    """Reads the records out of one gRPC-web reply, which may arrive in any pieces.

    A record is an element of the message's first field. A list that is streamed has a frame for each.
    """

    def __init__(self, consume: t.Callable[[bytes], None] | None = None) -> None:
        """:param consume: receives each record, which is then not hashed."""
        self._consume = consume
        self.hashes: Hashes = array("Q")
        self._unread = b""
        self._frame = 0  # bytes that are left of the data frame at hand
        self._trailers = b""

    def feed(self, piece: bytes) -> None:
        """Take the next piece.

        :raises MalformedReply: this is no list of records.
        """
        unread = self._unread + piece
        at = 0
        while True:
            begin = at
            at = self._records(unread, at) if self._frame else self._header(unread, at)
            if at == begin:
                break
        self._unread = unread[at:]

    def end(self, headers: t.Mapping[str, str]) -> Hashes:
        """All records, once the reply has come to its end. :param headers: those of the reply.

        :raises MalformedReply: it was cut short, or the member says that the call has failed.
        """
        status = grpc_status(headers, self._trailers)
        if status.code not in (0, None):
            error = NotImplementedByServer if status.code == UNIMPLEMENTED else MalformedReply
            raise error(f"grpc-status {status.code}: {status.words}")
        if self._frame or self._unread:
            raise MalformedReply("the list is cut short")
        return self.hashes

    def _header(self, unread: bytes, at: int) -> int:
        """The beginning of a frame, or a whole one of trailers; returns where it ends."""
        if len(unread) < at + HEADER:
            return at
        flag = unread[at]
        size = int.from_bytes(unread[at + 1 : at + HEADER], "big")
        begin = at + HEADER
        if not flag & TRAILERS:
            if flag:
                raise MalformedReply("a compressed frame")
            self._frame = size
            return begin
        if len(unread) < begin + size:
            return at
        self._trailers = unread[at : begin + size]
        return begin + size

    def _records(self, unread: bytes, at: int) -> int:
        """Every whole record of the frame at hand; returns where the last one ends."""
        begin = at
        end = min(len(unread), at + self._frame)
        digests = []
        consume = self._consume
        while at < end:  # once for each record: no call in here that can be done without
            if unread[at] != 0x0A:
                raise MalformedReply(f"no list of records: {excerpt(unread[at : at + 40])}")
            data = at + 2
            if data > end or (size := unread[at + 1]) & 0x80:
                size, data = _length(unread, at + 1, end)
                if size > RECORD:
                    raise MalformedReply(f"a record of {size} bytes")
            if data < 0 or data + size > end:
                break  # the rest of it is still to come

            at = data + size
            if consume:
                consume(unread[data:at])
                continue
            hashed = _UNFED.copy()
            hashed.update(unread[data:at])
            digests.append(hashed.digest())

        self.hashes.extend(struct.unpack(f">{len(digests)}Q", b"".join(digests)))
        self._frame -= at - begin
        if at < end and end - at >= self._frame:
            raise MalformedReply("a record is longer than its frame")
        return at


def _length(data: bytes, at: int, end: int) -> tuple[int, int]:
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


class Difference(t.NamedTuple):
    """What a member lacks of another's records, and what it has beyond them; true where there is any.

    ``stale``: both have the same records, and these in another version each.
    """

    missing: Found
    surplus: Found
    stale: bool = False
    initials: frozenset[str] = frozenset()  # the names of the lists that differ

    def __bool__(self) -> bool:
        return bool(self.missing or self.surplus)


def count(lists: Lists) -> int:
    """How many records they have together."""
    return sum(
        len(records) for name, records in lists.items() if name != APPLIED and not name.endswith(VERSIONS)
    )


def distinct(records: Hashes) -> Hashes:
    """Return each hash once.

    ``GetPrefix`` shows an MQTT subscription as the name of its tenant. The number of those duplicates changes
    whenever a client connects, so it cannot be compared while there are subscriptions.
    """
    return array("Q", dict.fromkeys(records))


def difference(head: Hashes, own: Hashes) -> Difference:
    """How ``own`` differs from ``head``; both were read at about the same time."""
    missing: Found = Counter()
    surplus: Found = Counter()
    for theirs, ours in zip(*map(_parted, _between_same_ends(head, own))):
        there, here = Counter(theirs), Counter(ours)
        for each, _count in there.items() ^ here.items():
            more = there[each] - here[each]
            side = missing if more > 0 else surplus
            side[each] = abs(more)

    return Difference(missing, surplus)


def by_initial(head: Lists, own: Lists, initials: t.Iterable[str]) -> dict[str, Difference]:
    """How ``own`` differs from ``head`` under each of these beginnings of keys, where it does."""
    none: Hashes = array("Q")
    unequal = [each for each in initials if head.get(each) != own.get(each)]
    found = {each: difference(head.get(each, none), own.get(each, none)) for each in unequal}
    return {initial: each for initial, each in found.items() if each}


def summed(parts: t.Mapping[str, Difference]) -> Difference:
    """Combine the differences of several lists. Versions count only if no record is missing or surplus."""
    differing = [name for name in parts if parts[name]]
    names = [name for name in differing if not name.endswith(VERSIONS)]
    is_stale = bool(differing) and not names
    counted = names or differing
    whole = Difference(Counter(), Counter(), is_stale, frozenset(n.removesuffix(VERSIONS) for n in counted))
    for name in counted:
        whole.missing.update(parts[name].missing)
        whole.surplus.update(parts[name].surplus)
    return whole


def _between_same_ends(one: Hashes, other: Hashes) -> tuple[Hashes, Hashes]:
    """Both without most of what they begin and end with alike, in no order."""
    for _end in range(2):
        same = 0
        while same < len(one) and one[same : same + BLOCK] == other[same : same + BLOCK]:
            same += BLOCK
        one, other = one[same:][::-1], other[same:][::-1]
    return one, other


def _parted(hashes: Hashes) -> list[Hashes]:
    parts: list[Hashes] = [array("Q") for _part in range(PARTS)]
    for each in hashes:
        parts[each % PARTS].append(each)
    return parts


def in_both(one: Lists, other: Lists) -> dict[str, Hashes]:
    """The records that two readings have."""
    found = {}
    for initial, records in one.items():
        common: Hashes = array("Q")
        for then, now in zip(_parted(records), _parted(other.get(initial, common))):
            both = Counter(then) & Counter(now)
            common.extend(both.elements())
        found[initial] = common
    return found


def lacking(wanted: Lists, own: Lists) -> int:
    """How many of these records are not among a copy's own.

    Of the server's own records only their number counts: each member may note a time of its own in them.
    """
    lacks = 0
    for initial, records in wanted.items():
        there = own.get(initial, array("Q"))
        if initial == OWN_RECORDS:
            if wanted.get(SUBSCRIPTIONS):
                records = distinct(records)
            lacks += max(0, len(records) - len(there))
        elif initial != APPLIED:
            lacks += difference(records, there).missing.total()
    return lacks


# A digest tells lists in a few bytes: of each the number of its records, and their sum.

Digest: t.TypeAlias = "t.Mapping[str, t.Sequence[t.Any]]"


def digest(lists: Lists) -> dict[str, list[t.Any]]:
    """Each list's; in whatever order its records are."""
    found = {}
    for initial, records in sorted(lists.items()):
        total = sum(records) % (1 << 64)
        found[initial] = [len(records), f"{total:016x}"]
    return found


def count_digested(lists: Digest) -> int:
    """Return how many records a digest stands for."""
    return sum(number for name, (number, _total) in lists.items() if name != APPLIED)


def short_of(wanted: Digest, own: Digest, alone: bool) -> int:
    """How many keys at least a member lacks of those that a digest stands for.

    The records of brokers expire without a client, so ``lost_records`` checks them instead.

    :param alone: nobody else can have written since, so that another sum tells of other records too.
    """
    lacks = 0
    for initial, (number, total) in wanted.items():
        if initial in NAMES or initial == APPLIED:
            continue
        has, its = own.get(initial, (0, ""))
        changed = alone and its != total
        lacks += max(number - has, int(changed), 0)
    return lacks


def lost_records(wanted: Digest, own: Digest, peers: t.Sequence[Digest], slack: int = 0) -> dict[str, int]:
    """Return, by kind, how many brokers' records of a backup a restored member is missing at least.

    A server that starts on an old backup removes expired sessions, mailboxes and offsets through raft. A
    record therefore counts as lost only if another member still has it, or if too few raft entries were
    written to have removed it.

    :param peers: what the restored members contain now.
    :param slack: raft entries by which the restored state may differ from the digest's from the start.
    """
    if APPLIED not in wanted or APPLIED not in own:
        return {}  # the backup has no such records
    entries = slack + max(0, int(own[APPLIED][1], 16) - int(wanted[APPLIED][1], 16))

    def number(digest: Digest, name: str) -> int:
        return int(digest[name][0]) if name in digest else 0

    lost = {}
    for name in NAMES:
        stored = number(wanted, name)
        expected = min(stored, max((number(peer, name) for peer in peers), default=0))
        if name not in DELETED_IN_BULK:
            expected = max(expected, stored - entries)
        if expected > number(own, name):
            lost[name] = expected - number(own, name)
    return lost


def lasting(one: Difference, other: Difference) -> Difference:
    """What both say: the rest has changed in between."""
    return Difference(
        missing=one.missing & other.missing,
        surplus=one.surplus & other.surplus,
        stale=one.stale and other.stale,
        initials=one.initials & other.initials,
    )


class Comparison(t.NamedTuple):
    """A member's records beside the leader's, or the leader's beside everybody else's."""

    records: int = 0  # that it should have
    missing: int = 0
    surplus: int = 0
    why: str = ""  # it could not be compared; empty where it was
    stale: int = 0  # that it has in another version than the others
    initials: str = ""  # what the keys of those that are missing or surplus are among: their first characters
    kinds: tuple[str, ...] = ()  # the kinds of brokers' records that differ


def compared(
    records: int, leader: int, others: t.Mapping[int, Difference | str], keeps_deleted: bool = False
) -> dict[int, Comparison]:
    """Each member's part, by raft id.

    No side is right by its rank: what all others hold, and the leader does not, is missing on the leader.
    Then it lacks changes too, and what it alone holds is what they took away.

    :param records: that the leader has. :param others: how each other member differs from it, or why that is
        unknown. :param keeps_deleted: a snapshot leaves what was deleted and loses nothing, so that what the
        leader alone holds was deleted.
    """
    known = [each for each in others.values() if isinstance(each, Difference)]
    odd: Found = Counter()
    old: Found = Counter()
    if len(known) > 1:
        odd = _held_by_all([each.surplus for each in known])
        if odd or keeps_deleted:
            old = _held_by_all([each.missing for each in known])

    records += odd.total() - old.total()
    stale = bool(odd) and known[0].stale
    initials = frozenset.intersection(*(each.initials for each in known)) if known else frozenset()
    told = {leader: _told(records, Difference(odd, old, stale, initials))}
    for member, each in others.items():
        if isinstance(each, str):
            told[member] = Comparison(why=each)
        else:
            own = each._replace(missing=each.missing - old, surplus=each.surplus - odd)
            told[member] = _told(records, own)
    return told


def _told(records: int, own: Difference) -> Comparison:
    missing = own.missing.total()
    surplus = own.surplus.total()
    names = sorted(own.initials) if own else []
    kinds = tuple(name for name in names if name in NAMES)
    if own.stale:
        return Comparison(records, stale=max(missing, surplus), kinds=kinds)
    initials = "".join(name for name in names if name not in NAMES)
    return Comparison(records, missing, surplus, initials=initials, kinds=kinds)


def _held_by_all(found: t.Sequence[Found]) -> Found:
    common = found[0]
    for each in found[1:]:
        common = common & each
    return common
