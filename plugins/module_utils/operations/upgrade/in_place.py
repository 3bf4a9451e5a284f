# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the members whose pods can take the new image without being replaced, and changes those pods."""

from __future__ import annotations

import contextlib

from ...base.aliases import Object
from ...base.errors import Conflict, end_sentence
from ...cluster import history, members, views
from ...cluster.model import Observation, Pod, StatefulSetView
from ...engine.context import ModuleContext
from ...engine.restarts import image_switch


def describe_plan(old: Object, new: Object) -> list[str]:
    """Return a note for the plan if the new pod template changes only the image."""
    note = (
        "Only the image changes, so each server restarts inside its pod, which is quicker than this plan"
        " assumes. The pods are replaced instead if you set pc_in_place=false."
    )
    return [note] if image_switch.is_image_only_change(old, new) else []


class ImageSwitches:
    """Tests each outdated pod once, with a server-side dry run."""

    def __init__(self, ctx: ModuleContext) -> None:
        self._ctx = ctx
        self._can_switch: dict[tuple[str, str, str], bool] = {}  # by the pod's UID and the two revisions

    def list_ordinals(self, observation: Observation) -> frozenset[int]:
        """Return the members that can restart in place. A member that has to leave its node cannot."""
        sts = observation.sts
        if sts is None or not sts.generation_observed:
            return frozenset()
        pods = {
            member.ordinal: member.pod
            for member in members.list_outdated_members(observation, sts)
            if member.pod
            and members.is_serving(member)
            and member.ordinal not in observation.displaced_ordinals
        }
        if untested := [pod for pod in pods.values() if _build_key(pod, sts) not in self._can_switch]:
            revisions = self._ctx.kube.list_objects("ControllerRevision", self._ctx.namespace).items
            templates = history.index_revision_templates(revisions, {"metadata": {"uid": sts.uid}})
            for pod in untested:
                self._can_switch[_build_key(pod, sts)] = self._test(pod, sts, templates)
        return frozenset(ordinal for ordinal, pod in pods.items() if self._can_switch[_build_key(pod, sts)])

    def switch(self, observation: Observation, ordinal: int) -> None:
        """Restart a member's server with the new image.

        :raises Conflict: the pod has changed, or may no longer be changed.
        """
        member, sts = members.find_member(observation, ordinal), observation.sts
        if not (sts and member and (pod := member.pod)):
            return
        current = self._read_unchanged(pod)
        if self._is_blocked(current, pod.image, sts):  # a policy can be newer than the first test
            self._can_switch[_build_key(pod, sts)] = False
            raise Conflict(f"Pod {pod.name} can no longer be changed.")
        image_switch.switch_image(self._ctx.kube, current, sts.image, sts.update_revision)

    def _test(self, pod: Pod, sts: StatefulSetView, templates: dict[str, Object]) -> bool:
        old, new = templates.get(pod.revision), templates.get(sts.update_revision)
        if not (old and new and image_switch.is_image_only_change(old, new)):
            return False
        old_image = image_switch.get_image(old)
        with contextlib.suppress(Conflict):  # ``switch`` tests the pod again
            return not self._is_blocked(self._read_unchanged(pod), old_image, sts)
        return pod.image == old_image

    def _is_blocked(self, pod: Object, old_image: str, sts: StatefulSetView) -> bool:
        if cause := image_switch.explain_why_pod_cannot_switch(self._ctx.kube, pod, old_image, sts.image):
            name = pod["metadata"]["name"]
            self._ctx.log(f"{name}  cannot restart in place, so its pod is replaced: {end_sentence(cause)}")
        return bool(cause)

    def _read_unchanged(self, pod: Pod) -> Object:
        selector = f"metadata.name={pod.name}"
        for each in self._ctx.kube.list_objects("Pod", self._ctx.namespace, field_selector=selector).items:
            now = views.parse_pod(each, self._ctx.profile.container_name)
            if now.ready and not now.terminating and _identify_server(now) == _identify_server(pod):
                return each
        raise Conflict(f"Pod {pod.name} has changed since it was observed.")


def _identify_server(pod: Pod) -> tuple[object, ...]:
    return pod.uid, pod.image, pod.restart_count


def _build_key(pod: Pod, sts: StatefulSetView) -> tuple[str, str, str]:
    return pod.uid, pod.revision, sts.update_revision
