# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hint for a StatefulSet that was scaled without the collection."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.steps import (
    PVC_KIND,
    StepState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import member_count
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)

from ..cluster.test_evaluation import pod
from ..membership.looks import look, silent, thing

KUBECTL, SCALE = "kubectl scale statefulset pc -n mq --replicas=3", "pc_replicas=3"
CRASHED = [replace(silent(ordinal), pod=replace(pod(ordinal, False), restart_count=2)) for ordinal in (4, 5)]


def find_hint(state: StepState, recorded: int = 3, pvc_ordinals: t.Iterable[int] = (1, 2, 3)) -> str | None:
    pvcs = [thing(PVC_KIND, f"data-pc-{ordinal}", status={"phase": "Bound"}) for ordinal in pvc_ordinals]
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
        (find_hint(look(5, voters=3, instead=CRASHED)), {SCALE, KUBECTL}),
        (find_hint(look(5, voters=3, instead=CRASHED), recorded=0), {SCALE, KUBECTL}),
        (find_hint(look(5, voters=3)), {SCALE}),
        (find_hint(look(4)), {SCALE}),
        (find_hint(look(5, instead=map(silent, range(1, 6)))), {KUBECTL}),
        (find_hint(look(2, voters=3)), {KUBECTL}),
        (find_hint(look(1, voters=3), recorded=0), {KUBECTL}),
        (find_hint(look(2, voters=3), pvc_ordinals=(1, 2)), {"recover"}),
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
        look(3),
        look(5),
        look(0),
        look(4, voters=3, noted={names.SCALING_ANNOTATION: "{}"}),
        look(2, voters=3, noted={names.COLD_REPLICAS_ANNOTATION: "3"}),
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
