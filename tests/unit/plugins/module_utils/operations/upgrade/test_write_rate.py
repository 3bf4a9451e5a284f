# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rolling updates at a write rate that outruns the raft log. No member restarts."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.content import (
    WriteRate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    Action,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)

from ...cluster.test_evaluation import LIMITS
from .test_decide import UPGRADE_OPTIONS, observe_rollout, summarize_action

FAST = 500.0  # entries per second; the log keeps 1,000, and a member is down for 3 s
LIMITED = dataclasses.replace(UPGRADE_OPTIONS, max_downtime_seconds=3.0)
ROLLBACK = dataclasses.replace(LIMITED, is_rollback=True)


def decide_at_write_rate(observed: Observation, rate: float, options: t.Any, **state) -> Action:
    return decide_next_upgrade_action(build_state_at_write_rate(observed, rate, options, **state), options)


def build_state_at_write_rate(observed: Observation, rate: float, options: t.Any, **state) -> UpgradeState:
    """Return the state of a cluster that has been healthy for the stable window at this write rate."""
    observed = dataclasses.replace(observed, snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000))
    stability = Stability()
    for at in (0.0, 5.0, 10.0, 15.0):
        observed = dataclasses.replace(observed, timestamp=at)
        stability = update_stability_and_progress(
            stability, observed, evaluate_health(observed, LIMITS), options
        )
    stability = dataclasses.replace(stability, write_rate=WriteRate(entries_per_second=(rate,) * 5))
    return UpgradeState(observed, evaluate_health(observed, LIMITS), stability, **state)


ON_DELETE = {"strategy": "OnDelete"}


@pytest.mark.parametrize(
    "observed, rate, options, expected",
    [
        (observe_rollout("aaa"), 300.0, LIMITED, ("move", 2, "")),
        (observe_rollout("aaa"), FAST, LIMITED, ("hold", "log_window")),
        (observe_rollout("aaa", 0, spec=ON_DELETE), 300.0, ROLLBACK, ("move", 0, "uid-0")),
        (observe_rollout("aaa", 0, spec=ON_DELETE), FAST, ROLLBACK, ("hold", "log_window")),
    ],
)
def test_update_restarts_a_member_only_if_the_raft_log_outlasts_the_restart(
    observed: Observation, rate: float, options: t.Any, expected: tuple[t.Any, ...]
) -> None:
    assert summarize_action(decide_at_write_rate(observed, rate, options)) == expected


@pytest.mark.parametrize("has_log_hold, kind", [(True, Wait), (False, Hold)])
def test_move_waits_until_the_metrics_can_confirm_the_log_hold(has_log_hold: bool, kind: type) -> None:
    observed = observe_rollout("aaa")
    assert observed.sts
    members = tuple(
        dataclasses.replace(each, pod=each.pod and dataclasses.replace(each.pod, has_log_hold=has_log_hold))
        for each in observed.members
    )
    sts = dataclasses.replace(observed.sts, has_log_hold=has_log_hold)
    observed = dataclasses.replace(observed, sts=sts, members=members, displaced_ordinals=frozenset({2}))
    assert isinstance(decide_at_write_rate(observed, 34.0, LIMITED), kind)


@pytest.mark.parametrize("waited, kind", [(899.0, Wait), (900.0, Hold)])
def test_update_waits_for_bursts_of_writes_to_end_only_until_the_step_timeout(
    waited: float, kind: type
) -> None:
    observed = dataclasses.replace(
        observe_rollout("aaa"), snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000)
    )
    health = evaluate_health(observed, LIMITS)
    stability = update_stability_and_progress(Stability(), observed, health, LIMITED)
    stability = dataclasses.replace(
        stability,
        healthy_seconds=LIMITED.stable_seconds,
        lagging_ordinals=frozenset(),
        stall=StallTracker(stalled_seconds=waited),
        write_rate=WriteRate(entries_per_second=(FAST, 0.0, 0.0, 0.0, FAST)),
    )
    assert isinstance(decide_next_upgrade_action(UpgradeState(observed, health, stability), LIMITED), kind)
