# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what ``blocked_proxy`` needs to explain a blocked pod proxy. Every read is optional."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence

from ...base.aliases import Object
from ...base.errors import PcError
from ...k8s.client import Kube
from ...k8s.lookups import list_api_server_cidrs
from .. import names
from ..model import Member, Node, Observation, Reason
from . import blocked_proxy
from .blocked_proxy import PolicyFacts

CILIUM_API_GROUP = "cilium.io"


def diagnose_silent_members(
    kube: Kube, statefulset: Object, members: Sequence[Member], nodes: Mapping[str, Node]
) -> Reason | None:
    """Return a problem if a NetworkPolicy probably hides the members. Otherwise no request is sent."""
    if not any(blocked_proxy.has_failed_with(member, *blocked_proxy.SILENT_CODES) for member in members):
        return None
    namespace, routes = statefulset["metadata"]["namespace"], kube.pod_router.routes
    problems = routes.list_unreachable_pods(namespace)
    pods = blocked_proxy.find_possibly_blocked_pods(members, nodes, problems)
    if not pods:
        problems = routes.list_unreachable_pods(namespace, only_lasting=True)
        pods = blocked_proxy.find_rejecting_pods(members, problems, kube.now())
    if not pods:
        return None
    return blocked_proxy.explain_silent_pods(pods, problems[pods[0]], _read_facts(kube, statefulset, True))


def check_network_policy(kube: Kube, statefulset: Object, observation: Observation) -> list[Reason]:
    """Return a warning if the observation needed port-forwards, or the policy's addresses are out of date."""
    if observation.blocked_proxy:
        return []
    namespace, needs_port_forward = (
        statefulset["metadata"]["namespace"],
        kube.pod_router.routes.needs_port_forward,
    )
    forwarded_pods = [
        member.pod.name
        for member in observation.members
        if member.pod and needs_port_forward.get((namespace, member.pod.name))
    ]
    facts = _read_facts(kube, statefulset, is_blocked=bool(forwarded_pods))
    warning = blocked_proxy.warn_about_policy(forwarded_pods, facts)
    return [warning] if warning else []


def _read_facts(kube: Kube, statefulset: Object, is_blocked: bool) -> PolicyFacts:
    """Read the policies and the API server's addresses. Read less if the proxy is not blocked."""
    name, namespace = statefulset["metadata"]["name"], statefulset["metadata"]["namespace"]
    labels = statefulset["spec"]["template"]["metadata"].get("labels") or {}
    facts = PolicyFacts(name, namespace, None)

    policies: list[Object] | None = None
    if is_blocked:
        with contextlib.suppress(PcError):
            policies = kube.list_objects("NetworkPolicy", namespace).items
        with contextlib.suppress(PcError):
            facts = facts._replace(has_cilium=kube.has_api_group(CILIUM_API_GROUP))
    if policies is None:
        with contextlib.suppress(PcError):
            policies = [policy] if (policy := kube.get("NetworkPolicy", name, namespace)) else []
    if policies is not None:
        restricting = (policy for policy in policies if blocked_proxy.restricts_ingress(policy, labels))
        facts = facts._replace(policies=tuple(restricting))
    if facts.policies:
        with contextlib.suppress(PcError):
            facts = facts._replace(endpoint_cidrs=list_api_server_cidrs(kube))
    return facts


def find_monitoring_policy(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Return the scraper's NetworkPolicy in a list, which is empty if the cluster has no such policy.

    Delete it with the members' policy: alone, it would block raft and the brokers. Its owner reference is not
    enough for that, because tools such as Velero drop the reference.
    """
    policy = kube.get("NetworkPolicy", f"{name}-{names.MONITORING_POLICY_SUFFIX}", namespace)
    return [policy] if policy and names.is_monitoring_object(policy, name) else []
