# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes to members' claims: notes what has written to them, has them outlive their set, or deletes them on
purpose.
"""

from __future__ import annotations

import contextlib
import typing as t

from ..aliases import Object
from ..cluster import names
from ..errors import Conflict, Refused, retry_on_conflict
from ..k8s.client import Kube
from ..k8s.objects import get_owner_uids
from ..wait import poll_until_timeout
from . import data_annotations
from .data_annotations import DataAnnotation

PVC_KIND = "PersistentVolumeClaim"
MAX_CONFLICT_ATTEMPTS = 3  # others write a claim's status
POLL_INTERVAL_SECONDS = 0.3  # seconds between two looks at what the controller does with claims


def write_data_annotations(
    kube: Kube, namespace: str, wanted: t.Mapping[str, DataAnnotation], dry_run: bool = False
) -> list[str]:
    """Note on claims which server has written to them; returns those that did not say so.

    :param wanted: by the claim's name. :raises Conflict: a claim is written by others all the time.
    """
    written: set[str] = set()

    def write() -> None:
        for claim in kube.list_objects(PVC_KIND, namespace).items:
            name = claim["metadata"]["name"]
            patch = data_annotations.build_annotation_patch(claim, wanted[name]) if name in wanted else None
            if patch and name not in written:
                kube.merge_patch(PVC_KIND, namespace, name, patch, dry_run)
                written.add(name)

    if wanted:
        retry_on_conflict(write, MAX_CONFLICT_ATTEMPTS)
    return sorted(written)


def delete_pvc(kube: Kube, claim: Object, dry_run: bool = False) -> None:
    """Delete a claim of a member on purpose: its guard goes first. A run that is killed between the two
    leaves one that the next deletes.
    """
    for last in (False, False, True):
        patch = names.build_finalizer_removal_patch(claim)
        meta = claim["metadata"]
        try:
            if patch:
                kube.merge_patch(PVC_KIND, meta["namespace"], meta["name"], patch, dry_run)
            break
        except Conflict:  # a claim's status is written by others too, as when its pod has just gone
            fresh = kube.get(PVC_KIND, meta["name"], meta["namespace"])
            if last or fresh is None or fresh["metadata"]["uid"] != meta["uid"]:
                raise
            claim = fresh
    kube.delete({**claim, "kind": PVC_KIND}, dry_run)


def retain_pvcs(kube: Kube, set_object: Object, pods: t.AbstractSet[str], seconds: float) -> None:
    """Have the claims outlive the set and its pods: no owner is left on them when this returns.

    :param pods: their UIDs.
    :raises Refused: they would still go with it; nothing was deleted.
    """
    meta = set_object["metadata"]
    policy = {"whenDeleted": "Retain", "whenScaled": "Retain"}
    patch = {
        "metadata": {"resourceVersion": meta["resourceVersion"]},
        "spec": {"persistentVolumeClaimRetentionPolicy": policy},
    }
    written = kube.merge_patch("StatefulSet", meta["namespace"], meta["name"], patch)
    generation = written["metadata"]["generation"]
    ours = pods | {meta["uid"]}

    for _attempt in poll_until_timeout(seconds, POLL_INTERVAL_SECONDS):
        # Once the controller has seen the policy it gives no claim an owner any more. It takes the owner away
        # only where the member has a pod.
        live = kube.get("StatefulSet", meta["name"], meta["namespace"]) or {}
        seen = live.get("status", {}).get("observedGeneration", 0) >= generation
        owned = [claim for claim in _list_statefulset_pvcs(kube, set_object) if get_owner_uids(claim) & ours]
        if seen and not owned:
            return
        for claim in owned if seen else ():
            _remove_owner_references(kube, claim, ours)
    text = f"the StatefulSet deletes its claims with itself, and still would after {seconds:.0f} s"
    raise Refused("retention_delete", text, "see whether the controller-manager runs, then run again")


def _remove_owner_references(kube: Kube, claim: Object, ours: t.Container[str]) -> None:
    """Take these owners off a claim; where somebody else writes it meanwhile, the next pass does it."""
    meta = claim["metadata"]
    left = [owner for owner in meta["ownerReferences"] if owner["uid"] not in ours]
    patch = {"metadata": {"resourceVersion": meta["resourceVersion"], "ownerReferences": left or None}}
    with contextlib.suppress(Conflict):
        kube.merge_patch("PersistentVolumeClaim", meta["namespace"], meta["name"], patch)


def _list_statefulset_pvcs(kube: Kube, set_object: Object) -> list[Object]:
    """The claims that the set has made, and may delete."""
    meta = set_object["metadata"]
    every = kube.list_objects(PVC_KIND, meta["namespace"]).items
    return names.filter_cluster_pvcs(every, meta["name"], set_object, ())
