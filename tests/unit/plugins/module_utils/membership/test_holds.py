# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is stopped to gather leaders, to hibernate or for a fence, and what lets it start again."""

from __future__ import annotations

import functools
import random
import statistics
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Member
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership import (
    fence,
    gather,
    sleep,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import (
    pod_specs,
    state_annotations,
    steps,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.downtime_estimates import (
    RestartCosts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.steps import StepState
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from hypothesis import given
from hypothesis import strategies as st

from tests.messages import mentions

from ..membership.looks import PROFILE, describe, look, silent, thing

GOAL = gather.GatherLeadersOptions(RestartCosts(2500, PROFILE.election_timeout_range_ms))
TWO = GOAL._replace(unhealthy_ordinals=frozenset({3}))


@pytest.mark.parametrize(
    "seen, goal, facts",
    [
        (look(), GOAL, "Done"),
        (look(leaders="112"), GOAL, "Create pc-gather-hold ordinal=2"),
        (look(leaders="112"), GOAL._replace(completed_rounds=2), "Create pc-gather-hold ordinal=1"),
        (
            look(leaders="112"),
            GOAL._replace(completed_rounds=gather.MAX_ELECTION_ROUNDS),
            "Hold not_gathered",
        ),
        (look(), GOAL._replace(non_leader_ordinals=frozenset({1})), "Create pc-gather-hold ordinal=1"),
        (look(leaders="112", rate=30), GOAL, "RequestVolumeClone ordinal=2"),
        (look(leaders="112", instead=[silent(3)]), TWO, "Hold writes_would_stop"),
        (look(leaders="112", instead=[silent(3)]), TWO._replace(allow_write_outage=True), "Create ordinal=2"),
        (
            look(leaders="112", content_comparisons={3: RecordComparison(9, missing=1)}),
            TWO,
            "Hold content_missing",
        ),
        (look(leaders="112", unschedulable_reasons={2: "cordoned"}), GOAL, "Hold pause_impossible"),
    ],
)
def test_who_is_held(seen: StepState, goal: gather.GatherLeadersOptions, facts: str) -> None:
    assert describe(gather.decide_next_election_action(seen, goal)) >= set(facts.split())


@functools.cache
def choose_held(leaders: str, rounds: int) -> str | None:
    member = gather.choose_leader_to_stop(look(leaders=leaders), GOAL._replace(completed_rounds=rounds))
    return member and str(member.ordinal)


def count_rounds(chance: random.Random) -> int:
    """Simulate the failure of the only leader, and return the rounds that gathering then needs.

    The shortest election timeout wins, and only a restart changes a timeout. So a member that lost a raft
    group in the first election is likely to lose it again.
    """
    timeouts = {member: [chance.random() for _group in range(3)] for member in "123"}

    def stop(held: str, leaders: str) -> str:
        del timeouts[held]
        winners = [min(timeouts, key=lambda member, g=group: timeouts[member][g]) for group in range(3)]
        timeouts[held] = [chance.random() for _group in range(3)]
        return "".join(new if old == held else old for old, new in zip(leaders, winners, strict=True))

    leaders, rounds = stop("1", "111"), 0
    while held := choose_held(leaders, rounds % gather.MAIN_LEADER_RESTART_INTERVAL):
        leaders, rounds = stop(held, leaders), rounds + 1
    return rounds


def test_the_limit_on_rounds_almost_never_stops_a_gathering() -> None:
    chance = random.Random(1)
    needed = [rounds for _run in range(20_000) if (rounds := count_rounds(chance))]
    assert round(statistics.mean(needed)) == 3
    assert round(100 * statistics.mean(rounds > 9 for rounds in needed)) == 4
    assert statistics.mean(rounds > gather.MAX_ELECTION_ROUNDS for rounds in needed) < 1 / 1000


def test_gathering_names_the_member_and_how_long_its_groups_take_no_writes() -> None:
    assert mentions(gather.decide_next_election_action(look(), GOAL).summary, "pc-1")
    assert mentions(
        gather.decide_next_election_action(look(leaders="112"), GOAL).description, "pc-2", "data_0", 33
    )
    no_majority = gather.decide_next_election_action(
        look(leaders="112", instead=[silent(3)]), TWO._replace(allow_write_outage=True)
    ).description
    assert mentions(no_majority, "pc-2", 50) and "data_0" not in no_majority, "every group stops"


def test_shards_are_checked_only_for_a_round_that_replaces_a_volume() -> None:
    reseeded = gather.find_leader_needing_cloned_volume(look(leaders="112", rate=30), GOAL)
    assert reseeded and reseeded.ordinal == 2
    assert gather.find_leader_needing_cloned_volume(look(leaders="112"), GOAL) is None


def test_an_aged_leader_that_would_replay_for_too_long_needs_a_new_volume() -> None:
    state = look(leaders="112", rate=5)
    aged = GOAL._replace(costs=RestartCosts(2500, PROFILE.election_timeout_range_ms, replay_ms=150_000))
    assert gather.find_leader_needing_cloned_volume(state, GOAL) is None
    assert gather.find_leader_needing_cloned_volume(state, aged).ordinal == 2


@given(st.floats(0.1, 500))
def test_a_hold_that_nobody_ends_ends_within_the_log(rate: float) -> None:
    action = gather.decide_next_election_action(look(leaders="112", rate=rate), GOAL)
    if not isinstance(action, gather.RequestVolumeClone):
        assert isinstance(action, steps.Create)
        assert (
            40
            < action.desired["spec"]["activeDeadlineSeconds"]
            < PROFILE.raft_snapshots.lag_threshold_entries / rate
        )


BLOCKED = "0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules."


def look_at_pending_member(leaders, message, *other_pods):
    status = {"conditions": [{"type": "PodScheduled", "status": "False", "message": message}]}
    pending = thing("Pod", "pc-3", spec={}, status=status)
    seen = look(leaders=leaders, instead=[silent(3)], more=[pending, *other_pods], waited=3)
    return seen, GOAL._replace(unhealthy_ordinals=gather.find_unhealthy_ordinals(seen))


@pytest.mark.parametrize("leaders", ["111", "112"])
def test_a_pod_that_stays_pending_after_a_killed_round_is_recreated(leaders) -> None:
    seen, goal = look_at_pending_member(leaders, BLOCKED)
    assert gather.check_preconditions(seen, goal) == []
    assert mentions(gather.build_election_plan(seen, goal)[0], "pc-3")
    assert describe(gather.decide_next_election_action(seen, goal)) >= {"Delete", "pc-3"}


def test_a_pod_that_is_pending_for_another_reason_counts_as_unhealthy() -> None:
    affinity = pod_specs.build_anti_affinity_to_block_scheduling(look().statefulset, [3])
    fence_pod = thing("Pod", "pc-fence", spec={"affinity": affinity})
    for cause in (["0/1 nodes are available: 1 Insufficient cpu."], [BLOCKED, fence_pod]):
        seen, goal = look_at_pending_member("112", *cause)
        assert describe(gather.decide_next_election_action(seen, goal)) == {"Hold", "writes_would_stop"}


def test_members_that_are_all_down_are_not_called_gathered() -> None:
    seen = look(instead=map(silent, (1, 2, 3)))
    assert gather.check_preconditions(
        seen, GOAL._replace(unhealthy_ordinals=gather.find_unhealthy_ordinals(seen))
    )


def asleep(applied: int = 5000, **more: t.Any) -> dict[str, str]:
    note = state_annotations.HibernationRecord(
        1, 2, "", ["pv-1", "pv-2", "pv-3"], [{}] * 3, [{"data_0": applied}] * 3
    )
    return {
        names.HIBERNATION_ANNOTATION: state_annotations.serialize_record_for_annotation(note._replace(**more))
    }


@pytest.mark.parametrize(
    "noted", [{}, asleep(applied=7, leader=1)], ids=["first", "somebody has started them"]
)
def test_the_leader_stops_last_and_what_is_noted_is_of_now(noted: dict[str, str]) -> None:
    action = sleep.choose_action_to_hibernate_cluster(look(leaders="232", noted=noted))
    assert isinstance(action, steps.Patch) and action.patch["spec"] == {
        "replicas": 1,
        "ordinals": {"start": 2},
    }
    assert '"data_0": 5000' in action.patch["metadata"]["annotations"][names.HIBERNATION_ANNOTATION]


@pytest.mark.parametrize(
    "seen, facts",
    [
        (look(noted=asleep()), "Patch StatefulSet asleep=None"),
        (look(noted=asleep(), gone=["pc-3"]), "CreateMemberPod ordinal=3"),
        (look(noted=asleep(applied=5001), waited=99), "Hold woke_behind"),
        (look(noted=asleep(), gone=["data-pc-2"]), "Hold volume_changed"),
        (look(noted=asleep(volumes=["pv-1", "pv-9", "pv-3"])), "Hold volume_changed"),
        (look(noted=asleep(template="another")), "Hold foreign_change"),
    ],
)
def test_only_the_cluster_that_has_stopped_wakes(seen: StepState, facts: str) -> None:
    assert describe(sleep.choose_action_to_wake_cluster(seen, ())) >= set(facts.split())


def fenced(end: int, *others: Member, gone: str = "") -> StepState:
    noted = {
        names.FENCED_ANNOTATION: state_annotations.serialize_record_for_annotation(
            state_annotations.StoppedMemberRecord(2, "", dict.fromkeys(PROFILE.raft_groups, end))
        )
    }
    return look(
        noted=noted, instead=[silent(2), *others], gone=["pc-2", gone], more=[thing("Pod", "pc-fence")]
    )


@pytest.mark.parametrize(
    "seen, facts",
    [
        (fenced(4900), "Delete Pod pc-fence"),
        (fenced(3000), "Hold changed_meanwhile"),
        (fenced(3000, silent(1)), "Wait no_leader"),
        (fenced(3000, silent(3), gone="pc-3"), "CreateMemberPod ordinal=3"),
    ],
)
def test_a_member_that_the_log_may_have_passed_does_not_start_on_its_own_volume(
    seen: StepState, facts: str
) -> None:
    assert describe(fence.choose_action_to_unfence_member(seen, 2)) >= set(facts.split())


def test_one_that_is_ill_is_fenced_and_no_other_beside_it() -> None:
    seen = look(instead=[silent(2)])
    assert not list(fence.check_preconditions(seen, 2, True))
    assert "would_break_quorum" in {reason.code for reason in fence.check_preconditions(seen, 3, True)}
