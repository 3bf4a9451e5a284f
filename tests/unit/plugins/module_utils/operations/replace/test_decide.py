# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of a member replacement.

Safety checks come first, no voter starts on an empty volume, and every state has a next step.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace
from datetime import UTC, datetime

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
    Pod,
    Pvc,
    PvcMount,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    GUARD_FINALIZER,
    REPLACING_ANNOTATION,
    REPLACING_FINALIZER,
    build_replacement_annotation_patch,
    parse_replacement_annotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    PersistentVolumeView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Hold,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.raft_membership import (
    ignore_unfinished_operation_problems,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.checks import (
    build_replacement_plan,
    check_preconditions,
    list_retained_volumes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.decide import (
    decide_next_replacement_action,
    update_run_history,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    Action,
    AddFinalizer,
    DeleteMemberPvc,
    JoinRaftGroups,
    LeaveRaftGroups,
    RemoveFinalizer,
    Replaced,
    ReplaceOptions,
    ReplaceState,
    RetainVolume,
    RunHistory,
    SaveReplacementRecord,
    StopMember,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.progress import (
    LoggedProgress,
    build_progress_lines,
    summarize_raft_groups,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.replace_member import (
    run_replacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_DONE,
    PHASE_HELD,
    PHASE_LEFT,
    PHASE_RELEASED,
    ReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import (
    ProbeResult,
    RaftGroupView,
)
from ansible_collections.robustmq.placement_center.plugins.modules import pc_replace_member

from tests.support.messages import are_distinct, mentions

from ...cluster.test_evaluation import (
    LIMITS,
    PORT_CLOSED,
    build_bound_pvc,
    build_cluster_observation,
    build_running_pod,
)

OK = ProbeResult(True)
ALL_VOTERS, OTHER_VOTERS = frozenset({1, 2, 3}), frozenset({1, 3})
STATEFULSET = {"spec": {"volumeClaimTemplates": [{"metadata": {"name": "data"}}]}}
REPLACE_OPTIONS = ReplaceOptions(1, stable_seconds=3, step_timeout=60, stuck_timeout=5, health_limits=LIMITS)
OLD_PVC = replace(
    build_bound_pvc(1), uid="old", resource_version="7", finalizers=("kubernetes.io/pvc-protection",)
)
PVC_WITH_FINALIZER = replace(OLD_PVC, finalizers=(*OLD_PVC.finalizers, REPLACING_FINALIZER))
TERMINATING_PVC = replace(PVC_WITH_FINALIZER, terminating=True)
GUARDED_PVC = replace(OLD_PVC, finalizers=(*OLD_PVC.finalizers, GUARD_FINALIZER), terminating=True)
NEW_PVC = replace(OLD_PVC, uid="new", volume="pv-new")
CRASHING_POD = replace(
    build_running_pod(1, ready=False),
    problem_code="pod_crashing",
    message="CrashLoopBackOff",
    container_running=False,
)
RETAIN_PV, DELETE_PV = (
    PersistentVolumeView("Bound", "Retain", "ebs", "old", resource_version="3"),
    PersistentVolumeView("Bound", "Delete", "ebs", "old", resource_version="3"),
)


def build_view(
    raft_id: int, leader: int = 1, voters: frozenset[int] = ALL_VOTERS, **overrides: t.Any
) -> RaftGroupView:
    """Return the raft status that a follower or the leader reports."""
    default = RaftGroupView(
        id=raft_id,
        state="Leader" if raft_id == leader else "Follower",
        term=1,
        leader=leader,
        last_log=100,
        applied=100,
        voters=(voters,),
        nodes={i: f"pc-{i - 1}:1228" for i in voters},
        quorum_ack_ms=1 if raft_id == leader else None,
        running=True,
        membership_log_index=90,
    )
    return replace(default, **overrides)


def build_member(
    ordinal: int, raft: dict[str, RaftGroupView] | None, pod: Pod | None = None, pvc: Pvc | None = None
) -> Member:
    answer = OK if raft else PORT_CLOSED
    return Member(
        ordinal, ordinal + 1, pod, pvc, answer, answer, raft, ProbeResult(None) if raft else PORT_CLOSED
    )


def observe_cluster(
    raft: dict[str, RaftGroupView] | None = None,
    pod: Pod | None = CRASHING_POD,
    pvc: Pvc | None = OLD_PVC,
    record: ReplacementRecord | None = None,
    voters: frozenset[int] = ALL_VOTERS,
    leaders: tuple[int, ...] = (1,),
) -> Observation:
    """Return an observation in which members 0 and 2 serve, and the arguments describe member 1."""
    views = {i: {f"g{n}": build_view(i, leader, voters) for n, leader in enumerate(leaders)} for i in (1, 3)}
    others = [build_member(o, views[o + 1], build_running_pod(o), build_bound_pvc(o)) for o in (0, 2)]
    observed = build_cluster_observation([others[0], build_member(1, raft, pod, pvc), others[1]])
    sts_annotations = (
        build_replacement_annotation_patch("", record)["metadata"]["annotations"] if record else {}
    )
    return replace(
        observed, sts=replace(t.cast(t.Any, observed.sts), annotations=sts_annotations, first_ordinal=0)
    )


def build_state(
    observed: Observation | None = None,
    volume: PersistentVolumeView | Reason | None = RETAIN_PV,
    history: RunHistory | None = None,
    **overrides: t.Any,
) -> ReplaceState:
    observed = observed or observe_cluster()
    history = history or RunHistory(model.Stability(observed_at=0.0, healthy_seconds=10.0))
    return ReplaceState(
        observed,
        ignore_unfinished_operation_problems(evaluation.evaluate_health(observed, LIMITS)),
        volume,
        history,
        **overrides,
    )


def build_stalled_history(seconds: float, **overrides: t.Any) -> RunHistory:
    return RunHistory(
        model.Stability(observed_at=0.0, stall=StallTracker(stalled_seconds=seconds), healthy_seconds=10.0),
        **overrides,
    )


def build_record(phase: str, pvc_uid: str = "old") -> ReplacementRecord:
    return ReplacementRecord(1, pvc_uid, ("pv-1",), phase, node=CRASHING_POD.node)


def get_reason_code(action: Action) -> str:
    return action.reasons[0].code if isinstance(action, (Wait, Hold)) else ""


def split_leaders(observed: Observation) -> Observation:
    return replace(observed, members=observe_cluster(leaders=(1, 3)).members)


SERVING_RAFT = {"g0": build_view(2)}
EMPTY_RAFT = {
    "g0": build_view(2, voters=frozenset(), nodes={}, applied=None, last_log=None, leader=1, state="Learner")
}
STOPPED = {"pod": None, "pvc": TERMINATING_PVC}
JOINED = {"pod": build_running_pod(1), "pvc": NEW_PVC, "record": build_record(PHASE_RELEASED)}
HALF_JOINED_RAFT: dict[str, RaftGroupView] = {"g0": build_view(2), "g1": EMPTY_RAFT["g0"]}


def observe_half_joined() -> Observation:
    """Return an observation in which member 1 is a voter of the first group and unknown to the second."""
    observed = observe_cluster(HALF_JOINED_RAFT, leaders=(1, 1), **JOINED)
    for m in observed.members:
        if m.ordinal != 1 and m.raft:
            t.cast(dict[str, RaftGroupView], m.raft)["g1"] = build_view(m.id, 1, OTHER_VOTERS)
    return observed


ACTION_CASES: list[tuple[str, ReplaceState, type, str]] = [
    ("no StatefulSet", build_state(replace(observe_cluster(), sts=None)), Hold, "set_missing"),
    (
        "no such member",
        build_state(replace(observe_cluster(), members=observe_cluster().members[:1])),
        Hold,
        "ordinal_unknown",
    ),
    ("a lost volume starts the replacement", build_state(), SaveReplacementRecord, ""),
    (
        "a member that serves is left alone",
        build_state(observe_cluster(SERVING_RAFT, build_running_pod(1))),
        Hold,
        "nothing_to_replace",
    ),
    (
        "a member with a missing image is left alone",
        build_state(observe_cluster(pod=replace(CRASHING_POD, problem_code="pod_image"))),
        Hold,
        "pod_image",
    ),
    (
        "leaders on different members block the start",
        build_state(observe_cluster(leaders=(1, 3))),
        Hold,
        "join_blocked",
    ),
    (
        "the member leads one of two groups",
        build_state(
            observe_cluster(
                {"g0": build_view(2, 2), "g1": build_view(2)}, build_running_pod(1), leaders=(2, 1)
            )
        ),
        Hold,
        "member_leads",
    ),
    (
        "a member that is unschedulable with its volume gets a new volume",
        build_state(
            replace(
                observe_cluster(),
                unschedulable_reasons={1: "node n has the taint node.kubernetes.io/unreachable"},
            )
        ),
        SaveReplacementRecord,
        "",
    ),
    (
        "another pod that mounts the PVC blocks the start",
        build_state(
            observe_cluster(pvc=replace(OLD_PVC, mounts=(PvcMount("reads", "n", None, read_only=True),)))
        ),
        Hold,
        "claim_shared",
    ),
    (
        "no quorum without the member",
        build_state(
            replace(
                observe_cluster(), members=(observe_cluster().members[0], *observe_cluster().members[1:2])
            )
        ),
        Hold,
        "would_break_quorum",
    ),
    (
        "another member is being replaced",
        build_state(observe_cluster(record=ReplacementRecord(2, "x", (), PHASE_HELD))),
        Hold,
        "replacement_unfinished",
    ),
    (
        "an unreadable annotation",
        build_state(
            replace(
                observe_cluster(),
                sts=replace(t.cast(t.Any, observe_cluster().sts), annotations={REPLACING_ANNOTATION: "?"}),
            )
        ),
        Hold,
        "replacement_unfinished",
    ),
    (
        "the PV is retained first",
        build_state(observe_cluster(record=build_record(PHASE_HELD)), DELETE_PV),
        RetainVolume,
        "",
    ),
    (
        "the PV cannot be read",
        build_state(observe_cluster(record=build_record(PHASE_HELD)), Reason("forbidden", "no")),
        Hold,
        "forbidden",
    ),
    (
        "the finalizer is added to the PVC",
        build_state(observe_cluster(record=build_record(PHASE_HELD))),
        AddFinalizer,
        "",
    ),
    (
        "a missing PV need not be retained",
        build_state(observe_cluster(record=build_record(PHASE_HELD)), None),
        AddFinalizer,
        "",
    ),
    (
        "the PVC is deleted once it has the finalizer",
        build_state(observe_cluster(pvc=PVC_WITH_FINALIZER, record=build_record(PHASE_HELD))),
        DeleteMemberPvc,
        "",
    ),
    (
        "the pod is stopped once the PVC is Terminating",
        build_state(observe_cluster(pvc=TERMINATING_PVC, record=build_record(PHASE_HELD))),
        StopMember,
        "",
    ),
    (
        "a terminating pod is awaited",
        build_state(
            observe_cluster(
                pod=replace(CRASHING_POD, terminating=True),
                pvc=TERMINATING_PVC,
                record=build_record(PHASE_HELD),
            )
        ),
        Wait,
        "pod_terminating",
    ),
    (
        "waiting for a terminating pod times out",
        build_state(
            observe_cluster(
                pod=replace(CRASHING_POD, terminating=True),
                pvc=TERMINATING_PVC,
                record=build_record(PHASE_HELD),
            ),
            history=build_stalled_history(61),
        ),
        Hold,
        "step_timeout",
    ),
    (
        "the stopped member leaves raft",
        build_state(observe_cluster(record=build_record(PHASE_HELD), **STOPPED)),
        LeaveRaftGroups,
        "",
    ),
    (
        "a rejected leave request times out",
        build_state(
            observe_cluster(record=build_record(PHASE_HELD), **STOPPED),
            history=build_stalled_history(61, last_call_error="no"),
        ),
        Hold,
        "step_timeout",
    ),
    (
        "leaders that split during the replacement are awaited",
        build_state(split_leaders(observe_cluster(record=build_record(PHASE_HELD), **STOPPED))),
        Wait,
        "join_blocked",
    ),
    (
        "leaders that stay split stop the run",
        build_state(
            split_leaders(observe_cluster(record=build_record(PHASE_HELD), **STOPPED)),
            history=build_stalled_history(6),
        ),
        Hold,
        "join_blocked",
    ),
    (
        "the member has left raft",
        build_state(observe_cluster(record=build_record(PHASE_HELD), voters=OTHER_VOTERS, **STOPPED)),
        SaveReplacementRecord,
        "",
    ),
    (
        "the finalizer is removed after the member has left",
        build_state(observe_cluster(record=build_record(PHASE_LEFT), voters=OTHER_VOTERS, **STOPPED)),
        RemoveFinalizer,
        "",
    ),
    (
        "guarded PVC deleted externally, no pod: the member leaves at once",
        build_state(observe_cluster(pod=None, pvc=GUARDED_PVC, record=build_record(PHASE_HELD))),
        LeaveRaftGroups,
        "",
    ),
    (
        "guarded PVC deleted externally: the pod is stopped first",
        build_state(observe_cluster(pvc=GUARDED_PVC, record=build_record(PHASE_HELD))),
        StopMember,
        "",
    ),
    (
        "the guard finalizer is removed after the member has left",
        build_state(
            observe_cluster(pod=None, pvc=GUARDED_PVC, record=build_record(PHASE_LEFT), voters=OTHER_VOTERS)
        ),
        RemoveFinalizer,
        "",
    ),
    (
        "the finalizer stays while leaders are split",
        build_state(
            split_leaders(observe_cluster(record=build_record(PHASE_LEFT), voters=OTHER_VOTERS, **STOPPED))
        ),
        Wait,
        "join_blocked",
    ),
    (
        "the finalizer stays while the member votes",
        build_state(observe_cluster(record=build_record(PHASE_LEFT), **STOPPED)),
        SaveReplacementRecord,
        "",
    ),
    (
        "a pod that was recreated meanwhile is stopped first",
        build_state(
            observe_cluster(pvc=TERMINATING_PVC, record=build_record(PHASE_LEFT), voters=OTHER_VOTERS)
        ),
        StopMember,
        "",
    ),
    (
        "a foreign finalizer is awaited",
        build_state(
            observe_cluster(
                pod=None,
                pvc=replace(TERMINATING_PVC, finalizers=("other",)),
                record=build_record(PHASE_LEFT),
                voters=OTHER_VOTERS,
            )
        ),
        Wait,
        "claim_terminating",
    ),
    (
        "the PVC is gone, so the controller is notified",
        build_state(
            observe_cluster(pod=None, pvc=None, record=build_record(PHASE_LEFT), voters=OTHER_VOTERS)
        ),
        SaveReplacementRecord,
        "",
    ),
    (
        "the PVC is new",
        build_state(observe_cluster(pvc=NEW_PVC, record=build_record(PHASE_LEFT), voters=OTHER_VOTERS)),
        SaveReplacementRecord,
        "",
    ),
    (
        "the new pod is awaited",
        build_state(
            observe_cluster(pod=None, pvc=None, record=build_record(PHASE_RELEASED), voters=OTHER_VOTERS)
        ),
        Wait,
        "pod_missing",
    ),
    (
        "waiting for the new pod times out",
        build_state(
            observe_cluster(pod=None, pvc=None, record=build_record(PHASE_RELEASED), voters=OTHER_VOTERS),
            history=build_stalled_history(61),
        ),
        Hold,
        "step_timeout",
    ),
    (
        "the member has joined and is lagging",
        build_state(
            observe_cluster(SERVING_RAFT, **JOINED),
            history=RunHistory(model.Stability(observed_at=0.0, lagging_ordinals=frozenset({1}))),
        ),
        Wait,
        "not_caught_up",
    ),
    (
        "the member serves but is not yet stable",
        build_state(
            observe_cluster(SERVING_RAFT, **JOINED),
            history=RunHistory(model.Stability(observed_at=0.0, healthy_seconds=1.0)),
        ),
        Wait,
        "not_stable",
    ),
    ("the member is stable", build_state(observe_cluster(SERVING_RAFT, **JOINED)), SaveReplacementRecord, ""),
    (
        "the replacement is finished",
        build_state(
            observe_cluster(SERVING_RAFT, build_running_pod(1), NEW_PVC, build_record(PHASE_DONE, "new"))
        ),
        Replaced,
        "",
    ),
    (
        "finished earlier, and the PVC is now Lost",
        build_state(
            observe_cluster(
                SERVING_RAFT,
                build_running_pod(1),
                replace(NEW_PVC, phase="Lost"),
                build_record(PHASE_DONE, "new"),
            )
        ),
        Hold,
        "nothing_to_replace",
    ),
    (
        "a finished record does not apply to another PVC",
        build_state(observe_cluster(pvc=NEW_PVC, record=build_record(PHASE_DONE))),
        SaveReplacementRecord,
        "",
    ),
    ("a partial join is awaited", build_state(observe_half_joined()), Wait, "member_empty"),
    (
        "a stalled partial join is completed",
        build_state(
            observe_half_joined(), history=RunHistory(stalled_join_kind="stalled", stalled_join_seconds=5.0)
        ),
        JoinRaftGroups,
        "",
    ),
    (
        "the member recovers by itself: the finalizer is removed",
        build_state(
            observe_cluster(SERVING_RAFT, build_running_pod(1), PVC_WITH_FINALIZER, build_record(PHASE_HELD))
        ),
        RemoveFinalizer,
        "",
    ),
    (
        "the member recovers by itself: the record is cleared",
        build_state(observe_cluster(SERVING_RAFT, build_running_pod(1), OLD_PVC, build_record(PHASE_HELD))),
        SaveReplacementRecord,
        "",
    ),
    (
        "a Terminating PVC cannot be restored",
        build_state(
            observe_cluster(SERVING_RAFT, build_running_pod(1), TERMINATING_PVC, build_record(PHASE_HELD))
        ),
        StopMember,
        "",
    ),
    (
        "the PVC changed while the member votes",
        build_state(observe_cluster(pvc=NEW_PVC, record=build_record(PHASE_HELD))),
        SaveReplacementRecord,
        "",
    ),
    (
        "Terminating PVC without the finalizer: the PV is retained first",
        build_state(
            observe_cluster(pvc=replace(OLD_PVC, terminating=True), record=build_record(PHASE_HELD)),
            DELETE_PV,
        ),
        RetainVolume,
        "",
    ),
    (
        "Terminating PVC without the finalizer: the member leaves before its pod stops",
        build_state(observe_cluster(pvc=replace(OLD_PVC, terminating=True), record=build_record(PHASE_HELD))),
        LeaveRaftGroups,
        "",
    ),
]


@pytest.mark.parametrize(
    "state, kind, reason", [row[1:] for row in ACTION_CASES], ids=[row[0] for row in ACTION_CASES]
)
def test_each_state_of_a_member_replacement_leads_to_its_next_step_a_wait_or_a_stop_with_a_reason(
    state: ReplaceState, kind: type, reason: str
) -> None:
    action = decide_next_replacement_action(state, REPLACE_OPTIONS)
    assert isinstance(action, kind) and get_reason_code(action) == reason, action


RECORD_CASES: list[tuple[str, ReplaceState, ReplacementRecord | None]] = [
    ("the record starts with the current PVC", build_state(), build_record(PHASE_HELD)),
    (
        "the member has left raft",
        build_state(observe_cluster(record=build_record(PHASE_HELD), voters=OTHER_VOTERS, **STOPPED)),
        build_record(PHASE_LEFT),
    ),
    (
        "the member has rejoined by itself on its old PVC",
        build_state(observe_cluster(record=build_record(PHASE_LEFT), **STOPPED)),
        build_record(PHASE_HELD),
    ),
    (
        "the controller is notified",
        build_state(
            observe_cluster(pod=None, pvc=None, record=build_record(PHASE_LEFT), voters=OTHER_VOTERS)
        ),
        build_record(PHASE_RELEASED),
    ),
    ("done", build_state(observe_cluster(SERVING_RAFT, **JOINED)), build_record(PHASE_DONE, "new")),
    (
        "the member has recovered on its old PVC",
        build_state(observe_cluster(SERVING_RAFT, build_running_pod(1), OLD_PVC, build_record(PHASE_HELD))),
        None,
    ),
    (
        "a missing PV is not recorded",
        build_state(volume=None),
        ReplacementRecord(1, "old", (), PHASE_HELD, node=CRASHING_POD.node),
    ),
    (
        "the volume of another PVC is retired too",
        build_state(observe_cluster(pvc=NEW_PVC, record=build_record(PHASE_HELD))),
        replace(build_record(PHASE_HELD, "new"), volumes=("pv-1", "pv-new"), rounds=2),
    ),
]


@pytest.mark.parametrize(
    "state, expected", [row[1:] for row in RECORD_CASES], ids=[row[0] for row in RECORD_CASES]
)
def test_replacement_record_stores_the_phase_the_pvc_and_the_retired_volumes(
    state: ReplaceState, expected: ReplacementRecord | None
) -> None:
    assert decide_next_replacement_action(state, REPLACE_OPTIONS) == SaveReplacementRecord(expected)


def test_replacement_waits_for_an_uncommitted_membership_change() -> None:
    observed = observe_cluster(record=build_record(PHASE_LEFT), voters=OTHER_VOTERS, **STOPPED)
    for m in observed.members:
        if m.raft:
            t.cast(dict[str, RaftGroupView], m.raft)["g0"] = replace(m.raft["g0"], membership_log_index=101)
    assert (
        get_reason_code(decide_next_replacement_action(build_state(observed), REPLACE_OPTIONS))
        == "membership_changing"
    )


def test_serving_member_is_replaced_if_discard_volume_is_set() -> None:
    state = build_state(observe_cluster(SERVING_RAFT, build_running_pod(1)))
    assert isinstance(
        decide_next_replacement_action(state, replace(REPLACE_OPTIONS, discard_volume=True)),
        SaveReplacementRecord,
    )
    finished = build_state(
        observe_cluster(SERVING_RAFT, build_running_pod(1), NEW_PVC, build_record(PHASE_DONE, "new"))
    )
    assert isinstance(
        decide_next_replacement_action(finished, replace(REPLACE_OPTIONS, discard_volume=True)),
        SaveReplacementRecord,
    )
    assert isinstance(
        decide_next_replacement_action(
            build_state(
                observe_cluster(
                    SERVING_RAFT, build_running_pod(1), PVC_WITH_FINALIZER, build_record(PHASE_HELD)
                )
            ),
            replace(REPLACE_OPTIONS, discard_volume=True),
        ),
        DeleteMemberPvc,
    )


def test_replacement_starts_again_for_a_member_with_data_that_no_raft_group_lists() -> None:
    observed = observe_cluster(SERVING_RAFT, voters=OTHER_VOTERS, **JOINED)
    assert decide_next_replacement_action(
        build_state(observed, history=RunHistory(stalled_join_kind="outside", stalled_join_seconds=5.0)),
        REPLACE_OPTIONS,
    ) == SaveReplacementRecord(
        replace(
            build_record(PHASE_HELD, "new"),
            volumes=("pv-1", "pv-new"),
            rounds=2,
            node=build_running_pod(1).node,
        )
    )


@pytest.mark.parametrize(
    "raft, expected_kind",
    [
        ({"g0": build_view(2), "g1": build_view(2, voters=OTHER_VOTERS, nodes={2: "a"})}, "stalled"),
        ({"g0": build_view(2), "g1": build_view(2, applied=None)}, "stalled"),
        (None, ""),
    ],
)
def test_replacement_counts_the_seconds_that_a_join_is_stalled_and_resets_them_after_an_api_write(
    raft: dict[str, RaftGroupView] | None, expected_kind: str
) -> None:
    observed = observe_half_joined()
    observed = replace(
        observed, members=tuple(replace(m, raft=raft) if m.ordinal == 1 else m for m in observed.members)
    )
    history = update_run_history(RunHistory(), build_state(observed), REPLACE_OPTIONS)
    assert history.stalled_join_kind == expected_kind
    later = update_run_history(history, build_state(replace(observed, timestamp=4.0)), REPLACE_OPTIONS)
    assert later.stalled_join_seconds == (4.0 if expected_kind else 0.0)
    assert (
        update_run_history(
            later, build_state(replace(observed, timestamp=8.0)), REPLACE_OPTIONS, did_write=True
        ).stalled_join_seconds
        == 0.0
    )


PRECONDITION_CASES: list[tuple[str, ReplaceState, dict[str, t.Any] | None, set[str]]] = [
    ("no StatefulSet", build_state(replace(observe_cluster(), sts=None)), None, {"set_missing"}),
    ("no data volumeClaimTemplate", build_state(), {"spec": {}}, {"no_claim_template"}),
    (
        "no such member",
        build_state(replace(observe_cluster(), members=observe_cluster().members[:1])),
        STATEFULSET,
        {"ordinal_unknown"},
    ),
    (
        "another member is being replaced",
        build_state(observe_cluster(record=ReplacementRecord(2, "x", (), PHASE_HELD))),
        STATEFULSET,
        {"replacement_unfinished"},
    ),
    (
        "the member serves, and leaders are on different members",
        build_state(
            observe_cluster(
                {"g0": build_view(2), "g1": build_view(2, 3)}, build_running_pod(1), leaders=(1, 3)
            )
        ),
        STATEFULSET,
        {"nothing_to_replace", "join_blocked"},
    ),
    (
        "two voters",
        build_state(observe_cluster(voters=frozenset({1, 2}))),
        STATEFULSET,
        {"too_few_voters", "would_break_quorum"},
    ),
    (
        "the member leads one of two groups",
        build_state(
            observe_cluster(
                {"g0": build_view(2, 2, quorum_ack_ms=1), "g1": build_view(2)},
                build_running_pod(1),
                leaders=(2, 1),
            )
        ),
        STATEFULSET,
        {"member_leads", "nothing_to_replace"},
    ),
]


@pytest.mark.parametrize(
    "state, statefulset, expected",
    [row[1:] for row in PRECONDITION_CASES],
    ids=[row[0] for row in PRECONDITION_CASES],
)
def test_each_obstacle_to_a_member_replacement_fails_the_preconditions_with_its_own_reason_codes(
    state: ReplaceState, statefulset: dict[str, t.Any] | None, expected: set[str]
) -> None:
    assert {r.reason for r in check_preconditions(state, REPLACE_OPTIONS, statefulset)} == expected


def test_replacement_preconditions_pass_for_a_broken_member_and_for_a_resumed_run() -> None:
    assert check_preconditions(build_state(), REPLACE_OPTIONS, STATEFULSET) == []
    assert (
        check_preconditions(
            build_state(
                observe_cluster(
                    SERVING_RAFT, build_running_pod(1), PVC_WITH_FINALIZER, build_record(PHASE_HELD)
                )
            ),
            REPLACE_OPTIONS,
            STATEFULSET,
        )
        == []
    ), "a started replacement is resumed"


def test_replacement_plan_lists_only_the_remaining_steps() -> None:
    def list_steps(state: ReplaceState) -> list[str]:
        return [row["step"] for row in build_replacement_plan(state, REPLACE_OPTIONS)]

    assert list_steps(build_state(volume=DELETE_PV)) == [
        "keep",
        "hold",
        "delete",
        "stop",
        "leave",
        "release",
        "join",
    ]
    assert list_steps(build_state(observe_cluster(record=build_record(PHASE_HELD), **STOPPED))) == [
        "leave",
        "release",
        "join",
    ]
    assert list_steps(
        build_state(observe_cluster(record=build_record(PHASE_LEFT), voters=OTHER_VOTERS, **STOPPED))
    ) == ["release", "join"]
    assert list_steps(build_state(observe_cluster(SERVING_RAFT, **JOINED))) == ["join"]
    assert (
        list_steps(
            build_state(
                observe_cluster(SERVING_RAFT, build_running_pod(1), NEW_PVC, build_record(PHASE_DONE, "new"))
            )
        )
        == []
    )
    assert build_replacement_plan(build_state(observe_half_joined()), REPLACE_OPTIONS) == [
        {"step": "join", "object": "pc-1", "groups": ["g1"]}
    ]


def test_replacement_rejects_a_discard_option_that_names_the_wrong_pod_before_any_api_request() -> None:
    params = {name: option.get("default") for name, option in pc_replace_member.SPEC.items()}
    ctx = ModuleContext(
        ModuleOptions.from_params(
            {**params, "namespace": "n", "name": "pc", "ordinal": 1, "discard": "pc-0"}
        ),
        False,
    )
    with pytest.raises(BadInput, check=lambda error: mentions(error, "discard", "pc-0", "pc-1")) as refused:
        run_replacement(ctx, pc_replace_member.run_after_moving_leaders_if_needed)
    assert refused.value.reason == "not_confirmed"


def test_replacement_annotation_round_trips_and_lists_the_retained_volumes() -> None:
    for phase in (PHASE_HELD, PHASE_LEFT, PHASE_RELEASED, PHASE_DONE):
        assert parse_replacement_annotation(
            build_replacement_annotation_patch("7", build_record(phase))["metadata"]["annotations"]
        ) == build_record(phase)
    assert parse_replacement_annotation({}) is None and list_retained_volumes(None) == []
    (row,) = list_retained_volumes(build_record(PHASE_DONE))
    assert row["volume"] == "pv-1" and row["remove"].startswith("kubectl patch pv pv-1 ")


def test_replacement_logs_exactly_one_progress_line_for_each_step() -> None:
    logged, all_lines = LoggedProgress(), list[str]()
    steps = [
        (build_state(), SaveReplacementRecord, ["pv-1"]),
        (build_state(observe_cluster(record=build_record(PHASE_HELD))), AddFinalizer, []),
        (
            build_state(observe_cluster(pvc=PVC_WITH_FINALIZER, record=build_record(PHASE_HELD))),
            DeleteMemberPvc,
            [],
        ),
        (build_state(observe_cluster(pvc=TERMINATING_PVC, record=build_record(PHASE_HELD))), StopMember, []),
        (build_state(observe_cluster(record=build_record(PHASE_HELD), **STOPPED)), LeaveRaftGroups, ["pc-0"]),
        (
            build_state(observe_cluster(record=build_record(PHASE_HELD), voters=OTHER_VOTERS, **STOPPED)),
            SaveReplacementRecord,
            ["g0 [1, 3]"],
        ),
        (
            build_state(observe_cluster(record=build_record(PHASE_LEFT), voters=OTHER_VOTERS, **STOPPED)),
            RemoveFinalizer,
            [],
        ),
        (
            build_state(
                observe_cluster(pod=None, pvc=None, record=build_record(PHASE_LEFT), voters=OTHER_VOTERS)
            ),
            SaveReplacementRecord,
            [],
        ),
        (
            build_state(
                observe_cluster(pod=None, pvc=None, record=build_record(PHASE_RELEASED), voters=OTHER_VOTERS)
            ),
            Wait,
            [],
        ),
        (build_state(observe_cluster(SERVING_RAFT, **JOINED)), SaveReplacementRecord, ["g0 [1, 2, 3]"]),
    ]
    for state, kind, facts in steps:
        action = decide_next_replacement_action(state, REPLACE_OPTIONS)
        logged, lines = build_progress_lines(logged, state, REPLACE_OPTIONS, action)
        assert isinstance(action, kind) and len(lines) == 1 and mentions(lines[0], *facts), (action, lines)
        assert build_progress_lines(logged, state, REPLACE_OPTIONS, action)[1] == []
        all_lines += lines
    assert all(line.startswith("pc-1  ") and line.endswith(", 00:00") for line in all_lines)
    assert are_distinct(*all_lines)
    lost = Hold((Reason("lease_lost", "another has it"),))
    (hold_line,) = build_progress_lines(logged, build_state(), REPLACE_OPTIONS, lost)[1]
    assert mentions(hold_line, "lease_lost", "another has it")
    assert summarize_raft_groups(build_state(observe_half_joined()), REPLACE_OPTIONS) == [
        {"group": "g0", "leader": 1, "voters": [1, 2, 3], "member": "voter"},
        {"group": "g1", "leader": 1, "voters": [1, 3], "member": "none"},
    ]


@pytest.mark.parametrize("seed, action", [("", Hold), ("copy", Wait)])
def test_replacement_with_split_leaders_stops_for_a_slow_empty_member_but_waits_for_a_cloned_one(
    seed, action
) -> None:
    record = replace(build_record(PHASE_RELEASED), seed=seed)
    starting = observe_cluster(pvc=replace(OLD_PVC, uid="new", volume=seed), record=record, leaders=(1, 3))
    assert isinstance(
        decide_next_replacement_action(
            build_state(starting, history=build_stalled_history(6)), REPLACE_OPTIONS
        ),
        action,
    )


@pytest.mark.parametrize(
    "restarts, running_seconds, action", [(2, 1, SaveReplacementRecord), (1, 1, Hold), (2, 30, Hold)]
)
def test_crash_looping_member_is_replaced_even_if_its_container_has_just_started_again(
    restarts, running_seconds, action
):
    started_at = datetime.fromtimestamp(observe_cluster().timestamp - running_seconds, UTC).isoformat()
    state = build_state(
        observe_cluster(pod=replace(CRASHING_POD, restart_count=restarts, started_at=started_at))
    )
    state = replace(state, health=replace(state.health, reasons=(Reason("starting", "not listening", 1),)))
    assert isinstance(decide_next_replacement_action(state, REPLACE_OPTIONS), action)


def test_error_for_a_serving_member_on_an_unrecorded_volume_suggests_deploy() -> None:
    state = build_state(observe_cluster(SERVING_RAFT, build_running_pod(1)))
    unrecorded = Reason("claim_unknown", "another volume", REPLACE_OPTIONS.ordinal)
    state = replace(state, health=replace(state.health, reasons=(unrecorded,)))
    (refusal,) = check_preconditions(state, REPLACE_OPTIONS, STATEFULSET)
    assert refusal.reason == "nothing_to_replace" and "deploy" in refusal.hint
