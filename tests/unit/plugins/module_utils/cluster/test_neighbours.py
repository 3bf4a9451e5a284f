# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What others keep in the same namespace, or put into our pods, changes no verdict."""

from __future__ import annotations

import copy
import json
import time
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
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
from ..server.test_metrics import frame
from .test_evaluation import LIMITS

Object = dict[str, t.Any]
NAME = "placement-center"
PROFILE = PROFILES["contract"]
RUNNING: Object = {"running": {"startedAt": "2026-01-01T00:00:00Z"}}


def claim_volume(name: str, claim: str) -> Object:
    return {"name": name, "persistentVolumeClaim": {"claimName": claim}}


def member_pod(ordinal: int) -> Object:
    spec = copy.deepcopy(CONTRACT_SET["spec"]["template"]["spec"])
    spec["volumes"].append(claim_volume("data", f"data-{NAME}-{ordinal}"))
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


def claim(name: str) -> Object:
    request = {"resources": {"requests": {"storage": "20Gi"}}, "volumeName": f"pv-{name}"}
    return {
        "metadata": {"name": name, "uid": name, "resourceVersion": "1"},
        "spec": {"accessModes": ["ReadWriteOnce"], **request},
        "status": {"phase": "Bound", "capacity": {"storage": "20Gi"}},
    }


def budget(name: str, selector: Object | None, allowed: int) -> Object:
    return {
        "metadata": {"name": name},
        "spec": {"selector": selector},
        "status": {"disruptionsAllowed": allowed},
    }


def slice_of(service: str, *pods: str) -> Object:
    endpoints = [{"conditions": {"ready": True}, "targetRef": {"uid": pod}} for pod in pods]
    return {"metadata": {"labels": {"kubernetes.io/service-name": service}}, "endpoints": endpoints}


class Api:
    """A namespace with three members that are well, into which others can put things."""

    def __init__(self) -> None:
        self.request_count = 0
        meta = {**CONTRACT_SET["metadata"], "uid": "set", "annotations": {}}
        self.set = {**copy.deepcopy(CONTRACT_SET), "metadata": meta, "status": {"observedGeneration": 1}}
        self.members = [member_pod(ordinal) for ordinal in range(3)]
        names = [pod["metadata"]["name"] for pod in self.members]
        self.claims = [f"data-{name}" for name in names]
        self.found: dict[str, list[Object]] = {
            "Pod": list(self.members),
            "PersistentVolumeClaim": [claim(name) for name in self.claims],
            "PodDisruptionBudget": [budget(NAME, {"matchLabels": LABELS}, 1)],
            "EndpointSlice": [slice_of(NAME, *names), slice_of(f"{NAME}-headless", *names)],
        }

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        node = {"status": {"conditions": [{"type": "Ready", "status": "True"}]}}
        return {"StatefulSet": self.set, "Node": node}.get(kind)

    def now(self) -> float:
        return time.time()

    def list_objects(self, kind: str, _namespace: str = "", field_selector: str = "") -> ObjectList:
        return ObjectList(self.found.get(kind, []), "1")

    def read_kubelet_stats(self, _node: str) -> Object:
        figures = {"capacityBytes": 100, "availableBytes": 50, "inodes": 100, "inodesFree": 50}
        figures["time"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())  # type: ignore[assignment]
        refs = [{"name": name, "namespace": "ns"} for name in self.claims]
        return {"pods": [{"volume": [{**figures, "pvcRef": ref}]} for ref in refs]}

    def proxy(
        self, _namespace: str, pod: str, _port: int, path: str, *_body: t.Any, **_how: t.Any
    ) -> HttpResponse:
        if path == PROFILE.ready_path:
            return HttpResponse(200, {}, b'{"status": "ready"}')
        if path == PROFILE.alive_path:
            return HttpResponse(200, {}, b'{"status": "alive"}')
        own = PROFILE.member_id(int(pod.rpartition("-")[2]))
        lead = own == 1
        said = {
            "id": own,
            "state": "Leader" if lead else "Follower",
            "current_term": 3,
            "current_leader": 1,
            "last_log_index": 50,
            "last_applied": {"index": 50},
            "membership_config": {"membership": {"configs": [[1, 2, 3]], "nodes": {}}},
            "millis_since_quorum_ack": 4 if lead else None,
            "running_state": {"Ok": None},
        }
        return HttpResponse(200, {}, frame(json.dumps(dict.fromkeys(PROFILE.raft_groups, said))))


def look(api: Api) -> Health:
    return evaluate_health(Observer(t.cast(t.Any, api), "ns", NAME, PROFILE).observe(), LIMITS)


