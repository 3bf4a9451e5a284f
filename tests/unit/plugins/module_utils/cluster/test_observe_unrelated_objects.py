# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unrelated objects in the namespace, and containers injected into member pods, do not affect health."""

from __future__ import annotations

import copy
import json
import time
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Health
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import HttpResponse
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given
from hypothesis import strategies as st

from ..contract import CONTRACT_SET, LABELS
from ..server.test_metrics import encode_reply
from .test_evaluation import LIMITS

Object = dict[str, t.Any]
NAME = "placement-center"
PROFILE = PROFILES["contract"]
RUNNING: Object = {"running": {"startedAt": "2026-01-01T00:00:00Z"}}


def build_pvc_volume(name: str, pvc_name: str) -> Object:
    return {"name": name, "persistentVolumeClaim": {"claimName": pvc_name}}


def build_member_pod(ordinal: int) -> Object:
    spec = copy.deepcopy(CONTRACT_SET["spec"]["template"]["spec"])
    spec["volumes"].append(build_pvc_volume("data", f"data-{NAME}-{ordinal}"))
    name = f"{NAME}-{ordinal}"
    return {
        "metadata": {"name": name, "uid": name, "labels": LABELS, "ownerReferences": [{"uid": "set"}]},
        "spec": {**spec, "nodeName": "node"},
        "status": {
            "phase": "Running",
            "conditions": [{"type": "Ready", "status": "True"}],
            "containerStatuses": [{"name": NAME, "state": RUNNING}],
        },
    }


def build_pvc(name: str) -> Object:
    request = {"resources": {"requests": {"storage": "20Gi"}}, "volumeName": f"pv-{name}"}
    return {
        "metadata": {"name": name, "uid": name, "resourceVersion": "1"},
        "spec": {"accessModes": ["ReadWriteOnce"], **request},
        "status": {"phase": "Bound", "capacity": {"storage": "20Gi"}},
    }


def build_pdb(name: str, selector: Object | None, allowed: int) -> Object:
    return {
        "metadata": {"name": name},
        "spec": {"selector": selector},
        "status": {"disruptionsAllowed": allowed},
    }


def build_endpoint_slice(service: str, *pods: str) -> Object:
    endpoints = [{"conditions": {"ready": True}, "targetRef": {"uid": pod}} for pod in pods]
    return {"metadata": {"labels": {"kubernetes.io/service-name": service}}, "endpoints": endpoints}


class FakeNamespaceApi:
    """A fake namespace with three healthy members. Tests add unrelated objects to it."""

    def __init__(self) -> None:
        self.request_count = 0
        meta = {**CONTRACT_SET["metadata"], "uid": "set", "annotations": {}}
        self.statefulset = {
            **copy.deepcopy(CONTRACT_SET),
            "metadata": meta,
            "status": {"observedGeneration": 1},
        }
        self.members = [build_member_pod(ordinal) for ordinal in range(3)]
        names = [pod["metadata"]["name"] for pod in self.members]
        self.pvc_names = [f"data-{name}" for name in names]
        self.objects: dict[str, list[Object]] = {
            "Pod": list(self.members),
            "PersistentVolumeClaim": [build_pvc(name) for name in self.pvc_names],
            "PodDisruptionBudget": [build_pdb(NAME, {"matchLabels": LABELS}, 1)],
            "EndpointSlice": [
                build_endpoint_slice(NAME, *names),
                build_endpoint_slice(f"{NAME}-headless", *names),
            ],
        }

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        node = {"status": {"conditions": [{"type": "Ready", "status": "True"}]}}
        return {"StatefulSet": self.statefulset, "Node": node}.get(kind)

    def now(self) -> float:
        return time.time()

    def list_objects(self, kind: str, _namespace: str = "", field_selector: str = "") -> ObjectList:
        return ObjectList(self.objects.get(kind, []), "1")

    def read_kubelet_stats(self, _node: str) -> Object:
        stats = {"capacityBytes": 100, "availableBytes": 50, "inodes": 100, "inodesFree": 50}
        stats["time"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())  # type: ignore[assignment]
        refs = [{"name": name, "namespace": "ns"} for name in self.pvc_names]
        return {"pods": [{"volume": [{**stats, "pvcRef": ref}]} for ref in refs]}

    def proxy(
        self, _namespace: str, pod: str, _port: int, path: str, *_body: t.Any, **_options: t.Any
    ) -> HttpResponse:
        if path == PROFILE.ready_path:
            return HttpResponse(200, {}, b'{"status": "ready"}')
        if path == PROFILE.alive_path:
            return HttpResponse(200, {}, b'{"status": "alive"}')
        raft_id = PROFILE.member_id(int(pod.rpartition("-")[2]))
        is_leader = raft_id == 1
        raft_metrics = {
            "id": raft_id,
            "state": "Leader" if is_leader else "Follower",
            "current_term": 3,
            "current_leader": 1,
            "last_log_index": 50,
            "last_applied": {"index": 50},
            "membership_config": {"membership": {"configs": [[1, 2, 3]], "nodes": {}}},
            "millis_since_quorum_ack": 4 if is_leader else None,
            "running_state": {"Ok": None},
        }
        return HttpResponse(
            200, {}, encode_reply(json.dumps(dict.fromkeys(PROFILE.raft_groups, raft_metrics)))
        )


def observe_health(api: FakeNamespaceApi) -> Health:
    return evaluate_health(Observer(t.cast(t.Any, api), "ns", NAME, PROFILE).observe(), LIMITS)


