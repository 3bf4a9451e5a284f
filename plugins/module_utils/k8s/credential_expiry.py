# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a login ends, as far as its certificate or token says so. Pure."""

from __future__ import annotations

import base64
import re
import typing as t
from datetime import datetime

from ..compat import UTC
from ..untrusted import parse_json

EXPIRY_WARNING_DAYS = 30  # days

PEM_CERTIFICATE_PATTERN = re.compile(rb"-----BEGIN CERTIFICATE-----(.+?)-----END CERTIFICATE-----", re.DOTALL)
DER_SEQUENCE_TAG, DER_VERSION_TAG, DER_UTC_TIME_TAG = 0x30, 0xA0, 0x17


def describe_expired(pem: bytes, token: str, now: float) -> str:
    """Which of the two ended when, in words; nothing where none has, or none can be read."""
    return "; ".join(
        f"{what} has expired on {end:%Y-%m-%d at %H:%M} UTC"
        for what, end in _read_expiry_times(pem, token).items()
        if end.timestamp() < now
    )


def describe_expiring_soon(pem: bytes, token: str, now: float) -> str:
    """Which of the two ends within the next days, in words; nothing where neither does."""
    return "; ".join(
        f"{what} of this login ends on {end:%Y-%m-%d at %H:%M} UTC"
        for what, end in _read_expiry_times(pem, token).items()
        if now <= end.timestamp() < now + EXPIRY_WARNING_DAYS * 86400
    )


def _read_expiry_times(pem: bytes, token: str) -> dict[str, datetime]:
    ends = {"the client's certificate": read_certificate_expiry(pem), "the token": read_token_expiry(token)}
    return {what: end for what, end in ends.items() if end}


def read_token_expiry(token: str) -> datetime | None:
    """The end that a JSON web token names, as a service account's does; other tokens say nothing."""
    try:
        claims = parse_json(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        return datetime.fromtimestamp(claims["exp"], UTC)
    except (ValueError, IndexError, KeyError, TypeError, OverflowError, OSError):
        return None


def read_certificate_expiry(pem: bytes) -> datetime | None:
    """The end of the first certificate's time, or None where there is no certificate that could be read."""
    found = PEM_CERTIFICATE_PATTERN.search(pem)
    try:
        return _parse_not_after(base64.b64decode(found[1])) if found else None
    except (ValueError, IndexError, StopIteration):
        return None


def _parse_not_after(der: bytes) -> datetime:
    """certificate > tbsCertificate > version (may be missing), serial, algorithm, issuer, validity >
    notBefore, notAfter.
    """
    _kind, certificate = next(_iter_der_elements(der))
    _kind, body = next(_iter_der_elements(certificate))
    fields = [part for part in _iter_der_elements(body) if part[0] != DER_VERSION_TAG]
    validity = fields[3][1]
    _before, (kind, after) = _iter_der_elements(validity)

    form = "%y%m%d%H%M%SZ" if kind == DER_UTC_TIME_TAG else "%Y%m%d%H%M%SZ"
    end = datetime.strptime(after.decode(), form)
    return end.replace(tzinfo=UTC)


def _iter_der_elements(data: bytes) -> t.Iterator[tuple[int, bytes]]:
    """What stands one after the other in DER: tag and content of each."""
    at = 0
    while at < len(data):
        tag, length = data[at], data[at + 1]
        at += 2
        if length & 0x80:
            size = length & 0x7F
            length = int.from_bytes(data[at : at + size], "big")
            at += size
        yield tag, data[at : at + length]
        at += length
