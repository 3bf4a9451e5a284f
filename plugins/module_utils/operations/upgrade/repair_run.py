# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the staged pod template to the members that are down, before the rolling update starts."""

from __future__ import annotations

from collections.abc import Iterable

from ...base.aliases import Object
from ...base.wait import describe_wait, poll_until_timeout
from ...cluster import views
from ...cluster.model import Reason
from ...engine.context import ModuleContext
from ...engine.operation import Plan, run_operation
from ...engine.steps import Action, StepState
from ...engine.stepwise import StepwiseOperation
from . import repair

CONTROLLER_TIMEOUT_SECONDS = 15.0  # for the StatefulSet controller to observe a template that was just staged


def repair_crashed_members(ctx: ModuleContext, statefulset: Object) -> Object:
    """Replace the pods of crashed members, and wait until those members serve again.

    Return a module result, or an empty dict if no repair is needed. No member is queried if all are Ready.

    :raises PcError: a precondition failed, or the members do not start with the new pod template either.
    """
    if statefulset.get("status", {}).get("readyReplicas", 0) >= statefulset["spec"].get("replicas", 1):
        return {}

    result = run_operation(MemberRepair(ctx, views.hash_pod_template(statefulset["spec"]["template"])))
    return result if result["changed"] else {}


class MemberRepair(StepwiseOperation):
    """The operation that replaces the pods of crashed members, and no other pods."""

    name = "repair"

    def __init__(self, ctx: ModuleContext, template_digest: str) -> None:
        super().__init__(ctx)
        self._template_digest = template_digest

    def plan(self) -> Plan:
        """Return the plan, once the controller has observed the staged template."""
        for _attempt in poll_until_timeout(CONTROLLER_TIMEOUT_SECONDS, self.poll_interval_seconds):
            describe_wait(f"The controller has not processed the change to StatefulSet {self.ctx.name} yet.")
            state = self.initial_state = self.observe(None)
            if state.sts.generation_observed:
                return self.plan_steps(state) if repair.is_repair_needed(state) else Plan(False, {})
        return Plan(False, {})  # the rolling update reports a controller that is not running

    def check_preconditions(self, state: StepState) -> Iterable[Reason]:
        """Return the reasons why the crashed members must not be restarted."""
        return repair.check_preconditions(state)

    def describe_plan(self, state: StepState) -> list[str]:
        """Return one line that names the members that are down."""
        return [repair.format_plan_line(state.observation)]

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action of the repair."""
        return repair.decide_next_repair_action(state, self._template_digest)
