# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark what MQTT clients see during ``upgrade``, on a real server with a 30-second DNS cache.

The environment selects the server (``SERVER``, ``NEXT``), the load (``SENSORS``, ``UPGRADES``) and further
variables for ``deploy`` (``DEPLOY_VARIABLES``, as JSON). The parts of one command share their upgrades, and
each reports the worst round. The broker is the managed one, except in a cluster without member Services.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import pathlib
import sys
import tempfile
import time
import typing as t
from collections.abc import Iterator

from testbed.progress import CommandError
from testbed.switches import dns_cache
from tests.bench import deploy
from tests.bench.device_report import report_devices
from tests.bench.report import (
    Outcome,
    check_at_most,
    check_strictly,
    report_ratio,
    report_result,
)
from tests.integration.support.cluster import NAME, Object
from tests.integration.support.members.client_writer import WRITES_PER_SECOND
from tests.real.support.broker import Broker, ManagedBroker
from tests.real.support.members import RealCluster, RealWriter
from tests.real.support.outage_watch import OutageWatch
from tests.real.support.sensor_log import SensorFigures
from tests.real.support.sensors import Sensors
from tests.real.support.servers import Server
from tests.scripts import real
from tools.environment import ROOT

Change = t.Literal["image", "configuration"]
# With these variables, release 0.3.0 deploys pods that have no scripts, and only check their ports.
PLAIN: Object = {"pc_member_services": False, "pc_probes": "tcp"}
NO_SCRIPTS: Object = {"pc_log_hold": False, "pc_messages_on_broker": False}
MAX_GAP_SECONDS = 5
MAX_GAP_RATIO = 0.2
MAX_DELAY_SECONDS = 5
MAX_REPORT_ERROR_SECONDS = 2


class Upgrade(t.NamedTuple):
    """One run of the playbook."""

    figures: SensorFigures
    has_succeeded: bool
    reported_gap_seconds: float | None  # None: the playbook did not measure clients
    are_devices_intact: bool = True

    @property
    def is_intact(self) -> bool:
        """Whether the playbook succeeded, and no message was lost, refused or misdelivered."""
        return self.has_succeeded and not self.figures.failures and self.are_devices_intact


@functools.cache
def import_server() -> Server:
    """Import the images of ``SERVER`` and ``NEXT``. Exit unless the server is RobustMQ 0.4."""
    path, next_path = os.environ["SERVER"], os.environ.get("NEXT")
    try:
        selection = real.validate_servers(pathlib.Path(path), pathlib.Path(next_path) if next_path else None)
        if selection.server.generation.profile != "v0_4":
            raise CommandError(f"The client benchmarks need RobustMQ 0.4, and {path} is another version.")
        return real.import_images(selection)
    except CommandError as error:
        sys.exit(f"bench: {error}")


@contextlib.contextmanager
def start_workload(name: str, **variables: object) -> Iterator[tuple[RealCluster, Sensors]]:
    """Yield new members with a broker and running sensors. Save their logs and delete them afterwards."""
    cluster = RealCluster.for_server(import_server(), f"bench-clients-{name}")
    settings = json.loads(os.environ.get("DEPLOY_VARIABLES", "{}")) | variables
    deploy.delete_namespace(cluster.namespace)
    with contextlib.ExitStack() as stack:
        stack.callback(deploy.delete_namespace, cluster.namespace)
        stack.callback(cluster.save_diagnostics, ROOT / "tests/output" / cluster.namespace)
        cluster.play_successfully("deploy", **settings)
        # Without member Services, the first start can fail with the long cache.
        stack.enter_context(dns_cache.use_long_cache(cluster.namespace))
        broker: Broker
        if settings.get("pc_member_services", True):
            broker = ManagedBroker.deploy(cluster, **settings)
            address = cluster.get("service", "broker")["spec"]["clusterIP"]  # outlasts the broker's pod
        else:
            folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
            broker = Broker.install(cluster, folder, settings.get("pc_storage_class", "ssd"))
            address = broker.address
        sensors = Sensors(address, broker.superuser, int(os.environ.get("SENSORS", "100")))
        yield cluster, stack.enter_context(sensors)


def _run_upgrade(cluster: RealCluster, sensors: Sensors, change: Change, index: int) -> Upgrade:
    variables: Object = {"pc_config": {"admin": {"token_ttl_hours": 9 + index}}}
    if change == "image":
        variables = {"pc_image": cluster.server.image if index % 2 else cluster.server.next}
    start = time.monotonic()
    run = cluster.play("upgrade", quick=False, **variables)
    seconds = time.monotonic() - start
    figures = sensors.measure()
    print(f"  upgrade {index + 1} of the {change}, {seconds:.0f} s: {figures}", flush=True)
    log_file = ROOT / "tests/output" / cluster.namespace / f"upgrade-{index + 1}.log"
    log_file.parent.mkdir(parents=True, exist_ok=True)
    log_file.write_text(run.output)
    receipts = [task["receipt"] for task in run.tasks if task.get("receipt")]
    if run.exit_code or not receipts:
        print(f"  The upgrade failed or changed nothing. See {log_file}.", flush=True)
        return Upgrade(figures, False, None)
    gap_ms = receipts[-1].get("clients", {}).get("publish_gap_ms")
    return Upgrade(figures, True, None if gap_ms is None else gap_ms / 1000)


