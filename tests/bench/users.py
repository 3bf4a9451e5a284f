# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the time to store 1,000 MQTT users with the time for 100."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator

from tests.bench.deploy import REFERENCE_V0_4_IMAGE, deploy_test_cluster
from tests.bench.report import report_ratio
from tests.integration.support.cluster import Cluster

MAX_TIME_RATIO = 10


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Deploy members, and compare the times on them."""
    cluster = Cluster(namespace)
    deploy_test_cluster(cluster, pc_profile="v0_4", pc_image=REFERENCE_V0_4_IMAGE)
    yield from compare_counts(cluster, rounds)


def compare_counts(cluster: Cluster, rounds: int) -> Iterator[bool]:
    """Run both counts in turn, and compare the medians of each step."""
    pairs = [(_time_steps(cluster, 1000), _time_steps(cluster, 100)) for _round in range(rounds)]
    for step in pairs[0][0]:
        many, few = (statistics.median(times[step] for times in side) for side in zip(*pairs, strict=True))
        yield report_ratio(f"1,000 users {step}", many, few, "100 users", MAX_TIME_RATIO)


def _time_steps(cluster: Cluster, count: int) -> dict[str, float]:
    first, second = (
        [{"name": f"device-{number}", "password": f"{word}-{number}"} for number in range(count)]
        for word in ("first", "second")
    )
    seconds = {}
    for step, users in {"created": first, "unchanged": first, "updated": second, "removed": []}.items():
        start = time.monotonic()
        result = cluster.run_module("pc_mqtt_users", users={"declared": users, "remove_undeclared": True})
        seconds[step] = time.monotonic() - start
        assert result["plan"] == [] if step == "unchanged" else len(result[step]) == count, result
    return seconds
