# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cloud has and the testbed's defaults lack: nodes on demand, and the official Python's layout."""

import datetime
import json
import time

import pytest

from testbed import images, python_image
from tests.integration.support.background import Background
from tests.integration.support.cluster import kubectl

NODE_SECONDS = 30  # twice the time for which an unschedulable pod is tolerated


class Autoscaler(Background):
    """Announces a node for each Pending pod, and gives the nodes the awaited label after a while."""

    def __init__(self, cluster):
        super().__init__()
        self.cluster, self.announced = cluster, set()

    def run(self):
        namespace, first_at = self.cluster.namespace, None
        while not self.stop_event.wait(1) and not (first_at and time.monotonic() - first_at > NODE_SECONDS):
            for pod in self.cluster.get("pods")["items"]:
                first_at = first_at or time.monotonic()
                if pod["metadata"]["uid"] not in self.announced:
                    self.announce(pod["metadata"])
        kubectl("label", "node", "--all", f"{namespace}=ready")
        self.stop_event.wait()
        kubectl("label", "node", "--all", f"{namespace}-")

    def announce(self, metadata):
        self.announced.add(metadata["uid"])
        event = {
            "apiVersion": "v1",
            "kind": "Event",
            "metadata": {"generateName": "scale-up-"},
            "reason": "TriggeredScaleUp",
            "message": "pod triggered scale-up",
            "lastTimestamp": datetime.datetime.now(datetime.UTC).strftime("%FT%TZ"),
            "involvedObject": {"kind": "Pod", **{key: metadata[key] for key in ("namespace", "name", "uid")}},
        }
        kubectl("create", "-n", metadata["namespace"], "-f", "-", text=json.dumps(event))


@pytest.mark.core
def test_first_deploy_waits_for_a_new_node_and_runs_a_python_with_a_shared_library(cluster, namespace_name):
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    python = python_image.build_shared_spec()
    images.import_missing([python])
    with Autoscaler(cluster) as autoscaler:
        cluster.play_successfully(
            "deploy", pc_node_selector={cluster.namespace: "ready"}, pc_agent_image=python.name
        )
    assert autoscaler.announced
    assert "duty_failed" not in cluster.play_successfully("status").output
