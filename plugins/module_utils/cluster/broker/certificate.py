# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates and checks the broker's TLS certificate. Only this file uses the package cryptography."""

from __future__ import annotations

import base64
import datetime
from collections.abc import Mapping, Sequence

from ...base.aliases import Object
from ...base.errors import Refused
from ...server.key_pairs import CertificateFacts

try:
    from cryptography import x509
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec
except ImportError:
    HAS_CRYPTOGRAPHY = False
else:
    HAS_CRYPTOGRAPHY = True

LIFETIME = datetime.timedelta(days=3650)  # nothing renews the certificate
CLOCK_SKEW_SECONDS = 300  # the issuer's clock may be ahead


def parse_facts(pem: bytes) -> CertificateFacts | None:
    """Return the facts of the first certificate; None if there is no readable certificate."""
    _require_library()
    try:
        certificate = x509.load_pem_x509_certificate(pem)
    except (ValueError, x509.InvalidVersion):
        return None
    start, end = (  # the attributes with a time zone need cryptography 42
        getattr(certificate, f"{name}_utc", None) or getattr(certificate, name).replace(tzinfo=datetime.UTC)
        for name in ("not_valid_before", "not_valid_after")
    )
    return CertificateFacts(
        certificate.fingerprint(hashes.SHA256()), int(start.timestamp()), int(end.timestamp())
    )


def create_self_signed(hosts: Sequence[str], now: float) -> dict[str, str]:
    """Return the data of a TLS Secret with a new certificate for these host names."""
    _require_library()
    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, hosts[0])])
    start = datetime.datetime.fromtimestamp(now, datetime.UTC) - datetime.timedelta(days=1)
    certificate = (
        x509.CertificateBuilder(subject, subject, key.public_key(), x509.random_serial_number())
        .not_valid_before(start)
        .not_valid_after(start + LIFETIME)
        .add_extension(x509.SubjectAlternativeName(map(x509.DNSName, hosts)), critical=False)
        .sign(key, hashes.SHA256())
    )
    pem = serialization.Encoding.PEM
    key_bytes = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return {"tls.crt": certificate.public_bytes(pem).decode(), "tls.key": key_bytes.decode()}


def check_secret(name: str, secret: Object | None) -> Object:
    """Return a TLS Secret if it has a certificate with its key, and raise Refused otherwise."""
    _require_library()
    if secret is None:
        raise Refused("tls_secret_invalid", f"TLS Secret {name} does not exist.")
    data = secret.get("data") or {}
    try:
        problem = "has no PEM certificate in tls.crt"
        certificate = x509.load_pem_x509_certificate(base64.b64decode(data.get("tls.crt") or ""))
        problem = "has no unencrypted PEM private key in tls.key"
        key = serialization.load_pem_private_key(base64.b64decode(data.get("tls.key") or ""), None)
        problem = "has a private key that does not belong to its first certificate"
        form = serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
        if key.public_key().public_bytes(*form) == certificate.public_key().public_bytes(*form):
            return secret
    except (ValueError, TypeError, UnsupportedAlgorithm):
        pass
    raise Refused("tls_secret_invalid", f"TLS Secret {name} {problem}.")


def extract_key_pair(data: object) -> dict[str, str]:
    """Return only the certificate and the key of a Secret's untrusted data; empty unless they match."""
    if not (isinstance(data, dict) and all(isinstance(data.get(key), str) for key in ("tls.crt", "tls.key"))):
        return {}
    _require_library()
    try:
        check_secret("", {"data": data})
    except Refused:
        return {}
    return {key: data[key] for key in ("tls.crt", "tls.key")}


def compute_fingerprint(data: Mapping[str, str]) -> str:
    """Return the SHA-256 fingerprint of the certificate in a Secret's data; empty if there is none."""
    facts = parse_facts(base64.b64decode(data["tls.crt"])) if data.get("tls.crt") else None
    return facts.fingerprint.hex() if facts else ""


def explain_invalid_dates(encoded: str, now: float) -> str:
    """Return why a Secret's ``tls.crt`` is not valid at this time; empty if it is valid or unreadable."""
    facts = parse_facts(base64.b64decode(encoded))
    return facts.explain_invalid_dates(now, CLOCK_SKEW_SECONDS) if facts else ""


def _require_library() -> None:
    if not HAS_CRYPTOGRAPHY:
        raise Refused(
            "missing_library",
            "Cannot create or check the broker's TLS certificate: the Python package cryptography is not"
            " installed.",
            "Install it with pip.",
        )
