# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""New versions that are no good in ways of their own: each stops at the first member, two of three serve on,
and the way back is open.
"""

from __future__ import annotations

import json
import typing as t
from dataclasses import dataclass, field

import pytest

from tests.integration.support.background import Background
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import inject_fault, set_fault
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    is_ready_on_version,
    read_annotation,
    read_member_versions,
    run_rollback,
    run_upgrade,
    wait_for_condition,
    wait_for_writes,
)

VERSION = "0.4.0"


def nearly_all_memory() -> str:
    """Less than the node has, and more than it has left beside any two members."""
    (node,) = json.loads(kubectl("get", "nodes", "-o", "json"))["items"]
    kibibytes = int(node["status"]["allocatable"]["memory"].removesuffix("Ki"))
    return f"{kibibytes - 16 * 1024}Ki"


@dataclass(frozen=True)
class Broken:
    """One way: the reason that is told first, those that may stand behind it, and what makes it so."""

    first: str
    causes: tuple[str, ...]
    variables: Object = field(default_factory=dict)
    memory: bool = False
    later: str = ""  # a fault that begins once the new pod is Ready
    by_itself: bool = False  # the way back is asked for beforehand

    def given(self) -> Object:
        """The update's variables."""
        return {
            **self.variables,
            **(
                {"pc_resources": {"requests": {"cpu": "20m", "memory": nearly_all_memory()}}}
                if self.memory
                else {}
            ),
        }


WAYS = {
    "never_catches_up": Broken(
        "step_timeout",
        ("not_caught_up", "lagging"),
        {"pc_env": {"REFERENCE_FAULT": "slow_catch_up=400"}, "pc_step_timeout": 12},
        by_itself=True,
    ),
    "breaks_when_watched": Broken(
        "step_timeout",
        ("raft_not_ready", "pod_not_ready"),
        {"pc_stable_seconds": 10, "pc_step_timeout": 14},
        later="never_ready",
    ),
    "crashes_when_watched": Broken(
        "pod_crashing",
        ("pod_crashing",),
        {"pc_stable_seconds": 10, "pc_step_timeout": 60},
        later="crash",
        by_itself=True,
    ),
    "fits_no_more": Broken("pod_unschedulable", ("pod_unschedulable",), memory=True),
}


class Breaker(Background):
    """Waits until the new pod of the first member is Ready, and breaks it, again and again, as long as its
    block lasts.
    """

    def __init__(self, cluster: Cluster, fault: str) -> None:
        super().__init__()
        self.cluster, self.fault, self.broken = cluster, fault, 0

    def run(self) -> None:
        while self.fault and not self.stop_event.wait(0.2):
            if is_ready_on_version(self.cluster, 2, VERSION):
                with_luck(set_fault, self.cluster, 2, self.fault)
                self.broken += 1


def with_luck(do: t.Callable[..., None], *given: t.Any) -> None:
    """Call the function and ignore a kubectl failure, because the pod may be stopping."""
    try:
        do(*given)
    except AssertionError:
        pass


@pytest.mark.long
def test_each_broken_upgrade_stops_at_the_first_member_and_rolls_back(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    for name, way in WAYS.items():
        try:
            check_upgrade_stops_and_rolls_back(cluster, way)
        except AssertionError as error:
            raise AssertionError(f"case {name} failed") from error


def check_upgrade_stops_and_rolls_back(cluster: Cluster, way: Broken) -> None:
    """Run one broken upgrade, and leave a healthy cluster on version 0.3.0."""
    with Writer(cluster) as writer:
        with Breaker(cluster, way.later) as breaker:
            held = run_upgrade(
                cluster, VERSION, pc_on_failure="rollback" if way.by_itself else "hold", **way.given()
            )
        result = held.last_result("pc_partition_step")
        assert held.exit_code and result["reason"] == way.first, held.output
        assert {r["code"] for r in result["reasons"]} & set(way.causes), result["reasons"]
        assert bool(way.later) == bool(breaker.broken)
        assert [step["ordinal"] for step in result["receipt"]["steps"]] == [2], "nobody else was let go"
        wait_for_writes(writer)
        if not way.by_itself:
            assert read_member_versions(cluster) == ["0.3.0", "0.3.0", VERSION] and (
                read_annotation(cluster, "state"),
                read_annotation(cluster, "reason"),
            ) == ("held", way.first)
            back = run_rollback(cluster)
            assert back.exit_code == 0, back.output
        assert (
            read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == "done"
        ), held.output
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []


@pytest.mark.long
def test_one_that_is_ill_is_cured_when_it_is_its_turn_and_never_passed_over(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    # All but the set, whose status tells of the illness.
    before = {
        name: version
        for name, version in cluster.read_resource_versions().items()
        if name != f"StatefulSet/{NAME}"
    }
    with Writer(cluster) as writer:
        with inject_fault(cluster, 1, "unresponsive"):
            refused = run_upgrade(cluster, VERSION).failure()
            assert refused["reason"] == "process_unresponsive", refused
        assert {
            name: version for name, version in cluster.read_resource_versions().items() if name in before
        } == before
        assert read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == "", (
            "nothing was staged"
        )
        wait_healthy(cluster)
        set_fault(cluster, 2, "deadlock")
        wait_for_condition(lambda: not is_ready_on_version(cluster, 2, "0.3.0"), "member 2 is not Ready")
        cured = run_upgrade(cluster, VERSION, pc_canary=True)
        assert cured.exit_code == 0 and read_member_versions(cluster) == ["0.3.0", "0.3.0", VERSION], (
            cured.output
        )
        held = run_upgrade(cluster, pc_env={"REFERENCE_FAULT": "exit_at_start"})
        assert held.last_result("pc_partition_step")["reason"] == "pod_crashing", held.output
        wait_for_writes(writer)
        cured = run_upgrade(cluster, pc_canary=True, pc_env={"REFERENCE_FAULT": ""})
        assert cured.exit_code == 0 and read_annotation(cluster, "state") == "canary", cured.output
        ended = run_upgrade(cluster)
        assert (
            ended.exit_code == 0
            and read_member_versions(cluster) == [VERSION] * 3
            and read_annotation(cluster, "state") == "done"
        ), ended.output
    assert writer.find_lost_writes() == []
