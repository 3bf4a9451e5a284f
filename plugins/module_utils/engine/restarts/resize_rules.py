# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a server's pod can be resized in place, and reads how far a resize has come. Pure."""

from __future__ import annotations

import copy
import json
import typing as t

from ...base.aliases import Object
from ...cluster import names
from ...cluster.history import drop_empty_fields
from ...k8s.objects import get_container_status
from ...k8s.quantities import parse_quantity
from ...render import agent
from ...server.profiles import find_server_container

EMPTY_VALUES: tuple[t.Any, ...] = (None, {})  # in a pod template, these are equivalent to an absent field


def get_server_resources(template: Object) -> Object:
    """Return the resources of the server container in a pod or pod template."""
    return find_server_container(template["spec"], names.MEMBER_CONTAINER).get("resources") or {}


def copy_pod_with_new_resources(template: Object, resources: Object) -> Object:
    """Return a copy of a pod or pod template in which the server and its agent have these resources."""
    updated = copy.deepcopy(template)
    server = find_server_container(updated["spec"], names.MEMBER_CONTAINER)
    server["resources"] = resources
    agent.match_server(updated["spec"], server)
    return updated


def is_resource_only_change(old: Object, new: Object) -> bool:
    """Return whether two pod templates differ in the server container's resources and in nothing else."""
    is_otherwise_equal = drop_empty_fields(
        copy_pod_with_new_resources(old, {}), EMPTY_VALUES
    ) == drop_empty_fields(copy_pod_with_new_resources(new, {}), EMPTY_VALUES)
    return is_otherwise_equal and get_server_resources(old) != get_server_resources(new)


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
    before, after = _parse_quantities(get_server_resources(old)), _parse_quantities(get_server_resources(new))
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


def has_resources(resources: Object, desired: Object) -> bool:
    """Return whether ``resources`` has every desired request and limit."""
    return _parse_quantities(desired).items() <= _parse_quantities(resources).items()


def get_actual_resources(pod: Object) -> Object:
    """Return the resources with which the kubelet runs the server; empty if it reports none."""
    name = find_server_container(pod["spec"], names.MEMBER_CONTAINER)["name"]
    return get_container_status(pod, name).get("resources") or {}


def is_resized(pod: Object, desired: Object) -> bool:
    """Return whether the kubelet has given the server these resources."""
    return not _list_resize_conditions(pod) and has_resources(get_actual_resources(pod), desired)


def get_kubelet_objection(pod: Object) -> str:
    """Return the kubelet's reason for not resizing the pod; empty if it gives none."""
    return "; ".join(
        f"{condition['reason']}: {condition.get('message', '')}"
        for condition in _list_resize_conditions(pod)
        if condition.get("reason")
    )


def _list_resize_conditions(pod: Object) -> list[Object]:
    return [each for each in pod["status"].get("conditions") or () if each["type"].startswith("PodResize")]
