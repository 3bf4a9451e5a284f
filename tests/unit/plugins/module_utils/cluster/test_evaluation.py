# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict, on what the real RobustMQ v0.4.11 answered in states that were made on purpose, and on tables
and properties.
"""

from __future__ import annotations

import dataclasses
import json
import pathlib
import re
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    content as cluster_content,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    evaluation as cluster_verdict,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import report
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import (
    HealthLimits,
    evaluate_group_health,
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

from tests.messages import mentions

RECORDED = pathlib.Path(__file__).parents[1] / "recorded"
LIMITS = HealthLimits()
OK, SILENT = ProbeResult(True), ProbeResult(False, "port_closed", "connection refused")


def pod(ordinal: int, ready: bool = True) -> Pod:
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


def claim(ordinal: int) -> Pvc:
    return Pvc(
        name=f"data-pc-{ordinal}",
        ordinal=ordinal,
        uid=f"claim-{ordinal}",
        phase="Bound",
        requested_size="1Gi",
        capacity="1Gi",
        volume=f"pv-{ordinal}",
        usage=usage(),
    )


def usage(free: int = 900, inodes_free: int = 990) -> VolumeUsage:
    """Of a thousand bytes and inodes, measured just now whatever the time of a test."""
    return VolumeUsage(1000, free, 1000, inodes_free, "2100-01-01T00:00:00Z")


def member(ordinal: int, raft: t.Mapping[str, RaftGroupView] | None, ready: bool = True) -> Member:
    return Member(
        ordinal,
        ordinal,
        pod(ordinal, ready),
        claim(ordinal),
        ProbeResult(None),
        ProbeResult(None),
        raft,
        ProbeResult(None) if raft else SILENT,
    )


def observation(members: t.Iterable[Member]) -> Observation:
    found = tuple(members)
    return Observation(
        timestamp=0.0,
        duration_ms=1,
        request_count=1,
        sts=StatefulSetView("pc", "u", len(found), 1, True, 0, "rev", "rev", "img:1"),
        members=found,
        nodes={"node": Node("node", True)},
        pdbs=(DisruptionBudget("pc", 1),),
        ready_endpoints={"pc": frozenset(m.pod.uid for m in found if m.pod and m.pod.ready)},
    )


def recorded(name: str) -> Observation:
    """Ids are ordinals here: the recorded processes were numbered from 1."""
    said = json.loads((RECORDED / f"v0.4.11-{name}.json").read_text())

    def one(i: str) -> Member:
        content = said[i].get("content")
        raft = (
            {g: metrics.parse_raft_group_metrics(m) for g, m in content.items()}
            if isinstance(content, dict)
            else None
        )
        return member(int(i), raft, ready=raft is not None)

    return observation(one(i) for i in sorted(said))


def codes(verdict: Health) -> set[str]:
    return {r.code for r in verdict.reasons}


WHOLE = [
    "whole",
    "whole-leaders-split",
    "whole-leader-returned-same-term",
    "whole-one-copy-restored",
    "9-cold-restart",
    "17-meta-only-on-initialised-data",
    "incomplete-follower",  # raft is healthy, but member 3 is missing 2,123 of 2,511 values
]


@pytest.mark.parametrize("name", WHOLE)
def test_a_whole_cluster_is_healthy_and_any_one_member_may_restart(name: str) -> None:
    verdict = cluster_verdict.evaluate_health(recorded(name), LIMITS)
    assert verdict.healthy, verdict.reasons
    assert [r.ordinal for r in verdict.restart_safety if r.is_safe] == [1, 2, 3]
    assert all(g.writes_possible for g in verdict.groups)


def test_a_member_without_room_is_no_reason_to_let_another_go() -> None:
    seen = recorded("whole")
    used = dataclasses.replace(claim(1), usage=usage(free=0))
    members = (dataclasses.replace(seen.members[0], pvc=used), *seen.members[1:])
    verdict = cluster_verdict.evaluate_health(
        dataclasses.replace(seen, members=members), HealthLimits(min_free_percent=10)
    )
    assert [r.ordinal for r in verdict.restart_safety if r.is_safe] == [members[0].ordinal]


@pytest.mark.parametrize(
    "usages, wanted",
    [
        ((None, usage()), True),
        ((None, usage(free=0)), False),
        ((Reason("forbidden", "no right to nodes/proxy"),) * 2, False),
        ((usage(), usage()), False),
    ],
    ids=["one is not measured yet", "another is full", "nobody may ask", "all are measured"],
)
def test_only_what_a_kubelet_will_measure_is_worth_waiting_for(
    usages: tuple[VolumeUsage | Reason | None, ...], wanted: bool
) -> None:
    seen = recorded("whole")
    known = (*usages, usage())
    members = tuple(
        dataclasses.replace(m, pvc=dataclasses.replace(claim(m.ordinal), usage=u))
        for m, u in zip(seen.members, known)
    )
    seen = dataclasses.replace(seen, members=members)
    assert (
        cluster_verdict.is_only_waiting_for_volume_stats(
            seen, cluster_verdict.evaluate_health(seen, HealthLimits(min_free_percent=10))
        )
        is wanted
    )


ALL = {"data_0", "metadata_0", "offset_0"}
# state, codes that must be there, groups that can still be written, members that answer and could be spared
BROKEN: list[tuple[str, set[str], set[str], set[int]]] = [
    ("1-first-alone", {"voter_missing", "port_closed"}, ALL, set()),
    ("two-of-three-joined", {"voter_missing", "port_closed"}, ALL, set()),
    ("two-of-three-quorum", {"port_closed", "join_blocked"}, ALL, set()),
    ("leader-dead-3s", {"no_leader"}, set(), set()),
    ("leader-stopped-3s-leaders-split", {"no_leader"}, {"data_0"}, set()),
    ("14-stopped-leader-continued", {"no_leader"}, set(), set()),
    ("follower-cannot-rejoin", {"port_closed", "join_blocked"}, ALL, set()),
    ("half-left", {"membership_differs", "voter_missing", "join_blocked"}, ALL, set()),
    (
        "half-joined",
        {"not_voter", "member_empty", "term_behind", "voter_missing", "membership_differs"},
        ALL,
        {2},
    ),
    ("split-brain-empty-volume", {"split_brain", "voter_missing"}, {"data_0", "offset_0"}, set()),
]


@pytest.mark.parametrize("name, wanted, writable, spare", BROKEN, ids=[c[0] for c in BROKEN])
def test_a_broken_cluster_says_what_is_broken_and_which_member_could_be_spared(
    name: str, wanted: set[str], writable: set[str], spare: set[int]
) -> None:
    seen = recorded(name)
    verdict = cluster_verdict.evaluate_health(seen, LIMITS)
    assert not verdict.healthy
    assert wanted <= codes(verdict)
    assert {g.name for g in verdict.groups if g.writes_possible} == writable
    answering = {m.ordinal for m in seen.members if m.raft}
    assert {r.ordinal for r in verdict.restart_safety if r.is_safe} & answering == spare


def test_a_raft_finding_names_the_members_ordinal_and_raft_id() -> None:
    views = {
        member.id: member.raft["metadata_0"]
        for member in recorded("whole-leaders-split").members
        if member.raft
    }
    views[1] = dataclasses.replace(views[1], running=False)
    group = evaluate_group_health("metadata_0", views, {1, 2, 3}, LIMITS, {1: 0, 2: 1, 3: 2})
    (stopped,) = (reason for reason in group.reasons if reason.code == "raft_stopped")
    assert mentions(stopped.message, "metadata_0", "member 0", "raft id 1")


def test_a_dead_leader_is_no_leader_although_two_members_name_it() -> None:
    verdict = cluster_verdict.evaluate_health(recorded("leader-dead-3s"), LIMITS)
    assert {r.group for r in verdict.reasons if r.code == "no_leader"} == {"data_0", "metadata_0", "offset_0"}
    assert all(mentions(r.message, r.group, "raft id 1") for r in verdict.reasons if r.code == "no_leader")


def test_only_the_groups_of_a_stopped_leader_are_without_one() -> None:
    verdict = cluster_verdict.evaluate_health(recorded("leader-stopped-3s-leaders-split"), LIMITS)
    assert {r.group for r in verdict.reasons if r.code == "no_leader"} == {"metadata_0", "offset_0"}


def test_a_half_joined_member_is_named_with_its_group() -> None:
    verdict = cluster_verdict.evaluate_health(recorded("half-joined"), LIMITS)
    assert {(r.member, r.group) for r in verdict.reasons if r.code == "not_voter"} == {(2, "metadata_0")}


def view(i: int, leader: int | None = 1, **other: t.Any) -> RaftGroupView:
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


def three(**changed: t.Any) -> Observation:
    """Three members; m1, m2, m3 replace fields of one member's view, or its whole view by None."""

    def one(i: int) -> Member:
        change = changed.get(f"m{i}", {})
        return member(i, None if change is None else {"g": view(i, **change)})

    return observation(one(i) for i in (1, 2, 3))


