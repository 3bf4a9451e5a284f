# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The alerts and the dashboard on the real server's own metrics, under the traffic of a real broker."""

from __future__ import annotations

import pathlib

from tests.integration.support.playbooks.monitoring_runs import schedule_every_minute, set_up_monitoring
from tests.real.support.broker import Broker
from tests.real.support.clients import MqttTraffic
from tests.real.support.members import RealCluster

from .conftest import RecordFigure

PANELS_WITHOUT_DATA = {"Firing alerts"}


def test_grafana_dashboard_shows_a_real_servers_metrics_and_an_upgrade_fires_no_alert(
    cluster: RealCluster, row: RecordFigure, tmp_path: pathlib.Path
) -> None:
    cluster.server.skip_unless_profile("v0_4", "it exports no metrics")
    broker = Broker.install(cluster, tmp_path)
    monitoring = set_up_monitoring(cluster, tmp_path / "monitoring", pc_backup_max_age=24)
    cluster.play_successfully("backup")
    schedule_every_minute(cluster, "status", pc_content="full")

    with monitoring, MqttTraffic(broker.address, broker.superuser):
        monitoring.wait_for_dashboard_data(except_for=PANELS_WITHOUT_DATA)
        cluster.play_successfully("upgrade", pc_image=cluster.server.next)
        monitoring.wait_until_quiet()
        for kind in ("requests", "failures"):
            (total,) = monitoring.query(f"sum(raft_write_{kind}_total)")
            row(f"raft write {kind} since the upgrade", total["value"][1])
        assert not monitoring.notifications
