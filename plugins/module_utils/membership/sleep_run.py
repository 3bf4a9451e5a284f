# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A hibernation or a waking, from its options to its result."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Reason
from ..context import ModuleContext
from ..k8s.lookups import list_api_server_cidrs_if_allowed
from ..operation.stepper import Stepper
from ..operation.steps import Action, Look
from . import sleep


class Hibernation(Stepper):
    """Stops all members."""

    operation = "hibernate"
    own = ("asleep",)
    rights = (("patch", "StatefulSet"), ("delete", "Pod"))

    def result(self) -> Object:
        """That of ``pc_hibernate``."""
        look = self.first_look()
        return {**self.run(look, f"{self.job.name} is asleep"), "served": sleep.begun(look) is None}

    def refusals(self, look: Look) -> t.Iterable[Reason]:
        """See ``sleep``."""
        return sleep.hibernate_refusals(look)

    def plan(self, look: Look) -> list[str]:
        """See ``sleep``."""
        return sleep.hibernate_plan(look)

    def step(self, look: Look) -> Action:
        """See ``sleep``."""
        return sleep.hibernate(look)


class Waking(Stepper):
    """Starts them again."""

    operation = "wake"
    own = ("asleep",)
    rights = (("patch", "StatefulSet"), ("create", "Pod"))

    def __init__(self, job: ModuleContext) -> None:
        super().__init__(job)
        self._servers = list_api_server_cidrs_if_allowed(job.kube) or ()

    def result(self) -> Object:
        """That of ``pc_hibernate``."""
        return self.run(self.first_look(), f"{self.job.name} is awake")

    def reads(self, look: Look) -> t.Iterator[Object | None]:
        """The policy that keeps clients away."""
        yield self.job.kube.get("NetworkPolicy", self.job.name, self.job.namespace)

    def refusals(self, look: Look) -> t.Iterable[Reason]:
        """See ``sleep``."""
        return sleep.wake_refusals(look)

    def plan(self, look: Look) -> list[str]:
        """See ``sleep``."""
        return sleep.wake_plan(look)

    def step(self, look: Look) -> Action:
        """See ``sleep``."""
        return sleep.wake(look, self._servers)


def hibernate_or_wake(job: ModuleContext) -> Object:
    """Stop or start all members, and return the result of ``pc_hibernate``."""
    return Hibernation(job).result() if job.params["state"] == "asleep" else Waking(job).result()
