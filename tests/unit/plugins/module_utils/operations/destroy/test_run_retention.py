# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``destroy`` keeps PVCs that Kubernetes would delete with their StatefulSet, even if the controller lags."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Conflict,
    Forbidden,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.volumes import pvc_writes
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList as Listed
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.destroy import (
    cluster_objects,
)

Object = dict[str, t.Any]
PVC_NAMES = [f"data-pc-{ordinal}" for ordinal in range(3)]


def build_statefulset(**policy: str) -> Object:
    meta = {"name": "pc", "namespace": "n", "uid": "set", "resourceVersion": "1", "generation": 1}
    return {
        "kind": "StatefulSet",
        "metadata": meta,
        "spec": {
            "persistentVolumeClaimRetentionPolicy": policy,
            "volumeClaimTemplates": [{"metadata": {"name": "data"}}],
        },
        "status": {"observedGeneration": 1},
    }


class FakeKube:
    """An API server whose StatefulSet controller notices a new retention policy after ``delay_reads`` reads.

    The controller then updates only the PVCs of members that have a pod.
    """

    def __init__(self, delay_reads: int, conflicts: int = 0) -> None:
        self.statefulset = build_statefulset(whenDeleted="Delete")
        self.delay_reads, self.conflicts = delay_reads, conflicts
        self.owners = {name: ["set", "somebody"] for name in PVC_NAMES}

    def get(self, _kind: str, _name: str, _namespace: str) -> Object:
        self.delay_reads -= 1
        if self.delay_reads < 0:
            self.statefulset["status"]["observedGeneration"] = self.statefulset["metadata"]["generation"]
            self.owners[PVC_NAMES[0]] = ["somebody"]
        return self.statefulset

    def list_objects(self, _kind: str, _namespace: str) -> Listed:
        items = []
        for name, owners in self.owners.items():
            meta = {"name": name, "namespace": "n", "resourceVersion": "7"}
            items.append({"metadata": {**meta, "ownerReferences": [{"uid": uid} for uid in owners]}})
        return Listed(items, "1")

    def merge_patch(self, kind: str, _namespace: str, name: str, patch: Object) -> Object:
        if kind == "StatefulSet":
            assert patch["metadata"] == {"resourceVersion": "1"}
            self.statefulset["spec"] |= patch["spec"]
            self.statefulset["metadata"]["generation"] += 1
            return self.statefulset
        assert self.statefulset["status"]["observedGeneration"] == 2, (
            "the controller would restore the owner reference"
        )
        assert patch["metadata"]["resourceVersion"] == "7"
        if self.conflicts:
            self.conflicts -= 1
            raise Conflict("written meanwhile")
        self.owners[name] = [owner["uid"] for owner in patch["metadata"]["ownerReferences"] or []]
        return {}


@pytest.fixture(autouse=True)
def no_poll_interval(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pvc_writes, "POLL_INTERVAL_SECONDS", 0.0)


def set_retention_to_retain(kube: FakeKube, timeout_seconds: float) -> None:
    pvc_writes.set_pvc_retention_to_retain(t.cast(t.Any, kube), kube.statefulset, {"pod"}, timeout_seconds)


@pytest.mark.parametrize("delay_reads, conflicts", [(0, 0), (3, 0), (0, 2)])
def test_setting_retain_removes_only_the_statefulset_from_the_pvc_owners(
    delay_reads: int, conflicts: int
) -> None:
    kube = FakeKube(delay_reads, conflicts)
    set_retention_to_retain(kube, 5)
    assert kube.owners == {name: ["somebody"] for name in PVC_NAMES}
    assert set(kube.statefulset["spec"]["persistentVolumeClaimRetentionPolicy"].values()) == {"Retain"}


def test_destroy_refuses_when_the_controller_never_observes_the_retain_policy() -> None:
    with pytest.raises(Refused) as caught:
        set_retention_to_retain(FakeKube(delay_reads=10**9), 0.01)
    assert caught.value.reason == "retention_delete"


RETAIN_POLICY = {"whenDeleted": "Retain", "whenScaled": "Retain"}


