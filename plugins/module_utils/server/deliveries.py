# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A subscription's position in each topic, and the updates that make a running broker read it again. Pure.

The broker keeps a position in memory under the names of the client, the filter and the topic. It forgets that
position only when a subscriber with those names finds its topic missing. A *decoy* is such a subscriber, in a
tenant without users. With the decoy, the broker removes the delivery entries of the real subscription.
"""

from __future__ import annotations

import json
import typing as t
from urllib.parse import urlencode

from .admin_lists import QOS_LEVELS, Row, encode_subscription
from .cache_updates import Action, CacheUpdate, Resource
from .mqtt_records import Topic, encode_topic

READ_OFFSETS_PATH, COMMIT_OFFSETS_PATH = "/api/cluster/offset/group", "/api/cluster/offset/commit"
DECOY_TENANT = "placement-center-agent/placement-center-decoy"


def is_acknowledged(subscription: Row) -> bool:
    """Return whether the broker waits for acknowledgements, and then drops a message that gets none."""
    return subscription["qos"] != QOS_LEVELS[0] and not subscription["path"].startswith("$share")


def build_entries_path(subscription: Row) -> str:
    """Return the path of the subscription's delivery entries, of which each matching topic has one."""
    query = {key: subscription[key] for key in ("tenant", "client_id", "path")}
    return f"/api/mqtt/subscribe/detail?{urlencode(query)}"


def decode_entry_topics(reply: bytes) -> list[str]:
    """Return the topics of the delivery entries."""
    details = json.loads(reply, object_hook=lambda each: None if "create_time" in each else each)
    return list(details["data"]["sub_data"]["push_subscribe"])


def build_offsets_body(subscription: Row, topic: str, offsets: t.Sequence[Row] = ()) -> bytes:
    """Return the request that reads a position, or that stores these offsets."""
    group = f"directly_sub_{subscription['client_id']}_{subscription['path']}_{topic}"
    return json.dumps({"tenant": subscription["tenant"], "group_name": group, "offsets": offsets}).encode()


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
    return bool(json.loads(topic_details)["data"]["sub_list"])


def build_decoy_topic_deletion(topic: str) -> CacheUpdate:
    """Return the update that deletes the decoy's topic, and keeps all subscribers.

    The broker stores a topic as ``TENANT/NAME``, and would remove every tenant's subscribers of ``NAME``.
    """
    tenant, _slash, prefix = DECOY_TENANT.partition("/")
    return _build_topic(tenant, f"{prefix}/{topic}", Action.DELETE)


def _build_topic(tenant: str, name: str, action: Action) -> CacheUpdate:
    return CacheUpdate(Resource.TOPIC, encode_topic(Topic("", tenant, name, False, 0, frozenset())), action)
