# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A three-member cluster for each server generation. ``make real`` uses the real server instead."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import Cluster
from tests.real.support.members import RealCluster

from .support import PROFILES, deploy_generation


@pytest.fixture(params=PROFILES)
def members(request: pytest.FixtureRequest, cluster: Cluster) -> RealCluster:
    """Deploy three members and return the cluster once it is healthy."""
    return deploy_generation(cluster, request.param)
