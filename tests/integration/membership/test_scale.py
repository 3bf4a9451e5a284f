# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members join and leave under a writer; who has left never votes from its volume again."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.playbooks.killed_runs import once, to_the_end
from tests.integration.support.playbooks.upgrade_runs import partition
from tests.real.support.hollow import lacks
from tests.real.support.members import Real

from .support import (
    KILLED,
    aged,
    deployed,
    nothing_lost,
    passes,
    processes,
    refused,
    sized,
    volume,
)


def test_one_that_has_left_never_votes_from_its_volume(cluster: Cluster) -> None:
    five = deployed(cluster, "contract", pc_replicas=5)
    old = volume(five, 3)
    kept = passes(five, "scale", pc_replicas=3, pc_gather=True).last("pc_scale")["kept"]
    assert old in [each["volume"] for each in kept] and not five.find("pvc", f"data-{NAME}-3")

    # Somebody gives it its claim back.
    kubectl("patch", "pv", old, "-p", '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}')
    claim = five.get("pvc", f"data-{NAME}-0")
    claim |= {"metadata": {"name": f"data-{NAME}-3"}, "spec": {**claim["spec"], "volumeName": old}}
    kubectl("create", "-n", five.namespace, "-f", "-", text=json.dumps(claim))
    assert refused(five, "scale", pc_replicas=5) == "volume_left"
    assert refused(five, "deploy", pc_replicas=5) == "replicas_changed"

    # Or has the volume wait for the next one.
    kubectl("delete", "pvc", f"data-{NAME}-3", "-n", five.namespace)
    until(lambda: five.get("pv", old)["status"]["phase"] == "Released")
    kubectl("patch", "pv", old, "-p", '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}')
    passes(five, "scale", pc_replicas=5)
    sized(five, 5)
    assert volume(five, 3) != old and five.get("pv", old)["status"]["phase"] == "Released"


def test_three_become_five_and_three_and_nobody_restarts(three: Real) -> None:
    old, before = aged(three), processes(three)
    with nothing_lost(three):
        plan = passes(three, "scale", "--check", pc_replicas=5).last("pc_scale")["plan"]
        run = passes(three, "scale", pc_replicas=5, pc_gather=True)
        print(run.screen)
        assert run.last("pc_scale")["plan"] == plan
        sized(three, 5)
    assert lacks(three, old) == {} and processes(three)[:3] == before
    assert three.passes("deploy").changed == 0, "it is what a deployment of five makes, unasked"

    with nothing_lost(three):
        print(passes(three, "scale", pc_replicas=3, pc_gather=True).screen)
        sized(three, 3)
    assert passes(three, "scale", pc_replicas=3).changed == 0 and partition(three) == 0


@pytest.mark.long
@pytest.mark.parametrize("profile", ["contract", "v0_4"])
def test_one_becomes_five_and_three_killed_at_every_action(cluster: Cluster, profile: str) -> None:
    one = deployed(cluster, profile, pc_replicas=1, pc_guard_claims=True)
    with nothing_lost(one):
        died = to_the_end(one, "pc_scale", replicas=5, gather=True, **KILLED)
        sized(one, 5)
        died += to_the_end(one, "pc_scale", replicas=3, gather=True, **KILLED)
        sized(one, 3)
    print(f"killed {len(died)} times")
    assert len(died) > 15 and len(one.get("pvc")["items"]) == 3


def test_what_is_half_done_holds_others_up_and_is_undone_by_the_number_of_before(cluster: Cluster) -> None:
    three = deployed(cluster, "contract")
    assert refused(three, "scale", pc_replicas=4) == "replicas_even"
    assert refused(three, "scale", pc_replicas=1) == "replicas_too_few"

    died: list[str] = []
    while not died or not died[-1].endswith("starts"):
        died.append(once(three, "pc_scale", died, replicas=5, **KILLED))
    assert refused(three, "deploy") == "scale_unfinished"

    passes(three, "scale", pc_replicas=3)
    sized(three, 3)
    assert refused(three, "rollback") == "replicas_changed"
