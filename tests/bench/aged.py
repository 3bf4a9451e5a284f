# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-aged`: measure a real cluster whose caches and write-ahead files have reached their full size.

The plant is 1,000 devices that each publish 200 bytes every 10 seconds, and one persistent subscriber.
The cluster has default variables. All parts together need about 8 GiB of memory and 130 GiB of disk.
"""

import argparse
import contextlib
import json
import os
import statistics
import sys
import time
from collections.abc import Sequence

from tests.bench import aged_load, clients, deploy
from tests.bench.aged_operations import OPERATIONS, AgedCluster, report_losses
from tests.bench.aged_plot import draw_plot
from tests.bench.aged_usage import GIB, MIB, PODS, Sampler
from tests.bench.process_cost import Cost, measure_command
from tests.bench.report import check_at_most, check_strictly, report_result
from tests.integration.support.members import unplanned
from tests.integration.support.playbooks import playbook_runs
from tests.real.support.members import RealCluster
from tools.environment import COLLECTION, ROOT

PARTS = ("status", "plant-upgrade", "aging", "plant", *OPERATIONS)
DEVICE_COUNT = 1000
MAX_LIMIT_FRACTION, MAX_STATUS_RATIO, MAX_EXTRA_DELAY_SECONDS = 0.8, 1.5, 5
STATUS_ROUNDS = 5


def _time_status(*clusters: RealCluster) -> list[Cost]:
    """Run ``status`` on the clusters in turn, and return the median cost for each."""

    def run_status(cluster: RealCluster) -> Cost:
        variables = json.dumps({"pc_namespace": cluster.namespace, "pc_profile": "v0_4"})
        return measure_command("ansible-playbook", f"{COLLECTION}.status", "-e", variables)

    rounds = [[run_status(cluster) for cluster in clusters] for _round in range(STATUS_ROUNDS)]
    return [Cost(*map(statistics.median, zip(*costs))) for costs in zip(*rounds)]


def measure_status(aged: AgedCluster, _options: argparse.Namespace) -> bool:
    """Compare ``status`` under the plant with ``status`` of an empty cluster.

    The two alternate, so that the plant takes the same share of the processors from both.
    """
    with contextlib.ExitStack() as stack:
        other = deploy_servers(stack, f"{aged.cluster.namespace}-empty")
        (idle,) = _time_status(other)
        with aged.start_sensors(DEVICE_COUNT, is_plant=True):
            full, empty = _time_status(aged.cluster, other)
    for name, cost in (
        (f"{DEVICE_COUNT} devices", full),
        ("empty", empty),
        ("empty, before the plant", idle),
    ):
        print(f"status, {name}: {cost.seconds:.1f} s, {cost.cpu_seconds:.1f} s of CPU, {cost.mib:.0f} MiB")
    time_ratio, memory_ratio = full.seconds / empty.seconds, full.mib / empty.mib
    return report_result(
        f"status with {DEVICE_COUNT} devices, against an empty cluster: {time_ratio:.2f}x the time and"
        f" {memory_ratio:.2f}x the memory (limit {MAX_STATUS_RATIO}x)",
        check_at_most(time_ratio, MAX_STATUS_RATIO),
        check_at_most(memory_ratio, MAX_STATUS_RATIO),
    )


def upgrade_under_plant(aged: AgedCluster, _options: argparse.Namespace) -> bool:
    """Compare the plant's longest delay in an upgrade with that of the minute before."""
    with aged.start_sensors(DEVICE_COUNT, is_plant=True) as plant:
        time.sleep(60)
        usual_seconds = plant.measure().longest_delay_seconds
        aged.play_upgrade()
        figures = plant.measure()
    return report_result(
        f"upgrade under the plant, whose delay is otherwise {usual_seconds:.1f} s: {figures}",
        check_strictly(not figures.failures),
        check_at_most(figures.longest_delay_seconds - usual_seconds, MAX_EXTRA_DELAY_SECONDS),
    )


