# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether an image can run the scripts of ``pod_scripts``."""

from __future__ import annotations

import re

from ..aliases import Object
from ..context import ModuleContext
from ..errors import Forbidden, InvalidObject, end_sentence
from ..k8s.objects import get_container_status
from ..operation import helper_pods, pod_specs
from ..operation.pending_pods import has_ended
from ..server import pod_scripts
from ..server.profiles import Profile
from ..wait import poll_until_timeout
from .probes import has_script_probes

TEST_ROLE = "image"
TEST_TIMEOUT_SECONDS = 120  # includes the image pull
POLL_SECONDS = 0.2
# These are Debian with curl. Without a test pod, a slow pull or a missing permission cannot cost the scripts.
PUBLISHED_IMAGES = re.compile(r"ghcr\.io/robustmq/robustmq:v0\.4\.(10|11)(@sha256:\w+)?")


def find_working_image(*containers: Object) -> str:
    """Return the image of the first server container that runs a script; empty if none does."""
    images = (
        each["image"] for each in containers if pod_scripts.get_scripts(each) or has_script_probes(each)
    )
    return next(images, "")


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
    outcome = _test_image(ctx, _build_test_pod(members, profile, image))
    if outcome is False:
        return f"image {image} lacks Bash 5, curl, grep or coreutils."
    # Without a test, another tag of the working image is trusted. The upgrade stops if that is wrong.
    if isinstance(outcome, str) and image.rpartition(":")[0] != working_image.rpartition(":")[0]:
        return f"image {image} could not be tested: {end_sentence(outcome)}"
    return ""


def _build_test_pod(statefulset: Object, profile: Profile, image: str) -> Object:
    name, member_spec = statefulset["metadata"]["name"], statefulset["spec"]["template"]["spec"]
    container = {"name": TEST_ROLE, "image": image, "command": list(pod_scripts.IMAGE_TEST_COMMAND)}
    spec = pod_specs.build_short_lived_pod_spec(statefulset, profile, container, "", TEST_TIMEOUT_SECONDS)
    spec |= {
        key: member_spec[key]
        for key in member_spec.keys() & {"imagePullSecrets", "nodeSelector", "tolerations"}
    }
    metadata = pod_specs.build_helper_metadata(name, TEST_ROLE)
    return pod_specs.build_helper_pod(statefulset, metadata, spec)


def _test_image(ctx: ModuleContext, pod: Object) -> bool | str:
    """Return whether the pod's command succeeds, or a text that says why the pod did not get that far."""
    try:
        attempts = poll_until_timeout(TEST_TIMEOUT_SECONDS, POLL_SECONDS)
        pod = helper_pods.wait_for_pod(ctx.kube, ctx.kube.create(pod), has_ended, attempts)
        terminated = get_container_status(pod, TEST_ROLE).get("state", {}).get("terminated", {})
        if terminated.get("reason") in ("Completed", "Error") or pod_scripts.SHELL in terminated.get(
            "message", ""
        ):
            return bool(terminated["exitCode"] == 0)
        return helper_pods.explain_failure(ctx.kube, pod)
    except (Forbidden, InvalidObject) as error:
        return str(error)
    finally:
        helper_pods.delete_pods(ctx.kube, ctx.namespace, pod_specs.build_helper_selector(ctx.name, TEST_ROLE))
