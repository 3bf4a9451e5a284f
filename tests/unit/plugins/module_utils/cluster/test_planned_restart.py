# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server's restart with a new image is no crash, and its pod does not count as Ready meanwhile."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import views
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import planned_restart
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.server_exit import (
    explain_exit,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts.image_switch import (
    is_image_only_change,
)

RECORD = planned_restart.PlannedRestart("server:2", "old", 4).format()
RUNNING = {"running": {"startedAt": "2026-01-01T00:00:00Z"}}


def ended(container_id):
    return {"terminated": {"containerID": container_id, "exitCode": 137, "reason": "Error"}}


def build_pod(container_id, restarts, state, last_state=None, record=RECORD, image="server:2"):
    status = {"name": "server", "containerID": container_id, "restartCount": restarts, "state": state}
    return {
        "metadata": {"name": "pod", "uid": "uid", "annotations": {planned_restart.ANNOTATION: record}},
        "spec": {"containers": [{"name": "server", "image": image}]},
        "status": {
            "conditions": [{"type": "Ready", "status": str("running" in state)}],
            "containerStatuses": [status | {"lastState": last_state or {}}],
        },
    }


@pytest.mark.parametrize(
    ("pod", "is_ready", "is_stopping", "crashes"),
    [
        (build_pod("old", 3, RUNNING), False, True, 0),
        (build_pod("old", 3, ended("old")), False, False, 0),
        (build_pod("new", 4, RUNNING, ended("old")), True, False, 0),
        (build_pod("newer", 5, RUNNING, ended("new")), True, False, 1),
        (build_pod("old", 3, RUNNING, image="server:1"), True, False, 0),  # the change was taken back in time
        (build_pod("new", 4, RUNNING, ended("old"), record="[damaged"), True, False, 4),
    ],
)
def test_only_an_unplanned_restart_counts_as_a_crash(pod, is_ready, is_stopping, crashes):
    view = views.parse_pod(pod, "server")
    assert (view.ready, view.terminating, view.crash_count) == (is_ready, is_stopping, crashes)
    assert bool(view.last_exit) == bool(explain_exit(pod, "server")) == bool(crashes)
    assert not view.is_being_deleted


def test_image_that_cannot_be_pulled_is_the_pods_problem():
    view = views.parse_pod(
        build_pod("old", 3, {"waiting": {"reason": "ErrImagePull"}}, ended("old")), "server"
    )
    assert (view.problem_code, view.terminating) == ("pod_image", False) and "exit" not in view.message


def build_template(image="server:1", sidecar="proxy:1", **fields):
    containers = [{"name": "proxy", "image": sidecar}, {"name": "placement-center", "image": image, **fields}]
    return {"spec": {"containers": containers}}


@pytest.mark.parametrize(
    ("new", "is_in_place"),
    [
        (build_template("server:2"), True),
        (build_template("server:2", resources={}), True),
        (build_template(), False),
        (build_template(sidecar="proxy:2"), False),
        (build_template("server:2", args=["--new"]), False),
    ],
)
def test_only_a_change_of_the_servers_image_alone_is_made_in_place(new, is_in_place):
    assert is_image_only_change(build_template(), new) == is_in_place
