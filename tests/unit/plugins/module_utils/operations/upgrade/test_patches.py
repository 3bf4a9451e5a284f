# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The patches that stage a pod template and record the state of an update."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    FINISHED_ANNOTATION,
    REASON_ANNOTATION,
    RESTARTING_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import patches


def test_finished_annotation_is_cleared_by_a_new_pod_template_and_set_only_when_the_update_is_done() -> None:
    statefulset = {"metadata": {"resourceVersion": "7"}, "spec": {"template": {}}, "status": {}}
    annotations = patches.build_template_patch_without_restart(statefulset, {}, "digest", False, "rolling")[
        "metadata"
    ]["annotations"]
    assert (annotations[STAGED_ANNOTATION], annotations[FINISHED_ANNOTATION]) == ("digest", None)
    assert patches.build_state_annotation_patch("8", "done", "", "digest")["metadata"]["annotations"] == {
        STATE_ANNOTATION: "done",
        REASON_ANNOTATION: None,
        RESTARTING_ANNOTATION: None,
        FINISHED_ANNOTATION: "digest",
    }
    assert (
        FINISHED_ANNOTATION
        not in patches.build_state_annotation_patch("8", "held", "pod_crashing")["metadata"]["annotations"]
    ), "a later run that stops does not clear the annotation"


def test_statefulset_template_and_state_patches_carry_the_resource_version_as_a_precondition():
    statefulset = {"metadata": {"resourceVersion": "7"}, "spec": {"replicas": 3, "template": {}}}
    built = (
        patches.build_template_patch_without_restart(statefulset, {}, "digest", False, "rolling"),
        patches.build_state_annotation_patch("7", "done"),
    )
    assert [each["metadata"]["resourceVersion"] for each in built] == ["7", "7"]
