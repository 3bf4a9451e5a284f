# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls to members through the API server: health, raft status, keys and record comparison."""

from __future__ import annotations

import contextlib
import itertools
import threading
import time
import typing as t
from array import array
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from functools import partial

from ..base.errors import Forbidden, PcError, Refused, Unreachable, end_sentence
from ..base.run_guard import require_right_to_write
from ..base.wait import describe_wait, poll_until_timeout
from ..k8s.client import Kube
from ..k8s.http.connections import MAX_POOL_CONNECTIONS
from ..k8s.http.rest import HttpResponse
from . import metrics, protocol, records
from .content import (
    APPLIED_ENTRIES_KEY,
    VERSIONS_LIST_SUFFIX,
    RecordComparison,
    RecordDifference,
    RecordHashes,
    RecordLists,
    RecordStreamDecoder,
    build_comparison_result_per_member,
    count_records,
    deduplicate_hashes,
    diff_record_lists,
    hash_record,
    intersect_record_differences,
    merge_record_differences,
)
from .metrics import ProbeResult, RaftGroupView
from .profiles import ASCII_KEY_PREFIXES, INTERNAL_KEY_PREFIX, SNAPSHOT_KEEPS_DELETED, Profile
from .protocol import GRPC_WEB_HEADERS, MalformedReply, NotImplementedByServer

MEMBERSHIP_CHANGE_TIMEOUT_SECONDS = 20.0  # a joining member must first receive the raft data
EMPTY_GRPC_REQUEST = b"\0\0\0\0\0"  # a gRPC-web frame that contains an empty message


class FailedCall(t.NamedTuple):
    """A call that returned no usable answer. ``failure`` has the reason code and the error text."""

    failure: ProbeResult


def send_http_get(
    kube: Kube, namespace: str, pod: str, port: int, path: str, timeout_seconds: float | None = None
) -> HttpResponse | FailedCall:
    """Send an HTTP GET to a member's pod. Return the response, or a FailedCall if there is none."""
    return _call_or_return_failure(
        lambda: kube.proxy(namespace, pod, port, path, timeout_seconds=timeout_seconds)
    )


def call_grpc_method(
    kube: Kube, namespace: str, pod: str, port: int, method: str, timeout_seconds: float | None = None
) -> HttpResponse | FailedCall:
    """Call a unary gRPC method without arguments, as gRPC-web over HTTP/1.1."""
    return _call_or_return_failure(
        lambda: kube.proxy(
            namespace,
            pod,
            port,
            method,
            EMPTY_GRPC_REQUEST,
            GRPC_WEB_HEADERS,
            timeout_seconds=timeout_seconds,
        )
    )


def read_raft_status(
    kube: Kube, namespace: str, pod: str, profile: Profile, timeout_seconds: float | None = None
) -> dict[str, RaftGroupView] | FailedCall:
    """Return a member's raft status by raft group, or a FailedCall if the status cannot be read."""
    response = call_grpc_method(
        kube, namespace, pod, profile.grpc_port, profile.raft_status_path, timeout_seconds
    )
    if isinstance(response, FailedCall):
        return response
    try:
        return metrics.parse_raft_status_reply(profile, response.status, response.headers, response.body)
    except MalformedReply as exc:
        return FailedCall(ProbeResult(False, "garbled", end_sentence(f"Cannot read the raft status: {exc}")))


def request_membership_change(
    kube: Kube, namespace: str, pod: str, profile: Profile, call: protocol.GrpcCall
) -> protocol.WriteResult:
    """Ask the raft leader to change the membership. The request is sent once and never retried.

    :raises Unreachable: the leader does not answer.
    """
    require_right_to_write()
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


def _call_or_return_failure(call: Callable[[], HttpResponse]) -> HttpResponse | FailedCall:
    try:
        return call()
    except Forbidden as exc:
        return FailedCall(ProbeResult(False, "forbidden", exc.full_message))
    except Unreachable as exc:
        return FailedCall(
            ProbeResult(False, _classify_proxy_error(str(exc), exc.partial_result.get("status")), str(exc))
        )


