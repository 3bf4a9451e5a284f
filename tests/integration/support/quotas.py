# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""ResourceQuotas that last for one step of a test."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from .cluster import Cluster, kubectl
from .eventually import wait_until


@contextlib.contextmanager
def limit_namespace(cluster: Cluster, name: str, hard: str, *flags: str) -> Iterator[None]:
    """Enforce a ResourceQuota during the block. ``hard`` is a list such as ``pods=3,cpu=1``."""
    kubectl("create", "quota", name, f"--hard={hard}", *flags, "-n", cluster.namespace)
    try:
        wait_until(lambda: cluster.get("quota", name).get("status", {}).get("used"))
        yield
    finally:
        kubectl("delete", "quota", name, "-n", cluster.namespace)
