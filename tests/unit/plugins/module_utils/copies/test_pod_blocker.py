# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the testbed's Kubernetes does not do to a hold, and another may."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import SEED_LABEL
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import pod_blocker
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import member_pods

from tests.messages import mentions

from .test_clone_rights import Recorded, copying


def held() -> tuple[Recorded, pod_blocker.PodSchedulingBlocker]:
    """Member 2 is held for member 1; no scheduler places anything."""
    kube, copier, _look = copying()
    kube.live["StatefulSet", "pc"]["status"] = {"observedGeneration": 1, "updateRevision": "r"}
    spec = {"containers": [{"name": "hold", "image": "pc:1"}]}
    kube.create(
        {"kind": "Pod", "metadata": {"name": "pc-seed-hold", "labels": {SEED_LABEL: "pc"}}, "spec": spec}
    )
    return kube, pod_blocker.PodSchedulingBlocker(t.cast(t.Any, kube), copier.observer, 1, 1.0)


@pytest.mark.parametrize(
    "node, anew", [("", True), ("worker", False)], ids=["it misses that", "it sees that"]
)
def test_a_pod_is_made_anew_where_the_scheduler_misses_the_end_of_the_hold(
    monkeypatch: pytest.MonkeyPatch, node: str, anew: bool
) -> None:
    monkeypatch.setattr(member_pods, "SCHEDULING_WAIT_SECONDS", 0)
    kube, holder = held()
    holder.pods.create(2)
    waiting = kube.live["Pod", "pc-2"]
    waiting["spec"]["nodeName"] = node

    holder.unblock_pod_scheduling(2)
    assert holder.find_blocker_pod() is None and (kube.live["Pod", "pc-2"] is not waiting) is anew


def test_no_hold_ends_with_its_source_left_without_a_pod(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(member_pods, "SCHEDULING_WAIT_SECONDS", 0)
    kube, holder = held()
    holder.unblock_pod_scheduling(2)
    assert ("Pod", "pc-2") in kube.live and ("Pod", "pc-1") not in kube.live


@pytest.mark.parametrize("whole", [True, False], ids=["as the controller wrote it", "written over"])
def test_below_a_partition_a_pod_is_made_of_the_older_revision(whole: bool) -> None:
    kube, holder = held()
    live = kube.live["StatefulSet", "pc"]
    live["status"]["currentRevision"] = "old"
    live["spec"]["updateStrategy"] = {"rollingUpdate": {"partition": 3}}
    template = {"metadata": {}, "spec": {"containers": [{"image": "pc:0"}], "volumes": [{"name": "config"}]}}
    meta = {"name": "old", "ownerReferences": [{"uid": "s"}]}
    data = {"spec": {"template": template}} if whole else {}
    kube.create({"kind": "ControllerRevision", "metadata": meta, "data": data})

    if not whole:
        with pytest.raises(
            Refused, check=lambda error: error.reason == "pause_impossible" and mentions(error, "old")
        ):
            holder.pods.create(2)
        return
    holder.pods.create(2)
    assert kube.live["Pod", "pc-2"]["spec"]["containers"] == [{"image": "pc:0"}]
