# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members' records affect health, even if the raft indexes look healthy."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Mapping

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import (
    content,
    evaluation,
    report,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import (
    ProbeResult,
    RaftGroupView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_COMPLETE,
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)

from tests.support.messages import are_distinct, mentions

from .test_evaluation import build_cluster_observation, build_observed_member, load_recorded_observation

EQUAL_RECORDS = {1: RecordComparison(100), 2: RecordComparison(100), 3: RecordComparison(100)}
LOG_WINDOW_ENTRIES = 1000


def build_purged_log_view(i: int, **overrides: t.Any) -> RaftGroupView:
    """Return the raft view of one of three members. Member 1 is the leader, and the log has been purged."""
    is_leader = i == 1
    healthy = RaftGroupView(
        id=i,
        state="Leader" if is_leader else "Follower",
        term=2,
        leader=1,
        last_log=5000,
        applied=5000,
        voters=(frozenset({1, 2, 3}),),
        nodes={},
        quorum_ack_ms=5 if is_leader else None,
        running=True,
        purged=3900,
        snapshot=4900,
    )
    return dataclasses.replace(healthy, **overrides)


def build_compared_members(
    snapshot_contents: str, comparisons: Mapping[int, RecordComparison] | None, **third: t.Any
) -> Observation:
    """Return an observation of three members. ``third`` overrides fields of the last member's raft view."""
    members = [
        build_observed_member(i, {"metadata_0": build_purged_log_view(i, **(third if i == 3 else {}))})
        for i in (1, 2, 3)
    ]
    return dataclasses.replace(
        build_cluster_observation(members),
        snapshot_behavior=RaftSnapshotBehavior(snapshot_contents, LOG_WINDOW_ENTRIES),
        content_comparisons=comparisons,
    )


# Case id, snapshot contents, comparisons, overrides for member 3,
# reason codes if verified content is required, reason codes if it is not (as in status).
HEALTH_CASES = [
    ("all members have the same records", SNAPSHOT_EMPTY, EQUAL_RECORDS, {}, {}, {}),
    (
        "a member is missing records",
        SNAPSHOT_EMPTY,
        {**EQUAL_RECORDS, 3: RecordComparison(100, 7)},
        {},
        {"content_missing": 3},
        {"content_missing": 3},
    ),
    (
        "the leader is missing records that all followers have",
        SNAPSHOT_EMPTY,
        {**EQUAL_RECORDS, 1: RecordComparison(107, 7)},
        {},
        {"content_missing": 1},
        {"content_missing": 1},
    ),
    (
        "a member has deleted records",
        SNAPSHOT_KEEPS_DELETED,
        {**EQUAL_RECORDS, 2: RecordComparison(100, 0, 9)},
        {},
        {"content_surplus": 2},
        {"content_surplus": 2},
    ),
    (
        "a member has an old version of a record",
        SNAPSHOT_EMPTY,
        {**EQUAL_RECORDS, 3: RecordComparison(100, stale=1)},
        {},
        {"content_stale": 3},
        {"content_stale": 3},
    ),
    (
        "a member cannot list its records",
        SNAPSHOT_EMPTY,
        {**EQUAL_RECORDS, 3: RecordComparison(error="HTTP 500")},
        {},
        {"content_unknown": 3},
        {},
    ),
    (
        "a member installed an empty snapshot, but has all listable records",
        SNAPSHOT_EMPTY,
        EQUAL_RECORDS,
        {"purged": 4900},
        {"filled_by_snapshot": 3},
        {},
    ),
    (
        "a member installed a snapshot that keeps deleted records",
        SNAPSHOT_KEEPS_DELETED,
        EQUAL_RECORDS,
        {"purged": 4900},
        {},
        {},
    ),
    ("a member installed a complete snapshot", SNAPSHOT_COMPLETE, None, {"purged": 4900}, {}, {}),
]


@pytest.mark.parametrize(
    "snapshot_contents, comparisons, third, strict_codes, status_codes",
    [case[1:] for case in HEALTH_CASES],
    ids=[case[0] for case in HEALTH_CASES],
)
def test_differing_records_always_fail_health_but_unverified_records_fail_only_the_strict_check(
    snapshot_contents: str,
    comparisons: Mapping[int, RecordComparison] | None,
    third: dict[str, t.Any],
    strict_codes: dict[str, int],
    status_codes: dict[str, int],
) -> None:
    state = build_compared_members(snapshot_contents, comparisons, **third)
    strict_health = evaluation.evaluate_health(state, HealthLimits())
    assert {r.code: r.member for r in strict_health.reasons} == strict_codes and strict_health.healthy == (
        not strict_codes
    )
    status_health = evaluation.evaluate_health(state, HealthLimits(require_verified_content=False))
    assert {r.code: r.member for r in status_health.reasons} == status_codes
    assert {r.code for r in status_health.concerns} == strict_codes.keys() - status_codes.keys()


def test_only_the_member_with_missing_records_is_safe_to_restart() -> None:
    health = evaluation.evaluate_health(
        build_compared_members(SNAPSHOT_EMPTY, {**EQUAL_RECORDS, 3: RecordComparison(100, 7)}), HealthLimits()
    )
    assert [r.ordinal for r in health.restart_safety if r.is_safe] == [3], (
        "without member 1 or 2, only one member with all records is left"
    )


def list_ordinals(comparable: content.ComparableMembers | None) -> list[int]:
    return [m.ordinal for m in comparable.members] if comparable else []


COMPARABLE_CASES = [
    ("all follow one leader", build_compared_members(SNAPSHOT_EMPTY, None), [1, 2, 3]),
    (
        "a member lags by more than the log window",
        build_compared_members(SNAPSHOT_EMPTY, None, applied=3999),
        [1, 2],
    ),
    ("a member has no leader", build_compared_members(SNAPSHOT_EMPTY, None, leader=None), [1, 2]),
    ("two leaders", build_compared_members(SNAPSHOT_EMPTY, None, state="Leader"), []),
    ("a new cluster with no purged log", load_recorded_observation("whole"), []),
    (
        "recorded: a member is missing 2123 of 2511 values",
        load_recorded_observation("incomplete-follower"),
        [1, 2, 3],
    ),
]


@pytest.mark.parametrize(
    "state, expected", [c[1:] for c in COMPARABLE_CASES], ids=[c[0] for c in COMPARABLE_CASES]
)
def test_record_comparison_includes_only_members_that_follow_the_single_leader_with_little_lag(
    state: Observation, expected: list[int]
) -> None:
    comparable = content.find_comparable_members(
        state.members, "metadata_0", RaftSnapshotBehavior(SNAPSHOT_EMPTY, LOG_WINDOW_ENTRIES)
    )
    assert list_ordinals(comparable) == expected


@pytest.mark.parametrize("terminating, expected", [("Leader", 0), ("Follower", 2)])
def test_followers_are_not_compared_with_a_terminating_leader(terminating: str, expected: int) -> None:
    members = list(build_compared_members(SNAPSHOT_EMPTY, None).members)
    index = [m.raft["metadata_0"].state for m in members].index(terminating)
    members[index] = dataclasses.replace(
        members[index], pod=dataclasses.replace(members[index].pod, terminating=True)
    )
    assert (
        len(
            list_ordinals(
                content.find_comparable_members(
                    members, "metadata_0", RaftSnapshotBehavior(SNAPSHOT_EMPTY, LOG_WINDOW_ENTRIES)
                )
            )
        )
        == expected
    )


def test_forced_record_comparison_includes_all_members_even_if_no_raft_log_was_purged() -> None:
    comparable = content.find_comparable_members(
        load_recorded_observation("whole").members, "metadata_0", RaftSnapshotBehavior(), force=True
    )
    assert list_ordinals(comparable) == [1, 2, 3]


# The purged and snapshot indexes as v0.4.11 reports them.
SNAPSHOT_INSTALL_CASES = [
    ("builds its own snapshots", 1959, 2959, False),
    ("just installed a snapshot", 2959, 2959, True),
    ("built snapshots since the install", 2959, 3859, True),
    ("later snapshots hide the install", 2959, 3959, False),
    ("no snapshot", None, None, False),
    ("log not purged", None, 900, False),
]


@pytest.mark.parametrize(
    "purged, snapshot, expected",
    [c[1:] for c in SNAPSHOT_INSTALL_CASES],
    ids=[c[0] for c in SNAPSHOT_INSTALL_CASES],
)
def test_snapshot_install_is_detected_from_the_purged_and_snapshot_indexes(
    purged: int | None, snapshot: int | None, expected: bool
) -> None:
    assert (
        content.has_installed_leader_snapshot(
            build_purged_log_view(3, purged=purged, snapshot=snapshot),
            RaftSnapshotBehavior(SNAPSHOT_EMPTY, LOG_WINDOW_ENTRIES),
        )
        == expected
    )


STALLED_LOG = {"last_log": 4500, "applied": 4500}
# Case id, snapshot contents, overrides for member 3, whether snapshot_unfinished is reported.
UNFINISHED_SNAPSHOT_CASES = [
    (
        "stalled at the end of a snapshot",
        SNAPSHOT_KEEPS_DELETED,
        {**STALLED_LOG, "snapshot": 4500, "purged": 4500},
        True,
    ),
    (
        "the leader has purged the next entry",
        SNAPSHOT_KEEPS_DELETED,
        {"last_log": 3000, "applied": 3000, "snapshot": None, "purged": None},
        True,
    ),
    (
        "can catch up from the log",
        SNAPSHOT_KEEPS_DELETED,
        {**STALLED_LOG, "snapshot": 3900, "purged": 2900},
        False,
    ),
    (
        "just built its own snapshot",
        SNAPSHOT_KEEPS_DELETED,
        {"snapshot": 5000, "purged": 4000},
        False,
    ),
    ("has no leader", SNAPSHOT_KEEPS_DELETED, {**STALLED_LOG, "snapshot": 4500, "leader": None}, False),
    (
        "snapshot installs finish on this server version",
        SNAPSHOT_EMPTY,
        {**STALLED_LOG, "snapshot": 4500, "purged": 4500},
        False,
    ),
]


@pytest.mark.parametrize(
    "snapshot_contents, third, is_reported",
    [c[1:] for c in UNFINISHED_SNAPSHOT_CASES],
    ids=[c[0] for c in UNFINISHED_SNAPSHOT_CASES],
)
def test_member_waiting_for_a_snapshot_that_may_never_finish_is_reported(
    snapshot_contents: str, third: dict[str, t.Any], is_reported: bool
) -> None:
    health = evaluation.evaluate_health(
        build_compared_members(snapshot_contents, EQUAL_RECORDS, **third), HealthLimits()
    )
    reported = [r.member for r in health.reasons if r.code == "snapshot_unfinished"]
    assert reported == ([3] if is_reported else [])


def test_finding_about_a_member_with_extra_records_is_worded_differently_for_leader_and_follower() -> None:
    messages = []
    for differing_member in (1, 3):  # the leader is compared with the others, a follower with the leader
        state = dataclasses.replace(
            build_compared_members(
                SNAPSHOT_KEEPS_DELETED, {**EQUAL_RECORDS, differing_member: RecordComparison(100, 0, 9)}
            ),
            profile="contract",
        )
        (reason,) = content.find_record_differences(state)
        assert (reason.code, reason.member) == ("content_surplus", differing_member) and mentions(
            reason.message, f"pc-{differing_member}", 9
        )
        messages.append(reason.message.replace(f"pc-{differing_member}", ""))
    assert are_distinct(*messages)


def test_comparison_cache_key_changes_with_a_snapshot_install_but_not_with_writes() -> None:
    before, after = (
        build_compared_members(SNAPSHOT_EMPTY, None, purged=purged).members[2] for purged in (3900, 4900)
    )
    snapshots = RaftSnapshotBehavior(SNAPSHOT_EMPTY, LOG_WINDOW_ENTRIES)
    assert content.build_comparison_cache_key(before, snapshots) != content.build_comparison_cache_key(
        after, snapshots
    )
    assert content.build_comparison_cache_key(before, snapshots) == content.build_comparison_cache_key(
        _advance_log(before), snapshots
    )


def _advance_log(m: Member) -> Member:
    """Return the same member process after some more writes."""
    raft = {
        name: dataclasses.replace(each, last_log=5300, applied=5300) for name, each in (m.raft or {}).items()
    }
    return dataclasses.replace(m, raft=raft)


NO_RECORDS = dict.fromkeys((1, 2, 3), RecordComparison())
SEPARATE_CLUSTERS = {
    i: build_purged_log_view(i, state="Leader", leader=i, voters=(frozenset({i}),), purged=None)
    for i in (1, 2, 3)
}
# Case id, the members' raft views, their record counts, the expected reason code.
SEPARATE_CLUSTER_CASES = [
    ("each member bootstrapped alone and is empty", SEPARATE_CLUSTERS, NO_RECORDS, "founded_apart"),
    ("a member has a record", SEPARATE_CLUSTERS, {**NO_RECORDS, 2: RecordComparison(1)}, "split_brain"),
    (
        "a member cannot be read",
        SEPARATE_CLUSTERS,
        {**NO_RECORDS, 2: RecordComparison(error="no")},
        "split_brain",
    ),
    ("records were not counted", SEPARATE_CLUSTERS, None, "split_brain"),
    (
        "two members share a voter set",
        {
            **SEPARATE_CLUSTERS,
            2: build_purged_log_view(2, state="Leader", leader=2, voters=(frozenset({2, 3}),), purged=None),
        },
        NO_RECORDS,
        "split_brain",
    ),
]


@pytest.mark.parametrize(
    "raft, comparisons, code",
    [c[1:] for c in SEPARATE_CLUSTER_CASES],
    ids=[c[0] for c in SEPARATE_CLUSTER_CASES],
)
def test_members_in_separate_raft_clusters_report_split_brain_or_founded_apart_if_all_are_empty(
    raft: Mapping[int, RaftGroupView], comparisons: Mapping[int, RecordComparison] | None, code: str
) -> None:
    members = [build_observed_member(i, {"metadata_0": raft_view}) for i, raft_view in raft.items()]
    state = dataclasses.replace(build_cluster_observation(members), content_comparisons=comparisons)
    health = evaluation.evaluate_health(state, HealthLimits())
    codes = {r.code for r in health.reasons}
    assert health.reasons[0].code == code and codes & {"founded_apart", "split_brain"} == {code}
    assert not any(restart.is_safe for restart in health.restart_safety)


def test_each_member_counts_as_its_own_raft_cluster_only_if_there_are_several_and_all_answer() -> None:
    members = [
        build_observed_member(i, {"g": raft_view} if i < 3 else None)
        for i, raft_view in SEPARATE_CLUSTERS.items()
    ]
    assert not content.is_each_member_its_own_cluster(
        members, "g"
    ) and not content.is_each_member_its_own_cluster(members[:1], "g")
    assert content.is_each_member_its_own_cluster(members[:2], "g")


UNPURGED_LOG = {"purged": None, "snapshot": None}
CONTENT_COLUMN_CASES = [
    ("compared", EQUAL_RECORDS, {}, ["same"] * 3),
    (
        "a member is missing records",
        {**EQUAL_RECORDS, 3: RecordComparison(100, 2776)},
        {},
        ["same", "same", "-2,776"],
    ),
    ("not compared", None, {}, ["?"] * 3),
    ("no comparison needed: no log is purged", None, UNPURGED_LOG, ["same"] * 3),
    ("a member has unapplied entries", None, {**UNPURGED_LOG, "applied": 4000}, ["same", "same", "?"]),
]


@pytest.mark.parametrize(
    "comparisons, third, cells",
    [c[1:] for c in CONTENT_COLUMN_CASES],
    ids=[c[0] for c in CONTENT_COLUMN_CASES],
)
def test_content_column_of_status_shows_how_each_member_differs(
    comparisons: Mapping[int, RecordComparison] | None, third: dict[str, t.Any], cells: list[str]
) -> None:
    logs = UNPURGED_LOG if "purged" in third else {}
    members = [
        build_observed_member(i, {"metadata_0": build_purged_log_view(i, **(third if i == 3 else logs))})
        for i in (1, 2, 3)
    ]
    state = dataclasses.replace(
        build_cluster_observation(members),
        snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, LOG_WINDOW_ENTRIES),
        content_comparisons=comparisons,
    )
    _summary, heading, *rows = [
        line["text"]
        for line in report.build_status_screen(state, evaluation.evaluate_health(state, HealthLimits()))
    ]
    start = heading.index("CONTENT")
    assert [row[start:].split()[0] for row in rows[:3]] == cells


