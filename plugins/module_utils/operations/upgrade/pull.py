# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pre-pulls a new image on every member's node before the first member is restarted.

A leader that restarts quickly keeps its leadership. A restart that has to pull the image can cause a long
raft election.
"""

from __future__ import annotations

import time
from collections.abc import Container, Iterable

from ...base.aliases import Log, Object
from ...base.errors import InvalidObject, PcError, Refused, Unreachable, end_sentence
from ...base.wait import describe_wait, poll_until_timeout
from ...cluster.views import parse_pod
from ...engine.pods import helper_pods
from ...k8s.client import Kube
from ...server.profiles import Profile, find_server_container
from . import images
from .images import PULL_POD_LABEL, ImagePullStatus

ROLLBACK_PULL_TIMEOUT_SECONDS = 60.0  # for nodes to pull the previous image if they no longer have it
# A pre-pull pod terminates by itself this long after the timeout, in case no run is left to delete it.
POD_DEADLINE_MARGIN_SECONDS = 30


def pre_pull_image(
    kube: Kube,
    profile: Profile,
    statefulset: Object,
    image: str,
    nodes: Iterable[str],
    timeout: float,
    log: Log,
    nodes_running_image: Container[str] = (),
) -> dict[str, float]:
    """Pull the image on these nodes, and return how many seconds the pull took on each node.

    Nodes that already have the image are skipped, unless the image pull policy is ``Always``.

    :param nodes_running_image: nodes that are known to have the image, because a member runs it there.
    :raises Refused: ``image_unavailable`` or ``image_not_brought``, with the node and Kubernetes' message.
    """
    meta = statefulset["metadata"]
    selector = f"{PULL_POD_LABEL}={meta['name']}"
    helper_pods.delete_pods(kube, meta["namespace"], selector)
    deadline_seconds = max(1, round(timeout)) + POD_DEADLINE_MARGIN_SECONDS
    desired_pods = {
        node: images.build_image_puller_pod(statefulset, profile, image, node, deadline_seconds)
        for node in sorted(set(nodes))
    }
    if not _is_pull_policy_always(kube, desired_pods.values()):
        desired_pods = {
            node: pod
            for node, pod in desired_pods.items()
            if node not in nodes_running_image and not _is_image_cached_on_node(kube, node, image)
        }
    if not desired_pods:
        return {}
    log(f"pulling image {image} on these nodes: {', '.join(desired_pods)}")

    pod_by_node: dict[str, Object] = {}
    try:
        for node, pod in desired_pods.items():
            pod_by_node[node] = _create_image_puller_pod(kube, pod, node)
        return _wait_for_image_pulls(kube, meta["namespace"], selector, image, pod_by_node, timeout, log)
    finally:
        helper_pods.delete_pods(kube, meta["namespace"], selector)


def pre_pull_rollback_image(
    kube: Kube, profile: Profile, statefulset: Object, image: str, member_pods: Iterable[Object], log: Log
) -> None:
    """Pull the image that a rollback returns to, on the nodes of the members that are Ready.

    Registries and nodes remove old images over time. A working member must not be restarted with an image
    that is gone, so an unavailable image blocks the rollback. Any other failure is only logged.

    :raises Refused: a node cannot pull the image.
    """
    nodes = images.list_nodes_needing_image(
        [parse_pod(pod, profile.container_name) for pod in member_pods], image
    )
    try:
        pre_pull_image(kube, profile, statefulset, image, nodes, ROLLBACK_PULL_TIMEOUT_SECONDS, log)
    except PcError as exc:
        if exc.reason == "image_unavailable":
            raise
        log(f"warning: {exc.reason}: {exc}")


def _wait_for_image_pulls(
    kube: Kube,
    namespace: str,
    selector: str,
    image: str,
    pod_by_node: dict[str, Object],
    timeout: float,
    log: Log,
) -> dict[str, float]:
    started_at, attempts = time.monotonic(), poll_until_timeout(timeout, 0)
    seconds_by_node: dict[str, float] = {}
    for pods in helper_pods.poll_pods(kube, namespace, attempts, labels=selector, watch_seconds=1.0):
        pod_by_uid = {pod["metadata"]["uid"]: pod for pod in pods}
        elapsed = time.monotonic() - started_at
        pending = []
        for node, pod in pod_by_node.items():
            if node in seconds_by_node:
                continue
            status = images.read_image_pull_status(pod_by_uid.get(pod["metadata"]["uid"]))
            _raise_if_pull_failed(node, image, status)
            if status.phase == "here":
                seconds_by_node[node] = round(elapsed, 3)
                log(f"node {node} pulled image {image} in {elapsed:.1f} s")
            else:
                pending.append(f"node {node}: {status.message}")

        if not pending:
            return seconds_by_node
        pending_text = end_sentence("; ".join(pending))
        describe_wait(f"Image {image} is still being pulled on {pending_text}")

    message = f"Timed out after {round(timeout)} s while pulling image {image} on {pending_text}"
    hint = (
        "Check the node's events, or increase ``pc_image_timeout`` (module option"
        " ``image_timeout``). Nothing was changed."
    )
    raise Refused("image_not_brought", message, hint)


def _raise_if_pull_failed(node: str, image: str, status: ImagePullStatus) -> None:
    if status.phase == "unavailable":
        hint = "Check the image name, the registry and the image pull secret. Nothing was changed."
        raise Refused(
            "image_unavailable",
            f"Cannot pull image {image} on node {node}: {end_sentence(status.message)}",
            hint,
        )
    if status.phase == "failed":
        hint = (
            "Free up capacity on the node, or allow pods of this namespace to run on it. Nothing was changed."
        )
        raise Refused(
            "image_not_brought",
            f"The pod that pre-pulls image {image} did not run on node {node}:"
            f" {end_sentence(status.message)}",
            hint,
        )


def _is_pull_policy_always(kube: Kube, pods: Iterable[Object]) -> bool:
    """Return whether a server-side dry run of the first pod shows the image pull policy ``Always``.

    The members' pod template or an admission controller can set that policy. A restarted member then starts
    only if the registry responds, even if its node already has the image.
    """
    for pod in pods:
        try:
            admitted_pod = kube.create(pod, dry_run=True)
        except InvalidObject:  # reported later, if a pre-pull pod has to be created
            return False
        return bool(
            find_server_container(admitted_pod["spec"], images.PULL_CONTAINER).get("imagePullPolicy")
            == "Always"
        )
    return False


def _create_image_puller_pod(kube: Kube, pod: Object, node: str) -> Object:
    try:
        return kube.create(pod)
    except InvalidObject as exc:
        hint = (
            "A ResourceQuota or an admission policy rejects the pod that pre-pulls the image. Allow that pod,"
            " or set ``pc_bring_image=false`` (module option ``bring_image: false``) to let each member pull"
            " the image when it restarts. Nothing was changed."
        )
        raise Refused(
            "image_not_brought", f"Cannot create the pod that pre-pulls the image on node {node}: {exc}", hint
        ) from exc


def _is_image_cached_on_node(kube: Kube, node: str, image: str) -> bool:
    try:
        return images.is_image_on_node(kube.get("Node", node) or {}, image)
    except Unreachable:
        return False  # the pre-pull pod will find out
