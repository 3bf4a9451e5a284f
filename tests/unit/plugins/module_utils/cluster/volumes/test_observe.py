# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading PVCs and their storage from Kubernetes. Each failed read is recorded in the observation."""

from __future__ import annotations

import time
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Forbidden,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import views
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import PvcMount, Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    findings,
    observe,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    PersistentVolumeView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.event_messages import (
    format_relevant_event,
)

Object = dict[str, t.Any]
STATEFULSET: Object = {
    "metadata": {"name": "pc", "uid": "set"},
    "spec": {
        "replicas": 2,
        "ordinals": {"start": 1},
        "selector": {"matchLabels": {"app": "pc"}},
        "template": {"spec": {"containers": [{"volumeMounts": [{"name": "data"}]}]}},
        "persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete", "whenScaled": "Retain"},
        "volumeClaimTemplates": [
            {
                "metadata": {"name": "data"},
                "spec": {
                    "accessModes": ["ReadWriteOnce"],
                    "storageClassName": "ssd",
                    "resources": {"requests": {"storage": "1Gi"}},
                },
            }
        ],
    },
}


def build_pod(name: str, pvc_name: str, **other: t.Any) -> Object:
    owners = [{"uid": "set"}] if other.get("owned", True) else []
    return {
        "metadata": {"name": name, "uid": f"uid-{name}", "ownerReferences": owners},
        "spec": {
            "nodeName": "node",
            "volumes": [
                {"name": "data", "persistentVolumeClaim": {"claimName": pvc_name}},
                {"name": "x", "emptyDir": {}},
            ],
        },
        "status": {"phase": other.get("phase", "Running")},
    }


def build_pvc(name: str, **status: t.Any) -> Object:
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": "ssd",
        "resources": {"requests": {"storage": "1Gi"}},
        "volumeName": f"pv-{name}",
    }
    return {
        "metadata": {"name": name, "uid": f"uid-{name}"},
        "spec": spec,
        "status": {"phase": "Bound", "capacity": {"storage": "1Gi"}, **status},
    }


class FakeApi:
    """A fake API client. ``errors`` maps a kind to the exception that reading the kind raises."""

    def __init__(self, **errors: Exception) -> None:
        self.request_count, self.errors = 0, errors
        self.lists: dict[str, list[Object]] = {
            "Pod": [build_pod("pc-1", "data-pc-1"), build_pod("pc-2", "data-pc-2")],
            "PersistentVolumeClaim": [
                build_pvc("data-pc-1"),
                build_pvc("data-pc-2"),
                build_pvc("data-pc-0"),
                build_pvc("data-other-1"),
            ],
            "VolumeSnapshotClass": [{"driver": "ebs.csi.aws.com"}],
            "Event": [],
        }

    def _record_request(self, kind: str) -> None:
        self.request_count += 1
        if kind in self.errors:
            raise self.errors[kind]

    def get(self, kind: str, name: str, namespace: str = "") -> Object | None:
        self._record_request(kind)
        volume = {
            "metadata": {"name": name},
            "spec": {"persistentVolumeReclaimPolicy": "Retain", "claimRef": {"uid": f"uid-{name[3:]}"}},
            "status": {"phase": "Bound"},
        }
        volume["spec"]["awsElasticBlockStore"] = {}
        return {
            "StatefulSet": STATEFULSET,
            "PersistentVolume": volume,
            "StorageClass": {"provisioner": "kubernetes.io/aws-ebs", "allowVolumeExpansion": True},
        }[kind]

    def now(self) -> float:
        return time.time()

    def list_objects(self, kind: str, namespace: str = "", field_selector: str = "") -> ObjectList:
        self._record_request(kind)
        return ObjectList(self.lists[kind], "7")

    def read_kubelet_stats(self, node: str) -> Object:
        self._record_request("stats")
        stats = {"capacityBytes": 100, "availableBytes": 50, "inodes": 10, "inodesFree": 5}
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        return {
            "pods": [
                {
                    "volume": [
                        {**stats, "time": now, "pvcRef": {"name": f"data-pc-{o}", "namespace": "ns"}}
                        for o in (1, 2)
                    ]
                }
            ]
        }


def observe_storage(**errors: Exception) -> t.Any:
    return observe.StorageObserver(t.cast(t.Any, FakeApi(**errors)), "ns", "pc").observe()


def test_storage_observation_reads_each_object_once() -> None:
    observed = observe_storage()
    assert findings.evaluate_pvcs(observed, 10).reasons == ()
    assert sorted(observed.pvcs) == [
        "data-pc-0",
        "data-pc-1",
        "data-pc-2",
    ] and observed.sts.deletes_pvcs_when == ("deleted",)
    assert observed.volumes["pv-data-pc-1"] == PersistentVolumeView(
        "Bound", "Retain", "ebs.csi.aws.com", "uid-data-pc-1"
    )
    assert observed.request_count == 4 + 3 + 1 + 1  # StatefulSet and 3 lists; PVs; StorageClass; node


def test_failed_read_of_any_storage_kind_fails_the_pvc_check_with_its_error() -> None:
    failures: list[tuple[str, Exception, str]] = [
        ("Pod", Forbidden("no pods"), "forbidden"),
        ("PersistentVolume", Unreachable("cut"), "unreachable"),
        ("StorageClass", Forbidden("no classes"), "forbidden"),
        ("VolumeSnapshotClass", Forbidden("no snapshot classes"), "forbidden"),
        ("stats", Forbidden("no stats"), "free_space_unknown"),
    ]
    for kind, error, code in failures:
        evaluated = findings.evaluate_pvcs(observe_storage(**{kind: error}), 10)
        assert code in {r.code for r in evaluated.reasons}, kind
        assert any(str(error) in r.message for r in evaluated.reasons), kind


def test_storage_observer_reads_kubernetes_events_for_a_resizing_pvc_but_not_for_settled_pvcs() -> None:
    api = FakeApi(Event=Forbidden("no events"))
    storage = observe.StorageObserver(t.cast(t.Any, api), "ns", "pc")
    assert storage.observe().read_failures == ()
    api.lists["PersistentVolumeClaim"][0] = build_pvc(
        "data-pc-1", conditions=[{"type": "Resizing", "status": "True"}]
    )
    assert storage.observe().read_failures == (Reason("forbidden", "no events"),)


def test_pod_that_mounts_a_pvc_counts_as_a_member_only_if_its_owner_and_name_match_the_statefulset() -> None:
    pods = [
        build_pod("pc-1", "a"),
        build_pod("pc-2", "a", owned=False),
        build_pod("job", "a", phase="Succeeded"),
        build_pod("pc-x", "b"),
    ]
    assert views.find_pvc_mounts(pods, STATEFULSET) == {
        "a": (PvcMount("pc-1", "node", 1), PvcMount("pc-2", "node", None)),
        "b": (PvcMount("pc-x", "node", None),),
    }


def test_latest_warning_event_is_preferred_to_a_later_normal_event() -> None:
    def build_event(kind: str, reason: str, timestamp: str, uid: str = "u") -> Object:
        return {
            "involvedObject": {"uid": uid},
            "type": kind,
            "reason": reason,
            "message": "words",
            "lastTimestamp": timestamp,
        }

    events = [
        build_event("Warning", "Old", "2026-01-01"),
        build_event("Warning", "ProvisioningFailed", "2026-01-02"),
        build_event("Normal", "ExternalProvisioning", "2026-01-03"),
    ]
    assert format_relevant_event(events, "u") == "ProvisioningFailed: words"
    assert format_relevant_event(events[2:], "u") == "ExternalProvisioning: words"
    assert format_relevant_event(events, "other") == ""
