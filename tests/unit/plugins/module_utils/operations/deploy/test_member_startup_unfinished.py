# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When an unfinished first deployment can be corrected directly, and which pod must be deleted for that."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PVC_RECORD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup import (
    member_startup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

CLUSTER = settings.ClusterSpec("robustmq", "placement-center", 3, "cluster.local", PROFILES["contract"])
PVC_NAMES = [f"data-placement-center-{ordinal}" for ordinal in range(3)]


@pytest.mark.parametrize(
    "live, pvc_names, expected",
    [
        ({"status": {}}, PVC_NAMES[:1], True),
        ({"status": {"readyReplicas": 0}}, [], True),
        ({}, [*PVC_NAMES[:1], "data-other-1"], True),
        ({"status": {"readyReplicas": 1}}, PVC_NAMES[:1], False),
        ({"status": {}}, PVC_NAMES[:2], False),
        ({"status": {}}, [PVC_NAMES[0], PVC_NAMES[2]], False),
        ({"metadata": {"annotations": {PVC_RECORD_ANNOTATION: "{}"}}}, PVC_NAMES[:1], False),
        (None, [], False),
    ],
)
def test_first_deployment_counts_as_unfinished_only_with_no_ready_member_and_no_second_member_pvc(
    live: t.Any, pvc_names: list[str], expected: bool
) -> None:
    assert plan.is_first_start_unfinished(CLUSTER, live, pvc_names) is expected


def build_pod(ready: str = "False", revision: str = "old", **meta: str) -> dict[str, t.Any]:
    return {
        "metadata": {"labels": {"controller-revision-hash": revision}, **meta},
        "status": {"conditions": [{"type": "Ready", "status": ready}]},
    }


@pytest.mark.parametrize(
    "live_pod, expected",
    [
        (build_pod(), True),
        ({"metadata": {}}, True),
        (build_pod(ready="True"), False),
        (build_pod(revision="new"), False),
        (build_pod(deletionTimestamp="now"), False),
        (None, False),
    ],
)
def test_pod_needs_replacing_only_when_it_is_unready_and_on_an_old_revision(
    live_pod: t.Any, expected: bool
) -> None:
    assert member_startup.is_unready_and_outdated(live_pod, "new") is expected


def test_terminating_statefulset_is_refused_with_its_finalizer_named() -> None:
    meta: dict[str, t.Any] = {"name": "pc", "deletionTimestamp": "now", "finalizers": ["foregroundDeletion"]}
    (error,) = member_startup.check_statefulset_not_terminating({"metadata": meta})
    assert error.reason == "set_missing" and "foregroundDeletion" in str(error)
    assert (
        member_startup.check_statefulset_not_terminating({"metadata": {"name": "pc"}})
        == member_startup.check_statefulset_not_terminating(None)
        == []
    )
