# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the broker use each topic's stored record, and creates the shards of that record. It deletes nothing.

The server stores a topic and its shards in separate writes. Two publishers, or two nodes that send a last
will, can each create the topic with other shard names, and the last record wins. Then:

- The stored record can name a shard that no node has created, so the topic refuses every message.
- The broker can keep a loser's record, or get none. It then refuses every message too, or stores messages in
  a shard that it would not read after its next start.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Iterator

from ...server import duties, internal_topics, shard_records, shards
from ...server.cache_updates import CacheUpdate, Resource
from ...server.mqtt_records import StoredTopic, build_request, decode_stored_topic
from ..broker_cache import update_cache
from ..broker_records import decode_readable, find_leader, get_leaders
from ..broker_topics import Names, compute_key, count_topics, read_shard_names
from ..duty import Duty, Pod
from ..grpc import CallFailed, Endpoint, NoAnswer
from ..losers_shards import LosersShards
from ..peers import read_status
from ..rules.raft_status import DATA, METADATA
from ..rules.topic_repair import ShardNames, Waits, is_read_in_order, list_shards_to_read
from ..volume.own_shards import read_offsets

POLL_SECONDS, RAFT_POLL_SECONDS = 1.0, 5.0
ADMIT_SECONDS = 3.0
LIST_SECONDS = 30.0  # for a member that may hang
# With many topics, a round takes long. These multiples of its processor time pass before the next round, and
# before a round that only a raft write causes. Most of those writes are sessions.
PAUSE_FACTOR, RAFT_PAUSE_FACTOR = 10, 50
MAX_ROUND_BYTES = 1 << 19  # of the topics that one round repairs
MAX_ORDER_ATTEMPTS = 30


