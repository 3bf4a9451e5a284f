# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the nodes' free capacity, and warns before pods are created that would stay Pending."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Sequence

from ...base.aliases import Object
from ...base.errors import Forbidden
from ...base.hint_steps import strip_backticks
from ...cluster.health import sizing
from ...cluster.model import Reason
from ...cluster.nodes import capacity, node_search, scheduling
from ...cluster.nodes.fit import is_pod_working
from ...k8s.lookups import has_node_autoscaler
from ...k8s.pod_resources import Amounts
from ...k8s.selectors import matches_selector
from ..context import ModuleContext

MAX_NODES = 20  # a larger cluster is not checked, because each node costs a list of its pods


def check_new_pods(
    ctx: ModuleContext,
    server: sizing.Server,
    statefulset: Object,
    pod_count: int,
    nodes: Sequence[Object] | None = None,
) -> list[Reason]:
    """Return a warning if the nodes have too little free capacity for a StatefulSet's pods.

    A node counts as empty if this account may not list its pods.

    :param nodes: all nodes; None to read them.
    """
    if nodes is None:
        with contextlib.suppress(Forbidden):  # a scheduled restore test may not list nodes
            nodes = node_search.read_nodes_until(ctx.kube, lambda found: len(found) > MAX_NODES)
    template = statefulset["spec"]["template"]
    requests = capacity.get_requests(template)
    if not requests or not nodes or len(nodes) > MAX_NODES:
        return []

    allowed = scheduling.list_schedulable_nodes(template, None, nodes, ())
    free: list[Amounts] = []
    for node in (each for each in nodes if each["metadata"]["name"] in allowed):
        pods = []
        with contextlib.suppress(Forbidden):
            pods = ctx.kube.list_pods_on_node(node["metadata"]["name"])
        # An unfinished first start keeps its working pods, and replaces the others.
        own = [pod for pod in pods if _is_pod_of(statefulset, pod)]
        pod_count -= sum(map(is_pod_working, own))
        staying = [pod for pod in pods if pod not in own or is_pod_working(pod)]
        free.append(capacity.compute_free_capacity(node, staying))
        if capacity.count_fitting_pods(requests, free) >= pod_count:
            return []
    warnings = capacity.check_capacity(server, template, pod_count, free)
    return [] if warnings and has_node_autoscaler(ctx.kube) else warnings


def warn_now(ctx: ModuleContext, warnings: Iterable[Reason]) -> None:
    """Show the warnings at once, and add them to the result. Ansible shows those only after the task."""
    for text in sizing.format_warnings(warnings):
        ctx.progress.log(f"warning: {strip_backticks(text)}")
        ctx.warnings.append(text)


def _is_pod_of(statefulset: Object, pod: Object) -> bool:
    metadata = pod["metadata"]
    return metadata["namespace"] == statefulset["metadata"]["namespace"] and matches_selector(
        statefulset["spec"]["selector"], metadata.get("labels") or {}
    )
