# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls to members through the API server: what they say of themselves, their keys, and all they hold."""

from __future__ import annotations

import contextlib
import itertools
import time
import typing as t
from array import array
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import partial

from ..errors import Forbidden, PcError, Refused, Unreachable
from ..k8s.client import Kube
from ..k8s.connections import MAX_POOL_CONNECTIONS
from ..k8s.rest import HttpResponse
from ..wait import poll_until_timeout
from . import metrics, protocol, records
from .content import (
    APPLIED_ENTRIES_KEY,
    VERSIONS_LIST_SUFFIX,
    RecordComparison,
    RecordDifference,
    RecordHashes,
    RecordLists,
    RecordStreamDecoder,
    build_member_comparisons,
    count_records,
    deduplicate_hashes,
    diff_record_lists,
    hash_record,
    intersect_differences,
    merge_differences,
)
from .metrics import ProbeResult, RaftGroupView
from .profiles import ASCII_KEY_PREFIXES, INTERNAL_KEY_PREFIX, SNAPSHOT_KEEPS_DELETED, Profile
from .protocol import GRPC_WEB_HEADERS, MalformedReply, NotImplementedByServer

MEMBERSHIP_CHANGE_TIMEOUT_SECONDS = 20.0  # a member that is taken in is first filled
EMPTY_GRPC_REQUEST = b"\0\0\0\0\0"  # a gRPC-web frame of an empty request


class FailedCall(t.NamedTuple):
    """No answer, and why: a stable code and the words that came instead."""

    failure: ProbeResult


def send_http_get(
    kube: Kube, namespace: str, pod: str, port: int, path: str, seconds: float | None = None
) -> HttpResponse | FailedCall:
    """``GET path`` of a member."""
    return _call_or_return_failure(lambda: kube.proxy(namespace, pod, port, path, timeout_seconds=seconds))


def call_grpc_method(
    kube: Kube, namespace: str, pod: str, port: int, method: str, seconds: float | None = None
) -> HttpResponse | FailedCall:
    """A unary gRPC call without arguments, as gRPC-web over HTTP/1.1."""
    return _call_or_return_failure(
        lambda: kube.proxy(
            namespace, pod, port, method, EMPTY_GRPC_REQUEST, GRPC_WEB_HEADERS, timeout_seconds=seconds
        )
    )


def read_raft_status(
    kube: Kube, namespace: str, pod: str, profile: Profile, seconds: float | None = None
) -> dict[str, RaftGroupView] | FailedCall:
    """What a member says of every raft group."""
    said = call_grpc_method(kube, namespace, pod, profile.grpc_port, profile.raft_status_path, seconds)
    if isinstance(said, FailedCall):
        return said
    try:
        return metrics.parse_raft_status_reply(profile, said.status, said.headers, said.body)
    except MalformedReply as exc:
        return FailedCall(ProbeResult(False, "garbled", f"raft metrics: {exc}"))


def request_membership_change(
    kube: Kube, namespace: str, pod: str, profile: Profile, call: protocol.GrpcCall
) -> protocol.WriteResult:
    """Ask a leader, exactly once, to change who votes. :raises Unreachable: it does not answer."""
    port = profile.grpc_port
    reply = kube.proxy(
        namespace,
        pod,
        port,
        *call,
        GRPC_WEB_HEADERS,
        retry=False,
        timeout_seconds=MEMBERSHIP_CHANGE_TIMEOUT_SECONDS,
    )
    return protocol.parse_write_reply(*reply)


def _call_or_return_failure(call: t.Callable[[], HttpResponse]) -> HttpResponse | FailedCall:
    try:
        return call()
    except Forbidden as exc:
        return FailedCall(ProbeResult(False, "forbidden", exc.full_message))
    except Unreachable as exc:
        return FailedCall(
            ProbeResult(False, _classify_proxy_error(str(exc), exc.partial_result.get("status")), str(exc))
        )


def _classify_proxy_error(words: str, status: int | None) -> str:
    """Tell a closed port from a silent process: the API server only says it in words."""
    if "connection refused" in words:
        return "port_closed"
    if status == 404:
        return "pod_missing"
    if "EOF" in words or "reset by peer" in words:
        return "connection_cut"
    if status is not None and "error trying to reach service" not in words:
        return "unreachable"  # the API server speaks of itself
    return "no_answer"


