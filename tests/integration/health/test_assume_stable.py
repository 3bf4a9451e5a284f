# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the health check of an unchanged deployment skips its stability wait."""

from __future__ import annotations

import threading

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.playbooks.call_health import probe_health

OPTIONS = {"assume_stable": True, "must_pass": True, "min_free_percent": 0, "wait_timeout": 300}


def test_health_check_still_skips_its_stability_wait_after_one_api_request_times_out(
    running_cluster: Cluster,
) -> None:
    node_requests, has_ended = [], threading.Event()

    def withhold_first_node(path: str, _response: Object) -> None:
        if path.startswith("/api/v1/nodes/"):
            node_requests.append(path)
            if len(node_requests) == 1:
                has_ended.wait()

    with faulty_api_proxy(edit=withhold_first_node) as (connection, _faults):
        health = probe_health(running_cluster.namespace, stable_seconds=200, **OPTIONS, **connection)
        has_ended.set()
    assert health["healthy"] and len(node_requests) > 1, "the check was repeated"
    assert health["waited_seconds"] < 200


def test_health_check_waits_the_full_stability_period_if_a_pod_was_unready_at_first(
    running_cluster: Cluster,
) -> None:
    has_edited = threading.Event()

    def mark_pod_unready_once(path: str, response: Object) -> None:
        if path.partition("?")[0].endswith("/pods") and not has_edited.is_set():
            has_edited.set()
            for condition in response["items"][0]["status"]["conditions"]:
                condition["status"] = "False" if condition["type"] == "Ready" else condition["status"]

    with faulty_api_proxy(edit=mark_pod_unready_once) as (connection, _faults):
        health = probe_health(running_cluster.namespace, stable_seconds=15, **OPTIONS, **connection)
    assert health["healthy"] and health["waited_seconds"] >= 15
