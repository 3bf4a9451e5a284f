# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which NetworkPolicies open a server's unauthenticated ports, and whether a test is due. Pure."""

from __future__ import annotations

import hashlib
import ipaddress
import json
import typing as t
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from ...base.aliases import Object
from ...cluster import names
from ...cluster.model import Reason
from ...k8s.objects import get_annotations, get_exit_code
from ...k8s.selectors import matches_selector
from ...render import network
from ...server.profiles import Profile
from ..pods.pending_pods import has_ended

# Instead of a digest in the StatefulSet's annotation: the user has turned the NetworkPolicy off.
OPEN_NETWORK = "off"
CLIENT_ROLE, TARGET_ROLE = "network-client", "network-target"


def get_record(statefulset: Object | None) -> str | None:
    """Return the digest of the rules that have passed the test, or ``OPEN_NETWORK``, or else None."""
    return get_annotations(statefulset).get(names.NETWORK_TEST_ANNOTATION)


def has_target_ended(pod: Object, profile: Profile) -> bool:
    """Return whether this is the test's empty server, and has ended. The pod's phase shows that late."""
    is_ended = has_ended(pod) or get_exit_code(pod, profile.container_name) is not None
    return is_ended and pod["metadata"]["labels"].get(names.ROLE_LABEL) == TARGET_ROLE


def get_ipv4_address(pod: Object) -> str:
    """Return the pod's IPv4 address, which a dual-stack cluster may list second, or else its only address."""
    status = pod.get("status", {})
    addresses = [status.get("podIP", ""), *(each["ip"] for each in status.get("podIPs") or ())]
    return next((address for address in addresses if "." in address), addresses[0])


class PodInIpBlock(t.NamedTuple):
    """A pod that a NetworkPolicy admits by its address."""

    pod_name: str
    policy_name: str
    cidr: str


@dataclass(frozen=True)
class GuardedPorts:
    """The ports of a StatefulSet's pods that have no authentication, and the policies that decide on them."""

    statefulset: Object
    ports: tuple[int, ...]  # the server always listens on the first one
    policies: Sequence[Object]  # of the namespace

    @property
    def name(self) -> str:
        """The name of the StatefulSet, and of the NetworkPolicy that the collection creates for it."""
        return str(self.statefulset["metadata"]["name"])

    @property
    def own_policy(self) -> Object | None:
        """The collection's NetworkPolicy; None if it is missing."""
        return next((each for each in self.policies if each["metadata"]["name"] == self.name), None)

    @property
    def digest(self) -> str:
        """A value that changes with the own NetworkPolicy's UID, and with every rule for these ports."""
        rules = {each["metadata"]["uid"]: self._list_sources(each) for each in self.policies}
        own_uid = self.own_policy and self.own_policy["metadata"]["uid"]
        text = json.dumps([own_uid, {uid: found for uid, found in rules.items() if found}], sort_keys=True)
        return hashlib.sha256(text.encode()).hexdigest()[:16]

    @property
    def is_test_due(self) -> bool:
        """Whether today's rules have not passed a test, and the user has not accepted an open network."""
        return get_record(self.statefulset) not in (OPEN_NETWORK, self.digest)

    def list_admitting_policies(self, pod: Object) -> list[str]:
        """Return the names of the policies that admit this pod of the namespace by its labels."""
        return [
            policy["metadata"]["name"]
            for policy in self.policies
            if any(_is_selected(peer, pod) for peers in self._list_sources(policy) for peer in peers)
        ]

    def find_pod_in_ip_block(self, pods: Iterable[Object]) -> PodInIpBlock | None:
        """Return the first pod whose address an ``ipBlock`` admits. Host-network pods are skipped."""
        blocks = self.list_ip_blocks()
        for pod in (pod for pod in pods if not pod["spec"].get("hostNetwork") and not has_ended(pod)):
            for policy_name, block in blocks:
                if _is_in_block(get_ipv4_address(pod), block):
                    return PodInIpBlock(pod["metadata"]["name"], policy_name, block["cidr"])
        return None

    def list_ip_blocks(self) -> list[tuple[str, Object]]:
        """Return each ``ipBlock`` that opens a port to several addresses, with its policy's name."""
        return [
            (policy["metadata"]["name"], peer["ipBlock"])
            for policy in self.policies
            for peers in self._list_sources(policy)
            for peer in peers
            if "ipBlock" in peer and _parse_cidr(peer["ipBlock"]["cidr"]).num_addresses > 1
        ]

    def _list_sources(self, policy: Object) -> list[list[Object]]:
        """Return the peers of each rule that opens one of the ports. An empty peer stands for any source."""
        spec, template = policy["spec"], self.statefulset["spec"]["template"]
        is_test = (policy["metadata"].get("labels") or {}).get(names.ROLE_LABEL) == CLIENT_ROLE
        if is_test or not matches_selector(spec.get("podSelector") or {}, template["metadata"]["labels"]):
            return []
        numbers = {
            port.get("name"): port["containerPort"]
            for container in template["spec"]["containers"]
            for port in container.get("ports") or ()
        }
        return [
            rule.get("from") or [{}]
            for rule in (spec.get("ingress") or () if "Ingress" in spec["policyTypes"] else ())
            if any(self._is_guarded(entry, numbers) for entry in rule.get("ports") or [{}])
        ]

    def _is_guarded(self, entry: Object, number_by_name: Mapping[str, int]) -> bool:
        if entry.get("protocol", "TCP") != "TCP":
            return False
        if "port" not in entry:
            return True
        first = int(number_by_name.get(entry["port"], 0) if isinstance(entry["port"], str) else entry["port"])
        return any(first <= port <= int(entry.get("endPort", first)) for port in self.ports)


