# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``status`` and ``pc_pvc_check`` say the same of a claim, whatever its state: from objects to codes."""

from __future__ import annotations

import copy
import json
import time
import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.findings import (
    tolerate_missing_volume_stats,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    GUARD_FINALIZER,
    PHASE_HELD,
    PHASE_RELEASED,
    PVC_RECORD_ANNOTATION,
    REPLACING_ANNOTATION,
    ReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.pvc_findings import (
    build_missing_pvc_finding,
    build_shared_pvc_finding,
    mark_usage_unavailable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden, Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.pod_routes import PodRoutes
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.observe import StorageObserver
from hypothesis import given
from hypothesis import strategies as st

from tests.messages import mentions

from .test_evaluation import LIMITS

Object = dict[str, t.Any]
CLAIM = "data-pc-0"
# The verdict has one word for a growth, whether it goes on or has failed.
VERDICT_SAYS = {"resize_pending": "claim_resizing", "resize_failed": "claim_resizing"}


def pod(name: str, ordinal: int | None, **status: t.Any) -> Object:
    """It runs, and mounts the claim."""
    container = {"name": "placement-center", "image": "pc:1"}
    running = {"running": {"startedAt": "2026-01-01T00:00:00Z"}}
    return {
        "metadata": {
            "name": name,
            "uid": name,
            "ownerReferences": [] if ordinal is None else [{"uid": "set"}],
        },
        "spec": {
            "nodeName": "node",
            "containers": [container],
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": CLAIM}}],
        },
        "status": {
            "phase": "Running",
            "conditions": [{"type": "Ready", "status": "True"}],
            "containerStatuses": [{"name": "placement-center", "state": running}],
            **status,
        },
    }


class Api:
    """A connection to a cluster of one member, whose objects can be changed."""

    now = staticmethod(time.time)
    pod_router = SimpleNamespace(routes=PodRoutes())

    def __init__(self) -> None:
        self.request_count = 0
        request = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        self.claim: Object = {
            "metadata": {"name": CLAIM, "uid": "claim", "resourceVersion": "1"},
            "spec": {**copy.deepcopy(request), "volumeName": "pv"},
            "status": {"phase": "Bound", "capacity": {"storage": "1Gi"}},
        }
        self.set: Object = {
            "metadata": {"name": "pc", "namespace": "ns", "uid": "set", "annotations": {}},
            "spec": {
                "replicas": 1,
                "selector": {},
                "template": {
                    "metadata": {},
                    "spec": {
                        "containers": [
                            {"name": "c", "image": "pc:1", "volumeMounts": [{"name": "data"}]},
                        ]
                    },
                },
                "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": request}],
            },
        }
        self.pods = [pod("pc-0", 0)]
        self.there = self.allowed = True
        self.source: Object = {}  # what the volume is
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        self.usage: Object = {
            "time": now,
            "capacityBytes": 100,
            "availableBytes": 50,
            "inodes": 100,
            "inodesFree": 50,
            "pvcRef": {"name": CLAIM, "namespace": "ns"},
        }

    def get(self, kind: str, name: str, namespace: str = "") -> Object | None:
        volume = {
            "metadata": {"name": "pv"},
            "spec": {"claimRef": {"uid": "claim"}, **self.source},
            "status": {"phase": "Bound"},
        }
        return {"StatefulSet": self.set, "PersistentVolume": volume, "Node": {}}[kind]

    def list_objects(self, kind: str, namespace: str = "", field_selector: str = "") -> ObjectList:
        found = {"Pod": self.pods, "PersistentVolumeClaim": [self.claim] if self.there else []}
        return ObjectList(found.get(kind, []), "1")

    def read_kubelet_stats(self, node: str) -> Object:
        if not self.allowed:
            raise Forbidden("no statistics")
        return {"pods": [{"volume": [self.usage]}]}

    def proxy(self, *_call: t.Any, **_options: t.Any) -> t.Any:
        raise Unreachable("connection refused")


