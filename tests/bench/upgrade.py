# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark ``upgrade`` against a plain rolling update: duration, API requests and write gaps."""

from __future__ import annotations

import itertools
import json
import pathlib
import statistics
import subprocess
import tempfile
import threading
import time
import typing as t
from collections.abc import Callable, Iterator

from tests.bench.deploy import deploy_test_cluster, run_command
from tests.bench.report import check_at_most, check_strictly, report_result
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import set_fault

MAX_TIME_RATIO = 1.3
MAX_REQUESTS_PER_MEMBER = 60
IMAGES = ("robustmq/placement-center:0.4.0", "robustmq/placement-center:0.4.1")
REAL_RAFT_TIMEOUTS = {
    "heartbeat_interval_ms": 500,
    "election_timeout_min_ms": 10000,
    "election_timeout_max_ms": 20000,
}
SHORT_RAFT_TIMEOUTS = {
    "heartbeat_interval_ms": 250,
    "election_timeout_min_ms": 1000,
    "election_timeout_max_ms": 2000,
}
# A member becomes Ready at the next readiness probe. Probe every second, so that the comparison does not
# depend on chance. The initial delay is a third of that in the lightest preset.
PROBES = {"preset": "basic", "readiness": {"initialDelaySeconds": 10, "periodSeconds": 1}}
SLOW_START = {"REFERENCE_FAULT": "slow_start=5"}  # so that elections of 1-2 s are quicker than a restart
# Upgrades that run before the measured ones. The forecast is based on earlier upgrades, and their times vary
# with the kubelet's sync interval.
WARM_UP_UPGRADES = 3
POD_JSONPATHS = (
    "{.metadata.name}",
    "{.metadata.deletionTimestamp}",
    "{.status.containerStatuses[0].ready}",
    "{.status.containerStatuses[0].state.running.startedAt}",
)


class PodWatcher(threading.Thread):
    """A context manager that records when each pod starts terminating, runs again and is Ready again.

    All times come from the monotonic clock of this process.
    """

    def __init__(self, namespace: str) -> None:
        super().__init__(daemon=True)
        command = [
            "kubectl",
            "get",
            "pods",
            "-n",
            namespace,
            "-w",
            "-o",
            f"jsonpath={'|'.join(POD_JSONPATHS)}{{'\\n'}}",
        ]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.terminating_at: dict[str, float] = {}
        self.running_at: dict[str, float] = {}
        self.ready_at: dict[str, float] = {}

    def __enter__(self) -> PodWatcher:
        self.start()
        return self

    def __exit__(self, *_failure: object) -> None:
        self.process.kill()
        self.process.wait()
        self.join()

    def run(self) -> None:
        for line in self.process.stdout or ():
            name, deleted_at, ready, running = line.rstrip("\n").split("|")
            if deleted_at:
                self.terminating_at.setdefault(name, time.monotonic())
            elif name in self.terminating_at:
                for has_happened, times in ((running, self.running_at), (ready == "true", self.ready_at)):
                    if has_happened:
                        times.setdefault(name, time.monotonic())

    def downtime_seconds(self, ordinal: int) -> float:
        """Return the seconds from when a member's pod started terminating until its container ran again."""
        name = f"{NAME}-{ordinal}"
        return self.running_at[name] - self.terminating_at[name]

    def max_seconds_between_members(self) -> float:
        """Return the longest time from one member being Ready until the next one starts terminating.

        This is an upper bound for the delay that the collection adds.
        """
        order = sorted(self.terminating_at, key=lambda name: self.terminating_at[name])
        return max(
            self.terminating_at[next_name] - self.ready_at[name]
            for name, next_name in itertools.pairwise(order)
        )


class UpgradeMeasurement(t.NamedTuple):
    """The measurements of one upgrade under write load. ``receipt`` is empty for a plain rolling update."""

    leader: int
    seconds: float
    write_gap_seconds: float
    lost_writes: int
    pods: PodWatcher
    receipt: Object


