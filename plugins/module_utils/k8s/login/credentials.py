# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for PEM certificates and keys, and the record of the secrets that this process has used."""

from __future__ import annotations

import contextlib
import tempfile
import typing as t
from collections.abc import Iterable, Iterator

from ...base.redact import Redactor

T = t.TypeVar("T")
_used_secrets: set[str] = set()  # includes credentials that have been replaced since


def remember_secrets(secrets: Iterable[str]) -> None:
    """Add tokens and passwords to those that ``hide_secrets`` hides."""
    _used_secrets.update(secrets)


def list_used_secrets() -> set[str]:
    """Return the tokens and passwords of every connection that this process has opened."""
    return _used_secrets.copy()


def hide_secrets(value: T) -> T:
    """Return a string or nested value without the token or password of any connection."""
    return Redactor(list_used_secrets()).redact_known_secrets(value)


def read_pem(pem: str | bytes | None) -> bytes:
    """Return PEM content, given either a path (str) or the content itself (bytes); empty for None."""
    if not isinstance(pem, str):
        return pem or b""
    with open(pem, "rb") as file:
        return file.read()


@contextlib.contextmanager
def provide_pem_file(pem: str | bytes) -> Iterator[str]:
    """Yield a path to the PEM data. Content given as bytes is written to a temporary file."""
    if not isinstance(pem, bytes):
        yield pem
        return
    with tempfile.NamedTemporaryFile() as file:  # readable by this user only
        file.write(pem)
        file.flush()
        yield file.name
