# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_fence``, which stops a member for inspection or lets it start again."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable

from ...base.aliases import Object
from ...cluster import names
from ...cluster.members import find_member, is_pod_ready_at_ordinal
from ...cluster.model import Reason
from ...cluster.volumes import shard_loss
from ...cluster.volumes.shard_loss import MessageLoss
from ...copies.jobs import DataMoverConfig
from ...copies.mover_options import build_rclone_config
from ...copies.seed_options import parse_discard_messages_option
from ...engine.context import ModuleContext
from ...engine.new_pods.new_pod_check import check_member_restart
from ...engine.operation import Plan, run_operation
from ...engine.steps import Action, StepState
from ...engine.stepwise import StepwiseOperation
from ..replace.act import find_message_loss
from ..replace.run import build_replace_options, replace_member
from ..replace.seed import FILL_SEED
from . import decide

FENCE_RISK_MESSAGE = (
    "MQTT messages that only this member stores are unavailable while it is fenced (stopped). If the member"
    " stays stopped too long, it misses more entries than the raft log keeps. The member then needs a new"
    " volume, and those messages are lost."
)


class FenceOperation(StepwiseOperation):
    """The operation that stops one member for inspection (fences it), or lets that member start again."""

    ignored_reason_codes = ("member_fenced",)
    mover: DataMoverConfig
    needs_new_volume = False  # the member has missed too much to catch up from the raft log

    def __init__(self, ctx: ModuleContext) -> None:
        self.ordinal = t.cast(int, ctx.options.ordinal)  # the option is required
        self.should_fence: bool = ctx.options.fenced
        self.name = "fence" if self.should_fence else "unfence"
        self.discard_messages_ordinals = parse_discard_messages_option(ctx)
        self.message_loss = MessageLoss()
        super().__init__(ctx)

    def plan(self) -> Plan:
        """Return the plan, which is empty if the member can only start again on a new volume."""
        state = self.initial_state = self.observe_initial_state()
        if self.should_fence:
            member = find_member(state.observation, self.ordinal)
            if member and decide.read_fenced_member_annotation(state) is None:
                self.message_loss = find_message_loss(self.observer, state.observation, member)
            self.mover = build_rclone_config(self.ctx, {}, state.statefulset["spec"]["template"]["spec"])
        else:
            replacement = names.read_unfinished_replacement(state.sts.annotations)
            self.needs_new_volume = decide.needs_cloned_volume(state, self.ordinal) or bool(
                replacement and replacement.ordinal == self.ordinal
            )
        return Plan(False, {}) if self.needs_new_volume else self.plan_steps(state)

    def describe_idle(self, state: StepState) -> str:
        """Return the summary for a member that is already in the requested state."""
        if self.should_fence:
            return decide.format_inspection_hint(state, self.ordinal)
        return f"{state.get_pod_name(self.ordinal)} is not fenced."

    def check_preconditions(self, state: StepState) -> Iterable[Reason]:
        """Yield the reasons why the member cannot be stopped or started again.

        One such reason is a risk of message loss that the user has not accepted.
        """
        yield from decide.check_preconditions(state, self.ordinal, self.should_fence)
        if self.should_fence and is_pod_ready_at_ordinal(state.observation, self.ordinal):
            yield from map(Reason.from_error, check_member_restart(self.ctx, [self.ordinal]))
        action = f"fence {state.get_pod_name(self.ordinal)}"
        remark = FENCE_RISK_MESSAGE if self.message_loss.only_copy_topics else ""
        yield from shard_loss.check_message_loss_confirmed(
            self.message_loss, self.ctx.name, self.discard_messages_ordinals, action, remark
        )

    def describe_plan(self, state: StepState) -> list[str]:
        """Return the plan, with an extra line if stopping the member puts messages at risk."""
        risk_lines = [
            f"messages are at risk: {shard_loss.describe_message_loss(self.message_loss, self.ctx.name)}"
        ]
        return decide.build_plan(state, self.ordinal, self.should_fence) + (
            risk_lines if self.message_loss else []
        )

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action to stop (fence) the member, or to start it again."""
        return (
            decide.choose_action_to_fence_member(state, self.ordinal, self.mover)
            if self.should_fence
            else decide.choose_action_to_unfence_member(state, self.ordinal)
        )


def fence_or_unfence_member(ctx: ModuleContext) -> Object:
    """Stop a member for inspection or let it start again, and return the result of ``pc_fence``."""
    operation = FenceOperation(ctx)
    result = run_operation(operation)
    if not operation.needs_new_volume:
        return result

    plan_line = (
        f"{ctx.name}-{operation.ordinal}  has missed more entries than the raft log keeps, so it restarts"
        " on a copy of a healthy member's volume; its old volume is retained"
    )
    ctx.log(f"plan: {plan_line}")
    options = build_replace_options(ctx, operation.ordinal, discard_volume=True)
    result = replace_member(ctx, options, FILL_SEED)
    message_loss_lines = [step["why"] for step in result["plan"] if step["step"] == "discard_messages"]
    return {**result, "plan": [plan_line, *message_loss_lines]}