def said(api: Api) -> tuple[t.Sequence[Reason], t.Sequence[Reason]]:
    """The verdict's reasons, and those of ``pc_pvc_check``."""
    kube = t.cast(t.Any, api)
    seen = Observer(kube, "ns", "pc", PROFILES["contract"]).observe()
    storage = StorageObserver(kube, "ns", "pc").observe()
    return evaluate_health(seen, LIMITS).reasons, findings.evaluate_pvcs(
        storage, LIMITS.min_free_percent
    ).reasons


def of_claim(reasons: t.Sequence[Reason]) -> set[str]:
    assert all(r.member == 0 and r.pvc == CLAIM for r in reasons if r.pvc)
    return {r.code for r in reasons if r.pvc}


def claim(part: str, **fields: t.Any) -> t.Callable[[Api], None]:
    """Replaces fields of the claim."""
    return lambda api: api.claim[part].update(fields)


def condition(kind: str) -> t.Callable[[Api], None]:
    return claim("status", conditions=[{"type": kind, "status": "True", "message": "words"}])


def used(**fields: t.Any) -> t.Callable[[Api], None]:
    """Replaces fields of what the kubelet has measured."""
    return lambda api: api.usage.update(fields)


def recorded(uid: str, volume: str, name: str = CLAIM) -> t.Callable[[Api], None]:
    """The set says that its member stood on this claim."""
    return lambda api: api.set["metadata"]["annotations"].update(
        {PVC_RECORD_ANNOTATION: json.dumps({name: [uid, volume]})}
    )


DELETED = {"deletionTimestamp": "2026-01-01T00:00:00Z"}
LARGER = {"requests": {"storage": "2Gi"}}
STATES: list[tuple[str, t.Callable[[Api], None], set[str]]] = [
    ("it is at rest", claim("status"), set()),
    ("it does not exist", lambda api: setattr(api, "there", False), {"claim_missing"}),
    ("it waits", claim("status", phase="Pending"), {"claim_pending"}),
    ("a phase that nobody knows", claim("status", phase="New"), {"claim_pending"}),
    ("it says that it is bound, and has no volume", claim("spec", volumeName=""), {"claim_pending"}),
    ("it is lost", claim("status", phase="Lost"), {"claim_lost"}),
    ("it is being deleted", claim("metadata", **DELETED), {"claim_terminating"}),
    ("and guarded", claim("metadata", **DELETED, finalizers=[GUARD_FINALIZER]), {"claim_terminating"}),
    ("nobody has begun its growth", claim("spec", resources=LARGER), {"resize_pending"}),
    ("its size is not known", claim("status", capacity={}), {"resize_pending"}),
    ("it grows", condition("Resizing"), {"resize_pending"}),
    ("its file system grows", condition("FileSystemResizePending"), {"resize_pending"}),
    ("it could not grow", condition("ControllerResizeError"), {"resize_failed"}),
    (
        "it can never grow so far",
        claim("status", allocatedResourceStatuses={"storage": "NodeResizeInfeasible"}),
        {"resize_failed"},
    ),
    ("a condition of something else", condition("ModifyingVolume"), set()),
    ("a stranger mounts it", lambda api: api.pods.append(pod("copy", None)), {"claim_shared"}),
    ("another member mounts it", lambda api: api.pods.append(pod("pc-1", 1)), {"claim_shared"}),
    (
        "one that has ended does not",
        lambda api: api.pods.append(pod("copy", None, phase="Succeeded")),
        set(),
    ),
    ("few bytes", used(availableBytes=9), {"volume_full"}),
    ("few inodes", used(inodesFree=9), {"volume_full"}),
    ("measured long ago", used(time="2026-01-01T00:00:00Z"), {"free_space_unknown"}),
    ("measured nobody knows when", used(time=""), {"free_space_unknown"}),
    ("not measured yet", used(pvcRef=None), {"free_space_unknown"}),
    ("it is the one that is recorded", recorded("claim", "pv"), set()),
    ("it was made again, and its volume is new", recorded("before", "pv-before"), {"claim_unknown"}),
    ("it was made again for the volume that it had", recorded("before", "pv"), set()),
    ("another member's is recorded", recorded("before", "pv-before", "data-pc-1"), set()),
    ("nobody may ask the node", lambda api: setattr(api, "allowed", False), {"free_space_unknown"}),
]


