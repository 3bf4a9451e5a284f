# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each state of the disaster runbook is made, and ended by the command that the page has for it."""

from __future__ import annotations

import contextlib
import json
import re
import typing as t

import pytest

from tests.documented import RST, find_playbook_commands
from tests.integration.support.cluster import NAME, XFS, Cluster, PlaybookResult, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults, member_processes
from tests.integration.support.playbooks.call_health import reason_codes, reason_codes_with_members
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX, read_member_versions
from tests.phrases import Phrase
from tests.real.support.members import QUICK_VARIABLES, RealCluster
from tests.real.support.missing_records import count_missing_values, list_followers

from .support import (
    KILLED_RUN_OPTIONS,
    assert_member_count,
    delete_member_volumes,
    deploy_generation,
    expect_no_lost_writes,
    read_pv_name,
    run_expecting_refusal,
    run_successfully,
    stop_all_members,
    write_past_log_retention,
)

pytestmark = pytest.mark.long


def page(cluster: RealCluster, heading: str, **variables: t.Any) -> PlaybookResult:
    """Type the first command under this heading."""
    text = (RST / "disaster.rst").read_text()
    _before, section = re.split(rf"\n{heading}\n[-~]+\n", text)
    _program, name, *words = next(find_playbook_commands(section))
    words = [
        json.dumps({**QUICK_VARIABLES, "pc_image": cluster.server.image}) if w == "@cluster.yml" else w
        for w in words
    ]
    run = run_successfully(cluster, name.rpartition(".")[2], *words, **variables)
    print(run.output)
    return run


