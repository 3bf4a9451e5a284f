# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which member is stopped to gather leaders, to hibernate or to fence, and when the member may restart."""

from __future__ import annotations

import functools
import random
import statistics
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Member
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts.downtime_estimates import (
    RestartCosts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import StepState
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.fence import (
    decide as fence,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.gather import (
    decide as gather,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.hibernate import (
    decide as hibernate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import pod_specs
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from ..scale.state_builders import (
    PROFILE,
    build_owned_object,
    build_silent_member,
    build_step_state,
    describe,
)

OPTIONS = gather.GatherLeadersOptions(RestartCosts(2500, PROFILE.election_timeout_range_ms))
ONE_UNHEALTHY = OPTIONS._replace(unhealthy_ordinals=frozenset({3}))


@pytest.mark.parametrize(
    "state, options, expected",
    [
        (build_step_state(), OPTIONS, "Done"),
        (build_step_state(leaders="112"), OPTIONS, "Create pc-gather-hold ordinal=2"),
        (
            build_step_state(leaders="112"),
            OPTIONS._replace(completed_rounds=2),
            "Create pc-gather-hold ordinal=1",
        ),
        (
            build_step_state(leaders="112"),
            OPTIONS._replace(completed_rounds=gather.MAX_ELECTION_ROUNDS),
            "Hold not_gathered",
        ),
        (
            build_step_state(),
            OPTIONS._replace(non_leader_ordinals=frozenset({1})),
            "Create pc-gather-hold ordinal=1",
        ),
        (build_step_state(leaders="112", rate=30), OPTIONS, "RequestVolumeClone ordinal=2"),
        (
            build_step_state(leaders="112", member_overrides=[build_silent_member(3)]),
            ONE_UNHEALTHY,
            "Hold writes_would_stop",
        ),
        (
            build_step_state(leaders="112", member_overrides=[build_silent_member(3)]),
            ONE_UNHEALTHY._replace(allow_write_outage=True),
            "Create ordinal=2",
        ),
        (
            build_step_state(leaders="112", content_comparisons={3: RecordComparison(9, missing=1)}),
            ONE_UNHEALTHY,
            "Hold content_missing",
        ),
        (
            build_step_state(leaders="112", unschedulable_reasons={2: "cordoned"}),
            OPTIONS,
            "Hold pause_impossible",
        ),
    ],
)
def test_gathering_leaders_on_one_member_stops_a_leader_only_if_one_must_move_and_stopping_is_safe(
    state: StepState, options: gather.GatherLeadersOptions, expected: str
) -> None:
    assert describe(gather.decide_next_election_action(state, options)) >= set(expected.split())


@functools.cache
def choose_member_to_stop(leaders: str, rounds: int) -> str | None:
    member = gather.choose_leader_to_stop(
        build_step_state(leaders=leaders), OPTIONS._replace(completed_rounds=rounds)
    )
    return member and str(member.ordinal)


def count_rounds(rng: random.Random) -> int:
    """Simulate the failure of the only leader, and return the rounds that gathering then needs.

    The shortest election timeout wins, and only a restart changes a timeout. So a member that lost a raft
    group in the first election is likely to lose it again.
    """
    timeouts = {member: [rng.random() for _group in range(3)] for member in "123"}

    def stop(stopped: str, leaders: str) -> str:
        del timeouts[stopped]
        winners = [min(timeouts, key=lambda member, g=group: timeouts[member][g]) for group in range(3)]
        timeouts[stopped] = [rng.random() for _group in range(3)]
        return "".join(new if old == stopped else old for old, new in zip(leaders, winners, strict=True))

    leaders, rounds = stop("1", "111"), 0
    while stopped := choose_member_to_stop(leaders, rounds % gather.MAIN_LEADER_RESTART_INTERVAL):
        leaders, rounds = stop(stopped, leaders), rounds + 1
    return rounds


def test_gathering_leaders_exceeds_the_election_round_limit_in_under_one_in_1000_simulated_runs() -> None:
    rng = random.Random(1)
    needed = [rounds for _run in range(20_000) if (rounds := count_rounds(rng))]
    assert round(statistics.mean(needed)) == 3
    assert round(100 * statistics.mean(rounds > 9 for rounds in needed)) == 4
    assert statistics.mean(rounds > gather.MAX_ELECTION_ROUNDS for rounds in needed) < 1 / 1000


def test_gather_messages_name_the_member_and_how_long_its_groups_accept_no_writes() -> None:
    assert mentions(gather.decide_next_election_action(build_step_state(), OPTIONS).summary, "pc-1")
    assert mentions(
        gather.decide_next_election_action(build_step_state(leaders="112"), OPTIONS).description,
        "pc-2",
        "data_0",
        33,
    )
    no_majority = gather.decide_next_election_action(
        build_step_state(leaders="112", member_overrides=[build_silent_member(3)]),
        ONE_UNHEALTHY._replace(allow_write_outage=True),
    ).description
    assert mentions(no_majority, "pc-2", 50) and "data_0" not in no_majority, "every group stops"


def test_leader_stopped_to_gather_leaders_needs_a_cloned_volume_under_write_load_but_not_when_idle() -> None:
    reseeded = gather.find_leader_needing_cloned_volume(build_step_state(leaders="112", rate=30), OPTIONS)
    assert reseeded and reseeded.ordinal == 2
    assert gather.find_leader_needing_cloned_volume(build_step_state(leaders="112"), OPTIONS) is None


def test_leader_stopped_to_gather_leaders_needs_a_cloned_volume_if_its_log_replay_is_too_slow() -> None:
    state = build_step_state(leaders="112", rate=5)
    aged = OPTIONS._replace(costs=RestartCosts(2500, PROFILE.election_timeout_range_ms, replay_ms=150_000))
    assert gather.find_leader_needing_cloned_volume(state, OPTIONS) is None
    assert gather.find_leader_needing_cloned_volume(state, aged).ordinal == 2


@given(st.floats(0.1, 500))
def test_pod_that_keeps_a_leader_stopped_expires_before_the_raft_entries_it_missed_are_purged(
    rate: float,
) -> None:
    action = gather.decide_next_election_action(build_step_state(leaders="112", rate=rate), OPTIONS)
    if not isinstance(action, gather.RequestVolumeClone):
        assert isinstance(action, steps.Create)
        assert (
            40
            < action.desired["spec"]["activeDeadlineSeconds"]
            < PROFILE.raft_snapshots.lag_threshold_entries / rate
        )


BLOCKED = "0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules."


def build_state_with_pending_member(leaders, message, *other_pods):
    status = {"conditions": [{"type": "PodScheduled", "status": "False", "message": message}]}
    pending = build_owned_object("Pod", "pc-3", spec={}, status=status)
    state = build_step_state(
        leaders=leaders,
        member_overrides=[build_silent_member(3)],
        extra_objects=[pending, *other_pods],
        stalled_seconds=3,
    )
    return state, OPTIONS._replace(unhealthy_ordinals=gather.find_unhealthy_ordinals(state))


@pytest.mark.parametrize("leaders", ["111", "112"])
def test_gathering_leaders_deletes_a_member_pod_that_a_killed_run_left_pending(leaders) -> None:
    state, options = build_state_with_pending_member(leaders, BLOCKED)
    assert gather.check_preconditions(state, options) == []
    assert mentions(gather.build_election_plan(state, options)[0], "pc-3")
    assert describe(gather.decide_next_election_action(state, options)) >= {"Delete", "pc-3"}


def test_gathering_leaders_halts_if_a_member_is_pending_for_lack_of_cpu_or_because_it_is_fenced() -> None:
    affinity = pod_specs.build_anti_affinity_to_block_scheduling(build_step_state().statefulset, [3])
    fence_pod = build_owned_object("Pod", "pc-fence", spec={"affinity": affinity})
    for cause in (["0/1 nodes are available: 1 Insufficient cpu."], [BLOCKED, fence_pod]):
        state, options = build_state_with_pending_member("112", *cause)
        assert describe(gather.decide_next_election_action(state, options)) == {"Hold", "writes_would_stop"}


def test_gather_preconditions_fail_if_all_members_are_down() -> None:
    state = build_step_state(member_overrides=map(build_silent_member, (1, 2, 3)))
    assert gather.check_preconditions(
        state, OPTIONS._replace(unhealthy_ordinals=gather.find_unhealthy_ordinals(state))
    )


def build_hibernation_annotation(applied: int = 5000, **overrides: t.Any) -> dict[str, str]:
    record = state_annotations.HibernationRecord(
        1, 2, "", ["pv-1", "pv-2", "pv-3"], [{}] * 3, [{"data_0": applied}] * 3
    )
    return {
        names.HIBERNATION_ANNOTATION: state_annotations.serialize_record_for_annotation(
            replace(record, **overrides)
        )
    }


@pytest.mark.parametrize(
    "sts_annotations",
    [{}, build_hibernation_annotation(applied=7, leader=1)],
    ids=["first hibernation", "members were started externally"],
)
def test_hibernate_stops_the_leader_last_and_records_the_current_applied_index(
    sts_annotations: dict[str, str],
) -> None:
    action = hibernate.choose_action_to_hibernate_cluster(
        build_step_state(leaders="232", sts_annotations=sts_annotations)
    )
    assert isinstance(action, steps.Patch) and action.patch["spec"] == {
        "replicas": 1,
        "ordinals": {"start": 2},
    }
    assert '"data_0": 5000' in action.patch["metadata"]["annotations"][names.HIBERNATION_ANNOTATION]


@pytest.mark.parametrize(
    "state, expected",
    [
        (build_step_state(sts_annotations=build_hibernation_annotation()), "Patch StatefulSet asleep=None"),
        (
            build_step_state(sts_annotations=build_hibernation_annotation(), missing_objects=["pc-3"]),
            "CreateMemberPod ordinal=3",
        ),
        (
            build_step_state(sts_annotations=build_hibernation_annotation(applied=5001), stalled_seconds=99),
            "Hold woke_behind",
        ),
        (
            build_step_state(sts_annotations=build_hibernation_annotation(), missing_objects=["data-pc-2"]),
            "Hold volume_changed",
        ),
        (
            build_step_state(sts_annotations=build_hibernation_annotation(volumes=["pv-1", "pv-9", "pv-3"])),
            "Hold volume_changed",
        ),
        (
            build_step_state(sts_annotations=build_hibernation_annotation(template="another")),
            "Hold foreign_change",
        ),
    ],
)
def test_wake_from_hibernation_finishes_only_with_the_recorded_volumes_template_and_applied_index(
    state: StepState, expected: str
) -> None:
    assert describe(hibernate.choose_action_to_wake_cluster(state, ())) >= set(expected.split())


def build_fenced_state(end: int, *others: Member, missing_object: str = "") -> StepState:
    sts_annotations = {
        names.FENCED_ANNOTATION: state_annotations.serialize_record_for_annotation(
            state_annotations.StoppedMemberRecord(2, "", dict.fromkeys(PROFILE.raft_groups, end))
        )
    }
    return build_step_state(
        sts_annotations=sts_annotations,
        member_overrides=[build_silent_member(2), *others],
        missing_objects=["pc-2", missing_object],
        extra_objects=[build_owned_object("Pod", "pc-fence")],
    )


@pytest.mark.parametrize(
    "state, expected",
    [
        (build_fenced_state(4900), "Delete Pod pc-fence"),
        (build_fenced_state(3000), "Hold changed_meanwhile"),
        (build_fenced_state(3000, build_silent_member(1)), "Wait no_leader"),
        (
            build_fenced_state(3000, build_silent_member(3), missing_object="pc-3"),
            "CreateMemberPod ordinal=3",
        ),
    ],
)
def test_unfence_does_not_start_a_member_that_missed_more_entries_than_the_raft_log_keeps(
    state: StepState, expected: str
) -> None:
    assert describe(fence.choose_action_to_unfence_member(state, 2)) >= set(expected.split())


def test_fence_may_stop_an_unhealthy_member_but_not_a_healthy_member_that_quorum_needs() -> None:
    state = build_step_state(member_overrides=[build_silent_member(2)])
    assert not list(fence.check_preconditions(state, 2, True))
    assert "would_break_quorum" in {reason.code for reason in fence.check_preconditions(state, 3, True)}