WRITE_RETRY_INTERVAL_SECONDS = 0.2  # seconds
MAX_RECORD_LIST_BYTES = 1 << 28  # bytes of one list of records

RecordCallback: t.TypeAlias = t.Callable[[bytes], None]


@dataclass(frozen=True)
class KeyValueClient:
    """Writes and reads keys of one cluster."""

    kube: Kube
    namespace: str
    profile: Profile
    write_timeout_seconds: float = 15.0  # seconds; an election may be under way

    def put(self, pods: t.Sequence[str], key: str, value: str) -> None:
        """Write it; writing the same again changes nothing.

        :raises Refused: nobody acknowledges it.
        """
        words = "no member"
        for _attempt in poll_until_timeout(self.write_timeout_seconds, WRITE_RETRY_INTERVAL_SECONDS):
            for pod in pods:
                try:
                    said = protocol.parse_write_reply(
                        *self._call_kv_method(pod, "Set", protocol.encode_set_request(key, value))
                    )
                except PcError as exc:
                    words = str(exc)
                    continue
                if said.acknowledged:
                    return
                words = said.message
        raise Refused("write_refused", f"no member takes a write: {words}")

    def get(self, pod: str, key: str) -> str:
        """What a member has under it; empty where it has nothing.

        :raises PcError: it cannot be asked. :raises MalformedReply: its answer is none.
        """
        return protocol.parse_get_reply(*self._call_kv_method(pod, "Get", protocol.encode_key_request(key)))

    def read_record_hashes(self, pod: str, initial: str, seconds: float) -> RecordHashes:
        """All that a member has under keys that begin so, but for records of its own that it does not list.

        :param seconds: that one list may take. :raises PcError: it cannot be asked. :raises MalformedReply:
            what it answers is no list.
        """
        unlisted = self.profile.unlistable_internal_prefixes if initial == INTERNAL_KEY_PREFIX else ""
        try:
            return self._read_hashes_by_prefix(pod, initial, seconds)
        except MalformedReply:
            if not unlisted:
                raise

        found: RecordHashes = array("Q")
        for second in ASCII_KEY_PREFIXES:
            if second not in unlisted:
                found.extend(self._read_hashes_by_prefix(pod, initial + second, seconds))
        return found

    def _read_hashes_by_prefix(self, pod: str, initial: str, seconds: float) -> RecordHashes:
        path = f"{self.profile.kv_service}/GetPrefix"
        return self.stream_record_list(pod, path, protocol.encode_string_request(initial), seconds)

    def stream_record_list(
        self, pod: str, path: str, wanted: bytes, seconds: float, consume: RecordCallback | None = None
    ) -> RecordHashes:
        """One list, read as it arrives. :param wanted: the request. :param consume: as for ``Decoder``."""
        decoder = RecordStreamDecoder(consume)
        reply = self._send_request(
            pod, path, wanted, max_bytes=MAX_RECORD_LIST_BYTES, timeout_seconds=seconds, sink=decoder.feed
        )
        if reply.status != 200:
            raise MalformedReply(f"HTTP {reply.status}: {protocol.format_body_excerpt(reply.body)}")
        return decoder.finish(reply.headers)

    def _call_kv_method(self, pod: str, method: str, body: bytes) -> HttpResponse:
        return self._send_request(pod, f"{self.profile.kv_service}/{method}", body)

    def _send_request(self, pod: str, path: str, body: bytes, **how: t.Any) -> HttpResponse:
        """:param how: further arguments of ``Kube.proxy``."""
        return self.kube.proxy(
            self.namespace, pod, self.profile.grpc_port, path, body, GRPC_WEB_HEADERS, **how
        )


# All that members hold, each read from its own store and compared with what the leader holds. Raft's numbers
# are no proof of it where a server's snapshots do not carry everything: a member that was filled by one has
# the leader's term and index, and lag 0.

CATCH_UP_TIMEOUT_SECONDS = 2.0  # seconds that a member is given to apply what the leader had when it was read
CATCH_UP_POLL_SECONDS = 0.05  # seconds until it is asked again

