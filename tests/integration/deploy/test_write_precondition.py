# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A StatefulSet is written although its status changes, but never over another writer's edit."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Conflict
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.statefulset_patch import (
    patch_unless_edited,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.changes import ObjectChange
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.writes import apply_changes

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until


def stage(before, labels):
    patch_unless_edited(Kube({}), before, {"metadata": {"labels": labels}})


def deploy(before, labels):
    metadata = {"name": NAME, "namespace": before["metadata"]["namespace"], "labels": labels}
    desired = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": metadata}
    apply_changes(Kube({}), [ObjectChange(desired, before, desired)], force=False)


def deploy_by_patch(before, labels):
    planned = {**before, "metadata": {**before["metadata"], "labels": labels}}
    apply_changes(Kube({}), [ObjectChange(planned, before, planned, needs_apply=False)], force=False)


@pytest.mark.usefixtures("stateful_set")
@pytest.mark.parametrize("write", [stage, deploy, deploy_by_patch])
def test_statefulset_write_conflicts_with_a_concurrent_edit_but_not_with_a_status_change(cluster, write):
    def write_after(change, labels, *flags):
        before = wait_until(
            lambda: cluster.get("statefulset", NAME),
            lambda live: live["status"].get("observedGeneration") == live["metadata"]["generation"],
        )
        target = ("statefulset", NAME, "-n", cluster.namespace)
        kubectl("patch", *target, "--type=merge", "-p", json.dumps(change), *flags)
        version = cluster.get("statefulset", NAME)["metadata"]["resourceVersion"]
        assert version != before["metadata"]["resourceVersion"]
        write(before, labels)

    write_after({"status": {"replicas": 1, "readyReplicas": 1}}, {"after": "status"}, "--subresource=status")
    for edit in ({"spec": {"minReadySeconds": 7}}, {"metadata": {"annotations": {"paused": "true"}}}):
        with pytest.raises(Conflict):
            write_after(edit, {"after": "edit"})
    assert cluster.get("statefulset", NAME)["metadata"]["labels"]["after"] == "status"
