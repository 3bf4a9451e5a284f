# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts whether new pods fit next to the nodes' other pods, and which requests would. Pure."""

from __future__ import annotations

import json
import math
from collections.abc import Iterable, Sequence
from fractions import Fraction

from ...base.aliases import Object
from ...k8s.pod_resources import Amounts, sum_resources
from ...k8s.quantities import format_quantity, parse_quantity
from ..health import sizing
from ..model import Reason

UNITS = {"cpu": Fraction(1, 1000), "memory": Fraction(sizing.MIB)}  # the resources that are checked
MIN_CPU_REQUEST = "10m"
# The suggested requests leave capacity for pods of the same size: the broker, and a backup's test server.
SPARE_POD_COUNT = 2


def compute_free_capacity(node: Object, pods: Iterable[Object]) -> Amounts:
    """Return the CPU and the memory of a node that these pods have not requested."""
    allocatable = node["status"].get("allocatable") or {}  # until a new node's kubelet has reported
    used = [sum_resources(pod, "requests") for pod in pods]
    return {
        name: max(Fraction(0), parse_quantity(allocatable.get(name, "0")) - sum(u.get(name, 0) for u in used))
        for name in UNITS
    }


def get_requests(template: Object) -> Amounts:
    """Return a pod template's CPU and memory requests, without those that are zero."""
    return {
        name: value for name, value in sum_resources(template, "requests").items() if name in UNITS and value
    }


def count_fitting_pods(requests: Amounts, free: Iterable[Amounts]) -> int:
    """Return how many pods fit into the nodes' free capacity. ``requests`` must not be empty."""
    return sum(min(node[name] // value for name, value in requests.items()) for node in free)


def check_capacity(
    server: sizing.Server, template: Object, pod_count: int, free: Sequence[Amounts]
) -> list[Reason]:
    """Return a warning if fewer than ``pod_count`` pods fit.

    :param free: the free capacity of each node on which the pods may run.
    """
    requests = get_requests(template)
    if not requests or not free or (fitting := count_fitting_pods(requests, free)) >= pod_count:
        return []
    scarce = _list_scarce_resources(requests, free, pod_count)
    text = (
        f"{server.subject.capitalize()} requests {_format_amounts(requests, scarce)}, but the node with the"
        f" most free capacity has {_format_amounts(max(free, key=lambda node: node[scarce[0]]), scarce)}"
        f" left. {pod_count - fitting} pod(s) will stay Pending, unless an autoscaler adds a node."
    )
    minimums = {"cpu": parse_quantity(MIN_CPU_REQUEST), "memory": parse_quantity(server.idle_memory)}
    # The pods that fit keep their requests until a corrected run has started the others.
    left = [_subtract_fitting_pods(node, requests) for node in free]
    smaller = _shrink(requests, minimums, left, pod_count - fitting)
    smaller = _shrink(smaller, minimums, free, pod_count + SPARE_POD_COUNT)
    hint = f"Stop other pods or add a node. Lower requests in ``{server.resources_variable}`` are not enough."
    if count_fitting_pods(smaller, free) >= pod_count:
        resources = template["spec"]["containers"][0]["resources"]
        quantities = {name: format_quantity(value) for name, value in smaller.items()}
        variable = {**resources, "requests": {**resources.get("requests", {}), **quantities}}
        hint = (
            f"To make the pods fit, add ``-e '{json.dumps({server.resources_variable: variable})}'`` to this"
            " playbook's command, now and in later runs."
        )
    return [Reason("node_too_small", text, hint=hint)]


def _list_scarce_resources(requests: Amounts, free: Sequence[Amounts], pod_count: int) -> list[str]:
    """Return the resources of which there is too little; all, if only their combination does not fit."""
    scarce = [name for name, value in requests.items() if count_fitting_pods({name: value}, free) < pod_count]
    return sorted(scarce or requests)


def _subtract_fitting_pods(node: Amounts, requests: Amounts) -> Amounts:
    count = count_fitting_pods(requests, [node])
    return {name: value - count * requests.get(name, 0) for name, value in node.items()}


def _shrink(requests: Amounts, minimums: Amounts, free: Sequence[Amounts], pod_count: int) -> Amounts:
    """Halve the scarce requests until the pods fit, or until those requests are at their minimum."""
    while count_fitting_pods(requests, free) < pod_count:
        halved = {
            name: max(minimums[name], _round_down(name, requests[name] / 2))
            for name in _list_scarce_resources(requests, free, pod_count)
            if requests[name] > minimums[name]
        }
        if not halved:
            break
        requests = requests | halved
    return requests


def _round_down(name: str, value: Fraction) -> Fraction:
    return math.floor(value / UNITS[name]) * UNITS[name]


def _format_amounts(amounts: Amounts, names: Iterable[str]) -> str:
    return " and ".join(f"{format_quantity(_round_down(name, amounts[name]))} of {name}" for name in names)
