# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark the health check."""

from __future__ import annotations

import json
import pathlib
import re
import statistics
import tempfile
from collections.abc import Iterator

from tests.bench import baseline, large_cluster, record_comparison
from tests.bench.deploy import delete_namespace, deploy_with_playbook, run_command
from tests.bench.report import (
    check_at_least,
    report_ratio,
    report_result,
)
from tests.integration.support.cluster import GENERATIONS, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer

SEVEN_NAMESPACE = "bench-seven"
HEALTH_MODULE = "robustmq.placement_center.pc_health"
MAX_PING_RATIO_WITH_RECORDS = 3.0
RECORD_WRITE_COUNT = 1200  # more than the raft log keeps, so pc_health compares the members' records
MAX_PING_RATIO, MAX_SEVEN_RATIO = 2.0, 1.3
MIN_MANUAL_RATIO = 8.0  # the equivalent manual tasks must take this many times as long


def time_tasks(tasks: list[baseline.Task]) -> list[tuple[str, float]]:
    """Run the tasks in one play, and return the name and the seconds of each."""
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "tasks": tasks}
    output = run_command(
        "ansible-playbook",
        "/dev/stdin",
        text=json.dumps([play]),
        ANSIBLE_CALLBACKS_ENABLED="ansible.posix.profile_tasks",
        PROFILE_TASKS_TASK_OUTPUT_LIMIT="all",
        PROFILE_TASKS_SORT_ORDER="none",
        ANSIBLE_NOCOLOR="1",
    )
    lines = re.findall(r"^(\S+) -+ ([0-9.]+)s$", output, re.MULTILINE)
    return [(name, float(seconds)) for name, seconds in lines]


def measure_task_seconds(rounds: int, tasks: list[baseline.Task]) -> dict[str, float]:
    """Repeat the tasks in one play, and return the median seconds per round for each task name.

    The times of tasks that share a name are added up.
    """
    lines = time_tasks(tasks * (rounds + 1))
    medians = {}
    for name in {task["name"] for task in tasks}:
        times = [duration for task, duration in lines if task == name]
        per_round = len(times) // (rounds + 1)
        # The first round warms up.
        medians[name] = statistics.median(
            sum(times[i : i + per_round]) for i in range(per_round, len(times), per_round)
        )
    return medians


def build_health_task(name: str, namespace: str) -> baseline.Task:
    """Return a pc_health task for the namespace."""
    return {"name": name, HEALTH_MODULE: {"namespace": namespace}}


def _compare_with_ping(namespace: str) -> Iterator[bool]:
    """Yield whether a pc_health task is fast enough, relative to ping.

    Also print the ratio for the first task of a run. It has no limit.
    """
    tasks = [{"name": "ping", "ansible.builtin.ping": {}}, build_health_task("pc_health", namespace)]
    task_seconds = measure_task_seconds(10, tasks)
    yield report_ratio(
        "pc_health", task_seconds["pc_health"], task_seconds["ping"], "a ping task", MAX_PING_RATIO
    )
    ping, health = (statistics.median(time_tasks([task])[0][1] for _round in range(3)) for task in tasks)
    print(
        f"first pc_health task of a run: {health / ping:.2f}x of the first ping task"
        f" (here {health:.2f} s and {ping:.2f} s)"
    )


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Compare pc_health with a ping task and with manual tasks, and seven members with three."""
    health = build_health_task("pc_health", namespace)
    delete_namespace(SEVEN_NAMESPACE)
    deploy_with_playbook(namespace)
    yield from _compare_with_ping(namespace)

    with tempfile.TemporaryDirectory() as folder:
        manual_tasks = baseline.build_tasks("manual", namespace, 3, pathlib.Path(folder))
        seconds = measure_task_seconds(rounds, [health, *manual_tasks])
    ratio = seconds["manual"] / seconds["pc_health"]
    yield report_result(
        f"equivalent manual tasks: {ratio:.1f}x of pc_health (at least {MIN_MANUAL_RATIO}x;"
        f" {seconds['manual']:.2f} s and {seconds['pc_health']:.2f} s)",
        check_at_least(ratio, MIN_MANUAL_RATIO),
    )

    try:
        deploy_with_playbook(SEVEN_NAMESPACE, pc_replicas=7)
        seconds = measure_task_seconds(10, [health, build_health_task("seven", SEVEN_NAMESPACE)])
    finally:
        delete_namespace(SEVEN_NAMESPACE)
    yield report_ratio(
        "pc_health of 7 members", seconds["seven"], seconds["pc_health"], "3 members", MAX_SEVEN_RATIO
    )


def measure_on_large_cluster(namespace: str, rounds: int) -> Iterator[bool]:
    """Deploy a cluster, and yield the results of ``large_cluster``."""
    deploy_with_playbook(namespace)
    yield from large_cluster.measure(namespace, rounds)


def measure_record_comparison(namespace: str) -> Iterator[bool]:
    """Yield whether comparing records is fast enough: few records relative to ping, then the growth."""
    profile, image, _groups = GENERATIONS[-1]
    # The log hold would delay the first purge, before which no records are compared.
    deploy_with_playbook(namespace, pc_profile=profile, pc_image=image, pc_log_hold=False)
    with Writer(Cluster(namespace), 0) as writer:
        wait_until(lambda: len(writer.acknowledged), lambda count: count >= RECORD_WRITE_COUNT, 120)
    task_seconds = measure_task_seconds(
        10, [{"name": "ping", "ansible.builtin.ping": {}}, build_health_task("pc_health", namespace)]
    )
    yield report_ratio(
        "pc_health comparing records",
        task_seconds["pc_health"],
        task_seconds["ping"],
        "a ping task",
        MAX_PING_RATIO_WITH_RECORDS,
    )
    yield record_comparison.measure(namespace, len(writer.acknowledged))
