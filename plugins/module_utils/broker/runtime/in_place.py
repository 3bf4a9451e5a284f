# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the broker's running pod: its CPU and memory, which disconnects no client, or its image.

The StatefulSet has the update strategy ``OnDelete`` from the change of its template until the pod has the
label of the new revision. Otherwise the controller would replace the pod. With a ``partition`` instead, a pod
that another playbook starts after a killed run would keep the old template forever.
"""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from ...base.aliases import Object
from ...base.errors import Conflict, Forbidden, InvalidObject, TimedOut, end_sentence
from ...base.timing import STUCK_TIMEOUT_SECONDS
from ...base.wait import describe_wait
from ...cluster import history
from ...cluster.broker.broker_names import RESIZE_ANNOTATION, get_pod_name
from ...cluster.broker.managed_broker import Broker, patch_statefulset
from ...engine.context import ModuleContext
from ...engine.restarts import image_switch, resize_rules
from ...engine.restarts.pod_resize import cancel_resize, explain_why_pods_cannot_resize, request_resize
from ...k8s.preconditions import write_unless_edited
from ...render.changes import ObjectChange
from ...render.pod_specs import REVISION_LABEL
from ...render.writes import apply_changes
from . import last_working
from .pod import POLL_SECONDS, require_broker


class PodPlan(t.NamedTuple):
    """How the broker's pod gets its desired template, with the plan lines about a resize."""

    needs_start: bool = False
    is_in_place: bool = False
    lines: Sequence[str] = ()


def plan_pod(ctx: ModuleContext, current: Broker | None, desired: Broker, may_resize: bool) -> PodPlan:
    """Return whether the pod stays as it is, is resized, or is replaced."""
    if current is None or current.is_restart_due or not current.statefulset["spec"]["replicas"]:
        return PodPlan(needs_start=True)
    if current.template == desired.template and current.statefulset["status"].get("updatedReplicas"):
        return PodPlan()
    running = _read_running_template(ctx, current) if may_resize and current.is_ready else None
    if not (current.pod and running and resize_rules.is_resource_only_change(running, desired.template)):
        return PodPlan(needs_start=True)

    name = get_pod_name(current.name)
    obstacle = resize_rules.explain_why_resize_needs_restart(running, desired.template)
    if obstacle := obstacle or explain_why_pods_cannot_resize(ctx, [current.pod], desired.template):
        return PodPlan(needs_start=True, lines=[f"do not resize pod {name} in place: {obstacle}"])
    line = f"resize pod {name} in place, or restart it if its node lacks the capacity"
    return PodPlan(is_in_place=True, lines=[line])


def resize_pod(ctx: ModuleContext, broker: Broker, desired: Broker) -> bool:
    """Give the running server the desired resources. Return False if the kubelet cannot do that."""
    resources = desired.container["resources"]
    deadline = time.monotonic() + STUCK_TIMEOUT_SECONDS
    for _attempt in ctx.waiter.poll(POLL_SECONDS):
        describe_wait(f"The kubelet has not resized pod {get_pod_name(broker.name)} yet.")
        pod = require_broker(ctx, broker.name).pod
        if pod is None:
            break
        objection = resize_rules.get_kubelet_objection(pod)
        try:
            if not resize_rules.has_resources(resize_rules.get_server_resources(pod), resources):
                request_resize(ctx, pod, resources)
            elif resize_rules.is_resized(pod, resources):
                return True
            elif objection and time.monotonic() > deadline:
                warning = cancel_resize(ctx, pod)
                ctx.log(f"The kubelet cannot resize the broker in place: {end_sentence(objection)}")
                if warning:
                    ctx.log(f"warning: {warning}")
                break
        except Conflict:
            continue
    return False


def write_objects_keeping_pod(ctx: ModuleContext, broker: Broker, changes: list[ObjectChange]) -> Object:
    """Write the broker's objects, whose last one is the StatefulSet. Return that with its new revision."""
    statefulset = broker.statefulset
    if statefulset["spec"]["updateStrategy"]["type"] != "OnDelete":
        patch = {
            "metadata": {"annotations": {RESIZE_ANNOTATION: ""}},
            "spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}},
        }
        write = partial(ctx.kube.merge_patch, "StatefulSet", ctx.namespace, broker.name)
        statefulset = write_unless_edited(ctx.kube, statefulset, patch, write)
    apply_changes(ctx.kube, [*changes[:-1], replace(changes[-1], current=statefulset)], force=True)

    for _attempt in ctx.waiter.poll(POLL_SECONDS):
        describe_wait(f"The controller has not observed the new pod template of StatefulSet {broker.name}.")
        latest = require_broker(ctx, broker.name).statefulset
        if latest["status"].get("observedGeneration") == latest["metadata"]["generation"]:
            return latest
    raise TimedOut(
        f"The controller has not observed the new pod template of StatefulSet {broker.name}.",
        "Run the ``broker`` playbook again.",
    )


def write_objects(ctx: ModuleContext, broker: Broker, changes: list[ObjectChange]) -> None:
    """Write a resized broker's objects, and mark the pod as up to date."""
    latest = write_objects_keeping_pod(ctx, broker, changes)
    labels = {REVISION_LABEL: latest["status"]["updateRevision"]}
    patch = {"metadata": {"uid": (broker.pod or {})["metadata"]["uid"], "labels": labels}}
    pod = ctx.kube.merge_patch("Pod", ctx.namespace, get_pod_name(broker.name), patch)
    if saved := last_working.read(ctx, broker):  # a failed start must not bring back the old limits
        last_working.save(ctx, Broker(latest, pod), saved.files)


def restore_update_strategy(ctx: ModuleContext, broker: Broker) -> None:
    """End the strategy ``OnDelete`` of such a change. The broker's pod must be up to date."""
    if RESIZE_ANNOTATION in broker.annotations:
        strategy = {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}}
        patch_statefulset(ctx.kube, broker, {RESIZE_ANNOTATION: None}, {"updateStrategy": strategy})


def can_switch_image(ctx: ModuleContext, broker: Broker, template: Object) -> bool:
    """Return whether a restart inside its pod gives the broker this template."""
    running = _read_running_template(ctx, broker) if broker.is_ready and not broker.is_restart_due else None
    if not (broker.pod and running and image_switch.is_image_only_change(running, template)):
        return False
    images = image_switch.get_image(running), image_switch.get_image(template)
    with contextlib.suppress(Conflict):
        if not (cause := image_switch.explain_why_pod_cannot_switch(ctx.kube, broker.pod, *images)):
            return True
        ctx.log(f"The broker cannot restart in place, so its pod is replaced: {end_sentence(cause)}")
    return False


def switch_image(ctx: ModuleContext, broker: Broker) -> bool:
    """Restart the server with the template's image. Return False if the pod must be replaced after all."""
    if broker.pod and broker.is_ready:
        revision = broker.statefulset["status"]["updateRevision"]
        with contextlib.suppress(Conflict, Forbidden, InvalidObject):
            image_switch.switch_image(ctx.kube, broker.pod, broker.container["image"], revision)
            return True
    return False


def _read_running_template(ctx: ModuleContext, broker: Broker) -> Object | None:
    """Return the pod template from which the broker's pod was created; None if its revision is gone."""
    name = (broker.pod or {}).get("metadata", {}).get("labels", {}).get(REVISION_LABEL)
    revisions = ctx.kube.list_objects("ControllerRevision", ctx.namespace).items
    return history.index_revision_templates(revisions, broker.statefulset).get(name)
