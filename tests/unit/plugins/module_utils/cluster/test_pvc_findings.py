# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``status`` and ``pc_pvc_check`` derive the same reason codes from a PVC in any state."""

from __future__ import annotations

import copy
import json
import time
import typing as t
from collections.abc import Callable, Sequence
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Forbidden,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.findings import (
    tolerate_missing_volume_stats,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    GUARD_FINALIZER,
    PVC_RECORD_ANNOTATION,
    REPLACING_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.observe import (
    StorageObserver,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.pvc_findings import (
    build_missing_pvc_finding,
    build_shared_pvc_finding,
    mark_usage_unavailable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.pod_routes import PodRoutes
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_HELD,
    PHASE_RELEASED,
    ReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from .test_evaluation import LIMITS

Object = dict[str, t.Any]
PVC_NAME = "data-pc-0"
HEALTH_CODES = {"resize_pending": "claim_resizing"}


def build_pod(name: str, ordinal: int | None, **status: t.Any) -> Object:
    """Return a running pod that mounts the PVC."""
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
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": PVC_NAME}}],
        },
        "status": {
            "phase": "Running",
            "conditions": [{"type": "Ready", "status": "True"}],
            "containerStatuses": [{"name": "placement-center", "state": running}],
            **status,
        },
    }


class FakeApi:
    """A fake API client for a cluster of one member. Tests change its objects."""

    now = staticmethod(time.time)
    pod_router = SimpleNamespace(routes=PodRoutes())

    def __init__(self) -> None:
        self.request_count = 0
        request = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        self.pvc: Object = {
            "metadata": {"name": PVC_NAME, "uid": "claim", "resourceVersion": "1"},
            "spec": {**copy.deepcopy(request), "volumeName": "pv"},
            "status": {"phase": "Bound", "capacity": {"storage": "1Gi"}},
        }
        self.statefulset: Object = {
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
        self.pods = [build_pod("pc-0", 0)]
        self.pvc_exists = self.allowed = True
        self.source: Object = {}  # the volume source in the PersistentVolume's spec
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        self.usage: Object = {
            "time": now,
            "capacityBytes": 100,
            "availableBytes": 50,
            "inodes": 100,
            "inodesFree": 50,
            "pvcRef": {"name": PVC_NAME, "namespace": "ns"},
        }

    def get(self, kind: str, name: str, namespace: str = "") -> Object | None:
        volume = {
            "metadata": {"name": "pv"},
            "spec": {"claimRef": {"uid": "claim"}, **self.source},
            "status": {"phase": "Bound"},
        }
        return {"StatefulSet": self.statefulset, "PersistentVolume": volume, "Node": {}}[kind]

    def list_objects(self, kind: str, namespace: str = "", field_selector: str = "") -> ObjectList:
        objects = {"Pod": self.pods, "PersistentVolumeClaim": [self.pvc] if self.pvc_exists else []}
        return ObjectList(objects.get(kind, []), "1")

    def read_kubelet_stats(self, node: str) -> Object:
        if not self.allowed:
            raise Forbidden("no statistics")
        return {"pods": [{"volume": [self.usage]}]}

    def proxy(self, *_call: t.Any, **_options: t.Any) -> t.Any:
        raise Unreachable("connection refused")


def collect_reasons(api: FakeApi) -> tuple[Sequence[Reason], Sequence[Reason]]:
    """Return the reasons of the health evaluation and the reasons of ``pc_pvc_check``."""
    kube = t.cast(t.Any, api)
    observation = Observer(kube, "ns", "pc", PROFILES["contract"]).observe()
    storage = StorageObserver(kube, "ns", "pc").observe()
    health = evaluate_health(observation, LIMITS)
    assert "resize_failed" not in {each.code for each in health.reasons}, "the member still serves"
    failed_resizes = [each for each in health.concerns if each.code == "resize_failed"]
    return [*health.reasons, *failed_resizes], findings.evaluate_pvcs(
        storage, LIMITS.min_free_percent
    ).reasons


def get_pvc_codes(reasons: Sequence[Reason]) -> set[str]:
    assert all(r.member == 0 and r.pvc == PVC_NAME for r in reasons if r.pvc)
    return {r.code for r in reasons if r.pvc}


def with_pvc_fields(part: str, **fields: t.Any) -> Callable[[FakeApi], None]:
    """Return a change that replaces fields of the PVC."""
    return lambda api: api.pvc[part].update(fields)


def with_condition(kind: str) -> Callable[[FakeApi], None]:
    return with_pvc_fields("status", conditions=[{"type": kind, "status": "True", "message": "words"}])


def with_usage(**fields: t.Any) -> Callable[[FakeApi], None]:
    """Return a change that replaces fields of the kubelet's volume statistics."""
    return lambda api: api.usage.update(fields)


def with_record(uid: str, volume: str, name: str = PVC_NAME) -> Callable[[FakeApi], None]:
    """Return a change that records this PVC UID and volume in the StatefulSet's annotation."""
    return lambda api: api.statefulset["metadata"]["annotations"].update(
        {PVC_RECORD_ANNOTATION: json.dumps({name: [uid, volume]})}
    )


DELETED = {"deletionTimestamp": "2026-01-01T00:00:00Z"}
LARGER = {"requests": {"storage": "2Gi"}}
PVC_STATES: list[tuple[str, Callable[[FakeApi], None], set[str]]] = [
    ("bound", with_pvc_fields("status"), set()),
    ("missing", lambda api: setattr(api, "pvc_exists", False), {"claim_missing"}),
    ("pending", with_pvc_fields("status", phase="Pending"), {"claim_pending"}),
    ("an unknown phase", with_pvc_fields("status", phase="New"), {"claim_pending"}),
    ("Bound without a volume", with_pvc_fields("spec", volumeName=""), {"claim_pending"}),
    ("lost", with_pvc_fields("status", phase="Lost"), {"claim_lost"}),
    ("terminating", with_pvc_fields("metadata", **DELETED), {"claim_terminating"}),
    (
        "terminating with the guard finalizer",
        with_pvc_fields("metadata", **DELETED, finalizers=[GUARD_FINALIZER]),
        {"claim_terminating"},
    ),
    ("resize not started", with_pvc_fields("spec", resources=LARGER), {"resize_pending"}),
    ("capacity unknown", with_pvc_fields("status", capacity={}), {"resize_pending"}),
    ("resizing", with_condition("Resizing"), {"resize_pending"}),
    ("file system resize pending", with_condition("FileSystemResizePending"), {"resize_pending"}),
    ("resize failed", with_condition("ControllerResizeError"), {"resize_failed"}),
    (
        "resize infeasible",
        with_pvc_fields("status", allocatedResourceStatuses={"storage": "NodeResizeInfeasible"}),
        {"resize_failed"},
    ),
    ("an unrelated condition", with_condition("ModifyingVolume"), set()),
    ("mounted by an unrelated pod", lambda api: api.pods.append(build_pod("copy", None)), {"claim_shared"}),
    ("mounted by another member", lambda api: api.pods.append(build_pod("pc-1", 1)), {"claim_shared"}),
    (
        "mounted by a finished pod",
        lambda api: api.pods.append(build_pod("copy", None, phase="Succeeded")),
        set(),
    ),
    ("few bytes", with_usage(availableBytes=9), {"volume_full"}),
    ("few inodes", with_usage(inodesFree=9), {"volume_full"}),
    ("measured long ago", with_usage(time="2026-01-01T00:00:00Z"), {"free_space_unknown"}),
    ("measured at an unknown time", with_usage(time=""), {"free_space_unknown"}),
    ("not measured yet", with_usage(pvcRef=None), {"free_space_unknown"}),
    ("matches the record", with_record("claim", "pv"), set()),
    ("recreated with a new volume", with_record("before", "pv-before"), {"claim_unknown"}),
    ("recreated for the same volume", with_record("before", "pv"), set()),
    ("only another member's PVC is recorded", with_record("before", "pv-before", "data-pc-1"), set()),
    ("node statistics are forbidden", lambda api: setattr(api, "allowed", False), {"free_space_unknown"}),
]


@pytest.mark.parametrize("change, expected", [c[1:] for c in PVC_STATES], ids=[c[0] for c in PVC_STATES])
def test_status_and_pvc_check_report_the_same_codes_for_each_pvc_state(
    change: Callable[[FakeApi], None], expected: set[str]
) -> None:
    api = FakeApi()
    change(api)
    health, check = collect_reasons(api)
    assert get_pvc_codes(check) == expected
    assert get_pvc_codes(health) == {HEALTH_CODES.get(code, code) for code in expected}


@given(st.lists(st.sampled_from(PVC_STATES), min_size=2, max_size=5))
def test_status_and_pvc_check_report_the_same_codes_for_a_pvc_with_several_faults(
    faults: list[tuple[str, Callable[[FakeApi], None], set[str]]],
) -> None:
    api = FakeApi()
    for _name, change, _codes in faults:
        change(api)
    health, check = collect_reasons(api)
    assert get_pvc_codes(health) == {HEALTH_CODES.get(code, code) for code in get_pvc_codes(check)}


@pytest.mark.parametrize("ordinal, expected", [(0, set()), (1, {"claim_terminating"})])
def test_pvc_deleted_by_a_replacement_is_reported_as_replacement_unfinished(
    ordinal: int, expected: set[str]
) -> None:
    api = FakeApi()
    api.pvc["metadata"].update(DELETED)
    api.statefulset["metadata"] |= names.build_replacement_annotation_patch(
        "1", ReplacementRecord(ordinal, "claim", phase=PHASE_HELD)
    )["metadata"]
    assert REPLACING_ANNOTATION in api.statefulset["metadata"]["annotations"]
    health, check = collect_reasons(api)
    assert get_pvc_codes(health) == get_pvc_codes(check) == expected
    assert "replacement_unfinished" in {r.code for r in health}
    assert ("replacement_unfinished" in {r.code for r in check}) == (ordinal == 0)


def test_pvc_created_by_an_unfinished_replacement_is_not_reported_as_unknown() -> None:
    api = FakeApi()
    with_record("before", "pv-before")(api)
    patch = names.build_replacement_annotation_patch(
        "1", ReplacementRecord(0, "before", phase=PHASE_RELEASED)
    )
    api.statefulset["metadata"]["annotations"] |= patch["metadata"]["annotations"]
    assert [get_pvc_codes(reasons) for reasons in collect_reasons(api)] == [set(), set()]


WARNING_CASES: list[tuple[str, Callable[[FakeApi], None], list[str | None]]] = [
    ("matches the record", with_record("claim", "pv"), []),
    ("recreated for the same volume", with_record("before", "pv"), ["data-pc-0"]),
    (
        "the record was overwritten",
        lambda api: api.statefulset["metadata"]["annotations"].update({PVC_RECORD_ANNOTATION: "[1]"}),
        [None],
    ),
]


@pytest.mark.parametrize(
    "change, expected_pvcs", [c[1:] for c in WARNING_CASES], ids=[c[0] for c in WARNING_CASES]
)
def test_status_and_pvc_check_both_warn_if_the_pvc_bindings_annotation_is_outdated_or_invalid(
    change: Callable[[FakeApi], None], expected_pvcs: list[str | None]
) -> None:
    api = FakeApi()
    change(api)
    kube = t.cast(t.Any, api)
    health = evaluate_health(Observer(kube, "ns", "pc", PROFILES["contract"]).observe(), LIMITS)
    check = findings.evaluate_pvcs(StorageObserver(kube, "ns", "pc").observe(), LIMITS.min_free_percent)
    for concerns in (health.concerns, check.concerns):
        assert [r.pvc for r in concerns if r.code == "claim_unknown"] == expected_pvcs


@pytest.mark.parametrize(
    "allowed", [True, False], ids=["node statistics allowed", "node statistics forbidden"]
)
def test_unmeasurable_host_path_volume_is_a_warning_and_not_a_failure(allowed: bool) -> None:
    api = FakeApi()
    api.usage["pvcRef"], api.allowed = None, allowed
    api.source = {"hostPath": {"path": "/var/lib/rancher/k3s/storage/pvc-1"}}
    assert [get_pvc_codes(reasons) for reasons in collect_reasons(api)] == [set(), set()]
    kube = t.cast(t.Any, api)
    health = evaluate_health(Observer(kube, "ns", "pc", PROFILES["contract"]).observe(), LIMITS)
    check = findings.evaluate_pvcs(StorageObserver(kube, "ns", "pc").observe(), LIMITS.min_free_percent)
    for concerns in (health.concerns, check.concerns):
        (warning,) = [r for r in concerns if r.code == "space_unmeasurable"]
        assert "hostPath" in warning.message and warning.member == 0


def test_forbidden_node_statistics_are_only_a_warning_when_missing_stats_are_tolerated() -> None:
    """The permission is optional, because it also allows running commands in every pod of a node."""
    api = FakeApi()
    kube = t.cast(t.Any, api)

    def evaluate_both() -> list[tuple[set[str], list[str]]]:
        observation = tolerate_missing_volume_stats(
            Observer(kube, "ns", "pc", PROFILES["contract"]).observe()
        )
        health = evaluate_health(observation, LIMITS)
        storage = StorageObserver(kube, "ns", "pc").observe()
        storage = replace(
            storage, pvcs={n: mark_usage_unavailable(c, storage.observed_at) for n, c in storage.pvcs.items()}
        )
        check = findings.evaluate_pvcs(storage, LIMITS.min_free_percent)
        return [
            (get_pvc_codes(each.reasons), [r.code for r in each.concerns if r.code == "space_unread"])
            for each in (health, check)
        ]

    api.allowed = False
    assert evaluate_both() == [(set(), ["space_unread"])] * 2
    api.allowed = True
    api.usage["availableBytes"] = 1
    assert evaluate_both() == [({"volume_full"}, [])] * 2, "readable statistics count"
    api.usage["pvcRef"] = None
    assert evaluate_both() == [({"free_space_unknown"}, [])] * 2, "a missing measurement counts too"
    api.pods[0]["status"]["startTime"] = "2026-01-01T00:00:00Z"
    assert evaluate_both() == [(set(), [])] * 2, "a volume that was mounted long ago will never be measured"


def test_missing_pvc_bindings_annotation_causes_a_warning_in_pvc_check_but_not_in_status() -> None:
    """A first deployment waits for health before it records anything."""
    api = FakeApi()
    kube = t.cast(t.Any, api)
    health = evaluate_health(Observer(kube, "ns", "pc", PROFILES["contract"]).observe(), LIMITS)
    check = findings.evaluate_pvcs(StorageObserver(kube, "ns", "pc").observe(), LIMITS.min_free_percent)
    (unrecorded,) = [r.message for r in check.concerns if r.code == "claim_unknown"]
    assert mentions(unrecorded, 0)
    assert "claim_unknown" not in {r.code for r in (*health.reasons, *health.concerns, *check.reasons)}


def test_only_pvc_check_reports_unknown_free_space_for_an_unmounted_volume() -> None:
    """The health evaluation reports a member without a pod as ``pod_missing`` instead."""
    api = FakeApi()
    api.pods.clear()
    health, check = collect_reasons(api)
    assert get_pvc_codes(check) == {"free_space_unknown"} and mentions(check[0].message, "data-pc-0", "pod")
    assert get_pvc_codes(health) == set() and "pod_missing" in {r.code for r in health}


def test_pvc_from_a_custom_volume_claim_template_name_causes_no_finding() -> None:
    api, name = FakeApi(), "store-pc-0"
    api.statefulset["spec"]["volumeClaimTemplates"][0]["metadata"]["name"] = "store"
    api.pvc["metadata"]["name"] = api.usage["pvcRef"]["name"] = name
    api.pods[0]["spec"]["volumes"][0]["persistentVolumeClaim"]["claimName"] = name
    health, check = collect_reasons(api)
    assert not [r for r in (*health, *check) if r.pvc]


@pytest.mark.parametrize("ordinal, owner", [(2, "member 2"), (101, "the broker")])
def test_finding_about_a_missing_or_shared_pvc_names_the_member_or_broker_that_the_pvc_belongs_to(
    ordinal: int, owner: str
) -> None:
    assert owner in build_missing_pvc_finding("data", ordinal).message
    assert owner in build_shared_pvc_finding("data", ordinal, "other").message
