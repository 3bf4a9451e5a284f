# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Roles for replacing a member by cloning grant every permission that cloning uses, and no more."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.scheduling import (
    OUT_OF_SERVICE_TAINT,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import DataMoverConfig
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.snapshot_clone import (
    VolumeCopier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs, table
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Target
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    ReplaceState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_HELD,
    ReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..operations.replace.test_seed import build_world
from ..operations.replace.test_simulation import LIMITS

Object = dict[str, t.Any]
Permission = tuple[str, str]  # verb, resource
DRIVER = {"csi": {"driver": "ebs"}, "persistentVolumeReclaimPolicy": "Delete"}


class RecordingKube:
    """A fake API server whose controllers act immediately. It records the permissions that are used."""

    def __init__(self, *objects: Object) -> None:
        self.live = {(each["kind"], each["metadata"]["name"]): each for each in objects}
        self.used_permissions: set[Permission] = set()

    def record_use(self, verb: str, kind: str, subresource: str = "") -> None:
        self.used_permissions.add((verb, rest.API_RESOURCE_BY_KIND[kind][1] + subresource))

    def list_rules(self, _namespace: str) -> list[Object]:
        return [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]}]

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        self.record_use("get", kind)
        return self.live.get((kind, name))

    def exists(self, kind: str, name: str, _namespace: str) -> bool:
        return bool(self.get(kind, name))

    def list_objects(self, kind: str, _namespace: str = "", *_selectors: str) -> ObjectList:
        self.record_use("list", kind)
        return ObjectList([each for (other, _name), each in self.live.items() if other == kind], "1")

    def wait_for_change(self, kind: str, *_args: t.Any) -> None:
        self.record_use("watch", kind)

    def read_pod_log(self, *_log_args: t.Any) -> str:
        self.record_use("get", "Pod", "/log")
        return ""

    def merge_patch(
        self, kind: str, _namespace: str, name: str, patch: Object, _dry_run: bool = False
    ) -> Object:
        self.record_use("patch", kind)
        live = self.live[kind, name]
        live["spec"] |= patch.get("spec", {})
        return live

    def apply(self, obj: Object, dry_run: bool = False, **_options: t.Any) -> Object:
        self.record_use("patch", obj["kind"])
        return self.create(obj, dry_run)

    def delete(self, obj: Object, _dry_run: bool = False) -> None:
        self.record_use("delete", obj["kind"])
        self.live.pop((obj["kind"], obj["metadata"]["name"]), None)

    def create(self, obj: Object, dry_run: bool = False) -> Object:
        kind, name = obj["kind"], obj["metadata"]["name"]
        self.record_use("create", kind)
        created = {**obj, "metadata": {**obj["metadata"], "uid": f"u-{name}", "resourceVersion": "1"}}
        if dry_run:
            return created
        self.live[kind, name] = created
        reference = {"namespace": "n", "name": name, "uid": f"u-{name}"}
        meta = {"name": f"of-{name}", "resourceVersion": "1"}
        if kind == "VolumeSnapshot":
            created["status"] = {"readyToUse": True, "boundVolumeSnapshotContentName": f"of-{name}"}
            spec = {"volumeSnapshotRef": reference, "driver": "ebs"}
            self.live["VolumeSnapshotContent", f"of-{name}"] = {"metadata": meta, "spec": spec}
        elif kind == "PersistentVolumeClaim":
            created["status"] = {"phase": "Bound"}
            created["spec"]["volumeName"] = f"of-{name}"
            spec = {**DRIVER, "claimRef": reference}
            self.live["PersistentVolume", f"of-{name}"] = {"metadata": meta, "spec": spec}
        elif kind == "Pod":
            running = {"name": "placement-center", "state": {"running": {}}}
            created["status"] = {"phase": "Running", "containerStatuses": [running]}
        return created


