# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard of claims: what a deployment writes, what it leaves alone, and who takes it off."""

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
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.model import (
    DeletePvc,
    RestoreRunOptions,
    RestoreState,
    decide_how_to_delete_pvc,
)

from .test_evaluation import claim as bound

Object = dict[str, t.Any]
USED = "kubernetes.io/pvc-protection"


def claim(*finalizers: str, going: bool = False) -> Object:
    """As the API server has it."""
    deleted = {"deletionTimestamp": "2026-01-01T00:00:00Z"} if going else {}
    return {
        "metadata": {"name": "data-pc-0", "resourceVersion": "7", "finalizers": list(finalizers), **deleted}
    }


def patch(*finalizers: str) -> Object:
    return {"metadata": {"resourceVersion": "7", "finalizers": list(finalizers) or None}}


@pytest.mark.parametrize(
    "what, live, on, written",
    [
        ("it is added", claim(USED), True, patch(USED, GUARD_FINALIZER)),
        ("once", claim(USED, GUARD_FINALIZER), True, None),
        ("it is taken off, and nobody else's", claim(USED, GUARD_FINALIZER), False, patch(USED)),
        ("the last one too", claim(GUARD_FINALIZER), False, patch()),
        ("where there is none nothing is written", claim(USED), False, None),
        ("a claim that is being deleted takes none", claim(USED, going=True), True, None),
        ("and is not let go by a deployment", claim(GUARD_FINALIZER, going=True), False, None),
    ],
)
def test_a_deployment(what: str, live: Object, on: bool, written: Object | None) -> None:
    assert build_guard_finalizer_patch(live, on) == written, what


def test_a_claim_without_finalizers_at_all_can_be_guarded() -> None:
    assert build_guard_finalizer_patch(
        {"metadata": {"name": "data-pc-0", "resourceVersion": "7"}}, True
    ) == patch(GUARD_FINALIZER)


def test_who_deletes_on_purpose_takes_it_off() -> None:
    assert (
        build_finalizer_removal_patch(claim(USED, GUARD_FINALIZER, going=True)) == patch(USED)
        and build_finalizer_removal_patch(claim(USED)) is None
    )
    assert build_finalizer_removal_patch(claim(USED, REPLACING_FINALIZER, going=True)) == patch(USED), (
        "and the hold of a replacement that was given up"
    )


@pytest.mark.parametrize(
    "going, held, goes", [(False, False, True), (False, True, True), (True, True, True), (True, False, False)]
)
def test_a_restore_lets_a_claim_go_that_only_we_keep(going: bool, held: bool, goes: bool) -> None:
    found = replace(bound(0), terminating=going, finalizers=(GUARD_FINALIZER,) if held else ())
    look = RestoreState(0.0, None, pvcs={"data-pc-0": found})
    assert (
        decide_how_to_delete_pvc(look, RestoreRunOptions("r"), "data-pc-0", 0) == DeletePvc("data-pc-0")
    ) is goes
