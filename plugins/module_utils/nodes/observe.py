# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads nodes, and who stands on them."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import views
from ..cluster.model import Observation, Reason
from ..cluster.related_objects import value_or_none
from ..errors import call_or_describe_error
from ..k8s.client import Kube
from . import network_policies
from .drain import NodeLayout


def try_list_nodes(kube: Kube) -> tuple[Object, ...] | None:
    """All of them; None where they may not be listed, or are too many: a check less, and no failure."""
    found = value_or_none(call_or_describe_error(Reason, kube.list_objects, "Node"))
    return tuple(found.items) if found else None


def read_node_layout(kube: Kube, live: Object, seen: Observation) -> NodeLayout:
    """Every node, and the pods and volumes of a set's members.

    :raises Forbidden: nodes may not be listed.
    """
    claims = {m.ordinal: m.pvc for m in seen.members if m.pvc and m.pvc.volume}
    volumes = {ordinal: kube.get("PersistentVolume", claim.volume) for ordinal, claim in claims.items()}
    return NodeLayout(
        _index_nodes_by_name(kube.list_objects("Node").items), _read_member_pods(kube, live), volumes
    )


def read_layout_without_volumes(kube: Kube, live: Object) -> NodeLayout:
    """The same without volumes, and with as many nodes as this account may read."""
    pods = _read_member_pods(kube, live)
    nodes = try_list_nodes(kube)
    if nodes is None:
        own = {pod["spec"].get("nodeName") for pod in pods.values()} - {None}
        nodes = tuple(
            filter(
                None, (value_or_none(call_or_describe_error(Reason, kube.get, "Node", name)) for name in own)
            )
        )
    return NodeLayout(_index_nodes_by_name(nodes), pods, {})


def check_network_policy_enforcement(kube: Kube, nodes: t.Iterable[Object]) -> list[Reason]:
    """The concern about network policies; none where DaemonSets may not be listed."""
    found = value_or_none(call_or_describe_error(Reason, kube.list_objects, "DaemonSet"))
    concern = network_policies.find_unenforced_policy_warning(found.items, nodes) if found else None
    return [concern] if concern else []


def _read_member_pods(kube: Kube, live: Object) -> t.Mapping[int, Object]:
    return views.find_owned_pods(kube.list_objects("Pod", live["metadata"]["namespace"]).items, live)


def _index_nodes_by_name(nodes: t.Iterable[Object]) -> dict[str, Object]:
    return {node["metadata"]["name"]: node for node in nodes}
