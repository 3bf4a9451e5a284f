# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A volume is written only for the claim that it names itself, and as it was when that was seen."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Conflict, Refused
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

from tests.messages import mentions

Object = dict[str, t.Any]
MINE = ClaimRef("ns", "pc-b-1-source", "u1")


class Volumes:
    """One volume; ``busy`` times its controller is quicker than we are."""

    def __init__(self, ref: Object | None, busy: int = 0) -> None:
        self.live: Object | None = {
            "metadata": {"name": "pv-1", "resourceVersion": "1"},
            "spec": {"persistentVolumeReclaimPolicy": "Retain", **({"claimRef": ref} if ref else {})},
        }
        self.busy = busy
        self.patches: list[Object] = []

    def get(self, kind: str, name: str, namespace: str = "") -> Object | None:
        assert (kind, name) == ("PersistentVolume", "pv-1")
        return self.live

    def merge_patch(
        self, kind: str, _namespace: str, name: str, patch: Object, dry_run: bool = False
    ) -> Object:
        assert (kind, name) == ("PersistentVolume", "pv-1") and self.live
        if self.busy:
            self.busy -= 1
            self.live["metadata"]["resourceVersion"] += "1"
        if patch["metadata"]["resourceVersion"] != self.live["metadata"]["resourceVersion"]:
            raise Conflict("another version")
        self.patches.append(patch["spec"])
        return self.live


def claim(phase: str = "Bound", **other: str) -> Object:
    meta = {"name": MINE.name, "namespace": MINE.namespace, "uid": MINE.uid, **other}
    return {"metadata": meta, "spec": {"volumeName": "pv-1"}, "status": {"phase": phase}}


REF = MINE._asdict()
CASES: list[tuple[str, Object, Object | None, bool]] = [
    ("its own, bound", claim(), REF, True),
    ("a pending claim that names another team's", claim("Pending"), {**REF, "namespace": "team-b"}, False),
    ("a pending claim that names a volume of its own name", claim("Pending"), REF, False),
    ("another namespace's", claim(), {**REF, "namespace": "team-b"}, False),
    ("another claim's", claim(), {**REF, "name": "data-pc-0"}, False),
    ("that of a claim of this name that is gone", claim(), {**REF, "uid": "u0"}, False),
    ("one that only waits for this name", claim(), {**REF, "uid": None}, False),
    ("nobody's", claim(), None, False),
]


@pytest.mark.parametrize("found, ref, goes", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_a_volume_goes_with_the_claim_that_it_is_bound_to_and_no_other(
    found: Object, ref: Object | None, goes: bool
) -> None:
    kube = Volumes(ref)
    set_pv_reclaim_policy_to_delete(t.cast(Kube, kube), found)
    assert kube.patches == ([{"persistentVolumeReclaimPolicy": "Delete"}] if goes else [])


def test_a_volume_that_changes_meanwhile_is_judged_again() -> None:
    kube = Volumes(REF, busy=3)
    set_pv_reclaim_policy_to_delete(t.cast(Kube, kube), claim())
    assert len(kube.patches) == 1
    with pytest.raises(Conflict):
        set_pv_reclaim_policy_to_delete(t.cast(Kube, Volumes(REF, busy=99)), claim())


def test_a_volume_that_is_gone_needs_nothing() -> None:
    kube = Volumes(REF)
    kube.live = None
    set_pv_reclaim_policy_to_delete(t.cast(Kube, kube), claim())
    with pytest.raises(Conflict):
        patch_pv_after_owner_check(
            t.cast(Kube, kube), "pv-1", build_reclaim_policy_patch("Retain"), make_claim_ref_matcher(MINE)
        )


def test_another_claims_volume_is_refused_by_name() -> None:
    kube = Volumes({**REF, "namespace": "team-b"})
    with pytest.raises(
        Refused, check=lambda error: mentions(error, "pv-1", "team-b/pc-b-1-source")
    ) as refused:
        patch_pv_after_owner_check(
            t.cast(Kube, kube), "pv-1", build_reclaim_policy_patch("Retain"), make_claim_ref_matcher(MINE)
        )
    assert refused.value.reason == "volume_foreign" and kube.patches == []


def test_a_patch_keeps_the_version_that_its_own_look_had() -> None:
    kube = Volumes(REF)
    with pytest.raises(Conflict):
        patch_pv_after_owner_check(
            t.cast(Kube, kube),
            "pv-1",
            build_reclaim_policy_patch("Retain", "0"),
            make_claim_ref_matcher(MINE),
        )
    patch_pv_after_owner_check(
        t.cast(Kube, kube), "pv-1", build_reclaim_policy_patch("Retain", "1"), make_claim_ref_matcher(MINE)
    )
    assert kube.patches == [{"persistentVolumeReclaimPolicy": "Retain"}]


@pytest.mark.parametrize(
    "uid, fits", [("u1", True), ("", True), ("u2", False)], ids=["bound", "waits for it", "another's"]
)
def test_whom_a_volume_is_for(uid: str, fits: bool) -> None:
    assert make_claim_ref_matcher(MINE)(MINE._replace(uid=uid)) is fits
    assert make_claim_ref_matcher(MINE._replace(uid=""))(MINE._replace(uid=uid))
    assert not make_claim_ref_matcher(MINE)(MINE._replace(uid=uid, name="other"))


def test_a_volume_that_only_waits_for_a_claim_is_freed_before_it_goes() -> None:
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
def test_only_a_volume_that_is_newer_than_the_deletion_of_its_pvc_counts_as_unused(uid, deleted_at, expected):
    volume = {"metadata": {"creationTimestamp": "2026-01-01T10:00:00Z"}, "spec": {"claimRef": {"uid": "u1"}}}
    pvc = {"metadata": {"uid": uid, "deletionTimestamp": deleted_at}}
    assert is_bound_after_pvc_deletion(volume, pvc) == expected
