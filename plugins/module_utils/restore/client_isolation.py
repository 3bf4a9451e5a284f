# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps clients away while a cluster is restored, and tells who may get in all the same."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.names import restore_config_map_name
from ..k8s.api_server_peers import build_api_server_peers, find_api_server_peers, get_peer_cidr
from ..k8s.selectors import matches_selector
from .journal import Journal
from .journal import build_restore_labels as journal_labels


def build_temporary_network_policy(
    journal: Journal, own: t.Mapping[str, str], api_servers: t.Iterable[str]
) -> Object:
    """A policy for as long as the restore lasts, where the cluster has none."""
    sources = [{"podSelector": {"matchLabels": dict(own)}}, *build_api_server_peers(api_servers)]

    meta = {
        "name": restore_config_map_name(journal.name),
        "namespace": journal.namespace,
        "labels": journal_labels(journal.name, journal.backup),
    }
    spec = {
        "podSelector": {"matchLabels": dict(own)},
        "policyTypes": ["Ingress"],
        "ingress": [{"from": sources}],
    }
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": meta,
        "spec": spec,
    }


def describe_allowed_cidrs(policy: Object, servers: t.Container[str]) -> str:
    """Who still gets in by a narrowed policy, in words: addresses of which nobody knows whose they are; empty
    where there are none.
    """
    cidrs = map(get_peer_cidr, find_api_server_peers(policy, servers))
    unknown = [cidr for cidr in cidrs if cidr and cidr not in servers]
    return f"whoever comes from {', '.join(unknown)}" if unknown else ""


def describe_other_ingress_policies(
    policies: t.Iterable[Object], name: str, members: t.Mapping[str, str]
) -> str:
    """Other policies that let somebody in to the members, in words: what one of them allows none forbids.

    :param members: their labels.
    """
    found = []
    for each in policies:
        called, spec = each["metadata"]["name"], each["spec"]
        if called in (name, restore_config_map_name(name)) or not spec.get("ingress"):
            continue
        if matches_selector(spec.get("podSelector") or {}, members):
            found.append(called)
    return f"whom NetworkPolicy {', '.join(sorted(found))} allows" if found else ""
