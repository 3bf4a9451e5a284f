# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which voter a backup copies, the commit index that the copy must reach, and which changes invalidate it."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Health,
    Member,
    Observation,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import commit_index
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from ..cluster.test_evaluation import (
    HEALTHY_RECORDINGS,
    LIMITS,
    UNHEALTHY_RECORDINGS,
    build_bound_pvc,
    build_cluster_observation,
    build_observed_member,
    build_raft_group_view,
    build_three_members,
    load_recorded_observation,
)

Views = dict[str, dict[str, t.Any]]
VOTERS = (frozenset({1, 2, 3}),)


def observe_cluster(**changed: t.Any) -> tuple[Observation, Health]:
    state = build_three_members(**changed)
    return state, evaluation.evaluate_health(state, LIMITS)


def observe_groups(*leaders: int) -> tuple[Observation, Health]:
    """Return the observation and health of three members with one raft group for each given leader."""
    state = build_cluster_observation(
        build_observed_member(
            i, {f"g{n}": build_raft_group_view(i, leader) for n, leader in enumerate(leaders)}
        )
        for i in (1, 2, 3)
    )
    return state, evaluation.evaluate_health(state, LIMITS)


def get_ordinal_or_code(choice: Member | Reason) -> int | str:
    return choice.ordinal if isinstance(choice, Member) else choice.code


# Cluster problems that block a backup


@pytest.mark.parametrize("name", HEALTHY_RECORDINGS)
def test_healthy_cluster_has_no_backup_blockers(name: str) -> None:
    assert (
        commit_index.list_backup_blockers(evaluation.evaluate_health(load_recorded_observation(name), LIMITS))
        == ()
    )


BLOCKERS = {
    "1-first-alone": set(),
    "two-of-three-joined": set(),
    "two-of-three-quorum": set(),
    "leader-dead-3s": {"no_leader"},
    "leader-stopped-3s-leaders-split": {"no_leader"},
    "14-stopped-leader-continued": {"no_leader"},
    "follower-cannot-rejoin": set(),
    "half-left": {"membership_differs"},
    "half-joined": {"membership_differs"},
    "split-brain-empty-volume": {"split_brain"},
}


@pytest.mark.parametrize("name", [c[0] for c in UNHEALTHY_RECORDINGS])
def test_unhealthy_cluster_blocks_a_backup_only_for_leader_or_membership_problems(name: str) -> None:
    codes = {
        r.code
        for r in commit_index.list_backup_blockers(
            evaluation.evaluate_health(load_recorded_observation(name), LIMITS)
        )
    }
    blocking_codes = {code for code, rule in RULES.items() if rule.blocks_backup}
    assert BLOCKERS[name] <= codes <= blocking_codes and bool(codes) == bool(BLOCKERS[name]), codes


def test_backup_is_blocked_with_no_leader_when_no_member_responds() -> None:
    assert [
        r.code for r in commit_index.list_backup_blockers(observe_cluster(m1=None, m2=None, m3=None)[1])
    ] == ["no_leader"]


# Choosing the member to copy

# the record comparison by member; the default choice; the choice when member 1, 2 or 3 is requested
MISSING_RECORDS: list[tuple[str, dict[int, RecordComparison], int | str, list[int | str]]] = [
    ("one member is missing records", {3: RecordComparison(9, 2)}, 2, [1, 2, "content_missing"]),
    ("one member could not be compared", {3: RecordComparison(error="silent")}, 2, [1, 2, "content_unknown"]),
    (
        "both followers are missing records",
        {2: RecordComparison(9, 2), 3: RecordComparison(9, 4)},
        1,
        [1, "content_missing", "content_missing"],
    ),
    (
        "no member could be compared",
        {i: RecordComparison(error="silent") for i in (1, 2, 3)},
        "content_unknown",
        ["content_unknown"] * 3,
    ),
]


@pytest.mark.parametrize(
    "comparisons, expected, expected_if_requested",
    [c[1:] for c in MISSING_RECORDS],
    ids=[c[0] for c in MISSING_RECORDS],
)
def test_member_that_may_be_missing_records_is_not_chosen_as_the_copy_source(
    comparisons: dict[int, RecordComparison], expected: int | str, expected_if_requested: list[int | str]
) -> None:
    state = replace(
        build_three_members(),
        snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000),
        content_comparisons=comparisons,
    )
    health = evaluation.evaluate_health(state, LIMITS)
    assert get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS)) == expected
    assert [
        get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS, ordinal))
        for ordinal in (1, 2, 3)
    ] == expected_if_requested


