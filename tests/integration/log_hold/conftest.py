# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of RobustMQ 0.4, or of the reference member in that shape."""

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
    made = RealCluster.for_server(server, cluster.namespace)
    cluster.profile, cluster.ordinals = made.profile, made.ordinals
    return made
