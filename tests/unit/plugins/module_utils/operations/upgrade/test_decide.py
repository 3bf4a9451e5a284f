# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next action of a rolling update. Observations pass through the real health and stability code."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
    compute_effective_step_timeout,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.client_rules import (
    ClientCheck,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    NEXT_ACTION_NAMES,
    Action,
    RaisePartition,
    ReachedTarget,
    ReplacePod,
    RestoreStrategy,
    Updated,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult

from ...cluster.test_evaluation import (
    LIMITS,
    PORT_CLOSED,
    build_bound_pvc,
    build_cluster_observation,
    build_raft_group_view,
    build_running_pod,
)

UPGRADE_OPTIONS = UpgradeOptions(stable_seconds=10, step_timeout=900, stuck_timeout=15)


def build_rollout_member(ordinal: int, revision: str, **overrides: t.Any) -> Member:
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
            build_running_pod(ordinal), revision=revision, created_at=f"2026-01-0{4 - ordinal}T00:00:00Z"
        )
    )
    member_pod = member_pod and dataclasses.replace(member_pod, **pod_fields)
    views = (
        None
        if pod_fields is None or raft is None
        else {"g": dataclasses.replace(build_raft_group_view(raft_id, overrides.get("leader", 1)), **raft)}
    )
    return Member(
        ordinal,
        raft_id,
        member_pod,
        build_bound_pvc(ordinal),
        ProbeResult(None),
        ProbeResult(None),
        views,
        ProbeResult(None) if views else PORT_CLOSED,
    )


CRASHING: dict[str, t.Any] = {
    "pod": {"ready": False, "container_running": False, "problem_code": "pod_crashing", "message": "exit 1"},
    "raft": None,
}
UNREADY: dict[str, t.Any] = {"pod": {"ready": False}}
NO_POD: dict[str, t.Any] = {"pod": None}
TERMINATING: dict[str, t.Any] = {"pod": {"terminating": True, "ready": False}, "raft": None}
NO_RAFT_STATUS: dict[str, t.Any] = {"raft": None}


def observe_rollout(revisions: str, partition: int = 3, at: float = 100.0, **overrides: t.Any) -> Observation:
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
        build_rollout_member(o, r, **{"leader": overrides.get("leader", 1), **overrides.get(f"m{o}", {})})
        for o, r in enumerate(revisions)
    ]
    sts = StatefulSetView("pc", "u", 3, 0, True, partition, **{"image": "img:1", **spec})
    return dataclasses.replace(
        build_cluster_observation(members),
        sts=sts,
        timestamp=at,
        read_errors=overrides.get("read_errors", ()),
    )


def remove_config_map(observed: Observation) -> Observation:
    """Return the observation without the ConfigMap that the members mount."""
    return dataclasses.replace(observed, missing_config_maps=("pc-config",))


def decide_when_stable(
    *observations: Observation,
    options: UpgradeOptions = UPGRADE_OPTIONS,
    gap: tuple[Reason, ...] = (),
    every: float = 5.0,
    **state_fields: t.Any,
) -> Action:
    """Return the action for the last observation, which is repeated until the stable window has passed."""
    stability, at = Stability(), 0.0
    observed = observations[-1]
    for observed in [*observations, *[observations[-1]] * 4]:
        observed, at = dataclasses.replace(observed, timestamp=at), at + every
        health = evaluate_health(observed, LIMITS)
        stability = update_stability_and_progress(stability, observed, health, UPGRADE_OPTIONS)
    return decide_next_upgrade_action(
        UpgradeState(observed, evaluate_health(observed, LIMITS), stability, gap, **state_fields), options
    )


def decide_at_first_observation(
    observed: Observation, goal: UpgradeOptions = UPGRADE_OPTIONS, **state_fields: t.Any
) -> Action:
    """Return the action for the first observation of a run."""
    health = evaluate_health(observed, LIMITS)
    return decide_next_upgrade_action(
        UpgradeState(
            observed,
            health,
            update_stability_and_progress(Stability(), observed, health, UPGRADE_OPTIONS),
            **state_fields,
        ),
        goal,
    )


