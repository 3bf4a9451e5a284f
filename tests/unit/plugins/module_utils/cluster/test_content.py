# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What members hold counts, whatever raft's numbers say."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    content,
    evaluation,
    report,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import HealthLimits
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_COMPLETE,
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)

from tests.messages import are_distinct, mentions

from .test_evaluation import member, observation, recorded

SAME = {1: RecordComparison(100), 2: RecordComparison(100), 3: RecordComparison(100)}
WINDOW = 1000


def view(i: int, **facts: t.Any) -> RaftGroupView:
    """A member of three, led by 1, whose log has been cut."""
    leads = i == 1
    whole = RaftGroupView(
        id=i,
        state="Leader" if leads else "Follower",
        term=2,
        leader=1,
        last_log=5000,
        applied=5000,
        voters=(frozenset({1, 2, 3}),),
        nodes={},
        quorum_ack_ms=5 if leads else None,
        running=True,
        purged=3900,
        snapshot=4900,
    )
    return dataclasses.replace(whole, **facts)


def three(carry: str, found: t.Mapping[int, RecordComparison] | None, **third: t.Any) -> Observation:
    """Three members, the last of which differs."""
    members = [member(i, {"metadata_0": view(i, **(third if i == 3 else {}))}) for i in (1, 2, 3)]
    return dataclasses.replace(
        observation(members), snapshot_behavior=RaftSnapshotBehavior(carry, WINDOW), content_comparisons=found
    )


# carry, what was found, what is special about member 3; codes in a gate, codes of a status
JUDGED = [
    ("all hold the same", SNAPSHOT_EMPTY, SAME, {}, {}, {}),
    (
        "one lacks records",
        SNAPSHOT_EMPTY,
        {**SAME, 3: RecordComparison(100, 7)},
        {},
        {"content_missing": 3},
        {"content_missing": 3},
    ),
    (
        "the leader lacks what all others hold",
        SNAPSHOT_EMPTY,
        {**SAME, 1: RecordComparison(107, 7)},
        {},
        {"content_missing": 1},
        {"content_missing": 1},
    ),
    (
        "one holds what was deleted",
        SNAPSHOT_KEEPS_DELETED,
        {**SAME, 2: RecordComparison(100, 0, 9)},
        {},
        {"content_surplus": 2},
        {"content_surplus": 2},
    ),
    (
        "one has a record as it was before",
        SNAPSHOT_EMPTY,
        {**SAME, 3: RecordComparison(100, stale=1)},
        {},
        {"content_stale": 3},
        {"content_stale": 3},
    ),
    (
        "one lists nothing: unknown is no proof",
        SNAPSHOT_EMPTY,
        {**SAME, 3: RecordComparison(error="HTTP 500")},
        {},
        {"content_unknown": 3},
        {},
    ),
    (
        "one was filled by a snapshot that brings nothing, though all that is listed is there",
        SNAPSHOT_EMPTY,
        SAME,
        {"purged": 4900},
        {"filled_by_snapshot": 3},
        {},
    ),
    (
        "one was filled by a snapshot that brings all but deletions",
        SNAPSHOT_KEEPS_DELETED,
        SAME,
        {"purged": 4900},
        {},
        {},
    ),
    ("one was filled by a snapshot that is complete", SNAPSHOT_COMPLETE, None, {"purged": 4900}, {}, {}),
]


@pytest.mark.parametrize(
    "carry, found, third, gate, status", [case[1:] for case in JUDGED], ids=[case[0] for case in JUDGED]
)
def test_what_members_hold_is_judged(
    carry: str,
    found: t.Mapping[int, RecordComparison] | None,
    third: dict[str, t.Any],
    gate: dict[str, int],
    status: dict[str, int],
) -> None:
    seen = three(carry, found, **third)
    closed = evaluation.evaluate_health(seen, HealthLimits())
    assert {r.code: r.member for r in closed.reasons} == gate and closed.healthy == (not gate)
    told = evaluation.evaluate_health(seen, HealthLimits(require_verified_content=False))
    assert {r.code: r.member for r in told.reasons} == status
    assert {r.code for r in told.concerns} == gate.keys() - status.keys()


