# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's own topics, and the records in its memory that hide them from MQTT clients. Pure.

The broker matches subscriptions and messages against a topic's rewritten name, but uses the original name for
its own reads and writes. A rewrite rule therefore hides a topic. After each new topic, the broker forgets the
rewritten names for some milliseconds. A schema then still rejects clients' messages, and an additional shard
without offsets keeps a subscriber from finding its first offset.
"""

from __future__ import annotations

import struct
from collections.abc import Iterator, Mapping

from .cache_updates import CacheUpdate, Resource
from .engine_role import SYSTEM_TOPICS
from .mqtt_records import TENANT, Topic, encode_string, encode_topic
from .shard_records import encode_local_segment, encode_local_shard
from .shards import DELAYED_MESSAGE_TIMERS, STORAGE_MEMORY, WILL_TIMERS

EVENTS = "$SYS/events"
UNUSED = "$agent-report-info"  # only the protocol mq9 writes here
# The broker first writes to these a minute after its start.
STATISTICS = tuple(
    f"$SYS/brokers{suffix}"
    for suffix in (
        *("", "/info", "/alarms/alert", "/metrics/bytes", "/metrics/messages", "/metrics/packets"),
        *("/stats/connections", "/stats/routes", "/stats/subscriptions", "/stats/topics"),
    )
)
CREATED_AT_START = (EVENTS, *sorted(SYSTEM_TOPICS))
NAMES = (*CREATED_AT_START, *STATISTICS)
# A starting broker reads these as a subscriber would, so they cannot have the additional shard.
_READ_BY_OFFSET = (DELAYED_MESSAGE_TIMERS, WILL_TIMERS)

# "#" matches no line break, and "+" no empty level.
HIDDEN_NAME = "//\n//\n//placement-center-internal"
_OWNER = "placement-center-internal-topics"  # the name of the schema and of the additional shard
_SCHEMA_AVRO = 2


def build_rules() -> Iterator[CacheUpdate]:
    """Yield the updates that need no stored record. The broker applies new rules once a second."""
    description = encode_string("Keeps MQTT clients away from the broker's internal topics.")
    schema = _encode_strings(TENANT, _OWNER) + struct.pack("<I", _SCHEMA_AVRO) + description
    yield CacheUpdate(Resource.SCHEMA, schema + encode_string(""))  # no message passes an empty schema
    for name in (*NAMES, HIDDEN_NAME):
        yield CacheUpdate(Resource.SCHEMA_BINDING, _encode_strings(TENANT, _OWNER, name))
    # A rule needs an existing topic, and the broker cancels a subscription that matches a missing one.
    for name in (*STATISTICS, HIDDEN_NAME):
        yield CacheUpdate(
            Resource.TOPIC, encode_topic(Topic(_OWNER, TENANT, name, False, 0, frozenset({_OWNER})))
        )
    for name in NAMES:
        rule = encode_string(f"{_OWNER}:{name}") + description
        rule += _encode_strings(TENANT, "All", name, HIDDEN_NAME, "")
        yield CacheUpdate(Resource.TOPIC_REWRITE_RULE, rule + bytes(16))  # the oldest rule has precedence


def build_topics(stored: Mapping[str, Topic], broker_id: int) -> Iterator[CacheUpdate]:
    """Yield the changed topics. A broker that is still starting would store the additional shard in raft.

    :param stored: the internal topics that exist, by name. These include all of CREATED_AT_START.
    """
    # The broker sets up offsets only for segment 0, and does no other work for a segment without replicas.
    yield CacheUpdate(Resource.SHARD, encode_local_shard(_OWNER, 1, STORAGE_MEMORY))
    yield CacheUpdate(Resource.SEGMENT, encode_local_segment(_OWNER, 1, broker_id, False))

    # The broker does not create a topic that it has in memory. Its first write to a new topic could fail, and
    # would count like a client's lost message.
    topics = {name: stored[EVENTS]._replace(name=name) for name in STATISTICS} | dict(stored)
    for name, topic in topics.items():
        if name not in _READ_BY_OFFSET:
            yield CacheUpdate(Resource.TOPIC, encode_topic(topic, additional_shard=_OWNER))
    # A subscriber without a first offset asks the members again and again.
    yield CacheUpdate(Resource.TOPIC, encode_topic(stored[UNUSED]._replace(name=HIDDEN_NAME)))


def _encode_strings(*texts: str) -> bytes:
    return b"".join(map(encode_string, texts))
