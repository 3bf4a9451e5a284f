# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the clients of a real broker feel while members are restarted: a table, and no bar, since it is the
server's own doing.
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

QUIET, AFTER = 15, 75  # seconds that are looked at: of a cluster at rest, and from a restart on
SLOW = 2.0  # seconds from which on a new client is one that noticed


def told(clients: MqttTraffic, begin: float, end: float) -> str:
    """A span in one line."""
    pauses, came = clients.list_delivery_gaps(begin, end), clients.list_new_clients(begin, end)
    took = [each.seconds for each in came if each.seconds is not None]
    slow = [each.started_at for each in came if each.seconds is None or each.seconds >= SLOW]
    steady = (
        f"steady messages paused {len(pauses)} times, longest {pauses[0]:.1f} s"
        if pauses
        else "steady messages never paused"
    )
    new = (
        f"new topics {statistics.median(took):.1f} s, longest {max(took):.1f} s"
        if took
        else "no new topic came through"
    )
    span = f", {len(slow)} of {len(came)} slow, over {max(slow) - min(slow):.0f} s" if slow else ""
    never = sum(each.seconds is None for each in came)
    return f"{steady}; {new}{span}{f', {never} never' if never else ''}"


def restarted(cluster: RealCluster, ordinal: int) -> float:
    """Delete a member's pod; for how long it was away, in seconds."""
    gone, began = wait_for_server_pid(cluster, ordinal), time.monotonic()
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace)
    return read_start_time(wait_for_server_pid(cluster, ordinal, other_than=gone)) - began


def test_what_clients_of_a_broker_feel(
    cluster: RealCluster, row: RecordFigure, tmp_path: pathlib.Path
) -> None:
    cluster.server.skip_unless_profile("v0_4", "its broker is another program")
    broker = Broker.install(cluster, tmp_path)
    (leader,) = set(cluster.wait_for_leaders().values())
    follower = max(o for o in cluster.ordinals if o != leader)
    spans = []
    with MqttTraffic(broker.address, broker.superuser) as clients:
        time.sleep(5)
        spans.append(("at rest", time.monotonic(), QUIET))
        time.sleep(QUIET)
        for what, ordinal in (("a follower's restart", follower), ("the leader's restart", leader)):
            begin = time.monotonic()
            away = restarted(cluster, ordinal)
            spans.append((f"{what} ({away:.1f} s away)", begin, AFTER))
            time.sleep(max(0.0, begin + AFTER - time.monotonic()))
            cluster.wait_until_healthy()
        begin = time.monotonic()
        run = cluster.play_successfully("upgrade", pc_image=cluster.server.next)
        spans.append(("an update of all three, and what follows", begin, time.monotonic() - begin + AFTER))
        time.sleep(AFTER)
    for what, begin, seconds in spans:
        row(what, told(clients, begin, begin + seconds))
    row("steady messages", f"{len(clients.sent)} sent, {len(clients.arrived)} arrived")
    assert run.last_result("pc_partition_step")["receipt"]["clients"]["measured"]
    assert clients.arrived, "no message ever came through, so nothing was measured"
