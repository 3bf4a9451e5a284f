# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is written with the note of a replacement."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names, pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import PHASE_DONE
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.pvc_findings import PvcBinding
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.decide import (
    decide_next_replacement_action,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import (
    ReplaceState,
    SaveReplacementRecord,
)

from .test_decide import GOAL, JOINED, NEW, SERVES, look, seen

BEFORE = {"data-pc-0": PvcBinding("uid-0", "pv-0"), NEW.name: PvcBinding("old", "pv-1")}


def written(found: ReplaceState) -> dict[str, str]:
    """The annotations that the next action writes."""
    action, sts = decide_next_replacement_action(found, GOAL), found.observation.sts
    assert isinstance(action, SaveReplacementRecord) and sts is not None
    sts = replace(sts, annotations=pvc_findings.build_pvc_bindings_annotation({}, BEFORE))
    patch = steps.build_progress_annotation_patch(sts, action.record, found.observation.members)
    annotations: dict[str, str] = patch["metadata"]["annotations"]
    return annotations


def test_the_claim_from_which_a_member_serves_is_recorded_when_it_has_proven_itself() -> None:
    annotations = written(look(seen(SERVES, **JOINED)))
    note = names.parse_replacement_annotation(annotations)
    assert note is not None and note.phase == PHASE_DONE
    assert pvc_findings.parse_pvc_bindings_annotation(annotations) == {
        **BEFORE,
        NEW.name: PvcBinding(NEW.uid, NEW.volume),
    }


def test_no_claim_is_recorded_on_the_way() -> None:
    assert names.PVC_RECORD_ANNOTATION not in written(look())
