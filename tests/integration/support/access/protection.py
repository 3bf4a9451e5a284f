# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the API server whether ``pc_protect`` forbids a deletion."""

from __future__ import annotations

import subprocess

from tests.integration.support.cluster import Cluster


def can_delete(cluster: Cluster, *target_args: str) -> bool:
    """Return whether the administrator may delete the object."""
    command = ["kubectl", "delete", *target_args, "-n", cluster.namespace]
    process = subprocess.run(
        command if "--raw" in target_args else [*command, "--dry-run=server"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert not process.returncode or "pc_protect_users" in process.stderr, process.stderr
    return not process.returncode
