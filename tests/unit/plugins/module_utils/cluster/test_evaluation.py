# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Health evaluation, tested with tables, properties and recorded replies of a real RobustMQ v0.4.11.

The recorded states were provoked on purpose.
"""

from __future__ import annotations

import dataclasses
import json
import pathlib
import re
import typing as t
from collections.abc import Iterable, Mapping

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import (
    content as cluster_content,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import (
    evaluation,
    report,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
    evaluate_group_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    DisruptionBudget,
    Health,
    Member,
    Node,
    Observation,
    Pod,
    Pvc,
    Reason,
    StatefulSetView,
    VolumeUsage,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import metrics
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
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

RECORDINGS_DIR = pathlib.Path(__file__).parents[1] / "recorded"
LIMITS = HealthLimits()
OK, PORT_CLOSED = ProbeResult(True), ProbeResult(False, "port_closed", "connection refused")


def build_running_pod(ordinal: int, ready: bool = True) -> Pod:
    return Pod(
        f"pc-{ordinal}",
        f"uid-{ordinal}",
        "Running",
        ready,
        False,
        0,
        "img:1",
        "rev",
        "node",
        "",
        True,
    )


def build_bound_pvc(ordinal: int) -> Pvc:
    return Pvc(
        name=f"data-pc-{ordinal}",
        ordinal=ordinal,
        uid=f"claim-{ordinal}",
        phase="Bound",
        requested_size="1Gi",
        capacity="1Gi",
        volume=f"pv-{ordinal}",
        usage=build_volume_usage(),
    )


def build_volume_usage(free: int = 900, inodes_free: int = 990) -> VolumeUsage:
    """Return the usage of a volume with 1000 bytes and 1000 inodes. The measurement never counts as stale."""
    return VolumeUsage(1000, free, 1000, inodes_free, "2100-01-01T00:00:00Z")


def build_observed_member(
    ordinal: int, raft: Mapping[str, RaftGroupView] | None, ready: bool = True
) -> Member:
    return Member(
        ordinal,
        ordinal,
        build_running_pod(ordinal, ready),
        build_bound_pvc(ordinal),
        ProbeResult(None),
        ProbeResult(None),
        raft,
        ProbeResult(None) if raft else PORT_CLOSED,
    )


def build_cluster_observation(members: Iterable[Member]) -> Observation:
    all_members = tuple(members)
    return Observation(
        timestamp=0.0,
        duration_ms=1,
        request_count=1,
        sts=StatefulSetView("pc", "u", len(all_members), 1, True, 0, "rev", "rev", "img:1"),
        members=all_members,
        nodes={"node": Node("node", True)},
        pdbs=(DisruptionBudget("pc", 1),),
        ready_endpoints={"pc": frozenset(m.pod.uid for m in all_members if m.pod and m.pod.ready)},
    )


def load_recorded_observation(name: str) -> Observation:
    """Load a recorded state. Ordinals equal raft ids, because the recorded processes were numbered from 1."""
    replies = json.loads((RECORDINGS_DIR / f"v0.4.11-{name}.json").read_text())

    def parse_member(i: str) -> Member:
        content = replies[i].get("content")
        raft = (
            {g: metrics.parse_raft_group_metrics(m) for g, m in content.items()}
            if isinstance(content, dict)
            else None
        )
        return build_observed_member(int(i), raft, ready=raft is not None)

    return build_cluster_observation(parse_member(i) for i in sorted(replies))


def get_reason_codes(health: Health) -> set[str]:
    return {r.code for r in health.reasons}


HEALTHY_RECORDINGS = [
    "whole",
    "whole-leaders-split",
    "whole-leader-returned-same-term",
    "whole-one-copy-restored",
    "9-cold-restart",
    "17-meta-only-on-initialised-data",
    "incomplete-follower",  # raft is healthy, but member 3 is missing 2,123 of 2,511 values
]


@pytest.mark.parametrize("name", HEALTHY_RECORDINGS)
def test_replies_captured_from_a_healthy_cluster_evaluate_as_healthy_with_all_members_restartable(
    name: str,
) -> None:
    health = evaluation.evaluate_health(load_recorded_observation(name), LIMITS)
    assert health.healthy, health.reasons
    assert [r.ordinal for r in health.restart_safety if r.is_safe] == [1, 2, 3]
    assert all(g.writes_possible for g in health.groups)


def test_only_the_member_with_a_full_volume_is_safe_to_restart() -> None:
    state = load_recorded_observation("whole")
    full_pvc = dataclasses.replace(build_bound_pvc(1), usage=build_volume_usage(free=0))
    members = (dataclasses.replace(state.members[0], pvc=full_pvc), *state.members[1:])
    health = evaluation.evaluate_health(
        dataclasses.replace(state, members=members), HealthLimits(min_free_percent=10)
    )
    assert [r.ordinal for r in health.restart_safety if r.is_safe] == [members[0].ordinal]


@pytest.mark.parametrize(
    "usages, expected",
    [
        ((None, build_volume_usage()), True),
        ((None, build_volume_usage(free=0)), False),
        ((Reason("forbidden", "no right to nodes/proxy"),) * 2, False),
        ((build_volume_usage(), build_volume_usage()), False),
    ],
    ids=["a volume is not measured yet", "another volume is full", "access is forbidden", "all are measured"],
)
def test_health_waits_for_volume_stats_only_if_pending_measurements_are_the_sole_problem(
    usages: tuple[VolumeUsage | Reason | None, ...], expected: bool
) -> None:
    state = load_recorded_observation("whole")
    all_usages = (*usages, build_volume_usage())
    members = tuple(
        dataclasses.replace(m, pvc=dataclasses.replace(build_bound_pvc(m.ordinal), usage=u))
        for m, u in zip(state.members, all_usages)
    )
    state = dataclasses.replace(state, members=members)
    assert (
        evaluation.is_only_waiting_for_volume_stats(
            state, evaluation.evaluate_health(state, HealthLimits(min_free_percent=10))
        )
        is expected
    )


ALL_GROUPS = {"data_0", "metadata_0", "offset_0"}
# Recording, required reason codes, groups that accept writes, answering members that are safe to restart.
UNHEALTHY_RECORDINGS: list[tuple[str, set[str], set[str], set[int]]] = [
    ("1-first-alone", {"voter_missing", "port_closed"}, ALL_GROUPS, set()),
    ("two-of-three-joined", {"voter_missing", "port_closed"}, ALL_GROUPS, set()),
    ("two-of-three-quorum", {"port_closed", "join_blocked"}, ALL_GROUPS, set()),
    ("leader-dead-3s", {"no_leader"}, set(), set()),
    ("leader-stopped-3s-leaders-split", {"no_leader"}, {"data_0"}, set()),
    ("14-stopped-leader-continued", {"no_leader"}, set(), set()),
    ("follower-cannot-rejoin", {"port_closed", "join_blocked"}, ALL_GROUPS, set()),
    ("half-left", {"membership_differs", "voter_missing", "join_blocked"}, ALL_GROUPS, set()),
    (
        "half-joined",
        {"not_voter", "member_empty", "term_behind", "voter_missing", "membership_differs"},
        ALL_GROUPS,
        {2},
    ),
    ("split-brain-empty-volume", {"split_brain", "voter_missing"}, {"data_0", "offset_0"}, set()),
]


@pytest.mark.parametrize(
    "name, expected_codes, writable, safe_to_restart",
    UNHEALTHY_RECORDINGS,
    ids=[c[0] for c in UNHEALTHY_RECORDINGS],
)
def test_replies_captured_from_an_unhealthy_cluster_fail_health_with_the_reason_codes_of_the_fault(
    name: str, expected_codes: set[str], writable: set[str], safe_to_restart: set[int]
) -> None:
    state = load_recorded_observation(name)
    health = evaluation.evaluate_health(state, LIMITS)
    assert not health.healthy
    assert expected_codes <= get_reason_codes(health)
    assert {g.name for g in health.groups if g.writes_possible} == writable
    answering = {m.ordinal for m in state.members if m.raft}
    assert {r.ordinal for r in health.restart_safety if r.is_safe} & answering == safe_to_restart


def test_a_raft_finding_names_the_members_ordinal_and_raft_id() -> None:
    views = {
        each.id: each.raft["metadata_0"]
        for each in load_recorded_observation("whole-leaders-split").members
        if each.raft
    }
    views[1] = dataclasses.replace(views[1], running=False)
    group = evaluate_group_health("metadata_0", views, {1, 2, 3}, LIMITS, {1: 0, 2: 1, 3: 2})
    (stopped,) = (reason for reason in group.reasons if reason.code == "raft_stopped")
    assert mentions(stopped.message, "metadata_0", "member 0", "raft id 1")


def test_dead_leader_is_reported_as_no_leader_although_two_members_still_name_it() -> None:
    health = evaluation.evaluate_health(load_recorded_observation("leader-dead-3s"), LIMITS)
    assert {r.group for r in health.reasons if r.code == "no_leader"} == {"data_0", "metadata_0", "offset_0"}
    assert all(mentions(r.message, r.group, "raft id 1") for r in health.reasons if r.code == "no_leader")


def test_stopping_a_leader_reports_the_no_leader_code_only_for_the_raft_groups_that_it_led() -> None:
    health = evaluation.evaluate_health(load_recorded_observation("leader-stopped-3s-leaders-split"), LIMITS)
    assert {r.group for r in health.reasons if r.code == "no_leader"} == {"metadata_0", "offset_0"}


def test_half_joined_member_is_reported_as_not_voter_with_its_raft_group() -> None:
    health = evaluation.evaluate_health(load_recorded_observation("half-joined"), LIMITS)
    assert {(r.member, r.group) for r in health.reasons if r.code == "not_voter"} == {(2, "metadata_0")}


def build_raft_group_view(i: int, leader: int | None = 1, **other: t.Any) -> RaftGroupView:
    state = "Leader" if leader == i else "Follower"
    voters = (frozenset({1, 2, 3}),)
    fields: dict[str, t.Any] = {
        "id": i,
        "state": state,
        "term": 5,
        "leader": leader,
        "last_log": 100,
        "applied": 100,
        "voters": voters,
        "nodes": {1: "a", 2: "b", 3: "c"},
        "quorum_ack_ms": 3 if leader == i else None,
        "running": True,
    }
    return RaftGroupView(**{**fields, **other})


def build_three_members(**changed: t.Any) -> Observation:
    """Return an observation of three members.

    ``m1``, ``m2`` and ``m3`` override fields of that member's raft view. None removes the view.
    """

    def build_changed_member(i: int) -> Member:
        change = changed.get(f"m{i}", {})
        return build_observed_member(i, None if change is None else {"g": build_raft_group_view(i, **change)})

    return build_cluster_observation(build_changed_member(i) for i in (1, 2, 3))


FINDINGS = [
    ("nothing is wrong", {}, set()),
    ("a follower lags a little", {"m2": {"applied": 10}}, set()),
    ("a follower lags a lot", {"m1": {"last_log": 400}, "m2": {"applied": 400}}, {"lagging"}),
    ("a follower's lag is unknown", {"m2": {"applied": None}}, {"lag_unknown"}),
    (
        "a learner that never catches up",
        {"m3": {"state": "Learner", "applied": 1, "last_log": 1}},
        {"not_voter"},
    ),
    ("a follower is in an older term", {"m3": {"term": 4}}, {"term_behind"}),
    ("a follower reports no leader", {"m3": {"leader": None}}, {"leaders_differ"}),
    (
        "two leaders, each with a quorum",
        {"m2": {"leader": 2, "term": 6, "quorum_ack_ms": 3}},
        {"split_brain"},
    ),
    (
        "an old leader without a quorum",
        {"m2": {"leader": 2, "term": 4, "quorum_ack_ms": 9000}},
        {"leader_deposed", "term_behind"},
    ),
    ("a member has another member's raft id", {"m3": {"id": 2}}, {"wrong_id", "two_of_one_id"}),
    (
        "a member on an empty volume",
        {"m3": {"state": "Learner", "applied": None, "voters": (), "leader": None}},
        {"member_empty", "not_voter"},
    ),
    ("two leaders in one term", {"m2": {"leader": 2, "quorum_ack_ms": 3}}, {"split_brain"}),
    ("raft has stopped", {"m3": {"running": False}}, {"raft_stopped"}),
    ("the leader has lost its quorum", {"m1": {"quorum_ack_ms": 60000}}, {"quorum_stale"}),
    ("the leader never had a quorum", {"m1": {"quorum_ack_ms": None}}, {"quorum_stale"}),
    (
        "membership is changing",
        {"m1": {"voters": (frozenset({1, 2, 3}), frozenset({1, 2}))}},
        {"membership_changing", "membership_differs"},
    ),
    ("a member does not answer", {"m3": None}, {"port_closed"}),
]


@pytest.mark.parametrize("changed, expected", [c[1:] for c in FINDINGS], ids=[c[0] for c in FINDINGS])
def test_each_raft_fault_is_reported_with_its_reason_code(
    changed: dict[str, t.Any], expected: set[str]
) -> None:
    actual = get_reason_codes(evaluation.evaluate_health(build_three_members(**changed), LIMITS))
    assert actual == expected if not expected else expected <= actual


def test_restart_safety_of_a_member_depends_only_on_the_other_members() -> None:
    health = evaluation.evaluate_health(
        build_three_members(
            m3={"applied": 0, "last_log": 0}, m1={"last_log": 9000, "applied": 9000}, m2={"applied": 9000}
        ),
        LIMITS,
    )
    assert [r.ordinal for r in health.restart_safety if r.is_safe] == [3]


def test_member_that_reports_not_ready_is_unhealthy_although_its_pod_is_ready() -> None:
    members = list(build_three_members().members)
    members[2] = dataclasses.replace(members[2], ready=ProbeResult(False, "storage_error", "says so itself"))
    health = evaluation.evaluate_health(build_cluster_observation(members), LIMITS)
    assert [r.ordinal for r in health.restart_safety if r.is_safe] == [3] and get_reason_codes(health) == {
        "storage_error"
    }


def test_missing_statefulset_is_unhealthy() -> None:
    health = evaluation.evaluate_health(Observation(0.0, 1, 1, None, ()), LIMITS)
    assert not health.healthy and get_reason_codes(health) == {"set_missing"}


def get_warning_messages(health: Health) -> dict[str, str]:
    """Return the warning messages by reason code."""
    return {r.code: r.message for r in health.concerns}


def build_groups_with_leaders(*leaders: int | None) -> Observation:
    """Return an observation of three serving members, with one raft group for each given leader."""
    groups = {f"g{n}": leader for n, leader in enumerate(leaders)}
    return build_cluster_observation(
        build_observed_member(i, {name: build_raft_group_view(i, leader) for name, leader in groups.items()})
        for i in (1, 2, 3)
    )


def drop_raft_status(state: Observation, ordinal: int) -> Observation:
    members = tuple(
        dataclasses.replace(m, raft=None, raft_error=PORT_CLOSED) if m.ordinal == ordinal else m
        for m in state.members
    )
    return dataclasses.replace(state, members=members)


# Case id, observation, whether leaders_apart is a warning, whether join_blocked is a reason.
SPLIT_LEADER_CASES = [
    ("one member leads all groups", load_recorded_observation("whole"), False, False),
    (
        "recorded: all members serve, two are leaders",
        load_recorded_observation("whole-leaders-split"),
        True,
        False,
    ),
    (
        "recorded: the leader came back and leads fewer groups",
        load_recorded_observation("whole-leader-returned-same-term"),
        True,
        False,
    ),
    (
        "recorded: leaders stay split after a cold start",
        load_recorded_observation("9-cold-restart"),
        True,
        False,
    ),
    ("recorded: a member is missing", load_recorded_observation("two-of-three-quorum"), False, True),
    ("recorded: a member has left some groups", load_recorded_observation("half-left"), False, True),
    ("recorded: no leader at all", load_recorded_observation("leader-dead-3s"), False, False),
    ("three groups, three leaders", build_groups_with_leaders(1, 2, 3), True, False),
    (
        "one group has no leader, the others have different leaders",
        build_groups_with_leaders(1, 2, None),
        True,
        False,
    ),
    (
        "one group has no leader, the others share a leader",
        build_groups_with_leaders(1, 1, None),
        False,
        False,
    ),
    ("a member does not answer", drop_raft_status(build_groups_with_leaders(1, 2, 2), 3), False, True),
    ("one group", build_groups_with_leaders(2), False, False),
]


@pytest.mark.parametrize(
    "state, has_warning, has_reason",
    [c[1:] for c in SPLIT_LEADER_CASES],
    ids=[c[0] for c in SPLIT_LEADER_CASES],
)
def test_raft_leaders_on_different_members_only_warn_but_fail_health_if_they_block_a_join(
    state: Observation, has_warning: bool, has_reason: bool
) -> None:
    health = evaluation.evaluate_health(state, LIMITS)
    assert ("leaders_apart" in get_warning_messages(health), "join_blocked" in get_reason_codes(health)) == (
        has_warning,
        has_reason,
    )


def test_leaders_apart_warning_lists_the_raft_groups_of_each_leader() -> None:
    health = evaluation.evaluate_health(load_recorded_observation("whole-leaders-split"), LIMITS)
    assert health.healthy and get_warning_messages(health).keys() == {"leaders_apart"}
    assert re.search(
        r"\b2\D+metadata_0, offset_0\D+3\D+data_0", get_warning_messages(health)["leaders_apart"]
    )


PURGED_LOG = {"m1": {"purged": 40}}
# Case id, what the server's raft snapshots contain, observation, whether a warning is expected.
SNAPSHOT_WARNING_CASES = [
    ("complete snapshots", SNAPSHOT_COMPLETE, build_three_members(**PURGED_LOG), False),
    ("empty snapshots", SNAPSHOT_EMPTY, build_three_members(**PURGED_LOG), True),
    ("snapshots that keep deleted records", SNAPSHOT_KEEPS_DELETED, build_three_members(**PURGED_LOG), True),
    (
        "recorded: a member is missing 2123 of 2511 values",
        SNAPSHOT_EMPTY,
        load_recorded_observation("incomplete-follower"),
        True,
    ),
    ("recorded: a new cluster with no purged log", SNAPSHOT_EMPTY, load_recorded_observation("whole"), False),
    ("empty snapshots, no purged log", SNAPSHOT_EMPTY, build_three_members(), False),
    (
        "empty snapshots, a single member",
        SNAPSHOT_EMPTY,
        build_cluster_observation(
            [build_observed_member(1, {"g": build_raft_group_view(1, purged=40, voters=(frozenset({1}),))})]
        ),
        False,
    ),
    (
        "empty snapshots, the member with the purged log does not answer",
        SNAPSHOT_EMPTY,
        drop_raft_status(build_three_members(**PURGED_LOG), 1),
        False,
    ),
]


@pytest.mark.parametrize(
    "snapshot_contents, state, has_warning",
    [c[1:] for c in SNAPSHOT_WARNING_CASES],
    ids=[c[0] for c in SNAPSHOT_WARNING_CASES],
)
def test_defective_snapshots_cause_a_warning_only_if_a_member_may_have_installed_one(
    snapshot_contents: str, state: Observation, has_warning: bool
) -> None:
    state = dataclasses.replace(state, snapshot_behavior=RaftSnapshotBehavior(snapshot_contents, 1000))
    health = evaluation.evaluate_health(state, HealthLimits(require_verified_content=False))
    text = get_warning_messages(health).get("content_unknown", "")
    assert (
        mentions(text, 1000, *cluster_content.SNAPSHOT_DEFECT_DESCRIPTIONS[snapshot_contents])
        if has_warning
        else not text
    )
    assert health.healthy == (PORT_CLOSED not in {m.raft_error for m in state.members})


def test_status_screen_ends_with_the_warning_about_unverified_records_and_its_hint() -> None:
    state = dataclasses.replace(
        build_groups_with_leaders(1, 2), snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000), pdbs=()
    )
    members = tuple(
        dataclasses.replace(
            m, raft={name: dataclasses.replace(v, purged=1) for name, v in (m.raft or {}).items()}
        )
        for m in state.members
    )
    state = dataclasses.replace(state, members=members)
    health = evaluation.evaluate_health(state, LIMITS)
    assert [r.code for r in health.concerns] == ["budget_missing", "leaders_apart", "content_unknown"]
    warning, hint = (line["text"] for line in report.build_status_screen(state, health)[-2:])
    assert warning.startswith("content_unknown: ") and "pc_content" in hint


@pytest.mark.parametrize("defect", [SNAPSHOT_EMPTY, SNAPSHOT_KEEPS_DELETED])
@pytest.mark.parametrize("downtime_seconds, limit", [(7.5, 133), (30, 33)])
def test_write_rate_limit_shown_in_the_plan_is_the_highest_rate_that_passes_the_write_rate_check(
    defect, downtime_seconds, limit
):
    snapshots = RaftSnapshotBehavior(defect, 1000)
    (warning,) = cluster_content.format_write_rate_warning(snapshots, downtime_seconds)
    assert mentions(warning, limit, 1000)
    for rate in (limit, limit + 1):
        samples = cluster_content.WriteRate(entries_per_second=(rate,))
        finding = cluster_content.check_write_rate(samples, snapshots, 0, downtime_seconds)
        assert bool(finding) == (rate > limit)


def test_restart_plan_shows_no_write_rate_limit_if_the_servers_raft_snapshots_are_complete():
    assert cluster_content.format_write_rate_warning(RaftSnapshotBehavior(), 7.5) == []


def test_restart_plan_shows_no_write_rate_limit_if_the_members_downtime_is_zero():
    assert cluster_content.format_write_rate_warning(RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000), 0) == []


FAULTS: list[dict[str, t.Any]] = [
    {"term": None},
    {"applied": None},
    {"leader": None},
    {"state": None},
    {"state": "Learner"},
    {"running": False},
    {"voters": ()},
    {"id": 9},
    {"id": None},
]


@given(st.lists(st.tuples(st.integers(1, 3), st.sampled_from([*FAULTS, None])), min_size=1, max_size=4))
def test_adding_raft_faults_never_restores_health_or_allows_more_restarts(
    faults: list[tuple[int, t.Any]],
) -> None:
    members = list(build_three_members().members)
    safe_before = 3
    for i, fault in faults:
        raft = members[i - 1].raft
        worse = None if fault is None or raft is None else {"g": dataclasses.replace(raft["g"], **fault)}
        members[i - 1] = dataclasses.replace(
            members[i - 1], raft=worse, raft_error=PORT_CLOSED if worse is None else ProbeResult(None)
        )
        health = evaluation.evaluate_health(build_cluster_observation(members), LIMITS)
        assert not health.healthy
        safe_now = sum(r.is_safe for r in health.restart_safety)
        assert safe_now <= safe_before
        safe_before = safe_now


@pytest.mark.parametrize("down, position", [(["m3"], 0), (["m2", "m3"], -1)])
def test_broker_outage_is_reported_before_a_members_problem_unless_the_quorum_is_lost(down, position):
    health = evaluation.evaluate_health(build_three_members(**dict.fromkeys(down)), LIMITS)
    outage = Reason("clients_stalled", "MQTT clients cannot connect.")
    reasons = evaluation.add_broker_problems(health, [outage]).reasons
    assert len(reasons) > 1 and reasons[position] == outage
