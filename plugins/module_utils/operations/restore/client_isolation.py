# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the NetworkPolicy that blocks clients during a restore, and describes which clients it misses."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ...base.aliases import Object
from ...cluster.names import DEFAULT_SCRAPER_PEER, MONITORING_POLICY_SUFFIX, OPENSHIFT_SCRAPER_PEER
from ...k8s.api_server_peers import (
    ApiServerSource,
    build_api_server_policy_peers,
    find_api_server_policy_peers,
    get_peer_cidr,
)
from ...k8s.selectors import matches_selector
from ...records.journal import RestoreJournal
from ...records.names import get_restore_journal_config_map_name


def build_temporary_network_policy(
    journal: RestoreJournal, member_labels: Mapping[str, str], api_server_cidrs: Iterable[ApiServerSource]
) -> Object:
    """Return a NetworkPolicy that lets only the members and the API server connect to the members.

    A restore uses this policy to block clients if the cluster has no NetworkPolicy of its own.
    """
    sources = [
        {"podSelector": {"matchLabels": dict(member_labels)}},
        *build_api_server_policy_peers(api_server_cidrs),
    ]

    spec = {
        "podSelector": {"matchLabels": dict(member_labels)},
        "policyTypes": ["Ingress"],
        "ingress": [{"from": sources}],
    }
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": journal.build_metadata(),
        "spec": spec,
    }


def describe_cidrs_not_blocked(policy: Object, api_server_cidrs: Collection[ApiServerSource]) -> str:
    """Return a phrase that lists the CIDRs from which clients can still connect during a restore.

    The restore leaves a CIDR in the NetworkPolicy if the API server might connect from that CIDR. The phrase
    omits the CIDRs that are known to be the API server's. Return an empty string if no CIDR is left.
    """
    cidrs = map(get_peer_cidr, find_api_server_policy_peers(policy, api_server_cidrs))
    unknown_cidrs = [cidr for cidr in cidrs if cidr and cidr not in api_server_cidrs]
    return f"clients that connect from {', '.join(unknown_cidrs)}" if unknown_cidrs else ""


def describe_other_ingress_policies(
    policies: Iterable[Object], cluster_name: str, member_labels: Mapping[str, str]
) -> str:
    """Return a phrase that lists the other NetworkPolicies which let clients connect to the members.

    NetworkPolicies are additive, so the restore cannot block what another policy allows. Return an empty
    string if there is no such policy.
    """
    policy_names = []
    for policy in policies:
        name, spec = policy["metadata"]["name"], policy["spec"]
        if name in (cluster_name, get_restore_journal_config_map_name(cluster_name)) or not spec.get(
            "ingress"
        ):
            continue
        default_peers = ([DEFAULT_SCRAPER_PEER], [DEFAULT_SCRAPER_PEER, OPENSHIFT_SCRAPER_PEER])
        admits_only_prometheus = all(rule.get("from") in default_peers for rule in spec["ingress"])
        if name == f"{cluster_name}-{MONITORING_POLICY_SUFFIX}" and admits_only_prometheus:
            continue  # a scraper writes nothing
        if matches_selector(spec.get("podSelector") or {}, member_labels):
            policy_names.append(name)
    return f"clients allowed by NetworkPolicy {', '.join(sorted(policy_names))}" if policy_names else ""
