# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status playbook gives a screen for people and facts for programs, whatever the cluster's state."""

from __future__ import annotations

import json

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.faults import suspend_members


def test_status_screen_shows_the_member_table_the_warnings_and_the_next_step(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
    healthy = cluster.play("status")  # status waits for the kubelet's first volume statistics
    lines = healthy.output.splitlines()
    headline_index = next(
        i
        for i, line in enumerate(lines)
        if line.startswith("healthy: 3 members, metadata_0 led by member 0 in term ")
    )
    assert lines[headline_index + 1].split() == [
        "NAME",
        "READY",
        "AGE",
        "VERSION",
        "ROLE",
        "TERM",
        "LAG",
        "DISK",
        "RESTARTS",
        "STATE",
    ]
    assert [line.split()[0] for line in lines[headline_index + 2 : headline_index + 5]] == [
        f"{NAME}-{o}" for o in range(3)
    ]
    assert (
        lines[headline_index + 2].split()[1:5:2] == ["yes", "0.3.0"] and "% free" in lines[headline_index + 2]
    )
    warnings = [warning for task in healthy.tasks for warning in task.get("concerns", ())]
    summary = healthy.output.partition("Summary of")[2]
    assert warnings and not any(warning["message"] in summary for warning in warnings), summary
    assert all(f"{warning['code']}: " in healthy.output for warning in warnings), healthy.output
    kubectl("delete", "pdb", NAME, "-n", cluster.namespace)
    with suspend_members(cluster, 2):  # a deleted pod might be back before the check
        unhealthy = cluster.play("status", pc_must_pass=True)
    assert (
        unhealthy.exit_code != 0 and "not healthy: " in unhealthy.output and "    next: " in unhealthy.output
    )
    assert unhealthy.output.count("budget_missing: No PodDisruptionBudget covers the members") == 1


def test_status_publishes_its_json_facts_and_job_artifact_even_when_the_play_fails(cluster: Cluster) -> None:
    cluster.env["ANSIBLE_SHOW_CUSTOM_STATS"] = "1"
    run = cluster.play("status", pc_must_pass=True, pc_status_format="json")
    assert run.exit_code != 0
    artifact = run.output.split("CUSTOM STATS:")[1].split("RUN:")[1].strip().splitlines()[0]
    status = json.loads(artifact)["placement_center_status"]
    facts = run.last_result("pc_health")
    assert (
        status["reason"] == facts["reason"] == "set_missing"
        and status["healthy"] is False
        and status["state"] == "failed"
    )
    assert facts["reasons"][0]["next"]
    assert '"status_health": {' in run.output and not any(
        line.startswith("NAME") for line in run.output.splitlines()
    )
