# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated drains of a server whose raft snapshots are empty, at any write rate and volume move time."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold, Stability
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts import (
    downtime_estimates,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.candidates import (
    count_ready_time_as_stable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    Action,
    ReplacePod,
    Updated,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.moves import (
    node_changes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.reports import read_receipt
from tests.unit.examples import count_examples

from ...cluster.test_evaluation import LIMITS
from ...simulation import World

PROFILE = PROFILES["v0_4"]
LOG_ENTRIES = PROFILE.raft_snapshots.lag_threshold_entries
START_SECONDS = 2


class DrainedWorld(World):
    """A cluster in which some members must move. Member 0 is the leader."""

    def __init__(self, write_rate: int, move_seconds: int, moving: set[int]) -> None:
        super().__init__(write_rate=write_rate)
        self.move_seconds, self.moving = move_seconds, frozenset(moving)
        self.drained_uids = frozenset(f"uid-{ordinal}" for ordinal in moving)
        self.damaged_ordinals: set[int] = set()
        self.restarts: list[tuple[int, int]] = []  # the second and the ordinal of each move

    def tick(self) -> None:
        (group,) = self.groups
        for ordinal, member_id in self.id_by_ordinal.items():
            if group.commit_index - group.applied[member_id] > LOG_ENTRIES:
                self.damaged_ordinals.add(ordinal)
        super().tick()

    def observe(self) -> Observation:
        observation = super().observe()
        assert observation.sts
        members = tuple(
            replace(member, pod=replace(member.pod, ready_since=pod.ready_since))
            if member.pod and pod
            else member
            for member, pod in zip(observation.members, self.pods.values(), strict=True)
        )
        sts = replace(observation.sts, restart_pod_uids=self.drained_uids)
        return replace(observation, sts=sts, members=members, snapshot_behavior=PROFILE.raft_snapshots)

    def carry_out(self, action: ReplacePod) -> None:
        """Replace the member's pod."""
        self.restarts.append((self.now, action.ordinal))
        self.startup_seconds = self.move_seconds + START_SECONDS
        self._create_pod(action.ordinal)


def drain(world: DrainedWorld, **overrides: float) -> Action:
    """Run the drain's decisions against the world, and return the last action."""
    costs = node_changes.estimate_move_with_detach()
    options = UpgradeOptions(
        leader_last=True,
        rest_partition=None,
        max_downtime_seconds=downtime_estimates.compute_max_downtime_seconds(PROFILE.restart_downtime_ms),
        node_changes=node_changes.NodeChanges(world.moving, costs=costs),
        has_write_probe=True,
        **{"stable_seconds": 10, **overrides},
    )
    world.tick()
    observation = world.observe()
    health = evaluate_health(observation, LIMITS)
    stability = update_stability_and_progress(Stability(), observation, health, options)
    stability = count_ready_time_as_stable(stability, observation, health)
    client_rate = world.write_rate
    while world.now < 3000:
        world.tick()
        observation = world.observe()
        health = evaluate_health(observation, LIMITS)
        stability = update_stability_and_progress(stability, observation, health, options)
        state = UpgradeState(observation, health, stability, is_probe_running=bool(world.restarts))
        action = decide_next_upgrade_action(state, options)
        if isinstance(action, (Updated, Hold)):
            return action
        if isinstance(action, ReplacePod):
            world.write_rate = client_rate + int(options.probe_writes_per_second)
            world.carry_out(action)
    raise AssertionError("The drain did not end.")


def test_drain_moves_a_follower_and_the_leader_in_12_seconds_each_at_15_writes_per_second() -> None:
    world = DrainedWorld(15, 12, {0, 1})
    assert drain(world) == Updated()
    assert [ordinal for _second, ordinal in world.restarts] == [1, 0] and not world.damaged_ordinals


def test_downtime_limit_after_a_slow_drain_still_fits_the_raft_log_at_34_writes_per_second() -> None:
    receipts = [{"operation": "drain-1a2b3c", "steps": [{"away_ms": 60_000}]}]
    assert (
        34 * downtime_estimates.compute_max_downtime_seconds(12_000, list(map(read_receipt, receipts)))
        < LOG_ENTRIES
    )


def test_drain_restarts_no_member_if_the_raft_log_would_not_outlast_a_move() -> None:
    world = DrainedWorld(34, 55, {0, 1})
    refusal = drain(world)
    assert isinstance(refusal, Hold) and refusal.reasons[0].code == "log_window" and not world.restarts


def test_a_drain_waits_for_stability_only_between_members() -> None:
    world = DrainedWorld(5, 12, {1, 2})
    assert drain(world, final_stable_seconds=0) == Updated()
    (first_at, _first), (second_at, _second) = world.restarts
    downtime_seconds = world.move_seconds + START_SECONDS
    assert first_at <= 3 and second_at - first_at >= downtime_seconds + 10
    assert world.now - second_at <= downtime_seconds + 2


def test_drain_waits_for_the_stable_window_of_a_pod_that_has_just_become_ready() -> None:
    world = DrainedWorld(5, 12, {1})
    pod = world.pods[2]
    assert pod
    pod.ready_since = 0
    assert drain(world) == Updated() and world.restarts[0][0] >= 10


@settings(max_examples=count_examples(gate=25, thorough=200), deadline=None)
@given(st.integers(0, 40), st.integers(0, 55), st.sets(st.integers(0, 2), min_size=1))
def test_drain_either_moves_all_affected_members_without_data_loss_or_restarts_none(
    write_rate: int, move_seconds: int, moving: set[int]
) -> None:
    world = DrainedWorld(write_rate, move_seconds, moving)
    end = drain(world)
    assert not world.damaged_ordinals
    assert len(world.restarts) == (len(moving) if end == Updated() else 0), end
