# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks whether pods can be resized as they run, and has it done."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import history, views
from ..cluster.model import Reason
from ..context import ModuleContext
from ..errors import PcError, Unreachable
from ..k8s.objects import get_true_conditions
from ..operation.pod_specs import REVISION_LABEL
from ..operation.steps import Action, StepState, WriteAction
from ..operation.stepwise import StepwiseOperation
from . import resize
from .resize import ResizePod

IN_PLACE_PLAN_LINE = (
    "only CPU and memory change: each pod is resized as it runs; nobody restarts, and no write waits"
)


def describe_resize_plan(job: ModuleContext, live: Object, template: Object) -> list[str]:
    """What a plan says of it; nothing where more changes than resources."""
    old = live["spec"]["template"]
    if not resize.is_resource_only_change(old, template):
        return []
    why = resize.explain_required_restart(old, template) or _find_resize_blocker(
        job, _list_member_pods(job, live), template
    )
    if why:
        return [f"members restart for their new resources: {why}"]
    return [f"{IN_PLACE_PLAN_LINE}; the forecast is for a canary, and for pc_in_place=false"]


def resize_pods_in_place(job: ModuleContext, live: Object) -> Object:
    """Resize whoever differs from the staged template in nothing else; a module's result, or nothing."""
    template = live["spec"]["template"]
    if not views.is_template_staged(live) or not history.has_unfinished_rollout(live):
        return {}

    revisions = history.list_owned_revisions(
        job.kube.list_objects("ControllerRevision", job.namespace).items, live
    )
    before = {each["metadata"]["name"]: history.get_revision_template(each) for each in revisions}
    near = {
        name
        for name, old in before.items()
        if resize.is_resource_only_change(old, template)
        and not resize.explain_required_restart(old, template)
    }
    pods = [
        pod
        for pod in (_list_member_pods(job, live) if near else ())
        if pod["metadata"]["labels"].get(REVISION_LABEL) in near
    ]
    if not pods or _find_resize_blocker(job, pods, template):
        return {}

    resizing = InPlaceResize(job, views.hash_pod_template(template), {pod["metadata"]["uid"] for pod in pods})
    return resizing.run(resizing.observe(None), "")


def _list_member_pods(job: ModuleContext, live: Object) -> list[Object]:
    return list(views.find_owned_pods(job.kube.list_objects("Pod", job.namespace).items, live).values())


def _find_resize_blocker(job: ModuleContext, pods: t.Iterable[Object], template: Object) -> str:
    """Why not, in the API server's words: an older one, another class of service, a quota, a right."""
    for pod in pods:
        if "Ready" not in get_true_conditions(pod):
            return f"{pod['metadata']['name']} is not Ready, and a new pod may be its cure"
        try:
            _request_resize(job, pod, resize.get_member_resources(template), dry_run=True)
            job.kube.merge_patch("Pod", job.namespace, pod["metadata"]["name"], {}, dry_run=True)
        except Unreachable:
            raise
        except PcError as exc:
            return str(exc)
    return ""


def _request_resize(job: ModuleContext, pod: Object, wanted: Object, dry_run: bool = False) -> None:
    meta = {} if dry_run else {"resourceVersion": pod["metadata"]["resourceVersion"]}
    patch = {
        "metadata": meta,
        "spec": {"containers": resize.copy_with_resources(pod, wanted)["spec"]["containers"]},
    }
    job.kube.merge_patch("Pod", job.namespace, pod["metadata"]["name"], patch, dry_run, subresource="resize")


class InPlaceResize(StepwiseOperation):
    """Of some pods, by their UIDs, to the template of this digest."""

    operation_name = "resize"

    def __init__(self, job: ModuleContext, template: str, pods: t.Container[str]) -> None:
        super().__init__(job)
        self._template_digest = template
        self._pod_uids = pods

    def check_preconditions(self, look: StepState) -> t.Iterable[Reason]:
        """Whoever has staged the template has refused."""
        return ()

    def describe_plan(self, look: StepState) -> list[str]:
        """The same for all."""
        return [IN_PLACE_PLAN_LINE]

    def choose_next_action(self, look: StepState) -> Action:
        """See ``resize``."""
        return resize.decide(look, self._template_digest, self._pod_uids)

    def apply_write(self, action: WriteAction, look: StepState) -> None:
        """Its own action too."""
        if isinstance(action, ResizePod):
            _request_resize(self.ctx, action.pod, action.resources)
        super().apply_write(action, look)
