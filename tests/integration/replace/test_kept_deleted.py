# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots of RobustMQ 0.1 delete nothing: whoever was filled by one still has what was deleted meanwhile.

It may lead afterwards, and is the odd one all the same; a copy of another's volume heals it.
"""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, Cluster, Object
from tests.integration.support.eventually import until
from tests.integration.support.members.elections import make_leader
from tests.integration.support.members.faults import stopped
from tests.integration.support.members.raw_grpc import OLD_KV, Line, delete, get
from tests.integration.support.playbooks.backup_runs import UNFROZEN
from tests.integration.support.playbooks.call_health import findings, look
from tests.integration.support.playbooks.health_rows import host, roles, whole
from tests.integration.support.playbooks.replace_runs import replace

SOON: Object = {"REFERENCE_SNAPSHOT_EVERY": "50", "REFERENCE_LOG_KEPT": "50"}
MANY = 100  # values; whoever is more than 50 entries behind is filled by a snapshot


def write(address: str, word: str) -> None:
    """So many values, each acknowledged by the leader."""
    line = Line(address, service=OLD_KV)
    for number in range(MANY):
        line.put(f"{word}/{number}", f"{word} {number}")
    line.close()


def held(cluster: Cluster, word: str) -> list[str]:
    """What each member itself has as the last of these values."""
    return [get(host(cluster, o), f"{word}/{MANY - 1}", service=OLD_KV) for o in cluster.ordinals]


@pytest.mark.long
def test_what_a_leader_alone_holds_was_deleted_and_a_copy_of_another_heals_it(cluster: Cluster) -> None:
    cluster.profile, image, _groups = GENERATIONS[1]
    cluster.ordinals, cluster.service = (1, 2, 3), OLD_KV
    run = cluster.play("deploy", pc_profile=cluster.profile, pc_image=image, pc_env=SOON)
    assert run.code == 0, run.screen

    def ask(**options: t.Any) -> Object:
        return look(cluster.namespace, profile=cluster.profile, request_timeout=5, **options)

    first = roles(whole(cluster, request_timeout=5))
    odd, address = first.follower, host(cluster, first.leader)
    write(address, "gone")
    until(lambda: held(cluster, "gone"), lambda found: "" not in found)
    with stopped(cluster, odd):
        for number in range(MANY):
            delete(address, f"gone/{number}", service=OLD_KV)
        write(address, "new")
    until(ask, lambda found: ("content_surplus", odd) in findings(found))

    make_leader(cluster, odd)
    told = until(ask, lambda found: findings(found) == {("content_surplus", odd)})
    assert [m["content"]["missing"] for m in told["members"]] == [0, 0, 0], "nobody lacks what was deleted"

    healed = replace(cluster, odd, pc_fill="seed", **UNFROZEN)
    assert healed.code == 0, healed.screen
    assert "copy" in {step["step"] for step in healed.last("pc_replace_member")["plan"]}
    same = until(lambda: ask(content="full"), lambda found: bool(found["healthy"]))
    assert [m["content"]["surplus"] for m in same["members"]] == [0, 0, 0]
    assert (held(cluster, "gone"), held(cluster, "new")) == ([""] * 3, [f"new {MANY - 1}"] * 3)