def choose_next_image(cluster: Cluster) -> str:
    """Return the image in ``IMAGES`` that the StatefulSet does not use now."""
    current_image = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["containers"][0]["image"]
    return IMAGES[current_image == IMAGES[0]]


def upgrade_with_kubectl(cluster: Cluster) -> Object:
    """Run a plain rolling update with kubectl, and return an empty receipt."""
    kubectl(
        "set", "image", f"statefulset/{NAME}", f"{NAME}={choose_next_image(cluster)}", "-n", cluster.namespace
    )
    kubectl("rollout", "status", f"statefulset/{NAME}", "-n", cluster.namespace, "--timeout=110s")
    return {}


def build_playbook_upgrade(order: str) -> Callable[[Cluster], Object]:
    """Return a function that runs the ``upgrade`` playbook and returns its receipt.

    The stability window is 0, because kubectl does not wait for one either. The playbook does not run through
    ``Cluster.play``, whose fork server saves start-up time that users cannot save.
    """

    def update(cluster: Cluster) -> Object:
        variables = {
            "pc_image": choose_next_image(cluster),
            "pc_stable_seconds": 0,
            "pc_allow_downgrade": True,
            "pc_order": order,
        }
        with tempfile.TemporaryDirectory() as folder:
            variables |= {"pc_namespace": cluster.namespace, "pc_receipt_dest": folder}
            run_command("ansible-playbook", "robustmq.placement_center.upgrade", "-e", json.dumps(variables))
            (receipt,) = pathlib.Path(folder).rglob("*.json")
            return t.cast(Object, json.loads(receipt.read_text()))

    return update


def measure_upgrade(cluster: Cluster, update: Callable[[Cluster], Object]) -> UpgradeMeasurement:
    """Run an upgrade while a client writes and the pods are watched, and return the measurements."""
    leader = int(cluster.run_module("pc_health", wait_timeout=60)["groups"][0]["leader"])
    with PodWatcher(cluster.namespace) as pods, Writer(cluster) as writer:
        time.sleep(1)
        start = time.monotonic()
        receipt = update(cluster)
        seconds = time.monotonic() - start
        time.sleep(1)
    return UpgradeMeasurement(
        leader, seconds, writer.stalled_seconds, len(writer.find_lost_writes()), pods, receipt
    )


def force_leader(cluster: Cluster, ordinal: int) -> None:
    """Make each leader step down until the member with this ordinal is the leader."""
    while (
        leader := cluster.run_module("pc_health", wait_timeout=60, must_pass=True)["groups"][0]["leader"]
    ) != ordinal:
        set_fault(cluster, leader, "no_leader", "--seconds", "5")
        time.sleep(6)


def benchmark_write_gaps(namespace: str, rounds: int) -> Iterator[bool]:
    """Measure write gaps with real and short election timeouts. Yield whether each limit is met."""
    cluster = Cluster(namespace)
    deploy_test_cluster(cluster, pc_config={"raft": REAL_RAFT_TIMEOUTS})
    for _ in range(WARM_UP_UPGRADES):
        measure_upgrade(cluster, build_playbook_upgrade("ordinal"))
    for order in ("ordinal", "leader_last"):
        runs = [measure_upgrade(cluster, build_playbook_upgrade(order)) for _ in range(rounds)]
        excess_seconds = statistics.median(
            run.write_gap_seconds - run.pods.downtime_seconds(run.leader) for run in runs
        )
        elections = [run.receipt["measured"]["elections"] for run in runs]
        yield report_result(
            f"write gap, real election timeouts, {order}: leader's downtime {excess_seconds:+.2f} s"
            " (limit +0.5 s), elections"
            f" {elections} (limit 0)",
            check_at_most(excess_seconds, 0.5),
            check_strictly(not any(elections)),
        )
        yield _report_forecast_error(order, runs)
        yield _report_lost_writes(runs)
    cluster.remove()
    kubectl("wait", "--for=delete", f"namespace/{namespace}", "--timeout=110s")
    deploy_test_cluster(cluster, pc_config={"raft": SHORT_RAFT_TIMEOUTS}, pc_env=SLOW_START)
    measure_upgrade(cluster, build_playbook_upgrade("ordinal"))
    yield from _benchmark_short_elections(cluster, rounds)


