# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every generation of the server is deployed, read and judged alike; v0_4 with its real elections of 10-20
s.
"""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster, Object
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.faults import fill_volume, isolate_members, suspend_members
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.playbooks.call_health import (
    probe_health,
    reason_codes,
    reason_codes_with_members,
)


def test_faults_have_the_same_codes_on_the_default_profile(running: Cluster) -> None:
    check_fault_codes(running, "contract", groups=1)


@pytest.mark.parametrize(
    "profile, image, groups",
    [pytest.param(*g, id=g[0], marks=[pytest.mark.long] if g[0] == "v0_1" else []) for g in GENERATIONS[1:]],
)
def test_the_same_faults_have_the_same_codes_in_every_generation(
    cluster: Cluster, profile: str, image: str, groups: int
) -> None:
    deployed = cluster.play_successfully("deploy", pc_profile=profile, pc_image=image).last_result(
        "pc_health"
    )
    assert deployed["healthy"] and len(deployed["groups"]) == groups
    check_fault_codes(cluster, profile, groups)


def check_fault_codes(cluster: Cluster, profile: str, groups: int) -> None:
    def ask(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=profile, request_timeout=2, **options)

    def whole(found: Object) -> bool:
        return bool(found["healthy"])

    first = wait_until(ask, whole)
    assert len(first["groups"]) == groups and len(first["restart_safe"]) == 3
    assert (
        ask(checks=[{"that": "length(groups) == `9`", "says": "nine groups"}])["reasons"][0]["code"]
        == "check_failed"
    )
    lead = first["groups"][0]["leader"]
    one, other = sorted(set(first["restart_safe"]) - {lead})

    with suspend_members(cluster, one):
        hung = ask()
        assert ("no_answer", one) in reason_codes_with_members(hung) and hung["writes_possible"]
        assert not {lead, other} & set(hung["restart_safe"]), (
            "without it they are all that is left of the majority"
        )
    wait_until(ask, whole)

    with isolate_members(cluster, one, except_node=True):
        alone = wait_until(ask, lambda found: ("leaders_differ", one) in reason_codes_with_members(found))
        assert alone["writes_possible"] and lead not in alone["restart_safe"]
    wait_until(ask, whole)

    with fill_volume(find_data_dir(cluster, one)):
        wait_until(ask, lambda found: ("volume_full", one) in reason_codes_with_members(found))
    wait_until(ask, whole)

    lead = ask()["groups"][0]["leader"]
    with suspend_members(cluster, lead):
        dead = ask()
        assert ("no_answer", lead) in reason_codes_with_members(dead)
        if dead["groups"][0]["leader"] is None:  # on a busy machine, the election can end before the check
            assert "no_leader" in reason_codes(dead)
            assert dead["restart_safe"] == [] and not dead["writes_possible"]
        assert dead["groups"][0]["leader"] != lead
        followed = wait_until(ask, lambda found: bool(found["writes_possible"]))
        assert not followed["healthy"] and followed["groups"][0]["leader"] != lead
    wait_until(ask, whole)
