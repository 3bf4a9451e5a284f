# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Isolates a server that runs on a copy of a member's volume. Pure.

Such a server has a member's ID and data, and accepts writes without credentials. Therefore:

- Its pod has no DNS.
- It is not started if raft knows the members by IP address.
- Its NetworkPolicy is created before its pod.
"""

from __future__ import annotations

import copy
import ipaddress
import typing as t
from collections.abc import Mapping, Sequence

from ..base.aliases import Object
from ..cluster.names import COPY_OF_LABEL, MEMBER_CONTAINER, get_network_policy_name_for_copies
from ..cluster.object_defaults import HELPER_POD_REQUESTS
from ..cluster.views import find_server_container


def strip_sidecars(spec: Object) -> Object:
    """Return a copy of a member's pod spec without sidecars, host ports and unused volumes.

    A sidecar would act on behalf of a pod that is not a real member, or wait for something that the isolated
    pod cannot reach. Ordinary init containers stay, because the server may read what they write.
    """
    stripped = copy.deepcopy(spec)
    init_containers = [
        container
        for container in stripped.pop("initContainers", ())
        if container.get("restartPolicy") != "Always"
    ]
    if init_containers:
        stripped["initContainers"] = init_containers
    stripped["containers"] = [find_server_container(stripped, MEMBER_CONTAINER)]

    mounted_volumes = set()
    for container in (*init_containers, *stripped["containers"]):
        for port in container.get("ports") or ():  # a member on the same node may use the host port
            port.pop("hostPort", None)
        mounted_volumes |= {mount["name"] for mount in container.get("volumeMounts") or ()}
    stripped["volumes"] = [
        volume for volume in stripped.get("volumes") or () if volume["name"] in mounted_volumes
    ]
    return stripped


def lower_cpu_requests(spec: Object) -> None:
    """Change a pod spec to request almost no CPU. A busy node divides its CPU by the pods' requests."""
    for container in (*spec.get("initContainers", ()), *spec["containers"]):
        if resources := container.get("resources"):  # any other container gets default resources
            requests = {**(resources.get("requests") or {}), "cpu": HELPER_POD_REQUESTS["cpu"]}
            container["resources"] = {**resources, "requests": requests}


def build_placeholder_volumes(statefulset: Object, data_template_name: str) -> list[Object]:
    """Return an emptyDir volume for each volumeClaimTemplate other than the data template.

    A template for log files is an example.
    """
    templates = statefulset["spec"].get("volumeClaimTemplates") or ()
    names = [str(template["metadata"]["name"]) for template in templates]
    return [{"name": name, "emptyDir": {}} for name in names if name != data_template_name]


def build_network_policy_spec(
    pod_labels: Mapping[str, str], peer_copies: Sequence[Object], api_server_peers: Sequence[Object]
) -> Object:
    """Return a NetworkPolicy spec that blocks egress and allows ingress only from the API server.

    :param pod_labels: the labels of the pods that run on copies.
    :param peer_copies: the pods on copies that may still connect to each other.
    :param api_server_peers: the sources of API server traffic, from the members' own NetworkPolicy. If empty,
        ingress is as open as to the members, because a restriction would also block the API server.
    """
    spec: Object = {
        "podSelector": {"matchLabels": dict(pod_labels)},
        "policyTypes": ["Egress"],
        "egress": [{"to": list(peer_copies)}] if peer_copies else [],
    }
    if api_server_peers:
        spec["policyTypes"] = ["Ingress", "Egress"]
        spec["ingress"] = [{"from": [*peer_copies, *api_server_peers]}]
    return spec


def build_network_policy(namespace: str, name: str, api_server_peers: Sequence[Object]) -> Object:
    """Return the NetworkPolicy that isolates all pods that run on copies of one cluster's volumes.

    The policy is never deleted, because a pod may outlive the run that started it.
    """
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": get_network_policy_name_for_copies(name), "namespace": namespace},
        "spec": build_network_policy_spec({COPY_OF_LABEL: name}, (), api_server_peers),
    }


def parse_ip_address(host: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """Parse a host as an IP address. Return None if the host is a DNS name.

    Callers need the difference, because a pod's DNS settings can redirect a name but not an IP address.
    """
    try:
        return ipaddress.ip_address(host.strip("[]"))
    except ValueError:
        return None


def explain_why_isolation_would_fail(groups: Mapping[str, Mapping[str, t.Any]]) -> str:
    """Return why a test server on a volume copy cannot be isolated, or an empty string if it can.

    Isolation relies on disabling DNS in the test server's pod. That has no effect if raft knows a member by
    its IP address.

    :param groups: the raft groups in the format of the backup manifest, with the address of each node.
    """
    for group in groups.values():
        for node_id, address in group["nodes"].items():
            ip_address = parse_ip_address(str(address).rpartition(":")[0])
            if ip_address and not ip_address.is_loopback:
                return (
                    f"Raft node {node_id} is registered with the IP address {address} instead of a DNS name."
                    " The test server that verifies a volume copy is isolated by disabling its DNS. With an"
                    " IP address, it could still reach the running cluster and act as a duplicate member."
                )
    return ""
