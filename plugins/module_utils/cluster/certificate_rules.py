# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates the certificate that a running broker serves. Pure."""

from __future__ import annotations

import datetime
import typing as t

from .model import Reason

WARNING_SECONDS = 14 * 86400
WARNING_SHARE_OF_LIFETIME = 0.25  # cert-manager renews a certificate when a third is left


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


def check_served_certificate(
    served: CertificateFacts, secret: str, differs: bool, now: float
) -> list[Reason]:
    """Return at most one finding. ``differs`` says that the Secret does not have the served certificate."""
    if now < served.valid_from:
        state = f"is not valid before {format_time(served.valid_from)}, so TLS clients cannot connect"
    elif now > served.valid_until:
        state = f"expired at {format_time(served.valid_until)}, so TLS clients cannot connect"
    elif differs or served.is_expiring(now):
        state = f"expires at {format_time(served.valid_until)}"
    else:
        return []
    source = (
        f"Secret {secret} no longer has that certificate, but the broker reads the Secret only at startup."
        if differs
        else f"The certificate comes from Secret {secret}."
    )
    return [Reason("certificate_outdated", f"The broker serves a certificate that {state}. {source}")]


def format_time(seconds: int) -> str:
    """Return a Unix time as a date for messages."""
    return f"{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m-%d %H:%M} UTC"
