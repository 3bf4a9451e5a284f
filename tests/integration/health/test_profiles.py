# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The same faults give the same health results on every server generation.

v0_4 runs with its real election timeouts of 10 to 20 seconds.
"""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster, Object
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.faults import fill_volume, isolate_members, suspend_members
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.playbooks.call_health import (
    get_reason_codes,
    get_reason_codes_with_members,
    probe_health,
)


def test_health_reports_the_expected_reason_code_for_each_member_fault_on_the_default_server_profile(
    running_cluster: Cluster,
) -> None:
    check_fault_codes(running_cluster, "contract", groups=1)


@pytest.mark.parametrize(
    "profile, image, groups",
    [pytest.param(*g, id=g[0], marks=[pytest.mark.long] if g[0] == "v0_1" else []) for g in GENERATIONS[1:]],
)
def test_health_reports_the_same_reason_code_for_a_member_fault_on_every_robustmq_version(
    cluster: Cluster, profile: str, image: str, groups: int
) -> None:
    deployed = cluster.play_successfully("deploy", pc_profile=profile, pc_image=image).last_result(
        "pc_health"
    )
    assert deployed["healthy"] and len(deployed["groups"]) == groups
    check_fault_codes(cluster, profile, groups)


def check_fault_codes(cluster: Cluster, profile: str, groups: int) -> None:
    def probe(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=profile, request_timeout=2, **options)

    def is_healthy(health: Object) -> bool:
        return bool(health["healthy"])

    initial_health = wait_until(probe, is_healthy)
    assert len(initial_health["groups"]) == groups and len(initial_health["restart_safe"]) == 3
    assert (
        probe(checks=[{"that": "length(groups) == `9`", "says": "nine groups"}])["reasons"][0]["code"]
        == "check_failed"
    )
    leader = initial_health["groups"][0]["leader"]
    follower, other = sorted(set(initial_health["restart_safe"]) - {leader})

    with suspend_members(cluster, follower):
        hung = probe()
        assert ("no_answer", follower) in get_reason_codes_with_members(hung) and hung["writes_possible"]
        assert not {leader, other} & set(hung["restart_safe"]), "the majority needs both remaining members"
    wait_until(probe, is_healthy)

    with isolate_members(cluster, follower, except_node=True):
        isolated = wait_until(
            probe, lambda health: ("leaders_differ", follower) in get_reason_codes_with_members(health)
        )
        assert isolated["writes_possible"] and leader not in isolated["restart_safe"]
    wait_until(probe, is_healthy)

    with fill_volume(find_data_dir(cluster, follower)):
        wait_until(probe, lambda health: ("volume_full", follower) in get_reason_codes_with_members(health))
    wait_until(probe, is_healthy)

    leader = probe()["groups"][0]["leader"]
    with suspend_members(cluster, leader):
        leader_down = probe()
        assert ("no_answer", leader) in get_reason_codes_with_members(leader_down)
        if (
            leader_down["groups"][0]["leader"] is None
        ):  # on a busy machine, the election can end before the check
            assert "no_leader" in get_reason_codes(leader_down)
            assert leader_down["restart_safe"] == [] and not leader_down["writes_possible"]
        assert leader_down["groups"][0]["leader"] != leader
        after_election = wait_until(probe, lambda health: bool(health["writes_possible"]))
        assert not after_election["healthy"] and after_election["groups"][0]["leader"] != leader
    wait_until(probe, is_healthy)