def _classify_proxy_error(error_text: str, status: int | None) -> str:
    """Return the reason code for a failed request through the pod proxy.

    Only the text of the API server's error distinguishes a closed port from a process that does not answer.
    """
    if "connection refused" in error_text:
        return "port_closed"
    if status == 404:
        return "pod_missing"
    if "EOF" in error_text or "reset by peer" in error_text:
        return "connection_cut"
    if status is not None and "error trying to reach service" not in error_text:
        return "unreachable"  # the API server itself failed, not the member
    return "no_answer"


WRITE_RETRY_INTERVAL_SECONDS = 0.2
MAX_RECORD_LIST_BYTES = 1 << 28
MAX_LIST_RETRIES = 2

RecordCallback: t.TypeAlias = Callable[[bytes], None]
T = t.TypeVar("T")


def _retry_if_connection_breaks(timeout_seconds: float, read: Callable[..., T], *arguments: object) -> T:
    """Return the result of a list read. Start it again if the connection breaks early in the timeout.

    Even a healthy API server sometimes drops a long proxied reply. The transport cannot repeat that request,
    because it has already delivered a part of the reply.
    """
    last_start = time.monotonic() + timeout_seconds / 2
    for _retry in range(MAX_LIST_RETRIES):
        try:
            return read(*arguments)
        except Unreachable as error:
            has_api_server_answered = "status" in error.partial_result
            if has_api_server_answered or time.monotonic() > last_start:
                raise
    return read(*arguments)


@dataclass(frozen=True)
class KeyValueClient:
    """A client for the key-value store of one cluster."""

    kube: Kube
    namespace: str
    profile: Profile
    write_timeout_seconds: float = 15.0  # allows for an election that is in progress

    def put(self, pods: Sequence[str], key: str, value: str) -> None:
        """Write a key, trying each pod in turn. Repeating the same write changes nothing.

        :raises Refused: no member acknowledged the write before the timeout.
        """
        self.write(
            pods,
            protocol.GrpcCall(f"{self.profile.kv_service}/Set", protocol.encode_kv_set_request(key, value)),
        )

    def write(self, pods: Sequence[str], call: protocol.GrpcCall) -> None:
        """Send any write in the same way as ``put``."""
        path, body = call
        last_error = "There is no member pod to send the write to."
        for _attempt in poll_until_timeout(self.write_timeout_seconds, WRITE_RETRY_INTERVAL_SECONDS):
            for pod in pods:
                require_right_to_write()
                try:
                    result = protocol.parse_write_reply(*self._send_request(pod, path, body, retry=False))
                except PcError as exc:
                    last_error = str(exc)
                    continue
                if result.acknowledged:
                    return
                last_error = result.message
            describe_wait("No member has accepted the playbook's write request yet.")
        raise Refused("write_refused", end_sentence(f"No member accepted the write: {last_error}"))

    def get(self, pod: str, key: str) -> str:
        """Return the value of a key on one member, or an empty string if the member does not have the key.

        :raises PcError: the request failed.
        :raises MalformedReply: the reply is not valid.
        """
        body = protocol.encode_kv_get_or_delete_request(key)
        return protocol.parse_kv_get_reply(*self._send_request(pod, f"{self.profile.kv_service}/Get", body))

    def read_record_hashes(self, pod: str, prefix: str, timeout_seconds: float) -> RecordHashes:
        """Return a hash of each value whose key starts with ``prefix`` on one member.

        Internal records that the server cannot list are skipped.

        :param timeout_seconds: the timeout for each list request.
        :raises PcError: a request failed.
        :raises MalformedReply: a reply is not a list of records.
        """
        unlistable = self.profile.unlistable_internal_prefixes if prefix == INTERNAL_KEY_PREFIX else ""
        try:
            return self._read_hashes_by_prefix(pod, prefix, timeout_seconds)
        except MalformedReply:
            if not unlistable:
                raise

        hashes: RecordHashes = array("Q")
        for next_character in ASCII_KEY_PREFIXES:
            if next_character not in unlistable:
                hashes.extend(self._read_hashes_by_prefix(pod, prefix + next_character, timeout_seconds))
        return hashes

    def _read_hashes_by_prefix(self, pod: str, prefix: str, timeout_seconds: float) -> RecordHashes:
        path = f"{self.profile.kv_service}/GetPrefix"
        return self.fetch_and_decode_records(
            pod, path, protocol.encode_request_with_string_fields(prefix), timeout_seconds
        )

    def fetch_and_decode_records(
        self,
        pod: str,
        path: str,
        request_body: bytes,
        timeout_seconds: float,
        on_record: RecordCallback | None = None,
    ) -> RecordHashes:
        """Request one list of records, decode the reply as it arrives, and return the records' hashes.

        :param on_record: if given, it receives each record, and no hashes are returned.
        """
        decoder = RecordStreamDecoder(on_record)
        reply = self._send_request(
            pod,
            path,
            request_body,
            max_bytes=MAX_RECORD_LIST_BYTES,
            timeout_seconds=timeout_seconds,
            sink=decoder.feed,
        )
        if reply.status != 200:
            raise MalformedReply(
                f"The member answered with HTTP {reply.status}: {protocol.format_body_excerpt(reply.body)}."
            )
        return decoder.finish(reply.headers)

    def _send_request(self, pod: str, path: str, body: bytes, **proxy_options: t.Any) -> HttpResponse:
        """Send a gRPC-web request to a member. ``proxy_options`` are passed on to ``Kube.proxy``."""
        return self.kube.proxy(
            self.namespace, pod, self.profile.grpc_port, path, body, GRPC_WEB_HEADERS, **proxy_options
        )


