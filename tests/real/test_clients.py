# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how member restarts affect the clients of a real broker.

The figures are reported and have no limits, because they depend on the server and not on the collection.
"""

from __future__ import annotations

import pathlib
import statistics
import time

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members.member_processes import read_start_time, wait_for_server_pid
from tests.real.support.broker import Broker
from tests.real.support.clients import MqttTraffic
from tests.real.support.members import RealCluster

from .conftest import RecordFigure

IDLE_SECONDS, AFTER_RESTART_SECONDS = (
    15,
    75,
)  # how long clients are observed: on an idle cluster, and from a restart on
SLOW_CLIENT_SECONDS = 2.0  # a new client that takes this long counts as affected


def format_client_timing(clients: MqttTraffic, begin: float, end: float) -> str:
    """Return a one-line summary of the clients' timing between ``begin`` and ``end``."""
    pauses, results = clients.list_delivery_gaps(begin, end), clients.list_new_clients(begin, end)
    durations = [each.seconds for each in results if each.seconds is not None]
    slow_starts = [
        each.started_at for each in results if each.seconds is None or each.seconds >= SLOW_CLIENT_SECONDS
    ]
    steady_text = (
        f"steady messages paused {len(pauses)} times, longest {pauses[0]:.1f} s"
        if pauses
        else "steady messages never paused"
    )
    new_topics_text = (
        f"new topics {statistics.median(durations):.1f} s, longest {max(durations):.1f} s"
        if durations
        else "no new topic delivered a message"
    )
    slow_text = (
        f", {len(slow_starts)} of {len(results)} slow, over {max(slow_starts) - min(slow_starts):.0f} s"
        if slow_starts
        else ""
    )
    failed_count = sum(each.seconds is None for each in results)
    return f"{steady_text}; {new_topics_text}{slow_text}{f', {failed_count} never' if failed_count else ''}"


def measure_restart_downtime(cluster: RealCluster, ordinal: int) -> float:
    """Delete a member's pod, and return for how many seconds its server process was down."""
    old_pid, started_at = wait_for_server_pid(cluster, ordinal), time.monotonic()
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace)
    return read_start_time(wait_for_server_pid(cluster, ordinal, other_than=old_pid)) - started_at


def test_mqtt_messages_arrive_and_their_delays_are_recorded_across_member_restarts_and_an_upgrade(
    cluster: RealCluster, row: RecordFigure, tmp_path: pathlib.Path
) -> None:
    cluster.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    broker = Broker.install(cluster, tmp_path)
    (leader,) = set(cluster.wait_for_leaders().values())
    follower = max(o for o in cluster.ordinals if o != leader)
    periods = []
    with MqttTraffic(broker.address, broker.superuser) as clients:
        time.sleep(5)
        periods.append(("idle", time.monotonic(), IDLE_SECONDS))
        time.sleep(IDLE_SECONDS)
        for label, ordinal in (("a follower's restart", follower), ("the leader's restart", leader)):
            begin = time.monotonic()
            downtime_seconds = measure_restart_downtime(cluster, ordinal)
            periods.append((f"{label} ({downtime_seconds:.1f} s down)", begin, AFTER_RESTART_SECONDS))
            time.sleep(max(0.0, begin + AFTER_RESTART_SECONDS - time.monotonic()))
            cluster.wait_until_healthy()
        begin = time.monotonic()
        run = cluster.play_successfully("upgrade", pc_image=cluster.server.next)
        periods.append(
            (
                "an upgrade of all three members, and the time after",
                begin,
                time.monotonic() - begin + AFTER_RESTART_SECONDS,
            )
        )
        time.sleep(AFTER_RESTART_SECONDS)
    for label, begin, seconds in periods:
        row(label, format_client_timing(clients, begin, begin + seconds))
    row("steady messages", f"{len(clients.sent)} sent, {len(clients.arrived)} arrived")
    assert run.last_result("pc_partition_step")["receipt"]["clients"]["measured"]
    assert clients.arrived, "no message was delivered, so nothing was measured"
