# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out the digest of an image."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable

from ...base.aliases import Object
from ...base.errors import InvalidObject
from ...base.wait import Waiter
from ...k8s.objects import get_container_status, get_exit_code
from ...render import pod_specs
from ...server.profiles import Profile, find_server_container
from ..context import ModuleContext
from ..pods import helper_pods
from ..pods.pending_pods import has_ended, has_image_error

TEST_ROLE = "image"


class ImageTest(t.NamedTuple):
    """What a pod that ran an image has shown."""

    reference: str = ""  # names the image by its digest
    obstacle: str = ""  # why the pod did not run; empty if it did
    is_missing: bool = False  # the image cannot be pulled


def get_image_reference(pod: Object, container: str) -> str:
    """Return a name with the digest of a container's image; empty if the node does not have the image."""
    return str(get_container_status(pod, container).get("imageID", "")).rpartition("://")[2]


def list_running_images(pods: Iterable[Object], container_name: str) -> dict[str, str]:
    """Return the images of the Ready servers: the name in the pod's spec -> the name with the digest."""
    containers = ((pod, find_server_container(pod["spec"], container_name)) for pod in pods)
    return {
        server["image"]: get_image_reference(pod, server["name"])
        for pod, server in containers
        if get_container_status(pod, server["name"]).get("ready")
    }


def _build_test_pod(statefulset: Object, profile: Profile, image: str, timeout_seconds: int) -> Object:
    name, member_spec = statefulset["metadata"]["name"], statefulset["spec"]["template"]["spec"]
    container = {"name": TEST_ROLE, "image": image}
    spec = pod_specs.build_short_lived_pod_spec(statefulset, profile, container, "", timeout_seconds)
    spec |= {
        key: member_spec[key]
        for key in member_spec.keys() & {"imagePullSecrets", "nodeSelector", "tolerations"}
    }
    metadata = pod_specs.build_helper_metadata(name, TEST_ROLE)
    return pod_specs.build_helper_pod(statefulset, metadata, spec)


def inspect_image(
    ctx: ModuleContext, profile: Profile, members: Object, image: str, timeout_seconds: int
) -> ImageTest:
    """Run a short command in the image. ``members`` is their StatefulSet."""
    pod = _build_test_pod(members, profile, image, timeout_seconds)
    try:
        pod = helper_pods.wait_for_pod(
            ctx.kube, ctx.kube.create(pod), has_ended, Waiter(timeout_seconds), timeout_seconds
        )
        if get_exit_code(pod, TEST_ROLE) is not None:
            return ImageTest(get_image_reference(pod, TEST_ROLE))
        return ImageTest(obstacle=helper_pods.explain_failure(ctx.kube, pod), is_missing=has_image_error(pod))
    except InvalidObject as error:
        return ImageTest(obstacle=str(error))
    finally:
        helper_pods.delete_pods(ctx.kube, ctx.namespace, pod_specs.build_helper_selector(ctx.name, TEST_ROLE))
