# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the nodes, and the member pods and volumes on them, from the API server."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterable, Mapping

from ...base.aliases import Object
from ...base.errors import PcError, call_or_return_failure
from ...k8s.client import Kube
from .. import views
from ..model import Observation, Reason
from ..related_objects import get_value_unless_failed
from . import node_search, outage
from .drain import NodeLayout


def try_list_nodes(kube: Kube) -> tuple[Object, ...] | None:
    """Return all nodes, or None if they cannot be listed. Callers then skip the check that needs them."""
    nodes = get_value_unless_failed(call_or_return_failure(Reason, node_search.list_all_nodes, kube))
    return None if nodes is None else tuple(nodes)


def read_node_layout(
    kube: Kube, statefulset: Object, observation: Observation, places: Collection[str] | None = None
) -> NodeLayout:
    """Read the nodes, and the pods and PersistentVolumes of a StatefulSet's members.

    :param places: the nodes and zones that members must leave. Of a large cluster, only enough nodes are then
        read to find destinations for the members. None reads all nodes.
    :raises Forbidden: the user may not list nodes.
    """
    pvcs = {member.ordinal: member.pvc for member in observation.members if member.pvc and member.pvc.volume}
    volumes = {ordinal: kube.get("PersistentVolume", pvc.volume) for ordinal, pvc in pvcs.items()}
    pods = _read_member_pods(kube, statefulset)
    if places is None:
        return NodeLayout(_index_nodes_by_name(node_search.list_all_nodes(kube)), pods, volumes)

    requests = []
    for ordinal, pod in pods.items():
        peer_nodes = [peer["spec"].get("nodeName", "") for other, peer in pods.items() if other != ordinal]
        # A staged template may select other nodes than the running pod does.
        for candidate in (pod, statefulset["spec"]["template"]):
            requests.append(node_search.PodToPlace(candidate, volumes.get(ordinal), peer_nodes))
    return NodeLayout(node_search.read_nodes_for_moves(kube, requests, places), pods, volumes)


def read_node_layout_without_volumes(kube: Kube, statefulset: Object) -> NodeLayout:
    """Read the member pods and their nodes, and other nodes only if a placement warning depends on them.

    Nodes that the user is not allowed to read are left out.
    """
    pods = _read_member_pods(kube, statefulset)
    nodes: dict[str, Object] = {}
    with contextlib.suppress(PcError):
        names = {pod["spec"].get("nodeName") for pod in pods.values()} - {None}
        nodes = {name: node for name in sorted(names) if (node := node_search.read_node(kube, name))}
        if outage.has_soft_spread_and_separate_nodes(NodeLayout(nodes, pods, {}), statefulset):
            request = node_search.PodToPlace(statefulset["spec"]["template"])
            nodes = node_search.find_schedulable_nodes(
                kube, request, nodes, statefulset["spec"]["replicas"] + 1
            )
    return NodeLayout(nodes, pods, {})


def _read_member_pods(kube: Kube, statefulset: Object) -> Mapping[int, Object]:
    return views.find_owned_pods(
        kube.list_objects("Pod", statefulset["metadata"]["namespace"]).items, statefulset
    )


def _index_nodes_by_name(nodes: Iterable[Object]) -> dict[str, Object]:
    return {node["metadata"]["name"]: node for node in nodes}
