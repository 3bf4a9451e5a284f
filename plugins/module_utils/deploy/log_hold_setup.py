# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the log hold to a pod template, and removes it again if the image cannot run it."""

from __future__ import annotations

from ..aliases import Object, Options
from ..context import ModuleContext
from ..errors import Forbidden, InvalidObject, end_sentence
from ..k8s.objects import get_container_status
from ..operation import helper_pods, pod_specs
from ..operation.pending_pods import has_ended
from ..server import log_hold
from ..server.profiles import Profile, find_server_container, get_log_hold_words
from ..wait import poll_until_timeout

TEST_ROLE = "image"
TEST_TIMEOUT_SECONDS = 120  # includes the image pull
POLL_SECONDS = 0.2


def is_enabled(profile: Profile, options: Options, current_spec: Object | None) -> bool:
    """Return the option ``log_hold``. If it is unset, return whether the members have the log hold."""
    if options["log_hold"] is None and current_spec:
        return bool(get_log_hold_words(find_server_container(current_spec, profile.container_name)))
    return bool(options["log_hold"])


def add_to_pod_spec(profile: Profile, spec: Object, options: Options, current_spec: Object | None) -> None:
    """Put the log hold in front of the server's command, as the option ``log_hold`` asks.

    The members keep their script until their image changes, so that a new release of this collection restarts
    no member.
    """
    server = find_server_container(spec, profile.container_name)
    current = find_server_container(current_spec, profile.container_name) if current_spec else {}
    words = get_log_hold_words(current)
    if is_enabled(profile, options, current_spec) and log_hold.supports_image(profile, server["image"]):
        if not words or current["image"] != server["image"]:
            words = log_hold.build_command_prefix(profile.data_dir, profile.grpc_port)
        server["command"] = [*words, *server["command"]]


def warn_if_release_unknown(profile: Profile, image: str) -> list[str]:
    """Return a warning if the log hold may not run on this image's release; otherwise an empty list."""
    if log_hold.supports_image(profile, image):
        return []
    return [
        _format_warning(
            f"the tag of image {image} names no RobustMQ release that the log hold was tested with."
        )
    ]


def remove_if_unusable(
    ctx: ModuleContext, profile: Profile, statefulset: Object, current: Object | None
) -> list[str]:
    """Remove the log hold from a StatefulSet's template if its image cannot run it, and return the warning.

    A helper pod tests an image that has not run the hold yet. Check mode skips that test.

    :param current: the template that the members run; None for a new cluster.
    """
    server = find_server_container(statefulset["spec"]["template"]["spec"], profile.container_name)
    old = find_server_container(current["spec"], profile.container_name) if current else {}
    image, working_image = server["image"], old["image"] if get_log_hold_words(old) else ""
    if not get_log_hold_words(server) or image == working_image:
        return []
    warnings = warn_if_release_unknown(profile, image)
    if not warnings and not ctx.check_mode:
        outcome = _test_image(ctx, _build_test_pod(statefulset, profile, server))
        if outcome is False:
            warnings = [_format_warning(f"image {image} lacks Bash 5, curl, grep or coreutils.")]
        # Without a test, another tag of the working image is trusted. The upgrade stops if that is wrong.
        elif isinstance(outcome, str) and image.rpartition(":")[0] != working_image.rpartition(":")[0]:
            warnings = [_format_warning(f"image {image} could not be tested: {end_sentence(outcome)}")]
    if warnings:
        log_hold.remove_from_container(server)
    return warnings


def _format_warning(cause: str) -> str:
    return (
        "log_not_held: The log hold is off, so the raft log is not kept for a restarting member, and"
        f" restarts are safe only at lower write rates. Cause: {cause} To turn the log hold on, set pc_image"
        ' to an image that meets the requirements on the documentation page "Log hold".'
    )


def _build_test_pod(statefulset: Object, profile: Profile, server: Object) -> Object:
    name, member_spec = statefulset["metadata"]["name"], statefulset["spec"]["template"]["spec"]
    container = {"name": TEST_ROLE, "image": server["image"], "command": list(log_hold.IMAGE_TEST_COMMAND)}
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
        if terminated.get("reason") in ("Completed", "Error") or log_hold.SHELL in terminated.get(
            "message", ""
        ):
            return bool(terminated["exitCode"] == 0)
        return helper_pods.explain_failure(ctx.kube, pod)
    except (Forbidden, InvalidObject) as error:
        return str(error)
    finally:
        helper_pods.delete_pods(ctx.kube, ctx.namespace, pod_specs.build_helper_selector(ctx.name, TEST_ROLE))