# Record comparison: read each member's records from its own store, and compare them with the leader's.
# If a server's raft snapshots are incomplete, the raft status does not show that a member has all records.
# A member that installed such a snapshot has the leader's term and index, and a lag of 0.

# How long a member may take to apply the raft entries that the leader had applied when the leader was read.
CATCH_UP_TIMEOUT_SECONDS = 2.0
CATCH_UP_POLL_SECONDS = 0.05

# Each consumer group costs one request per member, so a health check limits the groups that it compares.
MAX_CONSUMER_GROUPS = 200
MAX_CONCURRENT_OFFSET_READS = 8  # concurrent requests for one member's offsets
# A member has about 100 lists. Requesting all at once opens many TLS connections, which takes longer.
MAX_CONCURRENT_LIST_READS = 16

AppliedIndexes: t.TypeAlias = Mapping[str, int]  # raft group -> index of the last applied entry
DifferencesByList: t.TypeAlias = Mapping[str, RecordDifference]  # list name -> difference


class LeaderRecords(t.NamedTuple):
    """The records that were read from the leader, and its last applied index in each raft group.

    The other members are read afterwards and compared with these records.
    """

    pod: str
    records: RecordLists
    list_names: tuple[str, ...]  # the lists to request from the other members
    applied_indexes: AppliedIndexes