def summarize_action(action: Action) -> tuple[t.Any, ...]:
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
    goal = dataclasses.replace(UPGRADE_OPTIONS, staged_digest="t")
    replaced = observe_rollout(revisions, partition=0, spec={"template_hash": "old"})
    assert summarize_action(decide_when_stable(replaced, options=goal)) == (*expected, "foreign_change")


PAUSED_SPEC = {"annotations": {PAUSED_ANNOTATION: "true", STAGED_ANNOTATION: "t"}}
FOREIGN_SPEC = {"annotations": {STAGED_ANNOTATION: "another"}}
ON_DELETE = {"strategy": "OnDelete"}
ROLLBACK_SPEC = {"current_revision": "b"}

STEPS: list[tuple[str, Observation, tuple[t.Any, ...]]] = [
    ("the highest ordinal is updated first", observe_rollout("aaa"), ("move", 2, "")),
    ("the middle ordinal is updated second", observe_rollout("aab", 2), ("move", 1, "")),
    ("the lowest ordinal is updated last", observe_rollout("abb", 1), ("move", 0, "")),
    ("all updated, partition not restored", observe_rollout("bbb", 3), ("rest", 0)),
    ("all updated, partition restored", observe_rollout("bbb", 0), ("done",)),
    (
        "all updated, strategy still OnDelete",
        observe_rollout("bbb", 0, spec=ON_DELETE),
        ("rest", 0),
    ),
    ("no StatefulSet", dataclasses.replace(observe_rollout("aaa"), sts=None), ("hold", "set_missing")),
    (
        "the controller lags",
        dataclasses.replace(
            observe_rollout("aaa"),
            sts=dataclasses.replace(observe_rollout("aaa").sts, generation_observed=False),
        ),
        ("wait", "set_not_observed"),
    ),
    (
        "no update revision yet",
        observe_rollout("aaa", spec={"update_revision": ""}),
        ("wait", "set_not_observed"),
    ),
    ("foreign template", observe_rollout("aaa", spec=FOREIGN_SPEC), ("hold", "foreign_change")),
    (
        "foreign template that the controller would roll out",
        observe_rollout("aac", 1, spec=FOREIGN_SPEC),
        ("park", 3, "foreign_change"),
    ),
    (
        "foreign template, one pod terminating",
        observe_rollout("aac", 1, spec=FOREIGN_SPEC, m2=TERMINATING),
        ("park", 2, "foreign_change"),
    ),
    ("partition lowered to 0", observe_rollout("aaa", 0), ("park", 3, "foreign_change")),
    (
        "partition lowered below the restarting member",
        observe_rollout("aab", 0, m2=NO_POD),
        ("park", 2, "foreign_change"),
    ),
    (
        "partition lowered, but another pod is missing",
        observe_rollout("aab", 1, m2=NO_POD),
        ("park", 2, "would_break_quorum"),
    ),
    (
        "partition lowered, but another member is unhealthy",
        observe_rollout("aab", 1, m0=NO_RAFT_STATUS),
        ("park", 2, "would_break_quorum"),
    ),
    ("partition lowered, pod not yet deleted", observe_rollout("aaa", 2), ("wait", "set_not_observed")),
    ("pod terminating", observe_rollout("aaa", 2, m2=TERMINATING), ("wait", "pod_terminating")),
    ("pod deleted", observe_rollout("aab", 2, m2=NO_POD), ("wait", "pod_missing")),
    ("new pod not Ready", observe_rollout("aab", 2, m2=UNREADY), ("wait", "pod_not_ready")),
    ("another member is unhealthy", observe_rollout("aab", 2, m0=NO_RAFT_STATUS), ("wait", "no_leader")),
    (
        "one member lags far behind",
        observe_rollout("aab", 2, leader=2, m1={"raft": {"last_log": 900, "applied": 900}}),
        ("wait", "lagging"),
    ),
    (
        "an API read failed",
        observe_rollout("aaa", read_errors=(Reason("unknown_fact", "budgets"),)),
        ("wait", "unknown_fact"),
    ),
    ("paused", observe_rollout("aab", 2, spec=PAUSED_SPEC), ("hold", "paused")),
    ("ConfigMap missing", remove_config_map(observe_rollout("aab", 2)), ("hold", "named_missing")),
    ("ConfigMap missing, all updated", remove_config_map(observe_rollout("bbb", 3)), ("rest", 0)),
    (
        "paused during a restart",
        observe_rollout("aab", 2, spec=PAUSED_SPEC, m2=UNREADY),
        ("wait", "pod_not_ready"),
    ),
    ("paused, all updated", observe_rollout("bbb", 3, spec=PAUSED_SPEC), ("rest", 0)),
    ("next member not Ready", observe_rollout("aaa", m2=UNREADY), ("move", 2, "")),
    (
        "next member not Ready, and paused",
        observe_rollout("aaa", m2=UNREADY, spec=PAUSED_SPEC),
        ("hold", "paused"),
    ),
    (
        "partition lowered to a member that is not Ready",
        observe_rollout("aaa", 2, m2=UNREADY),
        ("move", 2, "uid-2"),
    ),
    ("a later member is not Ready", observe_rollout("aaa", m0=UNREADY), ("wait", "pod_not_ready")),
    ("two members not Ready", observe_rollout("aaa", m2=UNREADY, m1=UNREADY), ("wait", "pod_not_ready")),
    (
        "two members not Ready, partition lowered to one of them",
        observe_rollout("aaa", 2, m2=UNREADY, m1=UNREADY),
        ("wait", "pod_not_ready"),
    ),
    (
        "OnDelete, any unhealthy member first",
        observe_rollout("aaa", 0, spec=ON_DELETE, m0=UNREADY, leader=2),
        ("move", 0, "uid-0"),
    ),
    (
        "OnDelete, unhealthy member with a wrong raft ID",
        observe_rollout("aaa", 0, spec=ON_DELETE, m1={**UNREADY, "raft": {"id": 9}}),
        ("wait", "wrong_id"),
    ),
    (
        "rollback deletes the newest pod first",
        observe_rollout("abb", 3, spec={**ROLLBACK_SPEC, "update_revision": "a", "current_revision": "a"}),
        ("move", 1, "uid-1"),
    ),
    (
        "rollback deletes the crashing pod first",
        observe_rollout("abb", 3, spec={"update_revision": "a"}, m2=CRASHING),
        ("move", 2, "uid-2"),
    ),
    (
        "rollback does not use the partition",
        observe_rollout("aab", 3, spec={"update_revision": "a"}),
        ("move", 2, "uid-2"),
    ),
    ("rollback, all members reverted", observe_rollout("aaa", 3, spec={"update_revision": "a"}), ("rest", 0)),
]


