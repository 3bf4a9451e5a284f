# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the scheduling rules that keep members on different nodes and zones. Pure.

The topology spread constraints are chosen at the first deployment and kept afterwards.
"""

from __future__ import annotations

import collections
import itertools
from collections.abc import Iterable, Mapping, Sequence

from ...base.aliases import Object
from . import scheduling
from .scheduling import HOSTNAME_LABEL, ZONE_LABEL

SCHEDULE_ANYWAY, DO_NOT_SCHEDULE = "ScheduleAnyway", "DoNotSchedule"
PREFERRED_AFFINITY_KEY = "preferredDuringSchedulingIgnoredDuringExecution"
SPREAD_CONSTRAINTS_KEY = "topologySpreadConstraints"


def build_spread_constraint(topology_key: str, when_unsatisfiable: str, labels: Mapping[str, str]) -> Object:
    """Return a topology spread constraint that spreads the pods evenly over the values of a node label."""
    return {
        "maxSkew": 1,
        "topologyKey": topology_key,
        "whenUnsatisfiable": when_unsatisfiable,
        "labelSelector": {"matchLabels": labels},
    }


def list_eligible_nodes(template: Object, nodes: Sequence[Object]) -> list[Object]:
    """Return the nodes on which the first pod of this template could be scheduled now."""
    names = scheduling.list_schedulable_nodes(template, None, nodes, ())
    return [node for node in nodes if node["metadata"]["name"] in names]


def build_initial_spread_constraints(
    statefulset: Object, nodes: Sequence[Object], is_placement_unrestricted: bool
) -> list[Object]:
    """Return the topology spread constraints for a new StatefulSet.

    A constraint is hard only if there are more nodes (or zones) than members, so that a member can still be
    scheduled after one of them is lost.

    :param is_placement_unrestricted: only the pod template restricts where members and their volumes can be.
    """
    spec = statefulset["spec"]
    eligible_nodes = list_eligible_nodes(spec["template"], nodes)
    domain_counts = {HOSTNAME_LABEL: len(eligible_nodes)}
    zones = set(map(scheduling.get_zone, eligible_nodes))
    if len(zones) > 1 and "" not in zones:  # the scheduler avoids nodes without the zone label
        domain_counts[ZONE_LABEL] = len(zones)

    labels = spec["selector"]["matchLabels"]
    return [
        build_spread_constraint(key, DO_NOT_SCHEDULE, labels) | {"minDomains": spec["replicas"]}
        if is_placement_unrestricted and count > spec["replicas"] > 1
        else build_spread_constraint(key, SCHEDULE_ANYWAY, labels)
        for key, count in domain_counts.items()
    ]


def extract_own_spread_constraints(pod_spec: Object, labels: Mapping[str, str]) -> list[Object]:
    """Return the pod spec's topology spread constraints that look like the ones this collection creates.

    If none of them spreads the pods across nodes, return a single soft constraint that does so instead.
    """
    own_constraints = [
        constraint
        for constraint in pod_spec.get(SPREAD_CONSTRAINTS_KEY) or ()
        if constraint["topologyKey"] in (HOSTNAME_LABEL, ZONE_LABEL)
        and constraint.get("labelSelector") == {"matchLabels": labels}
        and constraint["maxSkew"] == 1
    ]
    return (
        own_constraints
        if any(constraint["topologyKey"] == HOSTNAME_LABEL for constraint in own_constraints)
        else [build_spread_constraint(HOSTNAME_LABEL, SCHEDULE_ANYWAY, labels)]
    )


def apply_spread_option(constraints: Sequence[Object], spread: str) -> list[Object]:
    """Return the constraints, adjusted to the ``spread`` option.

    ``ScheduleAnyway`` makes all constraints soft. ``DoNotSchedule`` makes only the one across nodes hard.
    """
    unique_constraints = {}
    for constraint in constraints:
        key = constraint["topologyKey"]
        needs_change = spread != constraint["whenUnsatisfiable"] and (
            spread == SCHEDULE_ANYWAY or (spread, key) == (DO_NOT_SCHEDULE, HOSTNAME_LABEL)
        )
        updated = (
            build_spread_constraint(key, spread, constraint["labelSelector"]["matchLabels"])
            if needs_change
            else constraint
        )
        unique_constraints[key, updated["whenUnsatisfiable"]] = updated
    return list(unique_constraints.values())


def relax_spread_constraints(pod_spec: Object) -> Object:
    """Return the pod spec with each spread constraint that has ``minDomains`` changed to ``ScheduleAnyway``.

    Use this when the members move to new nodes and volumes, where the hard constraints may be unsatisfiable.
    """
    constraints = [
        {
            **{key: constraint[key] for key in constraint if key != "minDomains"},
            "whenUnsatisfiable": SCHEDULE_ANYWAY,
        }
        if "minDomains" in constraint
        else constraint
        for constraint in pod_spec.get(SPREAD_CONSTRAINTS_KEY) or ()
    ]
    return {**pod_spec, SPREAD_CONSTRAINTS_KEY: constraints} if constraints else pod_spec


def can_keep_hard_constraints(template: Object, nodes: Sequence[Object], volumes: Sequence[Object]) -> bool:
    """Return whether members on these PersistentVolumes fit the constraints that have ``minDomains``.

    As for a new cluster, there must be more nodes (or zones) than members. The scheduler places one pod at a
    time, so two volumes must allow either the same places or none in common.
    """
    eligible = list_eligible_nodes(template, nodes)
    for constraint in template["spec"].get(SPREAD_CONSTRAINTS_KEY) or ():
        if "minDomains" not in constraint:
            continue
        key = constraint["topologyKey"]
        volume_counts = collections.Counter(
            _list_domains([node for node in eligible if scheduling.can_mount_volume(node, volume)], key)
            for volume in volumes
        )
        if (
            len(_list_domains(eligible, key)) <= len(volumes)
            or any(len(domains) < count for domains, count in volume_counts.items())
            or any(first & second for first, second in itertools.combinations(volume_counts, 2))
        ):
            return False
    return True


def _list_domains(nodes: Iterable[Object], topology_key: str) -> frozenset[str]:
    return frozenset(
        filter(None, ((node["metadata"].get("labels") or {}).get(topology_key) for node in nodes))
    )


def assign_preferred_nodes(
    template: Object, nodes: Sequence[Object], ordinals: Sequence[int]
) -> dict[int, Object]:
    """Return a node affinity for each ordinal, so that the volumes are spread over zones and nodes.

    The affinity is for the pod that triggers provisioning of the member's volume. It is only a preference,
    because a StorageClass may not serve every zone and a node may be full.
    """
    unassigned_nodes = sorted(list_eligible_nodes(template, nodes), key=lambda node: node["metadata"]["name"])
    template_affinity = (template["spec"].get("affinity") or {}).get("nodeAffinity") or {}
    used_zones: list[str] = []
    affinities = {}
    for ordinal in ordinals[: len(unassigned_nodes)]:
        node = min(unassigned_nodes, key=lambda candidate: used_zones.count(scheduling.get_zone(candidate)))
        unassigned_nodes.remove(node)
        used_zones.append(scheduling.get_zone(node))

        labels = node["metadata"].get("labels") or {}
        expressions = [
            {"key": key, "operator": "In", "values": [labels[key]]}
            for key in (ZONE_LABEL, HOSTNAME_LABEL)
            if key in labels
        ]
        terms = [
            {"weight": 100, "preference": {"matchExpressions": [expression]}} for expression in expressions
        ]
        affinities[ordinal] = {"nodeAffinity": {**template_affinity, PREFERRED_AFFINITY_KEY: terms}}
    return affinities


def build_preferred_anti_affinity(
    selector: Object, topology_keys: Sequence[str] = (ZONE_LABEL, HOSTNAME_LABEL)
) -> Object:
    """Return an affinity that prefers a zone and a node without any pod that matches the selector."""
    terms = [
        {"weight": 100, "podAffinityTerm": {"labelSelector": selector, "topologyKey": key}}
        for key in topology_keys
    ]
    return {"podAntiAffinity": {PREFERRED_AFFINITY_KEY: terms}}
