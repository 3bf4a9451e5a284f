# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates the certificate that a running broker serves. Pure."""

from __future__ import annotations

from ...cluster.model import Reason
from ...server.key_pairs import CertificateFacts, format_time


def check_served_certificate(
    served: CertificateFacts, secret: str, differs: bool, now: float
) -> list[Reason]:
    """Return at most one finding. ``differs`` says that the Secret does not have the served certificate."""
    if problem := served.explain_invalid_dates(now):
        state = f"{problem}, so TLS clients cannot connect"
    elif differs or served.is_expiring(now):
        state = f"expires at {format_time(served.valid_until)}"
    else:
        return []
    source = (
        f"Secret {secret} has another certificate, which the broker has not loaded."
        if differs
        else f"The certificate comes from Secret {secret}."
    )
    return [Reason("certificate_outdated", f"The broker serves a certificate that {state}. {source}")]
