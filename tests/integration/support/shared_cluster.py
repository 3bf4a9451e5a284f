# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One default deployment for all tests that disturb its members but change none of its objects."""

from __future__ import annotations

import uuid

from tests.integration.support.cluster import NAME, Cluster, Object
from tests.integration.support.playbooks.health_rows import whole


class SharedCluster:
    """Deploys on first use. After a test has failed or changed the StatefulSet, it deploys again."""

    def __init__(self) -> None:
        self.namespace = ""
        self.deployed: Object = {}

    def borrow(self) -> Cluster:
        """Return the cluster once it is healthy."""
        if not self.namespace:
            self.namespace = f"shared-{uuid.uuid4().hex[:6]}"
            run = Cluster(self.namespace).play("deploy")
            assert run.code == 0, run.screen
            self.deployed = self._read_statefulset()
        cluster = Cluster(self.namespace)
        whole(cluster)
        return cluster

    def give_back(self, has_failed: bool) -> None:
        """Fail if a test that passed has changed the StatefulSet: such a test needs its own cluster."""
        found = self._read_statefulset()
        if has_failed or found != self.deployed:
            self.remove()
        assert has_failed or found == self.deployed

    def remove(self) -> None:
        if self.namespace:
            Cluster(self.namespace).remove()
        self.namespace = ""

    def _read_statefulset(self) -> Object:
        statefulset = Cluster(self.namespace).get("statefulset", NAME)
        return {"spec": statefulset["spec"], "annotations": statefulset["metadata"]["annotations"]}
