# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every query of the Grafana dashboard, on a real Prometheus that scrapes a cluster under load."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.monitoring_runs import schedule_every_minute
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.monitoring import Monitoring


@pytest.mark.long
def test_every_grafana_dashboard_panel_shows_data_for_a_cluster_under_load(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deploy_cluster(cluster, pc_profile=cluster.profile, pc_image=image)
    cluster.play_successfully("monitoring", pc_monitoring_dest=str(tmp_path), pc_proof_max_age=8)
    create_backup(cluster)
    schedule_every_minute(cluster, "status")

    with Monitoring(cluster.namespace, tmp_path) as monitoring, Writer(cluster, pause=0.05):
        monitoring.wait_for_dashboard_data(except_for=set())
        assert monitoring.list_active_alerts() == {"RestoreTestTooOld"}
