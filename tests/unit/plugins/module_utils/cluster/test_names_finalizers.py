# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard finalizer on PVCs: when a deployment adds or removes it, and when other operations remove it."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    GUARD_FINALIZER,
    REPLACING_FINALIZER,
    build_finalizer_removal_patch,
    build_guard_finalizer_patch,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.model import (
    DeletePvc,
    RestoreRunOptions,
    RestoreState,
    decide_how_to_delete_pvc,
)

from .test_evaluation import build_bound_pvc

Object = dict[str, t.Any]
PVC_PROTECTION = "kubernetes.io/pvc-protection"


def build_pvc(*finalizers: str, terminating: bool = False) -> Object:
    """Return a PVC object as the API server returns it."""
    deleted = {"deletionTimestamp": "2026-01-01T00:00:00Z"} if terminating else {}
    return {
        "metadata": {"name": "data-pc-0", "resourceVersion": "7", "finalizers": list(finalizers), **deleted}
    }


def build_patch(*finalizers: str) -> Object:
    return {"metadata": {"resourceVersion": "7", "finalizers": list(finalizers) or None}}


@pytest.mark.parametrize(
    "case, live, is_enabled, expected_patch",
    [
        ("the guard is added", build_pvc(PVC_PROTECTION), True, build_patch(PVC_PROTECTION, GUARD_FINALIZER)),
        ("the guard is added only once", build_pvc(PVC_PROTECTION, GUARD_FINALIZER), True, None),
        (
            "only the guard is removed",
            build_pvc(PVC_PROTECTION, GUARD_FINALIZER),
            False,
            build_patch(PVC_PROTECTION),
        ),
        ("the guard is removed as the last finalizer", build_pvc(GUARD_FINALIZER), False, build_patch()),
        ("no guard to remove", build_pvc(PVC_PROTECTION), False, None),
        ("a terminating PVC gets no guard", build_pvc(PVC_PROTECTION, terminating=True), True, None),
        ("a terminating PVC keeps its guard", build_pvc(GUARD_FINALIZER, terminating=True), False, None),
    ],
)
def test_deployment_adds_or_removes_only_the_guard_finalizer_and_skips_terminating_pvcs(
    case: str, live: Object, is_enabled: bool, expected_patch: Object | None
) -> None:
    assert build_guard_finalizer_patch(live, is_enabled) == expected_patch, case


def test_guard_finalizer_is_added_to_a_pvc_without_a_finalizers_field() -> None:
    assert build_guard_finalizer_patch(
        {"metadata": {"name": "data-pc-0", "resourceVersion": "7"}}, True
    ) == build_patch(GUARD_FINALIZER)


def test_deliberate_pvc_deletion_removes_only_the_collections_finalizers() -> None:
    assert (
        build_finalizer_removal_patch(build_pvc(PVC_PROTECTION, GUARD_FINALIZER, terminating=True))
        == build_patch(PVC_PROTECTION)
        and build_finalizer_removal_patch(build_pvc(PVC_PROTECTION)) is None
    )
    assert build_finalizer_removal_patch(
        build_pvc(PVC_PROTECTION, REPLACING_FINALIZER, terminating=True)
    ) == build_patch(PVC_PROTECTION), "the finalizer of an abandoned replacement is also removed"


@pytest.mark.parametrize(
    "terminating, is_guarded, is_deleted",
    [(False, False, True), (False, True, True), (True, True, True), (True, False, False)],
)
def test_restore_deletes_a_pvc_unless_it_is_already_terminating_and_has_no_guard_finalizer(
    terminating: bool, is_guarded: bool, is_deleted: bool
) -> None:
    pvc = replace(
        build_bound_pvc(0), terminating=terminating, finalizers=(GUARD_FINALIZER,) if is_guarded else ()
    )
    state = RestoreState(0.0, None, pvcs={"data-pc-0": pvc})
    assert (
        decide_how_to_delete_pvc(state, RestoreRunOptions("r"), "data-pc-0", 0) == DeletePvc("data-pc-0")
    ) is is_deleted
