# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``gather`` moves all raft leaders to one member, after which a lost member can leave and join again."""

from __future__ import annotations

import functools

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.gather import (
    decide as gather,
)

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.elections import QUICK_ELECTIONS, split_leaders
from tests.integration.support.playbooks import playbook_runs
from tests.integration.support.playbooks.call_health import get_reason_codes, get_reason_codes_with_members
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.real.support.flood import WriteFlood
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import count_missing_values, list_followers
from tests.support.phrases import Phrase

from .support import (
    KILLED_RUN_OPTIONS,
    REAL_SERVER,
    assert_member_count,
    deploy_generation,
    expect_no_lost_writes,
    run_expecting_refusal,
    run_successfully,
)


@pytest.fixture
def members(cluster: Cluster) -> RealCluster:
    """Deploy three members with three raft groups. The reference member's elections take only seconds."""
    if REAL_SERVER:
        return deploy_generation(cluster, "v0_4")
    return deploy_generation(cluster, "contract", pc_env={"REFERENCE_GROUPS": "3"})


def split_remaining_leaders(cluster: RealCluster, lost: int) -> None:
    """Force elections between the two remaining members until each of them leads a raft group.

    The follower cannot win while the leader is frozen. Its candidacy raises the term, so the leader steps
    down in that group when it continues, and either member can win the next election.
    """
    for _attempt in range(20):
        leaders = set(cluster.wait_for_leaders().values())
        if len(leaders) > 1:
            return
        (follower,) = set(cluster.ordinals) - leaders - {lost}
        with faults.suspend_members(cluster, *leaders):
            wait_until(
                functools.partial(cluster.read_raft_metrics, follower),
                lambda groups: any(group["state"] == "Candidate" for group in groups.values()),
                90,
            )
        wait_until(functools.partial(has_settled_leaders, cluster, lost), seconds=90)
    raise AssertionError("one member still leads every raft group after twenty elections")


def has_settled_leaders(cluster: RealCluster, lost: int) -> bool:
    """Return whether every raft group has one leader and one follower among the remaining members."""
    first, second = (cluster.read_raft_metrics(ordinal) for ordinal in cluster.ordinals if ordinal != lost)
    return all({first[name]["state"], second[name]["state"]} == {"Leader", "Follower"} for name in first)


@pytest.mark.core
def test_gather_moves_all_raft_leaders_to_one_member_without_lost_writes(members: RealCluster) -> None:
    split_leaders(members)
    assert run_expecting_refusal(members, "scale", pc_replicas=5) == "join_blocked"
    with expect_no_lost_writes(members, pause=0.2):
        print(run_successfully(members, "gather").output)
    assert (
        len(set(members.wait_for_leaders().values())) == 1
        and run_successfully(members, "gather").changed == 0
    )


def test_replace_member_gathers_split_raft_leaders_before_replacing_a_lost_volume(
    members: RealCluster,
) -> None:
    split_leaders(members)
    lost = (list_followers(members) or members.ordinals)[0]
    variables = {"pc_ordinal": lost, "pc_fill": "join", "pc_discard": f"{NAME}-{lost}"}
    variables["pc_stable_seconds"] = 10  # v0.4.11 may exit once, five seconds after it has joined empty
    variables["pc_discard_messages"] = f"{NAME}-{lost}"  # a member that is down cannot report empty shards
    faults.restart_with_changed_data(members, lost, faults.corrupt_files)
    wait_until(
        members.probe_health,
        lambda health: (
            ("pod_not_ready", lost) in get_reason_codes_with_members(health)
            or "pod_crashing" in get_reason_codes(health)
        ),
        90,
    )
    split_remaining_leaders(members, lost)

    assert (
        run_expecting_refusal(members, "replace_member", **variables, pc_gather=True) == "writes_would_stop"
    )
    with expect_no_lost_writes(members, pause=1.0):
        print(
            run_successfully(members, "replace_member", **variables, pc_gather=True, pc_confirm=NAME).output
        )
    assert_member_count(members, 3)


@pytest.mark.long
def test_gather_playbook_killed_at_every_action_still_moves_all_raft_leaders_to_one_member(
    members: RealCluster,
) -> None:
    split_leaders(members)
    with expect_no_lost_writes(members):
        assert len(rerun_until_complete(members, "pc_gather", **KILLED_RUN_OPTIONS)) >= 3
        members.wait_until_healthy()
    assert len(set(members.wait_for_leaders().values())) == 1 and len(members.get("pods")["items"]) == 3


@pytest.mark.long
def test_gather_playbook_gives_a_stopped_leader_a_volume_copy_if_it_would_miss_too_many_writes(
    cluster: Cluster, monkeypatch
) -> None:
    if REAL_SERVER:  # its elections cannot be shortened, so a round with two copies takes two minutes
        monkeypatch.setattr(playbook_runs, "TIMEOUT_SECONDS", 120 * gather.MAX_ELECTION_ROUNDS)
    # The plan still expects an election to take 33 s.
    members = deploy_generation(cluster, "v0_4", pc_env=QUICK_ELECTIONS, pc_log_hold=False)
    split_leaders(members)
    # A copy is needed from about 16 writes per second. On a busy machine, a single client is slower.
    with WriteFlood(members, "during", max_rate=30) as flood:
        flood.wait_for_count(30)
        print(output := run_successfully(members, "gather").output)
        assert Phrase.GATHER_USES_COPY in output and "already leads" not in output
        flood.wait_for_count(len(flood.acknowledged) + 30)
    wait_until(lambda: count_missing_values(members, flood), lambda missing: missing == {})
    assert len(set(members.wait_for_leaders().values())) == 1
