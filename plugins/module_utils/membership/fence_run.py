# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fences a member or lifts that, from the options to the result."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names, shard_loss
from ..cluster.members import find_member
from ..cluster.model import Reason
from ..cluster.shard_loss import MessageLoss
from ..context import ModuleContext
from ..copies.jobs import MoverConfig
from ..copies.mover_options import build_rclone_config
from ..copies.seed_options import parse_discard_messages
from ..operation.steps import Action, StepState
from ..operation.stepwise import StepwiseOperation
from ..replace.act import find_message_loss
from ..replace.run import build_replace_options, replace_member
from ..replace.seed import FILL_SEED
from . import fence

FENCE_RISK_MESSAGE = (
    "Those shards are unavailable while the member is fenced, and lost if the member misses more than the"
    " raft log keeps and so needs a new volume."
)


class FenceOperation(StepwiseOperation):
    """Of one member."""

    operation_name = "fence"
    ignored_reason_codes = ("member_fenced",)
    required_permissions = (("patch", "StatefulSet"), ("create", "Pod"), ("delete", "Pod"))
    mover: MoverConfig

    def __init__(self, job: ModuleContext) -> None:
        self.ordinal: int = job.params["ordinal"]
        self.should_fence: bool = job.params["fenced"]
        self.operation_name = "fence" if self.should_fence else "unfence"
        self.discard_messages_ordinals = parse_discard_messages(job)
        self.message_loss = MessageLoss()
        super().__init__(job)

    def execute(self) -> Object:
        """That of ``pc_fence``."""
        job, ordinal = self.ctx, self.ordinal
        look = self.observe_initial_state()
        if self.should_fence:
            if fence.read_fence_record(look) is None and (m := find_member(look.observation, ordinal)):
                self.message_loss = find_message_loss(self.observer, look.observation, m)
            self.mover = build_rclone_config(job, {}, look.statefulset["spec"]["template"]["spec"])
            return self.run(look, fence.format_inspection_hint(look, ordinal))

        begun = names.read_unfinished_replacement(look.sts.annotations)
        if not fence.needs_seed(look, ordinal) and not (begun and begun.ordinal == ordinal):
            return self.run(look, f"{look.get_pod_name(ordinal)} is not fenced")

        line = f"{look.get_pod_name(ordinal)}  has missed more than the log keeps: it gets a copy; its volume is kept"
        self.progress.log(f"plan: {line}")
        replaced = replace_member(job, build_replace_options(job, ordinal, discard_volume=True), FILL_SEED)
        lost = [step["why"] for step in replaced["plan"] if step["step"] == "discard_messages"]
        return {**replaced, "plan": [line, *lost]}

    def check_preconditions(self, look: StepState) -> t.Iterable[Reason]:
        """See ``fence``."""
        yield from fence.check_preconditions(look, self.ordinal, self.should_fence)
        action = f"fence {look.get_pod_name(self.ordinal)}"
        remark = FENCE_RISK_MESSAGE if self.message_loss.only_copy_topics else ""
        yield from shard_loss.check_confirmation(
            self.message_loss, self.ctx.name, self.discard_messages_ordinals, action, remark
        )

    def describe_plan(self, look: StepState) -> list[str]:
        """See ``fence``."""
        risk = [f"messages are at risk: {shard_loss.describe_loss(self.message_loss, self.ctx.name)}"]
        return fence.build_plan(look, self.ordinal, self.should_fence) + (risk if self.message_loss else [])

    def choose_next_action(self, look: StepState) -> Action:
        """See ``fence``."""
        return (
            fence.decide_fence(look, self.ordinal, self.mover)
            if self.should_fence
            else fence.decide_unfence(look, self.ordinal)
        )


def set_fence(job: ModuleContext) -> Object:
    """Fence a member or lift its fence, and return the result of ``pc_fence``."""
    return FenceOperation(job).execute()
