# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patch a StatefulSet without restarting its pods."""

from __future__ import annotations

from ..aliases import Object
from ..errors import Conflict, Refused, retry_on_conflict
from .client import Kube


def patch_without_restart(kube: Kube, statefulset: Object, patch: Object) -> Object:
    """Patch a StatefulSet after a server-side dry run has shown that its pod template stays the same.

    Every write passes through admission control. A mutating policy that was added since the last write may
    change the pod template. Kubernetes would then restart all members, checking only their readiness.

    :raises Refused: the patch would change the pod template.
    """
    meta = statefulset["metadata"]
    patch_args = "StatefulSet", meta["namespace"], meta["name"], patch
    dry_run_result = kube.merge_patch(*patch_args, dry_run=True)
    if dry_run_result["spec"]["template"] != statefulset["spec"]["template"]:
        message = (
            f"Cannot patch StatefulSet {meta['name']}: an admission policy or webhook changes its pod"
            " template on every write, so Kubernetes would restart all members."
        )
        hint = (
            "Run the ``deploy`` playbook, which applies the changed pod template to one member at a time"
            " and checks its health. Then try again."
        )
        raise Refused("template_changed", message, hint)
    return kube.merge_patch(*patch_args)


def patch_unless_edited(kube: Kube, statefulset: Object, patch: Object, dry_run: bool = False) -> Object:
    """Patch a StatefulSet that may have been read a while ago, and return the result.

    The resourceVersion in the patch also expires whenever a pod's readiness changes, which happens all the
    time while members start or crash. Such a change does not stop the patch.

    :raises Conflict: the StatefulSet's spec, labels, annotations or current revision have changed.
    """
    name, namespace = statefulset["metadata"]["name"], statefulset["metadata"]["namespace"]

    def patch_current_version() -> Object:
        current = kube.get("StatefulSet", name, namespace)
        metadata = dict(patch["metadata"])
        if current and _get_edited_state(current) == _get_edited_state(statefulset):
            metadata["resourceVersion"] = current["metadata"]["resourceVersion"]
        return kube.merge_patch("StatefulSet", namespace, name, {**patch, "metadata": metadata}, dry_run)

    try:
        return kube.merge_patch("StatefulSet", namespace, name, patch, dry_run)
    except Conflict:
        return retry_on_conflict(patch_current_version)


def _get_edited_state(statefulset: Object) -> list[object]:
    """Return what a decision about the StatefulSet can depend on. The generation stands for the spec."""
    fields = ("uid", "generation", "labels", "annotations", "deletionTimestamp")
    return [*map(statefulset["metadata"].get, fields), statefulset.get("status", {}).get("currentRevision")]
