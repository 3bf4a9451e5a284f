# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which peers the NetworkPolicy admits to each port of the members."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    DEFAULT_SCRAPER_PEER,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients import client_access
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.api_server_peers import (
    KONNECTIVITY_PEERS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    client_isolation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import network

from tests.support.messages import mentions

from .test_render import build_cluster_spec

PEERS = {"podSelector": {"matchLabels": {"app": "robustmq", "component": "placement-center"}}}
CLIENT = {"podSelector": {"matchLabels": {"app": "broker"}}}
SCRAPER = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "monitoring"}}}
CIDR_CLIENT = {"ipBlock": {"cidr": "10.1.0.0/16"}}
API = {"ipBlock": {"cidr": "10.0.0.1/32"}}
API_SERVER_PEERS = [API, *KONNECTIVITY_PEERS]


def build_peers_by_port(
    profile: str, clients: list[t.Any], http_clients: list[t.Any], api_cidrs: list[str]
) -> dict[int, list[t.Any]]:
    engine_ports = [1779] if profile == "v0_4" else []
    policy = network.build_network_policy(
        build_cluster_spec(profile), clients, http_clients, api_cidrs, engine_ports=engine_ports
    )
    assert (
        policy["spec"]["policyTypes"] == ["Ingress"] and policy["spec"]["podSelector"] == PEERS["podSelector"]
    )
    assert all(rule["from"] for rule in policy["spec"]["ingress"]), (
        "a rule without a source admits all traffic"
    )
    return {port["port"]: rule["from"] for rule in policy["spec"]["ingress"] for port in rule["ports"]}


# Members replicate to each other through the engine port, and brokers use it to read and write.
ENGINE_RULE = {1779: [PEERS, CLIENT]}
AGENT_RULE = {1229: [SCRAPER, *API_SERVER_PEERS]}


@pytest.mark.parametrize(
    "profile, http_port, extra_rules",
    [("contract", 1227, {}), ("v0_1", 1227, {}), ("v0_4", 58080, ENGINE_RULE | AGENT_RULE)],
)
def test_each_port_admits_its_own_clients_and_the_api_server_reaches_grpc_and_http(
    profile: str, http_port: int, extra_rules: dict[int, t.Any]
) -> None:
    assert build_peers_by_port(profile, [CLIENT], [SCRAPER], ["10.0.0.1/32"]) == {
        1228: [PEERS, CLIENT, *API_SERVER_PEERS],
        http_port: [SCRAPER, *API_SERVER_PEERS],
        **extra_rules,
    }


def test_engine_port_patch_changes_only_that_network_policy_rule_and_ignores_a_policy_from_helm() -> None:
    spec = build_cluster_spec("v0_4")

    def build_live_policy(manager: str, *ports: int) -> t.Any:
        built = network.build_network_policy(spec, [CLIENT], [SCRAPER], ["10.0.0.1/32"], engine_ports=ports)
        built["metadata"] |= {"resourceVersion": "7", "managedFields": [{"manager": manager}]}
        return built

    live = build_live_policy(FIELD_MANAGER, 1778)
    assert network.list_open_engine_ports(live, spec.profile) == [1778]
    assert network.build_engine_ports_patch(live, spec.profile, [1779, 2000]) == {
        "metadata": {"resourceVersion": "7"},
        "spec": {"ingress": build_live_policy(FIELD_MANAGER, 1779, 2000)["spec"]["ingress"]},
    }
    assert network.list_open_engine_ports(build_live_policy("helm", 1778), spec.profile) == []
    assert network.list_open_engine_ports(None, spec.profile) == []


def test_policy_without_clients_admits_only_members_and_closes_the_http_port() -> None:
    assert build_peers_by_port("v0_4", [], [], []) == {1228: [PEERS], 1779: [PEERS]}


@pytest.mark.parametrize("client", [CLIENT, CIDR_CLIENT], ids=["by label", "by address"])
def test_policy_admits_only_members_and_the_api_server_during_a_restore(client: t.Any) -> None:
    policy = network.build_network_policy(
        build_cluster_spec("v0_4"), [client], [SCRAPER, client], ["10.0.0.1/32"], engine_ports=[1779]
    )
    restricted_rules = client_access.build_patch_to_block_clients(policy, "b", ["10.0.0.1/32"])["spec"][
        "ingress"
    ]
    assert [rule["from"] for rule in restricted_rules] == [
        [PEERS, *API_SERVER_PEERS],
        [*API_SERVER_PEERS],
        [PEERS],
    ]
    assert not client_isolation.describe_cidrs_not_blocked(policy, ["10.0.0.1/32"])


def test_blocking_clients_leaves_cidrs_open_and_reports_them_if_the_api_server_address_is_unknown() -> None:
    policy = network.build_network_policy(build_cluster_spec("contract"), [CIDR_CLIENT], [], ["10.0.0.1/32"])
    del policy["metadata"]["annotations"]  # an earlier release did not record the API server's CIDRs
    restricted_rules = client_access.build_patch_to_block_clients(policy, "b")["spec"]["ingress"]
    assert [rule["from"] for rule in restricted_rules] == [
        [PEERS, CIDR_CLIENT, *API_SERVER_PEERS],
        [*API_SERVER_PEERS],
    ]
    assert mentions(client_isolation.describe_cidrs_not_blocked(policy, ()), "10.1.0.0/16", "10.0.0.1/32")


