# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_pvc_check``, which checks the PVCs and their PersistentVolumes once."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..cluster.pvc_findings import DEFAULT_MIN_FREE_PERCENT, mark_usage_unavailable
from ..context import ModuleContext
from ..errors import BadInput, Refused
from . import findings, report
from .observe import StorageObserver


def check_pvcs(ctx: ModuleContext) -> dict[str, t.Any]:
    """Observe the PVCs once and return the result of ``pc_pvc_check``.

    :raises BadInput: ``min_free_percent`` or ``previous`` is invalid.
    :raises Refused: a check failed and ``must_pass`` is set.
    """
    requested_percent, previous_result = ctx.params["min_free_percent"], ctx.params["previous"]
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
    observation = StorageObserver(ctx.kube, ctx.namespace, ctx.name).observe()
    if requested_percent is None:
        observation = replace(
            observation,
            pvcs={
                name: mark_usage_unavailable(pvc, observation.observed_at)
                for name, pvc in observation.pvcs.items()
            },
        )
    evaluation = findings.evaluate_pvcs(observation, min_free_percent)
    result = {"changed": False, **report.build_pvc_check_result(observation, evaluation, previous_rows)}
    if ctx.params["must_pass"] and evaluation.reasons:
        first_reason = evaluation.reasons[0]
        message = f"The PVC check failed: {first_reason.code}: {first_reason.message}"
        raise Refused(first_reason.code, message, first_reason.format_hint(), result)
    return result
