# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_pvc_check``, which checks the PVCs and their PersistentVolumes once."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...base.errors import BadInput, Refused
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.broker.managed_broker import find_managed_broker, read_pvc
from ...cluster.volumes import broker_pvc, findings
from ...cluster.volumes.model import StorageObservation
from ...cluster.volumes.observe import StorageObserver
from ...cluster.volumes.pvc_findings import DEFAULT_MIN_FREE_PERCENT, mark_usage_unavailable
from ...cluster.volumes.shared_folders import warn_about_shared_folders
from ...engine.context import ModuleContext
from . import report


def check_pvcs(ctx: ModuleContext) -> dict[str, t.Any]:
    """Observe the PVCs once and return the result of ``pc_pvc_check``.

    :raises BadInput: ``min_free_percent`` or ``previous`` is invalid.
    :raises Refused: a check failed and ``must_pass`` is set.
    """
    requested_percent, previous_result = ctx.options.min_free_percent, ctx.options.previous
    min_free_percent = DEFAULT_MIN_FREE_PERCENT if requested_percent is None else requested_percent
    if not 0 <= min_free_percent <= 100:
        raise BadInput(
            "min_free_percent",
            min_free_percent,
            "it must be a percentage from 0 to 100.",
            "Use a value from 0 to 100. The value 0 disables the free space check.",
        )
    previous_rows = previous_result.get("claims", [])
    if (previous_result and "claims" not in previous_result) or not isinstance(previous_rows, list):
        raise BadInput(
            "previous",
            sorted(previous_result),
            "it must be a result of pc_pvc_check.",
            "Register the result of an earlier pc_pvc_check task and pass it unchanged as ``previous``. If"
            " there is no earlier result, pass ``{}``.",
        )
    observation, broker_storage = _observe(ctx, ctx.name), None
    evaluation = findings.evaluate_pvcs(observation, min_free_percent)
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker and (storage := _observe(ctx, broker.name)).sts:
        # A stopped broker must have its PVC too.
        broker_storage = replace(storage, sts=replace(storage.sts, ordinals=range(BROKER_ID, BROKER_ID + 1)))
        loss = broker.explain_lost_volume(read_pvc(ctx.kube, ctx.namespace, broker.name))
        evaluation = broker_pvc.add_findings(evaluation, broker_storage, min_free_percent, loss)
    pvcs = [*observation.pvcs.values(), *(broker_storage.pvcs.values() if broker_storage else ())]
    concerns = (*evaluation.concerns, *warn_about_shared_folders(ctx.kube, pvcs))
    evaluation = replace(evaluation, concerns=concerns)
    previous_rows = [*previous_rows, previous_result.get("broker_claim")]
    result = {
        "changed": False,
        **report.build_pvc_check_result(observation, evaluation, previous_rows, broker_storage),
    }
    if ctx.options.must_pass and evaluation.reasons:
        first_reason = evaluation.reasons[0]
        message = f"The PVC check failed: {first_reason.code}: {first_reason.message}"
        raise Refused(first_reason.code, message, first_reason.format_hint(), result)
    return result


def _observe(ctx: ModuleContext, statefulset_name: str) -> StorageObservation:
    observation = StorageObserver(ctx.kube, ctx.namespace, statefulset_name).observe()
    if ctx.options.min_free_percent is not None:
        return observation
    now = observation.observed_at
    return replace(
        observation, pvcs={name: mark_usage_unavailable(pvc, now) for name, pvc in observation.pvcs.items()}
    )
