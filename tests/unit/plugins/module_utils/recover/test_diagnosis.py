# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whose volume is lost, and that no cluster which serves is stopped for it."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names, pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.steps import (
    PVC_KIND,
    StepState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.recover import diagnosis
from ansible_collections.robustmq.placement_center.plugins.module_utils.recover.decide import (
    decide_next_recovery_action,
)

from tests.messages import mentions

from ..membership.looks import describe, look, silent, thing, well

EVERY = range(1, 4)
RECORD = pvc_findings.build_pvc_bindings_annotation(
    {}, {f"data-pc-{i}": pvc_findings.PvcBinding(f"claim-{i}", f"pv-{i}") for i in EVERY}
)


def down(**more: t.Any) -> StepState:
    return look(instead=map(silent, EVERY), noted=RECORD, **more)


def remade(*ordinals: int) -> list[Object]:
    return [
        thing(PVC_KIND, f"data-pc-{i}", spec={"volumeName": "new"}, status={"phase": "Bound"})
        for i in ordinals
    ]


def deleted(ordinal):
    pvc = look().find_pvc(ordinal)
    return [{**pvc, "metadata": {**pvc["metadata"], "deletionTimestamp": "2026-11-20T12:00:00Z"}}]


BLOCKED_PVC = f"PersistentVolumeClaim data-pc-1 finalizers={names.REPLACING_FINALIZER}"
CASES: dict[str, tuple[StepState, list[int], list[int], list[int], str]] = {
    "a volume is gone": (down(gone=["data-pc-1", "pv-1"]), [], [1], [], f"Create {BLOCKED_PVC}"),
    "only its claim is": (down(gone=["data-pc-1"]), [], [], [1], "Patch pv-1 name=data-pc-1 uid=None"),
    "one claim was made again": (down(more=remade(1)), [], [1], [], f"Patch {BLOCKED_PVC}"),
    "the lost member is blocked before another can start": (
        down(gone=["data-pc-1", "pv-1"], more=[thing(PVC_KIND, "data-pc-2", spec={"volumeName": "pv-2"})]),
        [],
        [1],
        [2],
        f"Create {BLOCKED_PVC}",
    ),
    "a lost member's PVC would vanish with its pod": (
        down(more=deleted(1)),
        [1],
        [1],
        [],
        "Patch StatefulSet replicas=0",
    ),
    "a deleted PVC without a quorum": (down(more=deleted(1)), [], [], [1], "Patch StatefulSet replicas=0"),
    "two were": (down(more=remade(1, 2)), [], [], [1, 2], "Patch StatefulSet replicas=0"),
    "two are named": (down(), [1, 2], [1, 2], [], "Done"),
    "two are named that answer": (look(noted=RECORD), [1, 2], [], [], "Done"),
    "all are named": (down(), [1, 2, 3], [1, 2, 3], [], "Hold no_survivor"),
    "most are new, and it serves": (
        look(noted=RECORD, more=remade(2, 3)),
        [],
        [2, 3],
        [],
        "Hold quorum_lives",
    ),
    "it serves by the one that is new": (
        look(noted=RECORD, more=remade(2), instead=[silent(3)]),
        [],
        [2],
        [],
        "Hold would_break_quorum",
    ),
    "one stands alone": (
        look(leaders="222", instead=[well(1, voters=1)]),
        [],
        [1],
        [],
        f"Patch {BLOCKED_PVC}",
    ),
    "nothing vouches for a claim": (
        look(instead=[silent(1)], gone=["pc-1"]),
        [],
        [],
        [],
        "Hold claim_unknown",
    ),
    "another set has the volumes": (
        down(foreign_pvc_writers=(("other-0", 1),)),
        [],
        [],
        [],
        "Hold claim_shared",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_what_is_lost_and_done_first(case: str) -> None:
    seen, named, lost, released, facts = CASES[case]
    found = diagnosis.assess_volume_loss(seen, EVERY, named)
    assert (list(found.lost_members), list(found.released_volumes)) == (lost, released)
    assert describe(decide_next_recovery_action(seen, found, named)) >= set(facts.split())


def test_a_number_from_before_a_scale_makes_no_members() -> None:
    seen = look(noted=RECORD)
    action = decide_next_recovery_action(
        seen, diagnosis.assess_volume_loss(seen, diagnosis.find_member_ordinals(seen, 5), []), []
    )
    assert describe(action) == {"Hold", "replicas_changed"}


def test_a_plan_that_only_binds_volumes_tells_of_the_loss_that_follows() -> None:
    seen = down(gone=["data-pc-3"])
    binding, loss = diagnosis.format_plan_lines(seen, diagnosis.assess_volume_loss(seen, EVERY, [1, 2]))
    assert mentions(binding, "pc-3", "pv-3") and mentions(loss, [3])


def test_a_run_that_was_killed_after_it_rebound_the_last_pvc_is_finished():
    def look_after_rebinding(*instead):
        pvcs = [member.pvc for member in look().observation.members]
        bindings = {pvc.name: pvc_findings.PvcBinding("deleted", pvc.volume) for pvc in pvcs}
        state = look(instead=instead, noted=pvc_findings.build_pvc_bindings_annotation({}, bindings))
        return state, diagnosis.assess_volume_loss(state, EVERY, [])

    starting, healthy = look_after_rebinding(silent(3)), look_after_rebinding()
    assert mentions(diagnosis.format_plan_lines(*starting)[-1], "data-pc-3")
    assert "Wait" in describe(decide_next_recovery_action(*starting, []))
    assert mentions(diagnosis.format_plan_lines(*healthy)[-1], "data-pc-3")
    assert describe(decide_next_recovery_action(*healthy, [])) >= {"Patch", "StatefulSet"}
