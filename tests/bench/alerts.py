# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how long a lost member takes to reach a webhook receiver as an alert.

The limit is the rule's ``for`` time plus two scrapes. Both are shortened, as in the tests.
"""

from __future__ import annotations

import pathlib
import statistics
import tempfile
import time
from collections.abc import Iterator

from tests.bench.report import check_at_most, report_result
from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.playbooks.monitoring_runs import set_up_monitoring
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, list_unready_members
from tests.integration.support.services.monitoring import SCRAPE_SECONDS, Monitoring

NAMESPACE = "bench-alerts"
ALERT = "MemberDown"
ORDINAL = 2


def time_alert(cluster: Cluster, monitoring: Monitoring) -> tuple[float, float]:
    """Suspend a member. Return the seconds until its pod is not Ready, and from then until the alert."""
    wait_until(monitoring.list_active_alerts, lambda names: not names)
    with faults.suspend_members(cluster, ORDINAL):
        suspended_at = time.monotonic()
        wait_until(lambda: f"{NAME}-{ORDINAL}" in list_unready_members(cluster))
        unready_at = time.monotonic()
        received_at = monitoring.wait_for_notification(ALERT, "firing").received_at
    monitoring.wait_for_notification(ALERT, "resolved")
    return unready_at - suspended_at, received_at - unready_at


def measure(rounds: int) -> Iterator[bool]:
    """Print the ratio of the alert's delay to its limit, and yield whether the delay is within the limit."""
    cluster = Cluster(NAMESPACE)
    try:
        deploy_cluster(cluster)
        with (
            tempfile.TemporaryDirectory() as folder,
            set_up_monitoring(cluster, pathlib.Path(folder)) as monitoring,
        ):
            times = [time_alert(cluster, monitoring) for _round in range(rounds)]
    finally:
        cluster.remove()

    probe_seconds, seconds = (statistics.median(column) for column in zip(*times, strict=True))
    limit = monitoring.for_seconds[ALERT] + 2 * SCRAPE_SECONDS
    yield report_result(
        f"alert for a lost member: {seconds / limit:.2f}x of the rule's time and two scrapes (limit 1x;"
        f" here {seconds:.1f} s and {limit} s, after {probe_seconds:.1f} s for the readiness probe)",
        check_at_most(seconds, limit),
    )
