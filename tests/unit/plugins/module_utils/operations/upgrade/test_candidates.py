# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Following a member's restart from the pods alone, and the changes that require a full observation."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.members import (
    is_about_to_terminate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import PAUSED_ANNOTATION
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import _refresh_member
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.candidates import (
    can_keep_waiting_for_restart,
)

from ...cluster.test_evaluation import build_running_pod
from .test_decide import CRASHING, NO_POD, TERMINATING, UNREADY, build_rollout_member, observe_rollout

BEFORE = observe_rollout("aab", 2, m2=TERMINATING)
CASES: list[tuple[str, Observation, bool]] = [
    ("the pod is deleted", observe_rollout("aab", 2, m2=NO_POD), True),
    ("the new pod starts", observe_rollout("aab", 2, m2=UNREADY), True),
    ("the member is Ready again", observe_rollout("aab", 2), False),
    ("the member crashes", observe_rollout("aab", 2, m2=CRASHING), False),
    ("another member is not Ready", observe_rollout("aab", 2, m2=NO_POD, m0=UNREADY), False),
    ("another pod was replaced", observe_rollout("aab", 2, m2=NO_POD, m0={"pod": {"uid": "new"}}), False),
    (
        "another member has restarted",
        observe_rollout("aab", 2, m2=NO_POD, m1={"pod": {"restart_count": 1}}),
        False,
    ),
    ("another pod is terminating", observe_rollout("aab", 2, m2=NO_POD, m1=TERMINATING), False),
    ("the partition was lowered externally", observe_rollout("aab", 0, m2=NO_POD), False),
    (
        "the template was changed externally",
        observe_rollout("aab", 2, m2=NO_POD, spec={"template_hash": "other"}),
        False,
    ),
    (
        "the update was paused",
        observe_rollout("aab", 2, m2=NO_POD, spec={"annotations": {PAUSED_ANNOTATION: "true"}}),
        False,
    ),
    (
        "the StatefulSet is deleted",
        dataclasses.replace(observe_rollout("aab", 2, m2=NO_POD), sts=None),
        False,
    ),
]


@pytest.mark.parametrize("observed, keeps_waiting", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_waiting_for_a_restart_ends_when_the_member_is_ready_or_something_unexpected_changes(
    observed: Observation, keeps_waiting: bool
) -> None:
    assert can_keep_waiting_for_restart(BEFORE, observed, 2) is keeps_waiting


def test_waiting_for_a_restart_continues_if_the_pod_was_already_crashing() -> None:
    assert can_keep_waiting_for_restart(
        observe_rollout("aab", 2, m2=CRASHING), observe_rollout("aab", 2, m2=CRASHING), 2
    )


TERMINATION_CASES: list[tuple[str, t.Any, int, bool]] = [
    ("old revision, at the partition", {"revision": "a"}, 2, True),
    ("old revision, below the partition", {"revision": "a"}, 3, False),
    ("new revision", {"revision": "b"}, 0, False),
    ("already terminating", {"revision": "b", "terminating": True}, 3, True),
]


@pytest.mark.parametrize(
    "fields, partition, expected", [c[1:] for c in TERMINATION_CASES], ids=[c[0] for c in TERMINATION_CASES]
)
def test_pod_is_about_to_terminate_if_deleted_or_outdated_and_not_below_the_partition(
    fields: dict[str, t.Any], partition: int, expected: bool
) -> None:
    sts = observe_rollout("aaa", partition).sts
    assert (
        sts is not None
        and is_about_to_terminate(2, dataclasses.replace(build_running_pod(2), **fields), sts) is expected
    )


def test_cached_raft_status_is_dropped_when_the_pod_is_replaced_restarted_or_stopped() -> None:
    member = build_rollout_member(2, "a")
    assert member.pod is not None and member.raft is not None
    assert _refresh_member(member, member.pod, None).raft == member.raft
    for pod_changes in ({"uid": "new"}, {"restart_count": 1}, {"container_running": False}):
        assert _refresh_member(member, dataclasses.replace(member.pod, **pod_changes), None).raft is None
    assert _refresh_member(member, None, None).raft is None