FINDINGS = [
    ("nothing is wrong", {}, set()),
    ("a follower is a little behind", {"m2": {"applied": 10}}, set()),
    ("a follower is far behind", {"m1": {"last_log": 400}, "m2": {"applied": 400}}, {"lagging"}),
    ("how far it is behind is unknown", {"m2": {"applied": None}}, {"lag_unknown"}),
    (
        "a learner that never catches up",
        {"m3": {"state": "Learner", "applied": 1, "last_log": 1}},
        {"not_voter"},
    ),
    ("a follower is in an older term", {"m3": {"term": 4}}, {"term_behind"}),
    ("a follower names nobody", {"m3": {"leader": None}}, {"leaders_differ"}),
    ("two lead, and both are heard", {"m2": {"leader": 2, "term": 6, "quorum_ack_ms": 3}}, {"split_brain"}),
    (
        "an old leader that nobody hears",
        {"m2": {"leader": 2, "term": 4, "quorum_ack_ms": 9000}},
        {"leader_deposed", "term_behind"},
    ),
    ("a member has another's identity", {"m3": {"id": 2}}, {"wrong_id", "two_of_one_id"}),
    (
        "a member on an empty volume",
        {"m3": {"state": "Learner", "applied": None, "voters": (), "leader": None}},
        {"member_empty", "not_voter"},
    ),
    ("two lead in one term", {"m2": {"leader": 2, "quorum_ack_ms": 3}}, {"split_brain"}),
    ("raft has stopped", {"m3": {"running": False}}, {"raft_stopped"}),
    ("the leader has lost its quorum", {"m1": {"quorum_ack_ms": 60000}}, {"quorum_stale"}),
    ("the leader never had a quorum", {"m1": {"quorum_ack_ms": None}}, {"quorum_stale"}),
    (
        "membership is changing",
        {"m1": {"voters": (frozenset({1, 2, 3}), frozenset({1, 2}))}},
        {"membership_changing", "membership_differs"},
    ),
    ("a member is silent", {"m3": None}, {"port_closed"}),
]


