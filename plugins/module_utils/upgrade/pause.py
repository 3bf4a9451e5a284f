# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_pause``: sets or removes the annotation that pauses updates."""

from __future__ import annotations

import typing as t

from ..cluster.names import KEY_PREFIX, get_annotation
from ..context import ModuleContext
from ..errors import retry_on_conflict
from ..k8s.client import require_statefulset
from ..k8s.statefulset_patch import patch_without_restart


def set_paused(job: ModuleContext) -> dict[str, t.Any]:
    """Note it, on the version that was read: a set's status moves while its pods do, and each move is a new
    version.
    """
    return retry_on_conflict(lambda: _write_pause_annotations(job))


def _write_pause_annotations(job: ModuleContext) -> dict[str, t.Any]:
    found = require_statefulset(job.kube, job.namespace, job.name)
    wanted = _build_pause_annotations(job.params["paused"], get_annotation(found, "state"))
    differing = {
        name: value for name, value in wanted.items() if (value or "") != get_annotation(found, name)
    }
    if differing and not job.check_mode:
        annotations = {KEY_PREFIX + name: value for name, value in differing.items()}
        patch = {
            "metadata": {"resourceVersion": found["metadata"]["resourceVersion"], "annotations": annotations}
        }
        patch_without_restart(job.kube, found, patch)
    return {
        "changed": bool(differing),
        "paused": bool(wanted["paused"]),
        "state": wanted["state"] or "",
        "summary": "updates are held" if wanted["paused"] else "updates are not held",
    }


def _build_pause_annotations(paused: bool, state: str) -> dict[str, str | None]:
    """Notes by name; None removes one. A state that is not ours to end stays."""
    if paused:
        return {"paused": "true", "state": "paused"}
    return {"paused": None, "state": None if state == "paused" else state or None}
