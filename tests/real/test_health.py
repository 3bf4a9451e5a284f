# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of injected states on a real server: each against its reason codes, on members that are really
hurt.
"""

from __future__ import annotations

import contextlib
import time
import typing as t

import pytest

from tests.integration.support.background import Background
from tests.integration.support.cluster import Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, member_processes
from tests.integration.support.members.faults import fill_volume, isolate_members, suspend_members
from tests.integration.support.members.raw_grpc import leave_cluster, set_voters
from tests.integration.support.playbooks.call_health import (
    probe_health,
    reason_codes,
    reason_codes_with_members,
)
from tests.integration.support.playbooks.health_cases import (
    ELECTION_CODES,
    HealthCase,
    Roles,
    read_member_ip,
    run_health_case,
)
from tests.real.support.members import RealCluster

from . import conftest

Says = t.Callable[[Roles], set[tuple[str, int | None]]]
SHORT = {"request_timeout": 2}
# Probes of these generations are TCP connects: what a member has lost meanwhile, Kubernetes may notice too.
# A server that has moved its leaders apart before is told of too, once a member is away.
NOTICED = ELECTION_CODES | {"pod_not_ready", "not_in_service", "lag_unknown", "lagging", "join_blocked"}


def one(*names: str) -> Says:
    """These codes about the follower."""
    return lambda r: {(name, r.follower) for name in names}


def nobody(r: Roles) -> set[int]:
    """No member may be restarted."""
    return set()


@contextlib.contextmanager
def full(cluster: Cluster, ordinal: int) -> t.Iterator[None]:
    """A volume that is full. A server that had to write meanwhile may have ended its raft for good while its
    process lives on: it is restarted.
    """
    with fill_volume(member_processes.find_data_dir(cluster, ordinal)):
        yield
    found = probe_health(cluster.namespace, profile=cluster.profile, min_free_percent=0, **SHORT)
    if ("raft_stopped", ordinal) in reason_codes_with_members(found):
        gone = faults.kill_member(cluster, ordinal)
        member_processes.wait_for_server_pid(cluster, ordinal, other_than=gone, seconds=120)


CORE = (
    HealthCase(
        "stopped",
        lambda c, r: suspend_members(c, r.follower),
        one("no_answer"),
        NOTICED,
        options=SHORT,
        writes_possible=True,
    ),
    HealthCase(
        "cut off",
        lambda c, r: isolate_members(c, r.follower),
        one("no_answer"),
        NOTICED,
        options=SHORT,
        writes_possible=True,
    ),
    HealthCase(
        "cut off from its peers",
        lambda c, r: isolate_members(c, r.follower, except_node=True),
        one("leaders_differ"),
        NOTICED,
        detection_seconds=45,
        options=SHORT,
    ),
    HealthCase(
        "disk full",
        lambda c, r: full(c, r.follower),
        one("volume_full"),
        NOTICED | {"raft_stopped"},
        detection_seconds=45,
        options={**SHORT, "min_free_percent": 10},
    ),
)
MORE = (
    HealthCase(
        "only the raft port not listening",
        lambda c, r: faults.reject_node_connections(c, r.follower, 1228),
        one("port_closed"),
        NOTICED | {"connection_cut"},
        options=SHORT,
    ),
    HealthCase(
        "all stopped",
        lambda c, r: suspend_members(c, *r),
        lambda r: {("no_answer", o) for o in r},
        NOTICED,
        nobody,
        options=SHORT,
    ),
    HealthCase(
        "a majority cut off",
        lambda c, r: isolate_members(c, r.follower, r.other),
        lambda r: {("no_answer", r.follower), ("no_answer", r.other)},
        NOTICED,
        nobody,
        detection_seconds=45,
        options=SHORT,
    ),
)


def _table(cluster: RealCluster, row: conftest.RecordFigure, rows: t.Sequence[HealthCase]) -> None:
    wrong = []
    for each in rows:
        cluster.wait_until_healthy()
        start = time.monotonic()
        text = run_health_case(cluster, each)
        row(
            each.name,
            (
                "not told"
                if text
                else (
                    f"told as {', '.join(sorted(c for c, _o in each.expected(Roles(1, 2, 3))))},"
                    f" {time.monotonic() - start:.0f} s"
                )
            ),
        )
        wrong += [text] if text else []
    cluster.wait_until_healthy()
    assert not wrong, "\n".join(wrong)


@pytest.mark.core
def test_a_member_that_runs_and_does_not_serve_is_told(
    cluster: RealCluster, row: conftest.RecordFigure
) -> None:
    _table(cluster, row, CORE)


class Looks(Background):
    """Looks without a pause and keeps each verdict with the times of its beginning and end."""

    def __init__(self, cluster: RealCluster) -> None:
        super().__init__()
        self.cluster = cluster
        self.seen: list[tuple[float, float, bool]] = []

    def run(self) -> None:
        while not self.stop_event.is_set():
            begin = time.monotonic()
            healthy = self.cluster.probe_health()["healthy"]
            self.seen.append((begin, time.monotonic(), healthy))


@pytest.mark.core
def test_no_look_calls_it_healthy_while_a_member_is_dead(
    cluster: RealCluster, row: conftest.RecordFigure
) -> None:
    victim = max(set(cluster.ordinals) - set(cluster.wait_for_leaders().values()))
    with Looks(cluster) as looks:
        wait_until(lambda: any(healthy for _begin, _end, healthy in looks.seen))
        gone = faults.kill_member(cluster, victim)
        killed = time.monotonic()
        back = member_processes.read_start_time(
            member_processes.wait_for_server_pid(cluster, victim, other_than=gone, seconds=120)
        )
        cluster.wait_until_healthy()
        whole = time.monotonic()
        time.sleep(0.7)
    row("killed", f"its process was away for {back - killed:.1f} s, whole again after {whole - killed:.1f} s")
    untrue = [
        (begin - killed, end - killed)
        for begin, end, healthy in looks.seen
        if healthy and killed < begin and end < back
    ]
    assert not untrue, f"healthy although it was dead: {untrue}"


def test_what_more_can_befall_members(cluster: RealCluster, row: conftest.RecordFigure) -> None:
    _table(cluster, row, MORE)


def test_a_member_that_the_others_no_longer_count_is_told(
    fresh: RealCluster, row: conftest.RecordFigure
) -> None:
    """A learner on the older generation, on the newer one a member that has left every group."""
    fresh.play_successfully("deploy")
    fresh.play_successfully("gather")
    (leader,) = set(fresh.wait_for_leaders().values())
    victim = max(set(fresh.ordinals) - {leader})
    address = read_member_ip(fresh, leader)
    if fresh.profile == "v0_1":
        set_voters(address, {1, 2, 3} - {victim})
    else:
        leave_cluster(address, victim)
    found = wait_until(
        fresh.probe_health, lambda said: ("voter_missing", victim) in reason_codes_with_members(said), 30
    )
    row("learner or left", f"told as {', '.join(sorted(reason_codes(found)))}")
    assert not found["healthy"] and set(found["restart_safe"]) <= {victim}
    if fresh.profile == "v0_1":
        set_voters(address, {1, 2, 3})
        fresh.wait_until_healthy()
    else:
        run = fresh.play_successfully(
            "replace_member", quick=False, pc_ordinal=victim, pc_stable_seconds=1, pc_wait_patience=3
        )
        row("brought back by replace_member", run.last_result("pc_replace_member")["state"])
        fresh.wait_until_healthy()
