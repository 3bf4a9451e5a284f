# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the devices that come and go observed. This module does no I/O."""

from __future__ import annotations

import collections
from dataclasses import dataclass, field

from .losses import Period
from .sensor_log import SensorLog


@dataclass
class DeviceLog(SensorLog):
    """The messages of the devices, and their wills, crashes and sessions."""

    wills: dict[bytes, str] = field(default_factory=dict)  # the topic by payload, once a broker has the will
    arrived_wills: set[bytes] = field(default_factory=set)
    crashes: dict[str, list[Period]] = field(default_factory=dict)  # as in ``Evidence``
    counts: collections.Counter[str] = field(default_factory=collections.Counter)

    def record_delivery(self, topic: str, payload: bytes, now: float) -> None:
        """Count a delivery. No client gets an acknowledgement for a will, so a will cannot count as lost."""
        if self.wills.get(payload) == topic:
            self.arrived_wills.add(payload)
        else:
            super().record_delivery(topic, payload, now)

    def list_topics(self) -> set[str]:
        """Return the topics of all messages and wills."""
        return {reading.topic for reading in list(self.readings.values())} | set(self.wills.values())

    def __str__(self) -> str:
        readings = list(self.readings.values())
        refused = sum(reading.is_refused for reading in readings)
        counts = {
            **dict(sorted(self.counts.items())),
            "topics": len(self.list_topics()),
            f"of {len(self.wills)} wills arrived": len(self.arrived_wills),
            "messages refused": refused,
            "unanswered": sum(reading.acknowledged_at is None for reading in readings) - refused,
            "misdelivered": self.wrong_topic,
        }
        return ", ".join(f"{count} {name}" for name, count in counts.items())
