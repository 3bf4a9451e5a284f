# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""NetworkPolicy peers that let the API server reach pods. Pure."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import typing as t
from collections.abc import Collection, Iterable, Sequence

from ..base.aliases import Object
from ..base.errors import BadInput
from ..base.untrusted import try_parse_record
from .objects import get_annotations

# Where the API server's traffic comes from: a CIDR, or a complete NetworkPolicy peer.
ApiServerSource: t.TypeAlias = str | Object

# NetworkPolicy annotation that lists the API servers' CIDRs, separated by commas.
API_SERVERS_ANNOTATION = "placement-center.robustmq.io/api-servers"
# NetworkPolicy annotation with the sources that the user set, as a JSON list. Absent if they were discovered.
CONFIGURED_SOURCES_ANNOTATION = "placement-center.robustmq.io/api-servers-configured"
# On GKE, AKS and others, the API server reaches pods through Konnectivity agents, which can have any address.
# Selecting the agents by label is safe because tenants do not run pods in kube-system.
KONNECTIVITY_PEERS: tuple[Object, ...] = tuple(
    {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}},
        "podSelector": {"matchLabels": {label: "konnectivity-agent"}},
    }
    for label in ("k8s-app", "app")
)
# OpenShift attributes the traffic of all hosts to a namespace with this label. The peer is not used on other
# clusters, where it would admit the pods of any namespace that was given the label.
OPENSHIFT_HOST_PEER: Object = {
    "namespaceSelector": {"matchLabels": {"policy-group.network.openshift.io/host-network": ""}}
}
OPENSHIFT_API_GROUP = "security.openshift.io"

CONTROL_PLANE_LABELS = (
    "node-role.kubernetes.io/control-plane",
    "node-role.kubernetes.io/controlplane",
    "node-role.kubernetes.io/master",
    "node.kubernetes.io/microk8s-controlplane",
)
# Node annotations with the address from which Calico sends a host's packets to the pods of other nodes.
CALICO_TUNNEL_ANNOTATIONS = tuple(
    f"projectcalico.org/{name}Addr"
    for name in (
        "IPv4IPIPTunnel",
        "IPv4VXLANTunnel",
        "IPv6VXLANTunnel",
        "IPv4WireguardInterface",
        "IPv6WireguardInterface",
    )
)
# On a node with this annotation, flannel uses the first address of the pod CIDR, which no pod gets.
FLANNEL_ANNOTATION = "flannel.alpha.coreos.com/backend-type"
PEER_FIELDS = frozenset({"ipBlock", "namespaceSelector", "podSelector"})


def parse_configured_sources(values: Iterable[object]) -> tuple[ApiServerSource, ...]:
    """Validate the option ``api_server_cidrs``, and return its entries as the API server will store them.

    :raises BadInput: an entry is neither an IP address, a CIDR nor a NetworkPolicy peer.
    """
    sources: list[ApiServerSource] = []
    for value in values:
        if isinstance(value, str) and (network := _parse_network(value.strip())):
            sources.append(value.strip() if "/" in value else str(network))
        elif (
            isinstance(value, dict)
            and value
            and value.keys() <= PEER_FIELDS
            and all(isinstance(part, dict) for part in value.values())
        ):
            sources.append({field: _drop_empty_values(part) for field, part in value.items()})
        else:
            raise BadInput(
                "api_server_cidrs",
                value,
                "it is not an IP address, a CIDR or a NetworkPolicy peer.",
                "Write each entry of ``pc_api_server_cidrs`` as a CIDR such as 10.42.0.0/32, or as a mapping"
                " with ipBlock, namespaceSelector or podSelector.",
            )
    return tuple(sources)


def _drop_empty_values(mapping: Object) -> Object:
    return {key: value for key, value in mapping.items() if value not in (None, [], {})}


