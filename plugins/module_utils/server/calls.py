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
    APPLIED,
    VERSIONS,
    Comparison,
    Decoder,
    Difference,
    Hashes,
    Lists,
    by_initial,
    compared,
    count,
    distinct,
    hash_record,
    lasting,
    summed,
)
from .metrics import Answer, GroupView
from .profiles import ADDITIVE, INITIALS, OWN_RECORDS, Profile
from .protocol import HEADERS, MalformedReply, NotImplementedByServer

CHANGE_SECONDS = 20.0  # a member that is taken in is first filled
EMPTY_MESSAGE = b"\0\0\0\0\0"  # a gRPC-web frame of an empty request


class NoAnswer(t.NamedTuple):
    """No answer, and why: a stable code and the words that came instead."""

    why: Answer


def http(
    kube: Kube, namespace: str, pod: str, port: int, path: str, seconds: float | None = None
) -> HttpResponse | NoAnswer:
    """``GET path`` of a member."""
    return _ask(lambda: kube.proxy(namespace, pod, port, path, timeout_seconds=seconds))


def grpc(
    kube: Kube, namespace: str, pod: str, port: int, method: str, seconds: float | None = None
) -> HttpResponse | NoAnswer:
    """A unary gRPC call without arguments, as gRPC-web over HTTP/1.1."""
    return _ask(
        lambda: kube.proxy(namespace, pod, port, method, EMPTY_MESSAGE, HEADERS, timeout_seconds=seconds)
    )


def raft(
    kube: Kube, namespace: str, pod: str, profile: Profile, seconds: float | None = None
) -> dict[str, GroupView] | NoAnswer:
    """What a member says of every raft group."""
    said = grpc(kube, namespace, pod, profile.grpc_port, profile.status_path, seconds)
    if isinstance(said, NoAnswer):
        return said
    try:
        return metrics.groups(profile, said.status, said.headers, said.body)
    except MalformedReply as exc:
        return NoAnswer(Answer(False, "garbled", f"raft metrics: {exc}"))


def change(
    kube: Kube, namespace: str, pod: str, profile: Profile, call: protocol.Call
) -> protocol.WriteResult:
    """Ask a leader, exactly once, to change who votes. :raises Unreachable: it does not answer."""
    port = profile.grpc_port
    reply = kube.proxy(namespace, pod, port, *call, HEADERS, retry=False, timeout_seconds=CHANGE_SECONDS)
    return protocol.written(*reply)


def _ask(call: t.Callable[[], HttpResponse]) -> HttpResponse | NoAnswer:
    try:
        return call()
    except Forbidden as exc:
        return NoAnswer(Answer(False, "forbidden", exc.full_message))
    except Unreachable as exc:
        return NoAnswer(Answer(False, _code(str(exc), exc.partial_result.get("status")), str(exc)))


def _code(words: str, status: int | None) -> str:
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


PAUSE = 0.2  # seconds
BIGGEST = 1 << 28  # bytes of one list of records

Consumer: t.TypeAlias = t.Callable[[bytes], None]


