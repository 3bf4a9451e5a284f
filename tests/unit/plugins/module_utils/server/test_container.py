# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which container of a pod is the member, whoever made the set and whatever stands beside it."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    find_server_container,
)

DATA = {"volumeMounts": [{"name": "storage", "mountPath": "/robustmq/data"}]}
SIDECAR = {"name": "mesh-proxy", "command": ["/usr/bin/envoy"], "volumeMounts": [{"name": "token"}]}
STARTS = {"command": ["/robustmq/libs/placement-center", "--conf", "x"]}
CLAIM = {"name": "storage", "persistentVolumeClaim": {"claimName": "storage-pc-0"}}
TOKEN: dict[str, t.Any] = {"name": "token", "projected": {}}

ROWS: list[tuple[str, list[dict[str, t.Any]], list[dict[str, t.Any]], str]] = [
    ("ours", [{"name": "placement-center"}], [], "placement-center"),
    ("ours behind a sidecar", [SIDECAR, {"name": "placement-center"}], [TOKEN], "placement-center"),
    ("ours beside who has the data too", [{"name": "agent", **DATA}, {"name": "placement-center"}], [], ""),
    ("of another name", [{"name": "server"}], [], "server"),
    (
        "of another name behind a sidecar, by its program",
        [SIDECAR, {"name": "server", **STARTS}],
        [],
        "server",
    ),
    ("the same by what its pod mounts", [SIDECAR, {"name": "server", **DATA}], [TOKEN, CLAIM], "server"),
    ("the same by what its template mounts", [SIDECAR, {"name": "server", **DATA}], [TOKEN], "server"),
    ("its program before a mount", [{"name": "agent", **DATA}, {"name": "server", **STARTS}], [], "server"),
    ("no sign at all", [{"name": "server"}, {"name": "other"}], [], "server"),
]


@pytest.mark.parametrize("containers, volumes, wanted", [r[1:] for r in ROWS], ids=[r[0] for r in ROWS])
def test_which_container_is_the_member(
    containers: list[dict[str, t.Any]], volumes: list[dict[str, t.Any]], wanted: str
) -> None:
    found = find_server_container({"containers": containers, "volumes": volumes}, "placement-center")
    assert found["name"] == (wanted or "placement-center")
