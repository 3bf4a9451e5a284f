# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger of MQTT users, and what it demands of the users that the members store. Pure.

A backup has the users of its time. The ledger is kept outside the members' volumes, and says which of those
users were removed or got another password since. It judges a user by the creation time in the user's record.
So it leaves alone whatever is newer than itself, and a new cluster's ledger removes none of an older
cluster's users.
"""

from __future__ import annotations

import json
import typing as t
import zlib

from ...server.mqtt_records import TENANT, User
from ...untrusted import is_dict_with_value_types, read_json_record

Users: t.TypeAlias = t.Mapping[str, User]

CLOCK_MARGIN_SECONDS = 5  # the server's HTTP API dates a user by the clock of the broker's node
MAX_TEXT_BYTES = 64 << 20
_TIMES = ("since", "until", "declared_until")
_USER_SHAPE = {"name": str, "password": str, "is_superuser": bool, "created_at": int}


class Ledger(t.NamedTuple):
    """The last known users. Any other user was removed if it was created in one of two periods."""

    users: Users = {}
    since: int = 0  # from the creation of this cluster's first user ...
    until: int = 0  # ... to the ledger's last change
    declared_until: int = 0  # up to the last change with ``remove_undeclared``, in whichever cluster


def correct_users(ledger: Ledger, stored: Users, reserved: t.Container[str]) -> dict[str, User]:
    """Return the stored users without the removed ones, and with the passwords that have replaced theirs.

    :param reserved: the superusers. A server would create a missing one again, with its first password.
    """
    is_same_cluster, result = _is_same_cluster(ledger, stored), {}
    for name, user in stored.items():
        if known := ledger.users.get(name):
            result[name] = known if known.created_at > user.created_at else user
        elif name in reserved or not (
            0 < user.created_at <= ledger.declared_until
            or (is_same_cluster and 0 < ledger.since <= user.created_at <= ledger.until)
        ):
            result[name] = user
    return result


def list_newer_users(ledger: Ledger, backup_time: float) -> dict[str, User]:
    """Return the users that were created, or got their password, after a backup."""
    return {name: user for name, user in ledger.users.items() if user.created_at >= backup_time}


def update_ledger(ledger: Ledger, stored: Users, desired: Users, is_declared: bool, now: int) -> Ledger:
    """Return the ledger for the desired users. It equals the given ledger if there is nothing new to record.

    :param is_declared: the user wants no other users than the desired ones.
    """
    times = [user.created_at for user in (*stored.values(), *desired.values()) if user.created_at]
    since = min([*times, ledger.since] if _is_same_cluster(ledger, stored) else times, default=0)
    # The users of an earlier cluster are missing, but no run has removed them. A restore can bring them back.
    earlier = {name: user for name, user in ledger.users.items() if 0 < user.created_at < since}
    users = dict(desired) if is_declared else earlier | dict(desired)
    removed = [user for name, user in (*ledger.users.items(), *stored.items()) if name not in users]
    is_declaration_new = is_declared and not ledger.declared_until
    if (users, since) == (ledger.users, ledger.since) and not removed and not is_declaration_new:
        return ledger
    until = max([now - CLOCK_MARGIN_SECONDS, *(user.created_at for user in removed)])
    declared_until = max(until, ledger.declared_until) if is_declared else ledger.declared_until
    return Ledger(users, since, max(until, ledger.until), declared_until)


def encode_ledger(ledger: Ledger) -> bytes:
    """Return the ledger as compressed JSON."""
    users = [{key: getattr(user, key) for key in (*_USER_SHAPE, "salt")} for user in ledger.users.values()]
    return zlib.compress(json.dumps({**ledger._asdict(), "users": users}).encode())


def decode_ledger(data: bytes) -> Ledger | None:
    """Return the ledger in untrusted data; None if the data is damaged."""
    try:
        text = zlib.decompressobj().decompress(data, MAX_TEXT_BYTES).decode()
    except (zlib.error, ValueError):
        return None
    fields = read_json_record(text, {"users": list, **dict.fromkeys(_TIMES, int)})
    if fields is None or not all(map(_is_valid_user, fields["users"])):
        return None
    users = {
        each["name"]: User(TENANT, salt=each.get("salt"), **{key: each[key] for key in _USER_SHAPE})
        for each in fields["users"]
    }
    return Ledger(users, *(fields[key] for key in _TIMES))


def _is_valid_user(fields: object) -> bool:
    return (
        is_dict_with_value_types(fields, _USER_SHAPE)
        and isinstance(fields.get("salt"), (str, type(None)))
        and 0 <= fields["created_at"] < 1 << 63
    )


def _is_same_cluster(ledger: Ledger, stored: Users) -> bool:
    """Return whether the ledger describes these users' cluster, at an earlier or a later time."""
    return bool(ledger.since) and any(
        user.created_at == ledger.since
        or (ledger.users.get(name) == user and ledger.users[name].created_at == user.created_at)
        for name, user in stored.items()
    )