def _run_upgrades(cluster: RealCluster, sensors: Sensors, change: Change, count: int) -> list[Upgrade]:
    """Run ``count`` upgrades, but none after a failure."""
    upgrades: list[Upgrade] = []
    with OutageWatch(cluster) as watch:
        while len(upgrades) < count and all(upgrade.has_succeeded for upgrade in upgrades):
            upgrades.append(_run_upgrade(cluster, sensors, change, len(upgrades)))
        are_devices_intact = report_devices(sensors.devices, watch.evidence)
    return [upgrade._replace(are_devices_intact=are_devices_intact) for upgrade in upgrades]


@functools.cache
def _measure_upgrades(change: Change, rounds: int) -> list[Upgrade]:
    with start_workload(change) as (cluster, sensors):
        return _run_upgrades(cluster, sensors, change, rounds)


@functools.cache
def _measure_kubectl_rollout() -> SensorFigures:
    """Roll out the next image on a plain StatefulSet. There is one round, as it can damage a member."""
    with start_workload("kubectl", **PLAIN, **NO_SCRIPTS) as (cluster, sensors):
        target = ("statefulset", NAME, "-n", cluster.namespace)
        changes = {
            "/spec/updateStrategy": {"type": "RollingUpdate"},
            "/spec/template/spec/containers/0/image": cluster.server.next,
        }
        patch = [{"op": "replace", "path": path, "value": value} for path, value in changes.items()]
        deploy.run_command("kubectl", "patch", *target, "--type=json", "-p", json.dumps(patch))
        deploy.run_command("kubectl", "rollout", "status", *target, "--timeout=600s")
        figures = sensors.measure()
    print(f"  plain kubectl rollout: {figures}", flush=True)
    return figures


def _report_limit(name: str, seconds: float, limit: float, upgrades: list[Upgrade]) -> bool:
    return report_result(
        f"{name}: {seconds:.1f} s (limit {limit} s, without a failure or loss)",
        check_at_most(seconds, limit),
        check_strictly(all(upgrade.is_intact for upgrade in upgrades)),
    )


def measure_gap(change: Change, rounds: int) -> Iterator[bool]:
    """Yield whether a sensor's longest gap meets its limit, and its ratio to a plain rollout."""
    upgrades = _measure_upgrades(change, rounds)
    name = f"a sensor's longest gap, new {change}"
    seconds = max(upgrade.figures.longest_gap_seconds for upgrade in upgrades)
    yield _report_limit(name, seconds, MAX_GAP_SECONDS, upgrades)
    baseline_seconds = _measure_kubectl_rollout().longest_gap_seconds
    yield report_ratio(name, seconds, baseline_seconds, "a plain kubectl rollout", MAX_GAP_RATIO)


def measure_delay(rounds: int) -> Iterator[bool]:
    """Yield whether the longest delivery delay meets its limit."""
    upgrades = _measure_upgrades("image", rounds)
    seconds = max(upgrade.figures.longest_delay_seconds for upgrade in upgrades)
    yield _report_limit("longest delivery delay", seconds, MAX_DELAY_SECONDS, upgrades)


def measure_reported_gap(rounds: int) -> Iterator[bool]:
    """Yield, for each upgrade, whether the receipt's publish gap is close to the sensors' gap."""
    for upgrade in _measure_upgrades("image", rounds):
        reported, observed = upgrade.reported_gap_seconds, upgrade.figures.longest_gap_seconds
        yield report_result(
            f"reported gap: {'none' if reported is None else f'{reported:.1f} s'} against the sensors'"
            f" {observed:.1f} s (limit {MAX_REPORT_ERROR_SECONDS} s apart)",
            Outcome.MISSED
            if reported is None
            else check_at_most(abs(reported - observed), MAX_REPORT_ERROR_SECONDS),
        )


def measure_loss() -> Iterator[bool]:
    """Yield whether repeated upgrades under a key-value writer lose nothing and need no repair."""
    count = int(os.environ.get("UPGRADES", "10"))
    with start_workload("loss") as (cluster, sensors):
        start = time.monotonic()
        with RealWriter(cluster) as writer:
            upgrades = _run_upgrades(cluster, sensors, "image", count)
        rate = len(writer.acknowledged) / (time.monotonic() - start - writer.stalled_seconds)
        lost_records = sum(writer.count_lost_by_member().values())
    failures = sum(upgrade.figures.failures for upgrade in upgrades)
    yield report_result(
        f"{sum(upgrade.has_succeeded for upgrade in upgrades)} of {count} upgrades succeeded;"
        f" {failures} messages failed, and {lost_records} records are missing",
        check_strictly(not lost_records and all(upgrade.is_intact for upgrade in upgrades)),
    )
    yield report_result(
        f"key-value writes outside write gaps: {rate:.0f} a second (target {WRITES_PER_SECOND})",
        check_strictly(rate >= 0.95 * WRITES_PER_SECOND),  # the loss count is valid only at this rate
    )
