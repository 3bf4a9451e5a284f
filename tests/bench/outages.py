# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-outages`: measure what the managed broker's clients see while a member is down.

SERVER=PATH selects a real server instead of the reference member. DEPLOY_VARIABLES adds variables, as JSON.
The parts of one layout share a cluster, which is replaced only if an event has damaged it.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import statistics
import sys
import time
from collections.abc import Callable, Iterator, Sequence

from testbed import topology
from testbed.switches import dns_cache
from tests.bench import clients, deploy, outage_events
from tests.bench.device_report import report_devices
from tests.bench.message_rate import measure_rate
from tests.bench.outage_events import MAX_GAP_SECONDS_BY_EVENT
from tests.bench.report import check_at_most, check_strictly, report_result
from tests.integration.support.cluster import NAME, Object, kubectl
from tests.integration.support.members.messages import Messages
from tests.real.support.broker import ManagedBroker
from tests.real.support.members import QUICK_VARIABLES, RealCluster
from tests.real.support.outage_watch import OutageWatch
from tests.real.support.sensor_log import SensorFigures
from tests.real.support.sensors import Sensors
from tests.real.support.servers import REFERENCE_SERVER
from tools.environment import ROOT

LAYOUTS: dict[str, Object] = {"broker": {}, "members": {"pc_messages_on_broker": False}}
PARTS = ("rate", *MAX_GAP_SECONDS_BY_EVENT, "new-topics")
SMALL_VOLUMES = {"pc_storage_size": QUICK_VARIABLES["pc_storage_size"]}
DELIVERY_TIMEOUT_SECONDS = 600  # one subscriber can fall minutes behind several hundred sensors
SETTLE_SECONDS = 5  # a healthy member may still have to register, and to remove its engine role


