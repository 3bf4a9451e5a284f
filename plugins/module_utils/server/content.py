# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decoding of a member's record lists as they arrive, and comparison of those lists. This module does no I/O.

Only an 8-byte hash of each record is kept, because a store can have hundreds of thousands of records.
"""

from __future__ import annotations

import struct
import typing as t
from array import array
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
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
from .records import (
    KINDS_DELETED_IN_BULK,
    MAX_SESSIONS_PER_RAFT_ENTRY,
    OFFSETS,
    RECORD_KIND_NAMES,
    SESSIONS,
    SUBSCRIPTIONS,
)

RecordHashes: t.TypeAlias = "array[int]"  # one hash per record, in the order that the member lists them
# List name -> hashes. A list name is the first character of the keys, or one of ``RECORD_KIND_NAMES``.
RecordLists: t.TypeAlias = Mapping[str, RecordHashes]
HashCounts: t.TypeAlias = "Counter[int]"  # hash -> how many records have it

FRAME_HEADER_BYTES = 5  # one flag byte and four bytes for the frame's length
MAX_RECORD_BYTES = 1 << 24  # a metadata server has no larger records
MAX_TRAILER_BYTES = 1 << 20
HASH_BUCKET_COUNT = 16  # lists are compared one bucket at a time, which needs a sixteenth of the memory
RECORDS_PER_COMPARISON_BLOCK = 256  # records that are skipped at once while two lists are equal
_EMPTY_HASHER = blake2b(digest_size=8)  # copying a hasher is faster than creating one
MAX_NAMED_RECORDS = 3  # of one member's differences
VERSIONS_LIST_SUFFIX = " versions"  # appended to a record kind: the list with a hash of each record's content
# This entry is not a list of records. Its only element is the number of raft entries, over all groups, that
# the member had applied after its records were read. A digest stores that number as the list's sum.
APPLIED_ENTRIES_KEY = "applied_entries"


def hash_record(record: bytes) -> int:
    """Return the 8-byte hash that represents a record in a record list."""
    return int.from_bytes(blake2b(record, digest_size=8).digest(), "big")


class RecordStreamDecoder:
    """A decoder for the records in one gRPC-web reply, which can arrive in chunks of any size.

    Each record is an element of the message's first field. A streamed list has one frame per record.
    """

    def __init__(self, on_record: Callable[[bytes], None] | None = None) -> None:
        """Create a decoder that hashes each record, or passes it to ``on_record`` instead if one is given."""
        self._record_callback = on_record
        self.hashes: RecordHashes = array("Q")
        self._buffer = b""
        self._frame_bytes_left = 0  # unparsed bytes of the current data frame
        self._trailers = b""

    def feed(self, chunk: bytes) -> None:
        """Decode the next chunk of the reply.

        :raises MalformedReply: the data is not a list of records.
        """
        buffer = self._buffer + chunk
        offset = 0
        while True:
            previous_offset = offset
            offset = (
                self._parse_records(buffer, offset)
                if self._frame_bytes_left
                else self._parse_frame_header(buffer, offset)
            )
            if offset == previous_offset:
                break
        self._buffer = buffer[offset:]

    def finish(self, headers: Mapping[str, str]) -> RecordHashes:
        """Return the hashes of all records. Call this after the last chunk.

        :param headers: the HTTP headers of the reply.
        :raises MalformedReply: the reply is truncated, or the member reports that the call failed.
        """
        status = parse_grpc_status(headers, self._trailers)
        if status.code not in (0, None):
            error_class = NotImplementedByServer if status.code == GRPC_UNIMPLEMENTED else MalformedReply
            raise error_class(f"The member answered with grpc-status {status.code}: {status.message}")
        # A stream that is cut between two frames looks complete. Only the status shows that it has ended.
        if status.code is None or self._frame_bytes_left or self._buffer:
            raise MalformedReply("The member's list of records is truncated.")
        return self.hashes

    def _parse_frame_header(self, buffer: bytes, offset: int) -> int:
        """Parse the header of a data frame, or an entire trailer frame. Return the next offset to parse."""
        if len(buffer) < offset + FRAME_HEADER_BYTES:
            return offset
        flag = buffer[offset]
        size = int.from_bytes(buffer[offset + 1 : offset + FRAME_HEADER_BYTES], "big")
        payload_start = offset + FRAME_HEADER_BYTES
        if not flag & TRAILER_FRAME_FLAG:
            if flag:
                raise MalformedReply(
                    "The member's reply has a compressed gRPC frame, which is not supported."
                )
            self._frame_bytes_left = size
            return payload_start
        if size > MAX_TRAILER_BYTES:
            raise MalformedReply(f"The member's reply has gRPC trailers that are too large: {size} bytes.")
        if len(buffer) < payload_start + size:
            return offset
        self._trailers = buffer[offset : payload_start + size]
        return payload_start + size

    def _parse_records(self, buffer: bytes, offset: int) -> int:
        """Parse every complete record of the current frame. Return the offset after the last one."""
        start = offset
        end = min(len(buffer), offset + self._frame_bytes_left)
        digests = []
        on_record = self._record_callback
        while offset < end:  # this loop runs once per record, so avoid function calls in it
            if buffer[offset] != 0x0A:
                raise MalformedReply(
                    "The member's reply is not a list of records:"
                    f" {format_body_excerpt(buffer[offset : offset + 40])}."
                )
            record_start = offset + 2
            if record_start > end or (size := buffer[offset + 1]) & 0x80:
                size, record_start = _parse_varint_length(buffer, offset + 1, end)
                if size > MAX_RECORD_BYTES:
                    raise MalformedReply(f"The member's reply has a record that is too large: {size} bytes.")
            if record_start < 0 or record_start + size > end:
                break  # the rest of the record has not arrived yet

            offset = record_start + size
            if on_record:
                on_record(buffer[record_start:offset])
                continue
            hasher = _EMPTY_HASHER.copy()
            hasher.update(buffer[record_start:offset])
            digests.append(hasher.digest())

        self.hashes.extend(struct.unpack(f">{len(digests)}Q", b"".join(digests)))
        self._frame_bytes_left -= offset - start
        if offset < end and end - offset >= self._frame_bytes_left:
            raise MalformedReply(
                "The member's list of records is malformed: a record is longer than its gRPC frame."
            )
        return offset


def _parse_varint_length(data: bytes, offset: int, end: int) -> tuple[int, int]:
    """Return a protobuf length prefix and the offset after it, or ``(0, -1)`` if the prefix is incomplete."""
    size = shift = 0
    while offset < end:
        byte = data[offset]
        offset += 1
        size |= (byte & 0x7F) << shift
        if not byte & 0x80:
            return size, offset
        shift += 7
        if shift > 35:
            raise MalformedReply(
                "The member's list of records is malformed: a record has an invalid length prefix."
            )
    return 0, -1


class RecordDifference(t.NamedTuple):
    """The missing and extra records of a member, compared with another member.

    An instance is truthy if there is any difference. If ``stale`` is True, both members have the same records
    but with different content. ``missing`` and ``surplus`` then list the records whose content differs.
    """

    missing: HashCounts
    surplus: HashCounts
    stale: bool = False
    list_names: frozenset[str] = frozenset()  # the names of the lists that differ

    def __bool__(self) -> bool:
        return bool(self.missing or self.surplus)


def count_records(lists: RecordLists) -> int:
    """Return the total number of records in the lists."""
    return sum(
        len(hashes)
        for name, hashes in lists.items()
        if name != APPLIED_ENTRIES_KEY and not name.endswith(VERSIONS_LIST_SUFFIX)
    )


def deduplicate_hashes(hashes: RecordHashes) -> RecordHashes:
    """Return the hashes without duplicates.

    The server's ``GetPrefix`` call returns only the tenant's name for each MQTT subscription, so many records
    look identical. Their number changes whenever a client connects, and therefore cannot be compared between
    members.
    """
    return array("Q", dict.fromkeys(hashes))


def diff_hashes(expected: RecordHashes, actual: RecordHashes) -> RecordDifference:
    """Return how ``actual`` differs from ``expected``. Both must have been read at about the same time."""
    missing: HashCounts = Counter()
    surplus: HashCounts = Counter()
    for expected_bucket, actual_bucket in zip(
        *map(_split_hashes_into_buckets, _strip_common_prefix_and_suffix(expected, actual))
    ):
        expected_counts, actual_counts = Counter(expected_bucket), Counter(actual_bucket)
        for record_hash, _count in expected_counts.items() ^ actual_counts.items():
            shortfall = expected_counts[record_hash] - actual_counts[record_hash]
            counts = missing if shortfall > 0 else surplus
            counts[record_hash] = abs(shortfall)

    return RecordDifference(missing, surplus)


def diff_record_lists(
    expected: RecordLists, actual: RecordLists, list_names: Iterable[str]
) -> dict[str, RecordDifference]:
    """Return how ``actual`` differs from ``expected`` in each named list. Equal lists are omitted."""
    empty: RecordHashes = array("Q")
    unequal_names = [name for name in list_names if expected.get(name) != actual.get(name)]
    differences = {
        name: diff_hashes(expected.get(name, empty), actual.get(name, empty)) for name in unequal_names
    }
    return {name: difference for name, difference in differences.items() if difference}


def merge_record_differences(differences: Mapping[str, RecordDifference]) -> RecordDifference:
    """Combine the differences of several record lists into one RecordDifference.

    Missing and extra records take precedence. Records with outdated content are reported only if there are no
    missing or extra records.
    """
    differing_names = [name for name in differences if differences[name]]
    record_list_names = [name for name in differing_names if not name.endswith(VERSIONS_LIST_SUFFIX)]
    if record_list_names == [OFFSETS] and not all(name.startswith(OFFSETS) for name in differing_names):
        record_list_names = []  # offsets alone are harmless, so they must not hide other outdated records
    is_stale = bool(differing_names) and not record_list_names
    counted_names = record_list_names or differing_names
    merged = RecordDifference(
        Counter(),
        Counter(),
        is_stale,
        frozenset(name.removesuffix(VERSIONS_LIST_SUFFIX) for name in counted_names),
    )
    for name in counted_names:
        merged.missing.update(differences[name].missing)
        merged.surplus.update(differences[name].surplus)
    return merged


def _strip_common_prefix_and_suffix(
    first: RecordHashes, second: RecordHashes
) -> tuple[RecordHashes, RecordHashes]:
    """Remove the leading and trailing blocks of hashes that both lists share, and return the rest of each.

    The remaining hashes can be in any order.
    """
    for _direction in range(2):
        common_length = 0
        while (
            common_length < len(first)
            and first[common_length : common_length + RECORDS_PER_COMPARISON_BLOCK]
            == second[common_length : common_length + RECORDS_PER_COMPARISON_BLOCK]
        ):
            common_length += RECORDS_PER_COMPARISON_BLOCK
        first, second = first[common_length:][::-1], second[common_length:][::-1]
    return first, second


def _split_hashes_into_buckets(hashes: RecordHashes) -> list[RecordHashes]:
    buckets: list[RecordHashes] = [array("Q") for _index in range(HASH_BUCKET_COUNT)]
    for record_hash in hashes:
        buckets[record_hash % HASH_BUCKET_COUNT].append(record_hash)
    return buckets


def intersect_record_lists(first: RecordLists, second: RecordLists) -> dict[str, RecordHashes]:
    """Return the record hashes that are in both ``first`` and ``second``, by list name."""
    common_lists = {}
    for name, hashes in first.items():
        common: RecordHashes = array("Q")
        for first_bucket, second_bucket in zip(
            _split_hashes_into_buckets(hashes), _split_hashes_into_buckets(second.get(name, common))
        ):
            common_counts = Counter(first_bucket) & Counter(second_bucket)
            common.extend(common_counts.elements())
        common_lists[name] = common
    return common_lists


def count_missing_records(expected: RecordLists, actual: RecordLists) -> int:
    """Return how many of the ``expected`` records are missing from ``actual``.

    For the server's internal records, only the counts are compared. Their hashes can differ, because each
    member can store its own timestamp in them. Offsets do not count, because healthy members may differ.
    """
    missing = 0
    for name, expected_hashes in expected.items():
        actual_hashes = actual.get(name, array("Q"))
        if name == INTERNAL_KEY_PREFIX:
            if expected.get(SUBSCRIPTIONS):
                expected_hashes = deduplicate_hashes(expected_hashes)
            missing += max(0, len(expected_hashes) - len(actual_hashes))
        elif name not in (APPLIED_ENTRIES_KEY, OFFSETS):
            missing += diff_hashes(expected_hashes, actual_hashes).missing.total()
    return missing


# A digest summarizes record lists in a few bytes: list name -> [number of records, sum of their hashes].

RecordDigest: t.TypeAlias = "Mapping[str, Sequence[t.Any]]"


def build_record_digest(lists: RecordLists) -> dict[str, list[t.Any]]:
    """Return the record count and the hash sum of each list. The order of the records does not matter."""
    digest = {}
    for name, hashes in sorted(lists.items()):
        hash_sum = sum(hashes) % (1 << 64)
        digest[name] = [len(hashes), f"{hash_sum:016x}"]
    return digest


def count_records_in_digest(digest: RecordDigest) -> int:
    """Return the total number of records that a digest summarizes."""
    return sum(count for name, (count, _hash_sum) in digest.items() if name != APPLIED_ENTRIES_KEY)


def count_missing_keys(expected: RecordDigest, actual: RecordDigest, no_writes_since: bool) -> int:
    """Return the minimum number of expected key-value records that a member is missing.

    Broker records, such as sessions, are skipped because they can expire on their own.
    ``count_lost_broker_records`` checks those.

    :param no_writes_since: True if no client can have written since ``expected`` was computed. The content
        must then be identical, so a different checksum counts as one missing record.
    """
    missing = 0
    for name, (expected_count, expected_sum) in expected.items():
        if name in RECORD_KIND_NAMES or name == APPLIED_ENTRIES_KEY:
            continue
        actual_count, actual_sum = actual.get(name, (0, ""))
        has_changed = no_writes_since and actual_sum != expected_sum
        missing += max(expected_count - actual_count, int(has_changed), 0)
    return missing


def count_lost_broker_records(
    backup: RecordDigest, restored: RecordDigest, peers: Sequence[RecordDigest], slack_entries: int = 0
) -> dict[str, int]:
    """Return the minimum number of broker records that a member lost in a restore, by record kind.

    A missing record is not always lost: after a restore, the server deletes expired mailboxes and offsets
    through raft. A record therefore counts as lost only in two cases. Either another member still has the
    record, or too few raft entries were written since the backup to explain its deletion.

    :param peers: the current record digests (counts and checksums) of the restored members.
    :param slack_entries: how many raft entries may separate the backup's data from its digest. These entries
        can also explain deletions.
    """
    if APPLIED_ENTRIES_KEY not in backup or APPLIED_ENTRIES_KEY not in restored:
        return {}  # the backup has no such records
    entries_since_backup = slack_entries + max(
        0, int(restored[APPLIED_ENTRIES_KEY][1], 16) - int(backup[APPLIED_ENTRIES_KEY][1], 16)
    )

    def count_records_of_kind(digest: RecordDigest, name: str) -> int:
        return int(digest[name][0]) if name in digest else 0

    lost = {}
    for name in RECORD_KIND_NAMES:
        if name == OFFSETS:  # the members' offsets may have differed before the backup
            continue
        backup_count = count_records_of_kind(backup, name)
        expected_count = min(
            backup_count, max((count_records_of_kind(peer, name) for peer in peers), default=0)
        )
        if name not in KINDS_DELETED_IN_BULK:
            expected_count = max(expected_count, backup_count - entries_since_backup)
        if name == SESSIONS:
            # A member that applies an old disconnect only now deletes the expired session at once. A member
            # that had applied it before the backup keeps that session. The health check compares the rest.
            expected_count -= slack_entries * MAX_SESSIONS_PER_RAFT_ENTRY
        if expected_count > count_records_of_kind(restored, name):
            lost[name] = expected_count - count_records_of_kind(restored, name)
    return lost


def intersect_record_differences(first: RecordDifference, second: RecordDifference) -> RecordDifference:
    """Return the differences that both comparisons found.

    A difference that only one comparison found was caused by a concurrent write.
    """
    return RecordDifference(
        missing=first.missing & second.missing,
        surplus=first.surplus & second.surplus,
        stale=first.stale and second.stale,
        list_names=first.list_names & second.list_names,
    )


class RecordComparison(t.NamedTuple):
    """How many records one member is missing, has in addition, or has with outdated content.

    A follower is compared with the leader. The leader is compared with all followers.
    """

    record_count: int = 0  # how many records the member should have
    missing: int = 0
    surplus: int = 0
    error: str = ""  # why the member could not be compared; empty if it was compared
    stale: int = 0  # records whose content differs from that on the other members
    differing_key_prefixes: str = ""  # the first characters of the keys that can be missing or surplus
    differing_record_kinds: tuple[str, ...] = ()  # the kinds of broker records that differ
    differing_offsets: int = 0  # set instead of the other counts if only consumer offsets differ
    record_names: tuple[str, ...] = ()  # of some broker records that differ; untrusted text


def build_comparison_result_per_member(
    record_count: int,
    leader_id: int,
    differences: Mapping[int, RecordDifference | str],
    keeps_deleted: bool = False,
    names_by_hash: Mapping[int, str] | None = None,
) -> dict[int, RecordComparison]:
    """Return the comparison result of each member, including the leader, by raft id.

    The leader is not assumed to be correct. If all followers have a record that the leader lacks, the leader
    is reported as missing it. Such a leader has also missed updates and deletions. Records that exist only on
    that leader are therefore reported as its extra records.

    :param record_count: the number of records on the leader.
    :param differences: each follower's differences from the leader, or its read error, by raft id.
    :param keeps_deleted: True if installing a raft snapshot loses no records, but leaves deleted records in
        place. A record that exists only on the leader then always counts as its extra record.
    :param names_by_hash: the names of the records that differ, as far as they are known.
    """
    known_differences = [
        difference for difference in differences.values() if isinstance(difference, RecordDifference)
    ]
    missing_on_leader: HashCounts = Counter()
    surplus_on_leader: HashCounts = Counter()
    if len(known_differences) > 1:
        missing_on_leader = _intersect_hash_counts([difference.surplus for difference in known_differences])
        if missing_on_leader or keeps_deleted:
            surplus_on_leader = _intersect_hash_counts(
                [difference.missing for difference in known_differences]
            )

    record_count += missing_on_leader.total() - surplus_on_leader.total()
    is_stale = bool(missing_on_leader) and known_differences[0].stale
    list_names = (
        frozenset.intersection(*(difference.list_names for difference in known_differences))
        if known_differences
        else frozenset()
    )
    leader_difference = RecordDifference(missing_on_leader, surplus_on_leader, is_stale, list_names)
    comparisons = {leader_id: _build_record_comparison(record_count, leader_difference, names_by_hash or {})}
    for member_id, difference in differences.items():
        if isinstance(difference, str):
            comparisons[member_id] = RecordComparison(error=difference)
        else:
            member_difference = difference._replace(
                missing=difference.missing - surplus_on_leader, surplus=difference.surplus - missing_on_leader
            )
            comparisons[member_id] = _build_record_comparison(
                record_count, member_difference, names_by_hash or {}
            )
    return comparisons


def _build_record_comparison(
    record_count: int, difference: RecordDifference, names_by_hash: Mapping[int, str]
) -> RecordComparison:
    missing = difference.missing.total()
    surplus = difference.surplus.total()
    names = sorted(difference.list_names) if difference else []
    kinds = tuple(name for name in names if name in RECORD_KIND_NAMES)
    if names == [OFFSETS]:
        return RecordComparison(record_count, differing_offsets=max(missing, surplus))
    record_names = {names_by_hash.get(each, "") for each in (*difference.missing, *difference.surplus)} - {""}
    comparison = RecordComparison(
        record_count,
        differing_record_kinds=kinds,
        record_names=tuple(sorted(record_names)[:MAX_NAMED_RECORDS]),
    )
    if difference.stale:
        return comparison._replace(stale=max(missing, surplus))
    key_prefixes = "".join(name for name in names if name not in RECORD_KIND_NAMES)
    return comparison._replace(missing=missing, surplus=surplus, differing_key_prefixes=key_prefixes)


def _intersect_hash_counts(all_counts: Sequence[HashCounts]) -> HashCounts:
    common = all_counts[0]
    for counts in all_counts[1:]:
        common = common & counts
    return common
