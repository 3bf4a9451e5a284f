# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does anything enforce network policies? Kubernetes takes them either way; names are all there is. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Reason

# What the DaemonSets of network plugins that do are called, at their beginning.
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
# Any tenant could take such a name elsewhere.
NETWORK_PLUGIN_NAMESPACES = (
    "calico-system",
    "cilium",
    "kube-system",
    "openshift-ovn-kubernetes",
    "openshift-sdn",
    "ovn-kubernetes",
)
AWS_NETWORK_POLICY_FLAG = "--enable-network-policy=true"  # of Amazon's agent, which runs without that too
K3S_VERSION_MARKER = "+k3s"  # in a kubelet's version


def find_unenforced_policy_warning(
    daemon_sets: t.Iterable[Object], nodes: t.Iterable[Object]
) -> Reason | None:
    """The concern, unless a plugin that is known to enforce them runs somewhere."""
    versions = [node.get("status", {}).get("nodeInfo", {}).get("kubeletVersion", "") for node in nodes]
    if any(map(_is_enforcing_daemonset, daemon_sets)) or any(K3S_VERSION_MARKER in each for each in versions):
        return None
    text = "no plugin is seen that enforces network policies: any pod may write to the members"
    return Reason("policies_unenforced", text)


def _is_enforcing_daemonset(daemon_set: Object) -> bool:
    if daemon_set["metadata"]["namespace"] not in NETWORK_PLUGIN_NAMESPACES or not daemon_set["status"].get(
        "numberReady"
    ):
        return False
    containers = daemon_set["spec"]["template"]["spec"]["containers"]
    switched_on = any(AWS_NETWORK_POLICY_FLAG in (each.get("args") or ()) for each in containers)
    return switched_on or daemon_set["metadata"]["name"].startswith(POLICY_AGENT_NAME_PREFIXES)
