# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A snapshot's content has no namespace: it is written only where it stands for a snapshot of ours."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Conflict, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage.snapshots import (
    VolumeSnapshotClient,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

Object = dict[str, t.Any]


class Contents:
    """One content; ``busy`` times its controller is quicker than we are."""

    def __init__(self, busy: int = 0, **ref: str) -> None:
        whose = {"namespace": "ns", "name": "s1", "uid": "u1", **ref}
        meta = {"name": "snapcontent-1", "uid": "c1", "resourceVersion": "1"}
        self.live: Object = {"metadata": meta, "spec": {"volumeSnapshotRef": whose}}
        self.busy = busy
        self.policies: list[str] = []
        self.deleted: list[tuple[str, str]] = []

    def get(self, _kind: str, name: str, _namespace: str = "") -> Object | None:
        return self.live if name == "snapcontent-1" else None

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object) -> Object:
        if self.busy:
            self.busy -= 1
            self.live["metadata"]["resourceVersion"] += "1"
        if patch["metadata"]["resourceVersion"] != self.live["metadata"]["resourceVersion"]:
            raise Conflict("another version")
        self.policies.append(patch.get("spec", {}).get("deletionPolicy", ""))
        return self.live

    def delete(self, obj: Object) -> None:
        self.deleted.append((obj["kind"], obj["metadata"]["uid"]))


def snapshots(kube: Contents) -> VolumeSnapshotClient:
    return VolumeSnapshotClient(t.cast(Kube, kube), "ns", Waiter(1.0))


SNAPSHOT: Object = {
    "metadata": {"name": "s1", "uid": "u1"},
    "status": {"boundVolumeSnapshotContentName": "snapcontent-1"},
}


def test_a_snapshot_goes_with_its_content() -> None:
    kube = Contents(busy=2)
    snapshots(kube).delete_snapshot(SNAPSHOT)
    assert set(kube.policies) == {"Delete"}
    assert kube.deleted == [("VolumeSnapshot", "u1"), ("VolumeSnapshotContent", "c1")]


@pytest.mark.parametrize(
    "ref", [{"namespace": "team-b"}, {"name": "s2"}, {"uid": "u2"}], ids=["namespace", "name", "uid"]
)
def test_a_content_that_stands_for_another_snapshot_stays_as_it_is(ref: dict[str, str]) -> None:
    kube = Contents(**ref)
    snapshots(kube).delete_snapshot(SNAPSHOT)
    assert kube.policies == [] and kube.deleted == [("VolumeSnapshot", "u1")]


def test_no_manifest_is_written_beside_another_snapshot() -> None:
    kube = Contents(namespace="team-b")
    with pytest.raises(Refused) as refused:
        snapshots(kube).annotate_snapshot_content("snapcontent-1", "s1", {"a": "b"})
    assert refused.value.reason == "snapshot_gone" and kube.policies == []


def test_a_content_that_never_holds_still_is_not_written_blindly() -> None:
    with pytest.raises(Conflict):
        snapshots(Contents(busy=99)).delete_snapshot_content("snapcontent-1", "s1")
