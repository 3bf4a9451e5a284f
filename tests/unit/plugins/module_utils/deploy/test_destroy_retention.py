# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims that Kubernetes would delete with their set outlive it, whoever has what part in that and when."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import destroy
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    Conflict,
    Forbidden,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList as Listed
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import pvc_writes

Object = dict[str, t.Any]
NAMES = [f"data-pc-{ordinal}" for ordinal in range(3)]


def stateful_set(**policy: str) -> Object:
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


class World:
    """An API server whose controller sees the policy after so many looks and then cares only for claims of
    members that have a pod.
    """

    def __init__(self, late: int, conflicts: int = 0) -> None:
        self.set = stateful_set(whenDeleted="Delete")
        self.late, self.conflicts = late, conflicts
        self.owners = {name: ["set", "somebody"] for name in NAMES}

    def get(self, _kind: str, _name: str, _namespace: str) -> Object:
        self.late -= 1
        if self.late < 0:
            self.set["status"]["observedGeneration"] = self.set["metadata"]["generation"]
            self.owners[NAMES[0]] = ["somebody"]
        return self.set

    def list_objects(self, _kind: str, _namespace: str) -> Listed:
        items = []
        for name, owners in self.owners.items():
            meta = {"name": name, "namespace": "n", "resourceVersion": "7"}
            items.append({"metadata": {**meta, "ownerReferences": [{"uid": uid} for uid in owners]}})
        return Listed(items, "1")

    def merge_patch(self, kind: str, _namespace: str, name: str, patch: Object) -> Object:
        if kind == "StatefulSet":
            assert patch["metadata"] == {"resourceVersion": "1"}
            self.set["spec"] |= patch["spec"]
            self.set["metadata"]["generation"] += 1
            return self.set
        assert self.set["status"]["observedGeneration"] == 2, "the controller would give the owner back"
        assert patch["metadata"]["resourceVersion"] == "7"
        if self.conflicts:
            self.conflicts -= 1
            raise Conflict("written meanwhile")
        self.owners[name] = [owner["uid"] for owner in patch["metadata"]["ownerReferences"] or []]
        return {}


@pytest.fixture(autouse=True)
def at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pvc_writes, "POLL_INTERVAL_SECONDS", 0.0)


def retain(world: World, seconds: float) -> None:
    pvc_writes.set_pvc_retention_to_retain(t.cast(t.Any, world), world.set, {"pod"}, seconds)


@pytest.mark.parametrize("late, conflicts", [(0, 0), (3, 0), (0, 2)])
def test_when_it_returns_the_set_owns_no_claim_and_other_owners_stay(late: int, conflicts: int) -> None:
    world = World(late, conflicts)
    retain(world, 5)
    assert world.owners == {name: ["somebody"] for name in NAMES}
    assert set(world.set["spec"]["persistentVolumeClaimRetentionPolicy"].values()) == {"Retain"}


def test_a_controller_that_takes_no_notice_keeps_the_set_from_being_deleted() -> None:
    with pytest.raises(Refused) as refused:
        retain(World(late=10**9), 0.01)
    assert refused.value.reason == "retention_delete"


KEEP = {"whenDeleted": "Retain", "whenScaled": "Retain"}


@pytest.mark.parametrize(
    "policy, owners, is_so",
    [
        ({}, [], False),
        ({"whenDeleted": "Retain", "whenScaled": "Delete"}, [], False),
        ({"whenDeleted": "Delete", "whenScaled": "Retain"}, [], True),
        (KEEP, ["somebody"], False),
        (KEEP, ["set"], True),  # the policy was changed a moment ago, or the member has no pod
        (KEEP, ["somebody", "pod"], True),
    ],
)
def test_claims_are_endangered_where_they_go_with_the_set(
    policy: dict[str, str], owners: list[str], is_so: bool
) -> None:
    live = stateful_set(**policy)
    claim = {"metadata": {"name": NAMES[0], "ownerReferences": [{"uid": uid} for uid in owners]}}
    objects = [{"kind": "Service", "metadata": {}}, live]
    found = destroy.ClusterResources(objects, [claim], frozenset({"pod"}), frozenset())
    assert destroy.find_statefulset_owning_pvcs(found) is (live if is_so else None)


class Volumes:
    """Those that there are, by their reclaim policy; the others are gone, or may not be looked at."""

    def __init__(self, **policies: str) -> None:
        self.policies = policies

    def get(self, _kind: str, name: str) -> Object | None:
        if name == "hidden":
            raise Forbidden("may not get it")
        policy = self.policies.get(name)
        return {"spec": {"persistentVolumeReclaimPolicy": policy}} if policy else None


GOING = {"deletionTimestamp": "2026-12-21T10:00:00Z"}


@pytest.mark.parametrize(
    "meta, volume, lost",
    [
        ({}, "goes", False),
        (GOING, "goes", True),
        (GOING, "hidden", True),
        (GOING, "stays", False),
        (GOING, "gone", False),
        (GOING, "", False),
        ({**GOING, "finalizers": [names.GUARD_FINALIZER]}, "goes", False),
        ({**GOING, "finalizers": ["kubernetes.io/pvc-protection"]}, "goes", True),
    ],
)
def test_a_claim_that_somebody_has_deleted_is_not_called_kept(meta: Object, volume: str, lost: bool) -> None:
    claim = {"metadata": {"name": NAMES[0], **meta}, "spec": {"volumeName": volume}}
    kube = t.cast(t.Any, Volumes(goes="Delete", stays="Retain"))
    found = list(destroy.check_terminating_pvcs(kube, [claim]))
    assert [each.reason for each in found] == ["claim_terminating"] * lost
    assert all(f"kubectl patch pv {volume} " in each.hint for each in found)


class Left:
    """A volume whose claim was deleted."""

    def __init__(self, claim: str, given_up: str) -> None:
        ref = {"namespace": "n", "name": NAMES[0], "uid": claim}
        notes = {names.RETIRED_VOLUME_ANNOTATION: given_up} if given_up else {}
        meta = {"name": "v", "resourceVersion": "7", "annotations": notes}
        self.volume: Object = {"metadata": meta, "spec": {"claimRef": ref}}

    def get(self, _kind: str, _name: str) -> Object:
        return self.volume

    def merge_patch(self, _kind: str, _space: str, _name: str, patch: Object, _dry_run: bool) -> None:
        self.volume["metadata"]["annotations"] |= patch["metadata"]["annotations"]


@pytest.mark.parametrize("before, marked", [("", ["v"]), ("old", ["v"]), ("new", [])])
def test_a_volume_is_given_up_with_the_claim_that_it_had_last(before: str, marked: list[str]) -> None:
    kube = Left("new", before)
    assert destroy.mark_volumes_no_longer_needed(t.cast(t.Any, kube), "n", {"v": NAMES[0]}, False) == marked
    assert kube.volume["metadata"]["annotations"] == {names.RETIRED_VOLUME_ANNOTATION: "new"}
