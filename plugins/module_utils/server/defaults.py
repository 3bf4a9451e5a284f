# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that a cluster must keep, and the value that the server uses when its file omits one. Pure.

RobustMQ 0.4 has two defaults for some keys: one for a file without the table, and one for a file that has the
table but not the key. Adding any key to a table can therefore change other keys. In every release from v0.4.4
to v0.4.11, the two defaults differ in ``[runtime]`` and ``[storage_runtime]``, as listed here. They agree in
the other tables that this collection renders: ``[meta_runtime]``, ``[log]`` and ``[admin]``.
"""

from __future__ import annotations

import typing as t

from ..untrusted import parse_non_negative_int
from .profiles import Profile, Version

Settings = dict[str, int]  # "table.key" -> value
Config = t.Mapping[str, t.Any]

ENGINE_PORT_KEY = "storage_runtime.tcp_port"
TOPIC_REPLICAS_KEY = "runtime.default_topic_replica_num"
TOPIC_PARTITIONS_KEY = "runtime.default_topic_partition_num"
NODE_TIMEOUT_KEY = "meta_runtime.heartbeat_timeout_ms"
RAFT_GROUP_COUNT_KEYS = ("meta_runtime.offset_raft_group_num", "meta_runtime.data_raft_group_num")

ENGINE_PORT_WITHOUT_TABLE = 1778
TOPIC_SETTINGS_MIN_VERSION = (0, 4, 5)  # earlier releases use one replica and one partition
SINGLE_REPLICA_DEFAULT_MIN_VERSION = (0, 4, 8)
DEFAULT_NODE_TIMEOUT_MS = 30_000
DISABLED_NODE_TIMEOUT_MS = 10**12  # 31 years; the server has no value that turns the timeout off


def build_new_cluster_settings(profile: Profile, own: Config | None = None) -> Settings:
    """Return the values that a new cluster gets; empty for a server without a storage engine.

    With one replica, no other node can take over a shard, so nodes do not time out (``deploy/node_address``).

    :param own: the user's configuration.
    """
    if profile.engine_port is None:
        return {}
    is_replicated = own is not None and read_explicit_settings(profile, own).get(TOPIC_REPLICAS_KEY, 1) > 1
    return {
        ENGINE_PORT_KEY: profile.engine_port,
        TOPIC_PARTITIONS_KEY: 1,
        TOPIC_REPLICAS_KEY: 1,
        NODE_TIMEOUT_KEY: DEFAULT_NODE_TIMEOUT_MS if is_replicated else DISABLED_NODE_TIMEOUT_MS,
        **dict.fromkeys(RAFT_GROUP_COUNT_KEYS, 1),
    }


def has_failover(settings: Settings) -> bool:
    """Return whether the server removes a node that is down, and gives its shards to other replicas."""
    return settings.get(NODE_TIMEOUT_KEY, DEFAULT_NODE_TIMEOUT_MS) < DISABLED_NODE_TIMEOUT_MS


def resolve_effective_settings(
    profile: Profile, config: Config, version: Version | None, env: t.Mapping[str, str] | None = None
) -> Settings:
    """Return the values that the server uses with this configuration.

    :param version: of the server; None stands for the newest known release.
    :param env: the container's variables. A variable overrides a key only if the file has that key.
    """
    found = build_new_cluster_settings(profile)
    if not found:
        return found

    found[NODE_TIMEOUT_KEY] = DEFAULT_NODE_TIMEOUT_MS
    if "storage_runtime" not in config:
        found[ENGINE_PORT_KEY] = ENGINE_PORT_WITHOUT_TABLE
    if version is None or version >= TOPIC_SETTINGS_MIN_VERSION:
        if "runtime" not in config:
            found |= {TOPIC_PARTITIONS_KEY: 3, TOPIC_REPLICAS_KEY: 2}
        elif version is not None and version < SINGLE_REPLICA_DEFAULT_MIN_VERSION:
            found[TOPIC_REPLICAS_KEY] = 2

    for path, value in read_explicit_settings(profile, config).items():
        override = parse_non_negative_int((env or {}).get(profile.build_env_var_name(path), ""))
        found[path] = value if override is None else override
    return found


def read_explicit_settings(profile: Profile, config: Config) -> Settings:
    """Return the settings that the configuration itself contains."""
    found = {}
    for path in build_new_cluster_settings(profile):
        name, key = path.split(".")
        table = config.get(name)
        if isinstance(table, t.Mapping) and isinstance(table.get(key), int):
            found[path] = table[key]
    return found


def to_toml_tables(settings: Settings) -> dict[str, t.Any]:
    """Return the settings as tables of a configuration."""
    tables: dict[str, t.Any] = {}
    for path, value in settings.items():
        name, key = path.split(".")
        tables.setdefault(name, {})[key] = value
    return tables


def omit_settings(config: Config, paths: t.Container[str]) -> dict[str, t.Any]:
    """Return the configuration without these settings; their tables stay."""
    return {
        name: {key: value for key, value in table.items() if f"{name}.{key}" not in paths}
        if isinstance(table, t.Mapping)
        else table
        for name, table in config.items()
    }
