# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a step's receipt records across observations: the member's lag and each change of a leader."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    compute_max_lag,
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Stability, Wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    Action,
    ReplacePod,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.progress import (
    StepReceipts,
    update_member_restart_records,
)

from ...cluster.test_evaluation import LIMITS
from .test_decide import NO_POD, observe_rollout

REPLACE_POD = ReplacePod(2, 2, "all safety checks passed")


def record_steps(*observations: tuple[Observation, Action]) -> StepReceipts:
    receipts: StepReceipts = ()
    for observed, action in observations:
        receipts = update_member_restart_records(
            receipts, observed, evaluate_health(observed, LIMITS), Stability(), action
        )
    return receipts


def build_lag_overrides(entries: int) -> dict[str, t.Any]:
    leader_raft = observe_rollout("aab").members[0].raft
    last = leader_raft["g"].last_log if leader_raft else None
    return {"raft": {"applied": (last or 0) - entries}}


def test_step_receipt_records_the_lag_of_the_restarted_member_over_time() -> None:
    wait = Wait(())
    (step,) = record_steps(
        (observe_rollout("aaa", at=100.0), REPLACE_POD),
        (observe_rollout("aab", at=102.0, m2=NO_POD), wait),
        (observe_rollout("aab", at=107.0, m2=build_lag_overrides(9)), wait),
    )
    assert step.lag_series == ((100.0, 0), (102.0, None), (107.0, 9))


def test_step_receipt_records_each_leader_change_once() -> None:
    wait = Wait(())
    later_observations = [
        (observe_rollout("aab", at=101.0), wait),
        (observe_rollout("aab", at=103.0, leader=2), wait),
        (observe_rollout("aab", at=104.0, leader=2), wait),
    ]
    (step,) = record_steps((observe_rollout("aaa", at=100.0), REPLACE_POD), *later_observations)
    assert [(change.at, change.group, change.member) for change in step.leader_changes] == [
        (100.0, "g", 0),
        (103.0, "g", 1),
    ]


def test_lag_of_a_member_without_a_pod_is_unknown() -> None:
    observed = observe_rollout("aab", m2=NO_POD)
    assert compute_max_lag(observed.members[2], observed, evaluate_health(observed, LIMITS)) is None