CHOICE_CASES: list[tuple[str, dict[str, t.Any], int | str]] = [
    ("the highest follower", {}, 3),
    ("never a learner", {"m3": {"state": "Learner"}}, 2),
    ("never a member that the leader does not list as a voter", {"m1": {"voters": (frozenset({1, 2}),)}}, 2),
    (
        "never a member that lags too far",
        {"m3": {"applied": 0}, "m1": {"last_log": 400, "applied": 400}, "m2": {"applied": 400}},
        2,
    ),
    ("a member that lags within the limit", {"m3": {"applied": 1}}, 3),
    ("never a member with an unknown index", {"m3": {"applied": None}}, 2),
    ("never a member in an older term", {"m3": {"term": 4}}, 2),
    ("never a member that knows no leader", {"m3": {"leader": None}}, 2),
    ("never a member whose raft has stopped", {"m3": {"running": False}}, 2),
    ("never a member that does not respond", {"m3": None}, 2),
    ("the leader, if no follower qualifies", {"m2": None, "m3": {"state": "Learner"}}, 1),
    ("no member, if the commit index is unknown", {"m1": {"applied": None}}, "no_voter_fit"),
    ("no member, if there is no leader", {"m1": None}, "no_voter_fit"),
]


@pytest.mark.parametrize("changed, expected", [c[1:] for c in CHOICE_CASES], ids=[c[0] for c in CHOICE_CASES])
def test_copy_source_is_the_highest_caught_up_follower_or_else_the_leader(
    changed: dict[str, t.Any], expected: int | str
) -> None:
    state, health = observe_cluster(**changed)
    assert get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS)) == expected


@pytest.mark.parametrize(
    "terminating_ordinals, expected, expected_if_requested",
    [({3}, 2, 1), ({2, 3}, 1, 1), ({1, 2, 3}, "no_voter_fit", "voter_not_fit")],
)
def test_member_with_a_terminating_pvc_is_not_chosen_as_the_copy_source(
    terminating_ordinals: set[int], expected: int | str, expected_if_requested: int | str
) -> None:
    healthy = build_three_members()
    members = []
    for m in healthy.members:
        pvc = m.pvc and replace(m.pvc, terminating=m.ordinal in terminating_ordinals)
        members.append(replace(m, pvc=pvc))
    state = replace(healthy, members=tuple(members))
    health = evaluation.evaluate_health(state, LIMITS)
    assert get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS)) == expected
    assert get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS, 3)) == "voter_not_fit"
    assert (
        get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS, 1))
        == expected_if_requested
    )


def test_member_requested_as_the_copy_source_is_used_unless_it_is_a_learner_or_does_not_exist() -> None:
    state, health = observe_cluster(m3={"state": "Learner"})
    assert [
        get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS, ordinal))
        for ordinal in (1, 2, 3, 7)
    ] == [
        1,
        2,
        "voter_not_fit",
        "voter_not_fit",
    ]


@pytest.mark.parametrize(
    "leaders, expected", [((3, 3), 2), ((3, 2), 1), ((3, 2, 1), 3), ((3, 3, 2, 1), 2), ((1, 1, 3), 2)]
)
def test_member_that_leads_the_fewest_raft_groups_is_preferred_as_the_copy_source(
    leaders: tuple[int, ...], expected: int
) -> None:
    state, health = observe_groups(*leaders)
    assert get_ordinal_or_code(commit_index.choose_voter_to_copy(state, health, LIMITS)) == expected


UNCOPYABLE_CASES: list[tuple[str, dict[str, t.Any]]] = [
    ("no PVC", {"pvc": None}),
    ("an unbound PVC", {"pvc": replace(build_bound_pvc(3), phase="Pending")}),
    ("no pod", {"pod": None}),
]


@pytest.mark.parametrize("changed", [c[1] for c in UNCOPYABLE_CASES], ids=[c[0] for c in UNCOPYABLE_CASES])
def test_member_without_a_pod_or_a_bound_pvc_is_not_chosen_as_the_copy_source(
    changed: dict[str, t.Any],
) -> None:
    state = build_three_members()
    state = replace(state, members=(*state.members[:2], replace(state.members[2], **changed)))
    assert (
        get_ordinal_or_code(
            commit_index.choose_voter_to_copy(state, evaluation.evaluate_health(state, LIMITS), LIMITS)
        )
        == 2
    )


