# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_history``: the revisions of the StatefulSet and the pods that run them."""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..cluster import history
from ..context import ModuleContext
from ..k8s.client import require_statefulset


def list_revisions(job: ModuleContext) -> dict[str, t.Any]:
    """Read the three at once and tell what they say together."""
    with ThreadPoolExecutor(max_workers=3) as pool:
        asked = pool.submit(require_statefulset, job.kube, job.namespace, job.name)
        pods, revisions = (
            pool.submit(job.kube.list_objects, kind, job.namespace) for kind in ("Pod", "ControllerRevision")
        )
    live = asked.result()
    return {
        "changed": False,
        **history.build_history_result(
            live,
            pods.result().items,
            revisions.result().items,
            job.profile_for_statefulset(live),
            job.kube.now(),
        ),
    }
