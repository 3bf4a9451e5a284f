# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark a health check that compares 25,000 records against one that compares none.

The members are reference members. tests/real/test_comparing.py measures the same on the real server.
"""

import statistics
import sys
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.cluster import Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.raw_grpc import MemberConnection
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import read_member_ip
from tools.bench.report import check_at_most, report_result

RECORD_COUNT, WRITER_COUNT, ROUNDS = 25_000, 32, 7
MAX_ADDED_SECONDS = 0.5


def measure(namespace: str) -> bool:
    """Write the records to a deployed ``v0_4`` cluster, and return whether comparing them is fast enough."""
    _write_records(namespace)
    wait_until(lambda: probe_health(namespace), lambda health: health["healthy"], 60)
    rounds = [[_time_check(namespace, content) for content in ("off", "auto", "full")] for _ in range(ROUNDS)]
    without, auto, full = map(statistics.median, zip(*rounds, strict=True))
    # After a leader election, content=auto sends the same requests as content=full.
    print(
        f"comparing {RECORD_COUNT:,} records with content=full: {full / without:.1f}x of a check without"
        f" comparison, {full - without:.2f} s more"
    )
    return report_result(
        f"comparing {RECORD_COUNT:,} records: {auto / without:.1f}x of a check without comparison,"
        f" {auto - without:.2f} s more (limit {MAX_ADDED_SECONDS} s)",
        check_at_most(auto - without, MAX_ADDED_SECONDS),
    )


def _write_records(namespace: str) -> None:
    leaders = {group["name"]: group["leader"] for group in probe_health(namespace)["groups"]}
    leader_ip = read_member_ip(Cluster(namespace), leaders["metadata_0"])

    def write_share(writer: int) -> None:
        connection = MemberConnection(leader_ip, timeout=20)
        for number in range(writer, RECORD_COUNT, WRITER_COUNT):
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


if __name__ == "__main__":
    sys.exit(not measure(sys.argv[1]))
