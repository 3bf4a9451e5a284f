# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The managed broker's part in a volume expansion."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import Refused, raise_first, report_changed_on_error
from ...broker.members import read_members
from ...broker.runtime import lifecycle
from ...broker.runtime.pod import require_broker
from ...broker.storage.growth import GrowthPlan, parse_size, plan_growth
from ...broker.storage.volume import check_not_lost
from ...cluster.broker.managed_broker import find_managed_broker
from ...engine.context import ModuleContext
from ...engine.operation import Operation, Plan, run_operation


def plan_broker_growth(ctx: ModuleContext) -> GrowthPlan | None:
    """Return the plan for the broker's volume; None if there is no such volume.

    :raises PcError: the volume cannot get the requested size.
    """
    size = parse_size("broker_size", ctx.options.broker_size)
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker is None:
        if not ctx.options.size:
            text = f"Cannot expand the broker's volume: cluster {ctx.name} has no managed broker."
            raise Refused("set_missing", text, "To create the broker, run the ``broker`` playbook.")
        return None
    losses = check_not_lost(ctx, broker)
    if not ctx.options.size:
        raise_first([each.to_error() for each in losses])
    ctx.warnings.extend(f"{each.code}: {each.message}" for each in losses)
    return None if losses else plan_growth(ctx, broker.name, broker, size)


def grow_broker_volume(ctx: ModuleContext, growth: GrowthPlan | None, result: Object) -> Object:
    """Carry out the plan, except in check mode, and add that to the result for the members."""
    if growth is None:
        return {**result, "broker_plan": []}
    with report_changed_on_error(result["changed"]):
        lines = run_operation(BrokerVolumeGrowth(ctx))["plan"]

    outcome = f"{'Planned' if ctx.check_mode else 'Done'} for the broker: {'; '.join(lines)}."
    sentences = (
        result["summary"],
        outcome if lines else "The broker's PVC keeps its size (pc_broker_storage_size).",
    )
    changed = result["changed"] or bool(lines)
    return {**result, "changed": changed, "broker_plan": lines, "summary": " ".join(sentences).strip()}


class BrokerVolumeGrowth(Operation):
    """Expands the broker's PVC, and restarts the broker if its file system grows only then."""

    name = "expand"

    def plan(self) -> Plan:
        """Return the steps. The members' expansion may have taken long, so the broker is read again."""
        growth = plan_broker_growth(self.ctx)
        self.result["plan"] = []
        if growth is None:
            return Plan(False, {})
        self._growth, self._restarts = growth, growth.needs_restart and self.ctx.options.restart
        self.result["plan"] = [
            *growth.lines,
            *([lifecycle.describe_restart(growth.name)] if self._restarts else []),
        ]
        return Plan(bool(self.result["plan"]), {})

    def check(self) -> None:
        """Check that the broker could start again, and log the plan."""
        ctx = self.ctx
        if self._restarts:
            broker = require_broker(ctx, self._growth.name)
            lifecycle.check_new_pod(ctx, broker, broker).describe()
        ctx.progress.log_changes([f"plan: {line}" for line in self.result["plan"]])

    def act(self) -> Object:
        """Expand the PVC."""
        ctx, growth = self.ctx, self._growth
        self.changed = True
        if self._restarts:
            growth.grow_before_start(ctx)
            members = read_members(ctx, must_be_healthy=False)
            lifecycle.restart(ctx, members, require_broker(ctx, growth.name))
        return {"plan": [*self.result["plan"], *growth.finish(ctx, ctx.options.restart)]}
