# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of the reference member with the default probes."""

import pytest

from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER


@pytest.fixture
def members(cluster):
    """Return a cluster that is not deployed yet."""
    created = RealCluster.for_server(REFERENCE_SERVER, cluster.namespace)
    created.has_default_probes = True
    cluster.profile, cluster.ordinals = created.profile, created.ordinals
    return created
