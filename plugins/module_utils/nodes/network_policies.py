# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect whether a network plugin enforces NetworkPolicies. Pure.

Kubernetes accepts a NetworkPolicy even if nothing enforces it, so detection relies on well-known names.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Reason

# DaemonSet name prefixes of the network plugins that enforce NetworkPolicies.
POLICY_AGENT_NAME_PREFIXES = (
    "anetd",
    "antrea-agent",
    "azure-npm",
    "calico-node",
    "canal",
    "cilium",
    "kindnet",
    "kube-network-policies",
    "kube-ovn-cni",
    "kube-router",
    "ovnkube-node",
    "rke2-canal",
    "sdn",
    "weave-net",
)
# Only these namespaces count, because any tenant could create a DaemonSet with such a name elsewhere.
NETWORK_PLUGIN_NAMESPACES = (
    "calico-system",
    "cilium",
    "kube-system",
    "openshift-ovn-kubernetes",
    "openshift-sdn",
    "ovn-kubernetes",
)
# Amazon's node agent also runs when enforcement is off, so its name is not enough.
AWS_NETWORK_POLICY_FLAG = "--enable-network-policy=true"
K3S_VERSION_MARKER = "+k3s"  # in the kubelet version; k3s has built-in enforcement


def warn_if_policies_not_enforced(
    daemon_sets: t.Iterable[Object], nodes: t.Iterable[Object]
) -> Reason | None:
    """Return a warning if no network plugin that is known to enforce NetworkPolicies runs, otherwise None."""
    kubelet_versions = [
        node.get("status", {}).get("nodeInfo", {}).get("kubeletVersion", "") for node in nodes
    ]
    if any(map(_is_policy_enforcing_daemonset, daemon_sets)) or any(
        K3S_VERSION_MARKER in version for version in kubelet_versions
    ):
        return None
    message = (
        "No network plugin that enforces NetworkPolicies was detected. Without one, any pod can write to"
        " the members."
    )
    return Reason("policies_unenforced", message)


def _is_policy_enforcing_daemonset(daemon_set: Object) -> bool:
    if daemon_set["metadata"]["namespace"] not in NETWORK_PLUGIN_NAMESPACES or not daemon_set["status"].get(
        "numberReady"
    ):
        return False
    containers = daemon_set["spec"]["template"]["spec"]["containers"]
    has_aws_flag = any(AWS_NETWORK_POLICY_FLAG in (container.get("args") or ()) for container in containers)
    return has_aws_flag or daemon_set["metadata"]["name"].startswith(POLICY_AGENT_NAME_PREFIXES)
