# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-offline`: measure what MQTT clients see of an offline upgrade from SERVER to NEXT."""

from __future__ import annotations

import os
import sys
import time

from tests.bench.aged_operations import report_losses
from tests.bench.clients import start_workload
from tests.bench.device_report import report_devices
from tests.bench.report import check_at_most, report_result
from tests.integration.support.cluster import NAME
from tests.real.support.outage_watch import OutageWatch
from tools.environment import ROOT

MAX_FIRST_RUN_SECONDS, MAX_OUTAGE_SECONDS = 45, 40


def main() -> int:
    """Return 1 if a target is missed."""
    if not (os.environ.get("SERVER") and os.environ.get("NEXT")):
        sys.exit("bench: Set SERVER and NEXT to RobustMQ 0.4 binaries or image archives.")
    with start_workload("offline") as (cluster, sensors), OutageWatch(cluster) as watch:
        image, start = cluster.server.next, time.monotonic()
        failure = cluster.play("upgrade", quick=False, pc_image=image).failure()
        seconds = time.monotonic() - start
        assert failure["reason"] == "not_confirmed", failure
        outcomes = [
            report_result(
                f"first run, {seconds:.0f} s: {failure['msg']}", check_at_most(seconds, MAX_FIRST_RUN_SECONDS)
            ),
            report_losses("first run", sensors.measure()),
        ]
        start = time.monotonic()
        run = cluster.play_successfully("upgrade", quick=False, pc_image=image, pc_confirm=NAME)
        seconds, figures = time.monotonic() - start, sensors.measure()
        (ROOT / "tests/output/offline-upgrade.log").write_text(run.output)
        outage = figures.new_connections.longest_gap_seconds
        outcomes += [
            report_result(
                f"confirmed run, {seconds:.0f} s: no client was accepted for {outage:.0f} s",
                check_at_most(outage, MAX_OUTAGE_SECONDS),
            ),
            report_losses("confirmed run", figures),
            report_devices(sensors.devices, watch.evidence),
        ]
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main())
