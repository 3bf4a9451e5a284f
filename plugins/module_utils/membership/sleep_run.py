# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A hibernation or a waking, from its options to its result."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Reason
from ..context import ModuleContext
from ..k8s.lookups import list_api_server_cidrs_if_allowed
from ..operation.steps import Action, StepState
from ..operation.stepwise import StepwiseOperation
from . import sleep


class HibernateOperation(StepwiseOperation):
    """Stops all members."""

    operation_name = "hibernate"
    ignored_reason_codes = ("asleep",)
    required_permissions = (("patch", "StatefulSet"), ("delete", "Pod"))

    def execute(self) -> Object:
        """That of ``pc_hibernate``."""
        look = self.observe_initial_state()
        return {
            **self.run(look, f"{self.ctx.name} is asleep"),
            "served": sleep.find_active_hibernation(look) is None,
        }

    def check_preconditions(self, look: StepState) -> t.Iterable[Reason]:
        """See ``sleep``."""
        return sleep.check_hibernate_preconditions(look)

    def describe_plan(self, look: StepState) -> list[str]:
        """See ``sleep``."""
        return sleep.build_hibernate_plan(look)

    def choose_next_action(self, look: StepState) -> Action:
        """See ``sleep``."""
        return sleep.decide_hibernate(look)


class WakeOperation(StepwiseOperation):
    """Starts them again."""

    operation_name = "wake"
    ignored_reason_codes = ("asleep",)
    required_permissions = (("patch", "StatefulSet"), ("create", "Pod"))

    def __init__(self, job: ModuleContext) -> None:
        super().__init__(job)
        self._api_server_addresses = list_api_server_cidrs_if_allowed(job.kube) or ()

    def execute(self) -> Object:
        """That of ``pc_hibernate``."""
        return self.run(self.observe_initial_state(), f"{self.ctx.name} is awake")

    def read_extra_objects(self, look: StepState) -> t.Iterator[Object | None]:
        """The policy that keeps clients away."""
        yield self.ctx.kube.get("NetworkPolicy", self.ctx.name, self.ctx.namespace)

    def check_preconditions(self, look: StepState) -> t.Iterable[Reason]:
        """See ``sleep``."""
        return sleep.check_wake_preconditions(look)

    def describe_plan(self, look: StepState) -> list[str]:
        """See ``sleep``."""
        return sleep.build_wake_plan(look)

    def choose_next_action(self, look: StepState) -> Action:
        """See ``sleep``."""
        return sleep.decide_wake(look, self._api_server_addresses)


def hibernate_or_wake(job: ModuleContext) -> Object:
    """Stop or start all members, and return the result of ``pc_hibernate``."""
    return (
        HibernateOperation(job).execute() if job.params["state"] == "asleep" else WakeOperation(job).execute()
    )
