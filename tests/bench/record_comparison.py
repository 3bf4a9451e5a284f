# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark how the time to compare the members' records grows from 2,500 to 25,000 records.

The members are reference members. tests/real/test_comparing.py times the comparison on the real server.
"""

import statistics
from concurrent.futures import ThreadPoolExecutor

from tests.bench.report import report_ratio
from tests.integration.support.cluster import Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.raw_grpc import MemberConnection
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import read_member_ip

FEW_RECORDS, MANY_RECORDS = 2_500, 25_000
WRITER_COUNT, ROUNDS = 32, 7
MAX_GROWTH_RATIO = 12


def measure(namespace: str, existing_count: int) -> bool:
    """Add records to a deployed ``v0_4`` cluster in two steps, and return whether the growth target is met.

    :param existing_count: how many records the cluster already has.
    """
    _write_records(namespace, range(existing_count, FEW_RECORDS))
    few_seconds = _time_comparison(namespace, FEW_RECORDS)
    assert few_seconds > 0, "Cannot time the comparison: the health checks vary by more than its duration."
    _write_records(namespace, range(FEW_RECORDS, MANY_RECORDS))
    many_seconds = _time_comparison(namespace, MANY_RECORDS)
    return report_ratio(
        f"comparing {MANY_RECORDS:,} records", many_seconds, few_seconds, f"{FEW_RECORDS:,}", MAX_GROWTH_RATIO
    )


def _time_comparison(namespace: str, record_count: int) -> float:
    """Print and return the seconds that comparing the records adds to a health check."""
    wait_until(lambda: probe_health(namespace), lambda health: health["healthy"], 60)
    rounds = [[_time_check(namespace, content) for content in ("off", "auto", "full")] for _ in range(ROUNDS)]
    without, auto, full = map(statistics.median, zip(*rounds, strict=True))
    # After a leader election, content=auto sends the same requests as content=full.
    print(
        f"comparing {record_count:,} records adds {auto - without:.2f} s to a check of {without:.2f} s,"
        f" or {full - without:.2f} s with content=full"
    )
    return auto - without


def _write_records(namespace: str, numbers: range) -> None:
    leaders = {group["name"]: group["leader"] for group in probe_health(namespace)["groups"]}
    leader_ip = read_member_ip(Cluster(namespace), leaders["metadata_0"])

    def write_share(writer: int) -> None:
        connection = MemberConnection(leader_ip, timeout=20)
        for number in numbers[writer::WRITER_COUNT]:
            connection.put(f"many{number}", f"many{number}")

    with ThreadPoolExecutor(WRITER_COUNT) as pool:
        list(pool.map(write_share, range(WRITER_COUNT)))


def _time_check(namespace: str, content: str) -> float:
    """Return the seconds of one health check over new connections."""
    health = probe_health(namespace, content=content)
    assert health["healthy"], health["reasons"]
    unknown = [concern for concern in health["concerns"] if concern["code"] == "content_unknown"]
    assert content == "off" or not unknown, unknown
    return float(health["seconds"])
