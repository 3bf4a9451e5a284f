# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pod that brings an image to a node, and what its state says. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Pod
from ..cluster.names import KEY_PREFIX
from ..k8s.objects import get_container_status, get_exit_code
from ..operation.pod_specs import build_owner_reference, build_short_lived_pod_spec
from ..server.profiles import Profile

LABEL = f"{KEY_PREFIX}pull"


# Waiting reasons -> the image cannot be had. Those of PRESENT come only after it was brought.
UNAVAILABLE = {
    *("ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull"),
    *("ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed"),
}
PRESENT = {
    *("CreateContainerConfigError", "PreCreateHookError", "CreateContainerError", "PreStartHookError"),
    *("PostStartHookError", "RunContainerError", "CrashLoopBackOff"),
}
PULL = "pull"  # the pod's container; an admission may put others beside it


class State(t.NamedTuple):
    """How far a node is: here, coming, unavailable or failed, and Kubernetes' words."""

    kind: str
    words: str = ""


def has(node: Object, image: str) -> bool:
    """Does the node list the image? It lists the fifty biggest; one that is not listed may still be there."""
    wanted = full(image)
    listed = node.get("status", {}).get("images") or []
    names = [name for entry in listed for name in entry.get("names") or []]
    return any(full(name) == wanted for name in names)


def asked(pods: t.Iterable[Pod], image: str) -> set[str]:
    """The nodes that must have the image before their members go to it. Who does not serve loses nothing by
    waiting for it, and its node may be the reason.
    """
    return {pod.node for pod in pods if pod.ready and pod.node and pod.image != image}


def full(image: str) -> str:
    """An image's name with its registry, as nodes list it."""
    first, slash, _rest = image.partition("/")
    if slash and ("." in first or ":" in first or first == "localhost"):
        return image
    return f"docker.io/{image}" if slash else f"docker.io/library/{image}"


def pull_pod(set_object: Object, profile: Profile, image: str, node: str, seconds: int) -> Object:
    """A pod that says its version and ends: no member, without a volume, and gone with the set."""
    meta = set_object["metadata"]

    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "generateName": f"{meta['name']}-pull-",
            "namespace": meta["namespace"],
            "labels": {LABEL: meta["name"]},
            "ownerReferences": [build_owner_reference(set_object)],
        },
        "spec": build_short_lived_pod_spec(
            set_object, profile, {"name": PULL, "image": image}, node, seconds
        ),
    }


def state(pod: Object | None) -> State:
    """What a pull pod says of its node."""
    if pod is None:
        return State("failed", "the pod was deleted by somebody else")

    status = pod.get("status", {})
    now: Object = get_container_status(pod, PULL).get("state", {})
    waiting: Object = now.get("waiting", {})
    reason = waiting.get("reason", "")
    words = waiting.get("message", "")
    if reason in UNAVAILABLE:
        return State("unavailable", f"{reason}: {words}")

    if "running" in now or get_exit_code(pod, PULL) is not None or reason in PRESENT:
        return State("here")
    if status.get("phase") in ("Failed", "Succeeded"):
        return State("failed", f"{status.get('reason', 'Failed')}: {status.get('message', 'no words')}")
    return State("coming", ": ".join(filter(None, (reason, words))) or "the node has not begun")
