# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-unattended`: measure what MQTT clients see of evictions and crashes while no playbook runs.

SERVER=PATH selects a real server instead of the reference member. The cluster has default variables, except
for a node port and small volumes that take 50 seconds (or MOVE_SECONDS) to leave a node.

Three parts run alone, on volumes of the default size. ``long`` adds random operations to the evictions and
crashes, and fails on a false alarm, a lost message or an unusable topic. ``rate`` measures how much the
agent lowers the broker's highest message rate, and ``idle`` what the agents cost without a client.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import pathlib
import random
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence

from testbed import topology
from testbed.switches import dns_cache
from tests.bench import clients, deploy, long_run, long_run_events
from tests.bench.agent_cost import measure_cost, measure_rates
from tests.bench.device_report import report_devices
from tests.bench.outages import DELIVERY_TIMEOUT_SECONDS
from tests.bench.report import check_at_most, check_strictly, report_result
from tests.bench.unattended_events import DETACH_SECONDS, EVENTS, MOMENTS, POD_LABEL, POWER_CUTS, SHORT_EVENTS
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.playbooks import releases
from tests.integration.support.services.slow_storage import slow_storage_class
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.outage_watch import OutageWatch
from tests.real.support.sensors import Sensors
from tests.real.support.servers import REFERENCE_SERVER
from tools.environment import ROOT

PARTS = ("cost", *EVENTS, "random")
SENSOR_COUNT = 40
MAX_RESUME_SECONDS, MAX_CORE_PERCENT, MAX_MEBIBYTES = 5, 5, 30
MAX_RATE_PERCENT, RATE_ROUNDS = 20, 5

LOSS_TIMEOUT_SECONDS = 60  # where a loss is expected, because lost messages never arrive


def deploy_cluster(
    stack: contextlib.ExitStack, options: argparse.Namespace, is_large: bool = False
) -> RealCluster:
    """Return a cluster with a broker, which ``stack`` deletes."""
    server = clients.import_server() if os.environ.get("SERVER") else REFERENCE_SERVER
    cluster = RealCluster.for_server(server, f"bench-unattended-{time.strftime('%H%M%S')}")
    variables = stack.enter_context(
        slow_storage_class(cluster, reach="all", detachDelay=f"{DETACH_SECONDS}s")
    )
    variables |= {"pc_labels": {POD_LABEL: cluster.namespace}} | (
        {} if is_large else {"pc_storage_size": "1Gi"}
    )
    stack.callback(deploy.delete_namespace, cluster.namespace)
    stack.callback(cluster.save_diagnostics, ROOT / "tests/output" / cluster.namespace)
    variables |= clients.PLAIN if options.plain else {}
    if options.switched or options.plain:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        cluster.env = releases.install_release(releases.FOURTH, folder)
    cluster.play_successfully("deploy", quick=False, **variables)
    expose: dict[str, object] = {"listeners": {"mqtt": {}, "mqtts": {}}}
    cluster.play_successfully(
        "broker", quick=False, pc_broker_service_type="NodePort", pc_broker_expose=expose
    )
    cluster.env = {}
    if options.switched:
        cluster.play_successfully("deploy", quick=False, **variables)
    stack.enter_context(dns_cache.use_long_cache(cluster.namespace))
    return cluster


def build_sensors(cluster: RealCluster, seed: int = 1, count: int = SENSOR_COUNT) -> Sensors:
    """Return a workload that connects through the broker's node port on the first node."""
    node = kubectl(
        "get", "node", topology.list_current_nodes()[0].name, "-o=jsonpath={.status.addresses[0].address}"
    )
    port = cluster.get("service", "broker-external")["spec"]["ports"][0]["nodePort"]
    return Sensors(node, ManagedBroker(cluster).superuser, count, port=port, device_seed=seed)


def measure_event(cluster: RealCluster, sensors: Sensors, name: str) -> bool:
    """Run an event, print what the clients saw, and return whether that meets the target."""
    event, start = EVENTS[name], time.monotonic()
    is_met = event.run(cluster) is not False
    ready_at = time.monotonic()
    leaders = sorted(group["leader"] for group in cluster.wait_until_healthy()["groups"])
    figures = sensors.measure(LOSS_TIMEOUT_SECONDS if event.max_lost_seconds else DELIVERY_TIMEOUT_SECONDS)
    sensors.log.disconnects -= figures.disconnects
    text = f"{name} ({ready_at - start:.0f} s; then led by {leaders}): {figures}"
    if event.max_gap_seconds:
        gap = check_at_most(figures.longest_gap_seconds, event.max_gap_seconds)
        return report_result(text, gap, check_strictly(not figures.failures))
    times = [each for reading in list(sensors.log.readings.values()) for each in reading.delivered_at]
    seconds = min((each for each in times if each >= ready_at), default=time.monotonic()) - ready_at
    lost_at = [
        each.acknowledged_at
        for each in list(sensors.log.readings.values())
        if each.acknowledged_at and start <= each.sent_at <= ready_at and not each.delivered_at
    ]
    is_loss_allowed = (
        lost_at and len(lost_at) == figures.missing and max(lost_at) - min(lost_at) < event.max_lost_seconds
    )
    return is_met & report_result(
        f"{text}; deliveries resumed {seconds:.1f} s after Ready",
        check_at_most(seconds, MAX_RESUME_SECONDS),
        check_strictly(bool(is_loss_allowed or not figures.missing) and not figures.wrong_topic),
    )


