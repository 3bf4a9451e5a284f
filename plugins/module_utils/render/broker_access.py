# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the settings that a broker needs to connect to a cluster. Does no I/O."""

from __future__ import annotations

import typing as t

from ..base.aliases import Object
from ..cluster.broker.broker_names import BROKER_ID
from ..cluster.names import JOIN_GUARD_PEER_ID
from ..k8s.api_server_peers import find_api_server_policy_peers
from ..server.defaults import ENGINE_PORT_KEY
from ..server.profiles import Profile
from . import preserved_settings
from .preserved_settings import MemberConfig

LAST_BROKER_ID = 2**31 - 1  # the largest node id of the Kafka protocol


def build_connection_info(profile: Profile, member: MemberConfig, policy: Object | None) -> Object:
    """Return the broker connection settings for the result key ``broker``.

    :param policy: the members' NetworkPolicy; None if there is none.
    """
    config = preserved_settings.parse_config(profile, member.files)
    peer_table: t.Any = config
    for key in profile.peers_config_key:
        peer_table = peer_table.get(key) if isinstance(peer_table, dict) else None
    peers = peer_table.items() if isinstance(peer_table, dict) else ()
    addresses = {key: str(address) for key, address in peers if key != JOIN_GUARD_PEER_ID}

    info = {
        "cluster_name": str(config.get("cluster_name", "")) or None,
        "meta_addrs": addresses,
        "ids": {"first": max(BROKER_ID, len(addresses) + 1), "last": LAST_BROKER_ID},
        "client_labels": _find_allowed_client_pod_labels(policy, profile),
        "ports": {
            "grpc": profile.grpc_port,
            "http": profile.http_port,
            "engine": preserved_settings.get_effective_settings(profile, member).get(ENGINE_PORT_KEY),
        },
    }
    return {**info, "summary": _format_connection_summary(info)}


def _find_allowed_client_pod_labels(policy: Object | None, profile: Profile) -> dict[str, str] | None:
    """Return the labels that a broker pod needs so that the NetworkPolicy lets it connect.

    An empty result means that no labels are needed. None means that no set of labels is enough.
    """
    if policy is None:
        return {}
    non_client_sources = [
        {"podSelector": policy["spec"].get("podSelector")},
        *find_api_server_policy_peers(policy, ()),
    ]
    client_sources = []
    for rule in policy["spec"].get("ingress") or ():
        ports = [entry.get("port") for entry in rule.get("ports") or ()]
        if not ports or profile.grpc_port in ports or "grpc" in ports:
            client_sources += [
                entry
                for entry in rule.get("from") or [{"podSelector": {}}]
                if entry not in non_client_sources
            ]
    for source in client_sources:
        selector = source.get("podSelector")
        if selector is not None and not selector.get("matchExpressions"):
            return dict(selector.get("matchLabels") or {})
    return None


def _format_connection_summary(broker: Object) -> str:
    labels = broker["client_labels"]
    label_text = (
        "unknown" if labels is None else ",".join(f"{key}={value}" for key, value in labels.items()) or "any"
    )
    ports = ", ".join(f"{name} {port}" for name, port in broker["ports"].items() if port)
    addresses = " ".join(f"{key}={address}" for key, address in broker["meta_addrs"].items())
    return (
        f"for brokers: cluster_name {broker['cluster_name'] or 'unknown'}; broker_id from"
        f" {broker['ids']['first']}; pod labels {label_text}; members' ports {ports};"
        f" meta_addrs {addresses or 'unknown'}"
    )