def _parse_network(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network | None:
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


def is_control_plane_node(node: Object, endpoint_cidrs: Collection[str] = ()) -> bool:
    """Return whether an API server runs on the node, judging by the node's labels and addresses."""
    labels = node.get("metadata", {}).get("labels") or {}
    return any(label in labels for label in CONTROL_PLANE_LABELS) or any(
        cidr in endpoint_cidrs for cidr in _format_host_cidrs(_list_internal_addresses(node))
    )


def list_control_plane_cidrs(nodes: Iterable[Object], endpoint_cidrs: Collection[str]) -> set[str]:
    """Return the addresses from which the control plane's nodes connect to pods, as CIDRs of one address.

    On an overlay network, that is the address of the node's tunnel device and not the node's own address.
    """
    addresses: list[str] = []
    for node in nodes:
        if not is_control_plane_node(node, endpoint_cidrs):
            continue
        annotations, spec = get_annotations(node), node.get("spec") or {}
        addresses += _list_internal_addresses(node)
        addresses += [annotations.get(name, "") for name in CALICO_TUNNEL_ANNOTATIONS]
        if FLANNEL_ANNOTATION in annotations:
            pod_networks = map(_parse_network, spec.get("podCIDRs") or [spec.get("podCIDR", "")])
            addresses += [str(network.network_address) for network in pod_networks if network]
    return _format_host_cidrs(addresses)


def _list_internal_addresses(node: Object) -> list[str]:
    entries = (node.get("status") or {}).get("addresses") or ()
    return [entry.get("address", "") for entry in entries if entry.get("type") == "InternalIP"]


def _format_host_cidrs(addresses: Iterable[str]) -> set[str]:
    """Return a CIDR for each single IP address. Other text is skipped, so no annotation can add a range."""
    cidrs = set()
    for address in addresses:
        with contextlib.suppress(ValueError):
            if "%" not in address and not ipaddress.ip_address(address).is_unspecified:
                cidrs.add(str(ipaddress.ip_network(address)))
    return cidrs


def build_api_server_policy_peers(sources: Iterable[ApiServerSource]) -> list[Object]:
    """Return the NetworkPolicy peers that let the API server reach the pods.

    The peers are the given sources and the Konnectivity agents, which tunnel the API server's traffic on some
    clusters. The list is empty if no source is given.
    """
    peers = [{"ipBlock": {"cidr": source}} if isinstance(source, str) else source for source in sources]
    return [*peers, *(peer for peer in KONNECTIVITY_PEERS if peer not in peers)] if peers else []


def build_source_annotations(sources: Sequence[ApiServerSource], is_configured: bool) -> dict[str, str]:
    """Return the annotations that record which peers of a NetworkPolicy stand for the API server."""
    annotations = {}
    if cidrs := [source for source in sources if isinstance(source, str)]:
        annotations[API_SERVERS_ANNOTATION] = ",".join(cidrs)
    if sources and is_configured:
        annotations[CONFIGURED_SOURCES_ANNOTATION] = json.dumps(list(sources), sort_keys=True)
    return annotations


def read_recorded_cidrs(policy: Object) -> list[str]:
    """Return the CIDRs that the policy's annotation lists for the API server. Invalid entries are skipped."""
    annotation = get_annotations(policy).get(API_SERVERS_ANNOTATION, "")
    return [cidr for cidr in str(annotation).split(",") if _parse_network(cidr)]


def _read_configured_peers(policy: Object) -> list[Object]:
    text = get_annotations(policy).get(CONFIGURED_SOURCES_ANNOTATION)
    return try_parse_record(list[Object], text, skips_damage=True) or []


def _list_ingress_peers(policy: Object) -> list[Object]:
    peers: list[Object] = []
    for rule in policy["spec"].get("ingress") or []:
        peers += [peer for peer in rule.get("from") or [] if peer not in peers]
    return peers


def find_api_server_policy_peers(policy: Object, known_sources: Collection[ApiServerSource]) -> list[Object]:
    """Return the ingress peers of a NetworkPolicy that admit the API server.

    These are the peers for Konnectivity and OpenShift, and the peers that ``known_sources`` or the policy's
    annotations name. If they name none, all ``ipBlock`` peers are returned. That is the safe choice, because
    omitting the API server's peer would cut it off from every member.
    """
    named = [*known_sources, *read_recorded_cidrs(policy), *_read_configured_peers(policy)]
    peers = _list_ingress_peers(policy)
    platform_peers = [peer for peer in peers if peer == OPENSHIFT_HOST_PEER or peer in KONNECTIVITY_PEERS]
    other_peers = [peer for peer in peers if peer not in platform_peers]
    named_peers = [peer for peer in other_peers if peer in named or get_peer_cidr(peer) in named]
    return [*(named_peers or [peer for peer in other_peers if "ipBlock" in peer]), *platform_peers]


def _has_discovered_addresses(policy: Object) -> bool:
    """Return whether ``deploy`` discovered the policy's API server addresses; False if the user set them.

    Earlier releases did not record which was the case, but they never discovered a range of addresses.
    """
    networks = [network for network in map(_parse_network, read_recorded_cidrs(policy)) if network]
    return (
        bool(networks)
        and CONFIGURED_SOURCES_ANNOTATION not in get_annotations(policy)
        and all(network.num_addresses == 1 for network in networks)
    )


def read_discovered_cidrs_if_current(policy: Object, endpoint_cidrs: Iterable[str]) -> set[str]:
    """Return the policy's discovered addresses; empty if the API server has a new address since then."""
    recorded = set(read_recorded_cidrs(policy))
    return recorded if _has_discovered_addresses(policy) and recorded >= set(endpoint_cidrs) else set()


def list_unadmitted_cidrs(policy: Object, current_sources: Iterable[ApiServerSource]) -> list[str]:
    """Return the API server's current addresses that a policy with discovered addresses does not admit.

    The list is empty for a policy whose sources the user set, because those need not be the API server's own
    addresses.
    """
    if not _has_discovered_addresses(policy):
        return []
    admitted = [
        network for peer in _list_ingress_peers(policy) if (network := _parse_network(get_peer_cidr(peer)))
    ]
    return [
        source
        for source in current_sources
        if isinstance(source, str)
        and (current := _parse_network(source))
        and not any(current.network_address in network for network in admitted)
    ]


def add_current_sources(policy: Object, current_sources: Sequence[ApiServerSource]) -> Object:
    """Return a policy with discovered addresses that also admits the API server as it is now.

    The policy is returned unchanged if it admits all current addresses, or if the user set its sources.
    """
    new_cidrs = list_unadmitted_cidrs(policy, current_sources)
    if not new_cidrs:
        return policy
    old_peers = find_api_server_policy_peers(policy, ())
    new_peers = [peer for peer in build_api_server_policy_peers(current_sources) if peer not in old_peers]
    rules = [
        {**rule, "from": [*rule["from"], *new_peers]}
        if any(peer in old_peers for peer in rule.get("from") or ())
        else rule
        for rule in policy["spec"].get("ingress") or ()
    ]
    cidrs = sorted({*read_recorded_cidrs(policy), *filter(None, map(get_peer_cidr, new_peers))})
    annotations = {**get_annotations(policy), **build_source_annotations(cidrs, is_configured=False)}
    return {
        **policy,
        "metadata": {**policy["metadata"], "annotations": annotations},
        "spec": {**policy["spec"], "ingress": rules},
    }


def get_peer_cidr(peer: Object) -> str:
    """Return the CIDR of a NetworkPolicy peer, or an empty string if it has no ``ipBlock``."""
    return str((peer.get("ipBlock") or {}).get("cidr", ""))
