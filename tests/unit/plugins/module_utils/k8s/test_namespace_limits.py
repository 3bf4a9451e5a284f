# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helper pods request few resources, but still satisfy the namespace's LimitRanges."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.namespace_limits import (
    fit_resources_to_limit_ranges,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.quantities import parse_quantity
from hypothesis import given
from hypothesis import strategies as st

Object = dict[str, t.Any]
SMALL_RESOURCES: Object = {"requests": {"cpu": "1m", "memory": "16Mi"}, "limits": {"memory": "1Gi"}}
MEMORY = {"limits": {"memory": "1Gi"}}
CASES: list[tuple[str, Object, Object]] = [
    ("only defaults", {"default": {"cpu": "500m"}}, {"cpu": ("1m", "500m"), "memory": ("16Mi", "1Gi")}),
    ("minimum request", {"min": {"cpu": "100m"}}, {"cpu": ("100m", None), "memory": ("16Mi", "1Gi")}),
    ("maximum limit", {"max": {"memory": "512Mi"}}, {"cpu": ("1m", None), "memory": ("16Mi", "512Mi")}),
    (
        "maximum ratio of limit to request",
        {"default": {"cpu": "500m"}, "maxLimitRequestRatio": {"cpu": "4", "memory": "8"}},
        {"cpu": ("125m", "500m"), "memory": ("128Mi", "1Gi")},
    ),
    (
        "minimum request above the container's limit",
        {"min": {"memory": "2Gi"}},
        {"cpu": ("1m", None), "memory": ("2Gi", "2Gi")},
    ),
]


def build_limit_ranges(item: Object) -> list[Object]:
    pvc_limit = {"type": "PersistentVolumeClaim", "min": {"storage": "1Gi"}}
    return [{"spec": {"limits": [pvc_limit]}}, {"spec": {"limits": [{"type": "Container", **item}]}}]


def get_request_and_limit(resources: Object, name: str) -> tuple[object, object]:
    quantities = [resources[kind].get(name) for kind in ("requests", "limits")]
    request, limit = (None if each is None else parse_quantity(each) for each in quantities)
    return request, limit


@pytest.mark.parametrize("item, expected", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_container_resources_are_fitted_to_the_limit_range(item: Object, expected: Object) -> None:
    fitted = fit_resources_to_limit_ranges(SMALL_RESOURCES, build_limit_ranges(item))
    for name, pair in expected.items():
        assert get_request_and_limit(fitted, name) == tuple(
            None if each is None else parse_quantity(each) for each in pair
        )
    assert SMALL_RESOURCES["limits"] == {"memory": "1Gi"}, "the input must not be modified"


def test_helper_pod_resources_are_unchanged_when_no_limit_range_applies_to_containers() -> None:
    assert (
        fit_resources_to_limit_ranges(SMALL_RESOURCES, []) == SMALL_RESOURCES
        and fit_resources_to_limit_ranges(MEMORY, build_limit_ranges({})) == MEMORY
    )


@given(*[st.integers(1, 4000)] * 3, st.integers(1, 9), *[st.integers(1, 4000)] * 2)
def test_fitted_resources_satisfy_any_satisfiable_limit_range(
    first: int, second: int, default: int, ratio: int, request: int, limit: int
) -> None:
    minimum, maximum = sorted((first, second))
    item = {
        "min": f"{minimum}m",
        "max": f"{maximum}m",
        "default": f"{default}m",
        "maxLimitRequestRatio": ratio,
    }
    resources = {"requests": {"cpu": f"{request}m"}, "limits": {"cpu": f"{limit}m"}}
    fitted = fit_resources_to_limit_ranges(
        resources, build_limit_ranges({kind: {"cpu": value} for kind, value in item.items()})
    )
    fitted_request, fitted_limit = (
        parse_quantity(fitted[kind]["cpu"]) * 1000 for kind in ("requests", "limits")
    )
    assert minimum <= fitted_request <= fitted_limit <= maximum and fitted_limit <= fitted_request * ratio
