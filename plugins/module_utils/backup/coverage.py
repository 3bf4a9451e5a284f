# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the message shards that a backup covers and those that it does not. Does no I/O.

A shard counts as covered only if its leader is restored from its own volume. A leader that starts without its
data makes the other replicas discard their data.
"""

from __future__ import annotations

import typing as t
from collections import defaultdict

from ..aliases import Object
from ..redact import sanitize_line
from ..server.shards import MAX_TOPIC_LENGTH, MAX_TOPICS_SHOWN, Shard
from ..untrusted import is_dict_with_value_types

# The manifest has to fit into an annotation, and MQTT creates a shard for every topic.
MAX_TOPICS_STORED = 600

# Why shards are not covered.
ON_BROKER, IN_MEMORY, NO_OWN_COPY = "on_broker", "in_memory", "no_own_copy"
_LOCATION_TEXT_BY_REASON = {
    ON_BROKER: "on the volume of broker {node}",
    IN_MEMORY: "only in the memory of node {node}",
    NO_OWN_COPY: "on the member with ID {node}, whose volume is restored from another member's copy",
}
_ROW_SCHEMA: t.Mapping[str, type] = {
    "node": int,
    "shards": int,
    "topic_count": int,
    "topics": list,
    "reason": str,
}


def summarize_shard_coverage(
    shards: t.Iterable[Shard], member_ids: t.Container[int], ids_with_own_copy: t.Container[int]
) -> Object:
    """Return a summary of which message shards a backup can restore.

    The summary has two lists, ``covered`` and ``not_covered``. Each row groups the shards that have the same
    leader node and, if they are not covered, the same reason.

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

    summary: Object = {"covered": [], "not_covered": []}
    for (node, reason), group in sorted(groups.items()):
        topics = sorted({shard.topic for shard in group})
        stored_topics = [
            sanitize_line(topic, MAX_TOPIC_LENGTH) for topic in topics[: MAX_TOPICS_STORED // len(groups)]
        ]
        shard_count = len({shard.name for shard in group})
        row = {
            "node": node,
            "shards": shard_count,
            "topic_count": len(topics),
            "topics": stored_topics,
            "reason": reason,
        }
        summary["not_covered" if reason else "covered"].append(row)
    return summary


def reassign_member_shards(
    summary: Object | None, member_ids: t.Container[int], ids_with_own_copy: t.Container[int]
) -> Object | None:
    """Return the summary for a restore in which other members get their own copy than the backup planned."""
    if summary is None:
        return None
    result: Object = {"covered": [], "not_covered": []}
    for row in (*summary["covered"], *summary["not_covered"]):
        if row["node"] in member_ids and row["reason"] != IN_MEMORY:
            row = {**row, "reason": "" if row["node"] in ids_with_own_copy else NO_OWN_COPY}
        result["not_covered" if row["reason"] else "covered"].append(row)
    return result


def is_valid_shard_summary(summary: t.Any) -> bool:
    """Return whether a manifest's shard summary is well formed. None (shards unknown) is also valid."""
    if summary is None:
        return True
    if not is_dict_with_value_types(summary, {"covered": list, "not_covered": list}):
        return False
    return all(is_dict_with_value_types(row, _ROW_SCHEMA) for row in summary["covered"]) and all(
        is_dict_with_value_types(row, _ROW_SCHEMA) and row["reason"] in _LOCATION_TEXT_BY_REASON
        for row in summary["not_covered"]
    )


def omits_all_messages(summary: Object | None) -> bool:
    """Return whether the backup has no messages, because they are on a broker's volume that it omits."""
    if summary is None or summary["covered"]:
        return False
    return any(row["reason"] == ON_BROKER for row in summary["not_covered"])


def describe_uncovered_shards(summary: Object | None) -> list[str]:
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
        f"The messages of {row['shards']} shard(s) are stored"
        f" {_LOCATION_TEXT_BY_REASON[row['reason']].format(node=row['node'])}. Topics: {_format_topics(row)}."
        for row in summary["not_covered"]
    ]


def _format_topics(row: Object) -> str:
    shown = [sanitize_line(str(topic), MAX_TOPIC_LENGTH) for topic in row["topics"][:MAX_TOPICS_SHOWN]]
    omitted_count = row["topic_count"] - len(shown)
    return ", ".join(shown) + (f" and {omitted_count} more topics" if omitted_count > 0 else "")