# Each consumer group costs one request per member, so a health check compares the offsets of only so many.
MAX_CONSUMER_GROUPS = 200
MAX_CONCURRENT_OFFSET_READS = 8  # concurrent requests for one member's offsets

AppliedIndexes: t.TypeAlias = t.Mapping[str, int]  # raft group -> its last entry that is applied
DifferencesByList: t.TypeAlias = t.Mapping[str, RecordDifference]  # by the name of the list


class LeaderContents(t.NamedTuple):
    """What the leader held when it was read, before the others."""

    pod: str
    records: RecordLists
    list_names: tuple[str, ...]  # of the lists for which the others are asked
    applied_indexes: AppliedIndexes


@dataclass(frozen=True)
class RecordComparer:
    """Compares the members of one cluster. :param seconds: that one list may take."""

    kube: Kube
    namespace: str
    profile: Profile
    thread_pool: ThreadPoolExecutor
    list_timeout_seconds: float = 10.0
    # Compare the content of records too. Two releases may encode the same record differently.
    members_run_same_release: bool = False
    # The leader is known to lack nothing, so that others are asked only for keys that begin as its own do.
    leader_has_all_records: bool = False
    # Whose offsets are read from every member. None: all that each member's own records name.
    consumer_groups: tuple[records.ConsumerGroup, ...] | None = None
    has_subscriptions: bool = False  # see ``content.distinct``

    def compare(self, pods: t.Mapping[int, str], leader: int) -> dict[int, RecordComparison]:
        """How each member differs from the leader, and the leader from all others.

        A difference counts only if a second round finds it too: what is set again after it was deleted is
        missing for a moment.

        :param pods: raft id -> pod, of members that have caught up.
        """
        head = pods[leader]
        others = {member: pod for member, pod in pods.items() if member != leader}
        kinds = records.list_record_kinds(self.profile)

        try:
            comparer = self._with_consumer_groups_of(head) if kinds else self
            number, found = comparer._compare_once(
                head, others, (*self.profile.compared_key_prefixes, *kinds)
            )
            differ = {m: each for m, each in found.items() if each and not isinstance(each, str)}
            if differ:
                names = {name.removesuffix(VERSIONS_LIST_SUFFIX) for each in differ.values() for name in each}
                _number, again = comparer._compare_once(head, {m: others[m] for m in differ}, names)
                for member, each in again.items():
                    found[member] = (
                        each
                        if isinstance(each, str)
                        else _intersect_differences_by_list(differ[member], each)
                    )
        except (PcError, MalformedReply) as exc:
            return dict.fromkeys(pods, RecordComparison(error=str(exc)))

        totals = {
            member: each if isinstance(each, str) else merge_differences(each)
            for member, each in found.items()
        }
        return build_member_comparisons(number, leader, totals, self.snapshots_keep_deleted_records)

    @property
    def snapshots_keep_deleted_records(self) -> bool:
        """Has a member that a snapshot has filled still what was deleted meanwhile?"""
        return self.profile.raft_snapshots.completeness == SNAPSHOT_KEEPS_DELETED

    def count_member_records(self, pod: str) -> RecordComparison:
        """How many records a member holds, beside nobody's."""
        try:
            return RecordComparison(
                count_records(self.read_record_lists(pod, self.profile.listable_key_prefixes))
            )
        except (PcError, MalformedReply) as exc:
            return RecordComparison(error=str(exc))

    def _with_consumer_groups_of(self, pod: str) -> RecordComparer:
        """Return a comparer that asks every member about the same consumer groups."""
        groups = self._find_consumer_groups(pod)
        first = tuple(itertools.islice(groups, MAX_CONSUMER_GROUPS))
        return replace(self, consumer_groups=first, has_subscriptions=groups.has_subscriptions)

    def _compare_once(
        self, leader: str, others: t.Mapping[int, str], names: t.Collection[str]
    ) -> tuple[int, dict[int, DifferencesByList | str]]:
        """How many records the leader has, and how each other member differs, or why it could not be read."""
        lists = self.read_record_lists(leader, names)
        # what a leader lacks, or has deleted, may begin with anything
        if self.leader_has_all_records and not self.snapshots_keep_deleted_records:
            names = [name for name in names if name in lists or name in records.RECORD_KIND_NAMES]
        head = LeaderContents(leader, lists, tuple(names), self._read_applied_indexes(leader))

        asked = {
            member: self.thread_pool.submit(self._compare_member_with_leader, head, pod)
            for member, pod in others.items()
        }
        found = {member: answer.result() for member, answer in asked.items()}
        return count_records(lists), found

    def _compare_member_with_leader(self, head: LeaderContents, pod: str) -> DifferencesByList | str:
        """What the leader held before and after the member was read, and the member does not; and the
        contrary.
        """
        try:
            self._wait_until_applied(pod, head)
            own = self.read_record_lists(pod, head.list_names)
            before = diff_record_lists(head.records, own, {*head.records, *own})
            names = {name.removesuffix(VERSIONS_LIST_SUFFIX) for name in before}
            if not names.isdisjoint(records.RECORD_KIND_NAMES):
                # Another member may lead the raft groups of these records, and be ahead of this leader.
                self._wait_until_applied(
                    head.pod, head._replace(pod=pod, applied_indexes=self._read_applied_indexes(pod))
                )
            return _intersect_differences_by_list(
                before, diff_record_lists(self.read_record_lists(head.pod, names), own, before)
            )
        except (PcError, MalformedReply) as exc:
            return str(exc)

    def _wait_until_applied(self, pod: str, head: LeaderContents) -> None:
        """Of every group. :raises MalformedReply: it has not applied as much after some seconds."""
        began = time.monotonic()
        for _attempt in poll_until_timeout(CATCH_UP_TIMEOUT_SECONDS, CATCH_UP_POLL_SECONDS):
            now = self._read_applied_indexes(pod)
            behind = [group for group, index in head.applied_indexes.items() if now.get(group, -1) < index]
            if not behind:
                return

        written = sum(self._read_applied_indexes(head.pod).values()) - sum(head.applied_indexes.values())
        rate = written / (time.monotonic() - began)
        text = f"it has not applied what the leader had in {', '.join(behind)}"
        raise MalformedReply(f"{text}, while {rate:.0f} entries a second are written")

    def _read_applied_indexes(self, pod: str) -> AppliedIndexes:
        said = read_raft_status(self.kube, self.namespace, pod, self.profile, self.list_timeout_seconds)
        if isinstance(said, FailedCall):
            raise MalformedReply(f"{pod}: {said.failure.detail}")
        return {name: view.applied or 0 for name, view in said.items()}

    def read_record_lists(self, pod: str, names: t.Iterable[str]) -> RecordLists:
        """Return those of a member's lists that are not empty.

        :param names: first characters of keys, kinds of records, and ``APPLIED``.
        :raises PcError: it cannot be asked. :raises MalformedReply: what it answers is no list.
        """
        names = list(names)
        plain = [name for name in names if name not in (records.OFFSETS, APPLIED_ENTRIES_KEY)]
        asked = [self.thread_pool.submit(self._read_list, pod, name) for name in plain]
        found: dict[str, RecordHashes] = {}
        try:
            if records.OFFSETS in names:
                found |= self._read_offsets(pod)
            for answer in asked:
                found |= answer.result()
            if APPLIED_ENTRIES_KEY in names:
                found[APPLIED_ENTRIES_KEY] = array(
                    "Q", [sum(self._read_applied_indexes(pod).values()) % (1 << 64)]
                )
        finally:
            for answer in asked:
                answer.cancel()  # where one has failed, nobody waits for those that have not begun
        return {name: hashes for name, hashes in found.items() if hashes}

    @property
    def _kv_client(self) -> KeyValueClient:
        return KeyValueClient(self.kube, self.namespace, self.profile)

    def _read_list(self, pod: str, name: str) -> RecordLists:
        kind = records.RECORD_KINDS.get(name)
        if kind is None:
            values = self._kv_client.read_record_hashes(pod, name, self.list_timeout_seconds)
            return {
                name: deduplicate_hashes(values)
                if name == INTERNAL_KEY_PREFIX and self.has_subscriptions
                else values
            }

        identities: RecordHashes = array("Q")
        versions: RecordHashes = array("Q")

        def consume(record: bytes) -> None:
            identity = kind.extract_identity(record)
            if identity is not None:
                identities.append(hash_record(name.encode() + identity))
                if kind.extract_version and self.members_run_same_release:
                    versions.append(hash_record(identity + kind.extract_version(record)))

        self._stream_records_of_kind(pod, name, consume)
        return {name: identities, name + VERSIONS_LIST_SUFFIX: versions}

    def _stream_records_of_kind(self, pod: str, name: str, consume: RecordCallback) -> None:
        with contextlib.suppress(NotImplementedByServer):  # such a release has no records of this kind
            self._kv_client.stream_record_list(
                pod,
                records.RECORD_KINDS[name].list_method_path,
                EMPTY_GRPC_REQUEST,
                self.list_timeout_seconds,
                consume,
            )

    def _find_consumer_groups(self, pod: str) -> records.ConsumerGroupCollector:
        groups = records.ConsumerGroupCollector()
        for name in groups.SOURCE_RECORD_KINDS:
            self._stream_records_of_kind(pod, name, partial(groups.add_record, name))
        return groups

    def _read_offsets(self, pod: str) -> RecordLists:
        def read(group: records.ConsumerGroup) -> list[tuple[bytes, bytes]]:
            offsets: list[bytes] = []
            self._kv_client.stream_record_list(
                pod,
                records.GET_OFFSETS_PATH,
                group.build_offsets_request(),
                self.list_timeout_seconds,
                offsets.append,
            )
            return [group.extract_identity_and_version(offset) for offset in offsets]

        groups = self._find_consumer_groups(pod) if self.consumer_groups is None else self.consumer_groups
        identities: RecordHashes = array("Q")
        versions: RecordHashes = array("Q")
        with ThreadPoolExecutor(max_workers=MAX_CONCURRENT_OFFSET_READS) as readers:
            for identity, version in itertools.chain.from_iterable(readers.map(read, groups)):
                identities.append(hash_record(identity))
                if self.members_run_same_release:
                    versions.append(hash_record(version))
        return {records.OFFSETS: identities, records.OFFSETS + VERSIONS_LIST_SUFFIX: versions}


