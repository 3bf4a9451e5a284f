# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A VolumeSnapshotContent is cluster-scoped, so it is changed only if it refers to the expected snapshot."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Conflict, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage.snapshots import (
    VolumeSnapshotClient,
)

Object = dict[str, t.Any]


class FakeKube:
    """Serves one VolumeSnapshotContent. The first ``conflicts`` patches lose a race with its controller."""

    def __init__(self, conflicts: int = 0, **ref: str) -> None:
        snapshot_ref = {"namespace": "ns", "name": "s1", "uid": "u1", **ref}
        meta = {"name": "snapcontent-1", "uid": "c1", "resourceVersion": "1"}
        self.live: Object = {"metadata": meta, "spec": {"volumeSnapshotRef": snapshot_ref}}
        self.conflicts = conflicts
        self.policies: list[str] = []
        self.deleted: list[tuple[str, str]] = []

    def get(self, _kind: str, name: str, _namespace: str = "") -> Object | None:
        return self.live if name == "snapcontent-1" else None

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object) -> Object:
        if self.conflicts:
            self.conflicts -= 1
            self.live["metadata"]["resourceVersion"] += "1"
        if patch["metadata"]["resourceVersion"] != self.live["metadata"]["resourceVersion"]:
            raise Conflict("another version")
        self.policies.append(patch.get("spec", {}).get("deletionPolicy", ""))
        return self.live

    def delete(self, obj: Object) -> None:
        self.deleted.append((obj["kind"], obj["metadata"]["uid"]))


def build_client(kube: FakeKube) -> VolumeSnapshotClient:
    return VolumeSnapshotClient(t.cast(Kube, kube), "ns", Waiter(1.0))


SNAPSHOT: Object = {
    "metadata": {"name": "s1", "uid": "u1"},
    "status": {"boundVolumeSnapshotContentName": "snapcontent-1"},
}


def test_deleting_a_snapshot_also_deletes_its_snapshot_content() -> None:
    kube = FakeKube(conflicts=2)
    build_client(kube).delete_snapshot(SNAPSHOT)
    assert set(kube.policies) == {"Delete"}
    assert kube.deleted == [("VolumeSnapshot", "u1"), ("VolumeSnapshotContent", "c1")]


@pytest.mark.parametrize(
    "ref", [{"namespace": "team-b"}, {"name": "s2"}, {"uid": "u2"}], ids=["namespace", "name", "uid"]
)
def test_snapshot_content_that_refers_to_another_snapshot_is_not_changed(ref: dict[str, str]) -> None:
    kube = FakeKube(**ref)
    build_client(kube).delete_snapshot(SNAPSHOT)
    assert kube.policies == [] and kube.deleted == [("VolumeSnapshot", "u1")]


def test_annotating_the_content_of_another_snapshot_is_refused() -> None:
    kube = FakeKube(namespace="team-b")
    with pytest.raises(Refused) as caught:
        build_client(kube).annotate_snapshot_content("snapcontent-1", "s1", {"a": "b"})
    assert caught.value.reason == "snapshot_gone" and kube.policies == []


def test_snapshot_content_deletion_raises_conflict_when_conflicts_never_stop() -> None:
    with pytest.raises(Conflict):
        build_client(FakeKube(conflicts=99)).delete_snapshot_content("snapcontent-1", "s1")