def test_nobody_relies_on_a_member_that_lacks_records() -> None:
    judged = evaluation.evaluate_health(
        three(SNAPSHOT_EMPTY, {**SAME, 3: RecordComparison(100, 7)}), HealthLimits()
    )
    assert [r.ordinal for r in judged.restart_safety if r.is_safe] == [3], (
        "without 1 or 2 only one whole member is left"
    )


def pods(found: content.ComparableMembers | None) -> list[int]:
    return [m.ordinal for m in found.members] if found else []


COMPARABLE = [
    ("all follow one leader", three(SNAPSHOT_EMPTY, None), [1, 2, 3]),
    ("one is further behind than the log reaches", three(SNAPSHOT_EMPTY, None, applied=3999), [1, 2]),
    ("one follows nobody", three(SNAPSHOT_EMPTY, None, leader=None), [1, 2]),
    ("two lead", three(SNAPSHOT_EMPTY, None, state="Leader"), []),
    ("the logs of a young cluster reach back to their beginning", recorded("whole"), []),
    ("recorded: one lacks 2123 of 2511 values", recorded("incomplete-follower"), [1, 2, 3]),
]


@pytest.mark.parametrize("seen, wanted", [c[1:] for c in COMPARABLE], ids=[c[0] for c in COMPARABLE])
def test_members_are_compared_that_follow_one_leader_closely(seen: Observation, wanted: list[int]) -> None:
    found = content.find_comparable_members(
        seen.members, "metadata_0", RaftSnapshotBehavior(SNAPSHOT_EMPTY, WINDOW)
    )
    assert pods(found) == wanted


@pytest.mark.parametrize("terminating, wanted", [("Leader", 0), ("Follower", 2)])
def test_followers_are_not_compared_with_a_terminating_leader(terminating: str, wanted: int) -> None:
    members = list(three(SNAPSHOT_EMPTY, None).members)
    at = [m.raft["metadata_0"].state for m in members].index(terminating)
    members[at] = dataclasses.replace(members[at], pod=dataclasses.replace(members[at].pod, terminating=True))
    assert (
        len(
            pods(
                content.find_comparable_members(
                    members, "metadata_0", RaftSnapshotBehavior(SNAPSHOT_EMPTY, WINDOW)
                )
            )
        )
        == wanted
    )


def test_a_young_cluster_is_compared_where_that_is_asked_for() -> None:
    found = content.find_comparable_members(
        recorded("whole").members, "metadata_0", RaftSnapshotBehavior(), force=True
    )
    assert pods(found) == [1, 2, 3]


# purged and snapshot as v0.4.11 tells them
FILLED = [
    ("it makes its own", 1959, 2959, False),
    ("it was just given one", 2959, 2959, True),
    ("it has made some since", 2959, 3859, True),
    ("it has made so many that nothing shows it", 2959, 3959, False),
    ("it has made none", None, None, False),
    ("its log is whole", None, 900, False),
]


@pytest.mark.parametrize("purged, snapshot, filled", [c[1:] for c in FILLED], ids=[c[0] for c in FILLED])
def test_a_member_that_was_given_a_snapshot_has_no_log_before_it(
    purged: int | None, snapshot: int | None, filled: bool
) -> None:
    assert (
        content.has_installed_leader_snapshot(
            view(3, purged=purged, snapshot=snapshot), RaftSnapshotBehavior(SNAPSHOT_EMPTY, WINDOW)
        )
        == filled
    )


STANDS = {"last_log": 4500, "applied": 4500}
# carry, what member 3 says, whether it is told
HELD_UP = [
    (
        "it stands where a snapshot ends",
        SNAPSHOT_KEEPS_DELETED,
        {**STANDS, "snapshot": 4500, "purged": 4500},
        True,
    ),
    (
        "its leader's log no longer has what comes next",
        SNAPSHOT_KEEPS_DELETED,
        {"last_log": 3000, "applied": 3000, "snapshot": None, "purged": None},
        True,
    ),
    ("the log brings it on", SNAPSHOT_KEEPS_DELETED, {**STANDS, "snapshot": 3900, "purged": 2900}, False),
    (
        "it has just made a snapshot of its own",
        SNAPSHOT_KEEPS_DELETED,
        {"snapshot": 5000, "purged": 4000},
        False,
    ),
    ("it hears no leader", SNAPSHOT_KEEPS_DELETED, {**STANDS, "snapshot": 4500, "leader": None}, False),
    ("snapshots end on this server", SNAPSHOT_EMPTY, {**STANDS, "snapshot": 4500, "purged": 4500}, False),
]


