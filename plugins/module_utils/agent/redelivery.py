# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the messages that were on their way when a client's connection ended, and has them delivered again.

The broker waits for such a message's acknowledgement for 5 or 20 seconds, and then moves the subscription's
position past the message. No other delivery moves a position while its client is offline.

The positions do not show a message that is dropped before the first check or after the client's return, and
there is no time to read the positions of thousands of clients or topics. The broker's counts of failed
deliveries cover those cases. They come second, because a client can inflate that page of metrics. A client
can also forge a line there, which repeats a message for a client that has just left, and hides none.
"""

from __future__ import annotations

import collections
import contextlib
import itertools
import math
import threading
import time
import typing as t
from collections.abc import Iterator

from ..server import deliveries
from ..server.admin_lists import Row
from ..server.deliveries import Delivery
from .duty import Duty
from .grpc import CallFailed
from .positions import Offsets, Positions
from .rewinds import Rewinds
from .rules.crashed_sessions import choose_offsets_after_failure, compute_key
from .schedule import Schedule
from .settings import PROFILE

CHECK_SECONDS = (0.5, 6.5, 21, 25)  # after the end of a connection
RETURN_SECONDS = 2.0  # how late the duty can learn that a client has returned
MAX_CHECKS = 4000  # that wait for their time
MAX_POSITIONS = 5000  # that are remembered
TURN_READS = 50  # after this many positions, a check lets those of other clients go first
REST_FACTOR = 5  # the pause after reading the positions, relative to the processor time used
METRICS_SECONDS, METRICS_REST_FACTOR = 60, 50  # the pause is relative to the time of the broker's reply

Check = Iterator[None]  # yields after each read


class _Position(t.NamedTuple):
    subscription: Row
    offsets: Offsets


class _Absence:
    """The time from the end of a client's connection until its return."""

    def __init__(self, key: str) -> None:
        self.key, self.began_at = key, time.monotonic()
        self.ended_at = math.inf  # Unix seconds
        self.positions: dict[Delivery, _Position] = {}  # at the first check
        self.has_all_positions = False  # True if the first check has read them in time
        self.rewound: set[Delivery] = set()

    def needs_failure_counts(self, is_last_chance: bool) -> bool:
        """Return whether the counts can show a dropped message that the checks do not."""
        return not self.has_all_positions or (is_last_chance and bool(self.positions))


