# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots of RobustMQ 0.1 delete nothing: whoever was filled by one still has what was deleted meanwhile.

It may lead afterwards, and is the odd one all the same; a copy of another's volume heals it.
"""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster, Object
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.elections import make_leader
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.members.raw_grpc import V0_1_KV_SERVICE, MemberConnection, delete_key, get_key
from tests.integration.support.playbooks.backup_runs import UNFROZEN_SNAPSHOTS
from tests.integration.support.playbooks.call_health import probe_health, reason_codes_with_members
from tests.integration.support.playbooks.health_cases import find_roles, poll_until_healthy, read_member_ip
from tests.integration.support.playbooks.replace_runs import run_replace

SOON: Object = {"REFERENCE_SNAPSHOT_EVERY": "50", "REFERENCE_LOG_KEPT": "50"}
MANY = 100  # values; whoever is more than 50 entries behind is filled by a snapshot


def write(address: str, word: str) -> None:
    """So many values, each acknowledged by the leader."""
    line = MemberConnection(address, service=V0_1_KV_SERVICE)
    for number in range(MANY):
        line.put(f"{word}/{number}", f"{word} {number}")
    line.close()


def held(cluster: Cluster, word: str) -> list[str]:
    """What each member itself has as the last of these values."""
    return [
        get_key(read_member_ip(cluster, o), f"{word}/{MANY - 1}", service=V0_1_KV_SERVICE)
        for o in cluster.ordinals
    ]


@pytest.mark.long
def test_what_a_leader_alone_holds_was_deleted_and_a_copy_of_another_heals_it(cluster: Cluster) -> None:
    cluster.profile, image, _groups = GENERATIONS[1]
    cluster.ordinals, cluster.service = (1, 2, 3), V0_1_KV_SERVICE
    run = cluster.play("deploy", pc_profile=cluster.profile, pc_image=image, pc_env=SOON)
    assert run.exit_code == 0, run.output

    def ask(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=cluster.profile, request_timeout=5, **options)

    first = find_roles(poll_until_healthy(cluster, request_timeout=5))
    odd, address = first.follower, read_member_ip(cluster, first.leader)
    write(address, "gone")
    wait_until(lambda: held(cluster, "gone"), lambda found: "" not in found)
    with suspend_until_log_is_purged(cluster, odd, first.leader):
        for number in range(MANY):
            delete_key(address, f"gone/{number}", service=V0_1_KV_SERVICE)
        write(address, "new")
    wait_until(ask, lambda found: ("content_surplus", odd) in reason_codes_with_members(found))

    make_leader(cluster, odd)
    told = wait_until(ask, lambda found: reason_codes_with_members(found) == {("content_surplus", odd)})
    assert [m["content"]["missing"] for m in told["members"]] == [0, 0, 0], "nobody lacks what was deleted"

    healed = run_replace(cluster, odd, pc_fill="seed", **UNFROZEN_SNAPSHOTS)
    assert healed.exit_code == 0, healed.output
    assert "copy" in {step["step"] for step in healed.last_result("pc_replace_member")["plan"]}
    same = wait_until(lambda: ask(content="full"), lambda found: bool(found["healthy"]))
    assert [m["content"]["surplus"] for m in same["members"]] == [0, 0, 0]
    assert (held(cluster, "gone"), held(cluster, "new")) == ([""] * 3, [f"new {MANY - 1}"] * 3)
