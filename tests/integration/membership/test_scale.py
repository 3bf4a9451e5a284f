# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members join and leave while a client writes. A removed member never votes from its old volume again."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.killed_runs import rerun_until_complete, run_until_killed
from tests.integration.support.playbooks.upgrade_runs import read_partition
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import count_missing_values
from tests.support.phrases import Phrase

from .support import (
    KILLED_RUN_OPTIONS,
    assert_member_count,
    choose_write_pause,
    deploy_generation,
    expect_no_lost_writes,
    list_pod_restarts,
    read_pv_name,
    run_expecting_refusal,
    run_successfully,
    write_past_log_retention,
)


def test_scale_out_never_reuses_the_old_volume_of_a_removed_member(cluster: Cluster) -> None:
    members = deploy_generation(cluster, "contract", pc_replicas=5)
    old_volume = read_pv_name(members, 3)
    kept = run_successfully(members, "scale", pc_replicas=3, pc_gather=True).last_result("pc_scale")["kept"]
    assert old_volume in [each["volume"] for each in kept] and not members.find("pvc", f"data-{NAME}-3")

    # An administrator recreates the member's PVC on the old volume.
    kubectl("patch", "pv", old_volume, "-p", '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}')
    pvc = members.get("pvc", f"data-{NAME}-0")
    pvc |= {"metadata": {"name": f"data-{NAME}-3"}, "spec": {**pvc["spec"], "volumeName": old_volume}}
    kubectl("create", "-n", members.namespace, "-f", "-", text=json.dumps(pvc))
    assert run_expecting_refusal(members, "scale", pc_replicas=5) == "volume_left"
    assert run_expecting_refusal(members, "deploy", pc_replicas=5) == "replicas_changed"

    # An administrator reserves the old volume for the member's next PVC.
    kubectl("delete", "pvc", f"data-{NAME}-3", "-n", members.namespace)
    wait_until(lambda: members.get("pv", old_volume)["status"]["phase"] == "Released")
    kubectl("patch", "pv", old_volume, "-p", '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}')
    run_successfully(members, "scale", pc_replicas=5)
    assert_member_count(members, 5)
    assert (
        read_pv_name(members, 3) != old_volume
        and members.get("pv", old_volume)["status"]["phase"] == "Released"
    )


def test_scale_from_three_to_five_members_and_back_restarts_no_member(members: RealCluster) -> None:
    earlier_writes, restarts = write_past_log_retention(members), list_pod_restarts(members)
    with expect_no_lost_writes(members, choose_write_pause(members)):
        plan = run_successfully(members, "scale", "--check", pc_replicas=5).last_result("pc_scale")["plan"]
        run = run_successfully(members, "scale", pc_replicas=5, pc_gather=True)
        print(run.output)
        assert run.last_result("pc_scale")["plan"] == plan
        assert_member_count(members, 5)
    assert count_missing_values(members, earlier_writes) == {} and list_pod_restarts(members)[:3] == restarts
    assert members.play_successfully("deploy").changed == 0, (
        "deploy without pc_replicas must accept the five members"
    )

    with expect_no_lost_writes(members):
        print(run_successfully(members, "scale", pc_replicas=3, pc_gather=True).output)
        assert_member_count(members, 3)
    assert run_successfully(members, "scale", pc_replicas=3).changed == 0 and read_partition(members) == 0


@pytest.mark.long
@pytest.mark.parametrize("profile", ["contract", "v0_4"])
def test_scale_from_one_to_five_to_three_members_resumes_after_a_kill_at_every_action(
    cluster: Cluster, profile: str
) -> None:
    members = deploy_generation(cluster, profile, pc_replicas=1, pc_guard_claims=True)
    with expect_no_lost_writes(members, choose_write_pause(members)):
        kill_points = rerun_until_complete(members, "pc_scale", replicas=5, gather=True, **KILLED_RUN_OPTIONS)
        assert_member_count(members, 5)
        kill_points += rerun_until_complete(
            members, "pc_scale", replicas=3, gather=True, **KILLED_RUN_OPTIONS
        )
        assert_member_count(members, 3)
    print(f"killed {len(kill_points)} times")
    assert len(kill_points) > 15 and len(members.get("pvc")["items"]) == 3


def test_unfinished_scale_blocks_deploy_and_is_undone_by_scaling_to_the_previous_count(
    cluster: Cluster,
) -> None:
    members = deploy_generation(cluster, "contract")
    assert run_expecting_refusal(members, "scale", pc_replicas=4) == "replicas_even"
    assert run_expecting_refusal(members, "scale", pc_replicas=1) == "replicas_too_few"

    kill_points: list[str] = []
    while not kill_points or not kill_points[-1].endswith(Phrase.NEW_MEMBER_STARTS):
        kill_points.append(
            run_until_killed(members, "pc_scale", kill_points, replicas=5, **KILLED_RUN_OPTIONS)
        )
        assert kill_points[-1], f"scaling finished before the test saw a new member start: {kill_points}"
    assert run_expecting_refusal(members, "deploy") == "scale_unfinished"

    run_successfully(members, "scale", pc_replicas=3)
    assert_member_count(members, 3)
    assert run_expecting_refusal(members, "rollback") == "replicas_changed"