def test_blocking_clients_in_a_custom_policy_still_admits_members_and_the_api_server() -> None:
    policy = {"metadata": {}, "spec": {**PEERS, "ingress": [{}]}}
    assert client_access.build_patch_to_block_clients(policy, "b", ["10.0.0.1/32"])["spec"]["ingress"] == [
        {"from": [PEERS, *API_SERVER_PEERS]}
    ]
    policy["spec"]["ingress"] = [{"from": [SCRAPER, PEERS]}]
    assert client_access.build_patch_to_block_clients(policy, "b", ["10.0.0.1/32"])["spec"]["ingress"] == [
        {"from": [PEERS, *API_SERVER_PEERS]}
    ]


def test_network_policy_patch_that_blocks_clients_also_admits_a_new_api_server_address() -> None:
    policy = network.build_network_policy(build_cluster_spec("contract"), [], [], ["10.0.0.1/32"])
    restricted_rules = client_access.build_patch_to_block_clients(
        policy, "b", ["10.0.0.1/32", "10.0.0.2/32"]
    )["spec"]["ingress"]
    new = {"ipBlock": {"cidr": "10.0.0.2/32"}}
    assert [rule["from"] for rule in restricted_rules] == [
        [PEERS, *API_SERVER_PEERS, new],
        [*API_SERVER_PEERS, new],
    ]


def build_other_policy(name: str, selector: t.Any, ingress: t.Any) -> t.Any:
    return {"metadata": {"name": name}, "spec": {"podSelector": selector, "ingress": ingress}}


def test_other_network_policies_that_admit_traffic_to_members_are_named() -> None:
    labels = PEERS["podSelector"]["matchLabels"]
    other_app_policy = build_other_policy("theirs", {"matchLabels": {"app": "other"}}, [{}])
    default_deny = build_other_policy("default-deny", {}, [])
    policies = [
        other_app_policy,
        default_deny,
        build_other_policy("pc", {}, [{}]),
        build_other_policy("pc-restore", {}, [{}]),
    ]
    assert client_isolation.describe_other_ingress_policies(policies, "pc", labels) == ""
    assert "everybody" in client_isolation.describe_other_ingress_policies(
        [*policies, build_other_policy("everybody", {}, [{}])], "pc", labels
    )


def test_restore_warns_about_the_monitoring_network_policy_only_if_it_admits_more_than_prometheus() -> None:
    for peer, is_named in ((DEFAULT_SCRAPER_PEER, False), ({"podSelector": {}}, True)):
        policy = build_other_policy("pc-monitoring", {}, [{"from": [peer]}])
        assert bool(client_isolation.describe_other_ingress_policies([policy], "pc", {})) == is_named


def test_blocking_clients_keeps_configured_api_server_cidrs_and_removes_client_cidrs() -> None:
    """For example, the address of a tunnel is not among the API server's endpoints."""
    servers = ["10.0.0.1/32", "10.9.0.0/16"]
    policy = network.build_network_policy(
        build_cluster_spec("contract"), [CIDR_CLIENT], [CIDR_CLIENT], servers
    )
    restricted_rules = client_access.build_patch_to_block_clients(policy, "b", ["10.0.0.1/32"])["spec"][
        "ingress"
    ]
    cidrs = {
        each["ipBlock"]["cidr"] for rule in restricted_rules for each in rule["from"] if "ipBlock" in each
    }
    assert cidrs == set(servers)


DENY_EGRESS: t.Any = {
    "metadata": {"name": "default-deny"},
    "spec": {"podSelector": {}, "policyTypes": ["Egress"]},
}
DENY_OTHER_APP = {
    **DENY_EGRESS,
    "spec": {**DENY_EGRESS["spec"], "podSelector": {"matchLabels": {"app": "web"}}},
}
DENY_INGRESS = {**DENY_EGRESS, "spec": {"podSelector": {}, "policyTypes": ["Ingress"]}}
OWN_POLICY = {**DENY_EGRESS, "metadata": {"name": "placement-center"}}


@pytest.mark.parametrize(
    "policies, expected",
    [([], False), ([OWN_POLICY, DENY_INGRESS, DENY_OTHER_APP], False), ([DENY_INGRESS, DENY_EGRESS], True)],
    ids=["no policy", "own, ingress or other pods", "egress of the whole namespace"],
)
def test_egress_is_restricted_only_when_another_egress_policy_selects_the_members(
    policies: list[t.Any], expected: bool
) -> None:
    assert network.is_egress_restricted(policies, build_cluster_spec("contract")) is expected


def test_members_with_restricted_egress_can_reach_peers_clients_and_dns() -> None:
    spec = network.build_network_policy(
        build_cluster_spec("contract"), [CLIENT], [], [], egress_restricted=True
    )["spec"]
    to_peers, to_dns = spec["egress"]
    assert spec["policyTypes"] == ["Ingress", "Egress"] and to_peers == {"to": [PEERS, CLIENT]}
    assert {"port": 53, "protocol": "UDP"} in to_dns["ports"] and "to" not in to_dns
