# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the server container of a pod, also in a hand-written StatefulSet and among sidecars."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    find_server_container,
)

DATA_MOUNT = {"volumeMounts": [{"name": "storage", "mountPath": "/robustmq/data"}]}
SIDECAR = {"name": "mesh-proxy", "command": ["/usr/bin/envoy"], "volumeMounts": [{"name": "token"}]}
SERVER_COMMAND = {"command": ["/robustmq/libs/placement-center", "--conf", "x"]}
PVC_VOLUME = {"name": "storage", "persistentVolumeClaim": {"claimName": "storage-pc-0"}}
TOKEN_VOLUME: dict[str, t.Any] = {"name": "token", "projected": {}}

CASES: list[tuple[str, list[dict[str, t.Any]], list[dict[str, t.Any]], str]] = [
    ("default name", [{"name": "placement-center"}], [], "placement-center"),
    (
        "default name after a sidecar",
        [SIDECAR, {"name": "placement-center"}],
        [TOKEN_VOLUME],
        "placement-center",
    ),
    (
        "default name after another container that mounts the data",
        [{"name": "agent", **DATA_MOUNT}, {"name": "placement-center"}],
        [],
        "",
    ),
    ("custom name", [{"name": "server"}], [], "server"),
    (
        "custom name after a sidecar, found by its command",
        [SIDECAR, {"name": "server", **SERVER_COMMAND}],
        [],
        "server",
    ),
    (
        "custom name, found by the pod's PVC mount",
        [SIDECAR, {"name": "server", **DATA_MOUNT}],
        [TOKEN_VOLUME, PVC_VOLUME],
        "server",
    ),
    (
        "custom name, found by the template's PVC mount",
        [SIDECAR, {"name": "server", **DATA_MOUNT}],
        [TOKEN_VOLUME],
        "server",
    ),
    (
        "the command takes precedence over a mount",
        [{"name": "agent", **DATA_MOUNT}, {"name": "server", **SERVER_COMMAND}],
        [],
        "server",
    ),
    ("first container if nothing matches", [{"name": "server"}, {"name": "other"}], [], "server"),
]


@pytest.mark.parametrize(
    "containers, volumes, expected_name", [r[1:] for r in CASES], ids=[r[0] for r in CASES]
)
def test_server_container_is_found_by_name_then_command_then_pvc_mount(
    containers: list[dict[str, t.Any]], volumes: list[dict[str, t.Any]], expected_name: str
) -> None:
    container = find_server_container({"containers": containers, "volumes": volumes}, "placement-center")
    assert container["name"] == (expected_name or "placement-center")
