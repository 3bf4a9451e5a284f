# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether the members' pods can be resized in place, and resizes them."""

from __future__ import annotations

from collections.abc import Container, Iterable

from ...base.aliases import Object
from ...base.errors import end_sentence
from ...cluster import history, views
from ...cluster.model import Reason
from ...engine.context import ModuleContext
from ...engine.operation import run_operation
from ...engine.restarts import resize_rules
from ...engine.restarts.pod_resize import cancel_resize, explain_why_pods_cannot_resize, request_resize
from ...engine.steps import Action, StepState, WriteAction
from ...engine.stepwise import StepwiseOperation
from ...render.pod_specs import REVISION_LABEL
from . import resize
from .resize import ResizePod, RevertResize

IN_PLACE_PLAN_LINE = (
    "Only CPU and memory change, so each pod is resized in place. No member restarts, and writes are not"
    " blocked."
)


def describe_resize_plan(ctx: ModuleContext, statefulset: Object, template: Object) -> list[str]:
    """Return a note for the plan that says whether the pods are resized in place or restarted.

    Return an empty list unless the new pod template changes resources and nothing else.
    """
    old_template = statefulset["spec"]["template"]
    if not resize_rules.is_resource_only_change(old_template, template):
        return []
    blocker = resize_rules.explain_why_resize_needs_restart(
        old_template, template
    ) or explain_why_pods_cannot_resize(ctx, _list_member_pods(ctx, statefulset), template)
    if blocker:
        return [f"The members must be restarted to get their new resources: {end_sentence(blocker)}"]
    return [
        (
            f"{IN_PLACE_PLAN_LINE} The restarts that this plan lists happen only in a canary update"
            " (pc_canary), or if you set pc_in_place=false."
        )
    ]


def resize_pods_in_place(ctx: ModuleContext, statefulset: Object) -> Object:
    """Change the CPU and memory of running pods to match the new pod template, without a restart.

    Only pods that differ from that template in nothing but their resources are resized. Return a module
    result, or an empty dict if no in-place resize is needed or possible.
    """
    template = statefulset["spec"]["template"]
    if not views.is_template_from_last_rollout(statefulset) or not history.has_unfinished_rollout(
        statefulset
    ):
        return {}

    revisions = ctx.kube.list_objects("ControllerRevision", ctx.namespace).items
    template_by_revision = history.index_revision_templates(revisions, statefulset)
    resizable_revisions = {
        name
        for name, old_template in template_by_revision.items()
        if resize_rules.is_resource_only_change(old_template, template)
        and not resize_rules.explain_why_resize_needs_restart(old_template, template)
    }
    pods = [
        pod
        for pod in (_list_member_pods(ctx, statefulset) if resizable_revisions else ())
        if pod["metadata"]["labels"].get(REVISION_LABEL) in resizable_revisions
    ]
    if not pods or explain_why_pods_cannot_resize(ctx, pods, template):
        return {}

    pod_uids = {pod["metadata"]["uid"] for pod in pods}
    return run_operation(InPlaceResize(ctx, views.hash_pod_template(template), pod_uids))


def _list_member_pods(ctx: ModuleContext, statefulset: Object) -> list[Object]:
    return list(
        views.find_owned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, statefulset).values()
    )


class InPlaceResize(StepwiseOperation):
    """The operation that changes the CPU and memory of running pods, one at a time, without a restart."""

    name = "resize"

    def __init__(self, ctx: ModuleContext, template_digest: str, pod_uids: Container[str]) -> None:
        super().__init__(ctx)
        self._template_digest = template_digest
        self._pod_uids = pod_uids
        self._cancel_error = ""

    def observe_initial_state(self) -> StepState:
        """Observe the cluster once. The loop waits for its health."""
        return self.observe(None)

    def check_preconditions(self, state: StepState) -> Iterable[Reason]:
        """Return no failed preconditions, because ``pc_stage`` has already checked the new pod template."""
        return ()

    def describe_plan(self, state: StepState) -> list[str]:
        """Return the plan, which is the same single line for every resize."""
        return [IN_PLACE_PLAN_LINE]

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action of the in-place resize."""
        return resize.decide_next_resize_action(
            state, self._template_digest, self._pod_uids, self._cancel_error
        )

    def apply(self, action: WriteAction, state: StepState) -> bool:
        """Carry out one write. Return False if the API server does not cancel a resize."""
        if isinstance(action, RevertResize):
            self._cancel_error = cancel_resize(self.ctx, action.pod)
        return not self._cancel_error and super().apply(action, state)

    def apply_write(self, action: WriteAction, state: StepState) -> None:
        """Send the resize request for a ResizePod action. The base class handles all other writes."""
        if isinstance(action, ResizePod):
            request_resize(self.ctx, action.pod, action.resources)
        super().apply_write(action, state)