MENTIONS_BY_PREFIXES = {
    "k": ["metadata_0", "'k'"],
    "akz": ["metadata_0", "'a'", "'z'"],
    "/k": ["'/'", "'k'"],
}


@pytest.mark.parametrize("prefixes", MENTIONS_BY_PREFIXES)
def test_missing_records_message_names_the_raft_group_and_key_prefixes(prefixes: str) -> None:
    state = build_compared_members(
        SNAPSHOT_EMPTY, {**EQUAL_RECORDS, 3: RecordComparison(100, 7, differing_key_prefixes=prefixes)}
    )
    (reason,) = content.find_record_differences(dataclasses.replace(state, profile="v0_4"))
    assert mentions(reason.message, "pc-3", 7, 100, *MENTIONS_BY_PREFIXES[prefixes])
    assert ("metadata_0" in reason.message) == ("metadata_0" in MENTIONS_BY_PREFIXES[prefixes])


@pytest.mark.parametrize("is_running", [False, True], ids=["kept stopped", "needed for the quorum"])
def test_member_whose_agent_reports_missing_records_is_named_and_is_no_source_of_a_copy(
    is_running: bool,
) -> None:
    state = build_compared_members(SNAPSHOT_EMPTY, None)
    *others, third = state.members
    assert third.pod is not None
    third = dataclasses.replace(third, damaged_groups=("data_0",))
    if not is_running:
        pod = dataclasses.replace(third.pod, ready=False, startup_grace_seconds=3600)
        third = dataclasses.replace(third, pod=pod, raft=None, raft_error=ProbeResult(False, "port_closed"))
    state = dataclasses.replace(state, members=(*others, third))
    health = evaluation.evaluate_health(state, HealthLimits(require_verified_content=False))
    assert [(r.code, r.member) for r in health.reasons] == [("filled_by_snapshot", 3)] * (not is_running)
    assert ("filled_by_snapshot" in [r.code for r in health.concerns]) == is_running
    assert content.has_all_records(third, state) is False


