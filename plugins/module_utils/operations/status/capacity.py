# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the servers' memory use, and warns about limits and volumes that are too small."""

from __future__ import annotations

import typing as t

from ...base.aliases import Object
from ...cluster import views
from ...cluster.broker.managed_broker import Broker
from ...cluster.health import sizing
from ...cluster.model import Observation, Reason
from ...cluster.related_objects import read_node_statistics
from ...engine.context import ModuleContext
from ...engine.volumes.broker_pvc_act import read_view
from ...k8s.pod_diagnosis import OOM_KILLED
from ...server.profiles import Profile


class Capacity(t.NamedTuple):
    """What ``status`` reports about memory and volume sizes."""

    memory: list[Object]  # one entry for each pod that its kubelet has measured
    warnings: list[Reason]

    def describe(self) -> list[str]:
        """Return the line for the status screen; none if no pod was measured."""
        parts = [
            f"{each['pod']} {each['used_bytes'] // sizing.MIB}Mi"
            + (f" of {each['limit_bytes'] // sizing.MIB}Mi" if each["limit_bytes"] else "")
            for each in self.memory
        ]
        return [f"memory: {', '.join(parts)}"] if parts else []


def check_capacity(
    ctx: ModuleContext, profile: Profile, observation: Observation, members: Object, broker: Broker | None
) -> Capacity:
    """Return the memory use and the warnings. ``members`` is their StatefulSet."""
    container = profile.find_template_container(members)
    pods = [(member.pod, container) for member in observation.members if member.pod]
    broker_pod = views.parse_pod(broker.pod, broker.container["name"]) if broker and broker.pod else None
    if broker and broker_pod:
        pods.append((broker_pod, broker.container))

    # A request to a dead node would only time out. A minimum of 0 turns off all requests to kubelets.
    nodes = {pod.node for pod, _container in pods if pod.ready and ctx.options.min_free_percent != 0}
    used: dict[tuple[str, str], int] = {}
    for summary in read_node_statistics(ctx.kube, nodes):
        used |= views.parse_memory_stats(summary, ctx.namespace)
    memory: list[Object] = [
        {
            "pod": pod.name,
            "used_bytes": used[pod.name, server["name"]],
            "limit_bytes": sizing.get_memory_limit_bytes(server.get("resources") or {}),
        }
        for pod, server in pods
        if (pod.name, server["name"]) in used
    ]
    used_by_pod = {each["pod"]: each["used_bytes"] for each in memory}
    broker_bytes = used_by_pod.pop(broker_pod.name, 0) if broker_pod else 0
    warnings = sizing.check_members(profile, members, max(used_by_pod.values(), default=0))
    if broker:
        pvc = read_view(ctx, broker.name)
        was_killed = broker_pod is not None and OOM_KILLED in broker_pod.last_exit
        warnings += sizing.check_memory(sizing.BROKER, profile, broker.container, broker_bytes, was_killed)
        warnings += sizing.check_volume(sizing.BROKER, profile, pvc.requested_size if pvc else "")
    return Capacity(memory, warnings)