@pytest.mark.parametrize("changed, wanted", [c[1:] for c in FINDINGS], ids=[c[0] for c in FINDINGS])
def test_one_fault_has_its_own_code(changed: dict[str, t.Any], wanted: set[str]) -> None:
    found = codes(cluster_verdict.evaluate_health(three(**changed), LIMITS))
    assert found == wanted if not wanted else wanted <= found


def test_a_restart_is_judged_without_the_member_itself() -> None:
    verdict = cluster_verdict.evaluate_health(
        three(m3={"applied": 0, "last_log": 0}, m1={"last_log": 9000, "applied": 9000}, m2={"applied": 9000}),
        LIMITS,
    )
    assert [r.ordinal for r in verdict.restart_safety if r.is_safe] == [3]


def test_a_member_that_calls_itself_unfit_is_not_counted_though_kubernetes_still_says_ready() -> None:
    members = list(three().members)
    members[2] = dataclasses.replace(members[2], ready=ProbeResult(False, "storage_error", "says so itself"))
    verdict = cluster_verdict.evaluate_health(observation(members), LIMITS)
    assert [r.ordinal for r in verdict.restart_safety if r.is_safe] == [3] and codes(verdict) == {
        "storage_error"
    }


def test_no_set_is_not_healthy() -> None:
    verdict = cluster_verdict.evaluate_health(Observation(0.0, 1, 1, None, ()), LIMITS)
    assert not verdict.healthy and codes(verdict) == {"set_missing"}


