# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_pause``: sets or removes the annotation that pauses updates."""

from __future__ import annotations

import typing as t

from ...base.errors import retry_on_conflict
from ...cluster.names import KEY_PREFIX, get_annotation
from ...engine.context import ModuleContext
from ...k8s.client import require_statefulset
from ...k8s.statefulset_patch import patch_without_restart


def pause_or_resume_updates(ctx: ModuleContext) -> dict[str, t.Any]:
    """Pause or resume updates by annotating the StatefulSet, and return the module's result.

    Conflicts are retried, because every change of the StatefulSet's status creates a new resourceVersion.
    """
    return retry_on_conflict(lambda: _write_pause_annotations(ctx))


def _write_pause_annotations(ctx: ModuleContext) -> dict[str, t.Any]:
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    desired = _build_pause_annotations(ctx.options.paused, get_annotation(statefulset, "state"))
    changes = {
        name: value for name, value in desired.items() if (value or "") != get_annotation(statefulset, name)
    }
    if changes and not ctx.check_mode:
        annotations = {KEY_PREFIX + name: value for name, value in changes.items()}
        patch = {
            "metadata": {
                "resourceVersion": statefulset["metadata"]["resourceVersion"],
                "annotations": annotations,
            }
        }
        patch_without_restart(ctx.kube, statefulset, patch)
    return {
        "changed": bool(changes),
        "paused": bool(desired["paused"]),
        "state": desired["state"] or "",
        "summary": "Updates are paused." if desired["paused"] else "Updates are not paused.",
    }


def _build_pause_annotations(paused: bool, state: str) -> dict[str, str | None]:
    """Return the desired annotations, keyed without their prefix. A value of None removes an annotation.

    Resuming clears the state annotation only if its value is ``paused``.
    """
    if paused:
        return {"paused": "true", "state": "paused"}
    return {"paused": None, "state": None if state == "paused" else state or None}
