# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How members are reached: their ports, the services, and who may, port by port. Pure."""

from __future__ import annotations

import copy
import typing as t

from ..aliases import Object
from ..k8s.api_server_peers import API_SERVERS_ANNOTATION, build_api_server_peers
from ..k8s.rest import FIELD_MANAGER
from ..k8s.selectors import matches_selector
from ..server.profiles import Profile
from .settings import ClusterSpec

DNS_PORTS = (53, 5353)  # on which its pods listen; the second is OpenShift's


def build_container_ports(profile: Profile) -> list[Object]:
    """The container's ports; 1227 is declared even where the server leaves it unused, as it is configured."""
    return [
        {"name": "grpc", "containerPort": profile.grpc_port, "protocol": "TCP"},
        {"name": "http", "containerPort": profile.http_port or 1227, "protocol": "TCP"},
    ]


def build_services(where: ClusterSpec) -> list[Object]:
    """One name for each member, ready or not (peers must find a member that starts), and one for clients,
    ready only. That one's type is left to whoever wants another, as a LoadBalancer.
    """
    ports = [
        {"name": p["name"], "port": p["containerPort"], "targetPort": p["name"], "protocol": "TCP"}
        for p in build_container_ports(where.profile)
    ]
    shared = {"selector": where.labels, "ports": ports}
    headless = {"clusterIP": "None", "publishNotReadyAddresses": True, **shared}
    found = []
    for name, spec in ((where.headless_service_name, headless), (where.name, shared)):
        meta = {"name": name, "namespace": where.namespace, "labels": where.labels}
        service = {"apiVersion": "v1", "kind": "Service", "metadata": meta, "spec": spec}
        found.append(copy.deepcopy(service))
    return found


def is_egress_restricted(policies: t.Iterable[Object], where: ClusterSpec) -> bool:
    """Does somebody else's policy let the members out to those alone whom some policy names?

    :param policies: of the namespace.
    """
    for each in policies:
        spec = each["spec"]
        outward = "Egress" in (spec.get("policyTypes") or ())
        theirs = matches_selector(spec.get("podSelector") or {}, where.labels)
        if outward and theirs and each["metadata"]["name"] != where.name:
            return True
    return False


def build_network_policy(
    where: ClusterSpec,
    clients: list[Object],
    http_clients: list[Object],
    api_servers: t.Sequence[str],
    egress_restricted: bool = False,
    engine_ports: t.Sequence[int] = (),
) -> Object:
    """Raft and what else speaks gRPC have no authentication at any version: peers and declared clients alone
    get to that port.

    HTTP is for those named apart, since metrics and (``v0_4``) the administrator's API share the port;
    peers do not need it. The API server's proxy asks the members on both. The kubelet's probes come from
    the node itself, which no policy keeps out.

    :param shut_in: members do not get out, to each other and to brokers, unless this says so; each would then
        found a cluster of its own.
    :param engine_ports: on which the members' storage engines listen; two while the port is being changed.
    """
    peers = [{"podSelector": {"matchLabels": where.labels}}]
    asking = build_api_server_peers(api_servers)
    sources = {"grpc": [*peers, *clients, *asking], "http": [*http_clients, *asking]}

    rules = [
        _build_ingress_rule(sources[port["name"]], port["containerPort"])
        for port in build_container_ports(where.profile)
        if sources[port["name"]]
    ]
    if engine_ports:
        rules.append(_build_ingress_rule([*peers, *clients], *engine_ports))

    meta: Object = {"name": where.name, "namespace": where.namespace, "labels": where.labels}
    if api_servers:
        meta["annotations"] = {API_SERVERS_ANNOTATION: ",".join(api_servers)}

    spec: Object = {
        "podSelector": {"matchLabels": where.labels},
        "policyTypes": ["Ingress"],
        "ingress": rules,
    }
    if egress_restricted:
        names = [{"port": port, "protocol": protocol} for port in DNS_PORTS for protocol in ("UDP", "TCP")]
        spec |= {
            "policyTypes": ["Ingress", "Egress"],
            "egress": [{"to": [*peers, *clients]}, {"ports": names}],
        }
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": meta,
        "spec": spec,
    }


def list_open_engine_ports(live: Object | None, profile: Profile) -> list[int]:
    """Return the engine ports that a policy of this collection opens; empty for any other policy."""
    rule = _find_engine_rule(live, profile) if live else None
    return [each["port"] for each in rule["ports"]] if rule else []


def build_engine_ports_patch(live: Object, profile: Profile, ports: t.Iterable[int]) -> Object:
    """Return the merge patch that replaces the engine ports of a policy and leaves everything else."""
    old = _find_engine_rule(live, profile) or {}
    rules = [
        _build_ingress_rule(old["from"], *ports) if rule is old else rule for rule in live["spec"]["ingress"]
    ]
    return {"metadata": {"resourceVersion": live["metadata"]["resourceVersion"]}, "spec": {"ingress": rules}}


def _find_engine_rule(live: Object, profile: Profile) -> Object | None:
    """Find the rule that admits the members to ports other than gRPC and HTTP."""
    if all(each.get("manager") != FIELD_MANAGER for each in live["metadata"].get("managedFields") or ()):
        return None
    peers = {"podSelector": live["spec"].get("podSelector")}
    others = {each["containerPort"] for each in build_container_ports(profile)}
    rules: list[Object] = live["spec"].get("ingress") or []
    for rule in rules:
        ports = [each.get("port") for each in rule.get("ports") or ()]
        is_engine = all(isinstance(port, int) and port not in others for port in ports)
        if ports and is_engine and peers in (rule.get("from") or ()):
            return rule
    return None


def _build_ingress_rule(sources: list[Object], *ports: int) -> Object:
    """Admit the sources to the ports; a rule without a source would admit everything."""
    return {"from": sources, "ports": [{"port": port, "protocol": "TCP"} for port in ports]}
