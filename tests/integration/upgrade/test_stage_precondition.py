# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A template is staged although the StatefulSet's status changes, but never over another writer's edit."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Conflict
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.statefulset_patch import (
    patch_unless_edited,
)

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until


@pytest.mark.usefixtures("stateful_set")
def test_only_an_edit_stops_the_patch(cluster):
    def patch_after(change, *flags):
        before = wait_until(
            lambda: cluster.get("statefulset", NAME),
            lambda found: found["status"].get("observedGeneration") == found["metadata"]["generation"],
        )
        target = ("statefulset", NAME, "-n", cluster.namespace)
        kubectl("patch", *target, "--type=merge", "-p", json.dumps(change), *flags)
        version = before["metadata"]["resourceVersion"]
        assert cluster.get("statefulset", NAME)["metadata"]["resourceVersion"] != version
        patch = {"metadata": {"resourceVersion": version, "labels": {"patched": version}}}
        assert patch_unless_edited(Kube({}), before, patch)["metadata"]["labels"]["patched"] == version

    patch_after({"status": {"replicas": 1, "readyReplicas": 1}}, "--subresource=status")
    for edit in ({"spec": {"minReadySeconds": 7}}, {"metadata": {"annotations": {"paused": "true"}}}):
        with pytest.raises(Conflict):
            patch_after(edit)
