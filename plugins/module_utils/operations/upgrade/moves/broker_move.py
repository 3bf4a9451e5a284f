# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the managed broker off drained nodes, after the members have moved."""

from __future__ import annotations

import time

from ....base.aliases import Object
from ....base.errors import Refused
from ....broker.members import read_members
from ....broker.runtime import lifecycle
from ....broker.storage import volume
from ....cluster.broker.managed_broker import Broker, find_managed_broker, read_pvc
from ....cluster.nodes import node_search, scheduling
from ....cluster.nodes.drain import can_return_to_node
from ....engine.context import ModuleContext
from ....engine.operation import Operation, Plan
from .move_preparation import pull_on_destinations


class BrokerMove(Operation):
    """Restarts the broker if it runs on a drained node. A broker that cannot move gets a warning."""

    name = "drain"

    def __init__(self, ctx: ModuleContext, node_names: list[str], result: Object) -> None:
        """:param result: the result of the members' drain, to which this operation adds."""
        super().__init__(ctx)
        self._node_names = node_names
        self.result = result

    def plan(self) -> Plan:
        """Return whether the broker has to move, and can."""
        ctx = self.ctx
        broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        if broker is None or broker.pod is None or broker.pod["spec"].get("nodeName") not in self._node_names:
            return Plan(False, {})
        self._broker = broker
        name, node = self._pod_name, self._node = (
            broker.pod["metadata"]["name"],
            broker.pod["spec"]["nodeName"],
        )
        try:
            self._destinations = _check_move(ctx, broker, broker.pod, self._node_names)
        except Refused as error:
            ctx.warnings.append(
                f"{error.reason}: Broker pod {name} stays on node {node}. {error.full_message}"
            )
            return Plan(False, {})
        line = f"plan: {name} leaves node {node}, which disconnects all MQTT clients"
        ctx.progress.log_changes([line])
        return Plan(True, self._build_result(line, None))

    def act(self) -> Object:
        """Pull the image on the destinations, and replace the broker's pod."""
        ctx, broker = self.ctx, self._broker
        self.changed = True
        members, image = read_members(ctx, must_be_healthy=False), broker.container["image"]
        pull_on_destinations(ctx, members.statefulset, image, self._destinations, ctx.warnings.append)
        started_at = time.monotonic()
        lifecycle.replace_pod(ctx, members, broker)
        seconds = round(time.monotonic() - started_at, 1)
        line = (
            f"{self._pod_name} has left node {self._node}."
            f" MQTT clients were disconnected for {seconds:.0f} s."
        )
        return self._build_result(line, seconds)

    def _build_result(self, line: str, outage_seconds: float | None) -> Object:
        result = self.result
        if result.get("reason") == "node_without_member":
            result = {**result, "msg": f"No member runs on {', '.join(self._node_names)}."}
        summary = f"{result['summary']}; {line}"
        return {**result, "changed": True, "broker_outage_seconds": outage_seconds, "summary": summary}


def _check_move(ctx: ModuleContext, broker: Broker, pod: Object, node_names: list[str]) -> list[str]:
    """Return the nodes to which the broker can move, or raise the error that says why it cannot."""
    volume.raise_if_terminating(ctx, broker.name)
    volume.raise_if_lost(ctx, broker)
    lifecycle.check_new_pod(ctx, broker, broker)
    volume_name = (read_pvc(ctx.kube, ctx.namespace, broker.name) or {}).get("spec", {}).get("volumeName")
    disk = ctx.kube.get("PersistentVolume", volume_name) if volume_name else None
    nodes = node_search.read_nodes_for_moves(ctx.kube, [node_search.PodToPlace(pod, disk, [])], node_names)
    if any(can_return_to_node(nodes[name], pod, ctx.options.cordon) for name in nodes.keys() & node_names):
        raise Refused("node_open", "The pod could be scheduled on a drained node again.")
    others = [node for name, node in nodes.items() if name not in node_names]
    if destinations := scheduling.list_schedulable_nodes(pod, disk, others, []):
        return destinations
    place = scheduling.describe_volume_location(disk) or "that can mount the broker's volume"
    raise Refused(
        "nowhere_to_go",
        "No other node can both run the pod and mount its volume, so its eviction would stop MQTT.",
        f"Add or uncordon a node {place}.",
    )
