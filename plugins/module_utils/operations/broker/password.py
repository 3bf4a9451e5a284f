# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action ``replace_password``."""

from __future__ import annotations

from ...base.aliases import Object
from ...broker.operation import BrokerOperation
from ...broker.summary import describe_login, label_steps
from ...broker.users import disconnect
from ...broker.users.login import plan_login
from ...broker.users.user_store import record_users


class PasswordReplacement(BrokerOperation):
    """Replaces the superuser's published password."""

    corrects_users = True

    def needs_healthy_members(self) -> bool:
        """Return whether a quorum of members is not enough."""
        return True

    def list_steps(self) -> list[str]:
        """Plan the steps."""
        login = self._login = plan_login(self.members, replace_published=True)
        self._restart_lines = disconnect.describe_restart(self.ctx, self.members, login.revoked)
        ledger_lines = self.users.describe_ledger(self.users.corrected, is_due=bool(login.users_to_set))
        self._login_lines = [*login.describe(), *ledger_lines]
        return self._login_lines + self._restart_lines

    def carry_out(self) -> None:
        """Make the writes."""
        self.changed = True
        self._login.carry_out(self.ctx, self.members)
        record_users(self.ctx, self.members)
        self._restart_lines = disconnect.finish_restart(self.ctx, self.members, self._restart_lines)
        self.steps = self._login_lines + self._restart_lines

    def describe(self, lines: list[str]) -> Object:
        """Return the summary."""
        login_lines = describe_login(self.ctx, self._login.login.username)
        return {"summary": [*label_steps(self.ctx, self._restart_lines), *login_lines]}