@pytest.mark.parametrize("carry, third, waits", [c[1:] for c in HELD_UP], ids=[c[0] for c in HELD_UP])
def test_who_waits_for_a_snapshot_that_may_never_end_is_named(
    carry: str, third: dict[str, t.Any], waits: bool
) -> None:
    judged = evaluation.evaluate_health(three(carry, SAME, **third), HealthLimits())
    found = [r.member for r in judged.reasons if r.code == "snapshot_unfinished"]
    assert found == ([3] if waits else [])


def test_a_surplus_is_told_beside_whom_it_was_compared_with() -> None:
    messages = []
    for odd in (1, 3):  # the leader is compared with the others, a follower with the leader
        seen = dataclasses.replace(
            three(SNAPSHOT_KEEPS_DELETED, {**SAME, odd: RecordComparison(100, 0, 9)}), profile="contract"
        )
        (told,) = content.find_record_differences(seen)
        assert (told.code, told.member) == ("content_surplus", odd) and mentions(told.message, f"pc-{odd}", 9)
        messages.append(told.message.replace(f"pc-{odd}", ""))
    assert are_distinct(*messages)


def test_a_process_that_was_filled_is_another_to_compare() -> None:
    before, after = (three(SNAPSHOT_EMPTY, None, purged=purged).members[2] for purged in (3900, 4900))
    snapshots = RaftSnapshotBehavior(SNAPSHOT_EMPTY, WINDOW)
    assert content.build_comparison_cache_key(before, snapshots) != content.build_comparison_cache_key(
        after, snapshots
    )
    assert content.build_comparison_cache_key(before, snapshots) == content.build_comparison_cache_key(
        _later(before), snapshots
    )


def _later(m: Member) -> Member:
    """The same process after some more writes."""
    raft = {
        name: dataclasses.replace(each, last_log=5300, applied=5300) for name, each in (m.raft or {}).items()
    }
    return dataclasses.replace(m, raft=raft)


NOTHING = dict.fromkeys((1, 2, 3), RecordComparison())
ALONE = {i: view(i, state="Leader", leader=i, voters=(frozenset({i}),), purged=None) for i in (1, 2, 3)}
# the members' raft, what they hold, the code of it
FOUNDED = [
    ("each has founded one, and none holds anything", ALONE, NOTHING, "founded_apart"),
    ("one holds a record", ALONE, {**NOTHING, 2: RecordComparison(1)}, "split_brain"),
    ("one cannot be asked", ALONE, {**NOTHING, 2: RecordComparison(error="no")}, "split_brain"),
    ("nobody was asked", ALONE, None, "split_brain"),
    (
        "two know each other",
        {**ALONE, 2: view(2, state="Leader", leader=2, voters=(frozenset({2, 3}),), purged=None)},
        NOTHING,
        "split_brain",
    ),
]


@pytest.mark.parametrize("raft, found, code", [c[1:] for c in FOUNDED], ids=[c[0] for c in FOUNDED])
def test_clusters_that_hold_nothing_may_be_founded_anew(
    raft: t.Mapping[int, RaftGroupView], found: t.Mapping[int, RecordComparison] | None, code: str
) -> None:
    members = [member(i, {"metadata_0": one}) for i, one in raft.items()]
    seen = dataclasses.replace(observation(members), content_comparisons=found)
    judged = evaluation.evaluate_health(seen, HealthLimits())
    codes = {r.code for r in judged.reasons}
    assert judged.reasons[0].code == code and codes & {"founded_apart", "split_brain"} == {code}
    assert not any(restart.is_safe for restart in judged.restart_safety)


def test_who_does_not_answer_may_belong_to_another() -> None:
    members = [member(i, {"g": one} if i < 3 else None) for i, one in ALONE.items()]
    assert not content.is_each_member_its_own_cluster(
        members, "g"
    ) and not content.is_each_member_its_own_cluster(members[:1], "g")
    assert content.is_each_member_its_own_cluster(members[:2], "g")


YOUNG = {"purged": None, "snapshot": None}
COLUMN = [
    ("compared", SAME, {}, ["same"] * 3),
    ("one lacks records", {**SAME, 3: RecordComparison(100, 2776)}, {}, ["same", "same", "-2,776"]),
    ("nobody was compared", None, {}, ["?"] * 3),
    ("nobody had to be: the logs are whole", None, YOUNG, ["same"] * 3),
    ("one has yet to apply some of it", None, {**YOUNG, "applied": 4000}, ["same", "same", "?"]),
]