LONG_LIST_TIMEOUT_SECONDS = 60.0  # seconds that one list may take where nobody waits at a screen


def read_member_records(
    kube: Kube, namespace: str, pod: str, profile: Profile, names: t.Iterable[str] = ""
) -> RecordLists | str:
    """All that a member holds, or why it does not say.

    :param names: the lists to read, as an earlier reading or a digest names them. Nothing, or
        ``profile.compared``, asks for all keys and all kinds of records.
    """
    if not names or names == profile.compared_key_prefixes:
        kinds = records.list_record_kinds(profile)
        names = (
            (*profile.compared_key_prefixes, *kinds, APPLIED_ENTRIES_KEY)
            if kinds
            else profile.compared_key_prefixes
        )
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        comparer = RecordComparer(kube, namespace, profile, pool, LONG_LIST_TIMEOUT_SECONDS)
        try:
            return comparer.read_record_lists(pod, names)
        except (PcError, MalformedReply) as exc:
            return str(exc)


def measure_record_bytes(kube: Kube, namespace: str, pod: str, profile: Profile) -> int | None:
    """Bytes of all that a member lists: what a snapshot of it has at least. None: it does not say."""
    path = f"{profile.kv_service}/GetPrefix"
    sizes: list[int] = []

    def weigh(initial: str) -> None:
        wanted = protocol.encode_string_request(initial)
        how: dict[str, t.Any] = {
            "max_bytes": MAX_RECORD_LIST_BYTES,
            "timeout_seconds": LONG_LIST_TIMEOUT_SECONDS,
            "sink": lambda p: sizes.append(len(p)),
        }
        kube.proxy(namespace, pod, profile.grpc_port, path, wanted, GRPC_WEB_HEADERS, **how)

    try:
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            list(pool.map(weigh, profile.listable_key_prefixes))
    except PcError:
        return None
    return sum(sizes)


def _intersect_differences_by_list(one: DifferencesByList, other: DifferencesByList) -> DifferencesByList:
    """Return the differences that two readings agree on, for the lists that have any."""
    common = {name: intersect_differences(one[name], other[name]) for name in one.keys() & other.keys()}
    return {name: each for name, each in common.items() if each}
