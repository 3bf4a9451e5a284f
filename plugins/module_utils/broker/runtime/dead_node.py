# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the broker's pod off a node that the user has confirmed is powered off."""

from __future__ import annotations

import contextlib
import time

from ...base.aliases import Object
from ...base.errors import Conflict, Refused, TimedOut
from ...base.wait import describe_wait
from ...cluster import views
from ...cluster.broker.broker_names import CONTAINER, get_pod_name
from ...cluster.broker.managed_broker import Broker, read_settings
from ...cluster.nodes import node_search, power_off
from ...cluster.nodes.scheduling import is_kubelet_silent, is_out_of_service
from ...engine.context import ModuleContext
from ...engine.observers import create_observer
from ...render.broker import exposure
from ...server import calls
from ...server.listeners import parse_pod_ports
from ...server.metrics import ProbeResult
from .broker_outage import read_volume
from .pod import POLL_SECONDS, require_broker

REQUEST_TIMEOUT_SECONDS = 2.0
# An MQTT server closes a connection that starts with an HTTP request.
BROKER_ALIVE_ERROR_CODES = (*power_off.NODE_ALIVE_ERROR_CODES, "connection_cut")


def plan_release(ctx: ModuleContext, broker: Broker, name: str) -> list[str]:
    """Return the plan lines of ``taint_node`` and ``remove_pod``; empty if the broker has left the node.

    :raises Refused: the node is not the broker's, or may still be running.
    """
    node = node_search.read_node(ctx.kube, name)
    if node is None and broker.node_name != name:
        hint = "Correct ``pc_node_off``. If the dead node was deleted, unset that variable."
        raise Refused("not_its_node", f"Node {name} does not exist.", hint)
    lines = []
    if node and not is_out_of_service(node):
        pod = views.parse_pod(broker.pod, CONTAINER) if broker.pod else None
        if not power_off.is_node_of_server(node, pod, read_volume(ctx.kube, broker)):
            raise power_off.build_wrong_node_reason(node, "the broker", pod).to_error()
        residents = _ask_servers(ctx, broker, name)
        _raise_if_node_lives(ctx, name, residents)
        ctx.kube.merge_patch("Node", "", name, power_off.build_taint_patch(node, is_dry_run=True), True)
        warning = power_off.explain_weak_evidence(name, residents)
        lines.append(f"add the out-of-service taint to node {name}, which removes all its pods. {warning}")
    if broker.node_name == name:
        lines.append(f"replace pod {get_pod_name(broker.name)} with one on another node")
    return lines


def taint_node(ctx: ModuleContext, broker: Broker, name: str, silent_since: float) -> None:
    """Add the out-of-service taint once the node has been silent for long enough.

    :param silent_since: the monotonic time at which this run first found the node silent.
    :raises Refused: the node has shown a sign of life.
    """
    for _attempt in ctx.waiter.poll(POLL_SECONDS):
        describe_wait(power_off.describe_silence_wait(name))
        if is_out_of_service(node_search.read_node(ctx.kube, name)):
            return
        node = _raise_if_node_lives(ctx, name, _ask_servers(ctx, broker, name))
        if node and time.monotonic() - silent_since >= power_off.REQUIRED_SILENCE_SECONDS:
            with contextlib.suppress(Conflict):
                ctx.kube.merge_patch("Node", "", name, power_off.build_taint_patch(node, is_dry_run=False))
                ctx.log(f"added the out-of-service taint to node {name}")
                return
    raise TimedOut(power_off.describe_silence_wait(name), "Raise ``pc_step_timeout``.")


def remove_pod(ctx: ModuleContext, broker_name: str, name: str) -> None:
    """Delete the broker's pod from the tainted node. Kubernetes would take up to 20 seconds to do that."""
    broker, node = require_broker(ctx, broker_name), node_search.read_node(ctx.kube, name)
    if broker.pod and broker.node_name == name:
        with contextlib.suppress(Conflict):  # a kubelet that has returned stops the server first
            ctx.kube.delete({**broker.pod, "kind": "Pod"}, force=node is None or is_kubelet_silent(node))


def _ask_servers(ctx: ModuleContext, broker: Broker, name: str) -> list[power_off.Resident]:
    residents = power_off.list_members_on_node(create_observer(ctx).observe().members, name)
    return [*residents, _ask_broker(ctx, broker)] if broker.node_name == name else residents


def _raise_if_node_lives(ctx: ModuleContext, name: str, residents: list[power_off.Resident]) -> Object | None:
    """Return the node's latest state, which is read after its servers were asked."""
    node = node_search.read_node(ctx.kube, name)
    if reason := power_off.find_sign_of_life(name, node, residents):
        raise reason.to_error()
    return node


def _ask_broker(ctx: ModuleContext, broker: Broker) -> power_off.Resident:
    """Connect to a listener. The NetworkPolicy closes the other ports, and a port-forward needs a kubelet."""
    namespace = ctx.namespace
    settings = read_settings(ctx.kube, namespace, broker.name)
    ports = parse_pod_ports(settings.config)
    port = next((ports[each] for each in exposure.find_exposed_listeners(settings)), ctx.profile.grpc_port)
    reply = calls.send_http_get(
        ctx.kube, namespace, get_pod_name(broker.name), port, "/", REQUEST_TIMEOUT_SECONDS
    )
    error = reply.failure if isinstance(reply, calls.FailedCall) else ProbeResult(True, "", "")
    return power_off.Resident("the broker", error.ok or error.reason in BROKER_ALIVE_ERROR_CODES, error)
