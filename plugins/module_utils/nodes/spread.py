# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How members are kept apart: decided when a cluster is founded, and kept. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import scheduling
from ..cluster.scheduling import HOSTNAME_LABEL, ZONE_LABEL

SPREAD_AUTO, SCHEDULE_ANYWAY, DO_NOT_SCHEDULE = "auto", "ScheduleAnyway", "DoNotSchedule"
PREFERRED_AFFINITY_KEY = "preferredDuringSchedulingIgnoredDuringExecution"
SPREAD_CONSTRAINTS_KEY = "topologySpreadConstraints"


def build_spread_constraint(key: str, how: str, labels: t.Mapping[str, str]) -> Object:
    """One constraint: evenly over the values of a node's label."""
    return {
        "maxSkew": 1,
        "topologyKey": key,
        "whenUnsatisfiable": how,
        "labelSelector": {"matchLabels": labels},
    }


def list_eligible_nodes(template: Object, nodes: t.Sequence[Object]) -> list[Object]:
    """The nodes that would take a first pod of this template now."""
    names = scheduling.list_schedulable_nodes(template, None, nodes, ())
    return [node for node in nodes if node["metadata"]["name"] in names]


def build_initial_constraints(
    wanted: Object, nodes: t.Sequence[Object], is_placement_unrestricted: bool
) -> list[Object]:
    """The rules of a new set: hard only where there are more places than members, so that one may be lost.

    :param free: nothing but the template says where members and their volumes can be.
    """
    spec = wanted["spec"]
    usable = list_eligible_nodes(spec["template"], nodes)
    counts = {HOSTNAME_LABEL: len(usable)}
    zones = set(map(scheduling.get_zone, usable))
    if len(zones) > 1 and "" not in zones:  # the scheduler shuns a node that lacks the label
        counts[ZONE_LABEL] = len(zones)

    labels = spec["selector"]["matchLabels"]
    return [
        build_spread_constraint(key, DO_NOT_SCHEDULE, labels) | {"minDomains": spec["replicas"]}
        if is_placement_unrestricted and count > spec["replicas"] > 1
        else build_spread_constraint(key, SCHEDULE_ANYWAY, labels)
        for key, count in counts.items()
    ]


def extract_existing_constraints(pod_spec: Object, labels: t.Mapping[str, str]) -> list[Object]:
    """The rules that members run by, as far as they are of our kind; one for hosts in any case."""
    ours = [
        each
        for each in pod_spec.get(SPREAD_CONSTRAINTS_KEY) or ()
        if each["topologyKey"] in (HOSTNAME_LABEL, ZONE_LABEL)
        and each.get("labelSelector") == {"matchLabels": labels}
        and each["maxSkew"] == 1
    ]
    return (
        ours
        if any(each["topologyKey"] == HOSTNAME_LABEL for each in ours)
        else [build_spread_constraint(HOSTNAME_LABEL, SCHEDULE_ANYWAY, labels)]
    )


def apply_spread_option(rules: t.Sequence[Object], how: str) -> list[Object]:
    """These rules under the option ``spread``: softness is asked of all, hardness of hosts alone."""
    found = {}
    for each in rules:
        key = each["topologyKey"]
        changes = how != each["whenUnsatisfiable"] and (
            how == SCHEDULE_ANYWAY or (how, key) == (DO_NOT_SCHEDULE, HOSTNAME_LABEL)
        )
        made = build_spread_constraint(key, how, each["labelSelector"]["matchLabels"]) if changes else each
        found[key, made["whenUnsatisfiable"]] = made
    return list(found.values())


def relax_spread_constraints(pod_spec: Object) -> Object:
    """A pod's specification for other nodes and volumes than it was founded on: no rule counts on those."""
    rules = [
        {**{key: each[key] for key in each if key != "minDomains"}, "whenUnsatisfiable": SCHEDULE_ANYWAY}
        if "minDomains" in each
        else each
        for each in pod_spec.get(SPREAD_CONSTRAINTS_KEY) or ()
    ]
    return {**pod_spec, SPREAD_CONSTRAINTS_KEY: rules} if rules else pod_spec


def assign_preferred_nodes(
    template: Object, nodes: t.Sequence[Object], ordinals: t.Sequence[int]
) -> dict[int, Object]:
    """Ordinal -> the affinity of a pod that makes its volume, so that volumes are as far apart as can be.

    It is a preference: a class may not serve every zone, and a node may be full.
    """
    left = sorted(list_eligible_nodes(template, nodes), key=lambda node: node["metadata"]["name"])
    own = (template["spec"].get("affinity") or {}).get("nodeAffinity") or {}
    zones: list[str] = []
    found = {}
    for ordinal in ordinals[: len(left)]:
        node = min(left, key=lambda each: zones.count(scheduling.get_zone(each)))
        left.remove(node)
        zones.append(scheduling.get_zone(node))

        labels = node["metadata"].get("labels") or {}
        wishes = [
            {"key": key, "operator": "In", "values": [labels[key]]}
            for key in (ZONE_LABEL, HOSTNAME_LABEL)
            if key in labels
        ]
        terms = [{"weight": 100, "preference": {"matchExpressions": [each]}} for each in wishes]
        found[ordinal] = {"nodeAffinity": {**own, PREFERRED_AFFINITY_KEY: terms}}
    return found


def build_preferred_anti_affinity(selector: Object) -> Object:
    """The affinity of a pod that prefers a zone and a node without any of these."""
    terms = [
        {"weight": 100, "podAffinityTerm": {"labelSelector": selector, "topologyKey": key}}
        for key in (ZONE_LABEL, HOSTNAME_LABEL)
    ]
    return {"podAntiAffinity": {PREFERRED_AFFINITY_KEY: terms}}
