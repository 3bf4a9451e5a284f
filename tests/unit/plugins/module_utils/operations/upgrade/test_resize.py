# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A resize that the kubelet defers is cancelled, or else reported as pending."""

from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold, Wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import resize

from tests.support.messages import mentions

from ..scale.state_builders import build_step_state
from .test_resize_rules import build_template


def decide_for_deferred_resize(stalled_seconds, cancel_error=""):
    state, template = build_step_state(stalled_seconds=stalled_seconds), build_template({"memory": "2Gi"})
    pod = state.find_pod(3)
    status = {"name": template["spec"]["containers"][0]["name"], "resources": {"limits": {"memory": "1Gi"}}}
    pod["spec"] = template["spec"]
    pod["status"] = {
        "containerStatuses": [status],
        "conditions": [{"type": "PodResizePending", "reason": "Deferred"}],
    }
    state.statefulset["spec"]["template"] = template
    observation = replace(state.observation, sts=replace(state.sts, update_revision="larger"))
    return resize.decide_next_resize_action(
        replace(state, observation=observation),
        state.sts.template_hash,
        {pod["metadata"]["uid"]},
        cancel_error,
    )


def test_deferred_resize_is_cancelled_after_a_wait():
    assert isinstance(decide_for_deferred_resize(1), Wait)
    action = decide_for_deferred_resize(100)
    assert isinstance(action, resize.RevertResize) and action.then.reasons[0].code == "not_resized"


def test_resize_that_cannot_be_cancelled_stops_the_run_with_the_api_servers_error():
    action = decide_for_deferred_resize(100, "memory limits cannot be decreased")
    assert isinstance(action, Hold) and action.reasons[0].code == "not_resized"
    assert mentions(action.reasons[0].message, "Deferred", "memory limits cannot be decreased")
