# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a run may take the Lease, based on its spec and on how long it has been unchanged."""

from __future__ import annotations

import inspect
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lease import Lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lease_rules import (
    build_spec_to_acquire_lease,
    decide_lease_action,
    describe_lease_holder,
    format_kubernetes_microtime,
)

from tests.support.messages import mentions

NOW = 1_800_000_000.25
OWN_IDENTITY = "here:1:ab upgrade"


def build_lease(
    holder: str | None = "there:7:cd rollback",
    renewed_seconds_ago: float | None = 3.0,
    duration: int | None = 15,
) -> dict[str, t.Any]:
    spec = {
        "holderIdentity": holder,
        "leaseDurationSeconds": duration,
        "leaseTransitions": 4,
        "acquireTime": format_kubernetes_microtime(NOW - 300),
    }
    return {
        "spec": {
            **spec,
            "renewTime": None
            if renewed_seconds_ago is None
            else format_kubernetes_microtime(NOW - renewed_seconds_ago),
        }
    }


CASES: list[tuple[str, dict[str, t.Any] | None, float, bool, str]] = [
    ("no Lease", None, 0, False, "create"),
    ("no holder", build_lease(None), 0, False, "take"),
    ("released", build_lease(""), 0, True, "take"),
    ("own Lease, create response was lost", build_lease(OWN_IDENTITY), 0, True, "take"),
    ("another holder, first observation", build_lease(), 0, False, "wait"),
    ("another holder, renewed while waiting", build_lease(), 0, True, "refuse"),
    ("unchanged for its duration", build_lease(), 15, False, "take"),
    ("renewed, then unchanged for its duration", build_lease(), 15, True, "take"),
    ("unchanged for less than its duration", build_lease(), 14.9, False, "wait"),
    ("a longer duration is respected", build_lease(duration=40), 20, False, "wait"),
    (
        "huge duration, taken after a minute",
        build_lease(renewed_seconds_ago=-1e8, duration=2**31 - 1),
        60,
        False,
        "take",
    ),
    ("huge duration, not taken before a minute", build_lease(duration=2**31 - 1), 59, False, "wait"),
    ("left by a run of yesterday", build_lease(renewed_seconds_ago=80_000), 0, False, "take"),
    ("expired only within a minute of clock skew", build_lease(renewed_seconds_ago=70), 0, False, "wait"),
    ("the holder's clock is ahead", build_lease(renewed_seconds_ago=-3600), 0, False, "wait"),
    ("no renewTime", build_lease(renewed_seconds_ago=None), 0, False, "wait"),
    ("no duration", build_lease(duration=None), 15, False, "take"),
]


@pytest.mark.parametrize(
    "current, unchanged_seconds, was_renewed, action", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_lease_is_taken_only_if_it_is_free_expired_or_already_owned_by_this_run(
    current: dict[str, t.Any] | None, unchanged_seconds: float, was_renewed: bool, action: str
) -> None:
    assert decide_lease_action(current, OWN_IDENTITY, NOW, unchanged_seconds, was_renewed).action == action


def test_run_waits_for_another_holders_lease_for_the_rest_of_the_lease_duration() -> None:
    assert decide_lease_action(build_lease(), OWN_IDENTITY, NOW, unchanged_seconds=5).wait_seconds == 10


def test_longest_lease_wait_is_shorter_than_the_default_wait_timeout() -> None:
    longest = decide_lease_action(build_lease(duration=2**31 - 1), OWN_IDENTITY, NOW).wait_seconds
    assert longest < inspect.signature(Lease).parameters["wait"].default


def test_lease_holder_is_described_with_operation_and_age() -> None:
    assert mentions(describe_lease_holder(build_lease(), NOW), "rollback", "there:7:cd", 300, 3)
    unknown = describe_lease_holder({"spec": {"holderIdentity": "kubectl"}}, NOW)
    assert mentions(unknown, "kubectl") and "None" not in unknown and not any(map(str.isdigit, unknown))


def test_acquiring_a_lease_from_another_holder_increments_lease_transitions() -> None:
    assert build_spec_to_acquire_lease(None, OWN_IDENTITY, NOW)["leaseTransitions"] == 0
    assert build_spec_to_acquire_lease(build_lease(), OWN_IDENTITY, NOW) == {
        "holderIdentity": OWN_IDENTITY,
        "leaseDurationSeconds": 15,
        "acquireTime": "2027-01-15T08:00:00.250000Z",
        "renewTime": "2027-01-15T08:00:00.250000Z",
        "leaseTransitions": 5,
    }
