# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restart makes every pod anew once, wherever it is killed, and never lets the majority go."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import members
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PAUSED_ANNOTATION,
    RESTARTING_ANNOTATION,
    STAGED_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    Hold,
    Stability,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import checks
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import (
    Action,
    Done,
    ReplacePod,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.progress import (
    LoggedProgress,
    build_progress_lines,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.restart import (
    RestartPlan,
    list_already_restarted_ordinals,
    plan_restart,
    select_ordinals_to_restart,
)

from tests.messages import mentions

from ..cluster.test_evaluation import LIMITS
from ..simulation import MEMBER_COUNT, Conflict, World
from .test_decide import DEAD, after, look, told
from .test_write_pause import FAST, GOES, MAY, decided

AT_REST = {"current_revision": "b"}
ALL = frozenset({"uid-0", "uid-1", "uid-2"})
BOUND = 1000  # simulated seconds after which there must be an end


class Killed(Exception):
    """The run ends here, and another begins."""


class Restarting:
    """One restart as the module does it: each pass and each write is a moment at which it may be killed."""

    def __init__(self, world: World, ordinal: int | None = None, deaths: t.Container[int] = ()) -> None:
        self.world, self.ordinal, self.deaths = world, ordinal, deaths
        self.moments = 0
        self.gone: list[int] = []
        self.goal = UpgradeOptions(
            leader_last=True,
            stable_seconds=6,
            step_timeout=60,
            rest_partition=None,
            required_template_digest="a",
        )

    def live(self) -> None:
        self.moments += 1
        if self.moments in self.deaths:
            raise Killed

    def run(self) -> Action:
        """Run it again until nobody kills it."""
        while True:
            try:
                return self.once()
            except Killed:
                self.world.tick()

    def once(self) -> Action:
        seen = self.world.observe()
        what = str(self.ordinal)
        done = list_already_restarted_ordinals(seen, what)
        restart = plan_restart(
            seen, what, [o for o in select_ordinals_to_restart(seen, self.ordinal) if o not in done]
        )
        memory, wrote = Stability(), False
        while self.world.now < BOUND:
            self.live()
            seen = marked(self.world.observe(), restart)
            verdict = evaluate_health(seen, LIMITS)
            memory = update_stability_and_progress(memory, seen, verdict, self.goal, wrote)
            action = decide_next_upgrade_action(UpgradeState(seen, verdict, memory), self.goal)
            if isinstance(action, (Done, Hold)):
                self.world.set_spec(
                    annotations={
                        RESTARTING_ANNOTATION: "" if isinstance(action, Done) else restart.annotation
                    }
                )
                return action
            wrote = isinstance(action, ReplacePod) and self.replaced(action, seen, restart)
            self.world.tick()
        raise AssertionError("there is no end")

    def replaced(self, action: ReplacePod, seen: Observation, restart: RestartPlan) -> bool:
        world = self.world
        assert seen.sts and action.uid and world.has_quorum_without(action.ordinal)
        assert all(world.is_serving(other) for other in world.id_by_ordinal if other != action.ordinal)
        try:
            world.patch(seen.sts.resource_version, annotations={RESTARTING_ANNOTATION: restart.annotation})
            self.live()
            world.delete_pod(action.ordinal, action.uid)
        except Conflict:
            return False
        self.gone.append(action.ordinal)
        self.live()
        return True


def marked(seen: Observation, restart: RestartPlan) -> Observation:
    assert seen.sts
    return dataclasses.replace(seen, sts=dataclasses.replace(seen.sts, restart_pod_uids=restart.pod_uids))


@pytest.mark.parametrize("leaders, order", [((1, 1, 1), [2, 1, 0]), ((3, 3, 2), [0, 1, 2])])
@pytest.mark.parametrize("partition", [0, MEMBER_COUNT])
def test_every_member_goes_once_and_who_leads_most_goes_last(
    leaders: tuple[int, ...], order: list[int], partition: int
) -> None:
    world = World(groups=3, leaders=leaders)
    world.set_spec(partition=partition)
    restarting = Restarting(world)
    assert isinstance(restarting.run(), Done) and restarting.gone == order
    assert (world.strategy, world.partition, world.update_revision, world.replaced_by_controller) == (
        "RollingUpdate",
        partition,
        "a",
        [],
    )
    assert isinstance(restarting.run(), Done) and len(restarting.gone) == 2 * MEMBER_COUNT, (
        "another one, another time"
    )


@pytest.mark.parametrize("ordinal, gone", [(None, [2, 1, 0]), (1, [1])])
def test_killed_at_any_moment_and_run_again_nobody_goes_twice(ordinal: int | None, gone: list[int]) -> None:
    plain = Restarting(World(), ordinal)
    assert isinstance(plain.run(), Done) and plain.gone == gone
    for moment in range(1, plain.moments + 1):
        for deaths in ({moment}, {moment, moment + 7}):
            restarting = Restarting(World(), ordinal, deaths)
            assert isinstance(restarting.run(), Done)
            assert restarting.gone == gone, (deaths, "a pod that is another by now stays")


def test_a_pause_holds_it_and_it_goes_on_afterwards() -> None:
    world = World()
    world.set_spec(annotations={PAUSED_ANNOTATION: "true"})
    restarting = Restarting(world)
    held = restarting.run()
    assert isinstance(held, Hold) and held.reasons[0].code == "paused" and not restarting.gone
    world.set_spec(annotations={PAUSED_ANNOTATION: ""})
    assert isinstance(restarting.run(), Done) and restarting.gone == [2, 1, 0]


def test_a_member_that_does_not_come_back_is_the_only_one_that_goes() -> None:
    world = World()
    restarting = Restarting(world)
    world.startup_seconds = BOUND
    held = restarting.run()
    assert isinstance(held, Hold) and restarting.gone == [2]


def test_what_another_restart_has_left_is_not_gone_on_with() -> None:
    seen = look("bbb", spec={**AT_REST, "annotations": {RESTARTING_ANNOTATION: "1 uid-1"}})
    assert plan_restart(seen, "1", [1]) == RestartPlan(frozenset({"uid-1"}), "1 uid-1", True)
    assert list_already_restarted_ordinals(seen, "all") == []
    assert plan_restart(seen, "all", [0, 1, 2]) == RestartPlan(
        frozenset({"uid-0", "uid-1", "uid-2"}), "all uid-0 uid-1 uid-2"
    )
    assert plan_restart(seen, "all", [0, 1, 2]).list_pending_ordinals(
        look("bbb", m1={"pod": {"uid": "new"}})
    ) == [0, 2]


@pytest.mark.parametrize(
    "says, pod, turn",
    [
        ("a new pod", {"uid": "new"}, True),
        ("the one that was to go", {}, False),
        ("new, and long ago", {"uid": "new", "created_at": "2026-01-01T10:59:00Z"}, False),
        ("new, and broken: another may cure it", {"uid": "new", "problem_code": "pod_image"}, False),
        ("new, and nobody says since when", {"uid": "new", "created_at": ""}, False),
    ],
)
def test_who_has_had_a_turn_in_a_run_that_was_killed(says: str, pod: dict[str, str], turn: bool) -> None:
    noon = 1767268800.0
    spec = {**AT_REST, "annotations": {RESTARTING_ANNOTATION: "all uid-0 uid-1 uid-2"}}
    seen = look("bbb", at=noon, spec=spec, m1={"pod": {"created_at": "2026-01-01T11:59:00Z", **pod}})
    assert list_already_restarted_ordinals(seen, "all") == ([1] if turn else []), says


REST = UpgradeOptions(leader_last=True, stable_seconds=10, rest_partition=None, required_template_digest="t")
OLD_NOTE = {"annotations": {STAGED_ANNOTATION: "of an update before somebody else's"}}


@pytest.mark.parametrize(
    "says, seen, found",
    [
        (
            "followers first",
            look("bbb", 0, spec={**AT_REST, "restart_pod_uids": ALL}),
            ("move", 2, "uid-2"),
        ),
        (
            "the last update failed at its last member: Kubernetes has not ended it, and the pod still goes",
            look("bbb", 0, spec={"restart_pod_uids": ALL}, m1=DEAD, leader=1),
            ("move", 1, "uid-1"),
        ),
        (
            "whoever keeps a set on OnDelete goes on with it",
            look("bbb", 0, spec={**AT_REST, "strategy": "OnDelete"}),
            ("done",),
        ),
        (
            "somebody else's template, on which all are",
            look("bbb", 0, spec={**AT_REST, **OLD_NOTE, "restart_pod_uids": ALL}),
            ("move", 2, "uid-2"),
        ),
        (
            "one that has come meanwhile",
            look("bbb", 0, spec={"update_revision": "c", "template_hash": "u", "restart_pod_uids": ALL}),
            ("park", 3, "foreign_change"),
        ),
        (
            "one that has come meanwhile, and was staged",
            look(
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
def test_what_a_restart_does_next(says: str, seen: Observation, found: tuple[t.Any, ...]) -> None:
    assert told(after(seen, goal=REST)) == found, says


def test_a_member_that_waits_for_a_place_is_told_of() -> None:
    """It serves, so that no line of its own says why nothing is done."""
    seen = look("bbb", 0, spec={**AT_REST, "restart_pod_uids": frozenset({"uid-1"})})
    seen = dataclasses.replace(
        seen, unschedulable_reasons={1: "node b is cordoned, and no other would take it"}
    )
    action = after(seen, goal=REST)
    _told, lines = build_progress_lines(
        LoggedProgress(), seen, evaluate_health(seen, LIMITS), Stability(), action
    )
    (line,) = lines
    assert mentions(line, "nowhere_to_go", 1, seen.unschedulable_reasons[1])


@pytest.mark.parametrize("ordinal, replicas, code", [(7, 3, "ordinal_unknown"), (None, 0, "no_members")])
def test_nobody_is_meant(ordinal: int | None, replicas: int, code: str) -> None:
    with pytest.raises(Refused) as refused:
        select_ordinals_to_restart(look("bbb"[:replicas]), ordinal)
    assert refused.value.reason == code


def test_where_more_is_written_than_the_log_keeps_another_restarts_beside_it() -> None:
    seen = look("bbb", 0, spec={**AT_REST, "restart_pod_uids": ALL})
    held = decided(seen, FAST, GOES)
    assert isinstance(held, Hold) and held.reasons[0].code == "log_window"
    both = decided(seen, FAST, MAY)
    assert isinstance(both, ReplacePod) and both.companion and not both.companion.needs_partition


def test_only_who_goes_may_be_ill_and_no_update_is_under_way() -> None:
    def refused(seen: Observation, *going: int) -> list[str]:
        first = [m for m in seen.members if m.ordinal in going]
        found = [
            *members.check_no_update_in_progress(seen),
            *checks.check_cluster_health(seen, evaluate_health(seen, LIMITS), first),
        ]
        return [each.reason for each in found]

    ill = look("bbb", 0, spec=AT_REST, m1=DEAD)
    assert refused(ill, 0, 1, 2) == refused(ill, 1) == []
    assert refused(ill, 2) == ["pod_crashing"]
    assert refused(look("abb", 1), 0) == ["revisions_differ"]
