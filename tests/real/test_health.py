# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inject faults into members of a real server, and check the reason codes that the health check reports."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterator, Sequence

import pytest

from tests.integration.support.background import Background
from tests.integration.support.cluster import Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, member_processes
from tests.integration.support.members.faults import fill_volume, isolate_members, suspend_members
from tests.integration.support.members.raw_grpc import leave_cluster, set_voters
from tests.integration.support.playbooks.call_health import (
    get_reason_codes,
    get_reason_codes_with_members,
    probe_health,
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

ExpectedFindings = Callable[[Roles], set[tuple[str, int | None]]]
SHORT_TIMEOUT = {"request_timeout": 2}
# These server generations have TCP probes, so Kubernetes may also notice a member's fault.
# If the raft groups already have different leaders, that is reported too once a member is down.
ALLOWED_CODES = ELECTION_CODES | {"pod_not_ready", "not_in_service", "lag_unknown", "lagging", "join_blocked"}


def expect_on_follower(*names: str) -> ExpectedFindings:
    """Return a function that gives these reason codes as the expected findings for the follower."""
    return lambda roles: {(name, roles.follower) for name in names}


def list_no_members(roles: Roles) -> set[int]:
    """Return the members that are safe to restart: none."""
    return set()


@contextlib.contextmanager
def fill_member_volume(cluster: Cluster, ordinal: int) -> Iterator[None]:
    """Fill a member's volume during the block.

    A server that had to write meanwhile may have stopped raft permanently while its process still runs. Such
    a server is restarted afterwards.
    """
    with fill_volume(member_processes.find_data_dir(cluster, ordinal)):
        yield
    health = probe_health(cluster.namespace, profile=cluster.profile, min_free_percent=0, **SHORT_TIMEOUT)
    if ("raft_stopped", ordinal) in get_reason_codes_with_members(health):
        old_pid = faults.kill_member(cluster, ordinal)
        member_processes.wait_for_server_pid(cluster, ordinal, other_than=old_pid, seconds=120)


CORE_CASES = (
    HealthCase(
        "stopped",
        lambda c, roles: suspend_members(c, roles.follower),
        expect_on_follower("no_answer"),
        ALLOWED_CODES,
        options=SHORT_TIMEOUT,
        writes_possible=True,
    ),
    HealthCase(
        "cut off",
        lambda c, roles: isolate_members(c, roles.follower),
        expect_on_follower("no_answer"),
        ALLOWED_CODES,
        options=SHORT_TIMEOUT,
        writes_possible=True,
    ),
    HealthCase(
        "cut off from its peers",
        lambda c, roles: isolate_members(c, roles.follower, except_node=True),
        expect_on_follower("leaders_differ"),
        ALLOWED_CODES,
        detection_seconds=45,
        options=SHORT_TIMEOUT,
    ),
    HealthCase(
        "disk full",
        lambda c, roles: fill_member_volume(c, roles.follower),
        expect_on_follower("volume_full"),
        ALLOWED_CODES | {"raft_stopped"},
        detection_seconds=45,
        options={**SHORT_TIMEOUT, "min_free_percent": 10},
    ),
)
EXTRA_CASES = (
    HealthCase(
        "only the raft port not listening",
        lambda c, roles: faults.reject_node_connections(c, roles.follower, 1228),
        expect_on_follower("port_closed"),
        ALLOWED_CODES | {"connection_cut"},
        options=SHORT_TIMEOUT,
    ),
    HealthCase(
        "all stopped",
        lambda c, roles: suspend_members(c, *roles),
        lambda roles: {("no_answer", o) for o in roles},
        ALLOWED_CODES,
        list_no_members,
        options=SHORT_TIMEOUT,
    ),
    HealthCase(
        "a majority cut off",
        lambda c, roles: isolate_members(c, roles.follower, roles.other),
        lambda roles: {("no_answer", roles.follower), ("no_answer", roles.other)},
        ALLOWED_CODES,
        list_no_members,
        detection_seconds=45,
        options=SHORT_TIMEOUT,
    ),
)


def _assert_cases_are_reported(
    cluster: RealCluster, row: conftest.RecordFigure, cases: Sequence[HealthCase]
) -> None:
    mismatches = []
    for case in cases:
        cluster.wait_until_healthy()
        started_at = time.monotonic()
        mismatch = run_health_case(cluster, case)
        row(
            case.name,
            (
                "not reported"
                if mismatch
                else (
                    f"reported as {', '.join(sorted(c for c, _o in case.expected(Roles(1, 2, 3))))},"
                    f" {time.monotonic() - started_at:.0f} s"
                )
            ),
        )
        mismatches += [mismatch] if mismatch else []
    cluster.wait_until_healthy()
    assert not mismatches, "\n".join(mismatches)


@pytest.mark.core
def test_health_reports_a_suspended_or_isolated_follower_and_a_full_volume(
    cluster: RealCluster, row: conftest.RecordFigure
) -> None:
    _assert_cases_are_reported(cluster, row, CORE_CASES)


class HealthRecorder(Background):
    """Runs health checks without a pause, and records each result with its start and end time."""

    def __init__(self, cluster: RealCluster) -> None:
        super().__init__()
        self.cluster = cluster
        self.results: list[tuple[float, float, bool]] = []

    def run(self) -> None:
        while not self.stop_event.is_set():
            begin = time.monotonic()
            healthy = self.cluster.probe_health()["healthy"]
            self.results.append((begin, time.monotonic(), healthy))


@pytest.mark.core
def test_no_health_check_passes_while_a_member_is_dead(
    cluster: RealCluster, row: conftest.RecordFigure
) -> None:
    victim = max(set(cluster.ordinals) - set(cluster.wait_for_leaders().values()))
    with HealthRecorder(cluster) as recorder:
        wait_until(lambda: any(healthy for _begin, _end, healthy in recorder.results))
        old_pid = faults.kill_member(cluster, victim)
        killed_at = time.monotonic()
        restarted_at = member_processes.read_start_time(
            member_processes.wait_for_server_pid(cluster, victim, other_than=old_pid, seconds=120)
        )
        cluster.wait_until_healthy()
        healthy_at = time.monotonic()
        time.sleep(0.7)
    row(
        "killed",
        f"process down for {restarted_at - killed_at:.1f} s, healthy after {healthy_at - killed_at:.1f} s",
    )
    false_results = [
        (begin - killed_at, end - killed_at)
        for begin, end, healthy in recorder.results
        if healthy and killed_at < begin and end < restarted_at
    ]
    assert not false_results, f"reported healthy while the member was dead: {false_results}"


def test_health_reports_a_closed_raft_port_suspended_members_and_an_isolated_majority(
    cluster: RealCluster, row: conftest.RecordFigure
) -> None:
    _assert_cases_are_reported(cluster, row, EXTRA_CASES)


def test_health_reports_a_member_that_is_no_longer_a_raft_voter(
    fresh_cluster: RealCluster, row: conftest.RecordFigure
) -> None:
    """On v0_1 the member becomes a learner. On v0_4 the member leaves every raft group."""
    fresh_cluster.play_successfully("deploy")
    fresh_cluster.play_successfully("gather")
    (leader,) = set(fresh_cluster.wait_for_leaders().values())
    victim = max(set(fresh_cluster.ordinals) - {leader})
    address = read_member_ip(fresh_cluster, leader)
    if fresh_cluster.profile == "v0_1":
        set_voters(address, {1, 2, 3} - {victim})
    else:
        leave_cluster(address, victim)
    health = wait_until(
        fresh_cluster.probe_health,
        lambda result: ("voter_missing", victim) in get_reason_codes_with_members(result),
        30,
    )
    row("learner or left", f"reported as {', '.join(sorted(get_reason_codes(health)))}")
    assert not health["healthy"] and set(health["restart_safe"]) <= {victim}
    if fresh_cluster.profile == "v0_1":
        set_voters(address, {1, 2, 3})
        fresh_cluster.wait_until_healthy()
    else:
        run = fresh_cluster.play_successfully(
            "replace_member", quick=False, pc_ordinal=victim, pc_stable_seconds=1, pc_wait_patience=3
        )
        row("repaired by replace_member", run.last_result("pc_replace_member")["state"])
        fresh_cluster.wait_until_healthy()
