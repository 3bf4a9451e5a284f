# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Other CPU and memory for members that go on running. Pure.

The template is staged as for any update. Each pod that has got its resources is then counted as of the new
revision, so that the update finds nobody left to restart; whoever is not, it restarts as ever.
"""

from __future__ import annotations

import copy
import json
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import members, names
from ..cluster.history import drop_fields_with_values
from ..cluster.model import Reason
from ..k8s.objects import get_container_status
from ..k8s.quantities import parse_quantity
from ..operation import steps
from ..operation.model import Hold
from ..operation.steps import Action, Done, StepState, WriteAction
from ..server.profiles import find_server_container

EMPTY_VALUES: tuple[t.Any, ...] = (None, {})  # a template with these values is the same as without them


@dataclass(frozen=True)
class ResizePod(WriteAction):
    """Ask the kubelet for these resources."""

    pod: Object
    resources: Object


@dataclass(frozen=True)
class RevertResize(ResizePod):
    """Ask for those that it has: the others would come one day, when nobody watches."""

    then: Hold


def get_member_resources(template: Object) -> Object:
    """Those of the member's container, in a pod or its template."""
    return find_server_container(template["spec"], names.MEMBER_CONTAINER).get("resources") or {}


def copy_with_resources(template: Object, wanted: Object) -> Object:
    """A pod or its template, with these."""
    found = copy.deepcopy(template)
    find_server_container(found["spec"], names.MEMBER_CONTAINER)["resources"] = wanted
    return found


def is_resource_only_change(old: Object, new: Object) -> bool:
    """Do two templates differ in the member's resources, and in nothing else?"""
    same = drop_fields_with_values(copy_with_resources(old, {}), EMPTY_VALUES) == drop_fields_with_values(
        copy_with_resources(new, {}), EMPTY_VALUES
    )
    return same and get_member_resources(old) != get_member_resources(new)


def _parse_quantities(given: Object) -> dict[tuple[str, str], t.Any]:
    return {
        (k, name): parse_quantity(v) for k in ("requests", "limits") for name, v in given.get(k, {}).items()
    }


def explain_required_restart(old: Object, new: Object) -> str:
    """Why such a change is none for a process that runs, in words; what Kubernetes refuses it says itself."""
    before, after = _parse_quantities(get_member_resources(old)), _parse_quantities(get_member_resources(new))
    memory, endless = ("limits", "memory"), float("inf")
    if after.get(memory, endless) < before.get(memory, endless):
        return "less memory may end a process that runs"
    if before.keys() - after.keys():
        return "a request or a limit is taken away"

    policies = find_server_container(new["spec"], names.MEMBER_CONTAINER).get("resizePolicy") or ()
    if any(each["restartPolicy"] != "NotRequired" for each in policies):
        return "its resizePolicy asks for a restart"
    return "it reads its resources when it starts" if "resourceFieldRef" in json.dumps(new) else ""


def decide(look: StepState, template: str, pods: t.Container[str]) -> Action:
    """The next action. :param template: digest of what was staged. :param pods: UIDs that can be resized."""
    sts = look.sts
    if sts.template_hash != template:
        return Hold.from_reasons(Reason("foreign_change", "somebody has changed the pod template meanwhile"))
    if not sts.generation_observed:
        return steps.wait_or_stop(
            look, Reason("set_not_observed", "the controller has not seen the template")
        )

    left = [look.find_pod(m.ordinal) for m in reversed(members.list_outdated_members(look.observation, sts))]
    pod = next((each for each in left if each and each["metadata"]["uid"] in pods), None)
    if pod is None:
        return Done("the pods have their new resources, and nobody was restarted for it")

    wanted = get_member_resources(look.statefulset["spec"]["template"])
    if _parse_quantities(wanted).items() <= _parse_quantities(get_member_resources(pod)).items():
        return _decide_after_resize_request(look, pod, wanted)
    if sts.annotations.get(names.PAUSED_ANNOTATION) == "true":
        return Done("paused")
    return steps.check_health_gate(look) or ResizePod(
        f"{pod['metadata']['name']}  is resized as it runs", pod, wanted
    )


def _decide_after_resize_request(look: StepState, pod: Object, wanted: Object) -> Action:
    name = pod["metadata"]["name"]
    has = (
        get_container_status(pod, find_server_container(pod["spec"], names.MEMBER_CONTAINER)["name"]).get(
            "resources"
        )
        or {}
    )
    said = [each for each in pod["status"].get("conditions") or () if each["type"].startswith("PodResize")]
    if not said and _parse_quantities(wanted).items() <= _parse_quantities(has).items():
        return steps.build_revision_label_patch(look, pod)

    words = "; ".join(f"{each['reason']}: {each.get('message', '')}" for each in said if each.get("reason"))
    reason = Reason("not_resized", f"{name}: {words or 'its kubelet is at it'}")
    if words and has and look.stability.stall.stalled_seconds >= look.options.stuck_timeout:
        return RevertResize(f"{name}  keeps the resources that it has", pod, has, Hold.from_reasons(reason))
    return steps.wait_or_stop(look, reason)
