# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A subscription's position in each topic, and the updates that make a running broker read it again. Pure.

The broker keeps a position in memory under the names of the client, the filter and the topic. It forgets that
position only when a subscriber with those names finds its topic missing. A *decoy* is such a subscriber, in a
tenant without users. With the decoy, the broker removes the delivery entries of the real subscription.
"""

from __future__ import annotations

import collections
import json
import typing as t
from collections.abc import Iterable, Mapping
from urllib.parse import urlencode

from .admin_lists import QOS_LEVELS, Row, encode_subscription
from .cache_updates import Action, CacheUpdate, Resource
from .mqtt_records import Topic, encode_topic

READ_OFFSETS_PATH, COMMIT_OFFSETS_PATH = "/api/cluster/offset/group", "/api/cluster/offset/commit"
DECOY_TENANT = "placement-center-agent/placement-center-decoy"
_MAX_PATH_CHARACTERS = 60_000  # the admin API rejects a request whose path has 64 KiB
_FAILURES_START = 'subscribe_topic_messages_sent_total{tenant="'
_FAILURES_SEPARATORS = ('",client_id="', '",path="', '",topic_name="')
_FAILURES_END = b'",status="failed"} '


class Delivery(t.NamedTuple):
    """One topic of a subscription."""

    tenant: str
    client_id: str
    topic_filter: str
    topic: str

    @classmethod
    def of(cls, subscription: Row, topic: str) -> Delivery:
        """Return a listed subscription's delivery."""
        return cls(subscription["tenant"], subscription["client_id"], subscription["path"], topic)


def can_rewind(subscription: Row) -> bool:
    """Return whether the broker drops a message without an acknowledgement, and a decoy can bring it back."""
    is_acknowledged = subscription["qos"] != QOS_LEVELS[0] and not subscription["path"].startswith("$share")
    return is_acknowledged and len(build_entries_path(subscription)) < _MAX_PATH_CHARACTERS


def count_failures(metrics: Iterable[bytes]) -> collections.Counter[Delivery]:
    """Return how often each delivery has failed, from the chunks of the broker's metrics.

    The server escapes nothing in a label, so a client can add lines. In a sum, none hides a real one.
    """
    counts, rest = collections.Counter[Delivery](), b""
    for chunk in metrics:
        text, _newline, rest = (rest + chunk).rpartition(b"\n")
        for line in text.split(b"\n") if _FAILURES_END in text else ():
            head, _end, count = line.rpartition(_FAILURES_END)
            if count.isdigit() and len(count) <= 20 and (delivery := _parse_labels(head)):
                counts[delivery] += int(count)
    return counts


def _parse_labels(head: bytes) -> Delivery | None:
    start, _found, text = head.decode("utf-8", "replace").partition(_FAILURES_START)
    labels = []
    for separator in _FAILURES_SEPARATORS:
        label, _found, text = text.partition(separator)
        labels.append(label)
    return Delivery._make([*labels, text]) if text and not start else None


def build_entries_path(subscription: Row) -> str:
    """Return the path of the subscription's delivery entries, of which each matching topic has one."""
    query = {key: subscription[key] for key in ("tenant", "client_id", "path")}
    return f"/api/mqtt/subscribe/detail?{urlencode(query)}"


def decode_entry_topics(reply: bytes) -> list[str]:
    """Return the topics of the delivery entries."""
    details = json.loads(reply, object_hook=lambda each: None if "create_time" in each else each)
    return list(details["data"]["sub_data"]["push_subscribe"])


def build_offsets_body(delivery: Delivery, offsets: Mapping[str, int] | None = None) -> bytes:
    """Return the request that reads a position, or that stores these offsets by shard."""
    group = f"directly_sub_{delivery.client_id}_{delivery.topic_filter}_{delivery.topic}"
    rows = [
        {"shard_name": shard, "topic_name": delivery.topic, "partition": 0, "offset": offset}
        for shard, offset in (offsets or {}).items()
    ]
    return json.dumps({"tenant": delivery.tenant, "group_name": group, "offsets": rows}).encode()


def build_decoy(subscription: Row, topic: str) -> list[CacheUpdate]:
    """Return the updates that add the decoy and its topic, which has no shards."""
    return [_build_topic(DECOY_TENANT, topic, Action.CREATE), build_decoy_update(subscription, Action.CREATE)]


def build_decoy_update(subscription: Row, action: Action) -> CacheUpdate:
    """Return the update that adds or deletes the decoy."""
    return CacheUpdate(
        Resource.SUBSCRIPTION, encode_subscription(subscription | {"tenant": DECOY_TENANT}, 0), action
    )


def build_decoy_topic_path(topic: str) -> str:
    """Return the path of the details of the decoy's topic."""
    return f"/api/cluster/topic/detail?{urlencode({'tenant': DECOY_TENANT, 'topic_name': topic})}"


def has_subscriber(topic_details: bytes) -> bool:
    """Return whether the broker has matched a subscription with the topic."""
    details = json.loads(topic_details)["data"]  # empty if the broker does not know the topic
    return bool(details and details["sub_list"])


def build_decoy_topic_deletion(topic: str) -> CacheUpdate:
    """Return the update that deletes the decoy's topic, and keeps all subscribers.

    The broker stores a topic as ``TENANT/NAME``, and would remove every tenant's subscribers of ``NAME``.
    """
    tenant, _slash, prefix = DECOY_TENANT.partition("/")
    return _build_topic(tenant, f"{prefix}/{topic}", Action.DELETE)


def _build_topic(tenant: str, name: str, action: Action) -> CacheUpdate:
    return CacheUpdate(Resource.TOPIC, encode_topic(Topic("", tenant, name, False, 0, frozenset())), action)
