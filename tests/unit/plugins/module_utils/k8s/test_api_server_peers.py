# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sources from which the NetworkPolicy admits the API server, on each kind of network."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients import client_access
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import api_server_peers as peers
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import lookups
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import broker_access, network

from ..render.test_render import build_cluster_spec

Object = dict[str, t.Any]
ENDPOINT = "192.0.2.1/32"
CONTROL_PLANE = {"node-role.kubernetes.io/control-plane": ""}
FLANNEL = {"flannel.alpha.coreos.com/backend-type": "vxlan"}
IPIP, VXLAN = (f"projectcalico.org/IPv4{kind}TunnelAddr" for kind in ("IPIP", "VXLAN"))
TUNNEL_PEER = {
    "namespaceSelector": {"matchLabels": {"team": "platform"}},
    "podSelector": {"matchLabels": {"app": "vpn"}},
}
CLIENT_PEER = {"ipBlock": {"cidr": "198.51.100.0/24"}}


def build_node(address: str, annotations: Object, labels: Object | None = None) -> Object:
    return {
        "metadata": {"labels": labels, "annotations": annotations},
        "spec": {"podCIDRs": ["10.42.0.0/24", "2001:db8:42::/64"]},
        "status": {
            "addresses": [{"type": "InternalIP", "address": address}, {"type": "Hostname", "address": "n"}]
        },
    }


def discover(nodes: list[Object] | None, *api_groups: str, policy: Object | None = None) -> tuple[t.Any, ...]:
    slices = SimpleNamespace(items=[{"endpoints": [{"addresses": ["192.0.2.1"]}]}])
    kube: t.Any = SimpleNamespace(
        list_objects=lambda *_args, **_selectors: slices, has_api_group=api_groups.__contains__
    )
    return lookups.discover_api_server_sources(kube, nodes, policy)


def build_policy(*sources: t.Any, is_configured: bool = False) -> Object:
    return network.build_network_policy(
        build_cluster_spec("v0_4"),
        [CLIENT_PEER],
        [],
        sources,
        engine_ports=[1779],
        are_api_servers_configured=is_configured,
    )


@pytest.mark.parametrize(
    "node, extra_cidrs",
    [
        pytest.param(build_node("192.0.2.1", {}, CONTROL_PLANE), set(), id="flat network"),
        pytest.param(build_node("192.0.2.1", FLANNEL), {"10.42.0.0/32", "2001:db8:42::/128"}, id="flannel"),
        pytest.param(build_node("192.0.2.1", {IPIP: "10.1.7.64"}), {"10.1.7.64/32"}, id="Calico IP-in-IP"),
        pytest.param(
            build_node("192.0.2.5", {VXLAN: "10.1.7.0"}, CONTROL_PLANE),
            {"10.1.7.0/32", "192.0.2.5/32"},
            id="Calico VXLAN behind a virtual address",
        ),
        pytest.param(build_node("192.0.2.9", {**FLANNEL, IPIP: "10.1.7.64"}), set(), id="a worker node"),
        pytest.param(
            build_node("192.0.2.1", {IPIP: "10.0.0.0/8", VXLAN: "0.0.0.0"}), set(), id="not an address"
        ),
    ],
)
def test_api_server_address_discovery_adds_only_single_ip_addresses_of_control_plane_nodes(
    node: Object, extra_cidrs: set[str]
) -> None:
    assert discover([node]) == tuple(sorted({ENDPOINT, *extra_cidrs}))


def test_api_server_address_discovery_adds_the_host_network_policy_peer_only_on_openshift() -> None:
    assert discover([]) == (ENDPOINT,)
    assert discover([], "security.openshift.io") == (ENDPOINT, peers.OPENSHIFT_HOST_PEER)


def test_discovered_api_server_overlay_addresses_stay_in_the_policy_when_nodes_cannot_be_listed() -> None:
    assert discover(None, policy=build_policy("10.42.0.0/32", ENDPOINT)) == ("10.42.0.0/32", ENDPOINT)
    assert discover([], policy=build_policy("10.42.0.0/32", ENDPOINT)) == (ENDPOINT,)
    assert discover(None, policy=build_policy("10.42.0.0/32", ENDPOINT, is_configured=True)) == (ENDPOINT,)


def test_configured_api_server_sources_may_be_ip_addresses_cidrs_or_network_policy_peers() -> None:
    configured = ["192.0.2.7", "10.9.0.0/16", TUNNEL_PEER, {"podSelector": {"matchLabels": {}}}]
    assert peers.parse_configured_sources(configured) == (
        "192.0.2.7/32",
        "10.9.0.0/16",
        TUNNEL_PEER,
        {"podSelector": {}},
    )


@pytest.mark.parametrize(
    "value", ["", "pods", "10.0.0.0/33", 7, None, {}, {"podSelector": None}, {"from": {}}]
)
def test_invalid_api_server_cidrs_entry_is_rejected(value: object) -> None:
    with pytest.raises(BadInput, match="api_server_cidrs"):
        peers.parse_configured_sources([value])


@pytest.mark.parametrize(
    "sources", [(TUNNEL_PEER,), (ENDPOINT, peers.OPENSHIFT_HOST_PEER)], ids=["tunnel", "OpenShift"]
)
def test_api_server_selector_in_the_network_policy_is_not_treated_as_a_client_when_blocking_clients(
    sources: t.Any,
) -> None:
    policy = build_policy(*sources, is_configured=sources == (TUNNEL_PEER,))
    assert peers.find_api_server_policy_peers(policy, ()) == peers.build_api_server_policy_peers(sources)
    raft_rule = client_access.build_patch_to_block_clients(policy, "b")["spec"]["ingress"][0]
    assert sources[-1] in raft_rule["from"] and CLIENT_PEER not in raft_rule["from"]
    assert broker_access._find_allowed_client_pod_labels(policy, build_cluster_spec("v0_4").profile) is None


@pytest.mark.parametrize(
    "policy, new_cidrs",
    [
        pytest.param(build_policy("192.0.2.8/32"), [ENDPOINT], id="the address has changed"),
        pytest.param(build_policy("192.0.2.8/32", ENDPOINT), [], id="an old address is left"),
        pytest.param(build_policy("10.42.0.0/32", is_configured=True), [], id="set by the user"),
        pytest.param(build_policy("10.9.0.0/16"), [], id="a range set with an earlier release"),
        pytest.param(build_policy(), [], id="no addresses"),
    ],
)
def test_network_policy_gets_a_changed_api_server_address_only_if_the_old_one_was_auto_discovered(
    policy: Object, new_cidrs: list[str]
) -> None:
    assert peers.list_unadmitted_cidrs(policy, [ENDPOINT]) == new_cidrs
    assert (peers.add_current_sources(policy, [ENDPOINT]) == policy) is not bool(new_cidrs)


def test_new_api_server_address_is_added_only_to_the_network_policy_rules_for_the_api_server() -> None:
    renewed = peers.add_current_sources(build_policy("192.0.2.8/32"), [ENDPOINT])
    new_peer = {"ipBlock": {"cidr": ENDPOINT}}
    assert [new_peer in rule["from"] for rule in renewed["spec"]["ingress"]] == [True, True, False]
    assert new_peer in peers.find_api_server_policy_peers(renewed, ())
    assert peers.list_unadmitted_cidrs(renewed, [ENDPOINT]) == []
