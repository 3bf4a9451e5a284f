# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the broker's pod off a node that the user has confirmed is powered off."""

from __future__ import annotations

import contextlib
import time

from ...aliases import Object
from ...cluster import node_search
from ...cluster.broker_names import get_pod_name
from ...cluster.managed_broker import Broker, read_settings
from ...cluster.scheduling import is_kubelet_silent, is_out_of_service
from ...errors import Conflict, Refused, TimedOut
from ...nodes import power_off
from ...operation.run_context import RunContext
from ...server import calls
from ...server.listeners import parse_pod_ports
from ...server.metrics import ProbeResult
from ...wait import describe_wait
from ..listeners import exposure
from .pod import POLL_SECONDS, require_broker

REQUEST_TIMEOUT_SECONDS = 2.0
# An MQTT server closes a connection that starts with an HTTP request.
BROKER_ALIVE_ERROR_CODES = (*power_off.NODE_ALIVE_ERROR_CODES, "connection_cut")


def plan_release(run: RunContext, broker: Broker, name: str) -> list[str]:
    """Return the plan lines of ``release_node``.

    :raises Refused: the node is not the broker's, or may still be running.
    """
    node = node_search.read_node(run.kube, name)
    if broker.node_name != name and not (node and is_out_of_service(node)):
        place = f"is on node {broker.node_name}" if broker.node_name else "is on no node"
        problem = "is not the broker's node" if node else "does not exist"
        hint = "Correct ``pc_node_off``. If the dead node was deleted, unset that variable."
        raise Refused(
            "not_its_node", f"Node {name} {problem}. Pod {get_pod_name(broker.name)} {place}.", hint
        )
    lines = []
    if node and not is_out_of_service(node):
        _raise_if_node_lives(run, broker, name)
        run.kube.merge_patch("Node", "", name, power_off.build_taint_patch(node, is_dry_run=True), True)
        lines.append(f"add the out-of-service taint to node {name}, which removes all its pods")
    if broker.node_name == name:
        lines.append(f"replace pod {get_pod_name(broker.name)} with one on another node")
    return lines


def taint_node(run: RunContext, broker: Broker, name: str, silent_since: float) -> None:
    """Add the out-of-service taint once the node has been silent for long enough.

    :param silent_since: the monotonic time at which this run first found the node silent.
    :raises Refused: the node has shown a sign of life.
    """
    for _attempt in run.waiter.poll(POLL_SECONDS):
        describe_wait(power_off.describe_silence_wait(name))
        if is_out_of_service(node_search.read_node(run.kube, name)):
            return
        node = _raise_if_node_lives(run, broker, name)
        if node and time.monotonic() - silent_since >= power_off.REQUIRED_SILENCE_SECONDS:
            with contextlib.suppress(Conflict):
                run.kube.merge_patch("Node", "", name, power_off.build_taint_patch(node, is_dry_run=False))
                run.log(f"added the out-of-service taint to node {name}")
                return
    raise TimedOut(power_off.describe_silence_wait(name), "Raise ``pc_step_timeout``.")


def remove_pod(run: RunContext, broker_name: str, name: str) -> None:
    """Delete the broker's pod from the tainted node. Kubernetes would take up to 20 seconds to do that."""
    broker, node = require_broker(run, broker_name), node_search.read_node(run.kube, name)
    if broker.pod and broker.node_name == name:
        with contextlib.suppress(Conflict):  # a kubelet that has returned stops the server first
            run.kube.delete({**broker.pod, "kind": "Pod"}, force=node is None or is_kubelet_silent(node))


def _raise_if_node_lives(run: RunContext, broker: Broker, name: str) -> Object | None:
    """Ask the servers on the node, and then return the node's latest state."""
    residents = power_off.list_members_on_node(run.ctx.create_observer().observe().members, name)
    if broker.node_name == name:
        residents.append(_ask_broker(run, broker))
    node = node_search.read_node(run.kube, name)
    if reason := power_off.find_sign_of_life(name, node, residents):
        raise reason.to_error()
    return node


def _ask_broker(run: RunContext, broker: Broker) -> power_off.Resident:
    """Connect to a listener. The NetworkPolicy closes the other ports, and a port-forward needs a kubelet."""
    namespace = run.ctx.namespace
    settings = read_settings(run.kube, namespace, broker.name)
    ports = parse_pod_ports(settings.config)
    port = next(
        (ports[each] for each in exposure.find_exposed_listeners(settings)), run.ctx.profile.grpc_port
    )
    reply = calls.send_http_get(
        run.kube, namespace, get_pod_name(broker.name), port, "/", REQUEST_TIMEOUT_SECONDS
    )
    error = reply.failure if isinstance(reply, calls.FailedCall) else ProbeResult(True, "", "")
    return power_off.Resident("the broker", error.ok or error.reason in BROKER_ALIVE_ERROR_CODES, error)
