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

PULL_POD_LABEL = f"{KEY_PREFIX}pull"


# Waiting reasons -> the image cannot be had. Those of PRESENT come only after it was brought.
IMAGE_UNAVAILABLE_REASONS = {
    *("ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull"),
    *("ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed"),
}
IMAGE_PRESENT_REASONS = {
    *("CreateContainerConfigError", "PreCreateHookError", "CreateContainerError", "PreStartHookError"),
    *("PostStartHookError", "RunContainerError", "CrashLoopBackOff"),
}
PULL_CONTAINER = "pull"  # the pod's container; an admission may put others beside it


class PullStatus(t.NamedTuple):
    """How far a node is: here, coming, unavailable or failed, and Kubernetes' words."""

    phase: str
    message: str = ""


def is_image_on_node(node: Object, image: str) -> bool:
    """Does the node list the image? It lists the fifty biggest; one that is not listed may still be there."""
    wanted = qualify_image_name(image)
    listed = node.get("status", {}).get("images") or []
    names = [name for entry in listed for name in entry.get("names") or []]
    return any(qualify_image_name(name) == wanted for name in names)


def list_nodes_needing_image(pods: t.Iterable[Pod], image: str) -> set[str]:
    """The nodes that must have the image before their members go to it. Who does not serve loses nothing by
    waiting for it, and its node may be the reason.
    """
    return {pod.node for pod in pods if pod.ready and pod.node and pod.image != image}


def qualify_image_name(image: str) -> str:
    """An image's name with its registry, as nodes list it."""
    first, slash, _rest = image.partition("/")
    if slash and ("." in first or ":" in first or first == "localhost"):
        return image
    return f"docker.io/{image}" if slash else f"docker.io/library/{image}"


def build_pull_pod(set_object: Object, profile: Profile, image: str, node: str, seconds: int) -> Object:
    """A pod that says its version and ends: no member, without a volume, and gone with the set."""
    meta = set_object["metadata"]

    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "generateName": f"{meta['name']}-pull-",
            "namespace": meta["namespace"],
            "labels": {PULL_POD_LABEL: meta["name"]},
            "ownerReferences": [build_owner_reference(set_object)],
        },
        "spec": build_short_lived_pod_spec(
            set_object, profile, {"name": PULL_CONTAINER, "image": image}, node, seconds
        ),
    }


def read_pull_status(pod: Object | None) -> PullStatus:
    """What a pull pod says of its node."""
    if pod is None:
        return PullStatus("failed", "the pod was deleted by somebody else")

    status = pod.get("status", {})
    now: Object = get_container_status(pod, PULL_CONTAINER).get("state", {})
    waiting: Object = now.get("waiting", {})
    reason = waiting.get("reason", "")
    words = waiting.get("message", "")
    if reason in IMAGE_UNAVAILABLE_REASONS:
        return PullStatus("unavailable", f"{reason}: {words}")

    if "running" in now or get_exit_code(pod, PULL_CONTAINER) is not None or reason in IMAGE_PRESENT_REASONS:
        return PullStatus("here")
    if status.get("phase") in ("Failed", "Succeeded"):
        return PullStatus("failed", f"{status.get('reason', 'Failed')}: {status.get('message', 'no words')}")
    return PullStatus("coming", ": ".join(filter(None, (reason, words))) or "the node has not begun")
