# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command of the tutorial, on the reference member. ``tests/real`` runs them on a real server."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.cluster import Cluster
from tests.integration.support.playbooks.tutorial_runs import TutorialRun


@pytest.mark.long
def test_every_tutorial_command_succeeds(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    TutorialRun(cluster, tmp_path).follow()
