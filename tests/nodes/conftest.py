# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for three nodes in three zones and a cordoned fourth. Tests change nodes, so they run serially."""

from __future__ import annotations

import pytest

from testbed import cluster as testbed
from testbed import topology
from tests.integration.conftest import cluster, long_dns_cache, operator, pytest_runtest_makereport
from tests.integration.support.cluster import kubectl
from tests.integration.support.services.slow_storage import apply_storage_class

from .support import NODE_COUNT, SPARE_NODE, STORAGE_CLASSES

__all__ = ["cluster", "long_dns_cache", "operator", "pytest_runtest_makereport"]


@pytest.fixture(autouse=True)
def nodes() -> None:
    """Start all nodes, undo the previous test's taints and cordons, and create the StorageClasses."""
    if len(topology.list_current_nodes()) != NODE_COUNT:
        pytest.exit(f"these tests need {NODE_COUNT} nodes: run 'make nodes'", returncode=3)
    testbed.ensure_running(NODE_COUNT)
    kubectl("taint", "nodes", "--all", "node.kubernetes.io/out-of-service-", check=False)
    kubectl("uncordon", "-l", f"kubernetes.io/hostname!={SPARE_NODE}")
    kubectl("cordon", SPARE_NODE)

    for name, parameters in STORAGE_CLASSES.items():
        apply_storage_class(name, parameters)
