# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the topics in the memory of the broker in this pod, from its admin API."""

from __future__ import annotations

import re

from .grpc import LIST_TIMEOUT_SECONDS, CallFailed, Endpoint, NoAnswer
from .rules.topic_repair import ShardNames

Names = dict[str, str]  # maps each shard's name to itself, so that all lists share one string

_LIST_PATH = "/api/cluster/topic/list"


def compute_key(tenant: str, name: str) -> int:
    """Return a small key for a topic, whose name can have 65,535 bytes."""
    return hash((tenant, name))


def count_topics(admin: Endpoint) -> int | None:
    """Return the number of topics; None if the broker does not report it."""
    return count_rows(admin, f"{_LIST_PATH}?")


def count_rows(admin: Endpoint, query: str) -> int | None:
    """Return the length of a list, whose query ends in ? or &; None if the broker does not report it."""
    try:
        count = re.search(rb'"total_count": ?(\d+)', admin.get(f"{query}limit=1&page=1000000000")[-200:])
    except CallFailed:
        return None
    return int(count[1]) if count else None


def read_shard_names(admin: Endpoint, known: Names) -> dict[int, ShardNames] | None:
    """Return each topic's shards by ``compute_key``; None if the broker has no such list.

    :raises NoAnswer: the broker has not finished its reply.
    """
    names_by_topic = {}
    try:
        for row in admin.stream_rows(f"{_LIST_PATH}?limit=999999999", timeout_seconds=LIST_TIMEOUT_SECONDS):
            names = tuple(known.get(name, name) for name in row["storage_name_list"].values())
            names_by_topic[compute_key(row["tenant"], row["topic_name"])] = names
    except NoAnswer:
        raise
    except CallFailed:
        return None
    return names_by_topic
