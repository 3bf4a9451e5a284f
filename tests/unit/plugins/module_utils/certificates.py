# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create self-signed test certificates with a chosen expiry time."""

from __future__ import annotations

import ipaddress
import typing as t
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID


class CertificateAndKey(t.NamedTuple):
    """A self-signed certificate and its private key, in PEM format."""

    cert: bytes
    key: bytes


def create_certificate(end: datetime, address: str = "127.0.0.1") -> CertificateAndKey:
    """Return a certificate for an IP address that is valid for the ten days before ``end``."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "it")])
    builder = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(2**70)
    )
    builder = builder.not_valid_before(end - timedelta(days=10)).not_valid_after(end)
    builder = builder.add_extension(
        x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(address))]), critical=False
    )
    signed = builder.sign(key, hashes.SHA256())
    return CertificateAndKey(
        signed.public_bytes(Encoding.PEM),
        key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()),
    )


def get_time_in_days(days: float) -> datetime:
    """Return the time ``days`` from now, truncated to seconds like the timestamps in a certificate."""
    return (datetime.now(UTC) + timedelta(days=days)).replace(microsecond=0)
