# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exact reason codes for members with a wrong identity or with another member's data."""

from __future__ import annotations

import contextlib
import os
import signal
import time
from collections.abc import Iterator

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

# The codes that an empty member may cause in addition to member_empty.
EMPTY_MEMBER_CODES = frozenset(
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
def bootstrap_second_cluster(cluster: Cluster, ordinal: int) -> Iterator[None]:
    """Restart a member on an empty volume and without peers, so that it bootstraps a cluster of its own.

    The member joins the old cluster when it can reach that cluster again.
    """
    with isolate_members(cluster, ordinal, except_node=True):
        restart_with_changed_data(cluster, ordinal, faults.wipe_directory)
        yield


@contextlib.contextmanager
def restart_empty(cluster: Cluster, ordinal: int) -> Iterator[None]:
    """Restart a member on an empty volume, with no leader to join. The block starts before it bootstraps."""
    with isolate_members(cluster, ordinal, except_node=True):
        old_pid = restart_with_changed_data(cluster, ordinal, faults.wipe_directory)
        member_processes.wait_for_server_pid(cluster, ordinal, other_than=old_pid)
        yield


@contextlib.contextmanager
def demote_to_slow_learner(cluster: Cluster, roles: Roles) -> Iterator[None]:
    """Demote a follower to a learner that applies one entry a minute, and write to the leader."""
    leader = read_member_ip(cluster, roles.leader)
    set_voters(leader, {roles.leader + 1, roles.other + 1})
    try:
        with inject_fault(cluster, roles.follower, "slow_catch_up", "--value", "60000"):
            for number in range(150):
                put_key(leader, f"k{number}", "v")
            yield
    finally:
        set_voters(leader, {1, 2, 3})


@contextlib.contextmanager
def restart_with_foreign_data(cluster: Cluster, roles: Roles) -> Iterator[None]:
    """Restart a follower on a copy of another member's data directory."""
    source = member_processes.find_data_dir(cluster, roles.other)
    restart_with_changed_data(cluster, roles.follower, faults.make_directory_replacer(source))
    try:
        yield
    finally:
        faults.wipe_directory(member_processes.find_data_dir(cluster, roles.follower))
        kubectl("delete", "pod", f"{NAME}-{roles.follower}", "-n", cluster.namespace, "--now")


def recreate_last_member(cluster: Cluster, *settings: str) -> None:
    """Recreate the pod with the highest ordinal, on an empty volume and with these environment variables."""
    pid, folder = member_processes.wait_for_server_pid(cluster, 2), member_processes.find_data_dir(cluster, 2)
    os.kill(pid, signal.SIGSTOP)
    kubectl("set", "env", f"statefulset/{NAME}", "-n", cluster.namespace, *settings)
    # Unless the pod is terminating, the kubelet would restart the container with the old variables on the
    # empty volume. Also, the controller does not replace a pod that is not Ready.
    kubectl("delete", "pod", f"{NAME}-2", "-n", cluster.namespace, "--wait=false")
    time.sleep(1)
    faults.wipe_directory(folder)
    os.kill(pid, signal.SIGKILL)


@contextlib.contextmanager
def duplicate_raft_id(cluster: Cluster) -> Iterator[None]:
    """Give member 2 the raft ID of member 1, as can happen when IDs are set by hand."""
    recreate_last_member(cluster, "PLACEMENT_CENTER_NODE_ID=2")
    try:
        yield
    finally:
        recreate_last_member(cluster, "PLACEMENT_CENTER_NODE_ID-")


@contextlib.contextmanager
def restart_slowly(cluster: Cluster) -> Iterator[None]:
    """Restart member 2 so that it runs but does not listen yet."""
    recreate_last_member(cluster, "REFERENCE_FAULT=slow_start=8")
    yield


# This order avoids the kubelet's back-off, which delays a container that dies twice but not a new pod.
IDENTITY_CASES = (
    HealthCase(
        "a learner that never catches up",
        demote_to_slow_learner,
        lambda roles: {(code, roles.follower) for code in ("not_voter", "voter_missing", "lagging")},
    ),
    HealthCase(
        "another member's data directory",
        restart_with_foreign_data,
        lambda roles: {("pod_crashing", roles.follower)},
        detection_seconds=20,
    ),
    HealthCase(
        "a second raft cluster",
        lambda c, roles: bootstrap_second_cluster(c, roles.follower),
        lambda roles: {("split_brain", None)},
        frozenset({"pod_not_ready"}),
        lambda roles: set(),
        detection_seconds=25,
    ),
    HealthCase(
        "an empty volume",
        lambda c, roles: restart_empty(c, roles.other),
        lambda roles: {("member_empty", roles.other)},
        EMPTY_MEMBER_CODES,
        lambda roles: {roles.other},
        detection_seconds=6,
    ),
    HealthCase(
        "a duplicate raft ID",
        lambda c, roles: duplicate_raft_id(c),
        lambda roles: {("two_of_one_id", None), ("wrong_id", 2)},
        # If member 1 is the leader, the new pod either acts as a leader too, or stays empty.
        EMPTY_MEMBER_CODES | {"split_brain", "member_empty"},
        lambda roles: {2},
        detection_seconds=20,
    ),
    HealthCase(
        "starting",
        lambda c, roles: restart_slowly(c),
        lambda roles: {("starting", 2), ("pod_not_ready", 2)},
        restart_safe=lambda roles: {2},
        detection_seconds=20,
    ),
)


def test_health_reports_the_exact_codes_for_members_with_a_wrong_identity_or_wrong_data(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy", pc_probes=TOLERANT_PROBES).exit_code == 0
    # The template changes of the cases must affect only the highest ordinal.
    kubectl(
        "patch",
        "statefulset",
        NAME,
        "-n",
        cluster.namespace,
        "-p",
        '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":2}}}}',
    )
    assert_health_cases(cluster, IDENTITY_CASES)
