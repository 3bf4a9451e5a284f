# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members join and leave under a writer; who has left never votes from its volume again."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.killed_runs import rerun_until_complete, run_until_killed
from tests.integration.support.playbooks.upgrade_runs import read_partition
from tests.phrases import Phrase
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import count_missing_values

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


def test_one_that_has_left_never_votes_from_its_volume(cluster: Cluster) -> None:
    five = deploy_generation(cluster, "contract", pc_replicas=5)
    old = read_pv_name(five, 3)
    kept = run_successfully(five, "scale", pc_replicas=3, pc_gather=True).last_result("pc_scale")["kept"]
    assert old in [each["volume"] for each in kept] and not five.find("pvc", f"data-{NAME}-3")

    # Somebody gives it its claim back.
    kubectl("patch", "pv", old, "-p", '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}')
    claim = five.get("pvc", f"data-{NAME}-0")
    claim |= {"metadata": {"name": f"data-{NAME}-3"}, "spec": {**claim["spec"], "volumeName": old}}
    kubectl("create", "-n", five.namespace, "-f", "-", text=json.dumps(claim))
    assert run_expecting_refusal(five, "scale", pc_replicas=5) == "volume_left"
    assert run_expecting_refusal(five, "deploy", pc_replicas=5) == "replicas_changed"

    # Or has the volume wait for the next one.
    kubectl("delete", "pvc", f"data-{NAME}-3", "-n", five.namespace)
    wait_until(lambda: five.get("pv", old)["status"]["phase"] == "Released")
    kubectl("patch", "pv", old, "-p", '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}')
    run_successfully(five, "scale", pc_replicas=5)
    assert_member_count(five, 5)
    assert read_pv_name(five, 3) != old and five.get("pv", old)["status"]["phase"] == "Released"


def test_three_become_five_and_three_and_nobody_restarts(three: RealCluster) -> None:
    old, before = write_past_log_retention(three), list_pod_restarts(three)
    with expect_no_lost_writes(three, choose_write_pause(three)):
        plan = run_successfully(three, "scale", "--check", pc_replicas=5).last_result("pc_scale")["plan"]
        run = run_successfully(three, "scale", pc_replicas=5, pc_gather=True)
        print(run.output)
        assert run.last_result("pc_scale")["plan"] == plan
        assert_member_count(three, 5)
    assert count_missing_values(three, old) == {} and list_pod_restarts(three)[:3] == before
    assert three.play_successfully("deploy").changed == 0, "it is what a deployment of five makes, unasked"

    with expect_no_lost_writes(three):
        print(run_successfully(three, "scale", pc_replicas=3, pc_gather=True).output)
        assert_member_count(three, 3)
    assert run_successfully(three, "scale", pc_replicas=3).changed == 0 and read_partition(three) == 0


@pytest.mark.long
@pytest.mark.parametrize("profile", ["contract", "v0_4"])
def test_one_becomes_five_and_three_killed_at_every_action(cluster: Cluster, profile: str) -> None:
    one = deploy_generation(cluster, profile, pc_replicas=1, pc_guard_claims=True)
    with expect_no_lost_writes(one, choose_write_pause(one)):
        died = rerun_until_complete(one, "pc_scale", replicas=5, gather=True, **KILLED_RUN_OPTIONS)
        assert_member_count(one, 5)
        died += rerun_until_complete(one, "pc_scale", replicas=3, gather=True, **KILLED_RUN_OPTIONS)
        assert_member_count(one, 3)
    print(f"killed {len(died)} times")
    assert len(died) > 15 and len(one.get("pvc")["items"]) == 3


def test_what_is_half_done_holds_others_up_and_is_undone_by_the_number_of_before(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    assert run_expecting_refusal(three, "scale", pc_replicas=4) == "replicas_even"
    assert run_expecting_refusal(three, "scale", pc_replicas=1) == "replicas_too_few"

    died: list[str] = []
    while not died or not died[-1].endswith(Phrase.NEW_MEMBER_STARTS):
        died.append(run_until_killed(three, "pc_scale", died, replicas=5, **KILLED_RUN_OPTIONS))
        assert died[-1], f"scaling finished before the test saw a new member start: {died}"
    assert run_expecting_refusal(three, "deploy") == "scale_unfinished"

    run_successfully(three, "scale", pc_replicas=3)
    assert_member_count(three, 3)
    assert run_expecting_refusal(three, "rollback") == "replicas_changed"
