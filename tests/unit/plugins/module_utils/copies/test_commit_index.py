# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which voter is copied, what is in its copy at least, and what breaks the bracket around it."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    evaluation as cluster_verdict,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Health,
    Member,
    Observation,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import commit_index
from ansible_collections.robustmq.placement_center.plugins.module_utils.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.messages import mentions

from ..cluster.test_evaluation import BROKEN, LIMITS, WHOLE, claim, member, observation, recorded, three, view

Views = dict[str, dict[str, t.Any]]
VOTERS = (frozenset({1, 2, 3}),)


def look(**changed: t.Any) -> tuple[Observation, Health]:
    seen = three(**changed)
    return seen, cluster_verdict.evaluate_health(seen, LIMITS)


def groups(*leaders: int) -> tuple[Observation, Health]:
    """Three members of as many groups as leaders are named."""
    seen = observation(
        member(i, {f"g{n}": view(i, leader) for n, leader in enumerate(leaders)}) for i in (1, 2, 3)
    )
    return seen, cluster_verdict.evaluate_health(seen, LIMITS)


def chosen(found: Member | Reason) -> int | str:
    return found.ordinal if isinstance(found, Member) else found.code


# What keeps any copy from being whole


@pytest.mark.parametrize("name", WHOLE)
def test_nothing_speaks_against_a_copy_of_a_whole_cluster(name: str) -> None:
    assert commit_index.list_backup_blockers(cluster_verdict.evaluate_health(recorded(name), LIMITS)) == ()


BARS = {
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


@pytest.mark.parametrize("name", [c[0] for c in BROKEN])
def test_what_bars_a_copy_of_a_broken_cluster(name: str) -> None:
    found = {
        r.code
        for r in commit_index.list_backup_blockers(cluster_verdict.evaluate_health(recorded(name), LIMITS))
    }
    barring = {code for code, rule in RULES.items() if rule.blocks_backup}
    assert BARS[name] <= found <= barring and bool(found) == bool(BARS[name]), found


def test_a_cluster_that_nobody_could_ask_bars() -> None:
    assert [r.code for r in commit_index.list_backup_blockers(look(m1=None, m2=None, m3=None)[1])] == [
        "no_leader"
    ]


# Whom to copy

# what is found on each member; who is copied, and who if members 1, 2, 3 are asked for
MISSING_RECORDS: list[tuple[str, dict[int, RecordComparison], int | str, list[int | str]]] = [
    ("one lacks records", {3: RecordComparison(9, 2)}, 2, [1, 2, "content_missing"]),
    ("one could not be compared", {3: RecordComparison(error="silent")}, 2, [1, 2, "content_unknown"]),
    (
        "all but the leader lack records",
        {2: RecordComparison(9, 2), 3: RecordComparison(9, 4)},
        1,
        [1, "content_missing", "content_missing"],
    ),
    (
        "nobody is known to hold everything",
        {i: RecordComparison(error="silent") for i in (1, 2, 3)},
        "content_unknown",
        ["content_unknown"] * 3,
    ),
]


@pytest.mark.parametrize(
    "found, wanted, asked", [c[1:] for c in MISSING_RECORDS], ids=[c[0] for c in MISSING_RECORDS]
)
def test_no_copy_is_made_of_a_member_that_may_lack_records(
    found: dict[int, RecordComparison], wanted: int | str, asked: list[int | str]
) -> None:
    seen = replace(
        three(), snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000), content_comparisons=found
    )
    verdict = cluster_verdict.evaluate_health(seen, LIMITS)
    assert chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS)) == wanted
    assert [
        chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS, ordinal)) for ordinal in (1, 2, 3)
    ] == asked


CHOICE: list[tuple[str, dict[str, t.Any], int | str]] = [
    ("the highest follower", {}, 3),
    ("a learner never", {"m3": {"state": "Learner"}}, 2),
    ("one that the leader does not count as a voter", {"m1": {"voters": (frozenset({1, 2}),)}}, 2),
    (
        "one that lags too far never",
        {"m3": {"applied": 0}, "m1": {"last_log": 400, "applied": 400}, "m2": {"applied": 400}},
        2,
    ),
    ("one that lags within the limit", {"m3": {"applied": 1}}, 3),
    ("one whose index is unknown never", {"m3": {"applied": None}}, 2),
    ("one of an older term never", {"m3": {"term": 4}}, 2),
    ("one that names nobody never", {"m3": {"leader": None}}, 2),
    ("one whose raft has stopped never", {"m3": {"running": False}}, 2),
    ("one that is silent never", {"m3": None}, 2),
    ("the leader, if it alone is fit", {"m2": None, "m3": {"state": "Learner"}}, 1),
    ("nobody, if what is committed is unknown", {"m1": {"applied": None}}, "no_voter_fit"),
    ("nobody, without a leader", {"m1": None}, "no_voter_fit"),
]