@dataclass(frozen=True)
class RecordComparer:
    """Reads the records of a cluster's members and compares them with the leader's."""

    kube: Kube
    namespace: str
    profile: Profile
    thread_pool: ThreadPoolExecutor
    list_timeout_seconds: float = 30.0  # a busy server needs over 10 s for 20,000 subscriptions
    # If True, the content of records is compared too. Two releases may encode the same record differently.
    members_run_same_release: bool = False
    # If True, the other members are asked only for the key prefixes under which the leader has records.
    leader_has_all_records: bool = False
    # The groups whose offsets are read from every member. None: all groups in each member's own records.
    consumer_groups: tuple[records.ConsumerGroup, ...] | None = None
    has_subscriptions: bool = False  # if True, duplicates among the server's internal records are ignored
    session_cutoff: int = 0  # sessions that expire by this Unix time are skipped
    # The hashes of suspected differences. Reading such a record stores its name here.
    names_by_hash: dict[int, str] = field(default_factory=dict)

    def compare(self, pods: Mapping[int, str], leader_id: int) -> dict[int, RecordComparison]:
        """Compare the members' records, and return each member's result by raft id.

        Each follower is compared with the leader, and the leader with all followers. A difference counts only
        if a second comparison finds it too, because a key that a client deletes and sets again is missing for
        a moment.

        :param pods: raft id -> pod name, for the members that have caught up.
        """
        leader_pod = pods[leader_id]
        other_pods = {member_id: pod for member_id, pod in pods.items() if member_id != leader_id}
        kinds = records.list_record_kinds(self.profile)

        try:
            comparer = self._prepare_for_broker_records(leader_pod) if kinds else self
            record_count, results = comparer._compare_members_once(
                leader_pod, other_pods, (*self.profile.compared_key_prefixes, *kinds)
            )
            suspected = {
                member_id: result
                for member_id, result in results.items()
                if result and not isinstance(result, str)
            }
            if suspected:
                names = {
                    name.removesuffix(VERSIONS_LIST_SUFFIX)
                    for result in suspected.values()
                    for name in result
                }
                comparer = replace(comparer, names_by_hash=_prepare_record_names(suspected.values()))
                _record_count, second_results = comparer._compare_members_once(
                    leader_pod, {member_id: other_pods[member_id] for member_id in suspected}, names
                )
                for member_id, result in second_results.items():
                    results[member_id] = (
                        result
                        if isinstance(result, str)
                        else _keep_differences_found_twice(suspected[member_id], result)
                    )
        except (PcError, MalformedReply) as exc:
            return dict.fromkeys(pods, RecordComparison(error=str(exc)))

        merged = {
            member_id: result if isinstance(result, str) else merge_record_differences(result)
            for member_id, result in results.items()
        }
        return build_comparison_result_per_member(
            record_count, leader_id, merged, self.can_deleted_records_survive_snapshot, comparer.names_by_hash
        )

    @property
    def can_deleted_records_survive_snapshot(self) -> bool:
        """Whether this server version fails to delete records when it installs a raft snapshot.

        If so, a member that catches up from a snapshot keeps records that were deleted while it was down.
        """
        return self.profile.raft_snapshots.completeness == SNAPSHOT_KEEPS_DELETED

    def count_member_records(self, pod: str) -> RecordComparison:
        """Return the number of records on one member, without comparing it with another member."""
        try:
            return RecordComparison(
                count_records(self.read_record_lists(pod, self.profile.listable_key_prefixes))
            )
        except (PcError, MalformedReply) as exc:
            return RecordComparison(error=str(exc))

    def _prepare_for_broker_records(self, pod: str) -> RecordComparer:
        """Return a copy that reads every member with one session cutoff, and the pod's consumer groups."""
        groups = self._find_consumer_groups(pod)
        return replace(
            self,
            consumer_groups=tuple(itertools.islice(groups, MAX_CONSUMER_GROUPS)),
            has_subscriptions=groups.has_subscriptions,
            session_cutoff=records.compute_session_cutoff(self.kube.now()),
        )

    def _compare_members_once(
        self, leader_pod: str, other_pods: Mapping[int, str], names: Collection[str]
    ) -> tuple[int, dict[int, DifferencesByList | str]]:
        """Compare each follower's records with the leader's, in a single pass.

        :returns: the leader's record count, and a dict by raft id. Each value is the follower's differences,
            or the error text if its records could not be read.
        """
        leader_lists = self.read_record_lists(leader_pod, names)
        # A key that the leader is missing or has deleted can have any prefix. Skip the prefixes that are
        # empty on the leader only if neither case can cause a difference.
        if self.leader_has_all_records and not self.can_deleted_records_survive_snapshot:
            names = [name for name in names if name in leader_lists or name in records.RECORD_KIND_NAMES]
        leader = LeaderRecords(leader_pod, leader_lists, tuple(names), self._read_applied_indexes(leader_pod))

        futures = {
            member_id: self.thread_pool.submit(self._compare_member_with_leader, leader, pod)
            for member_id, pod in other_pods.items()
        }
        results = {member_id: future.result() for member_id, future in futures.items()}
        return count_records(leader_lists), results

    def _compare_member_with_leader(self, leader: LeaderRecords, pod: str) -> DifferencesByList | str:
        """Return the member's missing and extra records, or the error text if a request failed.

        The leader's records are read both before and after the member's. A difference counts only if it
        appears against both reads, so concurrent writes are not reported as differences.
        """
        try:
            self._wait_until_member_caught_up(pod, leader)
            member_lists = self.read_record_lists(pod, leader.list_names)
            first_differences = diff_record_lists(
                leader.records, member_lists, {*leader.records, *member_lists}
            )
            names = {name.removesuffix(VERSIONS_LIST_SUFFIX) for name in first_differences}
            if not names.isdisjoint(records.RECORD_KIND_NAMES):
                # Another member may lead the raft groups of these records, and be ahead of this leader.
                self._wait_until_member_caught_up(
                    leader.pod, leader._replace(pod=pod, applied_indexes=self._read_applied_indexes(pod))
                )
            return _keep_differences_found_twice(
                first_differences,
                diff_record_lists(self.read_record_lists(leader.pod, names), member_lists, first_differences),
            )
        except (PcError, MalformedReply) as exc:
            return str(exc)

    def _wait_until_member_caught_up(self, pod: str, target: LeaderRecords) -> None:
        """Wait until the pod has applied at least the same raft entries as ``target``, in every raft group.

        :raises MalformedReply: the pod is still lagging after ``CATCH_UP_TIMEOUT_SECONDS``.
        """
        started_at = time.monotonic()
        for _attempt in poll_until_timeout(CATCH_UP_TIMEOUT_SECONDS, CATCH_UP_POLL_SECONDS):
            applied = self._read_applied_indexes(pod)
            lagging_groups = [
                group for group, index in target.applied_indexes.items() if applied.get(group, -1) < index
            ]
            if not lagging_groups:
                return

        entries_written = sum(self._read_applied_indexes(target.pod).values()) - sum(
            target.applied_indexes.values()
        )
        entries_per_second = entries_written / (time.monotonic() - started_at)
        text = f"Pod {pod} has not caught up with pod {target.pod} in {', '.join(lagging_groups)}"
        raise MalformedReply(
            f"{text}; the cluster is writing {entries_per_second:.0f} raft entries per second."
        )

    def _read_applied_indexes(self, pod: str) -> AppliedIndexes:
        raft_status = read_raft_status(
            self.kube, self.namespace, pod, self.profile, self.list_timeout_seconds
        )
        if isinstance(raft_status, FailedCall):
            raise MalformedReply(f"Pod {pod}: {raft_status.failure.detail}")
        return {name: view.applied or 0 for name, view in raft_status.items()}

    def read_record_lists(self, pod: str, names: Iterable[str]) -> RecordLists:
        """Return one member's record hashes, as one list per name in ``names``. Empty lists are omitted.

        :param names: each is a one-character key prefix, a record kind such as ``topics``, or
            ``APPLIED_ENTRIES_KEY`` for the number of applied raft entries.
        :raises PcError: a request failed.
        :raises MalformedReply: a reply is not a list of records.
        """
        names = list(names)
        single_request_names = [name for name in names if name not in (records.OFFSETS, APPLIED_ENTRIES_KEY)]
        futures = self._start_list_reads(pod, single_request_names)
        lists: dict[str, RecordHashes] = {}
        try:
            if records.OFFSETS in names:
                lists |= self._read_consumer_group_offsets(pod)
            for future in futures:
                lists |= future.result()
            if APPLIED_ENTRIES_KEY in names:
                lists[APPLIED_ENTRIES_KEY] = array(
                    "Q", [sum(self._read_applied_indexes(pod).values()) % (1 << 64)]
                )
        finally:
            for future in futures:
                future.cancel()  # after a failure, drop the requests that have not started
        return {name: hashes for name, hashes in lists.items() if hashes}

    def _start_list_reads(self, pod: str, names: Iterable[str]) -> list[Future[RecordLists]]:
        """Start reading each list, a limited number at a time, and return the futures.

        No further read starts after one has failed. The failed read's future is always in the result.
        """
        slots, has_failed = threading.Semaphore(MAX_CONCURRENT_LIST_READS), threading.Event()

        def read_list(name: str) -> RecordLists:
            try:
                return self._retry(self._read_record_list, pod, name)
            except BaseException:
                has_failed.set()
                raise
            finally:
                slots.release()

        futures = []
        for name in names:
            slots.acquire()
            if has_failed.is_set():
                break
            futures.append(self.thread_pool.submit(read_list, name))
        return futures

    def _retry(self, read: Callable[..., T], *arguments: object) -> T:
        return _retry_if_connection_breaks(self.list_timeout_seconds, read, *arguments)

    @property
    def _kv_client(self) -> KeyValueClient:
        return KeyValueClient(self.kube, self.namespace, self.profile)

    def _read_record_list(self, pod: str, name: str) -> RecordLists:
        kind = records.find_record_kind(name, self.session_cutoff)
        if kind is None:
            hashes = self._kv_client.read_record_hashes(pod, name, self.list_timeout_seconds)
            return {
                name: deduplicate_hashes(hashes)
                if name == INTERNAL_KEY_PREFIX and self.has_subscriptions
                else hashes
            }

        identities: RecordHashes = array("Q")
        versions: RecordHashes = array("Q")

        def collect_hashes(record: bytes) -> None:
            identity = kind.extract_identity(record)
            if identity is None:
                return
            identities.append(hash_record(name.encode() + identity))
            if kind.extract_version and self.members_run_same_release:
                versions.append(hash_record(identity + kind.extract_version(record)))
            for record_hash in (identities[-1], *versions[-1:]):
                if record_hash in self.names_by_hash:
                    self.names_by_hash[record_hash] = records.read_record_name(name, record)

        self._stream_records_of_kind(pod, name, collect_hashes)
        return {name: identities, name + VERSIONS_LIST_SUFFIX: versions}

    def _stream_records_of_kind(self, pod: str, kind_name: str, on_record: RecordCallback) -> None:
        with contextlib.suppress(NotImplementedByServer):  # a release without the call has no such records
            self._kv_client.fetch_and_decode_records(
                pod,
                records.RECORD_KINDS[kind_name].list_method_path,
                EMPTY_GRPC_REQUEST,
                self.list_timeout_seconds,
                on_record,
            )

    def _find_consumer_groups(self, pod: str) -> records.ConsumerGroupCollector:
        groups = records.ConsumerGroupCollector()
        for name in groups.SOURCE_RECORD_KINDS:
            # Adding a record a second time changes nothing.
            self._retry(self._stream_records_of_kind, pod, name, partial(groups.add_record, name))
        return groups

    def _read_consumer_group_offsets(self, pod: str) -> RecordLists:
        def read_group_offsets(group: records.ConsumerGroup) -> list[tuple[bytes, bytes]]:
            offsets: list[bytes] = []
            self._kv_client.fetch_and_decode_records(
                pod,
                records.GET_OFFSETS_PATH,
                group.build_offsets_request(),
                self.list_timeout_seconds,
                offsets.append,
            )
            return [group.extract_offset_identity_and_content(offset) for offset in offsets]

        groups = self._find_consumer_groups(pod) if self.consumer_groups is None else self.consumer_groups
        identities: RecordHashes = array("Q")
        versions: RecordHashes = array("Q")
        with ThreadPoolExecutor(max_workers=MAX_CONCURRENT_OFFSET_READS) as readers:
            offsets_by_group = readers.map(partial(self._retry, read_group_offsets), groups)
            for identity, version in itertools.chain.from_iterable(offsets_by_group):
                identities.append(hash_record(identity))
                if self.members_run_same_release:
                    versions.append(hash_record(version))
        return {records.OFFSETS: identities, records.OFFSETS + VERSIONS_LIST_SUFFIX: versions}


