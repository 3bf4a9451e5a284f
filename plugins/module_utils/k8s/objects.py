# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads common fields of StatefulSets, pods and other API objects. Pure."""

from __future__ import annotations

import typing as t

from ..base.aliases import Object

_SERVER_MANAGED_METADATA = (
    "managedFields",
    "resourceVersion",
    "generation",
    "uid",
    "creationTimestamp",
    "selfLink",
)


def strip_server_fields(obj: Object | None) -> Object:
    """Return the object without its status and server-managed metadata; empty for None."""
    if obj is None:
        return {}
    meta = {
        key: value for key, value in obj.get("metadata", {}).items() if key not in _SERVER_MANAGED_METADATA
    }
    other_fields = {key: value for key, value in obj.items() if key not in ("status", "metadata")}
    return {**other_fields, "metadata": meta}


def build_merge_patch(old: object, new: object) -> t.Any:
    """Return the JSON merge patch (RFC 7386) that turns ``old`` into ``new``."""
    if not isinstance(old, dict) or not isinstance(new, dict):
        return new
    patch: Object = {key: None for key in old if key not in new}
    for key, value in new.items():
        if old.get(key) != value:
            patch[key] = build_merge_patch(old.get(key), value)
    return patch


def get_desired_ordinals(statefulset: Object) -> range:
    """Return the pod ordinals that a StatefulSet's spec requests."""
    spec = statefulset["spec"]
    first = spec.get("ordinals", {}).get("start", 0)
    return range(first, first + spec.get("replicas", 1))


# Pod spec fields that make every DNS lookup fail quickly.
DISABLED_DNS_SETTINGS = {
    "dnsPolicy": "None",
    "dnsConfig": {
        "nameservers": ["127.0.0.1"],
        "options": [{"name": "attempts", "value": "1"}, {"name": "timeout", "value": "1"}],
    },
}


# The kubelet's termination reason for a container that it could not find when the pod was terminated. The
# exit code that comes with this reason is not from the container's process.
CONTAINER_STATUS_UNKNOWN = "ContainerStatusUnknown"


def get_annotations(obj: Object | None) -> dict[str, str]:
    """Return the object's annotations; empty if it has none, and for None."""
    return (obj or {}).get("metadata", {}).get("annotations") or {}


def get_owner_uids(obj: Object) -> set[str]:
    """Return the UIDs in the object's ``ownerReferences``."""
    return {owner.get("uid", "") for owner in obj["metadata"].get("ownerReferences") or ()}


def get_true_condition_types(obj: Object) -> set[str]:
    """Return the types of the object's conditions whose status is True, such as a pod's ``Ready``."""
    conditions = obj.get("status", {}).get("conditions") or []
    return {condition["type"] for condition in conditions if condition.get("status") == "True"}


def get_condition(obj: Object, condition_type: str) -> Object:
    """Return one of the object's conditions; empty if it has none of this type."""
    conditions = obj.get("status", {}).get("conditions") or []
    return next((condition for condition in conditions if condition["type"] == condition_type), {})


def get_container_status(pod: Object, name: str) -> Object:
    """Return the status of the container or init container with this name; empty if there is none."""
    pod_status = pod.get("status", {})
    statuses = [
        *(pod_status.get("containerStatuses") or ()),
        *(pod_status.get("initContainerStatuses") or ()),
    ]
    container_status: Object = next((status for status in statuses if status["name"] == name), {})
    return container_status


def get_exit_code(pod: Object, name: str) -> int | None:
    """Return a container's exit code, or None if it has not exited or the kubelet could not find it."""
    terminated = get_container_status(pod, name).get("state", {}).get("terminated")
    if not terminated or terminated.get("reason") == CONTAINER_STATUS_UNKNOWN:
        return None
    return int(terminated["exitCode"])


def replace_pod_template(statefulset: Object, template: Object) -> Object:
    """Return a shallow copy of the StatefulSet that has this pod template."""
    return {**statefulset, "spec": {**statefulset["spec"], "template": template}}
