# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small API lookups: the API server's addresses, the cluster domain, node autoscalers and Events."""

from __future__ import annotations

import contextlib
import ipaddress
import typing as t

from ..aliases import Object
from ..errors import Forbidden, PcError, Refused
from .client import Kube


def list_api_server_cidrs(kube: Kube) -> tuple[str, ...]:
    """Return the CIDRs from which the API server's pod proxy connects, for use in a NetworkPolicy.

    :raises Forbidden: the user is not allowed to list EndpointSlices in the ``default`` namespace.
    """
    cidrs: set[str] = set()
    for endpoint_slice in kube.list_objects(
        "EndpointSlice", "default", "kubernetes.io/service-name=kubernetes"
    ).items:
        for endpoint in endpoint_slice.get("endpoints") or []:
            cidrs.update(str(ipaddress.ip_network(address)) for address in endpoint["addresses"])
    return tuple(sorted(cidrs))


def list_api_server_cidrs_if_allowed(kube: Kube) -> tuple[str, ...] | None:
    """Return the API server's CIDRs, or None if the user is not allowed to read them."""
    try:
        return list_api_server_cidrs(kube)
    except Forbidden:
        return None


def read_cluster_domain(kube: Kube, nodes: t.Sequence[Object]) -> str:
    """Return the cluster's DNS domain, from the kubelet configuration of the first node.

    Return an empty string if the kubelet does not respond, or the user is not allowed to query it.
    """
    for node in nodes[:1]:
        with contextlib.suppress(PcError):
            kubelet_config = kube.read_kubelet_config(node["metadata"]["name"])
            domain = str(kubelet_config.get("clusterDomain") or "")
            return domain.strip(".").lower()
    return ""


# API groups of autoscalers that create nodes large enough for pending pods: Karpenter (also used by EKS and
# AKS) and GKE Autopilot.
NODE_AUTOSCALER_API_GROUPS = ("karpenter.sh", "auto.gke.io")


def drop_node_size_error_if_autoscaled(kube: Kube, refusals: list[Refused]) -> list[Refused]:
    """Remove ``node_too_small`` from the failed preconditions if the cluster has a node autoscaler.

    The autoscaler can create a node that is large enough. Return the remaining failed preconditions.
    """
    other_refusals = [refusal for refusal in refusals if refusal.reason != "node_too_small"]
    if len(other_refusals) == len(refusals):
        return refusals
    with contextlib.suppress(Forbidden):
        if any(map(kube.has_api_group, NODE_AUTOSCALER_API_GROUPS)):
            return other_refusals
    return refusals


def list_object_events(kube: Kube, namespace: str, uid: str) -> list[Object]:
    """Return the recent Events of the object with this UID, or an empty list if they cannot be read."""
    try:
        return kube.list_objects("Event", namespace, field_selector=f"involvedObject.uid={uid}").items
    except PcError:
        return []
