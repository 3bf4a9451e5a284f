# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_pvc_check``: checks the PVCs and their volumes once."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..cluster.pvc_findings import DEFAULT_MIN_FREE_PERCENT, mark_usage_unavailable
from ..context import ModuleContext
from ..errors import BadInput, Refused
from . import findings, report
from .observe import StorageObserver


def check_pvcs(job: ModuleContext) -> dict[str, t.Any]:
    """Look once; report."""
    given, former = job.params["min_free_percent"], job.params["previous"]
    least = DEFAULT_MIN_FREE_PERCENT if given is None else given
    if not 0 <= least <= 100:
        raise BadInput("min_free_percent", least, "is no percentage", "give 0 to 100; 0 asks for nothing")
    rows = former.get("claims", [])
    if (former and "claims" not in former) or not isinstance(rows, list):
        raise BadInput(
            "previous",
            sorted(former),
            "is no result of this module",
            "give a registered result as it is, or {} for none",
        )
    seen = StorageObserver(job.kube, job.namespace, job.name).observe()
    if given is None:
        seen = replace(
            seen,
            pvcs={name: mark_usage_unavailable(claim, seen.observed_at) for name, claim in seen.pvcs.items()},
        )
    found = findings.evaluate_pvcs(seen, least)
    facts = {"changed": False, **report.build_check_result(seen, found, rows)}
    if job.params["must_pass"] and found.reasons:
        first = found.reasons[0]
        text = f"the claims are not as they should be: {first.code}: {first.message}"
        raise Refused(first.code, text, partial_result=facts)
    return facts
