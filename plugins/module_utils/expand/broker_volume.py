# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The managed broker's part in a volume expansion."""

from __future__ import annotations

from ..aliases import Object
from ..broker.members import read_members
from ..broker.runtime import lifecycle
from ..broker.runtime.pod import require_broker
from ..broker.storage.growth import GrowthPlan, parse_size, plan_growth
from ..broker.storage.volume import check_not_lost
from ..cluster.managed_broker import find_managed_broker
from ..context import ModuleContext
from ..errors import Refused, raise_first, report_changed_on_error
from ..operation.lock import ClusterLock, raise_if_restore_unfinished


def plan_broker_growth(ctx: ModuleContext) -> GrowthPlan | None:
    """Return the plan for the broker's volume; None if there is no such volume.

    :raises PcError: the volume cannot get the requested size.
    """
    size, broker = parse_size(ctx, "broker_size"), find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker is None:
        if not ctx.params["size"]:
            text = f"Cannot expand the broker's volume: cluster {ctx.name} has no managed broker."
            raise Refused("set_missing", text, "To create the broker, run the ``broker`` playbook.")
        return None
    losses = check_not_lost(ctx, broker)
    if not ctx.params["size"]:
        raise_first([each.to_error() for each in losses])
    ctx.warnings.extend(f"{each.code}: {each.message}" for each in losses)
    return None if losses else plan_growth(ctx, broker.name, broker, size)


def grow_broker_volume(ctx: ModuleContext, growth: GrowthPlan | None, result: Object) -> Object:
    """Carry out the plan, except in check mode, and add that to the result for the members."""
    if growth is None:
        return {**result, "broker_plan": []}
    with report_changed_on_error(result["changed"]):
        lines = _carry_out(ctx, growth)

    outcome = f"{'Planned' if ctx.check_mode else 'Done'} for the broker: {'; '.join(lines)}."
    sentences = (
        result["summary"],
        outcome if lines else "The broker's PVC keeps its size (pc_broker_storage_size).",
    )
    changed = result["changed"] or bool(lines)
    return {**result, "changed": changed, "broker_plan": lines, "summary": " ".join(sentences).strip()}


def _carry_out(ctx: ModuleContext, growth: GrowthPlan) -> list[str]:
    restarts = growth.needs_restart and ctx.params["restart"]
    lines = [*growth.lines, *([lifecycle.describe_restart(growth.name)] if restarts else [])]
    with ClusterLock(ctx, "expand"):
        if lines:
            raise_if_restore_unfinished(ctx)
        if restarts:
            broker = require_broker(ctx, growth.name)
            lifecycle.check_new_pod(ctx, broker, broker).describe()
        if ctx.announce_plan(lines):
            with report_changed_on_error(changed=True):
                if restarts:
                    growth.grow_before_start(ctx)
                    members = read_members(ctx, must_be_healthy=False)
                    lifecycle.restart(ctx, members, require_broker(ctx, growth.name))
                lines += growth.finish(ctx, ctx.params["restart"])
    return lines
