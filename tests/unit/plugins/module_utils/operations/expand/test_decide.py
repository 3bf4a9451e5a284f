# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Volume expansion: one PVC at a time, only while the cluster is healthy, and the template last."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Health,
    Observation,
    Pvc,
    PvcMount,
    Reason,
    StatefulSetView,
    VolumeUsage,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    StorageClassView,
    StorageObservation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    MAX_STALLED_WRITES,
    Hold,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.expand.decide import (
    Action,
    Expanded,
    ExpandHistory,
    ExpandOptions,
    ExpandState,
    RecreateStatefulSet,
    RequestResize,
    decide,
    has_pvc_for_every_member,
    list_pvcs_in_resize_order,
    update_expansion_history,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.expand.plan import (
    RESIZE_STATUS_DESCRIPTIONS as RESIZE_STEPS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.expand.plan import (
    build_progress_lines,
    build_resize_plan,
    check_preconditions,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from ...cluster.volumes.test_findings import (
    DATA_TEMPLATE,
    NOW,
    STORAGE_STATEFULSET,
    build_member_pvc,
    build_storage_observation,
    build_storage_without,
)

GIB = 1 << 30
OPTIONS = ExpandOptions("2Gi", stable_seconds=3, step_timeout=60, stuck_timeout=5)
STATEFULSET = StatefulSetView("pc", "set", 3, 0, True, 0, "r1", "r1", "image")
OBSERVATION = Observation(0.0, 1, 1, STATEFULSET, ())
HEALTHY = Health(True, (), (), ())
STABLE_HISTORY = ExpandHistory(observed_at=0.0, healthy_seconds=10.0)
RESIZED_STATEFULSET = replace(STORAGE_STATEFULSET, pvc_templates=(replace(DATA_TEMPLATE, size="2Gi"),))


def build_resized_pvc(ordinal: int, **other: t.Any) -> Pvc:
    return build_member_pvc(ordinal, requested_size="2Gi", capacity="2Gi", **other)


def with_measured_size(storage: StorageObservation, *ordinals: int) -> StorageObservation:
    """Return the storage after the kubelet has measured the new size of these ordinals' volumes."""
    new_usage = VolumeUsage(2 * GIB, GIB, 1000, 900, "2026-01-01T00:00:00Z")
    updated = {n: replace(c, usage=new_usage) for n, c in storage.pvcs.items() if c.ordinal in ordinals}
    return replace(storage, pvcs={**storage.pvcs, **updated})


def build_expand_state(
    storage: StorageObservation,
    history: ExpandHistory = STABLE_HISTORY,
    health: Health = HEALTHY,
    **other: t.Any,
) -> ExpandState:
    return ExpandState(storage, OBSERVATION, health, history, **other)


def build_unhealthy(*reasons: Reason) -> Health:
    return Health(not reasons, reasons, (), ())


def get_requested_ordinal(action: Action) -> int | None:
    return action.pvc.ordinal if isinstance(action, RequestResize) else None


def get_reason_code(action: Action) -> str:
    return action.reasons[0].code if isinstance(action, (Wait, Hold)) else ""


ALL_RESIZED = with_measured_size(
    build_storage_observation(build_resized_pvc(0), build_resized_pvc(1), build_resized_pvc(2)), 0, 1, 2
)
FIRST_RESIZED = with_measured_size(build_storage_observation(build_resized_pvc(2)), 2)
RESIZE_PENDING = build_storage_observation(
    build_member_pvc(2, requested_size="2Gi", resize_status="NodeResizePending")
)
RESIZE_FAILED = build_storage_observation(
    build_member_pvc(2, requested_size="2Gi", conditions={"ControllerResizeError": "the pool is full"})
)
PVC_WITH_WARNING = build_member_pvc(
    2,
    requested_size="2Gi",
    resize_status="ControllerResizeInProgress",
    event_message="VolumeResizeFailed: the pool is full",
    event_timestamp=NOW - 20,
)


@pytest.mark.parametrize(
    "storage, expected",
    [
        (ALL_RESIZED, True),
        (build_storage_without("pvcs", "data-pc-1"), False),
        (
            build_storage_observation(
                build_resized_pvc(0),
                build_resized_pvc(1),
                build_resized_pvc(2),
                sts=replace(STORAGE_STATEFULSET, ordinals=range(0)),
            ),
            False,
        ),
        (build_storage_observation(sts=None), False),
    ],
)
def test_pvcs_count_as_incomplete_if_one_is_missing_or_the_statefulset_is_absent_or_has_no_members(
    storage: StorageObservation, expected: bool
) -> None:
    assert has_pvc_for_every_member(storage) is expected


DECISION_CASES: list[tuple[str, ExpandState, type, str]] = [
    ("no StatefulSet", build_expand_state(build_storage_observation(sts=None)), Hold, "set_missing"),
    ("the first resize is requested", build_expand_state(build_storage_observation()), RequestResize, ""),
    ("the next resize is requested after the first", build_expand_state(FIRST_RESIZED), RequestResize, ""),
    ("waits for a pending resize", build_expand_state(RESIZE_PENDING), Wait, "resize_pending"),
    (
        "a pending resize times out",
        build_expand_state(RESIZE_PENDING, replace(STABLE_HISTORY, stall=StallTracker(stalled_seconds=61))),
        Hold,
        "step_timeout",
    ),
    (
        "waits for the file system to grow",
        build_expand_state(build_storage_observation(build_resized_pvc(2))),
        Wait,
        "resize_pending",
    ),
    (
        "trusts the PVC status if statistics are forbidden",
        build_expand_state(build_storage_observation(build_resized_pvc(2, usage=Reason("forbidden", "no")))),
        RequestResize,
        "",
    ),
    (
        "trusts the PVC status if the driver reports no statistics",
        build_expand_state(
            build_storage_observation(
                build_resized_pvc(
                    2, usage=None, mounts=(PvcMount("pc-2", "node", 2, "2020-01-01T00:00:00Z"),)
                )
            )
        ),
        RequestResize,
        "",
    ),
    (
        "a node that does not answer is waited for",
        build_expand_state(
            build_storage_observation(build_resized_pvc(2, usage=Reason("unreachable", "no")))
        ),
        Wait,
        "unreachable",
    ),
    ("waits after a recent failure", build_expand_state(RESIZE_FAILED), Wait, "resize_failed"),
    (
        "stops after a lasting failure",
        build_expand_state(RESIZE_FAILED, replace(STABLE_HISTORY, failing_seconds=5)),
        Hold,
        "resize_failed",
    ),
    (
        "a warning alone is a failure too",
        build_expand_state(
            build_storage_observation(PVC_WITH_WARNING), replace(STABLE_HISTORY, failing_seconds=5)
        ),
        Hold,
        "resize_failed",
    ),
    (
        "a warning is ignored after the driver succeeded",
        build_expand_state(
            build_storage_observation(replace(PVC_WITH_WARNING, resize_status="NodeResizePending")),
            replace(STABLE_HISTORY, failing_seconds=5),
        ),
        Wait,
        "resize_pending",
    ),
    (
        "an old warning is ignored",
        build_expand_state(
            build_storage_observation(replace(PVC_WITH_WARNING, event_timestamp=NOW - 100)),
            replace(STABLE_HISTORY, failing_seconds=5),
        ),
        Wait,
        "resize_pending",
    ),
    (
        "an unhealthy cluster blocks the next resize",
        build_expand_state(FIRST_RESIZED, health=build_unhealthy(Reason("no_leader", "none"))),
        Wait,
        "no_leader",
    ),
    (
        "waiting for health times out",
        build_expand_state(
            FIRST_RESIZED,
            replace(STABLE_HISTORY, stall=StallTracker(stalled_seconds=61)),
            build_unhealthy(Reason("no_leader", "none")),
        ),
        Hold,
        "step_timeout",
    ),
    (
        "healthy, but not yet stable",
        build_expand_state(FIRST_RESIZED, replace(STABLE_HISTORY, healthy_seconds=1)),
        Wait,
        "not_stable",
    ),
    ("the template comes last", build_expand_state(ALL_RESIZED), RecreateStatefulSet, ""),
    ("all is done", build_expand_state(replace(ALL_RESIZED, sts=RESIZED_STATEFULSET)), Expanded, ""),
    (
        "done without a write, so health is not required",
        build_expand_state(
            replace(ALL_RESIZED, sts=RESIZED_STATEFULSET), health=build_unhealthy(Reason("no_leader", "none"))
        ),
        Expanded,
        "",
    ),
    (
        "health is required after a write",
        build_expand_state(
            replace(ALL_RESIZED, sts=RESIZED_STATEFULSET),
            replace(STABLE_HISTORY, has_written=True),
            build_unhealthy(Reason("pod_missing", "p", 1)),
        ),
        Wait,
        "pod_missing",
    ),
]


@pytest.mark.parametrize(
    "state, kind, reason", [row[1:] for row in DECISION_CASES], ids=[row[0] for row in DECISION_CASES]
)
def test_next_volume_expansion_action_and_reason_code_match_the_decision_table_in_each_state(
    state: ExpandState, kind: type, reason: str
) -> None:
    action = decide(state, OPTIONS)
    assert isinstance(action, kind) and get_reason_code(action) == reason, action


def test_expansion_resizes_a_full_volume_first_and_otherwise_the_highest_ordinal() -> None:
    assert (
        get_requested_ordinal(decide(build_expand_state(build_storage_observation()), OPTIONS)) == 2
        and get_requested_ordinal(decide(build_expand_state(FIRST_RESIZED), OPTIONS)) == 1
    )
    full_volume = build_storage_observation(
        build_member_pvc(0, usage=VolumeUsage(GIB, 0, 1000, 900, "2026-01-01T00:00:00Z"))
    )
    disk_full_health = build_unhealthy(
        Reason("storage_error", "no space left on device", 0), Reason("pod_not_ready", "p", 0)
    )
    assert (
        get_requested_ordinal(decide(build_expand_state(full_volume, health=disk_full_health), OPTIONS)) == 0
    ), "the resize fixes the full volume"
    assert (
        get_reason_code(
            decide(
                build_expand_state(full_volume, health=build_unhealthy(Reason("pod_not_ready", "p", 1))),
                OPTIONS,
            )
        )
        == "pod_not_ready"
    )


def test_expansion_trusts_the_pvc_status_if_measuring_the_filesystem_is_off() -> None:
    assert (
        get_requested_ordinal(
            decide(
                build_expand_state(build_storage_observation(build_resized_pvc(2))),
                replace(OPTIONS, measure_filesystem=False),
            )
        )
        == 1
    )


REJECTED_CASES: list[tuple[str, ExpandState, str, str]] = [
    ("no StatefulSet", build_expand_state(build_storage_observation(sts=None)), "2Gi", "set_missing"),
    ("smaller than the template", build_expand_state(build_storage_observation()), "512Mi", "claim_shrink"),
    (
        "smaller than a PVC",
        build_expand_state(build_storage_observation(build_resized_pvc(1))),
        "1536Mi",
        "claim_shrink",
    ),
    (
        "back to the capacity of a PVC whose resize failed",
        build_expand_state(RESIZE_FAILED),
        "1Gi",
        "claim_shrink",
    ),
    (
        "a StorageClass without expansion",
        build_expand_state(
            build_storage_observation(storage_classes={"ssd": StorageClassView("ebs", False, True)})
        ),
        "2Gi",
        "not_expandable",
    ),
    (
        "a missing StorageClass",
        build_expand_state(build_storage_observation(storage_classes={"ssd": None})),
        "2Gi",
        "class_missing",
    ),
    (
        "a forbidden StorageClass",
        build_expand_state(build_storage_observation(storage_classes={"ssd": Reason("forbidden", "no")})),
        "2Gi",
        "forbidden",
    ),
    (
        "a missing PVC",
        build_expand_state(
            replace(
                build_storage_observation(),
                pvcs={c.name: c for c in (build_member_pvc(0), build_member_pvc(1))},
            )
        ),
        "2Gi",
        "claim_missing",
    ),
    (
        "an unhealthy cluster",
        build_expand_state(
            build_storage_observation(), health=build_unhealthy(Reason("lagging", "behind", 1))
        ),
        "2Gi",
        "lagging",
    ),
    (
        "PVCs are deleted with the StatefulSet",
        build_expand_state(
            build_storage_observation(sts=replace(STORAGE_STATEFULSET, deletes_pvcs_when=("deleted",)))
        ),
        "2Gi",
        "retention_delete",
    ),
]


def build_quota(hard: str, used_size: str = "3Gi", resource: str = "requests.storage") -> dict[str, t.Any]:
    return {"metadata": {"name": "q"}, "status": {"hard": {resource: hard}, "used": {resource: used_size}}}


@pytest.mark.parametrize(
    "state, size, reason", [row[1:] for row in REJECTED_CASES], ids=[row[0] for row in REJECTED_CASES]
)
def test_impossible_expansion_fails_a_precondition_with_its_reason_code(
    state: ExpandState, size: str, reason: str
) -> None:
    assert reason in [r.reason for r in check_preconditions(state, replace(OPTIONS, size=size), [])]


def test_possible_expansion_passes_the_preconditions_even_after_a_failed_or_pending_resize() -> None:
    assert (
        check_preconditions(build_expand_state(build_storage_observation()), OPTIONS, [build_quota("6Gi")])
        == []
    )
    assert (
        check_preconditions(build_expand_state(RESIZE_FAILED), replace(OPTIONS, size="1536Mi"), []) == []
    ), "a failed resize may be retried with a smaller size"
    assert (
        check_preconditions(
            build_expand_state(RESIZE_PENDING, health=build_unhealthy(Reason("claim_resizing", "grows", 2))),
            OPTIONS,
            [],
        )
        == []
    ), "a resize in progress is continued"


@pytest.mark.parametrize("resource", ["requests.storage", "ssd.storageclass.storage.k8s.io/requests.storage"])
def test_expansion_that_exceeds_a_quota_is_rejected_with_the_amounts(resource: str) -> None:
    (error,) = check_preconditions(
        build_expand_state(build_storage_observation()), OPTIONS, [build_quota("5Gi", resource=resource)]
    )
    assert error.reason == "quota_exceeded" and mentions(error, "q", resource, "5Gi")
    assert str(error).count("3Gi") == 2, "3Gi are used, and 3Gi more are needed"


def test_expansion_reports_all_failed_preconditions_together() -> None:
    state = build_expand_state(
        build_storage_observation(storage_classes={"ssd": StorageClassView("ebs", False, True)}),
        health=build_unhealthy(Reason("lagging", "behind", 1)),
    )
    assert {r.reason for r in check_preconditions(state, OPTIONS, [build_quota("3Gi")])} == {
        "not_expandable",
        "lagging",
        "quota_exceeded",
    }


def test_resize_plan_lists_the_remaining_pvcs_in_resize_order() -> None:
    assert [
        (row["ordinal"], row["now"]) for row in build_resize_plan(build_expand_state(FIRST_RESIZED), OPTIONS)
    ] == [
        (1, "small"),
        (0, "small"),
    ]


def test_expansion_prints_a_progress_line_only_when_a_pvc_changes() -> None:
    state = build_expand_state(build_storage_observation())
    reported, lines = build_progress_lines({}, state, OPTIONS, decide(state, OPTIONS), {})
    (line,) = lines
    assert line.startswith("data-pc-2  1Gi -> 2Gi  ") and line.endswith(", 00:00")
    for after, expected_text in (
        (RESIZE_PENDING, RESIZE_STEPS["NodeResizePending"]),
        (build_storage_observation(build_resized_pvc(2)), "1.00Gi"),
        (FIRST_RESIZED, "2.00Gi"),
    ):
        state = build_expand_state(replace(after, observed_at=state.storage.observed_at + 61))
        reported, lines = build_progress_lines(
            reported,
            state,
            OPTIONS,
            Wait((Reason("not_stable", "s"),)),
            {"data-pc-2": state.storage.observed_at - 61},
        )
        assert len(lines) == 1 and expected_text in lines[0] and lines[0].endswith("01:01"), lines
        assert build_progress_lines(reported, state, OPTIONS, Wait((Reason("not_stable", "s"),)), {})[1] == []


STEPS = st.lists(
    st.tuples(
        st.sampled_from(["grow", "measure", "fail", "mend", "sick", "well", "nothing"]), st.integers(0, 2)
    ),
    max_size=60,
)


@given(STEPS)
def test_expansion_resizes_one_pvc_at_a_time_and_the_pvc_template_last_in_any_order_of_events(
    steps: list[tuple[str, int]],
) -> None:
    """Requested PVCs grow, fail and are measured in any order, while the cluster's health comes and goes."""
    storage, history, health, has_written = build_storage_observation(), ExpandHistory(), HEALTHY, False
    for event, ordinal in steps:
        storage = replace(_apply_event(event, ordinal, storage), observed_at=storage.observed_at + 2)
        health = {"sick": build_unhealthy(Reason("no_leader", "none")), "well": HEALTHY}.get(event, health)
        state = build_expand_state(storage, history, health)
        history = update_expansion_history(history, state, OPTIONS, has_written)
        state = replace(state, history=history)
        action = decide(state, OPTIONS)
        in_progress = [
            c
            for c in list_pvcs_in_resize_order(storage)
            if c.requested_size == "2Gi" and not (c.capacity == "2Gi" and _get_filesystem_bytes(c) == 2 * GIB)
        ]
        assert len(in_progress) <= 1
        has_written = isinstance(action, (RequestResize, RecreateStatefulSet))
        if isinstance(action, RequestResize):
            assert health.healthy and not in_progress and action.pvc.requested_size == "1Gi"
            storage = replace(
                storage, pvcs={**storage.pvcs, action.pvc.name: replace(action.pvc, requested_size="2Gi")}
            )
        if isinstance(action, (RecreateStatefulSet, Expanded)):
            assert all(_get_filesystem_bytes(c) == 2 * GIB for c in list_pvcs_in_resize_order(storage))
        if isinstance(action, RecreateStatefulSet):
            assert health.healthy
            storage = replace(storage, sts=RESIZED_STATEFULSET)


def _get_filesystem_bytes(c: Pvc) -> int:
    return c.usage.capacity_bytes if isinstance(c.usage, VolumeUsage) else 0


def _apply_event(event: str, ordinal: int, storage: StorageObservation) -> StorageObservation:
    c = storage.pvcs[f"data-pc-{ordinal}"]
    if c.requested_size == "1Gi":
        return storage
    if event == "measure" and c.capacity == "2Gi":
        return with_measured_size(storage, ordinal)
    changed = {
        "grow": replace(c, capacity="2Gi", conditions={}),
        "fail": replace(c, conditions={"NodeResizeError": "no"}) if c.capacity == "1Gi" else c,
        "mend": replace(c, conditions={}),
    }.get(event, c)
    return replace(storage, pvcs={**storage.pvcs, c.name: changed})


HEALTH_PROBLEMS = ("no_leader", "lagging", "pod_missing")


@pytest.mark.parametrize("scenario", ["never_grows", "shrunk_again", "restless", "template_undone"])
def test_expansion_without_progress_stops_after_a_limited_number_of_writes(scenario: str) -> None:
    """Writes are reverted, the driver's status alternates, or the cluster is healthy only intermittently."""
    storage, history, has_written, writes, action = (
        build_storage_observation(),
        ExpandHistory(),
        False,
        0,
        t.cast(Action, Expanded()),
    )
    if scenario == "template_undone":
        storage = ALL_RESIZED
    for turn in range(400):
        storage = replace(storage, observed_at=storage.observed_at + 2)
        if scenario == "never_grows":
            resize_status = ("NodeResizePending", "ControllerResizeInProgress")[turn % 2]
            storage = replace(
                storage,
                pvcs={
                    n: replace(c, resize_status=resize_status) if c.requested_size == "2Gi" else c
                    for n, c in storage.pvcs.items()
                },
            )
        health = (
            build_unhealthy(Reason(HEALTH_PROBLEMS[turn % 3], "now this"))
            if scenario == "restless" and turn % 2
            else HEALTHY
        )
        state = build_expand_state(storage, history, health)
        history = update_expansion_history(history, state, OPTIONS, has_written)
        action = decide(replace(state, history=history), OPTIONS)
        if isinstance(action, Hold):
            break
        has_written = isinstance(action, (RequestResize, RecreateStatefulSet))
        writes += has_written
        if isinstance(action, RequestResize) and scenario != "shrunk_again":
            storage = replace(
                storage, pvcs={**storage.pvcs, action.pvc.name: replace(action.pvc, requested_size="2Gi")}
            )
    assert isinstance(action, Hold) and action.reasons[0].code in ("step_timeout", "no_progress"), action
    assert writes <= MAX_STALLED_WRITES + 1
