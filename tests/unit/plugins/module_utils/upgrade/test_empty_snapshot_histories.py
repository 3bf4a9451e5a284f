# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Updates of a server whose snapshots bring nothing, under writers of any speed, killed at any moment."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import STAGED_ANNOTATION
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import downtime_estimates
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Hold, Stability
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import (
    Action,
    Done,
    RaisePartition,
    ReplacePod,
    RestoreStrategy,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ..cluster.test_evaluation import LIMITS
from ..simulation import MEMBER_COUNT, World

WINDOW = 300  # entries
GOAL = UpgradeOptions(
    stable_seconds=2,
    step_timeout=60,
    stuck_timeout=5,
    member_downtime=downtime_estimates.compute_downtime_limits(4000),
)


class Forgetful(World):
    """Who comes back behind the log has its leader's index at once, and lacks what lies between."""

    def __init__(self, rate: int, slow: int) -> None:
        super().__init__(write_rate=rate)
        self.startup_seconds = slow
        self.lacks: dict[int, int] = {}

    def tick(self) -> None:
        super().tick()
        (group,) = self.groups
        for ordinal, i in self.id_by_ordinal.items():
            if self.is_running(ordinal) and (missed := group.commit_index - group.applied[i]) > WINDOW:
                self.lacks[ordinal] = missed
                group.applied[i] = group.commit_index

    def observe(self) -> Observation:
        content = {
            o: RecordComparison(9, missing=self.lacks.get(o, 0))
            for o in self.id_by_ordinal
            if self.is_running(o)
        }
        return replace(
            super().observe(),
            snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, WINDOW),
            content_comparisons=content,
        )


def updated(world: Forgetful, deaths: frozenset[int]) -> Action:
    world.set_spec(template="b", annotations={STAGED_ANNOTATION: "b"}, partition=MEMBER_COUNT)
    memory = Stability()
    for second in range(1000):
        world.tick()
        seen = world.observe()
        verdict = evaluate_health(seen, LIMITS)
        memory = update_stability_and_progress(
            Stability() if second in deaths else memory, seen, verdict, GOAL
        )
        action = decide_next_upgrade_action(UpgradeState(seen, verdict, memory), GOAL)

        assert not (world.lacks and (verdict.healthy or isinstance(action, (ReplacePod, Done))))
        if isinstance(action, (Done, Hold)):
            return action
        if isinstance(action, (ReplacePod, RaisePartition, RestoreStrategy)):
            world.set_spec(partition=action.partition)
    raise AssertionError("it has no end")


DEATHS = st.frozensets(st.integers(0, 60), max_size=5)


@settings(max_examples=count_examples(gate=20, thorough=40))
@given(st.integers(0, 300), DEATHS)
def test_a_member_that_returns_on_time_has_all_records(rate: int, deaths: frozenset[int]) -> None:
    world = Forgetful(rate, slow=3)
    end = updated(world, deaths)
    assert not world.lacks and isinstance(end, Done) == (rate * GOAL.member_downtime.max_seconds < WINDOW)


@settings(max_examples=count_examples(gate=10, thorough=20))
@given(st.integers(45, 55), DEATHS)
def test_one_that_is_back_far_later_is_the_only_one(slow: int, deaths: frozenset[int]) -> None:
    world = Forgetful(24, slow)
    end = updated(world, deaths)
    assert isinstance(end, Hold) and end.reasons[0].code == "content_missing" and list(world.lacks) == [2]
