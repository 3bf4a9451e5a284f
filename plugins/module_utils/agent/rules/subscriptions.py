# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which subscriptions a started broker gets. Hashes stand for the names, which can be long."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...server.admin_lists import Row
from ...server.client_events import SUBSCRIBED, UNSUBSCRIBED, Event
from ...server.mqtt_records import Session, Subscription

MAX_RECORD_BYTES = 1 << 20


def compute_key(subscription: Row | Subscription) -> int:
    """Return what identifies a subscription. The server's deliveries ignore the tenant."""
    return hash(_get_names(subscription))


def compute_raft_key(subscription: Row | Subscription) -> int:
    """Return where raft stores a subscription. Client ``a/b`` with ``c`` and ``a`` with ``b/c`` share a key.

    Raft keeps only one of those, so the other is only in the copy on the broker's volume.
    """
    return hash("/".join(_get_names(subscription)))


def _get_names(subscription: Row | Subscription) -> tuple[str, str]:
    if isinstance(subscription, Subscription):
        return subscription.client_id, subscription.topic_filter
    return subscription["client_id"], subscription["path"]


class PersistentSessions:
    """The stored sessions that outlast their connections."""

    def __init__(self, sessions: Iterable[Session]) -> None:
        self._created_at = {
            hash((each.tenant, each.client_id)): each.created_at for each in sessions if each.expiry_seconds
        }

    def has_owner_of(self, subscription: Subscription) -> bool:
        """Return whether a subscription belongs to one of these sessions."""
        name = subscription.tenant, subscription.client_id
        created_at = self._created_at.get(hash(name))
        return created_at is not None and subscription.belongs_to(Session(*name, 1, created_at))


class LateChanges:
    """What clients have changed since the copy of the broker's subscriptions was made."""

    def __init__(self, events: Iterable[Event], copied_at_ms: int) -> None:
        """Take the events since the copy, the latest first."""
        self._copied_at_ms = copied_at_ms
        late = [each for each in events if each.kind in (SUBSCRIBED, UNSUBSCRIBED)]
        late.sort(key=lambda each: each.time_ms, reverse=True)
        self._last_events = {hash((each.client_id, each.subject)): each for each in reversed(late)}

    def apply(self, copy: Iterable[Row]) -> Iterator[tuple[Row, int]]:
        """Yield the broker's subscriptions at its stop, each with a time at which it existed."""
        for row in copy:
            if compute_key(row) not in self._last_events:
                yield row, self._copied_at_ms // 1000
        for event in self._last_events.values():
            if event.subscription:
                yield event.subscription, event.time_ms // 1000
