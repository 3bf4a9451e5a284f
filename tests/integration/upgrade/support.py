# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A writer for tests that run several steps on one deployment."""

from __future__ import annotations

import itertools

from tests.integration.support.cluster import Cluster
from tests.integration.support.members.client_writer import Writer

_FIRST_NUMBERS = itertools.count(100_001, 100_000)


def create_step_writer(cluster: Cluster, pause: float | None = None) -> Writer:
    """Return a writer with numbers of its own, so that an earlier step's keys cannot hide a lost write."""
    writer = Writer(cluster, pause)
    writer.first_number = next(_FIRST_NUMBERS)
    return writer