def test_member_with_a_terminating_pod_is_not_chosen_as_the_copy_source() -> None:
    state = build_three_members()
    last_member = state.members[2]
    assert last_member.pod
    state = replace(
        state,
        members=(*state.members[:2], replace(last_member, pod=replace(last_member.pod, terminating=True))),
    )
    assert (
        get_ordinal_or_code(
            commit_index.choose_voter_to_copy(state, evaluation.evaluate_health(state, LIMITS), LIMITS)
        )
        == 2
    )


VIEWS = st.fixed_dictionaries(
    {},
    optional={
        "state": st.sampled_from(["Leader", "Follower", "Learner", "Candidate", None]),
        "term": st.sampled_from([4, 5, 6, None]),
        "leader": st.sampled_from([1, 2, 3, None]),
        "last_log": st.sampled_from([0, 100, 300, None]),
        "applied": st.sampled_from([0, 100, 300, None]),
        "voters": st.sampled_from(
            [VOTERS, (frozenset({1, 2}),), (frozenset({1, 2, 3}), frozenset({1, 2})), ()]
        ),
        "running": st.booleans(),
        "quorum_ack_ms": st.sampled_from([3, 9000, None]),
    },
)
ANY_CLUSTER_VIEWS = st.fixed_dictionaries({name: st.one_of(st.none(), VIEWS) for name in ("m1", "m2", "m3")})


@given(ANY_CLUSTER_VIEWS, st.sampled_from([None, 1, 2, 3]))
def test_learner_or_lagging_voter_is_never_chosen_as_the_copy_source(
    changed: dict[str, t.Any], requested_ordinal: int | None
) -> None:
    state, health = observe_cluster(**changed)
    choice = commit_index.choose_voter_to_copy(state, health, LIMITS, requested_ordinal)
    if isinstance(choice, Reason):
        return
    assert requested_ordinal in (None, choice.ordinal)
    leader_view = evaluation.get_leader_status_by_group(state, health)["g"]
    chosen_view = (choice.raft or {})["g"]
    assert (
        chosen_view.state in ("Leader", "Follower")
        and choice.id in leader_view.voters[-1]
        and chosen_view.running
    )
    assert (chosen_view.leader, chosen_view.term) == (leader_view.id, leader_view.term)
    assert (
        chosen_view.applied is not None
        and leader_view.last_log is not None
        and leader_view.last_log - chosen_view.applied <= LIMITS.max_lag
    )
    eligible = [
        m
        for m in state.members
        if isinstance(commit_index.choose_voter_to_copy(state, health, LIMITS, m.ordinal), Member)
    ]
    if requested_ordinal is None and any(m.id != leader_view.id for m in eligible):
        assert choice.id != leader_view.id and choice.ordinal == max(
            m.ordinal for m in eligible if m.id != leader_view.id
        )


# The commit index at backup start


def test_commit_index_of_each_raft_group_is_the_leaders_applied_index() -> None:
    assert commit_index.read_commit_indexes(
        *observe_cluster(m1={"applied": 90, "last_log": 95}, m2={"applied": 80})
    ) == {"g": 90}
    assert commit_index.read_commit_indexes(*observe_groups(1, 2)) == {"g0": 100, "g1": 100}


@pytest.mark.parametrize("applied, lagging_groups", [(100, []), (99, ["g"]), (101, []), (None, ["g"])])
def test_member_is_lagging_until_it_has_applied_the_commit_index(
    applied: int | None, lagging_groups: list[str]
) -> None:
    state, _health = observe_cluster(m2={"applied": applied})
    assert [r.group for r in commit_index.list_lagging_groups(state.members[1], {"g": 100})] == lagging_groups


def test_unresponsive_member_is_lagging_in_every_raft_group() -> None:
    state, _health = observe_cluster(m2=None)
    assert [
        (r.code, r.group) for r in commit_index.list_lagging_groups(state.members[1], {"g": 0, "h": 0})
    ] == [
        ("fence_not_reached", "g"),
        ("fence_not_reached", "h"),
    ]


# Raft changes during the copy