@dataclass(frozen=True)
class KeyValueClient:
    """Writes and reads keys of one cluster."""

    kube: Kube
    namespace: str
    profile: Profile
    patience: float = 15.0  # seconds; an election may be under way

    def put(self, pods: t.Sequence[str], key: str, value: str) -> None:
        """Write it; writing the same again changes nothing.

        :raises Refused: nobody acknowledges it.
        """
        words = "no member"
        for _attempt in poll_until_timeout(self.patience, PAUSE):
            for pod in pods:
                try:
                    said = protocol.written(*self._call(pod, "Set", protocol.set_message(key, value)))
                except PcError as exc:
                    words = str(exc)
                    continue
                if said.acknowledged:
                    return
                words = said.words
        raise Refused("write_refused", f"no member takes a write: {words}")

    def get(self, pod: str, key: str) -> str:
        """What a member has under it; empty where it has nothing.

        :raises PcError: it cannot be asked. :raises MalformedReply: its answer is none.
        """
        return protocol.value(*self._call(pod, "Get", protocol.key_message(key)))

    def records(self, pod: str, initial: str, seconds: float) -> Hashes:
        """All that a member has under keys that begin so, but for records of its own that it does not list.

        :param seconds: that one list may take. :raises PcError: it cannot be asked. :raises MalformedReply:
            what it answers is no list.
        """
        unlisted = self.profile.unlisted if initial == OWN_RECORDS else ""
        try:
            return self._listed(pod, initial, seconds)
        except MalformedReply:
            if not unlisted:
                raise

        found: Hashes = array("Q")
        for second in INITIALS:
            if second not in unlisted:
                found.extend(self._listed(pod, initial + second, seconds))
        return found

    def _listed(self, pod: str, initial: str, seconds: float) -> Hashes:
        path = f"{self.profile.kv_service}/GetPrefix"
        return self.listed(pod, path, protocol.request(initial), seconds)

    def listed(
        self, pod: str, path: str, wanted: bytes, seconds: float, consume: Consumer | None = None
    ) -> Hashes:
        """One list, read as it arrives. :param wanted: the request. :param consume: as for ``Decoder``."""
        decoder = Decoder(consume)
        reply = self._sent(pod, path, wanted, max_bytes=BIGGEST, timeout_seconds=seconds, sink=decoder.feed)
        if reply.status != 200:
            raise MalformedReply(f"HTTP {reply.status}: {protocol.excerpt(reply.body)}")
        return decoder.end(reply.headers)

    def _call(self, pod: str, method: str, body: bytes) -> HttpResponse:
        return self._sent(pod, f"{self.profile.kv_service}/{method}", body)

    def _sent(self, pod: str, path: str, body: bytes, **how: t.Any) -> HttpResponse:
        """:param how: further arguments of ``Kube.proxy``."""
        return self.kube.proxy(self.namespace, pod, self.profile.grpc_port, path, body, HEADERS, **how)


# All that members hold, each read from its own store and compared with what the leader holds. Raft's numbers
# are no proof of it where a server's snapshots do not carry everything: a member that was filled by one has
# the leader's term and index, and lag 0.

CATCH_UP = 2.0  # seconds that a member is given to apply what the leader had when it was read
CATCH_UP_PAUSE = 0.05  # seconds until it is asked again

# Each consumer group costs one request per member, so a health check compares the offsets of only so many.
MAX_CONSUMER_GROUPS = 200
OFFSET_READERS = 8  # concurrent requests for one member's offsets

Indexes: t.TypeAlias = t.Mapping[str, int]  # raft group -> its last entry that is applied
Differences: t.TypeAlias = t.Mapping[str, Difference]  # by the name of the list


class Head(t.NamedTuple):
    """What the leader held when it was read, before the others."""

    pod: str
    records: Lists
    names: tuple[str, ...]  # of the lists for which the others are asked
    applied: Indexes


