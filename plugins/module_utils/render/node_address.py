# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether members register their DNS name or their pod's IP address with the server. Does no I/O.

RobustMQ 0.4 sends cache updates to the first address that it knows for a node, so a member with a new IP
address never learns of new topics. A DNS name avoids that, but exposes a second fault: a node that returns
after its heartbeat timeout resets the shards that only it stores. DNS names are therefore used only if nodes
do not time out, or if topics have several replicas.

A name that resolves only once the storage engine runs would avoid the second fault. But readiness would then
need a quorum, and ``OrderedReady`` creates the second pod only after the first is Ready.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ..cluster.model import Reason
from ..server import defaults
from ..server.defaults import NODE_TIMEOUT_KEY, TOPIC_REPLICAS_KEY, Settings
from ..server.profiles import Profile
from . import preserved_settings
from .preserved_settings import ConfigFiles, MemberConfig
from .settings import ClusterSpec

# An environment variable can only override a key that is in the configuration file. With this value, the
# server does not start unless the variable is set.
ADDRESS_PLACEHOLDER = False

ServerConfig = Mapping[str, t.Any]


def is_configured_for_dns_names(profile: Profile, config: ServerConfig) -> bool:
    """Return whether this configuration makes each member register its DNS name."""
    return (
        bool(profile.advertised_address_key)
        and config.get(profile.advertised_address_key) is ADDRESS_PLACEHOLDER
    )


def can_safely_register_dns_names(settings: Settings, is_replicated: bool = True) -> bool:
    """Return whether members can register their DNS names without the risk of losing messages.

    A member that returns under the same name after its node timeout resets the shards that only it stores.
    DNS names are therefore safe if nodes never time out, or if topics have several replicas.

    :param is_replicated: False if existing topics may have fewer replicas than the settings specify.
    """
    return not defaults.is_shard_failover_enabled(settings) or (
        is_replicated and settings.get(TOPIC_REPLICAS_KEY, 1) > 1
    )


def build_dns_name_env_var(cluster: ClusterSpec, files: ConfigFiles) -> dict[str, str]:
    """Return the environment variable that gives each member its own DNS name.

    The result is empty if the configuration files do not use DNS names.
    """
    profile = cluster.profile
    if not is_configured_for_dns_names(profile, preserved_settings.parse_config(profile, files)):
        return {}
    domain = f"{cluster.headless_service_name}.{cluster.namespace}.svc.{cluster.domain}"
    # Kubernetes expands the id, which is the pod's ordinal. The server needs a TOML string.
    host = f"{cluster.name}-$({profile.node_id_env_var}).{domain}"
    return {profile.advertised_address_env_var: f'"{host}"'}


def list_unsafe_restart_warnings(
    profile: Profile, member: MemberConfig, has_single_copies: bool
) -> list[Reason]:
    """Return a warning if restarting a member can stop message delivery or lose stored messages.

    :param has_single_copies: some message shards are stored on only one member.
    """
    settings = preserved_settings.get_effective_settings(profile, member)
    if not settings:
        return []
    if profile.advertised_address_key not in preserved_settings.parse_config(profile, member.files):
        text = (
            "Members register their pod's IP address instead of a DNS name. When a member's pod is"
            " replaced, that address changes, and brokers may stop delivering messages."
        )
    elif has_single_copies and defaults.is_shard_failover_enabled(settings):
        text = (
            f"If a member is down for more than {settings[NODE_TIMEOUT_KEY] // 1000} s (the heartbeat"
            " timeout), it can lose the messages that have no replica on another member."
        )
    else:
        return []
    return [Reason("restart_unsafe", text)]
