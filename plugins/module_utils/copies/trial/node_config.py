# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration and the container of a server that knows only its test cluster. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ...base.aliases import Object
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.broker.server_files import TLS_DIR
from ...cluster.health.sizing import ALLOCATOR_ENV
from ...server import defaults, toml
from ...server.listeners import MQTT
from ...server.mqtt_records import Login
from ...server.profiles import Profile

OWN_IP = "$(POD_IP)"  # Kubernetes replaces this text in an environment variable
RESOURCES = {"requests": {"cpu": "100m", "memory": "256Mi"}, "limits": {"cpu": "1", "memory": "768Mi"}}
PROBE_TIMING = {"periodSeconds": 1, "timeoutSeconds": 60, "failureThreshold": 3600}
EXPIRY_SECONDS = 3600  # of the test sessions and messages


class Node(t.NamedTuple):
    """A member or the broker of a test cluster."""

    id: int
    member_hosts: Mapping[int, str]  # by raft id
    host: str = OWN_IP
    cluster_name: str = "trial"

    def render_config(self, profile: Profile, superuser: Login) -> str:
        """Return the configuration file."""
        config = profile.build_base_config(self.cluster_name, self._build_addresses(profile))
        for table, values in defaults.to_toml_tables(defaults.build_new_cluster_settings(profile)).items():
            config[table] |= values
        if self.id == BROKER_ID:
            config["roles"] = ["broker", "engine"]
            config["storage_runtime"]["tcp_port"] = defaults.ENGINE_PORT_WITHOUT_TABLE
        config |= profile.build_log_config_section()
        config |= {
            "broker_id": self.id,
            profile.advertised_address_key: self.host,
            "admin": dict.fromkeys(profile.admin_credential_env_vars, superuser.password),
            "broker_network": {
                "handler_thread_num": 512,  # the reader of a retained message blocks one for 20 s
                "queue_size": 64,  # the server allocates its queues at its start
                "tls_cert": f"{TLS_DIR}/tls.crt",
                "tls_key": f"{TLS_DIR}/tls.key",
            },
            "mqtt_runtime": {
                "broker_worker_threads": 16,
                "server": {MQTT.config_key: MQTT.default_port},
                "protocol": {"max_session_expiry_interval": EXPIRY_SECONDS},
                "auth": {
                    "default_user": superuser.username,
                    "default_password": superuser.password,
                    "durable_sessions_enable": True,
                },
            },
        }
        return toml.render(config)

    def build_container_fields(self, profile: Profile, image: str) -> Object:
        """Return the container's fields. A member counts as started when it has registered."""
        values = {
            **ALLOCATOR_ENV,
            profile.advertised_address_env_var: toml.quote_string(self.host),
            profile.build_env_var_name("meta_addrs"): toml.format_value(self._build_addresses(profile)),
        }
        env = [
            {"name": "POD_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}},
            *({"name": name, "value": value} for name, value in values.items()),
        ]
        port = MQTT.default_port if self.id == BROKER_ID else profile.engine_port
        return {
            "image": image,
            "imagePullPolicy": "IfNotPresent",
            "env": env,
            "resources": RESOURCES,
            "startupProbe": {"tcpSocket": {"port": port}, **PROBE_TIMING},
        }

    def _build_addresses(self, profile: Profile) -> dict[int, str]:
        return {member: f"{host}:{profile.grpc_port}" for member, host in self.member_hosts.items()}
