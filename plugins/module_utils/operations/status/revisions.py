# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_history``: the StatefulSet's revisions, the pods that run them, and the receipts."""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor

from ...broker.findings import check_release
from ...cluster import history
from ...cluster.members import find_unfinished_offline_upgrade
from ...engine.context import ModuleContext
from ...engine.receipts.receipts_and_events import list_stored_receipts
from ...k8s.client import require_statefulset
from . import receipt_table


def list_revisions(ctx: ModuleContext) -> dict[str, t.Any]:
    """Read the StatefulSet, its pods, its ControllerRevisions and the receipts, and return the history."""
    kube = ctx.kube
    with ThreadPoolExecutor(max_workers=4) as pool:
        statefulset_future = pool.submit(require_statefulset, kube, ctx.namespace, ctx.name)
        receipts = pool.submit(list_stored_receipts, kube, ctx.namespace, ctx.name)
        pods, revisions = (
            pool.submit(kube.list_objects, kind, ctx.namespace) for kind in ("Pod", "ControllerRevision")
        )
    statefulset = statefulset_future.result()
    profile = ctx.choose_server_profile(statefulset)
    result = history.build_history_result(
        statefulset, pods.result().items, revisions.result().items, profile, kube.now()
    )
    operations = [receipt_table.summarize_receipt(each) for each in receipts.result()]
    unfinished = find_unfinished_offline_upgrade(statefulset)
    reasons = [unfinished] if unfinished else check_release(ctx, profile, statefulset)
    return {
        "changed": False,
        **result,
        "operations": operations,
        "table": [*result["table"], *receipt_table.format_table(operations)],
        "summary": "The last release is unfinished." if reasons else result["summary"],
        "warnings": [f"{each.code}: {each.message}" for each in reasons],
    }
