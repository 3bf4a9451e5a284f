# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``destroy`` runs under the Lease, and keeps the NetworkPolicy until the last pod is gone."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Conflict, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.destroy import (
    cluster_objects,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.destroy.run import (
    destroy_cluster,
)

from tests.support.messages import mentions

Object = dict[str, t.Any]


class FakeKube:
    """Serves a StatefulSet with one pod, a NetworkPolicy and an optional restore. Records the requests."""

    def __init__(self, restore: str = "") -> None:
        self.live = {
            ("StatefulSet", "pc"): {"metadata": {"name": "pc", "uid": "s"}, "spec": {}},
            ("NetworkPolicy", "pc"): {"metadata": {"name": "pc", "uid": "n"}},
        }
        if restore:
            journal = {
                "metadata": {"name": "pc-restore", "uid": "r"},
                "data": {"backup": restore, "ended": ""},
            }
            self.live[("ConfigMap", "pc-restore")] = journal
        self.requests: list[str] = []

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        return self.live.get((kind, name))

    def list_objects(
        self, kind: str, _namespace: str = "", selector: str = "", **_options: str
    ) -> ObjectList:
        if kind != "Pod" or names.ROLE_LABEL in selector:  # the member's pod has no such label
            return ObjectList([], "1")
        self.requests.append("look at pods")
        meta = {"name": "pc-0", "uid": "p", "ownerReferences": [{"uid": "s"}]}
        pod = {"metadata": meta, "spec": {"containers": [{"name": "placement-center", "image": "a:1"}]}}
        return ObjectList([pod] if ("StatefulSet", "pc") in self.live else [], "1")

    def create(self, obj: Object) -> Object:
        self.requests.append(f"create {obj['kind']}")
        return {**obj, "metadata": {**obj["metadata"], "resourceVersion": "1"}}

    def merge_patch(self, kind: str, *_args: t.Any) -> Object:
        self.requests.append(f"patch {kind}")
        return {"metadata": {"resourceVersion": "2"}}

    def delete(self, obj: Object, dry_run: bool = False) -> None:
        self.requests.append(f"{'try' if dry_run else 'delete'} {obj['kind']}")
        if not dry_run:
            del self.live[(obj["kind"], obj["metadata"]["name"])]


def run_destroy(cluster: FakeKube, check_mode: bool = False) -> Object:
    params = {"confirm": "pc", "name": "pc", "namespace": "n", "wait_timeout": 5}
    params |= {"delete_claims": False, "purge": False}
    ctx = ModuleContext(ModuleOptions.from_params(params), check_mode)
    ctx.__dict__["kube"] = cluster  # replaces the real API client
    return destroy_cluster(ctx)


def test_destroy_holds_the_lease_and_deletes_the_network_policy_after_the_pods() -> None:
    cluster = FakeKube()
    assert run_destroy(cluster)["changed"]
    order = [each for each in cluster.requests if each != "look at pods"]
    dry_runs = ["try StatefulSet", "try NetworkPolicy"]
    assert order == ["create Lease", *dry_runs, "delete StatefulSet", "delete NetworkPolicy", "patch Lease"]
    policy_index = cluster.requests.index("delete NetworkPolicy")
    assert cluster.requests[policy_index - 1] == "look at pods", "the pods must be confirmed gone first"


@pytest.mark.parametrize("selected_cluster, is_kept", [("pc", False), ("pc-next", True), ("", False)])
def test_destroy_keeps_a_service_that_now_selects_another_cluster(
    selected_cluster: str, is_kept: bool
) -> None:
    cluster = FakeKube()
    selector = {"app": "robustmq", "component": selected_cluster} if selected_cluster else None
    cluster.live["Service", "pc"] = {"metadata": {"name": "pc", "uid": "c"}, "spec": {"selector": selector}}
    result = run_destroy(cluster)
    assert (("Service", "pc") in cluster.live) is is_kept is ("Service pc" in result["summary"])


def test_destroy_of_an_absent_cluster_changes_nothing_and_takes_no_lease() -> None:
    cluster = FakeKube()
    cluster.live.clear()
    assert not run_destroy(cluster)["changed"] and "create Lease" not in cluster.requests


@pytest.mark.parametrize("check_mode", [False, True])
def test_destroy_refuses_while_a_restore_is_unfinished(check_mode: bool) -> None:
    cluster = FakeKube("20261125-070501-4f3a")
    with pytest.raises(Refused) as caught:
        run_destroy(cluster, check_mode)
    assert caught.value.reason == "restore_unfinished"
    assert not any(each.startswith("delete") for each in cluster.requests)


class FakeKubeWithVolumeCopies(FakeKube):
    """Also serves the volume copies of a killed member replacement, and an unrelated PVC with their label."""

    COPIES: t.ClassVar = [
        ("Pod", "pc-seed-1-4f3a9c-open"),
        ("PersistentVolumeClaim", "pc-seed-1-4f3a9c"),
        ("PersistentVolumeClaim", "orders"),
        ("VolumeSnapshot", "pc-seed-1-4f3a9c"),
    ]

    def list_rules(self, _namespace: str) -> list[Object]:
        return [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]}]

    def __init__(self, changed_kind: str = "") -> None:
        super().__init__()
        self.changed_kind = changed_kind
        for kind, name in self.COPIES:
            meta = {"name": name, "namespace": "n", "uid": name, "labels": {names.SEED_LABEL: "pc"}}
            self.live[kind, name] = {"metadata": meta, "spec": {}}

    def list_objects(self, kind: str, *args: str, **options: str) -> ObjectList:
        if f"{names.SEED_LABEL}=pc" not in args:
            return super().list_objects(kind, *args, **options)
        return ObjectList([each for (other, _name), each in self.live.items() if other == kind], "1")

    def delete(self, obj: Object, dry_run: bool = False) -> None:
        if obj["kind"] == self.changed_kind:
            raise Conflict("it has changed")
        super().delete(obj, dry_run)


@pytest.mark.parametrize(
    "changed_kind, kept_copies", [("", []), ("VolumeSnapshot", ["VolumeSnapshot pc-seed-1-4f3a9c"])]
)
def test_destroy_deletes_volume_copies_of_a_killed_replacement_or_reports_them(
    changed_kind: str, kept_copies: list[str]
) -> None:
    cluster = FakeKubeWithVolumeCopies(changed_kind)
    planned = run_destroy(cluster, check_mode=True)
    assert [a["name"] for a in planned["actions"] if "-seed-" in a["name"]] == [
        "pc-seed-1-4f3a9c-open",
        "pc-seed-1-4f3a9c",
        "pc-seed-1-4f3a9c",
    ]
    result = run_destroy(cluster)
    remaining = [f"{kind} {name}" for kind, name in cluster.live]
    assert remaining == ["PersistentVolumeClaim orders", *kept_copies], (
        "the label alone must not mark a PVC as a copy"
    )
    assert result["kept_copies"] == kept_copies and all(each in result["summary"] for each in kept_copies)


def test_finalizers_that_block_the_statefulset_deletion_are_named() -> None:
    cluster = FakeKube()
    kube = t.cast(t.Any, cluster)
    assert cluster_objects.describe_blocking_finalizers(kube, "n", "pc", {"p"}) == ""
    cluster.live["StatefulSet", "pc"]["metadata"]["finalizers"] = ["example.com/hold"]
    assert mentions(
        cluster_objects.describe_blocking_finalizers(kube, "n", "pc", {"p"}), "pc", "example.com/hold"
    )
