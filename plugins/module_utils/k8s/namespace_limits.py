# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check pods and PVCs against the LimitRanges and ResourceQuotas of a namespace. Pure."""

from __future__ import annotations

import contextlib
import math
import re
import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fractions import Fraction

from ..base.aliases import Object
from .pod_resources import sum_resources
from .quantities import format_quantity, parse_quantity
from .selectors import matches_selector

# Resource -> the number of its smallest units (millicores, bytes) in a quantity of 1.
SMALLEST_UNITS_BY_RESOURCE = {"cpu": 1000, "memory": 1}
POD_LIMIT_RANGE_TYPES = ("Container", "Pod")  # equivalent, because this collection's pods have one container
RESOURCES_WITH_LIMIT_QUOTA = ("cpu", "memory", "ephemeral-storage")
REQUESTED_AMOUNTS_PATTERN = re.compile(r"exceeded quota: [^,]+, requested: (\S+), used: ")
REJECTING_QUOTA_PATTERN = re.compile(
    r"exceeded quota: (?P<name>[^,]+), requested: \S+, used: (?P<used>\S+), limited: (?P<hard>\S*\w)"
)


def fit_resources_to_limit_ranges(resources: Object, limit_ranges: Sequence[Object]) -> Object:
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


def add_limit_range_defaults(pod: Object, limit_ranges: Sequence[Object]) -> Object:
    """Return the pod with the requests and limits that admission gives to containers which omit them."""
    items = [item for each in limit_ranges for item in each["spec"].get("limits") or ()]

    def complete(container: Object) -> Object:
        resources = container.get("resources") or {}
        limits = resources.get("limits") or {}
        requests = limits | (resources.get("requests") or {})
        for item in items:  # only an item of the type Container can have defaults
            limits = (item.get("default") or {}) | limits
            requests = (item.get("defaultRequest") or {}) | requests
        return {**container, "resources": {"requests": requests, "limits": limits}}

    spec = pod["spec"]
    completed = {key: list(map(complete, spec.get(key) or ())) for key in ("initContainers", "containers")}
    return {**pod, "spec": spec | completed}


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


def compute_quota_needed_for_pod(pod: Object) -> QuotaDemand:
    """Return what ResourceQuotas count for a pod, under each name that a quota can use. No amount is zero."""
    demand = {"pods": Fraction(1)}
    for name, value in sum_resources(pod, "requests").items():
        demand |= {name: value, f"requests.{name}": value}
    for name, value in sum_resources(pod, "limits").items():
        if name in RESOURCES_WITH_LIMIT_QUOTA:
            demand[f"limits.{name}"] = value
    return {name: value for name, value in demand.items() if value}


def filter_applicable_quotas(quotas: Iterable[Object], pod_spec: Object | None = None) -> list[Object]:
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
    quotas: Iterable[Object], demand: QuotaDemand, pod_spec: Object | None = None
) -> Iterator[tuple[str, Fraction]]:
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


class PodReplacement(t.NamedTuple):
    """An existing pod, and the pod that will replace it."""

    old: Object
    new: Object
    stated_demand: Mapping[str, Fraction] = {}  # the API server's figures, which replace the computed ones


def find_quotas_blocking_replacements(
    quotas: Iterable[Object],
    replacements: Sequence[PodReplacement],
    leaving_pods: Sequence[Object] = (),
    is_in_place: bool = False,
) -> Iterator[str]:
    """Yield a description of each ResourceQuota limit that would reject a new pod after its old pod is gone.

    The pods are replaced one at a time. A quota that is already exceeded rejects even an unchanged pod.

    :param leaving_pods: other pods that will be gone by then.
    :param is_in_place: the pods are resized, so a quota judges only the amounts that grow.
    """
    for quota in quotas:
        counted = [each for each in replacements if filter_applicable_quotas([quota], each.new["spec"])]
        growths: dict[str, list[Fraction]] = {}
        for old, new, stated_demand in counted:
            freed = _compute_usage(quota, old)
            for name, value in {**compute_quota_needed_for_pod(new), **stated_demand}.items():
                growths.setdefault(name, []).append(value - freed.get(name, 0))

        leaving = [_compute_usage(quota, pod) for pod in leaving_pods]
        # Growing pods must all fit in the end. If pods shrink, the first one must fit.
        demand = {
            name: max(sum(values, Fraction(0)), min(values)) - sum(each.get(name, 0) for each in leaving)
            for name, values in growths.items()
            if max(values) > 0 or not is_in_place
        }
        if counted:
            yield from (
                text for text, _details in find_exceeded_quotas([quota], demand, counted[0].new["spec"])
            )


def _compute_usage(quota: Object, pod: Object) -> QuotaDemand:
    has_ended = pod.get("status", {}).get("phase") in ("Failed", "Succeeded")
    is_counted = not has_ended and filter_applicable_quotas([quota], pod["spec"])
    return compute_quota_needed_for_pod(pod) if is_counted else {}


def parse_rejected_demand(quota_error: str) -> QuotaDemand:
    """Return the amounts of a pod that a ResourceQuota's rejection names; empty for any other text."""
    if match := REQUESTED_AMOUNTS_PATTERN.search(quota_error):
        with contextlib.suppress(ValueError):
            pairs = (entry.split("=") for entry in match[1].split(","))
            return {name.removeprefix("count/"): parse_quantity(value) for name, value in pairs}
    return {}


def parse_rejecting_quota(quota_error: str) -> Object | None:
    """Return the ResourceQuota with the exceeded limits that its rejection names; None for any other text."""
    match = REJECTING_QUOTA_PATTERN.search(quota_error)
    if not match:
        return None
    used, hard = (
        dict(entry.partition("=")[::2] for entry in match[key].split(",")) for key in ("used", "hard")
    )
    return {
        "metadata": {"name": match["name"]},
        "spec": {"hard": hard},
        "status": {"hard": hard, "used": used},
    }


def is_quota_error(error: Exception) -> bool:
    """Return whether the error says that a request, or a Job's pod, exceeded a ResourceQuota."""
    return "exceeded quota" in str(error)
