# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts on which nodes a member's pod could be scheduled if it were recreated. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from ...base.aliases import Object
from ...k8s.selectors import matches_selector

# The scheduler treats a cordoned node as if it had this taint.
CORDON_TAINT = {"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}
HOSTNAME_LABEL, ZONE_LABEL = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
# A topology label whose name, after the prefix, is one of these identifies a single node.
SINGLE_NODE_LABEL_NAMES = frozenset({"host", "hostname", "instance", "node", "nodeid", "node-id", "nodename"})
OUT_OF_SERVICE_TAINT = "node.kubernetes.io/out-of-service"  # set by an administrator on a node that is down
REQUIRED_AFFINITY_FIELD = "requiredDuringSchedulingIgnoredDuringExecution"
BLOCKING_TAINT_EFFECTS = ("NoSchedule", "NoExecute")
# The numeric operators Gt and Lt are ignored here and left to the scheduler.
SUPPORTED_SELECTOR_OPERATORS = ("In", "NotIn", "Exists", "DoesNotExist")


def explain_blocking_taint(node: Object, pod: Object) -> str:
    """Return why the node would reject the pod, such as ``is cordoned``, or an empty string."""
    spec = node.get("spec") or {}
    tolerations = pod["spec"].get("tolerations") or ()
    for taint in [*([CORDON_TAINT] if spec.get("unschedulable") else []), *(spec.get("taints") or ())]:
        if taint["effect"] in BLOCKING_TAINT_EFFECTS and not any(
            _tolerates_taint(toleration, taint) for toleration in tolerations
        ):
            return "is cordoned" if taint["key"] == CORDON_TAINT["key"] else f"has the taint {taint['key']}"
    return ""


def is_out_of_service(node: Object | None) -> bool:
    """Return whether the node has the out-of-service taint or was deleted. Both mean that it runs no pods."""
    return node is None or any(
        taint["key"] == OUT_OF_SERVICE_TAINT for taint in node["spec"].get("taints") or ()
    )


def is_kubelet_silent(node: Object) -> bool:
    """Return whether the kubelet has stopped reporting. A running kubelet sets Ready to True or False."""
    conditions = node["status"].get("conditions") or ()
    return any((each["type"], each["status"]) == ("Ready", "Unknown") for each in conditions)


def is_volume_attached(volume: Object | None, node: Object) -> bool:
    """Return whether the node's status lists this CSI volume as attached."""
    csi = (volume or {}).get("spec", {}).get("csi")
    attached = [each["name"] for each in (node.get("status") or {}).get("volumesAttached") or ()]
    return csi is not None and f"kubernetes.io/csi/{csi['driver']}^{csi['volumeHandle']}" in attached


def has_node_in_service(volume: Object, nodes: Iterable[Object]) -> bool:
    """Return whether any node that can mount the PersistentVolume is not known to be powered off."""
    return any(can_mount_volume(node, volume) and not is_out_of_service(node) for node in nodes)


def _tolerates_taint(toleration: Object, taint: Object) -> bool:
    if toleration.get("effect") and toleration["effect"] != taint["effect"]:
        return False
    if toleration.get("key") and toleration["key"] != taint["key"]:
        return False
    if toleration.get("operator") == "Exists":
        return True
    return bool(toleration.get("key")) and toleration.get("value", "") == taint.get("value", "")


def list_schedulable_nodes(
    pod: Object, volume: Object | None, nodes: Iterable[Object], peer_nodes: Sequence[str]
) -> list[str]:
    """Return the names of the nodes that could run this pod with its PersistentVolume.

    :param peer_nodes: the node name of each other member.
    """
    node_selector = {"matchLabels": pod["spec"].get("nodeSelector") or {}}
    required_affinity = ((pod["spec"].get("affinity") or {}).get("nodeAffinity") or {}).get(
        REQUIRED_AFFINITY_FIELD
    ) or {}
    eligible = [
        node
        for node in nodes
        if matches_selector(node_selector, _get_labels(node))
        and _matches_node_affinity(node, required_affinity, compares_name=True)
    ]
    crowded = _find_nodes_barred_by_spread_rules(pod, eligible, peer_nodes)
    return [
        node["metadata"]["name"]
        for node in eligible
        if not explain_blocking_taint(node, pod)
        and can_mount_volume(node, volume)
        and node["metadata"]["name"] not in crowded
    ]


def build_node_label_selector(pod: Object, volume: Object | None) -> str:
    """Return a label selector that matches at least every node that could run the pod with its volume."""
    node_affinity = (pod["spec"].get("affinity") or {}).get("nodeAffinity") or {}
    volume_affinity = (volume or {}).get("spec", {}).get("nodeAffinity") or {}
    requirements = [f"{key}={value}" for key, value in (pod["spec"].get("nodeSelector") or {}).items()]
    for required in (node_affinity.get(REQUIRED_AFFINITY_FIELD), volume_affinity.get("required")):
        terms = (required or {}).get("nodeSelectorTerms") or []
        if len(terms) == 1:  # a label selector cannot say "or"
            requirements += [
                f"{expression['key']} in ({','.join(expression['values'])})"
                for expression in terms[0].get("matchExpressions") or ()
                if expression["operator"] == "In"
            ]
    return ",".join(requirements)


def get_zone(node: Object) -> str:
    """Return the node's zone label, or an empty string if it has none."""
    return _get_labels(node).get(ZONE_LABEL, "")


def _get_labels(obj: Object) -> dict[str, str]:
    labels: dict[str, str] = obj["metadata"].get("labels") or {}
    return labels


def _find_nodes_barred_by_spread_rules(
    pod: Object, nodes: Sequence[Object], peer_nodes: Sequence[str]
) -> set[str]:
    """Return the nodes that the pod's required anti-affinity or hard topology spread constraints exclude."""
    spec = pod["spec"]
    anti_affinity = (spec.get("affinity") or {}).get("podAntiAffinity") or {}
    constraints = spec.get("topologySpreadConstraints") or ()
    rules = [
        *(anti_affinity.get(REQUIRED_AFFINITY_FIELD) or ()),
        *(constraint for constraint in constraints if constraint["whenUnsatisfiable"] == "DoNotSchedule"),
    ]
    barred = set()
    for rule in rules:
        if not matches_selector(rule.get("labelSelector"), _get_labels(pod)):  # the rule is about other pods
            continue
        domains = {other["metadata"]["name"]: _get_labels(other).get(rule["topologyKey"]) for other in nodes}
        peer_domains = [domains.get(name) for name in peer_nodes]
        counts = [peer_domains.count(domain) for domain in set(domains.values())]
        min_count = (
            min(counts, default=0) if "maxSkew" in rule and len(counts) >= rule.get("minDomains", 1) else 0
        )
        barred |= {
            name
            for name, domain in domains.items()
            if peer_domains.count(domain) + 1 - min_count > rule.get("maxSkew", 1)
        }
    return barred


def can_mount_volume(node: Object, volume: Object | None) -> bool:
    """Return whether the node satisfies the PersistentVolume's node affinity."""
    required_affinity = ((volume or {}).get("spec", {}).get("nodeAffinity") or {}).get("required") or {}
    return _matches_node_affinity(node, required_affinity, compares_name=False)  # like the scheduler


def describe_volume_location(volume: Object | None) -> str:
    """Return where a new node could mount the PersistentVolume, such as ``in zone eu-west-1a``.

    Return an empty string if every node can mount the volume, or if the volume belongs to particular nodes.
    """
    spec = (volume or {}).get("spec", {})
    terms = ((spec.get("nodeAffinity") or {}).get("required") or {}).get("nodeSelectorTerms") or ()
    values_by_label: dict[str, set[str]] = {}
    for term in terms:
        for expression in term.get("matchExpressions") or ():
            if expression["operator"] == "In" and (values := set(filter(None, expression["values"]))):
                values_by_label.setdefault(expression["key"], set()).update(values)

    # CSI drivers use their own labels, such as topology.ebs.csi.aws.com/zone and topology.topolvm.io/node.
    short_names = {label: label.rpartition("/")[2].lower() for label in values_by_label}
    if not short_names or "local" in spec or set(short_names.values()) & SINGLE_NODE_LABEL_NAMES:
        return ""
    zones = {zone for label, name in short_names.items() if name == "zone" for zone in values_by_label[label]}
    if zones:
        return f"in zone {' or '.join(sorted(zones))}"
    return "with " + " and ".join(
        f"the label {label}={' or '.join(sorted(values))}" for label, values in values_by_label.items()
    )


def _matches_node_affinity(node: Object, required_affinity: Object, compares_name: bool) -> bool:
    """Return whether a term selects the node. ``compares_name`` also applies the terms' ``matchFields``."""
    terms = required_affinity.get("nodeSelectorTerms") or ()
    return not terms or any(
        _matches_selector_term(term, _get_labels(node)) and (not compares_name or _matches_name(term, node))
        for term in terms
    )


def _matches_name(term: Object, node: Object) -> bool:
    fields = {"metadata.name": node["metadata"]["name"]}
    return matches_selector({"matchExpressions": term.get("matchFields") or []}, fields)


def _matches_selector_term(term: Object, labels: Mapping[str, str]) -> bool:
    expressions = [
        expression
        for expression in term.get("matchExpressions") or ()
        if expression["operator"] in SUPPORTED_SELECTOR_OPERATORS
    ]
    return matches_selector({"matchExpressions": expressions}, labels)
