# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger of MQTT users, and what it demands of the users that the members store. Pure.

A backup has the users of its time. The ledger is kept outside the members' volumes, and says which of those
users were removed or got another password since. It judges a user by the creation time in the user's record.
So it leaves alone whatever is newer than itself, and a new cluster's ledger removes none of an older
cluster's users.
"""

from __future__ import annotations

from collections.abc import Container

from ...records.mqtt import Ledger, Users
from ...server.mqtt_records import User

CLOCK_MARGIN_SECONDS = 5  # the server's HTTP API dates a user by the clock of the broker's node


def correct_users(ledger: Ledger, stored: Users, reserved: Container[str]) -> dict[str, User]:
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


def _is_same_cluster(ledger: Ledger, stored: Users) -> bool:
    """Return whether the ledger describes these users' cluster, at an earlier or a later time."""
    return bool(ledger.since) and any(
        user.created_at == ledger.since
        or (ledger.users.get(name) == user and ledger.users[name].created_at == user.created_at)
        for name, user in stored.items()
    )
