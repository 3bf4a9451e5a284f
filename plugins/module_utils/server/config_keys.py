# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of the server's configuration file, with their types and the releases that support them.

The server silently ignores an unknown key, so a setting for another release would be lost without a warning.
The tables come from RobustMQ's source at every release from v0.4.4 to v0.4.11. The tests compare them with a
recorded list. Only code that reads or writes a configuration needs this module.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass

from .profiles import Profile, Version

FREE_FORM_TABLE: t.Any = object()  # a table whose keys the user chooses
STRING_LIST: t.Any = object()  # a list of strings


@dataclass(frozen=True)
class ConfigKey:
    """A configuration key, or a table of keys, and the range of releases that support it."""

    value_type: t.Any  # the type of the value, or the keys of the table
    added_in: Version | None = None  # the first release with the key; None: the oldest known release
    removed_in: Version | None = None  # the first release without the key; None: not removed so far
    is_read_by_server: bool = True  # the server's own template has some keys that the server never reads

    def is_supported_by(self, version: Version | None) -> bool:
        """Return whether a release has this key. An unknown release (None) is assumed to have it."""
        if version is None:
            return True
        was_added = self.added_in is None or version >= self.added_in
        was_removed = self.removed_in is not None and version >= self.removed_in
        return was_added and not was_removed

    def describe_supported_versions(self) -> str:
        """Return the releases that have this key as text, such as ``since 0.4.8 and before 0.4.10``."""
        bounds = []
        if self.added_in:
            bounds.append(f"since {format_version(self.added_in)}")
        if self.removed_in:
            bounds.append(f"before {format_version(self.removed_in)}")
        return " and ".join(bounds) or "every release"


def format_version(version: Version) -> str:
    """Return the version as text, such as ``0.4.11``."""
    return ".".join(map(str, version))


def to_config_key(entry: t.Any) -> ConfigKey:
    """Return the entry as a ConfigKey.

    An entry that is only a type or a dict has no version limits, so every release supports that key.
    """
    return entry if isinstance(entry, ConfigKey) else ConfigKey(entry)


PLACEMENT_CENTER_KEYS: dict[str, t.Any] = {
    "cluster_name": str,
    "node": {"node_id": int, "nodes": FREE_FORM_TABLE},
    "network": {"local_ip": str, "grpc_port": int, "http_port": int, "grpc_max_decoding_message_size": int},
    "system": {"runtime_work_threads": int},
    "heartbeat": {"heartbeat_timeout_ms": int, "heartbeat_check_time_ms": int},
    "prometheus": {
        "enable": bool,
        "model": str,
        "port": int,
        "push_gateway_server": str,
        "interval": int,
        "header": str,
    },
    "rocksdb": {"data_path": str, "max_open_files": int},
    "log": {"log_config": str, "log_path": str},
}


CONTRACT_PROFILE_KEYS: dict[str, t.Any] = {
    **PLACEMENT_CENTER_KEYS,
    "raft": {"heartbeat_interval_ms": int, "election_timeout_min_ms": int, "election_timeout_max_ms": int},
    "log": {**PLACEMENT_CENTER_KEYS["log"], "level": str},
}


_NETWORK_THREAD_KEYS = {"accept_thread_num": int, "handler_thread_num": int, "queue_size": int}
_MQTT_LIMIT_KEYS = {
    "max_connections_per_node": int,
    "max_connection_rate": int,
    "max_topics": int,
    "max_sessions": int,
    "max_publish_rate": int,
}
_MQTT_AUTH_KEYS = {
    "default_user": str,
    "default_password": str,
    "durable_sessions_enable": bool,
    "secret_free_login": bool,
    "is_self_protection_status": bool,
}
# The subtables of mqtt_runtime. Before v0.4.10, each was a top-level table named mqtt_PART.
_MQTT_TABLES: dict[str, t.Any] = {
    "server": {
        "tcp_port": int,
        "tls_port": int,
        "websocket_port": int,
        "websockets_port": int,
        "quic_port": int,
    },
    "keep_alive": {"enable": bool, "default_time": int, "max_time": int, "default_timeout": int},
    "protocol": {
        "max_session_expiry_interval": int,
        "default_session_expiry_interval": int,
        "topic_alias_max": int,
        "max_packet_size": int,
        "receive_max": int,
        "max_message_expiry_interval": int,
        "client_pkid_persistent": bool,
    },
    "offline_message": {"enable": bool, "expire_ms": int, "max_messages_num": int},
    "flapping_detect": {"enable": bool, "window_time": int, "max_client_connections": int, "ban_time": int},
    "slow_subscribe": {"enable": bool, "record_time": int, "delay_type": str},
    "schema": {"enable": bool, "strategy": str, "failed_operation": str, "echo_log": bool, "log_level": str},
    "system_monitor": {
        "enable": bool,
        "os_cpu_high_watermark": float,
        "os_memory_high_watermark": float,
        "system_topic_interval_ms": int,
    },
    "limit": {"cluster": _MQTT_LIMIT_KEYS, "tenant": _MQTT_LIMIT_KEYS},
}
_TABLES_REORGANIZED_IN = (0, 4, 10)  # the release that introduced the current layout of the tables