class Redelivery:
    """Watches the clients that have left. No thread waits for another, because a late check misses a drop."""

    def __init__(self, duty: Duty) -> None:
        self._duty, self._broker, self._rewinds = duty, Positions(duty), Rewinds(duty)
        self._checks = Schedule[Check]()
        self._count_readings = Schedule[tuple[_Absence, bool]]()  # with True for an absence's last
        self._lock = threading.Lock()  # for the next two
        self._absences: dict[str, _Absence] = {}  # each client's latest
        self._position_count = 0
        self._failure_counts: dict[int, int] = {}  # those that have been examined, by a delivery's hash

    def start(self) -> None:
        """Start the threads."""
        for function in (self._run_checks, self._follow_failure_counts, self._rewinds.run):
            self._duty.start_thread(function)

    def note_departure(self, key: str) -> None:
        """Begin to watch a client."""
        self.note_return(key, time.time())
        with self._lock:
            absence = self._absences[key] = _Absence(key)
        if len(self._checks) < MAX_CHECKS:
            self._checks.add(CHECK_SECONDS[0], self._read_positions(absence))
            for seconds in CHECK_SECONDS[1:]:
                self._checks.add(seconds, self._compare_positions(absence))
        for seconds in CHECK_SECONDS[1:-1]:
            self._count_readings.add(seconds, (absence, False))
        self._count_readings.add(CHECK_SECONDS[-1] + 2 * RETURN_SECONDS, (absence, True))

    def note_return(self, key: str, returned_at: float) -> None:
        """Stop comparing a client's positions, which its own acknowledgements now move."""
        if absence := self._absences.get(key):
            absence.ended_at = min(absence.ended_at, returned_at)

    @contextlib.contextmanager
    def _count_failed_read(self) -> Iterator[None]:
        try:
            yield
        except CallFailed:
            self._duty.counters["position_unknown"] += 1

    def _run_checks(self) -> None:
        while True:
            check, processor_seconds = self._checks.take(), time.thread_time()
            with self._count_failed_read():
                if len(list(itertools.islice(check, TURN_READS))) == TURN_READS:
                    self._checks.add(0, check)
            time.sleep(REST_FACTOR * (time.thread_time() - processor_seconds))

    def _read_positions(self, absence: _Absence) -> Check:
        has_returned = absence.ended_at < math.inf  # the broker then sends the message again by itself
        subscriptions = [] if has_returned else self._broker.list_subscriptions(absence.key)
        for subscription in filter(deliveries.can_rewind, subscriptions):
            for topic in self._broker.list_topics(subscription):
                offsets = self._broker.read(delivery := Delivery.of(subscription, topic))
                with self._lock:
                    if (
                        self._position_count >= MAX_POSITIONS
                        or self._absences.get(absence.key) is not absence
                    ):
                        return
                    absence.positions[delivery] = _Position(subscription, offsets)
                    self._position_count += 1
                yield
            yield
        absence.has_all_positions = time.monotonic() - absence.began_at < CHECK_SECONDS[0] + RETURN_SECONDS

    def _compare_positions(self, absence: _Absence) -> Check:
        for delivery, (subscription, first) in list(absence.positions.items()):
            if absence.ended_at < math.inf:
                return
            offsets, read_at = self._broker.read(delivery), time.time()
            if dropped := {shard: at - 1 for shard, at in offsets.items() if at > first.get(shard, 0)}:
                position = _Position(subscription, dropped)
                self._checks.add(RETURN_SECONDS, self._rewind_if_absent(absence, read_at, delivery, position))
            yield

    def _rewind_if_absent(
        self, absence: _Absence, at: float, delivery: Delivery, position: _Position
    ) -> Check:
        if absence.ended_at >= at and delivery not in absence.rewound:
            absence.rewound.add(delivery)
            self._rewinds.add(position.subscription, delivery, position.offsets)
        yield

    def _follow_failure_counts(self) -> None:
        broker = Positions(self._duty)
        while True:
            due = [self._count_readings.take()]
            while self._count_readings.has_due_item():
                due.append(self._count_readings.take())
            started_at = time.monotonic()
            try:
                if unsure := [absence for absence, is_last in due if absence.needs_failure_counts(is_last)]:
                    with self._count_failed_read():
                        self._examine_failures(unsure, broker)
            finally:
                self._forget([absence for absence, is_last in due if is_last])
            if unsure:
                seconds = METRICS_REST_FACTOR * (time.monotonic() - started_at)
                time.sleep(min(max(RETURN_SECONDS, seconds), METRICS_SECONDS))

    def _forget(self, absences: list[_Absence]) -> None:
        with self._lock:
            for absence in absences:
                self._position_count -= len(absence.positions)
                if self._absences.get(absence.key) is absence:
                    del self._absences[absence.key]

    def _examine_failures(self, absences: list[_Absence], broker: Positions) -> None:
        counts = deliveries.count_failures(
            broker.admin.stream_chunks(str(PROFILE.metrics_path), METRICS_SECONDS)
        )
        by_key = collections.defaultdict(list)
        for absence in sorted(absences, key=lambda each: each.began_at):
            by_key[absence.key].append(absence)
        for delivery, count in counts.items():
            key = compute_key(delivery.client_id)
            if key in self._absences and key not in by_key:  # that client's turn comes later
                continue
            is_new = count > self._failure_counts.get(hash(delivery), 0)
            self._failure_counts[hash(delivery)] = count
            if is_new and key in by_key and not any(delivery in each.rewound for each in by_key[key]):
                with self._count_failed_read():
                    self._rewind_after_failure(by_key[key][0], delivery, broker)

    def _rewind_after_failure(self, absence: _Absence, delivery: Delivery, broker: Positions) -> None:
        first = absence.positions[delivery].offsets if delivery in absence.positions else None
        offsets = choose_offsets_after_failure(broker.read(delivery), first)
        for subscription in filter(deliveries.can_rewind, broker.list_subscriptions(absence.key)):
            if offsets and Delivery.of(subscription, delivery.topic) == delivery:
                absence.rewound.add(delivery)
                self._rewinds.add(subscription, delivery, offsets)
