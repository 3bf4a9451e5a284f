# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Could a member that goes come back? Where its node takes no new pods, another has to take it. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..k8s.selectors import matches_selector

CORDON_TAINT = {
    "key": "node.kubernetes.io/unschedulable",
    "effect": "NoSchedule",
}  # a cordoned node counts as so
HOSTNAME_LABEL, ZONE_LABEL = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
OUT_OF_SERVICE_TAINT = "node.kubernetes.io/out-of-service"  # a person says that nothing runs there any more
REQUIRED_AFFINITY_FIELD = "requiredDuringSchedulingIgnoredDuringExecution"
BLOCKING_TAINT_EFFECTS = ("NoSchedule", "NoExecute")
SUPPORTED_SELECTOR_OPERATORS = (
    "In",
    "NotIn",
    "Exists",
    "DoesNotExist",
)  # others compare numbers, and are left to the scheduler


def explain_blocking_taint(node: Object, pod: Object) -> str:
    """Why a node would not take this pod if it were new; empty where it would."""
    spec = node.get("spec") or {}
    tolerations = pod["spec"].get("tolerations") or ()
    for taint in [*([CORDON_TAINT] if spec.get("unschedulable") else []), *(spec.get("taints") or ())]:
        if taint["effect"] in BLOCKING_TAINT_EFFECTS and not any(
            _tolerates_taint(each, taint) for each in tolerations
        ):
            return "is cordoned" if taint["key"] == CORDON_TAINT["key"] else f"has the taint {taint['key']}"
    return ""


def is_out_of_service(node: Object | None) -> bool:
    """Has anybody said that nothing runs there any more? To delete it says the same."""
    return node is None or any(
        each["key"] == OUT_OF_SERVICE_TAINT for each in node["spec"].get("taints") or ()
    )


def _tolerates_taint(toleration: Object, taint: Object) -> bool:
    if toleration.get("effect") and toleration["effect"] != taint["effect"]:
        return False
    if toleration.get("key") and toleration["key"] != taint["key"]:
        return False
    if toleration.get("operator") == "Exists":
        return True
    return bool(toleration.get("key")) and toleration.get("value", "") == taint.get("value", "")


def list_schedulable_nodes(
    pod: Object, volume: Object | None, nodes: t.Iterable[Object], taken: t.Sequence[str]
) -> list[str]:
    """The nodes that would take this pod with its volume. :param taken: the node of each other member."""
    wanted = {"matchLabels": pod["spec"].get("nodeSelector") or {}}
    required = ((pod["spec"].get("affinity") or {}).get("nodeAffinity") or {}).get(
        REQUIRED_AFFINITY_FIELD
    ) or {}
    eligible = [
        node
        for node in nodes
        if matches_selector(wanted, _get_labels(node)) and _matches_node_affinity(node, required)
    ]
    return [
        node["metadata"]["name"]
        for node in eligible
        if not explain_blocking_taint(node, pod)
        and can_mount_volume(node, volume)
        and _satisfies_spread_rules(node, pod, eligible, taken)
    ]


def get_zone(node: Object) -> str:
    """Empty where it has none."""
    return _get_labels(node).get(ZONE_LABEL, "")


def _get_labels(obj: Object) -> dict[str, str]:
    found: dict[str, str] = obj["metadata"].get("labels") or {}
    return found


def _satisfies_spread_rules(
    node: Object, pod: Object, nodes: t.Iterable[Object], taken: t.Sequence[str]
) -> bool:
    """Do the rules that keep members apart let it stand there? No two in one place, or as evenly as told."""
    spec = pod["spec"]
    repels = (spec.get("affinity") or {}).get("podAntiAffinity") or {}
    spreads = spec.get("topologySpreadConstraints") or ()
    rules = [
        *(repels.get(REQUIRED_AFFINITY_FIELD) or ()),
        *(each for each in spreads if each["whenUnsatisfiable"] == "DoNotSchedule"),
    ]
    for rule in rules:
        if not matches_selector(rule.get("labelSelector"), _get_labels(pod)):  # it is about others
            continue
        places = {each["metadata"]["name"]: _get_labels(each).get(rule["topologyKey"]) for each in nodes}
        others = [places.get(name) for name in taken]
        counts = [others.count(place) for place in set(places.values())]
        emptiest = min(counts) if "maxSkew" in rule and len(counts) >= rule.get("minDomains", 1) else 0
        if others.count(places[node["metadata"]["name"]]) + 1 - emptiest > rule.get("maxSkew", 1):
            return False
    return True


def can_mount_volume(node: Object, volume: Object | None) -> bool:
    """Can it mount this volume?"""
    required = ((volume or {}).get("spec", {}).get("nodeAffinity") or {}).get("required") or {}
    return _matches_node_affinity(node, required)


def _matches_node_affinity(node: Object, required: Object) -> bool:
    terms = required.get("nodeSelectorTerms") or ()
    return not terms or any(_matches_selector_term(term, _get_labels(node)) for term in terms)


def _matches_selector_term(term: Object, labels: t.Mapping[str, str]) -> bool:
    rules = [
        rule
        for rule in term.get("matchExpressions") or ()
        if rule["operator"] in SUPPORTED_SELECTOR_OPERATORS
    ]
    return matches_selector({"matchExpressions": rules}, labels)
