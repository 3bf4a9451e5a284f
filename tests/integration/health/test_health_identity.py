# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that are not who they should be, or whose data is not theirs: each against its exact reason
codes.
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
import typing as t

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members import faults, member_processes
from tests.integration.support.members.faults import inject_fault, isolate_members, restart_with_changed_data
from tests.integration.support.members.raw_grpc import put_key, set_voters
from tests.integration.support.playbooks.health_cases import (
    ELECTION_CODES,
    TOLERANT_PROBES,
    HealthCase,
    Roles,
    assert_health_cases,
    read_member_ip,
)

# What a member without data says on top of being empty.
BLANK = frozenset(
    {
        *ELECTION_CODES,
        "raft_not_ready",
        "lag_unknown",
        "not_voter",
        "membership_differs",
        "pod_not_ready",
        "cluster_disconnected",
        "starting",
    }
)


@contextlib.contextmanager
def second_cluster(cluster: Cluster, ordinal: int) -> t.Iterator[None]:
    """A member whose volume is empty and who sees no peer founds a cluster of its own; it joins the old one
    when it sees it again.
    """
    with isolate_members(cluster, ordinal, except_node=True):
        restart_with_changed_data(cluster, ordinal, faults.wipe_directory)
        yield


@contextlib.contextmanager
def emptied(cluster: Cluster, ordinal: int) -> t.Iterator[None]:
    """A member whose volume is empty, and who finds no leader to join: it is held before it can found a
    cluster.
    """
    with isolate_members(cluster, ordinal, except_node=True):
        gone = restart_with_changed_data(cluster, ordinal, faults.wipe_directory)
        member_processes.wait_for_server_pid(cluster, ordinal, other_than=gone)
        yield


@contextlib.contextmanager
def never_catches_up(cluster: Cluster, r: Roles) -> t.Iterator[None]:
    """A member that is no voter any more, and takes an entry a minute while others write."""
    leader = read_member_ip(cluster, r.leader)
    set_voters(leader, {r.leader + 1, r.other + 1})
    try:
        with inject_fault(cluster, r.follower, "slow_catch_up", "--value", "60000"):
            for number in range(150):
                put_key(leader, f"k{number}", "v")
            yield
    finally:
        set_voters(leader, {1, 2, 3})


@contextlib.contextmanager
def anothers_data(cluster: Cluster, r: Roles) -> t.Iterator[None]:
    """A member that starts on a copy of another's data directory."""
    source = member_processes.find_data_dir(cluster, r.other)
    restart_with_changed_data(cluster, r.follower, faults.make_directory_replacer(source))
    try:
        yield
    finally:
        faults.wipe_directory(member_processes.find_data_dir(cluster, r.follower))
        kubectl("delete", "pod", f"{NAME}-{r.follower}", "-n", cluster.namespace, "--now")


def replace_with(cluster: Cluster, *settings: str) -> None:
    """The highest ordinal anew, on an empty volume and with these environment variables."""
    pid, folder = member_processes.wait_for_server_pid(cluster, 2), member_processes.find_data_dir(cluster, 2)
    os.kill(pid, signal.SIGSTOP)
    kubectl("set", "env", f"statefulset/{NAME}", "-n", cluster.namespace, *settings)
    # In a pod that does not go yet, the kubelet would start the container once more, with the old variables
    # and on the empty volume; and the controller does not replace a pod that is not Ready.
    kubectl("delete", "pod", f"{NAME}-2", "-n", cluster.namespace, "--wait=false")
    time.sleep(1)
    faults.wipe_directory(folder)
    os.kill(pid, signal.SIGKILL)


@contextlib.contextmanager
def one_id_twice(cluster: Cluster) -> t.Iterator[None]:
    """A pod that takes itself for its neighbour, as where ids are set by hand."""
    replace_with(cluster, "PLACEMENT_CENTER_NODE_ID=2")
    try:
        yield
    finally:
        replace_with(cluster, "PLACEMENT_CENTER_NODE_ID-")


@contextlib.contextmanager
def slow_start(cluster: Cluster) -> t.Iterator[None]:
    """A member that runs and does not listen yet."""
    replace_with(cluster, "REFERENCE_FAULT=slow_start=8")
    yield


# The order spares the kubelet's back-off: a container that dies twice waits, a new pod does not.
IDENTITY = (
    HealthCase(
        "a learner that never catches up",
        never_catches_up,
        lambda r: {(code, r.follower) for code in ("not_voter", "voter_missing", "lagging")},
    ),
    HealthCase(
        "another's data directory",
        anothers_data,
        lambda r: {("pod_crashing", r.follower)},
        detection_seconds=20,
    ),
    HealthCase(
        "a second cluster beside",
        lambda c, r: second_cluster(c, r.follower),
        lambda r: {("split_brain", None)},
        frozenset({"pod_not_ready"}),
        lambda r: set(),
        detection_seconds=25,
    ),
    HealthCase(
        "an empty volume",
        lambda c, r: emptied(c, r.other),
        lambda r: {("member_empty", r.other)},
        BLANK,
        lambda r: {r.other},
        detection_seconds=6,
    ),
    HealthCase(
        "one id twice",
        lambda c, r: one_id_twice(c),
        lambda r: {("two_of_one_id", None), ("wrong_id", 2)},
        # If the neighbour leads, the newcomer either believes that it leads too, or stays empty.
        BLANK | {"split_brain", "member_empty"},
        lambda r: {2},
        detection_seconds=20,
    ),
    HealthCase(
        "starting",
        lambda c, r: slow_start(c),
        lambda r: {("starting", 2), ("pod_not_ready", 2)},
        restart_safe=lambda r: {2},
        detection_seconds=20,
    ),
)


def test_identities_and_data(cluster: Cluster) -> None:
    assert cluster.play("deploy", pc_probes=TOLERANT_PROBES).exit_code == 0
    # A template that changes below is for the highest ordinal alone.
    kubectl(
        "patch",
        "statefulset",
        NAME,
        "-n",
        cluster.namespace,
        "-p",
        '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":2}}}}',
    )
    assert_health_cases(cluster, IDENTITY)
