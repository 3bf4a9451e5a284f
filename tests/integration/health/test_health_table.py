# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A table of faults that are injected into real members, each with its exact reason codes."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Callable, Iterator

import pytest

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, member_processes
from tests.integration.support.members.faults import (
    fill_volume,
    freeze_volume,
    inject_fault,
    isolate_members,
    reject_node_connections,
    suspend_members,
)
from tests.integration.support.members.raw_grpc import put_key
from tests.integration.support.playbooks.call_health import get_reason_codes, probe_health
from tests.integration.support.playbooks.health_cases import (
    ELECTION_CODES,
    TOLERANT_PROBES,
    HealthCase,
    Roles,
    assert_health_cases,
    poll_until_healthy,
    read_member_ip,
)

ExpectedCodes = Callable[[Roles], set[tuple[str, int | None]]]


def on_follower(*codes: str) -> ExpectedCodes:
    """Return a function that expects these reason codes for the follower."""
    return lambda roles: {(name, roles.follower) for name in codes}


def on_every_member(name: str) -> ExpectedCodes:
    """Return a function that expects this reason code for every member."""
    return lambda roles: {(name, ordinal) for ordinal in roles}


def no_members(roles: Roles) -> set[int]:
    """Return the empty set: no member is safe to restart."""
    return set()


def all_members(roles: Roles) -> set[int]:
    """Return all ordinals: the fault costs no member its vote, so each is safe to restart."""
    return {*roles}


@contextlib.contextmanager
def make_follower_lag(cluster: Cluster, roles: Roles) -> Iterator[None]:
    """Slow a follower to one entry a second, and write two hundred keys."""
    with inject_fault(cluster, roles.follower, "slow_catch_up", "--value", "1000"):
        leader = read_member_ip(cluster, roles.leader)
        for number in range(200):
            put_key(leader, f"k{number}", "v")
        yield


@contextlib.contextmanager
def narrow_service_selector(cluster: Cluster, service: str) -> Iterator[None]:
    """Narrow the Service's selector to member 0 for the duration of the block."""
    label = "statefulset.kubernetes.io/pod-name"

    def select_pod(pod: str | None) -> None:
        kubectl(
            "patch",
            "service",
            service,
            "-n",
            cluster.namespace,
            "-p",
            json.dumps({"spec": {"selector": {label: pod}}}),
        )

    select_pod(f"{NAME}-0")
    try:
        yield
    finally:
        select_pod(None)


@contextlib.contextmanager
def share_pvc(cluster: Cluster, ordinal: int) -> Iterator[None]:
    """Run an unrelated pod that mounts a member's PVC."""
    image = cluster.get("pod", f"{NAME}-0")["spec"]["containers"][0]["image"]
    mount = {"name": "it", "mountPath": "/it"}
    container = {
        "name": "it",
        "image": image,
        "command": [faults.MEMBER_BINARY, "--conf", "/none"],
        "volumeMounts": [mount],
    }
    volume = {"name": "it", "persistentVolumeClaim": {"claimName": f"data-{NAME}-{ordinal}"}}
    pod = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "guest"},
        "spec": {"containers": [container], "volumes": [volume]},
    }
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(pod))
    try:
        yield
    finally:
        kubectl("delete", "pod", "guest", "-n", cluster.namespace, "--now")


SHORT_TIMEOUT = {"request_timeout": 2}
SERVING_CASES = (
    # The five cases of a running process that is not a working service.
    HealthCase(
        "port not listening",
        lambda c, roles: reject_node_connections(c, roles.follower, 1227, 1228),
        on_follower("port_closed"),
        frozenset({"connection_cut"}),
    ),
    HealthCase(
        "deadlock",
        lambda c, roles: inject_fault(c, roles.follower, "deadlock"),
        on_follower("no_answer"),
        ELECTION_CODES,
        options=SHORT_TIMEOUT,
    ),
    HealthCase(
        "peers lost",
        lambda c, roles: inject_fault(c, roles.follower, "peers_lost"),
        on_follower("cluster_disconnected"),
        ELECTION_CODES,
    ),
    HealthCase(
        "the member reports a full disk",
        lambda c, roles: inject_fault(c, roles.follower, "disk_full"),
        on_follower("storage_error"),
    ),
    # The fifth case, "starting", is in test_health_identity.py.
    HealthCase(
        "only the raft port not listening",
        lambda c, roles: reject_node_connections(c, roles.follower, 1228),
        on_follower("port_closed"),
        frozenset({"connection_cut"}),
    ),
    HealthCase(
        "connections cut",
        lambda c, roles: reject_node_connections(c, roles.follower, 1227, state="established"),
        on_follower("connection_cut"),
    ),
    HealthCase(
        "SIGSTOP",
        lambda c, roles: suspend_members(c, roles.follower),
        on_follower("no_answer"),
        options=SHORT_TIMEOUT,
    ),
    HealthCase(
        "SIGSTOP of the leader",
        lambda c, roles: suspend_members(c, roles.leader),
        lambda roles: {("no_answer", roles.leader)},
        ELECTION_CODES,
        lambda roles: {roles.leader},
        options=SHORT_TIMEOUT,
    ),
    HealthCase(
        "SIGSTOP of all",
        lambda c, roles: suspend_members(c, *roles),
        on_every_member("no_answer"),
        frozenset(),
        no_members,
        options=SHORT_TIMEOUT,
    ),
    HealthCase(
        "read-only",
        lambda c, roles: inject_fault(c, roles.follower, "read_only"),
        on_follower("storage_error"),
    ),
    HealthCase(
        "never ready",
        lambda c, roles: inject_fault(c, roles.follower, "never_ready"),
        on_follower("raft_not_ready"),
    ),
    HealthCase(
        "raft finds no leader",
        lambda c, roles: inject_fault(c, roles.follower, "no_leader"),
        on_follower("raft_not_ready", "leaders_differ"),
        ELECTION_CODES,
    ),
    HealthCase(
        "main loop hangs",
        lambda c, roles: inject_fault(c, roles.follower, "unresponsive"),
        on_follower("process_unresponsive"),
    ),
    HealthCase(
        "threads dead",
        lambda c, roles: inject_fault(c, roles.follower, "threads_dead"),
        on_follower("critical_threads_dead"),
    ),
    HealthCase("lagging", make_follower_lag, on_follower("lagging")),
    HealthCase(
        "the Service omits members",
        lambda c, roles: narrow_service_selector(c, NAME),
        lambda roles: {("not_in_service", 1), ("not_in_service", 2)},
        restart_safe=all_members,
    ),
    HealthCase(
        "a foreign pod on a PVC",
        lambda c, roles: share_pvc(c, roles.follower),
        on_follower("claim_shared"),
        restart_safe=all_members,
    ),
    # The kubelet measures every ten seconds.
    HealthCase(
        "volume full",
        lambda c, roles: fill_volume(member_processes.find_data_dir(c, roles.follower)),
        on_follower("volume_full"),
        frozenset({"storage_error"}),
        detection_seconds=30,
        options={"min_free_percent": 10},
    ),
    # A member reports a hanging write only after ten seconds.
    HealthCase(
        "volume hangs",
        lambda c, roles: freeze_volume(c, roles.follower),
        on_follower("storage_error"),
        frozenset({"process_unresponsive"}),
        detection_seconds=20,
    ),
)


