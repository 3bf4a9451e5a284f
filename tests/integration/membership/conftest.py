# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three members of each generation; under ``make real`` those of the real server."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster
from tests.real.support.members import RealCluster

from .support import REAL_SERVER, deploy_generation


@pytest.fixture(
    params=[REAL_SERVER.profile] if REAL_SERVER else [profile for profile, _image, _groups in GENERATIONS]
)
def three(request: pytest.FixtureRequest, cluster: Cluster) -> RealCluster:
    """They serve."""
    return deploy_generation(cluster, request.param)
