# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the broker's configuration file. Pure."""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Iterator, Mapping

from ...base.aliases import Object, Options
from ...base.errors import BadInput, Refused
from ...cluster.broker.server_files import TLS_DIR
from ...server import defaults, toml
from ...server.config_keys import KEYS_BY_PROFILE
from ...server.listeners import MQTT, MQTTS
from ...server.profiles import Profile, Version
from ...server.retention import DEFAULT_SECONDS, UNLIMITED_SECONDS
from .. import config
from ..admin_credentials import MQTT_PASSWORD_PATH
from ..settings import ClusterSpec

MQTT_PORTS = {each.name: each.default_port for each in (MQTT, MQTTS)}
ENGINE_PORT = defaults.ENGINE_PORT_WITHOUT_TABLE
DEFAULT_AMQP_PORT = 5672
DAY_SECONDS = 86400
# A key of the configuration -> the key of the broker's Secret that has its value as a TOML string.
SECRET_KEY_BY_PATH = {
    "mqtt_runtime.auth.default_user": "mqtt-username.toml",
    MQTT_PASSWORD_PATH: "mqtt-password.toml",
    "admin.password": "admin-password.toml",
    "admin.jwt_secret": "jwt-secret.toml",
}
_DEFAULTS = {
    "runtime.server_worker_threads": 16,  # with one thread for each core, the server hangs on small nodes
    "mqtt_runtime.broker_worker_threads": 16,
    "admin.username": "admin",
    # These listeners cannot be turned off, and serve the MQTT topics.
    "kafka_runtime.sasl.enabled": True,
    "nats_runtime.auth_required": True,
    "mqtt_runtime.auth.durable_sessions_enable": True,
    # This also applies to MQTT 5 clients that ask for no expiry, whose sessions would pile up in a week.
    "mqtt_runtime.protocol.default_session_expiry_interval": DAY_SECONDS,
    "mqtt_runtime.protocol.max_session_expiry_interval": DEFAULT_SECONDS,
    "mqtt_runtime.protocol.max_message_expiry_interval": DEFAULT_SECONDS,
}
_NEW_BROKER_DEFAULTS = {
    # Each connection belongs to one handler, and a CONNECT that waits for raft blocks its other clients.
    # The server has 64 handlers by default. It allocates their queues at its start, so these are shorter.
    "broker_network.handler_thread_num": 2048,
    "broker_network.queue_size": 64,
    # An unfinished TLS handshake occupies one acceptor, without a timeout. The server has one by default.
    "broker_network.accept_thread_num": 1024,
}
# An existing broker keeps its limits without a warning.
_NEW_BROKER_LIMITS = {
    # Behind a proxy, all clients have one address. This is the server's limit for all addresses together.
    "cluster_limit.max_connection_per_ip": 100_000_000,
    # Retained messages get this expiry too. Other messages are deleted after their topic's retention.
    "mqtt_runtime.protocol.max_message_expiry_interval": UNLIMITED_SECONDS,
    # A task that deletes old messages gives up at its first shard that is on a member. Each gets one shard.
    "storage_runtime.expire_scan_task_num": 1_000_000,
}
# The members supply the defaults of these keys.
_TOPIC_KEYS = (defaults.TOPIC_PARTITIONS_KEY, defaults.TOPIC_REPLICAS_KEY)


def render_config(
    cluster: ClusterSpec,
    access: Object,
    member_settings: defaults.Settings,
    current: str,
    overrides: Options,
    version: Version | None,
) -> str:
    """Return the defaults, overridden by the current file, by the user's values and by the managed keys.

    :param access: the members' ``cluster_name`` and ``meta_addrs``.
    :param overrides: None returns a key or a table to the default of a new broker.
    :raises PcError: a value or the current file is invalid.
    """
    managed = _list_managed_values(cluster, access)
    for path in managed:
        if config.get_by_dotted_path(overrides, path) is not None:
            hint = "Remove the key from ``pc_broker_config``."
            raise BadInput(f"config.{path}", "...", "the collection manages this key.", hint, "config_owned")
    config.validate_keys_and_types(
        "config", _drop_nulls(overrides), KEYS_BY_PROFILE[cluster.profile.name], version
    )

    values = {**_DEFAULTS, **{path: member_settings[path] for path in _TOPIC_KEYS}}
    with _refuse_invalid_toml():
        initial = _set_values({}, values | _NEW_BROKER_DEFAULTS | _choose_limits(current))
        tables = config.deep_merge(_set_values({}, values), toml.parse(current)) if current else initial
        tables = _apply_overrides(tables, overrides, initial)
        return toml.render(_sort_keys(_set_values(tables, managed)))


def render_trial_config(profile: Profile, text: str, password: str) -> str:
    """Return the broker's configuration for a server that is its own cluster, and knows no other address."""
    values = {
        "cluster_name": "trial",
        "roles": ["meta", "broker", "engine"],
        "broker_id": 1,
        profile.advertised_address_key: "127.0.0.1",
        "meta_addrs": {"1": f"127.0.0.1:{profile.grpc_port}"},
        **dict.fromkeys(SECRET_KEY_BY_PATH, password),
    }
    with _refuse_invalid_toml():
        tables = toml.parse(text)
        if (config.get_by_dotted_path(tables, defaults.TOPIC_REPLICAS_KEY) or 0) > 1:
            values[defaults.TOPIC_REPLICAS_KEY] = 1
        return toml.render(_set_values(tables, values))


