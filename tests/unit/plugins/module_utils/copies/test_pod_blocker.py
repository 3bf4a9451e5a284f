# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the pod blocker handles Kubernetes behaviour that the testbed does not show, but other clusters may."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import SEED_LABEL
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import pod_blocker
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import member_pods

from tests.support.messages import mentions

from .test_snapshot_clone_permissions import RecordingKube, build_volume_copier


def build_blocker() -> tuple[RecordingKube, pod_blocker.PodSchedulingBlocker]:
    """Return a fake API server and a blocker that blocks member 2 while member 1 is replaced.

    The fake API server has no scheduler, so no pod gets a node.
    """
    kube, copier, _state = build_volume_copier()
    kube.live["StatefulSet", "pc"]["status"] = {"observedGeneration": 1, "updateRevision": "r"}
    spec = {"containers": [{"name": "hold", "image": "pc:1"}]}
    kube.create(
        {"kind": "Pod", "metadata": {"name": "pc-seed-hold", "labels": {SEED_LABEL: "pc"}}, "spec": spec}
    )
    return kube, pod_blocker.PodSchedulingBlocker(t.cast(t.Any, kube), copier.observer, 1, 1.0)


@pytest.mark.parametrize(
    "node, is_recreated",
    [("", True), ("worker", False)],
    ids=["the pod stays unscheduled", "the pod is scheduled"],
)
def test_member_pod_is_recreated_if_it_stays_unscheduled_after_the_blocker_is_deleted(
    monkeypatch: pytest.MonkeyPatch, node: str, is_recreated: bool
) -> None:
    monkeypatch.setattr(member_pods, "SCHEDULING_WAIT_SECONDS", 0)
    kube, blocker = build_blocker()
    blocker.pods.create(2)
    waiting = kube.live["Pod", "pc-2"]
    waiting["spec"]["nodeName"] = node

    blocker.unblock_pod_scheduling(2)
    assert blocker.find_blocker_pod() is None and (kube.live["Pod", "pc-2"] is not waiting) is is_recreated


def test_unblocking_a_members_pod_scheduling_creates_only_that_members_missing_pod(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(member_pods, "SCHEDULING_WAIT_SECONDS", 0)
    kube, blocker = build_blocker()
    blocker.unblock_pod_scheduling(2)
    assert ("Pod", "pc-2") in kube.live and ("Pod", "pc-1") not in kube.live


@pytest.mark.parametrize("is_revision_intact", [True, False], ids=["intact revision", "overwritten revision"])
def test_member_pod_below_the_update_partition_is_created_from_the_current_revision_unless_damaged(
    is_revision_intact: bool,
) -> None:
    kube, blocker = build_blocker()
    live = kube.live["StatefulSet", "pc"]
    live["status"]["currentRevision"] = "old"
    live["spec"]["updateStrategy"] = {"rollingUpdate": {"partition": 3}}
    template = {"metadata": {}, "spec": {"containers": [{"image": "pc:0"}], "volumes": [{"name": "config"}]}}
    meta = {"name": "old", "ownerReferences": [{"uid": "s"}]}
    data = {"spec": {"template": template}} if is_revision_intact else {}
    kube.create({"kind": "ControllerRevision", "metadata": meta, "data": data})

    if not is_revision_intact:
        with pytest.raises(
            Refused, check=lambda error: error.reason == "pause_impossible" and mentions(error, "old")
        ):
            blocker.pods.create(2)
        return
    blocker.pods.create(2)
    assert kube.live["Pod", "pc-2"]["spec"]["containers"] == [{"image": "pc:0"}]
