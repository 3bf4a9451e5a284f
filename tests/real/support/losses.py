# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a documented limit explains the loss of an acknowledged message. This module does no I/O.

A limit applies only if its cause was observed at the time of that message. Times are monotonic.
"""

from __future__ import annotations

import collections
import math
import typing as t
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from .sensor_log import Reading

POWER_LOSS_SECONDS = 0.2
KEEPALIVE_SECONDS = 10  # of the devices
UNNOTICED_SECONDS = 2  # until the agent has taken a crashed client's session offline
TOPIC_TIMEOUT_SECONDS = 5  # how long the broker waits for the members to announce a new topic
READ_DELAY_SECONDS = 1  # a client can read a PUBACK this long after the broker has sent it

POWER_LOSS = "power loss"
NEW_TOPIC = "first MQTT 3.1.1 message of a topic while a member was down"
FAILED_FIRST_WRITE = "first MQTT 3.1.1 message of a topic, whose creation failed or timed out"
CRASHED_SUBSCRIBER = "crashed subscriber"
RESTORE = "newer than a restored backup"


class Period(t.NamedTuple):
    """A span of time. Without an end, it still lasts."""

    start: float
    end: float = math.inf


def _overlaps(periods: Iterable[Period], start: float, end: float) -> bool:
    return any(period.start <= end and start <= period.end for period in periods)


@dataclass
class Evidence:
    """The observed events that can cause a loss."""

    member_outages: list[Period] = field(default_factory=list)
    failed_writes: list[Period] = field(default_factory=list)  # in which the broker's count has risen
    power_cuts: list[float] = field(default_factory=list)
    restores: list[Period] = field(default_factory=list)  # from the backup's start to the old broker's stop
    # By the topic of a subscriber: from its last complete visit until the broker must notice its crash.
    crashes: dict[str, list[Period]] = field(default_factory=dict)

    def was_member_down(self, start: float, end: float = math.inf) -> bool:
        """Return whether a member was down at any moment of this time."""
        return _overlaps(self.member_outages, start, end)


class Loss(t.NamedTuple):
    """An acknowledged message that has not arrived. ``cause`` is empty if no cause was observed."""

    reading: Reading
    cause: str


class Account(t.NamedTuple):
    """What became of the acknowledged messages."""

    acknowledged: int
    losses: list[Loss]

    @property
    def outside_limits(self) -> list[Loss]:
        """The losses that no documented limit allows."""
        return [loss for loss in self.losses if not loss.cause]

    def __str__(self) -> str:
        counts = collections.Counter(loss.cause or "unknown cause" for loss in self.losses)
        details = "; ".join(f"{cause}: {count}" for cause, count in sorted(counts.items()))
        outside = len(self.outside_limits)
        return (
            f"{self.acknowledged} acknowledged, {outside} lost outside the limits,"
            f" {len(self.losses) - outside} within{f' ({details})' if details else ''}"
        )


def account_for(readings: Sequence[Reading], period: Period, evidence: Evidence) -> Account:
    """Return the account of the messages that were sent in a period.

    :param readings: all messages in the order of sending, because earlier ones show that a topic existed.
    """
    acknowledged, losses, existing_topics = 0, [], set()
    first_readings: dict[str, Reading] = {}
    for reading in readings:
        is_first = first_readings.setdefault(reading.topic, reading) is reading
        if reading.delivered_at:
            existing_topics.add(reading.topic)
        if reading.acknowledged_at is None or not period.start <= reading.sent_at < period.end:
            continue
        acknowledged += 1
        if not reading.delivered_at:
            cause = _find_cause(reading, reading.topic not in existing_topics, is_first, evidence)
            losses.append(Loss(reading, cause))
    return Account(acknowledged, losses)


def _find_cause(reading: Reading, is_new_topic: bool, is_first: bool, evidence: Evidence) -> str:
    sent_at, acknowledged_at = reading.sent_at, t.cast(float, reading.acknowledged_at)

    def was_acknowledged_in(start: float, end: float) -> bool:
        return sent_at <= end and start <= acknowledged_at <= end + READ_DELAY_SECONDS

    if any(was_acknowledged_in(cut_at - POWER_LOSS_SECONDS, cut_at) for cut_at in evidence.power_cuts):
        return POWER_LOSS
    if any(was_acknowledged_in(*restore) for restore in evidence.restores):
        return RESTORE
    if is_new_topic and not reading.is_mqtt5 and evidence.was_member_down(sent_at, acknowledged_at):
        return NEW_TOPIC
    has_failed = _overlaps(evidence.failed_writes, sent_at, acknowledged_at)
    has_timed_out = 0 <= acknowledged_at - sent_at - TOPIC_TIMEOUT_SECONDS <= READ_DELAY_SECONDS
    if is_first and not reading.is_mqtt5 and (has_failed or has_timed_out):
        return FAILED_FIRST_WRITE
    if any(was_acknowledged_in(*crash) for crash in evidence.crashes.get(reading.topic, ())):
        return CRASHED_SUBSCRIBER
    return ""
