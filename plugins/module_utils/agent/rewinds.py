# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves subscriptions' positions back in a running broker. ``server/deliveries.py`` explains the decoy."""

from __future__ import annotations

import contextlib
import queue
import time
from collections.abc import Callable

from ..server import admin_lists, deliveries
from ..server.admin_lists import Row
from ..server.cache_updates import Action, CacheUpdate, Resource
from ..server.deliveries import Delivery
from .broker_cache import update_cache
from .duty import Duty
from .grpc import CallFailed
from .positions import Offsets, Positions
from .rules.crashed_sessions import compute_key

DECOY_SECONDS = 90  # other clients can stall the broker's deliveries for 20 s each
ATTEMPTS = 3


class Rewinds:
    """Moves one position at a time, because the decoys of one topic would disturb each other."""

    def __init__(self, duty: Duty) -> None:
        self._duty, self._broker = duty, Positions(duty)
        self._waiting: queue.SimpleQueue[tuple[Row, Delivery, Offsets, int]] = queue.SimpleQueue()

    def add(self, subscription: Row, delivery: Delivery, offsets: Offsets) -> None:
        """Have the messages from these offsets on delivered again."""
        self._waiting.put((subscription, delivery, offsets, ATTEMPTS))

    def run(self) -> None:
        """Move the positions. One that fails waits behind the others. Never returns."""
        while True:
            subscription, delivery, offsets, attempts = self._waiting.get()
            try:
                self._rewind(subscription, delivery, offsets)
            except CallFailed:
                self._duty.counters["rewind_failed"] += 1
                if attempts > 1:
                    self._waiting.put((subscription, delivery, offsets, attempts - 1))

    def _rewind(self, subscription: Row, delivery: Delivery, offsets: Offsets) -> None:
        duty, broker, topic = self._duty, self._broker, delivery.topic
        try:
            update_cache(duty, deliveries.build_decoy(subscription, topic))
            _wait(
                lambda: deliveries.has_subscriber(broker.admin.get(deliveries.build_decoy_topic_path(topic)))
            )
            update_cache(duty, [deliveries.build_decoy_topic_deletion(topic)])
            _wait(lambda: not broker.list_topics(subscription))
            current = broker.read(delivery)  # an earlier rewind can have gone further back
            offsets = {shard: min(offset, current.get(shard, offset)) for shard, offset in offsets.items()}
            body = deliveries.build_offsets_body(delivery, offsets)
            broker.admin.get(deliveries.COMMIT_OFFSETS_PATH, body=body)
            duty.counters["delivered_again"] += 1
        finally:
            duty.retry(lambda: self._restore(subscription, topic))

    def _restore(self, subscription: Row, topic: str) -> None:
        """Remove the rest of the decoy, and add the delivery entries unless the subscription has ended."""
        updates = [
            deliveries.build_decoy_update(subscription, Action.DELETE),
            deliveries.build_decoy_topic_deletion(topic),
        ]
        for row in self._broker.list_subscriptions(compute_key(subscription["client_id"])):
            if row["path"] == subscription["path"]:
                record = admin_lists.encode_subscription(row, int(time.time()))
                updates.append(CacheUpdate(Resource.SUBSCRIPTION, record))
        update_cache(self._duty, updates)


def _wait(is_done: Callable[[], bool]) -> None:
    deadline = time.monotonic() + DECOY_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(CallFailed):
            if is_done():
                return
        time.sleep(0.1)
    raise CallFailed("the broker has not processed the decoy")
