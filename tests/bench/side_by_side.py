# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the playbooks and the message rate on a real server, against the last release."""

from __future__ import annotations

import contextlib
import itertools
import os
import pathlib
import socket
import statistics
import tempfile
import time
import typing as t
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from tests.bench import clients
from tests.bench.deploy import delete_namespace
from tests.bench.message_rate import measure_rate
from tests.bench.report import check_at_least, check_at_most, report_ratio, report_result
from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.playbooks import releases
from tests.real.support.broker import ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.raw_mqtt import PORT

BASELINE = "release 0.7.0"
MAX_FIRST_RUN_RATIOS = {"deploy": 0.65, "broker": 0.6}
MAX_UPGRADE_RATIO, MAX_BROKER_GAP_SECONDS, MIN_RATE_RATIO = 0.7, 5, 0.9
# The defaults with a fifth of their CPU requests, so that the servers fit on one node with two cores.
RESOURCES: Object = {
    "pc_resources": {"requests": {"cpu": "100m", "memory": "1Gi"}, "limits": {"cpu": "1", "memory": "3Gi"}},
    "pc_broker_resources": {"requests": {"cpu": "20m", "memory": "1Gi"}, "limits": {"memory": "3Gi"}},
}


@contextlib.contextmanager
def install_both_releases() -> Iterator[tuple[dict[str, str], dict[str, str]]]:
    """Yield the environments of this checkout and of the baseline. Both start Ansible in the same way."""
    with tempfile.TemporaryDirectory() as folder:
        current = {"ANSIBLE_COLLECTIONS_PATH": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
        yield current, releases.install_release(releases.EIGHTH, pathlib.Path(folder))


def time_outage(cluster: Cluster, operate: Callable[[], object]) -> float:
    """Return the longest time during an operation in which the broker's Service accepts no connection."""
    address = (cluster.get("service", "broker")["spec"]["clusterIP"], PORT)
    accepted_at = [time.monotonic()]
    with ThreadPoolExecutor(1) as pool:
        operation = pool.submit(operate)
        while not operation.done():
            with contextlib.suppress(OSError), socket.create_connection(address, timeout=1):
                accepted_at.append(time.monotonic())
            time.sleep(0.2)
    operation.result()
    return max(later - earlier for earlier, later in itertools.pairwise([*accepted_at, time.monotonic()]))


def _time_playbook(cluster: Cluster, playbook: str, **variables: t.Any) -> float:
    start = time.monotonic()
    cluster.play_successfully(playbook, quick=False, **variables)
    return time.monotonic() - start


@contextlib.contextmanager
def deploy_servers(namespace: str, env: dict[str, str]) -> Iterator[tuple[RealCluster, list[float]]]:
    """Yield a new cluster with a broker, and the seconds of both playbooks. Delete it afterwards."""
    cluster = RealCluster.for_server(clients.import_server(), namespace)
    cluster.env = env
    delete_namespace(namespace)
    try:
        yield cluster, [_time_playbook(cluster, playbook, **RESOURCES) for playbook in MAX_FIRST_RUN_RATIOS]
    finally:
        delete_namespace(namespace)


def measure_first_runs(namespace: str, rounds: int) -> Iterator[bool]:
    """Let each release in turn create a cluster and its broker."""
    times: tuple[list[list[float]], ...] = ([], [])
    with install_both_releases() as environments:
        for _round, side in itertools.product(range(rounds), (0, 1)):
            with deploy_servers(f"{namespace}-{side}", environments[side]) as (_cluster, seconds):
                times[side].append(seconds)
    for index, (playbook, limit) in enumerate(MAX_FIRST_RUN_RATIOS.items()):
        ours, baseline = (statistics.median(each[index] for each in side) for side in times)
        yield report_ratio(f"a first {playbook}", ours, baseline, BASELINE, limit)


def measure_new_image(namespace: str, rounds: int) -> Iterator[bool]:
    """Let each release switch its members, and then its broker, between two images."""
    with install_both_releases() as environments:
        (seconds, gap), (baseline_seconds, baseline_gap) = (
            _time_new_images(f"{namespace}-{side}", env, rounds) for side, env in enumerate(environments)
        )
    yield report_ratio("an upgrade with a new image", seconds, baseline_seconds, BASELINE, MAX_UPGRADE_RATIO)
    yield report_result(
        f"the clients' gap when the broker gets that image: {gap:.1f} s (limit {MAX_BROKER_GAP_SECONDS} s;"
        f" {baseline_gap:.1f} s with {BASELINE})",
        check_at_most(gap, MAX_BROKER_GAP_SECONDS),
    )


def _time_new_images(namespace: str, env: dict[str, str], rounds: int) -> tuple[float, float]:
    """Return the medians of the upgrades' seconds and the broker's gaps. A first round runs the trial."""
    seconds, gaps = [], []
    with deploy_servers(namespace, env) as (cluster, _seconds):
        images = itertools.cycle((cluster.server.next, cluster.server.image))
        for image in itertools.islice(images, rounds + 1):
            seconds.append(_time_playbook(cluster, "upgrade", pc_image=image))
            gaps.append(time_outage(cluster, lambda: _time_playbook(cluster, "broker", **RESOURCES)))
            print(f"{namespace}: upgrade {seconds[-1]:.1f} s, the broker's gap {gaps[-1]:.1f} s", flush=True)
    return statistics.median(seconds[1:]), statistics.median(gaps[1:])


def measure_rates(namespace: str, rounds: int) -> Iterator[bool]:
    """Measure the highest message rate of each release's broker in turn."""
    with contextlib.ExitStack() as stack:
        brokers = [
            ManagedBroker(stack.enter_context(deploy_servers(f"{namespace}-{side}", env))[0])
            for side, env in enumerate(stack.enter_context(install_both_releases()))
        ]
        rates = [
            [measure_rate(each.address, each.superuser).per_second for each in brokers]
            for _round in range(rounds)
        ]
    ratios = sorted(ours / baseline for ours, baseline in rates)
    yield report_result(
        f"highest message rate: {statistics.median(ratios):.2f}x of {BASELINE} (at least {MIN_RATE_RATIO}x;"
        f" from {ratios[0]:.2f}x to {ratios[-1]:.2f}x)",
        check_at_least(statistics.median(ratios), MIN_RATE_RATIO),
    )
