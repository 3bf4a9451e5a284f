# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the agents of the members and the broker which of their duties do not work."""

from __future__ import annotations

import contextlib
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from ...agent.settings import PORT, STATUS_PATH
from ...base.aliases import Object
from ...base.errors import Forbidden, Unreachable
from ...base.redact import format_safe_excerpt
from ...base.untrusted import parse_json_object
from ...cluster import views
from ...cluster.model import Reason
from ...k8s.client import Kube
from ...k8s.objects import get_true_condition_types
from ...server.command import has_agent

CODE = "duty_failed"
TIMEOUT_SECONDS = 4.0
MAX_REPLY_BYTES = 1 << 14


def check_agents(kube: Kube, statefulset: Object, broker_pod: Object | None) -> list[Reason]:
    """Return a warning for each duty that does not work, and for each Ready pod whose agent is silent."""
    namespace = statefulset["metadata"]["namespace"]
    pods: dict[int | None, Object] = {}
    if any(map(has_agent, statefulset["spec"]["template"]["spec"]["containers"])):
        pods |= sorted(views.find_owned_pods(kube.list_objects("Pod", namespace).items, statefulset).items())
    if broker_pod:
        pods[None] = broker_pod
        # The broker's NetworkPolicy does not admit the API server's proxy.
        kube.pod_router.routes.needs_port_forward.setdefault(
            (namespace, broker_pod["metadata"]["name"]), True
        )
    with ThreadPoolExecutor() as pool:
        return [each for found in pool.map(partial(_check_pod, kube), pods, pods.values()) for each in found]


def _check_pod(kube: Kube, ordinal: int | None, pod: Object) -> list[Reason]:
    metadata = pod["metadata"]
    is_running = pod.get("status", {}).get("phase") == "Running" and "deletionTimestamp" not in metadata
    if not (is_running and any(map(has_agent, pod["spec"]["containers"]))):
        return []
    namespace, name = key = metadata["namespace"], metadata["name"]
    try:
        reply = kube.proxy(
            namespace, name, PORT, STATUS_PATH, max_bytes=MAX_REPLY_BYTES, timeout_seconds=TIMEOUT_SECONDS
        )
    except (Forbidden, Unreachable) as error:
        # Other findings explain a missing permission, a blocked path and a pod that is not Ready.
        is_blocked = isinstance(error, Forbidden) or (key, PORT) in kube.pod_router.routes.inconclusive
        if is_blocked or "Ready" not in get_true_condition_types(pod):
            return []
        return parse_status_reply(name, ordinal, b"")
    return parse_status_reply(name, ordinal, reply.body)


def parse_status_reply(pod_name: str, ordinal: int | None, body: bytes) -> list[Reason]:
    """Return the warnings for an agent's reply.

    :param ordinal: None for the broker.
    """
    duties = None
    with contextlib.suppress(ValueError):
        duties = parse_json_object(body).get("duties")
    if not isinstance(duties, dict):
        text = f"The agent in pod {pod_name} does not report whether its duties work."
        return [Reason(CODE, text, ordinal)]
    return [
        Reason(
            CODE,
            f"The duty {format_safe_excerpt(duty)} of the agent in pod {pod_name} does not work:"
            f" {format_safe_excerpt(str(problem))}",
            ordinal,
        )
        for duty, problem in duties.items()
        if problem
    ]
