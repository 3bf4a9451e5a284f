# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes that a NetworkPolicy blocks the API server's pod proxy, and explains that. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Container, Mapping, Sequence

from ...base.aliases import Object
from ...k8s.api_server_peers import list_unadmitted_cidrs, read_recorded_cidrs
from ...k8s.selectors import matches_selector
from ..model import Member, Node, Pod, Reason

BLOCKED_PROXY_CODES = ("proxy_blocked", "policy_stale")
# A policy that drops packets causes the first code, and one that rejects them causes the second.
SILENT_CODES = ("no_answer", "port_closed")
PORT_OPENING_SECONDS = 10.0  # a server may open its other ports after the one that the probe checks


class PolicyFacts(t.NamedTuple):
    """What is known about the NetworkPolicies of one cluster's members."""

    cluster_name: str  # also the name of the NetworkPolicy that ``deploy`` creates
    namespace: str
    # The policies that restrict ingress to the members. None if this account may not read policies.
    policies: tuple[Object, ...] | None
    endpoint_cidrs: tuple[str, ...] = ()  # the API server's addresses; empty if unknown
    has_cilium: bool = False


def find_blocked_proxy_code(reasons: Sequence[Reason]) -> str:
    """Return the code of the first reason if that is a blocked pod proxy; otherwise an empty string."""
    return reasons[0].code if reasons and reasons[0].code in BLOCKED_PROXY_CODES else ""


def restricts_ingress(policy: Object, pod_labels: Mapping[str, str]) -> bool:
    """Return whether a NetworkPolicy limits the connections to pods with these labels."""
    spec = policy["spec"]
    return "Ingress" in (spec.get("policyTypes") or ["Ingress"]) and matches_selector(
        spec.get("podSelector") or {}, pod_labels
    )


def find_possibly_blocked_pods(
    members: Sequence[Member], nodes: Mapping[str, Node], unverified_pods: Container[str]
) -> list[str]:
    """Return the Ready pods whose silence points to a NetworkPolicy; empty if it points elsewhere.

    A policy blocks all members alike, except that it never applies to traffic from a pod's own node. So
    members may answer only on one control plane node, and the silent members must not be a minority.

    :param unverified_pods: the pods for which no port-forward has shown that the server itself is at fault.
    """
    silent: list[Pod] = []
    answering: list[Pod] = []
    for member in members:
        pod = member.pod
        if pod is None or pod.terminating or not pod.container_running:
            continue
        node = nodes.get(pod.node)
        if _has_answered(member):
            answering.append(pod)
        elif pod.ready and pod.name in unverified_pods and (node is None or node.ready):
            silent.append(pod)

    answering_nodes = {pod.node for pod in answering}
    if len(answering_nodes) > 1 or len(answering) > len(silent):
        return []
    for name in answering_nodes:
        if name not in nodes or not nodes[name].is_control_plane or any(pod.node == name for pod in silent):
            return []
    return [pod.name for pod in silent]


def find_rejecting_pods(members: Sequence[Member], unreachable_pods: Container[str], now: float) -> list[str]:
    """Return the pods that stay Ready although they keep rejecting the pod proxy's connections.

    This points to a policy even if other members answer. A policy is enforced a moment after a pod starts,
    and the API server keeps using the connections that it has opened before.

    :param unreachable_pods: the pods that have failed repeatedly, while no port-forward could be used.
    """
    return [
        pod.name
        for member in members
        if (pod := member.pod) and pod.name in unreachable_pods
        if pod.container_running and not pod.terminating
        if pod.ready_since is not None and now - pod.ready_since >= PORT_OPENING_SECONDS
        if has_failed_with(member, "port_closed")
    ]


def has_failed_with(member: Member, *codes: str) -> bool:
    """Return whether a query of the member has failed with one of these reason codes."""
    return any(result.reason in codes for result in (member.raft_error, member.ready, member.alive))


def _has_answered(member: Member) -> bool:
    """Return whether anything but silence or a rejected connection came back from the member."""
    results = (member.raft_error, member.ready, member.alive)
    return member.raft is not None or any(
        result.ok is not None and result.reason not in SILENT_CODES for result in results
    )


def explain_silent_pods(pods: Sequence[str], port_forward_problem: str, facts: PolicyFacts) -> Reason | None:
    """Return the problem to report for Ready pods that do not answer; None if no policy applies to them."""
    if facts.policies == ():
        return None
    text = (
        f"The API server's pod proxy gets no answer from {_format_pods(pods)}, although Kubernetes reports"
        f" {'that pod' if len(pods) == 1 else 'those pods'} as Ready. {_describe_cause(facts)} The fallback,"
        f" a port-forward, could not be used either: {port_forward_problem}."
    )
    return Reason("policy_stale" if _list_new_addresses(facts) else "proxy_blocked", text)


def warn_about_policy(forwarded_pods: Sequence[str], facts: PolicyFacts) -> Reason | None:
    """Return a warning if members answer only through a port-forward, or the policy's addresses are stale."""
    new_addresses = _list_new_addresses(facts)
    if forwarded_pods:
        text = (
            f"The API server's pod proxy gets no answer from {_format_pods(forwarded_pods)}, so a"
            f" port-forward was used instead. {_describe_cause(facts)} The playbooks still work, but only"
            " for accounts that have the pods/portforward permission."
        )
        return Reason("policy_stale" if new_addresses else "proxy_blocked", text)
    if new_addresses:
        text = (
            f"{_describe_stale_addresses(facts)} If NetworkPolicies are enforced, the API server's pod proxy"
            " cannot reach the members."
        )
        return Reason("policy_stale", text)
    return None


def _format_pods(pods: Sequence[str]) -> str:
    return f"{'pod' if len(pods) == 1 else 'pods'} {', '.join(pods)}"


def _find_own_policy(facts: PolicyFacts) -> Object | None:
    policies = facts.policies or ()
    return next((policy for policy in policies if policy["metadata"]["name"] == facts.cluster_name), None)


def _list_new_addresses(facts: PolicyFacts) -> list[str]:
    policy = _find_own_policy(facts)
    return list_unadmitted_cidrs(policy, facts.endpoint_cidrs) if policy else []


def _describe_stale_addresses(facts: PolicyFacts) -> str:
    return (
        f"NetworkPolicy {facts.cluster_name} in namespace {facts.namespace} is out of date: it admits the API"
        f" server from {', '.join(read_recorded_cidrs(_find_own_policy(facts) or {}))}, but the API server"
        f" now has the address {', '.join(_list_new_addresses(facts))}."
    )


def _describe_cause(facts: PolicyFacts) -> str:
    if _list_new_addresses(facts):
        return _describe_stale_addresses(facts)
    if facts.policies == ():
        return (
            "No NetworkPolicy for the members was found, so a firewall probably blocks traffic from the API"
            " server to the pods."
        )

    names = sorted(policy["metadata"]["name"] for policy in facts.policies or ()) or [facts.cluster_name]
    text = f"NetworkPolicy {' or '.join(names)} in namespace {facts.namespace} probably blocks the proxy."
    if cidrs := read_recorded_cidrs(_find_own_policy(facts) or {}):
        text += f" NetworkPolicy {facts.cluster_name} expects the API server at {', '.join(cidrs)}."
    if facts.has_cilium:
        text += " This cluster runs Cilium, where a CIDR matches a node only with policyCIDRMatchMode=nodes."
    return text
