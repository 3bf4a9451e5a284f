# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patch a StatefulSet without restarting its pods."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from ..base.aliases import Object
from ..base.errors import Refused
from .client import Kube
from .objects import get_annotations
from .preconditions import write_unless_edited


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


def set_annotations(
    kube: Kube, namespace: str, name: str, annotations: Mapping[str, str | None], dry_run: bool
) -> bool:
    """Annotate a StatefulSet if it exists, and return whether that is a change. None removes a key."""
    statefulset = kube.get("StatefulSet", name, namespace)
    if not statefulset or all(
        get_annotations(statefulset).get(key) == annotations[key] for key in annotations
    ):
        return False
    metadata = {"uid": statefulset["metadata"]["uid"], "annotations": dict(annotations)}
    kube.merge_patch("StatefulSet", namespace, name, {"metadata": metadata}, dry_run)
    return True


def patch_unless_edited(kube: Kube, statefulset: Object, patch: Object, dry_run: bool = False) -> Object:
    """Patch a StatefulSet that may have been read a while ago, and return the result.

    :raises Conflict: the StatefulSet's spec, metadata or current revision has changed.
    """
    name, namespace = statefulset["metadata"]["name"], statefulset["metadata"]["namespace"]
    write = partial(kube.merge_patch, "StatefulSet", namespace, name, dry_run=dry_run)
    return write_unless_edited(kube, statefulset, patch, write)