@pytest.mark.parametrize("changed, wanted", [c[1:] for c in CHOICE], ids=[c[0] for c in CHOICE])
def test_whom_to_copy(changed: dict[str, t.Any], wanted: int | str) -> None:
    seen, verdict = look(**changed)
    assert chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS)) == wanted


@pytest.mark.parametrize(
    "going, wanted, asked",
    [({3}, 2, 1), ({2, 3}, 1, 1), ({1, 2, 3}, "no_voter_fit", "voter_not_fit")],
)
def test_nothing_is_copied_of_a_claim_that_somebody_has_deleted(
    going: set[int], wanted: int | str, asked: int | str
) -> None:
    whole = three()
    members = []
    for m in whole.members:
        claim = m.pvc and replace(m.pvc, terminating=m.ordinal in going)
        members.append(replace(m, pvc=claim))
    seen = replace(whole, members=tuple(members))
    verdict = cluster_verdict.evaluate_health(seen, LIMITS)
    assert chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS)) == wanted
    assert chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS, 3)) == "voter_not_fit"
    assert chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS, 1)) == asked


def test_one_that_is_asked_for_is_taken_only_if_it_is_fit() -> None:
    seen, verdict = look(m3={"state": "Learner"})
    assert [
        chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS, wanted)) for wanted in (1, 2, 3, 7)
    ] == [
        1,
        2,
        "voter_not_fit",
        "voter_not_fit",
    ]


@pytest.mark.parametrize(
    "leaders, wanted", [((3, 3), 2), ((3, 2), 1), ((3, 2, 1), 3), ((3, 3, 2, 1), 2), ((1, 1, 3), 2)]
)
def test_one_that_leads_nothing_is_rather_taken(leaders: tuple[int, ...], wanted: int) -> None:
    seen, verdict = groups(*leaders)
    assert chosen(commit_index.choose_voter_to_copy(seen, verdict, LIMITS)) == wanted


CLAIMS: list[tuple[str, dict[str, t.Any]]] = [
    ("no claim", {"pvc": None}),
    ("a claim that is not bound", {"pvc": replace(claim(3), phase="Pending")}),
    ("no pod", {"pod": None}),
]


@pytest.mark.parametrize("changed", [c[1] for c in CLAIMS], ids=[c[0] for c in CLAIMS])
def test_a_member_without_a_volume_of_its_own_cannot_be_copied(changed: dict[str, t.Any]) -> None:
    seen = three()
    seen = replace(seen, members=(*seen.members[:2], replace(seen.members[2], **changed)))
    assert (
        chosen(commit_index.choose_voter_to_copy(seen, cluster_verdict.evaluate_health(seen, LIMITS), LIMITS))
        == 2
    )