def test_one_member_is_lost(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    with expect_no_lost_writes(three):
        faults.corrupt_member(three, 1)
        assert run_expecting_refusal(three, "recover", pc_confirm=NAME) == "nothing_to_recover"
        page(three, "One member lost")


def test_the_first_volume_is_lost_while_all_are_down(three: RealCluster) -> None:
    old = write_past_log_retention(three)
    with expect_no_lost_writes(three):
        stop_all_members(three)
        delete_member_volumes(three, three.ordinals[0])
        before = three.read_resource_versions()
        assert run_successfully(three, "recover").changed == 0 and three.read_resource_versions() == before
        page(three, "A majority has its volumes")
    assert (
        count_missing_values(three, old) == {}
        and run_successfully(three, "recover", pc_confirm=NAME).changed == 0
    )


@pytest.mark.parametrize("profile", ["contract", "v0_1", pytest.param("v0_4", marks=pytest.mark.core)])
def test_two_volumes_are_lost_and_the_survivor_has_more_than_the_backup(cluster, profile):
    three = deploy_generation(cluster, profile)
    three.play_successfully("backup")
    old = write_past_log_retention(three)
    assert count_missing_values(three, old) == {}
    survivor = list_followers(three)[0]
    own, applied = read_pv_name(three, survivor), three.read_applied_indexes(survivor)
    stop_all_members(three)
    delete_member_volumes(three, *set(three.ordinals) - {survivor})

    told = page(three, "Too few have theirs").last_result("pc_recover")["entries"]
    assert all(row["last"] >= applied[row["group"]] >= row["backup"] for row in told)
    assert count_missing_values(three, old) == {} and three.get("pv", own)["status"]["phase"] == "Released"
    assert_member_count(three, 3)


def test_two_crash_on_their_volumes_and_a_recovery_that_is_killed_goes_on(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    old = write_past_log_retention(three)
    for ordinal in (1, 2):
        faults.corrupt_member(three, ordinal)

    asked = {"pc_confirm": NAME, "pc_lost": "1,2"}
    for words in (Phrase.FILES_HASHED, Phrase.DRILL_STARTS_MEMBERS, Phrase.RESTORE_STOPS_MEMBERS):
        run = three.start_playbook("recover", **asked)
        run.wait_for_output(words)
        run.kill()
    run_successfully(three, "recover", **asked)
    assert count_missing_values(three, old) == {} and run_successfully(three, "recover", **asked).changed == 0


def test_two_of_five_are_lost_and_it_is_killed_at_every_action(cluster: Cluster) -> None:
    five = deploy_generation(cluster, "contract", pc_replicas=5)
    with expect_no_lost_writes(five):
        stop_all_members(five)
        delete_member_volumes(five, 0, 3)
        kills = rerun_until_complete(five, "pc_recover", confirm=NAME, **KILLED_RUN_OPTIONS)
        print(f"killed {len(kills)} times")
        assert_member_count(five, 5)


@pytest.mark.parametrize("gone", ["pvc", "pvc,statefulset"])
def test_the_volumes_are_released(cluster: Cluster, gone: str) -> None:
    three = deploy_generation(cluster, "contract")
    before = [read_pv_name(three, ordinal) for ordinal in three.ordinals]
    with expect_no_lost_writes(three):
        stop_all_members(three)
        kubectl("delete", gone, "--all", "-n", three.namespace)
        page(three, "The volumes are there")
    assert [read_pv_name(three, ordinal) for ordinal in three.ordinals] == before


@pytest.mark.parametrize("guarded", [False, True], ids=["made again", "kept by their guard"])
def test_claims_and_pods_are_deleted_under_a_set_that_lives(cluster: Cluster, guarded: bool) -> None:
    three = deploy_generation(cluster, "contract", pc_guard_claims=guarded)
    old, before = (
        write_past_log_retention(three),
        [read_pv_name(three, ordinal) for ordinal in three.ordinals],
    )
    kubectl("delete", "pvc", "--all", "--wait=false", "-n", three.namespace)
    kubectl("delete", "pods", "--all", "-n", three.namespace)
    wait_until(lambda: guarded or "claim_unknown" in reason_codes(three.probe_health()), seconds=120)
    page(three, "The volumes are there")
    assert [read_pv_name(three, ordinal) for ordinal in three.ordinals] == before and count_missing_values(
        three, old
    ) == {}


def test_a_quorum_that_comes_back_meanwhile_is_not_restored_over(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    before = [read_pv_name(three, ordinal) for ordinal in three.ordinals]
    with faults.isolate_members(three, 1, 2):
        run = three.start_playbook("recover", pc_confirm=NAME, pc_lost="1,2")
        run.wait_for_output(Phrase.FILES_HASHED)
    assert run.wait_for_exit(400) and "quorum_lives" in run.output, run.output
    assert [
        read_pv_name(three, ordinal) for ordinal in three.ordinals
    ] == before and three.wait_until_healthy()


def test_everything_is_lost(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    old = write_past_log_retention(three)
    backup = three.play_successfully("backup").last_result("pc_backup")["id"]
    stop_all_members(three)
    delete_member_volumes(three, *three.ordinals)
    assert run_expecting_refusal(three, "recover", pc_confirm=NAME) == "no_survivor"
    page(three, "Nothing but a backup", pc_confirm=NAME, pc_confirm_backup=backup)
    assert count_missing_values(three, old) == {}


def test_a_version_is_rolled_out_past_the_collection(cluster: Cluster) -> None:
    """After an update of our own, whose note names another revision as the one before."""
    three = deploy_generation(cluster, "contract", pc_image=f"{IMAGE_PREFIX}0.3.0")
    run_successfully(three, "upgrade", pc_image=f"{IMAGE_PREFIX}0.4.0")
    with expect_no_lost_writes(three):
        kubectl("set", "image", f"statefulset/{NAME}", f"{NAME}={IMAGE_PREFIX}0.4.77", "-n", three.namespace)
        wait_until(three.probe_health, lambda said: "pod_image" in reason_codes(said), 90)
        page(three, "A wrong version was rolled out")
    assert read_member_versions(three) == ["0.4.0"] * 3


def test_all_volumes_are_full(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract", **XFS)
    with contextlib.ExitStack() as full:
        for ordinal in three.ordinals:
            full.enter_context(faults.fill_volume(member_processes.find_data_dir(three, ordinal)))
        wanted = {("volume_full", ordinal) for ordinal in three.ordinals}
        wait_until(
            lambda: wanted <= reason_codes_with_members(three.probe_health(min_free_percent=10)), seconds=180
        )
        page(three, "A disk is full")
        three.write_key("room", "again")
    assert {claim["status"]["capacity"]["storage"] for claim in three.get("pvc")["items"]} == {"40Gi"}


@pytest.mark.parametrize("profile", ["contract", "v0_4"])  # on v0_1, one empty member bootstraps nothing
def test_a_member_has_founded_a_cluster_of_its_own(cluster, profile):
    three = deploy_generation(cluster, profile)
    old, first = write_past_log_retention(three), three.ordinals[0]
    stop_all_members(three)
    delete_member_volumes(three, first)
    three.scale(1)
    wait_until(three.probe_health, lambda said: said["writes_possible"], 120)
    three.scale(3)
    wait_until(three.probe_health, lambda said: "split_brain" in reason_codes(said), 120)

    alone = read_pv_name(three, first)
    page(three, "Two leaders")
    assert count_missing_values(three, old) == {} and three.get("pv", alone)["status"]["phase"] == "Released"
    assert_member_count(three, 3)
