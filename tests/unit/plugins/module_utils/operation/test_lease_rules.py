# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may change a cluster now, by what its Lease says and how long it has stood still."""

from __future__ import annotations

import inspect
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import Lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease_rules import (
    build_spec_to_acquire_lease,
    decide_lease_action,
    describe_lease_holder,
    format_kubernetes_microtime,
)

from tests.messages import mentions

NOW = 1_800_000_000.25
ME = "here:1:ab upgrade"


def lease(
    holder: str | None = "there:7:cd rollback", renewed: float | None = 3.0, duration: int | None = 15
) -> dict[str, t.Any]:
    spec = {
        "holderIdentity": holder,
        "leaseDurationSeconds": duration,
        "leaseTransitions": 4,
        "acquireTime": format_kubernetes_microtime(NOW - 300),
    }
    return {
        "spec": {**spec, "renewTime": None if renewed is None else format_kubernetes_microtime(NOW - renewed)}
    }


CASES: list[tuple[str, dict[str, t.Any] | None, float, bool, str]] = [
    ("there is none", None, 0, False, "create"),
    ("nobody holds it", lease(None), 0, False, "take"),
    ("it was released", lease(""), 0, True, "take"),
    ("our own, whose making was not answered", lease(ME), 0, True, "take"),
    ("another's, just seen", lease(), 0, False, "wait"),
    ("another's, renewed under our eyes", lease(), 0, True, "refuse"),
    ("it has stood still for its duration", lease(), 15, False, "take"),
    ("it was renewed, and then stood still", lease(), 15, True, "take"),
    ("it stands still, not yet long enough", lease(), 14.9, False, "wait"),
    ("a holder that asks for more time gets it", lease(duration=40), 20, False, "wait"),
    ("one that wants it for ever gets a minute", lease(renewed=-1e8, duration=2**31 - 1), 60, False, "take"),
    ("no longer, and no shorter", lease(duration=2**31 - 1), 59, False, "wait"),
    ("left by a run of yesterday", lease(renewed=80_000), 0, False, "take"),
    ("old by a clock that may differ by a minute", lease(renewed=70), 0, False, "wait"),
    ("its holder's clock is ahead", lease(renewed=-3600), 0, False, "wait"),
    ("it does not say when it was renewed", lease(renewed=None), 0, False, "wait"),
    ("it does not say for how long", lease(duration=None), 15, False, "take"),
]


@pytest.mark.parametrize("found, still, renewed, action", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_turns(found: dict[str, t.Any] | None, still: float, renewed: bool, action: str) -> None:
    assert decide_lease_action(found, ME, NOW, still, renewed).action == action


def test_a_wait_says_how_long() -> None:
    assert decide_lease_action(lease(), ME, NOW, unchanged_seconds=5).wait_seconds == 10


def test_the_longest_wait_is_one_that_an_operation_has_time_for() -> None:
    longest = decide_lease_action(lease(duration=2**31 - 1), ME, NOW).wait_seconds
    assert longest < inspect.signature(Lease).parameters["wait"].default


def test_a_holder_is_told_with_operation_and_age() -> None:
    assert mentions(describe_lease_holder(lease(), NOW), "rollback", "there:7:cd", 300, 3)
    unknown = describe_lease_holder({"spec": {"holderIdentity": "kubectl"}}, NOW)
    assert mentions(unknown, "kubectl") and "None" not in unknown and not any(map(str.isdigit, unknown))


def test_a_change_of_hands_is_counted() -> None:
    assert build_spec_to_acquire_lease(None, ME, NOW)["leaseTransitions"] == 0
    assert build_spec_to_acquire_lease(lease(), ME, NOW) == {
        "holderIdentity": ME,
        "leaseDurationSeconds": 15,
        "acquireTime": "2027-01-15T08:00:00.250000Z",
        "renewTime": "2027-01-15T08:00:00.250000Z",
        "leaseTransitions": 5,
    }