def test_a_member_that_stops_is_not_copied() -> None:
    seen = three()
    going = seen.members[2]
    assert going.pod
    seen = replace(
        seen, members=(*seen.members[:2], replace(going, pod=replace(going.pod, terminating=True)))
    )
    assert (
        chosen(commit_index.choose_voter_to_copy(seen, cluster_verdict.evaluate_health(seen, LIMITS), LIMITS))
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
ANY = st.fixed_dictionaries({name: st.one_of(st.none(), VIEWS) for name in ("m1", "m2", "m3")})


@given(ANY, st.sampled_from([None, 1, 2, 3]))
def test_no_learner_and_no_lagging_voter_is_ever_chosen(
    changed: dict[str, t.Any], wanted: int | None
) -> None:
    seen, verdict = look(**changed)
    found = commit_index.choose_voter_to_copy(seen, verdict, LIMITS, wanted)
    if isinstance(found, Reason):
        return
    assert wanted in (None, found.ordinal)
    lead = cluster_verdict.get_leader_status_by_group(seen, verdict)["g"]
    mine = (found.raft or {})["g"]
    assert mine.state in ("Leader", "Follower") and found.id in lead.voters[-1] and mine.running
    assert (mine.leader, mine.term) == (lead.id, lead.term)
    assert (
        mine.applied is not None
        and lead.last_log is not None
        and lead.last_log - mine.applied <= LIMITS.max_lag
    )
    spare = [
        m
        for m in seen.members
        if isinstance(commit_index.choose_voter_to_copy(seen, verdict, LIMITS, m.ordinal), Member)
    ]
    if wanted is None and any(m.id != lead.id for m in spare):
        assert found.id != lead.id and found.ordinal == max(m.ordinal for m in spare if m.id != lead.id)


# The fence


def test_the_fence_is_what_the_leaders_have_applied() -> None:
    assert commit_index.read_commit_indexes(
        *look(m1={"applied": 90, "last_log": 95}, m2={"applied": 80})
    ) == {"g": 90}
    assert commit_index.read_commit_indexes(*groups(1, 2)) == {"g0": 100, "g1": 100}


@pytest.mark.parametrize("applied, short", [(100, []), (99, ["g"]), (101, []), (None, ["g"])])
def test_a_member_is_short_of_the_fence_until_it_has_applied_it(
    applied: int | None, short: list[str]
) -> None:
    seen, _verdict_of_it = look(m2={"applied": applied})
    assert [r.group for r in commit_index.list_lagging_groups(seen.members[1], {"g": 100})] == short


def test_a_member_that_says_nothing_is_short_of_every_fence() -> None:
    seen, _verdict_of_it = look(m2=None)
    assert [
        (r.code, r.group) for r in commit_index.list_lagging_groups(seen.members[1], {"g": 0, "h": 0})
    ] == [
        ("fence_not_reached", "g"),
        ("fence_not_reached", "h"),
    ]


# The bracket


def shifted(leader: int, **other: t.Any) -> Views:
    """Every member's view, under another leader or in another way."""
    return {
        f"m{i}": {
            "leader": leader,
            "state": "Leader" if i == leader else "Follower",
            "quorum_ack_ms": 3 if i == leader else None,
            **other,
        }
        for i in (1, 2, 3)
    }


BRACKET: list[tuple[str, Views, tuple[object, ...]]] = [
    ("nothing has changed", {}, ()),
    ("writes have gone on", shifted(1, applied=900, last_log=900), ()),
    ("a follower is silent now", {"m3": t.cast("dict[str, t.Any]", None)}, ()),
    ("a follower has fallen behind", {"m3": {"applied": 1}}, ()),
    ("another leads", shifted(2, term=6), ("leader", 1, 2)),
    ("another leads in the same term", shifted(2), ("leader", 1, 2)),
    ("the same leads in a new term", shifted(1, term=6), ("term", 5, 6)),
    ("a voter has left", shifted(1, voters=(frozenset({1, 2}),)), ("voters", [[1, 2, 3]], [[1, 2]])),
    (
        "voters are changing",
        shifted(1, voters=(*VOTERS, frozenset({1, 2}))),
        ("voters", [[1, 2, 3]], [[1, 2, 3], [1, 2]]),
    ),
    ("nobody leads now", {"m1": t.cast("dict[str, t.Any]", None)}, ("g",)),
]


@pytest.mark.parametrize("changed, facts", [c[1:] for c in BRACKET], ids=[c[0] for c in BRACKET])
def test_what_breaks_the_bracket(changed: Views, facts: tuple[object, ...]) -> None:
    found = commit_index.list_raft_changes_during_copy(look(), look(**changed))
    assert [reason.code for reason in found[:1]] == (["bracket_broken"] if facts else [])
    assert not facts or mentions(found[0].message, *facts)


@given(ANY, ANY)
def test_two_looks_make_a_bracket_only_if_leader_term_and_voters_agree(one: Views, two: Views) -> None:
    before, after = look(**one), look(**two)

    def told(views: t.Mapping[str, RaftGroupView]) -> dict[str, t.Any]:
        return {name: (v.id, v.term, v.voters) for name, v in views.items()}

    if not commit_index.list_raft_changes_during_copy(before, after):
        a, b = (
            told(cluster_verdict.get_leader_status_by_group(*before)),
            told(cluster_verdict.get_leader_status_by_group(*after)),
        )
        assert all(b.get(name) == facts for name, facts in a.items())
        assert not commit_index.list_backup_blockers(after[1])


def test_every_group_is_bracketed() -> None:
    found = commit_index.list_raft_changes_during_copy(groups(1, 2, 3), groups(1, 2, 1))
    assert [r.group for r in found] == ["g2"]


# What a manifest tells


def test_the_facts_of_every_group_can_be_written_down() -> None:
    told = commit_index.describe_raft_groups(*look(m2={"applied": 90}, m3=None))
    assert json.loads(json.dumps(told)) == told
    group = told["g"]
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


@pytest.mark.parametrize("purged, groups", [(None, []), (1000, []), (2000, ["g"])])
def test_a_live_copy_whose_log_was_discarded_on_opening_is_torn(
    purged: int | None, groups: list[str]
) -> None:
    opened = {"g": replace(view(1, 1), snapshot=2000, purged=purged)}
    assert [
        reason.group
        for reason in commit_index.find_logs_older_than_records(
            opened, RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000)
        )
    ] == groups
