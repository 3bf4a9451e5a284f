# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the declared MQTT users. Pure.

No error quotes an invalid value or an unknown key, because a typing mistake can put a password anywhere.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, field

from ...base.errors import Refused

REMOVE_KEY = "remove_undeclared"
MAX_TEXT_BYTES = 65535  # the limit of MQTT
_UNUSABLE_CHARACTER = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff]")
_KEY_SETS = ({"name", "password"}, {"name", "secret"}, {"name", "secret", "key"})


@dataclass(frozen=True)
class DeclaredUser:
    """A user with either a password, or the Secret and key that contain the password."""

    name: str
    password: str = field(default="", repr=False)
    secret: str = ""
    key: str = "password"


class Declaration(t.NamedTuple):
    """The value of ``pc_broker_users``."""

    users: list[DeclaredUser]
    remove_undeclared: bool


def parse_declaration(value: object) -> Declaration:
    """Return the users in a list, or in the key ``declared`` of a dictionary.

    :raises Refused: the value is invalid.
    """
    options = value if isinstance(value, dict) else {"declared": value}
    entries, remove_undeclared = options.get("declared"), options.get(REMOVE_KEY, False)
    if not isinstance(entries, list) or options.keys() - {"declared", REMOVE_KEY}:
        raise build_error(
            f"the value must be a list, or a dictionary with the keys declared and {REMOVE_KEY}"
        )
    if not isinstance(remove_undeclared, bool):
        raise build_error(f"{REMOVE_KEY} must be true or false")
    users: dict[str, DeclaredUser] = {}
    for number, entry in enumerate(entries, 1):
        user = _parse_user(entry, f"entry {number}")
        if user.name in users:
            raise build_error(f"user {user.name} is declared twice")
        users[user.name] = user
    return Declaration(list(users.values()), remove_undeclared)


def _parse_user(entry: object, label: str) -> DeclaredUser:
    if not isinstance(entry, dict) or set(entry) not in _KEY_SETS:
        raise build_error(f"{label} must have the keys name and password, or name, secret and optionally key")
    user = DeclaredUser(**{key: validate_text(text, f"the {key} of {label}") for key, text in entry.items()})
    if "@" in user.name:
        raise build_error(f"the name of {label} contains @, and RobustMQ reads the text before @ as a tenant")
    if user.secret and not re.fullmatch(r"[a-z0-9][-a-z0-9.]{0,252}", user.secret):
        raise build_error(f"the secret of {label} is not a valid name for a Secret")
    return user


def validate_text(value: object, label: str) -> str:
    """Return the value if a client can send it as a name or password, or else raise Refused."""
    if value is None or value == "":
        raise build_error(f"{label} is empty")
    if not isinstance(value, str):
        raise build_error(f"{label} is not a string, so it needs quotes")
    if _UNUSABLE_CHARACTER.search(value):
        raise build_error(f"{label} contains a line break or another control character")
    if len(value.encode()) > MAX_TEXT_BYTES:
        raise build_error(f"{label} is longer than {MAX_TEXT_BYTES} bytes")
    return value


def build_error(problem: str, reason: str = "bad_input") -> Refused:
    """Return the error for a declaration that cannot be used."""
    hint = "Correct ``pc_broker_users``, or the Secret that this variable names."
    return Refused(reason, f"Cannot set the MQTT users: {problem}.", hint)
