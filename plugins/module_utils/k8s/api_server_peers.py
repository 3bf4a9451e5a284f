# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the API server's questions to pods come from, as a network policy has it. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object

API_SERVERS_ANNOTATION = (
    "placement-center.robustmq.io/api-servers"  # annotation of a network policy: their addresses
)
# In GKE, AKS and others it asks through pods of its own, of any address; nobody else runs pods there.
KONNECTIVITY_PEERS: tuple[Object, ...] = tuple(
    {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}},
        "podSelector": {"matchLabels": {label: "konnectivity-agent"}},
    }
    for label in ("k8s-app", "app")
)


def build_api_server_peers(servers: t.Iterable[str]) -> list[Object]:
    """The sources of an API server that has these addresses; none where nobody knows them."""
    found: list[Object] = [{"ipBlock": {"cidr": cidr}} for cidr in servers]
    return [*found, *KONNECTIVITY_PEERS] if found else []


def find_api_server_peers(policy: Object, servers: t.Container[str]) -> list[Object]:
    """The sources of a network policy that are the API server's.

    :param servers: where it comes from, as far as that is known. The policy itself may name another way of
        it, as a tunnel. One that names none and has none of these lets all its addresses count: shut out, the
        API server asks no member any more.
    """
    said = (policy.get("metadata", {}).get("annotations") or {}).get(API_SERVERS_ANNOTATION, "")
    named = str(said).split(",")
    found: list[Object] = []
    tunnels: list[Object] = []
    for rule in policy["spec"].get("ingress") or []:
        for source in rule.get("from") or []:
            kind = tunnels if source in KONNECTIVITY_PEERS else found
            if source not in kind and (source in KONNECTIVITY_PEERS or "ipBlock" in source):
                kind.append(source)
    theirs = [each for each in found if get_peer_cidr(each) in servers or get_peer_cidr(each) in named]
    return [*(theirs or found), *tunnels]


def get_peer_cidr(source: Object) -> str:
    """The address of a source; empty where it has none."""
    return str((source.get("ipBlock") or {}).get("cidr", ""))