def list_unauthenticated_ports(profile: Profile, text: str) -> tuple[int, ...]:
    """Return the ports of gRPC, the storage engine and AMQP, which serve a client that has not logged in."""
    amqp_port = config.get_by_dotted_path(toml.parse(text), "amqp_runtime.tcp_port") or DEFAULT_AMQP_PORT
    return profile.grpc_port, ENGINE_PORT, amqp_port


def list_missing_defaults(text: str) -> list[str]:
    """Return the dotted keys of a new broker's settings that this configuration file does not have."""
    with _refuse_invalid_toml():
        present = _flatten(toml.parse(text))
    return [path for path in _NEW_BROKER_DEFAULTS if path not in present]


def find_missing_defaults(text: str) -> Object:
    """Return, as tables, the settings of a new broker that this configuration file does not have."""
    return _set_values({}, {path: _NEW_BROKER_DEFAULTS[path] for path in list_missing_defaults(text)})


def list_changed_settings(old: str, new: str) -> list[str]:
    """Return the dotted keys in which two configuration files differ."""
    with _refuse_invalid_toml():
        before, after = (_flatten(toml.parse(text)) for text in (old, new))
    return sorted(path for path in before | after if before.get(path) != after.get(path))


def list_undeclared_settings(
    cluster: ClusterSpec, member_settings: defaults.Settings, text: str, overrides: Options
) -> list[str]:
    """Return the dotted keys of a rendered file whose values are neither the user's nor a default."""
    tables = toml.parse(text)
    declared = _flatten(toml.parse(render_config(cluster, tables, member_settings, "", overrides, None)))
    return [
        path
        for path, value in _flatten(tables).items()
        if value not in (declared.get(path), _DEFAULTS.get(path))
    ]


def _choose_limits(current: str) -> Object:
    """Return a new broker's limits, except where this file has the earlier default, which a null selected."""
    present = _flatten(toml.parse(current))
    return {
        path: value
        for path, value in _NEW_BROKER_LIMITS.items()
        if not current or present.get(path) != _DEFAULTS.get(path)
    }


@contextlib.contextmanager
def _refuse_invalid_toml() -> Iterator[None]:
    try:
        yield
    except (ValueError, TypeError, AttributeError):
        hint = "Correct ``pc_broker_config``, or delete the broker's ConfigMap to return to the defaults."
        raise Refused("config_invalid", "The broker's configuration is not valid TOML.", hint) from None


def _apply_overrides(tables: Object, overrides: Options, initial: Options) -> Object:
    """Return the tables with the user's values, in which None stands for the value in ``initial``, if any."""
    merged = dict(tables)
    for key, value in overrides.items():
        if isinstance(value, Mapping):
            inner = _apply_overrides(tables.get(key, {}), value, initial.get(key, {}))
            # The server's defaults differ between an empty and a missing table.
            merged[key] = None if value and not inner else inner
        else:
            merged[key] = initial.get(key) if value is None else value
    return {key: value for key, value in merged.items() if value is not None}


def _drop_nulls(tables: Options) -> Object:
    return _apply_overrides({}, tables, {})


def _flatten(tables: Options, prefix: str = "") -> Object:
    values: Object = {}
    for key, value in tables.items():
        path = f"{prefix}{key}"
        values |= _flatten(value, f"{path}.") if isinstance(value, Mapping) else {path: value}
    return values


def _list_managed_values(cluster: ClusterSpec, access: Object) -> Object:
    profile = cluster.profile
    return {
        "cluster_name": access["cluster_name"] or cluster.name,
        "meta_addrs": access["meta_addrs"],
        "roles": ["broker", "engine"],  # without "engine", the server does not load the list of shards
        "grpc_port": profile.grpc_port,
        "http_port": profile.http_port,
        "data_path": profile.data_dir,
        **profile.build_log_config_section(),
        defaults.ENGINE_PORT_KEY: ENGINE_PORT,
        "storage_runtime.data_path": [f"{profile.data_dir}/engine"],
        "mqtt_runtime.server.tcp_port": MQTT_PORTS["mqtt"],
        "mqtt_runtime.server.tls_port": MQTT_PORTS["mqtts"],
        "broker_network.tls_cert": f"{TLS_DIR}/tls.crt",
        "broker_network.tls_key": f"{TLS_DIR}/tls.key",
        # Environment variables replace these. Without them, the server does not start.
        **dict.fromkeys(("broker_id", profile.advertised_address_key, *SECRET_KEY_BY_PATH), False),
    }


def _set_values(tables: Object, value_by_path: Options) -> Object:
    for path, value in value_by_path.items():
        *table_names, key = path.split(".")
        table = tables
        for name in table_names:
            table = table.setdefault(name, {})
        table[key] = value
    return tables


def _sort_keys(value: t.Any) -> t.Any:
    """Return tables with sorted keys, so that the same settings always give the same file."""
    return (
        {key: _sort_keys(value[key]) for key in sorted(value, key=str)} if isinstance(value, dict) else value
    )