PARTITION_CASES = (
    HealthCase(
        "all packets dropped",
        lambda c, roles: isolate_members(c, roles.follower),
        on_follower("no_answer"),
        options=SHORT_TIMEOUT,
        writes_possible=True,
    ),
    HealthCase(
        "a minority cut off from its peers",
        lambda c, roles: isolate_members(c, roles.follower, except_node=True),
        on_follower("cluster_disconnected"),
        ELECTION_CODES,
        writes_possible=True,
    ),
    HealthCase(
        "a majority cut off from its peers",
        lambda c, roles: isolate_members(c, roles.follower, roles.other, except_node=True),
        lambda roles: {*on_every_member("cluster_disconnected")(roles), ("quorum_stale", None)},
        ELECTION_CODES,
        no_members,
        writes_possible=False,
    ),
    HealthCase(
        "the leader cut off from its peers",
        lambda c, roles: isolate_members(c, roles.leader, except_node=True),
        lambda roles: {("cluster_disconnected", roles.leader), ("leader_deposed", roles.leader)},
        ELECTION_CODES | {"split_brain"},
        lambda roles: {roles.leader},
    ),
)


@pytest.mark.long
def test_health_reports_the_exact_codes_for_members_that_do_not_serve_or_are_partitioned(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy", pc_probes=TOLERANT_PROBES).exit_code == 0
    assert_health_cases(cluster, (*SERVING_CASES, *PARTITION_CASES))
    check_hanging_members_cost_one_timeout(cluster)
    check_unhealthy_while_leader_is_dead(cluster)


def check_hanging_members_cost_one_timeout(cluster: Cluster) -> None:
    """Assert that a check waits for one request timeout, whether one member hangs or all three."""
    poll_until_healthy(cluster)
    for ordinals in ((2,), (0, 1, 2)):
        with suspend_members(cluster, *ordinals):
            health = probe_health(cluster.namespace, request_timeout=3)
        assert not health["healthy"] and "no_answer" in get_reason_codes(health)
        assert health["seconds"] < 2 * 3, "the members were not queried in parallel"


class HealthPoller(Background):
    """Runs health checks without a pause, and records the start time, end time and result of each."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.namespace = cluster.namespace
        self.samples: list[tuple[float, float, bool]] = []

    def run(self) -> None:
        while not self.stop_event.is_set():
            begin = time.monotonic()
            health = probe_health(self.namespace)
            self.samples.append((begin, time.monotonic(), health["healthy"]))


def check_unhealthy_while_leader_is_dead(cluster: Cluster) -> None:
    """Assert that no check passes while the leader's process is dead, and that checks before and after do."""
    for _kill in range(3):
        victim = poll_until_healthy(cluster)["groups"][0]["leader"]
        with HealthPoller(cluster) as poller:
            wait_until(lambda poller=poller: any(healthy for _begin, _end, healthy in poller.samples))
            old_pid = faults.kill_member(cluster, victim)
            killed_at = time.monotonic()
            restarted_at = member_processes.read_start_time(
                member_processes.wait_for_server_pid(cluster, victim, other_than=old_pid)
            )
            poll_until_healthy(cluster)
            wait_until(
                lambda poller=poller, restarted_at=restarted_at: (
                    poller.samples[-1][0] > restarted_at and poller.samples[-1][2]
                )
            )
        false_passes = [
            (begin - killed_at, end - killed_at)
            for begin, end, healthy in poller.samples
            if healthy and killed_at < begin and end < restarted_at
        ]
        assert not false_passes, f"healthy although the leader was dead: {false_passes}"