@pytest.mark.parametrize("change, wanted", [c[1:] for c in STATES], ids=[c[0] for c in STATES])
def test_both_say_the_same_of_a_claim(change: t.Callable[[Api], None], wanted: set[str]) -> None:
    api = Api()
    change(api)
    verdict, check = said(api)
    assert of_claim(check) == wanted
    assert of_claim(verdict) == {VERDICT_SAYS.get(code, code) for code in wanted}


@given(st.lists(st.sampled_from(STATES), min_size=2, max_size=5))
def test_both_say_the_same_of_a_claim_with_several_faults(
    faults: list[tuple[str, t.Callable[[Api], None], set[str]]],
) -> None:
    api = Api()
    for _name, change, _codes in faults:
        change(api)
    verdict, check = said(api)
    assert of_claim(verdict) == {VERDICT_SAYS.get(code, code) for code in of_claim(check)}


@pytest.mark.parametrize("ordinal, wanted", [(0, set()), (1, {"claim_terminating"})])
def test_a_claim_that_a_replacement_has_deleted_has_the_replacements_reason(
    ordinal: int, wanted: set[str]
) -> None:
    api = Api()
    api.claim["metadata"].update(DELETED)
    api.set["metadata"] |= names.build_replacement_annotation_patch(
        "1", ReplacementRecord(ordinal, "claim", phase=PHASE_HELD)
    )["metadata"]
    assert REPLACING_ANNOTATION in api.set["metadata"]["annotations"]
    verdict, check = said(api)
    assert of_claim(verdict) == of_claim(check) == wanted
    assert "replacement_unfinished" in {r.code for r in verdict}
    assert ("replacement_unfinished" in {r.code for r in check}) == (ordinal == 0)


def test_a_claim_that_a_replacement_has_made_is_not_unknown_while_that_lasts() -> None:
    api = Api()
    recorded("before", "pv-before")(api)
    patch = names.build_replacement_annotation_patch(
        "1", ReplacementRecord(0, "before", phase=PHASE_RELEASED)
    )
    api.set["metadata"]["annotations"] |= patch["metadata"]["annotations"]
    assert [of_claim(reasons) for reasons in said(api)] == [set(), set()]


CONCERNS: list[tuple[str, t.Callable[[Api], None], list[str | None]]] = [
    ("it is as recorded", recorded("claim", "pv"), []),
    ("it was made again for the volume that it had", recorded("before", "pv"), ["data-pc-0"]),
    (
        "somebody has written over the record",
        lambda api: api.set["metadata"]["annotations"].update({PVC_RECORD_ANNOTATION: "[1]"}),
        [None],
    ),
]


@pytest.mark.parametrize("change, claims", [c[1:] for c in CONCERNS], ids=[c[0] for c in CONCERNS])
def test_both_are_concerned_about_the_same(change: t.Callable[[Api], None], claims: list[str | None]) -> None:
    api = Api()
    change(api)
    kube = t.cast(t.Any, api)
    verdict = evaluate_health(Observer(kube, "ns", "pc", PROFILES["contract"]).observe(), LIMITS)
    check = findings.evaluate_pvcs(StorageObserver(kube, "ns", "pc").observe(), LIMITS.min_free_percent)
    for concerns in (verdict.concerns, check.concerns):
        assert [r.pvc for r in concerns if r.code == "claim_unknown"] == claims


