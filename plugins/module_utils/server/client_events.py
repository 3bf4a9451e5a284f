# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events that a broker writes to ``$SYS/events``. Pure."""

from __future__ import annotations

import contextlib
import json
import typing as t

from . import admin_lists
from .admin_lists import Row
from .mqtt_records import TENANT

CONNECTED, SUBSCRIBED, UNSUBSCRIBED = "connected", "subscribed", "unsubscribed"


class Event(t.NamedTuple):
    """What a client has done. An event does not name the client's tenant."""

    time_ms: int
    kind: str
    client_id: str
    subject: str  # the client's ``IP:PORT`` if it has connected; otherwise the filter
    subscription: Row | None = None  # of the kind SUBSCRIBED


def decode_event(payload: bytes) -> Event | None:
    """Decode a message of the server. None means another kind of event, or an unknown format."""
    with contextlib.suppress(ValueError, LookupError, TypeError, OverflowError, RecursionError):
        envelope = json.loads(payload)
        value = envelope["value"]
        time_ms, client_id = int(value["ts"]), _check_text(value["clientid"])
        if not 0 <= time_ms < 2**63:
            return None
        if "connected_at" in value:
            return Event(time_ms, CONNECTED, client_id, _check_text(value["ipaddress"]))
        topic_filter = _check_text(value["topic"])
        if "subopts" not in value:
            return Event(time_ms, UNSUBSCRIBED, client_id, topic_filter)
        options = value["subopts"]
        subscription = admin_lists.build_subscription_row(
            TENANT, client_id, topic_filter, envelope["node_id"]
        ) | {
            "qos": admin_lists.QOS_LEVELS[options["qos"]],
            "no_local": options["nl"],
            "preserve_retain": options["rh"],  # the server swaps these two
            "retain_handling": admin_lists.RETAIN_HANDLINGS[options["rap"]],
        }
        if admin_lists.is_subscription(subscription):
            return Event(time_ms, SUBSCRIBED, client_id, topic_filter, subscription)
    return None


def _check_text(value: object) -> str:
    """Return a string that can be encoded, or raise ValueError."""
    return str(value).encode().decode()
