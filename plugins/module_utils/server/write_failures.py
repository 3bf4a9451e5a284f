# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a broker's count of failed message writes, and other totals, from its Prometheus endpoint.

The server counts writes to its own volume and writes to a member. It does not count a message that fails
before the write, for example because its topic cannot be created.
"""

from __future__ import annotations

import re

from ..base.errors import Forbidden, Unreachable
from ..k8s.client import Kube
from .profiles import Profile

PORT_FORWARD_TIMEOUT_SECONDS = 4.0
MAX_REPLY_BYTES = 1 << 25  # other metrics have a series for each topic or connection
_FAILED_WRITES = 'storage_engine_ops_fail_total{operation="write"}'
_METRIC_BY_STATISTIC = {
    "connections": "mqtt_connections_count",
    "sessions": "mqtt_sessions_count",
    "subscriptions": "mqtt_subscribers_count",
    "topics": "mqtt_topics_count",
    "received_messages": "mqtt_messages_received_total",
    "sent_messages": "mqtt_messages_sent_total",
    "failed_logins": "mqtt_auth_failed_total",
}


def read_failed_write_count(kube: Kube, namespace: str, pod: str, profile: Profile) -> int | None:
    """Return how many writes have failed since the server in this pod started; None if that is unknown."""
    return find_sample(_read_metrics(kube, namespace, pod, profile), _FAILED_WRITES)


def read_statistics(kube: Kube, namespace: str, pod: str, profile: Profile) -> dict[str, int | None]:
    """Return the broker's totals, which name no client and no topic. An unknown value is None."""
    text = _read_metrics(kube, namespace, pod, profile)
    return {name: find_sample(text, metric + "{}") for name, metric in _METRIC_BY_STATISTIC.items()}


def _read_metrics(kube: Kube, namespace: str, pod: str, profile: Profile) -> bytes:
    if not profile.http_port or not profile.metrics_path:
        return b""
    return read_metrics(kube, namespace, pod, profile.http_port, profile.metrics_path)


def read_metrics(kube: Kube, namespace: str, pod: str, port: int, path: str) -> bytes:
    """Return the metrics of a port of the broker's pod; empty if they cannot be read."""
    try:
        # This skips the proxy's head start.
        kube.pod_router.routes.needs_port_forward.setdefault((namespace, pod), True)
        reply = kube.proxy(
            namespace,
            pod,
            port,
            path,
            max_bytes=MAX_REPLY_BYTES,
            timeout_seconds=PORT_FORWARD_TIMEOUT_SECONDS,
        )
    except (Forbidden, Unreachable):
        return b""
    return reply.body if reply.status == 200 else b""


def find_sample(text: bytes, series: str) -> int | None:
    """Return the value of a series; None unless it occurs exactly once."""
    # The server does not escape label values, so a client could forge a second sample with a topic name.
    samples = re.findall(rb"^%s (\d{1,20})\n" % re.escape(series.encode()), text, re.M)
    return int(samples[0]) if len(samples) == 1 else None