def _build_key_added_in_patch_release(value_type: t.Any, patch_version: int) -> ConfigKey:
    return ConfigKey(value_type, added_in=(0, 4, patch_version))


def _build_removed_key(value_type: t.Any) -> ConfigKey:
    return ConfigKey(value_type, removed_in=_TABLES_REORGANIZED_IN)


BROKER_SERVER_KEYS: dict[str, t.Any] = {
    "cluster_name": str,
    "broker_id": int,
    "broker_ip": str,
    "roles": STRING_LIST,
    "grpc_port": int,
    "http_port": int,
    "data_path": str,
    "meta_addrs": FREE_FORM_TABLE,
    "broker_network": {
        **_NETWORK_THREAD_KEYS,
        "tls_cert": _build_key_added_in_patch_release(str, 10),
        "tls_key": _build_key_added_in_patch_release(str, 10),
    },
    "log": {"log_config": str, "log_path": str},
    "runtime": {
        "server_worker_threads": int,
        "channels_per_address": int,
        "pprof_enable": bool,
        "default_topic_partition_num": _build_key_added_in_patch_release(int, 5),
        "default_topic_replica_num": _build_key_added_in_patch_release(int, 5),
        "runtime_worker_threads": _build_removed_key(int),
        "meta_worker_threads": _build_removed_key(int),
        "broker_worker_threads": _build_removed_key(int),
        "tls_cert": _build_removed_key(str),
        "tls_key": _build_removed_key(str),
    },
    "cluster_limit": {
        "max_network_connection": int,
        "max_network_connection_rate": int,
        "max_connection_per_ip": _build_key_added_in_patch_release(int, 8),
        "max_admin_http_uri_rate": int,
    },
    "admin": {"username": str, "password": str, "jwt_secret": str, "token_ttl_hours": int},
    "llm_client": {
        "platform": str,
        "model": str,
        "token": str,
        "base_url": str,
        "embedding": str,
        "embedding_model_path": str,
    },
    "delay_task": {"delay_task_queue_num": int, "delay_task_handler_concurrency": int},
    "delay_message": _build_key_added_in_patch_release(
        {"max_retries": int, "initial_retry_delay_sec": int}, 8
    ),
    "meta_runtime": {
        "heartbeat_timeout_ms": int,
        "heartbeat_check_time_ms": int,
        "raft_write_timeout_sec": int,
        "offset_raft_group_num": int,
        "data_raft_group_num": int,
        "group_offset_expire_sec": int,
        "segment_leader_rebalance_interval_ms": _build_key_added_in_patch_release(int, 5),
        "segment_leader_rebalance_max_moves": _build_key_added_in_patch_release(int, 5),
        "meta_worker_threads": _build_key_added_in_patch_release(int, 10),
    },
    "storage_runtime": {
        "tcp_port": int,
        "max_segment_size": int,
        "io_thread_num": int,
        "data_path": STRING_LIST,
        "offset_enable_cache": bool,
        "expire_scan_task_num": int,
        "num_replica_fetchers": _build_key_added_in_patch_release(int, 5),
        "replica_fetch_min_bytes": _build_key_added_in_patch_release(int, 5),
        "replica_fetch_max_wait_ms": _build_key_added_in_patch_release(int, 5),
        "replica_fetch_backoff_ms": _build_key_added_in_patch_release(int, 5),
        "replica_lag_time_max_ms": _build_key_added_in_patch_release(int, 5),
        "metadata_reconcile_interval_ms": _build_key_added_in_patch_release(int, 5),
        "isr_maintain_interval_ms": _build_key_added_in_patch_release(int, 5),
        "network": _build_removed_key(_NETWORK_THREAD_KEYS),
    },
    "mqtt_runtime": {
        **{part: ConfigKey(keys, added_in=_TABLES_REORGANIZED_IN) for part, keys in _MQTT_TABLES.items()},
        "auth": ConfigKey(_MQTT_AUTH_KEYS, added_in=_TABLES_REORGANIZED_IN),
        "broker_worker_threads": ConfigKey(int, added_in=_TABLES_REORGANIZED_IN),
        **{name: _build_removed_key(value_type) for name, value_type in _MQTT_AUTH_KEYS.items()},
        "network": _build_removed_key(_NETWORK_THREAD_KEYS),
    },
    **{f"mqtt_{part}": _build_removed_key(keys) for part, keys in _MQTT_TABLES.items()},
    "kafka_runtime": {
        "tcp_port": int,
        "max_fetch_bytes": _build_key_added_in_patch_release(int, 8),
        "max_describe_topic_partitions": _build_key_added_in_patch_release(int, 8),
        "max_message_bytes": _build_key_added_in_patch_release(int, 9),
        "auto_create_topics_enable": ConfigKey(bool, added_in=_TABLES_REORGANIZED_IN),
        "sasl": _build_key_added_in_patch_release({"enabled": bool, "mechanisms": STRING_LIST}, 8),
    },
    "kafka_dynamic": ConfigKey(
        {"auto_create_topics_enable": bool}, added_in=(0, 4, 8), removed_in=_TABLES_REORGANIZED_IN
    ),
    "amqp_runtime": {"tcp_port": int},
    "nats_runtime": {
        "tcp_port": int,
        "tls_port": int,
        "ws_port": int,
        "wss_port": int,
        "max_payload": int,
        "auth_required": bool,
        "ping_interval": int,
        "ping_max": int,
        "ping_send_chunk": int,
        "core_shard_num": int,
        "push_thread_num": int,
        "push_queue_thread_num": int,
        "mq9_mailbox_default_ttl": int,
    },
    # These tables are in the configuration files that ship with the releases, but no release reads them.
    "rocksdb": ConfigKey({"data_path": str, "max_open_files": int}, is_read_by_server=False),
    "network": ConfigKey(
        {**_NETWORK_THREAD_KEYS, "keep_alive_enable": bool},
        removed_in=_TABLES_REORGANIZED_IN,
        is_read_by_server=False,
    ),
    "message_storage": ConfigKey(
        {"storage_type": str}, removed_in=_TABLES_REORGANIZED_IN, is_read_by_server=False
    ),
    "mqtt_system_topic": ConfigKey(
        {"interval_ms": int}, removed_in=_TABLES_REORGANIZED_IN, is_read_by_server=False
    ),
    "storage_offset": ConfigKey(
        {"enable_cache": bool}, removed_in=_TABLES_REORGANIZED_IN, is_read_by_server=False
    ),
    "grpc_client": ConfigKey(
        {"channels_per_address": int}, removed_in=_TABLES_REORGANIZED_IN, is_read_by_server=False
    ),
}


KEYS_BY_PROFILE = {
    "contract": CONTRACT_PROFILE_KEYS,
    "v0_1": PLACEMENT_CENTER_KEYS,
    "v0_4": BROKER_SERVER_KEYS,
}


def read_election_timeouts_ms(profile: Profile, config: Mapping[str, t.Any]) -> tuple[int, int]:
    """Return the minimum and maximum election timeout: the configured values, or the profile's defaults."""
    raft_table = config.get("raft", {}) if "raft" in KEYS_BY_PROFILE[profile.name] else {}
    min_ms, max_ms = profile.election_timeout_range_ms
    min_ms = raft_table.get("election_timeout_min_ms", min_ms)
    max_ms = raft_table.get("election_timeout_max_ms", max_ms)
    return int(min_ms), int(max_ms)
