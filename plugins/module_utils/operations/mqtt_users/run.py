# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the module ``pc_mqtt_users``."""

from __future__ import annotations

import contextlib
import secrets

from ...base.aliases import Object
from ...base.errors import PcError, Refused
from ...broker.members import read_members
from ...broker.operation import BrokerOperation
from ...broker.users import disconnect
from ...broker.users.login import read_superuser_names
from ...broker.users.user_store import read_user_store
from ...cluster.broker.managed_broker import find_managed_broker
from ...engine.context import ModuleContext
from ...engine.operation import run_operation
from ...render.admin_credentials import decode_secret_value
from .declarations import DeclaredUser, build_error, parse_declaration, validate_text
from .plan import UserPlan, build_desired_users, list_revoked_users, plan_users


def apply_users(ctx: ModuleContext) -> Object:
    """Store the declared users, and return the module's result."""
    try:
        return run_operation(MqttUsers(ctx))
    except PcError as error:
        if error.partial_result.get("changed") or not _is_broker_down(ctx):
            raise
        ctx.warnings.append(
            f"{error.reason}: The declared MQTT users were not stored, so that the broker can be repaired"
            f" first. {error.full_message}"
        )
    state = "planned" if ctx.check_mode else "done"
    return {"changed": False, "state": state, "plan": [], **_describe_plan(UserPlan([], [], [], []))}


def _is_broker_down(ctx: ModuleContext) -> bool:
    with contextlib.suppress(PcError):
        broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        return broker is not None and broker.has_run and not (broker.is_ready and broker.has_subscriptions)
    return False


class MqttUsers(BrokerOperation):
    """Makes the members store the declared users."""

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self._declaration = parse_declaration(ctx.options.users)

    def list_steps(self) -> list[str]:
        """Compare the declared users with the stored users."""
        ctx, members, is_declared = self.ctx, self.members, self._declaration.remove_undeclared
        passwords = _read_passwords(ctx, self._declaration.users)
        store = self._store = read_user_store(members)
        self._users = plan_users(passwords, store.corrected, read_superuser_names(members), is_declared)
        self._desired = build_desired_users(
            self._users, passwords, store.corrected, int(ctx.kube.now()), lambda: secrets.token_hex(16)
        )
        self._revoked = list_revoked_users(passwords, store.stored, self._desired)
        self._lines = [*store.describe_corrections(), *self._users.describe()]
        self._writes_users = bool(self._lines)
        self._lines += store.describe_ledger(self._desired, is_declared)
        self._restart_lines = disconnect.describe_restart(ctx, members, self._revoked)
        return self._lines + self._restart_lines

    def check_steps(self) -> None:
        """Require healthy members, because a member that is down could miss too many writes."""
        if self._writes_users:
            read_members(self.ctx)

    def carry_out(self) -> None:
        """Write the ledger and the users, and disconnect the clients with old credentials."""
        self.changed = True
        self._store.write_ledger(self.ctx, self._desired, self._declaration.remove_undeclared)
        self._store.write_users(self.ctx, self._desired, self._revoked)
        self._restart_lines = disconnect.finish_restart(self.ctx, self.members, self._restart_lines)
        self.steps = self._lines + self._restart_lines

    def describe(self, lines: list[str]) -> Object:
        """Return the summary, the diff and the names of the users."""
        verb = "would restart" if self.ctx.check_mode else "was restarted"
        note = (
            f" The broker {verb}, to disconnect clients with old credentials." if self._restart_lines else ""
        )
        return _describe_plan(self._users, note)


def _describe_plan(plan: UserPlan, note: str = "") -> Object:
    diff = [plan.build_diff()] if plan.describe() else []
    return {"summary": plan.summarize() + note, "diff": diff, **plan._asdict()}


def _read_passwords(ctx: ModuleContext, users: list[DeclaredUser]) -> dict[str, str]:
    """Return the passwords by user name. Each Secret is read once."""
    names = {user.secret for user in users if user.secret}
    found = {name: ctx.kube.get("Secret", name, ctx.namespace) for name in names}
    return {user.name: user.password or _decode_password(user, found[user.secret]) for user in users}


def _decode_password(user: DeclaredUser, secret: Object | None) -> str:
    if secret is None:  # a password may have been given as the Secret's name, so the name is not shown
        raise build_error(
            f"the Secret of user {user.name} does not exist in the cluster's namespace", "secret_missing"
        )
    if user.key not in (secret.get("data") or {}):
        raise build_error(f"Secret {user.secret} has no key {user.key} for user {user.name}")
    try:
        password = decode_secret_value(secret, user.key)
    except Refused as error:
        if error.reason == "secret_line_end":
            raise
        raise Refused("bad_input", str(error), f"Correct the password in Secret {user.secret}.") from None
    return validate_text(password, f"the password of user {user.name}")
