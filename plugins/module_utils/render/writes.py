# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes planned changes, each with the object's version as its precondition."""

from __future__ import annotations

from functools import partial

from ..base.aliases import Object
from ..cluster import object_defaults
from ..k8s.client import Kube
from ..k8s.objects import build_merge_patch
from ..k8s.preconditions import write_unless_edited
from .changes import ObjectChange


def apply_changes(kube: Kube, changes: list[ObjectChange], force: bool) -> None:
    """Write the objects that differ. An update fails if its object was edited after the plan was made."""
    for change in changes:
        if change.action == "unchanged":
            continue
        obj = change.desired
        if obj["kind"] == "Secret" and change.current is None:
            kube.create(obj)
        elif change.current is None:
            kube.apply(obj, force=force)
        else:
            written = change.current
            if change.needs_apply:
                written = write_unless_edited(kube, written, obj, partial(kube.apply, force=force))
            if change.needs_patch or not change.needs_apply:
                patch_object(kube, written, change.dry_run_result)


def patch_object(kube: Kube, current: Object, planned: Object, dry_run: bool = False) -> None:
    """Give an object the planned labels, annotations and spec, except for a pod template."""
    meta = current["metadata"]
    patch = object_defaults.build_metadata_patch(current, planned) or {}
    old_spec, new_spec = ({**obj.get("spec", {}), "template": None} for obj in (current, planned))
    if current["kind"] in ("StatefulSet", "Service") and old_spec != new_spec:
        patch["spec"] = build_merge_patch(old_spec, new_spec)
    if patch:
        write = partial(kube.merge_patch, current["kind"], meta["namespace"], meta["name"], dry_run=dry_run)
        if current["kind"] == "Lease":  # this run has taken it since the plan was made, and keeps renewing it
            write(
                {
                    "metadata": {
                        key: value for key, value in patch["metadata"].items() if key != "resourceVersion"
                    }
                }
            )
        else:
            write_unless_edited(kube, current, patch, write)
