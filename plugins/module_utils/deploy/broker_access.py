# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a broker needs to connect to a cluster. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..k8s.api_server_peers import find_api_server_peers
from ..server.defaults import ENGINE_PORT_KEY
from ..server.profiles import Profile
from . import bootstrap, preserved_settings
from .preserved_settings import MemberConfig

FIRST_BROKER_ID = 101  # lower ids are left to members, including those that ``scale`` adds later
LAST_BROKER_ID = 2**31 - 1  # the largest node id of the Kafka protocol


def build_connection_info(
    profile: Profile, member: MemberConfig, policy: Object | None, policy_known: bool
) -> Object:
    """Return the value of the result key ``broker``.

    :param policy: the members' NetworkPolicy; None if there is none, or if ``policy_known`` is False.
    """
    config = preserved_settings.parse_config(profile, member.files)
    listed: t.Any = config
    for key in profile.peers_config_key:
        listed = listed.get(key) if isinstance(listed, dict) else None
    peers = listed.items() if isinstance(listed, dict) else ()
    addresses = {key: str(address) for key, address in peers if key != bootstrap.JOIN_GUARD_PEER_ID}

    found = {
        "cluster_name": str(config.get("cluster_name", "")) or None,
        "meta_addrs": addresses,
        "ids": {"first": max(FIRST_BROKER_ID, len(addresses) + 1), "last": LAST_BROKER_ID},
        "client_labels": _find_client_labels(policy, profile) if policy_known else None,
        "ports": {
            "grpc": profile.grpc_port,
            "http": profile.http_port,
            "engine": preserved_settings.get_effective_settings(profile, member).get(ENGINE_PORT_KEY),
        },
    }
    return {**found, "summary": _format_summary(found)}


def _find_client_labels(policy: Object | None, profile: Profile) -> dict[str, str] | None:
    """Return pod labels that get a broker through the policy; None if labels alone do not."""
    if policy is None:
        return {}
    not_clients = [{"podSelector": policy["spec"].get("podSelector")}, *find_api_server_peers(policy, ())]
    found = []
    for rule in policy["spec"].get("ingress") or ():
        ports = [each.get("port") for each in rule.get("ports") or ()]
        if not ports or profile.grpc_port in ports or "grpc" in ports:
            found += [each for each in rule.get("from") or [{"podSelector": {}}] if each not in not_clients]
    for source in found:
        selector = source.get("podSelector")
        if selector is not None and not selector.get("matchExpressions"):
            return dict(selector.get("matchLabels") or {})
    return None


def _format_summary(broker: Object) -> str:
    labels = broker["client_labels"]
    label_text = "unknown" if labels is None else ",".join(f"{k}={v}" for k, v in labels.items()) or "any"
    ports = ", ".join(f"{name} {port}" for name, port in broker["ports"].items() if port)
    addresses = " ".join(f"{key}={address}" for key, address in broker["meta_addrs"].items())
    return (
        f"for brokers: cluster_name {broker['cluster_name'] or 'unknown'}; broker_id from"
        f" {broker['ids']['first']}; pod labels {label_text}; ports {ports};"
        f" meta_addrs {addresses or 'unknown'}"
    )