def build_volume_copier() -> tuple[RecordingKube, VolumeCopier, ReplaceState]:
    """Return a fake API server with a cluster, a VolumeCopier for that cluster, and the cluster's state."""
    observation = build_world().observe()
    state = ReplaceState(observation, evaluation.evaluate_health(observation, LIMITS), None)
    volumes = [m.pvc.volume for m in observation.members if m.pvc]
    template = {"metadata": {}, "spec": {"containers": [{"name": "placement-center", "image": "pc:1"}]}}
    pvc_templates = [{"metadata": {"name": "data"}, "spec": {"resources": {"requests": {"storage": "1Gi"}}}}]
    meta = {"name": "pc", "namespace": "n", "uid": "s", "resourceVersion": "1"}
    kube = RecordingKube(
        {
            "kind": "StatefulSet",
            "metadata": meta,
            "spec": {"selector": {}, "template": template, "volumeClaimTemplates": pvc_templates},
        },
        *({"kind": "PersistentVolume", "metadata": {"name": name}, "spec": DRIVER} for name in volumes),
        {"kind": "VolumeSnapshotClass", "metadata": {"name": "fast"}, "driver": "ebs"},
    )
    observer = SimpleNamespace(
        kube=kube,
        namespace="n",
        name="pc",
        profile=PROFILES["v0_4"],
        read_raft_status=lambda _pod: (observation.members[2].raft, ProbeResult(True)),
    )
    mover = DataMoverConfig("n", {}, {}, {})
    copier = VolumeCopier(t.cast(t.Any, kube), t.cast(t.Any, observer), "", print, Waiter(1.0), mover)
    return kube, copier, state


def test_volume_clone_uses_only_permissions_that_are_checked_first() -> None:
    kube, copier, state = build_volume_copier()
    members = state.observation.members
    record = ReplacementRecord(1, "c", (), PHASE_HELD, by_copy=True)

    assert copier.dry_run(state, members[1]) == []
    seed = copier.clone_running_member(members[2], state, record)
    copier.reserve_volume_for_pvc(seed.volume, "data-pc-1")
    assert kube.live["PersistentVolume", seed.volume]["spec"]["claimRef"]["name"] == "data-pc-1"
    copier.delete_unused_clone(seed.volume, "data-pc-1")

    checked = [
        *(need for need in needs.for_operation(ModuleOptions.from_params({})) if need.is_certain),
        table.CLONE_VOLUMES,
    ]
    permissions = [
        each for need in checked for rule in need.rules for each in rule.list_permissions(Target("n", "pc"))
    ]
    assert kube.used_permissions <= {(each.verb, each.resource) for each in permissions}


UNREACHABLE_NODE_CONDITIONS = [{"type": "Ready", "status": "Unknown"}]
# the node of the member that would be stopped, and the expected reason codes
NODES: list[tuple[str, Object, list[str]]] = [
    ("the node is Ready", {"status": {"conditions": [{"type": "Ready", "status": "True"}]}, "spec": {}}, []),
    (
        "the node is unreachable",
        {"status": {"conditions": UNREACHABLE_NODE_CONDITIONS}, "spec": {}},
        ["node_not_ready"],
    ),
    (
        "the node has the out-of-service taint",
        {
            "status": {"conditions": UNREACHABLE_NODE_CONDITIONS},
            "spec": {"taints": [{"key": OUT_OF_SERVICE_TAINT}]},
        },
        [],
    ),
]


@pytest.mark.parametrize("node, reasons", [c[1:] for c in NODES], ids=[c[0] for c in NODES])
def test_volume_clone_refuses_to_stop_a_member_on_an_unreachable_node_unless_out_of_service(
    node: Object, reasons: list[str]
) -> None:
    kube, copier, state = build_volume_copier()
    member = state.observation.members[1]
    assert member.pod is not None
    kube.live["Node", member.pod.node] = node
    assert [error.reason for error in copier.dry_run(state, member)] == reasons
