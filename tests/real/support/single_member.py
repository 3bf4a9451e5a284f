# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration of one member that runs as a plain process."""

import os

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import sizing
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import config, settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import profiles, toml

MAX_WRITE_AHEAD_BYTES = sizing.MAX_WRITE_AHEAD_BYTES
HOST = "127.0.0.1"
LOCAL_SETTINGS = {
    "broker_id": 1,
    "broker_ip": HOST,
    "data_path": "data",
    "storage_runtime": {"data_path": ["data/engine"]},
    "log": {"log_config": "logger.toml", "log_path": "logs"},
    "admin": dict.fromkeys(("username", "password", "jwt_secret"), os.urandom(16).hex()),
}


def build_config() -> str:
    """Return a new member's configuration, with local addresses and paths."""
    profile = profiles.PROFILES["v0_4"]
    spec = settings.ClusterSpec("aged", "aged", 1, "cluster.local", profile)
    files = config.render_config_files(spec, {}, "", None, tuned_paths=config.TUNED_SETTINGS)
    text = files[profile.config_file]
    tables = config.deep_merge(toml.parse(text), LOCAL_SETTINGS)
    return str(toml.render(tables | {"meta_addrs": {"1": f"{HOST}:{profile.grpc_port}"}}))
