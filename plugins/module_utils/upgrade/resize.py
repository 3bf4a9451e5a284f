# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how to change the members' CPU and memory in place, without restarting them. Pure.

The new pod template is staged as for any update. Each pod that has been resized is then labelled with the
update revision, so the rolling update skips it. Pods that were not resized are restarted as usual.
"""

from __future__ import annotations

import copy
import json
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import members, names
from ..cluster.history import drop_empty_fields
from ..cluster.model import Reason
from ..errors import end_sentence
from ..k8s.objects import get_container_status
from ..k8s.quantities import parse_quantity
from ..operation import steps
from ..operation.model import Hold
from ..operation.steps import Action, Done, StepState, WriteAction
from ..server.profiles import find_server_container

EMPTY_VALUES: tuple[t.Any, ...] = (None, {})  # in a pod template, these are equivalent to an absent field


@dataclass(frozen=True)
class ResizePod(WriteAction):
    """The action that asks the kubelet to resize a pod in place."""

    pod: Object
    resources: Object


@dataclass(frozen=True)
class RevertResize(ResizePod):
    """The action that cancels a pending resize, so that the kubelet does not apply it later, unsupervised."""

    then: Hold


def get_member_resources(template: Object) -> Object:
    """Return the resources of the server container in a pod or pod template."""
    return find_server_container(template["spec"], names.MEMBER_CONTAINER).get("resources") or {}


def copy_pod_with_new_resources(template: Object, resources: Object) -> Object:
    """Return a copy of a pod or pod template in which the server container has these resources."""
    updated = copy.deepcopy(template)
    find_server_container(updated["spec"], names.MEMBER_CONTAINER)["resources"] = resources
    return updated


def is_resource_only_change(old: Object, new: Object) -> bool:
    """Return whether two pod templates differ in the server container's resources and in nothing else."""
    is_otherwise_equal = drop_empty_fields(
        copy_pod_with_new_resources(old, {}), EMPTY_VALUES
    ) == drop_empty_fields(copy_pod_with_new_resources(new, {}), EMPTY_VALUES)
    return is_otherwise_equal and get_member_resources(old) != get_member_resources(new)


def _parse_quantities(resources: Object) -> dict[tuple[str, str], t.Any]:
    return {
        (section, name): parse_quantity(quantity)
        for section in ("requests", "limits")
        for name, quantity in resources.get(section, {}).items()
    }


def explain_why_resize_needs_restart(old: Object, new: Object) -> str:
    """Return why this change of resources needs a restart, or an empty string if it does not.

    Resizes that the API server rejects are not covered here. A server-side dry run finds those.
    """
    before, after = _parse_quantities(get_member_resources(old)), _parse_quantities(get_member_resources(new))
    memory_limit, unlimited = ("limits", "memory"), float("inf")
    if after.get(memory_limit, unlimited) < before.get(memory_limit, unlimited):
        return "lowering the memory limit could kill the running process"
    if before.keys() - after.keys():
        return "a resource request or limit is being removed"

    policies = find_server_container(new["spec"], names.MEMBER_CONTAINER).get("resizePolicy") or ()
    if any(policy["restartPolicy"] != "NotRequired" for policy in policies):
        return "the container's resizePolicy requires a restart"
    return (
        "the pod reads its CPU and memory settings only at startup, through a resourceFieldRef"
        if "resourceFieldRef" in json.dumps(new)
        else ""
    )


def decide_next_resize_action(state: StepState, template_digest: str, pod_uids: t.Container[str]) -> Action:
    """Return the next action of an in-place resize of the members' pods.

    :param template_digest: the digest of the new pod template, which contains the desired resources.
    :param pod_uids: the UIDs of the pods that can be resized.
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

    desired = get_member_resources(state.statefulset["spec"]["template"])
    if _parse_quantities(desired).items() <= _parse_quantities(get_member_resources(pod)).items():
        return _choose_action_after_resize_request(state, pod, desired)
    if sts.is_paused:
        return Done("No more pods are resized, because updates are paused.")
    return steps.check_health_before_next_step(state) or ResizePod(
        f"{pod['metadata']['name']}  is being resized in place", pod, desired
    )


def _choose_action_after_resize_request(state: StepState, pod: Object, desired: Object) -> Action:
    name = pod["metadata"]["name"]
    actual = (
        get_container_status(pod, find_server_container(pod["spec"], names.MEMBER_CONTAINER)["name"]).get(
            "resources"
        )
        or {}
    )
    conditions = [
        condition
        for condition in pod["status"].get("conditions") or ()
        if condition["type"].startswith("PodResize")
    ]
    if not conditions and _parse_quantities(desired).items() <= _parse_quantities(actual).items():
        return steps.build_revision_label_patch(state, pod)

    kubelet_message = "; ".join(
        f"{condition['reason']}: {condition.get('message', '')}"
        for condition in conditions
        if condition.get("reason")
    )
    reason = Reason(
        "not_resized",
        f"Pod {name} has not been resized:"
        f" {end_sentence(kubelet_message) or 'the kubelet is working on it.'}",
    )
    if kubelet_message and actual and state.stability.stall.stalled_seconds >= state.options.stuck_timeout:
        return RevertResize(
            f"{name}  keeps its current resources; the resize is cancelled",
            pod,
            actual,
            Hold.from_reasons(reason),
        )
    return steps.decide_wait_or_stop(state, reason)
