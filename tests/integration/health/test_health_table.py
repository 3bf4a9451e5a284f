# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of injected states: each against its exact reason codes, on members that are really hurt."""

from __future__ import annotations

import contextlib
import json
import time
import typing as t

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
from tests.integration.support.playbooks.call_health import probe_health, reason_codes
from tests.integration.support.playbooks.health_cases import (
    ELECTION_CODES,
    TOLERANT_PROBES,
    HealthCase,
    Roles,
    assert_health_cases,
    poll_until_healthy,
    read_member_ip,
)

Says = t.Callable[[Roles], set[tuple[str, int | None]]]


def one(*names: str) -> Says:
    """These codes about the follower."""
    return lambda r: {(name, r.follower) for name in names}


def every(name: str) -> Says:
    """This code about each member."""
    return lambda r: {(name, ordinal) for ordinal in r}


def nobody(r: Roles) -> set[int]:
    """No member may be restarted."""
    return set()


def anybody(r: Roles) -> set[int]:
    """The state takes nobody's vote away."""
    return {*r}


@contextlib.contextmanager
def far_behind(cluster: Cluster, r: Roles) -> t.Iterator[None]:
    """A follower that takes an entry a second, under two hundred writes."""
    with inject_fault(cluster, r.follower, "slow_catch_up", "--value", "1000"):
        leader = read_member_ip(cluster, r.leader)
        for number in range(200):
            put_key(leader, f"k{number}", "v")
        yield


@contextlib.contextmanager
def unserved(cluster: Cluster, service: str) -> t.Iterator[None]:
    """A service whose selector leaves out the highest ordinal."""
    label = "statefulset.kubernetes.io/pod-name"

    def choose(pod: str | None) -> None:
        kubectl(
            "patch",
            "service",
            service,
            "-n",
            cluster.namespace,
            "-p",
            json.dumps({"spec": {"selector": {label: pod}}}),
        )

    choose(f"{NAME}-0")
    try:
        yield
    finally:
        choose(None)


@contextlib.contextmanager
def shared(cluster: Cluster, ordinal: int) -> t.Iterator[None]:
    """A pod of somebody else with a member's claim."""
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


SHORT = {"request_timeout": 2}
SERVING = (
    # The five cases of a running process that is not a working service.
    HealthCase(
        "port not listening",
        lambda c, r: reject_node_connections(c, r.follower, 1227, 1228),
        one("port_closed"),
        frozenset({"connection_cut"}),
    ),
    HealthCase(
        "deadlock",
        lambda c, r: inject_fault(c, r.follower, "deadlock"),
        one("no_answer"),
        ELECTION_CODES,
        options=SHORT,
    ),
    HealthCase(
        "peers lost",
        lambda c, r: inject_fault(c, r.follower, "peers_lost"),
        one("cluster_disconnected"),
        ELECTION_CODES,
    ),
    HealthCase(
        "disk full by its own word",
        lambda c, r: inject_fault(c, r.follower, "disk_full"),
        one("storage_error"),
    ),
    # "starting" is a row of test_identities_and_data.
    HealthCase(
        "only the raft port not listening",
        lambda c, r: reject_node_connections(c, r.follower, 1228),
        one("port_closed"),
        frozenset({"connection_cut"}),
    ),
    HealthCase(
        "connections cut",
        lambda c, r: reject_node_connections(c, r.follower, 1227, state="established"),
        one("connection_cut"),
    ),
    HealthCase("SIGSTOP", lambda c, r: suspend_members(c, r.follower), one("no_answer"), options=SHORT),
    HealthCase(
        "SIGSTOP of the leader",
        lambda c, r: suspend_members(c, r.leader),
        lambda r: {("no_answer", r.leader)},
        ELECTION_CODES,
        lambda r: {r.leader},
        options=SHORT,
    ),
    HealthCase(
        "SIGSTOP of all",
        lambda c, r: suspend_members(c, *r),
        every("no_answer"),
        frozenset(),
        nobody,
        options=SHORT,
    ),
    HealthCase("read-only", lambda c, r: inject_fault(c, r.follower, "read_only"), one("storage_error")),
    HealthCase("never ready", lambda c, r: inject_fault(c, r.follower, "never_ready"), one("raft_not_ready")),
    HealthCase(
        "raft finds no leader",
        lambda c, r: inject_fault(c, r.follower, "no_leader"),
        one("raft_not_ready", "leaders_differ"),
        ELECTION_CODES,
    ),
    HealthCase(
        "main loop stands",
        lambda c, r: inject_fault(c, r.follower, "unresponsive"),
        one("process_unresponsive"),
    ),
    HealthCase(
        "threads dead", lambda c, r: inject_fault(c, r.follower, "threads_dead"), one("critical_threads_dead")
    ),
    HealthCase("far behind", far_behind, one("lagging")),
    HealthCase(
        "the service leaves members out",
        lambda c, r: unserved(c, NAME),
        lambda r: {("not_in_service", 1), ("not_in_service", 2)},
        restart_safe=anybody,
    ),
    HealthCase(
        "a foreign pod on a claim",
        lambda c, r: shared(c, r.follower),
        one("claim_shared"),
        restart_safe=anybody,
    ),
    # The kubelet measures every ten seconds.
    HealthCase(
        "volume full",
        lambda c, r: fill_volume(member_processes.find_data_dir(c, r.follower)),
        one("volume_full"),
        frozenset({"storage_error"}),
        detection_seconds=30,
        options={"min_free_percent": 10},
    ),
    # A member trusts a write that hangs for ten seconds.
    HealthCase(
        "volume hangs",
        lambda c, r: freeze_volume(c, r.follower),
        one("storage_error"),
        frozenset({"process_unresponsive"}),
        detection_seconds=20,
    ),
)