def age_servers(aged: AgedCluster, _options: argparse.Namespace) -> bool:
    """Fill all caches and write-ahead files, and check that no server has restarted."""

    def count_restarts() -> int:
        return sum(unplanned.read_container(aged.cluster, pod)["restartCount"] for pod in PODS)

    before = count_restarts()  # on a busy machine, a new member may need a second start to join
    hosts = [pod["status"]["podIP"] for pod in aged.cluster.list_member_pods()]
    aged_load.fill_key_buffers(aged.find_leader_ip("metadata_0"), hosts)
    aged.age(*PODS)
    aged_load.fill_broker_cache(aged.broker)
    count = count_restarts() - before
    return report_result(f"aging: {count} restarts", check_strictly(not count))


def run_plant(aged: AgedCluster, options: argparse.Namespace) -> bool:
    """Run the plant, and print by how much each server's usage has grown."""
    with aged.start_sensors(DEVICE_COUNT, is_plant=True) as plant:
        before = {pod: aged.sampler.measure(pod) for pod in PODS}
        time.sleep(60 * options.minutes)
        for pod in PODS:
            print(f"{pod}: from {before[pod]} to {aged.sampler.measure(pod)}")
        return report_losses("plant", plant.measure())


def report_memory(aged: AgedCluster, pod: str) -> bool:
    """Print a server's highest memory use, and return whether its limit leaves enough to spare."""
    peak = max(sample.usage[pod].memory for sample in aged.sampler.samples if pod in sample.usage)
    limit = aged.cluster.get("pod", pod)["spec"]["containers"][0]["resources"]["limits"]["memory"]
    fraction = peak / (float(limit.removesuffix("Gi")) * GIB)
    text = f"{pod}: at most {peak // MIB} MiB, {fraction:.0%} of its limit of {limit}"
    return report_result(text, check_strictly(fraction <= MAX_LIMIT_FRACTION))


def write_plot(aged: AgedCluster) -> None:
    """Save the samples and their plot."""
    folder = ROOT / "tests/output" / aged.cluster.namespace
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "samples.json").write_text(json.dumps(aged.sampler.samples))
    (folder / "aged.svg").write_text(draw_plot(aged.sampler.samples))
    print(f"The plot is {folder / 'aged.svg'}.")


def deploy_servers(stack: contextlib.ExitStack, namespace: str) -> RealCluster:
    """Return a new cluster with a broker, which ``stack`` deletes. DEPLOY_VARIABLES can add variables."""
    cluster = RealCluster.for_server(clients.import_server(), namespace)
    variables = json.loads(os.environ.get("DEPLOY_VARIABLES", "{}"))
    stack.callback(deploy.delete_namespace, cluster.namespace)
    stack.callback(cluster.save_diagnostics, ROOT / "tests/output" / cluster.namespace)
    for playbook in ("deploy", "broker"):
        cluster.play_successfully(playbook, quick=False, **variables)
    return cluster


def deploy_cluster(stack: contextlib.ExitStack, gib: float) -> AgedCluster:
    """Return a new cluster whose usage is sampled until ``stack`` closes."""
    cluster = deploy_servers(stack, f"bench-aged-{time.strftime('%H%M%S')}")
    aged = AgedCluster(cluster, stack.enter_context(Sampler(cluster)), int(gib * GIB))
    stack.callback(write_plot, aged)
    return aged


def main(arguments: Sequence[str]) -> int:
    """Return 1 if a target is missed."""
    parser = argparse.ArgumentParser(prog="python -m tests.bench.aged", description=__doc__)
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS, help="what to run, in order")
    parser.add_argument("--gib", type=float, default=6, help="the write-ahead files of an aged server")
    parser.add_argument("--minutes", type=float, default=5, help="duration of the part plant")
    options = parser.parse_args(arguments)
    if not os.environ.get("SERVER"):
        parser.error("set SERVER to a RobustMQ 0.4 binary or image archive")
    playbook_runs.TIMEOUT_SECONDS = 3600  # a backup hashes and opens copies of all four volumes
    steps = dict(zip(PARTS, (measure_status, upgrade_under_plant, age_servers, run_plant)))
    outcomes = []
    with contextlib.ExitStack() as stack:
        aged = deploy_cluster(stack, options.gib)
        for part in options.parts:
            aged.sampler.phase = part
            outcomes.append(steps[part](aged, options) if part in steps else OPERATIONS[part](aged))
        outcomes += [report_memory(aged, pod) for pod in PODS]
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
