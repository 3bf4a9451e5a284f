# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out an image's digest, and whether it has the programs that ``pod_scripts`` need."""

from __future__ import annotations

import re
import typing as t

from ...base.aliases import Object
from ...base.errors import InvalidObject, end_sentence
from ...base.wait import poll_until_timeout
from ...k8s.objects import get_container_status
from ...render import pod_specs
from ...server import pod_scripts
from ...server.profiles import Profile, find_server_container
from .. import helper_pods
from ..context import ModuleContext
from ..pending_pods import has_ended, has_image_error

TEST_ROLE = "image"
TEST_TIMEOUT_SECONDS = 120  # includes the image pull
POLL_SECONDS = 0.2
LACKS_PROGRAMS = "lacks Bash 5, curl, grep or coreutils"
# These are Debian with curl. Without a test pod, a slow pull or a missing permission cannot cost the scripts.
PUBLISHED_IMAGES = re.compile(r"ghcr\.io/robustmq/robustmq:v0\.4\.(10|11)(@sha256:\w+)?")


class ImageTest(t.NamedTuple):
    """What a pod that ran an image has shown."""

    reference: str = ""  # names the image by its digest
    has_bash: bool = False
    obstacle: str = ""  # why the pod did not run; empty if it did
    is_missing: bool = False  # the image cannot be pulled


def get_image_reference(pod: Object, container: str) -> str:
    """Return a name with the digest of a container's image; empty if the node does not have the image."""
    return str(get_container_status(pod, container).get("imageID", "")).rpartition("://")[2]


def list_running_images(pods: t.Iterable[Object], container_name: str) -> dict[str, str]:
    """Return the images of the Ready servers: the name in the pod's spec -> the name with the digest."""
    containers = ((pod, find_server_container(pod["spec"], container_name)) for pod in pods)
    return {
        server["image"]: get_image_reference(pod, server["name"])
        for pod, server in containers
        if get_container_status(pod, server["name"]).get("ready")
    }


def find_working_image(*containers: Object) -> str:
    """Return the image of the first server container that runs a script; empty if none does."""
    return next((each["image"] for each in containers if pod_scripts.list_names(each)), "")


def explain_unusable_image(
    ctx: ModuleContext, profile: Profile, members: Object, image: str, working_image: str
) -> str:
    """Return a sentence that says why an image cannot run scripts; empty if it can.

    A helper pod tests the image. Check mode skips that test.

    :param members: the members' StatefulSet, from which the helper pod gets its settings.
    :param working_image: an image that already runs a script, if any.
    """
    if ctx.check_mode or image == working_image or PUBLISHED_IMAGES.fullmatch(image):
        return ""
    outcome = inspect_image(ctx, profile, members, image)
    if not outcome.obstacle:
        return "" if outcome.has_bash else f"image {image} {LACKS_PROGRAMS}."
    # Without a test, another tag of the working image is trusted. The upgrade stops if that is wrong.
    if image.rpartition(":")[0] != working_image.rpartition(":")[0]:
        return f"image {image} could not be tested: {end_sentence(outcome.obstacle)}"
    return ""


def _build_test_pod(statefulset: Object, profile: Profile, image: str, timeout_seconds: int) -> Object:
    name, member_spec = statefulset["metadata"]["name"], statefulset["spec"]["template"]["spec"]
    container = {"name": TEST_ROLE, "image": image, "command": list(pod_scripts.IMAGE_TEST_COMMAND)}
    spec = pod_specs.build_short_lived_pod_spec(statefulset, profile, container, "", timeout_seconds)
    spec |= {
        key: member_spec[key]
        for key in member_spec.keys() & {"imagePullSecrets", "nodeSelector", "tolerations"}
    }
    metadata = pod_specs.build_helper_metadata(name, TEST_ROLE)
    return pod_specs.build_helper_pod(statefulset, metadata, spec)


def inspect_image(
    ctx: ModuleContext,
    profile: Profile,
    members: Object,
    image: str,
    timeout_seconds: int = TEST_TIMEOUT_SECONDS,
) -> ImageTest:
    """Run a short command in the image. ``members`` is their StatefulSet."""
    pod = _build_test_pod(members, profile, image, timeout_seconds)
    try:
        attempts = poll_until_timeout(timeout_seconds, POLL_SECONDS)
        pod = helper_pods.wait_for_pod(ctx.kube, ctx.kube.create(pod), has_ended, attempts)
        terminated = get_container_status(pod, TEST_ROLE).get("state", {}).get("terminated", {})
        if terminated.get("reason") in ("Completed", "Error") or pod_scripts.SHELL in terminated.get(
            "message", ""
        ):
            return ImageTest(get_image_reference(pod, TEST_ROLE), terminated["exitCode"] == 0)
        return ImageTest(obstacle=helper_pods.explain_failure(ctx.kube, pod), is_missing=has_image_error(pod))
    except InvalidObject as error:
        return ImageTest(obstacle=str(error))
    finally:
        helper_pods.delete_pods(ctx.kube, ctx.namespace, pod_specs.build_helper_selector(ctx.name, TEST_ROLE))
