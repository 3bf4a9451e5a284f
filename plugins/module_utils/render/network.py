# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the members' container ports, Services and NetworkPolicy. Does no I/O."""

from __future__ import annotations

import copy
from collections.abc import Iterable, Sequence

from ..agent import settings as agent_settings
from ..base.aliases import Object
from ..k8s.api_server_peers import ApiServerSource, build_api_server_policy_peers, build_source_annotations
from ..k8s.http.rest import FIELD_MANAGER
from ..k8s.selectors import matches_selector
from ..server.profiles import Profile
from .settings import ClusterSpec

DNS_PORTS = (53, 5353)  # the ports of the cluster DNS pods; OpenShift uses 5353


def build_container_ports(profile: Profile) -> list[Object]:
    """Return the container's gRPC and HTTP ports.

    A server without an HTTP endpoint still declares port 1227, because its configuration file lists that
    port.
    """
    return [
        {"name": "grpc", "containerPort": profile.grpc_port, "protocol": "TCP"},
        {"name": "http", "containerPort": profile.http_port or 1227, "protocol": "TCP"},
    ]


def list_http_ports(profile: Profile) -> list[int]:
    """Return the server's HTTP port, and the agent's if the profile has one."""
    has_agent = profile.name == agent_settings.PROFILE.name
    return [build_container_ports(profile)[1]["containerPort"], *([agent_settings.PORT] if has_agent else [])]


def build_service_ports(profile: Profile) -> list[Object]:
    """Return the Service ports for the container's ports."""
    return [
        {"name": port["name"], "port": port["containerPort"], "targetPort": port["name"], "protocol": "TCP"}
        for port in build_container_ports(profile)
    ]


def build_service(cluster: ClusterSpec, name: str, spec: Object) -> Object:
    """Return a Service with the cluster's labels."""
    meta = {"name": name, "namespace": cluster.namespace, "labels": cluster.labels}
    return copy.deepcopy({"apiVersion": "v1", "kind": "Service", "metadata": meta, "spec": spec})


def build_services(cluster: ClusterSpec, has_member_services: bool = False) -> list[Object]:
    """Return the headless Service and the client Service.

    The headless Service includes members that are not Ready, because peers must find a starting member. The
    client Service routes only to Ready members. Its type is left unset, so that users can change it, for
    example to LoadBalancer.

    :param has_member_services: the DNS names lead to those Services, so the headless Service selects no pods.
    """
    shared = {"selector": cluster.labels, "ports": build_service_ports(cluster.profile)}
    headless = {"clusterIP": "None", "publishNotReadyAddresses": True, **shared}
    if has_member_services:
        del headless["selector"]
        # The default without a selector is dual-stack, which most clusters reject once a selector is added.
        headless["ipFamilyPolicy"] = "SingleStack"
    return [
        build_service(cluster, cluster.headless_service_name, headless),
        build_service(cluster, cluster.name, shared),
    ]


def is_egress_restricted(policies: Iterable[Object], cluster: ClusterSpec) -> bool:
    """Return whether a NetworkPolicy other than the cluster's own restricts the members' egress.

    :param policies: the NetworkPolicies of the namespace.
    """
    for policy in policies:
        spec = policy["spec"]
        restricts_egress = "Egress" in (spec.get("policyTypes") or ())
        selects_members = matches_selector(spec.get("podSelector") or {}, cluster.labels)
        if restricts_egress and selects_members and policy["metadata"]["name"] != cluster.name:
            return True
    return False