@pytest.mark.parametrize("observed, expected", [c[1:] for c in STEPS], ids=[c[0] for c in STEPS])
def test_upgrade_picks_the_expected_next_step_for_each_rollout_state_after_waiting_for_stability(
    observed: Observation, expected: tuple[t.Any, ...]
) -> None:
    assert (
        summarize_action(
            decide_when_stable(observed, options=dataclasses.replace(UPGRADE_OPTIONS, stuck_timeout=1000))
        )
        == expected
    )


WRITING_STEPS = [c for c in STEPS if c[2][0] in ("move", "rest", "done")]


@pytest.mark.parametrize("observed", [c[1] for c in WRITING_STEPS], ids=[c[0] for c in WRITING_STEPS])
def test_upgrade_neither_replaces_a_pod_nor_finishes_at_the_first_observation(observed: Observation) -> None:
    assert summarize_action(decide_at_first_observation(observed)) in {
        ("wait", "not_stable"),
        ("hold", "paused"),
    }


@pytest.mark.parametrize("observed", [c[1] for c in STEPS if c[1].sts], ids=[c[0] for c in STEPS if c[1].sts])
def test_upgrade_neither_replaces_a_pod_nor_finishes_while_an_api_read_fails(observed: Observation) -> None:
    incomplete = dataclasses.replace(
        observed, read_errors=(Reason("unknown_fact", "claims could not be read"),)
    )
    for is_rollback in (False, True):
        assert not isinstance(
            decide_when_stable(
                incomplete, options=dataclasses.replace(UPGRADE_OPTIONS, is_rollback=is_rollback)
            ),
            ReplacePod | RestoreStrategy | Updated | ReachedTarget,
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
    goal = dataclasses.replace(UPGRADE_OPTIONS, leader_last=True)
    assert summarize_action(
        decide_when_stable(observe_rollout(revisions, 0, leader=leader, spec=ON_DELETE), options=goal)
    ) == (
        "move",
        expected,
        f"uid-{expected}",
    )


def test_leader_last_has_no_effect_with_the_rolling_update_strategy() -> None:
    assert summarize_action(
        decide_when_stable(
            observe_rollout("aaa", leader=3), options=dataclasses.replace(UPGRADE_OPTIONS, leader_last=True)
        )
    ) == (
        "move",
        2,
        "",
    )


def test_upgrade_stops_at_max_updated_members_once_the_cluster_is_stable() -> None:
    goal = dataclasses.replace(UPGRADE_OPTIONS, max_updated_members=1)
    assert summarize_action(decide_when_stable(observe_rollout("aaa"), options=goal)) == ("move", 2, "")
    assert summarize_action(decide_at_first_observation(observe_rollout("aab", 2), goal)) == (
        "wait",
        "not_stable",
    )
    assert summarize_action(decide_when_stable(observe_rollout("aab", 2), options=goal)) == ("enough",)
    assert summarize_action(decide_when_stable(observe_rollout("aab", 2, m1=UNREADY), options=goal)) == (
        "wait",
        "pod_not_ready",
    )


def test_excessive_write_outage_stops_an_upgrade_only_if_members_remain_to_be_restarted() -> None:
    gap = (Reason("write_gap", "4,000 ms"),)
    assert summarize_action(decide_when_stable(observe_rollout("aab", 2), gap=gap)) == ("hold", "write_gap")
    assert summarize_action(decide_when_stable(observe_rollout("bbb", 0), gap=gap)) == ("done",)


def test_upgrade_stops_at_the_stuck_timeout_for_a_crash_and_at_the_step_timeout_otherwise() -> None:
    assert summarize_action(decide_when_stable(observe_rollout("aab", 2, m2=CRASHING), every=1)) == (
        "wait",
        "pod_crashing",
    )
    assert summarize_action(decide_when_stable(observe_rollout("aab", 2, m2=CRASHING), every=5)) == (
        "hold",
        "pod_crashing",
    )
    assert summarize_action(decide_when_stable(observe_rollout("aab", 2, m2=UNREADY), every=224)) == (
        "wait",
        "pod_not_ready",
    )
    stopped = decide_when_stable(observe_rollout("aab", 2, m2=UNREADY), every=226)
    assert summarize_action(stopped) == ("hold", "step_timeout")
    assert (
        isinstance(stopped, Hold)
        and "pod_not_ready" in stopped.reasons[0].message
        and stopped.reasons[0].member == 2
    )


def test_stuck_timeout_restarts_when_the_pod_gets_a_different_problem() -> None:
    image = {**CRASHING, "pod": {**CRASHING["pod"], "problem_code": "pod_image"}}
    assert summarize_action(
        decide_when_stable(
            observe_rollout("aab", 2, m2=CRASHING), observe_rollout("aab", 2, m2=image), every=3
        )
    ) == ("wait", "pod_image")


def test_member_that_keeps_restarting_is_never_stable_and_reaches_the_step_timeout() -> None:
    observations = [observe_rollout("aab", 2, m2={"pod": {"restart_count": n}}) for n in range(200)]
    assert summarize_action(decide_when_stable(*observations[:100])) == ("move", 1, "")
    stability = Stability()
    for n, observed in enumerate(observations):
        observed = dataclasses.replace(observed, timestamp=5.0 * n)
        health = evaluate_health(observed, LIMITS)
        stability = update_stability_and_progress(stability, observed, health, UPGRADE_OPTIONS)
        action = summarize_action(
            decide_next_upgrade_action(UpgradeState(observed, health, stability), UPGRADE_OPTIONS)
        )
        assert action == ("wait", "not_stable") if 5.0 * n < 910 else action == ("hold", "step_timeout")


def test_stable_time_continues_after_a_write_that_the_controller_had_not_observed():
    healthy = observe_rollout("aaa")
    unobserved = dataclasses.replace(healthy, sts=dataclasses.replace(healthy.sts, generation_observed=False))
    stability, seconds = Stability(), []
    for at, observed in enumerate([healthy, healthy, unobserved, healthy]):
        observed = dataclasses.replace(observed, timestamp=float(at))
        stability = update_stability_and_progress(
            stability, observed, evaluate_health(observed, LIMITS), UPGRADE_OPTIONS
        )
        seconds.append(stability.healthy_seconds)
    assert seconds == [0, 1, 0, 3]


def test_upgrade_waits_if_the_next_restart_would_break_quorum() -> None:
    observed = observe_rollout("aaa")
    health = dataclasses.replace(evaluate_health(observed, LIMITS), restart_safety=())
    stability = dataclasses.replace(
        update_stability_and_progress(Stability(), observed, health, UPGRADE_OPTIONS), healthy_seconds=60.0
    )
    assert summarize_action(
        decide_next_upgrade_action(UpgradeState(observed, health, stability), UPGRADE_OPTIONS)
    ) == (
        "wait",
        "would_break_quorum",
    )


def test_upgrade_does_not_replace_an_unready_pod_whose_pvc_is_missing() -> None:
    observed = observe_rollout("aaa", m2=UNREADY)
    members = (*observed.members[:2], dataclasses.replace(observed.members[2], pvc=None))
    assert summarize_action(decide_when_stable(dataclasses.replace(observed, members=members))) == (
        "wait",
        "pod_not_ready",
    )


def test_unready_member_is_not_replaced_until_the_previous_member_is_stable() -> None:
    healthy, newer = (
        observe_rollout("aab", 2),
        observe_rollout("aab", 2, m2={"pod": {"uid": "new"}}, m1=UNREADY),
    )
    stability = Stability()
    for at, observed in enumerate([healthy] * 20 + [newer] * 10):
        observed = dataclasses.replace(observed, timestamp=float(at))
        health = evaluate_health(observed, LIMITS)
        stability = update_stability_and_progress(stability, observed, health, UPGRADE_OPTIONS)
        action = summarize_action(
            decide_next_upgrade_action(UpgradeState(observed, health, stability), UPGRADE_OPTIONS)
        )
    assert action == ("wait", "not_stable")


def test_rollback_replaces_the_lower_of_two_down_members_first_because_it_blocks_the_other() -> None:
    spec = {"update_revision": "a"}
    goal = dataclasses.replace(UPGRADE_OPTIONS, is_rollback=True, stuck_timeout=1000)
    both = observe_rollout("abb", 3, spec=spec, m1=CRASHING, m2=CRASHING)
    assert summarize_action(decide_when_stable(both, options=goal)) == ("move", 1, "uid-1")
    assert summarize_action(
        decide_when_stable(both, options=dataclasses.replace(goal, is_rollback=False))
    ) == ("wait", "pod_crashing")
    assert summarize_action(
        decide_when_stable(observe_rollout("abb", 3, spec=spec, m1=CRASHING, m2=NO_POD), options=goal)
    ) == (
        "move",
        1,
        "uid-1",
    )
    assert summarize_action(
        decide_when_stable(observe_rollout("aab", 3, spec=spec, m1=UNREADY, m2=CRASHING), options=goal)
    ) == (
        "wait",
        "pod_not_ready",
    )
    assert summarize_action(
        decide_when_stable(observe_rollout("aab", 3, spec=spec, m1=NO_POD, m2=CRASHING), options=goal)
    ) == (
        "wait",
        "pod_missing",
    )


def track_stability(*steps: tuple[float, dict[str, t.Any]]) -> Stability:
    stability = Stability()
    for at, overrides in steps:
        observed = observe_rollout("aab", 2, at=at, **overrides)
        stability = update_stability_and_progress(
            stability, observed, evaluate_health(observed, LIMITS), UPGRADE_OPTIONS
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
def test_stability_tracker_counts_seconds_of_uninterrupted_health_and_lists_lagging_members(
    steps: list[tuple[float, dict[str, t.Any]]], healthy_seconds: float, lagging_ordinals: set[int]
) -> None:
    stability = track_stability(*steps)
    assert stability.healthy_seconds == healthy_seconds
    assert stability.lagging_ordinals == lagging_ordinals


def test_lagging_old_member_delays_the_next_restart_even_without_a_stable_window() -> None:
    observed = observe_rollout("aab", 2, m0={"raft": {"applied": 50}})
    health = evaluate_health(observed, LIMITS)
    assert health.healthy
    action = decide_next_upgrade_action(
        UpgradeState(
            observed, health, update_stability_and_progress(Stability(), observed, health, UPGRADE_OPTIONS)
        ),
        dataclasses.replace(UPGRADE_OPTIONS, stable_seconds=0),
    )
    assert summarize_action(action) == ("wait", "not_caught_up")


def test_upgrades_no_progress_timer_is_reset_by_rollout_progress_but_not_by_api_writes() -> None:
    observed = observe_rollout("aaa")
    stability = update_stability_and_progress(
        Stability(), observed, evaluate_health(observed, LIMITS), UPGRADE_OPTIONS
    )
    assert stability.stall.stalled_seconds == 0.0
    for n in range(1, 15):
        stability = update_stability_and_progress(
            stability,
            dataclasses.replace(observed, timestamp=100.0 + 5 * n),
            evaluate_health(observed, LIMITS),
            UPGRADE_OPTIONS,
            did_write=True,
        )
    assert (stability.stall.stalled_seconds, stability.stall.stalled_writes) == (60.0, 12), (
        "the stable window ended after 10 s, which counts as progress"
    )
    newer = observe_rollout("aab", 2, at=171.0)
    assert (
        update_stability_and_progress(
            stability, newer, evaluate_health(newer, LIMITS), UPGRADE_OPTIONS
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
    observed = observe_rollout("aaa")
    health = evaluate_health(observed, LIMITS)
    stability = dataclasses.replace(
        update_stability_and_progress(Stability(), observed, health, UPGRADE_OPTIONS),
        healthy_seconds=60.0,
        stall=stall,
    )
    assert (
        summarize_action(
            decide_next_upgrade_action(UpgradeState(observed, health, stability), UPGRADE_OPTIONS)
        )
        == expected
    )


@pytest.mark.parametrize(
    "requested_seconds, reconnect_seconds, expected_seconds",
    [(900.0, 140, 900.0), (60.0, 140, 150.0), (60.0, 0, 60.0)],
)
def test_step_timeout_is_raised_to_cover_the_reconnect_time_of_a_member(
    requested_seconds: float, reconnect_seconds: int, expected_seconds: float
) -> None:
    assert (
        compute_effective_step_timeout(requested_seconds, reconnect_seconds, UPGRADE_OPTIONS.stable_seconds)
        == expected_seconds
    )


CLIENTS_STALLED = ClientCheck(Reason("clients_stalled", "No message arrives."), is_required=True)


@pytest.mark.parametrize(
    "observed, clients, step_timeout, expected",
    [
        (observe_rollout("aab", 2), ClientCheck(), 900, ReplacePod),
        (observe_rollout("aab", 2), CLIENTS_STALLED, 900, Wait),
        (observe_rollout("bbb", 0), CLIENTS_STALLED, 900, Wait),
        (observe_rollout("aab", 2), CLIENTS_STALLED, 0, Hold),
        (observe_rollout("aaa"), ClientCheck(Reason("starting", "The probe starts.")), 0, Wait),
        (
            observe_rollout("aab", 2, spec={"annotations": {PAUSED_ANNOTATION: "true"}}),
            CLIENTS_STALLED,
            900,
            Hold,
        ),
        (observe_rollout("aaa", m2=CRASHING), CLIENTS_STALLED, 900, ReplacePod),
    ],
)
def test_stalled_mqtt_clients_make_an_upgrade_wait_unless_it_is_paused_or_replaces_a_crashed_pod(
    observed: Observation, clients: ClientCheck, step_timeout: int, expected: type
) -> None:
    options = dataclasses.replace(UPGRADE_OPTIONS, stable_seconds=0, step_timeout=step_timeout)
    assert isinstance(decide_at_first_observation(observed, options, clients=clients), expected)