@dataclass(frozen=True)
class Comparer:
    """Compares the members of one cluster. :param seconds: that one list may take."""

    kube: Kube
    namespace: str
    profile: Profile
    pool: ThreadPoolExecutor
    seconds: float = 10.0
    # Compare the content of records too. Two releases may encode the same record differently.
    same_release: bool = False
    # The leader is known to lack nothing, so that others are asked only for keys that begin as its own do.
    whole_leader: bool = False
    # Whose offsets are read from every member. None: all that each member's own records name.
    consumer_groups: tuple[records.ConsumerGroup, ...] | None = None
    has_subscriptions: bool = False  # see ``content.distinct``

    def compare(self, pods: t.Mapping[int, str], leader: int) -> dict[int, Comparison]:
        """How each member differs from the leader, and the leader from all others.

        A difference counts only if a second round finds it too: what is set again after it was deleted is
        missing for a moment.

        :param pods: raft id -> pod, of members that have caught up.
        """
        head = pods[leader]
        others = {member: pod for member, pod in pods.items() if member != leader}
        kinds = records.list_names(self.profile)

        try:
            comparer = self._with_groups_of(head) if kinds else self
            number, found = comparer._round(head, others, (*self.profile.compared, *kinds))
            differ = {m: each for m, each in found.items() if each and not isinstance(each, str)}
            if differ:
                names = {name.removesuffix(VERSIONS) for each in differ.values() for name in each}
                _number, again = comparer._round(head, {m: others[m] for m in differ}, names)
                for member, each in again.items():
                    found[member] = each if isinstance(each, str) else _in_both(differ[member], each)
        except (PcError, MalformedReply) as exc:
            return dict.fromkeys(pods, Comparison(why=str(exc)))

        totals = {member: each if isinstance(each, str) else summed(each) for member, each in found.items()}
        return compared(number, leader, totals, self.keeps_deleted)

    @property
    def keeps_deleted(self) -> bool:
        """Has a member that a snapshot has filled still what was deleted meanwhile?"""
        return self.profile.snapshots.carry == ADDITIVE

    def held(self, pod: str) -> Comparison:
        """How many records a member holds, beside nobody's."""
        try:
            return Comparison(count(self.lists(pod, self.profile.initials)))
        except (PcError, MalformedReply) as exc:
            return Comparison(why=str(exc))

    def _with_groups_of(self, pod: str) -> Comparer:
        """Return a comparer that asks every member about the same consumer groups."""
        groups = self._find_consumer_groups(pod)
        first = tuple(itertools.islice(groups, MAX_CONSUMER_GROUPS))
        return replace(self, consumer_groups=first, has_subscriptions=groups.has_subscriptions)

    def _round(
        self, leader: str, others: t.Mapping[int, str], names: t.Collection[str]
    ) -> tuple[int, dict[int, Differences | str]]:
        """How many records the leader has, and how each other member differs, or why it could not be read."""
        lists = self.lists(leader, names)
        # what a leader lacks, or has deleted, may begin with anything
        if self.whole_leader and not self.keeps_deleted:
            names = [name for name in names if name in lists or name in records.NAMES]
        head = Head(leader, lists, tuple(names), self._applied(leader))

        asked = {member: self.pool.submit(self._beside, head, pod) for member, pod in others.items()}
        found = {member: answer.result() for member, answer in asked.items()}
        return count(lists), found

    def _beside(self, head: Head, pod: str) -> Differences | str:
        """What the leader held before and after the member was read, and the member does not; and the
        contrary.
        """
        try:
            self._wait_until_applied(pod, head)
            own = self.lists(pod, head.names)
            before = by_initial(head.records, own, {*head.records, *own})
            names = {name.removesuffix(VERSIONS) for name in before}
            if not names.isdisjoint(records.NAMES):
                # Another member may lead the raft groups of these records, and be ahead of this leader.
                self._wait_until_applied(head.pod, head._replace(pod=pod, applied=self._applied(pod)))
            return _in_both(before, by_initial(self.lists(head.pod, names), own, before))
        except (PcError, MalformedReply) as exc:
            return str(exc)

    def _wait_until_applied(self, pod: str, head: Head) -> None:
        """Of every group. :raises MalformedReply: it has not applied as much after some seconds."""
        began = time.monotonic()
        for _attempt in poll_until_timeout(CATCH_UP, CATCH_UP_PAUSE):
            now = self._applied(pod)
            behind = [group for group, index in head.applied.items() if now.get(group, -1) < index]
            if not behind:
                return

        written = sum(self._applied(head.pod).values()) - sum(head.applied.values())
        rate = written / (time.monotonic() - began)
        text = f"it has not applied what the leader had in {', '.join(behind)}"
        raise MalformedReply(f"{text}, while {rate:.0f} entries a second are written")

    def _applied(self, pod: str) -> Indexes:
        said = raft(self.kube, self.namespace, pod, self.profile, self.seconds)
        if isinstance(said, NoAnswer):
            raise MalformedReply(f"{pod}: {said.why.detail}")
        return {name: view.applied or 0 for name, view in said.items()}

    def lists(self, pod: str, names: t.Iterable[str]) -> Lists:
        """Return those of a member's lists that are not empty.

        :param names: first characters of keys, kinds of records, and ``APPLIED``.
        :raises PcError: it cannot be asked. :raises MalformedReply: what it answers is no list.
        """
        names = list(names)
        plain = [name for name in names if name not in (records.OFFSETS, APPLIED)]
        asked = [self.pool.submit(self._read_list, pod, name) for name in plain]
        found: dict[str, Hashes] = {}
        try:
            if records.OFFSETS in names:
                found |= self._read_offsets(pod)
            for answer in asked:
                found |= answer.result()
            if APPLIED in names:
                found[APPLIED] = array("Q", [sum(self._applied(pod).values()) % (1 << 64)])
        finally:
            for answer in asked:
                answer.cancel()  # where one has failed, nobody waits for those that have not begun
        return {name: hashes for name, hashes in found.items() if hashes}

    @property
    def _client(self) -> KeyValueClient:
        return KeyValueClient(self.kube, self.namespace, self.profile)

    def _read_list(self, pod: str, name: str) -> Lists:
        kind = records.KINDS.get(name)
        if kind is None:
            values = self._client.records(pod, name, self.seconds)
            return {name: distinct(values) if name == OWN_RECORDS and self.has_subscriptions else values}

        identities: Hashes = array("Q")
        versions: Hashes = array("Q")

        def consume(record: bytes) -> None:
            identity = kind.identify(record)
            if identity is not None:
                identities.append(hash_record(name.encode() + identity))
                if kind.version and self.same_release:
                    versions.append(hash_record(identity + kind.version(record)))

        self._read_kind(pod, name, consume)
        return {name: identities, name + VERSIONS: versions}

    def _read_kind(self, pod: str, name: str, consume: Consumer) -> None:
        with contextlib.suppress(NotImplementedByServer):  # such a release has no records of this kind
            self._client.listed(pod, records.KINDS[name].path, EMPTY_MESSAGE, self.seconds, consume)

    def _find_consumer_groups(self, pod: str) -> records.ConsumerGroups:
        groups = records.ConsumerGroups()
        for name in groups.SOURCES:
            self._read_kind(pod, name, partial(groups.add, name))
        return groups

    def _read_offsets(self, pod: str) -> Lists:
        def read(group: records.ConsumerGroup) -> list[tuple[bytes, bytes]]:
            offsets: list[bytes] = []
            self._client.listed(pod, records.GET_OFFSETS, group.request(), self.seconds, offsets.append)
            return [group.describe(offset) for offset in offsets]

        groups = self._find_consumer_groups(pod) if self.consumer_groups is None else self.consumer_groups
        identities: Hashes = array("Q")
        versions: Hashes = array("Q")
        with ThreadPoolExecutor(max_workers=OFFSET_READERS) as readers:
            for identity, version in itertools.chain.from_iterable(readers.map(read, groups)):
                identities.append(hash_record(identity))
                if self.same_release:
                    versions.append(hash_record(version))
        return {records.OFFSETS: identities, records.OFFSETS + VERSIONS: versions}


