# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Roles for a replacement by a copy grant all that one asks for, and nothing beyond it."""

from __future__ import annotations

import pathlib
import typing as t
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import evaluation, names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import PHASE_HELD
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.scheduling import (
    OUT_OF_SERVICE_TAINT,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import DataMoverConfig
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.snapshot_clone import (
    VolumeCopier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import ReplaceState
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from ..replace.test_seed import build_world
from ..replace.test_simulation import LIMITS

Object = dict[str, t.Any]
Right = tuple[str, str]  # verb, resource
ROLES = pathlib.Path(__file__).parents[5] / "docs/permissions"
DRIVER = {"csi": {"driver": "ebs"}, "persistentVolumeReclaimPolicy": "Delete"}


class Recorded:
    """An API server whose controllers do their part at once; it notes which rights are used."""

    def __init__(self, *there: Object) -> None:
        self.live = {(each["kind"], each["metadata"]["name"]): each for each in there}
        self.used: set[Right] = set()

    def uses(self, verb: str, kind: str, part: str = "") -> None:
        self.used.add((verb, rest.API_RESOURCE_BY_KIND[kind][1] + part))

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        self.uses("get", kind)
        return self.live.get((kind, name))

    def exists(self, kind: str, name: str, _namespace: str) -> bool:
        return bool(self.get(kind, name))

    def list_objects(self, kind: str, _namespace: str = "", _selector: str = "") -> ObjectList:
        self.uses("list", kind)
        return ObjectList([each for (other, _name), each in self.live.items() if other == kind], "1")

    def wait_for_change(self, kind: str, *_when: t.Any) -> None:
        self.uses("watch", kind)

    def read_pod_log(self, *_what: t.Any) -> str:
        self.uses("get", "Pod", "/log")
        return ""

    def merge_patch(
        self, kind: str, _namespace: str, name: str, patch: Object, _dry_run: bool = False
    ) -> Object:
        self.uses("patch", kind)
        live = self.live[kind, name]
        live["spec"] |= patch.get("spec", {})
        return live

    def apply(self, obj: Object, dry_run: bool = False, **_how: t.Any) -> Object:
        self.uses("patch", obj["kind"])
        return self.create(obj, dry_run)

    def delete(self, obj: Object, _dry_run: bool = False) -> None:
        self.uses("delete", obj["kind"])
        self.live.pop((obj["kind"], obj["metadata"]["name"]), None)

    def create(self, obj: Object, dry_run: bool = False) -> Object:
        kind, name = obj["kind"], obj["metadata"]["name"]
        self.uses("create", kind)
        made = {**obj, "metadata": {**obj["metadata"], "uid": f"u-{name}", "resourceVersion": "1"}}
        if dry_run:
            return made
        self.live[kind, name] = made
        reference = {"namespace": "n", "name": name, "uid": f"u-{name}"}
        meta = {"name": f"of-{name}", "resourceVersion": "1"}
        if kind == "VolumeSnapshot":
            made["status"] = {"readyToUse": True, "boundVolumeSnapshotContentName": f"of-{name}"}
            spec = {"volumeSnapshotRef": reference, "driver": "ebs"}
            self.live["VolumeSnapshotContent", f"of-{name}"] = {"metadata": meta, "spec": spec}
        elif kind == "PersistentVolumeClaim":
            made["status"] = {"phase": "Bound"}
            made["spec"]["volumeName"] = f"of-{name}"
            spec = {**DRIVER, "claimRef": reference}
            self.live["PersistentVolume", f"of-{name}"] = {"metadata": meta, "spec": spec}
        elif kind == "Pod":
            running = {"name": "placement-center", "state": {"running": {}}}
            made["status"] = {"phase": "Running", "containerStatuses": [running]}
        return made


def granted(file: str, *roles: str) -> set[Right]:
    """What the roles of a file grant; all of them where none is named."""
    found = yaml.safe_load((ROLES / f"{file}.yml").read_text())["items"]
    rules = [
        rule for role in found if not roles or role["metadata"]["name"] in roles for rule in role["rules"]
    ]
    return {(verb, resource) for rule in rules for resource in rule["resources"] for verb in rule["verbs"]}


def copying() -> tuple[Recorded, VolumeCopier, ReplaceState]:
    """An API server with a cluster, who copies its volumes, and a look at it."""
    seen = build_world().look()
    look = ReplaceState(seen, evaluation.evaluate_health(seen, LIMITS), None)
    volumes = [m.pvc.volume for m in seen.members if m.pvc]
    template = {"metadata": {}, "spec": {"containers": [{"name": "placement-center", "image": "pc:1"}]}}
    claims = [{"metadata": {"name": "data"}, "spec": {"resources": {"requests": {"storage": "1Gi"}}}}]
    meta = {"name": "pc", "namespace": "n", "uid": "s", "resourceVersion": "1"}
    kube = Recorded(
        {
            "kind": "StatefulSet",
            "metadata": meta,
            "spec": {"selector": {}, "template": template, "volumeClaimTemplates": claims},
        },
        *({"kind": "PersistentVolume", "metadata": {"name": name}, "spec": DRIVER} for name in volumes),
        {"kind": "VolumeSnapshotClass", "metadata": {"name": "fast"}, "driver": "ebs"},
    )
    observer = SimpleNamespace(
        kube=kube,
        namespace="n",
        name="pc",
        profile=PROFILES["v0_4"],
        read_raft_status=lambda _pod: (seen.members[2].raft, ProbeResult(True)),
    )
    mover = DataMoverConfig("n", {}, {}, {})
    copier = VolumeCopier(t.cast(t.Any, kube), t.cast(t.Any, observer), "", print, Waiter(1.0), mover)
    return kube, copier, look


def test_a_copy_uses_what_its_roles_grant_and_all_of_it() -> None:
    kube, copier, look = copying()
    members = look.observation.members
    note = names.ReplacementRecord(1, "c", (), PHASE_HELD, by_copy=True)

    assert copier.dry_run(look, members[1]) == []
    seed = copier.clone_running_member(members[2], look, note)
    copier.reserve_volume_for_pvc(seed.volume, "data-pc-1")
    assert kube.live["PersistentVolume", seed.volume]["spec"]["claimRef"]["name"] == "data-pc-1"
    copier.delete_unused_clone(seed.volume, "data-pc-1")

    copy = granted("replace_member", "placement-center-replace-member-copy")
    before = granted("observe") | granted("replace_member", "placement-center-replace-member")
    assert kube.used <= before | copy
    waits = {("watch", "volumesnapshots"), ("watch", "persistentvolumeclaims"), ("get", "pods/log")}
    assert copy - before <= kube.used | waits, "more is granted than is used"


AWAY = [{"type": "Ready", "status": "Unknown"}]
# the node of the member that is to be stopped
NODES: list[tuple[str, Object, list[str]]] = [
    ("it is Ready", {"status": {"conditions": [{"type": "Ready", "status": "True"}]}, "spec": {}}, []),
    ("nobody reaches it", {"status": {"conditions": AWAY}, "spec": {}}, ["node_not_ready"]),
    (
        "a person says that nothing runs there",
        {"status": {"conditions": AWAY}, "spec": {"taints": [{"key": OUT_OF_SERVICE_TAINT}]}},
        [],
    ),
]


@pytest.mark.parametrize("node, reasons", [c[1:] for c in NODES], ids=[c[0] for c in NODES])
def test_nobody_is_stopped_whose_end_nobody_would_see(node: Object, reasons: list[str]) -> None:
    kube, copier, look = copying()
    m = look.observation.members[1]
    assert m.pod is not None
    kube.live["Node", m.pod.node] = node
    assert [refused.reason for refused in copier.dry_run(look, m)] == reasons
