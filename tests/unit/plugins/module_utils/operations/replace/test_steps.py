# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PVC bindings that are written together with the replacement annotation."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.decide import (
    decide_next_replacement_action,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    ReplaceState,
    SaveReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_DONE,
)

from .test_decide import JOINED, NEW_PVC, REPLACE_OPTIONS, SERVING_RAFT, build_state, observe_cluster

OLD_BINDINGS = {"data-pc-0": PvcBinding("uid-0", "pv-0"), NEW_PVC.name: PvcBinding("old", "pv-1")}


def build_next_annotations(state: ReplaceState) -> dict[str, str]:
    """Return the annotations that the next action writes."""
    action, sts = decide_next_replacement_action(state, REPLACE_OPTIONS), state.observation.sts
    assert isinstance(action, SaveReplacementRecord) and sts is not None
    sts = replace(sts, annotations=pvc_findings.build_pvc_bindings_annotation({}, OLD_BINDINGS))
    patch = steps.build_progress_annotation_patch(sts, action.record, state.observation.members)
    annotations: dict[str, str] = patch["metadata"]["annotations"]
    return annotations


def test_new_pvc_binding_is_recorded_when_the_replaced_member_is_stable() -> None:
    annotations = build_next_annotations(build_state(observe_cluster(SERVING_RAFT, **JOINED)))
    record = names.parse_replacement_annotation(annotations)
    assert record is not None and record.phase == PHASE_DONE
    assert pvc_findings.parse_pvc_bindings_annotation(annotations) == {
        **OLD_BINDINGS,
        NEW_PVC.name: PvcBinding(NEW_PVC.uid, NEW_PVC.volume),
    }


def test_no_pvc_binding_is_recorded_while_the_replacement_is_in_progress() -> None:
    assert names.PVC_RECORD_ANNOTATION not in build_next_annotations(build_state())