def build_views_with_leader(leader: int, **fields: t.Any) -> Views:
    """Return overrides that give every member's raft view this leader and the other given fields."""
    return {
        f"m{i}": {
            "leader": leader,
            "state": "Leader" if i == leader else "Follower",
            "quorum_ack_ms": 3 if i == leader else None,
            **fields,
        }
        for i in (1, 2, 3)
    }


RAFT_CHANGE_CASES: list[tuple[str, Views, tuple[object, ...]]] = [
    ("nothing has changed", {}, ()),
    ("writes continued", build_views_with_leader(1, applied=900, last_log=900), ()),
    ("a follower stopped responding", {"m3": t.cast("dict[str, t.Any]", None)}, ()),
    ("a follower lags", {"m3": {"applied": 1}}, ()),
    ("a new leader", build_views_with_leader(2, term=6), ("leader", 1, 2)),
    ("a new leader in the same term", build_views_with_leader(2), ("leader", 1, 2)),
    ("the same leader in a new term", build_views_with_leader(1, term=6), ("term", 5, 6)),
    (
        "a voter has left",
        build_views_with_leader(1, voters=(frozenset({1, 2}),)),
        ("voters", [[1, 2, 3]], [[1, 2]]),
    ),
    (
        "voters are changing",
        build_views_with_leader(1, voters=(*VOTERS, frozenset({1, 2}))),
        ("voters", [[1, 2, 3]], [[1, 2, 3], [1, 2]]),
    ),
    ("the leader is down", {"m1": t.cast("dict[str, t.Any]", None)}, ("g",)),
]


@pytest.mark.parametrize(
    "changed, mentioned", [c[1:] for c in RAFT_CHANGE_CASES], ids=[c[0] for c in RAFT_CHANGE_CASES]
)
def test_change_of_leader_term_or_voters_invalidates_a_volume_copy(
    changed: Views, mentioned: tuple[object, ...]
) -> None:
    reasons = commit_index.list_raft_changes_during_copy(observe_cluster(), observe_cluster(**changed))
    assert [reason.code for reason in reasons[:1]] == (["bracket_broken"] if mentioned else [])
    assert not mentioned or mentions(reasons[0].message, *mentioned)


@given(ANY_CLUSTER_VIEWS, ANY_CLUSTER_VIEWS)
def test_volume_copy_is_valid_only_if_leader_term_and_voters_are_the_same_before_and_after(
    views_before: Views, views_after: Views
) -> None:
    before, after = observe_cluster(**views_before), observe_cluster(**views_after)

    def summarize(views: Mapping[str, RaftGroupView]) -> dict[str, t.Any]:
        return {name: (v.id, v.term, v.voters) for name, v in views.items()}

    if not commit_index.list_raft_changes_during_copy(before, after):
        a, b = (
            summarize(evaluation.get_leader_status_by_group(*before)),
            summarize(evaluation.get_leader_status_by_group(*after)),
        )
        assert all(b.get(name) == summary for name, summary in a.items())
        assert not commit_index.list_backup_blockers(after[1])


def test_leader_change_during_a_copy_is_reported_for_the_affected_raft_group() -> None:
    reasons = commit_index.list_raft_changes_during_copy(observe_groups(1, 2, 3), observe_groups(1, 2, 1))
    assert [r.group for r in reasons] == ["g2"]


# Raft state in the manifest


def test_raft_group_description_has_leader_indexes_and_members_and_is_json_serializable() -> None:
    description = commit_index.describe_raft_groups(*observe_cluster(m2={"applied": 90}, m3=None))
    assert json.loads(json.dumps(description)) == description
    group = description["g"]
    assert (group["leader"], group["term"], group["committed"], group["last_log"], group["voters"]) == (
        1,
        5,
        100,
        100,
        [[1, 2, 3]],
    )
    assert group["nodes"] == {"1": "a", "2": "b", "3": "c"}
    assert (
        group["members"]["2"] == {"applied": 90, "last_log": 100, "state": "Follower"}
        and "3" not in group["members"]
    )


@pytest.mark.parametrize("purged, expected_groups", [(None, []), (1000, []), (2000, ["g"])])
def test_live_copy_is_inconsistent_when_the_server_discards_its_raft_log_on_opening(
    purged: int | None, expected_groups: list[str]
) -> None:
    opened = {"g": replace(build_raft_group_view(1, 1), snapshot=2000, purged=purged)}
    assert [
        reason.group
        for reason in commit_index.find_logs_older_than_records(
            opened, RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000)
        )
    ] == expected_groups
