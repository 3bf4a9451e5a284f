# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade is killed after each of its actions. The next run continues from there and finishes."""

from __future__ import annotations

import os
import random
import time
import typing as t
from collections.abc import Callable

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    deploy_cluster,
    identify_server,
    list_unready_members,
    read_annotation,
    read_member_versions,
    read_partition,
    run_rollback,
    run_upgrade,
    start_upgrade,
    wait_for_condition,
)
from tests.support.phrases import Phrase

KILL_AT_EVERY_POINT = int(os.environ.get("KILLS", "0")) > 0  # otherwise only a few, to keep the test short
# Members start slowly, so that the test always interferes early enough.
SLOW_START: Object = {"pc_env": {"REFERENCE_FAULT": "slow_start=4"}}
# The progress lines of a restarting member, in order. A phase may be too short to be printed, so any later
# phase also counts.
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


def start_and_kill(
    cluster: Cluster,
    condition: Callable[[PlaybookProcess], t.Any],
    description: str,
    playbook: str = "upgrade",
    version: str = "",
    **variables: t.Any,
) -> None:
    """Start a playbook, kill it when the condition is true, and assert that at most one member is down."""
    run = start_upgrade(cluster, version, playbook, **variables)
    try:
        run.wait_until(lambda: condition(run), description)
    finally:
        last_output = run.kill()
    print(f"killed at {description}: {last_output}")
    unready = list_unready_members(cluster)
    assert len(unready) <= 1, f"{description}: {unready}"


def build_pod_replaced_condition(cluster: Cluster) -> Callable[[PlaybookProcess], bool]:
    """Return a condition that is true once any member's current pod has been deleted or changed."""
    before = [identify_server(cluster, o) for o in range(3)]
    return lambda _run: [identify_server(cluster, o) for o in range(3)] != before


def build_phase_condition(ordinal: int, phase: str) -> Callable[[PlaybookProcess], bool]:
    """Return a condition that is true once the run has printed this phase or a later phase for the member."""
    return lambda run: run.has_member_line(ordinal, *PHASES[PHASES.index(phase) :])


