# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next action of a rolling update. Observations pass through the real health and stability code."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
    Reason,
    StatefulSetView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PAUSED_ANNOTATION,
    STAGED_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
    compute_effective_step_timeout,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.client_rules import (
    ClientCheck,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import (
    NEXT_ACTION_NAMES,
    Action,
    Done,
    RaisePartition,
    ReachedTarget,
    ReplacePod,
    RestoreStrategy,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)

from ..cluster.test_evaluation import LIMITS, SILENT, claim, observation, pod, view

GOAL = UpgradeOptions(stable_seconds=10, step_timeout=900, stuck_timeout=15)


def one(ordinal: int, revision: str, **overrides: t.Any) -> Member:
    """Return one of three members, with ordinals 0 to 2 and raft IDs 1 to 3. Member 0 leads by default.

    The overrides ``pod`` and ``raft`` change fields of the pod and of the raft status. None removes the pod
    or the raft status.
    """
    raft_id = ordinal + 1
    pod_fields, raft = overrides.get("pod", {}), overrides.get("raft", {})
    member_pod = (
        None
        if pod_fields is None
        else dataclasses.replace(
            pod(ordinal), revision=revision, created_at=f"2026-01-0{4 - ordinal}T00:00:00Z"
        )
    )
    member_pod = member_pod and dataclasses.replace(member_pod, **pod_fields)
    views = (
        None
        if pod_fields is None or raft is None
        else {"g": dataclasses.replace(view(raft_id, overrides.get("leader", 1)), **raft)}
    )
    return Member(
        ordinal,
        raft_id,
        member_pod,
        claim(ordinal),
        ProbeResult(None),
        ProbeResult(None),
        views,
        ProbeResult(None) if views else SILENT,
    )


DEAD: dict[str, t.Any] = {
    "pod": {"ready": False, "container_running": False, "problem_code": "pod_crashing", "message": "exit 1"},
    "raft": None,
}
UNREADY: dict[str, t.Any] = {"pod": {"ready": False}}
GONE: dict[str, t.Any] = {"pod": None}
LEAVING: dict[str, t.Any] = {"pod": {"terminating": True, "ready": False}, "raft": None}
NO_RAFT_STATUS: dict[str, t.Any] = {"raft": None}


def look(revisions: str, partition: int = 3, at: float = 100.0, **overrides: t.Any) -> Observation:
    """Return an observation of a cluster that is being updated from revision a to revision b.

    :param revisions: one letter for the revision of each member's pod, lowest ordinal first.
    """
    spec = {
        "update_revision": "b",
        "current_revision": "a",
        "template_hash": "t",
        "resource_version": "7",
        **overrides.pop("spec", {}),
    }
    members = [
        one(o, r, **{"leader": overrides.get("leader", 1), **overrides.get(f"m{o}", {})})
        for o, r in enumerate(revisions)
    ]
    sts = StatefulSetView("pc", "u", 3, 0, True, partition, **{"image": "img:1", **spec})
    return dataclasses.replace(
        observation(members), sts=sts, timestamp=at, read_errors=overrides.get("read_errors", ())
    )


def remove_config_map(observed: Observation) -> Observation:
    """Return the observation without the ConfigMap that the members mount."""
    return dataclasses.replace(observed, missing_config_maps=("pc-config",))


def after(
    *observations: Observation,
    goal: UpgradeOptions = GOAL,
    gap: tuple[Reason, ...] = (),
    every: float = 5.0,
) -> Action:
    """Return the action for the last observation, which is repeated until the stable window has passed."""
    stability, at = Stability(), 0.0
    observed = observations[-1]
    for observed in [*observations, *[observations[-1]] * 4]:
        observed, at = dataclasses.replace(observed, timestamp=at), at + every
        health = evaluate_health(observed, LIMITS)
        stability = update_stability_and_progress(stability, observed, health, GOAL)
    return decide_next_upgrade_action(
        UpgradeState(observed, evaluate_health(observed, LIMITS), stability, gap), goal
    )


def decide_at_first_observation(
    observed: Observation, goal: UpgradeOptions = GOAL, **state_fields: t.Any
) -> Action:
    """Return the action for the first observation of a run."""
    health = evaluate_health(observed, LIMITS)
    return decide_next_upgrade_action(
        UpgradeState(
            observed,
            health,
            update_stability_and_progress(Stability(), observed, health, GOAL),
            **state_fields,
        ),
        goal,
    )


def told(action: Action) -> tuple[t.Any, ...]:
    """Return a tuple of the action kind, the ordinal or partition, and the pod UID or first reason code."""
    if isinstance(action, ReplacePod):
        return ("move", action.ordinal, action.uid)
    if isinstance(action, RaisePartition):
        return ("park", action.partition, action.reason.code)
    if isinstance(action, RestoreStrategy):
        return ("rest", action.partition)
    if isinstance(action, Wait | Hold):
        return (NEXT_ACTION_NAMES[type(action)], action.reasons[0].code)
    return (NEXT_ACTION_NAMES[type(action)],)


@pytest.mark.parametrize("revisions, expected", [("bbb", ("hold",)), ("aaa", ("park", 3))])
def test_replaced_statefulset_is_a_foreign_change_and_not_a_finished_update(
    revisions: str, expected: tuple[t.Any, ...]
) -> None:
    """The replacement has an older template and none of the collection's annotations."""
    goal = dataclasses.replace(GOAL, staged_digest="t")
    replaced = look(revisions, partition=0, spec={"template_hash": "old"})
    assert told(after(replaced, goal=goal)) == (*expected, "foreign_change")


PAUSED_SPEC = {"annotations": {PAUSED_ANNOTATION: "true", STAGED_ANNOTATION: "t"}}
FOREIGN_SPEC = {"annotations": {STAGED_ANNOTATION: "another"}}
ON_DELETE = {"strategy": "OnDelete"}
ROLLBACK_SPEC = {"current_revision": "b"}

STEPS: list[tuple[str, Observation, tuple[t.Any, ...]]] = [
    ("the highest ordinal is updated first", look("aaa"), ("move", 2, "")),
    ("the middle ordinal is updated second", look("aab", 2), ("move", 1, "")),
    ("the lowest ordinal is updated last", look("abb", 1), ("move", 0, "")),
    ("all updated, partition not restored", look("bbb", 3), ("rest", 0)),
    ("all updated, partition restored", look("bbb", 0), ("done",)),
    (
        "all updated, strategy still OnDelete",
        look("bbb", 0, spec=ON_DELETE),
        ("rest", 0),
    ),
    ("no StatefulSet", dataclasses.replace(look("aaa"), sts=None), ("hold", "set_missing")),
    (
        "the controller lags",
        dataclasses.replace(look("aaa"), sts=dataclasses.replace(look("aaa").sts, generation_observed=False)),
        ("wait", "set_not_observed"),
    ),
    (
        "no update revision yet",
        look("aaa", spec={"update_revision": ""}),
        ("wait", "set_not_observed"),
    ),
    ("foreign template", look("aaa", spec=FOREIGN_SPEC), ("hold", "foreign_change")),
    (
        "foreign template that the controller would roll out",
        look("aac", 1, spec=FOREIGN_SPEC),
        ("park", 3, "foreign_change"),
    ),
    (
        "foreign template, one pod terminating",
        look("aac", 1, spec=FOREIGN_SPEC, m2=LEAVING),
        ("park", 2, "foreign_change"),
    ),
    ("partition lowered to 0", look("aaa", 0), ("park", 3, "foreign_change")),
    (
        "partition lowered below the restarting member",
        look("aab", 0, m2=GONE),
        ("park", 2, "foreign_change"),
    ),
    (
        "partition lowered, but another pod is missing",
        look("aab", 1, m2=GONE),
        ("park", 2, "would_break_quorum"),
    ),
    (
        "partition lowered, but another member is unhealthy",
        look("aab", 1, m0=NO_RAFT_STATUS),
        ("park", 2, "would_break_quorum"),
    ),
    ("partition lowered, pod not yet deleted", look("aaa", 2), ("wait", "set_not_observed")),
    ("pod terminating", look("aaa", 2, m2=LEAVING), ("wait", "pod_terminating")),
    ("pod deleted", look("aab", 2, m2=GONE), ("wait", "pod_missing")),
    ("new pod not Ready", look("aab", 2, m2=UNREADY), ("wait", "pod_not_ready")),
    ("another member is unhealthy", look("aab", 2, m0=NO_RAFT_STATUS), ("wait", "no_leader")),
    (
        "one member lags far behind",
        look("aab", 2, leader=2, m1={"raft": {"last_log": 900, "applied": 900}}),
        ("wait", "lagging"),
    ),
    (
        "an API read failed",
        look("aaa", read_errors=(Reason("unknown_fact", "budgets"),)),
        ("wait", "unknown_fact"),
    ),
    ("paused", look("aab", 2, spec=PAUSED_SPEC), ("hold", "paused")),
    ("ConfigMap missing", remove_config_map(look("aab", 2)), ("hold", "named_missing")),
    ("ConfigMap missing, all updated", remove_config_map(look("bbb", 3)), ("rest", 0)),
    (
        "paused during a restart",
        look("aab", 2, spec=PAUSED_SPEC, m2=UNREADY),
        ("wait", "pod_not_ready"),
    ),
    ("paused, all updated", look("bbb", 3, spec=PAUSED_SPEC), ("rest", 0)),
    ("next member not Ready", look("aaa", m2=UNREADY), ("move", 2, "")),
    (
        "next member not Ready, and paused",
        look("aaa", m2=UNREADY, spec=PAUSED_SPEC),
        ("hold", "paused"),
    ),
    ("partition lowered to a member that is not Ready", look("aaa", 2, m2=UNREADY), ("move", 2, "uid-2")),
    ("a later member is not Ready", look("aaa", m0=UNREADY), ("wait", "pod_not_ready")),
    ("two members not Ready", look("aaa", m2=UNREADY, m1=UNREADY), ("wait", "pod_not_ready")),
    (
        "two members not Ready, partition lowered to one of them",
        look("aaa", 2, m2=UNREADY, m1=UNREADY),
        ("wait", "pod_not_ready"),
    ),
    (
        "OnDelete, any unhealthy member first",
        look("aaa", 0, spec=ON_DELETE, m0=UNREADY, leader=2),
        ("move", 0, "uid-0"),
    ),
    (
        "OnDelete, unhealthy member with a wrong raft ID",
        look("aaa", 0, spec=ON_DELETE, m1={**UNREADY, "raft": {"id": 9}}),
        ("wait", "wrong_id"),
    ),
    (
        "rollback deletes the newest pod first",
        look("abb", 3, spec={**ROLLBACK_SPEC, "update_revision": "a", "current_revision": "a"}),
        ("move", 1, "uid-1"),
    ),
    (
        "rollback deletes the crashing pod first",
        look("abb", 3, spec={"update_revision": "a"}, m2=DEAD),
        ("move", 2, "uid-2"),
    ),
    (
        "rollback does not use the partition",
        look("aab", 3, spec={"update_revision": "a"}),
        ("move", 2, "uid-2"),
    ),
    ("rollback, all members reverted", look("aaa", 3, spec={"update_revision": "a"}), ("rest", 0)),
]


@pytest.mark.parametrize("observed, expected", [c[1:] for c in STEPS], ids=[c[0] for c in STEPS])
def test_upgrade_chooses_the_expected_action_after_the_stable_window(
    observed: Observation, expected: tuple[t.Any, ...]
) -> None:
    assert told(after(observed, goal=dataclasses.replace(GOAL, stuck_timeout=1000))) == expected


WRITING_STEPS = [c for c in STEPS if c[2][0] in ("move", "rest", "done")]


@pytest.mark.parametrize("observed", [c[1] for c in WRITING_STEPS], ids=[c[0] for c in WRITING_STEPS])
def test_upgrade_neither_replaces_a_pod_nor_finishes_at_the_first_observation(observed: Observation) -> None:
    assert told(decide_at_first_observation(observed)) in {("wait", "not_stable"), ("hold", "paused")}


@pytest.mark.parametrize("observed", [c[1] for c in STEPS if c[1].sts], ids=[c[0] for c in STEPS if c[1].sts])
def test_upgrade_neither_replaces_a_pod_nor_finishes_while_an_api_read_fails(observed: Observation) -> None:
    incomplete = dataclasses.replace(
        observed, read_errors=(Reason("unknown_fact", "claims could not be read"),)
    )
    for is_rollback in (False, True):
        assert not isinstance(
            after(incomplete, goal=dataclasses.replace(GOAL, is_rollback=is_rollback)),
            ReplacePod | RestoreStrategy | Done | ReachedTarget,
        )


ORDERS = [
    ("first follower", "aaa", 3, 1),
    ("second follower", "aba", 3, 0),
    ("only the leader is left", "bba", 3, 2),
    ("the leader has the lowest ordinal", "aaa", 1, 2),
]


@pytest.mark.parametrize("revisions, leader, expected", [c[1:] for c in ORDERS], ids=[c[0] for c in ORDERS])
def test_upgrade_restarts_the_leader_last_with_the_ondelete_strategy(
    revisions: str, leader: int, expected: int
) -> None:
    goal = dataclasses.replace(GOAL, leader_last=True)
    assert told(after(look(revisions, 0, leader=leader, spec=ON_DELETE), goal=goal)) == (
        "move",
        expected,
        f"uid-{expected}",
    )


def test_leader_last_has_no_effect_with_the_rolling_update_strategy() -> None:
    assert told(after(look("aaa", leader=3), goal=dataclasses.replace(GOAL, leader_last=True))) == (
        "move",
        2,
        "",
    )


def test_upgrade_stops_at_max_updated_members_once_the_cluster_is_stable() -> None:
    goal = dataclasses.replace(GOAL, max_updated_members=1)
    assert told(after(look("aaa"), goal=goal)) == ("move", 2, "")
    assert told(decide_at_first_observation(look("aab", 2), goal)) == ("wait", "not_stable")
    assert told(after(look("aab", 2), goal=goal)) == ("enough",)
    assert told(after(look("aab", 2, m1=UNREADY), goal=goal)) == ("wait", "pod_not_ready")


def test_measured_write_gap_stops_the_next_restart_but_not_a_finished_upgrade() -> None:
    gap = (Reason("write_gap", "4,000 ms"),)
    assert told(after(look("aab", 2), gap=gap)) == ("hold", "write_gap")
    assert told(after(look("bbb", 0), gap=gap)) == ("done",)


def test_upgrade_stops_at_the_stuck_timeout_for_a_crash_and_at_the_step_timeout_otherwise() -> None:
    assert told(after(look("aab", 2, m2=DEAD), every=1)) == ("wait", "pod_crashing")
    assert told(after(look("aab", 2, m2=DEAD), every=5)) == ("hold", "pod_crashing")
    assert told(after(look("aab", 2, m2=UNREADY), every=224)) == ("wait", "pod_not_ready")
    stopped = after(look("aab", 2, m2=UNREADY), every=226)
    assert told(stopped) == ("hold", "step_timeout")
    assert (
        isinstance(stopped, Hold)
        and "pod_not_ready" in stopped.reasons[0].message
        and stopped.reasons[0].member == 2
    )


def test_stuck_timeout_restarts_when_the_pod_gets_a_different_problem() -> None:
    image = {**DEAD, "pod": {**DEAD["pod"], "problem_code": "pod_image"}}
    assert told(after(look("aab", 2, m2=DEAD), look("aab", 2, m2=image), every=3)) == ("wait", "pod_image")


def test_member_that_keeps_restarting_is_never_stable_and_reaches_the_step_timeout() -> None:
    observations = [look("aab", 2, m2={"pod": {"restart_count": n}}) for n in range(200)]
    assert told(after(*observations[:100])) == ("move", 1, "")
    stability = Stability()
    for n, observed in enumerate(observations):
        observed = dataclasses.replace(observed, timestamp=5.0 * n)
        health = evaluate_health(observed, LIMITS)
        stability = update_stability_and_progress(stability, observed, health, GOAL)
        action = told(decide_next_upgrade_action(UpgradeState(observed, health, stability), GOAL))
        assert action == ("wait", "not_stable") if 5.0 * n < 910 else action == ("hold", "step_timeout")


def test_upgrade_waits_if_the_next_restart_would_break_quorum() -> None:
    observed = look("aaa")
    health = dataclasses.replace(evaluate_health(observed, LIMITS), restart_safety=())
    stability = dataclasses.replace(
        update_stability_and_progress(Stability(), observed, health, GOAL), healthy_seconds=60.0
    )
    assert told(decide_next_upgrade_action(UpgradeState(observed, health, stability), GOAL)) == (
        "wait",
        "would_break_quorum",
    )


def test_upgrade_does_not_replace_an_unready_pod_whose_pvc_is_missing() -> None:
    observed = look("aaa", m2=UNREADY)
    members = (*observed.members[:2], dataclasses.replace(observed.members[2], pvc=None))
    assert told(after(dataclasses.replace(observed, members=members))) == ("wait", "pod_not_ready")


def test_unready_member_is_not_replaced_until_the_previous_member_is_stable() -> None:
    healthy, newer = look("aab", 2), look("aab", 2, m2={"pod": {"uid": "new"}}, m1=UNREADY)
    stability = Stability()
    for at, observed in enumerate([healthy] * 20 + [newer] * 10):
        observed = dataclasses.replace(observed, timestamp=float(at))
        health = evaluate_health(observed, LIMITS)
        stability = update_stability_and_progress(stability, observed, health, GOAL)
        action = told(decide_next_upgrade_action(UpgradeState(observed, health, stability), GOAL))
    assert action == ("wait", "not_stable")


def test_rollback_replaces_the_lower_of_two_down_members_first_because_it_blocks_the_other() -> None:
    spec = {"update_revision": "a"}
    goal = dataclasses.replace(GOAL, is_rollback=True, stuck_timeout=1000)
    both = look("abb", 3, spec=spec, m1=DEAD, m2=DEAD)
    assert told(after(both, goal=goal)) == ("move", 1, "uid-1")
    assert told(after(both, goal=dataclasses.replace(goal, is_rollback=False))) == ("wait", "pod_crashing")
    assert told(after(look("abb", 3, spec=spec, m1=DEAD, m2=GONE), goal=goal)) == (
        "move",
        1,
        "uid-1",
    )
    assert told(after(look("aab", 3, spec=spec, m1=UNREADY, m2=DEAD), goal=goal)) == (
        "wait",
        "pod_not_ready",
    )
    assert told(after(look("aab", 3, spec=spec, m1=GONE, m2=DEAD), goal=goal)) == (
        "wait",
        "pod_missing",
    )


def track_stability(*steps: tuple[float, dict[str, t.Any]]) -> Stability:
    stability = Stability()
    for at, overrides in steps:
        observed = look("aab", 2, at=at, **overrides)
        stability = update_stability_and_progress(
            stability, observed, evaluate_health(observed, LIMITS), GOAL
        )
    return stability


def build_log_overrides(last_log: int, applied: int, leader: int = 1, term: int = 5) -> dict[str, t.Any]:
    """Return overrides in which the log ends at ``last_log`` and member 2 is at index ``applied``."""

    def build_raft_overrides(raft_id: int, applied_index: int) -> dict[str, t.Any]:
        return {"raft": {"last_log": last_log, "applied": applied_index, "term": term}}

    return {
        "leader": leader,
        "m0": build_raft_overrides(1, last_log),
        "m1": build_raft_overrides(2, last_log),
        "m2": build_raft_overrides(3, applied),
    }


RESTARTED = {
    **build_log_overrides(150, 110),
    "m2": {"pod": {"restart_count": 1}, "raft": {"last_log": 150, "applied": 110}},
}
STABILITY_CASES: list[tuple[str, list[tuple[float, dict[str, t.Any]]], float, set[int]]] = [
    ("always healthy", [(0, {}), (5, {}), (9, {})], 9, set()),
    (
        "a container restart resets the window",
        [(0, {}), (5, {"m0": {"pod": {"restart_count": 1}}}), (9, {"m0": {"pod": {"restart_count": 1}}})],
        4,
        set(),
    ),
    (
        "a new pod resets the window",
        [(0, {}), (5, {"m1": {"pod": {"uid": "n"}}}), (9, {"m1": {"pod": {"uid": "n"}}})],
        4,
        set(),
    ),
    (
        "an election resets the window",
        [(0, {}), (5, build_log_overrides(100, 100, 2, 6)), (9, build_log_overrides(100, 100, 2, 6))],
        4,
        set(),
    ),
    (
        "an unhealthy observation resets the window",
        [(0, {}), (5, {"m0": NO_RAFT_STATUS}), (6, {}), (9, {})],
        3,
        set(),
    ),
    ("no observation for an hour", [(0, {}), (3600, {})], 10, set()),
    ("the clock went back", [(50, {}), (10, {}), (12, {})], 2, set()),
    (
        "rejoined, below the catch-up target",
        [(0, build_log_overrides(100, 40)), (5, build_log_overrides(150, 99))],
        0,
        {2},
    ),
    (
        "rejoined, past the catch-up target",
        [
            (0, build_log_overrides(100, 40)),
            (5, build_log_overrides(150, 100)),
            (9, build_log_overrides(190, 110)),
        ],
        4,
        set(),
    ),
    (
        "entries lost with the old leader are not awaited",
        [
            (0, build_log_overrides(100, 40)),
            (5, build_log_overrides(90, 90, 2, 6)),
            (9, build_log_overrides(90, 90, 2, 6)),
        ],
        4,
        set(),
    ),
    (
        "a failed raft query keeps the catch-up target",
        [
            (0, build_log_overrides(100, 40)),
            (3, {**build_log_overrides(150, 99), "m2": NO_RAFT_STATUS}),
            (5, build_log_overrides(190, 120)),
        ],
        0,
        set(),
    ),
    (
        "a restarted process gets a new catch-up target",
        [(0, build_log_overrides(100, 99)), (5, RESTARTED)],
        0,
        {2},
    ),
]


@pytest.mark.parametrize(
    "steps, healthy_seconds, lagging_ordinals",
    [c[1:] for c in STABILITY_CASES],
    ids=[c[0] for c in STABILITY_CASES],
)
def test_stability_tracks_healthy_seconds_and_lagging_members_across_observations(
    steps: list[tuple[float, dict[str, t.Any]]], healthy_seconds: float, lagging_ordinals: set[int]
) -> None:
    stability = track_stability(*steps)
    assert stability.healthy_seconds == healthy_seconds
    assert stability.lagging_ordinals == lagging_ordinals


def test_lagging_old_member_delays_the_next_restart_even_without_a_stable_window() -> None:
    observed = look("aab", 2, m0={"raft": {"applied": 50}})
    health = evaluate_health(observed, LIMITS)
    assert health.healthy
    action = decide_next_upgrade_action(
        UpgradeState(observed, health, update_stability_and_progress(Stability(), observed, health, GOAL)),
        dataclasses.replace(GOAL, stable_seconds=0),
    )
    assert told(action) == ("wait", "not_caught_up")


def test_stall_timer_is_reset_by_progress_and_not_by_api_writes() -> None:
    observed = look("aaa")
    stability = update_stability_and_progress(Stability(), observed, evaluate_health(observed, LIMITS), GOAL)
    assert stability.stall.stalled_seconds == 0.0
    for n in range(1, 15):
        stability = update_stability_and_progress(
            stability,
            dataclasses.replace(observed, timestamp=100.0 + 5 * n),
            evaluate_health(observed, LIMITS),
            GOAL,
            did_write=True,
        )
    assert (stability.stall.stalled_seconds, stability.stall.stalled_writes) == (60.0, 12), (
        "the stable window ended after 10 s, which counts as progress"
    )
    newer = look("aab", 2, at=171.0)
    assert (
        update_stability_and_progress(
            stability, newer, evaluate_health(newer, LIMITS), GOAL
        ).stall.stalled_seconds
        == 0.0
    )


@pytest.mark.parametrize(
    "stall, expected",
    [
        (StallTracker(stalled_seconds=899.0), ("move", 2, "")),
        (StallTracker(stalled_seconds=910.0), ("hold", "no_progress")),
        (StallTracker(stalled_writes=50), ("hold", "no_progress")),
    ],
)
def test_upgrade_stops_after_too_many_seconds_or_api_writes_without_progress(
    stall: StallTracker, expected: tuple[t.Any, ...]
) -> None:
    observed = look("aaa")
    health = evaluate_health(observed, LIMITS)
    stability = dataclasses.replace(
        update_stability_and_progress(Stability(), observed, health, GOAL), healthy_seconds=60.0, stall=stall
    )
    assert told(decide_next_upgrade_action(UpgradeState(observed, health, stability), GOAL)) == expected


@pytest.mark.parametrize(
    "requested_seconds, reconnect_seconds, expected_seconds",
    [(900.0, 140, 900.0), (60.0, 140, 150.0), (60.0, 0, 60.0)],
)
def test_step_timeout_is_raised_to_cover_the_reconnect_time_of_a_member(
    requested_seconds: float, reconnect_seconds: int, expected_seconds: float
) -> None:
    assert (
        compute_effective_step_timeout(requested_seconds, reconnect_seconds, GOAL.stable_seconds)
        == expected_seconds
    )


CLIENTS_STALLED = ClientCheck(Reason("clients_stalled", "No message arrives."), is_required=True)


@pytest.mark.parametrize(
    "observed, clients, step_timeout, expected",
    [
        (look("aab", 2), ClientCheck(), 900, ReplacePod),
        (look("aab", 2), CLIENTS_STALLED, 900, Wait),
        (look("bbb", 0), CLIENTS_STALLED, 900, Wait),
        (look("aab", 2), CLIENTS_STALLED, 0, Hold),
        (look("aaa"), ClientCheck(Reason("starting", "The probe starts.")), 0, Wait),
        (look("aab", 2, spec={"annotations": {PAUSED_ANNOTATION: "true"}}), CLIENTS_STALLED, 900, Hold),
        (look("aaa", m2=DEAD), CLIENTS_STALLED, 900, ReplacePod),
    ],
)
def test_stalled_clients_delay_every_upgrade_action_except_a_repair_or_pause(
    observed: Observation, clients: ClientCheck, step_timeout: int, expected: type
) -> None:
    options = dataclasses.replace(GOAL, stable_seconds=0, step_timeout=step_timeout)
    assert isinstance(decide_at_first_observation(observed, options, clients=clients), expected)
