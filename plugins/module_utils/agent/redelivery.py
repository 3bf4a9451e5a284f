# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a client the message again that was on its way when the client's connection ended.

The broker waits for that message's acknowledgement for 5 or 20 seconds, and then moves the subscription's
position past the message. No other delivery moves a position while its client is offline.
"""

from __future__ import annotations

import contextlib
import heapq
import itertools
import math
import threading
import time
import typing as t

from ..server import admin_lists, deliveries
from ..server.admin_lists import Row
from ..server.cache_updates import Action, CacheUpdate, Resource
from .broker_cache import update_cache
from .duty import Duty
from .grpc import CallFailed
from .rules.crashed_sessions import compute_key, get_id_part

CHECK_SECONDS = (0.5, 6.5, 21, 25)  # after the end of a connection
RETURN_SECONDS = 2.0  # how late the duty can learn that a client has returned
MAX_CHECKS = 4000  # that wait for their time
MAX_POSITIONS = 5000  # that are remembered
DECOY_SECONDS = 90  # other clients can stall the broker's deliveries for 20 s each
REST_FACTOR = 5  # the pause after reading the positions, relative to the processor time used


class _Position(t.NamedTuple):
    subscription: Row
    topic: str
    offsets: dict[str, int]  # by shard


class _Absence:
    """The time from the end of a client's connection until its return."""

    def __init__(self, last_check_at: float) -> None:
        self.last_check_at = last_check_at
        self.positions: list[_Position] | None = None  # None before the first check
        self.ended_at = math.inf  # Unix seconds


class Redelivery:
    """Watches the positions of clients that have left. ``run`` needs its own thread."""

    def __init__(self, duty: Duty) -> None:
        self._duty, self._broker = duty, duty.pod.connect(duty.pod.settings.http_port)
        self._changed = threading.Condition()
        self._checks: list[tuple[float, str]] = []  # a heap of times and clients' keys
        self._absences: dict[str, _Absence] = {}

    def note_departure(self, key: str) -> None:
        """Begin to watch a client, unless too many others have just left."""
        with self._changed:
            if len(self._checks) < MAX_CHECKS:
                now = time.monotonic()
                self._absences[key] = _Absence(now + CHECK_SECONDS[-1])
                for seconds in CHECK_SECONDS:
                    heapq.heappush(self._checks, (now + seconds, key))
                self._changed.notify()

    def note_return(self, key: str, returned_at: float) -> None:
        """Stop watching a client, whose own acknowledgements now move its positions."""
        if absence := self._absences.get(key):
            absence.ended_at = min(absence.ended_at, returned_at)

    def run(self) -> None:
        """Check each client when that is due. Never returns."""
        while True:
            with self._changed:
                while not self._checks or self._checks[0][0] > time.monotonic():
                    self._changed.wait(self._checks[0][0] - time.monotonic() if self._checks else None)
                due_at, key = heapq.heappop(self._checks)
                absence = self._absences.get(key)
            processor_seconds = time.thread_time()
            try:
                if absence and absence.ended_at == math.inf:
                    self._check(key, absence)
            except (CallFailed, ValueError, LookupError, TypeError):
                self._duty.counters["position_unknown"] += 1
            with self._changed:
                if key in self._absences and self._absences[key].last_check_at <= due_at:
                    del self._absences[key]
            time.sleep(REST_FACTOR * (time.thread_time() - processor_seconds))

    def _check(self, key: str, absence: _Absence) -> None:
        if absence.positions is None:
            with self._changed:
                room = MAX_POSITIONS - sum(len(each.positions or ()) for each in self._absences.values())
            absence.positions = list(itertools.islice(self._list_positions(key), room))
            return
        for subscription, topic, offsets in absence.positions:
            rows, read_at = self._read_offsets(subscription, topic), time.time()
            if moved := [row for row in rows if row["offset"] > offsets.get(row["shard_name"], 0)]:
                time.sleep(RETURN_SECONDS)
                if absence.ended_at < read_at:
                    return
                offsets.update((row["shard_name"], row["offset"]) for row in moved)
                self._rewind(subscription, topic, [row | {"offset": row["offset"] - 1} for row in moved])

    def _list_positions(self, key: str) -> t.Iterator[_Position]:
        for subscription in filter(deliveries.is_acknowledged, self._list_subscriptions(key)):
            for topic in self._list_topics(subscription):
                rows = self._read_offsets(subscription, topic)
                yield _Position(subscription, topic, {row["shard_name"]: row["offset"] for row in rows})

    def _rewind(self, subscription: Row, topic: str, offsets: list[Row]) -> None:
        duty = self._duty
        try:
            update_cache(duty, deliveries.build_decoy(subscription, topic))
            self._wait(
                lambda: deliveries.has_subscriber(self._broker.get(deliveries.build_decoy_topic_path(topic)))
            )
            update_cache(duty, [deliveries.build_decoy_topic_deletion(topic)])
            self._wait(lambda: not self._list_topics(subscription))
            body = deliveries.build_offsets_body(subscription, topic, offsets)
            self._broker.get(deliveries.COMMIT_OFFSETS_PATH, body=body)
            duty.counters["delivered_again"] += 1
        finally:
            duty.retry(lambda: self._restore(subscription, topic))

    def _restore(self, subscription: Row, topic: str) -> None:
        """Remove the rest of the decoy, and add the delivery entries unless the subscription has ended."""
        updates = [
            deliveries.build_decoy_update(subscription, Action.DELETE),
            deliveries.build_decoy_topic_deletion(topic),
        ]
        for row in self._list_subscriptions(compute_key(subscription["client_id"])):
            if row["path"] == subscription["path"]:
                record = admin_lists.encode_subscription(row, int(time.time()))
                updates.append(CacheUpdate(Resource.SUBSCRIPTION, record))
        update_cache(self._duty, updates)

    def _wait(self, is_done: t.Callable[[], bool]) -> None:
        deadline = time.monotonic() + DECOY_SECONDS
        while time.monotonic() < deadline:
            with contextlib.suppress(CallFailed):
                if is_done():
                    return
            time.sleep(0.1)
        raise CallFailed("the broker has not processed the decoy")

    def _list_subscriptions(self, key: str) -> list[Row]:
        rows = self._broker.stream_rows(admin_lists.build_list_path("subscribe", get_id_part(key)))
        return [
            row
            for row in rows
            if compute_key(row["client_id"]) == key and row["tenant"] != deliveries.DECOY_TENANT
        ]

    def _list_topics(self, subscription: Row) -> list[str]:
        return deliveries.decode_entry_topics(self._broker.get(deliveries.build_entries_path(subscription)))

    def _read_offsets(self, subscription: Row, topic: str) -> list[Row]:
        body = deliveries.build_offsets_body(subscription, topic)
        return list(self._broker.stream_rows(deliveries.READ_OFFSETS_PATH, body))
