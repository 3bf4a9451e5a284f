# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of RobustMQ 0.4, or of the reference member in that shape."""

import pytest

from tests.integration.log_hold.conftest import members

__all__ = ["members"]


@pytest.fixture(autouse=True)
def _use_default_probes(request):
    if "members" in request.fixturenames:
        request.getfixturevalue("members").has_default_probes = True
