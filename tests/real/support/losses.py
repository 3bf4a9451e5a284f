# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a documented limit explains the loss of an acknowledged message. This module does no I/O.

A limit applies only if its cause was observed at the time of that message. Times are monotonic.
"""

from __future__ import annotations

import collections
import math
import typing as t
from dataclasses import dataclass, field

from .sensor_log import Reading

POWER_LOSS_SECONDS = 2
READ_DELAY_SECONDS = 1  # a client can read a PUBACK this long after the broker has sent it

POWER_LOSS = "power loss"
NEW_TOPIC = "first MQTT 3.1.1 message of a topic while a member was down"
CRASHED_SUBSCRIBER = "crashed subscriber"
RESTORE = "newer than a restored backup"


class Period(t.NamedTuple):
    """A span of time. Without an end, it still lasts."""

    start: float
    end: float = math.inf

    def overlaps(self, start: float, end: float) -> bool:
        return self.start <= end and start <= self.end


@dataclass
class Evidence:
    """The observed causes of the losses that the manual allows."""

    member_outages: list[Period] = field(default_factory=list)
    power_cuts: list[float] = field(default_factory=list)
    restores: list[Period] = field(default_factory=list)  # from the backup's start to the old broker's stop


class Loss(t.NamedTuple):
    """An acknowledged message that has not arrived. ``limit`` is empty if no limit explains that."""

    reading: Reading
    limit: str


class Account(t.NamedTuple):
    """What became of the acknowledged messages."""

    acknowledged: int
    losses: list[Loss]

    @property
    def unexplained(self) -> list[Reading]:
        """The lost messages that no limit explains."""
        return [loss.reading for loss in self.losses if not loss.limit]

    def __str__(self) -> str:
        counts = collections.Counter(loss.limit for loss in self.losses if loss.limit)
        details = "; ".join(f"{limit}: {count}" for limit, count in sorted(counts.items()))
        return (
            f"{self.acknowledged} acknowledged, {len(self.unexplained)} lost outside the limits,"
            f" {counts.total()} within{f' ({details})' if details else ''}"
        )


def account_for(
    readings: t.Sequence[Reading],
    period: Period,
    evidence: Evidence,
    crashes: t.Mapping[str, t.Sequence[Period]],
) -> Account:
    """Return the account of the messages that were sent in a period.

    :param readings: all messages in the order of sending, because earlier ones show that a topic existed.
    :param crashes: by topic, the times whose messages were waiting for a subscriber that then crashed, or
        were sent before the broker could notice that crash.
    """
    acknowledged, losses, existing_topics = 0, [], set()
    for reading in readings:
        if reading.delivered_at:
            existing_topics.add(reading.topic)
        if reading.acknowledged_at is None or not period.start <= reading.sent_at < period.end:
            continue
        acknowledged += 1
        if not reading.delivered_at:
            is_new = reading.topic not in existing_topics
            limit = _find_limit(reading, is_new, evidence, crashes.get(reading.topic, ()))
            losses.append(Loss(reading, limit))
    return Account(acknowledged, losses)


def _find_limit(reading: Reading, is_new_topic: bool, evidence: Evidence, crashes: t.Sequence[Period]) -> str:
    sent_at, acknowledged_at = reading.sent_at, t.cast(float, reading.acknowledged_at)

    def was_acknowledged_in(start: float, end: float) -> bool:
        return sent_at <= end and start <= acknowledged_at <= end + READ_DELAY_SECONDS

    if any(was_acknowledged_in(cut_at - POWER_LOSS_SECONDS, cut_at) for cut_at in evidence.power_cuts):
        return POWER_LOSS
    if any(was_acknowledged_in(*restore) for restore in evidence.restores):
        return RESTORE
    was_member_down = any(outage.overlaps(sent_at, acknowledged_at) for outage in evidence.member_outages)
    if is_new_topic and not reading.is_mqtt5 and was_member_down:
        return NEW_TOPIC
    if any(was_acknowledged_in(*crash) for crash in crashes):
        return CRASHED_SUBSCRIBER
    return ""
