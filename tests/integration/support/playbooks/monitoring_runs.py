# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs of the ``monitoring`` and ``schedule`` playbooks for the tests of alerts and the dashboard."""

from __future__ import annotations

import pathlib
import typing as t

from tests.integration.support.cluster import Cluster
from tests.integration.support.playbooks.schedule_runs import create_schedules
from tests.integration.support.services.monitoring import Monitoring


def set_up_monitoring(cluster: Cluster, folder: pathlib.Path, **variables: t.Any) -> Monitoring:
    """Run the ``monitoring`` playbook, and return the programs that use its files, not yet started.

    The alert about the age of backups is off, unless ``variables`` sets its limit.
    """
    defaults = {"pc_backup_max_age": 0}
    cluster.play_successfully("monitoring", pc_monitoring_dest=str(folder), **defaults | variables)
    return Monitoring(cluster.namespace, folder)


def schedule_every_minute(cluster: Cluster, *playbooks: str, **variables: t.Any) -> None:
    """Create CronJobs that run these playbooks."""
    create_schedules(cluster, *playbooks, at="* * * * *", **variables)
