# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rolling update stops a member only if the member's new pod can start."""

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import decide

from .test_decide import decide_when_stable, observe_rollout, summarize_action
from .test_write_rate import FAST, LIMITED, build_state_at_write_rate


@pytest.mark.parametrize(
    "code, seconds, expected",
    [
        ("quota_exceeded", 0, "wait"),
        ("quota_exceeded", 999, "hold"),
        ("pod_cannot_be_created", 999, "hold"),
        ("nowhere_to_go", 999, "wait"),
    ],
)
def test_member_keeps_running_while_its_new_pod_has_an_obstacle(code, seconds, expected):
    action = decide_when_stable(
        observe_rollout("aaa"), pod_obstacles={2: Reason(code, "No.")}, obstructed_seconds=seconds
    )
    assert summarize_action(action) == (expected, code)


def test_update_continues_although_a_pod_of_the_old_template_could_not_be_scheduled():
    observed = replace(observe_rollout("aaa"), unschedulable_reasons=dict.fromkeys(range(3), "tainted"))
    assert isinstance(decide_when_stable(observed), decide.ReplacePod)


@pytest.mark.parametrize(
    "observed, rate, options, expected",
    [
        (observe_rollout("aaa"), 1.0, LIMITED, {2}),
        (observe_rollout("aaa"), FAST, LIMITED, set()),
        (replace(observe_rollout("aaa"), displaced_ordinals=frozenset({2})), 50.0, LIMITED, {2}),
        (observe_rollout("bbb", 0), 1.0, LIMITED, set()),
    ],
    ids=["next member", "no restart", "a move is too slow", "finished"],
)
def test_new_pods_are_checked_only_if_the_next_decision_depends_on_them(observed, rate, options, expected):
    assert decide.list_pods_to_check(build_state_at_write_rate(observed, rate, options), options) == expected