@pytest.mark.parametrize(
    "policy, owners, is_owned",
    [
        ({}, [], False),
        ({"whenDeleted": "Retain", "whenScaled": "Delete"}, [], False),
        ({"whenDeleted": "Delete", "whenScaled": "Retain"}, [], True),
        (RETAIN_POLICY, ["somebody"], False),
        (RETAIN_POLICY, ["set"], True),  # the policy was changed a moment ago, or the member has no pod
        (RETAIN_POLICY, ["somebody", "pod"], True),
    ],
)
def test_pvcs_are_at_risk_when_the_retention_policy_or_an_owner_would_delete_them(
    policy: dict[str, str], owners: list[str], is_owned: bool
) -> None:
    live = build_statefulset(**policy)
    pvc = {"metadata": {"name": PVC_NAMES[0], "ownerReferences": [{"uid": uid} for uid in owners]}}
    objects = [{"kind": "Service", "metadata": {}}, live]
    resources = cluster_objects.ClusterResources(objects, [pvc], frozenset({"pod"}), frozenset())
    assert cluster_objects.find_statefulset_owning_pvcs(resources) is (live if is_owned else None)


class FakeKubeWithVolumes:
    """Serves PersistentVolumes with the given reclaim policies. Other volumes are missing or forbidden."""

    def __init__(self, **policies: str) -> None:
        self.policies = policies

    def get(self, _kind: str, name: str) -> Object | None:
        if name == "hidden":
            raise Forbidden("may not get it")
        policy = self.policies.get(name)
        return {"spec": {"persistentVolumeReclaimPolicy": policy}} if policy else None


TERMINATING = {"deletionTimestamp": "2026-12-21T10:00:00Z"}


@pytest.mark.parametrize(
    "meta, volume, is_at_risk",
    [
        ({}, "goes", False),
        (TERMINATING, "goes", True),
        (TERMINATING, "hidden", True),
        (TERMINATING, "stays", False),
        (TERMINATING, "gone", False),
        (TERMINATING, "", False),
        ({**TERMINATING, "finalizers": [names.GUARD_FINALIZER]}, "goes", False),
        ({**TERMINATING, "finalizers": ["kubernetes.io/pvc-protection"]}, "goes", True),
    ],
)
def test_destroy_refuses_when_the_data_of_a_terminating_pvc_could_be_lost(
    meta: Object, volume: str, is_at_risk: bool
) -> None:
    pvc = {"metadata": {"name": PVC_NAMES[0], **meta}, "spec": {"volumeName": volume}}
    kube = t.cast(t.Any, FakeKubeWithVolumes(goes="Delete", stays="Retain"))
    errors = list(cluster_objects.check_terminating_pvcs(kube, [pvc]))
    assert [each.reason for each in errors] == ["claim_terminating"] * is_at_risk
    assert all(f"kubectl patch pv {volume} " in each.hint for each in errors)


class FakeKubeWithReleasedVolume:
    """Serves one PersistentVolume whose PVC was deleted."""

    def __init__(self, pvc_uid: str, retired_uid: str) -> None:
        ref = {"namespace": "n", "name": PVC_NAMES[0], "uid": pvc_uid}
        annotations = {names.RETIRED_VOLUME_ANNOTATION: retired_uid} if retired_uid else {}
        meta = {"name": "v", "resourceVersion": "7", "annotations": annotations}
        self.volume: Object = {"metadata": meta, "spec": {"claimRef": ref}}

    def get(self, _kind: str, _name: str) -> Object:
        return self.volume

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object, _dry_run: bool) -> None:
        self.volume["metadata"]["annotations"] |= patch["metadata"]["annotations"]


@pytest.mark.parametrize("retired_uid, marked", [("", ["v"]), ("old", ["v"]), ("new", [])])
def test_retired_volume_is_annotated_with_the_uid_of_its_last_pvc(
    retired_uid: str, marked: list[str]
) -> None:
    kube = FakeKubeWithReleasedVolume("new", retired_uid)
    assert (
        cluster_objects.mark_volumes_no_longer_needed(t.cast(t.Any, kube), "n", {"v": PVC_NAMES[0]}, False)
        == marked
    )
    assert kube.volume["metadata"]["annotations"] == {names.RETIRED_VOLUME_ANNOTATION: "new"}
