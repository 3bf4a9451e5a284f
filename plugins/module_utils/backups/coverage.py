# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the message shards that a backup covers and those that it does not. Does no I/O.

A shard counts as covered only if its leader is restored from its own volume. A leader that starts without its
data makes the other replicas discard their data.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterable, Sequence
from dataclasses import replace

from ..base.redact import sanitize_line
from ..records.manifest import IN_MEMORY, NO_OWN_COPY, ON_BROKER, ShardGroup, ShardSummary
from ..server.shards import MAX_TOPIC_LENGTH, MAX_TOPICS_SHOWN, Shard

# The manifest has to fit into an annotation, and MQTT creates a shard for every topic.
MAX_TOPICS_STORED = 600

_LOCATION_TEXT_BY_REASON = {
    ON_BROKER: "on the volume of broker {node}",
    IN_MEMORY: "only in the memory of node {node}",
    NO_OWN_COPY: "on the member with ID {node}, whose volume is restored from another member's copy",
}


def summarize_shard_coverage(
    shards: Iterable[Shard], member_ids: Container[int], ids_with_own_copy: Container[int]
) -> ShardSummary:
    """Return a summary of which message shards a backup can restore.

    :param ids_with_own_copy: IDs of the members and brokers that are restored from their own copy.
    """
    groups: dict[tuple[int, str], list[Shard]] = defaultdict(list)
    for shard in shards:
        reason = ""
        if shard.in_memory:
            reason = IN_MEMORY
        elif shard.leader not in ids_with_own_copy:
            reason = NO_OWN_COPY if shard.leader in member_ids else ON_BROKER
        groups[shard.leader, reason].append(shard)

    rows = []
    for (node, reason), group in sorted(groups.items()):
        topics = sorted({shard.topic for shard in group})
        stored_topics = [
            sanitize_line(topic, MAX_TOPIC_LENGTH) for topic in topics[: MAX_TOPICS_STORED // len(groups)]
        ]
        shard_count = len({shard.name for shard in group})
        rows.append(ShardGroup(node, shard_count, len(topics), tuple(stored_topics), reason))
    return _sort_into_summary(rows)


def _sort_into_summary(rows: Sequence[ShardGroup]) -> ShardSummary:
    return ShardSummary(
        tuple(row for row in rows if not row.reason), tuple(row for row in rows if row.reason)
    )


def reassign_member_shards(
    summary: ShardSummary | None, member_ids: Container[int], ids_with_own_copy: Container[int]
) -> ShardSummary | None:
    """Return the summary for a restore in which other members get their own copy than the backup planned."""
    if summary is None:
        return None
    rows = [
        replace(row, reason="" if row.node in ids_with_own_copy else NO_OWN_COPY)
        if row.node in member_ids and row.reason != IN_MEMORY
        else row
        for row in (*summary.covered, *summary.not_covered)
    ]
    return _sort_into_summary(rows)


def describe_uncovered_shards(summary: ShardSummary | None) -> list[str]:
    """Return one message for each group of message shards that the backup cannot restore.

    :param summary: the shard summary; None if the shards could not be listed.
    """
    if summary is None:
        return [
            (
                "It is unknown which topics lose messages, because no member could list where the MQTT"
                " messages are stored."
            )
        ]
    return [
        f"The messages of {row.shards} shard(s) are stored"
        f" {_LOCATION_TEXT_BY_REASON[row.reason].format(node=row.node)}. Topics: {_format_topics(row)}."
        for row in summary.not_covered
    ]


def _format_topics(row: ShardGroup) -> str:
    shown = [sanitize_line(topic, MAX_TOPIC_LENGTH) for topic in row.topics[:MAX_TOPICS_SHOWN]]
    omitted_count = row.topic_count - len(shown)
    return ", ".join(shown) + (f" and {omitted_count} more topics" if omitted_count > 0 else "")