@pytest.mark.parametrize("found, third, cells", [c[1:] for c in COLUMN], ids=[c[0] for c in COLUMN])
def test_a_column_says_how_members_differ(
    found: t.Mapping[int, RecordComparison] | None, third: dict[str, t.Any], cells: list[str]
) -> None:
    logs = YOUNG if "purged" in third else {}
    members = [member(i, {"metadata_0": view(i, **(third if i == 3 else logs))}) for i in (1, 2, 3)]
    seen = dataclasses.replace(
        observation(members),
        snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, WINDOW),
        content_comparisons=found,
    )
    _said, heading, *rows = [
        line["text"]
        for line in report.build_status_screen(seen, evaluation.evaluate_health(seen, HealthLimits()))
    ]
    start = heading.index("CONTENT")
    assert [row[start:].split()[0] for row in rows[:3]] == cells


WHERE = {
    "k": ["metadata_0", "'k'"],
    "akz": ["metadata_0", "'a'", "'z'"],
    "/k": ["'/'", "'k'"],
}


@pytest.mark.parametrize("initials", WHERE)
def test_what_is_missing_is_told_with_its_group_and_keys(initials: str) -> None:
    seen = three(SNAPSHOT_EMPTY, {**SAME, 3: RecordComparison(100, 7, differing_key_prefixes=initials)})
    (reason,) = content.find_record_differences(dataclasses.replace(seen, profile="v0_4"))
    assert mentions(reason.message, "pc-3", 7, 100, *WHERE[initials])
    assert ("metadata_0" in reason.message) == ("metadata_0" in WHERE[initials])


def with_installs(seen: Observation, annotation: str) -> Observation:
    """Return the observation with this annotation, and with a PVC of its own for each member."""
    assert seen.sts is not None
    members = tuple(
        dataclasses.replace(m, pvc=m.pvc and dataclasses.replace(m.pvc, uid=f"pvc-{m.id}"))
        for m in seen.members
    )
    annotated = dataclasses.replace(seen.sts, annotations={content.SNAPSHOT_INSTALLS_ANNOTATION: annotation})
    return dataclasses.replace(seen, sts=annotated, members=members)


def test_a_recorded_snapshot_install_outlasts_the_metrics_and_ends_with_the_pvc() -> None:
    installed = three(SNAPSHOT_EMPTY, SAME, purged=4900)
    annotation = content.build_snapshot_installs_annotation(
        with_installs(installed, '{"replaced": ["data_0"]}')
    )
    assert annotation == '{"pvc-3": ["metadata_0"]}'
    assert content.build_snapshot_installs_annotation(with_installs(installed, annotation)) is None

    later = with_installs(three(SNAPSHOT_EMPTY, SAME), annotation)
    assert [r.code for r in content.find_members_with_unverified_records(later)] == ["filled_by_snapshot"]
    assert [content.has_all_records(m, later) for m in later.members] == [True, True, False]

    repaired = with_installs(three(SNAPSHOT_EMPTY, SAME), '{"replaced": ["metadata_0"]}')
    assert (
        not list(content.find_members_with_unverified_records(repaired))
        and content.build_snapshot_installs_annotation(repaired) is None
    )


@pytest.mark.parametrize(
    "carry, third",
    [(SNAPSHOT_EMPTY, {}), (SNAPSHOT_EMPTY, {"purged": 4950}), (SNAPSHOT_KEEPS_DELETED, {"purged": 4900})],
)
def test_only_the_install_of_an_empty_snapshot_is_recorded(carry: str, third: dict[str, int]) -> None:
    assert content.build_snapshot_installs_annotation(with_installs(three(carry, SAME, **third), "")) is None


@pytest.mark.parametrize("annotation", ["", "[", "[]", '{"pvc-3": 1}', '{"pvc-3": [1, "\\u001b[2J"]}'])
def test_an_invalid_record_of_snapshot_installs_is_ignored(annotation: str) -> None:
    assert not list(
        content.find_members_with_unverified_records(with_installs(three(SNAPSHOT_EMPTY, SAME), annotation))
    )
