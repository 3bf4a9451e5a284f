# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery does not call a volume lost merely because the StatefulSet records another one."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import (
    PVC_KIND,
    StepState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover import (
    diagnosis,
    unrecorded_volumes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding

from ..scale.state_builders import build_owned_object, build_silent_member, build_step_state

ORDINALS = range(1, 4)
RECORD = pvc_findings.build_pvc_bindings_annotation(
    {}, {f"data-pc-{i}": PvcBinding(f"claim-{i}", f"pv-{i}") for i in ORDINALS}
)
OLD_VOLUMES = ["pv-1", "pv-2", "pv-3"]
DOWN = [build_silent_member(ordinal) for ordinal in ORDINALS]


def build_new_pvcs(*ordinals: int, phase: str = "Bound", **spec: t.Any) -> list[Object]:
    return [
        build_owned_object(
            PVC_KIND, f"data-pc-{ordinal}", spec={"volumeName": "new", **spec}, status={"phase": phase}
        )
        for ordinal in ordinals
    ]


RESTORED, RECREATED = build_new_pvcs(*ORDINALS, dataSource={"name": "snapshot"}), build_new_pvcs(*ORDINALS)
# state, the ordinals in pc_lost, and whether the user is asked to vouch for the volumes
CASES: dict[str, tuple[StepState, list[int], bool]] = {
    "restored and serving": (
        build_step_state(sts_annotations=RECORD, extra_objects=RESTORED, missing_objects=OLD_VOLUMES),
        [],
        True,
    ),
    "restored, and the old volumes exist": (
        build_step_state(sts_annotations=RECORD, extra_objects=RESTORED),
        [],
        True,
    ),
    "restored and not started": (
        build_step_state(
            sts_annotations=RECORD, extra_objects=RESTORED, missing_objects=OLD_VOLUMES, member_overrides=DOWN
        ),
        [],
        True,
    ),
    "restored and declared lost": (
        build_step_state(sts_annotations=RECORD, extra_objects=RESTORED, member_overrides=DOWN),
        [1, 2, 3],
        False,
    ),
    "of unknown origin and serving": (
        build_step_state(sts_annotations=RECORD, extra_objects=RECREATED, missing_objects=OLD_VOLUMES),
        [],
        True,
    ),
    "recreated empty, and the old volumes exist": (
        build_step_state(sts_annotations=RECORD, extra_objects=RECREATED),
        [],
        False,
    ),
    "recreated empty and down": (
        build_step_state(
            sts_annotations=RECORD,
            extra_objects=RECREATED,
            missing_objects=OLD_VOLUMES,
            member_overrides=DOWN,
        ),
        [],
        False,
    ),
    "a majority is recorded": (
        build_step_state(sts_annotations=RECORD, extra_objects=RESTORED[:1]),
        [],
        False,
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_recovery_asks_the_user_to_confirm_unrecorded_volumes_that_may_be_intact(case: str) -> None:
    state, declared_lost, is_asked = CASES[case]
    damage = diagnosis.assess_volume_loss(state, ORDINALS, declared_lost)
    intact = unrecorded_volumes.list_members_on_intact_volumes(state, ORDINALS, declared_lost)
    reasons = list(unrecorded_volumes.check_majority_uses_recorded_volumes(state, damage, intact))
    assert [reason.code for reason in reasons] == ["claim_unknown"] * is_asked
    assert all("pc_volumes=new" in reason.hint and "restore" not in reason.hint for reason in reasons)


def test_recovery_error_does_not_suggest_a_restore_if_the_cluster_still_serves_with_lost_pvcs() -> None:
    state = build_step_state(
        sts_annotations=RECORD,
        extra_objects=build_new_pvcs(*ORDINALS, phase="Lost"),
        missing_objects=OLD_VOLUMES,
    )
    (reason,) = [
        reason
        for reason in diagnosis.check_preconditions(state, diagnosis.assess_volume_loss(state, ORDINALS, []))
        if reason.code in ("no_survivor", "quorum_lives")
    ]
    assert reason.code == "quorum_lives" and "restore" not in reason.to_error().hint