class LayoutBenchmark:
    """The measurements of one layout. ``stack`` owns the cluster."""

    def __init__(self, layout: str, options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self.layout, self._options, self._stack = layout, options, stack
        server = clients.import_server() if os.environ.get("SERVER") else REFERENCE_SERVER
        self._cluster = RealCluster.for_server(server, f"bench-outages-{layout}")
        self._broker = ManagedBroker(self._cluster)
        self._is_usable = False
        self.rates: list[float] = []
        self._figures: dict[str, list[SensorFigures]] = {}  # by event
        self._unhealthy_after: list[str] = []
        self._device_outcomes: list[bool] = []

    def run(self) -> None:
        """Run the selected parts, and print each result as soon as it is known."""
        parts, rounds = self._options.parts, range(self._options.rounds)
        for _round in rounds if "rate" in parts else ():
            self._ensure_cluster()
            rate = measure_rate(self._broker.address, self._broker.superuser)
            self._print(f"highest message rate: {rate}")
            self.rates.append(rate.per_second)
        events = [event for event in MAX_GAP_SECONDS_BY_EVENT if event in parts for _round in rounds]
        self._run_under_load(events, self._measure_event, creates_topics=False)
        if "new-topics" in parts:
            pods = [f"{NAME}-{ordinal}" for _round in rounds for ordinal in reversed(self._cluster.ordinals)]
            self._run_under_load(pods, self._count_topics_on_members, creates_topics=True)

    def report_targets(self) -> Iterator[bool]:
        """Print each event's worst round, and yield whether that round meets the target."""
        for event, rounds in self._figures.items():
            gap, limit = max(each.longest_gap_seconds for each in rounds), MAX_GAP_SECONDS_BY_EVENT[event]
            failures = max(each.failures for each in rounds)
            wait = max(each.new_connections.longest_wait_seconds for each in rounds)
            yield report_result(
                f"[{self.layout}] {event}: gap {gap:.1f} s (limit {limit} s), {failures} failed messages;"
                f" new connections waited up to {wait:.1f} s",
                check_at_most(gap, limit),
                check_strictly(not failures),
            )
        for is_met in self._device_outcomes:
            yield report_result(f"[{self.layout}] the devices lose no message", check_strictly(is_met))
        for event in self._unhealthy_after:
            yield report_result(
                f"[{self.layout}] {event}: the cluster stayed unhealthy", check_strictly(False)
            )

    def _print(self, line: str) -> None:
        print(f"[{self.layout}] {line}", flush=True)

    def _ensure_cluster(self) -> None:
        if self._is_usable:
            return
        self._stack.close()
        cluster, namespace = self._cluster, self._cluster.namespace
        logs = ROOT / "tests/output" / f"{namespace}-{time.strftime('%H%M%S')}"
        self._print(f"deploying a new cluster; its logs will be in {logs}")
        variables = (
            SMALL_VOLUMES | json.loads(os.environ.get("DEPLOY_VARIABLES", "{}")) | LAYOUTS[self.layout]
        )
        deploy.delete_namespace(namespace)
        self._stack.callback(deploy.delete_namespace, namespace)
        self._stack.callback(cluster.save_diagnostics, logs)
        for playbook in ("deploy", "broker"):
            cluster.play_successfully(playbook, quick=False, **variables)
        self._stack.enter_context(dns_cache.use_long_cache(namespace))
        self._is_usable = True

    def _run_under_load(
        self, steps: list[str], measure: Callable[[Sensors, str], None], creates_topics: bool
    ) -> None:
        while steps:
            self._ensure_cluster()
            address, user = self._broker.address, self._broker.superuser
            workload = Sensors(address, user, self._options.sensors, creates_topics=creates_topics)
            with OutageWatch(self._cluster) as watch, workload as sensors:
                while steps and self._is_usable:
                    measure(sensors, steps.pop(0))
                self._device_outcomes.append(report_devices(sensors.devices, watch.evidence))

    def _measure_event(self, sensors: Sensors, event: str) -> None:
        start = time.monotonic()
        description = outage_events.run_event(self._cluster, event, self._options.fault_seconds)
        figures = self._measure_after_recovery(sensors, event)
        self._print(f"{event} ({description}; {time.monotonic() - start:.0f} s): {figures}")
        self._figures.setdefault(event, []).append(figures)

    def _count_topics_on_members(self, sensors: Sensors, pod: str) -> None:
        messages, start = Messages(self._cluster), time.monotonic()
        known = {shard.name for shard in messages.list_shards()}
        kubectl("delete", "pod", pod, "-n", self._cluster.namespace)
        figures = self._measure_after_recovery(sensors, f"restart of {pod}")
        created = [shard for shard in messages.list_shards() if shard.name not in known]
        on_members = {shard.topic for shard in created if set(shard.replicas) & set(self._cluster.ordinals)}
        total, seconds = len({shard.topic for shard in created}), time.monotonic() - start
        self._print(
            f"restart of {pod} ({seconds:.0f} s): {len(on_members)} of {total} new topics are on a member;"
            f" {figures}"
        )

    def _measure_after_recovery(self, sensors: Sensors, event: str) -> SensorFigures:
        """Return one event's figures, including the member's return. Mark a damaged cluster as unusable."""
        try:
            self._cluster.wait_until_healthy()
        except AssertionError:
            self._print(f"{event}: the cluster stayed unhealthy; health.json in its logs has the reasons")
            self._unhealthy_after.append(event)
            self._is_usable = False
        time.sleep(SETTLE_SECONDS)
        end = time.monotonic()
        figures = sensors.measure(DELIVERY_TIMEOUT_SECONDS)
        sensors.log.disconnects -= figures.disconnects
        # A broker that has mixed up topics continues to do so, which would distort the next event.
        if figures.wrong_topic or not sensors.log.has_flowed_since(end):
            self._is_usable = False
        return figures


def parse_options(arguments: Sequence[str]) -> argparse.Namespace:
    """Return the options. Exit if one is invalid."""
    parser = argparse.ArgumentParser(
        prog="python -m tests.bench.outages",
        description=__doc__,
        formatter_class=argparse.ArgumentDefaultsHelpFormatter,
    )
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS, help="what to measure")
    parser.add_argument("--layouts", nargs="+", choices=LAYOUTS, default=["broker"], help="where topics are")
    parser.add_argument("--rounds", type=int, default=2, help="runs of each part")
    parser.add_argument("--sensors", type=int, default=40, help="clients that publish once a second")
    parser.add_argument("--fault-seconds", type=int, default=70, help="how long a member is down")
    parser.add_argument("--no-icmp-limit", action="store_true", help="set icmp_ratemask=0 in the nodes")
    options = parser.parse_args(arguments)
    if min(options.rounds, options.sensors, options.fault_seconds) < 1:
        parser.error("--rounds, --sensors and --fault-seconds must be at least 1")
    return options


def main(arguments: Sequence[str]) -> int:
    """Return 1 if the layout ``broker`` misses a target. The layout ``members`` is only for comparison."""
    options = parse_options(arguments)
    server = os.environ.get("SERVER") or "the reference member"
    print(f"server: {server}; nodes: {len(topology.list_current_nodes())}; {vars(options)}", flush=True)
    benchmarks = []
    with outage_events.disable_icmp_rate_limit() if options.no_icmp_limit else contextlib.nullcontext():
        kubectl("uncordon", *outage_events.ALL_NODES)  # tests may have left nodes cordoned
        for layout in options.layouts:
            with contextlib.ExitStack() as stack:
                benchmarks.append(LayoutBenchmark(layout, options, stack))
                benchmarks[-1].run()
    print("--- summary")
    if "rate" in options.parts:
        rates = (f"{each.layout} {statistics.median(each.rates):.0f}" for each in benchmarks)
        print(f"highest message rate a second, median by layout: {', '.join(rates)}")
    outcomes = {each.layout: list(each.report_targets()) for each in benchmarks}
    return int(not all(outcomes.get("broker", [])))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
