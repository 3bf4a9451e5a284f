# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""NetworkPolicy peers that let the API server reach pods. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object

# NetworkPolicy annotation that lists the API servers' CIDRs, separated by commas.
API_SERVERS_ANNOTATION = "placement-center.robustmq.io/api-servers"
# On GKE, AKS and others, the API server reaches pods through Konnectivity agents, which can have any address.
# Selecting the agents by label is safe because tenants do not run pods in kube-system.
KONNECTIVITY_PEERS: tuple[Object, ...] = tuple(
    {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}},
        "podSelector": {"matchLabels": {label: "konnectivity-agent"}},
    }
    for label in ("k8s-app", "app")
)


def build_api_server_policy_peers(server_cidrs: t.Iterable[str]) -> list[Object]:
    """Return the NetworkPolicy peers that let the API server reach the pods.

    The peers are the given CIDRs and the Konnectivity agents, which tunnel the API server's traffic on some
    clusters. The list is empty if no CIDR is given.
    """
    peers: list[Object] = [{"ipBlock": {"cidr": cidr}} for cidr in server_cidrs]
    return [*peers, *KONNECTIVITY_PEERS] if peers else []


def find_api_server_policy_peers(policy: Object, server_cidrs: t.Container[str]) -> list[Object]:
    """Return the ingress peers of a NetworkPolicy that admit the API server.

    These are the peers that select Konnectivity agents, and the peers whose CIDR is in ``server_cidrs`` or in
    the policy's ``api-servers`` annotation. If no CIDR matches, all ``ipBlock`` peers are returned. That is
    the safe choice, because omitting the API server's peer would cut it off from every member.

    :param server_cidrs: the known addresses of the API server.
    """
    annotation = (policy.get("metadata", {}).get("annotations") or {}).get(API_SERVERS_ANNOTATION, "")
    annotated_cidrs = str(annotation).split(",")
    ip_peers: list[Object] = []
    tunnel_peers: list[Object] = []
    for rule in policy["spec"].get("ingress") or []:
        for peer in rule.get("from") or []:
            peers = tunnel_peers if peer in KONNECTIVITY_PEERS else ip_peers
            if peer not in peers and (peer in KONNECTIVITY_PEERS or "ipBlock" in peer):
                peers.append(peer)
    server_peers = [
        peer
        for peer in ip_peers
        if get_peer_cidr(peer) in server_cidrs or get_peer_cidr(peer) in annotated_cidrs
    ]
    return [*(server_peers or ip_peers), *tunnel_peers]


def get_peer_cidr(peer: Object) -> str:
    """Return the CIDR of a NetworkPolicy peer, or an empty string if it has no ``ipBlock``."""
    return str((peer.get("ipBlock") or {}).get("cidr", ""))
