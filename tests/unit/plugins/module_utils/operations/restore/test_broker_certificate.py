# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which certificate the members store, and which certificate a restore may replace."""

from __future__ import annotations

import base64
import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.listeners.certificate_copy import (
    CertificateCopy,
    parse_copy,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker import certificate
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    FIRST_CERTIFICATE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.broker_certificate import (
    is_replaceable,
)

OLD, NEW = (
    {key: base64.b64encode(pem.encode()).decode() for key, pem in pair.items()}
    for pair in (certificate.create_self_signed([host], 1e9) for host in ("old", "new"))
)
MISMATCHED = {**OLD, "tls.key": NEW["tls.key"]}
DECLINED = CertificateCopy(is_declined=True)
BEFORE, BACKUP_TIME, AFTER = (f"2026-11-{day}T00:00:00Z" for day in (10, 11, 12))


@pytest.mark.parametrize(
    ("stored", "data", "is_wanted", "expected"),
    [
        (CertificateCopy(), NEW, None, CertificateCopy(NEW)),
        (CertificateCopy(OLD), {**NEW, "ca.key": "eA=="}, None, CertificateCopy(NEW)),
        (CertificateCopy(OLD), MISMATCHED, None, CertificateCopy(OLD)),
        (CertificateCopy(OLD), None, None, CertificateCopy(OLD)),
        (CertificateCopy(OLD), NEW, False, DECLINED),
        (DECLINED, NEW, None, DECLINED),
        (DECLINED, NEW, True, CertificateCopy(NEW)),
    ],
)
def test_members_store_the_last_usable_certificate_unless_the_user_declines(
    stored, data, is_wanted, expected
):
    copy = stored.update(data and {"data": data}, is_wanted)
    assert copy == expected and bool(copy.describe_write(stored)) == (copy != stored)
    assert NEW["tls.key"] not in f"{copy!r} {copy.describe_write(stored)}"


@pytest.mark.parametrize(
    "value",
    ["", "[", "[]", *(json.dumps({"data": each}) for each in (5, MISMATCHED, dict.fromkeys(OLD, "ü")))],
)
def test_damaged_copy_counts_as_missing(value):
    assert parse_copy(value) == CertificateCopy()


@pytest.mark.parametrize(
    ("generated", "created", "expected"),
    [
        pytest.param(NEW, AFTER, True, id="generated after the loss"),
        pytest.param(None, AFTER, False, id="supplied, or generated as a replacement"),
        pytest.param(OLD, AFTER, False, id="generated after the loss, and then overwritten"),
        pytest.param(NEW, BEFORE, False, id="the user has returned to the first certificate"),
    ],
)
def test_restore_replaces_only_a_certificate_that_was_generated_after_a_loss(generated, created, expected):
    annotations = generated and {FIRST_CERTIFICATE_ANNOTATION: certificate.compute_fingerprint(generated)}
    secret = {"metadata": {"creationTimestamp": created, "annotations": annotations}, "data": NEW}
    assert is_replaceable(secret, BACKUP_TIME) is expected
