# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recording the members' PVCs on the StatefulSet: only verified PVCs are recorded, and only once."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Conflict, Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    pvc_findings,
    pvc_record,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.volumes import pvc_record_act
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    PROFILES,
    SNAPSHOT_COMPLETE,
    SNAPSHOT_EMPTY,
)

from tests.support.messages import mentions

from ..test_content import EQUAL_RECORDS, build_compared_members

Object = dict[str, t.Any]
PVC_NAMES = [f"data-pc-{ordinal}" for ordinal in (1, 2, 3)]
CURRENT_BINDINGS = {f"data-pc-{o}": PvcBinding(f"claim-{o}", f"pv-{o}") for o in (1, 2, 3)}


def build_record_with_other_volumes(*ordinals: int) -> dict[str, str]:
    """Return the PVC record annotation, in which these members used other volumes than they do now."""
    before = {f"data-pc-{o}": PvcBinding(f"before-{o}", f"pv-before-{o}") for o in ordinals}
    return pvc_findings.build_pvc_bindings_annotation({}, {**CURRENT_BINDINGS, **before})


def build_annotated_cluster(annotations: Mapping[str, str], base: Observation | None = None) -> Observation:
    """Return ``base`` with these StatefulSet annotations. The default is three members with equal records."""
    state = base or build_compared_members(SNAPSHOT_COMPLETE, EQUAL_RECORDS)
    assert state.sts
    return replace(state, sts=replace(state.sts, annotations=annotations))


def build_single_member(annotations: Mapping[str, str]) -> Observation:
    state = build_annotated_cluster(annotations, build_compared_members(SNAPSHOT_COMPLETE, None))
    (first, *_others) = state.members
    views = {name: replace(view, voters=(frozenset({1}),)) for name, view in (first.raft or {}).items()}
    return replace(state, members=(replace(first, raft=views),))


UNREADABLE_MEMBER = {**EQUAL_RECORDS, 3: RecordComparison(error="HTTP 500")}
BLOCKER_CASES: list[tuple[str, Observation, set[str]]] = [
    ("no record, and all members have the same records", build_annotated_cluster({}), set()),
    (
        "one PVC is unknown, and all members have the same records",
        build_annotated_cluster(build_record_with_other_volumes(3)),
        set(),
    ),
    (
        "a member is missing records",
        build_annotated_cluster(
            {}, build_compared_members(SNAPSHOT_COMPLETE, {**EQUAL_RECORDS, 3: RecordComparison(100, 7)})
        ),
        {"content_missing"},
    ),
    (
        "a member could not be compared",
        build_annotated_cluster({}, build_compared_members(SNAPSHOT_COMPLETE, UNREADABLE_MEMBER)),
        {"content_unknown"},
    ),
    (
        "no member was compared",
        build_annotated_cluster({}, build_compared_members(SNAPSHOT_COMPLETE, None)),
        {"content_unknown"},
    ),
    (
        "a member installed an empty snapshot",
        build_annotated_cluster({}, build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS, purged=4900)),
        {"filled_by_snapshot"},
    ),
    (
        "most volumes are unknown: all members may have lost the same records",
        build_annotated_cluster(build_record_with_other_volumes(2, 3)),
        {"claim_unknown"},
    ),
    ("a single member needs no comparison", build_single_member({}), set()),
    (
        "a single member on an unknown volume cannot be verified",
        build_single_member(build_record_with_other_volumes(1)),
        {"claim_unknown"},
    ),
]


@pytest.mark.parametrize(
    "state, expected", [case[1:] for case in BLOCKER_CASES], ids=[case[0] for case in BLOCKER_CASES]
)
def test_pvcs_are_not_recorded_unless_the_members_records_are_verified(
    state: Observation, expected: set[str]
) -> None:
    health = evaluate_health(state, HealthLimits(min_free_percent=0, require_verified_content=False))
    assert {
        reason.code for reason in pvc_record.find_reasons_not_to_record_pvcs(state, health, "ns")
    } == expected


UNRECORDED_CASES: list[tuple[str, dict[str, PvcBinding], dict[str, str], tuple[str, ...]]] = [
    ("all are recorded", CURRENT_BINDINGS, build_record_with_other_volumes(), ()),
    ("nothing is recorded", CURRENT_BINDINGS, {}, tuple(PVC_NAMES)),
    ("a PVC has another volume", CURRENT_BINDINGS, build_record_with_other_volumes(2), (PVC_NAMES[1],)),
    (
        "a PVC is missing",
        {name: CURRENT_BINDINGS[name] for name in PVC_NAMES[:2]},
        build_record_with_other_volumes(),
        (PVC_NAMES[2],),
    ),
    ("the record cannot be read", CURRENT_BINDINGS, {names.PVC_RECORD_ANNOTATION: "?"}, tuple(PVC_NAMES)),
]


