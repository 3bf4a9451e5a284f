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
# Until the topic of the events is sent, the statistics have no usable shard. The broker writes them a minute
# after its start, and would count each failure as it counts a client's lost message.
LATE_TOPICS_SECONDS = 5.0


class InternalTopics(Duty):
    """Changes only the broker's memory, so it runs at each start, before the subscriptions are loaded."""

    name = duties.INTERNAL_TOPICS

    def __init__(self, pod: Pod, wait_seconds: float = 15) -> None:
        super().__init__(pod)
        self._wait_seconds = wait_seconds
        self._are_rules_early = False
        self._started_at = int(time.time())
        self._lock = threading.Lock()
        self._has_tried_rules = False
        self._hidden: dict[str, Topic] | None = None  # None until ``admit`` has sent the topics

    def tick(self) -> float | None:
        """Send the rules early, and then hide the topics that the broker creates too late for ``admit``."""
        if not self._has_tried_rules:
            self._has_tried_rules = True
            self._send_rules_early()
        if self._hidden is None:
            return LATE_TOPICS_SECONDS
        if _list_missing(self._hidden):
            stored = self._hidden | read_topics(self, internal_topics.NAMES)
            if stored != self._hidden:
                self._hide(stored)
            else:  # a failed call may have replaced the problem
                self._report_missing(stored)
        return LATE_TOPICS_SECONDS if _list_missing(self._hidden) else None

    def admit(self) -> None:
        self.wait_for_port(self.pod.settings.mqtt_port)
        with self._lock:
            if not self._are_rules_early:
                self.retry(lambda: update_cache(self, internal_topics.build_rules()))
        stored = self._wait_for_topics()
        self.retry(lambda: self._hide(stored))
        if not self._are_rules_early or any(each.created_at >= self._started_at for each in stored.values()):
            time.sleep(RULES_DELAY_SECONDS)

    def _send_rules_early(self) -> None:
        """Send the rules while the broker starts, so that the clients need not wait for them."""
        settings = self.pod.settings
        self.wait_for_port(settings.grpc_port, 0.5)
        with self._lock, contextlib.suppress(CallFailed):
            if not self.pod.is_listening(settings.mqtt_port):
                update_cache(self, internal_topics.build_rules())
                self._are_rules_early = not self.pod.is_listening(settings.mqtt_port)

    def _wait_for_topics(self) -> dict[str, Topic]:
        deadline = time.monotonic() + self._wait_seconds
        while True:
            stored = self.retry(lambda: read_topics(self, internal_topics.NAMES))
            missing = _list_missing(stored)
            if not missing or time.monotonic() > deadline:
                return stored
            self.wait(f"the broker has not created {', '.join(missing)}", 0.2)

    def _hide(self, stored: dict[str, Topic]) -> None:
        update_cache(self, internal_topics.build_topics(stored, read_broker_id(self.pod.settings)))
        self._report_missing(stored)
        self._hidden = stored

    def _report_missing(self, stored: dict[str, Topic]) -> None:
        missing = ", ".join(_list_missing(stored))
        text = f"clients may be able to read {missing}, which the broker had not created in time"
        self.set_problem(text if missing else "")


def _list_missing(stored: dict[str, Topic]) -> list[str]:
    return [name for name in internal_topics.CREATED_AT_START if name not in stored]
