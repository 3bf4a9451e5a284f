# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the agent in the broker's pod knows about the running server."""

from __future__ import annotations

import re
import typing as t

from ...agent.settings import METRICS_PATH, PORT
from ...cluster.broker.broker_names import get_pod_name
from ...cluster.broker.managed_broker import Broker
from ...k8s.client import Kube
from ...server.command import has_agent
from ...server.duties import FAILED_TOPICS
from ...server.write_failures import find_sample, read_metrics

_FAILED_TOPICS = f'placement_center_agent_events_total{{duty="{FAILED_TOPICS}",event="failed"}}'
_CERTIFICATE = re.compile(
    rb'^placement_center_agent_certificate_info\{digest="([0-9a-f]+)"\} 1$', re.MULTILINE
)


class AgentMetrics(t.NamedTuple):
    """The values that the playbooks use."""

    chain_digest: str = ""  # of the ``tls.crt`` that the server has loaded; empty if unknown
    failed_topics: int | None = None  # since the server started; None if unknown


def read_agent_metrics(kube: Kube, broker: Broker) -> AgentMetrics:
    """Return unknown values unless the broker is Ready, and its agent answers."""
    if not (broker.is_ready and has_agent(broker.container)):
        return AgentMetrics()
    namespace = broker.statefulset["metadata"]["namespace"]
    return parse_agent_metrics(read_metrics(kube, namespace, get_pod_name(broker.name), PORT, METRICS_PATH))


def parse_agent_metrics(text: bytes) -> AgentMetrics:
    """Return the values in the agent's reply."""
    digest = _CERTIFICATE.search(text)
    return AgentMetrics(digest[1].decode() if digest else "", find_sample(text, _FAILED_TOPICS))
