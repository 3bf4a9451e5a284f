# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new image brought to every node before the first member stops: how long a restart takes decides between
no election and a long one.
"""

from __future__ import annotations

import contextlib
import typing as t

from ..aliases import Log, Object
from ..cluster.views import parse_pod
from ..errors import Forbidden, InvalidObject, PcError, Refused, Unreachable
from ..k8s.client import Kube
from ..server.profiles import Profile, find_server_container
from ..wait import Clock
from . import images
from .images import PULL_POD_LABEL, PullStatus

ROLLBACK_PULL_TIMEOUT_SECONDS = 60.0  # for the image of before to come to nodes that have forgotten it
POD_DEADLINE_MARGIN_SECONDS = (
    30  # seconds after which a pod ends by itself, where nobody is left to remove it
)


def pre_pull_image(
    kube: Kube,
    profile: Profile,
    set_object: Object,
    image: str,
    nodes: t.Iterable[str],
    timeout: float,
    tell: Log,
    there: t.Container[str] = (),
) -> dict[str, float]:
    """Have it on all these nodes; those that have it already are not asked, unless they ask the registry for
    each pod. Returns node -> seconds that it took.

    :param there: nodes on which it runs.
    :raises Refused: ``image_unavailable`` or ``image_not_brought``, with the node and Kubernetes' own words.
    """
    meta = set_object["metadata"]
    _delete_pull_pods(kube, _list_leftover_pull_pods(kube, meta["namespace"], meta["name"]))
    lasts = max(1, round(timeout)) + POD_DEADLINE_MARGIN_SECONDS
    wanted = {
        node: images.build_pull_pod(set_object, profile, image, node, lasts) for node in sorted(set(nodes))
    }
    if not _is_pull_policy_always(kube, wanted.values()):
        wanted = {
            node: pod
            for node, pod in wanted.items()
            if node not in there and not _is_image_cached_on_node(kube, node, image)
        }
    if not wanted:
        return {}
    tell(f"bringing {image} to {', '.join(wanted)}")

    pods: dict[str, Object] = {}
    try:
        for node, pod in wanted.items():
            pods[node] = _create_pull_pod(kube, pod, node)
        return _wait_for_pulls(kube, meta["namespace"], meta["name"], image, pods, timeout, tell)
    finally:
        _delete_pull_pods(kube, pods.values())


def pre_pull_rollback_image(
    kube: Kube, profile: Profile, set_object: Object, image: str, pods: t.Iterable[Object], tell: Log
) -> None:
    """A member that serves goes only where its node can have the image of before, which registries and nodes
    forget with time. What else keeps a pod from trying that is no reason to stay.

    :param pods: the members'. :raises Refused: a node cannot.
    """
    nodes = images.list_nodes_needing_image([parse_pod(pod, profile.container_name) for pod in pods], image)
    try:
        pre_pull_image(kube, profile, set_object, image, nodes, ROLLBACK_PULL_TIMEOUT_SECONDS, tell)
    except PcError as exc:
        if exc.reason == "image_unavailable":
            raise
        tell(f"{exc.reason}: {exc}")


def _wait_for_pulls(
    kube: Kube, namespace: str, name: str, image: str, pods: dict[str, Object], timeout: float, tell: Log
) -> dict[str, float]:
    version = ""
    clock = Clock(pause=lambda seconds: kube.wait_for_change("Pod", namespace, version, seconds))
    start = clock.now()

    took: dict[str, float] = {}
    while True:
        found = kube.list_objects("Pod", namespace, f"{PULL_POD_LABEL}={name}")
        version = found.resource_version
        live = {pod["metadata"]["uid"]: pod for pod in found.items}
        elapsed = clock.now() - start
        waiting = []
        for node, pod in pods.items():
            if node in took:
                continue
            state = images.read_pull_status(live.get(pod["metadata"]["uid"]))
            _raise_if_pull_failed(node, image, state)
            if state.phase == "here":
                took[node] = round(elapsed, 3)
                tell(f"{node} has {image} after {elapsed:.1f} s")
            else:
                waiting.append(f"{node}: {state.message}")

        if not waiting:
            return took
        if elapsed >= timeout:
            text = f"{image} was not there within {round(timeout)} s on {'; '.join(waiting)}"
            hint = (
                "look at the node's events, or give it more time: ``image_timeout`` (``pc_image_timeout``);"
                " nothing was changed"
            )
            raise Refused("image_not_brought", text, hint)
        clock.pause(max(0.05, min(1.0, timeout - elapsed)))


def _raise_if_pull_failed(node: str, image: str, state: PullStatus) -> None:
    if state.phase == "unavailable":
        hint = "correct the image's name, its registry or the pull secret; nothing was changed"
        raise Refused("image_unavailable", f"{node} cannot have {image}: {state.message}", hint)
    if state.phase == "failed":
        hint = "make room on that node, or let a pod of this namespace run there; nothing was changed"
        raise Refused(
            "image_not_brought", f"{node} did not run the pod that brings {image}: {state.message}", hint
        )


def _is_pull_policy_always(kube: Kube, pods: t.Iterable[Object]) -> bool:
    """Do nodes ask the registry though they have the image? The members' template may say so, or an admission
    of every pod. Then a member that goes comes back only where the registry answers.
    """
    for pod in pods:
        try:
            would_be = kube.create(pod, dry_run=True)
        except (Forbidden, InvalidObject):  # which is told where one has to be made
            return False
        return bool(
            find_server_container(would_be["spec"], images.PULL_CONTAINER).get("imagePullPolicy") == "Always"
        )
    return False


def _create_pull_pod(kube: Kube, pod: Object, node: str) -> Object:
    try:
        return kube.create(pod)
    except InvalidObject as exc:
        hint = (
            "a quota or an admission policy refuses the pod that brings the image: allow it, or let members"
            " fetch it themselves, ``bring_image: false`` (``pc_bring_image=false``); nothing was changed"
        )
        raise Refused("image_not_brought", f"{node}: {exc}", hint) from exc


def _is_image_cached_on_node(kube: Kube, node: str, image: str) -> bool:
    try:
        return images.is_image_on_node(kube.get("Node", node) or {}, image)
    except (Forbidden, Unreachable):
        return False  # a pod will show it


def _list_leftover_pull_pods(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Pods of a run that was killed."""
    return kube.list_objects("Pod", namespace, f"{PULL_POD_LABEL}={name}").items


def _delete_pull_pods(kube: Kube, pods: t.Iterable[Object]) -> None:
    for pod in pods:
        # What stays ends by itself and goes with the set, and the next run tries again.
        with contextlib.suppress(PcError):
            kube.delete({**pod, "kind": "Pod"})
