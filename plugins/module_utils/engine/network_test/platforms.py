# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says how to make a platform enforce NetworkPolicies. Pure."""

from __future__ import annotations

from ...base.aliases import Object

# A part of a node's label names, provider ID or kubelet version -> the advice. The first match wins.
_ADVICE_BY_MARKER = {
    "eks.amazonaws.com/compute-type=auto": (
        "On EKS Auto Mode, run ``kubectl create configmap amazon-vpc-cni -n kube-system"
        " --from-literal=enable-network-policy-controller=true``."
    ),
    "-eks-": "On EKS, set enableNetworkPolicy to true in the configuration of the add-on vpc-cni.",
    "-gke.": (
        "On GKE, run ``gcloud container clusters update CLUSTER --update-addons=NetworkPolicy=ENABLED``, and"
        " then ``gcloud container clusters update CLUSTER --enable-network-policy``, which recreates the"
        " nodes."
    ),
    "kubernetes.azure.com/": (
        "On AKS, run ``az aks update --resource-group GROUP --name CLUSTER --network-policy calico``, which"
        " recreates the nodes."
    ),
    "minikube.k8s.io/": "Create the minikube cluster with ``minikube start --cni=calico``.",
    "+k3s": "Start k3s without the option --disable-network-policy.",
    "kind://": "Create the cluster with kind 0.24 or later.",
}
_GENERAL_ADVICE = "Install a network plugin that enforces NetworkPolicies, such as Calico or Cilium."


def advise_on_enforcement(node: Object) -> str:
    """Return the sentence for the platform of this node; a general one if the platform is unknown."""
    facts = [
        *(f"{name}={value}" for name, value in (node.get("metadata", {}).get("labels") or {}).items()),
        node.get("spec", {}).get("providerID", ""),
        node.get("status", {}).get("nodeInfo", {}).get("kubeletVersion", ""),
    ]
    matches = (text for marker, text in _ADVICE_BY_MARKER.items() if any(marker in each for each in facts))
    return next(matches, _GENERAL_ADVICE)
