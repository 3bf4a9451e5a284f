# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the nodes, and the member pods and volumes on them, from the API server."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import views
from ..cluster.model import Observation, Reason
from ..cluster.related_objects import get_value_unless_failed
from ..errors import call_or_return_failure
from ..k8s.client import Kube
from . import network_policies
from .drain import NodeLayout


def try_list_nodes(kube: Kube) -> tuple[Object, ...] | None:
    """Return all nodes, or None if the account is not allowed to list them or the list is too large.

    On None, callers skip the check that needs the nodes.
    """
    listing = get_value_unless_failed(call_or_return_failure(Reason, kube.list_objects, "Node"))
    return tuple(listing.items) if listing else None


def read_node_layout(kube: Kube, statefulset: Object, observation: Observation) -> NodeLayout:
    """Read all nodes, and the pods and PersistentVolumes of a StatefulSet's members.

    :raises Forbidden: the user may not list nodes.
    """
    pvcs = {member.ordinal: member.pvc for member in observation.members if member.pvc and member.pvc.volume}
    volumes = {ordinal: kube.get("PersistentVolume", pvc.volume) for ordinal, pvc in pvcs.items()}
    return NodeLayout(
        _index_nodes_by_name(kube.list_objects("Node").items), _read_member_pods(kube, statefulset), volumes
    )


def read_node_layout_without_volumes(kube: Kube, statefulset: Object) -> NodeLayout:
    """Read the member pods and as many nodes as the user is allowed to read, but no PersistentVolumes."""
    pods = _read_member_pods(kube, statefulset)
    nodes = try_list_nodes(kube)
    if nodes is None:
        member_node_names = {pod["spec"].get("nodeName") for pod in pods.values()} - {None}
        nodes = tuple(
            filter(
                None,
                (
                    get_value_unless_failed(call_or_return_failure(Reason, kube.get, "Node", name))
                    for name in member_node_names
                ),
            )
        )
    return NodeLayout(_index_nodes_by_name(nodes), pods, {})


def check_network_policy_enforcement(kube: Kube, nodes: t.Iterable[Object]) -> list[Reason]:
    """Return a warning if no network plugin seems to enforce NetworkPolicies.

    The list is empty if one does, or if the DaemonSets cannot be listed to find out.
    """
    daemon_sets = get_value_unless_failed(call_or_return_failure(Reason, kube.list_objects, "DaemonSet"))
    warning = (
        network_policies.warn_if_policies_not_enforced(daemon_sets.items, nodes) if daemon_sets else None
    )
    return [warning] if warning else []


def _read_member_pods(kube: Kube, statefulset: Object) -> t.Mapping[int, Object]:
    return views.find_owned_pods(
        kube.list_objects("Pod", statefulset["metadata"]["namespace"]).items, statefulset
    )


def _index_nodes_by_name(nodes: t.Iterable[Object]) -> dict[str, Object]:
    return {node["metadata"]["name"]: node for node in nodes}
