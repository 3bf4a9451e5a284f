# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's MQTT listeners. The server always runs all of them. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ..base.aliases import Object
from ..base.untrusted import parse_non_negative_int
from . import toml
from .engine_role import Registration
from .shards import ByteReader

CONFIG_TABLE = "mqtt_runtime.server"
MAX_PORT = 65535


class Listener(t.NamedTuple):
    """One way for MQTT clients to connect."""

    name: str
    config_key: str
    default_port: int
    closed_port: int  # for a start without clients; no Service leads to this port
    has_tls: bool
    is_websocket: bool


# In the order of a node's registration.
LISTENERS = MQTT, MQTTS, WS, WSS = (
    Listener("mqtt", "tcp_port", 1883, 1884, has_tls=False, is_websocket=False),
    Listener("mqtts", "tls_port", 1885, 1886, has_tls=True, is_websocket=False),
    Listener("ws", "websocket_port", 8083, 1887, has_tls=False, is_websocket=True),
    Listener("wss", "websockets_port", 8085, 1888, has_tls=True, is_websocket=True),
)
PodPorts: t.TypeAlias = Mapping[Listener, int]


def parse_pod_ports(config: str) -> PodPorts:
    """Return the ports on which a server with this configuration file listens."""
    table = _parse_table(config)
    return {
        each: parse_non_negative_int(table.get(each.config_key)) or each.default_port for each in LISTENERS
    }


def decode_pod_ports(node: Registration) -> PodPorts:
    """Return the listeners that a running server has registered."""
    reader = ByteReader(node.other_fields)
    reader.read_string()  # the gRPC address
    ports = {each: parse_non_negative_int(reader.read_string().rpartition(":")[2]) for each in LISTENERS}
    return {listener: port for listener, port in ports.items() if port}


def build_closing_overrides(config: str) -> dict[str, str]:
    """Return, by dotted key, the environment values that move every listener to its closed port.

    A variable replaces only a key that is in the file, but its value becomes TOML text. The first value
    therefore also adds the missing keys. Adding them to the file would restart existing brokers.
    """
    table = _parse_table(config)
    values = {each: str(each.closed_port) for each in LISTENERS}
    for listener in (WS, WSS):
        if listener.config_key not in table:
            values[MQTT] += f"\n{listener.config_key} = {listener.closed_port}"
    return {f"{CONFIG_TABLE}.{each.config_key}": value for each, value in values.items()}


def _parse_table(config: str) -> Object:
    try:
        return dict(toml.parse(config)["mqtt_runtime"]["server"])
    except (ValueError, TypeError, KeyError):
        return {}
