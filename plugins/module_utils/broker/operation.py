# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the operations that change the managed broker, its users or its topics."""

from __future__ import annotations

import abc

from ..base.aliases import Object
from ..engine.context import ModuleContext
from ..engine.locking.lock import raise_if_restore_unfinished
from ..engine.operation import Operation, Plan
from .members import Members, read_members
from .runtime.moved_broker import raise_if_moved
from .summary import show_steps
from .users.user_store import UserStore, read_user_store


class BrokerOperation(Operation):
    """An operation whose plan is a list of steps, which the result has under the key ``plan``."""

    name = "broker"
    # The steps depend on the stored MQTT users. Users that a restore has brought back are corrected first.
    corrects_users = False

    members: Members
    users: UserStore  # only with ``corrects_users``

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self.steps: list[str] = []  # ``check_steps`` and ``carry_out`` may add to them
        self._corrections: list[str] = []

    def needs_healthy_members(self) -> bool:
        """Return False if a quorum is enough, because the operation may end an outage of MQTT."""
        return False

    def observe(self) -> None:
        """Read the members."""
        raise_if_restore_unfinished(self.ctx)  # first, because a restore also makes the members unhealthy
        raise_if_moved(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        self.members = read_members(self.ctx, must_be_healthy=self.needs_healthy_members())

    @abc.abstractmethod
    def list_steps(self) -> list[str]:
        """Work out what is left to do, without writing, and return one line for each step."""

    def check_steps(self) -> None:
        """Check the preconditions that need the Lease."""

    @abc.abstractmethod
    def carry_out(self) -> None:
        """Make the writes of the steps."""

    def describe(self, lines: list[str]) -> Object:
        """Return the operation's own keys for the result, given all lines of its plan."""
        return {}

    def plan(self) -> Plan:
        """Observe the members and list the steps. Steps that must follow a correction are listed after it."""
        self.observe()
        if self.corrects_users:
            self.users = read_user_store(self.members)
            self._corrections = self.users.describe_corrections()
        self.steps = [] if self._corrections and not self.ctx.check_mode else self.list_steps()
        return Plan(bool(self._corrections or self.steps), {})

    def check(self) -> None:
        """Check the preconditions of the steps."""
        if self.steps:
            self.check_steps()

    def build_preview(self, plan: Plan) -> Object:
        """Show the steps, and return the result."""
        show_steps(self.ctx, self._corrections + self.steps)
        return self._build_result()

    def act(self) -> Object:
        """Correct the users if that is due, and carry out the steps."""
        if self._corrections:
            self.users.correct(self.ctx)
            self.changed = True
            self.plan_again_and_carry_out()
        else:
            show_steps(self.ctx, self.steps)
            self.carry_out()
        return self._build_result()

    def plan_again_and_carry_out(self) -> None:
        """List, check and carry out the steps again, after a write that has changed them."""
        self.steps = self.list_steps()
        self.check()
        if show_steps(self.ctx, self.steps):
            self.carry_out()

    def _build_result(self) -> Object:
        lines = self._corrections + self.steps
        state = "planned" if self.ctx.check_mode else "done"
        return {"changed": bool(lines), "state": state, "plan": lines, **self.describe(lines)}
