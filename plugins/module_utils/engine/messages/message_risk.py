# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a stopped member or a failed write means for MQTT 3.1.1 clients, which get no error. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping, Sequence

from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.model import Reason
from ...server.shards import Shard, find_nodes_with_client_topics, format_topics


class FailureCounter(t.NamedTuple):
    """One reading of a broker's count of failed writes."""

    process_id: str  # changes with every start of the server, which resets the count
    value: int | None  # None if unknown


# By the broker's registered host. Empty if the cluster has no broker.
FailureCounters: t.TypeAlias = Mapping[str, FailureCounter]
UNKNOWN_COUNTER = FailureCounter("", None)


def check_members_to_stop(shards: Iterable[Shard], pod_by_id: Mapping[int, str]) -> list[Reason]:
    """Return a warning if the broker writes clients' messages to one of these members."""
    pods = [pod_by_id[node] for node in sorted(find_nodes_with_client_topics(shards) & pod_by_id.keys())]
    text = (
        f"MQTT 3.1.1 clients can lose messages while a member that stores topics is down ({', '.join(pods)}),"
        " because the broker acknowledges a message even if the write fails. MQTT 5 clients get an error."
        " See docs/docsite/rst/broker.rst."
    )
    return [Reason("messages_on_members", text)] if pods else []


def check_new_topics_on_members(before: Iterable[Shard], after: Iterable[Shard]) -> list[Reason]:
    """Return a warning that names the topics that members got between two readings."""
    known = {shard.name for shard in before}
    topics = {shard.topic for shard in after if shard.name not in known and shard.leader != BROKER_ID}
    text = (
        f"{len(topics)} new MQTT topic(s) were stored on a starting member instead of the broker:"
        f" {format_topics(topics)}. These topics work, but MQTT 3.1.1 clients can lose their messages while"
        " that member is down. To move the topics, see docs/docsite/rst/broker.rst."
    )
    return [Reason("messages_on_members", text)] if topics else []


def add_counts(counts: Sequence[int | None]) -> int | None:
    """Return the sum of the known counts. Return None instead of 0 if a count is unknown."""
    return sum(filter(None, counts)) or (None if None in counts else 0)


def count_new_failures(before: FailureCounters, after: FailureCounters) -> int | None:
    """Return how many writes are known to have failed between two readings; None if 0 is not certain."""
    counts: list[int | None] = []
    for host, first in before.items():
        last = after.get(host, UNKNOWN_COUNTER)
        if first.value is None or last.value is None:
            counts.append(None)
        elif first.process_id != last.process_id or last.value < first.value:
            counts += [None, last.value]
        else:
            counts.append(last.value - first.value)
    return add_counts(counts)


def check_failed_writes(count: int | None, period: str) -> list[Reason]:
    """Return a warning if writes have failed.

    :param period: completes the first sentence, such as ``since it started``.
    """
    text = (
        f"The broker failed to store {count} message(s) {period}. MQTT 3.1.1 clients get no error for a"
        " failed write, so any such message from them is lost."
    )
    return [Reason("broker_writes_failed", text)] if count else []
