# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The update killed in the state that each of its actions leaves: run again, it goes on from there and ends
right.
"""

from __future__ import annotations

import os
import random
import time
import typing as t

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    deploy_cluster,
    list_unready_members,
    read_annotation,
    read_member_versions,
    read_partition,
    read_pod_uid,
    run_rollback,
    run_upgrade,
    start_upgrade,
    wait_for_condition,
)
from tests.phrases import Phrase

ALL = int(os.environ.get("KILLS", "0")) > 0  # else a few, as many as every test run can bear
# A member that takes its time, so that who interferes meanwhile is always early enough.
LATE: Object = {"pc_env": {"REFERENCE_FAULT": "slow_start=4"}}
# What is said of a member on its way, in this order; one may be too short to be seen, and then the next
# serves as well.
PHASES = (
    Phrase.POD_TERMINATING,
    Phrase.POD_GONE,
    "Pending",
    Phrase.NO_ANSWER_YET,
    Phrase.WAITS_FOR_LEADER,
    Phrase.JOINS,
    Phrase.CATCHES_UP,
    Phrase.NOT_READY_YET,
    Phrase.READY,
)


def killed(
    cluster: Cluster,
    seen: t.Callable[[PlaybookProcess], t.Any],
    what: str,
    playbook: str = "upgrade",
    version: str = "",
    **variables: t.Any,
) -> None:
    """Start it, and kill it when that is seen."""
    run = start_upgrade(cluster, version, playbook, **variables)
    try:
        run.wait_until(lambda: seen(run), what)
    finally:
        said = run.kill()
    print(f"killed at {what}: {said}")
    away = list_unready_members(cluster)
    assert len(away) <= 1, f"{what}: {away}"


def replaced(cluster: Cluster) -> t.Callable[[PlaybookProcess], bool]:
    """Has any member been taken since now?"""
    before = [read_pod_uid(cluster, o) for o in range(3)]
    return lambda _run: [read_pod_uid(cluster, o) for o in range(3)] != before


def at_phase(ordinal: int, phase: str) -> t.Callable[[PlaybookProcess], bool]:
    """Has it been said of this member, or what comes later?"""
    return lambda run: run.has_member_line(ordinal, *PHASES[PHASES.index(phase) :])


@pytest.mark.core
@pytest.mark.long
def test_killed_after_each_step_of_the_partition_and_in_each_phase_of_a_wait(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        killed(
            cluster,
            lambda _: read_annotation(cluster, "staged") and read_partition(cluster) == 3,
            "staged",
            version="0.4.0",
        )
        assert read_member_versions(cluster) == ["0.3.0"] * 3, "staging restarts nobody"
        killed(cluster, lambda _: read_partition(cluster) == 2, "move 2", version="0.4.0")
        orphaned(cluster)
        killed(cluster, at_phase(0, Phrase.NO_ANSWER_YET), "wait: silent", version="0.4.0")
        ended = run_upgrade(cluster, "0.4.0")
        assert (
            ended.exit_code == 0
            and read_member_versions(cluster) == ["0.4.0"] * 3
            and read_annotation(cluster, "state") == "done"
        ), ended.output
        for ordinal, phase in (
            ((2, Phrase.POD_GONE), (1, Phrase.NOT_READY_YET), (0, Phrase.READY)) if ALL else ()
        ):
            killed(cluster, at_phase(ordinal, phase), f"wait: {phase}", version="0.4.1", pc_stable_seconds=4)
        if ALL:
            ended = run_upgrade(cluster, "0.4.1")
            assert (
                ended.exit_code == 0
                and read_member_versions(cluster) == ["0.4.1"] * 3
                and read_annotation(cluster, "state") == "done"
            ), ended.output
            assert run_upgrade(cluster, "0.4.1").changed == 0
    assert writer.find_lost_writes() == []


def orphaned(cluster: Cluster) -> None:
    """Only ansible-playbook is killed: the module outlives it, notices, lets nobody go any more, and gives
    the Lease back.
    """
    run = start_upgrade(cluster, "0.4.0")
    run.wait_until(lambda: run.has_member_line(1, Phrase.POD_GONE, *PHASES[2:]), "member 1 on its way")
    print(f"orphaned at {run.kill_group()}")
    wait_for_condition(lambda: not run.has_live_processes, "the end of what was left of it", 30)
    assert (read_annotation(cluster, "state"), read_annotation(cluster, "reason")) == ("held", "abandoned")
    wait_for_condition(lambda: not list_unready_members(cluster), "the member that was on its way is back")
    assert read_member_versions(cluster)[0] == "0.3.0" and read_partition(cluster) == 1, (
        "no other member was let go"
    )


def test_killed_where_it_stops_by_itself(cluster: Cluster) -> None:
    """Enough, Park, Done, Hold; and the way back."""
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        killed(
            cluster,
            lambda _: read_annotation(cluster, "state") == "canary",
            "enough",
            version="0.4.0",
            pc_canary=True,
            **LATE,
        )
        if ALL:
            again = run_upgrade(cluster, "0.4.0", pc_canary=True, **LATE)
            assert again.exit_code == 0 and again.changed == 0, again.output
        assert read_member_versions(cluster) == ["0.3.0", "0.3.0", "0.4.0"]
        parked(cluster)
        killed(
            cluster, lambda _: read_annotation(cluster, "state") == "done", "done", version="0.4.0", **LATE
        )
        assert (
            read_member_versions(cluster) == ["0.4.0"] * 3
            and run_upgrade(cluster, "0.4.0", **LATE).changed == 0
        )
        if ALL:
            held_and_brought_back(cluster)
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []


def held_and_brought_back(cluster: Cluster) -> None:
    """Killed when it holds, and on the way back."""
    bad: Object = {"pc_env": {"REFERENCE_FAULT": "exit_at_start"}}
    killed(cluster, lambda _: read_annotation(cluster, "state") == "held", "hold", **bad)
    held = run_upgrade(cluster, **bad)
    assert held.last_result("pc_partition_step")["reason"] == "pod_crashing", held.output
    killed(cluster, replaced(cluster), "move by delete, on the way back", "rollback")
    back = run_rollback(cluster)
    assert (
        back.exit_code == 0
        and read_annotation(cluster, "state") == "done"
        and list_unready_members(cluster) == []
    ), back.output
    faults = {
        e["value"]
        for p in cluster.get("pods")["items"]
        for e in p["spec"]["containers"][0]["env"]
        if e["name"] == "REFERENCE_FAULT"
    }
    assert faults == {"slow_start=4"}


def parked(cluster: Cluster) -> None:
    """Somebody lets the partition down in the middle; the update raises it, and is killed when it has."""
    run = start_upgrade(cluster, "0.4.0", **LATE)
    run.wait_until(lambda: read_partition(cluster) == 1, "move 1")
    kubectl(
        "patch",
        "statefulset",
        NAME,
        "-n",
        cluster.namespace,
        "--type=merge",
        "-p",
        '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":0}}}}',
    )
    run.wait_until(lambda: read_partition(cluster), "park")
    print(f"killed at park: {run.kill()}")
    wait_for_condition(lambda: not list_unready_members(cluster), "the member that was on its way is back")
    assert read_member_versions(cluster) == ["0.3.0", "0.4.0", "0.4.0"], (
        "the member that was not told to go has stayed"
    )


@pytest.mark.long
def test_killed_upgrades_resume_with_the_leader_last_and_after_random_kills(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    check_leader_last_upgrade_resumes_after_kills(cluster)
    check_upgrade_resumes_after_random_kills(cluster)


def check_leader_last_upgrade_resumes_after_kills(cluster: Cluster) -> None:
    """Kill the upgrade after a pod deletion, and when it restores the update strategy."""
    wait_healthy(cluster)
    last: Object = {"version": "0.4.0", "pc_order": "leader_last"}
    with Writer(cluster) as writer:
        for turn in range(3 if ALL else 1):
            killed(cluster, replaced(cluster), f"move by delete, number {turn + 1}", **last)
        killed(
            cluster,
            lambda _: read_member_versions(cluster) == ["0.4.0"] * 3 and read_partition(cluster) is not None,
            "rest",
            **last,
        )
        ended = run_upgrade(cluster, "0.4.0", pc_order="leader_last")
        assert (
            ended.exit_code == 0
            and ended.changed == 0
            and read_annotation(cluster, "state") == "done"
            and read_partition(cluster) == 0
        ), ended.output
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []


def check_upgrade_resumes_after_random_kills(cluster: Cluster) -> None:
    with Writer(cluster) as writer:
        for _kill in range(int(os.environ.get("KILLS", "2"))):
            run = start_upgrade(cluster, "0.4.1")
            time.sleep(random.uniform(2, 14))
            run.kill()
            assert len(list_unready_members(cluster)) <= 1
        last = run_upgrade(cluster, "0.4.1")
        assert last.exit_code == 0 and read_member_versions(cluster) == ["0.4.1"] * 3, last.output
    assert writer.find_lost_writes() == []
