# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows that a node can run a server's new pod, before the working pod is stopped.

Only the scheduler knows the nodes' free capacity, and autoscalers react only to Pending pods. So where the
new pod needs more than the old pod frees, a placeholder pod that never starts must be scheduled first.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence

from ...base.aliases import Object
from ...base.errors import InvalidObject, Refused, end_sentence, raise_first
from ...base.wait import Waiter, describe_wait
from ...cluster.health import sizing
from ...cluster.names import TRIAL_ROLE
from ...cluster.nodes import fit, node_search, scheduling
from ...cluster.nodes.fit import Placeholder, Successor
from ...cluster.related_objects import NODE_SCALE_UP_TIMEOUT_SECONDS
from ...k8s.client import Kube, require_statefulset
from ...k8s.lookups import drop_node_size_error_if_autoscaled, has_node_autoscaler
from ...render import pod_specs
from ..context import ModuleContext
from ..pods import helper_pods

POLL_SECONDS = 0.3
CONTAINER = "placeholder"
AUTOSCALER_REACTION_SECONDS = 30.0
PLAN_LINE = "check with a placeholder pod that a node has capacity for the new pod"


def check_requests_fit_on_a_node(kube: Kube, container: Object, server: sizing.Server) -> list[Refused]:
    """Return an error if even an empty node is too small."""
    requests = container.get("resources", {}).get("requests", {})

    def check(nodes: list[Object]) -> list[Refused]:
        return list(fit.check_resource_requests_fit_on_a_node(requests, nodes, server))

    def has_large_node(nodes: list[Object]) -> bool:
        return not all(node["spec"].get("unschedulable") for node in nodes) and not check(nodes)

    return drop_node_size_error_if_autoscaled(kube, check(node_search.read_nodes_until(kube, has_large_node)))


class FitCheck:
    """The check that the new pods get nodes. Creating it only reads."""

    def __init__(self, ctx: ModuleContext, successors: Sequence[Successor], server: sizing.Server) -> None:
        """Find the pods that cannot stay on their nodes."""
        self._ctx, self._server = ctx, server
        self._nodes: dict[str, Object | None] = {}
        names = {each.node_name for each in successors}
        self._nodes = {name: node_search.read_node(ctx.kube, name) for name in names}
        self._moving = [each for each in successors if not self._can_stay(each)]
        self._staying: dict[str, list[Successor]] = {}
        for each in successors:
            if each not in self._moving:
                self._staying.setdefault(each.node_name, []).append(each)
        self._is_needed = bool(self._moving) or any(map(fit.plan_growth_in_place, self._staying.values()))

    def check_without_placeholders(self) -> list[Refused]:
        """Return an error for each new pod that no existing node matches.

        A pod that selects other nodes passes if an autoscaler can add them, or if the old pod is down anyway.
        """
        return self._check_a_node_matches(
            each
            for each in self._moving
            if self._explain_own_taint(each) or (each.is_working and not has_node_autoscaler(self._ctx.kube))
        )

    def describe(self) -> list[str]:
        """Return the plan line, if any.

        :raises Refused: no node matches a pod, and no placeholder will be tried.
        """
        if self._ctx.check_mode and self._moving and not has_node_autoscaler(self._ctx.kube):
            raise_first(self._check_a_node_matches(self._moving))
        return [PLAN_LINE] if self._is_needed else []

    def carry_out(self, ctx: ModuleContext) -> None:
        """Raise Refused unless every new pod has a node. The run must have the Lease."""
        moving = list(self._moving)
        if not self._is_needed:
            return
        try:
            for successors in self._staying.values():
                placeholder = fit.plan_growth_in_place(successors)
                if placeholder and self._explain_unscheduled(ctx, placeholder, wait_seconds=0):
                    moving += successors
            for each in moving:
                if cause := self._explain_unscheduled(ctx, fit.plan_move(each), AUTOSCALER_REACTION_SECONDS):
                    raise self._build_error(each, end_sentence(cause))
        except InvalidObject as error:  # a quota or a policy
            self._ctx.warnings.append(f"unknown_fact: The nodes' free capacity was not checked. {error}")
        finally:
            helper_pods.delete_trial_pods(ctx.kube, self._ctx.namespace, self._ctx.name)
        raise_first(self._check_a_node_matches(moving))  # spread rules do not apply to a placeholder

    def _can_stay(self, successor: Successor) -> bool:
        """Return False if the new pod's own rules exclude the old pod's node."""
        node = self._nodes.get(successor.node_name)
        return node is None or bool(fit.list_candidate_nodes(successor._replace(peer_nodes=()), [node]))

    def _explain_own_taint(self, successor: Successor) -> str:
        node = self._nodes.get(successor.node_name)
        obstacle = scheduling.explain_blocking_taint(node, successor.new_pod) if node else ""
        return obstacle and f"Node {successor.node_name} {obstacle}. "

    def _check_a_node_matches(self, successors: Iterable[Successor]) -> list[Refused]:
        refusals = []
        for each in successors:
            request = node_search.PodToPlace(each.new_pod, each.volume, each.peer_nodes)
            nodes = node_search.read_nodes_for_moves(
                self._ctx.kube, [request], page_size=node_search.SMALL_PAGE_SIZE
            )
            if not fit.list_candidate_nodes(each, nodes.values()):
                refusals.append(self._build_error(each, fit.explain_missing_node(each)))
        return refusals

    def _explain_unscheduled(self, ctx: ModuleContext, placeholder: Placeholder, wait_seconds: float) -> str:
        """Return the scheduler's objection; empty if the placeholder got a node, which it then keeps."""
        ctx = self._ctx
        pod, started_at, cause = self._create_pod(placeholder), time.monotonic(), ""
        attempts = Waiter(NODE_SCALE_UP_TIMEOUT_SECONDS).poll(POLL_SECONDS)
        for found in helper_pods.poll_pods(ctx.kube, ctx.namespace, attempts, pod["metadata"]["name"]):
            describe_wait(f"No node has capacity for the new pod {placeholder.pod_names[0]} yet. {cause}")
            pod = found[0] if found else pod
            view = helper_pods.diagnose_pod(ctx.kube, pod, CONTAINER)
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
        ctx = self._ctx
        members = require_statefulset(ctx.kube, ctx.namespace, ctx.name)  # owns the placeholder
        image = ctx.profile.find_template_container(members)["image"]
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
            f"Cannot stop pod {successor.pod['metadata']['name']}, because its new pod could not be"
            f" scheduled: {self._explain_own_taint(successor)}{cause}"
        )
        if "Insufficient" in cause:
            hint = f"Lower the requests in ``{self._server.resources_variable}``, or add a node."
            return Refused("node_too_small", text, hint)
        hint = (
            "Add a node that can mount the pod's volume, or make one schedulable with"
            " ``kubectl uncordon NODE``. Or correct the pod's node selector or tolerations."
        )
        return Refused("nowhere_to_go", text, hint)