class TopicRepair(Duty):
    """Runs a round when the broker has another number of topics, or the topics' raft group has a write."""

    name = duties.TOPIC_REPAIR
    # A faulty topic keeps its messages until the repair. Waiting would let one topic lock out all clients.
    is_required = False

    def __init__(self, pod: Pod, wait_seconds: float = 1) -> None:
        super().__init__(pod)
        self._waits = Waits(wait_seconds)
        self._broker = pod.connect(pod.settings.grpc_port)
        self._admin = pod.connect(pod.settings.http_port)
        self._may_start, self._has_checked = threading.Event(), threading.Event()
        self._member: Endpoint | None = None  # the last known leader of the topics' raft group
        self._raft_index: int | None = None
        self._raft_read_at = self._round_ended_at = self._round_seconds = 0.0
        self._checked_state: object = None  # in which the last round found nothing to do
        self._losers = LosersShards(self)

    def admit(self) -> None:
        """Let the first round finish before clients read, because they would get older messages later."""
        self.wait_for_port(self.pod.settings.mqtt_port)
        self._may_start.set()
        self._has_checked.wait(ADMIT_SECONDS)

    def tick(self) -> float:
        while not self._may_start.wait(10):
            self.report_progress()
        try:
            state = count_topics(self._admin), self._read_raft_index()
            if state != self._checked_state:
                self.wait(
                    "", max(0, self._round_ended_at + PAUSE_FACTOR * self._round_seconds - time.monotonic())
                )
                self._checked_state, started_at = None, time.thread_time()
                try:
                    if not (self._run_round() or self._waits.is_waiting):
                        self._checked_state = state
                finally:
                    self._round_seconds, self._round_ended_at = (
                        time.thread_time() - started_at,
                        time.monotonic(),
                    )
        finally:
            self._has_checked.set()
        return POLL_SECONDS

    def _read_raft_index(self) -> int | None:
        """Return a recent applied index of the topics' raft group."""
        pause_seconds = max(RAFT_POLL_SECONDS, RAFT_PAUSE_FACTOR * self._round_seconds)
        if self._raft_index is None or time.monotonic() >= self._raft_read_at + pause_seconds:
            view = read_status(self._member).get(DATA) if self._member else None
            if not view or view.leader != view.id:
                self._member = find_leader(self, DATA)
                view = self._member.read_status().get(DATA)
            self._raft_index, self._raft_read_at = view.applied if view else None, time.monotonic()
        return self._raft_index

    def _run_round(self) -> bool:
        """Return whether the round has repaired anything."""
        topics_leader, shards_leader = find_leader(self, DATA), find_leader(self, METADATA)
        existing = {name: name for name in _list_existing_shards(shards_leader)}
        self._losers.update(_list_topics(topics_leader), existing, shards_leader)
        missing, records = self._plan(topics_leader, existing)
        corrected = self._correct_in_memory(records, existing)
        created, failure = self._create_shards(shards_leader, missing)
        if created or corrected:
            self.counters.update(shards_created=created, topics_corrected=corrected)
            self.log(f"created {created} shard(s), and corrected {corrected} topic(s) in memory")
        if failure:
            raise failure
        return bool(created or corrected)

    def _plan(self, leader: Endpoint, existing: Names) -> tuple[dict[str, StoredTopic], list[StoredTopic]]:
        """Return the topics by the names of their missing shards, and the records that the broker needs."""
        in_memory, now = read_shard_names(self._admin, existing), time.monotonic()
        missing, records, size = dict[str, StoredTopic](), [], 0
        self._waits.start_round()
        for stored in _list_topics(leader):
            if stored.topic.is_being_deleted:
                continue
            # A leader can have lost records, and a shard that the broker knows may have messages.
            names = [
                name
                for name in stored.storage.shard_names
                if name not in existing
                and self._waits.is_due(name, now)
                and size < MAX_ROUND_BYTES
                and not read_offsets(self._broker, name)
            ]
            missing |= dict.fromkeys(names, stored)
            record = None
            if in_memory is not None:
                used = in_memory.get(compute_key(stored.topic.tenant, stored.topic.name), ())
                record = self._choose_record(stored, used, existing, now)
            if record and size < MAX_ROUND_BYTES:
                records.append(record)
            size += (len(stored.record) + 1000) * bool(names or record)
            self.report_progress()
        self._waits.is_waiting |= size >= MAX_ROUND_BYTES
        return missing, records

    def _choose_record(
        self, stored: StoredTopic, used: ShardNames, existing: Names, now: float
    ) -> StoredTopic | None:
        """Return the record that the broker needs now; None if it keeps the one whose shards are ``used``."""
        topic = stored.topic
        if topic.name in internal_topics.NAMES:  # another duty has changed these records
            return None
        additional = list_shards_to_read(topic.shard_names, used, self._losers.find(topic), existing)
        if set(used) == {*topic.shard_names, *additional}:
            return None
        if not topic.shard_names.issubset(used):  # the broker will write to other shards
            if not self._waits.is_due(topic.id, now):
                return None
            works = any(name in existing for name in used)
            if works and not all(read_offsets(self._broker, name) for name in topic.shard_names):
                self._waits.is_waiting = True  # until the members' update has reached the broker
                return None
        return stored.add_shards(additional)

    def _correct_in_memory(self, records: list[StoredTopic], existing: Names) -> int:
        """Send records until the broker reads their shards in order. Each copy gets a random order there."""
        pending = records
        for _attempt in range(MAX_ORDER_ATTEMPTS):
            update_cache(self, (CacheUpdate(Resource.TOPIC, each.record) for each in pending))
            pending = [
                each for each in pending if len(each.storage.shard_names) > len(each.topic.shard_names)
            ]
            in_memory = (read_shard_names(self._admin, existing) if pending else None) or {}
            pending = [
                each
                for each in pending
                if not is_read_in_order(
                    in_memory.get(compute_key(each.topic.tenant, each.topic.name), ()), each.topic.shard_names
                )
            ]
            if not pending:
                break
        return len(records)

    def _create_shards(
        self, leader: Endpoint, missing: dict[str, StoredTopic]
    ) -> tuple[int, CallFailed | None]:
        """Create the shards that no member has. Return their number, and the error of a rejected one."""
        for address in get_leaders(self).addresses if missing else ():
            with contextlib.suppress(CallFailed):
                member = Endpoint(address)
                member.read_status()  # fails much sooner than a list if the member hangs
                for name in _list_existing_shards(member):
                    missing.pop(name, None)
        created, failure = 0, None
        for name, stored in missing.items():
            try:
                leader.call(shard_records.build_create_request(name, stored.topic.name, stored.storage), 10)
                created += 1
            except NoAnswer:
                raise
            except CallFailed as error:  # a rejected shard must block no other
                failure = error
            self.report_progress()
        return created, failure


def _list_topics(leader: Endpoint) -> Iterator[StoredTopic]:
    """Yield the topics of which all of the record has the known format."""
    return decode_readable(leader.stream(build_request("ListTopic")), decode_stored_topic)


def _list_existing_shards(member: Endpoint) -> Iterator[str]:
    """Yield the names of the shards that have a segment, without which a shard does not work."""
    segments = member.stream(shards.LIST_SEGMENTS, LIST_SECONDS)
    return decode_readable(segments, lambda record: shards.ByteReader(record).read_string())