def told(verdict: Health) -> dict[str, str]:
    """The concerns about raft, by code."""
    return {r.code: r.message for r in verdict.concerns}


def three_groups(*leaders: int | None) -> Observation:
    """Three members that serve; one group each for these leaders."""
    groups = {f"g{n}": leader for n, leader in enumerate(leaders)}
    return observation(
        member(i, {name: view(i, leader) for name, leader in groups.items()}) for i in (1, 2, 3)
    )


def without(seen: Observation, ordinal: int) -> Observation:
    members = tuple(
        dataclasses.replace(m, raft=None, raft_error=SILENT) if m.ordinal == ordinal else m
        for m in seen.members
    )
    return dataclasses.replace(seen, members=members)


# What was seen, the concern, a reason that says it already.
APART = [
    ("one leads all", recorded("whole"), False, False),
    ("recorded: all serve, two lead", recorded("whole-leaders-split"), True, False),
    (
        "recorded: the leader came back and leads less",
        recorded("whole-leader-returned-same-term"),
        True,
        False,
    ),
    ("recorded: so it stays through a cold start", recorded("9-cold-restart"), True, False),
    ("recorded: one is missing", recorded("two-of-three-quorum"), False, True),
    ("recorded: one has left some groups", recorded("half-left"), False, True),
    ("recorded: no leader at all", recorded("leader-dead-3s"), False, False),
    ("three groups, three leaders", three_groups(1, 2, 3), True, False),
    ("one group is without a leader, the others are apart", three_groups(1, 2, None), True, False),
    ("one group is without a leader, the others are not", three_groups(1, 1, None), False, False),
    ("a member is silent", without(three_groups(1, 2, 2), 3), False, True),
    ("one group", three_groups(2), False, False),
]


@pytest.mark.parametrize("seen, concern, reason", [c[1:] for c in APART], ids=[c[0] for c in APART])
def test_leaders_apart_are_a_concern_until_they_stand_in_the_way(
    seen: Observation, concern: bool, reason: bool
) -> None:
    verdict = cluster_verdict.evaluate_health(seen, LIMITS)
    assert ("leaders_apart" in told(verdict), "join_blocked" in codes(verdict)) == (concern, reason)


def test_leaders_apart_say_who_leads_what_and_what_it_forbids() -> None:
    verdict = cluster_verdict.evaluate_health(recorded("whole-leaders-split"), LIMITS)
    assert verdict.healthy and told(verdict).keys() == {"leaders_apart"}
    assert re.search(r"\b2\D+metadata_0, offset_0\D+3\D+data_0", told(verdict)["leaders_apart"])


