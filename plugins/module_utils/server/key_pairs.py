# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a TLS certificate and its key for the server, with only the standard library. Pure."""

from __future__ import annotations

import base64
import datetime
import hashlib
import re
import typing as t
from collections.abc import Container

WARNING_SECONDS = 14 * 86400
WARNING_SHARE_OF_LIFETIME = 0.25  # cert-manager renews a certificate when a third is left
_PEM = re.compile(rb"-----BEGIN ([A-Z ]+)-----(.*?)-----END \1-----", re.DOTALL)
_KEY_LABELS = (b"PRIVATE KEY", b"RSA PRIVATE KEY", b"EC PRIVATE KEY")  # PKCS#8, PKCS#1 and SEC1
# Object identifiers.
_RSA, _ED25519 = bytes.fromhex("2a864886f70d010101"), bytes.fromhex("2b6570")
_P256, _P384 = bytes.fromhex("2a8648ce3d030107"), bytes.fromhex("2b81040022")
_RSA_BITS = (2047, 2048, 3071, 3072, 4095, 4096)  # each prime must have a multiple of 512 bits


class CertificateFacts(t.NamedTuple):
    """A certificate's identity and validity, in Unix time."""

    fingerprint: bytes
    valid_from: int
    valid_until: int

    def is_valid(self, now: float) -> bool:
        """Return whether clients accept the certificate's dates."""
        return self.valid_from <= now <= self.valid_until

    def is_expiring(self, now: float) -> bool:
        """Return whether a renewal is overdue."""
        lifetime = self.valid_until - self.valid_from
        return self.valid_until - now < min(WARNING_SECONDS, lifetime * WARNING_SHARE_OF_LIFETIME)

    def explain_invalid_dates(self, now: float, skew_seconds: float = 0) -> str:
        """Return a clause that says why clients reject the dates; empty if they accept them."""
        if self.valid_until < now:
            return f"expired at {format_time(self.valid_until)}"
        is_early = self.valid_from > now + skew_seconds
        return f"is not valid before {format_time(self.valid_from)}" if is_early else ""


def format_time(seconds: int) -> str:
    """Return a Unix time as a date for messages."""
    return f"{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m-%d %H:%M} UTC"


def compute_chain_digest(chain: bytes) -> str:
    """Return what identifies the content of a ``tls.crt``, including its intermediate certificates."""
    return hashlib.sha256(chain).hexdigest()[:16]


def inspect_key_pair(chain: bytes, key: bytes) -> tuple[CertificateFacts, str]:
    """Return the first certificate's facts, and a clause that says why the server cannot load these files.

    The clause quotes neither file. It is empty if no defect is known.
    """
    facts, defect = CertificateFacts(b"", 0, 0), "is not an X.509 version 3 certificate in PEM format"
    try:
        certificate = _decode_pem(chain, [b"CERTIFICATE"])[0][1]
        version, _serial, _signature, _issuer, dates, _subject, key_info, *_rest = _split(
            _split(_split(certificate)[0])[0]
        )
        start, end = map(_parse_time, _split(dates))
        algorithm, public_key = _split(key_info)
        if _split(version) != [b"\2"]:
            return facts, defect
        facts = CertificateFacts(hashlib.sha256(certificate).digest(), start, end)
        defect = "does not have exactly one unencrypted PEM private key"
        ((label, private_key),) = _decode_pem(key, _KEY_LABELS)
        if label == _KEY_LABELS[0]:
            private_key = _split(_split(private_key)[0])[2]
        defect = "does not match the private key"
        return facts, _check_key(_split(algorithm), public_key[1:], _split(private_key)[0], defect)
    except (ValueError, IndexError, OverflowError):
        return facts, defect


def _check_key(algorithm: list[bytes], public_key: bytes, private_key: bytes, mismatch: str) -> str:
    if algorithm[0] == _RSA:
        modulus, exponent = numbers = _split(_split(public_key)[0])
        if int.from_bytes(modulus).bit_length() in _RSA_BITS and int.from_bytes(exponent) >= 65537:
            return "" if _split(private_key)[1:3] == numbers else mismatch
    elif algorithm[-1] in (_P256, _P384):  # the server needs the private key's copy of the public key
        return "" if private_key.endswith(public_key) else mismatch
    elif algorithm[0] == _ED25519:
        return "" if _derive_ed25519_public_key(private_key) == public_key else mismatch
    return "has a kind of key other than RSA 2048, 3072 or 4096, ECDSA P-256 or P-384, and Ed25519"


def _decode_pem(text: bytes, labels: Container[bytes]) -> list[tuple[bytes, bytes]]:
    return [
        (label, base64.b64decode(b"".join(body.split()), validate=True))
        for label, body in _PEM.findall(text)
        if label in labels
    ]


def _split(data: bytes) -> list[bytes]:
    """Return the contents of consecutive DER values, without their tags."""
    values, position = [], 0
    while position < len(data):
        length, start = data[position + 1], position + 2
        if length > 127:
            start += length - 128
            length = int.from_bytes(data[position + 2 : start])
        position = start + length
        if position > len(data):
            raise ValueError("truncated")
        values.append(data[start:position])
    return values


def _parse_time(value: bytes) -> int:
    text = value.decode()
    century = "" if len(text) > len("YYMMDDhhmmssZ") else "20" if text < "50" else "19"
    return int(datetime.datetime.fromisoformat(f"{century}{text[:-7]}T{text[-7:]}").timestamp())


def _derive_ed25519_public_key(seed: bytes) -> bytes:
    """Return the public key as in RFC 8032, section 5.1.5, because such a private key does not contain it."""
    prime = 2**255 - 19
    curve = -121665 * pow(121666, -1, prime)

    def add(first: tuple[int, int], second: tuple[int, int]) -> tuple[int, int]:
        (x1, y1), (x2, y2) = first, second
        product = curve * x1 * x2 * y1 * y2
        x, y = (x1 * y2 + x2 * y1) * pow(1 + product, -1, prime), (y1 * y2 + x1 * x2)
        return x % prime, y * pow(1 - product, -1, prime) % prime

    base = 0x216936D3CD6E53FEC0A4E231FDD6DC5C692CC7609525A7B2C9562D608F25D51A, 4 * pow(5, -1, prime)
    scalar = int.from_bytes(hashlib.sha512(seed).digest()[:32], "little") & (2**254 - 8) | 2**254
    point = 0, 1
    for bit in f"{scalar:b}":
        point = add(add(point, point), base if bit == "1" else (0, 1))
    return (point[1] | (point[0] & 1) << 255).to_bytes(32, "little")
