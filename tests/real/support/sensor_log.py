# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the sensors and their subscriber observed, and the figures that follow. This module does no I/O."""

from __future__ import annotations

import itertools
import statistics
import typing as t
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field


class ConnectionFigures(t.NamedTuple):
    """What new clients saw. A wait lasts until the broker accepts the client, or until the attempt fails."""

    attempts: int = 0
    failed: int = 0  # rejected, closed or not answered
    longest_wait_seconds: float = 0
    median_wait_seconds: float = 0
    longest_gap_seconds: float = 0  # in which no client was accepted; 2 s if nothing happens

    def __str__(self) -> str:
        return (
            f"longest wait {self.longest_wait_seconds:.1f} s, median {self.median_wait_seconds:.2f} s,"
            f" {self.failed} of {self.attempts} failed, none accepted for {self.longest_gap_seconds:.1f} s"
        )


class SensorFigures(t.NamedTuple):
    """The result of one run of the workload. Only ``new_connections`` includes the new clients."""

    longest_gap_seconds: float  # between two acknowledgements of one sensor; 1 s if nothing happens
    longest_delay_seconds: float  # from publishing a message to its first delivery
    acknowledged: int
    missing: int  # acknowledged, but not delivered on its own topic
    duplicates: int
    refused: int  # answered with a failure
    unanswered: int
    wrong_topic: int  # deliveries whose payload was not published on that topic
    disconnects: int
    missing_mqtt5: int  # part of ``missing``; MQTT 3.1.1 clients also get a PUBACK for a failed write
    new_connections: ConnectionFigures

    @property
    def failures(self) -> int:
        """The number of messages that were lost, refused, not answered or delivered on a wrong topic."""
        return self.missing + self.refused + self.unanswered + self.wrong_topic

    def __str__(self) -> str:
        return (
            f"gap {self.longest_gap_seconds:.1f} s, delivery delay {self.longest_delay_seconds:.1f} s;"
            f" {self.acknowledged} acknowledged, {self.missing} lost ({self.missing_mqtt5} of MQTT 5),"
            f" {self.duplicates} duplicates,"
            f" {self.refused} refused, {self.unanswered} unanswered, {self.wrong_topic} on a wrong topic,"
            f" {self.disconnects} disconnects; new connections: {self.new_connections}"
        )


@dataclass
class Reading:
    """One published message. Times are monotonic; None means that the event has not happened."""

    topic: str
    sent_at: float
    acknowledged_at: float | None = None
    is_refused: bool = False
    delivered_at: list[float] = field(default_factory=list)
    is_mqtt5: bool = True


@dataclass
class ConnectionAttempt:
    """One new client. ``ended_at`` is None while the client waits for CONNACK."""

    started_at: float
    ended_at: float | None = None
    is_accepted: bool = False


@dataclass
class SensorLog:
    """The events of one run. One thread may record while another reads."""

    topics: Sequence[str]  # of the sensors; a topic that gets only one message is not listed
    readings: dict[bytes, Reading] = field(default_factory=dict)  # by payload
    wrong_topic: int = 0
    disconnects: int = 0
    attempts: list[ConnectionAttempt] = field(default_factory=list)

    def record_delivery(self, topic: str, payload: bytes, now: float) -> None:
        """Count a delivery for its message, or else as a delivery on a wrong topic."""
        reading = self.readings.get(payload)
        if reading and reading.topic == topic:
            reading.delivered_at.append(now)
        else:
            self.wrong_topic += 1

    def has_flowed_since(self, start: float) -> bool:
        """Return whether every topic has a message sent after ``start``, acknowledged and delivered."""
        return not self.list_silent_topics(start, self.topics)

    def list_silent_topics(self, start: float, topics: Iterable[str]) -> list[str]:
        """Return the topics that have no message sent after ``start``, acknowledged and delivered."""
        recent = itertools.takewhile(lambda r: r.sent_at >= start, reversed(list(self.readings.values())))
        return sorted(set(topics) - {r.topic for r in recent if r.acknowledged_at and r.delivered_at})

    def has_open_attempts(self, end: float) -> bool:
        """Return whether a new client that started before ``end`` still waits."""
        return any(each.started_at <= end and each.ended_at is None for each in self.attempts)

    def summarize(self, start: float, end: float, now: float) -> SensorFigures:
        """Return the figures for the time from ``start`` to ``end``.

        A gap or a delivery that is open at ``end`` counts until it closes, or else until ``now``. A message
        that a later one of its topic has overtaken is only missing, and has no delay.
        """
        readings = list(self.readings.values())
        times: dict[str, list[float]] = {topic: [start, now] for topic in self.topics}
        for reading in readings:
            if reading.topic in times and reading.acknowledged_at and reading.acknowledged_at > start:
                times[reading.topic].append(reading.acknowledged_at)
        sent = [r for r in readings if start <= r.sent_at <= end]
        acknowledged = [r for r in sent if r.acknowledged_at]
        refused = sum(r.is_refused for r in sent)
        newest = {r.topic: r.sent_at for r in sorted(readings, key=lambda r: r.sent_at) if r.delivered_at}
        delays = [
            min(r.delivered_at, default=now) - r.sent_at
            for r in acknowledged
            if r.delivered_at or r.sent_at >= newest.get(r.topic, r.sent_at)
        ]
        return SensorFigures(
            longest_gap_seconds=max(_find_longest_gap(sensor_times, end) for sensor_times in times.values()),
            longest_delay_seconds=max(delays, default=0.0),
            acknowledged=len(acknowledged),
            missing=sum(not r.delivered_at for r in acknowledged),
            duplicates=sum(len(r.delivered_at[1:]) for r in sent),
            refused=refused,
            unanswered=len(sent) - len(acknowledged) - refused,
            wrong_topic=self.wrong_topic,
            disconnects=self.disconnects,
            missing_mqtt5=sum(r.is_mqtt5 and not r.delivered_at for r in acknowledged),
            new_connections=self._summarize_attempts(start, end, now),
        )

    def _summarize_attempts(self, start: float, end: float, now: float) -> ConnectionFigures:
        attempts = [each for each in self.attempts if start <= each.started_at <= end]
        if not attempts:
            return ConnectionFigures()
        waits = [(each.ended_at or now) - each.started_at for each in attempts]
        accepted_at = [max(start, each.ended_at or now) for each in self.attempts if each.is_accepted]
        return ConnectionFigures(
            attempts=len(attempts),
            failed=sum(not each.is_accepted for each in attempts),
            longest_wait_seconds=max(waits),
            median_wait_seconds=statistics.median(waits),
            longest_gap_seconds=_find_longest_gap([start, now, *accepted_at], end),
        )


def _find_longest_gap(times: list[float], end: float) -> float:
    return max(later - earlier for earlier, later in itertools.pairwise(sorted(times)) if earlier <= end)
