# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a node may be treated as powered off, and builds the taint that says so. Pure.

Kubernetes cannot distinguish a powered-off node from one that is cut off from the network, so it never
releases the node's pods and volumes. The out-of-service taint tells Kubernetes that the node is off. On a
node that is still running, the taint would make the same server run twice.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable

from ...base.aliases import Object
from ...server.metrics import ProbeResult
from ..model import Member, Pod, Reason
from .scheduling import (
    OUT_OF_SERVICE_TAINT,
    can_mount_volume,
    is_kubelet_silent,
    is_out_of_service,
    is_volume_attached,
)

REQUIRED_SILENCE_SECONDS = 15.0  # how long to wait for a sign of life from the node, or for an autoscaler
# With these errors the API server never contacted the server, so the lack of a response proves nothing.
INCONCLUSIVE_ERROR_CODES = ("forbidden", "unreachable")
# Only a running node can refuse a connection or send a malformed response.
NODE_ALIVE_ERROR_CODES = ("port_closed", "garbled")
SHUTDOWN_TAINT = {"key": OUT_OF_SERVICE_TAINT, "value": "nodeshutdown", "effect": "NoExecute"}


class Resident(t.NamedTuple):
    """A server on the node, and its response to a request."""

    description: str
    is_responding: bool
    error: ProbeResult
    ordinal: int | None = None  # of a member


def list_members_on_node(members: Iterable[Member], node_name: str) -> list[Resident]:
    """Return the members whose pods are on this node."""
    return [
        Resident(f"member {each.ordinal}", _is_member_responding(each), each.raft_error, each.ordinal)
        for each in members
        if each.pod and each.pod.node == node_name
    ]


def is_node_of_server(node: Object, pod: Pod | None, volume: Object | None) -> bool:
    """Return whether the node has the server's pod, or the volume for which a new pod waits.

    The second case follows a forced deletion of the pod. The volume is then still attached to the node, or
    it ties the new pod to the node's disk or zone.
    """
    if pod and pod.node:
        is_waiting = pod.phase == "Pending" and is_volume_attached(volume, node)
        return is_waiting or pod.node == node["metadata"]["name"]
    is_tied = bool(volume and volume["spec"].get("nodeAffinity")) and can_mount_volume(node, volume)
    return is_tied or is_volume_attached(volume, node)


def build_wrong_node_reason(node: Object, server: str, pod: Pod | None) -> Reason:
    """Return the reason for a node that has neither the server's pod nor its volume."""
    name, place = node["metadata"]["name"], f"node {pod.node}" if pod and pod.node else "no node"
    text = f"Node {name} has neither the pod nor the volume of {server}. The pod is on {place}."
    hint = (
        "Set ``pc_node_off`` to the dead node that has the pod or its volume. If that node was deleted, unset"
        " that variable."
    )
    if is_kubelet_silent(node):
        hint += (
            f" If you are certain that node {name} is powered off, you can release all its pods and volumes"
            f" yourself: kubectl taint node {name} {OUT_OF_SERVICE_TAINT}=nodeshutdown:NoExecute"
        )
    return Reason("not_its_node", text, hint=hint)


def explain_weak_evidence(name: str, residents: Collection[Resident]) -> str:
    """Return the plan's warning that a node which seems to be off may still be running."""
    servers = (
        "No server there answers, but a NetworkPolicy that blocks the API server has the same effect."
        if residents
        else "The node has no server's pod left that could be asked."
    )
    return (
        f"Only the silence of its kubelet shows that node {name} is off. {servers} Make sure that the machine"
        " is powered off."
    )


def find_sign_of_life(
    name: str, node: Object | None, residents: Iterable[Resident], ordinal: int | None = None
) -> Reason | None:
    """Return why the node may still be running; None if it is silent.

    :param node: None if the node was deleted.
    :param ordinal: the member that is to leave the node.
    """
    problem = f"Cannot treat node {name} as powered off"
    if node and not is_kubelet_silent(node):
        return Reason("node_alive", f"{problem}: its kubelet is still reporting status.", ordinal)
    for each in residents:
        if each.is_responding:
            text = f"{problem}: {each.description} on that node is still responding."
            return Reason("node_alive", text, each.ordinal)
        if each.error.reason in INCONCLUSIVE_ERROR_CODES and not is_out_of_service(node):
            return Reason(each.error.reason, each.error.detail, each.ordinal)
    return None


def describe_silence_wait(name: str) -> str:
    """Return why a node does not have the taint yet."""
    return (
        f"Node {name} gets the out-of-service taint only after it has shown no activity for"
        f" {REQUIRED_SILENCE_SECONDS:.0f} s, to confirm that it is powered off."
    )


def describe_taint_removal(name: str) -> str:
    """Return the reminder that ends a run which has tainted a node."""
    return (
        f"Node {name} keeps the out-of-service taint. After the node has been restarted, run"
        f" ``kubectl taint node {name} {OUT_OF_SERVICE_TAINT}-`` to remove the taint."
    )


def build_taint_patch(node: Object, is_dry_run: bool) -> Object:
    """Return the patch that adds the taint. It fails if the node has changed, as a returning node does."""
    return {
        "metadata": {} if is_dry_run else {"resourceVersion": node["metadata"]["resourceVersion"]},
        "spec": {"taints": [*(node["spec"].get("taints") or ()), SHUTDOWN_TAINT]},
    }


def _is_member_responding(member: Member) -> bool:
    return member.raft is not None or any(
        probe.ok or probe.reason in NODE_ALIVE_ERROR_CODES
        for probe in (member.ready, member.alive, member.raft_error)
    )
