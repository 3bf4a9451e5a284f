# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how to change the members' CPU and memory in place, without restarting them. Pure.

The new pod template is staged as for any update. Each pod that has been resized is then labelled with the
update revision, so the rolling update skips it. Pods that were not resized are restarted as usual.
"""

from __future__ import annotations

from collections.abc import Container
from dataclasses import dataclass

from ...base.aliases import Object
from ...base.errors import end_sentence
from ...cluster import members
from ...cluster.model import Reason
from ...engine import steps
from ...engine.model import Hold
from ...engine.restarts.resize_rules import (
    get_actual_resources,
    get_kubelet_objection,
    get_server_resources,
    has_resources,
    is_resized,
)
from ...engine.steps import Action, Done, StepState, WriteAction


@dataclass(frozen=True)
class ResizePod(WriteAction):
    """The action that asks the kubelet to resize a pod in place."""

    pod: Object
    resources: Object


@dataclass(frozen=True)
class RevertResize(WriteAction):
    """The action that cancels a pending resize, so that the kubelet does not apply it later, unsupervised."""

    pod: Object
    then: Hold


def decide_next_resize_action(
    state: StepState, template_digest: str, pod_uids: Container[str], cancel_error: str = ""
) -> Action:
    """Return the next action of an in-place resize of the members' pods.

    :param template_digest: the digest of the new pod template, which contains the desired resources.
    :param pod_uids: the UIDs of the pods that can be resized.
    :param cancel_error: why the API server did not cancel a resize; empty unless that has happened.
    """
    sts = state.sts
    if sts.template_hash != template_digest:
        return Hold.from_reasons(
            Reason(
                "foreign_change",
                f"Another user or tool changed the pod template of StatefulSet {sts.name} during the resize.",
            )
        )
    if not sts.generation_observed:
        return steps.decide_wait_or_stop(
            state,
            Reason(
                "set_not_observed",
                f"The controller has not yet observed the new pod template of StatefulSet {sts.name}.",
            ),
        )

    outdated_pods = [
        state.find_pod(member.ordinal)
        for member in reversed(members.list_outdated_members(state.observation, sts))
    ]
    pod = next((pod for pod in outdated_pods if pod and pod["metadata"]["uid"] in pod_uids), None)
    if pod is None:
        return Done("The pods were resized in place. No member was restarted.")

    desired = get_server_resources(state.statefulset["spec"]["template"])
    if has_resources(get_server_resources(pod), desired):
        return _choose_action_after_resize_request(state, pod, desired, cancel_error)
    if sts.is_paused:
        return Done("No more pods are resized, because updates are paused.")
    return steps.check_health_before_next_step(state) or ResizePod(
        f"{pod['metadata']['name']}  is being resized in place", pod, desired
    )


def _choose_action_after_resize_request(
    state: StepState, pod: Object, desired: Object, cancel_error: str
) -> Action:
    name = pod["metadata"]["name"]
    if is_resized(pod, desired):
        return steps.build_revision_label_patch(state, pod)

    actual, kubelet_message = get_actual_resources(pod), get_kubelet_objection(pod)
    reason = Reason(
        "not_resized",
        f"Pod {name} has not been resized:"
        f" {end_sentence(kubelet_message) or 'the kubelet is working on it.'}",
    )
    if cancel_error:
        hint = (
            "Free up capacity on the member's node and run the playbook again. To drop the resize instead,"
            " run ``robustmq.placement_center.rollback``, and then ``robustmq.placement_center.restart``"
            " with ``pc_ordinal`` set to that member's ordinal."
        )
        return Hold.from_reasons(Reason(reason.code, f"{reason.message} {cancel_error}", hint=hint))
    if kubelet_message and actual and state.stability.stall.stalled_seconds >= state.options.stuck_timeout:
        return RevertResize(
            f"{name}  cancelling the resize, so that the pod keeps its resources",
            pod,
            Hold.from_reasons(reason),
        )
    return steps.decide_wait_or_stop(state, reason)
