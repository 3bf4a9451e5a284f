# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows that a node can run a server's new pod, before the working pod is stopped.

Only the scheduler knows the nodes' free capacity, and autoscalers react only to Pending pods. So where the
new pod needs more than the old pod frees, a placeholder pod that never starts must be scheduled first.
"""

from __future__ import annotations

import contextlib
import time
import typing as t

from ..aliases import Object
from ..cluster import node_search, views
from ..cluster.names import TRIAL_ROLE, find_data_pvc_template, format_pvc_name
from ..cluster.related_objects import NODE_SCALE_UP_TIMEOUT_SECONDS, add_autoscaler_status
from ..context import ModuleContext
from ..errors import Forbidden, InvalidObject, Refused, end_sentence
from ..k8s.lookups import has_node_autoscaler, try_read_volume
from ..k8s.objects import get_true_condition_types
from ..operation import helper_pods, pod_specs
from ..operation.run_context import RunContext
from ..wait import Waiter, describe_wait
from . import fit
from .fit import Placeholder, Successor

POLL_SECONDS = 0.3
CONTAINER = "placeholder"
AUTOSCALER_REACTION_SECONDS = 30.0
PLAN_LINE = "check with a placeholder pod that a node has capacity for the new pod"


class FitCheck:
    """The check of the pods that are to be replaced. Creating it only reads."""

    def __init__(
        self, ctx: ModuleContext, members: Object, successors: t.Sequence[Successor], variable: str
    ) -> None:
        """Find the pods that cannot stay on their nodes.

        :param members: their StatefulSet, which owns the placeholders.
        :param variable: the variable that sets the new pods' resources.
        """
        self._ctx, self._members, self._variable = ctx, members, variable
        self._moving = [each for each in successors if not self._can_stay(each)]
        self._staying: dict[str, list[Successor]] = {}
        for each in successors:
            if each not in self._moving:
                self._staying.setdefault(each.node_name, []).append(each)
        self._is_needed = bool(self._moving) or any(map(fit.plan_growth_in_place, self._staying.values()))

    def describe(self) -> list[str]:
        """Return the plan line, if any.

        :raises Refused: no node matches a pod, and no placeholder will be tried.
        """
        if self._ctx.check_mode and self._moving and not has_node_autoscaler(self._ctx.kube):
            self._raise_if_no_node_matches(self._moving)
        return [PLAN_LINE] if self._is_needed else []

    def carry_out(self, run: RunContext) -> None:
        """Raise Refused unless every new pod has a node. The run must have taken the Lease."""
        moving = list(self._moving)
        if not self._is_needed:
            return
        try:
            for successors in self._staying.values():
                placeholder = fit.plan_growth_in_place(successors)
                if placeholder and self._explain_unscheduled(run, placeholder, wait_seconds=0):
                    moving += successors
            for each in moving:
                if cause := self._explain_unscheduled(run, fit.plan_move(each), AUTOSCALER_REACTION_SECONDS):
                    raise self._build_error(each, end_sentence(cause))
        except (Forbidden, InvalidObject) as error:  # an older Role, a quota or a policy
            self._ctx.warnings.append(f"unknown_fact: The nodes' free capacity was not checked. {error}")
        finally:
            helper_pods.delete_trial_pods(run.kube, self._ctx.namespace, self._ctx.name)
        self._raise_if_no_node_matches(moving)  # spread rules do not apply to a placeholder

    def _can_stay(self, successor: Successor) -> bool:
        """Return False if the new pod's own rules exclude the old pod's node."""
        with contextlib.suppress(Forbidden):
            if node := node_search.read_node(self._ctx.kube, successor.node_name):
                return bool(fit.list_candidate_nodes(successor._replace(peer_nodes=()), [node]))
        return True

    def _raise_if_no_node_matches(self, successors: t.Iterable[Successor]) -> None:
        for each in successors:
            with contextlib.suppress(Forbidden):
                request = node_search.PodToPlace(each.template, each.volume, each.peer_nodes)
                nodes = node_search.read_nodes_for_moves(self._ctx.kube, [request])
                if not fit.list_candidate_nodes(each, nodes.values()):
                    raise self._build_error(each, fit.explain_missing_node(each))

    def _explain_unscheduled(self, run: RunContext, placeholder: Placeholder, wait_seconds: float) -> str:
        """Return the scheduler's objection; empty if the placeholder got a node, which it then keeps."""
        ctx = self._ctx
        pod, started_at, cause = self._create_pod(placeholder), time.monotonic(), ""
        selector = f"metadata.name={pod['metadata']['name']}"
        for _attempt in Waiter(NODE_SCALE_UP_TIMEOUT_SECONDS, run.raise_if_run_must_stop).poll(POLL_SECONDS):
            describe_wait(f"No node has capacity for the new pod {placeholder.pod_names[0]} yet. {cause}")
            for pod in ctx.kube.list_objects("Pod", ctx.namespace, field_selector=selector).items:
                view = add_autoscaler_status(ctx.kube, ctx.namespace, views.parse_pod(pod, CONTAINER))
            if view.node or pod["status"].get("nominatedNodeName"):
                return ""
            # The problem code is empty before the scheduler's first attempt, and while a node is being added.
            cause, is_rejected = view.message, bool(view.problem_code)
            if is_rejected and time.monotonic() - started_at > wait_seconds:
                break
        ctx.kube.delete({**pod, "kind": "Pod"})
        return cause or "The scheduler has not placed a placeholder pod"

    def _create_pod(self, placeholder: Placeholder) -> Object:
        """Create a helper pod, but with the new pod's scheduling settings in place of the inherited ones."""
        ctx, members = self._ctx, self._members
        image = views.find_server_container(members["spec"]["template"]["spec"], ctx.profile.container_name)[
            "image"
        ]
        container = pod_specs.build_idle_container(members, CONTAINER, image)
        deadline_seconds = int(NODE_SCALE_UP_TIMEOUT_SECONDS)
        spec = pod_specs.build_short_lived_pod_spec(members, ctx.profile, container, "", deadline_seconds)
        pod = ctx.object_defaults.add_defaults(
            pod_specs.build_helper_pod(members, pod_specs.build_helper_metadata(ctx.name, TRIAL_ROLE), spec)
        )
        pod["spec"] |= placeholder.build_scheduling_fields()
        amounts = {name: f"{int(value * 1000)}m" for name, value in placeholder.requests.items()}
        pod["spec"]["containers"][0]["resources"] = {"requests": amounts, "limits": amounts}
        return ctx.kube.create(pod, has_defaults=True)

    def _build_error(self, successor: Successor, cause: str) -> Refused:
        text = (
            f"Pod {successor.pod['metadata']['name']} keeps running, because its new pod could not be"
            f" scheduled: {cause}"
        )
        if "Insufficient" in cause:
            return Refused(
                "node_too_small", text, f"Lower the requests in ``{self._variable}``, or add a node."
            )
        hint = (
            "Correct the pod's node selector or tolerations. Or add or uncordon a node that can mount its"
            " volume."
        )
        return Refused("nowhere_to_go", text, hint)


def plan_member_check(ctx: ModuleContext, statefulset: Object, template: Object) -> FitCheck:
    """Return the check for a new template of the members. A repair of members that are down must not wait."""
    pods = list(views.find_owned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, statefulset).items())
    is_working = all("Ready" in get_true_condition_types(pod) for _ordinal, pod in pods)
    pvcs = ctx.kube.list_objects("PersistentVolumeClaim", ctx.namespace).items if is_working else []
    volumes = {pvc["metadata"]["name"]: pvc["spec"].get("volumeName", "") for pvc in pvcs}
    pvc_template = find_data_pvc_template(statefulset)
    successors = [
        Successor(
            pod,
            template,
            try_read_volume(ctx.kube, volumes.get(format_pvc_name(ctx.name, ordinal, pvc_template), "")),
            [peer["spec"]["nodeName"] for other, peer in pods if other != ordinal],
        )
        for ordinal, pod in pods
        if is_working
    ]
    return FitCheck(ctx, statefulset, successors, "pc_resources")