@pytest.mark.parametrize(
    "bindings, annotations, expected",
    [case[1:] for case in UNRECORDED_CASES],
    ids=[case[0] for case in UNRECORDED_CASES],
)
def test_pvc_is_listed_as_unrecorded_if_it_is_missing_or_differs_from_the_statefulset_annotation(
    bindings: dict[str, PvcBinding], annotations: dict[str, str], expected: tuple[str, ...]
) -> None:
    assert pvc_record.list_unrecorded_pvcs(PVC_NAMES, bindings, annotations) == expected


@pytest.mark.parametrize(
    ("problems", "expected"),
    [
        ([], True),
        ([("content_missing", 2)], True),
        ([("filled_by_snapshot", 2)], True),
        ([("content_missing", 2), ("content_missing", 1)], False),
        ([("content_missing", 2), ("no_answer", 2)], False),
    ],
)
def test_empty_volume_counts_as_the_cause_only_if_the_sole_problem_is_its_members_missing_records(
    problems, expected
):
    reasons = [Reason(code, "", member) for code, member in problems]
    assert pvc_record.are_explained_by_empty_volumes(reasons, [2]) == expected


def _complete_answers(m: Member) -> Member:
    """Return the member with answers for all probes and raft groups of the contract profile."""
    raft = m.raft and dict.fromkeys(PROFILES["contract"].raft_groups, m.raft["metadata_0"])
    return replace(m, raft=raft, ready=ProbeResult(True), alive=ProbeResult(True))


@dataclass
class FakeCluster:
    """A fake API client and observer for a StatefulSet with three members and their PVCs."""

    annotations: dict[str, str] = field(default_factory=dict)
    conflicts: int = 0  # the number of writes that fail with a conflict
    pvc_count: int = 3
    statefulset_exists: bool = True
    joined_at: int = 0  # the first observation in which member 3 answers
    base_observation: Observation | None = None  # replaces the default of members with equal records
    observation_count: int = 0
    dry_run_count: int = 0
    namespace: str = "ns"
    name: str = "pc"

    @property
    def kube(self) -> FakeCluster:
        return self

    def get(self, _kind: str, name: str, namespace: str) -> Object | None:
        request = {"resources": {"requests": {"storage": "1Gi"}}}
        meta = {"name": name, "namespace": namespace, "uid": "set", "annotations": self.annotations}
        spec = {
            "replicas": 3,
            "ordinals": {"start": 1},
            "selector": {},
            "template": {"spec": {"containers": []}},
            "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": request}],
        }
        return {"metadata": meta, "spec": spec} if self.statefulset_exists else None

    def list_objects(self, _kind: str, _namespace: str) -> ObjectList:
        return ObjectList(
            [self._build_pvc(name, CURRENT_BINDINGS[name]) for name in PVC_NAMES[: self.pvc_count]], "1"
        )

    def _build_pvc(self, name: str, binding: PvcBinding) -> Object:
        spec = {"resources": {"requests": {"storage": "1Gi"}}, "volumeName": binding.volume}
        return {"metadata": {"name": name, "uid": binding.uid}, "spec": spec, "status": {"phase": "Bound"}}

    def observe(self) -> Observation:
        self.observation_count += 1
        state = build_annotated_cluster(self.annotations, self.base_observation)
        if self.observation_count < self.joined_at:
            starting = replace(
                state.members[2], raft=None, raft_error=ProbeResult(False, "starting", "it starts")
            )
            state = replace(state, members=(*state.members[:2], starting))
        answering = tuple(_complete_answers(m) for m in state.members)
        return replace(state, members=answering, profile="contract")

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object, dry_run: bool) -> None:
        assert "resourceVersion" in patch["metadata"], "a write has a precondition"
        if self.conflicts:
            self.conflicts -= 1
            raise Conflict("somebody was first")
        self.dry_run_count += dry_run
        if not dry_run:
            self.annotations = {**self.annotations, **patch["metadata"]["annotations"]}


