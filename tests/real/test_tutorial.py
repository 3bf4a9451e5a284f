# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command of the tutorial, on a real server with a real broker and Mosquitto's clients."""

from __future__ import annotations

import pathlib

from tests.integration.support.playbooks.tutorial_runs import TutorialRun
from tests.real.support.members import RealCluster


def test_every_tutorial_command_succeeds_on_a_real_server(
    fresh_cluster: RealCluster, tmp_path: pathlib.Path
) -> None:
    fresh_cluster.server.skip_unless_profile("v0_4", "the tutorial is written for RobustMQ 0.4")
    TutorialRun(fresh_cluster, tmp_path, fresh_cluster.server.image).follow()
