# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rolling update stops a member only if the member's new pod can start."""

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import decide

from .test_decide import decide_when_stable, observe_rollout, summarize_action
from .test_write_pause import FAST, NO_PAUSE, PAUSE_ALLOWED, build_state_at_write_rate, decide_at_write_rate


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


def test_write_pause_waits_while_the_second_members_new_pod_has_an_obstacle():
    action = decide_at_write_rate(
        observe_rollout("aaa"), FAST, PAUSE_ALLOWED, pod_obstacles={1: Reason("quota_exceeded", "No.")}
    )
    assert summarize_action(action) == ("wait", "quota_exceeded")


def test_write_pause_stops_no_member_whose_node_would_reject_its_unchanged_pod():
    observed = replace(observe_rollout("aaa"), displaced_without_update=frozenset(range(3)))
    assert summarize_action(decide_at_write_rate(observed, FAST, PAUSE_ALLOWED)) == ("hold", "log_window")


@pytest.mark.parametrize(
    "observed, rate, options, expected",
    [
        (observe_rollout("aaa"), 1.0, NO_PAUSE, {2: True}),
        (observe_rollout("aaa"), FAST, PAUSE_ALLOWED, {2: True, 1: False}),
        (observe_rollout("aaa"), FAST, NO_PAUSE, {}),
        (replace(observe_rollout("aaa"), displaced_ordinals=frozenset({2})), 50.0, NO_PAUSE, {2: True}),
        (observe_rollout("bbb", 0), 1.0, NO_PAUSE, {}),
    ],
    ids=["next member", "write pause", "no restart", "a move is too slow", "finished"],
)
def test_new_pods_are_checked_only_if_the_next_decision_depends_on_them(observed, rate, options, expected):
    assert decide.list_pods_to_check(build_state_at_write_rate(observed, rate, options), options) == expected
