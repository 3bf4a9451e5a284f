# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events that a broker writes to ``$SYS/events``, and the requests that read them. Pure.

The admin API starts at the requested offset only if a topic has its shard's name. Each shard therefore gets
such a topic in the broker's memory, in a tenant that has no users.
"""

from __future__ import annotations

import contextlib
import json
import typing as t

from . import admin_lists
from .admin_lists import Row
from .cache_updates import CacheUpdate, Resource
from .mqtt_records import TENANT, Topic, encode_topic

READ_PATH = "/api/cluster/message/read"
MAX_ROWS = 100  # of one reply
END = 2**63  # an offset after the end reads the last event
CONNECTED, SUBSCRIBED, UNSUBSCRIBED = "connected", "subscribed", "unsubscribed"
_READER_TENANT = "placement-center-agent"


class Event(t.NamedTuple):
    """What a client has done. An event does not name the client's tenant."""

    time_ms: int
    kind: str
    client_id: str
    subject: str  # the client's ``IP:PORT`` if it has connected; otherwise the filter
    subscription: Row | None = None  # of the kind SUBSCRIBED


def build_reader_topic(shard_name: str) -> CacheUpdate:
    """Return the update that makes a shard readable."""
    topic = Topic(shard_name, _READER_TENANT, shard_name, False, 0, frozenset({shard_name}))
    return CacheUpdate(Resource.TOPIC, encode_topic(topic))


def build_read_body(shard_name: str, offset: int) -> bytes:
    """Return the request for the events from an offset on."""
    return json.dumps({"tenant": _READER_TENANT, "topic": shard_name, "offset": offset}).encode()


def decode_event(row: Row) -> Event | None:
    """Decode a row of a reply. None means another kind of event, or a message that is no event."""
    with contextlib.suppress(ValueError, LookupError, TypeError, AttributeError, RecursionError):
        envelope = json.loads(row["content"])
        value = envelope["value"]
        time_ms, client_id = int(value["ts"]), str(value["clientid"])
        if "connected_at" in value:
            return Event(time_ms, CONNECTED, client_id, str(value["ipaddress"]))
        topic_filter = str(value["topic"])
        if "subopts" not in value:
            return Event(time_ms, UNSUBSCRIBED, client_id, topic_filter)
        options = value["subopts"]
        subscription = admin_lists.build_subscription_row(
            TENANT, client_id, topic_filter, int(envelope["node_id"])
        ) | {
            "qos": admin_lists.QOS_LEVELS[options["qos"]],
            "no_local": options["nl"],
            "preserve_retain": options["rh"],  # the server swaps these two
            "retain_handling": admin_lists.RETAIN_HANDLINGS[options["rap"]],
        }
        return Event(time_ms, SUBSCRIBED, client_id, topic_filter, subscription)
    return None