def build_network_policy(
    cluster: ClusterSpec,
    clients: Sequence[Object],
    http_clients: Sequence[Object],
    api_servers: Sequence[ApiServerSource],
    egress_restricted: bool = False,
    engine_ports: Sequence[int] = (),
    are_api_servers_configured: bool = False,
) -> Object:
    """Return the NetworkPolicy for the members.

    Raft and the other gRPC services have no authentication in any version, so only members and ``clients``
    may reach the gRPC port.

    The HTTP port has its own list, ``http_clients``, because metrics and (in ``v0_4``) the administrator API
    share that port. Members do not need it. The agent's port has the same sources. The API server's pod proxy
    may reach these three ports. The kubelet's probes come from the pod's own node, which no policy blocks.

    :param egress_restricted: another policy restricts egress, so this one must allow traffic to members,
        brokers and DNS. Otherwise each member would bootstrap a separate cluster.
    :param engine_ports: the ports of the members' storage engines; two while the port is being changed.
    :param are_api_servers_configured: the user set ``api_servers``; they were not discovered.
    """
    peers = [{"podSelector": {"matchLabels": cluster.labels}}]
    api_server_peers = build_api_server_policy_peers(api_servers)
    rules = [build_ingress_rule([*peers, *clients, *api_server_peers], cluster.profile.grpc_port)]
    if http_sources := [*http_clients, *api_server_peers]:
        rules.append(build_ingress_rule(http_sources, *list_http_ports(cluster.profile)))
    if engine_ports:
        rules.append(build_ingress_rule([*peers, *clients], *engine_ports))

    meta: Object = {"name": cluster.name, "namespace": cluster.namespace, "labels": cluster.labels}
    if annotations := build_source_annotations(api_servers, are_api_servers_configured):
        meta["annotations"] = annotations

    spec: Object = {
        "podSelector": {"matchLabels": cluster.labels},
        "policyTypes": ["Ingress"],
        "ingress": rules,
    }
    if egress_restricted:
        spec |= build_egress_fields([*peers, *clients])
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": meta,
        "spec": spec,
    }


def build_egress_fields(peers: list[Object]) -> Object:
    """Return the NetworkPolicy fields that allow traffic to these peers and to the cluster's DNS."""
    dns_ports = [{"port": port, "protocol": protocol} for port in DNS_PORTS for protocol in ("UDP", "TCP")]
    return {"policyTypes": ["Ingress", "Egress"], "egress": [{"to": peers}, {"ports": dns_ports}]}


def list_open_engine_ports(policy: Object | None, profile: Profile) -> list[int]:
    """Return the storage engine ports that the NetworkPolicy opens.

    The list is empty if the policy is missing or is not managed by this collection.
    """
    rule = _find_engine_ingress_rule(policy, profile) if policy else None
    return [entry["port"] for entry in rule["ports"]] if rule else []


def build_engine_ports_patch(policy: Object, profile: Profile, ports: Iterable[int]) -> Object:
    """Return the merge patch that replaces only the engine ports of a NetworkPolicy."""
    engine_rule = _find_engine_ingress_rule(policy, profile) or {}
    rules = [
        build_ingress_rule(engine_rule["from"], *ports) if rule is engine_rule else rule
        for rule in policy["spec"]["ingress"]
    ]
    return {
        "metadata": {"resourceVersion": policy["metadata"]["resourceVersion"]},
        "spec": {"ingress": rules},
    }


def _find_engine_ingress_rule(policy: Object, profile: Profile) -> Object | None:
    """Return the NetworkPolicy's ingress rule for the storage engine; None if there is none.

    That is the rule that lets members reach ports other than gRPC and HTTP.
    """
    if all(entry.get("manager") != FIELD_MANAGER for entry in policy["metadata"].get("managedFields") or ()):
        return None
    peers = {"podSelector": policy["spec"].get("podSelector")}
    container_ports = {entry["containerPort"] for entry in build_container_ports(profile)}
    rules: list[Object] = policy["spec"].get("ingress") or []
    for rule in rules:
        ports = [entry.get("port") for entry in rule.get("ports") or ()]
        is_engine = all(isinstance(port, int) and port not in container_ports for port in ports)
        if ports and is_engine and peers in (rule.get("from") or ()):
            return rule
    return None


def build_ingress_rule(sources: list[Object], *ports: int) -> Object:
    """Return a rule that admits the sources to the ports. Empty ``sources`` would admit all traffic."""
    return {"from": sources, "ports": [{"port": port, "protocol": "TCP"} for port in ports]}
