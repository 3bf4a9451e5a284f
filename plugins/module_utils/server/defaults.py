# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that a cluster must keep, and the server's defaults for them. This module does no I/O.

RobustMQ 0.4 has two defaults for some keys: one for a file without the table, and one for a file that has the
table but not the key. Adding any key to a table can therefore change other keys. In every release from v0.4.4
to v0.4.11, the two defaults differ in ``[runtime]`` and ``[storage_runtime]``, as listed here. They agree in
the other tables that this collection renders: ``[meta_runtime]``, ``[log]`` and ``[admin]``.
"""

from __future__ import annotations

import typing as t
from collections.abc import Container, Mapping

from ..base.untrusted import parse_non_negative_int
from .profiles import Profile, Version

Settings = dict[str, int]  # "table.key" -> value
Config = Mapping[str, t.Any]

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


def build_new_cluster_settings(profile: Profile, user_config: Config | None = None) -> Settings:
    """Return the storage, topic and raft settings for a new cluster.

    The result is empty if the server has no message storage engine. If topics have only one replica, the node
    heartbeat timeout is disabled, because no other node could take over a shard (see
    ``render/node_address``).

    :param user_config: the configuration that the user supplied, if any.
    """
    if profile.engine_port is None:
        return {}
    is_replicated = (
        user_config is not None
        and read_settings_from_config(profile, user_config).get(TOPIC_REPLICAS_KEY, 1) > 1
    )
    return {
        ENGINE_PORT_KEY: profile.engine_port,
        TOPIC_PARTITIONS_KEY: 1,
        TOPIC_REPLICAS_KEY: 1,
        NODE_TIMEOUT_KEY: DEFAULT_NODE_TIMEOUT_MS if is_replicated else DISABLED_NODE_TIMEOUT_MS,
        **dict.fromkeys(RAFT_GROUP_COUNT_KEYS, 1),
    }


def is_shard_failover_enabled(settings: Settings) -> bool:
    """Return whether the server removes a node that is down, and gives its shards to other replicas."""
    return settings.get(NODE_TIMEOUT_KEY, DEFAULT_NODE_TIMEOUT_MS) < DISABLED_NODE_TIMEOUT_MS


def resolve_effective_settings(
    profile: Profile, config: Config, version: Version | None, env: Mapping[str, str] | None = None
) -> Settings:
    """Return the values that the server uses with this configuration.

    :param version: the server's version; None means the newest known release.
    :param env: the container's environment variables. They override only keys that are in the file.
    """
    settings = build_new_cluster_settings(profile)
    if not settings:
        return settings

    settings[NODE_TIMEOUT_KEY] = DEFAULT_NODE_TIMEOUT_MS
    if "storage_runtime" not in config:
        settings[ENGINE_PORT_KEY] = ENGINE_PORT_WITHOUT_TABLE
    if version is None or version >= TOPIC_SETTINGS_MIN_VERSION:
        if "runtime" not in config:
            settings |= {TOPIC_PARTITIONS_KEY: 3, TOPIC_REPLICAS_KEY: 2}
        elif version is not None and version < SINGLE_REPLICA_DEFAULT_MIN_VERSION:
            settings[TOPIC_REPLICAS_KEY] = 2

    for path, value in read_settings_from_config(profile, config).items():
        override = parse_non_negative_int((env or {}).get(profile.build_env_var_name(path), ""))
        settings[path] = value if override is None else override
    return settings


def read_settings_from_config(profile: Profile, config: Config) -> Settings:
    """Return the storage, topic and raft settings that are set in ``config``, without any defaults."""
    settings = {}
    for path in build_new_cluster_settings(profile):
        table_name, key = path.split(".")
        table = config.get(table_name)
        if isinstance(table, Mapping) and isinstance(table.get(key), int):
            settings[path] = table[key]
    return settings


def to_toml_tables(settings: Settings) -> dict[str, t.Any]:
    """Return the ``table.key`` settings as nested TOML tables."""
    tables: dict[str, t.Any] = {}
    for path, value in settings.items():
        table_name, key = path.split(".")
        tables.setdefault(table_name, {})[key] = value
    return tables


def omit_settings(config: Config, paths: Container[str]) -> dict[str, t.Any]:
    """Return a copy of the configuration without the given ``table.key`` settings. Empty tables are kept."""
    return {
        name: {key: value for key, value in table.items() if f"{name}.{key}" not in paths}
        if isinstance(table, Mapping)
        else table
        for name, table in config.items()
    }
