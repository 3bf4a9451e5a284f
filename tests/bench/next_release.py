# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-next`: measure what MQTT clients see of an upgrade to a release that needs a trial.

NEXT=PATH is a compatible server other than SERVER=PATH. The cluster is that of `make bench-unattended`.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import pathlib
import sys
import time
from collections.abc import Callable, Iterator, Sequence

from tests.bench import unattended
from tests.bench.aged_operations import report_losses
from tests.bench.device_report import report_devices
from tests.bench.report import check_at_most, report_result
from tests.bench.unattended_events import EVENTS, POWER_CUTS
from tests.integration.broker.support import expect_sessions_to_survive
from tests.integration.trial import support
from tests.real.support.broker import ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.outage_watch import OutageWatch
from tests.real.support.sensors import Sensors
from tools.servers import real_images

MAX_TRIAL_SECONDS = 90
NAMES: dict[str, Callable[[RealCluster], str]] = {
    "version": lambda cluster: cluster.server.next,
    "tag": lambda cluster: support.tag_in_mirror(cluster, cluster.server.next),
    "digest": lambda cluster: support.tag_by_digest(cluster.server.next),
}


def measure_refusal(cluster: RealCluster, sensors: Sensors, path: pathlib.Path) -> bool:
    """Try to upgrade to a server with another storage format, under a tag that names no version."""
    image = real_images.import_image(real_images.inspect_server_file(path), "v0.4.99").name
    with expect_sessions_to_survive(ManagedBroker(cluster)):
        name = support.tag_in_mirror(cluster, image)
        output = support.assert_upgrade_refused(cluster, name, "storage_format_moved", quick=False)
    print(output[output.index("Cannot run") :][:500])
    return report_losses(f"refusal of {path}", sensors.measure())


def measure_upgrade(cluster: RealCluster, sensors: Sensors, image: str) -> Iterator[bool]:
    """Upgrade the members and the broker."""
    start = time.monotonic()
    staged = cluster.run_module("pc_stage", image=image, order="auto")
    assert not staged.get("failed"), staged
    seconds = time.monotonic() - start
    yield report_result(
        f"trial and staging of {image}: {seconds:.0f} s", check_at_most(seconds, MAX_TRIAL_SECONDS)
    )
    for playbook in ("upgrade", "broker"):
        cluster.play_successfully(playbook, quick=False, pc_image=image)
        figures = sensors.measure()
        sensors.log.disconnects -= figures.disconnects
        yield report_losses(playbook, figures)
    support.assert_fully_protected(cluster)


def main(arguments: Sequence[str]) -> int:
    """Return 1 if a target is missed."""
    parser = argparse.ArgumentParser(prog="python -m tests.bench.next_release", description=__doc__)
    parser.add_argument("--names", nargs="*", choices=NAMES, default=NAMES, help="names of NEXT, in order")
    parser.add_argument("--events", nargs="*", choices=EVENTS, default=("drain", "broker-killed"))
    parser.add_argument("--refuse", nargs="+", type=pathlib.Path, default=(), help="incompatible servers")
    parser.set_defaults(plain=False, switched=False)
    options = parser.parse_args(arguments)
    if not (os.environ.get("SERVER") and os.environ.get("NEXT")):
        parser.error("set SERVER and NEXT to RobustMQ 0.4 binaries or image archives")
    with contextlib.ExitStack() as stack:
        cluster = unattended.deploy_cluster(stack, options)
        evidence = stack.enter_context(OutageWatch(cluster)).evidence
        sensors = stack.enter_context(unattended.build_sensors(cluster))
        outcomes = [measure_refusal(cluster, sensors, path) for path in options.refuse]
        for name in options.names:
            outcomes += measure_upgrade(cluster, sensors, NAMES[name](cluster))
            outcomes += [unattended.measure_event(cluster, sensors, event) for event in options.events]
        evidence.power_cuts += POWER_CUTS
        outcomes.append(report_devices(sensors.devices, evidence))
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