def _parse_cidr(cidr: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network:
    return ipaddress.ip_network(cidr, strict=False)


def _is_in_block(address: str, block: Object) -> bool:
    def is_in(cidr: str) -> bool:
        return bool(address) and ipaddress.ip_address(address) in _parse_cidr(cidr)

    return is_in(block["cidr"]) and not any(map(is_in, block.get("except") or ()))


def _is_selected(peer: Object, pod: Object) -> bool:
    namespace_labels = {"kubernetes.io/metadata.name": pod["metadata"]["namespace"]}
    return (
        "ipBlock" not in peer
        and matches_selector(peer.get("namespaceSelector") or {}, namespace_labels)
        and matches_selector(peer.get("podSelector") or {}, pod["metadata"]["labels"])
    )


def find_member_ports(profile: Profile, members: Object, policies: Sequence[Object]) -> GuardedPorts:
    """Return the members' gRPC port and the ports of their storage engine."""
    own_policy = GuardedPorts(members, (), policies).own_policy
    engine_ports = network.list_open_engine_ports(own_policy, profile)
    return GuardedPorts(members, (profile.grpc_port, *engine_ports), policies)


def choose_member_ports_to_test(profile: Profile, guarded: GuardedPorts, client: Object) -> tuple[int, ...]:
    """Return the ports on which the test pod must be blocked; none if the user has admitted it to all.

    If ``pc_clients`` includes the test pod, for example as a pod of the namespace, the HTTP port shows
    whether the policy is enforced.
    """
    candidates = [guarded.ports, *([(profile.http_port,)] if profile.http_port else [])]
    for ports in candidates:
        admitting = GuardedPorts(guarded.statefulset, ports, guarded.policies).list_admitting_policies(client)
        if guarded.name not in admitting:
            return ports
    return ()


def warn_if_test_is_due(guarded: GuardedPorts) -> list[Reason]:
    """Return a warning unless the rules for the ports have passed a test."""
    text = f"It is not known whether NetworkPolicy {guarded.name} keeps other pods away from its servers."
    return [Reason("policy_untested", text)] if guarded.is_test_due else []
