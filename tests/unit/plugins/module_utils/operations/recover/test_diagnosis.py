# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members have lost their volumes. A recovery never stops a cluster that is still serving."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import (
    PVC_KIND,
    StepState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover import diagnosis
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover.decide import (
    decide_next_recovery_action,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding

from tests.support.messages import mentions

from ..scale.state_builders import (
    build_healthy_member,
    build_owned_object,
    build_silent_member,
    build_step_state,
    describe,
)

ORDINALS = range(1, 4)
RECORD = pvc_findings.build_pvc_bindings_annotation(
    {}, {f"data-pc-{i}": PvcBinding(f"claim-{i}", f"pv-{i}") for i in ORDINALS}
)


def build_down_state(**overrides: t.Any) -> StepState:
    return build_step_state(
        member_overrides=map(build_silent_member, ORDINALS), sts_annotations=RECORD, **overrides
    )


def build_recreated_pvcs(*ordinals: int) -> list[Object]:
    return [
        build_owned_object(PVC_KIND, f"data-pc-{i}", spec={"volumeName": "new"}, status={"phase": "Bound"})
        for i in ordinals
    ]


def build_terminating_pvcs(ordinal):
    pvc = build_step_state().find_pvc(ordinal)
    return [{**pvc, "metadata": {**pvc["metadata"], "deletionTimestamp": "2026-11-20T12:00:00Z"}}]


BLOCKED_PVC = f"PersistentVolumeClaim data-pc-1 finalizers={names.REPLACING_FINALIZER}"
CASES: dict[str, tuple[StepState, list[int], list[int], list[int], str]] = {
    "a volume is gone": (
        build_down_state(missing_objects=["data-pc-1", "pv-1"]),
        [],
        [1],
        [],
        f"Create {BLOCKED_PVC}",
    ),
    "only the PVC is gone": (
        build_down_state(missing_objects=["data-pc-1"]),
        [],
        [],
        [1],
        "Patch pv-1 name=data-pc-1 uid=None",
    ),
    "one PVC was recreated": (
        build_down_state(extra_objects=build_recreated_pvcs(1)),
        [],
        [1],
        [],
        f"Patch {BLOCKED_PVC}",
    ),
    "the lost member is blocked before another can start": (
        build_down_state(
            missing_objects=["data-pc-1", "pv-1"],
            extra_objects=[build_owned_object(PVC_KIND, "data-pc-2", spec={"volumeName": "pv-2"})],
        ),
        [],
        [1],
        [2],
        f"Create {BLOCKED_PVC}",
    ),
    "a lost member's PVC would vanish with its pod": (
        build_down_state(extra_objects=build_terminating_pvcs(1)),
        [1],
        [1],
        [],
        "Patch StatefulSet replicas=0",
    ),
    "a deleted PVC without a quorum": (
        build_down_state(extra_objects=build_terminating_pvcs(1)),
        [],
        [],
        [1],
        "Patch StatefulSet replicas=0",
    ),
    "two PVCs were recreated": (
        build_down_state(extra_objects=build_recreated_pvcs(1, 2)),
        [],
        [],
        [1, 2],
        "Patch StatefulSet replicas=0",
    ),
    "two members are declared lost": (build_down_state(), [1, 2], [1, 2], [], "Done"),
    "two responding members are declared lost": (
        build_step_state(sts_annotations=RECORD),
        [1, 2],
        [],
        [],
        "Done",
    ),
    "all members are declared lost": (build_down_state(), [1, 2, 3], [1, 2, 3], [], "Hold no_survivor"),
    "most PVCs are new but the cluster serves": (
        build_step_state(sts_annotations=RECORD, extra_objects=build_recreated_pvcs(2, 3)),
        [],
        [2, 3],
        [],
        "Hold quorum_lives",
    ),
    "the quorum depends on the member with a new PVC": (
        build_step_state(
            sts_annotations=RECORD,
            extra_objects=build_recreated_pvcs(2),
            member_overrides=[build_silent_member(3)],
        ),
        [],
        [2],
        [],
        "Hold would_break_quorum",
    ),
    "one member formed its own raft cluster": (
        build_step_state(leaders="222", member_overrides=[build_healthy_member(1, voters=1)]),
        [],
        [1],
        [],
        f"Patch {BLOCKED_PVC}",
    ),
    "a PVC is not recorded and its member is down": (
        build_step_state(member_overrides=[build_silent_member(1)], missing_objects=["pc-1"]),
        [],
        [],
        [],
        "Hold claim_unknown",
    ),
    "another StatefulSet uses the volumes": (
        build_down_state(foreign_pvc_writers=(("other-0", 1),)),
        [],
        [],
        [],
        "Hold claim_shared",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_recovery_identifies_lost_members_and_released_volumes_and_chooses_its_first_action(
    case: str,
) -> None:
    state, declared_lost, lost, released, action_words = CASES[case]
    damage = diagnosis.assess_volume_loss(state, ORDINALS, declared_lost)
    assert (list(damage.lost_members), list(damage.released_volumes)) == (lost, released)
    assert describe(decide_next_recovery_action(state, damage, declared_lost)) >= set(action_words.split())


def test_recovery_stops_when_the_requested_replica_count_differs_from_the_cluster() -> None:
    state = build_step_state(sts_annotations=RECORD)
    action = decide_next_recovery_action(
        state, diagnosis.assess_volume_loss(state, diagnosis.find_member_ordinals(state, 5), []), []
    )
    assert describe(action) == {"Hold", "replicas_changed"}


def test_recovery_plan_that_rebinds_a_volume_also_reports_the_data_loss_of_the_later_steps() -> None:
    state = build_down_state(missing_objects=["data-pc-3"])
    binding, loss = diagnosis.format_plan_lines(state, diagnosis.assess_volume_loss(state, ORDINALS, [1, 2]))
    assert mentions(binding, "pc-3", "pv-3") and mentions(loss, [3])


def test_recovery_that_was_killed_after_rebinding_the_last_pvc_is_resumed():
    def assess_after_rebinding(*instead):
        pvcs = [member.pvc for member in build_step_state().observation.members]
        bindings = {pvc.name: PvcBinding("deleted", pvc.volume) for pvc in pvcs}
        state = build_step_state(
            member_overrides=instead, sts_annotations=pvc_findings.build_pvc_bindings_annotation({}, bindings)
        )
        return state, diagnosis.assess_volume_loss(state, ORDINALS, [])

    starting, healthy = assess_after_rebinding(build_silent_member(3)), assess_after_rebinding()
    assert mentions(diagnosis.format_plan_lines(*starting)[-1], "data-pc-3")
    assert "Wait" in describe(decide_next_recovery_action(*starting, []))
    assert mentions(diagnosis.format_plan_lines(*healthy)[-1], "data-pc-3")
    assert describe(decide_next_recovery_action(*healthy, [])) >= {"Patch", "StatefulSet"}
