# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hides the broker's internal topics, which contain last wills and clients' addresses, from MQTT clients."""

from __future__ import annotations

import contextlib
import threading
import time

from ...server import duties, internal_topics
from ...server.mqtt_records import Topic
from ..broker_cache import update_cache
from ..broker_records import read_broker_id, read_topics
from ..duty import Duty, Pod
from ..grpc import CallFailed

RULES_DELAY_SECONDS = 1.2  # the broker applies new rules when it starts to serve MQTT, and then once a second


class InternalTopics(Duty):
    """Changes only the broker's memory, so it runs at each start, before the subscriptions are loaded."""

    name = duties.INTERNAL_TOPICS
    is_required = True  # a wildcard subscription that has matched an internal topic keeps reading it

    def __init__(self, pod: Pod, wait_seconds: float = 15) -> None:
        """Report a problem if a topic is still missing after this time."""
        super().__init__(pod)
        self._wait_seconds = wait_seconds
        self._are_rules_early = False
        self._started_at = int(time.time())
        self._lock = threading.Lock()

    def tick(self) -> None:
        """Send the rules while the broker starts, so that the clients need not wait for them."""
        settings = self.pod.settings
        self.wait_for_port(settings.grpc_port)  # the MQTT port can follow within half a second
        with self._lock, contextlib.suppress(CallFailed):
            if not self.pod.is_listening(settings.mqtt_port):
                update_cache(self, internal_topics.build_rules())
                self._are_rules_early = not self.pod.is_listening(settings.mqtt_port)

    def admit(self) -> None:
        self.wait_for_port(self.pod.settings.mqtt_port)
        with self._lock:
            if not self._are_rules_early:
                self.retry(lambda: update_cache(self, internal_topics.build_rules()))
        stored, broker_id = self._wait_for_topics(), read_broker_id(self.pod.settings)
        self.retry(lambda: update_cache(self, internal_topics.build_topics(stored, broker_id)))
        if not self._are_rules_early or any(each.created_at >= self._started_at for each in stored.values()):
            time.sleep(RULES_DELAY_SECONDS)

    def _wait_for_topics(self) -> dict[str, Topic]:
        report_at = time.monotonic() + self._wait_seconds
        while True:
            stored = self.retry(lambda: read_topics(self, internal_topics.NAMES))
            missing = ", ".join(name for name in internal_topics.CREATED_AT_START if name not in stored)
            if not missing:
                self.set_problem("")
                return stored
            cause, is_late = f"the broker has not created {missing}", time.monotonic() > report_at
            if is_late:
                self.set_problem(
                    f"clients are kept out, because {cause}; delete the broker's pod to try again"
                )
            self.wait(cause, 1 if is_late else 0.2)