@pytest.mark.parametrize("allowed", [True, False], ids=["the node may be asked", "it may not"])
def test_a_volume_that_no_kubelet_measures_is_a_concern_and_nobody_waits_for_it(allowed: bool) -> None:
    api = Api()
    api.usage["pvcRef"], api.allowed = None, allowed
    api.source = {"hostPath": {"path": "/var/lib/rancher/k3s/storage/pvc-1"}}
    assert [of_claim(reasons) for reasons in said(api)] == [set(), set()]
    kube = t.cast(t.Any, api)
    verdict = evaluate_health(Observer(kube, "ns", "pc", PROFILES["contract"]).observe(), LIMITS)
    check = findings.evaluate_pvcs(StorageObserver(kube, "ns", "pc").observe(), LIMITS.min_free_percent)
    for concerns in (verdict.concerns, check.concerns):
        (told,) = [r for r in concerns if r.code == "space_unmeasurable"]
        assert "hostPath" in told.message and told.member == 0


def test_a_right_that_nobody_has_demanded_is_missed_by_nobody() -> None:
    """Whoever may read node statistics may run commands in every pod of a node."""
    api = Api()
    kube = t.cast(t.Any, api)

    def looked() -> list[tuple[set[str], list[str]]]:
        seen = tolerate_missing_volume_stats(Observer(kube, "ns", "pc", PROFILES["contract"]).observe())
        verdict = evaluate_health(seen, LIMITS)
        storage = StorageObserver(kube, "ns", "pc").observe()
        storage = replace(
            storage, pvcs={n: mark_usage_unavailable(c, storage.observed_at) for n, c in storage.pvcs.items()}
        )
        check = findings.evaluate_pvcs(storage, LIMITS.min_free_percent)
        return [
            (of_claim(each.reasons), [r.code for r in each.concerns if r.code == "space_unread"])
            for each in (verdict, check)
        ]

    api.allowed = False
    assert looked() == [(set(), ["space_unread"])] * 2
    api.allowed = True
    api.usage["availableBytes"] = 1
    assert looked() == [({"volume_full"}, [])] * 2, "where it may be read it counts"
    api.usage["pvcRef"] = None
    assert looked() == [({"free_space_unknown"}, [])] * 2, "and so does that nobody has measured it"
    api.pods[0]["status"]["startTime"] = "2026-01-01T00:00:00Z"
    assert looked() == [(set(), [])] * 2, "of a volume that is mounted for long nobody ever will"


def test_that_nothing_is_recorded_is_a_concern_of_the_check_alone() -> None:
    """A first deployment waits for health before it records anything."""
    api = Api()
    kube = t.cast(t.Any, api)
    verdict = evaluate_health(Observer(kube, "ns", "pc", PROFILES["contract"]).observe(), LIMITS)
    check = findings.evaluate_pvcs(StorageObserver(kube, "ns", "pc").observe(), LIMITS.min_free_percent)
    (unrecorded,) = [r.message for r in check.concerns if r.code == "claim_unknown"]
    assert mentions(unrecorded, 0)
    assert "claim_unknown" not in {r.code for r in (*verdict.reasons, *verdict.concerns, *check.reasons)}


def test_the_free_space_of_a_volume_that_no_pod_mounts_is_asked_for_by_the_check_alone() -> None:
    """A member without a pod has a reason of its own in the verdict."""
    api = Api()
    api.pods.clear()
    verdict, check = said(api)
    assert of_claim(check) == {"free_space_unknown"} and mentions(check[0].message, "data-pc-0", "pod")
    assert of_claim(verdict) == set() and "pod_missing" in {r.code for r in verdict}


def test_the_claims_of_a_set_that_was_made_by_hand_may_have_another_name() -> None:
    api, name = Api(), "store-pc-0"
    api.set["spec"]["volumeClaimTemplates"][0]["metadata"]["name"] = "store"
    api.claim["metadata"]["name"] = api.usage["pvcRef"]["name"] = name
    api.pods[0]["spec"]["volumes"][0]["persistentVolumeClaim"]["claimName"] = name
    verdict, check = said(api)
    assert not [r for r in (*verdict, *check) if r.pvc]


@pytest.mark.parametrize("ordinal, owner", [(2, "member 2"), (101, "the broker")])
def test_a_finding_names_the_owner_of_the_pvc(ordinal: int, owner: str) -> None:
    assert owner in build_missing_pvc_finding("data", ordinal).message
    assert owner in build_shared_pvc_finding("data", ordinal, "other").message