@pytest.mark.parametrize("answering", [3, 1])
def test_members_on_copies_of_one_volume_with_an_installed_snapshot_are_not_marked(answering: int) -> None:
    state = add_installs_annotation(build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS), "{}")
    members = tuple(
        dataclasses.replace(
            m, raft={"metadata_0": build_purged_log_view(m.id, purged=4900)} if m.id <= answering else None
        )
        for m in state.members
    )
    state = dataclasses.replace(state, members=members)
    assert content.build_snapshot_installs_annotation(state) is None
    assert content.has_all_records(members[0], state) == (answering == 3)


def add_installs_annotation(state: Observation, annotation: str) -> Observation:
    """Return the observation with this annotation, and with a PVC of its own for each member."""
    assert state.sts is not None
    members = tuple(
        dataclasses.replace(m, pvc=m.pvc and dataclasses.replace(m.pvc, uid=f"pvc-{m.id}"))
        for m in state.members
    )
    annotated = dataclasses.replace(state.sts, annotations={content.SNAPSHOT_INSTALLS_ANNOTATION: annotation})
    return dataclasses.replace(state, sts=annotated, members=members)


def test_member_filled_by_an_empty_raft_snapshot_stays_unverified_until_its_pvc_is_replaced() -> None:
    installed = build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS, purged=4900)
    annotation = content.build_snapshot_installs_annotation(
        add_installs_annotation(installed, '{"replaced": ["data_0"]}')
    )
    assert annotation == '{"pvc-3": ["metadata_0"]}'
    assert content.build_snapshot_installs_annotation(add_installs_annotation(installed, annotation)) is None

    later = add_installs_annotation(build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS), annotation)
    assert [r.code for r in content.find_members_with_unverified_records(later)] == ["filled_by_snapshot"]
    assert [content.has_all_records(m, later) for m in later.members] == [True, True, False]

    repaired = add_installs_annotation(
        build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS), '{"replaced": ["metadata_0"]}'
    )
    assert (
        not list(content.find_members_with_unverified_records(repaired))
        and content.build_snapshot_installs_annotation(repaired) is None
    )


@pytest.mark.parametrize(
    "snapshot_contents, third",
    [(SNAPSHOT_EMPTY, {}), (SNAPSHOT_EMPTY, {"purged": 4950}), (SNAPSHOT_KEEPS_DELETED, {"purged": 4900})],
)
def test_snapshot_installs_annotation_is_not_written_unless_an_empty_raft_snapshot_was_installed(
    snapshot_contents: str, third: dict[str, int]
) -> None:
    assert (
        content.build_snapshot_installs_annotation(
            add_installs_annotation(build_compared_members(snapshot_contents, EQUAL_RECORDS, **third), "")
        )
        is None
    )


@pytest.mark.parametrize("annotation", ["", "[", "[]", '{"pvc-3": 1}', '{"pvc-3": [1, "\\u001b[2J"]}'])
def test_invalid_snapshot_installs_annotation_marks_no_member_as_having_unverified_records(
    annotation: str,
) -> None:
    assert not list(
        content.find_members_with_unverified_records(
            add_installs_annotation(build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS), annotation)
        )
    )