Neighbour = t.Callable[[Api], None]


def beside(kind: str, *objects: Object) -> Neighbour:
    """Others' objects, listed before ours."""
    return lambda api: api.found.update({kind: [*objects, *api.found[kind]]})


def in_every_pod(part: str, status: str, **state: t.Any) -> Neighbour:
    """A container that an admission puts before the member's."""

    def put(api: Api) -> None:
        for pod in api.members:
            one = {"name": "mesh-proxy", "image": "proxy:1", "volumeMounts": [{"name": "token"}]}
            pod["spec"][part] = [one, *pod["spec"].get(part, [])]
            told = {"name": "mesh-proxy", "state": state, "restartCount": 9}
            pod["status"][status] = [told, *pod["status"].get(status, [])]

    return put


def another_volume(api: Api) -> None:
    """Members write logs to a claim of their own."""
    api.set["spec"]["volumeClaimTemplates"].insert(0, {"metadata": {"name": "logs"}, "spec": {}})
    for pod in api.members:
        pod["spec"]["volumes"].insert(0, claim_volume("logs", f"logs-{pod['metadata']['name']}"))


def stranger(name: str, phase: str = "Running", *claims: str, **meta: t.Any) -> Object:
    volumes = [claim_volume(name, name) for name in claims]
    return {
        "metadata": {"name": name, "uid": name, **meta},
        "spec": {"containers": [{"name": "x", "image": "x:1"}], "volumes": volumes},
        "status": {"phase": phase},
    }


def reader(claim: str) -> Object:
    pod = stranger("k8up", "Running", claim)
    pod["spec"]["containers"][0]["volumeMounts"] = [{"name": claim, "readOnly": True}]
    return pod


NEIGHBOURS: dict[str, Neighbour] = {
    "a service of others": beside("EndpointSlice", slice_of("web", "web-1")),
    "a service without anybody": beside("EndpointSlice", slice_of("web")),
    "a service for one member alone": beside("EndpointSlice", slice_of("pc-leader", f"{NAME}-0")),
    "a service for the members of one zone": beside(
        "EndpointSlice", slice_of("pc-zone-a", f"{NAME}-0", f"{NAME}-1")
    ),
    "a budget of others that is spent": beside(
        "PodDisruptionBudget", budget("web", {"matchLabels": {"app": "web"}}, 0)
    ),
    "a budget that covers nobody": beside("PodDisruptionBudget", budget("none", None, 1)),
    "a sidecar": in_every_pod("containers", "containerStatuses", **RUNNING),
    "a sidecar that has ended": in_every_pod(
        "containers", "containerStatuses", terminated={"exitCode": 0, "reason": "Completed"}
    ),
    "an init container": in_every_pod(
        "initContainers", "initContainerStatuses", terminated={"exitCode": 0, "reason": "Completed"}
    ),
    "an init container that runs on": in_every_pod("initContainers", "initContainerStatuses", **RUNNING),
    "claims of others": beside("PersistentVolumeClaim", claim("data"), claim(f"data-my-{NAME}-0")),
    "a claim that is lost": beside("PersistentVolumeClaim", {**claim("old"), "status": {"phase": "Lost"}}),
    "another volume of each member": another_volume,
    "a pod of others": beside("Pod", stranger("web-1", "Running", "web")),
    "a pod that fails": beside("Pod", stranger("web-2", "Failed")),
    "a pod that had a member's volume": beside("Pod", stranger("copy", "Succeeded", f"data-{NAME}-0")),
    "a pod that backs a member's volume up": beside("Pod", reader(f"data-{NAME}-0")),
    "a pod with the members' labels": beside("Pod", stranger("debug", labels=LABELS)),
    "a pod of another set with a name like ours": beside(
        "Pod", stranger(f"{NAME}-7", ownerReferences=[{"uid": "other"}])
    ),
}


@pytest.mark.parametrize("neighbour", NEIGHBOURS.values(), ids=NEIGHBOURS.keys())
def test_a_neighbour_changes_no_verdict(neighbour: Neighbour) -> None:
    alone = look(Api())
    assert alone.healthy and all(member.is_safe for member in alone.restart_safety), alone.reasons
    api = Api()
    neighbour(api)
    assert look(api) == alone


@given(st.lists(st.sampled_from(sorted(NEIGHBOURS)), max_size=5, unique=True))
def test_nor_do_several(names: list[str]) -> None:
    api = Api()
    for name in names:
        NEIGHBOURS[name](api)
    assert look(api) == look(Api())
