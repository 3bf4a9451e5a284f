# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hint for a StatefulSet that was scaled without the collection."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import member_count
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import (
    PVC_KIND,
    StepState,
)

from ...operations.scale.state_builders import build_owned_object, build_silent_member, build_step_state
from ..test_evaluation import build_running_pod

KUBECTL, SCALE = "kubectl scale statefulset pc -n mq --replicas=3", "pc_replicas=3"
CRASHED = [
    replace(build_silent_member(ordinal), pod=replace(build_running_pod(ordinal, False), restart_count=2))
    for ordinal in (4, 5)
]


def find_hint(state: StepState, recorded: int = 3, pvc_ordinals: Iterable[int] = (1, 2, 3)) -> str | None:
    pvcs = [
        build_owned_object(PVC_KIND, f"data-pc-{ordinal}", status={"phase": "Bound"})
        for ordinal in pvc_ordinals
    ]
    for pvc in pvcs if recorded else ():
        pvc["metadata"]["annotations"] = {
            DATA_ANNOTATION_KEY: json.dumps({"image": "a", "members": recorded})
        }
    state.statefulset["metadata"]["annotations"] = state.sts.annotations
    scaling = member_count.find_manual_scaling(state.statefulset, pvcs, state.observation, state.health)
    return scaling.reason.hint if scaling else None


@pytest.mark.parametrize(
    ("hint", "named"),
    [
        (find_hint(build_step_state(5, voters=3, member_overrides=CRASHED)), {SCALE, KUBECTL}),
        (find_hint(build_step_state(5, voters=3, member_overrides=CRASHED), recorded=0), {SCALE, KUBECTL}),
        (find_hint(build_step_state(5, voters=3)), {SCALE}),
        (find_hint(build_step_state(4)), {SCALE}),
        (find_hint(build_step_state(5, member_overrides=map(build_silent_member, range(1, 6)))), {KUBECTL}),
        (find_hint(build_step_state(2, voters=3)), {KUBECTL}),
        (find_hint(build_step_state(1, voters=3), recorded=0), {KUBECTL}),
        (find_hint(build_step_state(2, voters=3), pvc_ordinals=(1, 2)), {"recover"}),
    ],
    ids=[
        "extra pods crash",
        "no annotation",
        "extra pods may join",
        "an extra pod joined",
        "no quorum",
        "scaled down",
        "scaled down to one",
        "a PVC is gone",
    ],
)
def test_hint_after_manual_scaling_names_only_the_commands_that_are_safe(hint: str, named: set[str]) -> None:
    assert {text for text in (SCALE, KUBECTL, "recover") if text in hint} == named
    assert "scale playbook" not in hint, "the summary would offer it as a command, without the member count"


@pytest.mark.parametrize(
    "state",
    [
        build_step_state(3),
        build_step_state(5),
        build_step_state(0),
        build_step_state(4, voters=3, sts_annotations={names.SCALING_ANNOTATION: "{}"}),
        build_step_state(2, voters=3, sts_annotations={names.COLD_REPLICAS_ANNOTATION: "3"}),
    ],
    ids=[
        "unchanged",
        "all five vote",
        "zero has its own finding",
        "scale is running",
        "a cold backup is running",
    ],
)
def test_replica_count_with_a_known_cause_is_not_reported_as_manual_scaling(state: StepState) -> None:
    assert find_hint(state) is None
