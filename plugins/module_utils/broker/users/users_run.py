# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the module ``pc_mqtt_users``."""

from __future__ import annotations

import contextlib
import secrets

from ...aliases import Object
from ...cluster.managed_broker import find_managed_broker
from ...context import ModuleContext
from ...definition.admin_credentials import decode_secret_value
from ...errors import PcError, Refused, report_changed_on_error
from ...operation.lock import ClusterLock, raise_if_restore_unfinished
from ..members import read_members
from . import disconnect
from .declarations import DeclaredUser, build_error, parse_declaration, validate_text
from .login import read_superuser_names
from .user_plan import UserPlan, build_desired_users, list_revoked_users, plan_users
from .user_store import read_user_store


def apply_users(ctx: ModuleContext) -> Object:
    """Store the declared users, and return the module's result."""
    try:
        return _apply_users(ctx)
    except PcError as error:
        if error.partial_result.get("changed") or not _is_broker_down(ctx):
            raise
        ctx.warnings.append(
            f"{error.reason}: The declared MQTT users were not stored, so that the broker can be repaired"
            f" first. {error.full_message}"
        )
    return _build_result(ctx, UserPlan([], [], [], []), [])


def _is_broker_down(ctx: ModuleContext) -> bool:
    with contextlib.suppress(PcError):
        broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        return broker is not None and broker.has_run and not (broker.is_ready and broker.has_subscriptions)
    return False


def _apply_users(ctx: ModuleContext) -> Object:
    declaration = parse_declaration(ctx.params["users"])
    with ClusterLock(ctx, "broker"):
        raise_if_restore_unfinished(ctx)
        members = read_members(ctx, must_be_healthy=False)
        passwords = _read_passwords(ctx, declaration.users)
        store, is_declared = read_user_store(members), declaration.remove_undeclared
        plan = plan_users(passwords, store.corrected, read_superuser_names(members), is_declared)
        desired = build_desired_users(
            plan, passwords, store.corrected, int(ctx.kube.now()), lambda: secrets.token_hex(16)
        )
        revoked = list_revoked_users(passwords, store.stored, desired)
        lines = [*store.describe_corrections(), *plan.describe()]
        if lines:
            read_members(ctx)  # a member that is down could miss too many writes
        lines += store.describe_ledger(desired, is_declared)

        restart_lines = disconnect.describe_restart(ctx, members, revoked)
        if ctx.announce_plan(lines + restart_lines):
            with report_changed_on_error(changed=True):
                store.write_ledger(ctx, desired, is_declared)
                store.write_users(ctx, desired, revoked)
                restart_lines = disconnect.finish_restart(ctx, members, restart_lines)
    return _build_result(ctx, plan, lines + restart_lines, bool(restart_lines))


def _build_result(ctx: ModuleContext, plan: UserPlan, lines: list[str], restarts: bool = False) -> Object:
    verb = "would restart" if ctx.check_mode else "was restarted"
    note = f" The broker {verb}, to disconnect clients with old credentials." if restarts else ""
    return {
        "changed": bool(lines),
        "state": "planned" if ctx.check_mode else "done",
        "plan": lines,
        "summary": plan.summarize() + note,
        "diff": [plan.build_diff()] if plan.describe() else [],
        **plan._asdict(),
    }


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