LONG = 60.0  # seconds that one list may take where nobody waits at a screen


def contents(
    kube: Kube, namespace: str, pod: str, profile: Profile, names: t.Iterable[str] = ""
) -> Lists | str:
    """All that a member holds, or why it does not say.

    :param names: the lists to read, as an earlier reading or a digest names them. Nothing, or
        ``profile.compared``, asks for all keys and all kinds of records.
    """
    if not names or names == profile.compared:
        kinds = records.list_names(profile)
        names = (*profile.compared, *kinds, APPLIED) if kinds else profile.compared
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        comparer = Comparer(kube, namespace, profile, pool, LONG)
        try:
            return comparer.lists(pod, names)
        except (PcError, MalformedReply) as exc:
            return str(exc)


def weight(kube: Kube, namespace: str, pod: str, profile: Profile) -> int | None:
    """Bytes of all that a member lists: what a snapshot of it has at least. None: it does not say."""
    path = f"{profile.kv_service}/GetPrefix"
    sizes: list[int] = []

    def weigh(initial: str) -> None:
        wanted = protocol.request(initial)
        how: dict[str, t.Any] = {
            "max_bytes": BIGGEST,
            "timeout_seconds": LONG,
            "sink": lambda p: sizes.append(len(p)),
        }
        kube.proxy(namespace, pod, profile.grpc_port, path, wanted, HEADERS, **how)

    try:
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            list(pool.map(weigh, profile.initials))
    except PcError:
        return None
    return sum(sizes)


def _in_both(one: Differences, other: Differences) -> Differences:
    """Return the differences that two readings agree on, for the lists that have any."""
    common = {name: lasting(one[name], other[name]) for name in one.keys() & other.keys()}
    return {name: each for name, each in common.items() if each}
