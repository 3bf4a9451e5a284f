# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from the broker in this pod how far each subscription has got in each topic."""

from __future__ import annotations

from ..server import admin_lists, deliveries
from ..server.admin_lists import Row
from ..server.deliveries import Delivery
from .duty import Duty
from .grpc import CallFailed
from .rules.crashed_sessions import compute_key, get_id_part

Offsets = dict[str, int]  # of the next message, by shard


class Positions:
    """Every method raises CallFailed. Each thread needs its own."""

    def __init__(self, duty: Duty) -> None:
        self.admin = duty.pod.connect(duty.pod.settings.http_port)

    def list_subscriptions(self, key: str) -> list[Row]:
        """Return the subscriptions of the client with this key."""
        rows = self.admin.stream_rows(admin_lists.build_list_path("subscribe", get_id_part(key)))
        return [
            row
            for row in rows
            if compute_key(row["client_id"]) == key and row["tenant"] != deliveries.DECOY_TENANT
        ]

    def list_topics(self, subscription: Row) -> list[str]:
        """Return the topics that the broker delivers for a subscription."""
        reply = self.admin.get(deliveries.build_entries_path(subscription))
        try:
            return deliveries.decode_entry_topics(reply)
        except (ValueError, LookupError, TypeError) as error:  # such as for a subscription that has ended
            raise CallFailed("the broker does not list a subscription's topics") from error

    def read(self, delivery: Delivery) -> Offsets:
        """Return a position; empty if the subscription has got no message of the topic."""
        rows = self.admin.stream_rows(deliveries.READ_OFFSETS_PATH, deliveries.build_offsets_body(delivery))
        return {row["shard_name"]: row["offset"] for row in rows}
