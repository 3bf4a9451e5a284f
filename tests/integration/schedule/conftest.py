# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures of the schedule tests."""

from __future__ import annotations

import pytest

from tests.integration.log_hold.conftest import members
from tests.integration.support.cluster import kubectl

__all__ = ["members"]


@pytest.fixture
def drill_namespace(cluster):
    """Yield the name of an empty namespace for the drill."""
    name = f"{cluster.namespace}-drill"
    kubectl("create", "namespace", name)
    yield name
    kubectl("delete", "namespace", name, "--wait=false")
