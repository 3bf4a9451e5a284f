# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the collection stores about the MQTT service: the ledger of users, and the certificate. Pure."""

from __future__ import annotations

import typing as t
import zlib
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..base.untrusted import between, try_parse_record
from ..server.mqtt_records import TENANT, User
from .formats import serialize_record

MAX_LEDGER_BYTES = 64 << 20

Users: t.TypeAlias = Mapping[str, User]


@dataclass(frozen=True)
class Ledger:
    """The last known users. Any other user was removed if it was created in one of two periods."""

    users: Users = field(default_factory=dict)
    since: int = 0  # from the creation of this cluster's first user ...
    until: int = 0  # ... to the ledger's last change
    declared_until: int = 0  # up to the last change with ``remove_undeclared``, in whichever cluster


@dataclass(frozen=True)
class _StoredUser:
    name: str
    password: str = field(repr=False)
    is_superuser: bool
    created_at: t.Annotated[int, between(0, 2**63 - 1)]
    salt: str | None = field(default=None, repr=False)


@dataclass(frozen=True)
class _StoredLedger:
    users: list[_StoredUser]
    since: int
    until: int
    declared_until: int


def encode_ledger(ledger: Ledger) -> bytes:
    """Return the ledger as compressed JSON."""
    users = [
        _StoredUser(user.name, user.password, user.is_superuser, user.created_at, user.salt)
        for user in ledger.users.values()
    ]
    stored = _StoredLedger(users, ledger.since, ledger.until, ledger.declared_until)
    return zlib.compress(serialize_record(stored).encode())


def decode_ledger(data: bytes) -> Ledger | None:
    """Return the ledger in untrusted data; None if the data is damaged."""
    try:
        stored = try_parse_record(_StoredLedger, zlib.decompressobj().decompress(data, MAX_LEDGER_BYTES))
    except zlib.error:
        return None
    if stored is None:
        return None
    users = {user.name: User(TENANT, **vars(user)) for user in stored.users}
    return Ledger(users, stored.since, stored.until, stored.declared_until)


@dataclass(frozen=True)
class StoredCertificate:
    """The raft value with the members' copy of the broker's certificate."""

    data: dict[str, str] = field(default_factory=dict, repr=False)  # as in a TLS Secret
    declined: bool = False  # the user wants no copy
