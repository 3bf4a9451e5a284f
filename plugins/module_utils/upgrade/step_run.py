# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_partition_step``: updates members to the staged revision."""

from __future__ import annotations

import typing as t

from ..broker.findings import add_warning_if_outdated
from ..cluster.model import Observation
from ..context import ModuleContext
from ..errors import BadInput, raise_first, report_changed_on_error
from ..k8s.client import require_statefulset
from .repair_run import repair_crashed_members
from .resize_run import resize_pods_in_place
from .run import build_upgrade_options, run_rollout, validate_timing_options
from .stage import check_staged_storage_format


def update_requested_members(ctx: ModuleContext) -> dict[str, t.Any]:
    """Update members to the new pod template, and return the module's result.

    The module option ``to`` sets how many members are updated, for example ``next`` or ``all``.
    """
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    if not ctx.check_mode:
        validate_timing_options(ctx)
        raise_first(check_staged_storage_format(ctx, statefulset))
    repair_result = repair_crashed_members(ctx, statefulset)
    if repair_result and not ctx.check_mode:
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    leader_last = statefulset["spec"].get("updateStrategy", {}).get("type") == "OnDelete"

    def build_options(observation: Observation) -> t.Any:
        return build_upgrade_options(
            ctx, leader_last, _resolve_max_updated_members(ctx.params["to"], observation, leader_last)
        )

    if ctx.check_mode:
        preview = run_rollout(ctx, build_options, "rolling", "update")
        return {**preview, "changed": True, "next_action": "move"} if repair_result else preview

    with report_changed_on_error(changed=bool(repair_result.get("changed"))):
        can_resize = ctx.params["in_place"] and ctx.params["to"] == "all"
        earlier_result = (resize_pods_in_place(ctx, statefulset) if can_resize else {}) or repair_result
    with report_changed_on_error(changed=bool(earlier_result.get("changed"))):
        result = run_rollout(ctx, build_options, "rolling", "update")
    return {
        **add_warning_if_outdated(ctx, result),
        **{
            key: earlier_result[key]
            for key in ("changed", "receipt_path")
            if earlier_result and not result[key]
        },
    }


def _resolve_max_updated_members(to: str, observation: Observation, leader_last: bool) -> int | None:
    """Return how many members should run the new revision after this run. None means all members."""
    updated_count = sum(
        1
        for member in observation.members
        if observation.sts and member.pod and member.pod.revision == observation.sts.update_revision
    )
    if to in ("all", "next", "canary"):
        return {"all": None, "next": updated_count + 1, "canary": max(1, updated_count)}[to]
    ordinals = [str(member.ordinal) for member in observation.members]
    if to not in ordinals or leader_last:
        hint = (
            "Give this option the value 'next' (one more member) or 'all'. An ordinal is not"
            " allowed, because this update does not follow ordinal order: it restarts the raft leaders last."
            if leader_last
            else f"Give this option the value 'next', 'all' or one of the ordinals {', '.join(ordinals)}."
        )
        raise BadInput("to", to, "it is not a valid target for this update.", hint)
    return len(ordinals) - ordinals.index(to)
