# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the pod that pre-pulls an image on a node, and interprets that pod's status. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable

from ...base.aliases import Object
from ...cluster.model import Pod
from ...cluster.names import KEY_PREFIX
from ...engine.pods.pending_pods import IMAGE_UNAVAILABLE_REASONS
from ...k8s.objects import get_container_status, get_exit_code
from ...render.pod_specs import build_helper_pod, build_short_lived_pod_spec
from ...server.profiles import Profile

PULL_POD_LABEL = f"{KEY_PREFIX}pull"


# A container's waiting reasons that occur only after the image has been pulled.
IMAGE_PRESENT_REASONS = {
    *("CreateContainerConfigError", "PreCreateHookError", "CreateContainerError", "PreStartHookError"),
    *("PostStartHookError", "RunContainerError", "CrashLoopBackOff"),
}
PULL_CONTAINER = "pull"  # the container's name; an admission webhook may add other containers to the pod


class ImagePullStatus(t.NamedTuple):
    """The status of an image pull on one node, with the message that Kubernetes reports.

    ``phase`` is ``here`` (pulled), ``coming`` (in progress), ``unavailable`` (the pull failed) or ``failed``
    (the pre-pull pod did not run).
    """

    phase: str
    message: str = ""


def is_image_on_node(node: Object, image: str) -> bool:
    """Return whether the node's status lists the image.

    A node lists only its 50 largest images, so it may have the image even if the result is False.
    """
    qualified_name = qualify_image_name(image)
    node_images = node.get("status", {}).get("images") or []
    names = [name for entry in node_images for name in entry.get("names") or []]
    return any(qualify_image_name(name) == qualified_name for name in names)


def list_nodes_needing_image(pods: Iterable[Pod], image: str) -> set[str]:
    """Return the nodes that must pull the image before their members are restarted with it.

    The node of a pod that is not Ready is skipped. That member is already down, so a slow pull adds no
    outage. The node itself may also be the reason why the pod is not Ready.
    """
    return {pod.node for pod in pods if pod.ready and pod.node and pod.image != image}


def qualify_image_name(image: str) -> str:
    """Return the image name including its registry, in the form that a node's status uses."""
    first_part, slash, _rest = image.partition("/")
    if slash and ("." in first_part or ":" in first_part or first_part == "localhost"):
        return image
    return f"docker.io/{image}" if slash else f"docker.io/library/{image}"


def build_image_puller_pod(
    statefulset: Object, profile: Profile, image: str, node: str, deadline_seconds: int
) -> Object:
    """Return a pod that makes the node pull the image, then prints the server version and exits.

    The pod is not a member and mounts no volume. The StatefulSet owns it, so both are deleted together.
    """
    name, container = statefulset["metadata"]["name"], {"name": PULL_CONTAINER, "image": image}
    return build_helper_pod(
        statefulset,
        {"generateName": f"{name}-pull-", "labels": {PULL_POD_LABEL: name}},
        build_short_lived_pod_spec(statefulset, profile, container, node, deadline_seconds),
    )


def read_image_pull_status(pod: Object | None) -> ImagePullStatus:
    """Return the state of the image pull, based on the status of the pod that pulls the image.

    :param pod: the pod, or None if it has been deleted. A deleted pod counts as a failure.
    """
    if pod is None:
        return ImagePullStatus("failed", "another user or controller deleted the pod")

    status = pod.get("status", {})
    container_state: Object = get_container_status(pod, PULL_CONTAINER).get("state", {})
    waiting: Object = container_state.get("waiting", {})
    reason = waiting.get("reason", "")
    message = waiting.get("message", "")
    if reason in IMAGE_UNAVAILABLE_REASONS:
        return ImagePullStatus("unavailable", f"{reason}: {message}")

    if (
        "running" in container_state
        or get_exit_code(pod, PULL_CONTAINER) is not None
        or reason in IMAGE_PRESENT_REASONS
    ):
        return ImagePullStatus("here")
    if status.get("phase") in ("Failed", "Succeeded"):
        return ImagePullStatus(
            "failed", f"{status.get('reason', 'Failed')}: {status.get('message', 'no details were reported')}"
        )
    return ImagePullStatus(
        "coming", ": ".join(filter(None, (reason, message))) or "the kubelet has not started the pod yet"
    )
