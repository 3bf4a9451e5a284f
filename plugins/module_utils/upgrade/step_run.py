# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_partition_step``: updates members to the staged revision."""

from __future__ import annotations

import typing as t

from ..cluster.model import Observation
from ..context import ModuleContext
from ..errors import BadInput, report_changed_on_error
from ..k8s.client import require_statefulset
from .resize_run import resize_pods_in_place
from .run import build_upgrade_options, run_rollout, validate_timing_options


def step_partition(job: ModuleContext) -> dict[str, t.Any]:
    """Find out how far to go, then go."""
    live = require_statefulset(job.kube, job.namespace, job.name)
    leader_last = live["spec"].get("updateStrategy", {}).get("type") == "OnDelete"

    def goal(seen: Observation) -> t.Any:
        return build_upgrade_options(
            job, leader_last, _resolve_max_updated_members(job.params["to"], seen, leader_last)
        )

    if job.check_mode:
        return run_rollout(job, goal, "rolling", "update")

    validate_timing_options(job)
    first = resize_pods_in_place(job, live) if job.params["in_place"] and job.params["to"] == "all" else {}
    with report_changed_on_error(changed=bool(first.get("changed"))):
        done = run_rollout(job, goal, "rolling", "update")
    return {**done, **{name: first[name] for name in ("changed", "receipt_path") if first and not done[name]}}


def _resolve_max_updated_members(to: str, seen: Observation, leader_last: bool) -> int | None:
    """How many members may be on the staged revision at the end; None is all."""
    done = sum(1 for m in seen.members if seen.sts and m.pod and m.pod.revision == seen.sts.update_revision)
    if to in ("all", "next", "canary"):
        return {"all": None, "next": done + 1, "canary": max(1, done)}[to]
    ordinals = [str(m.ordinal) for m in seen.members]
    if to not in ordinals or leader_last:
        hint = "use next or all" if leader_last else f"ordinals are {', '.join(ordinals)}; or use next or all"
        raise BadInput("to", to, "is no way to say how far", hint)
    return len(ordinals) - ordinals.index(to)