CUT = {"m1": {"purged": 40}}
# What the server's snapshots carry, what the members say; what is told of them.
UNSEEN = [
    ("everything", SNAPSHOT_COMPLETE, three(**CUT), False),
    ("nothing", SNAPSHOT_EMPTY, three(**CUT), True),
    ("all but deletions", SNAPSHOT_KEEPS_DELETED, three(**CUT), True),
    ("recorded: one lacks 2123 of 2511 values", SNAPSHOT_EMPTY, recorded("incomplete-follower"), True),
    ("recorded: a young one, whose logs are whole", SNAPSHOT_EMPTY, recorded("whole"), False),
    ("nothing, and every log is whole", SNAPSHOT_EMPTY, three(), False),
    (
        "nothing, and there is one member",
        SNAPSHOT_EMPTY,
        observation([member(1, {"g": view(1, purged=40, voters=(frozenset({1}),))})]),
        False,
    ),
    ("nothing, and the one that tells it is silent", SNAPSHOT_EMPTY, without(three(**CUT), 1), False),
]


@pytest.mark.parametrize("carry, seen, wanted", [c[1:] for c in UNSEEN], ids=[c[0] for c in UNSEEN])
def test_what_a_snapshot_does_not_carry_is_told_where_one_may_have_been_taken(
    carry: str, seen: Observation, wanted: bool
) -> None:
    seen = dataclasses.replace(seen, snapshot_behavior=RaftSnapshotBehavior(carry, 1000))
    verdict = cluster_verdict.evaluate_health(seen, HealthLimits(require_verified_content=False))
    text = told(verdict).get("content_unknown", "")
    assert mentions(text, 1000, *cluster_content.SNAPSHOT_DEFECT_DESCRIPTIONS[carry]) if wanted else not text
    assert verdict.healthy == (SILENT not in {m.raft_error for m in seen.members})


def test_the_content_warning_comes_last_with_its_hint() -> None:
    seen = dataclasses.replace(
        three_groups(1, 2), snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000), pdbs=()
    )
    members = tuple(
        dataclasses.replace(
            m, raft={name: dataclasses.replace(v, purged=1) for name, v in (m.raft or {}).items()}
        )
        for m in seen.members
    )
    seen = dataclasses.replace(seen, members=members)
    verdict = cluster_verdict.evaluate_health(seen, LIMITS)
    assert [r.code for r in verdict.concerns] == ["budget_missing", "leaders_apart", "content_unknown"]
    warning, hint = (line["text"] for line in report.build_status_screen(seen, verdict)[-2:])
    assert warning.startswith("content_unknown: ") and "pc_content" in hint


@pytest.mark.parametrize("defect", [SNAPSHOT_EMPTY, SNAPSHOT_KEEPS_DELETED])
@pytest.mark.parametrize("downtime_seconds, limit", [(7.5, 133), (30, 33)])
def test_the_plan_names_the_write_rate_limit_that_is_enforced(defect, downtime_seconds, limit):
    snapshots = RaftSnapshotBehavior(defect, 1000)
    (note,) = cluster_content.format_write_rate_warning(snapshots, downtime_seconds)
    assert mentions(note, limit, 1000)
    for rate in (limit, limit + 1):
        samples = cluster_content.WriteRate(entries_per_second=(rate,))
        finding = cluster_content.check_write_rate(samples, snapshots, 0, downtime_seconds)
        assert bool(finding) == (rate > limit)


def test_the_plan_names_no_write_rate_limit_if_raft_snapshots_are_complete():
    assert cluster_content.format_write_rate_warning(RaftSnapshotBehavior(), 7.5) == []


def test_the_plan_names_no_write_rate_limit_without_a_downtime():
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
def test_adding_faults_or_removing_knowledge_never_makes_it_healthy_nor_frees_a_restart(
    faults: list[tuple[int, t.Any]],
) -> None:
    members = list(three().members)
    free = 3
    for i, fault in faults:
        raft = members[i - 1].raft
        worse = None if fault is None or raft is None else {"g": dataclasses.replace(raft["g"], **fault)}
        members[i - 1] = dataclasses.replace(
            members[i - 1], raft=worse, raft_error=SILENT if worse is None else ProbeResult(None)
        )
        verdict = cluster_verdict.evaluate_health(observation(members), LIMITS)
        assert not verdict.healthy
        now = sum(r.is_safe for r in verdict.restart_safety)
        assert now <= free
        free = now