def _benchmark_short_elections(cluster: Cluster, rounds: int) -> Iterator[bool]:
    playbook_runs: list[UpgradeMeasurement] = []
    kubectl_runs: list[UpgradeMeasurement] = []
    for _ in range(rounds):
        for runs, update in (
            (playbook_runs, build_playbook_upgrade("leader_last")),
            (kubectl_runs, upgrade_with_kubectl),
        ):
            force_leader(cluster, 2)
            runs.append(measure_upgrade(cluster, update))
    ratio = statistics.median(run.write_gap_seconds for run in playbook_runs) / statistics.median(
        run.write_gap_seconds for run in kubectl_runs
    )
    elections = [run.receipt["measured"]["elections"] for run in playbook_runs]
    yield report_result(
        f"write gap, short election timeouts, leader_last: {ratio:.2f}x of a plain rolling update"
        " (limit 0.6x),"
        f" elections {elections} (limit 1)",
        check_at_most(ratio, 0.6),
        check_strictly(set(elections) == {1}),
    )
    yield _report_forecast_error("leader_last", playbook_runs)
    yield _report_lost_writes([*playbook_runs, *kubectl_runs])


def _report_forecast_error(order: str, runs: list[UpgradeMeasurement]) -> bool:
    relative_error = statistics.median(
        abs(run.receipt["forecast"]["write_gap_ms"] / 1000 - run.write_gap_seconds) / run.write_gap_seconds
        for run in runs
    )
    return report_result(
        f"  forecast against the measured write gap, {order}: {100 * relative_error:.0f} % off (limit 25 %)",
        check_at_most(relative_error, 0.25),
    )


def _report_lost_writes(runs: list[UpgradeMeasurement]) -> bool:
    lost = sum(run.lost_writes for run in runs)
    return report_result(f"  acknowledged writes lost: {lost}", check_strictly(not lost))


def benchmark_upgrade_cost(namespace: str, rounds: int) -> Iterator[bool]:
    """Measure duration, API requests and the delay between members. Yield whether each limit is met."""
    cluster = Cluster(namespace)
    deploy_test_cluster(cluster, pc_probes=PROBES)
    playbook_runs: list[UpgradeMeasurement] = []
    kubectl_runs: list[UpgradeMeasurement] = []
    for _ in range(rounds):
        playbook_runs.append(measure_upgrade(cluster, build_playbook_upgrade("ordinal")))
        kubectl_runs.append(measure_upgrade(cluster, upgrade_with_kubectl))
    ratio = statistics.median(run.seconds for run in playbook_runs) / statistics.median(
        run.seconds for run in kubectl_runs
    )
    yield report_result(
        f"update: {ratio:.2f}x of kubectl set image and rollout status (limit {MAX_TIME_RATIO}x),"
        f" {_format_durations(playbook_runs)} and"
        f" {_format_durations(kubectl_runs)}",
        check_at_most(ratio, MAX_TIME_RATIO),
    )
    requests = statistics.median(run.receipt["requests"] / len(run.receipt["steps"]) for run in playbook_runs)
    yield report_result(
        f"API requests per member: {requests:.0f} without test writes (limit {MAX_REQUESTS_PER_MEMBER})",
        check_at_most(requests, MAX_REQUESTS_PER_MEMBER),
    )
    delay_seconds = statistics.median(run.pods.max_seconds_between_members() for run in playbook_runs)
    yield report_result(
        f"from Ready until the next pod terminates: {delay_seconds:.2f} s (limit 2 s)",
        check_at_most(delay_seconds, 2),
    )
    yield _report_lost_writes([*playbook_runs, *kubectl_runs])


def _format_durations(runs: list[UpgradeMeasurement]) -> str:
    return "/".join(f"{run.seconds:.1f}" for run in runs) + " s"
