# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log of the probe's messages, from which publish gaps and delivery delays are computed. Pure."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from .write_probe_log import TimeSpan, count_seconds_covered_by_time_spans, merge_overlapping_time_spans

# Messages do not flow if the newest delivered message is this much older than the publish interval.
MAX_MESSAGE_AGE_SECONDS = 10.0


@dataclass
class Message:
    """One published message. A time is None until its event happens."""

    sent_at: float
    acknowledged_at: float | None = None
    delivered_at: float | None = None
    is_refused: bool = False


@dataclass
class MessageLog:
    """Each topic's messages in the order of sending, and the times at which the probe could not measure."""

    interval_seconds: float = 1.0
    messages: dict[str, list[Message]] = field(default_factory=dict)
    excluded_intervals: list[TimeSpan] = field(default_factory=list)

    def is_flowing(self, topic: str, partition_count: int, since: float, now: float) -> bool:
        """Return whether recent messages, sent after ``since``, were acknowledged and delivered.

        The broker writes to a topic's partitions in turn, so one message for each partition must succeed.
        """
        oldest = max(since, now - MAX_MESSAGE_AGE_SECONDS - partition_count * self.interval_seconds)
        success_count = 0
        for message in reversed(self.messages.get(topic, ())):
            if message.sent_at < oldest or message.is_refused:
                break
            has_succeeded = message.acknowledged_at is not None and message.delivered_at is not None
            success_count = success_count + 1 if has_succeeded else 0
            if success_count >= partition_count:
                return True
        return False

    def measure(self, since: float, until: float) -> dict[str, int]:
        """Return the figures for the receipt. A gap or delay that has not ended counts up to ``until``."""
        excluded = merge_overlapping_time_spans(self.excluded_intervals)

        def find_longest_ms(spans: Iterable[TimeSpan]) -> int:
            seconds = (
                end - start - count_seconds_covered_by_time_spans(excluded, start, end)
                for start, end in spans
                if end > since
            )
            return round(1000 * max(seconds, default=0.0))

        topics = list(self.messages.values()) or [[]]
        sent = [message for messages in topics for message in messages if message.sent_at >= since]
        return {
            "publish_gap_ms": max(find_longest_ms(_iter_gaps(each, since, until)) for each in topics),
            "delivery_delay_ms": max(find_longest_ms(_iter_delays(each, until)) for each in topics),
            "acknowledged": sum(message.acknowledged_at is not None for message in sent),
            "refused": sum(message.is_refused for message in sent),
            "interval_ms": round(1000 * self.interval_seconds),
            "excused_ms": round(1000 * count_seconds_covered_by_time_spans(excluded, since, until)),
        }


def _iter_gaps(messages: Sequence[Message], since: float, until: float) -> Iterator[TimeSpan]:
    times = sorted(message.acknowledged_at for message in messages if message.acknowledged_at is not None)
    return itertools.pairwise([min([since, *times[:1]]), *times, until])


def _iter_delays(messages: Sequence[Message], until: float) -> Iterator[TimeSpan]:
    """Yield the time from publish to delivery of each acknowledged or delivered message.

    The subscription has QoS 0, so a message can be dropped. Its delay ends with the next delivery.
    """
    next_delivery_at = until
    for message in reversed(messages):
        if message.delivered_at is not None:
            next_delivery_at = message.delivered_at
        elif message.acknowledged_at is None:
            continue
        yield message.sent_at, next_delivery_at