LONG_LIST_TIMEOUT_SECONDS = 60.0  # for each list request, when no user is waiting for a quick answer


def read_member_records(
    kube: Kube,
    namespace: str,
    pod: str,
    profile: Profile,
    names: Iterable[str] = "",
    session_cutoff: int = 0,
) -> RecordLists | str:
    """Return the hashes of a member's records, grouped by key prefix or record kind.

    Return the error text instead if the records cannot be read.

    :param names: the key prefixes and record kinds to read, usually the keys of an earlier result or of a
        digest. An empty value, or ``profile.compared_key_prefixes``, requests all of them.
    :param session_cutoff: skip the sessions that expire by this Unix time.
    """
    if not names or names == profile.compared_key_prefixes:
        kinds = records.list_record_kinds(profile)
        names = (
            (*profile.compared_key_prefixes, *kinds, APPLIED_ENTRIES_KEY)
            if kinds
            else profile.compared_key_prefixes
        )
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        comparer = RecordComparer(
            kube, namespace, profile, pool, LONG_LIST_TIMEOUT_SECONDS, session_cutoff=session_cutoff
        )
        try:
            return comparer.read_record_lists(pod, names)
        except (PcError, MalformedReply) as exc:
            return str(exc)


def measure_record_bytes(kube: Kube, namespace: str, pod: str, profile: Profile) -> int | None:
    """Return the total size of the values that a member lists, or None if a request failed.

    The result is a lower bound for the size of the member's raft snapshot.
    """
    path = f"{profile.kv_service}/GetPrefix"

    def measure_bytes_under_prefix(prefix: str) -> int:
        chunk_sizes: list[int] = []
        request_body = protocol.encode_request_with_string_fields(prefix)
        proxy_options: dict[str, t.Any] = {
            "max_bytes": MAX_RECORD_LIST_BYTES,
            "timeout_seconds": LONG_LIST_TIMEOUT_SECONDS,
            "sink": lambda chunk: chunk_sizes.append(len(chunk)),
        }
        kube.proxy(namespace, pod, profile.grpc_port, path, request_body, GRPC_WEB_HEADERS, **proxy_options)
        return sum(chunk_sizes)

    measure = partial(_retry_if_connection_breaks, LONG_LIST_TIMEOUT_SECONDS, measure_bytes_under_prefix)
    try:
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            return sum(pool.map(measure, profile.listable_key_prefixes))
    except PcError:
        return None


def _prepare_record_names(suspected: Iterable[DifferencesByList]) -> dict[int, str]:
    """Return the hash of each record that differs, with a name that is still empty."""
    differences = [difference for by_list in suspected for difference in by_list.values()]
    return {record_hash: "" for each in differences for record_hash in (*each.missing, *each.surplus)}


def _keep_differences_found_twice(first: DifferencesByList, second: DifferencesByList) -> DifferencesByList:
    """Return the record differences that both comparisons found, by list name. Omit lists without any."""
    common = {
        name: intersect_record_differences(first[name], second[name]) for name in first.keys() & second.keys()
    }
    return {name: difference for name, difference in common.items() if difference}
