# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Raft groups with different leaders, and the faults that can follow.

A member can leave or join only some groups. A member with an empty volume can bootstrap a second cluster.
"""

from __future__ import annotations

import contextlib
import time

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.members.raw_grpc import join_cluster, leave_cluster, put_key
from tests.integration.support.members.volume_guard import let_start_empty
from tests.integration.support.playbooks.call_health import get_reason_codes, get_reason_codes_with_members
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.members import RealCluster

from .conftest import RecordFigure

ISOLATION_SECONDS = 35  # the longest election timeout of the newer server generation is 20 s


def read_warning_codes(cluster: RealCluster) -> set[str]:
    """Return the codes of the warnings in a health check."""
    return {each["code"] for each in cluster.probe_health()["concerns"]}


def test_status_warns_when_the_raft_groups_of_a_healthy_cluster_have_different_leaders(
    cluster: RealCluster, row: RecordFigure
) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has only one raft group")
    leaders = split_leaders(cluster)
    row("leaders after a member was stopped", f"{leaders}")
    cluster.wait_until_healthy()
    assert "leaders_apart" in read_warning_codes(cluster)
    report = cluster.play_successfully("status").output
    assert "leaders_apart" in report


def test_health_reports_a_member_that_left_only_some_raft_groups_and_upgrade_fails(
    cluster: RealCluster, row: RecordFigure
) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has only one raft group")
    leaders = split_leaders(cluster)
    victim = next((o for o in reversed(cluster.ordinals) if o not in leaders.values()), None)
    victim = victim or next(o for o in cluster.ordinals if o != leaders["metadata_0"])
    try:
        leave_cluster(read_member_ip(cluster, leaders["metadata_0"]), victim)
    except OSError as error:
        row("server error", str(error)[:120])
    health = wait_until(
        cluster.probe_health,
        lambda result: {"voter_missing", "membership_differs"} & get_reason_codes(result),
        30,
    )
    groups = sorted(g for g, v in cluster.read_voters(leaders["metadata_0"]).items() if victim not in v)
    row("left only", ", ".join(groups))
    assert 0 < len(groups) < 3, "the member must have left some groups, but not all"
    assert ("voter_missing", victim) in get_reason_codes_with_members(health) and not health["healthy"]
    assert (
        cluster.play(
            "upgrade", quick=False, pc_image=cluster.server.next, pc_stable_seconds=1, pc_wait_patience=3
        ).exit_code
        != 0
    ), "the upgrade must not start"


def test_health_reports_a_member_that_joined_only_some_raft_groups(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.server.skip_unless_profile("v0_4", "it has only one raft group")
    fresh_cluster.play_successfully("deploy")
    address = fresh_cluster.read_raft_metrics(1)["metadata_0"]["membership_config"]["membership"]["nodes"][
        "3"
    ]["rpc_addr"]
    leave_cluster(read_member_ip(fresh_cluster, 1), 3)

    for _attempt in range(4):
        leader = fresh_cluster.wait_for_leaders()["metadata_0"]
        with faults.isolate_members(
            fresh_cluster, 3 - leader
        ):  # it requests votes, with a shorter log in one group
            with contextlib.suppress(OSError):
                put_key(read_member_ip(fresh_cluster, leader), "never", "acknowledged", timeout=1)
            time.sleep(ISOLATION_SECONDS + 10)
        wait_until(
            fresh_cluster.probe_health,
            lambda result: all(group["writes_possible"] for group in result["groups"]),
            120,
        )
        if len(set(fresh_cluster.wait_for_leaders().values())) > 1:
            break

    for ordinal in (1, 2):
        with contextlib.suppress(OSError):
            join_cluster(read_member_ip(fresh_cluster, ordinal), 3, address)
    groups = sorted(group for group, voters in fresh_cluster.read_voters(1).items() if 3 in voters)
    row("joined only", ", ".join(groups))
    assert 0 < len(groups) < 3, "the member must have joined some groups, but not all"

    health = fresh_cluster.probe_health()
    assert ("voter_missing", 3) in get_reason_codes_with_members(
        health
    ) and "membership_differs" in get_reason_codes(health)


def _delete_member_volume(cluster: RealCluster, ordinal: int) -> None:
    pvc_name = f"data-{NAME}-{ordinal}"
    pv_name = cluster.get("pvc", pvc_name)["spec"]["volumeName"]
    kubectl("patch", "pv", pv_name, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    kubectl("delete", "pvc", pvc_name, "-n", cluster.namespace)


def test_health_reports_split_brain_when_a_member_bootstraps_on_an_empty_volume(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    """Member 1 starts with an empty volume while its peers are down. The peers return with their data."""
    fresh_cluster.server.skip_unless_profile("v0_4", "a single empty member bootstraps no cluster")
    fresh_cluster.play_successfully("deploy")
    fresh_cluster.wait_until_healthy()
    fresh_cluster.write_key("before", "held by the two others")
    fresh_cluster.scale(0)
    wait_until(
        lambda: not fresh_cluster.get("pods")["items"], seconds=60, message="a member is still running"
    )
    _delete_member_volume(fresh_cluster, 1)
    fresh_cluster.scale(1)
    let_start_empty(fresh_cluster, 1)
    wait_until(
        lambda: can_write_to_member(fresh_cluster, 1),
        seconds=90,
        message="member 1 accepts no write on its own",
    )
    fresh_cluster.scale(3)
    wait_until(
        fresh_cluster.probe_health,
        lambda result: ("split_brain", None) in get_reason_codes_with_members(result),
        120,
    )
    health = fresh_cluster.probe_health()
    row("reported as", ", ".join(sorted(get_reason_codes(health))))
    assert health["restart_safe"] == [] and not health["healthy"]


def can_write_to_member(cluster: RealCluster, ordinal: int) -> bool:
    """Return whether the member acknowledges a write."""
    try:
        put_key(read_member_ip(cluster, ordinal), "alone", "and lost", service=cluster.service)
    except (OSError, KeyError, AssertionError):
        return False
    return True
