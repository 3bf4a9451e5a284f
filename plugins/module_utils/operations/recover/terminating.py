# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Frees the volumes of a deleted cluster from PVCs, and from a namespace, that are stuck in Terminating.

A deletion cannot be undone. This collection's finalizer keeps a PVC in Terminating, and with it the
namespace, so the finalizer must go before new PVCs can bind to the volumes.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Sequence

from ...base.aliases import Object
from ...base.errors import Refused, retry_on_conflict
from ...base.wait import describe_wait
from ...cluster import names
from ...engine.context import ModuleContext
from ...engine.steps import PVC_KIND
from ...k8s.namespaces import is_namespace_terminating
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import ClaimRef, make_claim_ref_matcher, patch_pv_after_owner_check

POLL_SECONDS = 1.0


def release_terminating_pvcs(ctx: ModuleContext, pvcs: Sequence[Object]) -> None:
    """Set each PVC's volume to ``Retain``, and only then remove this collection's finalizers from the PVCs.

    In check mode the writes are dry runs.

    :raises Refused: a PersistentVolume does not belong to the PVC that names it.
    """
    for pvc in pvcs:
        if pvc.get("status", {}).get("phase") == "Bound":
            meta = pvc["metadata"]
            retry_on_conflict(
                functools.partial(
                    patch_pv_after_owner_check,
                    ctx.kube,
                    pvc["spec"]["volumeName"],
                    build_reclaim_policy_patch("Retain"),
                    make_claim_ref_matcher(ClaimRef(ctx.namespace, meta["name"], meta["uid"])),
                    ctx.check_mode,
                )
            )
    retry_on_conflict(lambda: _remove_finalizers(ctx, pvcs))


def _remove_finalizers(ctx: ModuleContext, pvcs: Iterable[Object]) -> None:
    for pvc in _list_remaining_pvcs(ctx, pvcs):
        if patch := names.build_finalizer_removal_patch(pvc):
            ctx.kube.merge_patch(PVC_KIND, ctx.namespace, pvc["metadata"]["name"], patch, ctx.check_mode)


def _list_remaining_pvcs(ctx: ModuleContext, pvcs: Iterable[Object]) -> list[Object]:
    uids = {pvc["metadata"]["uid"] for pvc in pvcs}
    return [
        pvc for pvc in ctx.kube.list_objects(PVC_KIND, ctx.namespace).items if pvc["metadata"]["uid"] in uids
    ]


def wait_for_deletions(ctx: ModuleContext, pvcs: Sequence[Object]) -> None:
    """Block until these PVCs are gone and the namespace is no longer Terminating.

    :raises Refused: an object is still Terminating when the step timeout expires.
    """
    code = subject = ""
    for _attempt in ctx.waiter.poll(POLL_SECONDS):
        describe_wait(f"Namespace {ctx.namespace} or the members' PVCs are still being deleted.")
        if remaining := _list_remaining_pvcs(ctx, pvcs):
            code, subject = "claim_terminating", f"PVC {remaining[0]['metadata']['name']}"
        elif is_namespace_terminating(ctx.kube, ctx.namespace):
            code, subject = "namespace_terminating", f"namespace {ctx.namespace}"
        else:
            return
        ctx.progress.log_changes([f"waiting: {code}: Kubernetes is deleting {subject}."])
    raise Refused(
        code,
        f"Timed out waiting for Kubernetes to delete {subject}. The members' volumes are retained.",
        "The object's finalizers and status show what blocks its deletion. Remove that cause, then run the"
        " playbook again.",
    )
