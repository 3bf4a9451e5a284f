# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tutorial on the reference member, which has no MQTT broker. ``tests/real`` runs all steps."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.cluster import Cluster
from tests.integration.support.playbooks.tutorial_runs import TutorialRun


@pytest.mark.long
def test_tutorial_steps_that_need_no_broker_succeed(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    TutorialRun(cluster, tmp_path).follow(with_clients=False)
