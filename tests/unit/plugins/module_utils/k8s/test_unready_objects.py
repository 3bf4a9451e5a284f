# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which Event a reminder shows for a pod or PVC."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.event_messages import (
    format_relevant_event,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.unready_objects import (
    explain_unready_objects,
)


def build_pod(phase="Running", started=True, ready=False, **metadata):
    return {
        "metadata": {"name": "pc-1", "uid": "u", **metadata},
        "spec": {
            "nodeName": "n",
            "containers": [{"name": "c", "readinessProbe": {"initialDelaySeconds": 45}}],
        },
        "status": {
            "phase": phase,
            "conditions": [{"type": "Ready", "status": str(ready)}],
            "containerStatuses": [{"name": "c", "started": started, "ready": ready}],
        },
    }


def build_event(reason, message, kind="Warning"):
    return {"involvedObject": {"uid": "u"}, "type": kind, "reason": reason, "message": message}


STARTUP = build_event("Unhealthy", "Startup probe failed: refused")
READINESS = build_event("Unhealthy", "Readiness probe failed: 404")
PULL = [build_event("FailedScheduling", "no node"), build_event("Pulling", "image x", "Normal")]
CASES = {
    "a failing readiness probe": (build_pod(), [STARTUP, READINESS], "404"),
    "a failing startup probe": (build_pod(started=False), [STARTUP], "refused"),
    "the initial delay": (build_pod(), [STARTUP], "45 s"),
    "the event of an earlier pod": (build_pod(uid="new"), [READINESS], "45 s"),
    "a slow pull": (build_pod("Pending", started=False), PULL, "image x"),
    "no events": (build_pod("Pending", started=False), [], "Pending"),
    "a finalizer": (build_pod(deletionTimestamp="t", finalizers=["a/b"]), [], "a/b"),
    "Ready": (build_pod(ready=True), [READINESS], None),
    "finished": (build_pod("Succeeded"), [], None),
    "another workload": (build_pod(name="grpc-1"), [READINESS], None),
}


@pytest.mark.parametrize("pod, events, expected", CASES.values(), ids=list(CASES))
def test_progress_message_for_an_unready_pod_names_its_current_cause_and_not_an_outdated_event(
    pod, events, expected
):
    lines = explain_unready_objects("pc", [pod], [], events)
    assert ["pc-1" in line and expected in line for line in lines] == ([True] if expected else [])


def test_progress_message_about_unready_pods_omits_a_running_helper_pod():
    pod = build_pod()
    pod["spec"]["activeDeadlineSeconds"] = 600
    pod["status"]["conditions"].append({"type": "ContainersReady", "status": "True"})
    assert explain_unready_objects("pc", [pod], [], [STARTUP]) == []


def test_progress_message_lists_a_pending_pvc_with_its_event_and_omits_a_bound_pvc():
    pvcs = [
        {"metadata": {"name": f"data-pc-{ordinal}", "uid": "u"}, "status": {"phase": phase}}
        for ordinal, phase in enumerate(("Bound", "Pending"))
    ]
    (line,) = explain_unready_objects("pc", [], pvcs, [build_event("ProvisioningFailed", "no capacity")])
    assert "data-pc-1" in line and "no capacity" in line


def test_closed_port_of_a_starting_server_is_not_worded_as_a_failure():
    event = build_event(
        "Unhealthy", "Startup probe failed: dial tcp 10.0.0.1:1228: connect: connection refused"
    )
    text = format_relevant_event([event], event["involvedObject"]["uid"])
    assert text == "the server has not opened its port yet"
