# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaders that are apart are gathered, and a member that is lost can then leave and join."""

from __future__ import annotations

import functools

import pytest

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.eventually import until
from tests.integration.support.members import faults
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.playbooks.call_health import codes, findings
from tests.integration.support.playbooks.killed_runs import to_the_end
from tests.phrases import Phrase
from tests.real.support.hollow import followers
from tests.real.support.members import Real

from .support import (
    KILLED,
    REAL,
    deployed,
    nothing_lost,
    passes,
    refused,
    sized,
)


@pytest.fixture
def three(cluster: Cluster) -> Real:
    """Three groups; of the reference member with elections of seconds."""
    if REAL:
        return deployed(cluster, "v0_4")
    return deployed(cluster, "contract", pc_env={"REFERENCE_GROUPS": "3"})


def split_remaining_leaders(cluster: Real, lost: int) -> None:
    """Force elections between the two remaining members until each of them leads a raft group.

    The follower cannot win while the leader is frozen. Its candidacy raises the term, so the leader steps
    down in that group when it continues, and either member can win the next election.
    """
    for _attempt in range(20):
        leaders = set(cluster.leaders().values())
        if len(leaders) > 1:
            return
        (follower,) = set(cluster.ordinals) - leaders - {lost}
        with faults.stopped(cluster, *leaders):
            until(
                functools.partial(cluster.raft, follower),
                lambda groups: any(group["state"] == "Candidate" for group in groups.values()),
                90,
            )
        until(functools.partial(has_settled_leaders, cluster, lost), seconds=90)
    raise AssertionError("one member still leads every raft group after twenty elections")


def has_settled_leaders(cluster: Real, lost: int) -> bool:
    """Return whether every raft group has one leader and one follower among the remaining members."""
    first, second = (cluster.raft(ordinal) for ordinal in cluster.ordinals if ordinal != lost)
    return all({first[name]["state"], second[name]["state"]} == {"Leader", "Follower"} for name in first)


@pytest.mark.core
def test_leaders_are_gathered_while_all_serve(three: Real) -> None:
    split_leaders(three)
    assert refused(three, "scale", pc_replicas=5) == "join_blocked"
    with nothing_lost(three, pause=0.2):
        print(passes(three, "gather").screen)
    assert len(set(three.leaders().values())) == 1 and passes(three, "gather").changed == 0


def test_a_volume_is_lost_while_leaders_are_apart_and_is_replaced_after_gathering(three: Real) -> None:
    split_leaders(three)
    lost = (followers(three) or three.ordinals)[0]
    asked = {"pc_ordinal": lost, "pc_fill": "join", "pc_discard": f"{NAME}-{lost}"}
    asked["pc_stable_seconds"] = 10  # v0.4.11 may exit once, five seconds after it has joined empty
    asked["pc_discard_messages"] = f"{NAME}-{lost}"  # a member that is down cannot report empty shards
    faults.restart_with(three, lost, faults.scribble)
    until(
        three.look,
        lambda said: ("pod_not_ready", lost) in findings(said) or "pod_crashing" in codes(said),
        90,
    )
    split_remaining_leaders(three, lost)

    assert refused(three, "replace_member", **asked, pc_gather=True) == "writes_would_stop"
    with nothing_lost(three, pause=1.0):
        print(passes(three, "replace_member", **asked, pc_gather=True, pc_confirm=NAME).screen)
    sized(three, 3)


@pytest.mark.long
def test_leaders_are_gathered_killed_at_every_action(three: Real) -> None:
    split_leaders(three)
    with nothing_lost(three):
        assert len(to_the_end(three, "pc_gather", **KILLED)) >= 3
        three.whole()
    assert len(set(three.leaders().values())) == 1 and len(three.get("pods")["items"]) == 3


@pytest.mark.long
def test_a_leader_that_would_miss_too_much_comes_back_on_a_copy(cluster: Cluster) -> None:
    three = deployed(cluster, "v0_4")
    split_leaders(three)
    with nothing_lost(three, pause=0.03):
        assert Phrase.GATHER_USES_COPY in passes(three, "gather").screen
    assert len(set(three.leaders().values())) == 1
