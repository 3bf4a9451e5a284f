# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the expiry time of client certificates and tokens. Pure."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator
from datetime import datetime

from ...base.compat import UTC
from ...base.untrusted import parse_json

EXPIRY_WARNING_DAYS = 30

PEM_CERTIFICATE_PATTERN = re.compile(rb"-----BEGIN CERTIFICATE-----(.+?)-----END CERTIFICATE-----", re.DOTALL)
DER_VERSION_TAG, DER_UTC_TIME_TAG = 0xA0, 0x17


def describe_expired_credentials(pem: bytes, token: str, now: float) -> str:
    """Return a sentence for each credential that has expired; empty if none is known to have expired."""
    return " ".join(
        f"The Kubernetes {credential} expired on {expiry:%Y-%m-%d at %H:%M} UTC."
        for credential, expiry in _read_expiry_times(pem, token).items()
        if expiry.timestamp() < now
    )


def describe_expiring_credentials(pem: bytes, token: str, now: float) -> str:
    """Return one sentence for each credential that expires within ``EXPIRY_WARNING_DAYS``; empty if none."""
    return " ".join(
        f"The Kubernetes {credential} expires on {expiry:%Y-%m-%d at %H:%M} UTC."
        for credential, expiry in _read_expiry_times(pem, token).items()
        if now <= expiry.timestamp() < now + EXPIRY_WARNING_DAYS * 86400
    )


def read_first_expiry(pem: bytes, token: str) -> int | None:
    """Return the Unix time at which the first of the credentials expires; None if neither has an expiry."""
    return min((int(expiry.timestamp()) for expiry in _read_expiry_times(pem, token).values()), default=None)


def _read_expiry_times(pem: bytes, token: str) -> dict[str, datetime]:
    expiries = {"client certificate": read_certificate_expiry(pem), "token": read_token_expiry(token)}
    return {credential: expiry for credential, expiry in expiries.items() if expiry}


def read_token_expiry(token: str) -> datetime | None:
    """Return the expiry time of a JSON Web Token, such as a ServiceAccount token; None for other tokens."""
    try:
        claims = parse_json(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        return datetime.fromtimestamp(claims["exp"], UTC)
    except (ValueError, IndexError, KeyError, TypeError, OverflowError, OSError):
        return None


def read_certificate_expiry(pem: bytes) -> datetime | None:
    """Return the expiry time of the first certificate, or None if there is no readable certificate."""
    match = PEM_CERTIFICATE_PATTERN.search(pem)
    try:
        return _parse_certificate_expiry(base64.b64decode(match[1])) if match else None
    except (ValueError, IndexError, StopIteration):
        return None


def _parse_certificate_expiry(der: bytes) -> datetime:
    """Return the ``notAfter`` time of a DER-encoded X.509 certificate.

    The certificate starts with tbsCertificate, whose fields are version (optional), serial number, algorithm,
    issuer and validity. The validity field contains notBefore and notAfter.
    """
    _tag, certificate = next(_iter_der_elements(der))
    _tag, tbs_certificate = next(_iter_der_elements(certificate))
    fields = [element for element in _iter_der_elements(tbs_certificate) if element[0] != DER_VERSION_TAG]
    validity = fields[3][1]
    _not_before, (tag, not_after) = _iter_der_elements(validity)

    time_format = "%y%m%d%H%M%SZ" if tag == DER_UTC_TIME_TAG else "%Y%m%d%H%M%SZ"
    expiry = datetime.strptime(not_after.decode(), time_format)
    return expiry.replace(tzinfo=UTC)


def _iter_der_elements(data: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield the tag and content of each consecutive DER element."""
    offset = 0
    while offset < len(data):
        tag, length = data[offset], data[offset + 1]
        offset += 2
        if length & 0x80:
            length_bytes = length & 0x7F
            length = int.from_bytes(data[offset : offset + length_bytes], "big")
            offset += length_bytes
        yield tag, data[offset : offset + length]
        offset += length
