# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaders that are apart, and what may come of it: a member that has left only some groups; and a second
cluster on an empty volume.
"""

from __future__ import annotations

import contextlib
import time

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.members.raw_grpc import join_cluster, leave_cluster, put_key
from tests.integration.support.playbooks.call_health import reason_codes, reason_codes_with_members
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.members import RealCluster

from .conftest import RecordFigure

AWAY = 35  # seconds; the longest election timeout of the newer generation is 20


def concerns(cluster: RealCluster) -> set[str]:
    """What ``status`` finds worth knowing while all is well."""
    return {each["code"] for each in cluster.probe_health()["concerns"]}


def test_leaders_that_are_apart_are_a_concern_of_a_healthy_cluster(
    cluster: RealCluster, row: RecordFigure
) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has one group")
    led = split_leaders(cluster)
    row("leaders after one was stopped", f"{led}")
    cluster.wait_until_healthy()
    assert "leaders_apart" in concerns(cluster)
    screen = cluster.play_successfully("status").output
    assert "leaders_apart" in screen


def test_a_member_that_has_left_only_some_groups_is_told(cluster: RealCluster, row: RecordFigure) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has one group")
    led = split_leaders(cluster)
    victim = next((o for o in reversed(cluster.ordinals) if o not in led.values()), None)
    victim = victim or next(o for o in cluster.ordinals if o != led["metadata_0"])
    try:
        leave_cluster(read_member_ip(cluster, led["metadata_0"]), victim)
    except OSError as refused:
        row("what the server says", str(refused)[:120])
    found = wait_until(
        cluster.probe_health, lambda said: {"voter_missing", "membership_differs"} & reason_codes(said), 30
    )
    groups = sorted(g for g, v in cluster.read_voters(led["metadata_0"]).items() if victim not in v)
    row("left only", ", ".join(groups))
    assert 0 < len(groups) < 3, "it has left some groups, and not all"
    assert ("voter_missing", victim) in reason_codes_with_members(found) and not found["healthy"]
    assert (
        cluster.play(
            "upgrade", quick=False, pc_image=cluster.server.next, pc_stable_seconds=1, pc_wait_patience=3
        ).exit_code
        != 0
    ), "no update begins"


def test_a_member_that_has_joined_only_some_groups_is_told(fresh: RealCluster, row: RecordFigure) -> None:
    fresh.server.skip_unless_profile("v0_4", "it has one group")
    fresh.play_successfully("deploy")
    address = fresh.read_raft_metrics(1)["metadata_0"]["membership_config"]["membership"]["nodes"]["3"][
        "rpc_addr"
    ]
    leave_cluster(read_member_ip(fresh, 1), 3)

    for _attempt in range(4):
        leader = fresh.wait_for_leaders()["metadata_0"]
        with faults.isolate_members(fresh, 3 - leader):  # it asks for votes, with a shorter log in one group
            with contextlib.suppress(OSError):
                put_key(read_member_ip(fresh, leader), "never", "acknowledged", timeout=1)
            time.sleep(AWAY + 10)
        wait_until(
            fresh.probe_health, lambda said: all(group["writes_possible"] for group in said["groups"]), 120
        )
        if len(set(fresh.wait_for_leaders().values())) > 1:
            break

    for ordinal in (1, 2):
        with contextlib.suppress(OSError):
            join_cluster(read_member_ip(fresh, ordinal), 3, address)
    groups = sorted(group for group, voters in fresh.read_voters(1).items() if 3 in voters)
    row("joined only", ", ".join(groups))
    assert 0 < len(groups) < 3, "it has joined some groups, and not all"

    found = fresh.probe_health()
    assert ("voter_missing", 3) in reason_codes_with_members(found) and "membership_differs" in reason_codes(
        found
    )


def _removed_claim(cluster: RealCluster, ordinal: int) -> None:
    claim = f"data-{NAME}-{ordinal}"
    lost = cluster.get("pvc", claim)["spec"]["volumeName"]
    kubectl("patch", "pv", lost, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    kubectl("delete", "pvc", claim, "-n", cluster.namespace)


def test_a_second_cluster_that_an_empty_volume_has_founded_is_told(
    fresh: RealCluster, row: RecordFigure
) -> None:
    """Member 1 begins empty while its peers are down; then they come back with what they had."""
    fresh.server.skip_unless_profile("v0_4", "one empty member founds nothing there")
    fresh.play_successfully("deploy")
    fresh.wait_until_healthy()
    fresh.write_key("before", "held by the two others")
    fresh.scale(0)
    wait_until(lambda: not fresh.get("pods")["items"], seconds=60, message="all are down")
    _removed_claim(fresh, 1)
    fresh.scale(1)
    wait_until(lambda: accepts(fresh, 1), seconds=90, message="it leads by itself")
    fresh.scale(3)
    wait_until(fresh.probe_health, lambda said: ("split_brain", None) in reason_codes_with_members(said), 120)
    found = fresh.probe_health()
    row("told as", ", ".join(sorted(reason_codes(found))))
    assert found["restart_safe"] == [] and not found["healthy"]


def accepts(cluster: RealCluster, ordinal: int) -> bool:
    """Whether a member takes a write."""
    try:
        put_key(read_member_ip(cluster, ordinal), "alone", "and lost", service=cluster.service)
    except (OSError, KeyError, AssertionError):
        return False
    return True
