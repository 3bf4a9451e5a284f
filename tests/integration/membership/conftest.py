# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three members of each generation; under ``make real`` those of the real server."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster
from tests.real.support.members import Real

from .support import REAL, deployed


@pytest.fixture(params=[REAL.profile] if REAL else [profile for profile, _image, _groups in GENERATIONS])
def three(request: pytest.FixtureRequest, cluster: Cluster) -> Real:
    """They serve."""
    return deployed(cluster, request.param)
