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
from . import policies
from .drain import Surroundings


def listed_nodes(kube: Kube) -> tuple[Object, ...] | None:
    """All of them; None where they may not be listed, or are too many: a check less, and no failure."""
    found = value_or_none(call_or_describe_error(Reason, kube.list_objects, "Node"))
    return tuple(found.items) if found else None


def surroundings(kube: Kube, live: Object, seen: Observation) -> Surroundings:
    """Every node, and the pods and volumes of a set's members.

    :raises Forbidden: nodes may not be listed.
    """
    claims = {m.ordinal: m.pvc for m in seen.members if m.pvc and m.pvc.volume}
    volumes = {ordinal: kube.get("PersistentVolume", claim.volume) for ordinal, claim in claims.items()}
    return Surroundings(_by_name(kube.list_objects("Node").items), _pods(kube, live), volumes)


def at_a_glance(kube: Kube, live: Object) -> Surroundings:
    """The same without volumes, and with as many nodes as this account may read."""
    pods = _pods(kube, live)
    nodes = listed_nodes(kube)
    if nodes is None:
        own = {pod["spec"].get("nodeName") for pod in pods.values()} - {None}
        nodes = tuple(
            filter(
                None, (value_or_none(call_or_describe_error(Reason, kube.get, "Node", name)) for name in own)
            )
        )
    return Surroundings(_by_name(nodes), pods, {})


def unenforced(kube: Kube, nodes: t.Iterable[Object]) -> list[Reason]:
    """The concern about network policies; none where DaemonSets may not be listed."""
    found = value_or_none(call_or_describe_error(Reason, kube.list_objects, "DaemonSet"))
    concern = policies.unenforced(found.items, nodes) if found else None
    return [concern] if concern else []


def _pods(kube: Kube, live: Object) -> t.Mapping[int, Object]:
    return views.find_owned_pods(kube.list_objects("Pod", live["metadata"]["namespace"]).items, live)


def _by_name(nodes: t.Iterable[Object]) -> dict[str, Object]:
    return {node["metadata"]["name"]: node for node in nodes}
