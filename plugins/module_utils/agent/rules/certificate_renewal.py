# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which certificate the broker serves, and when it restarts to load another. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from ...server.key_pairs import CertificateFacts, compute_chain_digest, inspect_key_pair

# The chain's digest -> the number of starts that the server has ended by itself with that certificate.
Failures: t.TypeAlias = Mapping[str, int]


@dataclass(frozen=True)
class KeyPair:
    """The content of ``tls.crt`` and ``tls.key``. A missing file is empty."""

    chain: bytes = b""
    key: bytes = field(default=b"", repr=False)

    @cached_property
    def digest(self) -> str:
        """What identifies the chain."""
        return compute_chain_digest(self.chain)

    @cached_property
    def inspection(self) -> tuple[CertificateFacts, str]:
        """The certificate's facts, and why the server cannot load the pair."""
        return inspect_key_pair(self.chain, self.key)


def choose_pair(candidates: Sequence[KeyPair], failures: Failures, now: float) -> KeyPair:
    """Return the first of the best candidates. An expired certificate is better than a broker that is down.

    A start can fail for other reasons. So a certificate gets a second start, but only if no other is valid.
    """

    def rank(pair: KeyPair) -> tuple[int, ...]:
        (facts, defect), count = pair.inspection, failures.get(pair.digest, 0)
        return bool(defect), count // 2, not facts.is_valid(now), count

    return min(candidates, key=rank)


def explain_rejection(renewed: KeyPair, served: KeyPair, failures: Failures, now: float) -> str:
    """Return a clause that says why the broker must not restart for a certificate; empty if it must."""
    facts, defect = renewed.inspection
    has_failed = choose_pair([renewed, served], failures, now) is not renewed
    return (
        defect or facts.explain_invalid_dates(now) or ("has failed the server's start" if has_failed else "")
    )


def is_restart_due(served: KeyPair, renewed_at: float, settle_seconds: float, now: float) -> bool:
    """Return whether a renewal has settled, or the served certificate cannot wait for that.

    The wait lets a playbook load the certificate first, and covers devices whose clocks are behind.
    """
    facts = served.inspection[0]
    return now >= renewed_at + settle_seconds or not facts.is_valid(now + settle_seconds / 2)
