# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the sensors and their subscriber observed, and the figures that follow. This module does no I/O."""

from __future__ import annotations

import itertools
import typing as t
from dataclasses import dataclass, field


class SensorFigures(t.NamedTuple):
    """The result of one run of the workload."""

    longest_gap_seconds: float  # between two acknowledgements of one sensor; 1 s if nothing happens
    longest_delay_seconds: float  # from publishing a message to its first delivery
    acknowledged: int
    missing: int  # acknowledged, but not delivered on its own topic
    duplicates: int
    refused: int  # answered with a failure
    unanswered: int
    wrong_topic: int  # deliveries whose payload was not published on that topic
    disconnects: int

    def __str__(self) -> str:
        return (
            f"gap {self.longest_gap_seconds:.1f} s, delivery delay {self.longest_delay_seconds:.1f} s;"
            f" {self.acknowledged} acknowledged, {self.missing} missing, {self.duplicates} duplicates,"
            f" {self.refused} refused, {self.unanswered} unanswered, {self.wrong_topic} on a wrong topic,"
            f" {self.disconnects} disconnects"
        )


@dataclass
class Reading:
    """One published message. Times are monotonic; None means that the event has not happened."""

    topic: str
    sent_at: float
    acknowledged_at: float | None = None
    is_refused: bool = False
    delivered_at: list[float] = field(default_factory=list)


@dataclass
class SensorLog:
    """The events of one run. One thread may record while another reads."""

    topics: t.Sequence[str]
    readings: dict[bytes, Reading] = field(default_factory=dict)  # by payload
    wrong_topic: int = 0
    disconnects: int = 0

    def record_delivery(self, topic: str, payload: bytes, now: float) -> None:
        """Count a delivery for its message, or else as a delivery on a wrong topic."""
        reading = self.readings.get(payload)
        if reading and reading.topic == topic:
            reading.delivered_at.append(now)
        else:
            self.wrong_topic += 1

    def has_flowed_since(self, start: float) -> bool:
        """Return whether every topic has a message sent after ``start``, acknowledged and delivered."""
        recent = itertools.takewhile(lambda r: r.sent_at >= start, reversed(list(self.readings.values())))
        return {r.topic for r in recent if r.acknowledged_at and r.delivered_at} == set(self.topics)

    def summarize(self, start: float, end: float, now: float) -> SensorFigures:
        """Return the figures for the time from ``start`` to ``end``.

        A gap or a delivery that is open at ``end`` counts until it closes, or else until ``now``.
        """
        readings = list(self.readings.values())
        times: dict[str, list[float]] = {topic: [start, now] for topic in self.topics}
        for reading in readings:
            if reading.acknowledged_at and reading.acknowledged_at > start:
                times[reading.topic].append(reading.acknowledged_at)
        gaps = [
            later - earlier
            for of_sensor in times.values()
            for earlier, later in itertools.pairwise(sorted(of_sensor))
            if earlier <= end
        ]
        sent = [r for r in readings if start <= r.sent_at <= end]
        acknowledged = [r for r in sent if r.acknowledged_at]
        refused = sum(r.is_refused for r in sent)
        delays = [min(r.delivered_at, default=now) - r.sent_at for r in acknowledged]
        return SensorFigures(
            longest_gap_seconds=max(gaps),
            longest_delay_seconds=max(delays, default=0.0),
            acknowledged=len(acknowledged),
            missing=sum(not r.delivered_at for r in acknowledged),
            duplicates=sum(len(r.delivered_at[1:]) for r in sent),
            refused=refused,
            unanswered=len(sent) - len(acknowledged) - refused,
            wrong_topic=self.wrong_topic,
            disconnects=self.disconnects,
        )
