# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what must be shown before a working pod is stopped: that a node can run its successor. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fractions import Fraction

from ...base.aliases import Object
from ...base.errors import Refused
from ...k8s.objects import get_true_condition_types
from ...k8s.pod_resources import Amounts, copy_with_actual_resources, sum_resources
from ...k8s.quantities import parse_quantity
from ..health import sizing
from . import scheduling
from .scheduling import REQUIRED_AFFINITY_FIELD


class Successor(t.NamedTuple):
    """An existing pod, and the pod that is to replace it."""

    pod: Object
    new_pod: Object
    volume: Object | None = None  # the PersistentVolume; None if unknown
    peer_nodes: Sequence[str] = ()

    @property
    def node_name(self) -> str:
        """The existing pod's node."""
        return str(self.pod["spec"]["nodeName"])

    @property
    def is_working(self) -> bool:
        """Whether stopping the existing pod would take a server out of service."""
        return is_pod_working(self.pod)


class Placeholder(t.NamedTuple):
    """A pod that the scheduler must be able to place."""

    pod_names: tuple[str, ...]  # the pods that it stands for
    template: Object  # has the node selector, the tolerations and the priority
    requests: Amounts
    node_terms: list[Object]  # the required node affinity; empty for any node

    def build_scheduling_fields(self) -> Object:
        """Return the fields of the pod spec that choose a node."""
        spec = self.template["spec"]
        fields = {key: spec.get(key) for key in ("nodeSelector", "tolerations", "priorityClassName")}
        required = {REQUIRED_AFFINITY_FIELD: {"nodeSelectorTerms": self.node_terms}}
        return {**fields, "affinity": {"nodeAffinity": required} if self.node_terms else None}


def is_pod_working(pod: Object) -> bool:
    """Return whether the pod is Ready and is not terminating."""
    return "Ready" in get_true_condition_types(pod) and "deletionTimestamp" not in pod["metadata"]


def list_candidate_nodes(successor: Successor, nodes: Iterable[Object]) -> list[str]:
    """Return the nodes that the new pod's rules and volume allow, whatever their free capacity."""
    return scheduling.list_schedulable_nodes(successor.new_pod, successor.volume, nodes, successor.peer_nodes)


def plan_growth_in_place(successors: Sequence[Successor]) -> Placeholder | None:
    """Return the placeholder for what these pods of one node need beyond what they free; None for nothing."""
    first, growth = successors[0], Amounts()
    for each in successors:
        old = sum_resources(copy_with_actual_resources(each.pod), "requests")
        for name, value in sum_resources(each.new_pod, "requests").items():
            growth[name] = growth.get(name, 0) + max(Fraction(0), value - old.get(name, 0))
    on_node = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [first.node_name]}]}
    names = tuple(each.pod["metadata"]["name"] for each in successors)
    terms = _combine_terms(_get_required_terms(first.new_pod), [on_node])
    return Placeholder(names, first.new_pod, growth, terms) if any(growth.values()) else None


def plan_move(successor: Successor) -> Placeholder:
    """Return the placeholder for a new pod on any node that can mount its volume."""
    affinity = (successor.volume or {}).get("spec", {}).get("nodeAffinity") or {}
    volume_terms = (affinity.get("required") or {}).get("nodeSelectorTerms") or []
    terms = _combine_terms(_get_required_terms(successor.new_pod), volume_terms)
    name = successor.pod["metadata"]["name"]
    return Placeholder((name,), successor.new_pod, sum_resources(successor.new_pod, "requests"), terms)


def check_resource_requests_fit_on_a_node(
    requests: Mapping[str, t.Any],
    all_nodes: Iterable[Object],
    server: sizing.Server = sizing.MEMBER,
) -> Iterator[Refused]:
    """Yield an error for each resource request that no node could satisfy, even if it were empty."""
    reporting = (node for node in all_nodes if "allocatable" in node["status"])  # a new node has no size yet
    nodes = [node for node in reporting if not node["spec"].get("unschedulable")]
    if not nodes:
        return
    for resource, value in requests.items():
        largest = max(
            (node["status"]["allocatable"].get(resource, "0") for node in nodes), key=parse_quantity
        )
        if parse_quantity(largest) < parse_quantity(value):
            text = (
                f"{server.subject.capitalize()} requests {value} of {resource}, but the largest of the"
                f" {len(nodes)} schedulable nodes has only {largest} allocatable."
            )
            hint = f"Lower the requests in ``{server.resources_variable}``, or add a larger node."
            yield Refused("node_too_small", text, hint)


def explain_missing_node(successor: Successor) -> str:
    """Return a sentence that says that no node matches the new pod."""
    location = scheduling.describe_volume_location(successor.volume)
    return (
        "No schedulable node matches its node selector, affinity, tolerations and spread rules, and can"
        f" mount its volume.{f' The volume needs a node {location}.' if location else ''}"
    )


def _get_required_terms(template: Object) -> list[Object]:
    affinity = (template["spec"].get("affinity") or {}).get("nodeAffinity") or {}
    return list((affinity.get(REQUIRED_AFFINITY_FIELD) or {}).get("nodeSelectorTerms") or ())


def _combine_terms(first: list[Object], second: list[Object]) -> list[Object]:
    """Return the node selector terms that match the nodes which both lists match."""
    if not (first and second):
        return first or second
    return [
        {key: [*one.get(key, ()), *other.get(key, ())] for key in one.keys() | other.keys()}
        for one in first
        for other in second
    ]
