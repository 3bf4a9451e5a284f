# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads common fields of StatefulSets, pods and other API objects. Pure."""

from __future__ import annotations

from ..aliases import Object


def get_desired_ordinals(set_object: Object) -> range:
    """The ordinals that a StatefulSet wants to have."""
    spec = set_object["spec"]
    first = spec.get("ordinals", {}).get("start", 0)
    return range(first, first + spec.get("replicas", 1))


# of a pod that resolves no name
DISABLED_DNS_SETTINGS = {
    "dnsPolicy": "None",
    "dnsConfig": {
        "nameservers": ["127.0.0.1"],
        "options": [{"name": "attempts", "value": "1"}, {"name": "timeout", "value": "1"}],
    },
}


# What a kubelet says of a container that was not there when its pod was ended: its program has not ended.
CONTAINER_STATUS_UNKNOWN = "ContainerStatusUnknown"


def get_owner_uids(obj: Object) -> set[str]:
    """The UIDs of those that it goes with."""
    return {each.get("uid", "") for each in obj["metadata"].get("ownerReferences") or ()}


def get_true_conditions(obj: Object) -> set[str]:
    """Those that are true of an object, as ``Ready`` of a pod."""
    every = obj.get("status", {}).get("conditions") or []
    return {each["type"] for each in every if each.get("status") == "True"}


def get_container_status(pod: Object, name: str) -> Object:
    """What the kubelet says of one container. By its name: others may stand beside it, and before it."""
    every = pod.get("status", {}).get("containerStatuses") or []
    found: Object = next((each for each in every if each["name"] == name), {})
    return found


def get_exit_code(pod: Object, name: str) -> int | None:
    """With which a container has ended; None where it has not, or was taken away."""
    ended = get_container_status(pod, name).get("state", {}).get("terminated")
    if not ended or ended.get("reason") == CONTAINER_STATUS_UNKNOWN:
        return None
    return int(ended["exitCode"])
