# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check pods and PVCs against the LimitRanges and ResourceQuotas of a namespace. Pure."""

from __future__ import annotations

import math
import typing as t
from fractions import Fraction

from ..aliases import Object
from .quantities import format_quantity, parse_quantity
from .selectors import matches_selector

# Resource -> the number of its smallest units (millicores, bytes) in a quantity of 1.
SMALLEST_UNITS_BY_RESOURCE = {"cpu": 1000, "memory": 1}
POD_LIMIT_RANGE_TYPES = ("Container", "Pod")  # equivalent, because this collection's pods have one container


def fit_resources_to_limit_ranges(resources: Object, limit_ranges: t.Sequence[Object]) -> Object:
    """Return a container's resources, adjusted as little as possible to satisfy every LimitRange.

    Even a small request can be rejected, either by ``min`` or by ``maxLimitRequestRatio``.
    """
    requests = dict(resources.get("requests") or {})
    limits = dict(resources.get("limits") or {})
    for limit_range in limit_ranges:
        for item in limit_range["spec"].get("limits") or ():
            for resource in SMALLEST_UNITS_BY_RESOURCE if item["type"] in POD_LIMIT_RANGE_TYPES else ():
                _clamp_resource_to_limit_range(requests, limits, resource, item)

    fitted = dict(resources)
    if requests:
        fitted["requests"] = requests
    if limits:
        fitted["limits"] = limits
    return fitted


def _clamp_resource_to_limit_range(requests: Object, limits: Object, resource: str, item: Object) -> None:
    def get_limit_range_value(kind: str) -> Fraction | None:
        quantity = (item.get(kind) or {}).get(resource)
        return None if quantity is None else parse_quantity(quantity)

    minimum, maximum, max_ratio = (
        get_limit_range_value("min"),
        get_limit_range_value("max"),
        get_limit_range_value("maxLimitRequestRatio"),
    )
    default_limit = (item.get("default") or {}).get(resource)  # applies to a container without a limit
    clamped = []
    for value in (requests.get(resource), limits.get(resource, default_limit)):
        if value is not None and minimum is not None and parse_quantity(value) < minimum:
            value = _format_quantity(resource, minimum)
        if value is not None and maximum is not None and parse_quantity(value) > maximum:
            value = _format_quantity(resource, maximum)
        clamped.append(value)

    request, limit = clamped
    if request is not None and limit is not None:
        if max_ratio and parse_quantity(limit) > parse_quantity(request) * max_ratio:
            request = _format_quantity(resource, parse_quantity(limit) / max_ratio)
        if parse_quantity(limit) < parse_quantity(request):
            limit = request
    for target, value in ((requests, request), (limits, limit)):
        if value is not None:
            target[resource] = value


def _format_quantity(resource: str, amount: Fraction) -> str:
    """Format an amount as a Kubernetes quantity, rounded up to whole millicores or bytes."""
    units = math.ceil(amount * SMALLEST_UNITS_BY_RESOURCE[resource])
    return f"{units}m" if resource == "cpu" else str(units)


QuotaDemand = dict[str, Fraction]  # ResourceQuota resource name -> additional amount needed


def compute_quota_needed_for_pvcs(storage_class: str, size: str, count: int) -> QuotaDemand:
    """Return the quota that ``count`` new PVCs need, both in total and for their StorageClass."""
    demand = {
        "persistentvolumeclaims": parse_quantity(count),
        "requests.storage": parse_quantity(size) * count,
    }
    class_demand = {
        f"{storage_class}.storageclass.storage.k8s.io/{name}": value for name, value in demand.items()
    }
    return demand | class_demand


def filter_applicable_quotas(quotas: t.Iterable[Object], pod_spec: Object | None = None) -> list[Object]:
    """Return the ResourceQuotas that apply to this collection's PVCs, or to a pod with this spec.

    A quota with an unknown scope is omitted. The API server still enforces that quota.

    :param pod_spec: the spec of a pod template, or None if no pod will be created.
    """

    def is_quota_applicable(quota: Object) -> bool:
        spec = quota.get("spec", {})
        rules = [{"scopeName": name, "operator": "Exists"} for name in spec.get("scopes") or ()]
        selector = spec.get("scopeSelector") or {}
        rules += selector.get("matchExpressions") or ()
        return all(_matches_quota_scope(rule, pod_spec) for rule in rules)

    return [quota for quota in quotas if is_quota_applicable(quota)]


def _matches_quota_scope(rule: Object, pod_spec: Object | None) -> bool:
    scope = rule["scopeName"]
    if scope == "VolumeAttributesClass":  # a scope for PVCs; this collection's PVCs have no such class
        return _quota_scope_selects_class_name(rule, "")
    if pod_spec is None:
        return False
    if scope == "PriorityClass":
        return _quota_scope_selects_class_name(rule, pod_spec.get("priorityClassName", ""))

    has_deadline = pod_spec.get("activeDeadlineSeconds") is not None
    containers = (*(pod_spec.get("initContainers") or ()), *pod_spec["containers"])
    is_best_effort = not any(_has_cpu_or_memory_resources(container) for container in containers)
    matches_by_scope = {
        "Terminating": has_deadline,
        "NotTerminating": not has_deadline,
        "BestEffort": is_best_effort,
        "NotBestEffort": not is_best_effort,
    }
    return matches_by_scope.get(scope, False)


def _quota_scope_selects_class_name(rule: Object, class_name: str) -> bool:
    return matches_selector(
        {"matchExpressions": [{**rule, "key": "class"}]}, {"class": class_name} if class_name else {}
    )


def _has_cpu_or_memory_resources(container: Object) -> bool:
    resources = container.get("resources") or {}
    requests = resources.get("requests") or {}
    limits = resources.get("limits") or {}
    resource_names = {*requests, *limits}
    return "cpu" in resource_names or "memory" in resource_names


def find_exceeded_quotas(
    quotas: t.Iterable[Object], demand: QuotaDemand, pod_spec: Object | None = None
) -> t.Iterator[tuple[str, Fraction]]:
    """Yield a description and the demanded amount for each ResourceQuota limit that would be exceeded.

    The description has no full stop, so that the caller can continue the sentence.

    :param pod_spec: the spec of a pod template, or None if no pod will be created.
    """
    for quota in filter_applicable_quotas(quotas, pod_spec):
        name = quota["metadata"]["name"]
        status = quota.get("status", {})
        for resource, hard in status.get("hard", {}).items():
            # A quota can count pods and PVCs with or without the "count/" prefix.
            additional = demand.get(resource.removeprefix("count/"))
            if additional is None:
                continue

            used = status.get("used", {}).get(resource, "0")
            would_use = parse_quantity(used) + additional
            if would_use > parse_quantity(hard):
                limit = f"{hard} ({used} in use, {format_quantity(would_use)} needed in total)"
                yield f"ResourceQuota {name} limits {resource} to {limit}", additional


def is_quota_error(error: Exception) -> bool:
    """Return whether the error says that a request, or a Job's pod, exceeded a ResourceQuota."""
    return "exceeded quota" in str(error)
