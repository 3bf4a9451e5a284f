# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster is taken down by nobody else's side, and closed to strangers until its last pod has gone."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import destroy
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.destroy_run import (
    destroy_cluster,
)

from tests.messages import mentions

Object = dict[str, t.Any]


class Cluster:
    """A set with one pod, its policy, and perhaps a restore; it notes what is done to it."""

    def __init__(self, restore: str = "") -> None:
        self.live = {
            ("StatefulSet", "pc"): {"metadata": {"name": "pc", "uid": "s"}, "spec": {}},
            ("NetworkPolicy", "pc"): {"metadata": {"name": "pc", "uid": "n"}},
        }
        if restore:
            note = {"metadata": {"name": "pc-restore", "uid": "r"}, "data": {"backup": restore, "ended": ""}}
            self.live[("ConfigMap", "pc-restore")] = note
        self.done: list[str] = []

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        return self.live.get((kind, name))

    def list_objects(self, kind: str, _namespace: str = "", selector: str = "", **_how: str) -> ObjectList:
        if kind != "Pod" or names.ROLE_LABEL in selector:  # the member's pod has no such label
            return ObjectList([], "1")
        self.done.append("look at pods")
        meta = {"name": "pc-0", "uid": "p", "ownerReferences": [{"uid": "s"}]}
        pod = {"metadata": meta, "spec": {"containers": [{"name": "placement-center", "image": "a:1"}]}}
        return ObjectList([pod] if ("StatefulSet", "pc") in self.live else [], "1")

    def create(self, obj: Object) -> Object:
        self.done.append(f"create {obj['kind']}")
        return {**obj, "metadata": {**obj["metadata"], "resourceVersion": "1"}}

    def merge_patch(self, kind: str, *_what: t.Any) -> Object:
        self.done.append(f"patch {kind}")
        return {"metadata": {"resourceVersion": "2"}}

    def delete(self, obj: Object, dry_run: bool = False) -> None:
        self.done.append(f"{'try' if dry_run else 'delete'} {obj['kind']}")
        if not dry_run:
            del self.live[(obj["kind"], obj["metadata"]["name"])]


def destroyed(cluster: Cluster, check_mode: bool = False) -> Object:
    params = {"confirm": "pc", "name": "pc", "namespace": "n", "delete_claims": False, "wait_timeout": 5}
    job = ModuleContext(params, check_mode)
    job.__dict__["kube"] = cluster  # in place of the connection that it would make
    return destroy_cluster(job)


def test_the_policy_goes_after_the_pods_and_the_lease_is_had_meanwhile() -> None:
    cluster = Cluster()
    assert destroyed(cluster)["changed"]
    order = [each for each in cluster.done if each != "look at pods"]
    tried = ["try StatefulSet", "try NetworkPolicy"]
    assert order == ["create Lease", *tried, "delete StatefulSet", "delete NetworkPolicy", "patch Lease"]
    at = cluster.done.index("delete NetworkPolicy")
    assert cluster.done[at - 1] == "look at pods", "after they were seen to be gone"


@pytest.mark.parametrize("leads_to, stays", [("pc", False), ("pc-next", True), ("", False)])
def test_a_service_that_leads_to_another_cluster_by_now_stays(leads_to: str, stays: bool) -> None:
    cluster = Cluster()
    selector = {"app": "robustmq", "component": leads_to} if leads_to else None
    cluster.live["Service", "pc"] = {"metadata": {"name": "pc", "uid": "c"}, "spec": {"selector": selector}}
    done = destroyed(cluster)
    assert (("Service", "pc") in cluster.live) is stays is ("Service pc" in done["summary"])


def test_what_is_gone_needs_no_lease() -> None:
    cluster = Cluster()
    cluster.live.clear()
    assert not destroyed(cluster)["changed"] and "create Lease" not in cluster.done


@pytest.mark.parametrize("check_mode", [False, True])
def test_a_restore_that_is_not_finished_is_left_alone(check_mode: bool) -> None:
    cluster = Cluster("20261125-070501-4f3a")
    with pytest.raises(Refused) as caught:
        destroyed(cluster, check_mode)
    assert caught.value.reason == "restore_unfinished"
    assert not any(each.startswith("delete") for each in cluster.done)


class Copied(Cluster):
    """A replacement was killed while it copied a volume; somebody else has used its label."""

    COPIES: t.ClassVar = [
        ("Pod", "pc-seed-1-4f3a9c-open"),
        ("PersistentVolumeClaim", "pc-seed-1-4f3a9c"),
        ("PersistentVolumeClaim", "orders"),
        ("VolumeSnapshot", "pc-seed-1-4f3a9c"),
    ]

    def __init__(self, forbidden: str = "") -> None:
        super().__init__()
        self.forbidden = forbidden
        for kind, name in self.COPIES:
            meta = {"name": name, "namespace": "n", "uid": name, "labels": {names.SEED_LABEL: "pc"}}
            self.live[kind, name] = {"metadata": meta, "spec": {}}

    def list_objects(self, kind: str, *where: str, **how: str) -> ObjectList:
        if f"{names.SEED_LABEL}=pc" not in where:
            return super().list_objects(kind, *where, **how)
        return ObjectList([each for (other, _name), each in self.live.items() if other == kind], "1")

    def delete(self, obj: Object, dry_run: bool = False) -> None:
        if obj["kind"] == self.forbidden:
            raise Forbidden("may not delete it")
        super().delete(obj, dry_run)


@pytest.mark.parametrize(
    "forbidden, stay", [("", []), ("VolumeSnapshot", ["VolumeSnapshot pc-seed-1-4f3a9c"])]
)
def test_copies_that_a_killed_replacement_has_left_go_or_are_named(forbidden: str, stay: list[str]) -> None:
    cluster = Copied(forbidden)
    planned = destroyed(cluster, check_mode=True)
    assert [a["name"] for a in planned["actions"] if "-seed-" in a["name"]] == [
        "pc-seed-1-4f3a9c-open",
        "pc-seed-1-4f3a9c",
        "pc-seed-1-4f3a9c",
    ]
    done = destroyed(cluster)
    left = [f"{kind} {name}" for kind, name in cluster.live]
    assert left == ["PersistentVolumeClaim orders", *stay], "a label alone makes nothing ours"
    assert done["kept_copies"] == stay and all(each in done["summary"] for each in stay)


def test_whose_finalizers_keep_a_set_and_with_it_its_pods() -> None:
    cluster = Cluster()
    kube = t.cast(t.Any, cluster)
    assert destroy.describe_blocking_finalizers(kube, "n", "pc", {"p"}) == ""
    cluster.live["StatefulSet", "pc"]["metadata"]["finalizers"] = ["example.com/hold"]
    assert mentions(destroy.describe_blocking_finalizers(kube, "n", "pc", {"p"}), "pc", "example.com/hold")
