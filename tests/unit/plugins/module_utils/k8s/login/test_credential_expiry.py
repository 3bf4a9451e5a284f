# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the expiry time of certificates and tokens. Malformed input yields None and never raises."""

from __future__ import annotations

import base64
from datetime import UTC, datetime

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import credential_expiry

from tests.support.messages import mentions

from ...certificates import create_certificate, get_time_in_days


@pytest.mark.parametrize(
    "expiry",
    [datetime(2026, 1, 3, 4, 5, 6, tzinfo=UTC), datetime(2061, 7, 1, tzinfo=UTC)],
    ids=["two-digit year", "four-digit year"],
)
def test_expiry_is_read_from_the_first_certificate_of_a_bundle(expiry: datetime) -> None:
    assert (
        credential_expiry.read_certificate_expiry(
            b"a bundle's words\n"
            + create_certificate(expiry).cert
            + create_certificate(get_time_in_days(1)).cert
        )
        == expiry
    )


def test_certificate_is_reported_with_its_expiry_time_only_after_it_expires() -> None:
    expiry = datetime(2026, 1, 3, 4, tzinfo=UTC)
    pem = create_certificate(expiry).cert
    assert mentions(
        credential_expiry.describe_expired_credentials(pem, "", expiry.timestamp() + 1),
        "certificate",
        "2026-01-03",
        "04:00 UTC",
    )
    assert credential_expiry.describe_expired_credentials(pem, "", expiry.timestamp() - 1) == ""


MALFORMED_DER = [b"", b"x", b"\x30", b"\x30\x82", b"\x30\x03abc", b"\x30\x80" * 9]


@pytest.mark.parametrize("der", MALFORMED_DER)
def test_malformed_certificate_has_no_expiry(der: bytes) -> None:
    pem = b"-----BEGIN CERTIFICATE-----\n" + base64.b64encode(der) + b"\n-----END CERTIFICATE-----"
    assert credential_expiry.read_certificate_expiry(pem) is None
    assert credential_expiry.describe_expired_credentials(pem, "", 0) == ""


@pytest.mark.parametrize(
    "token",
    [
        "",
        "sha256~abc",
        "a.b",
        "a.!!.c",
        "a.bnVsbA.c",
        "a.e30.c",
        "a.eyJleHAiOiJ4In0.c",
        "a.eyJleHAiOjFlOTl9.c",
    ],
)
def test_token_without_a_valid_exp_claim_has_no_expiry(token: str) -> None:
    assert credential_expiry.read_token_expiry(token) is None