CUT = (
    HealthCase(
        "all packets dropped",
        lambda c, r: isolate_members(c, r.follower),
        one("no_answer"),
        options=SHORT,
        writes_possible=True,
    ),
    HealthCase(
        "a minority cut off from its peers",
        lambda c, r: isolate_members(c, r.follower, except_node=True),
        one("cluster_disconnected"),
        ELECTION_CODES,
        writes_possible=True,
    ),
    HealthCase(
        "a majority cut off from its peers",
        lambda c, r: isolate_members(c, r.follower, r.other, except_node=True),
        lambda r: {*every("cluster_disconnected")(r), ("quorum_stale", None)},
        ELECTION_CODES,
        nobody,
        writes_possible=False,
    ),
    HealthCase(
        "the leader cut off from its peers",
        lambda c, r: isolate_members(c, r.leader, except_node=True),
        lambda r: {("cluster_disconnected", r.leader), ("leader_deposed", r.leader)},
        ELECTION_CODES | {"split_brain"},
        lambda r: {r.leader},
    ),
)


@pytest.mark.long
def test_members_that_do_not_serve_or_do_not_reach_each_other(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_probes=TOLERANT_PROBES).exit_code == 0
    assert_health_cases(cluster, (*SERVING, *CUT))
    one_deadline_however_many_hang(cluster)
    killed_leader(cluster)


def one_deadline_however_many_hang(cluster: Cluster) -> None:
    """One silent member costs one deadline, and so do three."""
    poll_until_healthy(cluster)
    for ordinals in ((2,), (0, 1, 2)):
        with suspend_members(cluster, *ordinals):
            found = probe_health(cluster.namespace, request_timeout=3)
        assert not found["healthy"] and "no_answer" in reason_codes(found)
        assert found["seconds"] < 2 * 3, "the members were not asked at the same time"


class Looks(Background):
    """Looks without a pause and keeps every answer with the times of its beginning and end."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.namespace = cluster.namespace
        self.seen: list[tuple[float, float, bool]] = []

    def run(self) -> None:
        while not self.stop_event.is_set():
            begin = time.monotonic()
            found = probe_health(self.namespace)
            self.seen.append((begin, time.monotonic(), found["healthy"]))


def killed_leader(cluster: Cluster) -> None:
    """While there is no process of the leader, no look may say healthy; looks before and after do."""
    for _kill in range(3):
        victim = poll_until_healthy(cluster)["groups"][0]["leader"]
        with Looks(cluster) as looks:
            wait_until(lambda looks=looks: any(healthy for _begin, _end, healthy in looks.seen))
            gone = faults.kill_member(cluster, victim)
            killed = time.monotonic()
            back = member_processes.read_start_time(
                member_processes.wait_for_server_pid(cluster, victim, other_than=gone)
            )
            poll_until_healthy(cluster)
            wait_until(lambda looks=looks, back=back: looks.seen[-1][0] > back and looks.seen[-1][2])
        untrue = [
            (begin - killed, end - killed)
            for begin, end, healthy in looks.seen
            if healthy and killed < begin and end < back
        ]
        assert not untrue, f"healthy although the leader was dead: {untrue}"
