# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the declared MQTT users with the stored ones. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Mapping

from ...base.redact import sanitize_line
from ...server.mqtt_records import TENANT, User, hash_password
from ...server.shards import format_topics
from .declarations import build_error


class UserPlan(t.NamedTuple):
    """The names of the users, by what happens to them. The fields are keys of the module's result."""

    created: list[str]
    updated: list[str]
    removed: list[str]
    undeclared: list[str]  # these are kept

    def describe(self) -> list[str]:
        """Return a line for each kind of write."""
        steps = {"create": self.created, "set the password of": self.updated, "remove": self.removed}
        return [
            f"{verb} {len(names)} MQTT user(s): {format_topics(names)}"
            for verb, names in steps.items()
            if names
        ]

    def summarize(self) -> str:
        """Return one line with the counts."""
        text = (
            f"MQTT users: {len(self.created)} new, {len(self.updated)} changed, {len(self.removed)} removed."
        )
        return f"{text} Undeclared, but kept: {format_topics(self.undeclared)}." if self.undeclared else text

    def build_diff(self) -> dict[str, str]:
        """Return Ansible's diff, with a line for each user that changes."""
        sides = {
            "before": [*self.removed, *(f"{name} (stored password)" for name in self.updated)],
            "after": [*self.created, *(f"{name} (declared password)" for name in self.updated)],
        }
        texts = {
            side: "".join(f"{sanitize_line(line)}\n" for line in sorted(lines))
            for side, lines in sides.items()
        }
        return {"before_header": "MQTT users", "after_header": "MQTT users", **texts}


def plan_users(
    passwords: Mapping[str, str], stored: Mapping[str, User], reserved: set[str], remove_undeclared: bool
) -> UserPlan:
    """Return the changes. A correct password that is stored in plain text is replaced by its hash.

    :param reserved: the names of the collection's superusers, which are never changed.
    :raises Refused: a reserved name is declared.
    """
    if conflicts := reserved & passwords.keys():
        raise build_error(f"the name {min(conflicts)} is reserved for the MQTT superuser")
    updated = [
        name
        for name, user in stored.items()
        if name in passwords and not (user.salt and user.accepts(passwords[name]))
    ]
    others = sorted(stored.keys() - passwords.keys() - reserved)
    return UserPlan(
        created=sorted(passwords.keys() - stored.keys()),
        updated=sorted(updated),
        removed=others if remove_undeclared else [],
        undeclared=[] if remove_undeclared else others,
    )


def build_desired_users(
    plan: UserPlan,
    passwords: Mapping[str, str],
    stored: Mapping[str, User],
    now: int,
    create_salt: Callable[[], str],
) -> dict[str, User]:
    """Return the users after the plan. A new password is dated after the old one, whatever the clocks say."""
    removed = set(plan.removed)
    users = {name: user for name, user in stored.items() if name not in removed}
    for name in (*plan.created, *plan.updated):
        salt, old = create_salt(), stored.get(name)
        is_superuser, created_at = (old.is_superuser, max(now, old.created_at + 1)) if old else (False, now)
        users[name] = User(TENANT, name, hash_password(passwords[name], salt), salt, is_superuser, created_at)
    return users


def list_revoked_users(
    passwords: Mapping[str, str], stored: Mapping[str, User], desired: Mapping[str, User]
) -> list[str]:
    """Return the users whose stored password stops working. Hashing a password revokes nothing."""
    return sorted(
        name
        for name, user in stored.items()
        if desired.get(name) != user and not (name in passwords and user.accepts(passwords[name]))
    )
