# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pods a repair replaces, and when a new pod template is accepted for an unhealthy cluster."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Member
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import StepState
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import (
    checks,
    repair,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding

from ...cluster.test_evaluation import build_bound_pvc, build_running_pod
from ..scale.state_builders import build_healthy_member, build_silent_member, build_step_state, describe


def build_crashed_member(ordinal: int, **pod_fields: t.Any) -> Member:
    fields = {"container_running": False, "problem_code": "pod_crashing", "restart_count": 3, **pod_fields}
    return replace(
        build_silent_member(ordinal), pod=replace(build_running_pod(ordinal, ready=False), **fields)
    )


def build_member_without_pod(ordinal: int) -> Member:
    return replace(build_silent_member(ordinal), pod=None)


def set_new_revision(member: Member) -> Member:
    return replace(member, pod=member.pod and replace(member.pod, revision="new"))


def build_staged_state(
    *members: Member, strategy: str = "OnDelete", count: int = 3, **overrides: t.Any
) -> StepState:
    """Return the state after a new template was staged. Members that are not given are healthy."""
    missing_pods = [f"pc-{member.ordinal}" for member in members if member.pod is None]
    state = build_step_state(count, member_overrides=members, missing_objects=missing_pods, **overrides)
    sts = replace(state.sts, update_revision="new", strategy=strategy, partition=count, image="img:1")
    return replace(state, observation=replace(state.observation, sts=sts))


STOPPING = build_crashed_member(2, terminating=True)
MEMBER_WITH_DELETED_PVC = replace(build_crashed_member(2), pvc=replace(build_bound_pvc(2), terminating=True))
OTHER_VOLUME = pvc_findings.build_pvc_bindings_annotation({}, {"data-pc-3": PvcBinding("a", "b")})
# state -> whether a repair starts, and its next action
CASES = {
    "all have crashed": (
        build_staged_state(build_crashed_member(1), build_crashed_member(2), build_crashed_member(3)),
        True,
        "Delete pc-1",
    ),
    "the running member is left alone": (
        build_staged_state(build_crashed_member(2), build_crashed_member(3)),
        True,
        "Delete pc-2",
    ),
    "two of five have crashed": (
        build_staged_state(build_crashed_member(2), build_crashed_member(4), count=5),
        True,
        "Delete pc-2",
    ),
    "a partition is in the way": (
        build_staged_state(build_crashed_member(2), strategy="RollingUpdate"),
        True,
        "Patch type=OnDelete",
    ),
    "the controller would not create the pod": (
        build_staged_state(build_silent_member(1), build_member_without_pod(2), build_member_without_pod(3)),
        True,
        "CreateMemberPod ordinal=2",
    ),
    "a run was killed while a pod stops": (
        build_staged_state(build_silent_member(1), STOPPING),
        True,
        "Wait pod_terminating",
    ),
    "a member that still crashes blocks no other": (
        build_staged_state(set_new_revision(build_crashed_member(1)), build_crashed_member(2)),
        True,
        "Delete pc-2",
    ),
    "a pod that keeps a deleted PVC in Terminating stays": (
        build_staged_state(MEMBER_WITH_DELETED_PVC, build_crashed_member(3)),
        True,
        "Delete pc-3",
    ),
    "the new template does not help": (
        build_staged_state(
            set_new_revision(build_crashed_member(2)),
            set_new_revision(build_crashed_member(3)),
            stalled_seconds=99,
        ),
        False,
        "Hold pod_crashing",
    ),
    "members that hang may still vote": (
        build_staged_state(build_silent_member(2), build_silent_member(3)),
        False,
        "Wait",
    ),
    "the rolling update handles one member": (
        build_staged_state(build_crashed_member(2)),
        False,
        "Delete pc-2",
    ),
    "a volume is not the recorded one": (
        build_staged_state(build_crashed_member(2), build_crashed_member(3), sts_annotations=OTHER_VOLUME),
        False,
        "Wait claim_unknown",
    ),
    "a missing pod has no PVC": (
        build_staged_state(build_crashed_member(2), replace(build_member_without_pod(3), pvc=None)),
        False,
        "Wait claim_missing",
    ),
    "updates are paused": (
        build_staged_state(
            build_crashed_member(2),
            build_crashed_member(3),
            sts_annotations={names.PAUSED_ANNOTATION: "true"},
        ),
        True,
        "Wait paused",
    ),
    "the quorum is back": (
        build_staged_state(
            set_new_revision(build_healthy_member(2)), set_new_revision(build_healthy_member(3))
        ),
        False,
        "Done",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_repair_of_an_unhealthy_cluster_replaces_only_the_pods_of_crashed_members(case: str) -> None:
    state, is_needed, action = CASES[case]
    assert repair.is_repair_needed(state) == is_needed
    assert describe(repair.decide_next_repair_action(state, state.sts.template_hash)) >= set(action.split())


def test_repair_of_crashed_members_stops_if_another_tool_changes_the_pod_template() -> None:
    action = repair.decide_next_repair_action(
        build_staged_state(build_crashed_member(2), build_crashed_member(3)), "another"
    )
    assert describe(action) == {"Hold", "foreign_change"}


@pytest.mark.parametrize(
    ("member", "expected"),
    [
        (build_crashed_member(1, problem_code=""), True),
        (build_crashed_member(1, problem_code="", container_running=True), True),
        (build_crashed_member(1, problem_code="", container_running=True, restart_count=1), False),
        (build_crashed_member(1, problem_code="", restart_count=0), False),
        (replace(build_crashed_member(1, container_running=True), raft=build_healthy_member(1).raft), False),
    ],
    ids=["just exited", "between crashes", "restarted once", "first start", "only its sidecar crashes"],
)
def test_a_member_has_crashed_only_if_it_keeps_failing_and_cannot_vote(
    member: Member, expected: bool
) -> None:
    assert repair.has_crashed(member) == expected


@pytest.mark.parametrize(
    ("members", "image", "codes"),
    [
        ([build_crashed_member(1), build_crashed_member(2), build_crashed_member(3)], "img:1", []),
        ([build_crashed_member(2)], "img:1", []),
        (
            [build_crashed_member(1), build_member_without_pod(2), build_member_without_pod(3)],
            "mirror/img:1",
            [],
        ),
        ([build_crashed_member(2), build_crashed_member(3, revision="theirs")], "img:1", []),
        ([build_crashed_member(2), build_crashed_member(3)], "img:2", ["pod_crashing"]),
        (
            [build_crashed_member(1), build_crashed_member(2), build_crashed_member(3, image="img:2")],
            "img:2",
            ["pod_crashing"],
        ),
        ([build_silent_member(2), build_silent_member(3)], "img:1", ["pod_not_ready"]),
        (
            [build_crashed_member(2), replace(build_member_without_pod(3), pvc=None)],
            "img:1",
            ["claim_missing"],
        ),
    ],
)
def test_update_may_start_with_crashed_members_unless_it_changes_the_server_version(
    members: list[Member], image: str, codes: list[str]
) -> None:
    state = build_step_state(member_overrides=members)
    errors = checks.check_update_can_start(state.observation, state.health, state.statefulset, image)
    assert [error.reason for error in errors] == codes