@pytest.mark.core
@pytest.mark.long
def test_upgrade_resumes_after_a_kill_at_each_partition_step_and_in_each_wait_phase(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        start_and_kill(
            cluster,
            lambda _: read_annotation(cluster, "staged") and read_partition(cluster) == 3,
            "staged",
            version="0.4.0",
        )
        assert read_member_versions(cluster) == ["0.3.0"] * 3, "staging must restart no member"
        start_and_kill(cluster, lambda _: read_partition(cluster) == 2, "partition 2", version="0.4.0")
        check_orphaned_module_stops(cluster)
        start_and_kill(
            cluster, build_phase_condition(0, Phrase.NO_ANSWER_YET), "wait: no answer yet", version="0.4.0"
        )
        final_run = run_upgrade(cluster, "0.4.0")
        assert (
            final_run.exit_code == 0
            and read_member_versions(cluster) == ["0.4.0"] * 3
            and read_annotation(cluster, "state") == "done"
        ), final_run.output
        for ordinal, phase in (
            ((2, Phrase.POD_GONE), (1, Phrase.NOT_READY_YET), (0, Phrase.READY))
            if KILL_AT_EVERY_POINT
            else ()
        ):
            start_and_kill(
                cluster,
                build_phase_condition(ordinal, phase),
                f"wait: {phase}",
                version="0.4.1",
                pc_stable_seconds=4,
            )
        if KILL_AT_EVERY_POINT:
            final_run = run_upgrade(cluster, "0.4.1")
            assert (
                final_run.exit_code == 0
                and read_member_versions(cluster) == ["0.4.1"] * 3
                and read_annotation(cluster, "state") == "done"
            ), final_run.output
            assert run_upgrade(cluster, "0.4.1").changed == 0
    assert writer.find_lost_writes() == []


def check_orphaned_module_stops(cluster: Cluster) -> None:
    """Kill only ansible-playbook.

    The module outlives it and notices that. The module then restarts no more members and releases the Lease.
    """
    run = start_upgrade(cluster, "0.4.0")
    run.wait_until(lambda: run.has_member_line(1, Phrase.POD_GONE, *PHASES[2:]), "member 1 is restarting")
    print(f"orphaned at {run.kill_group()}")
    wait_for_condition(lambda: not run.has_live_processes, "the orphaned processes exit", 30)
    assert (read_annotation(cluster, "state"), read_annotation(cluster, "reason")) == ("held", "abandoned")
    wait_for_condition(lambda: not list_unready_members(cluster), "the restarted member is Ready")
    assert read_member_versions(cluster)[0] == "0.3.0" and read_partition(cluster) == 1, (
        "no other member may be restarted"
    )


def test_upgrade_killed_just_after_its_canary_member_or_its_last_member_is_finished_by_the_next_run(
    cluster: Cluster,
) -> None:
    """The upgrade is killed at the actions Enough, Park, Done and Hold, and during the rollback."""
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        start_and_kill(
            cluster,
            lambda _: read_annotation(cluster, "state") == "canary",
            "state canary",
            version="0.4.0",
            pc_canary=True,
            **SLOW_START,
        )
        if KILL_AT_EVERY_POINT:
            second_run = run_upgrade(cluster, "0.4.0", pc_canary=True, **SLOW_START)
            assert second_run.exit_code == 0 and second_run.changed == 0, second_run.output
        assert read_member_versions(cluster) == ["0.3.0", "0.3.0", "0.4.0"]
        check_lowered_partition_is_raised(cluster)
        start_and_kill(
            cluster,
            lambda _: read_annotation(cluster, "state") == "done",
            "done",
            version="0.4.0",
            **SLOW_START,
        )
        assert (
            read_member_versions(cluster) == ["0.4.0"] * 3
            and run_upgrade(cluster, "0.4.0", **SLOW_START).changed == 0
        )
        if KILL_AT_EVERY_POINT:
            check_failed_upgrade_and_rollback_resume(cluster)
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []


def test_check_mode_reports_the_restarts_that_a_killed_rollback_has_left(cluster):
    deploy_cluster(cluster)
    assert run_upgrade(cluster, "0.4.0").exit_code == 0
    start_and_kill(cluster, lambda _: "0.3.0" in read_member_versions(cluster), "one member", "rollback")
    planned = cluster.play_successfully("rollback", "--check").last_result("pc_rollback")
    assert planned["changed"] and planned["next_action"] == "step"


def check_failed_upgrade_and_rollback_resume(cluster: Cluster) -> None:
    """Kill a failing upgrade when it stops, then kill its rollback, and assert that the rollback resumes."""
    crashing_variables: Object = {"pc_env": {"REFERENCE_FAULT": "exit_at_start"}}
    start_and_kill(
        cluster, lambda _: read_annotation(cluster, "state") == "held", "hold", **crashing_variables
    )
    failed_run = run_upgrade(cluster, **crashing_variables)
    assert failed_run.last_result("pc_partition_step")["reason"] == "pod_crashing", failed_run.output
    start_and_kill(
        cluster, build_pod_replaced_condition(cluster), "a pod deletion of the rollback", "rollback"
    )
    rollback = run_rollback(cluster)
    assert (
        rollback.exit_code == 0
        and read_annotation(cluster, "state") == "done"
        and list_unready_members(cluster) == []
    ), rollback.output
    faults = {
        e["value"]
        for p in cluster.get("pods")["items"]
        for e in p["spec"]["containers"][0]["env"]
        if e["name"] == "REFERENCE_FAULT"
    }
    assert faults == {"slow_start=4"}


def check_lowered_partition_is_raised(cluster: Cluster) -> None:
    """Lower the partition during an upgrade, and kill the upgrade once it has raised the partition again."""
    run = start_upgrade(cluster, "0.4.0", **SLOW_START)
    run.wait_until(lambda: read_partition(cluster) == 1, "partition 1")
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
    run.wait_until(lambda: read_partition(cluster), "the partition is raised again")
    print(f"killed after raising the partition: {run.kill()}")
    wait_for_condition(lambda: not list_unready_members(cluster), "the restarted member is Ready")
    assert read_member_versions(cluster) == ["0.3.0", "0.4.0", "0.4.0"], "member 0 must keep its version"


@pytest.mark.long
def test_upgrade_resumes_after_kills_in_leader_last_order_and_after_kills_at_random_times(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    check_leader_last_upgrade_resumes_after_kills(cluster)
    check_upgrade_resumes_after_random_kills(cluster)


def check_leader_last_upgrade_resumes_after_kills(cluster: Cluster) -> None:
    """Kill the upgrade after a pod deletion, and when it restores the update strategy."""
    wait_healthy(cluster)
    options: Object = {"version": "0.4.0", "pc_order": "leader_last"}
    with Writer(cluster) as writer:
        for turn in range(3 if KILL_AT_EVERY_POINT else 1):
            start_and_kill(
                cluster, build_pod_replaced_condition(cluster), f"pod deletion number {turn + 1}", **options
            )
        start_and_kill(
            cluster,
            lambda _: read_member_versions(cluster) == ["0.4.0"] * 3 and read_partition(cluster) is not None,
            "the update strategy is restored",
            **options,
        )
        final_run = run_upgrade(cluster, "0.4.0", pc_order="leader_last")
        assert (
            final_run.exit_code == 0
            and final_run.changed == 0
            and read_annotation(cluster, "state") == "done"
            and read_partition(cluster) == 0
        ), final_run.output
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []


def check_upgrade_resumes_after_random_kills(cluster: Cluster) -> None:
    with Writer(cluster) as writer:
        for _kill in range(int(os.environ.get("KILLS", "2"))):
            run = start_upgrade(cluster, "0.4.1")
            time.sleep(random.uniform(2, 14))
            run.kill()
            assert len(list_unready_members(cluster)) <= 1
        final_run = run_upgrade(cluster, "0.4.1")
        assert final_run.exit_code == 0 and read_member_versions(cluster) == ["0.4.1"] * 3, final_run.output
    assert writer.find_lost_writes() == []
