# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated updates of a server whose raft snapshots are empty, at any write rate and killed at any time."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import STAGED_ANNOTATION
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold, Stability
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts import (
    downtime_estimates,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    Action,
    RaisePartition,
    ReplacePod,
    RestoreStrategy,
    Updated,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ...cluster.test_evaluation import LIMITS
from ...simulation import MEMBER_COUNT, World

LOG_ENTRIES = 300  # entries
OPTIONS = UpgradeOptions(
    stable_seconds=2,
    step_timeout=60,
    stuck_timeout=5,
    max_downtime_seconds=downtime_estimates.compute_max_downtime_seconds(4000),
)


class EmptySnapshotWorld(World):
    """A cluster in which a member that lags beyond the log gets the leader's index but not the records."""

    def __init__(self, rate: int, startup_seconds: int) -> None:
        super().__init__(write_rate=rate)
        self.startup_seconds = startup_seconds
        self.missing_records: dict[int, int] = {}

    def tick(self) -> None:
        super().tick()
        (group,) = self.groups
        for ordinal, i in self.id_by_ordinal.items():
            if self.is_running(ordinal) and (missed := group.commit_index - group.applied[i]) > LOG_ENTRIES:
                self.missing_records[ordinal] = missed
                group.applied[i] = group.commit_index

    def observe(self) -> Observation:
        content = {
            o: RecordComparison(9, missing=self.missing_records.get(o, 0))
            for o in self.id_by_ordinal
            if self.is_running(o)
        }
        return replace(
            super().observe(),
            snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, LOG_ENTRIES),
            content_comparisons=content,
        )


def run_update(world: EmptySnapshotWorld, kill_seconds: frozenset[int]) -> Action:
    world.set_spec(template="b", annotations={STAGED_ANNOTATION: "b"}, partition=MEMBER_COUNT)
    stability = Stability()
    for second in range(1000):
        world.tick()
        observed = world.observe()
        health = evaluate_health(observed, LIMITS)
        stability = update_stability_and_progress(
            Stability() if second in kill_seconds else stability, observed, health, OPTIONS
        )
        action = decide_next_upgrade_action(UpgradeState(observed, health, stability), OPTIONS)

        assert not (world.missing_records and (health.healthy or isinstance(action, (ReplacePod, Updated))))
        if isinstance(action, (Updated, Hold)):
            return action
        if isinstance(action, (ReplacePod, RaisePartition, RestoreStrategy)):
            world.set_spec(partition=action.partition)
    raise AssertionError("The update did not end.")


KILL_SECONDS = st.frozensets(st.integers(0, 60), max_size=5)


@settings(max_examples=count_examples(gate=20, thorough=40))
@given(st.integers(0, 300), KILL_SECONDS)
def test_update_loses_no_records_if_each_member_restarts_within_the_expected_downtime(
    rate: int, deaths: frozenset[int]
) -> None:
    world = EmptySnapshotWorld(rate, startup_seconds=3)
    end = run_update(world, deaths)
    assert not world.missing_records and isinstance(end, Updated) == (
        rate * OPTIONS.max_downtime_seconds < LOG_ENTRIES
    )


@settings(max_examples=count_examples(gate=10, thorough=20))
@given(st.integers(45, 55), KILL_SECONDS)
def test_update_stops_after_the_first_member_that_returns_too_late_and_loses_records(
    slow: int, deaths: frozenset[int]
) -> None:
    world = EmptySnapshotWorld(24, slow)
    end = run_update(world, deaths)
    assert (
        isinstance(end, Hold)
        and end.reasons[0].code == "content_missing"
        and list(world.missing_records) == [2]
    )
