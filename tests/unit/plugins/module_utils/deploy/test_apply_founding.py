# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a first deployment may be corrected at once, and which pod has to go for it."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PVC_RECORD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import plan, settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.startup import member_startup
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

WHERE = settings.ClusterSpec("robustmq", "placement-center", 3, "cluster.local", PROFILES["contract"])
CLAIMS_THERE = [f"data-placement-center-{ordinal}" for ordinal in range(3)]


@pytest.mark.parametrize(
    "live, claims, is_so",
    [
        ({"status": {}}, CLAIMS_THERE[:1], True),
        ({"status": {"readyReplicas": 0}}, [], True),
        ({}, [*CLAIMS_THERE[:1], "data-other-1"], True),
        ({"status": {"readyReplicas": 1}}, CLAIMS_THERE[:1], False),
        ({"status": {}}, CLAIMS_THERE[:2], False),
        ({"status": {}}, [CLAIMS_THERE[0], CLAIMS_THERE[2]], False),
        ({"metadata": {"annotations": {PVC_RECORD_ANNOTATION: "{}"}}}, CLAIMS_THERE[:1], False),
        (None, [], False),
    ],
)
def test_only_a_set_without_a_ready_member_and_without_a_second_claim_was_never_on_its_feet(
    live: t.Any, claims: list[str], is_so: bool
) -> None:
    assert plan.is_first_start_unfinished(WHERE, live, claims) is is_so


def pod(ready: str = "False", revision: str = "old", **meta: str) -> dict[str, t.Any]:
    return {
        "metadata": {"labels": {"controller-revision-hash": revision}, **meta},
        "status": {"conditions": [{"type": "Ready", "status": ready}]},
    }


@pytest.mark.parametrize(
    "found, is_so",
    [
        (pod(), True),
        ({"metadata": {}}, True),
        (pod(ready="True"), False),
        (pod(revision="new"), False),
        (pod(deletionTimestamp="now"), False),
        (None, False),
    ],
)
def test_a_pod_goes_that_is_not_ready_and_stands_on_another_revision(found: t.Any, is_so: bool) -> None:
    assert member_startup.is_unready_and_outdated(found, "new") is is_so


def test_a_set_that_somebody_has_deleted_is_left_to_whoever_keeps_it() -> None:
    meta: dict[str, t.Any] = {"name": "pc", "deletionTimestamp": "now", "finalizers": ["foregroundDeletion"]}
    (refused,) = member_startup.check_statefulset_not_terminating({"metadata": meta})
    assert refused.reason == "set_missing" and "foregroundDeletion" in str(refused)
    assert (
        member_startup.check_statefulset_not_terminating({"metadata": {"name": "pc"}})
        == member_startup.check_statefulset_not_terminating(None)
        == []
    )
