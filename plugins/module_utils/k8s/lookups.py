# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What was said of an object, where the API server's questions come from, and how pods look names up."""

from __future__ import annotations

import contextlib
import ipaddress
import typing as t

from ..aliases import Object
from ..errors import Forbidden, PcError, Refused
from .client import Kube


def list_api_server_cidrs(kube: Kube) -> tuple[str, ...]:
    """Where the API server's pod proxy comes from, as a network policy has it.

    :raises Forbidden: that may not be read.
    """
    found: set[str] = set()
    for each in kube.list_objects("EndpointSlice", "default", "kubernetes.io/service-name=kubernetes").items:
        for endpoint in each.get("endpoints") or []:
            found.update(str(ipaddress.ip_network(address)) for address in endpoint["addresses"])
    return tuple(sorted(found))


def list_api_server_cidrs_if_allowed(kube: Kube) -> tuple[str, ...] | None:
    """The same; None where it may not be read."""
    try:
        return list_api_server_cidrs(kube)
    except Forbidden:
        return None


def read_cluster_domain(kube: Kube, nodes: t.Sequence[Object]) -> str:
    """Under which domain pods look names up, as the kubelet writes it into their resolver's file; empty where
    nobody may ask one, or none answers.
    """
    for node in nodes[:1]:
        with contextlib.suppress(PcError):
            settings = kube.read_kubelet_config(node["metadata"]["name"])
            domain = str(settings.get("clusterDomain") or "")
            return domain.strip(".").lower()
    return ""


# API groups of whoever makes nodes as large as waiting pods need: Karpenter, also in EKS and AKS, and GKE's
# Autopilot.
NODE_AUTOSCALER_API_GROUPS = ("karpenter.sh", "auto.gke.io")


def ignore_node_size_if_autoscaled(kube: Kube, refusals: list[Refused]) -> list[Refused]:
    """These, without those that no node is large enough, where somebody makes larger ones."""
    others = [each for each in refusals if each.reason != "node_too_small"]
    if len(others) == len(refusals):
        return refusals
    with contextlib.suppress(Forbidden):
        if any(map(kube.has_api_group, NODE_AUTOSCALER_API_GROUPS)):
            return others
    return refusals


def list_object_events(kube: Kube, namespace: str, uid: str) -> list[Object]:
    """What was said of an object lately; nothing where that may not be read."""
    try:
        return kube.list_objects("Event", namespace, field_selector=f"involvedObject.uid={uid}").items
    except PcError:
        return []
