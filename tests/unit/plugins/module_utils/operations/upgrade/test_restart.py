# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restart recreates every pod once and never loses quorum, even if the run is killed at any point."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Container

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import members
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Observation,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PAUSED_ANNOTATION,
    RESTARTING_ANNOTATION,
    STAGED_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold, Stability
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import checks
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    Action,
    ReplacePod,
    Updated,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.progress import (
    LoggedProgress,
    build_progress_lines,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.restart import (
    RestartPlan,
    list_already_restarted_ordinals,
    plan_restart,
    select_ordinals_to_restart,
)

from tests.support.messages import mentions

from ...cluster.test_evaluation import LIMITS
from ...simulation import MEMBER_COUNT, Conflict, World
from .test_decide import CRASHING, decide_when_stable, observe_rollout, summarize_action
from .test_write_rate import FAST, LIMITED, decide_at_write_rate

NO_UPDATE = {"current_revision": "b"}
ALL_POD_UIDS = frozenset({"uid-0", "uid-1", "uid-2"})
MAX_SECONDS = 1000  # simulated seconds within which the restart must end


class Killed(Exception):
    """Raised to simulate that the run is killed. Another run then starts."""


class RestartSimulation:
    """Simulates the module's restart loop. The run can be killed at each iteration and at each write."""

    def __init__(self, world: World, ordinal: int | None = None, kill_points: Container[int] = ()) -> None:
        self.world, self.ordinal, self.kill_points = world, ordinal, kill_points
        self.points_passed = 0
        self.restarted_ordinals: list[int] = []
        self.options = UpgradeOptions(
            leader_last=True,
            stable_seconds=6,
            step_timeout=60,
            rest_partition=None,
            required_template_digest="a",
        )

    def pass_kill_point(self) -> None:
        self.points_passed += 1
        if self.points_passed in self.kill_points:
            raise Killed

    def run(self) -> Action:
        """Repeat the run until a run is not killed, and return its last action."""
        while True:
            try:
                return self.run_once()
            except Killed:
                self.world.tick()

    def run_once(self) -> Action:
        observed = self.world.observe()
        scope = str(self.ordinal)
        done = list_already_restarted_ordinals(observed, scope)
        restart = plan_restart(
            observed, scope, [o for o in select_ordinals_to_restart(observed, self.ordinal) if o not in done]
        )
        stability, did_write = Stability(), False
        while self.world.now < MAX_SECONDS:
            self.pass_kill_point()
            observed = add_restart_plan(self.world.observe(), restart)
            health = evaluate_health(observed, LIMITS)
            stability = update_stability_and_progress(stability, observed, health, self.options, did_write)
            action = decide_next_upgrade_action(UpgradeState(observed, health, stability), self.options)
            if isinstance(action, (Updated, Hold)):
                self.world.set_spec(
                    annotations={
                        RESTARTING_ANNOTATION: "" if isinstance(action, Updated) else restart.annotation
                    }
                )
                return action
            did_write = isinstance(action, ReplacePod) and self.try_to_replace_pod(action, observed, restart)
            self.world.tick()
        raise AssertionError("The restart did not end.")

    def try_to_replace_pod(self, action: ReplacePod, observed: Observation, restart: RestartPlan) -> bool:
        world = self.world
        assert observed.sts and action.uid and world.has_quorum_without(action.ordinal)
        assert all(world.is_serving(other) for other in world.id_by_ordinal if other != action.ordinal)
        try:
            world.patch(
                observed.sts.resource_version, annotations={RESTARTING_ANNOTATION: restart.annotation}
            )
            self.pass_kill_point()
            world.delete_pod(action.ordinal, action.uid)
        except Conflict:
            return False
        self.restarted_ordinals.append(action.ordinal)
        self.pass_kill_point()
        return True


def add_restart_plan(observed: Observation, restart: RestartPlan) -> Observation:
    assert observed.sts
    return dataclasses.replace(
        observed, sts=dataclasses.replace(observed.sts, restart_pod_uids=restart.pod_uids)
    )


@pytest.mark.parametrize("leaders, order", [((1, 1, 1), [2, 1, 0]), ((3, 3, 2), [0, 1, 2])])
@pytest.mark.parametrize("partition", [0, MEMBER_COUNT])
def test_restart_replaces_each_pod_once_and_the_leader_of_the_most_groups_last(
    leaders: tuple[int, ...], order: list[int], partition: int
) -> None:
    world = World(groups=3, leaders=leaders)
    world.set_spec(partition=partition)
    simulation = RestartSimulation(world)
    assert isinstance(simulation.run(), Updated) and simulation.restarted_ordinals == order
    assert (world.strategy, world.partition, world.update_revision, world.replaced_by_controller) == (
        "RollingUpdate",
        partition,
        "a",
        [],
    )
    assert isinstance(simulation.run(), Updated) and len(simulation.restarted_ordinals) == 2 * MEMBER_COUNT, (
        "a second restart replaces every pod again"
    )


@pytest.mark.parametrize("ordinal, expected_order", [(None, [2, 1, 0]), (1, [1])])
def test_restart_that_is_killed_at_any_point_and_resumed_replaces_no_pod_twice(
    ordinal: int | None, expected_order: list[int]
) -> None:
    uninterrupted = RestartSimulation(World(), ordinal)
    assert isinstance(uninterrupted.run(), Updated) and uninterrupted.restarted_ordinals == expected_order
    for point in range(1, uninterrupted.points_passed + 1):
        for kill_points in ({point}, {point, point + 7}):
            simulation = RestartSimulation(World(), ordinal, kill_points)
            assert isinstance(simulation.run(), Updated)
            assert simulation.restarted_ordinals == expected_order, (
                kill_points,
                "a pod that was already replaced stays",
            )


def test_restart_stops_while_paused_and_continues_when_unpaused() -> None:
    world = World()
    world.set_spec(annotations={PAUSED_ANNOTATION: "true"})
    simulation = RestartSimulation(world)
    stopped = simulation.run()
    assert (
        isinstance(stopped, Hold)
        and stopped.reasons[0].code == "paused"
        and not simulation.restarted_ordinals
    )
    world.set_spec(annotations={PAUSED_ANNOTATION: ""})
    assert isinstance(simulation.run(), Updated) and simulation.restarted_ordinals == [2, 1, 0]


def test_restart_stops_after_the_first_member_that_does_not_return() -> None:
    world = World()
    simulation = RestartSimulation(world)
    world.startup_seconds = MAX_SECONDS
    stopped = simulation.run()
    assert isinstance(stopped, Hold) and simulation.restarted_ordinals == [2]


def test_restart_resumes_an_interrupted_restart_only_if_the_scope_is_the_same() -> None:
    observed = observe_rollout("bbb", spec={**NO_UPDATE, "annotations": {RESTARTING_ANNOTATION: "1 uid-1"}})
    assert plan_restart(observed, "1", [1]) == RestartPlan(frozenset({"uid-1"}), "1 uid-1", True)
    assert list_already_restarted_ordinals(observed, "all") == []
    assert plan_restart(observed, "all", [0, 1, 2]) == RestartPlan(
        frozenset({"uid-0", "uid-1", "uid-2"}), "all uid-0 uid-1 uid-2"
    )
    assert plan_restart(observed, "all", [0, 1, 2]).list_pending_ordinals(
        observe_rollout("bbb", m1={"pod": {"uid": "new"}})
    ) == [0, 2]


@pytest.mark.parametrize(
    "description, pod_fields, is_restarted",
    [
        ("a new pod", {"uid": "new"}, True),
        ("the original pod", {}, False),
        (
            "a new pod that was created over an hour ago",
            {"uid": "new", "created_at": "2026-01-01T10:59:00Z"},
            False,
        ),
        (
            "a new pod that is broken, which another restart may fix",
            {"uid": "new", "problem_code": "pod_image"},
            False,
        ),
        ("a new pod without a creation time", {"uid": "new", "created_at": ""}, False),
    ],
)
def test_resumed_restart_skips_a_member_only_if_its_pod_was_recently_replaced_and_is_not_broken(
    description: str, pod_fields: dict[str, str], is_restarted: bool
) -> None:
    noon = 1767268800.0
    spec = {**NO_UPDATE, "annotations": {RESTARTING_ANNOTATION: "all uid-0 uid-1 uid-2"}}
    observed = observe_rollout(
        "bbb", at=noon, spec=spec, m1={"pod": {"created_at": "2026-01-01T11:59:00Z", **pod_fields}}
    )
    assert list_already_restarted_ordinals(observed, "all") == ([1] if is_restarted else []), description


RESTART_OPTIONS = UpgradeOptions(
    leader_last=True, stable_seconds=10, rest_partition=None, required_template_digest="t"
)
STALE_STAGED_SPEC = {"annotations": {STAGED_ANNOTATION: "of an update before somebody else's"}}


@pytest.mark.parametrize(
    "description, observed, expected",
    [
        (
            "followers first",
            observe_rollout("bbb", 0, spec={**NO_UPDATE, "restart_pod_uids": ALL_POD_UIDS}),
            ("move", 2, "uid-2"),
        ),
        (
            "the last update failed at its last member and is unfinished, but the pod is still replaced",
            observe_rollout("bbb", 0, spec={"restart_pod_uids": ALL_POD_UIDS}, m1=CRASHING, leader=1),
            ("move", 1, "uid-1"),
        ),
        (
            "an existing OnDelete strategy is kept",
            observe_rollout("bbb", 0, spec={**NO_UPDATE, "strategy": "OnDelete"}),
            ("done",),
        ),
        (
            "a foreign template that all pods run",
            observe_rollout(
                "bbb", 0, spec={**NO_UPDATE, **STALE_STAGED_SPEC, "restart_pod_uids": ALL_POD_UIDS}
            ),
            ("move", 2, "uid-2"),
        ),
        (
            "the template changes during the restart",
            observe_rollout(
                "bbb",
                0,
                spec={"update_revision": "c", "template_hash": "u", "restart_pod_uids": ALL_POD_UIDS},
            ),
            ("park", 3, "foreign_change"),
        ),
        (
            "another template is staged during the restart",
            observe_rollout(
                "bbb",
                3,
                spec={
                    "update_revision": "c",
                    "template_hash": "u",
                    "annotations": {STAGED_ANNOTATION: "u"},
                },
            ),
            ("hold", "foreign_change"),
        ),
    ],
)
def test_restart_replaces_the_next_pod_of_a_stable_cluster_and_stops_if_the_pod_template_changes(
    description: str, observed: Observation, expected: tuple[t.Any, ...]
) -> None:
    assert summarize_action(decide_when_stable(observed, options=RESTART_OPTIONS)) == expected, description


def test_progress_line_reports_a_member_that_could_not_be_scheduled_after_a_restart() -> None:
    """The member is serving, so no status line for the member explains why the restart waits."""
    observed = observe_rollout("bbb", 0, spec={**NO_UPDATE, "restart_pod_uids": frozenset({"uid-1"})})
    obstacle = Reason("nowhere_to_go", "Cannot stop pod pc-1: node b is cordoned.")
    action = decide_when_stable(observed, options=RESTART_OPTIONS, pod_obstacles={1: obstacle})
    _logged, lines = build_progress_lines(
        LoggedProgress(), observed, evaluate_health(observed, LIMITS), Stability(), action
    )
    (line,) = lines
    assert mentions(line, "nowhere_to_go", obstacle.message)


@pytest.mark.parametrize("ordinal, replicas, code", [(7, 3, "ordinal_unknown"), (None, 0, "no_members")])
def test_restart_refuses_an_unknown_ordinal_or_a_cluster_without_members(
    ordinal: int | None, replicas: int, code: str
) -> None:
    with pytest.raises(Refused) as refused:
        select_ordinals_to_restart(observe_rollout("bbb"[:replicas]), ordinal)
    assert refused.value.reason == code


def test_restart_stops_at_a_high_write_rate() -> None:
    observed = observe_rollout("bbb", 0, spec={**NO_UPDATE, "restart_pod_uids": ALL_POD_UIDS})
    stopped = decide_at_write_rate(observed, FAST, LIMITED)
    assert isinstance(stopped, Hold) and stopped.reasons[0].code == "log_window"


def test_restart_is_refused_if_an_unselected_member_is_unhealthy_or_an_update_is_in_progress() -> None:
    def list_error_codes(observed: Observation, *ordinals: int) -> list[str]:
        selected = [m for m in observed.members if m.ordinal in ordinals]
        errors = [
            *members.check_no_update_in_progress(observed),
            *checks.check_cluster_health(observed, evaluate_health(observed, LIMITS), selected),
        ]
        return [each.reason for each in errors]

    unhealthy = observe_rollout("bbb", 0, spec=NO_UPDATE, m1=CRASHING)
    assert list_error_codes(unhealthy, 0, 1, 2) == list_error_codes(unhealthy, 1) == []
    assert list_error_codes(unhealthy, 2) == ["pod_crashing"]
    assert list_error_codes(observe_rollout("abb", 1), 0) == ["revisions_differ"]
