# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PersistentVolume is patched only if its claimRef matches the PVC, and only at the checked version."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Conflict, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage.volume_specs import (
    build_pv_deletion_patch,
    build_reclaim_policy_patch,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage.volumes import (
    ClaimRef,
    is_bound_after_pvc_deletion,
    make_claim_ref_matcher,
    patch_pv_after_owner_check,
    set_pv_reclaim_policy_to_delete,
)

from tests.support.messages import mentions

Object = dict[str, t.Any]
OWN_PVC = ClaimRef("ns", "pc-b-1-source", "u1")


class FakeKube:
    """Serves one PersistentVolume. The first ``conflicts`` patches lose a race with its controller."""

    def __init__(self, ref: Object | None, conflicts: int = 0) -> None:
        self.live: Object | None = {
            "metadata": {"name": "pv-1", "resourceVersion": "1"},
            "spec": {"persistentVolumeReclaimPolicy": "Retain", **({"claimRef": ref} if ref else {})},
        }
        self.conflicts = conflicts
        self.patches: list[Object] = []

    def get(self, kind: str, name: str, namespace: str = "") -> Object | None:
        assert (kind, name) == ("PersistentVolume", "pv-1")
        return self.live

    def merge_patch(
        self, kind: str, _namespace: str, name: str, patch: Object, dry_run: bool = False
    ) -> Object:
        assert (kind, name) == ("PersistentVolume", "pv-1") and self.live
        if self.conflicts:
            self.conflicts -= 1
            self.live["metadata"]["resourceVersion"] += "1"
        if patch["metadata"]["resourceVersion"] != self.live["metadata"]["resourceVersion"]:
            raise Conflict("another version")
        self.patches.append(patch["spec"])
        return self.live


def build_pvc(phase: str = "Bound", **overrides: str) -> Object:
    meta = {"name": OWN_PVC.name, "namespace": OWN_PVC.namespace, "uid": OWN_PVC.uid, **overrides}
    return {"metadata": meta, "spec": {"volumeName": "pv-1"}, "status": {"phase": phase}}


REF = OWN_PVC._asdict()
CASES: list[tuple[str, Object, Object | None, bool]] = [
    ("bound to this PVC", build_pvc(), REF, True),
    (
        "Pending PVC names a volume of another namespace",
        build_pvc("Pending"),
        {**REF, "namespace": "team-b"},
        False,
    ),
    ("Pending PVC names a volume with a matching claimRef", build_pvc("Pending"), REF, False),
    ("bound in another namespace", build_pvc(), {**REF, "namespace": "team-b"}, False),
    ("bound to another PVC", build_pvc(), {**REF, "name": "data-pc-0"}, False),
    ("bound to a deleted PVC of the same name", build_pvc(), {**REF, "uid": "u0"}, False),
    ("only reserved for this name", build_pvc(), {**REF, "uid": None}, False),
    ("no claimRef", build_pvc(), None, False),
]


@pytest.mark.parametrize("pvc, ref, is_patched", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_reclaim_policy_is_set_to_delete_only_on_the_volume_bound_to_the_pvc(
    pvc: Object, ref: Object | None, is_patched: bool
) -> None:
    kube = FakeKube(ref)
    set_pv_reclaim_policy_to_delete(t.cast(Kube, kube), pvc)
    assert kube.patches == ([{"persistentVolumeReclaimPolicy": "Delete"}] if is_patched else [])


def test_volume_patch_is_retried_a_limited_number_of_times_after_conflicts() -> None:
    kube = FakeKube(REF, conflicts=3)
    set_pv_reclaim_policy_to_delete(t.cast(Kube, kube), build_pvc())
    assert len(kube.patches) == 1
    with pytest.raises(Conflict):
        set_pv_reclaim_policy_to_delete(t.cast(Kube, FakeKube(REF, conflicts=99)), build_pvc())


def test_missing_volume_is_ignored_when_setting_reclaim_policy_delete_but_a_conflict_for_retain() -> None:
    kube = FakeKube(REF)
    kube.live = None
    set_pv_reclaim_policy_to_delete(t.cast(Kube, kube), build_pvc())
    with pytest.raises(Conflict):
        patch_pv_after_owner_check(
            t.cast(Kube, kube), "pv-1", build_reclaim_policy_patch("Retain"), make_claim_ref_matcher(OWN_PVC)
        )


def test_patching_the_volume_of_another_pvc_is_refused_with_both_names() -> None:
    kube = FakeKube({**REF, "namespace": "team-b"})
    with pytest.raises(
        Refused, check=lambda error: mentions(error, "pv-1", "team-b/pc-b-1-source")
    ) as caught:
        patch_pv_after_owner_check(
            t.cast(Kube, kube), "pv-1", build_reclaim_policy_patch("Retain"), make_claim_ref_matcher(OWN_PVC)
        )
    assert caught.value.reason == "volume_foreign" and kube.patches == []


def test_volume_patch_keeps_the_resource_version_that_the_caller_set() -> None:
    kube = FakeKube(REF)
    with pytest.raises(Conflict):
        patch_pv_after_owner_check(
            t.cast(Kube, kube),
            "pv-1",
            build_reclaim_policy_patch("Retain", "0"),
            make_claim_ref_matcher(OWN_PVC),
        )
    patch_pv_after_owner_check(
        t.cast(Kube, kube), "pv-1", build_reclaim_policy_patch("Retain", "1"), make_claim_ref_matcher(OWN_PVC)
    )
    assert kube.patches == [{"persistentVolumeReclaimPolicy": "Retain"}]


@pytest.mark.parametrize(
    "uid, matches", [("u1", True), ("", True), ("u2", False)], ids=["bound", "reserved", "another UID"]
)
def test_claim_ref_matches_a_pvc_of_the_same_name_unless_their_uids_are_set_and_differ(
    uid: str, matches: bool
) -> None:
    assert make_claim_ref_matcher(OWN_PVC)(OWN_PVC._replace(uid=uid)) is matches
    assert make_claim_ref_matcher(OWN_PVC._replace(uid=""))(OWN_PVC._replace(uid=uid))
    assert not make_claim_ref_matcher(OWN_PVC)(OWN_PVC._replace(uid=uid, name="other"))


def test_deletion_patch_releases_a_volume_that_is_reserved_but_not_bound() -> None:
    assert "claimRef" not in build_pv_deletion_patch("1", "uid")["spec"]
    assert build_pv_deletion_patch("1", "")["spec"]["claimRef"] == {"uid": "discarded"}


@pytest.mark.parametrize(
    "uid, deleted_at, expected",
    [
        pytest.param("u1", "2026-01-01T09:59:59Z", True, id="volume created after the deletion"),
        pytest.param("u1", "2026-01-01T10:00:01Z", False, id="older volume that may have data"),
        pytest.param("u1", None, False, id="PVC in use"),
        pytest.param("u2", "2026-01-01T09:59:59Z", False, id="volume of another PVC"),
    ],
)
def test_volume_counts_as_never_used_only_if_it_was_created_while_its_pvc_was_terminating(
    uid, deleted_at, expected
):
    volume = {"metadata": {"creationTimestamp": "2026-01-01T10:00:00Z"}, "spec": {"claimRef": {"uid": "u1"}}}
    pvc = {"metadata": {"uid": uid, "deletionTimestamp": deleted_at}}
    assert is_bound_after_pvc_deletion(volume, pvc) == expected
