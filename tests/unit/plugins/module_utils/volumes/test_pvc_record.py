# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which claims are recorded as the members' own: none that is not proven, and none twice."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names, pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.pvc_findings import PvcBinding
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import HealthLimits
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Conflict, Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    PROFILES,
    SNAPSHOT_COMPLETE,
    SNAPSHOT_EMPTY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import (
    pvc_record,
    pvc_record_act,
)

from tests.messages import mentions

from ..cluster.test_content import SAME, three

Object = dict[str, t.Any]
NAMES = [f"data-pc-{ordinal}" for ordinal in (1, 2, 3)]
NOW = {f"data-pc-{o}": PvcBinding(f"claim-{o}", f"pv-{o}") for o in (1, 2, 3)}


def on_other_volumes(*ordinals: int) -> dict[str, str]:
    """The record, where these members stood on others."""
    before = {f"data-pc-{o}": PvcBinding(f"before-{o}", f"pv-before-{o}") for o in ordinals}
    return pvc_findings.build_pvc_bindings_annotation({}, {**NOW, **before})


def members(annotations: t.Mapping[str, str], found: Observation | None = None) -> Observation:
    """Three that hold the same, of a set with these annotations."""
    seen = found or three(SNAPSHOT_COMPLETE, SAME)
    assert seen.sts
    return replace(seen, sts=replace(seen.sts, annotations=annotations))


def alone(annotations: t.Mapping[str, str]) -> Observation:
    seen = members(annotations, three(SNAPSHOT_COMPLETE, None))
    (first, *_others) = seen.members
    views = {name: replace(view, voters=(frozenset({1}),)) for name, view in (first.raft or {}).items()}
    return replace(seen, members=(replace(first, raft=views),))


SILENT = {**SAME, 3: RecordComparison(error="HTTP 500")}
AGAINST: list[tuple[str, Observation, set[str]]] = [
    ("nothing was recorded, and all hold the same", members({}), set()),
    ("one claim is unknown, and all hold the same", members(on_other_volumes(3)), set()),
    (
        "it lacks records",
        members({}, three(SNAPSHOT_COMPLETE, {**SAME, 3: RecordComparison(100, 7)})),
        {"content_missing"},
    ),
    ("it could not be compared", members({}, three(SNAPSHOT_COMPLETE, SILENT)), {"content_unknown"}),
    ("nobody was compared", members({}, three(SNAPSHOT_COMPLETE, None)), {"content_unknown"}),
    (
        "a snapshot that brings nothing has filled it",
        members({}, three(SNAPSHOT_EMPTY, SAME, purged=4900)),
        {"filled_by_snapshot"},
    ),
    (
        "most volumes are unknown: all may have lost the same",
        members(on_other_volumes(2, 3)),
        {"claim_unknown"},
    ),
    ("one alone has nobody to differ from", alone({}), set()),
    ("one alone on an unknown volume has nobody to prove it", alone(on_other_volumes(1)), {"claim_unknown"}),
]


@pytest.mark.parametrize("seen, wanted", [case[1:] for case in AGAINST], ids=[case[0] for case in AGAINST])
def test_what_speaks_against_recording(seen: Observation, wanted: set[str]) -> None:
    verdict = evaluate_health(seen, HealthLimits(min_free_percent=0, require_verified_content=False))
    assert {
        reason.code for reason in pvc_record.find_reasons_not_to_record_pvcs(seen, verdict, "ns")
    } == wanted


LEFT: list[tuple[str, dict[str, PvcBinding], dict[str, str], tuple[str, ...]]] = [
    ("all are recorded", NOW, on_other_volumes(), ()),
    ("nothing is recorded", NOW, {}, tuple(NAMES)),
    ("one has another volume", NOW, on_other_volumes(2), (NAMES[1],)),
    ("one is not there", {name: NOW[name] for name in NAMES[:2]}, on_other_volumes(), (NAMES[2],)),
    ("the record cannot be read", NOW, {names.PVC_RECORD_ANNOTATION: "?"}, tuple(NAMES)),
]


@pytest.mark.parametrize(
    "now, annotations, left", [case[1:] for case in LEFT], ids=[case[0] for case in LEFT]
)
def test_which_claims_are_left(
    now: dict[str, PvcBinding], annotations: dict[str, str], left: tuple[str, ...]
) -> None:
    assert pvc_record.list_unrecorded_pvcs(NAMES, now, annotations) == left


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
def test_an_empty_volume_explains_only_its_own_missing_records(problems, expected):
    reasons = [Reason(code, "", member) for code, member in problems]
    assert pvc_record.are_explained_by_empty_volumes(reasons, [2]) == expected


def _in_full(m: Member) -> Member:
    """It answers all that a server of the contract is asked."""
    raft = m.raft and dict.fromkeys(PROFILES["contract"].raft_groups, m.raft["metadata_0"])
    return replace(m, raft=raft, ready=ProbeResult(True), alive=ProbeResult(True))


