# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of RobustMQ 0.4, or of the reference member that imitates it."""

from __future__ import annotations

import pytest

from tests.integration.membership.support import REAL_SERVER
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER


@pytest.fixture
def members(cluster):
    """Return a cluster that is not deployed yet."""
    server = REAL_SERVER or REFERENCE_SERVER
    server.skip_unless_profile("v0_4", "only RobustMQ 0.4 has the log hold")
    real_cluster = RealCluster.for_server(server, cluster.namespace)
    cluster.profile, cluster.ordinals = real_cluster.profile, real_cluster.ordinals
    return real_cluster
