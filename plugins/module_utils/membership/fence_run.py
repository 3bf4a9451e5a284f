# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fences a member or lifts that, from the options to the result."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names
from ..cluster.model import Reason
from ..copies.jobs import Mover
from ..copies.options import rclone_mover
from ..module import Job
from ..operation.stepper import Stepper
from ..operation.steps import Action, Look
from ..replace.run import goal_of, replace_member
from ..replace.seed import SEED
from . import fence


class Fence(Stepper):
    """Of one member."""

    operation = "fence"
    own = ("member_fenced",)
    rights = (("patch", "StatefulSet"), ("create", "Pod"), ("delete", "Pod"))
    mover: Mover

    def __init__(self, job: Job) -> None:
        self.ordinal: int = job.params["ordinal"]
        self.fenced: bool = job.params["fenced"]
        self.operation = "fence" if self.fenced else "unfence"
        super().__init__(job)

    def result(self) -> Object:
        """That of ``pc_fence``."""
        job, ordinal = self.job, self.ordinal
        look = self.first_look()
        if self.fenced:
            self.mover = rclone_mover(job, {}, look.live["spec"]["template"]["spec"])
            return self.run(look, fence.how_to_look(look, ordinal))

        begun = names.replacement_under_way(look.sts.annotations)
        if not fence.needs_seed(look, ordinal) and not (begun and begun.ordinal == ordinal):
            return self.run(look, f"{look.name(ordinal)} is not fenced")

        line = f"{look.name(ordinal)}  has missed more than the log keeps: it gets a copy; its volume is kept"
        self.progress.say(f"plan: {line}")
        return {**replace_member(job, goal_of(job, ordinal, discard=True), SEED), "plan": [line]}

    def refusals(self, look: Look) -> t.Iterable[Reason]:
        """See ``fence``."""
        return fence.refusals(look, self.ordinal, self.fenced)

    def plan(self, look: Look) -> list[str]:
        """See ``fence``."""
        return fence.plan(look, self.ordinal, self.fenced)

    def step(self, look: Look) -> Action:
        """See ``fence``."""
        return fence.fence(look, self.ordinal, self.mover) if self.fenced else fence.lift(look, self.ordinal)