Neighbour = Callable[[FakeNamespaceApi], None]


def add_objects(kind: str, *objects: Object) -> Neighbour:
    """Return a change that lists unrelated objects before the cluster's own objects."""
    return lambda api: api.objects.update({kind: [*objects, *api.objects[kind]]})


def inject_container(part: str, status: str, **state: t.Any) -> Neighbour:
    """Return a change that injects a container before the server's, as an admission webhook would."""

    def inject(api: FakeNamespaceApi) -> None:
        for pod in api.members:
            container = {"name": "mesh-proxy", "image": "proxy:1", "volumeMounts": [{"name": "token"}]}
            pod["spec"][part] = [container, *pod["spec"].get(part, [])]
            container_status = {"name": "mesh-proxy", "state": state, "restartCount": 9}
            pod["status"][status] = [container_status, *pod["status"].get(status, [])]

    return inject


def add_log_volume(api: FakeNamespaceApi) -> None:
    """Give each member a second PVC for its logs."""
    api.statefulset["spec"]["volumeClaimTemplates"].insert(0, {"metadata": {"name": "logs"}, "spec": {}})
    for pod in api.members:
        pod["spec"]["volumes"].insert(0, build_pvc_volume("logs", f"logs-{pod['metadata']['name']}"))


def build_unrelated_pod(name: str, phase: str = "Running", *pvc_names: str, **meta: t.Any) -> Object:
    volumes = [build_pvc_volume(name, name) for name in pvc_names]
    return {
        "metadata": {"name": name, "uid": name, **meta},
        "spec": {"containers": [{"name": "x", "image": "x:1"}], "volumes": volumes},
        "status": {"phase": phase},
    }


def build_read_only_pod(pvc_name: str) -> Object:
    pod = build_unrelated_pod("k8up", "Running", pvc_name)
    pod["spec"]["containers"][0]["volumeMounts"] = [{"name": pvc_name, "readOnly": True}]
    return pod


NEIGHBOURS: dict[str, Neighbour] = {
    "an unrelated Service": add_objects("EndpointSlice", build_endpoint_slice("web", "web-1")),
    "a Service without endpoints": add_objects("EndpointSlice", build_endpoint_slice("web")),
    "a Service for a single member": add_objects(
        "EndpointSlice", build_endpoint_slice("pc-leader", f"{NAME}-0")
    ),
    "a service for the members of one zone": add_objects(
        "EndpointSlice", build_endpoint_slice("pc-zone-a", f"{NAME}-0", f"{NAME}-1")
    ),
    "an unrelated PDB that is exhausted": add_objects(
        "PodDisruptionBudget", build_pdb("web", {"matchLabels": {"app": "web"}}, 0)
    ),
    "a PDB that selects no pod": add_objects("PodDisruptionBudget", build_pdb("none", None, 1)),
    "a sidecar": inject_container("containers", "containerStatuses", **RUNNING),
    "a sidecar that has ended": inject_container(
        "containers", "containerStatuses", terminated={"exitCode": 0, "reason": "Completed"}
    ),
    "an init container": inject_container(
        "initContainers", "initContainerStatuses", terminated={"exitCode": 0, "reason": "Completed"}
    ),
    "an init container that keeps running": inject_container(
        "initContainers", "initContainerStatuses", **RUNNING
    ),
    "unrelated PVCs": add_objects("PersistentVolumeClaim", build_pvc("data"), build_pvc(f"data-my-{NAME}-0")),
    "an unrelated PVC that is lost": add_objects(
        "PersistentVolumeClaim", {**build_pvc("old"), "status": {"phase": "Lost"}}
    ),
    "another volume of each member": add_log_volume,
    "an unrelated pod": add_objects("Pod", build_unrelated_pod("web-1", "Running", "web")),
    "a pod that fails": add_objects("Pod", build_unrelated_pod("web-2", "Failed")),
    "a pod that had a member's volume": add_objects(
        "Pod", build_unrelated_pod("copy", "Succeeded", f"data-{NAME}-0")
    ),
    "a pod that backs a member's volume up": add_objects("Pod", build_read_only_pod(f"data-{NAME}-0")),
    "a pod with the members' labels": add_objects("Pod", build_unrelated_pod("debug", labels=LABELS)),
    "a pod of another StatefulSet, named like a member": add_objects(
        "Pod", build_unrelated_pod(f"{NAME}-7", ownerReferences=[{"uid": "other"}])
    ),
}


@pytest.mark.parametrize("neighbour", NEIGHBOURS.values(), ids=NEIGHBOURS.keys())
def test_unrelated_object_in_the_namespace_or_an_injected_sidecar_does_not_change_cluster_health(
    neighbour: Neighbour,
) -> None:
    baseline = observe_health(FakeNamespaceApi())
    assert baseline.healthy and all(member.is_safe for member in baseline.restart_safety), baseline.reasons
    api = FakeNamespaceApi()
    neighbour(api)
    assert observe_health(api) == baseline


@given(st.lists(st.sampled_from(sorted(NEIGHBOURS)), max_size=5, unique=True))
def test_several_unrelated_objects_in_the_namespace_together_do_not_change_cluster_health(
    names: list[str],
) -> None:
    api = FakeNamespaceApi()
    for name in names:
        NEIGHBOURS[name](api)
    assert observe_health(api) == observe_health(FakeNamespaceApi())
