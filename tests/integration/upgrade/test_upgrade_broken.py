# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrades to versions that are broken in different ways.

Each upgrade stops at the first member, two of three members keep serving, and a rollback succeeds.
"""

from __future__ import annotations

import json
import typing as t
from collections.abc import Callable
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


def compute_oversized_memory_request() -> str:
    """Return a memory request that fits on the empty node, but not alongside any two members."""
    (node,) = json.loads(kubectl("get", "nodes", "-o", "json"))["items"]
    kibibytes = int(node["status"]["allocatable"]["memory"].removesuffix("Ki"))
    return f"{kibibytes - 16 * 1024}Ki"


@dataclass(frozen=True)
class BrokenUpgrade:
    """One broken upgrade: its main reason code, the possible underlying codes, and how it is broken."""

    reason: str
    causes: tuple[str, ...]
    variables: Object = field(default_factory=dict)
    needs_all_memory: bool = False
    late_fault: str = ""  # a fault that begins once the new pod is Ready
    has_auto_rollback: bool = False  # the upgrade runs with pc_on_failure=rollback

    def build_variables(self) -> Object:
        """Return the variables for the upgrade."""
        return {
            **self.variables,
            **(
                {"pc_resources": {"requests": {"cpu": "20m", "memory": compute_oversized_memory_request()}}}
                if self.needs_all_memory
                else {}
            ),
        }


BROKEN_UPGRADES = {
    "never_catches_up": BrokenUpgrade(
        "step_timeout",
        ("not_caught_up", "lagging"),
        {"pc_env": {"REFERENCE_FAULT": "slow_catch_up=400"}, "pc_step_timeout": 12},
        has_auto_rollback=True,
    ),
    "unready_in_stability_window": BrokenUpgrade(
        "step_timeout",
        ("raft_not_ready", "pod_not_ready"),
        {"pc_stable_seconds": 10, "pc_step_timeout": 14},
        late_fault="never_ready",
    ),
    "crashes_in_stability_window": BrokenUpgrade(
        "pod_crashing",
        ("pod_crashing",),
        {"pc_stable_seconds": 10, "pc_step_timeout": 60},
        late_fault="crash",
        has_auto_rollback=True,
    ),
    "does_not_fit_on_the_node": BrokenUpgrade(
        "pod_unschedulable", ("pod_unschedulable",), needs_all_memory=True
    ),
}


class FaultInjector(Background):
    """Injects a fault repeatedly during the block, whenever the first upgraded member's new pod is Ready."""

    def __init__(self, cluster: Cluster, fault: str) -> None:
        super().__init__()
        self.cluster, self.fault, self.injection_count = cluster, fault, 0

    def run(self) -> None:
        while self.fault and not self.stop_event.wait(0.2):
            if is_ready_on_version(self.cluster, 2, VERSION):
                call_ignoring_failure(set_fault, self.cluster, 2, self.fault)
                self.injection_count += 1


def call_ignoring_failure(function: Callable[..., None], *arguments: t.Any) -> None:
    """Call the function and ignore a kubectl failure, because the pod may be stopping."""
    try:
        function(*arguments)
    except AssertionError:
        pass


@pytest.mark.long
def test_upgrade_stops_at_the_first_member_and_rolls_back_if_the_new_pod_lags_crashes_or_does_not_fit(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    # This quota rejects the placeholder pod, which would show in advance that the new pod does not fit.
    quota = ("helpers", "--scopes=Terminating", "--hard=requests.memory=1Gi")
    kubectl("create", "quota", *quota, "-n", cluster.namespace)
    for name, case in BROKEN_UPGRADES.items():
        try:
            check_upgrade_stops_and_rolls_back(cluster, case)
        except AssertionError as error:
            raise AssertionError(f"case {name} failed") from error


def check_upgrade_stops_and_rolls_back(cluster: Cluster, case: BrokenUpgrade) -> None:
    """Run one broken upgrade, and leave a healthy cluster on version 0.3.0."""
    with Writer(cluster) as writer:
        with FaultInjector(cluster, case.late_fault) as injector:
            failed_run = run_upgrade(
                cluster,
                VERSION,
                pc_on_failure="rollback" if case.has_auto_rollback else "hold",
                **case.build_variables(),
            )
        result = failed_run.last_result("pc_partition_step")
        assert failed_run.exit_code and result["reason"] == case.reason, failed_run.output
        assert {r["code"] for r in result["reasons"]} & set(case.causes), result["reasons"]
        assert bool(case.late_fault) == bool(injector.injection_count)
        assert [step["ordinal"] for step in result["receipt"]["steps"]] == [2], "no other member may restart"
        wait_for_writes(writer)
        if not case.has_auto_rollback:
            assert read_member_versions(cluster) == ["0.3.0", "0.3.0", VERSION] and (
                read_annotation(cluster, "state"),
                read_annotation(cluster, "reason"),
            ) == ("held", case.reason)
            rollback = run_rollback(cluster)
            assert rollback.exit_code == 0, rollback.output
        assert (
            read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == "done"
        ), failed_run.output
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []


@pytest.mark.long
def test_upgrade_with_an_unhealthy_member_proceeds_only_if_that_member_is_the_next_to_restart(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    # Ignore the StatefulSet, because its status changes while the member is unhealthy.
    before = {
        name: version
        for name, version in cluster.read_resource_versions().items()
        if name != f"StatefulSet/{NAME}"
    }
    with Writer(cluster) as writer:
        with inject_fault(cluster, 1, "unresponsive"):
            failure = run_upgrade(cluster, VERSION).failure()
            assert failure["reason"] == "process_unresponsive", failure
        assert {
            name: version for name, version in cluster.read_resource_versions().items() if name in before
        } == before
        assert read_member_versions(cluster) == ["0.3.0"] * 3 and read_annotation(cluster, "state") == "", (
            "nothing may be staged"
        )
        wait_healthy(cluster)
        set_fault(cluster, 2, "deadlock")
        wait_for_condition(lambda: not is_ready_on_version(cluster, 2, "0.3.0"), "member 2 is not Ready")
        repair_run = run_upgrade(cluster, VERSION, pc_canary=True)
        assert repair_run.exit_code == 0 and read_member_versions(cluster) == ["0.3.0", "0.3.0", VERSION], (
            repair_run.output
        )
        failed_run = run_upgrade(cluster, pc_env={"REFERENCE_FAULT": "exit_at_start"})
        assert failed_run.last_result("pc_partition_step")["reason"] == "pod_crashing", failed_run.output
        wait_for_writes(writer)
        repair_run = run_upgrade(cluster, pc_canary=True, pc_env={"REFERENCE_FAULT": ""})
        assert repair_run.exit_code == 0 and read_annotation(cluster, "state") == "canary", repair_run.output
        final_run = run_upgrade(cluster)
        assert (
            final_run.exit_code == 0
            and read_member_versions(cluster) == [VERSION] * 3
            and read_annotation(cluster, "state") == "done"
        ), final_run.output
    assert writer.find_lost_writes() == []