def report_costs(cluster: RealCluster) -> Iterator[bool]:
    """Yield whether the cost of a member's agent, and then the broker's, meets its target."""
    for pod in (f"{NAME}-2", POD):
        percent, size = measure_cost(cluster, pod)
        text = f"agent and probes of {pod}: {percent:.1f}% of a core, at most {size:.1f} MiB"
        yield report_result(
            text, check_at_most(percent, MAX_CORE_PERCENT), check_at_most(size, MAX_MEBIBYTES)
        )


def run_part(
    cluster: RealCluster, sensors: Sensors, part: str, options: argparse.Namespace
) -> Iterator[bool]:
    """Yield whether each of the part's measurements meets its target."""
    if part == "cost":
        yield from report_costs(cluster)
        print(f"without an event: {sensors.measure()}", flush=True)
    elif options.plain:
        EVENTS[part].run(cluster)
        print(f"{part}, on a plain StatefulSet: {sensors.measure(LOSS_TIMEOUT_SECONDS)}", flush=True)
    elif part == "random":
        generator, deadline = random.Random(options.seed), time.monotonic() + 60 * options.minutes
        names: list[str] = []
        while time.monotonic() < deadline:
            names = names or generator.sample(list(SHORT_EVENTS), len(SHORT_EVENTS))
            yield measure_event(cluster, sensors, names.pop())
    else:
        yield measure_event(cluster, sensors, part)


def run_rates(options: argparse.Namespace) -> bool:
    """Print how much the agent lowers a new broker's highest rate, and return whether the target is met."""
    percents = []
    with contextlib.ExitStack() as stack:
        cluster = deploy_cluster(stack, options, is_large=True)
        for _round in range(RATE_ROUNDS):
            with_agent, without = measure_rates(cluster)
            print(f"with the agent: {with_agent}; without: {without}", flush=True)
            percents.append(100 - 100 * with_agent.per_second / without.per_second)
    percent = statistics.median(percents)
    text = f"the agent lowers the highest rate by {percent:.0f}%"
    return report_result(text, check_at_most(percent, MAX_RATE_PERCENT))


def run_idle(options: argparse.Namespace) -> bool:
    """Print the agents' cost in a new cluster without clients, and return whether the targets are met."""
    with contextlib.ExitStack() as stack:
        results = list(report_costs(deploy_cluster(stack, options, is_large=True)))
    return all(results)


def run_long(options: argparse.Namespace) -> bool:
    """Do the long run on a new cluster, and return whether it passed."""
    plan = long_run.Plan(options.events, options.seed, options.minutes, options.rounds)
    with contextlib.ExitStack() as stack:
        cluster = deploy_cluster(stack, options, is_large=True)
        return long_run.run_plan(cluster, stack.enter_context(build_sensors(cluster, options.seed)), plan)


SEPARATE_PARTS = {"long": run_long, "rate": run_rates, "idle": run_idle}


def main(arguments: Sequence[str]) -> int:
    """Return 1 if a target is missed."""
    parser = argparse.ArgumentParser(prog="python -m tests.bench.unattended", description=__doc__)
    parser.add_argument(
        "--parts", nargs="+", choices=(*PARTS, *SEPARATE_PARTS), default=PARTS, help="what to measure"
    )
    layout = parser.add_mutually_exclusive_group()
    layout.add_argument(
        "--switched", action="store_true", help="deploy with 0.3.0, and then convert the cluster"
    )
    layout.add_argument("--plain", action="store_true", help="measure one event on a plain StatefulSet")
    parser.add_argument("--minutes", type=int, default=30, help="duration of the random events")
    parser.add_argument("--seed", type=int, default=1, help="of the random events and of the devices")
    kinds = list(long_run_events.EVENTS)
    parser.add_argument("--events", nargs="+", choices=kinds, default=kinds, help="of the part long")
    parser.add_argument("--rounds", type=int, help="end the part long once each event has run this often")
    options = parser.parse_args(arguments)
    MOMENTS.seed(options.seed)
    if options.plain and (len(options.parts) > 1 or options.parts[0] not in EVENTS):
        parser.error("--plain needs --parts with one event, because an event can damage that cluster")
    for part, run in SEPARATE_PARTS.items():
        if part in options.parts:
            if len(options.parts) > 1:
                parser.error(f"the part {part} needs a cluster of its own, so name no other part")
            return int(not run(options))
    with contextlib.ExitStack() as stack:
        cluster = deploy_cluster(stack, options)
        with OutageWatch(cluster) as watch, build_sensors(cluster, options.seed) as sensors:
            outcomes = [met for part in options.parts for met in run_part(cluster, sensors, part, options)]
            watch.evidence.power_cuts += POWER_CUTS
            outcomes.append(report_devices(sensors.devices, watch.evidence))
        if options.plain:  # a comparison has no targets
            return 0
        status = cluster.play(
            "status", quick=False, pc_must_pass=True, pc_status_probe=True, pc_content="full"
        )
        print(status.output)
        outcomes.append(
            report_result("status passes without a repair", check_strictly(status.exit_code == 0))
        )
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