@dataclass
class Api:
    """A set of three, its claims, and an observer that finds its members well, from some look on."""

    annotations: dict[str, str] = field(default_factory=dict)
    conflicts: int = 0  # writes that somebody forestalls
    claims: int = 3
    there: bool = True
    joined_at: int = 0  # the look from which on member 3 answers
    found: Observation | None = None  # of members that hold something else
    looks: int = 0
    rehearsed: int = 0
    namespace: str = "ns"
    name: str = "pc"

    @property
    def kube(self) -> Api:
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
        return {"metadata": meta, "spec": spec} if self.there else None

    def list_objects(self, _kind: str, _namespace: str) -> ObjectList:
        return ObjectList([self._claim(name, NOW[name]) for name in NAMES[: self.claims]], "1")

    def _claim(self, name: str, bound: PvcBinding) -> Object:
        spec = {"resources": {"requests": {"storage": "1Gi"}}, "volumeName": bound.volume}
        return {"metadata": {"name": name, "uid": bound.uid}, "spec": spec, "status": {"phase": "Bound"}}

    def observe(self) -> Observation:
        self.looks += 1
        seen = members(self.annotations, self.found)
        if self.looks < self.joined_at:
            silent = replace(
                seen.members[2], raft=None, raft_error=ProbeResult(False, "starting", "it starts")
            )
            seen = replace(seen, members=(*seen.members[:2], silent))
        said = tuple(_in_full(m) for m in seen.members)
        return replace(seen, members=said, profile="contract")

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object, dry_run: bool) -> None:
        assert "resourceVersion" in patch["metadata"], "a write has a precondition"
        if self.conflicts:
            self.conflicts -= 1
            raise Conflict("somebody was first")
        self.rehearsed += dry_run
        if not dry_run:
            self.annotations = {**self.annotations, **patch["metadata"]["annotations"]}


@pytest.fixture(autouse=True)
def _hasty(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pvc_record_act, "RETRY_INTERVAL_SECONDS", 0)


def run(api: Api, check_mode: bool = False) -> pvc_record.PvcRecordUpdateResult:
    return pvc_record_act.record_pvcs_on_statefulset(t.cast(t.Any, api), check_mode)


def test_it_is_written_once_and_a_second_run_asks_no_member() -> None:
    api = Api({"of": "somebody else"})
    assert run(api) == pvc_record.PvcRecordUpdateResult(changed=True)
    assert (
        pvc_findings.parse_pvc_bindings_annotation(api.annotations) == NOW
        and api.annotations["of"] == "somebody else"
    )
    assert run(api) == pvc_record.PvcRecordUpdateResult() and api.looks == 1


def test_a_plan_rehearses_the_write() -> None:
    api = Api()
    assert run(api, check_mode=True).changed and api.rehearsed == 1 and not api.annotations
    assert run(Api(there=False), check_mode=True).changed, "of a set that is yet to be made"


def test_it_waits_for_claims_that_are_not_there() -> None:
    api = Api(claims=2)
    assert (
        run(api) == pvc_record.PvcRecordUpdateResult(unrecorded_pvcs=tuple(NAMES))
        and not api.looks
        and not api.annotations
    )


def test_a_set_that_changes_is_looked_at_again_but_not_for_ever() -> None:
    api = Api(conflicts=2)
    assert run(api).changed and api.looks == 3
    api = Api(conflicts=99)
    assert [r.code for r in run(api).blockers] == [
        "changed_meanwhile"
    ] and api.looks == pvc_record_act.MAX_CONFLICT_ATTEMPTS


def test_a_member_that_has_just_begun_on_another_claim_is_given_time_to_follow() -> None:
    api = Api(on_other_volumes(3), joined_at=4)
    assert (
        run(api).changed
        and api.looks == 4
        and pvc_findings.parse_pvc_bindings_annotation(api.annotations) == NOW
    )


def test_nobody_waits_for_a_member_on_the_claim_that_it_had_nor_for_what_no_time_mends() -> None:
    """A deployment goes on to what may cure it."""
    api = Api({}, joined_at=4)
    assert run(api).blockers and api.looks == 1
    api = Api(on_other_volumes(3), joined_at=4)
    assert run(api, check_mode=True).blockers and api.looks == 1, "a plan does not wait"
    api = Api(on_other_volumes(3), found=three(SNAPSHOT_COMPLETE, {**SAME, 3: RecordComparison(100, 7)}))
    assert [r.code for r in run(api).blockers] == ["content_missing"] and api.looks == 1


def test_members_that_may_not_be_asked_fail_no_deployment(monkeypatch: pytest.MonkeyPatch) -> None:
    def forbidden(_api: Api) -> t.NoReturn:
        raise Forbidden("pods may not be listed")

    monkeypatch.setattr(Api, "observe", forbidden)
    (text,) = pvc_record.format_unrecorded_pvc_warnings(run(Api()))
    assert "forbidden: pods may not be listed" in text


def test_a_claim_that_is_not_accepted_is_told_with_the_reason() -> None:
    api = Api(on_other_volumes(2, 3))
    before = dict(api.annotations)
    refused = run(api)
    assert refused.unrecorded_pvcs == tuple(NAMES[1:]) and api.annotations == before and api.looks == 1
    (text,) = pvc_record.format_unrecorded_pvc_warnings(refused)
    assert mentions(text, "claim_unknown", 2, 3)
    assert f"kubectl annotate statefulset pc -n ns {names.PVC_RECORD_ANNOTATION}-" in text
