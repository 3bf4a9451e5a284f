# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is made beside the members asks for little, and still for what a namespace demands."""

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
LITTLE: Object = {"requests": {"cpu": "1m", "memory": "16Mi"}, "limits": {"memory": "1Gi"}}
MEMORY = {"limits": {"memory": "1Gi"}}
CASES: list[tuple[str, Object, Object]] = [
    ("defaults alone", {"default": {"cpu": "500m"}}, {"cpu": ("1m", "500m"), "memory": ("16Mi", "1Gi")}),
    ("a least request", {"min": {"cpu": "100m"}}, {"cpu": ("100m", None), "memory": ("16Mi", "1Gi")}),
    ("a limit of all", {"max": {"memory": "512Mi"}}, {"cpu": ("1m", None), "memory": ("16Mi", "512Mi")}),
    (
        "a limit of a few times the request",
        {"default": {"cpu": "500m"}, "maxLimitRequestRatio": {"cpu": "4", "memory": "8"}},
        {"cpu": ("125m", "500m"), "memory": ("128Mi", "1Gi")},
    ),
    (
        "a least request above our limit",
        {"min": {"memory": "2Gi"}},
        {"cpu": ("1m", None), "memory": ("2Gi", "2Gi")},
    ),
]


def ranges(item: Object) -> list[Object]:
    of_claims = {"type": "PersistentVolumeClaim", "min": {"storage": "1Gi"}}
    return [{"spec": {"limits": [of_claims]}}, {"spec": {"limits": [{"type": "Container", **item}]}}]


def amounts(resources: Object, name: str) -> tuple[object, object]:
    said = [resources[kind].get(name) for kind in ("requests", "limits")]
    request, limit = (None if each is None else parse_quantity(each) for each in said)
    return request, limit


@pytest.mark.parametrize("item, wanted", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_a_container_fits_its_namespace(item: Object, wanted: Object) -> None:
    found = fit_resources_to_limit_ranges(LITTLE, ranges(item))
    for name, pair in wanted.items():
        assert amounts(found, name) == tuple(None if each is None else parse_quantity(each) for each in pair)
    assert LITTLE["limits"] == {"memory": "1Gi"}, "what it was made of stays"


def test_without_a_range_nothing_changes() -> None:
    assert (
        fit_resources_to_limit_ranges(LITTLE, []) == LITTLE
        and fit_resources_to_limit_ranges(MEMORY, ranges({})) == MEMORY
    )


@given(*[st.integers(1, 4000)] * 3, st.integers(1, 9), *[st.integers(1, 4000)] * 2)
def test_whatever_lets_in_anything_lets_it_in(
    one: int, two: int, default: int, ratio: int, request: int, limit: int
) -> None:
    least, most = sorted((one, two))
    item = {"min": f"{least}m", "max": f"{most}m", "default": f"{default}m", "maxLimitRequestRatio": ratio}
    resources = {"requests": {"cpu": f"{request}m"}, "limits": {"cpu": f"{limit}m"}}
    found = fit_resources_to_limit_ranges(
        resources, ranges({kind: {"cpu": value} for kind, value in item.items()})
    )
    asked, bound = (parse_quantity(found[kind]["cpu"]) * 1000 for kind in ("requests", "limits"))
    assert least <= asked <= bound <= most and bound <= asked * ratio
