# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the API server whether ``pc_protect`` forbids a deletion."""

from __future__ import annotations

import subprocess

from tests.integration.support.cluster import Cluster


def may_delete(cluster: Cluster, *what: str) -> bool:
    """Return whether the administrator may delete the object."""
    words = ["kubectl", "delete", *what, "-n", cluster.namespace]
    done = subprocess.run(
        words if "--raw" in what else [*words, "--dry-run=server"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert not done.returncode or "pc_protect_users" in done.stderr, done.stderr
    return not done.returncode
