# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the receipt of a step notes from look to look: how far its member is behind, and each change of a
leader.
"""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    compute_max_lag,
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Stability, Wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import (
    Action,
    ReplacePod,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.progress import (
    StepReceipts,
    update_member_restart_records,
)

from ..cluster.test_evaluation import LIMITS
from .test_decide import GONE, look

GOES = ReplacePod(2, 2, "all safety checks passed")


def steps(*looks: tuple[Observation, Action]) -> StepReceipts:
    found: StepReceipts = ()
    for seen, action in looks:
        found = update_member_restart_records(found, seen, evaluate_health(seen, LIMITS), Stability(), action)
    return found


def late(entries: int) -> dict[str, t.Any]:
    head = look("aab").members[0].raft
    last = head["g"].last_log if head else None
    return {"raft": {"applied": (last or 0) - entries}}


def test_a_step_has_its_members_lag_over_time() -> None:
    wait = Wait(())
    (step,) = steps(
        (look("aaa", at=100.0), GOES),
        (look("aab", at=102.0, m2=GONE), wait),
        (look("aab", at=107.0, m2=late(9)), wait),
    )
    assert step.lag_series == ((100.0, 0), (102.0, None), (107.0, 9))


def test_a_change_of_the_leader_is_kept_once() -> None:
    wait = Wait(())
    times = [
        (look("aab", at=101.0), wait),
        (look("aab", at=103.0, leader=2), wait),
        (look("aab", at=104.0, leader=2), wait),
    ]
    (step,) = steps((look("aaa", at=100.0), GOES), *times)
    assert [(lead.at, lead.group, lead.member) for lead in step.leader_changes] == [
        (100.0, "g", 0),
        (103.0, "g", 1),
    ]


def test_what_is_not_known_is_no_lag() -> None:
    seen = look("aab", m2=GONE)
    assert compute_max_lag(seen.members[2], seen, evaluate_health(seen, LIMITS)) is None
