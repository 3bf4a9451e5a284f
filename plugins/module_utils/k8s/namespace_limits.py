# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the LimitRanges and quotas of a namespace leave to its pods and claims. Pure."""

from __future__ import annotations

import math
import typing as t
from fractions import Fraction

from ..aliases import Object
from .quantities import parse_quantity
from .selectors import matches_selector

SMALLEST_UNITS_BY_RESOURCE = {
    "cpu": 1000,
    "memory": 1,
}  # resource -> how much of it is written as 1 of its smallest part
POD_LIMIT_RANGE_TYPES = ("Container", "Pod")  # a pod of ours has one container


def fit_to_limit_ranges(resources: Object, ranges: t.Sequence[Object]) -> Object:
    """A container's resources, as near to these as every LimitRange allows: what asks for little is refused
    by a least request, or by the most that a limit may be of it.
    """
    requests = dict(resources.get("requests") or {})
    limits = dict(resources.get("limits") or {})
    for each in ranges:
        for item in each["spec"].get("limits") or ():
            for resource in SMALLEST_UNITS_BY_RESOURCE if item["type"] in POD_LIMIT_RANGE_TYPES else ():
                _clamp_resource(requests, limits, resource, item)

    found = dict(resources)
    if requests:
        found["requests"] = requests
    if limits:
        found["limits"] = limits
    return found


def _clamp_resource(requests: Object, limits: Object, resource: str, item: Object) -> None:
    def bound(kind: str) -> Fraction | None:
        said = (item.get(kind) or {}).get(resource)
        return None if said is None else parse_quantity(said)

    least, most, ratio = bound("min"), bound("max"), bound("maxLimitRequestRatio")
    default = (item.get("default") or {}).get(resource)  # it is given to a container without a limit
    within = []
    for value in (requests.get(resource), limits.get(resource, default)):
        if value is not None and least is not None and parse_quantity(value) < least:
            value = _format_quantity(resource, least)
        if value is not None and most is not None and parse_quantity(value) > most:
            value = _format_quantity(resource, most)
        within.append(value)

    request, limit = within
    if request is not None and limit is not None:
        if ratio and parse_quantity(limit) > parse_quantity(request) * ratio:
            request = _format_quantity(resource, parse_quantity(limit) / ratio)
        if parse_quantity(limit) < parse_quantity(request):
            limit = request
    for kept, value in ((requests, request), (limits, limit)):
        if value is not None:
            kept[resource] = value


def _format_quantity(resource: str, amount: Fraction) -> str:
    """A quantity that is no smaller, as Kubernetes writes it."""
    whole = math.ceil(amount * SMALLEST_UNITS_BY_RESOURCE[resource])
    return f"{whole}m" if resource == "cpu" else str(whole)


QuotaDemand = dict[str, Fraction]  # resource, as a quota names it -> how much more of it


def compute_pvc_quota_demand(storage_class: str, size: str, count: int) -> QuotaDemand:
    """What so many more claims take, of the namespace's share and of their class's."""
    need = {"persistentvolumeclaims": parse_quantity(count), "requests.storage": parse_quantity(size) * count}
    of_class = {f"{storage_class}.storageclass.storage.k8s.io/{name}": value for name, value in need.items()}
    return need | of_class


def filter_applicable_quotas(quotas: t.Iterable[Object], pod: Object | None = None) -> list[Object]:
    """Those that take in our claims, and pods like this one: a scope is for some pods only. What a scope that
    is not known here takes in is the API server's to say.

    :param pod: the spec of a template; None where no pod is to be made.
    """

    def counts(quota: Object) -> bool:
        spec = quota.get("spec", {})
        rules = [{"scopeName": name, "operator": "Exists"} for name in spec.get("scopes") or ()]
        selector = spec.get("scopeSelector") or {}
        rules += selector.get("matchExpressions") or ()
        return all(_matches_quota_scope(rule, pod) for rule in rules)

    return [quota for quota in quotas if counts(quota)]


def _matches_quota_scope(rule: Object, pod: Object | None) -> bool:
    name = rule["scopeName"]
    if name == "VolumeAttributesClass":  # of claims; ours have none
        return _matches_class_scope(rule, "")
    if pod is None:
        return False
    if name == "PriorityClass":
        return _matches_class_scope(rule, pod.get("priorityClassName", ""))

    ends = pod.get("activeDeadlineSeconds") is not None
    containers = (*(pod.get("initContainers") or ()), *pod["containers"])
    modest = not any(_has_cpu_or_memory_resources(each) for each in containers)
    fits = {
        "Terminating": ends,
        "NotTerminating": not ends,
        "BestEffort": modest,
        "NotBestEffort": not modest,
    }
    return fits.get(name, False)


def _matches_class_scope(rule: Object, name: str) -> bool:
    return matches_selector({"matchExpressions": [{**rule, "key": "class"}]}, {"class": name} if name else {})


def _has_cpu_or_memory_resources(container: Object) -> bool:
    """Does it ask for processors or memory?"""
    resources = container.get("resources") or {}
    requests = resources.get("requests") or {}
    limits = resources.get("limits") or {}
    asked = {*requests, *limits}
    return "cpu" in asked or "memory" in asked


def find_exceeded_quotas(
    quotas: t.Iterable[Object], need: QuotaDemand, pod: Object | None = None
) -> t.Iterator[tuple[str, Fraction]]:
    """Each quota and resource that it does not allow, in words, and how much more is needed. :param pod: as
    above.
    """
    for quota in filter_applicable_quotas(quotas, pod):
        name = quota["metadata"]["name"]
        status = quota.get("status", {})
        for resource, hard in status.get("hard", {}).items():
            wanted = need.get(resource.removeprefix("count/"))  # pods and claims are counted under two names
            if wanted is None:
                continue

            used = status.get("used", {}).get(resource, "0")
            would_use = parse_quantity(used) + wanted
            if would_use > parse_quantity(hard):
                yield f"quota {name} allows {hard} of {resource}, {used} are used", wanted


def is_quota_error(error: Exception) -> bool:
    """Return whether a ResourceQuota rejected the request, or the pod of a Job."""
    return "exceeded quota" in str(error)
