# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts failed topic creations. The broker acknowledges the MQTT 3.1.1 message, and drops it."""

from __future__ import annotations

import time

from ...server import duties
from ..duty import Duty, Pod
from ..leaders import read_config
from ..rules.failed_topics import FailureCount, parse_totals
from ..settings import PROFILE

READ_SECONDS = 20.0
REST_FACTOR = 200  # the server needs long to list the metrics of many topics and clients
MAX_PAUSE_SECONDS = 300.0


class FailedTopics(Duty):
    """Reads the server's metrics. The pause is longer than the 30 seconds that the server gives a message."""

    name = duties.FAILED_TOPICS
    is_required = False  # this duty only counts, so clients would gain nothing by waiting

    def __init__(self, pod: Pod, pause_seconds: float = 35) -> None:
        super().__init__(pod)
        self._pause_seconds = pause_seconds
        self._count: FailureCount | None = None

    def tick(self) -> float | None:
        settings = self.pod.settings
        if self._count is None:  # the server's start changes the totals too
            self.wait_for_port(settings.mqtt_port, 0.2)
        started_at = time.monotonic()
        admin = self.pod.connect(settings.http_port)
        totals = parse_totals(admin.stream_chunks(str(PROFILE.metrics_path), READ_SECONDS))
        if totals is None:
            self.log("this server does not have the metrics that show failed topic creations")
            return None
        if self._count is None:
            partitions = read_config(settings.config_file)["runtime"]["default_topic_partition_num"]
            self._count = FailureCount(totals, partitions)
        self._count.add_reading(totals)
        if failed := self._count.value - self.counters["failed"]:
            self.log(f"the broker has failed to create a topic {failed} time(s)")
        self.counters["failed"] = self._count.value
        return max(self._pause_seconds, min(REST_FACTOR * (time.monotonic() - started_at), MAX_PAUSE_SECONDS))
