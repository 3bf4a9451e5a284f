# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small API lookups: the API server's addresses, the cluster domain, node autoscalers and Events."""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Iterable, Sequence

from ..base.aliases import Object
from ..base.errors import Forbidden, PcError, Refused
from . import api_server_peers
from .api_server_peers import ApiServerSource
from .client import Kube


def list_api_server_cidrs(kube: Kube) -> tuple[str, ...]:
    """Return the addresses of the API servers behind the Service ``kubernetes``, as CIDRs.

    :raises Forbidden: the user is not allowed to list EndpointSlices in the ``default`` namespace.
    """
    cidrs: set[str] = set()
    # With this selector, RBAC can limit the permission to the one name.
    listing = kube.list_objects("EndpointSlice", "default", field_selector="metadata.name=kubernetes")
    for endpoint_slice in listing.items:
        for endpoint in endpoint_slice.get("endpoints") or []:
            cidrs.update(str(ipaddress.ip_network(address)) for address in endpoint["addresses"])
    return tuple(sorted(cidrs))


def discover_api_server_sources(
    kube: Kube, nodes: Iterable[Object] | None, current_policy: Object | None = None
) -> tuple[ApiServerSource, ...]:
    """Return the CIDRs and NetworkPolicy peers from which the API server's pod proxy connects.

    :param nodes: all nodes; None if they could not be listed.
    :param current_policy: supplies the control plane's overlay addresses if the nodes are unknown.
    :raises Forbidden: the user is not allowed to list EndpointSlices in the ``default`` namespace.
    """
    endpoint_cidrs = list_api_server_cidrs(kube)
    cidrs = {*endpoint_cidrs, *api_server_peers.list_control_plane_cidrs(nodes or (), endpoint_cidrs)}
    if nodes is None and current_policy:
        cidrs |= api_server_peers.read_discovered_cidrs_if_current(current_policy, endpoint_cidrs)
    sources: list[ApiServerSource] = [*sorted(cidrs)]
    with contextlib.suppress(Forbidden):
        if kube.has_api_group(api_server_peers.OPENSHIFT_API_GROUP):
            sources.append(api_server_peers.OPENSHIFT_HOST_PEER)
    return tuple(sources)


def read_api_server_sources(kube: Kube) -> tuple[ApiServerSource, ...]:
    """Return the sources of the API server's traffic. Of the nodes, only the control plane is read."""
    labels = api_server_peers.CONTROL_PLANE_LABELS
    nodes = [node for label in labels for node in kube.list_objects("Node", label_selector=label).items]
    return discover_api_server_sources(kube, nodes)


def list_api_server_cidrs_if_allowed(kube: Kube) -> tuple[ApiServerSource, ...] | None:
    """Return the same sources; None for an account that may not read them, such as a scheduled Job's."""
    with contextlib.suppress(Forbidden):
        return read_api_server_sources(kube)
    return None


def read_cluster_domain(kube: Kube, nodes: Sequence[Object]) -> str:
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
    return other_refusals if has_node_autoscaler(kube) else refusals


def has_node_autoscaler(kube: Kube) -> bool:
    """Return whether the cluster has an autoscaler that is known to create nodes of any size."""
    with contextlib.suppress(Forbidden):
        return any(map(kube.has_api_group, NODE_AUTOSCALER_API_GROUPS))
    return False


def try_read_volume(kube: Kube, name: str) -> Object | None:
    """Return a PersistentVolume; None if the name is empty, or if the volume is gone."""
    return kube.get("PersistentVolume", name) if name else None


def list_object_events(kube: Kube, namespace: str, uid: str) -> list[Object]:
    """Return the recent Events of the object with this UID, or an empty list if they cannot be read."""
    try:
        return kube.list_objects("Event", namespace, field_selector=f"involvedObject.uid={uid}").items
    except PcError:
        return []