@pytest.fixture(autouse=True)
def _no_retry_delay(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pvc_record_act, "RETRY_INTERVAL_SECONDS", 0)


def record_pvcs(api: FakeCluster, check_mode: bool = False) -> pvc_record.PvcRecordUpdateResult:
    return pvc_record_act.record_pvcs_on_statefulset(t.cast(t.Any, api), check_mode)


def test_pvcs_are_recorded_on_the_statefulset_once_and_a_second_run_queries_no_member() -> None:
    api = FakeCluster({"of": "somebody else"})
    assert record_pvcs(api) == pvc_record.PvcRecordUpdateResult(changed=True)
    assert (
        pvc_findings.parse_pvc_bindings_annotation(api.annotations) == CURRENT_BINDINGS
        and api.annotations["of"] == "somebody else"
    )
    assert record_pvcs(api) == pvc_record.PvcRecordUpdateResult() and api.observation_count == 1


def test_check_mode_writes_the_pvc_record_only_as_a_dry_run() -> None:
    api = FakeCluster()
    assert record_pvcs(api, check_mode=True).changed and api.dry_run_count == 1 and not api.annotations
    assert record_pvcs(FakeCluster(statefulset_exists=False), check_mode=True).changed, (
        "also before the StatefulSet exists"
    )


def test_no_pvc_is_recorded_on_the_statefulset_while_one_member_pvc_is_missing() -> None:
    api = FakeCluster(pvc_count=2)
    assert (
        record_pvcs(api) == pvc_record.PvcRecordUpdateResult(unrecorded_pvcs=tuple(PVC_NAMES))
        and not api.observation_count
        and not api.annotations
    )


def test_pvc_record_write_is_retried_a_limited_number_of_times_after_conflicts() -> None:
    api = FakeCluster(conflicts=2)
    assert record_pvcs(api).changed and api.observation_count == 3
    api = FakeCluster(conflicts=99)
    assert [r.code for r in record_pvcs(api).blockers] == [
        "changed_meanwhile"
    ] and api.observation_count == pvc_record_act.MAX_CONFLICT_ATTEMPTS


def test_pvc_recording_waits_for_a_member_that_is_starting_on_a_new_volume() -> None:
    api = FakeCluster(build_record_with_other_volumes(3), joined_at=4)
    assert (
        record_pvcs(api).changed
        and api.observation_count == 4
        and pvc_findings.parse_pvc_bindings_annotation(api.annotations) == CURRENT_BINDINGS
    )


def test_recording_pvcs_skips_the_wait_if_no_volume_is_new_in_check_mode_or_if_a_member_lacks_data() -> None:
    """The deployment continues to the steps that may fix the problem."""
    api = FakeCluster({}, joined_at=4)
    assert record_pvcs(api).blockers and api.observation_count == 1
    api = FakeCluster(build_record_with_other_volumes(3), joined_at=4)
    assert record_pvcs(api, check_mode=True).blockers and api.observation_count == 1, "a plan does not wait"
    api = FakeCluster(
        build_record_with_other_volumes(3),
        base_observation=build_compared_members(
            SNAPSHOT_COMPLETE, {**EQUAL_RECORDS, 3: RecordComparison(100, 7)}
        ),
    )
    assert [r.code for r in record_pvcs(api).blockers] == ["content_missing"] and api.observation_count == 1


def test_permission_error_while_recording_pvcs_on_the_statefulset_causes_only_a_warning(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def raise_forbidden(_api: FakeCluster) -> t.NoReturn:
        raise Forbidden("pods may not be listed")

    monkeypatch.setattr(FakeCluster, "observe", raise_forbidden)
    (text,) = pvc_record.format_unrecorded_pvc_warnings(record_pvcs(FakeCluster()))
    assert "forbidden: pods may not be listed" in text


def test_warning_about_unrecorded_pvcs_gives_the_reason_and_the_kubectl_command() -> None:
    api = FakeCluster(build_record_with_other_volumes(2, 3))
    before = dict(api.annotations)
    result = record_pvcs(api)
    assert (
        result.unrecorded_pvcs == tuple(PVC_NAMES[1:])
        and api.annotations == before
        and api.observation_count == 1
    )
    (text,) = pvc_record.format_unrecorded_pvc_warnings(result)
    assert mentions(text, "claim_unknown", 2, 3)
    assert f"kubectl annotate statefulset pc -n ns {names.PVC_RECORD_ANNOTATION}-" in text
