# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a pod template passes to the agent, and what the agent's port serves. Pure."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping, Sequence

from ..server.profiles import PROFILES

PROFILE = PROFILES["v0_4"]  # no other profile has an agent
PORT = 1229
STARTED_PATH, READY_PATH, ALIVE_PATH = "/started", "/ready", "/alive"
STATUS_PATH, METRICS_PATH = "/status", "/metrics"
LAST_WORKING_DIR = "/robustmq/last-working"  # has the certificate with which a playbook saw the broker serve


class Settings(t.NamedTuple):
    """The agent's first argument. The server's command follows it."""

    duties: Sequence[str]  # in the order in which they prepare the start and admit clients
    data_dir: str = PROFILE.data_dir
    config_file: str = f"{PROFILE.config_dir}/{PROFILE.config_file}"
    memory_dir: str = "/dev/shm"
    port: int = PORT
    grpc_port: int = PROFILE.grpc_port
    http_port: int = PROFILE.http_port or 0
    mqtt_port: int = 1883
    options: Mapping[str, Mapping[str, t.Any]] = {}  # a duty's name -> the arguments of its class

    def format(self) -> str:
        """Return the argument, without the fields that have their default."""
        changed = {
            key: value for key, value in self._asdict().items() if self._field_defaults.get(key) != value
        }
        return json.dumps(changed, sort_keys=True)
