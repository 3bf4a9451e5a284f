# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status playbook: a screen for people, facts for programs, both whatever the cluster is like."""

from __future__ import annotations

import json

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.faults import suspend_members


def test_screen_layout_of_status_says_how_a_cluster_is_and_what_to_do(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
    whole = cluster.play("status")  # at once: what no kubelet has measured yet is waited for
    lines = whole.output.splitlines()
    at = next(
        i
        for i, line in enumerate(lines)
        if line.startswith("healthy: 3 members, metadata_0 led by member 0 in term ")
    )
    assert lines[at + 1].split() == [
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
    assert [line.split()[0] for line in lines[at + 2 : at + 5]] == [f"{NAME}-{o}" for o in range(3)]
    assert lines[at + 2].split()[1:5:2] == ["yes", "0.3.0"] and "% free" in lines[at + 2]
    warnings = [warning for task in whole.tasks for warning in task.get("concerns", ())]
    summary = whole.output.partition("Summary of")[2]
    assert warnings and not any(warning["message"] in summary for warning in warnings), summary
    assert all(f"{warning['code']}: " in whole.output for warning in warnings), whole.output
    kubectl("delete", "pdb", NAME, "-n", cluster.namespace)
    with suspend_members(cluster, 2):  # a pod that is deleted may be back before anybody looks
        hurt = cluster.play("status", pc_must_pass=True)
    assert hurt.exit_code != 0 and "not healthy: " in hurt.output and "    next: " in hurt.output
    assert hurt.output.count("budget_missing: No PodDisruptionBudget covers the members") == 1


def test_the_facts_are_left_to_programs_even_when_the_play_fails(cluster: Cluster) -> None:
    cluster.env["ANSIBLE_SHOW_CUSTOM_STATS"] = "1"
    run = cluster.play("status", pc_must_pass=True, pc_status_format="json")
    assert run.exit_code != 0
    artifact = run.output.split("CUSTOM STATS:")[1].split("RUN:")[1].strip().splitlines()[0]
    told = json.loads(artifact)["placement_center_status"]
    facts = run.last_result("pc_health")
    assert (
        told["reason"] == facts["reason"] == "set_missing"
        and told["healthy"] is False
        and told["state"] == "failed"
    )
    assert facts["reasons"][0]["next"]
    assert '"status_health": {' in run.output and not any(
        line.startswith("NAME") for line in run.output.splitlines()
    )
