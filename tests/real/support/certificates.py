# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates certificate chains in the form that cert-manager stores."""

from __future__ import annotations

import datetime

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

HOST = "mqtt.example"
PEM = serialization.Encoding.PEM


def create_tls_data(key=None, days=(-1, 30), critical_extension=None):
    """Return the data of a TLS Secret. The certificate is valid between these days, counted from now."""
    root_key, issuer_key, default_key = (ec.generate_private_key(ec.SECP256R1()) for _index in range(3))
    key = key or default_key
    root, issuer = ("root", root_key), ("issuer", issuer_key)
    has_own_format = isinstance(key, rsa.RSAPrivateKey | ec.EllipticCurvePrivateKey)
    formats = serialization.PrivateFormat
    key_format = formats.TraditionalOpenSSL if has_own_format else formats.PKCS8
    return {
        "ca.crt": _sign(root, root, days),
        "tls.crt": _sign((HOST, key), issuer, days, critical_extension) + _sign(issuer, root, days),
        "tls.key": key.private_bytes(PEM, key_format, serialization.NoEncryption()).decode(),
    }


def _sign(subject, issuer, days, critical_extension=None):
    names = (x509.Name.from_rfc4514_string(f"CN={name}") for name, _key in (issuer, subject))
    start, end = (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=each) for each in days)
    builder = (
        x509.CertificateBuilder(*names, subject[1].public_key(), x509.random_serial_number())
        .not_valid_before(start)
        .not_valid_after(end)
        .add_extension(x509.BasicConstraints(subject[0] != HOST, None), critical=True)
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(subject[0])]), critical=False)
    )
    if critical_extension:
        builder = builder.add_extension(critical_extension, critical=True)
    return builder.sign(issuer[1], hashes.SHA256()).public_bytes(PEM).decode()
