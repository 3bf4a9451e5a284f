# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PVC's Events show whether deleting the PVC now could leave a disk behind."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage.pvc_deletion import (
    is_provisioner_working,
)


def build_attempt_event(count: int) -> dict[str, t.Any]:
    return {"reason": "Provisioning", "count": count}


def build_failure_event(count: int, code: str = "ResourceExhausted") -> dict[str, t.Any]:
    return {"reason": "ProvisioningFailed", "count": count, "message": f"rpc error: code = {code} desc = x"}


CASES = {
    "the provisioner has not reacted yet": ([], 1, True),
    "no provisioner is running": ([{"reason": "ExternalProvisioning"}], 6, False),
    "the first attempt is running": ([build_attempt_event(1)], 100, True),
    "every attempt has failed": ([build_attempt_event(2), build_failure_event(2)], 0, False),
    "a retry is running": ([build_attempt_event(3), build_failure_event(2)], 0, True),
    "the call timed out, but the backend continues": (
        [build_attempt_event(1), build_failure_event(1, "DeadlineExceeded")],
        70,
        True,
    ),
    "the provisioner keeps failing": ([build_attempt_event(13), build_failure_event(12)], 0, False),
}


@pytest.mark.parametrize("events, waited_seconds, is_working", CASES.values(), ids=CASES)
def test_pvc_deletion_waits_only_while_a_volume_may_still_appear(
    events: list[dict[str, t.Any]], waited_seconds: float, is_working: bool
) -> None:
    assert is_provisioner_working(events, waited_seconds) is is_working
