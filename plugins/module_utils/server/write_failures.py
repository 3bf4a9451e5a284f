# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a broker's count of failed message writes from its Prometheus endpoint.

The server counts writes to its own volume and writes to a member. It does not count a message that fails
before the write, for example because its topic cannot be created.
"""

from __future__ import annotations

import re

from ..errors import Forbidden, Unreachable
from ..k8s.client import Kube
from .profiles import Profile

PORT_FORWARD_TIMEOUT_SECONDS = 4.0
PROXY_TIMEOUT_SECONDS = 1.0  # short, because the broker's NetworkPolicy usually drops the pod proxy's packets
MAX_REPLY_BYTES = 1 << 25  # other metrics have a series for each topic or connection
_SAMPLE_PATTERN = re.compile(rb'^storage_engine_ops_fail_total\{operation="write"\} (\d{1,20})\n', re.M)


def read_failed_write_count(kube: Kube, namespace: str, pod: str, profile: Profile) -> int | None:
    """Return how many writes have failed since the server in this pod started; None if that is unknown."""
    if not profile.http_port or not profile.metrics_path:
        return None
    try:
        can_forward = kube.is_allowed("get", "", "pods/portforward", namespace)
        if can_forward:  # skips the proxy's head start
            kube.pod_router.routes.needs_port_forward.setdefault((namespace, pod), True)
        reply = kube.proxy(
            namespace,
            pod,
            profile.http_port,
            profile.metrics_path,
            max_bytes=MAX_REPLY_BYTES,
            timeout_seconds=PORT_FORWARD_TIMEOUT_SECONDS if can_forward else PROXY_TIMEOUT_SECONDS,
        )
    except (Forbidden, Unreachable):
        return None
    # The server does not escape label values, so a client could forge a second sample with a topic name.
    samples = _SAMPLE_PATTERN.findall(reply.body) if reply.status == 200 else []
    return int(samples[0]) if len(samples) == 1 else None
