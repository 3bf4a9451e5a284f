# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_history``: the revisions of the StatefulSet and the pods that run them."""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor

from ...cluster import history
from ...engine.context import ModuleContext
from ...k8s.client import require_statefulset


def list_revisions(ctx: ModuleContext) -> dict[str, t.Any]:
    """Read the StatefulSet, its pods and its ControllerRevisions in parallel, and return the history."""
    with ThreadPoolExecutor(max_workers=3) as pool:
        statefulset_future = pool.submit(require_statefulset, ctx.kube, ctx.namespace, ctx.name)
        pods, revisions = (
            pool.submit(ctx.kube.list_objects, kind, ctx.namespace) for kind in ("Pod", "ControllerRevision")
        )
    statefulset = statefulset_future.result()
    return {
        "changed": False,
        **history.build_history_result(
            statefulset,
            pods.result().items,
            revisions.result().items,
            ctx.choose_server_profile(statefulset),
            ctx.kube.now(),
        ),
    }
