# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_partition_step``: updates members to the staged revision."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import BadInput, raise_first
from ...cluster.model import Observation
from ...engine.context import ModuleContext
from ...engine.operation import Plan, run_operation
from ...k8s.client import require_statefulset
from .broker_step import continue_with_broker
from .repair_run import repair_crashed_members
from .resize_run import resize_pods_in_place
from .run import RollingUpdate, build_upgrade_options, validate_timing_options
from .stage import check_staged_storage_format


def update_requested_members(ctx: ModuleContext) -> Object:
    """Update members to the new pod template, and return the module's result."""
    return continue_with_broker(ctx, run_operation(MemberUpdate(ctx)), ctx.options.planned_image)


class MemberUpdate(RollingUpdate):
    """Gives the staged pod template to as many members as the option ``to`` asks for."""

    name = "update"
    state_annotation = "rolling"

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self.inherited_lease = ctx.options.lease_holder

    def plan(self) -> Plan:
        """Return whether a member, the update strategy or the update's state has to change."""
        ctx = self.ctx
        self._statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        if not ctx.check_mode:
            validate_timing_options(ctx)
        observation = self.observer.observe()
        self._choose_options(observation)
        return self.plan_remaining_update(observation)

    def _choose_options(self, observation: Observation) -> None:
        leader_last = self._statefulset["spec"].get("updateStrategy", {}).get("type") == "OnDelete"
        limit = _resolve_max_updated_members(self.ctx.options.to, observation, leader_last)
        self.options = build_upgrade_options(self.ctx, leader_last, limit)

    def check(self) -> None:
        """Check that the staged image can read the members' data."""
        if not self.ctx.check_mode:
            raise_first(check_staged_storage_format(self.ctx, self._statefulset))

    def build_preview(self, plan: Plan) -> Object:
        """Return the result of a run without writes. Check mode adds the next action."""
        result = super().build_preview(plan)
        if not self.ctx.check_mode:
            return result
        result |= self.preview_next_action()
        needs_repair = repair_crashed_members(self.ctx, self._statefulset)
        return {**result, "changed": True, "next_action": "move"} if needs_repair else result

    def act(self) -> Object:
        """Repair crashed members, resize pods in place where that is enough, and restart the others."""
        ctx = self.ctx
        earlier = repair_crashed_members(ctx, self._statefulset)
        if earlier:
            self.changed = True
            self._statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
            self._choose_options(self.observer.observe())
        if ctx.options.in_place and ctx.options.to == "all":
            earlier = resize_pods_in_place(ctx, self._statefulset) or earlier
        if earlier:
            self.changed |= earlier["changed"]
            self.recent_observation = None
        result = super().act()
        return {**result, "receipt_path": result["receipt_path"] or earlier.get("receipt_path", "")}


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
