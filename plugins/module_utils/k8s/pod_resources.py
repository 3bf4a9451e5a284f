# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds up a pod's requests and limits, as the scheduler and ResourceQuotas do. Pure."""

from __future__ import annotations

import typing as t
from fractions import Fraction

from ..base.aliases import Object
from .objects import get_container_status
from .quantities import parse_quantity

Amounts: t.TypeAlias = dict[str, Fraction]  # by resource name


def sum_resources(pod: Object, kind: str) -> Amounts:
    """Return the ``requests`` or the ``limits`` of a pod or a pod template.

    An init container counts only while it runs, and a sidecar from its start on.
    """
    spec = pod["spec"]
    running: Amounts = {}
    peaks = []
    for container in spec.get("initContainers") or ():
        peaks.append(_add(running, _parse_resources(container, kind)))
        if container.get("restartPolicy") == "Always":
            running = peaks[-1]
    for container in spec["containers"]:
        running = _add(running, _parse_resources(container, kind))
    peaks.append(running)

    total = {name: max(peak.get(name, Fraction(0)) for peak in peaks) for peak in peaks for name in peak}
    total |= _parse_amounts((spec.get("resources") or {}).get(kind))
    overhead = _parse_amounts(spec.get("overhead"))
    return _add(total, {name: each for name, each in overhead.items() if kind == "requests" or name in total})


def copy_with_actual_resources(pod: Object) -> Object:
    """Return the pod with the resources that the kubelet has given it, which ignore a pending resize."""
    containers = [
        {
            **each,
            "resources": get_container_status(pod, each["name"]).get("resources") or each.get("resources"),
        }
        for each in pod["spec"]["containers"]
    ]
    return {**pod, "spec": {**pod["spec"], "containers": containers}}


def _parse_resources(container: Object, kind: str) -> Amounts:
    """Return a container's requests or limits. A missing request defaults to the limit."""
    resources = container.get("resources") or {}
    return _parse_amounts(resources.get("limits")) | _parse_amounts(resources.get(kind))


def _parse_amounts(quantities: Object | None) -> Amounts:
    return {name: parse_quantity(value) for name, value in (quantities or {}).items()}


def _add(first: Amounts, second: Amounts) -> Amounts:
    return first | {name: first.get(name, 0) + value for name, value in second.items()}
