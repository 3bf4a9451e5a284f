# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The growth's decisions: one claim at a time, only while the cluster is well, and the template last."""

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
from ansible_collections.robustmq.placement_center.plugins.module_utils.expand.decide import (
    Action,
    Done,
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.expand.plan import (
    RESIZE_STATUS_DESCRIPTIONS as RESIZE_STEPS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.expand.plan import (
    build_progress_lines,
    build_resize_plan,
    check_preconditions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    MAX_STALLED_WRITES,
    Hold,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.model import (
    StorageClassView,
    StorageObservation,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.messages import mentions

from ..volumes.test_findings import DATA, NOW, OWNER, claim, facts, without

GIB = 1 << 30
GOAL = ExpandOptions("2Gi", stable_seconds=3, step_timeout=60, stuck_timeout=5)
SET = StatefulSetView("pc", "set", 3, 0, True, 0, "r1", "r1", "image")
SEEN = Observation(0.0, 1, 1, SET, ())
WELL = Health(True, (), (), ())
STEADY = ExpandHistory(observed_at=0.0, healthy_seconds=10.0)
NEW = replace(OWNER, pvc_templates=(replace(DATA, size="2Gi"),))


def grown(ordinal: int, **other: t.Any) -> Pvc:
    return claim(ordinal, requested_size="2Gi", capacity="2Gi", **other)


def measured(seen: StorageObservation, *ordinals: int) -> StorageObservation:
    """The kubelet has measured the new size of these."""
    now = VolumeUsage(2 * GIB, GIB, 1000, 900, "2026-01-01T00:00:00Z")
    found = {n: replace(c, usage=now) for n, c in seen.pvcs.items() if c.ordinal in ordinals}
    return replace(seen, pvcs={**seen.pvcs, **found})


def look(
    seen: StorageObservation, memory: ExpandHistory = STEADY, verdict: Health = WELL, **other: t.Any
) -> ExpandState:
    return ExpandState(seen, SEEN, verdict, memory, **other)


def ill(*reasons: Reason) -> Health:
    return Health(not reasons, reasons, (), ())


def asked(action: Action) -> int | None:
    return action.pvc.ordinal if isinstance(action, RequestResize) else None


def code(action: Action) -> str:
    return action.reasons[0].code if isinstance(action, (Wait, Hold)) else ""


ALL = measured(facts(grown(0), grown(1), grown(2)), 0, 1, 2)
ONE = measured(facts(grown(2)), 2)
PENDING = facts(claim(2, requested_size="2Gi", resize_status="NodeResizePending"))
BROKEN = facts(claim(2, requested_size="2Gi", conditions={"ControllerResizeError": "the pool is full"}))
WARNED = claim(
    2,
    requested_size="2Gi",
    resize_status="ControllerResizeInProgress",
    event_message="VolumeResizeFailed: the pool is full",
    event_timestamp=NOW - 20,
)


@pytest.mark.parametrize(
    "seen, is_so",
    [
        (ALL, True),
        (without("pvcs", "data-pc-1"), False),
        (facts(grown(0), grown(1), grown(2), sts=replace(OWNER, ordinals=range(0))), False),
        (facts(sts=None), False),
    ],
)
def test_claims_that_are_not_there_have_not_grown(seen: StorageObservation, is_so: bool) -> None:
    assert has_pvc_for_every_member(seen) is is_so


TABLE: list[tuple[str, ExpandState, type, str]] = [
    ("nothing there", look(facts(sts=None)), Hold, "set_missing"),
    ("the first is asked", look(facts()), RequestResize, ""),
    ("the next is asked once the first has grown", look(ONE), RequestResize, ""),
    ("a growth is waited for", look(PENDING), Wait, "resize_pending"),
    (
        "not for ever",
        look(PENDING, replace(STEADY, stall=StallTracker(stalled_seconds=61))),
        Hold,
        "step_timeout",
    ),
    ("the file system must have it too", look(facts(grown(2))), Wait, "resize_pending"),
    (
        "where nobody may measure it the claim is believed",
        look(facts(grown(2, usage=Reason("forbidden", "no")))),
        RequestResize,
        "",
    ),
    (
        "and where its driver tells no kubelet",
        look(facts(grown(2, usage=None, mounts=(PvcMount("pc-2", "node", 2, "2020-01-01T00:00:00Z"),)))),
        RequestResize,
        "",
    ),
    (
        "a node that does not answer is waited for",
        look(facts(grown(2, usage=Reason("unreachable", "no")))),
        Wait,
        "unreachable",
    ),
    ("a failure is borne a while", look(BROKEN), Wait, "resize_failed"),
    ("and then held for", look(BROKEN, replace(STEADY, failing_seconds=5)), Hold, "resize_failed"),
    (
        "a warning alone is a failure too",
        look(facts(WARNED), replace(STEADY, failing_seconds=5)),
        Hold,
        "resize_failed",
    ),
    (
        "one of a driver that has succeeded since is none",
        look(facts(replace(WARNED, resize_status="NodeResizePending")), replace(STEADY, failing_seconds=5)),
        Wait,
        "resize_pending",
    ),
    (
        "an old warning is none",
        look(facts(replace(WARNED, event_timestamp=NOW - 100)), replace(STEADY, failing_seconds=5)),
        Wait,
        "resize_pending",
    ),
    ("an ill cluster bars the next", look(ONE, verdict=ill(Reason("no_leader", "none"))), Wait, "no_leader"),
    (
        "not for ever either",
        look(ONE, replace(STEADY, stall=StallTracker(stalled_seconds=61)), ill(Reason("no_leader", "none"))),
        Hold,
        "step_timeout",
    ),
    ("well, but not for long", look(ONE, replace(STEADY, healthy_seconds=1)), Wait, "not_stable"),
    ("the template comes last", look(ALL), RecreateStatefulSet, ""),
    ("all is done", look(replace(ALL, sts=NEW)), Done, ""),
    (
        "done, and nothing asked of the cluster's health",
        look(replace(ALL, sts=NEW), verdict=ill(Reason("no_leader", "none"))),
        Done,
        "",
    ),
    (
        "after a write the end is proven",
        look(replace(ALL, sts=NEW), replace(STEADY, has_written=True), ill(Reason("pod_missing", "p", 1))),
        Wait,
        "pod_missing",
    ),
]


@pytest.mark.parametrize("seen, kind, reason", [row[1:] for row in TABLE], ids=[row[0] for row in TABLE])
def test_one_look_one_action(seen: ExpandState, kind: type, reason: str) -> None:
    action = decide(seen, GOAL)
    assert isinstance(action, kind) and code(action) == reason, action


def test_the_highest_ordinal_goes_first_and_a_full_volume_before_it() -> None:
    assert asked(decide(look(facts()), GOAL)) == 2 and asked(decide(look(ONE), GOAL)) == 1
    brim = facts(claim(0, usage=VolumeUsage(GIB, 0, 1000, 900, "2026-01-01T00:00:00Z")))
    sick = ill(Reason("storage_error", "no space left on device", 0), Reason("pod_not_ready", "p", 0))
    assert asked(decide(look(brim, verdict=sick), GOAL)) == 0, "growth is the cure"
    assert code(decide(look(brim, verdict=ill(Reason("pod_not_ready", "p", 1))), GOAL)) == "pod_not_ready"


def test_without_measuring_the_claims_status_is_believed() -> None:
    assert asked(decide(look(facts(grown(2))), replace(GOAL, measure_filesystem=False))) == 1


CANNOT: list[tuple[str, ExpandState, str, str]] = [
    ("no set", look(facts(sts=None)), "2Gi", "set_missing"),
    ("smaller than the template", look(facts()), "512Mi", "claim_shrink"),
    ("smaller than a claim", look(facts(grown(1))), "1536Mi", "claim_shrink"),
    ("back to what a failed one has", look(BROKEN), "1Gi", "claim_shrink"),
    (
        "a class that does not grow",
        look(facts(storage_classes={"ssd": StorageClassView("ebs", False, True)})),
        "2Gi",
        "not_expandable",
    ),
    ("a class that is gone", look(facts(storage_classes={"ssd": None})), "2Gi", "class_missing"),
    (
        "a class that may not be read",
        look(facts(storage_classes={"ssd": Reason("forbidden", "no")})),
        "2Gi",
        "forbidden",
    ),
    (
        "a claim that is missing",
        look(replace(facts(), pvcs={c.name: c for c in (claim(0), claim(1))})),
        "2Gi",
        "claim_missing",
    ),
    ("a cluster that is ill", look(facts(), verdict=ill(Reason("lagging", "behind", 1))), "2Gi", "lagging"),
    (
        "claims that go with the set",
        look(facts(sts=replace(OWNER, deletes_pvcs_when=("deleted",)))),
        "2Gi",
        "retention_delete",
    ),
]


def quota(hard: str, used: str = "3Gi", resource: str = "requests.storage") -> dict[str, t.Any]:
    return {"metadata": {"name": "q"}, "status": {"hard": {resource: hard}, "used": {resource: used}}}


@pytest.mark.parametrize("seen, size, reason", [row[1:] for row in CANNOT], ids=[row[0] for row in CANNOT])
def test_what_cannot_work_is_refused(seen: ExpandState, size: str, reason: str) -> None:
    assert reason in [r.reason for r in check_preconditions(seen, replace(GOAL, size=size), [])]


def test_what_can_work_is_not_refused() -> None:
    assert check_preconditions(look(facts()), GOAL, [quota("6Gi")]) == []
    assert check_preconditions(look(BROKEN), replace(GOAL, size="1536Mi"), []) == [], (
        "a failed growth may be asked for with less"
    )
    assert (
        check_preconditions(look(PENDING, verdict=ill(Reason("claim_resizing", "grows", 2))), GOAL, []) == []
    ), "what was begun is gone on with"


@pytest.mark.parametrize("resource", ["requests.storage", "ssd.storageclass.storage.k8s.io/requests.storage"])
def test_a_quota_without_room_is_refused_with_what_is_missing(resource: str) -> None:
    (refused,) = check_preconditions(look(facts()), GOAL, [quota("5Gi", resource=resource)])
    assert refused.reason == "quota_exceeded" and mentions(refused, "q", resource, "5Gi")
    assert str(refused).count("3Gi") == 2, "3Gi are used, and 3Gi more are needed"


def test_every_refusal_is_told() -> None:
    seen = look(
        facts(storage_classes={"ssd": StorageClassView("ebs", False, True)}),
        verdict=ill(Reason("lagging", "behind", 1)),
    )
    assert {r.reason for r in check_preconditions(seen, GOAL, [quota("3Gi")])} == {
        "not_expandable",
        "lagging",
        "quota_exceeded",
    }


def test_the_plan_names_what_is_to_grow_in_its_order() -> None:
    assert [(row["ordinal"], row["now"]) for row in build_resize_plan(look(ONE), GOAL)] == [
        (1, "small"),
        (0, "small"),
    ]


def test_a_line_for_each_change_of_a_claim_and_for_nothing_else() -> None:
    seen = look(facts())
    told, lines = build_progress_lines({}, seen, GOAL, decide(seen, GOAL), {})
    (line,) = lines
    assert line.startswith("data-pc-2  1Gi -> 2Gi  ") and line.endswith(", 00:00")
    for after, words in (
        (PENDING, RESIZE_STEPS["NodeResizePending"]),
        (facts(grown(2)), "1.00Gi"),
        (ONE, "2.00Gi"),
    ):
        seen = look(replace(after, observed_at=seen.storage.observed_at + 61))
        told, lines = build_progress_lines(
            told, seen, GOAL, Wait((Reason("not_stable", "s"),)), {"data-pc-2": seen.storage.observed_at - 61}
        )
        assert len(lines) == 1 and words in lines[0] and lines[0].endswith("01:01"), lines
        assert build_progress_lines(told, seen, GOAL, Wait((Reason("not_stable", "s"),)), {})[1] == []


STEPS = st.lists(
    st.tuples(
        st.sampled_from(["grow", "measure", "fail", "mend", "sick", "well", "nothing"]), st.integers(0, 2)
    ),
    max_size=60,
)


@given(STEPS)
def test_whatever_happens_one_claim_grows_at_a_time_and_the_template_last(
    steps: list[tuple[str, int]],
) -> None:
    """A small world: claims that were asked for grow, fail and are measured in any order, while the cluster
    falls ill and mends.
    """
    seen, memory, verdict, wrote = facts(), ExpandHistory(), WELL, False
    for what, ordinal in steps:
        seen = replace(_happens(what, ordinal, seen), observed_at=seen.observed_at + 2)
        verdict = {"sick": ill(Reason("no_leader", "none")), "well": WELL}.get(what, verdict)
        now = look(seen, memory, verdict)
        memory = update_expansion_history(memory, now, GOAL, wrote)
        now = replace(now, history=memory)
        action = decide(now, GOAL)
        under_way = [
            c
            for c in list_pvcs_in_resize_order(seen)
            if c.requested_size == "2Gi" and not (c.capacity == "2Gi" and _fs(c) == 2 * GIB)
        ]
        assert len(under_way) <= 1
        wrote = isinstance(action, (RequestResize, RecreateStatefulSet))
        if isinstance(action, RequestResize):
            assert verdict.healthy and not under_way and action.pvc.requested_size == "1Gi"
            seen = replace(
                seen, pvcs={**seen.pvcs, action.pvc.name: replace(action.pvc, requested_size="2Gi")}
            )
        if isinstance(action, (RecreateStatefulSet, Done)):
            assert all(_fs(c) == 2 * GIB for c in list_pvcs_in_resize_order(seen))
        if isinstance(action, RecreateStatefulSet):
            assert verdict.healthy
            seen = replace(seen, sts=NEW)


def _fs(c: Pvc) -> int:
    return c.usage.capacity_bytes if isinstance(c.usage, VolumeUsage) else 0


def _happens(what: str, ordinal: int, seen: StorageObservation) -> StorageObservation:
    c = seen.pvcs[f"data-pc-{ordinal}"]
    if c.requested_size == "1Gi":
        return seen
    if what == "measure" and c.capacity == "2Gi":
        return measured(seen, ordinal)
    changed = {
        "grow": replace(c, capacity="2Gi", conditions={}),
        "fail": replace(c, conditions={"NodeResizeError": "no"}) if c.capacity == "1Gi" else c,
        "mend": replace(c, conditions={}),
    }.get(what, c)
    return replace(seen, pvcs={**seen.pvcs, c.name: changed})


UNREST = ("no_leader", "lagging", "pod_missing")


@pytest.mark.parametrize("how", ["never_grows", "shrunk_again", "restless", "template_undone"])
def test_a_growth_that_gains_nothing_ends_in_a_hold(how: str) -> None:
    """Somebody takes back what is written, the driver says something else at every look, or the members come
    and go.
    """
    seen, memory, wrote, writes, action = facts(), ExpandHistory(), False, 0, t.cast(Action, Done())
    if how == "template_undone":
        seen = ALL
    for turn in range(400):
        seen = replace(seen, observed_at=seen.observed_at + 2)
        if how == "never_grows":
            words = ("NodeResizePending", "ControllerResizeInProgress")[turn % 2]
            seen = replace(
                seen,
                pvcs={
                    n: replace(c, resize_status=words) if c.requested_size == "2Gi" else c
                    for n, c in seen.pvcs.items()
                },
            )
        verdict = ill(Reason(UNREST[turn % 3], "now this")) if how == "restless" and turn % 2 else WELL
        now = look(seen, memory, verdict)
        memory = update_expansion_history(memory, now, GOAL, wrote)
        action = decide(replace(now, history=memory), GOAL)
        if isinstance(action, Hold):
            break
        wrote = isinstance(action, (RequestResize, RecreateStatefulSet))
        writes += wrote
        if isinstance(action, RequestResize) and how != "shrunk_again":
            seen = replace(
                seen, pvcs={**seen.pvcs, action.pvc.name: replace(action.pvc, requested_size="2Gi")}
            )
    assert isinstance(action, Hold) and action.reasons[0].code in ("step_timeout", "no_progress"), action
    assert writes <= MAX_STALLED_WRITES + 1
